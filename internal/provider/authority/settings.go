package authority

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// A store's settings are kms_key_id, description and tags. They are sent when the configuration has
// changed or a refresh has found drift. Each store's own rules are behind awssettings.Store.
//
//	settings_record.go       the rules, as pure methods of settingsRecord; start here
//	settings_drift.go        the refresh, which reads only what the configuration manages
//	settings_plan.go         the plan
//	settings.go              the apply
//	settings_state.go        the record in private state, and its view in store and tags_all
//	settings_upgrade.go      the record of earlier releases
//	settings_diagnostics.go  the texts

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

var errPostponed = errors.New("a different resource has just published to the store")

// startingRecord returns the record from which an apply starts. The KMS key of a store that is new
// to this resource counts as unchanged, because no plan has shown a change of that key.
func (t target) startingRecord(done awssettings.Intent) settingsRecord {
	switch {
	case t.continues:
		return t.last
	case done == awssettings.Adopt && t.adoptionLeavesAlone():
		return settingsRecord{Applied: t.wanted}
	}
	return settingsRecord{Applied: awssettings.Settings{KMSKeyID: t.wanted.KMSKeyID}}
}

// adoptionLeavesAlone reports whether the store is new to this resource, and would get no tags from
// an adoption. After a move, the tags that were managed stay managed.
func (t target) adoptionLeavesAlone() bool {
	return !t.continues && !t.store.hasOwnSettings() && len(t.last.Written.Tags) == 0
}

// movesKey reports whether the store must move to a different KMS key. Removing a parameter's
// kms_key_id moves nothing.
func (t target) movesKey() bool {
	old, wanted := t.last.baseline(t.wanted).KMSKeyID, t.wanted.KMSKeyID
	return t.continues && old != wanted && (wanted != "" || t.store.kind == secretsManager)
}

// changesKey reports whether this apply moves the store to a different KMS key. A replacement does
// not, because a failure would taint the new instance.
func (t target) changesKey() bool { return t.movesKey() && !t.creates }

// settingsFrom returns the settings from which this apply goes to the wanted settings.
func (t target) settingsFrom(start settingsRecord) awssettings.Settings {
	before := start.baseline(t.wanted)
	if !t.changesKey() {
		before.KMSKeyID = t.wanted.KMSKeyID
	}
	return before
}

// settingsBefore is settingsFrom for an apply that writes the store's settings.
func (t target) settingsBefore() awssettings.Settings {
	return t.settingsFrom(t.startingRecord(awssettings.Keep))
}

// openTarget opens the planned store, and lets a publish apply a changed kms_key_id first.
func (op *operation) openTarget(ctx context.Context, t target) wireshare.Deleter {
	opened := open(ctx, op.connections, t.store, t.dir)
	if store, ok := opened.(awssettings.Store); ok && t.changesKey() {
		store.AllowKeyChange()
	}
	return opened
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
	to.key, to.encryption = preview.Key, describeEncryption(t.store, preview.Key)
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
	ctx context.Context, t target, opened wireshare.Deleter, done awssettings.Intent,
) error {
	store, hasSettings := opened.(awssettings.Store)
	if !hasSettings {
		op.private.Settings, op.private.EarlierSettings = nil, nil
		return nil
	}
	start := t.startingRecord(done)
	result := store.ApplySettings(ctx, awssettings.Change{Before: t.settingsFrom(start), Done: done,
		Deployment: t.deployment, Fingerprint: attrs.Fingerprint(op.plan.Fingerprint)})
	op.private.KeyVersion = cmp.Or(result.KeyVersion, op.private.KeyVersion)
	if result.Created { // even an adopted store is no longer someone else's
		start = settingsRecord{}
	}
	record := start.after(t.wanted, result.Applied, t.store.tags)
	failed := slices.ContainsFunc(result.Failures, func(err error) bool { return !isDenial(err) })
	if !failed {
		record.Denied = record.unwrittenDefaults(t.wanted.Tags, t.store.tags)
	}
	unapplied := record.differences(t.wanted, t.store.tags)
	if t.creates && t.movesKey() && done != awssettings.Fill && !result.Created {
		record.Applied.KMSKeyID, record.Written.KMSKeyID = start.Applied.KMSKeyID, start.Written.KMSKeyID
		op.diags.Append(keyChangePostponed(t))
	} else {
		op.diags.Append(keyWarning(t.store, result.KeyDoubt)...)
	}
	op.saveSettings(record)
	switch err := errors.Join(result.Failures...); {
	case err == nil:
	case result.Applied.KMSKeyID != t.wanted.KMSKeyID: // never in a create, which changes no key
		return &settingsError{&keyChangeError{err, result.Applied.KMSKeyID}}
	case !failed:
		if len(unapplied) > 0 { // like the store argument, tags_all shows the denial at the next refresh
			attrs.SetIfUnknown(&op.plan.TagsAll, tagsValue(t.wanted.Tags))
		}
		op.diags.Append(settingsDenied(t.store, unapplied, err))
	case t.creates: // an error would taint the new instance
		op.diags.Append(report.AsWarning(settingsFailed(t.store, err)))
	default:
		return &settingsError{err}
	}
	return nil
}

// postponeSettings leaves a change of settings to the next apply.
func (op *operation) postponeSettings(t target) error {
	if t.store.kind != inFile {
		op.saveSettings(t.last)
	}
	if t.changesKey() {
		return &settingsError{&keyChangeError{errPostponed, t.last.Applied.KMSKeyID}}
	}
	return nil
}

// isDenial reports whether a retry with the same role would fail again. No role may change a
// regional replica.
func isDenial(err error) bool {
	if _, isReplica := errors.AsType[*secretsmanagerstore.ReplicaError](err); isReplica {
		return true
	}
	return awscall.IsDenied(err)
}
