package wireshare

import (
	"os"
	"path/filepath"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// StateDirWarning chooses between doubting the state directory and advising chown -R. Call it before
// writing, because deployment-id makes every directory look like a state directory.
func StateDirWarning(stateDir string) Warning {
	if wirecert.MayBeUnrelated(stateDir) {
		return Warning{Kind: WarnStateDirUnrelated, Names: []string{stateDir}}
	}
	return Warning{Kind: WarnStateDirOfRoot, Names: []string{stateDir}}
}

// warnOfDirectory adds the warning that StateDirWarning chose before the call, if the call's writes
// make that warning apply.
func (r *Result) warnOfDirectory(stateDir string, warning Warning) {
	uid, _, err := safefile.Owner(stateDir)
	ofRoot := err == nil && uid == 0 && os.Geteuid() == 0
	// A directory of root may come from an earlier run that was killed before it could warn.
	applies := ofRoot && (r.Installed != "" || r.Outcome == OutcomeRestored)
	if warning.Kind == WarnStateDirUnrelated {
		// The run that writes deployment-id is the last run that can doubt the directory, even if that run
		// fails. billet's database precedes deployment-id on a ledger volume, which needs no warning.
		wroteID := !wirecert.MayBeUnrelated(stateDir)
		applies = wroteID && (ofRoot || isMissing(filepath.Join(stateDir, "billet.db")))
	}
	if applies {
		warning.Fingerprint = r.Installed
		r.Decision.warn(warning)
	}
}

// UnrelatedDirectoryText words WarnStateDirUnrelated for Terraform and the host commands.
func (w Warning) UnrelatedDirectoryText() string {
	text := "Is " + w.Names[0] + " billet's server.state_dir? The directory holds other files, " +
		"and had no deployment-id."
	if w.Fingerprint != "" {
		text += " Private keys were written there."
	}
	return text + " If the path is wrong, do not change the directory's owner. Steps for either case: " +
		advice.Section("permissions.md#if-the-directory-holds-other-files").String()
}
