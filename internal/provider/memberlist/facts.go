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

// refusalFacts holds everything from which a refusal's situation and message are derived.
type refusalFacts struct {
	messageContext
	err      error
	observed keys.Observation
	// livePrimaryKey is the key that was found. keyInState is the key that the state expected there.
	livePrimaryKey, keyInState, pinnedKey string
}

func collectRefusalFacts(msgCtx messageContext, err error) refusalFacts {
	f := refusalFacts{messageContext: msgCtx, err: err}
	if observed := errorAs[*keys.ObservedError](err); observed != nil {
		f.observed = observed.Found
		if observed.Input != nil {
			f.decisionInput = *observed.Input
		}
	}
	if old := f.observed; old.Name != "" && (old.Namespace != f.namespace || old.Name != f.name) {
		// The error is about the old Secret of a replacement.
		f.messageContext = messageContext{namespace: old.Namespace, name: old.Name}
	}
	prior := f.decisionInput.Prior
	f.livePrimaryKey = f.observed.Primary()
	f.keyInState = prior.Accepted
	f.pinnedKey = f.decisionInput.Settings.Pinned
	if f.livePrimaryKey == "" {
		f.keyInState = prior.InUse()
	}
	if errors.Is(err, keys.ErrInvalidSecret) && f.pinnedKey == f.history.Accepted {
		f.pinnedKey = "" // a refresh receives the state in place of the configuration
	}
	// The accepted key identifies a Secret that was restored under a new UID.
	if f.observed.UID != "" && f.locationMatch != locationOtherSecret &&
		(f.observed.UID == prior.AcceptedUID ||
			f.livePrimaryKey != "" && f.livePrimaryKey == prior.Accepted) {
		f.locationMatch = locationSame
	}
	return f
}

func (f refusalFacts) pinDiffersFromState() bool {
	return f.pinnedKey != "" && f.pinnedKey != f.keyInState
}

// pinIsNewerThanState reports whether a pin that differs from the state is the later record. The
// pin is the later record unless the state has seen the pinned key retired, or that key awaits its
// promotion. A backup that has demoted the state's key overrules the state.
func (f refusalFacts) pinIsNewerThanState() bool {
	known := []string{f.decisionInput.Prior.Previous, f.decisionInput.Prior.Accepted,
		f.decisionInput.Settings.Promote}
	return !slices.Contains(known, f.pinnedKey) || slices.Index(f.suppliedKeys, f.keyInState) > 0
}

// locationMatch compares the cluster and the Secret that a run names with those of the last apply.
type locationMatch int

const (
	// An equal address confirms nothing, because tunnels share addresses.
	locationUnconfirmed locationMatch = iota
	locationSame
	locationOtherCluster
	locationOtherSecret
)

// compareLocationWithLastApply says whether this run reaches the cluster and the Secret of the last
// apply. lastServer is the API server of the last apply, if this run reaches a different server.
func (inst instance) compareLocationWithLastApply() (_ locationMatch, lastServer string) {
	server, allowed := splitClusterAddress(inst.clusterAddress)
	lastServer, lastAllowed := splitClusterAddress(cmp.Or(inst.private.AppliedSecretIDs...))
	if server == "" || server == lastServer {
		lastServer = ""
	}
	uid, lastUID := cmp.Or(inst.clusterUID, allowed), cmp.Or(inst.private.ClusterUID, lastAllowed)
	switch {
	case inst.replacedSecretName != "":
		return locationOtherSecret, lastServer
	case uid != "" && uid == lastUID:
		return locationSame, lastServer
	case uid != "" && lastUID != "", lastServer != "":
		return locationOtherCluster, lastServer
	}
	return locationUnconfirmed, ""
}

// splitClusterAddress reads a kube.Cluster.Address, or a claim's ID that begins with such an
// address. clusterUID is set if allowed_cluster_uids allowed only that cluster.
func splitClusterAddress(id string) (server, clusterUID string) {
	address, _, _ := strings.Cut(id, " Secret ")
	if server, _, _ = strings.Cut(address, " "); !strings.Contains(server, "://") {
		return "", ""
	}
	if _, allowed, _ := strings.Cut(address, " to "); !strings.Contains(allowed, " ") {
		clusterUID = allowed
	}
	return server, clusterUID
}

// diagnostic adds the rows that name the cluster and the Secret to the message, and reports the
// message at the argument, or at the whole resource if the argument is "".
func (f refusalFacts) diagnostic(summary, argument string, m advice.Message) diag.Diagnostic {
	m.Facts = append([]advice.Fact{
		factRow("Cluster", f.clusterDescription), factRow("Last apply", f.lastAppliedServer),
		factRow("State's Secret", f.replacedSecretName),
		factRow("Owner", f.observed.Controller),
		factRow("Other entries", describeOtherDataEntries(f.observed)),
	}, m.Facts...)
	if argument == "" {
		return report.Refusal(summary, m)
	}
	return errorDiagnosticAt(argument, summary, "%s", m)
}

// fingerprintRows compares the keys, and has every value that restore-key.sh needs.
func (f refusalFacts) fingerprintRows(more ...advice.Fact) []advice.Fact {
	switch {
	case errors.Is(f.err, keys.ErrInvalidSecret):
		more = append(more,
			factRow("Problem", strings.TrimPrefix(f.err.Error(), keys.ErrInvalidSecret.Error()+": ")))
	case hasErrorType[*keys.GoneError](f.err):
		more = append(more,
			factRow(allowReplacingAttribute, whyConsentHasNoEffect(f.allowReplacingKey, f.keyInState)),
			factRow("allow_new_cluster", f.whyNewClusterNotAllowed))
	}
	return append([]advice.Fact{factRow("UID", string(f.observed.UID)),
		factRow("Live keys", strings.Join(f.observed.Fingerprints, ", ")),
		factRow("State's key", f.keyInState),
		factRow("Pin", f.pinnedKey), factRow("keys_wo", strings.Join(f.suppliedKeys, ", "))}, more...)
}

func whyConsentHasNoEffect(consent lifecycle.ConsentArgument, key string) string {
	switch {
	case consent.Fingerprint == "", consent.Allows(key):
		return ""
	case consent.Names(key):
		return "is already spent"
	}
	return "names a different key"
}

func (f refusalFacts) refusedDeleteRows() []advice.Fact {
	refused, writer := errorAs[*keys.NotAcceptedError](f.err), ""
	if refused.By != "" {
		writer = refused.By + " at " + formatTimestamp(refused.At)
	}
	return []advice.Fact{factRow("Live key", f.livePrimaryKey),
		factRow("State's key", refused.Accepted), factRow("Written by", writer)}
}

func factRow(label, value string) advice.Fact { return advice.Fact{Label: label, Value: value} }

// describeOtherDataEntries names the entries that may hold the keys under the wrong name, or
// returns "".
func describeOtherDataEntries(found keys.Observation) string {
	if len(found.OtherEntries) == 0 {
		return ""
	}
	return strings.Join(found.OtherEntries, ", ") + ` (Antrea reads only the entry "keys")`
}

// restoreCommand has no shell syntax, so that every shell can run it. The script overwrites only
// the Secret with the given UID.
func (f refusalFacts) restoreCommand(fingerprint string) string {
	words := []string{"bash", "restore-key.sh", exampleBackupFileName, f.namespacedName(), fingerprint}
	if f.observed.UID != "" {
		words = append(words, string(f.observed.UID))
	}
	return paste.Command(words...)
}

func (f refusalFacts) listFieldManagersCommand() string {
	return paste.Command("kubectl", "-n", f.namespace, "get", "secret", f.name) +
		" --show-managed-fields" +
		` -o jsonpath='{range .metadata.managedFields[*]}{.time} {.manager}{"\n"}{end}'`
}

func pinHCL(fingerprint string) string { return `primary_key_fingerprint = "` + fingerprint + `"` }
