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
func (op *operation) checkTags(ctx context.Context, resolved resolvedConfig) error {
	config := resolved.store.config(op.defaultTags())
	if err := config.CheckTags(resolved.settingsDiffBase().Tags); err != nil {
		return refusalError{tagsRejectedDiagnostic(resolved.store, err)}
	}
	op.warnIfTagsMayBeRejected(ctx, resolved)
	return nil
}

// warnIfTagsMayBeRejected warns of the tags that apply would send to a secret, if AWS is likely to
// reject them. AWS does not document that rule for secrets, so the plan does not refuse.
func (op *operation) warnIfTagsMayBeRejected(ctx context.Context, resolved resolvedConfig) {
	if resolved.store.kind != kindSecretsManager {
		return
	}
	keys := awstags.Suspects(resolved.settingsDiffBase().Tags, resolved.wantedSettings.Tags)
	if len(keys) > 0 && !op.adoptsWithoutTagging(ctx, resolved) {
		op.diags.Append(tagsMayBeRejectedWarning(resolved.storeID, keys))
	}
}

// adoptsWithoutTagging reports whether the secret is new to this resource, has a value already, and
// would get only default tags, which an adoption does not send.
func (op *operation) adoptsWithoutTagging(ctx context.Context, resolved resolvedConfig) bool {
	if !resolved.adoptionWritesNoTags() {
		return false
	}
	store := openStore(ctx, op.connections, resolved.store, resolved.stateDir)
	secret, opened := store.(*secretsmanagerstore.Store)
	if !opened {
		return false
	}
	_, err := secret.CurrentVersion(ctx)
	return err == nil
}

// wantedSettingsWithoutUnknowns returns the wanted settings, with the last values standing in for
// an unknown key, description or default tags, because unknown is not different.
func (op *operation) wantedSettingsWithoutUnknowns(resolved resolvedConfig) awssettings.Settings {
	wanted := resolved.wantedSettings
	if resolved.store.kmsKeyUnknown {
		wanted.KMSKeyID = resolved.priorSettings.LastKnown.KMSKeyID
	}
	if resolved.store.descriptionUnknown {
		wanted.Description = resolved.priorSettings.LastKnown.Description
	}
	if op.hasUnknownDefaultTags(resolved.store) {
		wanted.Tags = awstags.Merge(resolved.priorSettings.managedTags(nil), resolved.store.tags)
	}
	return wanted
}

// plannedTags returns the value that tags_all has after a successful apply.
func (op *operation) plannedTags(resolved resolvedConfig) types.Map {
	switch planned := op.plan.store(); {
	case planned.kind == kindFile:
		return types.MapNull(types.StringType)
	case resolved.locationUnknown, !planned.locationKnown, planned.tagsUnknown,
		op.hasUnknownDefaultTags(resolved.store),
		resolved.adoptionWritesNoTags() && len(resolved.wantedSettings.Tags) > 0:
		// Only apply knows whether it adopts.
		return types.MapUnknown(types.StringType)
	case !resolved.sameStoreAsPrior ||
		!resolved.priorSettings.leavesStoreUntagged(op.wantedSettingsWithoutUnknowns(resolved),
			resolved.store.tags):
		return tagsValue(resolved.wantedSettings.Tags)
	case len(resolved.wantedSettings.Tags) > 0 &&
		(op.plan.PublishedAt.IsUnknown() || !attrs.Known(op.plan.Store)):
		// The secret gets its tags if a publish creates it, or if a setting turns out to differ.
		return types.MapUnknown(types.StringType)
	}
	return tagsValue(nil)
}

// planStoreSettings is the last step in the plan of an update. It plans tags_all, and warns of what
// the plan's values do not show.
func (op *operation) planStoreSettings(ctx context.Context, resolved resolvedConfig) {
	planned := op.plannedTags(resolved)
	if resolved.storeChanged {
		op.plan.TagsAll = planned
		return
	}
	wanted := op.wantedSettingsWithoutUnknowns(resolved)
	op.warnOfKMSKeyChange(resolved)
	if resolved.changesKMSKeyInThisApply() {
		op.diags.Append(kmsKeyRegionWarning(resolved.storeID, resolved.store.kmsKeyID)...)
	}
	op.warnOfKeptExternalSettings(resolved, wanted)
	shown := op.state
	op.copyLastKnownSettingsTo(ctx, &shown)
	// With -refresh=false the state still claims a denied change.
	stale := !shown.Store.Equal(op.state.Store) || !shown.TagsAll.Equal(op.state.TagsAll)
	switch differs := len(resolved.priorSettings.changedArguments(wanted, resolved.store.tags)) > 0; {
	case differs && stale: // Terraform calls Update only for a visible difference
		op.plan.TagsAll = types.MapUnknown(types.StringType)
		op.diags.Append(lifecycle.RewordWillAsMay(settingsRetriedWarning(resolved.storeID),
			op.unknownLocationArguments()...))
	case differs:
		op.plan.TagsAll = planned
	case op.plansNoChange():
		if op.hasUnknownDefaultTags(resolved.store) {
			op.diags.Append(defaultTagsUnknownWarning(resolved.storeID))
		}
		return
	case !planned.Equal(op.state.TagsAll), stale && !attrs.Known(op.plan.Store):
		// Any update sends the denied default tags. tags_all stays unknown, because the second plan,
		// during apply, knows more arguments and may arrive at different tags.
		op.plan.TagsAll = types.MapUnknown(types.StringType)
	}
	op.warnOfTagRemovalsNotInDiff(resolved)
}

// warnOfTagRemovalsNotInDiff names the tags that apply removes and that the state does not show. An
// earlier release's state has no tags_all, and a state without a refresh omits a denied removal.
func (op *operation) warnOfTagRemovalsNotInDiff(resolved resolvedConfig) {
	shown := awstags.Merge(attrs.TextsOf(op.state.TagsAll), op.state.store().tags)
	hidden := slices.DeleteFunc(resolved.priorSettings.removedTags(resolved.wantedSettings),
		func(key string) bool {
			return hasKey(shown, key)
		})
	if len(hidden) == 0 {
		return
	}
	unknown := op.unknownLocationArguments()
	if resolved.store.tagsUnknown {
		unknown = append(unknown, "tags")
	}
	if op.hasUnknownDefaultTags(resolved.store) {
		unknown = append(unknown, "default_tags")
	}
	warning := tagsRemovedWarning(resolved.storeID, hidden)
	op.diags.Append(lifecycle.RewordWillAsMay(warning, unknown...))
}

// warnOfKMSKeyChange warns if kms_key_id no longer names the customer managed key that encrypts the
// store. The user may delete that old key next, and then loses every version that it encrypts.
func (op *operation) warnOfKMSKeyChange(resolved resolvedConfig) {
	old, planned := resolved.priorSettings.LastKnown.KMSKeyID, resolved.store.kmsKeyID
	switch {
	case old == planned, awssettings.IsRespelled(old, planned), !awssettings.IsCustomerKey(old):
	case !resolved.store.kmsKeyUnknown && !resolved.needsKMSKeyChange():
		op.diags.Append(kmsKeyKeptWarning(resolved, old))
	default:
		op.diags.Append(kmsKeyChangeWarning(resolved, old))
	}
}

// warnOfKeptExternalSettings corrects the plan, which shows the removal of values that apply leaves
// alone.
func (op *operation) warnOfKeptExternalSettings(
	resolved resolvedConfig, wanted awssettings.Settings,
) {
	before := resolved.priorSettings.diffBaseFor(wanted)
	stays := before.Description != resolved.priorSettings.LastKnown.Description
	for key := range resolved.priorSettings.managedTags(op.state.store().tags) {
		stays = stays || !hasKey(before.Tags, key)
	}
	if stays && attrs.Known(op.plan.Store) {
		op.diags.Append(externalSettingsKeptWarning(resolved.storeID))
	}
}
