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
)

// howToForget works in every state of the Secret and under every deletion_policy.
var howToForget = "To stop managing the Secret, run this before you remove the resource block:" +
	paste.Block("terraform state rm ADDRESS")

// howToRecoverLost gives the remedies for a lost key that keys_wo can restore, the safest first.
func (a subject) howToRecoverLost() string {
	const wait = "A running antrea-controller restores the Secret: do not restart it, " +
		"wait a minute, and plan again. "
	if len(a.supplied) > 0 {
		return wait + "Otherwise give keys_wo a backup of this cluster that holds that key, and run:" +
			paste.Block("terraform plan")
	}
	return wait + "Otherwise decrypt your newest backup to " + backupFile + ", " +
		"set this for this instance only, and apply. A backup without that key is refused. " +
		"Afterwards, remove the line and the file:" + paste.Block(supplyBackup)
}

// ifControlled returns a sentence if a controller owns the Secret. found is the owner that the
// refusal saw.
func (a subject) ifControlled(found string) string {
	if owner := cmp.Or(found, a.controller); owner != "" {
		return fmt.Sprintf(" Its owner %q would undo a restore, so end that control first, "+
			"and keep the Secret.", owner)
	}
	return ""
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
// command could tell the right backup from a wrong backup.
func (a subject) howToRestore(uid ktypes.UID) string {
	if a.inUse == "" {
		return "To restore a backup, set primary_key_fingerprint of the billet_memberlist_secret " +
			"resource to the key that agents use. Its plan then prints the command.\n\n"
	}
	return "To restore the last known key, decrypt its backup to " + backupFile + ", " +
		a.restoreCommand(a.inUse, uid)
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
