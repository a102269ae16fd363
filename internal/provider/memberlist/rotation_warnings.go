package memberlist

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

// rotationWarning is for a rotation that will come, or that perhaps will.
func rotationWarning(a subject, state model, offered supply, perhaps bool) diag.Diagnostic {
	at := path.Root("rotate_when_changed")
	live := attrs.KnownTexts(state.LiveKeyFingerprints.Elements())
	gone := missing(live, keys.Arrange(keys.Rotate, live, offered.fingerprints,
		keys.Terms{KeepPrevious: a.keeps}))
	if len(offered.fingerprints) > 0 && offered.fingerprints[0] == state.livePrimary() {
		removed := ""
		if len(gone) > 0 {
			removed = " Removed from behind it: " + strings.Join(gone, ", ") + "."
		}
		return diag.NewAttributeWarningDiagnostic(at, "The keys behind the primary will change",
			fmt.Sprintf(
				"Applying writes keys_wo to the Secret %s: %s. The primary key stays %s, so that agents go on "+
					"hearing each other.%s", a.where(), counted(len(offered.fingerprints)),
				state.livePrimary(), removed))
	}
	what := "rotate_when_changed changed: applying replaces"
	if perhaps {
		what = "rotate_when_changed is not known before apply. If it changes, applying replaces"
	}
	kept := "The old key stays in the Secret, behind the new one, and promote_key can undo the " +
		"rotation."
	if slices.Contains(gone, state.livePrimary()) {
		gone = gone[1:]
		kept = "The old key is then only in agents that still run with it. keep_previous_key = true " +
			"would leave it in the Secret, behind the new one."
	}
	if len(gone) > 0 {
		kept += fmt.Sprintf(" Removed from behind it, permanently: %s. To return to a kept key, "+
			"leave rotate_when_changed as last applied and set promote_key to that key's fingerprint.",
			strings.Join(gone, ", "))
	}
	return diag.NewAttributeWarningDiagnostic(at, "The key will be rotated", fmt.Sprintf(
		"%s the primary key %s of the Secret %s. Reverting rotate_when_changed does not undo a "+
			"rotation: it rotates again. %s %s",
		what, state.livePrimary(), a.where(), kept, partitioned))
}

// notRotated is for a rotation that a replacement swallows or, if restored, the return of a lost
// key.
func notRotated(a subject, primary string, restored bool) diag.Diagnostic {
	why, how := "the resource is replaced in this run: the new one adopts what the Secret "+a.where()+
		" holds", "do not replace the resource (if it is tainted, use terraform untaint), or "
	if restored {
		why, how = "the accepted key is put back into the Secret "+a.where()+" in this run", ""
	}
	return diag.NewAttributeWarningDiagnostic(path.Root("rotate_when_changed"),
		"The key will not be rotated", fmt.Sprintf(
			"rotate_when_changed changed, and %s. So the primary key stays %s. To rotate it, %schange "+
				"rotate_when_changed once more after this apply.", why, primary, how))
}

func promotionWarning(a subject, c change) diag.Diagnostic {
	stays := ""
	if !a.keeps {
		stays = " and stays there. To have it removed afterwards, promote with keep_previous_key = " +
			"true, and then set that to false"
	}
	return diag.NewAttributeWarningDiagnostic(path.Root("promote_key"), "The key will be rotated",
		fmt.Sprintf(
			"promote_key makes %s the primary key of the Secret %s, instead of %s, which stays in the "+
				"Secret behind it%s. %s", c.terms.Promote, a.where(), c.live.Primary(), stays, partitioned))
}

func promotionPerhaps(a subject, state model) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("promote_key"), "The key will perhaps be "+
		"rotated",
		fmt.Sprintf("promote_key is not known before apply. If it names another key of the Secret %s "+
			"than %s, that one becomes the primary key, and %s stays behind it. %s", a.where(),
			attrs.Fingerprint(state.PrimaryKeyFingerprint), attrs.Fingerprint(state.PrimaryKeyFingerprint),
			partitioned))
}

// notPromoted is for a promotion that the apply spends without carrying it out: a new resource
// takes the keys as they are, or another key than the accepted one is the first by now. What asks
// for it again is for the plan after the apply to say: until then nothing is spent.
func notPromoted(a subject, config model, private privateState, live keys.Seen) diag.Diagnostics {
	promoted, asks := promotion(config, private)
	if !asks || promoted == live.Primary() {
		return nil
	}
	next := "The Secret does not hold that key."
	if slices.Contains(live.Fingerprints, promoted) {
		next = "If that key is to be the primary one, apply first: the plan after it says how to ask " +
			"for it then."
	}
	return report.One(diag.NewAttributeWarningDiagnostic(path.Root(promoteAttribute),
		"promote_key promotes nothing in this apply", fmt.Sprintf(
			"Applying accepts the keys of the Secret %s as they are. The primary key stays %s, and not %s, "+
				"which promote_key names. %s", a.where(), live.Primary(), promoted, next)))
}

// nothingToPromote is for a Secret that is yet to be made: promote_key chooses among the keys of
// one.
func nothingToPromote(a subject, config model, private privateState, offered supply) diag.Diagnostics {
	promoted, asks := promotion(config, private)
	if !asks || !offered.known || slices.Index(offered.fingerprints, promoted) == 0 {
		return nil
	}
	return report.One(diag.NewAttributeWarningDiagnostic(path.Root(promoteAttribute),
		"There is no key to promote yet", fmt.Sprintf(
			"The Secret %s has no keys yet, and applying gives it another primary key than %s, which "+
				"promote_key names. If agents use that one already, do not apply: supply it in keys_wo. "+
				"Otherwise remove promote_key.", a.where(), promoted)))
}

func spentPromotion(a subject, config model, promoted string, live []string) diag.Diagnostic {
	cure := "The Secret does not hold the key that it names."
	if slices.Contains(live, promoted) {
		cure = "Or, to make the key that it names the primary one again, set " + a.consents.HowToConsent(
			promoteAttribute, config.PromoteKey.ValueString(), promoted)
	}
	return diag.NewAttributeWarningDiagnostic(path.Root(promoteAttribute),
		"promote_key asks for nothing any more", fmt.Sprintf(
			"The Secret %s keeps its primary key. Remove promote_key. %s", a.where(), cure))
}

// behindWarning is for keys that come or go behind the primary one.
func behindWarning(a subject, c change) diag.Diagnostic {
	if c.action == keys.Append {
		return diag.NewAttributeWarningDiagnostic(path.Root("rotate_when_changed"),
			"A key will be put behind the primary one", fmt.Sprintf(
				"Applying puts a new key behind those of the Secret %s. The primary key stays %s, so that "+
					"agents go on hearing each other. Today's agents use the first key only and ignore "+
					"the new one.",
				a.where(), c.live.Primary()))
	}
	return diag.NewAttributeWarningDiagnostic(path.Root("keep_previous_key"),
		"Keys behind the primary one will go", fmt.Sprintf(
			"keep_previous_key is false: applying takes %s out of the Secret %s, which a rotation had "+
				"kept. It is kept nowhere then, and no promote_key takes it back. The primary key stays %s, "+
				"so that agents go on hearing each other.",
			strings.Join(missing(c.live.Fingerprints, c.after()), ", "), a.where(), c.live.Primary()))
}

// mayDrop is for a keep_previous_key that only apply knows, and for a plan that cannot look.
func mayDrop(a subject, kept []string) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("keep_previous_key"),
		"Keys behind the primary one will perhaps go", fmt.Sprintf(
			"If keep_previous_key is false when this is applied, that takes %s out of the Secret %s, "+
				"and no promote_key can bring back what is kept nowhere then.",
			strings.Join(kept, ", "), a.where()))
}

// leftPromotion is for a rotation beside a promote_key that names the key which goes, and was used
// before: whoever names it for the next rotation means to keep it in front.
func leftPromotion(a subject, config model, private privateState, accepted string) diag.Diagnostic {
	if promoted, asks := promotion(config, private); asks || promoted == "" || promoted != accepted {
		return nil
	}
	return diag.NewAttributeWarningDiagnostic(path.Root(promoteAttribute),
		"promote_key does not hold the key that it names", fmt.Sprintf(
			"It is left from an earlier step, so that this rotation replaces the primary key. To put the "+
				"new key behind that one instead, set %s", a.consents.HowToConsent(promoteAttribute,
				config.PromoteKey.ValueString(), accepted)))
}

// keysNotUsed says that an offer was not taken up.
func keysNotUsed(a subject, live, offered []string) diag.Diagnostic {
	if offered[0] == live[0] {
		return diag.NewAttributeWarningDiagnostic(path.Root("keys_wo_version"),
			"The supplied keys are not those in the Secret", fmt.Sprintf(
				"The Secret %s has the first key of keys_wo as its primary key, and lacks %s. It stays as it "+
					"is. To put them behind that key, change rotate_when_changed, with keep_previous_key = "+
					"true and %s. %s", a.where(), strings.Join(missing(offered, live), ", "),
				a.consents.HowToConsent(promoteAttribute, "", live[0]), setFirst))
	}
	return diag.NewAttributeWarningDiagnostic(path.Root("keys_wo_version"),
		"The supplied keys are not those in the Secret", fmt.Sprintf(
			"The primary key of the Secret %s is %s, and the first key of keys_wo is %s. Supplied keys "+
				"never take the place of others: the Secret stays as it is. To rotate to them, change "+
				"rotate_when_changed. %s", a.where(), live[0], offered[0], setFirst))
}

// setFirst is for whoever has no rotate_when_changed yet.
const setFirst = "If it is not set yet, set it and apply, which rotates nothing, and change it " +
	"after that."

// firstTrigger is for a rotate_when_changed that is set, or set again, for an object of the state.
func firstTrigger(primary string) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("rotate_when_changed"),
		"A first value rotates nothing", fmt.Sprintf("There was none to change, so the primary key "+
			"stays %s. To rotate it, change rotate_when_changed once more after this apply.", primary))
}
