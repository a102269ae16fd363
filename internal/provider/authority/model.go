package authority

import (
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

type model struct {
	Deployment                   types.String   `tfsdk:"deployment"`
	StateDir                     types.String   `tfsdk:"state_dir"`
	Store                        types.Object   `tfsdk:"store"`
	MintIfAbsent                 types.Bool     `tfsdk:"mint_if_absent"`
	AllowReplacingPublished      types.String   `tfsdk:"allow_replacing_published"`
	AllowReplacingLocal          types.String   `tfsdk:"allow_replacing_local"`
	PublishRotations             types.Bool     `tfsdk:"publish_rotations"`
	DeletionPolicy               types.String   `tfsdk:"deletion_policy"`
	Timeouts                     timeouts.Value `tfsdk:"timeouts"`
	ID                           types.String   `tfsdk:"id"`
	Fingerprint                  types.String   `tfsdk:"fingerprint"`
	LocalFingerprint             types.String   `tfsdk:"local_fingerprint"`
	LocalPreviousFingerprint     types.String   `tfsdk:"local_previous_fingerprint"`
	PublishedFingerprint         types.String   `tfsdk:"published_fingerprint"`
	PublishedPreviousFingerprint types.String   `tfsdk:"published_previous_fingerprint"`
	Outcome                      types.String   `tfsdk:"outcome"`
	ReplacedFingerprint          types.String   `tfsdk:"replaced_fingerprint"`
	CertificatePEM               types.String   `tfsdk:"certificate_pem"`
	TrustBundlePEM               types.String   `tfsdk:"trust_bundle_pem"`
	NotAfter                     types.String   `tfsdk:"not_after"`
	PublishedAt                  types.String   `tfsdk:"published_at"`
	TagsAll                      types.Map      `tfsdk:"tags_all"`
	RefreshFailedAt              types.String   `tfsdk:"refresh_failed_at"`

	// These fields are not attributes. They are set only for a state, from its private state.
	appliedAWSScope          awsScope
	previousAuthorityAtApply *string
}

// store returns the store argument. For a state, the result includes the last applied AWS scope.
func (m *model) store() storeArgument {
	s := parseStoreArgument(m.Store)
	s.appliedAWSScope = m.appliedAWSScope
	return s
}

// storeID identifies the store by the model's own AWS scope, and sends no request.
func (m *model) storeID() storeID { return m.store().idInAWSScope(m.appliedAWSScope) }

func (m *model) id() types.String {
	if m.Deployment.IsUnknown() || m.StateDir.IsUnknown() {
		return types.StringUnknown()
	}
	if m.managesStoreOnly() {
		return m.Deployment
	}
	return types.StringValue(m.Deployment.ValueString() + ":" + m.StateDir.ValueString())
}

// managesStoreOnly reports whether the resource is in store-only mode, in which it manages the
// published authority without a host.
func (m *model) managesStoreOnly() bool { return m.StateDir.IsNull() }

// expandedStateDir returns state_dir with ~ expanded.
func (m *model) expandedStateDir() string { return attrs.ExpandHome(m.StateDir.ValueString()) }

// diagnosticHeading begins a diagnostic with the deployment, the state directory and the store.
func (m *model) diagnosticHeading() string {
	if m.managesStoreOnly() {
		return "Deployment " + m.Deployment.ValueString() + ", store " +
			parseStoreArgument(m.Store).String()
	}
	return "Deployment " + m.Deployment.ValueString() + ", state directory " +
		m.StateDir.ValueString() + ", store " + parseStoreArgument(m.Store).String()
}

// displayName names the authority of the resource, for messages.
func (m *model) displayName() string {
	if m.managesStoreOnly() {
		return "deployment " + m.Deployment.ValueString() + " at " + parseStoreArgument(m.Store).String()
	}
	return "deployment " + m.Deployment.ValueString() + " in " + m.StateDir.ValueString() +
		", published at " + parseStoreArgument(m.Store).String()
}

// lastChangeWroteStore reports whether this resource's last change wrote the store.
func (m *model) lastChangeWroteStore() bool {
	return m.Outcome.ValueString() == string(wireshare.OutcomeMinted) ||
		m.Outcome.ValueString() == string(wireshare.OutcomePublished)
}

// setFromObservation copies the last read of the host and the store into the model. The attributes
// of an unreadable side keep their values.
func (m *model) setFromObservation(observed wireshare.Observation) {
	if observed.Local.State != wireshare.Unreadable {
		m.LocalFingerprint = attrs.OrNull(observed.Local.Info.Fingerprint)
		m.LocalPreviousFingerprint = attrs.OrNull(observed.Local.Info.PreviousFingerprint)
	}
	if observed.Published.State != wireshare.Unreadable {
		m.PublishedFingerprint = attrs.OrNull(observed.Published.Info.Fingerprint)
		m.PublishedPreviousFingerprint = attrs.OrNull(observed.Published.Info.PreviousFingerprint)
		m.PublishedAt = types.StringNull()
		if !observed.Published.PublishedAt.IsZero() {
			m.PublishedAt = types.StringValue(formatTimestamp(observed.Published.PublishedAt))
		}
	}
	switch {
	case observed.Local.State == wireshare.NoHost && !m.CertificatePEM.IsNull():
		// In store-only mode, keep the accepted certificates, so that the plan shows a rotation or a
		// retirement as an update.
	case m.mayTakeCertificatesFrom(observed.Local):
		m.setCertificates(observed.Local)
	case m.mayTakeCertificatesFrom(observed.Published):
		m.setCertificates(observed.Published)
	}
}

// mayTakeCertificatesFrom reports whether a read may take the side's certificates. Readers of the
// state trust those certificates, and -refresh-only saves a read without the plan's checks.
func (m *model) mayTakeCertificatesFrom(side wireshare.Side) bool {
	accepted, info := attrs.Fingerprint(m.Fingerprint), side.Info
	switch {
	case side.State != wireshare.Whole:
		return false
	case accepted == "", accepted == info.PreviousFingerprint:
		return true
	}
	return accepted == info.Fingerprint && (m.TrustBundlePEM.IsNull() ||
		strings.Contains(m.TrustBundlePEM.ValueString(), info.PreviousCertificatePEM()))
}

// setCertificates sets the attributes that describe the side's certificates.
func (m *model) setCertificates(side wireshare.Side) {
	m.CertificatePEM = types.StringValue(side.Info.CertificatePEM)
	m.TrustBundlePEM = types.StringValue(side.Info.TrustBundlePEM)
	m.NotAfter = types.StringValue(formatTimestamp(side.Info.NotAfter))
}

// destroyDeletesPublished reports whether destroy deletes the published copy. An adopted copy is
// kept.
func (m *model) destroyDeletesPublished() bool {
	return m.DeletionPolicy.ValueString() == deletionPolicyDeletePublished && m.lastChangeWroteStore()
}

const deletionPolicyDeletePublished = "delete_published"

func formatTimestamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// isUnappliedMove reports whether the state came from a moved block and has not been applied since.
func (m *model) isUnappliedMove() bool { return m.ID.IsNull() && !m.Outcome.IsNull() }

// storeHoldsUnacceptedAuthority reports whether the store holds an authority that was not accepted.
func (m *model) storeHoldsUnacceptedAuthority() bool {
	published := attrs.Fingerprint(m.PublishedFingerprint)
	return published != "" && published != attrs.Fingerprint(m.Fingerprint)
}

// resolvedStateDir is state_dir with symbolic links followed, or "" if state_dir is null or
// unknown.
func (m *model) resolvedStateDir() string {
	if m.expandedStateDir() == "" {
		return ""
	}
	return wireshare.ResolvePath(m.expandedStateDir())
}

// locationText is the text of the arguments that select the host and the store. The store's
// settings select nothing.
func (m *model) locationText() string {
	s := m.store()
	return fmt.Sprintf("%s %s %s %q %q %t", m.Deployment, m.StateDir, s.kind, s.name, s.region,
		s.locationKnown)
}
