package authority

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// A store's settings are kms_key_id, description and tags. They are sent when the configuration has
// changed or a refresh has found drift. Each store's own rules are behind awssettings.Store.

// settingsError says that an update succeeded except for the settings, so its state must be saved.
type settingsError struct{ error }

// Unwrap returns the failures.
func (e *settingsError) Unwrap() error { return e.error }

// keyChangeError says that a change of kms_key_id was not applied. This error always fails the
// apply, because the old key still encrypts the store.
type keyChangeError struct {
	error
	oldKey string
}

// tagsError says that the store would reject the planned tags.
type tagsError struct{ error }

var errPostponed = errors.New("a different resource has just published to the store")

// appliedSettings returns the settings from which this apply starts. The KMS key of a store that is
// new to this resource counts as unchanged, because no plan has shown a change of that key.
func (op *operation) appliedSettings(t target) awssettings.Settings {
	if t.creates || t.newStore {
		return awssettings.Settings{KMSKeyID: t.store.kmsKeyID}
	}
	applied := op.settingsInState().before(op.configuredSettings(t.store))
	if awssettings.IsRespelled(applied.KMSKeyID, t.store.kmsKeyID) {
		applied.KMSKeyID = t.store.kmsKeyID
	}
	return applied
}

// openTarget opens the planned store, and lets a publish apply a changed kms_key_id first.
func (op *operation) openTarget(ctx context.Context, t target) wireshare.Deleter {
	opened := open(ctx, op.connections, t.store, t.dir)
	if store, ok := opened.(awssettings.Store); ok && op.changesKey(t) {
		store.AllowKeyChange()
	}
	return opened
}

func (op *operation) changesKey(t target) bool {
	return op.appliedSettings(t).KMSKeyID != t.store.kmsKeyID
}

// checkTags refuses the tags that apply would send, if the store would reject them, and warns if
// the store may reject them.
func (op *operation) checkTags(ctx context.Context, t target) error {
	if err := t.store.config(op.defaultTags()).CheckTags(op.appliedSettings(t).Tags); err != nil {
		return &tagsError{err}
	}
	op.warnOfTags(ctx, t)
	return nil
}

// planSettings warns of a change of the KMS key, and plans an update for a change that no argument
// shows, such as default_tags. Terraform calls Update only for a visible difference, so
// published_at is planned as unknown.
func (op *operation) planSettings(t target) {
	if t.newStore {
		return
	}
	op.warnOfKeyChange(t)
	op.warnOfForeignValues(t)
	record := op.private.Settings
	if record == nil || op.connections == nil {
		return
	}
	switch applied := op.state.store(); {
	case record.Retry, len(record.unapplied(applied)) > 0: // after a refresh, the state shows a denial
		op.diags.Append(lifecycle.Conditional(settingsRetried(t.storeID), op.assumedArguments()...))
	case !applied.takesDefaultTags():
		return
	case op.connections.AWSOptions.DefaultTagsUnknown:
		// Unknown default tags cause no update. If an update is planned anyway, Terraform plans again
		// during apply, and the tags may differ then.
		if op.plansNoChange() {
			return
		}
	case maps.Equal(record.DefaultTags, op.defaultTags()):
		return
	default:
		warning := defaultTagsChanged(t.storeID, record.DefaultTags, op.defaultTags())
		op.diags.Append(lifecycle.Conditional(warning, op.assumedArguments()...))
	}
	op.plan.PublishedAt = types.StringUnknown()
}

// warnOfKeyChange warns if kms_key_id no longer names the store's key, and that key can be deleted.
func (op *operation) warnOfKeyChange(t target) {
	record := op.settingsInState()
	old, planned := record.Applied.KMSKeyID, t.store.kmsKeyID
	switch removed := planned == "" && !t.store.keyUnknown; {
	case old == planned, awssettings.IsRespelled(old, planned), !awssettings.IsCustomerKey(old):
	case removed && (t.store.kind == ssmParameter || record.Foreign.KMSKeyID != ""):
		op.diags.Append(keyStays(t, old))
	default:
		op.diags.Append(keyChanges(t, old))
	}
}

// warnOfForeignValues corrects the plan, which shows the removal of values that apply leaves alone.
func (op *operation) warnOfForeignValues(t target) {
	record := op.settingsInState()
	before := record.before(op.configuredSettings(t.store))
	before.KMSKeyID = record.Applied.KMSKeyID // the key has its own warning
	if attrs.Known(op.plan.Store) && !before.Equal(record.Applied) {
		op.diags.Append(foreignValuesStay(t.storeID))
	}
}

// destination is the planned store, with the KMS key under which the decisions would publish.
// keyDoubt is not nil if apply may leave the store with a different key than kms_key_id.
func (t target) destination(
	ctx context.Context, opened wireshare.Deleter, observed wireshare.Observation,
	decisions []wireshare.Decision,
) (to destination, keyDoubt error) {
	to = destination{storeID: t.storeID}
	store, hasSettings := opened.(awssettings.Store)
	if !hasSettings || len(decisions) == 0 {
		return to, nil
	}
	intent := t.withoutPublish()
	if slices.ContainsFunc(decisions, publishes) {
		intent = awssettings.Overwrite
		if observed.Published.State == wireshare.Absent {
			intent = awssettings.Fill
		}
	}
	preview := store.Preview(ctx, intent)
	to.encryption = describeEncryption(t.store, preview.Key)
	return to, preview.KeyDoubt
}

func (t target) withoutPublish() awssettings.Intent {
	if t.creates || t.newStore {
		return awssettings.Adopt
	}
	return awssettings.Keep
}

// done returns what an apply with this outcome has done with the authority in the store.
func (t target) done(outcome wireshare.Outcome) awssettings.Intent {
	switch outcome {
	case wireshare.OutcomeMinted:
		return awssettings.Fill
	case wireshare.OutcomePublished:
		return awssettings.Overwrite
	default:
		return t.withoutPublish()
	}
}

// applySettings sends the changed settings after the authority is in place.
func (op *operation) applySettings(
	ctx context.Context, t target, opened wireshare.Deleter, before awssettings.Settings,
	done awssettings.Intent,
) error {
	store, hasSettings := opened.(awssettings.Store)
	if !hasSettings {
		op.private.Settings = nil
		return nil
	}
	result := store.ApplySettings(ctx, awssettings.Change{Before: before, Done: done,
		Deployment: t.deployment, Fingerprint: attrs.Fingerprint(op.plan.Fingerprint)})
	op.diags.Append(keyWarning(t.store, result.KeyDoubt)...)
	op.private.KeyVersion = cmp.Or(result.KeyVersion, op.private.KeyVersion)
	record := op.recordSettings(t, result.Applied)
	if done != awssettings.Adopt && !maps.Equal(before.Tags, result.Applied.Tags) {
		record.TagsWritten = true
	}
	if len(result.Failures) == 0 {
		return nil
	}
	record.Retry = slices.ContainsFunc(result.Failures, func(err error) bool { return !isDenial(err) })
	switch err := errors.Join(result.Failures...); {
	case result.Applied.KMSKeyID != t.store.kmsKeyID: // never in a create, which changes no key
		return &settingsError{&keyChangeError{err, result.Applied.KMSKeyID}}
	case !record.Retry:
		op.diags.Append(settingsDenied(t.store, slices.Sorted(maps.Keys(record.unapplied(t.store))), err))
	case t.creates: // an error would taint the new instance
		op.diags.Append(report.AsWarning(settingsFailed(t.store, err)))
	default:
		return &settingsError{err}
	}
	return nil
}

// postponeSettings leaves a change of settings to the next apply.
func (op *operation) postponeSettings(t target) error {
	before := op.appliedSettings(t)
	if t.store.kind == inFile || op.configuredSettings(t.store).Equal(before) {
		return nil
	}
	op.recordSettings(t, before).Retry = true
	if before.KMSKeyID != t.store.kmsKeyID {
		return &settingsError{&keyChangeError{errPostponed, before.KMSKeyID}}
	}
	return nil
}

// isDenial reports whether a retry with the same role would fail again. No role may change a
// replica.
func isDenial(err error) bool {
	if _, isReplica := errors.AsType[*secretsmanagerstore.ReplicaError](err); isReplica {
		return true
	}
	return awscall.IsDenied(err)
}
