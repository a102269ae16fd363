package wireshare

import (
	"os"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// RootOwnerWarning returns the warning that applies if root owns the state directory. Call it before
// writing, because deployment-id makes every directory look like a state directory.
func RootOwnerWarning(stateDir string) Warning {
	if wirecert.MayBeUnrelated(stateDir) {
		return Warning{Kind: WarnStateDirUnrelated, Names: []string{stateDir}}
	}
	return Warning{Kind: WarnStateDirOfRoot, Names: []string{stateDir}}
}

// warnIfRootOwns adds the warning that RootOwnerWarning chose before the call, if root has written into
// its own directory. Such a directory may come from an earlier run that was killed before it could warn.
func (r *Result) warnIfRootOwns(stateDir string, warning Warning) {
	completed := r.Outcome == OutcomeMinted || r.Outcome == OutcomeAdopted || r.Outcome == OutcomeRestored
	// A failed run that has written deployment-id is the last run that can doubt the directory.
	wroteID := warning.Kind == WarnStateDirUnrelated && !wirecert.MayBeUnrelated(stateDir)
	if uid, _, err := safefile.Owner(stateDir); (completed || wroteID) && err == nil && uid == 0 && os.Geteuid() == 0 {
		warning.Fingerprint = r.Installed
		r.Decision.warn(warning)
	}
}

// UnrelatedDirectoryText words WarnStateDirUnrelated for Terraform and the host commands.
func (w Warning) UnrelatedDirectoryText() string {
	text := "Is " + w.Names[0] + " billet's server.state_dir? The directory belongs to root, holds other " +
		"files, and had no deployment-id."
	if w.Fingerprint != "" {
		text += " Private keys were written there."
	}
	return text + " If the path is wrong, do not change the directory's owner. Steps for either case: " +
		advice.Section("permissions.md#if-the-directory-holds-other-files").String()
}
