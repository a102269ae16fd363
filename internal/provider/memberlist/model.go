package memberlist

import (
	"fmt"
	"time"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"
	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

type model struct {
	Namespace             types.String   `tfsdk:"namespace"`
	Name                  types.String   `tfsdk:"name"`
	Labels                types.Map      `tfsdk:"labels"`
	Annotations           types.Map      `tfsdk:"annotations"`
	DeletionPolicy        types.String   `tfsdk:"deletion_policy"`
	AllowReplacingKey     types.String   `tfsdk:"allow_replacing_key"`
	AllowNewCluster       types.Bool     `tfsdk:"allow_new_cluster"`
	PrimaryKeyFingerprint types.String   `tfsdk:"primary_key_fingerprint"`
	KeysWO                types.List     `tfsdk:"keys_wo"`
	KeysWOVersion         types.Int64    `tfsdk:"keys_wo_version"`
	RotateWhenChanged     types.Map      `tfsdk:"rotate_when_changed"`
	KeepPreviousKey       types.Bool     `tfsdk:"keep_previous_key"`
	PromoteKey            types.String   `tfsdk:"promote_key"`
	RequireHealthyAgents  types.Bool     `tfsdk:"require_healthy_agents"`
	HoldFor               types.String   `tfsdk:"hold_for"`
	Kubernetes            types.Object   `tfsdk:"kubernetes"`
	Timeouts              timeouts.Value `tfsdk:"timeouts"`
	ID                    types.String   `tfsdk:"id"`
	UID                   types.String   `tfsdk:"uid"`
	Origin                types.String   `tfsdk:"origin"`
	LiveKeyFingerprints   types.List     `tfsdk:"live_key_fingerprints"`
	PrimaryKeyBits        types.Int64    `tfsdk:"primary_key_bits"`
	RefreshFailedAt       types.String   `tfsdk:"refresh_failed_at"`
}

func (m model) namespaceAndName() (namespace, name string) {
	return m.Namespace.ValueString(), m.Name.ValueString()
}

func (m *model) id() types.String {
	return types.StringValue(m.Namespace.ValueString() + "/" + m.Name.ValueString())
}

// destroyDeletesSecret reports whether destroy deletes the Secret. An adopted Secret is never
// deleted.
func destroyDeletesSecret(state model) bool {
	return state.DeletionPolicy.ValueString() == deletionPolicyDelete &&
		state.Origin.ValueString() == originCreated && state.UID.ValueString() != ""
}

// wasMissingAtLastRead reports whether the last read found no Secret. The live keys are null after
// a create that failed before its read, and empty for a missing Secret.
func (m *model) wasMissingAtLastRead() bool {
	return !m.LiveKeyFingerprints.IsNull() && m.uid() == "" && m.livePrimaryKey() == ""
}

// withAssumedName replaces an unknown namespace or name by the value in state, and names
// those arguments.
func (m model) withAssumedName(state model) (model, []string) {
	var unknown []string
	if m.Namespace.IsUnknown() {
		unknown = append(unknown, "namespace")
		m.Namespace = state.Namespace
	}
	if m.Name.IsUnknown() {
		unknown = append(unknown, "name")
		m.Name = state.Name
	}
	return m, unknown
}

// acceptedFingerprint is primary_key_fingerprint, which in a configuration is the pin.
func (m *model) acceptedFingerprint() string { return attrs.Fingerprint(m.PrimaryKeyFingerprint) }

func (m *model) uid() ktypes.UID { return ktypes.UID(m.UID.ValueString()) }

// liveKeys are the keys as last read, the primary key first.
func (m *model) liveKeys() []string { return attrs.KnownTexts(m.LiveKeyFingerprints.Elements()) }

func (m *model) livePrimaryKey() string { return keys.Primary(m.liveKeys()) }

// isUnrefreshedMove reports whether the state comes from a moved block and has not been refreshed.
func (m *model) isUnrefreshedMove() bool {
	return m.Origin.ValueString() == originAdopted && m.PrimaryKeyBits.IsNull() &&
		(m.PrimaryKeyFingerprint.IsNull() || m.livePrimaryKey() != "")
}

// keyNeverRead reports whether no key of an imported or moved Secret was ever read. An imported
// Secret that was read and found empty does not count, and may be filled.
func (m *model) keyNeverRead() bool {
	return !m.Namespace.IsNull() && m.PrimaryKeyFingerprint.IsNull() &&
		(m.Origin.ValueString() != originImported || m.UID.IsNull())
}

const (
	allowReplacingAttribute = "allow_replacing_key"
	promoteAttribute        = "promote_key"
	rotateAttribute         = "rotate_when_changed"
	healthyAgentsAttribute  = "require_healthy_agents"

	deletionPolicyDelete = "delete"

	originCreated           = "created"
	originFilledEmptySecret = "filled"
	originAdopted           = "adopted"
	originImported          = "imported"
)

// defaultHoldFor is the default of hold_for.
const defaultHoldFor = "0s"

// observationFromState returns the last observation of the Secret, from state.
func (inst instance) observationFromState() keys.Observation {
	namespace, name := inst.state.namespaceAndName()
	o := inst.private.WriteObstacles
	return keys.Observation{
		Namespace: namespace, Name: name, UID: inst.state.uid(), Fingerprints: inst.state.liveKeys(),
		Immutable: o.Immutable, Deleting: o.DeletionTimestamp, Finalizers: o.Finalizers,
		Controller: inst.lastRead.Controller, OtherEntries: inst.lastRead.OtherEntries,
	}
}

// parseHoldFor parses hold_for. An invalid value, which validation refuses, gives 0.
func parseHoldFor(duration types.String) time.Duration {
	length, err := time.ParseDuration(duration.ValueString())
	if err != nil {
		return 0
	}
	return max(length, 0)
}

func (m *model) hasWriteOnlyCredentials() bool {
	return !m.Kubernetes.IsNull() &&
		attrs.SecretsIn(connection.KubernetesField("").Fields, m.Kubernetes)
}

// refreshStatusAfterApply says how the state is read after this configuration has been applied.
func (m *model) refreshStatusAfterApply() lifecycle.RefreshStatus {
	if m.hasWriteOnlyCredentials() {
		return lifecycle.WriteOnlyCredentials
	}
	return lifecycle.Refreshed
}

// locationText is the text of the arguments that select the Secret. A plan holds no credentials.
func (m *model) locationText() string {
	return fmt.Sprint([]attr.Value{m.Namespace, m.Name, m.Kubernetes})
}
