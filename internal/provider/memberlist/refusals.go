package memberlist

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

func timestamp(at time.Time) string { return at.UTC().Format(time.RFC3339) }

func pinnedDiagnostic(a subject, err error, pinned *keys.PinnedError) diag.Diagnostic {
	a = a.ownedBy(pinned.Controller)
	remedy := keys.RemedyOf(err)
	words := a.wordRemedy(remedy, pinned.LiveUID)
	closing := []string{howToFinishDestroy}
	switch {
	case pinned.Pinned == a.history.Accepted:
		// With ignore_changes, Terraform passes the fingerprint in state as if it were configured.
		closing = append(closing,
			"If you did not set primary_key_fingerprint, remove it from ignore_changes.")
	case pinned.Live == "" && a.history.Accepted != "":
		closing = append(closing, ifSettingsIgnored)
	}
	owner := ""
	if remedy.Suspect != keys.NoSuspect && pinned.Live != "" && pinned.Live != a.history.Accepted {
		owner = a.ifControlled() // without a suspect, the restore names the owner
	}
	return errorAt("primary_key_fingerprint", "Primary key does not match primary_key_fingerprint",
		"%s%s is pinned to %s, but %s.%s%s %s\n\n%s%s",
		words.mismatch, a.inCluster(), pinned.Pinned, words.finding, owner, uidChange(pinned.Identity),
		outcome(err), words.advice, strings.TrimSpace(strings.Join(append(closing, words.guide), " ")))
}

func goneDiagnostic(a subject, err error, gone *keys.GoneError) diag.Diagnostic {
	a = a.ownedBy(gone.Controller)
	summary, found := "Memberlist Secret is missing", "no longer exists"
	if gone.LiveUID != "" {
		summary, found = "Memberlist Secret has lost its key", "now holds no key"
	}
	found = fmt.Sprintf("%s held key %s and %s.%s",
		a.inCluster(), gone.Accepted, found, uidChange(gone.Identity))
	const closing = ifSettingsIgnored + " " + howToFinishDestroy + " For other cases, see the " +
		`provider's guide "Back up and restore".`
	remedy := keys.RemedyOf(err)
	if remedy.First == keys.RestorePinned {
		words := a.wordRemedy(remedy, gone.LiveUID)
		return errorAt(consentAttribute, summary,
			"%s The pin and the state differ: the pin is %s. %s\n\n%s%s",
			words.mismatch+found, remedy.Pinned, outcome(err), words.advice, closing)
	}
	replace := "set this." +
		cmp.Or(a.ifRebuilt, " For clusters that are rebuilt often, see allow_new_cluster.")
	if gone.Pinned {
		replace = "remove primary_key_fingerprint, set this, and apply. " + pinAgain + a.ifRebuilt
	}
	return errorAt(consentAttribute, summary,
		"%s%s Agents still use that key, or a newer key if someone has rotated since the last apply. "+
			"%s\n\n%s%sOnly if no agent uses the key, as in a rebuilt cluster, %s%s%s",
		a.lacksKey(gone.Accepted), found, outcome(err), a.beforeRepair(remedy.Suspect),
		a.howToRecoverLost(), replace, a.allow.HowToConsent(gone.Accepted), closing)
}

func changedDiagnostic(a subject, err error, changed *keys.ChangedError) diag.Diagnostic {
	remedy := "Review a new plan, without -refresh=false or -minimal-refresh:" +
		paste.Block("terraform plan")
	switch {
	case errors.As(err, new(secondWriterError)):
		remedy = "The expected key comes from a different resource in this apply, which uses the " +
			"same Secret name and server address. " + lifecycle.IfTwoClusters + "\n\n" + remedy
	case changed.Live == "" && a.history.InUse() == "":
		// No state guards the key that the plan was to adopt.
		remedy += "Restore the key before you apply again, or that apply generates a new key. A " +
			"rename without a moved block can delete the Secret. With this pin, the plan says how to " +
			"restore the key:" + pinBlock(changed.Planned)
	}
	if changed.Live != "" && len(changed.Added) == 0 {
		remedy += "If the cluster is unknown in every plan, and agents should use the live key, " +
			"accept it:" + pinBlock(changed.Live)
	}
	if changed.Recreated() {
		remedy = checkCluster + " " + remedy
	}
	return errorf("Secret changed since the plan", "%s changed: %s.%s%s %s\n\n%s",
		a.inCluster(), changed, a.ownedBy(changed.Controller).ifControlled(),
		uidChange(changed.Identity), outcome(err), remedy)
}

func sameKeysDiagnostic(a subject, err error, same *keys.SameKeysError) diag.Diagnostic {
	words := a.wordRemedy(keys.RemedyOf(err), "")
	return errorAt(rotateAttribute, "Rotation has no new key",
		"%s, but %s already holds keys_wo, with primary key %s. %s%s\n\n%s%s",
		a.triggerChange, a, same.Live, words.mismatch, outcome(err), words.advice, howToFinishDestroy)
}

func promoteDiagnostic(a subject, err error, promote *keys.PromoteError) diag.Diagnostic {
	found := fmt.Sprintf("promote_key names %s, and %s holds %s.", promote.Promote, a,
		cmp.Or(strings.Join(promote.Live, ", "), "no key"))
	if !promote.Rotation {
		return errorAt(promoteAttribute, "Key to promote is not in the Secret",
			"%s %s\n\nCheck the context, the workspace and the variables. Remove promote_key. "+
				ifIntended+", name a key that the Secret holds. %s",
			found, outcome(err), howToFinishDestroy)
	}
	return errorAt(promoteAttribute, "Cannot rotate and promote in one apply",
		"%s rotate_when_changed also requests a new key. %s\n\nTo promote, revert "+
			"rotate_when_changed to its last applied value. To rotate, remove promote_key. To stage "+
			"the new key as a secondary key, set:%s%s",
		found, outcome(err), a.howToStage(promote.Live[0]), howToFinishDestroy)
}

func notAcceptedDiagnostic(a subject, err error, found *keys.NotAcceptedError) diag.Diagnostic {
	summary, remedy := "Cannot delete a Secret whose key changed", ""
	switch {
	case found.Recreated():
		summary = "Cannot delete a recreated Secret"
		remedy = checkCluster + " Then run the command again with a refresh, which leaves the Secret " +
			"in the cluster. "
	case found.Live != "":
		remedy = "Agents may use the live key. To delete it anyway, first accept it: apply with " +
			"the resource and its name unchanged (after terraform untaint, if tainted). "
	}
	writer := ""
	if found.By != "" {
		writer = fmt.Sprintf(" The field manager %q wrote the keys at %s.", found.By, timestamp(found.At))
	}
	return errorf(summary, "%s holds %s, and the accepted key is %s.%s%s %s\n\n%s%s", a.inCluster(),
		cmp.Or(found.Live, "no key"), found.Accepted, uidChange(found.Identity), writer, outcome(err),
		remedy, howToForget)
}

// changedBeforeDestroy reports at plan time the refusal that the delete would meet.
func changedBeforeDestroy(state model, primary string, uids keys.Identity) diag.Diagnostic {
	namespace, name := state.where()
	return notAcceptedDiagnostic(subject{namespace: namespace, name: name}, nil,
		&keys.NotAcceptedError{
			Identity: uids, Accepted: state.accepted(), Live: primary})
}

func noConnectionToDelete(state model) diag.Diagnostic {
	return errorAt("kubernetes", "Cannot delete the Secret with the connection in state",
		"A destroy uses the last applied connection for Secret %s, which does not work here. %s\n\n"+
			"Apply a working connection first. %s",
		state.ID.ValueString(), failure.NothingWritten, howToForget)
}

func noCredentialsToDelete(state model) diag.Diagnostic {
	return errorAt("kubernetes", "Cannot delete the Secret with write-only credentials",
		"Terraform does not pass the write-only credentials for Secret %s to a destroy. %s\n\n"+
			"First apply deletion_policy = \"retain\", or authenticate by config_path or by exec "+
			"without env. %s",
		state.ID.ValueString(), failure.NothingWritten, howToForget)
}

// uidChange returns a sentence if the live Secret is known not to be the accepted Secret.
func uidChange(uids keys.Identity) string {
	if !uids.Recreated() {
		return ""
	}
	return fmt.Sprintf(" This is another cluster, or the Secret was recreated (UID %s, not %s).",
		uids.LiveUID, uids.AcceptedUID)
}

// outcome says whether the failed call wrote anything.
func outcome(err error) string {
	return report.Sentence(failure.WritesOf(err), "The next plan shows what the Secret holds.")
}

func importedKeyMissing(a subject) diag.Diagnostic {
	return errorf("Imported key is missing from the resource's cluster",
		"The import accepted key %s from the provider's cluster, but %s holds no key. Agents may "+
			"use that key, so no new key was generated. %s\n\nIf these are two clusters, remove the "+
			"import or moved block, or run terraform state rm. %s%s",
		a.history.Accepted, a.inCluster(), failure.NothingWritten,
		a.howToRestore("Only if both are one cluster, which has lost the key", ""), restoreDetails)
}

func nothingToImport(a subject) diag.Diagnostic {
	return errorf("No key to import",
		"%s holds no key. %s\n\nCheck the import ID and the context. Only if no agent uses a key, "+
			"remove the import block or run terraform state rm, and apply generates a key.",
		a.inCluster(), failure.NothingWritten)
}

func unseenDiagnostic(a subject, err error, _ *keys.NeverReadError) diag.Diagnostic {
	return errorf("Moved or imported Secret has no key",
		"%s is missing or empty, and the state has no fingerprint for it. A new key could "+
			"partition running agents. %s\n\n%s A running antrea-controller restores the Secret. %s"+
			"If no agent uses the old key, run terraform state rm, or replace the moved block with a "+
			"removed block.\n\n%s",
		a.inCluster(), outcome(err), checkLocation,
		a.howToRestore("Only if this Secret has lost its key", ""), restoreDetails)
}

const (
	cannotRotateAndReplace = "Cannot rotate and replace in one apply"
	replacementAdopts      = "rotate_when_changed changed, but a replacement of the resource adopts " +
		"the key of %s and never rotates. "
)

func rotationInReplacement(a subject) diag.Diagnostic {
	return errorAt(rotateAttribute, cannotRotateAndReplace, replacementAdopts+"%s\n\nTo rotate, "+
		"apply without -replace and replace_triggered_by.", a.inCluster(), failure.NothingWritten)
}

func rotationPending(a subject) diag.Diagnostic {
	return errorAt(rotateAttribute, cannotRotateAndReplace, replacementAdopts+"The old key is still "+
		"in use, and the rotation stays pending.\n\nTo rotate, run terraform untaint on the resource, "+
		"and apply without -replace and replace_triggered_by.", a.inCluster())
}

func rotationLost(a subject) diag.Diagnostic {
	return errorf(cannotRotateAndReplace, replacementAdopts+"The old key is still in use. Under "+
		"create_before_destroy, the new instance has already recorded the new value.\n\nTo rotate, "+
		"change rotate_when_changed once more, and apply without -replace and replace_triggered_by.",
		a.inCluster())
}
