package memberlist

import (
	"cmp"
	"errors"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

const (
	restoreGuideSection        advice.Section = "key-repair.md#restore-the-gossip-key"
	newerKeyGuideSection       advice.Section = "key-repair.md#if-agents-may-use-a-newer-key"
	otherKeyGuideSection       advice.Section = "key-repair.md#if-the-secret-holds-a-different-key"
	keyOverwrittenGuideSection advice.Section = "key-repair.md#if-someone-overwrote-the-key"
	movedSecretGuideSection    advice.Section = "key-repair.md#if-the-cluster-or-the-secret-has-moved"
	restoreScriptGuideSection  advice.Section = "key-repair.md#when-keys_wo-cannot-restore-the-key"
	emptyImportGuideSection    advice.Section = "key-repair.md#if-an-imported-secret-has-no-key"
	planAgainGuideSection      advice.Section = "key-repair.md#if-an-apply-stops"
	destroyGuideSection        advice.Section = "key-repair.md#finish-a-destroy"
	rotateGuideSection         advice.Section = "key-rotation.md#rotate"
	undoRotationGuideSection   advice.Section = "key-rotation.md#undo-a-rotation"
	keyUnchangedGuideSection   advice.Section = "key-rotation.md#if-the-key-does-not-change"
	silentAgentGuideSection    advice.Section = "key-rotation.md#if-an-agent-is-silent"
	staleAgentGuideSection     advice.Section = "key-rotation.md#recover-from-a-stale-agent"
	clusterRestoreGuideSection advice.Section = "key-rotation.md#after-a-cluster-restore"

	agentsDidNotReportSummary    = "Antrea agents did not report after the key change"
	noConnectionToDeleteSummary  = "Cannot delete the Secret with the connection in state"
	noCredentialsToDeleteSummary = "Cannot delete the Secret with write-only credentials"

	// exampleBackupFileName holds the plain data entry "keys", as the repair guide decrypts it.
	exampleBackupFileName = "keys.backup"
	supplyBackupHCL       = `keys_wo = [file("` + exampleBackupFileName + `")]`
	planCommand           = "terraform plan"
	stateRmCommand        = "terraform state rm 'ADDRESS'"
	// forEachStepsLinkText introduces the link of each message that prints a keys_wo line. Under
	// for_each, that line would give the key to every instance that the apply creates or rotates.
	forEachStepsLinkText = "Steps, and what to set under for_each"
	// Under for_each, removing the block would destroy every other instance.
	removeInstanceAdvice = "remove only this instance from the configuration, and run:"
)

// diagnosticForSituation holds the whole text of every situation. It returns nil for notARefusal.
//
// No message overwrites a live key, because a healthy cluster behind a wrong context gives the same
// refusal. An undo never comes first, because the last writer may have replaced a leaked key.
func (f refusalFacts) diagnosticForSituation() diag.Diagnostic {
	type option = advice.Option
	secret, written, checkCluster := f.String(), writeOutcomeSentence(f.err), ""
	if f.locationMatch != locationSame {
		checkCluster = " First check the context and the workspace."
	}
	accept, giveUp := pinHCL(f.livePrimaryKey), f.allowReplacingKey.NextConsentHCL(f.keyInState)
	trigger := []advice.Fact{factRow("Trigger", f.triggerChange.String())}
	promoted := []advice.Fact{factRow(promoteAttribute, f.promoteKey.Fingerprint)}
	stopManaging := option{Text: "To stop managing the Secret, " + removeInstanceAdvice,
		Line: stateRmCommand}

	//exhaustive:enforce
	switch situationOf(f) {
	case otherSecretHasData:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: "This run names " + secret + ", but the state describes a different Secret. " + written,
			First:   option{Text: "Correct the namespace, the name, the workspace or the variables."},
			More:    "If you mean to move the resource", Section: movedSecretGuideSection})
	case otherClusterHasData:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: "This run found " + secret + " on a different API server than the last apply used. " +
				written,
			First: option{Text: "Correct the context, the kubeconfig, the workspace or the variables."},
			More:  "If the cluster has moved or was rebuilt", Section: movedSecretGuideSection})

	case secretMissing:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " does not exist. " + written + checkCluster,
			First: option{Text: "Do not restart the agents or antrea-controller. If a running " +
				"antrea-controller does not restore the Secret, decrypt your newest backup and set, for " +
				"this instance only:", Line: supplyBackupHCL},
			Second: option{Text: "Only if no agent uses the key, as in a rebuilt cluster, remove any pin " +
				"and set:", Line: giveUp},
			More:    "To finish a destroy, add -refresh=false. " + forEachStepsLinkText,
			Section: restoreGuideSection})
	case otherClusterHasNoKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no key, and this run reaches a different API server than the last " +
				"apply. " + written + checkCluster,
			First: option{Text: "Only if this is the same cluster at a different address, leave the " +
				"agents and antrea-controller running, decrypt your newest backup, and set, for this " +
				"instance only:", Line: supplyBackupHCL},
			Second: option{Text: "Only if the cluster was rebuilt, remove any pin and set:", Line: giveUp},
			More:   forEachStepsLinkText, Section: restoreGuideSection})
	case secretEmptied:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no key. " + written + checkCluster,
			First: option{Text: "Do not restart the agents or antrea-controller. If a running " +
				"antrea-controller does not restore the key, decrypt your newest backup and set, for " +
				"this instance only:", Line: supplyBackupHCL},
			Second: option{Text: "Only if no agent uses the key, as in a rebuilt cluster, remove any pin " +
				"and set:", Line: giveUp},
			More: forEachStepsLinkText, Section: restoreGuideSection})
	case backupLacksLostKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no key, and keys_wo does not contain the lost key. " + written +
				checkCluster,
			First: option{Text: "If nobody has rotated since the last apply, give keys_wo a backup that " +
				"holds the state's key, and run:", Line: planCommand},
			Second: option{Text: "Only if no agent uses the key, as in a rebuilt cluster, remove keys_wo " +
				"and any pin, and set:", Line: giveUp},
			Section: restoreGuideSection})
	case backupLacksPinnedKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no key, and keys_wo does not begin with the pinned key. " + written +
				checkCluster,
			First: option{Text: "If this cluster's agents use the pinned key, give keys_wo a backup that " +
				"begins with that key."},
			Second:  option{Text: "Only if this is a new or rebuilt cluster, remove the pin and keys_wo."},
			Section: restoreGuideSection})
	case pinRefusesNewKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no key, and the pin refuses a new key. " + written + checkCluster,
			First: option{Text: "If this cluster's agents use the pinned key, decrypt its backup and " +
				"set, for this instance only:", Line: supplyBackupHCL},
			Second: option{Text: "Only if no agent uses the key, as in a rebuilt cluster, remove the pin."},
			More:   forEachStepsLinkText, Section: restoreGuideSection})
	case pinNewerThanState:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no key. The pin and the state differ. " + written + checkCluster,
			First: option{Text: "If someone rotated this cluster's key and moved the pin, give keys_wo " +
				"your newest backup for this instance only, keep the pin, and set:", Line: giveUp},
			Second: option{Text: "If the pin is wrong, give keys_wo a backup of the state's key for this " +
				"instance only, and set:", Line: pinHCL(f.keyInState)},
			Section: newerKeyGuideSection})
	case pinOlderThanState:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no key. The pin and the state differ. " + written + checkCluster,
			First: option{Text: "If agents still use the state's key, give keys_wo its backup for this " +
				"instance only, and set:", Line: pinHCL(f.keyInState)},
			Second: option{Text: "Only if someone has since made the pinned key the primary key, give " +
				"keys_wo its backup for this instance only, keep the pin, and set:", Line: giveUp},
			Section: restoreGuideSection})
	case pinnedKeyMissingWithoutState:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no key, and no state confirms the pin. " + written,
			First: option{Text: "Check the workspace, the context, the namespace and the name. To see " +
				"where agents run:", Line: "kubectl get pods --all-namespaces -l component=antrea-agent"},
			Second: option{Text: "Only if this Secret held the pinned key, decrypt its backup and " +
				"set, for this instance only:", Line: supplyBackupHCL},
			More:    "For a new cluster, remove the pin. " + forEachStepsLinkText,
			Section: restoreGuideSection})
	case otherSecretHasNoKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no key, and the state describes a different Secret. " + written,
			First:   option{Text: "Correct the namespace, the name, the workspace or the variables."},
			Second: option{Text: "Only if you mean to move the pinned key here, decrypt its backup and " +
				"set, for this instance only:", Line: supplyBackupHCL},
			More: forEachStepsLinkText, Section: movedSecretGuideSection})
	case importedSecretIsEmpty:
		return f.diagnostic("No key to import", "", advice.Message{
			Finding: secret + " holds no key. " + written,
			First:   option{Text: "Check the import ID and the context."},
			Second: option{Text: "Only if no agent uses a key, remove this instance's import, or run " +
				"terraform state rm for this instance only. Apply then generates a key."},
			Section: emptyImportGuideSection})
	case importedKeyLost:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " was imported or moved, and holds no key in the resource's cluster. " +
				written,
			First: option{Text: "Check the context, the namespace and the name."},
			Second: option{Text: "Only if this Secret has lost the key, point kubectl at this cluster, " +
				"decrypt the key's backup, and run:",
				Line: f.restoreCommand(cmp.Or(f.keyInState, f.pinnedKey))},
			More: "For the script, or for a new cluster", Section: emptyImportGuideSection})
	case keyLostWithoutFingerprint:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no key, and the state has no fingerprint. " + written,
			First:   option{Text: "Check the context, the namespace and the name."},
			Second: option{Text: "Only if this Secret has lost its key, set primary_key_fingerprint to " +
				"the key that agents use, and plan again."},
			More: "If no agent uses a key", Section: emptyImportGuideSection})

	case keyChangedSinceApply:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: "The primary key of " + secret + " has changed since this state was applied. " +
				written + checkCluster,
			First: option{Text: "Point kubectl at this cluster, and find out who changed the key:",
				Line: f.listFieldManagersCommand()},
			Second: option{Text: "After a rotation or an undo, or if antrea-controller generated a new " +
				"key, accept the live key:", Line: accept},
			More: "To put the pinned key back", Section: otherKeyGuideSection})
	case previousKeyIsBack:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: "The previous key is back in " + secret + ". " + written + checkCluster,
			First: option{Text: "Point kubectl at this cluster, and find out who changed the key:",
				Line: f.listFieldManagersCommand()},
			Second:  option{Text: "After an undo, accept the live key:", Line: accept},
			More:    "If the cluster was restored, the key had leaked, or this was a mistake",
			Section: otherKeyGuideSection})
	case pinnedKeyIsSecondary:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: "The pinned key is a secondary key of " + secret + ". " + written + checkCluster,
			Facts: []advice.Fact{
				factRow(promoteAttribute, whyConsentHasNoEffect(f.promoteKey, f.pinnedKey))},
			First: option{Text: "If the pin is out of date after a rotation or an undo, accept the live " +
				"key:", Line: accept},
			Second: option{Text: "Only if you mean to undo that change, and the pinned key has not " +
				"leaked, keep the pin and set:", Line: f.promoteKey.NextConsentHCL(f.pinnedKey)},
			Section: otherKeyGuideSection})
	case pinNamesPreviousKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: "The pin names the previous key of " + secret + ". An apply has since accepted the " +
				"live key. " + written,
			First: option{Text: "If that change was a rotation or an undo, back up the live key and pin it:",
				Line: accept},
			More:    "If the key was overwritten by mistake, put the pinned key back",
			Section: keyOverwrittenGuideSection})
	case pinNamesUnknownKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds the state's key, and only the pin differs. " + written,
			First: option{Text: "Check the pin, the workspace and the variables. If the pin is mistyped, " +
				"or out of date after a rotation, back up the live key and set:", Line: accept},
			More: "If this cluster's agents should use the pinned key", Section: otherKeyGuideSection})
	case pinMismatchWithoutState:
		f.keyInState = "" // the key that an import recorded would seem to confirm the live key
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: "The primary key of " + secret + " is not the pinned key, and no state confirms " +
				"either key. " + written,
			First: option{Text: "Check the workspace, the context, the namespace and the name."},
			Second: option{Text: "If these are right, and the key was rotated or the pin is a different " +
				"cluster's pin, back up the live key and accept it:", Line: accept},
			More: "To put the pinned key back", Section: otherKeyGuideSection})

	case pinRefusesRotation:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: "A rotation would replace the pinned key of " + secret + ". " + written,
			Facts:   trigger,
			First: option{Text: "To keep the key, check the variables, and set rotate_when_changed back " +
				"to its last applied value."},
			Second: option{Text: "To rotate, set keep_previous_key = true, remove " +
				"primary_key_fingerprint, and apply. Then pin the new key."},
			Section: rotateGuideSection})
	case pinRefusesSuppliedKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: "A rotation would replace the pinned key of " + secret + " with the first key of " +
				"keys_wo. " + written,
			Facts: trigger,
			First: option{Text: "To keep the key, check the variables, and set rotate_when_changed back " +
				"to its last applied value."},
			Second: option{Text: "To rotate, set keep_previous_key = true, and remove " +
				"primary_key_fingerprint. Remove keys_wo too, unless it holds this cluster's new key."},
			Section: rotateGuideSection})
	case pinRefusesPromotion:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: "promote_key and the pin name different keys for " + secret + ". " + written,
			Facts:   promoted,
			First:   option{Text: "To keep the pinned key, check the variables, and remove promote_key."},
			Second: option{Text: "If promote_key is right, move the pin too:",
				Line: pinHCL(f.promoteKey.Fingerprint)},
			Section: undoRotationGuideSection})
	case triggerRevertDropsPinnedKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: "The pinned key is a secondary key of " + secret + ". Reverting rotate_when_changed " +
				"rotates again, which would discard the pinned key. " + written,
			Facts: trigger,
			First: option{Text: "To keep the live key, check the variables, set rotate_when_changed back " +
				"to its last applied value, and set:", Line: accept},
			More: "To return to the pinned key", Section: undoRotationGuideSection})
	case rotationNotToPinnedKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " does not hold the pinned key, and the requested rotation would not make " +
				"that key the primary key. " + written,
			Facts: trigger,
			First: option{Text: "To keep the live key, check the variables, set rotate_when_changed back " +
				"to its last applied value, and set:", Line: accept},
			Second: option{Text: "To rotate to the pinned key, give keys_wo a backup that begins with " +
				"that key."},
			Section: undoRotationGuideSection})
	case rotationHasNoNewKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " already holds the keys of keys_wo. " + written,
			Facts:   trigger,
			First: option{Text: "To keep the key, check the variables, and set rotate_when_changed back " +
				"to its last applied value."},
			Second: option{Text: "To rotate, set keep_previous_key = true, remove any pin, and remove " +
				"keys_wo or give it a new key."},
			More: "If the rotation is already done", Section: keyUnchangedGuideSection})
	case promotedKeyAbsent:
		return f.diagnostic("Key to promote is not in the Secret", promoteAttribute, advice.Message{
			Finding: secret + " does not hold the key that promote_key names. " + written + checkCluster,
			Facts:   f.fingerprintRows(promoted...),
			First:   option{Text: "Remove promote_key, or name a key that the Secret holds."},
			More:    "To return to a key from a backup", Section: undoRotationGuideSection})
	case rotationWithPromotion:
		return f.diagnostic("Cannot rotate and promote in one apply", promoteAttribute, advice.Message{
			Finding: "rotate_when_changed and promote_key request different primary keys for " + secret +
				". " + written,
			Facts: f.fingerprintRows(promoted...),
			First: option{Text: "To promote, set rotate_when_changed back to its last applied value. To " +
				"rotate, remove promote_key."},
			Second: option{Text: "To stage the new key as a secondary key, set keep_previous_key = true " +
				"and:", Line: f.promoteKey.NextConsentHCL(f.livePrimaryKey)},
			Section: "key-rotation.md#rotate-in-stages"})
	case rotationInReplacement:
		return f.diagnostic("Cannot rotate and replace in one apply", rotateAttribute, advice.Message{
			Finding: "rotate_when_changed changed, but a replacement of the resource adopts the key of " +
				secret + " and never rotates. " + written,
			First:   option{Text: "To rotate, apply without -replace and replace_triggered_by."},
			Section: keyUnchangedGuideSection})
	case rotationPendingAfterReplacement:
		return f.diagnostic("Cannot rotate and replace in one apply", rotateAttribute, advice.Message{
			Finding: "The replacement of the resource has adopted the key of " + secret + ". The old key " +
				"is still in use, and the rotation stays pending.",
			First: option{Text: "To rotate, run terraform untaint on the resource, and apply without " +
				"-replace and replace_triggered_by."},
			Section: keyUnchangedGuideSection})
	case triggerRecordedWithoutRotation:
		return f.diagnostic("Cannot rotate and replace in one apply", "", advice.Message{
			Finding: "The replacement of the resource has adopted the key of " + secret + ", and recorded " +
				"the new rotate_when_changed. The old key is still in use.",
			First: option{Text: "To rotate, change rotate_when_changed once more, and apply without " +
				"-replace and replace_triggered_by."},
			Section: keyUnchangedGuideSection})
	case agentsSilentBeforeChange:
		return f.diagnostic("Antrea agents are silent", healthyAgentsAttribute, advice.Message{
			Finding: "A silent agent may keep the old key of " + secret + ", so Egress IPs could have two " +
				"owners. " + written + " The change stays pending.",
			Facts: f.silentAgentRows(),
			First: option{Text: "Point kubectl at this cluster, and list the last heartbeats:",
				Line: f.heartbeatsCommand()},
			More:    "To postpone the change, or to leave out a stopped agent",
			Section: silentAgentGuideSection})
	case agentsStaleOldKeyKept:
		return f.diagnostic(agentsDidNotReportSummary, healthyAgentsAttribute, advice.Message{
			Finding: secret + " and the state have the new key. While an agent keeps the old key, Egress " +
				"IPs can have two owners.",
			Facts: f.silentAgentRows(),
			First: option{Text: "Point kubectl at this cluster, and list the last heartbeats:",
				Line: f.heartbeatsCommand()},
			Second: option{Text: "If the agents stay silent, and the old key has not leaked, move any pin " +
				"to the old key, and set:",
				Line: f.promoteKey.NextConsentHCL(errorAs[*unconfirmedKeyChangeError](f.err).change.Before)},
			Section: staleAgentGuideSection})
	case agentsStaleOldKeyDiscarded:
		return f.diagnostic(agentsDidNotReportSummary, healthyAgentsAttribute, advice.Message{
			Finding: secret + " and the state have the new key. While an agent keeps the old key, Egress " +
				"IPs can have two owners.",
			Facts: f.silentAgentRows(),
			First: option{Text: "Point kubectl at this cluster, and list the last heartbeats:",
				Line: f.heartbeatsCommand()},
			More: "The old key was not kept, so an undo needs a backup", Section: staleAgentGuideSection})

	case invalidKeysWithAcceptedKey:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no usable key. " + written + checkCluster,
			First: option{Text: "Check whether you have set primary_key_fingerprint, the pin. If the pin " +
				"and the state differ, the state's key may be retired, so follow the link."},
			Second: option{Text: "Otherwise point kubectl at this cluster, decrypt your newest backup, " +
				"and run:", Line: f.restoreCommand(f.keyInState)},
			More:    "If you have no backup or need the script, and for other cases",
			Section: restoreScriptGuideSection})
	case invalidKeysWithPin:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no usable key. " + written,
			First:   option{Text: "Check the workspace, the context, the namespace and the name."},
			Second: option{Text: "Only if this Secret held the pinned key, point kubectl at this cluster, " +
				"decrypt that key's backup, and run:", Line: f.restoreCommand(f.pinnedKey)},
			More: "For the script, or without a backup", Section: restoreScriptGuideSection})
	case invalidKeysWithoutFingerprint:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no usable key. " + written,
			First:   option{Text: "Check the workspace, the context, the namespace and the name."},
			Second: option{Text: "Only if Antrea's agents read this Secret, restore a backup of the key " +
				"that they use."},
			Section: restoreScriptGuideSection})
	case invalidKeysAndPinDiffers:
		return f.diagnosticWithKeyRows(advice.Message{
			Finding: secret + " holds no usable key. The pin and the state differ. " + written +
				checkCluster,
			First: option{Text: "If someone rotated this cluster's key and moved the pin, restore the " +
				"pinned key."},
			Second:  option{Text: "If the pin is wrong, correct the pin, and plan again."},
			Section: restoreScriptGuideSection})
	case secretImmutable:
		return f.diagnostic("Secret is immutable", "", advice.Message{
			Finding: secret + " is immutable, so its keys cannot change. " + written,
			First: option{Text: "To keep the keys, check the workspace and the variables, and revert the " +
				"change."},
			Second: option{Text: "To save the keys and recreate the Secret as mutable, point kubectl at " +
				"this cluster, and run:", Line: f.restoreCommand(f.livePrimaryKey)},
			More: "For the script", Section: restoreScriptGuideSection})
	case secretTerminatingWithKey:
		return f.diagnostic("Secret is being deleted", "", advice.Message{
			Finding: secret + " was marked for deletion at " + formatTimestamp(f.observed.Deleting) +
				". " + written,
			Facts: []advice.Fact{factRow("Finalizers", strings.Join(f.observed.Finalizers, ", "))},
			First: option{Text: "If agents use the key, point kubectl at this cluster, and save the keys " +
				"now. Once the Secret is gone, the same command restores the keys:",
				Line: f.restoreCommand(f.livePrimaryKey)},
			More: "For the script", Section: restoreScriptGuideSection})
	case secretTerminatingWithoutKey:
		return f.diagnostic("Secret is being deleted", "", advice.Message{
			Finding: secret + " was marked for deletion at " + formatTimestamp(f.observed.Deleting) +
				", and holds no valid key. " + written,
			Facts:   []advice.Fact{factRow("Finalizers", strings.Join(f.observed.Finalizers, ", "))},
			First:   option{Text: "Plan again after the deletion."},
			Section: restoreGuideSection})
	case namespaceMissing:
		return f.diagnostic("Namespace does not exist", "namespace", advice.Message{
			Finding: "The namespace of " + secret + " does not exist. " + written,
			First:   option{Text: "Check the namespace and the context."},
			Second: option{Text: "If both are right, create the namespace, and make this resource depend " +
				"on it."},
			Section: planAgainGuideSection})
	case namespaceTerminating:
		return f.diagnostic("Namespace is being terminated", "namespace", advice.Message{
			Finding: "The namespace of " + secret + " is being terminated. " + written,
			First:   option{Text: "Wait until the namespace is gone, then recreate it."},
			Section: planAgainGuideSection})

	case changedSincePlan:
		return f.diagnostic("Secret changed since the plan", "", advice.Message{
			Finding: secret + " is not as the plan showed. " + written + checkCluster,
			Facts:   []advice.Fact{factRow("Change", errorAs[*keys.ChangedError](f.err).Error())},
			First: option{Text: "Review a new plan, without -refresh=false or -minimal-refresh:",
				Line: planCommand},
			Section: planAgainGuideSection})
	case keyChangedSincePlan:
		return f.diagnostic("Secret changed since the plan", "", advice.Message{
			Finding: secret + " is not as the plan showed. " + written + checkCluster,
			Facts:   []advice.Fact{factRow("Change", errorAs[*keys.ChangedError](f.err).Error())},
			First: option{Text: "Review a new plan, without -refresh=false or -minimal-refresh:",
				Line: planCommand},
			Second: option{Text: "If the cluster is unknown in every plan, and agents should use the live " +
				"key, accept that key:", Line: accept},
			Section: planAgainGuideSection})
	case keyLostBeforeAdoption:
		return f.diagnostic("Secret changed since the plan", "", advice.Message{
			Finding: secret + " has lost the key that the plan was to adopt. A rename without a moved " +
				"block can delete the Secret. " + written,
			Facts: []advice.Fact{factRow("Change", errorAs[*keys.ChangedError](f.err).Error())},
			First: option{Text: "Do not apply again, which would generate a new key. Pin the lost key, " +
				"and then restore that key:", Line: pinHCL(errorAs[*keys.ChangedError](f.err).Planned)},
			Section: restoreGuideSection})
	case otherResourceWroteKey:
		return f.diagnostic("Secret changed since the plan", "", advice.Message{
			Finding: "A different resource in this apply has a different key for " + secret + " at the " +
				"same server address. " + written,
			Facts:   []advice.Fact{factRow("Change", errorAs[*keys.ChangedError](f.err).Error())},
			First:   option{Text: lifecycle.SharedClusterAddressAdvice},
			Second:  option{Text: "Otherwise review a new plan:", Line: planCommand},
			Section: planAgainGuideSection})

	case deleteFindsOtherKey:
		return f.diagnostic("Cannot delete a Secret whose key changed", "", advice.Message{
			Finding: secret + " holds a key that no apply has accepted, and agents may use that key. " +
				written,
			Facts: f.refusedDeleteRows(),
			First: option{Text: "To delete the Secret anyway, first apply with the resource unchanged, " +
				"which accepts the key."},
			Second:  stopManaging,
			Section: destroyGuideSection})
	case deleteFindsNoKey:
		return f.diagnostic("Cannot delete a Secret whose key changed", "", advice.Message{
			Finding: secret + " holds no key. " + written,
			Facts:   f.refusedDeleteRows(),
			First:   stopManaging,
			Section: destroyGuideSection})
	case deleteFindsRecreatedSecret:
		return f.diagnostic("Cannot delete a recreated Secret", "", advice.Message{
			Finding: secret + " is not the Secret that this resource created. " + written + checkCluster,
			Facts:   f.refusedDeleteRows(),
			First: option{Text: "Run the command again with a refresh, which leaves the Secret in the " +
				"cluster."},
			Second:  stopManaging,
			Section: destroyGuideSection})
	case deleteLacksConnection:
		return f.diagnostic(noConnectionToDeleteSummary, "kubernetes", advice.Message{
			Finding: "A destroy uses the last applied connection for " + secret + ", which does " +
				"not work here. " + written,
			First:   option{Text: "To delete the Secret, apply a working connection first."},
			Second:  stopManaging,
			Section: destroyGuideSection})
	case deleteLacksCredentials:
		return f.diagnostic(noCredentialsToDeleteSummary, "kubernetes", advice.Message{
			Finding: "Terraform does not pass the write-only credentials for " + secret +
				" to a destroy. " + written,
			First: option{Text: "First apply deletion_policy = \"retain\", or authenticate by config_path " +
				"or by exec without env."},
			Second:  stopManaging,
			Section: destroyGuideSection})
	case notARefusal, situationCount:
	}
	return nil
}

// diagnosticWithKeyRows adds the keys to the facts. It takes the summary from the error, because
// several errors can lead to one situation.
func (f refusalFacts) diagnosticWithKeyRows(m advice.Message) diag.Diagnostic {
	m.Facts = f.fingerprintRows(m.Facts...)
	switch {
	case hasErrorType[*keys.PinnedError](f.err):
		return f.diagnostic("Primary key does not match primary_key_fingerprint",
			"primary_key_fingerprint", m)
	case hasErrorType[*keys.SameKeysError](f.err):
		return f.diagnostic("Rotation has no new key", rotateAttribute, m)
	case hasErrorType[*keys.NeverReadError](f.err):
		return f.diagnostic("Moved or imported Secret has no key", "", m)
	case errors.Is(f.err, refusalError{importedKeyLost}):
		return f.diagnostic("Imported key is missing from the resource's cluster", "", m)
	case errors.Is(f.err, keys.ErrInvalidSecret):
		return f.diagnostic("Secret has invalid keys", "", m)
	case f.observed.UID == "":
		return f.diagnostic("Memberlist Secret is missing", allowReplacingAttribute, m)
	}
	return f.diagnostic("Memberlist Secret has lost its key", allowReplacingAttribute, m)
}
