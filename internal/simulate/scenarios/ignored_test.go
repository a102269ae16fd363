package scenarios_test

import (
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// ignoring is the configuration with lifecycle ignore_changes. Terraform keeps those arguments from the
// plan, and hands them to the apply.
func ignoring(config terraform.Config, arguments ...string) terraform.Config {
	config.Resources[0].IgnoreChanges = arguments
	return config
}

// keys_wo has seeded the Secret once, and its key has leaked since.
func TestAnIgnoredSeedDoesNotComeBack(t *testing.T) {
	t.Parallel()
	for _, replaced := range []bool{true, false} {
		w := newTroubled(t, "")
		path := kubeconfigOfOther(t)
		seeded := func(at string) terraform.Config {
			return ignoring(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"),
				"rotate_when_changed": map[string]any{"at": at}}), "keys_wo", "keys_wo_version")
		}
		state, _ := w.ran(seeded("1"), terraform.State{})
		if replaced {
			w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.Line("b")) })
			state, _ = w.ran(seeded("1"), state)
		}
		w.ran(seeded("2"), state)
		for _, letter := range []string{"a", "b"} {
			if strings.Contains(string(w.other.Secret("kube-system", keys.DefaultName).Data["keys"]),
				strings.TrimSpace(harness.Line(letter))) {
				t.Errorf("replaced %v: a generated key was planned, and the apply wrote %s", replaced, letter)
			}
		}
	}
}

// The path of the kubeconfig differs between people. What was planned for one cluster happens there.
func TestAnIgnoredConnectionLeadsToNoOtherCluster(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	labelled := func(path, label string) terraform.Config {
		return ignoring(w.byFile(path, map[string]any{"labels": map[string]any{"team": label}}), "kubernetes")
	}
	state, _ := w.ran(labelled(kubeconfigOfOther(t), "x"), terraform.State{})
	w.ran(labelled(kubeconfigOf(t, "https://cluster.test", troubledToken), "y"), state)
	if wrote := len(w.cluster.Writes()); wrote > 0 {
		t.Errorf("%d writes to a cluster that no plan has seen", wrote)
	}
	w.changeOther(func(s *corev1.Secret) {
		if s.Labels["team"] != "y" {
			t.Errorf("the label is %q", s.Labels["team"])
		}
	})
}

// Neither does a consent or a pin that the plan did not have.
func TestAnIgnoredConsentAllowsNothing(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	config := func(label string, more map[string]any) terraform.Config {
		more["labels"] = map[string]any{"team": label}
		return ignoring(w.byFile(path, more), "allow_replacing_key", "promote_key", "primary_key_fingerprint")
	}
	state, _ := w.ran(config("x", map[string]any{"keys_wo": wantKeys("a", "b")}), terraform.State{})
	late := map[string]any{"allow_replacing_key": harness.Print("a"), "promote_key": harness.Print("b"),
		"primary_key_fingerprint": harness.Print("b")}
	state, _ = w.ran(config("y", late), state)
	w.holds("ab")
	plan, said := w.core.Plan(t.Context(), config("z", late), state, terraform.Options{})
	w.well(said)
	w.writeOther(http.MethodDelete, "/antrea-memberlist-keys", nil)
	if _, said = w.core.Apply(t.Context(), plan, state); !said.HasErrors() {
		t.Error("a new key was made")
	}
}

// -replace: the create has the whole configuration, and the plan before it had not.
func TestAReplacementWithAnIgnoredPlaceIsRefused(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	retained := map[string]any{"deletion_policy": "delete"}
	state, _ := w.ran(ignoring(w.byFile(kubeconfigOfOther(t), retained), "kubernetes"), terraform.State{})
	elsewhere := ignoring(w.byFile(kubeconfigOf(t, "https://cluster.test", troubledToken), retained), "kubernetes")
	refused := func(config terraform.Config, state terraform.State, address string) {
		t.Helper()
		_, said := w.core.Run(t.Context(), config, state, terraform.Options{Replace: []string{address}})
		if !strings.Contains(said.String(), "ignore_changes hides a required argument") {
			t.Errorf("%s: %s", address, said)
		}
	}
	refused(elsewhere, state, byFileAddress)
	f, _, _, r, state := publisher(t)
	refused(ignoring(w.with(terraform.Config{Resources: []terraform.Resource{storedAt(r, f.Store+"2")}}), "store"), state, r.Address)
	if w.other.Secret("kube-system", keys.DefaultName) == nil {
		t.Error("the accepted key is gone")
	}
}

// The store of the state stays beside the one of the configuration.
func TestAnAuthorityHasOneStoreAlsoWhereHalfOfItIsIgnored(t *testing.T) {
	t.Parallel()
	_, _, w, r, state := publisher(t)
	r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": "fleet"}}
	config := ignoring(w.with(terraform.Config{Resources: []terraform.Resource{r}}), "store.file")
	if _, said := w.core.Plan(t.Context(), config, state, terraform.Options{}); !strings.Contains(said.String(), "received 2 stores") {
		t.Error(said)
	}
}

// Ignoring a state_dir that was added later keeps the resource in store-only mode.
func TestAnIgnoredStateDirIsNotTheWorkingDirectory(t *testing.T) {
	root := t.TempDir()
	t.Chdir(root)
	w := newTroubled(t, t.TempDir())
	r := authorityAt("a", "", w.root+"/published.json")
	delete(r.Values, "state_dir")
	defer harness.Untouched(t, root)()
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	r.Values["state_dir"], r.Values["publish_rotations"] = root+"/host", true
	w.ran(ignoring(w.with(terraform.Config{Resources: []terraform.Resource{r}}), "state_dir"), state)
}

// The plan had the credentials, which no plan holds.
func TestAnIgnoredAddressKeepsItsCredentials(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	labelled := func(host, label string) terraform.Config {
		return ignoring(w.byFile("", map[string]any{"labels": map[string]any{"team": label},
			"kubernetes": map[string]any{"host": host, "token": troubledToken}}), "kubernetes.host")
	}
	state, _ := w.ran(labelled("https://cluster.test", "x"), terraform.State{})
	w.ran(labelled("https://cluster.test/", "y"), state)
}
