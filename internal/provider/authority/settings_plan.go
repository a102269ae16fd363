package authority

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
)

// checkTags refuses the tags that apply would send, if the store would reject them, and warns if
// the store may reject them.
func (op *operation) checkTags(ctx context.Context, t target) error {
	if err := t.store.config(op.defaultTags()).CheckTags(t.settingsBefore().Tags); err != nil {
		return &tagsError{err}
	}
	op.warnOfTags(ctx, t)
	return nil
}

// plannedTags returns the value that tags_all has after a successful apply.
func (op *operation) plannedTags(t target) types.Map {
	switch {
	case op.plan.store().kind == inFile:
		return types.MapNull(types.StringType)
	case t.unknown, !attrs.Known(op.plan.Store), op.awaitsDefaultTags(t.store),
		t.adoptionLeavesAlone() && len(t.wanted.Tags) > 0: // only apply knows whether it adopts
		return types.MapUnknown(types.StringType)
	case !t.continues || !t.last.leavesAlone(t.wanted, t.store.tags):
		return tagsValue(t.wanted.Tags)
	case op.plan.PublishedAt.IsUnknown() && len(t.wanted.Tags) > 0: // a publish may create the secret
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
	op.warnOfKeyChange(t)
	wanted := t.wanted
	if op.awaitsDefaultTags(t.store) { // unknown is not different
		wanted.Tags = awstags.Merge(t.last.managedTags(nil), t.store.tags)
	}
	op.warnOfForeignValues(t, wanted)
	shown := op.state
	op.showApplied(ctx, &shown)
	switch differs := len(t.last.differences(wanted, t.store.tags)) > 0; {
	case differs && !(shown.Store.Equal(op.state.Store) && shown.TagsAll.Equal(op.state.TagsAll)):
		// With -refresh=false the state still claims a denied change, and Terraform calls Update only
		// for a visible difference.
		op.plan.TagsAll = types.MapUnknown(types.StringType)
		op.diags.Append(lifecycle.Conditional(settingsRetried(t.storeID), op.assumedArguments()...))
	case differs:
		op.plan.TagsAll = planned
	case op.plansNoChange():
		if op.awaitsDefaultTags(t.store) {
			op.diags.Append(defaultTagsUnknown(t.storeID))
		}
	case !planned.Equal(op.state.TagsAll):
		// Any update sends the denied default tags, but the plan during apply may find no update.
		op.plan.TagsAll = types.MapUnknown(types.StringType)
	}
}

// warnOfKeyChange warns if kms_key_id no longer names the store's key, and that key can be deleted.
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
	before := t.last.before(wanted)
	stays := before.Description != t.last.Applied.Description
	for key := range t.last.managedTags(op.state.store().tags) {
		stays = stays || !hasKey(before.Tags, key)
	}
	if stays && attrs.Known(op.plan.Store) {
		op.diags.Append(foreignValuesStay(t.storeID))
	}
}
