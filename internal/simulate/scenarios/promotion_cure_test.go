package scenarios_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

var offeredPromotion = regexp.MustCompile(`promote_key = "(SHA256:[^"]+)"`)

// What "Cannot rotate and promote in one apply" advises replaces the primary key that it says stays in front.
func TestTheCureOfARefusedRotationKeepsThePrimaryKey(t *testing.T) {
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	terms := func(letter, generation string, promoted any) terraform.Config {
		return w.byFile(path, map[string]any{"keys_wo": wantKeys(letter), "rotate_when_changed": at(generation),
			"keep_previous_key": true, "promote_key": promoted})
	}
	a := harness.Print("a")
	state, _ := w.ran(terms("a", "1", nil), terraform.State{})
	state, _ = w.ran(terms("b", "2", nil), state)
	state, _ = w.ran(terms("b", "2", a), state) // undone, and promote_key stays in the configuration
	w.holds("ab")
	_, said := w.core.Plan(t.Context(), terms("c", "3", harness.Print("b")), state, terraform.Options{})
	if !strings.Contains(said.String(), "To stage the new key") {
		t.Fatal(said)
	}
	offered := offeredPromotion.FindStringSubmatch(said.String())
	if offered == nil {
		t.Fatal(said)
	}
	w.ran(terms("c", "3", offered[1]), state)
	w.holds("abc")
}

// What "keys_wo does not match the Secret" advises takes a key out that it was to go behind.
func TestTheCureOfSuppliedKeysPutsThemBehind(t *testing.T) {
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	terms := func(generation string, promoted any, version int, letters ...string) terraform.Config {
		return w.byFile(path, map[string]any{"keys_wo": wantKeys(letters...), "rotate_when_changed": at(generation),
			"keep_previous_key": true, "promote_key": promoted, "keys_wo_version": version})
	}
	a := harness.Print("a")
	state, _ := w.ran(terms("1", nil, 1, "a"), terraform.State{})
	state, _ = w.ran(terms("2", nil, 1, "b"), state)
	state, _ = w.ran(terms("2", a, 1, "b"), state)
	state, said := w.ran(terms("2", a, 2, "a", "c"), state)
	offered := offeredPromotion.FindStringSubmatch(said)
	if offered == nil {
		t.Fatal(said)
	}
	w.ran(terms("3", offered[1], 2, "a", "c"), state)
	w.holds("abc")
}

// The way to the cluster is not known before apply, and that takes out the only way back without a word in the plan.
func TestAKeyThatIsDroppedUnseenIsWarnedOf(t *testing.T) {
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	terms := func(path any, letter, generation string, keeps bool) terraform.Config {
		return w.byFile(path, map[string]any{"keys_wo": wantKeys(letter), "rotate_when_changed": at(generation), "keep_previous_key": keeps})
	}
	state, _ := w.ran(terms(path, "a", "1", true), terraform.State{})
	state, _ = w.ran(terms(path, "b", "2", true), state)
	w.holds("ba")
	config := terms(terraform.Unknown{Value: path}, "b", "2", false)
	plan, said := w.core.Plan(t.Context(), config, state, terraform.Options{})
	w.well(said)
	_, done := w.core.Apply(t.Context(), plan, state)
	w.well(done)
	if w.holds("b"); !strings.Contains(said.String(), harness.Print("a")) {
		t.Errorf("the plan said only: %s", said)
	}
}
