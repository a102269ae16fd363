package memberlist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

// updateWarnings say what an update does to the keys, what unknown arguments may add to that, and
// which arguments have no effect. ifRotated is the change if an unknown trigger has changed.
func (inst instance) updateWarnings(decision, ifRotated keyDecision) (warnings diag.Diagnostics) {
	msgCtx := inst.messageContext()
	accepted := decision.input.Prior.Accepted
	unknown := inst.unknownArgumentsAffecting(decision)
	warn := warnings.Append
	predict := func(outcome diag.Diagnostic) { warn(lifecycle.RewordWillAsMay(outcome, unknown...)) }
	switch decision.action {
	case keys.Replace:
		predict(newKeyWarning(msgCtx, accepted, decision))
	case keys.Rotate:
		if decision.input.Settings.KeepPrevious && decision.supplied.primaryFingerprint() != accepted {
			predict(rotationNotStagedWarning(msgCtx, accepted))
		}
		if len(unknown) > 0 {
			warn(possibleRotationWarning(msgCtx, unknown...))
		} else {
			warn(rotationWarning(msgCtx, decision.supplied))
		}
	case keys.Promote:
		predict(promotionWarning(msgCtx, decision))
	case keys.Append, keys.Drop:
		if decision.action == keys.Drop && len(unknown) > 0 { // the primary key may change as well
			warn(possibleKeyRemovalWarning(msgCtx,
				keys.Without(decision.live.Fingerprints, decision.fingerprintsAfter())))
		} else {
			warn(secondaryKeysChangeWarning(msgCtx, decision))
		}
	case keys.Provide, keys.Restore:
		if decision.input.Settings.Rotate {
			predict(rotationSkippedByRestoreWarning(msgCtx, accepted))
		}
		if decision.action == keys.Restore {
			warn(backupMayBeNewerWarning(msgCtx, decision),
				promotionSkippedByRestoreWarning(msgCtx, decision))
		}
	case keys.Accept:
		predict(externalKeyChangeWarning(msgCtx, decision.live, decision.input))
		warn(promotionSkippedByAdoptionWarning(msgCtx, decision.live))
	case keys.Keep:
		if msgCtx.allowReplacingKey.Allows(accepted) {
			warn(unspentConsentWarning(msgCtx, accepted))
		}
		warn(spentPromoteKeyWarning(msgCtx, decision.live))
		if kept := msgCtx.history.Kept; msgCtx.keepPreviousKey.IsUnknown() && len(kept) > 0 {
			warn(possibleKeyRemovalWarning(msgCtx, kept))
		}
	}
	if !decision.action.Writes() && inst.state.rotationTriggerText() == "" &&
		len(nonNullElements(inst.plan.RotateWhenChanged)) > 0 {
		warn(firstTriggerValueWarning(decision.live.Primary()))
	}
	// Terraform shows no change of keys_wo, so a new version or a new live key prompts the comparison.
	newVersion := !inst.plan.KeysWOVersion.Equal(inst.state.KeysWOVersion)
	if decision.action == keys.Accept || !decision.action.Writes() && newVersion {
		warn(unusedKeysWOWarning(msgCtx, decision.live.Fingerprints, decision.supplied))
	}
	if inst.config.PromoteKey.IsUnknown() {
		warn(possiblePromotionWarning(msgCtx))
	}
	switch {
	case !inst.unknownArgumentsMayChangeKeys(decision),
		compareTriggers(inst.plan, inst.state) != triggerUnknown:
	case ifRotated.action == keys.Append:
		warn(lifecycle.RewordWillAsMay(secondaryKeysChangeWarning(msgCtx, ifRotated), rotateAttribute))
	default:
		warn(possibleRotationWarning(msgCtx, rotateAttribute))
	}
	return warnings
}

// applyWarnings report what an apply did that the plan may not have shown.
func applyWarnings(
	msgCtx messageContext, claim claims.Claim, predecessor predecessorRecord, request keys.Request,
	result keys.Result,
) (warnings diag.Diagnostics) {
	switch {
	case !request.Deleted.Empty() && result.Change == keys.CreatedSecret:
		warnings.Append(restoredAfterDeleteWarning(msgCtx, result))
	case result.Action == keys.Restore && msgCtx.connectionWasUnknown:
		warnings.Append(unplannedRestoreWarning(msgCtx, result.Observation.Primary()))
	case claim.Intent == claims.IntentCreate && !result.Action.Writes():
		warnings = adoptionWarnings(msgCtx, predecessor, claim, result.Observation)
	case result.Action == keys.Accept && request.Reviewed.Primary == "":
		supplied := suppliedKeys{known: true, fingerprints: request.Supplied.Fingerprints()}
		warnings.Append(externalKeyChangeWarning(msgCtx, result.Observation, request.Input),
			unusedKeysWOWarning(msgCtx, result.Observation.Fingerprints, supplied))
	}
	if result.Action.Writes() { // a plan without a refresh has not seen the owner
		warnings.Append(controllerOwnerWarning(msgCtx, result.Observation.Controller))
	}
	if result.MetadataAltered {
		warnings.Append(metadataOverriddenWarning(msgCtx))
	}
	return warnings
}

// adoptionWarnings say what becomes of the key that the predecessor accepted, and of a requested
// rotation. They come from the create's plan or from the refresh, whichever Terraform calls later.
// Under -replace and replace_triggered_by only apply shows them, because Terraform drops the
// warnings of the create's plan.
func adoptionWarnings(
	msgCtx messageContext, predecessor predecessorRecord, create claims.Claim, live keys.Observation,
) (warnings diag.Diagnostics) {
	if predecessor.AcceptedFingerprint != "" && live.Primary() != predecessor.AcceptedFingerprint {
		warnings.Append(externalKeyChangeWarning(msgCtx, live, keys.Input{Prior: keys.Prior{
			Accepted:    predecessor.AcceptedFingerprint,
			AcceptedUID: predecessor.ResourceData.private.History.AcceptedUID,
		}}))
	}
	if rotationTriggersDiffer(predecessor.ResourceData.model, create) {
		warnings.Append(rotationSkippedByReplacementWarning(msgCtx, live.Primary()))
	} else if live.Primary() == predecessor.AcceptedFingerprint {
		warnings.Append(replacementKeepsKeyWarning(msgCtx, predecessor.AcceptedFingerprint))
	}
	return warnings
}

func warningf(summary, format string, values ...any) diag.Diagnostic {
	return diag.NewWarningDiagnostic(summary, fmt.Sprintf(format, values...))
}

func warningAt(argument, summary, format string, values ...any) diag.Diagnostic {
	return diag.WithPath(path.Root(argument), warningf(summary, format, values...))
}

func importUsesResourceClusterWarning(
	msgCtx messageContext, live keys.Observation,
) diag.Diagnostic {
	return warningf("Secret is imported from the resource's cluster",
		"An import or move reads the provider's cluster, but this resource has its own connection. "+
			"Apply adopts %s, with primary key %s.", msgCtx.secretAndCluster(), live.Primary())
}

// externalKeyChangeWarning reports a primary key that the state has not accepted. The warning
// offers no restore command, because the change may be a rotation away from a leaked key, or an
// undo.
func externalKeyChangeWarning(
	msgCtx messageContext, live keys.Observation, input keys.Input,
) diag.Diagnostic {
	recreated := live.UID != "" && input.Prior.AcceptedUID != "" && live.UID != input.Prior.AcceptedUID
	found := fmt.Sprintf(
		"%s has primary key %s in place of %s. Apply accepts the live key and writes no key. "+
			"Once that key is accepted, back it up.",
		msgCtx.secretAndCluster(), live.Primary(), input.Prior.Accepted)
	const (
		writer      = "An interrupted apply or another writer changed the key"
		howToRefuse = "To refuse such changes, set primary_key_fingerprint. The refusal says how to " +
			"find the writer, and how to restore the pinned key."
		accepting = "Agents follow the Secret, so accepting is right after a rotation or an undo. "
	)
	promoted := input.Settings.Promote == live.Primary() && !recreated
	if recreated {
		found += fmt.Sprintf("\n\nThis is another cluster, or the Secret was recreated "+
			"(UID %s, not %s). First check the context, the workspace and the variables.",
			live.UID, input.Prior.AcceptedUID)
	}
	found += lastAppliedServerSentence(msgCtx.lastAppliedServer)
	next := howToRefuse
	switch {
	case input.Settings.Rotate:
		next = "The requested rotation does not happen: " + keyUnchangedGuideSection.String()
	case msgCtx.decisionInput.Settings.Pinned != "":
		next = ""
	}
	switch {
	case live.Primary() == msgCtx.history.Previous && !promoted:
		// The UID does not tell the causes apart: etcd restores the UID, and Velero does not.
		return warningAt("primary_key_fingerprint", "Previous key is back",
			"%s\n\nThis resource used the live key before its last key change. Someone undid that "+
				"change, or restored the cluster from a backup, as with etcd or Velero.\n\nAfter a "+
				"restore, the agents may still share the newer key, and a restart would partition them. "+
				"First take these steps: %s\n\nIf the live key had leaked and you accept it, rotate again: "+
				"this apply does not rotate, so change rotate_when_changed afterwards.\n\n%s",
			found, clusterRestoreGuideSection, next)
	case input.Settings.Rotate && !recreated:
		return warningAt(rotateAttribute, "Key was already rotated",
			"%s %s, or this state is out of date, so the key is not rotated again.\n\nIf the live key "+
				"must go, as after a leak, change rotate_when_changed again after this apply.",
			found, writer)
	case promoted:
		return warningAt(promoteAttribute, "Key was already promoted", "%s %s.", found, writer)
	case !recreated:
		return warningAt("primary_key_fingerprint", "Key was rotated since the last apply",
			"%s\n\n%s. %s", found, writer, accepting+next)
	}
	return warningAt("primary_key_fingerprint", "Secret was recreated with a different key",
		"%s\n\n%s", found, accepting+next)
}

// controllerOwnerWarning names the owner whose controller also writes the Secret. It returns nil
// for "".
func controllerOwnerWarning(msgCtx messageContext, owner string) diag.Diagnostic {
	if owner == "" {
		return nil
	}
	return warningf("Secret is controlled by another object",
		"%s has the controller owner %q. That owner may overwrite the key, which undoes a rotation, "+
			"and deleting the owner deletes the Secret.\n\nChange the key through the owner. Terraform can "+
			"change the key only once that control has ended: %s", msgCtx, owner,
		advice.Section("key-repair.md#if-a-controller-owns-the-secret"))
}

func unspentConsentWarning(msgCtx messageContext, accepted string) diag.Diagnostic {
	return warningAt(allowReplacingAttribute, "allow_replacing_key names the key in use",
		"%s is the accepted key of %s. Remove allow_replacing_key, or apply will write a "+
			"new key the next time the Secret is lost.", accepted, msgCtx)
}

const removeConsentAdvice = "Finally, remove allow_replacing_key, and apply again."

func possibleNewKeyWarning(
	msgCtx messageContext, key string, supplied suppliedKeys,
) diag.Diagnostic {
	return warningAt(allowReplacingAttribute, "A new key may be written",
		"This plan cannot read %s. If apply finds key %s missing, allow_replacing_key permits a new "+
			"key, and apply %s.\n\n%s\n\n%s %s", msgCtx.secretAndCluster(), key,
		supplied.describeWrite(supplied.primaryFingerprint()), partitionRiskText,
		supplied.adviceAfterNewKey(), removeConsentAdvice)
}

func newKeyWarning(msgCtx messageContext, lost string, decision keyDecision) diag.Diagnostic {
	effect := "The old key is not kept."
	if slices.Contains(decision.supplied.fingerprints, lost) {
		effect = "In keys_wo, the old key is a secondary key."
	}
	return warningAt(allowReplacingAttribute, "A new key will be written",
		"%s has lost key %s, and allow_replacing_key permits a new key. Apply %s. %s "+
			"This apply spends the consent.%s\n\n%s\n\n%s %s",
		msgCtx.secretAndCluster(), lost,
		decision.supplied.describeWrite(decision.supplied.primaryFingerprint()), effect,
		otherDataEntriesSentence(decision.live),
		partitionRiskText, decision.supplied.adviceAfterNewKey(), removeConsentAdvice)
}

// unplannedRestoreWarning reports a restore that the plan could not announce.
func unplannedRestoreWarning(msgCtx messageContext, primary string) diag.Diagnostic {
	return warningf("Key was restored from keys_wo",
		"Apply found no key in %s, and restored key %s.\n\n%s", msgCtx.secretAndCluster(), primary,
		removeBackupAdvice)
}

// lastAppliedServerSentence follows the name of a cluster. server is "" unless the last apply
// reached a different API server.
func lastAppliedServerSentence(server string) string {
	if server == "" {
		return ""
	}
	return " The last apply reached " + server + " instead."
}

// destroyWarning says what becomes of the Secret in state. The reader deletes a retained Secret in
// the named cluster, so the warning also says if the last apply reached a different server.
func destroyWarning(msgCtx messageContext, state model) diag.Diagnostic {
	if destroyDeletesSecret(state) {
		return warningf("Secret will be deleted",
			"The last applied deletion_policy deletes %s. A running antrea-controller restores "+
				"the Secret, but a restarted controller generates a new key, which cuts off any agent "+
				"that misses the change.\n\nA destroy keeps the Secret only after an apply of "+
				"deletion_policy = \"retain\", or after terraform state rm. If this is a rename, add a "+
				"moved block.", msgCtx.secretAndCluster())
	}
	if state.wasMissingAtLastRead() {
		return alreadyDeletedWarning(msgCtx)
	}
	why := ""
	if state.DeletionPolicy.ValueString() == deletionPolicyDelete {
		why = fmt.Sprintf(" deletion_policy = %q does not apply: its origin is %s.",
			deletionPolicyDelete, state.Origin.ValueString())
	}
	return warningf("Secret is retained",
		"Terraform removes %s from state and deletes nothing.%s%s", msgCtx.secretAndCluster(),
		lastAppliedServerSentence(msgCtx.lastAppliedServer), why)
}

func clusterUnknownWarning(unknown []string) diag.Diagnostic {
	return warningf("Cluster is unknown until apply",
		"Not known before apply: %s. Checks are deferred until apply.",
		connection.SettingNames("kubernetes", unknown))
}

// clusterMayBeRebuiltWarning says what apply does if an unknown connection leads to a rebuilt
// cluster.
func (inst instance) clusterMayBeRebuiltWarning() diag.Diagnostic {
	effect := "a new key needs allow_replacing_key. Before future rebuilds, set allow_new_cluster " +
		"and apply."
	if inst.allowsNewCluster() {
		effect = "allow_new_cluster creates or adopts the Secret there."
	}
	return warningf("Cluster may be rebuilt",
		"The connection for %s is unknown until apply. If it leads to a new cluster, %s",
		inst.messageContext(), effect)
}

func newClusterWarning(
	msgCtx messageContext, oldUID, newUID string, decision keyDecision,
) diag.Diagnostic {
	effect := decision.supplied.describeWrite(decision.supplied.primaryFingerprint())
	if primary := decision.live.Primary(); primary != "" {
		effect = "adopts key " + primary + " and rotates nothing"
	}
	return warningAt("allow_new_cluster", "New cluster detected",
		"The cluster of %s has UID %s in place of %s. Apply %s.\n\nIf no cluster was rebuilt, check "+
			"the context, the workspace and the variables.", msgCtx.secretAndCluster(), newUID,
		oldUID, effect)
}

// checksMayBeSkippedWarning is the warning for -refresh=false, where the deferred checks may never
// run: apply does not call a resource whose plan is empty.
func checksMayBeSkippedWarning(unknown []string) diag.Diagnostic {
	return warningf("Cluster is unknown until apply and may go unchecked",
		"Not known before apply: %s. With -refresh=false or -minimal-refresh, apply may never "+
			"read the Secret. Plan without those flags, or plan again after this apply.",
		connection.SettingNames("kubernetes", unknown))
}

func refreshDeferredWarning(unknown []string) diag.Diagnostic {
	return warningf("Secret was not refreshed: unknown connection",
		"Not known before apply: %s. The live attributes are null until the next read. Checks are "+
			"deferred until apply.",
		connection.SettingNames("kubernetes", unknown))
}

func refreshFailedWarning(msgCtx messageContext, err error) diag.Diagnostic {
	return warningf("Secret was not refreshed: last applied connection failed",
		"%s could not be read, so the refresh did not check it for drift. If the kubernetes argument "+
			"has changed, the plan reads through the new connection. Otherwise the plan fails. "+
			"With -refresh-only, neither happens.\n\nCause: %s", msgCtx, err)
}

func unusableConnectionWarning(err error) diag.Diagnostic {
	return warningf("Secret was not refreshed: unusable connection",
		"The refresh could not use the connection that it found in state. The live attributes are "+
			"null until the next read. If the resource is still configured, the plan uses its "+
			"configured connection.\n\nCause: %s", err)
}

func metadataOverriddenWarning(msgCtx messageContext) diag.Diagnostic {
	return warningAt("labels", "Labels or annotations were overridden",
		"An admission policy or webhook changed the configured labels or annotations of %s, so "+
			"every plan will show a difference. Configure the stored values, or remove those entries.",
		msgCtx)
}

func beingDeletedWarning(msgCtx messageContext, live keys.Observation) diag.Diagnostic {
	return asWarnings(secretErrorDiagnostics(msgCtx, &keys.ObservedError{
		Err: &keys.DeletingError{}, Found: live,
	}))[0]
}

func missingCredentialsWarning() diag.Diagnostic {
	return warningAt("kubernetes", "Write-only credentials are missing",
		"The last apply used write-only credentials, and this plan received none. If "+
			"ignore_changes covers kubernetes, Terraform omits them: remove kubernetes from "+
			"ignore_changes.")
}

// deletionWarnings reports every outcome of a delete other than a plain deletion.
func deletionWarnings(msgCtx messageContext, deleted keys.Deleted) diag.Diagnostics {
	switch {
	case deleted.Successor != "":
		return report.One(warningf("Secret was recreated after deletion",
			"%s was deleted, and another writer, such as antrea-controller, recreated it with UID %s. "+
				"Terraform does not manage the new Secret.", msgCtx, deleted.Successor))
	case deleted.Outcome == keys.WasGone:
		return report.One(alreadyDeletedWarning(msgCtx))
	case deleted.Outcome == keys.Deleting:
		return report.One(warningf("Secret deletion is waiting for finalizers",
			"%s was marked for deletion at %s (finalizers: %s). Agents can still read its key. Terraform "+
				"removes it from state.",
			msgCtx, formatTimestamp(deleted.Since), cmp.Or(strings.Join(deleted.Finalizers, ", "), "none")))
	}
	return nil
}

// alreadyDeletedWarning names the cluster, because a wrong cluster lacks the Secret too.
func alreadyDeletedWarning(msgCtx messageContext) diag.Diagnostic {
	elsewhere := lastAppliedServerSentence(msgCtx.lastAppliedServer)
	if elsewhere != "" {
		elsewhere += " The Secret may remain there."
	}
	return warningf("Secret was already deleted",
		"%s did not exist when last read. Terraform removes it from state.%s",
		msgCtx.secretAndCluster(), elsewhere)
}

func restoredAfterDeleteWarning(msgCtx messageContext, result keys.Result) diag.Diagnostic {
	return warningf("Secret was deleted and restored in one apply",
		"Another resource deleted %s, and this resource restored it with the same primary key %s "+
			"and the new UID %s. Use a moved block for a renamed resource, and terraform untaint for "+
			"a tainted resource.",
		msgCtx.secretAndCluster(), result.Observation.Primary(), result.Observation.UID)
}
