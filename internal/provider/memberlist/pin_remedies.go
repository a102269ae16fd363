package memberlist

import (
	"fmt"
	"slices"

	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

const (
	howToFinishDestroy = "To finish a destroy, run it again with -refresh=false."
	pinAgain           = "Then pin the new key and back it up."
	revertTrigger      = "set rotate_when_changed back to its last applied value"
)

// wording puts one keys.Step into words.
type wording struct {
	// mismatch opens the message if keys_wo holds the wrong backup.
	mismatch string
	// finding completes the sentence "The Secret is pinned to a key, but ...".
	finding string
	// advice ends with a blank line.
	advice string
	// guide names the guide that has the remaining cases, unless the advice names a guide.
	guide string
}

// wordRemedy puts the remedy into words. uid is the live Secret's UID.
func (a subject) wordRemedy(remedy keys.Remedy, uid ktypes.UID) wording {
	words := a.wordStep(remedy.First, remedy, uid)
	otherwise := a.wordStep(remedy.Otherwise, remedy, uid)
	words.mismatch += otherwise.mismatch
	words.advice = a.beforeRepair(remedy.Suspect) + words.advice + otherwise.advice
	return words
}

func (a subject) wordStep(step keys.Step, r keys.Remedy, uid ktypes.UID) wording {
	const (
		rotationGuide = `See the provider's guide "Rotate the gossip key".`
		restoreGuide  = `See the provider's guide "Back up and restore".`
		scriptGuide   = `For Terraform before 1.11, see the provider's guide "Back up and restore".`
		undoGuide     = `follow "Undo a rotation" in the provider's guide "Rotate the gossip key".`
		byMistake     = "Only if that writer changed the key by mistake, and the pinned key has not " +
			"leaked, "
	)
	live := "its primary key is " + r.InUse
	rotates := a.triggerChange.String() + ", which requests a different key"
	lost := "it holds no key" + pinDiffers(r)
	switch step {
	case keys.SupplyNewKey:
		return wording{advice: ifIntended + ", " + a.keepOldKey() + "put a new key in keys_wo, or " +
			"remove keys_wo to generate a key. If the rotation is already done, remove " +
			"rotate_when_changed, apply, and set it again.\n\n"}
	case keys.RotateUnpinned:
		return wording{finding: rotates, guide: rotationGuide,
			advice: ifIntended + ", " + a.keepOldKey() + "remove primary_key_fingerprint, and apply. " +
				pinAgain + " With keys_wo, you can pin its first key at once. If you rotate on a " +
				"schedule, leave the pin out.\n\n"}
	case keys.WithdrawRotation:
		return wording{finding: live + ", and " + rotates,
			advice: "To keep the live key, " + revertTrigger + ", and set:" + pinBlock(r.InUse)}
	case keys.UndoByPromotion:
		return wording{advice: "The pinned key is a secondary key. " + a.ifReverted() + ifIntended +
			", keep the pin, and " + undoGuide + ` For an appended key, follow "Rotate in stages".` +
			"\n\n"}
	case keys.UndoFromBackup:
		return wording{mismatch: a.suppliesOther(r.Pinned), advice: ifIntended + ", keys_wo must " +
			"begin with the pinned key. Keep the pin, and for an undo, " + undoGuide + "\n\n"}
	case keys.PinPromoted:
		return wording{finding: "promote_key requests " + a.promote.Fingerprint, guide: rotationGuide,
			advice: "To keep the primary key, check the variables, and remove promote_key. " +
				ifIntended + ", move the pin too:" + pinBlock(a.promote.Fingerprint)}
	case keys.RenewPromotion:
		return wording{finding: live, guide: rotationGuide,
			advice: "The pinned key is a secondary key, and promote_key is already spent. " + ifIntended +
				", and the pinned key has not leaked, keep the pin and set:" +
				paste.Block(a.promote.Assignment(r.Pinned))}
	case keys.PromotePinned:
		return wording{advice: byMistake + "keep the pin, and promote the pinned key, which is now a " +
			"secondary key:" + paste.Block(a.promote.Assignment(r.Pinned)) + a.howToEndControl()}
	case keys.PromoteAfterAccepting:
		return wording{advice: "The pinned key is a secondary key. " + ifIntended + ", first accept " +
			"the live key and apply. To return to the pinned key, then " + undoGuide + "\n\n"}
	case keys.OverwriteFromBackup:
		return wording{advice: byMistake + "decrypt its backup to " + backupFile +
			", and run examples/restore-key:" + a.restoreBlock(r.Pinned, uid) + a.howToEndControl()}
	case keys.OverwriteAfterChecks:
		return wording{advice: "Only if this cluster's agents used the pinned key until a mistake " +
			`replaced it, follow "If someone overwrote the key" in the provider's guide "Back up and ` +
			`restore", with the UID ` + string(uid) + ".\n\n"}
	case keys.KeepLive:
		return wording{finding: live,
			advice: "If the pin is mistyped or out of date, pin the live key:" + pinBlock(r.InUse)}
	case keys.AcceptLive:
		return wording{finding: live,
			advice: "The state and the pin may be out of date. " + a.howToFindWriter() +
				"After a rotation or an undo, or if a restarted antrea-controller replaced a lost key, " +
				"accept the live key:" + pinBlock(r.InUse)}
	case keys.AcceptPrevious:
		return wording{finding: "the previous key is back: " + r.InUse,
			advice: "Someone undid the last key change, or restored the cluster, as with etcd or " +
				"Velero. " + a.howToFindWriter() + "After a restore, restart the agents, which may " +
				"still use the newer key. Accept the live key, and if that key had leaked, rotate " +
				"again afterwards:" + pinBlock(r.InUse)}
	case keys.AdoptLive:
		return wording{finding: live,
			advice: "If these are right, the key may have changed. " + a.howToFindWriter() +
				"If the pin was copied from a different cluster's configuration, or the key has been " +
				"rotated or replaced, accept the live key and back it up:" + pinBlock(r.InUse)}
	case keys.MovePin:
		return wording{finding: live, advice: ifIntended + ", pin the new Secret's key, and read in " +
			"the plan's warning what becomes of the old Secret.\n\n"}
	case keys.MoveKey:
		return wording{finding: "it holds no key", mismatch: a.suppliesOther(r.Pinned),
			guide: restoreGuide, advice: ifIntended + ", give keys_wo a backup of the pinned key, and " +
				"read in the plan's warning what becomes of the old Secret. For a new key, remove " +
				"primary_key_fingerprint instead. " + pinAgain + "\n\n"}
	case keys.IdentifyCluster:
		return wording{finding: "it holds no key", mismatch: a.suppliesOther(r.Pinned),
			guide: scriptGuide, advice: a.howToIdentifyCluster()}
	case keys.RestoreLost:
		return wording{finding: lost, mismatch: a.suppliesOther(r.Pinned), guide: scriptGuide,
			advice: a.howToRecoverLost() + "Only if no agent uses the key, remove " +
				"primary_key_fingerprint and apply. " + pinAgain + "\n\n"}
	case keys.PinLost:
		return wording{finding: lost, guide: restoreGuide,
			advice: "keys_wo also begins with the state's key. To restore that key, pin it and plan " +
				"again:" + pinBlock(r.InUse)}
	case keys.RestorePinned:
		return wording{finding: lost, mismatch: a.suppliesOther(r.Pinned), guide: scriptGuide,
			advice: a.howToRestorePinned(r)}
	}
	return wording{}
}

// howToIdentifyCluster begins with a command that changes nothing, because a backup that is
// restored to a new cluster shares the first cluster's key.
func (a subject) howToIdentifyCluster() string {
	restore := "decrypt this cluster's newest backup to " + backupFile + ", set this for this " +
		"instance only, and apply. Afterwards, remove the line and the file:" + paste.Block(supplyBackup)
	if len(a.supplied) > 0 {
		restore = "give keys_wo a backup of this cluster that begins with the pinned key, and apply.\n\n"
	}
	return "If these are right, a new cluster and a lost key look alike. Point kubectl at this " +
		"cluster, and see whether agents run:" +
		paste.Block(paste.Command(
			"kubectl", "-n", a.namespace, "get", "pods", "-l", "component=antrea-agent")) +
		"Only if this is a new cluster, remove primary_key_fingerprint and any copied keys_wo, and " +
		"apply. " + pinAgain + "\n\nOnly if this Secret held the pinned key, it was lost. Do not " +
		"restart antrea-controller, which restores the Secret. If the key stays lost, " + restore +
		a.howToEndControl()
}

// howToRestorePinned can offer the consent first, because the pin refuses every other key.
func (a subject) howToRestorePinned(r keys.Remedy) string {
	var lines []string
	backup := "give keys_wo your newest backup"
	if len(a.supplied) == 0 {
		lines, backup = []string{supplyBackup}, "decrypt your newest backup to "+backupFile
	}
	if !a.allow.Allows(r.InUse) {
		lines = append(lines, a.allow.Assignment(r.InUse))
	}
	next := ", set this for this instance only, and apply. Afterwards, remove these settings and " +
		"the file:"
	if len(lines) == 0 {
		lines, next = []string{"terraform plan"}, ", which must begin with the pinned key, and run:"
	}
	return "A running antrea-controller restores the Secret: do not restart it. Only if " +
		"someone rotated this key and moved the pin, " + backup + next + paste.Block(lines...) +
		a.howToEndControl() +
		"Otherwise pin the state's key, and plan again:" + pinBlock(r.InUse)
}

// pinDiffers continues a sentence if the pin does not name the lost key.
func pinDiffers(r keys.Remedy) string {
	if r.Pinned == r.InUse {
		return ""
	}
	return ". The pin and the state differ: the state's key is " + r.InUse
}

// suppliesOther returns an opening sentence if keys_wo is known to begin with a different key.
func (a subject) suppliesOther(pinned string) string {
	if len(a.supplied) == 0 || a.supplied[0] == pinned {
		return ""
	}
	return "keys_wo does not begin with the pinned key, but with " + a.supplied[0] + ". "
}

// lacksKey returns an opening sentence if keys_wo is known not to contain the lost key.
func (a subject) lacksKey(lost string) string {
	if len(a.supplied) == 0 || slices.Contains(a.supplied, lost) {
		return ""
	}
	return "keys_wo does not contain the lost key: it begins with " + a.supplied[0] + ". "
}

// ifReverted returns a sentence if the configuration also requests a rotation.
func (a subject) ifReverted() string {
	if !a.input.Settings.Rotate {
		return ""
	}
	return "Reverting a rotation's commit does not undo the rotation: it rotates again, which " +
		"discards that key. "
}

// keepOldKey returns a clause if a rotation would discard the key that a stale agent still uses.
func (a subject) keepOldKey() string {
	if a.keep.ValueBool() {
		return ""
	}
	return "first set keep_previous_key = true, which allows an undo. Next, "
}

func pinBlock(fingerprint string) string {
	return paste.Block(fmt.Sprintf("primary_key_fingerprint = %q", fingerprint))
}
