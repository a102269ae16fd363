package memberlist

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

// facts is all that a refusal's situation and message depend on.
type facts struct {
	subject
	err   error
	found keys.Observation
	// primary is the key that was found. stateKey is the key that the state expected there.
	primary, stateKey, pin string
}

func factsOf(a subject, err error) facts {
	f := facts{subject: a, err: err}
	if observed := as[*keys.ObservedError](err); observed != nil {
		f.found = observed.Found
		if observed.Input != nil {
			f.input = *observed.Input
		}
	}
	if old := f.found; old.Name != "" && (old.Namespace != f.namespace || old.Name != f.name) {
		f.subject = subject{namespace: old.Namespace, name: old.Name} // a replacement's old Secret
	}
	prior := f.input.Prior
	f.primary, f.stateKey, f.pin = f.found.Primary(), prior.Accepted, f.input.Settings.Pinned
	if f.primary == "" {
		f.stateKey = prior.InUse()
	}
	if errors.Is(err, keys.ErrInvalidSecret) && f.pin == f.history.Accepted {
		f.pin = "" // a refresh receives the state in place of the configuration
	}
	// The accepted key identifies a Secret that was restored under a new UID.
	if f.found.UID != "" && f.place != otherSecret &&
		(f.found.UID == prior.AcceptedUID || f.primary != "" && f.primary == prior.Accepted) {
		f.place = confirmed
	}
	return f
}

func (f facts) pinDiffers() bool { return f.pin != "" && f.pin != f.stateKey }

// pinIsNewer reports whether a pin that differs from the state is the later record. The pin is the
// later record unless the state has seen the pinned key retired, or that key awaits its promotion.
// A backup that has demoted the state's key overrules the state.
func (f facts) pinIsNewer() bool {
	known := []string{f.input.Prior.Previous, f.input.Prior.Accepted, f.input.Settings.Promote}
	return !slices.Contains(known, f.pin) || slices.Index(f.supplied, f.stateKey) > 0
}

// place compares the cluster and the Secret that a run names with those of the last apply.
type place int

const (
	unconfirmed place = iota // an equal address confirms nothing, because tunnels share addresses
	confirmed
	otherCluster
	otherSecret
)

// place also returns the API server of the last apply, if this run reaches a different server.
func (in instance) place() (_ place, lastServer string) {
	server, allowed := splitAddress(in.address)
	lastServer, lastAllowed := splitAddress(cmp.Or(in.private.IDs...))
	if server == "" || server == lastServer {
		lastServer = ""
	}
	uid, lastUID := cmp.Or(in.clusterUID, allowed), cmp.Or(in.private.ClusterUID, lastAllowed)
	switch {
	case in.stateSecret != "":
		return otherSecret, lastServer
	case uid != "" && uid == lastUID:
		return confirmed, lastServer
	case uid != "" && lastUID != "", lastServer != "":
		return otherCluster, lastServer
	}
	return unconfirmed, ""
}

// splitAddress reads a kube.Cluster.Address, or a claim's ID that begins with such an address.
// clusterUID is set if allowed_cluster_uids allowed only that cluster.
func splitAddress(id string) (server, clusterUID string) {
	address, _, _ := strings.Cut(id, " Secret ")
	if server, _, _ = strings.Cut(address, " "); !strings.Contains(server, "://") {
		return "", ""
	}
	if _, allowed, _ := strings.Cut(address, " to "); !strings.Contains(allowed, " ") {
		clusterUID = allowed
	}
	return server, clusterUID
}

// refuse adds where the run looked to the facts. It reports the message at the argument, or at the
// whole resource if the argument is "".
func (f facts) refuse(summary, argument string, m advice.Message) diag.Diagnostic {
	m.Facts = append([]advice.Fact{
		row("Cluster", f.target), row("Last apply", f.lastServer), row("State's Secret", f.stateSecret),
		row("Owner", f.found.Controller), row("Other entries", otherEntries(f.found)),
	}, m.Facts...)
	if argument == "" {
		return report.Refusal(summary, m)
	}
	return errorAt(argument, summary, "%s", m)
}

// keyRows compares the keys, and has every value that restore-key.sh needs.
func (f facts) keyRows(more ...advice.Fact) []advice.Fact {
	switch {
	case errors.Is(f.err, keys.ErrInvalidSecret):
		more = append(more,
			row("Problem", strings.TrimPrefix(f.err.Error(), keys.ErrInvalidSecret.Error()+": ")))
	case is[*keys.GoneError](f.err):
		more = append(more, row(consentAttribute, whyIneffective(f.allow, f.stateKey)),
			row("allow_new_cluster", f.whyNotRebuilt))
	}
	return append([]advice.Fact{row("UID", string(f.found.UID)),
		row("Live keys", strings.Join(f.found.Fingerprints, ", ")), row("State's key", f.stateKey),
		row("Pin", f.pin), row("keys_wo", strings.Join(f.supplied, ", "))}, more...)
}

func whyIneffective(consent lifecycle.ConsentArgument, key string) string {
	switch {
	case consent.Fingerprint == "", consent.Allows(key):
		return ""
	case consent.Names(key):
		return "is already spent"
	}
	return "names a different key"
}

func (f facts) deleteRows() []advice.Fact {
	refused, writer := as[*keys.NotAcceptedError](f.err), ""
	if refused.By != "" {
		writer = refused.By + " at " + timestamp(refused.At)
	}
	return []advice.Fact{row("Live key", f.primary), row("State's key", refused.Accepted),
		row("Written by", writer)}
}

func row(label, value string) advice.Fact { return advice.Fact{Label: label, Value: value} }

// otherEntries names the entries that may hold the keys under the wrong name, or returns "".
func otherEntries(found keys.Observation) string {
	if len(found.OtherEntries) == 0 {
		return ""
	}
	return strings.Join(found.OtherEntries, ", ") + ` (Antrea reads only the entry "keys")`
}

// restoreCommand has no shell syntax, so that every shell can run it. The script overwrites only
// the Secret with the given UID.
func (f facts) restoreCommand(fingerprint string) string {
	words := []string{"bash", "restore-key.sh", backupFile, f.where(), fingerprint}
	if f.found.UID != "" {
		words = append(words, string(f.found.UID))
	}
	return paste.Command(words...)
}

func (f facts) writersCommand() string {
	return paste.Command("kubectl", "-n", f.namespace, "get", "secret", f.name) +
		" --show-managed-fields" +
		` -o jsonpath='{range .metadata.managedFields[*]}{.time} {.manager}{"\n"}{end}'`
}

func pinLine(fingerprint string) string { return `primary_key_fingerprint = "` + fingerprint + `"` }
