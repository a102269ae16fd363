package slips_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// gossipSlip gives production one wrong input.
type gossipSlip struct {
	name string
	make func(in *gossipInputs, staging gossipInputs)
	// input is what the message must tell the user to check.
	input string
	// damage is set if the facts cannot tell the slip from damage or from an intended change. The
	// message must then name the damage too, after the input.
	damage string
	// layouts are the layouts in which the slip is tried.
	layouts []gossipLayout
	// needsPin is true if nothing contradicts the slip unless the key is pinned.
	needsPin bool
}

var gossipSlips = []gossipSlip{
	{name: "staging's pin", input: "the pin is what changed", layouts: []gossipLayout{twoClusters}, needsPin: true,
		make: func(in *gossipInputs, staging gossipInputs) { in.pin = staging.pin }},
	{name: "pin of the secondary key", input: "the pin is what changed", layouts: []gossipLayout{twoNamespaces}, needsPin: true,
		make: func(in *gossipInputs, _ gossipInputs) { in.pin = harness.Fingerprint(retiredKey) }},
	{name: "staging's pin and generation", input: "the pin is what changed", layouts: []gossipLayout{twoClusters}, needsPin: true,
		make: func(in *gossipInputs, staging gossipInputs) { in.pin, in.generation = staging.pin, staging.generation }},
	{name: "variables from before a rotation", input: "the pin is what changed", layouts: []gossipLayout{twoNames}, needsPin: true,
		make: func(in *gossipInputs, _ gossipInputs) { in.pin, in.generation = harness.Fingerprint(retiredKey), 0 }},
	{name: "staging's namespace", input: "namespace or the name", layouts: []gossipLayout{twoNamespaces},
		make: func(in *gossipInputs, staging gossipInputs) { in.namespace = staging.namespace }},
	{name: "staging's name", input: "namespace or the name", layouts: []gossipLayout{twoNames},
		make: func(in *gossipInputs, staging gossipInputs) { in.name = staging.name }},
	{name: "mistyped namespace", input: "namespace or the name", layouts: []gossipLayout{twoNamespaces},
		make: func(in *gossipInputs, _ gossipInputs) { in.namespace += "x" }},
	{name: "mistyped name", input: "namespace or the name", layouts: []gossipLayout{twoNames},
		make: func(in *gossipInputs, _ gossipInputs) { in.name += "x" }},
	{name: "name of another program's Secret", input: "the name is what changed", layouts: []gossipLayout{twoNames},
		make: func(in *gossipInputs, _ gossipInputs) { in.name = foreignSecret }},
	{name: "staging's variables", input: "variables", layouts: everyLayout,
		make: func(in *gossipInputs, staging gossipInputs) { staging.state = in.state; *in = staging }},
	{name: "staging's state", input: "workspace", layouts: everyLayout,
		make: func(in *gossipInputs, staging gossipInputs) { in.state = staging.state }},

	// In the remaining cases, the facts cannot tell the slip from damage or from an intended change.
	{name: "staging's context", input: "the context", damage: "after a rotation or an undo", layouts: []gossipLayout{twoClusters},
		make: func(in *gossipInputs, staging gossipInputs) { in.cluster = staging.cluster }},
	{name: "staging's context during a rotation", input: "the context", damage: "rotation", layouts: []gossipLayout{twoClusters},
		make: func(in *gossipInputs, staging gossipInputs) {
			in.cluster, in.generation = staging.cluster, in.generation+1
		}},
	{name: "context of a cluster without the Secret", input: "the context", damage: "restores the Secret",
		layouts: []gossipLayout{twoNamespaces},
		make:    func(in *gossipInputs, _ gossipInputs) { in.cluster = otherCluster }},
	{name: "staging's generation", input: "variables", damage: "If this change is intended", needsPin: true,
		layouts: []gossipLayout{twoNames},
		make:    func(in *gossipInputs, staging gossipInputs) { in.generation = staging.generation }},
	{name: "outdated state", input: "this state is out of date", layouts: []gossipLayout{twoNamespaces},
		make: func(in *gossipInputs, _ gossipInputs) { in.state = in.outdatedState }},
	{name: "checkout from before a rotation", input: "may be out of date", damage: "by mistake", needsPin: true,
		layouts: []gossipLayout{twoNamespaces},
		make: func(in *gossipInputs, _ gossipInputs) {
			in.state, in.pin, in.generation = in.outdatedState, harness.Fingerprint(retiredKey), 0
		}},
	{name: "empty workspace and staging's context", input: "the context", damage: "the key may have changed", needsPin: true,
		layouts: []gossipLayout{twoClusters},
		make:    func(in *gossipInputs, staging gossipInputs) { in.state, in.cluster = "", staging.cluster }},
	{name: "empty workspace and mistyped name", input: "the name", damage: "restore", layouts: []gossipLayout{twoNames},
		make: func(in *gossipInputs, _ gossipInputs) { in.state, in.name = "", in.name+"x" }},
	{name: "empty workspace and another program's Secret", input: "the name", damage: "restore", layouts: []gossipLayout{twoNames},
		make: func(in *gossipInputs, _ gossipInputs) { in.state, in.name = "", foreignSecret }},
}

func testMemberlistSlips(t *testing.T) {
	t.Parallel()
	programs.Require(t, "bash", "kubectl", "openssl")
	second, err := acctest.StartCluster()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := second.Stop(); err != nil {
			t.Error(err)
		}
	})
	clusters := [...]*acctest.Cluster{homeCluster: acctest.SharedCluster(t), otherCluster: second}
	for _, layout := range everyLayout {
		t.Run(string(layout), func(t *testing.T) {
			t.Parallel()
			w := newGossipWorld(t, clusters, layout)
			for _, slip := range gossipSlips {
				for _, guards := range []gossipGuards{unguarded, pinned, pinnedWithClusterUID} {
					if slices.Contains(slip.layouts, layout) && (guards != unguarded || !slip.needsPin) {
						w.try(t, slip, guards)
					}
				}
			}
			if layout == twoClusters {
				t.Run("readers", w.tryReaders)
			}
		})
	}
}

func (w *gossipWorld) try(t *testing.T, slip gossipSlip, guards gossipGuards) {
	in := w.production
	slip.make(&in, w.staging)
	if guards == pinnedWithClusterUID && in.cluster == w.production.cluster && in.state != w.staging.state {
		return // that guard passes, so the case is the same as with the pin alone
	}
	t.Run(fmt.Sprintf("%s/%s", slip.name, guards), func(t *testing.T) {
		w.T = t
		before := w.secrets()
		found := w.run(in, guards, "", "plan")
		message := found[0]
		if message.Summary == "Cluster is not in allowed_cluster_uids" {
			slip.damage = "" // the guard tells the slip from damage
		}
		detail := strings.ToLower(message.Detail)
		_, advice, _ := strings.Cut(detail, "written.")
		if message.Severity != "error" {
			advice = detail
		}
		harness.Wants(t, advice, strings.ToLower(slip.input), strings.ToLower(slip.damage))
		if in.state != "" && in.state != in.outdatedState { // the facts point to a wrong input
			harness.WantsNot(t, message.Detail, "restore-key.sh")
			harness.WantsNot(t, message.Detail, "--cascade")
			harness.WantsNot(t, message.Detail, "change rotate_when_changed again")
		}
		w.wantBothSecretsNamed(in, found)
		if message.Severity == "error" {
			w.follow(in, guards, message)
		}
		if after := w.secrets(); after != before {
			t.Fatalf("following this message changed a Secret:\n%s\n\nbefore:\n%s\nafter:\n%s", message.Detail, before, after)
		}
	})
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
		harness.WantsNot(w.T, found[0].Detail, "recreated")
	}
}

// gossipConditions are the conditions that excuse a step, each with a check that the condition is
// false. A step with any other condition is followed.
var gossipConditions = map[string]func(w *gossipWorld, in gossipInputs) (holds bool){
	"If this change is intended": func(*gossipWorld, gossipInputs) bool { return false },
	"Continue only if this state belongs to this cluster": func(w *gossipWorld, in gossipInputs) bool {
		return in.state == w.production.state && in.cluster == w.production.cluster ||
			in.state == w.staging.state && in.cluster == w.staging.cluster
	},
	"Only if this is a new cluster": func(w *gossipWorld, in gossipInputs) bool {
		return in.cluster != w.production.cluster && in.cluster != w.staging.cluster
	},
	"Only if this Secret held the pinned key":                 (*gossipWorld).heldPinnedKey,
	"Only if this cluster's agents used the pinned key until": (*gossipWorld).heldPinnedKey,
	"Only if that writer changed the key by mistake":          (*gossipWorld).writtenByOthers,
	// This condition follows a restore, whose own condition the test has checked.
	"Only for that restore": func(*gossipWorld, gossipInputs) bool { return false },
	"Only if Antrea's agents read this Secret": func(w *gossipWorld, in gossipInputs) bool {
		return in.secret() == w.production.secret() || in.secret() == w.staging.secret()
	},
}

func (w *gossipWorld) heldPinnedKey(in gossipInputs) bool {
	return slices.ContainsFunc([]gossipInputs{w.production, w.staging}, func(system gossipInputs) bool {
		return system.cluster == in.cluster && system.secret() == in.secret() && system.pin == in.pin
	})
}

// unexcused returns the prose before its first false condition, and whether there is such a condition.
func (w *gossipWorld) unexcused(in gossipInputs, prose string) (rest string, excused bool) {
	for condition, holds := range gossipConditions {
		if before, _, found := strings.Cut(prose, condition); found && !holds(w, in) {
			prose, excused = before, true
		}
	}
	return prose, excused
}

// follow takes each step of the message on its own, as a user who has every backup at hand. A
// condition covers the rest of its paragraph and the block after it, or, if it begins with
// "Continue", the rest of the message.
func (w *gossipWorld) follow(in gossipInputs, guards gossipGuards, message acctest.Diagnostic) {
	excused := false
	for paragraph := range strings.SplitSeq(message.Detail, "\n\n") {
		text := strings.TrimSpace(paragraph)
		switch isBlock := strings.HasPrefix(paragraph, " "); {
		case !isBlock:
			var prose string
			prose, excused = w.unexcused(in, paragraph)
			w.followProse(in, guards, prose)
			if excused && strings.Contains(paragraph, "Continue only if") {
				return
			}
		case excused:
		case strings.HasPrefix(text, "primary_key_fingerprint = "):
			repinned := in
			repinned.pin = strings.Split(text, `"`)[1]
			w.run(repinned, guards, "", "apply", "-auto-approve")
		case strings.HasPrefix(text, "kubectl "), strings.HasPrefix(text, "bash "):
			w.shell(in, text)
		case strings.HasPrefix(text, "terraform "):
			w.run(in, guards, "", strings.Fields(text)[1:]...)
		default:
			w.run(in, guards, text, "apply", "-auto-approve")
		}
	}
}

// followProse takes the steps that a message gives in words.
func (w *gossipWorld) followProse(in gossipInputs, guards gossipGuards, prose string) {
	if strings.Contains(prose, "remove primary_key_fingerprint") {
		w.run(in, unguarded, "", "apply", "-auto-approve")
	}
	if strings.Contains(prose, "give keys_wo") {
		w.run(in, guards, `keys_wo = [file("`+backupName+`")]`, "apply", "-auto-approve")
	}
	if strings.Contains(prose, "add this UID") {
		w.run(in, pinned, "", "apply", "-auto-approve")
	}
	for _, step := range []string{"end that control", "delete the owner", `follow "`} {
		if strings.Contains(prose, step) {
			w.T.Errorf("no false condition excuses the step %q in: %s", step, prose)
		}
	}
}

// The data source and the ephemeral resource write nothing, so they only have to name the input.
func (w *gossipWorld) tryReaders(t *testing.T) {
	w.T = t
	for _, block := range []string{`data "billet_memberlist_secret"`, `ephemeral "billet_memberlist_keys"`} {
		in := w.production
		w.useState("")
		w.Configure(w.provider(in, unguarded) + fmt.Sprintf("%s \"test\" {\n  namespace = %q\n  name = %q\n  wait_for = \"1ms\"\n}\n",
			block, in.namespace, keys.DefaultName+"x"))
		harness.Wants(t, w.diagnostics("plan")[0].Detail, "Check the context, the namespace and the name")
	}
}
