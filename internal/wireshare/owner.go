package wireshare

import (
	"os"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// RootOwnerWarning returns the warning for a state directory of root that has these entries. deployment-id
// alone does not make chown -R safe, because an earlier run with the same mistyped path has written that file.
func RootOwnerWarning(stateDir string, entries wirecert.Entries) Warning {
	if !entries.NotOurs || entries.DeploymentID && entries.OfBillet {
		return Warning{Kind: WarnStateDirOfRoot, Names: []string{stateDir}}
	}
	return Warning{Kind: WarnStateDirUnrelated, Names: []string{stateDir}}
}

// warnOfDirectory warns if the call has written into a directory of root, which may come from an earlier
// run that was killed before it could warn, or into a directory that shows no trace of billet.
func (r *Result) warnOfDirectory(stateDir string, before wirecert.Entries) {
	completed := r.Installed != "" || r.Outcome == OutcomeRestored
	// Even a failed run leaves deployment-id, which blocks every new state directory below this directory.
	wroteID := !before.DeploymentID && wirecert.ListEntries(stateDir).DeploymentID
	warning := Warning{Kind: WarnStateDirUnrelated, Names: []string{stateDir}}
	switch uid, _, err := safefile.Owner(stateDir); {
	case completed && err == nil && uid == 0 && os.Geteuid() == 0:
		warning = RootOwnerWarning(stateDir, before)
	case !wroteID || !before.NotOurs || before.OfBillet:
		return
	}
	warning.Fingerprint = r.Installed
	r.Decision.warn(warning)
}

// UnrelatedDirectoryText words WarnStateDirUnrelated for Terraform and the host commands.
func (w Warning) UnrelatedDirectoryText() string {
	text := "Is " + w.Names[0] + " billet's server.state_dir? The directory holds other files, " +
		"and billet does not seem to have started there."
	if w.Fingerprint != "" {
		text += " Private keys were written there."
	}
	return text + " If the path is wrong, do not change the directory's owner. Steps for either case: " +
		advice.Section("permissions.md#if-the-directory-holds-other-files").String()
}
