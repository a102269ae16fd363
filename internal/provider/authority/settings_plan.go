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
func (op *operation) checkTags(ctx context.Context, target resolvedTarget) error {
	config := target.store.config(op.defaultTags())
	if err := config.CheckTags(target.baselineSettings().Tags); err != nil {
		return refusalError{tagsRejectedError(target.store, err)}
	}
	op.warnIfTagsMayBeRejected(ctx, target)
	return nil
}

// warnIfTagsMayBeRejected warns of the tags that apply would send to a secret, if AWS is likely to
// reject them. AWS does not document that rule for secrets, so the plan does not refuse.
func (op *operation) warnIfTagsMayBeRejected(ctx context.Context, target resolvedTarget) {
	if target.store.kind != kindSecretsManager {
		return
	}
	keys := awstags.Suspects(target.baselineSettings().Tags, target.wantedSettings.Tags)
	if len(keys) > 0 && !op.adoptsWithoutTagging(ctx, target) {
		op.diags.Append(tagsMayBeRejectedWarning(target.storeID, keys))
	}
}

// adoptsWithoutTagging reports whether the secret is new to this resource, has a value already, and
// would get only default tags, which an adoption does not send.
func (op *operation) adoptsWithoutTagging(ctx context.Context, target resolvedTarget) bool {
	if !target.adoptionWritesNoTags() {
		return false
	}
	store := openStore(ctx, op.connections, target.store, target.stateDir)
	secret, opened := store.(*secretsmanagerstore.Store)
	if !opened {
		return false
	}
	_, err := secret.CurrentVersion(ctx)
	return err == nil
}

// wantedSettingsWithoutUnknowns returns the wanted settings, with the last values standing in for
// an unknown key, description or default tags, because unknown is not different.
func (op *operation) wantedSettingsWithoutUnknowns(target resolvedTarget) awssettings.Settings {
	wanted := target.wantedSettings
	if target.store.kmsKeyUnknown {
		wanted.KMSKeyID = target.lastSettings.Applied.KMSKeyID
	}
	if target.store.descriptionUnknown {
		wanted.Description = target.lastSettings.Applied.Description
	}
	if op.hasUnknownDefaultTags(target.store) {
		wanted.Tags = awstags.Merge(target.lastSettings.managedTags(nil), target.store.tags)
	}
	return wanted
}

// plannedTags returns the value that tags_all has after a successful apply.
func (op *operation) plannedTags(target resolvedTarget) types.Map {
	switch planned := op.plan.store(); {
	case planned.kind == kindFile:
		return types.MapNull(types.StringType)
	case target.unknownUntilApply, !planned.locationKnown, planned.tagsUnknown,
		op.hasUnknownDefaultTags(target.store),
		target.adoptionWritesNoTags() && len(target.wantedSettings.Tags) > 0:
		// Only apply knows whether it adopts.
		return types.MapUnknown(types.StringType)
	case !target.keepsStore ||
		!target.lastSettings.leavesStoreUntagged(op.wantedSettingsWithoutUnknowns(target),
			target.store.tags):
		return tagsValue(target.wantedSettings.Tags)
	case len(target.wantedSettings.Tags) > 0 &&
		(op.plan.PublishedAt.IsUnknown() || !attrs.Known(op.plan.Store)):
		// The secret gets its tags if a publish creates it, or if a setting turns out to differ.
		return types.MapUnknown(types.StringType)
	}
	return tagsValue(nil)
}

// planStoreSettings is the last step in the plan of an update. It plans tags_all, and warns of what
// the plan's values do not show.
func (op *operation) planStoreSettings(ctx context.Context, target resolvedTarget) {
	planned := op.plannedTags(target)
	if target.storeChanged {
		op.plan.TagsAll = planned
		return
	}
	wanted := op.wantedSettingsWithoutUnknowns(target)
	op.warnOfKMSKeyChange(target)
	if target.changesKMSKeyInThisApply() {
		op.diags.Append(kmsKeyRegionWarning(target.storeID, target.store.kmsKeyID)...)
	}
	op.warnOfKeptExternalSettings(target, wanted)
	shown := op.state
	op.copyAppliedSettingsTo(ctx, &shown)
	// With -refresh=false the state still claims a denied change.
	stale := !shown.Store.Equal(op.state.Store) || !shown.TagsAll.Equal(op.state.TagsAll)
	switch differs := len(target.lastSettings.changedArguments(wanted, target.store.tags)) > 0; {
	case differs && stale: // Terraform calls Update only for a visible difference
		op.plan.TagsAll = types.MapUnknown(types.StringType)
		op.diags.Append(lifecycle.WordAsPossible(settingsRetriedWarning(target.storeID),
			op.unknownLocationArguments()...))
	case differs:
		op.plan.TagsAll = planned
	case op.plansNoChange():
		if op.hasUnknownDefaultTags(target.store) {
			op.diags.Append(defaultTagsUnknownWarning(target.storeID))
		}
		return
	case !planned.Equal(op.state.TagsAll), stale && !attrs.Known(op.plan.Store):
		// Any update sends the denied default tags. tags_all stays unknown, because the second plan,
		// during apply, knows more arguments and may arrive at different tags.
		op.plan.TagsAll = types.MapUnknown(types.StringType)
	}
	op.warnOfHiddenTagRemovals(target)
}

// warnOfHiddenTagRemovals names the tags that apply removes and that the state does not show. An
// earlier release's state has no tags_all, and a state without a refresh omits a denied removal.
func (op *operation) warnOfHiddenTagRemovals(target resolvedTarget) {
	shown := awstags.Merge(attrs.TextsOf(op.state.TagsAll), op.state.store().tags)
	hidden := slices.DeleteFunc(target.lastSettings.removedTags(target.wantedSettings),
		func(key string) bool {
			return hasKey(shown, key)
		})
	if len(hidden) == 0 {
		return
	}
	unknown := op.unknownLocationArguments()
	if target.store.tagsUnknown {
		unknown = append(unknown, "tags")
	}
	if op.hasUnknownDefaultTags(target.store) {
		unknown = append(unknown, "default_tags")
	}
	op.diags.Append(lifecycle.WordAsPossible(tagsRemovedWarning(target.storeID, hidden), unknown...))
}

// warnOfKMSKeyChange warns if kms_key_id no longer names the customer managed key that encrypts the
// store. The user may delete that old key next, and then loses every version that it encrypts.
func (op *operation) warnOfKMSKeyChange(target resolvedTarget) {
	old, planned := target.lastSettings.Applied.KMSKeyID, target.store.kmsKeyID
	switch {
	case old == planned, awssettings.IsRespelled(old, planned), !awssettings.IsCustomerKey(old):
	case !target.store.kmsKeyUnknown && !target.needsKMSKeyChange():
		op.diags.Append(kmsKeyKeptWarning(target, old))
	default:
		op.diags.Append(kmsKeyChangeWarning(target, old))
	}
}

// warnOfKeptExternalSettings corrects the plan, which shows the removal of values that apply leaves
// alone.
func (op *operation) warnOfKeptExternalSettings(
	target resolvedTarget, wanted awssettings.Settings,
) {
	before := target.lastSettings.baselineFor(wanted)
	stays := before.Description != target.lastSettings.Applied.Description
	for key := range target.lastSettings.managedTags(op.state.store().tags) {
		stays = stays || !hasKey(before.Tags, key)
	}
	if stays && attrs.Known(op.plan.Store) {
		op.diags.Append(externalSettingsKeptWarning(target.storeID))
	}
}
