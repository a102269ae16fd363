package memberlist

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

const (
	// partitionRiskText is the risk of a change of the primary key.
	partitionRiskText = "Healthy agents load the new key at once. An agent that is cut off from " +
		"the API server keeps the old key and cannot communicate with the other agents, so an Egress " +
		"IP can be on two nodes until that agent has the new key."
	// undoRiskText does not warn of an agent that is still cut off, because an undo is the remedy for
	// it.
	undoRiskText = "This is an undo, so an agent that missed the last key change can " +
		"communicate again. An agent that loaded that change and misses the undo cannot communicate " +
		"with the other agents, so an Egress IP can be on two nodes until that agent has this key."
	requireHealthyAgentsAdvice = " To refuse such changes while an agent is silent, set " +
		"require_healthy_agents = true."
)

// keyChangeRiskText is the risk of rotating to a key or promoting it. key is "" if it is not known
// yet.
func keyChangeRiskText(msgCtx messageContext, key string) string {
	switch {
	case msgCtx.history.IsUndo(key):
		return undoRiskText
	case msgCtx.requiresHealthyAgents:
		return partitionRiskText
	}
	return partitionRiskText + requireHealthyAgentsAdvice
}

// summaryWithKeySource adds to a rotation's summary that the new key comes from keys_wo. Under
// for_each, keys_wo may be meant for a different instance, and Terraform prints only the first
// warning of each summary in full.
func summaryWithKeySource(msgCtx messageContext, summary string) string {
	if msgCtx.hasKeysWO {
		return summary + ", using the key from keys_wo"
	}
	return summary
}

// rotationWarning announces a rotation when the resulting primary key does not depend on any
// unknown argument.
func rotationWarning(msgCtx messageContext, supplied suppliedKeys) diag.Diagnostic {
	primary := keys.Primary(msgCtx.liveKeys)
	if keys.Primary(supplied.fingerprints) == primary {
		return warningAt(rotateAttribute, "Secondary keys will change",
			"%s, so apply writes keys_wo (key count: %d) to %s. The primary key stays %s, so agents "+
				"are not disrupted.%s",
			msgCtx.triggerChange, len(supplied.fingerprints), msgCtx.secretAndCluster(), primary,
			removedKeysSentence(msgCtx, supplied))
	}
	return warningAt(rotateAttribute, summaryWithKeySource(msgCtx, "Key will be rotated"),
		"%s, so apply replaces %s\n\n%s", msgCtx.triggerChange, describeRotation(msgCtx, supplied),
		supplied.adviceAfterNewKey())
}

// possibleRotationWarning announces a rotation that depends on unknown inputs. The warning assumes
// the most disruptive value of keys_wo, because Terraform does not require a write-only value to be
// the same at apply as in the plan.
func possibleRotationWarning(msgCtx messageContext, unknown ...string) diag.Diagnostic {
	reason := "rotate_when_changed is not known before apply. If it changes, apply replaces"
	if len(msgCtx.triggerChange.entryDescriptions) > 0 {
		reason = fmt.Sprintf("%s. Not known before apply: %s. Apply may replace",
			msgCtx.triggerChange, strings.Join(unknown, ", "))
	}
	supplied := ""
	if msgCtx.hasKeysWO {
		supplied = "\n\nA rotation uses the value that keys_wo has during apply, which may differ from " +
			"its value now. If that value has no new key, apply stops."
	}
	return warningAt(rotateAttribute, summaryWithKeySource(msgCtx, "Key may be rotated"), "%s %s%s",
		reason, describeRotation(msgCtx, suppliedKeys{}), supplied)
}

// describeRotation completes the sentence "apply replaces ...".
func describeRotation(msgCtx messageContext, supplied suppliedKeys) string {
	primary := keys.Primary(msgCtx.liveKeys)
	effect := "The old key stays as a secondary key, for promote_key."
	if slices.Contains(keysRemovedByRotation(msgCtx, supplied), primary) {
		effect = "The old key is discarded, unless keep_previous_key is true in the same apply."
	}
	if removal := removedKeysSentence(msgCtx, supplied); removal != "" {
		effect += removal + " Only promote_key, instead of rotating, returns to a kept key."
	}
	if msgCtx.triggerChange.hasRenamedEntry {
		effect += " To rename an entry without rotating, remove rotate_when_changed, apply, and set " +
			"it again."
	}
	source := ""
	if len(supplied.fingerprints) > 0 {
		source = " with key " + supplied.primaryFingerprint() + " from keys_wo"
	}
	return fmt.Sprintf("the primary key %s of %s%s. Reverting the value does not undo a rotation: it "+
		"rotates again. %s\n\n%s", primary, msgCtx.secretAndCluster(), source, effect,
		keyChangeRiskText(msgCtx, keys.Primary(supplied.fingerprints)))
}

func keysRemovedByRotation(msgCtx messageContext, supplied suppliedKeys) []string {
	return keys.Without(msgCtx.liveKeys,
		keys.Arrange(keys.Rotate, msgCtx.liveKeys, supplied.fingerprints,
			keys.Input{Settings: keys.Settings{KeepPrevious: msgCtx.keepPreviousKey.ValueBool()}}))
}

// removedKeysSentence is a sentence on the secondary keys that a rotation removes, or "".
func removedKeysSentence(msgCtx messageContext, supplied suppliedKeys) string {
	removed := keys.Without(keysRemovedByRotation(msgCtx, supplied),
		[]string{keys.Primary(msgCtx.liveKeys)})
	if len(removed) == 0 {
		return ""
	}
	if msgCtx.keepPreviousKey.IsUnknown() {
		return " Secondary keys that may be removed permanently: " + strings.Join(removed, ", ") + "."
	}
	return " Secondary keys removed permanently: " + strings.Join(removed, ", ") + "."
}

const rotateLaterAdvice = "To rotate, change rotate_when_changed once more after this apply."

func rotationSkippedByRestoreWarning(msgCtx messageContext, primary string) diag.Diagnostic {
	return warningAt(rotateAttribute, "Key will not be rotated during a restore",
		"This apply restores the accepted key to %s, so the primary key stays %s. %s",
		msgCtx.secretAndCluster(), primary, rotateLaterAdvice)
}

// promotionSkippedByRestoreWarning says what becomes of a promote_key that names another key than
// the restored key. It returns nil if there is no such promote_key.
func promotionSkippedByRestoreWarning(msgCtx messageContext, decision keyDecision) diag.Diagnostic {
	promoted := msgCtx.promoteKey.FingerprintIfUnspent()
	restored := decision.input.Prior.InUse()
	after := decision.fingerprintsAfter()
	if promoted == "" || promoted == restored {
		return nil
	}
	next := "promote_key stays pending. Apply again to promote that key, with any " +
		"primary_key_fingerprint moved to that key, before you remove promote_key or " +
		"turn off keep_previous_key."
	if !decision.supplied.known {
		next, after = "If keys_wo contains that key, "+next, []string{restored, promoted}
	}
	switch {
	case promotionStaysPending(promoted, msgCtx.history.Accepted, keys.Restore, after):
	case slices.Contains(after, promoted):
		next = "No earlier apply accepted the restored key, so promote_key is spent. The first plan " +
			"after this apply says how to promote the named key."
	default:
		next = "keys_wo does not contain that key, so promote_key is spent without effect."
	}
	return warningAt(promoteAttribute, "Key will not be promoted during a restore",
		"This apply restores the primary key %s to %s, although promote_key names %s. %s",
		restored, msgCtx.secretAndCluster(), promoted, next)
}

// backupMayBeNewerWarning warns if a restore moves the first key of keys_wo back. The warning has
// no line to paste, because the backup looks the same after an unrecorded rotation as before a
// recorded undo.
func backupMayBeNewerWarning(msgCtx messageContext, decision keyDecision) diag.Diagnostic {
	offered := decision.supplied.primaryFingerprint()
	restored := keys.Primary(decision.fingerprintsAfter())
	if offered == restored {
		return nil
	}
	return warningf("Restored key may be a retired key",
		"keys_wo begins with %s, but this apply restores %s, the last key that the state recorded, "+
			"as the primary key of %s. That is right if the backup is older than an undo.\n\nIf "+
			"someone has rotated since the last apply, agents use the first key of keys_wo, and the "+
			"restore returns them to the retired key. In that case, set promote_key and any pin to "+
			"%[1]s after the restore, and apply again. Steps: %[4]s",
		offered, restored, msgCtx.secretAndCluster(), newerKeyGuideSection)
}

func rotationSkippedByReplacementWarning(msgCtx messageContext, primary string) diag.Diagnostic {
	return warningAt(rotateAttribute, "Key will not be rotated during a replacement",
		"The new resource instance adopts %s, so the primary key stays %s. If the resource is "+
			"tainted, apply fails: run terraform untaint. Otherwise change rotate_when_changed once "+
			"more after this apply.", msgCtx.secretAndCluster(), primary)
}

// replacementKeepsKeyWarning warns users who replace the resource to get rid of a leaked key.
func replacementKeepsKeyWarning(msgCtx messageContext, primary string) diag.Diagnostic {
	return warningf("Replacing the resource does not change the key",
		"The new resource instance adopts %s, so the primary key stays %s. -replace, "+
			"replace_triggered_by and taint never rotate.\n\nTo rotate, change rotate_when_changed in "+
			"a separate apply. If it is unset, apply a first value before you change it.", msgCtx, primary)
}

func firstTriggerValueWarning(primary string) diag.Diagnostic {
	return warningAt(rotateAttribute, "First rotate_when_changed value does not rotate",
		"A first value is only recorded, and does not replace the primary key %s. %s",
		primary, rotateLaterAdvice)
}

func promotionWarning(msgCtx messageContext, decision keyDecision) diag.Diagnostic {
	promoted, removal := decision.input.Settings.Promote, ""
	if !msgCtx.keepPreviousKey.ValueBool() {
		removal = " Terraform can remove it later only if keep_previous_key is true in this apply."
	}
	return warningAt(promoteAttribute, "Key will be promoted",
		"promote_key makes %s the primary key of %s. %s stays as a secondary key.%s\n\n%s\n\n"+
			"After the apply, back up the keys in their new order.",
		promoted, msgCtx.secretAndCluster(), decision.live.Primary(), removal,
		keyChangeRiskText(msgCtx, promoted))
}

func possiblePromotionWarning(msgCtx messageContext) diag.Diagnostic {
	return warningAt(promoteAttribute, "Key may be promoted",
		"promote_key is not known before apply. If it names a secondary key of %s, that key "+
			"becomes primary and %s stays as a secondary key.\n\n%s",
		msgCtx.secretAndCluster(), msgCtx.history.InUse(), keyChangeRiskText(msgCtx, ""))
}

// promotionSkippedByAdoptionWarning reports a promote_key that apply spends without effect, because
// apply accepts the live keys. The next consent value is not offered yet, because this apply would
// spend it too.
func promotionSkippedByAdoptionWarning(
	msgCtx messageContext, live keys.Observation,
) diag.Diagnostic {
	promoted := msgCtx.promoteKey.FingerprintIfUnspent()
	if promoted == "" || promoted == live.Primary() {
		return nil
	}
	next := "The Secret does not hold that key."
	if slices.Contains(live.Fingerprints, promoted) {
		next = "The first plan after this apply prints the value that promotes that key."
	}
	return warningAt(promoteAttribute, "promote_key has no effect in this apply",
		"Apply accepts the live keys of %s. The primary key stays %s, although promote_key names %s. %s",
		msgCtx, live.Primary(), promoted, next)
}

func nothingToPromoteWarning(msgCtx messageContext, supplied suppliedKeys) diag.Diagnostic {
	promoted := msgCtx.promoteKey.FingerprintIfUnspent()
	if promoted == "" || !supplied.known || slices.Index(supplied.fingerprints, promoted) == 0 {
		return nil
	}
	return warningAt(promoteAttribute, "No key to promote",
		"promote_key names %s, but the plan found no keys in %s, and apply writes a different "+
			"primary key. Only keys_wo can supply the named key. If no agent uses that key, remove "+
			"promote_key.", promoted, msgCtx.secretAndCluster())
}

func spentPromoteKeyWarning(msgCtx messageContext, live keys.Observation) diag.Diagnostic {
	promoted := msgCtx.promoteKey.Fingerprint
	if msgCtx.promoteKey.Allows(promoted) || promoted == "" || promoted == live.Primary() {
		return nil
	}
	remedy := "The Secret does not hold the key that it names."
	if slices.Contains(live.Fingerprints, promoted) {
		remedy = "To promote the same key again, set:" + msgCtx.promoteKey.HowToConsent(promoted)
	}
	return warningAt(promoteAttribute, "promote_key is already spent",
		"promote_key has no effect on %s. Remove it. %s", msgCtx, remedy)
}

func secondaryKeysChangeWarning(msgCtx messageContext, decision keyDecision) diag.Diagnostic {
	if decision.action == keys.Append {
		return warningAt(rotateAttribute, summaryWithKeySource(msgCtx, "Secondary key will be added"),
			"%s, so apply appends a new key to %s. The primary key stays %s. Agents use only the "+
				"primary key, so they are not disrupted.", msgCtx.triggerChange, msgCtx.secretAndCluster(),
			decision.live.Primary())
	}
	return warningAt("keep_previous_key", "Secondary keys will be removed",
		"keep_previous_key is false, so apply removes %s from %s. promote_key cannot bring a "+
			"removed key back. The primary key stays %s, so agents are not disrupted.",
		strings.Join(keys.Without(decision.live.Fingerprints, decision.fingerprintsAfter()), ", "),
		msgCtx.secretAndCluster(), decision.live.Primary())
}

func possibleKeyRemovalWarning(msgCtx messageContext, kept []string) diag.Diagnostic {
	return warningAt("keep_previous_key", "Secondary keys may be removed",
		"If keep_previous_key is false, apply removes %s from %s. promote_key cannot bring a "+
			"removed key back.", strings.Join(kept, ", "), msgCtx.secretAndCluster())
}

// rotationNotStagedWarning warns that a spent promote_key does not keep the accepted key primary.
func rotationNotStagedWarning(msgCtx messageContext, accepted string) diag.Diagnostic {
	if !msgCtx.promoteKey.Names(accepted) || msgCtx.promoteKey.Allows(accepted) {
		return nil
	}
	return warningAt(promoteAttribute, "Spent promote_key does not stage this rotation",
		"This rotation replaces the primary key. The following value stages the new key as a "+
			"secondary key if it is set in the same apply. Set afterwards, it undoes the rotation:%s",
		msgCtx.promoteKey.HowToConsent(accepted))
}

// unusedKeysWOWarning warns if the Secret's primary key is not that of keys_wo, or a key is
// lacking. Extra live keys do not count, because keep_previous_key leaves them.
func unusedKeysWOWarning(
	msgCtx messageContext, live []string, keysWO suppliedKeys,
) diag.Diagnostic {
	offered := keysWO.fingerprints
	if len(offered) == 0 || offered[0] == live[0] && len(keys.Without(offered, live)) == 0 {
		return nil
	}
	found := fmt.Sprintf("has primary key %s, but keys_wo begins with %s", live[0], offered[0])
	remedy := "To keep the live key, which agents load, back it up, and remove or update keys_wo. " +
		"To rotate to keys_wo, change rotate_when_changed after this apply. "
	if offered[0] == live[0] {
		found = "has the supplied primary key, but lacks " +
			strings.Join(keys.Without(offered, live), ", ")
		remedy = "To add the missing keys, change rotate_when_changed and set:" +
			paste.Block("keep_previous_key = true", msgCtx.promoteKey.NextConsentHCL(live[0]))
	}
	return warningAt("keys_wo_version", "keys_wo does not match the Secret",
		"%s %s. keys_wo was not used, because it replaces live keys only in a rotation.\n\n%sIf "+
			"rotate_when_changed is unset, apply a first value before you change it.", msgCtx, found, remedy)
}
