package scenarios_test

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/provider"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// A store that changes leaves what was published, and so it does where the object is replaced as well.
func TestAReplacementElsewhereDeletesNoPublishedAuthority(t *testing.T) {
	t.Parallel()
	for name, options := range map[string]terraform.Options{
		"replaced": {Replace: []string{"billet_wire_authority.a"}}, "tainted": {},
	} {
		root := t.TempDir()
		w := newTroubled(t, root)
		first, second := filepath.Join(root, "first.json"), filepath.Join(root, "second.json")
		r := authorityAt("a", filepath.Join(root, "state"), first)
		r.Values["deletion_policy"] = "delete_published"
		state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
		if name == "tainted" {
			state = state.Taint(r.Address)
		}
		moved := authorityAt("a", filepath.Join(root, "state"), second)
		_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{moved}}), state, options)
		w.well(said)
		_, one := os.Stat(first)
		if _, two := os.Stat(second); errors.Join(one, two) != nil || !strings.Contains(said.String(), "Deletion skipped") {
			t.Errorf("%s: %v: %s", name, errors.Join(one, two), said)
		}
	}
}

// With for_each, the key is easily left out of the path.
func TestTwoDeploymentsShareNoStore(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	w := newTroubled(t, root)
	store := filepath.Join(root, "published.json")
	one, two := authorityAt("a", filepath.Join(root, "a"), store), authorityAt("b", filepath.Join(root, "b"), store)
	two.Values["deployment"] = strings.Repeat("ab", len(wirecerttest.Deployment)/2)
	_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{one, two}}), terraform.State{},
		terraform.Options{})
	if !said.HasErrors() || !strings.Contains(said.String(), wirecerttest.Deployment) {
		t.Errorf("the plan passes: %s", said)
	}
}

// Of two new hosts each may be the one that makes another authority.
func TestSeveralNewHostsMakeNoAuthorityBesideOneOfTheState(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	w := newTroubled(t, root)
	store := filepath.Join(root, "published.json")
	old := authorityAt("old", filepath.Join(root, "old"), store)
	state := w.applied(terraform.Config{Resources: []terraform.Resource{old}})
	somewhere, here := authorityAt("b", filepath.Join(root, "b"), ""), authorityAt("c", filepath.Join(root, "c"), store)
	somewhere.Values["store"] = map[string]any{"file": map[string]any{
		"path": terraform.Unknown{Value: filepath.Join(root, "elsewhere.json")}}}
	here.Values["state_dir"] = terraform.Unknown{Value: here.Values["state_dir"]}
	_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{somewhere, here, old}}), state,
		terraform.Options{})
	if !said.HasErrors() {
		t.Errorf("the plan passes: %s", said)
	}
}

// Where the provider's own settings are not known either: nobody could look, and all is open.
func TestAnUnknownStoreThatIsNewIsPublishedTo(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(w.root)
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	for value, isNew := range map[string]bool{"fleet": false, "another": true} {
		r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": terraform.Unknown{Value: value}}}
		config := w.with(terraform.Config{Resources: []terraform.Resource{r}})
		config.Providers[""]["aws"].(map[string]any)["region"] = terraform.Unknown{Value: "eu-west-1"}
		writes := len(w.account.Writes())
		_, said := w.core.Run(t.Context(), config, state, terraform.Options{})
		if published := len(w.account.Writes()) > writes; said.HasErrors() || published != isNew {
			t.Errorf("%s: %s", value, said)
		}
	}
}

// follower is a host that has adopted what the active one published, and its state.
func follower(t *testing.T) (
	f *harness.Fleet, active string, w *troubled, behind terraform.Resource, state terraform.State,
) {
	f = harness.NewFleet(t)
	active, _ = f.Publisher()
	w = newTroubled(t, t.TempDir())
	behind = authorityAt("behind", f.Host(), f.Store)
	return f, active, w, behind, w.applied(terraform.Config{Resources: []terraform.Resource{behind}})
}

// publisher is a host in the state that has published its authority.
func publisher(t *testing.T) (
	f *harness.Fleet, dir string, w *troubled, r terraform.Resource, state terraform.State,
) {
	f = harness.NewFleet(t)
	dir, _ = f.Publisher()
	w = newTroubled(t, t.TempDir())
	r = authorityAt("a", dir, f.Store)
	return f, dir, w, r, w.applied(terraform.Config{Resources: []terraform.Resource{r}})
}

// The store of a host that is behind is changed before it has caught up.
func TestAReplacedAuthorityGoesToNoNewStore(t *testing.T) {
	t.Parallel()
	f, active, w, behind, state := follower(t)
	f.Rotate(active)
	f.Publish(active)
	f.Retire(active)
	f.Publish(active)
	elsewhere := filepath.Join(w.root, "elsewhere.json")
	behind.Values["store"] = map[string]any{"file": map[string]any{"path": elsewhere}}
	_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{behind}}), state,
		terraform.Options{})
	if _, err := os.Stat(elsewhere); !os.IsNotExist(err) || !strings.Contains(said.String(), "Refusing to publish a replaced authority") {
		t.Error(said)
	}
}

// inAnotherAccount answers as if the credentials were of another account.
type inAnotherAccount struct{ http.RoundTripper }

func (t inAnotherAccount) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.RoundTripper.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	body = bytes.ReplaceAll(body, []byte(awssim.AccountID), []byte("210987654321"))
	response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	response.Header.Del("Content-Length")
	return response, err
}

// The credentials of the shell are those of another account, and the configuration is as it was.
func TestTheCredentialsOfTheShellMoveNoAuthority(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(w.root)
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	w.account = awssim.New(awssim.Options{})
	w.heal()
	w.core = &terraform.Core{NewProvider: provider.NewForTest(provider.Options{
		Lookup: func(string) (string, bool) { return "", false }, Transport: inAnotherAccount{w.net},
	})}
	_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state, terraform.Options{})
	if !strings.Contains(said.String(), "AWS account changed since") || !strings.Contains(said.String(), awssim.AccountID) ||
		len(w.account.Writes()) != 0 {
		t.Errorf("%d writes: %s", len(w.account.Writes()), said)
	}
}

func TestAChangedKMSKeyTakesOneWrite(t *testing.T) {
	t.Parallel()
	for store, place := range map[string]string{"secrets_manager": "secret_id", "ssm_parameter": "prefix"} {
		w := newTroubled(t, t.TempDir())
		r := authorityIn(store, place, "/fleet")(w.root)
		state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
		r.Values["store"].(map[string]any)[store].(map[string]any)["kms_key_id"] = "alias/other"
		wrote := len(w.account.Writes())
		_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state, terraform.Options{})
		w.well(said)
		if writes := len(w.account.Writes()) - wrote; writes != 1 {
			t.Errorf("%s: %d writes: %s", store, writes, said)
		}
	}
}

// Two rotations on, the certificates say nothing of each other any more.
func TestAnAuthorityOfLongAgoGoesToNoNewStore(t *testing.T) {
	t.Parallel()
	f, active, w, behind, state := follower(t)
	for range 2 {
		f.Rotate(active)
		f.Retire(active)
	}
	f.Publish(active)
	elsewhere := filepath.Join(w.root, "elsewhere.json")
	behind.Values["store"] = map[string]any{"file": map[string]any{"path": elsewhere}}
	config := w.with(terraform.Config{Resources: []terraform.Resource{behind}})
	if _, said := w.core.Run(t.Context(), config, state, terraform.Options{}); !strings.Contains(said.String(), f.Local(active)) {
		t.Error(said)
	}
	behind.Values["allow_replacing_published"] = f.Local(active)
	_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{behind}}), state, terraform.Options{})
	if _, err := os.Stat(elsewhere); err != nil {
		t.Errorf("the consent does nothing: %s", said)
	}
}

// The copy that showed that the host is behind is lost before it has caught up, or first cannot be read.
func TestAReplacedAuthorityTakesNoEmptyStore(t *testing.T) {
	t.Parallel()
	for _, unreadable := range []bool{false, true} {
		takesNoEmptyStore(t, unreadable)
	}
}

func takesNoEmptyStore(t *testing.T, unreadable bool) {
	t.Helper()
	f, active, w, behind, state := follower(t)
	config := terraform.Config{Resources: []terraform.Resource{behind}}
	f.Rotate(active)
	f.Publish(active)
	state, said := w.core.Run(t.Context(), w.with(config), state, terraform.Options{RefreshOnly: true})
	w.well(said)
	if unreadable {
		if err := os.WriteFile(f.Store, []byte("{"), 0o600); err != nil {
			t.Fatal(err)
		}
		state, said = w.core.Run(t.Context(), w.with(config), state, terraform.Options{RefreshOnly: true})
		w.well(said)
	}
	if err := os.Remove(f.Store); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, said := w.core.Run(t.Context(), w.with(config), state, terraform.Options{}); !said.HasErrors() {
			t.Errorf("the old authority is published again: %s", said)
		}
		if state, said = w.core.Run(t.Context(), w.with(config), state, terraform.Options{RefreshOnly: true}); said.HasErrors() {
			t.Fatal(said)
		}
	}
}

// A rotation is published once, and not over somebody who takes it back.
func TestARotationThatWasTakenBackIsNotPublishedAgain(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	w := newTroubled(t, t.TempDir())
	r := authorityAt("a", dir, f.Store)
	r.Values["publish_rotations"] = true
	config := terraform.Config{Resources: []terraform.Resource{r}}
	state := w.applied(config)
	old, err := os.ReadFile(f.Store)
	if err != nil {
		t.Fatal(err)
	}
	f.Rotate(dir)
	state, said := w.core.Run(t.Context(), w.with(config), state, terraform.Options{})
	w.well(said)
	if err := os.WriteFile(f.Store, old, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, said = w.core.Run(t.Context(), w.with(config), state, terraform.Options{}); !said.HasErrors() {
		t.Errorf("it is published again: %s", said)
	}
}
