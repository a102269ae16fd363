package authority

import (
	"context"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// checkTags refuses the tags that apply would send, if the store would reject them, and warns if
// the store may reject them.
func (op *operation) checkTags(ctx context.Context, t target) error {
	if err := t.store.config(op.defaultTags()).CheckTags(t.settingsBefore().Tags); err != nil {
		return refusedError{tagsRejected(t.store, err)}
	}
	op.warnOfTags(ctx, t)
	return nil
}

// warnOfTags warns of the tags that apply would send to a secret, if AWS is likely to reject them.
// AWS does not document that rule for secrets, so the plan does not refuse.
func (op *operation) warnOfTags(ctx context.Context, t target) {
	if t.store.kind != secretsManager {
		return
	}
	keys := awstags.Suspects(t.settingsBefore().Tags, t.wanted.Tags)
	if len(keys) > 0 && !op.adoptsWithoutTagging(ctx, t) {
		op.diags.Append(tagsSuspect(t.storeID, keys))
	}
}

// adoptsWithoutTagging reports whether the secret is new to this resource, has a value already, and
// would get only default tags, which an adoption does not send.
func (op *operation) adoptsWithoutTagging(ctx context.Context, t target) bool {
	if !t.adoptionLeavesAlone() {
		return false
	}
	secret, opened := open(ctx, op.connections, t.store, t.dir).(*secretsmanagerstore.Store)
	if !opened {
		return false
	}
	_, err := secret.CurrentVersion(ctx)
	return err == nil
}

// comparableSettings returns the wanted settings, with the last values standing in for an unknown
// key, description or default tags, because unknown is not different.
func (op *operation) comparableSettings(t target) awssettings.Settings {
	wanted := t.wanted
	if t.store.keyUnknown {
		wanted.KMSKeyID = t.last.Applied.KMSKeyID
	}
	if t.store.descriptionUnknown {
		wanted.Description = t.last.Applied.Description
	}
	if op.awaitsDefaultTags(t.store) {
		wanted.Tags = awstags.Merge(t.last.managedTags(nil), t.store.tags)
	}
	return wanted
}

// plannedTags returns the value that tags_all has after a successful apply.
func (op *operation) plannedTags(t target) types.Map {
	switch planned := op.plan.store(); {
	case planned.kind == inFile:
		return types.MapNull(types.StringType)
	case t.unknown, !planned.locationKnown, planned.tagsUnknown, op.awaitsDefaultTags(t.store),
		t.adoptionLeavesAlone() && len(t.wanted.Tags) > 0: // only apply knows whether it adopts
		return types.MapUnknown(types.StringType)
	case !t.continues || !t.last.leavesAlone(op.comparableSettings(t), t.store.tags):
		return tagsValue(t.wanted.Tags)
	case len(t.wanted.Tags) > 0 && (op.plan.PublishedAt.IsUnknown() || !attrs.Known(op.plan.Store)):
		// The secret gets its tags if a publish creates it, or if a setting turns out to differ.
		return types.MapUnknown(types.StringType)
	}
	return tagsValue(nil)
}

// planSettings is the last step in the plan of an update. It plans tags_all, and warns of what the
// plan's values do not show.
func (op *operation) planSettings(ctx context.Context, t target) {
	planned := op.plannedTags(t)
	if t.newStore {
		op.plan.TagsAll = planned
		return
	}
	wanted := op.comparableSettings(t)
	op.warnOfKeyChange(t)
	if t.changesKey() {
		op.diags.Append(keyInOtherRegion(t.storeID, t.store.kmsKeyID)...)
	}
	op.warnOfForeignValues(t, wanted)
	shown := op.state
	op.showApplied(ctx, &shown)
	// With -refresh=false the state still claims a denied change.
	stale := !shown.Store.Equal(op.state.Store) || !shown.TagsAll.Equal(op.state.TagsAll)
	switch differs := len(t.last.differences(wanted, t.store.tags)) > 0; {
	case differs && stale: // Terraform calls Update only for a visible difference
		op.plan.TagsAll = types.MapUnknown(types.StringType)
		op.diags.Append(lifecycle.Conditional(settingsRetried(t.storeID), op.assumedArguments()...))
	case differs:
		op.plan.TagsAll = planned
	case op.plansNoChange():
		if op.awaitsDefaultTags(t.store) {
			op.diags.Append(defaultTagsUnknown(t.storeID))
		}
		return
	case !planned.Equal(op.state.TagsAll), stale && !attrs.Known(op.plan.Store):
		// Any update sends the denied default tags. tags_all stays unknown, because the second plan,
		// during apply, knows more arguments and may arrive at different tags.
		op.plan.TagsAll = types.MapUnknown(types.StringType)
	}
	op.warnOfHiddenRemovals(t)
}

// warnOfHiddenRemovals names the tags that apply removes and that the state does not show. An
// earlier release's state has no tags_all, and a state without a refresh omits a denied removal.
func (op *operation) warnOfHiddenRemovals(t target) {
	shown := awstags.Merge(attrs.TextsOf(op.state.TagsAll), op.state.store().tags)
	hidden := slices.DeleteFunc(t.last.removedTags(t.wanted), func(key string) bool {
		return hasKey(shown, key)
	})
	if len(hidden) == 0 {
		return
	}
	unknown := op.assumedArguments()
	if t.store.tagsUnknown {
		unknown = append(unknown, "tags")
	}
	if op.awaitsDefaultTags(t.store) {
		unknown = append(unknown, "default_tags")
	}
	op.diags.Append(lifecycle.Conditional(tagsRemoved(t.storeID, hidden), unknown...))
}

// warnOfKeyChange warns if kms_key_id no longer names the customer managed key that encrypts the
// store. The user may delete that old key next, and then loses every version that it encrypts.
func (op *operation) warnOfKeyChange(t target) {
	old, planned := t.last.Applied.KMSKeyID, t.store.kmsKeyID
	switch {
	case old == planned, awssettings.IsRespelled(old, planned), !awssettings.IsCustomerKey(old):
	case !t.store.keyUnknown && !t.movesKey():
		op.diags.Append(keyStays(t, old))
	default:
		op.diags.Append(keyChanges(t, old))
	}
}

// warnOfForeignValues corrects the plan, which shows the removal of values that apply leaves alone.
func (op *operation) warnOfForeignValues(t target, wanted awssettings.Settings) {
	before := t.last.baseline(wanted)
	stays := before.Description != t.last.Applied.Description
	for key := range t.last.managedTags(op.state.store().tags) {
		stays = stays || !hasKey(before.Tags, key)
	}
	if stays && attrs.Known(op.plan.Store) {
		op.diags.Append(foreignValuesStay(t.storeID))
	}
}
