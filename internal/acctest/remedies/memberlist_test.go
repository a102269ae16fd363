package remedies_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// gossipCase is one slip or one kind of damage in production.
type gossipCase struct {
	name string
	// layouts defaults to twoNamespaces, and guards defaults to pinned.
	layouts []gossipLayout
	guards  []gossipGuards
	arrange func(w *gossipWorld)
	// destroys is true if the run is a destroy.
	destroys bool
	// summary is the summary of the error under a pin, and defaults to pinMismatch.
	summary string
	// shows and hides are values, arguments or commands that the first diagnostic has and lacks.
	shows, hides string
	// follow takes the option whose condition is true, or else the steps of the linked section.
	follow gossipStep
	// ends is the primary key afterwards, and defaults to productionKey.
	ends string
}

const (
	pinMismatch   = "Primary key does not match primary_key_fingerprint"
	secretMissing = "Memberlist Secret is missing"
	secretEmptied = "Memberlist Secret has lost its key"
	invalidKeys   = "Secret has invalid keys"
	onlyWarns     = "no error"

	// generatedKey stands for a key that no system has held.
	generatedKey = "generated"
	// noKey means that Terraform no longer manages the Secret.
	noKey = "none"
)

var (
	inClusters, inNames = []gossipLayout{twoClusters}, []gossipLayout{twoNames}
	anyPin              = []gossipGuards{unguarded, pinned}
	everyGuard          = []gossipGuards{unguarded, pinned, pinnedWithClusterUID}
	retiredPin, newPin  = harness.Fingerprint(retiredKey), harness.Fingerprint(newKey)
)

var gossipCases = []gossipCase{
	// An input is wrong, and production is healthy.
	{name: "staging's pin", layouts: inClusters, follow: corrects("pin"),
		arrange: func(w *gossipWorld) { w.in.pin = w.staging.pin }},
	{name: "destroy with staging's pin", layouts: inClusters, destroys: true, hides: "-refresh=false", follow: corrects("pin"),
		arrange: func(w *gossipWorld) { w.in.pin = w.staging.pin }},
	{name: "pin of the secondary key", follow: corrects("pin"),
		arrange: func(w *gossipWorld) { w.in.pin = retiredPin }},
	{name: "staging's pin and generation", layouts: inClusters, follow: corrects("variables"),
		arrange: func(w *gossipWorld) { w.in.pin, w.in.generation = w.staging.pin, w.staging.generation }},
	{name: "variables from before a rotation", layouts: inNames, hides: "promote_key", follow: corrects("variables"),
		arrange: func(w *gossipWorld) { w.in.pin, w.in.generation = retiredPin, 0 }},
	{name: "staging's namespace", guards: anyPin, follow: corrects("variables"),
		arrange: func(w *gossipWorld) { w.in.namespace = w.staging.namespace }},
	{name: "staging's name", layouts: inNames, guards: anyPin, follow: corrects("variables"),
		arrange: func(w *gossipWorld) { w.in.name = w.staging.name }},
	{name: "mistyped namespace", guards: anyPin, follow: corrects("variables"),
		arrange: func(w *gossipWorld) { w.in.namespace += "x" }},
	{name: "mistyped name", layouts: inNames, guards: anyPin, follow: corrects("variables"),
		arrange: func(w *gossipWorld) { w.in.name += "x" }},
	{name: "name of another program's Secret", layouts: inNames, guards: anyPin, summary: invalidKeys, follow: corrects("the name"),
		arrange: func(w *gossipWorld) { w.in.name = foreignSecret }},
	{name: "staging's variables", layouts: everyLayout, guards: everyGuard, summary: onlyWarns, follow: corrects("variables"),
		arrange: func(w *gossipWorld) {
			in := w.staging
			in.state, in.guards = w.in.state, w.in.guards
			w.in = in
		}},
	{name: "staging's state", layouts: everyLayout, guards: everyGuard, summary: onlyWarns, follow: corrects("workspace"),
		arrange: func(w *gossipWorld) { w.in.state = w.staging.state }},
	{name: "staging's context", layouts: inClusters, guards: everyGuard, hides: "primary_key_fingerprint =", follow: corrects("the context"),
		arrange: func(w *gossipWorld) { w.in.cluster = otherCluster }},
	{name: "staging's context and pin", layouts: inClusters, summary: onlyWarns, follow: corrects("the context"),
		arrange: func(w *gossipWorld) { w.in.cluster, w.in.pin = otherCluster, w.staging.pin }},
	{name: "staging's context during a rotation", layouts: inClusters, guards: everyGuard, follow: corrects("the context"),
		arrange: func(w *gossipWorld) { w.in.cluster, w.in.generation = otherCluster, 2 }},
	{name: "context of a garbled staging", layouts: inClusters, summary: invalidKeys, hides: "restore-key.sh", follow: corrects("the context"),
		arrange: func(w *gossipWorld) { w.in.cluster = otherCluster; w.garble() }},
	{name: "context of a cluster without the Secret", guards: everyGuard, summary: secretMissing, hides: "-refresh=false",
		follow: corrects("the context"), arrange: func(w *gossipWorld) { w.in.cluster = otherCluster }},
	{name: "staging's generation", layouts: inNames, follow: corrects("variables"),
		arrange: func(w *gossipWorld) { w.in.generation = w.staging.generation }},
	{name: "staging's backup during a rotation", layouts: inNames, guards: anyPin, shows: harness.Fingerprint(stagingKey),
		follow: corrects("keys_wo"), arrange: func(w *gossipWorld) { w.supply(stagingKey); w.in.generation++ }},
	{name: "outdated state", guards: anyPin, summary: onlyWarns, follow: corrects("state"),
		arrange: func(w *gossipWorld) { w.in.state = w.in.outdatedState }},
	{name: "checkout from before a rotation", follow: corrects("pin"),
		arrange: func(w *gossipWorld) { w.in.state, w.in.pin, w.in.generation = w.in.outdatedState, retiredPin, 0 }},
	{name: "empty workspace and staging's context", layouts: inClusters, guards: everyGuard[1:], follow: corrects("the context"),
		arrange: func(w *gossipWorld) { w.in.state, w.in.cluster = "", otherCluster }},
	{name: "empty workspace and mistyped name", layouts: inNames, guards: anyPin, follow: corrects("the name"),
		arrange: func(w *gossipWorld) { w.in.state, w.in.name = "", w.in.name+"x" }},
	{name: "empty workspace and another program's Secret", layouts: inNames, guards: anyPin, summary: invalidKeys,
		follow: corrects("the name"), arrange: func(w *gossipWorld) { w.in.state, w.in.name = "", foreignSecret }},
	{name: "take-over in the wrong namespace", shows: "--all-namespaces", follow: corrects("the namespace"),
		arrange: func(w *gossipWorld) { w.in.state, w.in.namespace = "", w.in.namespace+"x" }},

	// The key is lost.
	{name: "deleted", guards: anyPin, summary: secretMissing, follow: pastes("keys_wo"),
		arrange: (*gossipWorld).remove},
	{name: "deleted in the recorded cluster", summary: secretMissing, hides: "the context", follow: pastes("keys_wo"),
		arrange: func(w *gossipWorld) { w.in.settings = "allow_new_cluster = true\n"; w.apply(); w.remove() }},
	{name: "deleted in the only allowed cluster", summary: secretMissing, hides: "the context", follow: pastes("keys_wo"),
		arrange: func(w *gossipWorld) { w.in.guards, w.in.state = pinnedWithClusterUID, ""; w.apply(); w.remove() }},
	{name: "deleted with the state", follow: pastes("keys_wo"),
		arrange: func(w *gossipWorld) { w.in.state = ""; w.remove() }},
	{name: "restored under the file's name", summary: secretEmptied, shows: "gossip.key", follow: pastes("keys_wo"),
		arrange: (*gossipWorld).restoreWithKubectl},
	{name: "created under the file's name", guards: anyPin, shows: "gossip.key", follow: withBackup(pastes()),
		arrange: func(w *gossipWorld) { w.in.state = ""; w.restoreWithKubectl() }},
	{name: "deleted after a colleague moved the pin", summary: secretMissing, ends: newKey,
		follow: withBackup(pastes("allow_replacing_key")), arrange: func(w *gossipWorld) { w.in.pin = newPin; w.remove() }},
	{name: "deleted under an outdated pin", summary: secretMissing, ends: newKey, follow: withBackup(pastes("primary_key_fingerprint")),
		arrange: func(w *gossipWorld) { w.put(newKey); w.apply("-refresh-only"); w.remove() }},
	{name: "rebuilt cluster", summary: secretMissing, ends: generatedKey, follow: withoutPin(pastes("allow_replacing_key")),
		arrange: (*gossipWorld).remove},
	{name: "rebuilt cluster and a backup from before the rotation", summary: secretMissing, ends: generatedKey,
		follow:  withoutBackup(withoutPin(pastes("allow_replacing_key"))),
		arrange: func(w *gossipWorld) { w.remove(); w.supply(retiredKey) }},
	{name: "new cluster with a copied pin", ends: generatedKey, follow: withoutPin(pastes("kubectl")),
		arrange: func(w *gossipWorld) { w.in.state, w.in.pin = "", w.staging.pin; w.remove() }},

	// The Secret holds a different key.
	{name: "rotated by a colleague", layouts: inClusters, ends: newKey, follow: pastes("kubectl", "primary_key_fingerprint"),
		arrange: func(w *gossipWorld) { w.put(newKey) }},
	{name: "replaced by antrea-controller during a restore", layouts: inClusters, ends: newKey, follow: pastes("primary_key_fingerprint"),
		arrange: func(w *gossipWorld) { w.remove(); w.put(newKey); w.supply(productionKey) }},
	{name: "restored with etcd", layouts: inClusters, follow: runsSectionScript,
		arrange: func(w *gossipWorld) { w.put(retiredKey) }},
	{name: "undone by a colleague", layouts: inClusters, ends: retiredKey, follow: pastes("primary_key_fingerprint"),
		arrange: func(w *gossipWorld) { w.put(retiredKey) }},
	{name: "overwritten", layouts: inClusters, hides: "restore-key.sh", follow: runsSectionScript,
		arrange: func(w *gossipWorld) { w.put(newKey) }},
	{name: "overwritten without a state", layouts: inClusters, follow: runsSectionScript,
		arrange: func(w *gossipWorld) { w.put(newKey); w.in.state = "" }},
	{name: "overwritten, accepted and then pinned", layouts: inClusters, follow: runsSectionScript,
		arrange: func(w *gossipWorld) { w.put(newKey); w.in.guards = unguarded; w.apply(); w.in.guards = pinned }},
	{name: "recreated with a different key", layouts: inClusters, follow: runsSectionScript,
		arrange: func(w *gossipWorld) { w.remove(); w.put(newKey) }},
	{name: "recreated with the key in second place", layouts: inClusters, follow: pastes("promote_key"),
		arrange: func(w *gossipWorld) { w.remove(); w.put(newKey + productionKey) }},
	{name: "undo by the pin", layouts: inClusters, ends: retiredKey, follow: pastes("promote_key"),
		arrange: func(w *gossipWorld) { w.in.pin = retiredPin }},
	{name: "undo by a revert", layouts: inClusters, ends: retiredKey, follow: undoesBySection,
		arrange: func(w *gossipWorld) { w.in.pin, w.in.generation = retiredPin, 0 }},

	// The keys are invalid.
	{name: "garbled", layouts: inNames, summary: invalidKeys, follow: pastes("restore-key.sh"),
		arrange: (*gossipWorld).garble},
	{name: "garbled after a colleague moved the pin", layouts: inNames, summary: invalidKeys, ends: newKey, follow: runsSectionScript,
		arrange: func(w *gossipWorld) { w.in.pin = newPin; w.garble() }},
	{name: "garbled before a destroy", layouts: inNames, destroys: true, summary: invalidKeys, ends: noKey, follow: forgetsBySection,
		arrange: (*gossipWorld).garble},

	// The resource moves on purpose.
	{name: "move to an empty place", layouts: inNames, follow: pastes("keys_wo"),
		arrange: func(w *gossipWorld) { w.in.name = "empty" }},
	{name: "move onto a different key", layouts: inNames, follow: runsSectionScript,
		arrange: func(w *gossipWorld) { w.in.name = "occupied"; w.put(newKey) }},
	{name: "move onto a garbled key", layouts: inNames, summary: invalidKeys, follow: runsSectionScript,
		arrange: func(w *gossipWorld) { w.in.name = "garbled"; w.garble() }},
	{name: "move to a cluster with a different key", layouts: inNames, follow: runsSectionScript,
		arrange: func(w *gossipWorld) { w.in.cluster = otherCluster; w.put(newKey) }},
}

func testGossipCases(t *testing.T) {
	t.Parallel()
	programs.Require(t, "bash", "kubectl", "openssl")
	second := acctest.OwnCluster(t)
	clusters := [...]*acctest.Cluster{homeCluster: acctest.SharedCluster(t), otherCluster: second}
	for _, layout := range everyLayout {
		t.Run(string(layout), func(t *testing.T) {
			t.Parallel()
			w := newGossipWorld(t, clusters, layout)
			for _, c := range gossipCases {
				if !slices.Contains(c.layouts, layout) && (c.layouts != nil || layout != twoNamespaces) {
					continue
				}
				if c.guards == nil {
					c.guards = []gossipGuards{pinned}
				}
				for _, guards := range c.guards {
					t.Run(fmt.Sprintf("%s/%s", c.name, guards), func(t *testing.T) { w.try(t, c, guards) })
				}
			}
			if layout == twoClusters {
				t.Run("readers", w.tryReaders)
			}
		})
	}
}

func (w *gossipWorld) try(t *testing.T, c gossipCase, guards gossipGuards) {
	w.T = t
	w.heal()
	w.in = w.production
	w.in.guards = guards
	ends := cmp.Or(c.ends, productionKey)
	w.Write(backupName, keyLines(ends))
	c.arrange(w)
	staging := w.at(w.staging).SecretNamed(w.staging.name)

	w.configure()
	found := w.diagnostics("plan", fmt.Sprintf("-destroy=%t", c.destroys))
	if len(found) == 0 {
		t.Fatal("the plan has no diagnostic")
	}
	message, summary := found[0], onlyWarns
	if message.Severity == "error" {
		summary = message.Summary
	}
	if want := cmp.Or(c.summary, pinMismatch); guards == pinned && summary != want {
		t.Fatalf("got %+v, want %q", message, want)
	}
	harness.Wants(t, message.Detail, c.shows)
	if c.hides != "" {
		harness.WantsNot(t, message.Detail, c.hides)
	}
	w.wantBothSecretsNamed(w.in, found)
	c.follow(w, message.Detail)

	if w.at(w.staging).SecretNamed(w.staging.name).ResourceVersion != staging.ResourceVersion {
		t.Error("staging's Secret was written")
	}
	w.configure()
	w.Plan(harness.Empty, fmt.Sprintf("-destroy=%t", c.ends == noKey))
	if c.ends != noKey {
		w.wantPrimary(ends)
	}
}

func (w *gossipWorld) wantPrimary(want string) {
	live, err := keys.ParseKeys(w.at(w.in).SecretNamed(w.in.name).Data["keys"])
	w.must(err)
	got := generatedKey
	for _, letter := range []string{productionKey, stagingKey, retiredKey, newKey} {
		if harness.Fingerprint(letter) == keys.Fingerprint(live[0]) {
			got = letter
		}
	}
	if got != want {
		w.T.Errorf("the primary key is %q, want %q", got, want)
	}
}

// wantBothSecretsNamed checks the plan of a replacement that changes the Secret.
func (w *gossipWorld) wantBothSecretsNamed(in gossipInputs, found []acctest.Diagnostic) {
	old := w.production
	if in.state == w.staging.state {
		old = w.staging
	}
	if in.state == "" || in.secret() == old.secret() {
		return
	}
	warnings := slices.DeleteFunc(slices.Clone(found), func(d acctest.Diagnostic) bool { return d.Severity != "warning" })
	if len(warnings) != 1 {
		w.T.Fatalf("the replacement has %d warnings, want 1: %+v", len(warnings), warnings)
	}
	newKey := ""
	for _, system := range []gossipInputs{w.production, w.staging} {
		if system.secret() == in.secret() {
			newKey = system.pin
		}
	}
	harness.Wants(w.T, warnings[0].Detail, old.secret(), old.pin, in.secret(), newKey, "workspace", "deletes the old Secret")
	if found[0].Severity == "error" {
		harness.Wants(w.T, found[0].Detail, in.secret(), old.secret())
		harness.Wants(w.T, warnings[0].Detail, "refused")
	}
}

// The data source and the ephemeral resource write nothing, so they only have to name the input.
func (w *gossipWorld) tryReaders(t *testing.T) {
	w.T = t
	for _, block := range []string{`data "billet_memberlist_secret"`, `ephemeral "billet_memberlist_keys"`} {
		in := w.production
		w.useState("")
		w.Configure(w.provider(in) + fmt.Sprintf("%s \"test\" {\n  namespace = %q\n  name = %q\n  wait_for = \"1ms\"\n}\n",
			block, in.namespace, keys.DefaultName+"x"))
		harness.Wants(t, w.diagnostics("plan")[0].Detail, "context", "namespace", "the name")
	}
}
