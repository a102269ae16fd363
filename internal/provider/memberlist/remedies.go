package memberlist

import (
	"cmp"
	"fmt"

	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// backupFile holds the plain data entry "keys", as the backup guide decrypts it.
const backupFile = "keys.backup"

const (
	supplyBackup    = `keys_wo = [file("` + backupFile + `")]`
	seeRestoreGuide = `see "Restore the gossip key" in the provider's guide "Back up and restore".`
	restoreDetails  = "For the script and the other cases, " + seeRestoreGuide
	seeOwnerGuide   = `see "If a controller owns the Secret" in the provider's guide ` +
		`"Back up and restore".`
	// Terraform hides an ignored argument from the provider, so no message can tell that it is set.
	ifSettingsIgnored = "ignore_changes, including all, hides these settings."
)

// howToForget works in every state of the Secret and under every deletion_policy.
var howToForget = "To stop managing the Secret, run this before you remove the resource block:" +
	paste.Block("terraform state rm ADDRESS")

// howToRecoverLost gives the remedies for a lost key that keys_wo can restore, the safest first.
func (a subject) howToRecoverLost() string {
	const wait = "A running antrea-controller restores the Secret: do not restart it, " +
		"wait a minute, and plan again. "
	owner := a.howToEndControl()
	if len(a.supplied) > 0 {
		return wait + "Otherwise give keys_wo a backup of this cluster that holds that key, and run:" +
			paste.Block("terraform plan") + owner
	}
	return wait + "Otherwise decrypt your newest backup to " + backupFile + ", " +
		"set this for this instance only, and apply. A backup without that key is refused. " +
		"Afterwards, remove the line and the file:" + paste.Block(supplyBackup) + owner
}

// ownedBy returns the subject with the controller that a refusal saw, if the refusal saw any.
func (a subject) ownedBy(controller string) subject {
	a.controller = cmp.Or(controller, a.controller)
	return a
}

// ifControlled returns a sentence if a controller owns the Secret, and so may have changed the key.
func (a subject) ifControlled() string {
	if a.controller == "" {
		return ""
	}
	return fmt.Sprintf(" Its owner is %q.", a.controller)
}

// howToEndControl is a paragraph that follows a restore, if a controller owns the Secret. It never
// stands alone, because a plain deletion of the owner also deletes a healthy Secret.
func (a subject) howToEndControl() string {
	if a.controller == "" {
		return ""
	}
	return fmt.Sprintf("The owner %q would undo a restore. Only for that restore, first delete the "+
		"owner with kubectl delete --cascade=orphan.\n\n", a.controller)
}

// restoreCommand runs the script for the cases that keys_wo does not cover. uid is the Secret whose
// keys the script may overwrite, or "" for none. The command is one line without shell syntax, so
// that every shell can run it.
func (a subject) restoreCommand(fingerprint string, uid ktypes.UID) string {
	return "point kubectl at this cluster, and run the script from examples/restore-key:" +
		a.restoreBlock(fingerprint, uid)
}

func (a subject) restoreBlock(fingerprint string, uid ktypes.UID) string {
	words := []string{"bash", "restore-key.sh", backupFile, a.where(), fingerprint}
	if uid != "" {
		words = append(words, string(uid))
	}
	return paste.Block(paste.Command(words...))
}

// howToRestore restores the key that the state or the configuration names. Without such a key, no
// command could tell the right backup from a wrong backup. condition begins the sentence.
func (a subject) howToRestore(condition string, uid ktypes.UID) string {
	if a.inUse == "" {
		return condition + ", set primary_key_fingerprint of the billet_memberlist_secret resource " +
			"to the key that agents use. Its plan then prints the command that restores a backup.\n\n"
	}
	return condition + ", decrypt a backup of the last known key to " + backupFile + ", " +
		a.restoreCommand(a.inUse, uid) + a.howToEndControl()
}

// howToFindWriter changes nothing. Only the writer knows whether a key change was a rotation, an
// undo or an accident.
func (a subject) howToFindWriter() string {
	return "Point kubectl at this cluster, and find out who changed the key:" +
		paste.Block(paste.Command("kubectl", "-n", a.namespace, "get", "secret", a.name)+
			" --show-managed-fields"+
			` -o jsonpath='{range .metadata.managedFields[*]}{.time} {.manager}{"\n"}{end}'`)
}

func (a subject) howToSurviveDeletion(uid ktypes.UID, primary string) string {
	if primary == "" {
		return "It holds no valid key. Plan again after the deletion."
	}
	return "If agents use the key, save it now: " + a.restoreCommand(primary, uid) +
		"The script saves the keys to " + backupFile + ". Once the Secret is gone, the same command " +
		"restores them.\n\n" + restoreDetails
}

// howToStage offers the arguments with which a rotation leaves the primary key in place.
func (a subject) howToStage(primary string) string {
	return paste.Block("keep_previous_key = true", a.promote.Assignment(primary))
}

func howToTearDown(state model) string {
	const removal = "If the cluster is gone for good, remove the resource from the " +
		"configuration and run:"
	if deletes(state) {
		return removal + paste.Block("terraform state rm ADDRESS")
	}
	return removal + paste.Block("terraform apply -refresh=false") +
		"If this run was a destroy, use:" + paste.Block("terraform destroy -refresh=false")
}

// whyNotRebuilt explains, after a space, why a configured allow_new_cluster does not cover a
// missing key.
func (in instance) whyNotRebuilt() string {
	switch {
	case in.mayChangeCluster():
		return " allow_new_cluster does not apply, because this is the same cluster."
	case in.plan.AllowNewCluster.ValueBool():
		return " allow_new_cluster has recorded no cluster identity yet: apply it before a rebuild."
	}
	return ""
}
