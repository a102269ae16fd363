package wireshare

import (
	"os"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// WarningKind says what a plan should say aloud although it goes on.
type WarningKind string

const (
	// WarnMint: a new authority will be minted.
	WarnMint WarningKind = "mint"
	// WarnCopyGone: the published copy was gone and is published again.
	WarnCopyGone WarningKind = "copy_gone"
	// WarnStoreEmpty: a command publishes to an empty store, which may be the wrong store.
	WarnStoreEmpty WarningKind = "store_empty"
	// WarnReplaces: Fingerprint takes the place of Other on the side Names[0], "local" or
	// "published".
	WarnReplaces WarningKind = "replaces"
	// WarnDirectoryGone: this host held Fingerprint, and its directory is gone; it is adopted again.
	WarnDirectoryGone WarningKind = "directory_gone"
	// WarnFirstRun: the state directory has no deployment-id: billet has not run there yet, and the
	// id is written first.
	WarnFirstRun WarningKind = "first_run"
	// WarnNoIdentity: the state directory holds an authority and has no deployment-id. billet would make
	// a random one and then refuse the authority; nothing is installed, so that nothing writes it.
	WarnNoIdentity WarningKind = "no_identity"
	// WarnAcceptedChanged: Other was accepted before and Fingerprint will be.
	WarnAcceptedChanged WarningKind = "accepted_changed"
	// WarnRotated: in store-only mode, the published Fingerprint is the successor of Other.
	WarnRotated WarningKind = "rotated"
	// WarnPreviousRetired: in store-only mode, Fingerprint is now published without Other.
	WarnPreviousRetired WarningKind = "previous_retired"
	// WarnPreviousBack: in store-only mode, Fingerprint is published with the retired Other again.
	WarnPreviousBack WarningKind = "previous_back"
	// WarnExpired: Fingerprint expired at Time. It is a previous authority if Other, which retires it, is
	// set.
	WarnExpired WarningKind = "expired"
	// WarnExpiresSoon: Fingerprint expires at Time, in less than 365 days.
	WarnExpiresSoon WarningKind = "expires_soon"
	// WarnNotYetValid: Fingerprint is valid only from Time, more than an hour ahead.
	WarnNotYetValid WarningKind = "not_yet_valid"
	// WarnLeftovers: Names lie in the directory and never travel.
	WarnLeftovers WarningKind = "leftovers"
	// WarnMisowned: Names belong to another user than the state directory, who cannot read them.
	WarnMisowned WarningKind = "misowned"
	// WarnStandingConsent: the attribute Other still names Fingerprint, the authority in use.
	WarnStandingConsent WarningKind = "standing_consent"
	// WarnStateDirMade: the state directory, Names[0], did not exist and was made; it belongs to
	// whoever ran this, and a service of another user cannot read it.
	WarnStateDirMade WarningKind = "state_dir_made"
	// WarnStateDirOfRoot: something was installed in the state directory, Names[0], which is root's: a
	// service of another user cannot read it.
	WarnStateDirOfRoot WarningKind = "state_dir_of_root"
	// WarnStoreExposed: others than its owner may access the store's file, Names[0]; chmod 600 it.
	WarnStoreExposed WarningKind = "store_exposed"
)

// Warning is one of them. Fields that its kind does not mention are zero.
type Warning struct {
	Kind        WarningKind `json:"kind"`
	Fingerprint string      `json:"fingerprint,omitempty"`
	Other       string      `json:"other,omitempty"`
	Time        time.Time   `json:"time,omitzero"`
	Names       []string    `json:"names,omitempty"`
	// Carried is for WarnReplaces: Fingerprint still retires Other, whose key signs what nodes see
	// until they have renewed.
	Carried bool `json:"carried,omitempty"`
	// Drops is for WarnReplaces: Fingerprint stays, and Other, which it was retiring, goes.
	Drops bool `json:"drops,omitempty"`
	// Along is for WarnReplaces: what Other was retiring, and what goes with it.
	Along string `json:"along,omitempty"`
}

// Command returns the command that fixes a warning about ownership or permissions, ready to paste.
func (w Warning) Command(stateDir string) string {
	var words []string
	switch w.Kind {
	case WarnMisowned:
		words = []string{"chown", "--reference", stateDir}
	case WarnStateDirMade, WarnStateDirOfRoot:
		words = []string{"chown", "-R", "billet:"}
	case WarnStoreExposed:
		words = []string{"chmod", "600"}
	default:
		return ""
	}
	return paste.Block(paste.Command(append(words, w.Names...)...))
}

// Bounds of the warnings about validity.
const (
	soon      = 365 * 24 * time.Hour
	tolerance = time.Hour
)

// expired says whether the side's authority is past its end.
func expired(s Side, now time.Time) bool { return now.After(s.Info.NotAfter) }

// validity returns the warning, if any, about the time bounds of a whole side.
func validity(s Side, now time.Time) []Warning {
	w := Warning{Fingerprint: s.Info.Fingerprint, Time: s.Info.NotAfter}
	switch {
	case expired(s, now):
		w.Kind = WarnExpired
	case s.Info.NotBefore.Sub(now) > tolerance:
		w.Kind, w.Time = WarnNotYetValid, s.Info.NotBefore
	case s.Info.NotAfter.Sub(now) < soon:
		w.Kind = WarnExpiresSoon
	case previousExpired(s.Info, now):
		w = Warning{Kind: WarnExpired, Fingerprint: s.Info.PreviousFingerprint, Other: s.Info.Fingerprint,
			Time: s.Info.PreviousNotAfter}
	default:
		return nil
	}
	return []Warning{w}
}

func previousExpired(i wirecert.Info, now time.Time) bool {
	return !i.PreviousNotAfter.IsZero() && now.After(i.PreviousNotAfter)
}

// remarks are the warnings of what was found.
func remarks(o Observation, d Decision, now time.Time) []Warning {
	var list []Warning
	if side := moved(o, d); side.State == Whole {
		list = append(list, validity(side, now)...)
	}
	if names := removable(o.Local); len(names) > 0 {
		list = append(list, Warning{Kind: WarnLeftovers, Names: names})
	}
	if len(o.Local.Misowned) > 0 {
		list = append(list, Warning{Kind: WarnMisowned, Names: o.Local.Misowned})
	}
	if o.Published.Exposed != "" {
		list = append(list, Warning{
			Kind: WarnStoreExposed, Names: []string{o.Published.Exposed},
		})
	}
	return list
}

// announcements are the warnings of what is done, beside those of the table's rows.
func announcements(o Observation, d Decision, prior string, s Settings) []Warning {
	var list []Warning
	if prior != "" && d.Fingerprint != "" && d.Fingerprint != prior {
		list = append(list, Warning{
			Kind: WarnAcceptedChanged, Fingerprint: d.Fingerprint, Other: prior,
		})
	}
	installs := d.Action == ActionMint || d.Action == ActionAdopt
	switch {
	case !o.Local.DeploymentIDMissing:
	case installs && (prior == "" || s.Moved):
		list = append(list, Warning{Kind: WarnFirstRun})
	case !installs:
		list = append(list, Warning{Kind: WarnNoIdentity})
	}
	return list
}

// replacements say of every replacement what comes and what goes, also of one that was consented to.
// Where the two have one key, it is the previous pair that goes.
func replacements(o Observation, d Decision) []Warning {
	var list []Warning
	for _, side := range []struct {
		name, goes string
		was        Side
	}{{"local", d.ReplacesLocal, o.Local}, {"published", d.ReplacesPublished, o.Published}} {
		if side.goes == "" {
			continue
		}
		kept, previous := moved(o, d).Info.PreviousFingerprint, side.was.Info.PreviousFingerprint
		if previous == kept || previous == d.Fingerprint {
			previous = "" // it stays
		}
		drops := side.goes == d.Fingerprint && previous != ""
		if drops {
			side.goes, previous = previous, ""
		}
		list = append(list, Warning{Kind: WarnReplaces, Fingerprint: d.Fingerprint, Other: side.goes,
			Names: []string{side.name}, Carried: kept == side.goes, Drops: drops, Along: previous})
	}
	return list
}

// standing warns of a consent that names an authority in use and is not spent: it would let the next
// change through without anybody being asked. The one that this host is retiring is in use, too.
func standing(o Observation, d Decision, given consents) []Warning {
	if d.Action != ActionHold {
		return nil
	}
	var list []Warning
	for _, one := range []step{
		{attribute: AllowReplacingPublished, fingerprint: d.Fingerprint},
		{attribute: AllowReplacingLocal, fingerprint: d.Fingerprint},
		{attribute: AllowReplacingLocal, fingerprint: o.Local.Info.PreviousFingerprint},
	} {
		if given.allows(one) {
			list = append(list, Warning{
				Kind: WarnStandingConsent, Fingerprint: one.fingerprint, Other: one.attribute,
			})
		}
	}
	return list
}

// ownerWarnings warn that billet, running as a different user, cannot read what was written. A state
// directory that root owns may come from an earlier run that was killed before it could warn.
func ownerWarnings(stateDir string, created bool, outcome Outcome) []Warning {
	if created {
		return []Warning{{Kind: WarnStateDirMade, Names: []string{stateDir}}}
	}
	installed := outcome == OutcomeMinted || outcome == OutcomeAdopted
	if uid, _, err := safefile.Owner(stateDir); !installed || err != nil || uid != 0 ||
		os.Geteuid() != 0 {
		return nil
	}
	return []Warning{{Kind: WarnStateDirOfRoot, Names: []string{stateDir}}}
}
