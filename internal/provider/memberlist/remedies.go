package memberlist

import (
	"fmt"

	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// backupFile holds the plain data entry "keys", as the backup guide decrypts it.
const backupFile = "keys.backup"

var (
	// howToForget works in every state of the Secret and under every deletion_policy.
	howToForget = "To stop managing the Secret, run this before you remove the resource block:" +
		paste.Block("terraform state rm ADDRESS")
	// howToDestroy skips the normal plan with which a destroy begins. The provider cannot tell that
	// plan from any other plan.
	howToDestroy = "If this run was a destroy, use:" +
		paste.Block("terraform destroy -refresh=false")
)

func (a subject) kubectl(verb string) string {
	return paste.Command("kubectl", "-n", a.namespace) + " " + verb + " " + paste.Quote(a.name)
}

// get prints one field of the Secret, and nothing if the Secret does not exist.
func (a subject) get(field string) string {
	return a.kubectl("get secret") + " \\\n  --ignore-not-found -o jsonpath='{" + field + "}'"
}

// refuse ends a script's if statement. The script is pasted into an interactive shell, so it must
// not call exit.
func refuse(reason string) string {
	return "else echo " + paste.Quote(reason) + " >&2; false; fi"
}

// otherSecret is a script's refusal if kubectl points at a different cluster than the provider, or
// if the Secret has changed since the message was printed.
const otherSecret = "kubectl does not find what Terraform found. Check its context, and plan again."

// saveCommand copies the keys of the Secret with the UID, and then runs next, which is "" or begins
// with &&. An earlier backup stays untouched unless kubectl finds that Secret and its keys.
func (a subject) saveCommand(uid ktypes.UID, next string) string {
	return paste.Block(
		"if found=$("+a.get(".metadata.uid")+") &&",
		`  [ "$found" = `+paste.Quote(string(uid))+" ] &&",
		"  keys=$("+a.get(".data.keys")+`) && [ -n "$keys" ]`,
		`then (umask 077; echo "$keys" | base64 -d >`+backupFile+")"+next,
		refuse(otherSecret))
}

// howToRestore offers the only command that writes a backup. The command checks both ends. The
// backup must begin with the key, because an older backup would bring back a retired key. The
// command overwrites keys only in the Secret with the UID, because kubectl may point at a
// different cluster, and a restarted antrea-controller may have written a new key since.
func (a subject) howToRestore(fingerprint string, uid ktypes.UID) string {
	field, expected := ".data.keys", `[ -z "$found" ]`
	if uid != "" {
		field = ".metadata.uid"
		expected = fmt.Sprintf(`{ %s || [ "$found" = %s ]; }`, expected, paste.Quote(string(uid)))
	}
	return "decrypt its backup to " + backupFile + ", one key per line, point kubectl at this " +
		"cluster, and run:" + paste.Block(
		"want="+paste.Quote(fingerprint),
		"sum=$(grep -m1 -Eo '[^[:space:]]+' "+backupFile+" | base64 -d |",
		"  openssl dgst -sha256 -binary | base64)",
		`if [ "${sum%=}" != "${want#*:}" ]`,
		"then echo '"+backupFile+" does not begin with that key.' >&2; false",
		"elif found=$("+a.get(field)+") &&",
		"  "+expected,
		// A client-side apply would copy the keys to an annotation.
		"then "+a.kubectl("create secret generic")+` \`,
		"  --from-file=keys="+backupFile+" --dry-run=client -o json |",
		"  kubectl apply --server-side --force-conflicts -f -",
		refuse(otherSecret),
	) + "Then delete " + backupFile + " and apply."
}

// howToRestoreKnown restores the key that the state or the configuration names. Without such a key,
// no command could tell the right backup from a wrong backup.
func (a subject) howToRestoreKnown(uid ktypes.UID) string {
	if a.inUse == "" {
		return "To restore a backup, set primary_key_fingerprint of the billet_memberlist_secret " +
			"resource to the key that agents use. Its plan then prints the command."
	}
	return "To restore the last known key, " + a.inUse + ", " + a.howToRestore(a.inUse, uid)
}

// howToMakeMutable saves the keys first, because replace --force deletes before it creates.
func (a subject) howToMakeMutable(uid ktypes.UID) string {
	return a.saveCommand(uid, " &&\n  "+a.kubectl("patch secret")+` -p '{"immutable":false}' \`+
		"\n  --dry-run=client -o json | kubectl replace --force -f -")
}

// noAddressMeanwhile describes the effect of a missing key on agents that start before the key is
// restored.
const noAddressMeanwhile = "Until the key is back, an agent that starts claims no Egress or " +
	"ServiceExternalIP address."

// howToRecoverLost gives the remedies for a lost key that keep the key, the safest first.
func (a subject) howToRecoverLost(fingerprint string) string {
	return "A running antrea-controller restores the Secret: do not restart it, wait, then plan " +
		"again. Otherwise a backup restores the key.\n\nA plan records no key. If someone has rotated " +
		"since the last apply, agents use the newer key, so put that key's fingerprint in the line " +
		"want= below.\n\nTo restore the key, " + a.howToRestore(fingerprint, "")
}

// howToFindWriter changes nothing. Only the writer knows whether a key change was a rotation, an
// undo or an accident.
func (a subject) howToFindWriter() string {
	return "Find out who changed the key. Point kubectl at this cluster, and list the writers:" +
		paste.Block(a.kubectl("get secret")+` --show-managed-fields \`,
			`  -o jsonpath='{range .metadata.managedFields[*]}{.time} {.manager}{"\n"}{end}'`)
}

func (a subject) howToSurviveDeletion(uid ktypes.UID, primary string) string {
	if primary == "" {
		return "It holds no valid key. Plan again after the deletion."
	}
	return "If agents use the key, point kubectl at this cluster and save it now:" +
		a.saveCommand(uid, "") + "To restore it after the deletion, keep that file or " +
		a.howToRestore(primary, "")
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
	return removal + paste.Block("terraform apply -refresh=false") + howToDestroy
}

func (in instance) rebuildAdvice() string {
	switch {
	case in.mayChangeCluster():
		return "allow_new_cluster does not apply, because this is the same cluster."
	case in.plan.AllowNewCluster.ValueBool():
		return "allow_new_cluster has recorded no cluster identity yet: apply it before a rebuild."
	}
	return "Before future rebuilds, set allow_new_cluster and apply."
}
