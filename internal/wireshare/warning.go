package wireshare

import (
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// WarningKind identifies a finding that is reported but does not stop the action.
type WarningKind string

const (
	// WarnMint: a new authority will be minted.
	WarnMint WarningKind = "mint"
	// WarnCopyGone: the published copy was gone and is published again.
	WarnCopyGone WarningKind = "copy_gone"
	// WarnStoreEmpty: a command publishes to an empty store, which may be the wrong store.
	WarnStoreEmpty WarningKind = "store_empty"
	// WarnReplaces: Fingerprint replaces Other on the side Names[0], "local" or "published".
	WarnReplaces WarningKind = "replaces"
	// WarnDirectoryGone: this host lost the directory that held Fingerprint, and adopts Fingerprint
	// again.
	WarnDirectoryGone WarningKind = "directory_gone"
	// WarnFirstRun: billet has not run in the state directory yet, so deployment-id is written first.
	WarnFirstRun WarningKind = "first_run"
	// WarnNoIdentity: the state directory holds an authority but no deployment-id, and the action
	// does not write that file. billet would generate a random ID and then refuse the authority.
	WarnNoIdentity WarningKind = "no_identity"
	// WarnAcceptedChanged: Other was accepted before and Fingerprint will be.
	WarnAcceptedChanged WarningKind = "accepted_changed"
	// WarnRotated: in store-only mode, the published Fingerprint is the successor of Other.
	WarnRotated WarningKind = "rotated"
	// WarnPreviousRetired: in store-only mode, Fingerprint is now published without Other.
	WarnPreviousRetired WarningKind = "previous_retired"
	// WarnPreviousBack: the accepted Fingerprint has the previous authority Other, which the last apply did not
	// record. Other is on the host or, in store-only mode, in the store. Other may be retired, or unrelated.
	WarnPreviousBack WarningKind = "previous_back"
	// WarnPreviousUnchecked: a command or a plan installs the previous authority Fingerprint, which the host's
	// files lack.
	WarnPreviousUnchecked WarningKind = "previous_unchecked"
	// WarnExpired: Fingerprint expired at Time. If Other is set, Fingerprint is the previous
	// authority of Other.
	WarnExpired WarningKind = "expired"
	// WarnExpiresSoon: Fingerprint expires at Time, in less than 365 days. Other is as for WarnExpired.
	WarnExpiresSoon WarningKind = "expires_soon"
	// WarnNotYetValid: Fingerprint is valid only from Time, more than an hour ahead.
	WarnNotYetValid WarningKind = "not_yet_valid"
	// WarnLeftovers: Names are in the directory, but are not part of the authority and are never
	// published.
	WarnLeftovers WarningKind = "leftovers"
	// WarnMisowned: the owner of the state directory cannot read Names, which belong to a different
	// user.
	WarnMisowned WarningKind = "misowned"
	// WarnUnjoined: billet cannot join the host's two certificates, because ca.crt lacks its last newline.
	WarnUnjoined WarningKind = "unjoined"
	// WarnStandingConsent: the attribute Other still names Fingerprint, the authority in use.
	WarnStandingConsent WarningKind = "standing_consent"
	// WarnStateDirCreated: this run created the state directory, Names[0]. The directory belongs to
	// the current user, so a service that runs as a different user cannot read it.
	WarnStateDirCreated WarningKind = "state_dir_made"
	// WarnStateDirOfRoot: an authority was installed in the state directory Names[0], which root
	// owns. A service that runs as a different user cannot read it.
	WarnStateDirOfRoot WarningKind = "state_dir_of_root"
	// WarnStateDirUnrelated: Names[0] may not be a state directory at all, so chown -R could break other
	// programs. Fingerprint is the authority that was installed there, or "".
	WarnStateDirUnrelated WarningKind = "state_dir_unrelated"
	// WarnCopySkipped: Restore could not search a copy. Other is the reason, which names the copy.
	WarnCopySkipped WarningKind = "copy_skipped"
	// WarnCertificateKept: Restore kept the host's certificate of Fingerprint, and took only the key from the
	// place Other, which has a different certificate.
	WarnCertificateKept WarningKind = "certificate_kept"
	// WarnStoreExposed: users other than its owner can access the store's file, Names[0].
	WarnStoreExposed WarningKind = "store_exposed"
)

// Warning is one finding. The comment on each WarningKind says which fields are set.
type Warning struct {
	Kind        WarningKind `json:"kind"`
	Fingerprint string      `json:"fingerprint,omitempty"`
	Other       string      `json:"other,omitempty"`
	Time        time.Time   `json:"time,omitzero"`
	Names       []string    `json:"names,omitempty"`
	// Carried, for WarnReplaces, means that Other stays as the previous authority of Fingerprint. The
	// key of Other signs the server's certificate until the nodes have renewed.
	Carried bool `json:"carried,omitempty"`
	// Drops, for WarnReplaces, means that Fingerprint stays and only its previous authority, Other,
	// is removed.
	Drops bool `json:"drops,omitempty"`
	// Along, for WarnReplaces, is the previous authority of Other, which is removed together with
	// Other.
	Along string `json:"along,omitempty"`
	// Renamed, for WarnReplaces, means that a key stays, under a certificate with a different subject.
	Renamed bool `json:"renamed,omitempty"`
	// DirMissing, for WarnFirstRun, means that the state directory does not exist, so its path may be mistyped.
	DirMissing bool `json:"dir_missing,omitempty"`
}

// Command returns the command that fixes a warning about a file or a directory, ready to paste.
func (w Warning) Command(stateDir string) string {
	var words []string
	switch w.Kind {
	case WarnMisowned:
		words = []string{"chown", "--reference", stateDir}
	case WarnUnjoined:
		return paste.Block("echo >> " + paste.Quote(wirecert.Path(stateDir, wirecert.CertificateName)))
	case WarnStateDirCreated, WarnStateDirOfRoot:
		// Without the slash, chown -R changes only the link if the directory is a symbolic link.
		return paste.Block(paste.Command("chown", "-R", "billet:", strings.TrimSuffix(stateDir, "/")+"/"))
	case WarnStoreExposed:
		words = []string{"chmod", "600"}
	default:
		return ""
	}
	return paste.Block(paste.Command(append(words, w.Names...)...))
}

// observationWarnings returns the warnings about the observed state, which a refusal carries too.
func observationWarnings(o Observation, d Decision, now time.Time) []Warning {
	var list []Warning
	if side := o.Source(d.Action); side.State == Whole {
		list = append(list, validity(side, now)...)
	}
	if names := removable(o.Local); len(names) > 0 {
		list = append(list, Warning{Kind: WarnLeftovers, Names: names})
	}
	if len(o.Local.Misowned) > 0 {
		list = append(list, Warning{Kind: WarnMisowned, Names: o.Local.Misowned})
	}
	if o.Local.Unjoined {
		list = append(list, Warning{Kind: WarnUnjoined})
	}
	if o.Published.Exposed != "" {
		list = append(list, Warning{
			Kind: WarnStoreExposed, Names: []string{o.Published.Exposed},
		})
	}
	return list
}

// actionWarnings returns the warnings that any action may cause, whichever table row chose it.
func actionWarnings(o Observation, d Decision, prior string, s Settings) []Warning {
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
		list = append(list, Warning{Kind: WarnFirstRun, DirMissing: o.Local.DirMissing})
	case !installs:
		list = append(list, Warning{Kind: WarnNoIdentity})
	}
	return list
}

// replacementWarnings names the old and the new authority of each replacement, even with consent.
// If both have the same key, the warning is about the previous pair that is dropped.
func replacementWarnings(o Observation, d Decision) []Warning {
	var list []Warning
	for _, side := range []struct {
		name, goes string
		was        Side
	}{{"local", d.ReplacesLocal, o.Local}, {"published", d.ReplacesPublished, o.Published}} {
		if side.goes == "" {
			continue
		}
		kept, previous := o.Source(d.Action).Info.PreviousFingerprint, side.was.Info.PreviousFingerprint
		if previous == kept || previous == d.Fingerprint {
			previous = "" // the previous authority is kept
		}
		drops := side.goes == d.Fingerprint && previous != ""
		if drops {
			side.goes, previous = previous, ""
		}
		list = append(list, Warning{Kind: WarnReplaces, Fingerprint: d.Fingerprint, Other: side.goes,
			Names: []string{side.name}, Carried: kept == side.goes, Drops: drops, Along: previous,
			Renamed: o.Reissue().Renamed})
	}
	return list
}

// returnedPreviousWarnings warns if the host keeps a previous authority that has appeared beside the accepted
// authority, as after the restore of a snapshot from an overlap.
func returnedPreviousWarnings(o Observation, d Decision, prior string, s Settings) []Warning {
	held := o.Local.Info
	previous := held.PreviousFingerprint
	switch {
	case !s.Remembers, d.Fingerprint != prior, previous == "", previous == s.PriorLocalPrevious:
	case previous != o.Source(d.Action).Info.PreviousFingerprint: // the action drops the previous authority
	case strings.Contains(s.PriorTrustBundlePEM, held.PreviousCertificatePEM()):
		// The plan may be empty, and then no apply would end the warning.
	default:
		return []Warning{{Kind: WarnPreviousBack, Fingerprint: prior, Other: previous}}
	}
	return nil
}

// uncheckedPreviousWarnings warns if an adoption brings a previous authority that the host did not hold.
// A pin covers only the current authority, so whoever writes the store chooses the previous authority.
func uncheckedPreviousWarnings(o Observation, d Decision) []Warning {
	previous, held := o.Published.Info.PreviousFingerprint, o.Local.Info
	installs := d.Action == ActionAdopt && o.Local.State != NoHost
	if !installs || previous == "" || previous == held.Fingerprint || previous == held.PreviousFingerprint {
		return nil
	}
	return []Warning{{Kind: WarnPreviousUnchecked, Fingerprint: previous}}
}

// standingConsentWarnings warns of an unspent consent that names an authority in use, because that
// consent would allow the next replacement without asking the user again. This host's previous
// authority also counts as in use.
func standingConsentWarnings(o Observation, d Decision, given consents) []Warning {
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
