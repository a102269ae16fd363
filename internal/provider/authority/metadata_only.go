package authority

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// A version of a secret never changes. Under aws.metadata_only, the record of an earlier read
// therefore stands in for the value for as long as that version is AWSCURRENT.

// acceptedSecretVersion is the version in which the accepted authority was last read, and the
// public facts of that read.
type acceptedSecretVersion struct {
	Version            secretsmanagerstore.SecretVersion `json:"version"`
	PublishedAuthority wireshare.Side                    `json:"published"`
}

const useRoleWithReadAccessAdvice = "with a role that may read the value, and without " +
	"aws.metadata_only or BILLET_AWS_METADATA_ONLY"

var (
	errSecretValueNeeded = metadataOnlyError("aws.metadata_only can only check a Secrets Manager " +
		"resource that is already in state and has no state_dir. A create, an import, a new store, a " +
		"deletion, state_dir, Parameter Store, the data source and the ephemeral resource all need " +
		"the value. Run this " + useRoleWithReadAccessAdvice)
	errNoRecordedVersion = metadataOnlyError("aws.metadata_only compares versions of the secret, " +
		"and the state has no version of the accepted authority yet. To record the version, run " +
		"this once " + useRoleWithReadAccessAdvice + ":" + paste.Block("terraform apply -refresh-only"))
)

const metadataOnlyGuideSection advice.Section = "ci.md#without-the-private-keys"

// metadataOnlyError is a refusal under aws.metadata_only.
type metadataOnlyError string

func (e metadataOnlyError) Error() string { return string(e) }

func (metadataOnlyError) Section() advice.Section    { return metadataOnlyGuideSection }
func (*versionChangedError) Section() advice.Section { return metadataOnlyGuideSection }

// versionChangedError says that AWSCURRENT has moved to a version that was not read and accepted.
type versionChangedError struct {
	accepted, current secretsmanagerstore.SecretVersion
}

func (e *versionChangedError) Error() string {
	current := e.current.ID
	if e.current.ARN != e.accepted.ARN {
		current += " of a recreated secret"
	}
	return fmt.Sprintf("the accepted authority was last read in version %s, but AWSCURRENT is "+
		"version %s. That may be a rotation, a republished copy, or an overwrite, as with another "+
		"deployment's authority. To find out, plan %s. Applying that plan records the version, "+
		"even if the plan is empty",
		e.accepted.ID, current, useRoleWithReadAccessAdvice)
}

// metadataOnlyAdvice precedes the remedy of report.Cause, which has the opposite condition.
const metadataOnlyAdvice = " If this run must not read the private keys, grant nothing, and set " +
	"BILLET_AWS_METADATA_ONLY=true or aws.metadata_only."

// isMetadataOnly reports whether the store's value must not be requested.
func isMetadataOnly(connections *connection.Connections, s storeArgument) bool {
	return connections != nil && connections.AWSOptions.MetadataOnly && s.kind != kindFile
}

// supportsMetadataOnly reports whether the version can stand in for the value. A host's files can
// only be compared with the value, and billet rewrites a parameter at each start.
func (m *model) supportsMetadataOnly() bool {
	return m.managesStoreOnly() && m.store().kind == kindSecretsManager
}

// checkMetadataOnlySuffices refuses a plan or an update that needs the value of the store.
func (op *operation) checkMetadataOnlySuffices(resolved resolvedConfig) error {
	if isMetadataOnly(op.connections, resolved.store) &&
		(resolved.isCreate || resolved.storeChanged || resolved.stateDirAddedOrRemoved ||
			!op.assumedPlan.supportsMetadataOnly()) {
		return errSecretValueNeeded
	}
	return nil
}

// recordAcceptedVersion records the version that was just read, if that version holds the accepted
// authority. A rotation or a retirement counts only once an apply has accepted it.
func (op *operation) recordAcceptedVersion(
	m model, opened wireshare.Deleter, published wireshare.Side,
) {
	secret, isSecret := opened.(*secretsmanagerstore.Store)
	previous := op.private.PreviousAuthorityAtApply
	if !isSecret || secret.LastRead().ID == "" || published.State != wireshare.Whole ||
		published.Info.Fingerprint != attrs.Fingerprint(m.Fingerprint) ||
		previous == nil || published.Info.PreviousFingerprint != *previous {
		return
	}
	op.private.AcceptedVersion = &acceptedSecretVersion{
		Version: secret.LastRead(), PublishedAuthority: published,
	}
}

// observeMetadataOnly observes the store in state with one DescribeSecret. The returned store must
// not be asked for the value.
func (op *operation) observeMetadataOnly(
	ctx context.Context,
) (wireshare.Deleter, wireshare.Observation, error) {
	observed := wireshare.Observation{
		Deployment: op.state.Deployment.ValueString(), Local: wireshare.Side{State: wireshare.NoHost},
	}
	var current secretsmanagerstore.SecretVersion
	store := openStoreIgnoringMetadataOnly(ctx, op.connections, op.storeInState(), "")
	secret, err := asSecretsManagerStore(store)
	if err == nil {
		current, err = secret.CurrentVersion(ctx)
	}
	switch accepted := op.private.AcceptedVersion; {
	case err != nil && ctx.Err() != nil:
		return store, wireshare.Observation{}, err
	case errors.Is(err, wireshare.ErrNoAuthority):
		observed.Published.State = wireshare.Absent
	case err != nil:
		observed.Published = wireshare.UnreadableSide(err)
	case accepted == nil:
		observed.Published = wireshare.UnreadableSide(errNoRecordedVersion)
	case accepted.Version != current:
		observed.Published = wireshare.UnreadableSide(&versionChangedError{accepted.Version, current})
	default:
		observed.Published = accepted.PublishedAuthority
	}
	return store, observed, nil
}

// updateMetadataOnly applies an update that changes only arguments.
func (op *operation) updateMetadataOnly(ctx context.Context, resolved resolvedConfig) error {
	if err := op.checkMetadataOnlySuffices(resolved); err != nil {
		return err
	}
	_, observed, err := op.observeMetadataOnly(ctx)
	if err != nil {
		return err
	}
	op.private.ReadFailure = nil // a failure of the refresh must not explain this observation
	decision, err := wireshare.Decide(observed, resolved.acceptedFingerprint,
		resolved.decisionSettings, time.Now())
	if err != nil {
		return err
	}
	// The plan may have been made by a reading role, for a version that is no longer current.
	if planned := op.private.Observation; planned != nil && !op.plan.Fingerprint.IsUnknown() {
		if err := planned.CheckUnchanged(observed); err != nil {
			return err
		}
	}
	secret, err := asSecretsManagerStore(
		openStoreIgnoringMetadataOnly(ctx, op.connections, resolved.store, ""))
	if err != nil {
		return err
	}
	op.sharedSteps().RecordApply(op.claimFromDecision(resolved, observed, decision))
	actual := op.state
	actual.setFromObservation(observed)
	op.plan.fillUnknownFrom(actual)
	op.private.Observation = &observed
	op.private.InstanceID = cmp.Or(op.private.InstanceID, rand.Text())
	return op.applyStoreSettings(ctx, resolved, secret, awssettings.Keep)
}
