package memberlist

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
)

// howToForget works whatever became of the Secret and whatever deletion_policy says.
const howToForget = "To forget the Secret and leave everything as it is, take the resource out " +
	"of the state first, and then out of the configuration: terraform state rm ADDRESS. If " +
	"Terraform calls the object deposed, that takes out what has replaced it as well, and deletes " +
	"nothing: then leave the configuration, and apply."

func stamp(at time.Time) string { return at.UTC().Format(time.RFC3339) }

// counted is a number of keys.
func counted(number int) string {
	if number == 1 {
		return "1 key"
	}
	return fmt.Sprintf("%d keys", number)
}

// ignored is for a pin that nobody sees: Terraform hands on the last fingerprint as if it were
// given.
const ignored = " If the configuration names no primary_key_fingerprint, it is lifecycle " +
	"ignore_changes that pins the last one: take it out."

func pinnedDiagnostic(a subject, err error, pinned *keys.PinnedError) diag.Diagnostic {
	found := "its primary key is " + pinned.Live
	cure := "Find out first who changed it. To go back, put the pinned key into the Secret again. " +
		"To accept the one that is there, set primary_key_fingerprint to " + pinned.Live + "."
	switch {
	case pinned.Rotation:
		found = "rotate_when_changed asks for another one"
		cure = "Remove primary_key_fingerprint, or set it to the fingerprint of the first key of keys_wo."
	case pinned.Promote != "":
		found = "promote_key asks for " + pinned.Promote
		cure = "Set primary_key_fingerprint to that one, or take promote_key out."
	case pinned.Live == "":
		found = "it holds no key, and a new key would have another fingerprint"
		cure = "If agents run, they may be using the pinned key: wait until antrea-controller has put " +
			"it back, or restore it. Only if none uses it, remove primary_key_fingerprint: then a new key " +
			"is made." + a.through()
	}
	return diag.NewAttributeErrorDiagnostic(path.Root("primary_key_fingerprint"),
		"Refusing another primary key than the pinned one", fmt.Sprintf(
			"The configuration pins the primary key of the Secret %s to %s, and %s.%s %s %s%s",
			a.where(), pinned.Pinned, found, a.other(pinned.Identity), wrote(err), cure, ignored))
}

func goneDiagnostic(a subject, err error, gone *keys.GoneError) diag.Diagnostic {
	found := fmt.Sprintf("The Secret %s is gone.%s", a.where(), a.through())
	switch {
	case gone.SameSecret():
		found = fmt.Sprintf("The Secret %s is there, and holds no key any more.", a.where())
	case gone.LiveUID != "":
		found = fmt.Sprintf("The Secret %s holds no key.%s", a.where(), a.other(gone.Identity))
	}
	moved := ""
	if !a.own.IsNull() {
		moved = lifecycle.IfShifted
	}
	last := "accepted"
	if a.accepted != "" && a.accepted != gone.Accepted {
		last = "seen"
	}
	consenting, pinned := "consent to a new one", ""
	if gone.Pinned {
		pinned = ignored
		consenting = "remove primary_key_fingerprint, which refuses every other key, and " + consenting
	}
	destroy := howToDestroy
	if gone.LiveUID != "" && slices.Contains(a.needs, "delete") {
		destroy = howToForget // a Secret without the accepted key is never deleted
	}
	return diag.NewAttributeErrorDiagnostic(path.Root("allow_replacing_key"),
		"Refusing to replace a key that agents may be using", fmt.Sprintf(
			"%s The last %s primary key is %s, and a different key partitions running agents. %s\n\n"+
				"%sIf this is the wrong cluster, correct the connection. A running antrea-controller "+
				"restores the Secret: do not restart it, and plan again. Or restore the key from a backup "+
				"or through keys_wo. If no agent uses that key, %s:\n\n    %s\n\n%s%s\n\n%s",
			found, last, gone.Accepted, wrote(err), moved, consenting,
			a.consents.HowToConsent(consentAttribute, a.consent, gone.Accepted), a.ifRebuilt, pinned,
			destroy))
}

// howToDestroy skips the normal plan with which a destroy begins. The provider cannot tell that
// plan from any other plan.
const howToDestroy = "If you were running terraform destroy, run:\n\n" +
	"    terraform destroy -refresh=false"

func (op *operation) rebuildAdvice() string {
	switch {
	case op.mayChangeCluster():
		return "allow_new_cluster does not apply, because this is the same cluster."
	case op.plan.AllowNewCluster.ValueBool():
		return "allow_new_cluster has recorded no cluster identity yet. Apply it before the rebuild, " +
			"or consent once with allow_replacing_key."
	}
	return "To rebuild a cluster without consent, set allow_new_cluster and apply before the rebuild."
}

func sameKeysDiagnostic(a subject, err error, same *keys.SameKeysError) diag.Diagnostic {
	return diag.NewAttributeErrorDiagnostic(path.Root("rotate_when_changed"),
		"There is no other key to rotate to", fmt.Sprintf(
			"rotate_when_changed changed, and keys_wo are the keys that the Secret %s has, with the "+
				"primary key %s. %s If that is the rotation you want, somebody has carried it out: remove "+
				"rotate_when_changed, apply, and set it again, which writes no key. To rotate once more, put "+
				"other keys into keys_wo, or remove it to have a key generated.",
			a.where(), same.Live, wrote(err)))
}

func promoteDiagnostic(a subject, err error, promote *keys.PromoteError) diag.Diagnostic {
	live := "holds no key"
	if len(promote.Live) > 0 {
		live = "holds, in this order, " + strings.Join(promote.Live, ", ")
	}
	summary := "There is no such key to promote"
	why := fmt.Sprintf("promote_key names %s, and the Secret %s %s", promote.Promote, a.where(), live)
	cure := "Remove promote_key, or set it to another one of those that are there."
	if promote.Rotation {
		summary = "Refusing to rotate and to promote at once"
		why += ". rotate_when_changed changed too, and asks for a new key"
		cure = "To have the key that promote_key names, as to undo a rotation, set rotate_when_changed " +
			"back to the value that was last applied. To have a new one, remove promote_key. To put the " +
			"new one behind the present one, set keep_previous_key = true and " +
			a.consents.HowToConsent(promoteAttribute, "", promote.Live[0]) + "."
	}
	return diag.NewAttributeErrorDiagnostic(path.Root("promote_key"), summary,
		fmt.Sprintf("%s. %s %s", why, wrote(err), cure))
}

func notAcceptedDiagnostic(a subject, err error, other *keys.NotAcceptedError) diag.Diagnostic {
	who := "Its managedFields do not tell who changed it."
	if other.By != "" {
		who = fmt.Sprintf("The field manager %q wrote its keys last, on %s.", other.By, stamp(other.At))
	}
	live := "holds no key"
	if other.Live != "" {
		live = "has the primary key " + other.Live
	}
	cure := acceptFirst
	switch {
	case other.Anew():
		cure = forgotten
	case other.Live == "":
		cure = ""
	}
	return notDeleted(cure, fmt.Sprintf(
		"The Secret %s %s now, and the accepted one is %s.%s %s %s",
		a.where(), live, other.Accepted, a.other(other.Identity), who, wrote(err)))
}

// forgotten is the way out for a Secret that somebody else has made.
const forgotten = "Plan and run the same command again, with a refresh: that forgets it, and " +
	"leaves it in the cluster. "

// anotherBeforeDestroy is for a Secret that was made anew with the accepted key.
func anotherBeforeDestroy(a subject, other keys.Identity) diag.Diagnostic {
	return notDeleted(forgotten, fmt.Sprintf("The Secret %s has the accepted key, but is not the one "+
		"that was accepted.%s %s", a.where(), a.other(other), sent.Unwritten))
}

// keyChangedBeforeDestroy is notAcceptedDiagnostic in the plan, which goes by the refreshed state.
// anew says that it is another Secret, too.
func keyChangedBeforeDestroy(state model, primary string, anew bool) diag.Diagnostic {
	live, cure := "holds no key", ""
	if primary != "" {
		live, cure = "has the primary key "+primary, acceptFirst
	}
	if anew {
		cure = forgotten
	}
	return notDeleted(cure, fmt.Sprintf(
		"The Secret %s %s now, and the accepted one is %s. %s",
		state.ID.ValueString(), live, attrs.Fingerprint(state.PrimaryKeyFingerprint), sent.Unwritten))
}

// acceptFirst is no way out where there is no key: that apply is refused. Nor is it one for a
// Secret that somebody else has made, which is never deleted.
const acceptFirst = "Agents may be using the other key. To delete it anyway, first undo what " +
	"ends the resource (another name or namespace; if it is tainted, use terraform untaint) and " +
	"apply: that accepts the key and writes nothing. Then do this again. "

func notDeleted(cure, found string) diag.Diagnostic {
	detail := fmt.Sprintf("%s deletion_policy = %q deletes only what was accepted.\n\n%s%s",
		found, policyDelete, cure, howToForget)
	if cure == forgotten {
		return diag.NewErrorDiagnostic("Refusing to delete another Secret than the accepted one", detail)
	}
	return diag.NewErrorDiagnostic("Refusing to delete another key than the accepted one", detail)
}

// cannotDelete refuses a destroy that has no way to the cluster. known says that the state has one,
// which does not work here.
func cannotDelete(state model, known bool) diag.Diagnostic {
	if known {
		return diag.NewAttributeErrorDiagnostic(path.Root("kubernetes"), "The Secret cannot be deleted",
			fmt.Sprintf("A destroy uses the connection that was last applied, and for the Secret %s that "+
				"does not work here. It stays as it is. Apply the right connection before the destroy. %s",
				state.ID.ValueString(), howToForget))
	}
	return diag.NewAttributeErrorDiagnostic(path.Root("kubernetes"), "The Secret cannot be deleted",
		fmt.Sprintf("The credentials for the cluster of the Secret %s are write-only, so a destroy "+
			"does not know them. It stays as it is. Set deletion_policy = %q and apply before the "+
			"destroy, or give the credentials by config_path or by exec without env. %s",
			state.ID.ValueString(), lifecycle.PolicyRetain, howToForget))
}

// other says of a Secret that it is not the accepted one, where that is known.
func (a subject) other(identity keys.Identity) string {
	if !identity.Anew() {
		return ""
	}
	return fmt.Sprintf(" It is another Secret than the accepted one (UID %s, not %s): it was made "+
		"anew, or this is another cluster.%s", identity.LiveUID, identity.AcceptedUID, a.through())
}

// through names the way to the cluster, for every text in which a Secret is gone or another one.
func (a subject) through() string {
	if a.target == "" {
		return ""
	}
	return " It was reached through " + a.target + "."
}

// wrote says what became of what the failed call had sent.
func wrote(err error) string {
	return report.Sentence(sent.Of(err), "The next plan reads the Secret, and shows what it holds.")
}

func importedKeyMissing(a subject) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Refusing to replace a key that agents may be using", fmt.Sprintf(
		"The import accepted key %s from the provider's cluster, but Secret %s in the resource's "+
			"cluster holds no key.%s %s\n\nIf both are one cluster, wait for antrea-controller to restore "+
			"the Secret. Otherwise remove the import or moved block, or run terraform state rm.",
		a.accepted, a.where(), a.through(), sent.Unwritten))
}

func nothingToImport(a subject) diag.Diagnostic {
	return diag.NewErrorDiagnostic("There is nothing to import", fmt.Sprintf(
		"Secret %s in the resource's cluster holds no key.%s %s\n\nTo plan a key, remove the import "+
			"block or run terraform state rm.", a.where(), a.through(), sent.Unwritten))
}
