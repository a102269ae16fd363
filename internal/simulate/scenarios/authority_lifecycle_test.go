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

// A store change leaves the old published copy in place, even if the instance is also replaced.
func TestAuthority_ReplacementWithNewStoreKeepsOldCopy(t *testing.T) {
	t.Parallel()
	for name, options := range map[string]terraform.Options{
		"replaced": {Replace: []string{"billet_wire_authority.a"}}, "tainted": {},
	} {
		root := t.TempDir()
		env := newEnvironment(t, root)
		first, second := filepath.Join(root, "first.json"), filepath.Join(root, "second.json")
		r := authorityAt("a", filepath.Join(root, "state"), first)
		r.Values["deletion_policy"] = "delete_published"
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
		if name == "tainted" {
			state = state.Taint(r.Address)
		}
		moved := authorityAt("a", filepath.Join(root, "state"), second)
		_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{moved}}), state, options)
		env.requireNoErrors(diags)
		_, one := os.Stat(first)
		if _, two := os.Stat(second); errors.Join(one, two) != nil || !strings.Contains(diags.String(), "Deletion skipped") {
			t.Errorf("%s: %v: %s", name, errors.Join(one, two), diags)
		}
	}
}

// With for_each, it is easy to leave each.key out of the store's path.
func TestAuthority_PlanRefusesTwoDeploymentsInOneStore(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	env := newEnvironment(t, root)
	store := filepath.Join(root, "published.json")
	one, two := authorityAt("a", filepath.Join(root, "a"), store), authorityAt("b", filepath.Join(root, "b"), store)
	two.Values["deployment"] = strings.Repeat("ab", len(wirecerttest.Deployment)/2)
	_, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{one, two}}), terraform.State{},
		terraform.Options{})
	if !diags.HasErrors() || !strings.Contains(diags.String(), wirecerttest.Deployment) {
		t.Errorf("the plan passes: %s", diags)
	}
}

// Either of the two new hosts could mint an authority besides the authority in the state.
func TestAuthority_RefusesSeveralNewHostsThatMayMintSecondAuthority(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	env := newEnvironment(t, root)
	store := filepath.Join(root, "published.json")
	old := authorityAt("old", filepath.Join(root, "old"), store)
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{old}})
	somewhere, here := authorityAt("b", filepath.Join(root, "b"), ""), authorityAt("c", filepath.Join(root, "c"), store)
	somewhere.Values["store"] = map[string]any{"file": map[string]any{
		"path": terraform.Unknown{Value: filepath.Join(root, "elsewhere.json")}}}
	here.Values["state_dir"] = terraform.Unknown{Value: here.Values["state_dir"]}
	_, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{somewhere, here, old}}), state,
		terraform.Options{})
	if !diags.HasError("Plan may create two authorities for one deployment") {
		t.Errorf("the plan passes: %s", diags)
	}
}

// The provider's region is unknown too, so the plan cannot read the store and must allow either
// outcome.
func TestAuthority_PublishesToUnknownStoreOnlyIfNew(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(env.root)
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	for value, isNew := range map[string]bool{"fleet": false, "another": true} {
		r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": terraform.Unknown{Value: value}}}
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
		config.Providers[""]["aws"].(map[string]any)["region"] = terraform.Unknown{Value: "eu-west-1"}
		writes := len(env.account.Writes())
		_, diags := env.core.Run(t.Context(), config, state, terraform.Options{})
		if published := len(env.account.Writes()) > writes; diags.HasErrors() || published != isNew {
			t.Errorf("%s: %s", value, diags)
		}
	}
}

// follower returns a resource whose host has adopted the active host's authority, and its state.
func follower(t *testing.T) (
	f *harness.Fleet, active string, env *environment, behind terraform.Resource, state terraform.State,
) {
	f = harness.NewFleet(t)
	active, _ = f.Publisher()
	env = newEnvironment(t, t.TempDir())
	behind = authorityAt("behind", f.Host(), f.Store)
	return f, active, env, behind, env.mustCreate(terraform.Config{Resources: []terraform.Resource{behind}})
}

// publisher returns a resource whose host has published its authority, and its state.
func publisher(t *testing.T) (
	f *harness.Fleet, dir string, env *environment, r terraform.Resource, state terraform.State,
) {
	f = harness.NewFleet(t)
	dir, _ = f.Publisher()
	env = newEnvironment(t, t.TempDir())
	r = authorityAt("a", dir, f.Store)
	return f, dir, env, r, env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
}

// The store changes before the follower has adopted the rotated authority.
func TestAuthority_RefusesToPublishSupersededAuthorityToNewStore(t *testing.T) {
	t.Parallel()
	f, active, env, behind, state := follower(t)
	f.Rotate(active)
	f.Publish(active)
	f.Retire(active)
	f.Publish(active)
	elsewhere := filepath.Join(env.root, "elsewhere.json")
	behind.Values["store"] = map[string]any{"file": map[string]any{"path": elsewhere}}
	_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{behind}}), state,
		terraform.Options{})
	if _, err := os.Stat(elsewhere); !os.IsNotExist(err) || !strings.Contains(diags.String(), "Refusing to publish a replaced authority") {
		t.Error(diags)
	}
}

// inAnotherAccount rewrites responses as if the credentials belonged to a different account.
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

// The shell's credentials belong to a different account, and the configuration is unchanged.
func TestAuthority_RefusesChangedAccountWithUnchangedConfig(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(env.root)
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	env.account = awssim.New(awssim.Options{})
	env.clearFailures()
	env.core = &terraform.Core{NewProvider: provider.NewForTest(provider.Options{
		Lookup: func(string) (string, bool) { return "", false }, Transport: inAnotherAccount{env.net},
	})}
	_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state, terraform.Options{})
	if !strings.Contains(diags.String(), "AWS account changed since") || !strings.Contains(diags.String(), awssim.AccountID) ||
		len(env.account.Writes()) != 0 {
		t.Errorf("%d writes: %s", len(env.account.Writes()), diags)
	}
}

func TestAuthority_KMSKeyChangeWritesOnce(t *testing.T) {
	t.Parallel()
	for store, place := range map[string]string{"secrets_manager": "secret_id", "ssm_parameter": "prefix"} {
		env := newEnvironment(t, t.TempDir())
		r := authorityIn(store, place, "/fleet")(env.root)
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
		r.Values["store"].(map[string]any)[store].(map[string]any)["kms_key_id"] = "alias/other"
		wrote := len(env.account.Writes())
		_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state, terraform.Options{})
		env.requireNoErrors(diags)
		if writes := len(env.account.Writes()) - wrote; writes != 1 {
			t.Errorf("%s: %d writes: %s", store, writes, diags)
		}
	}
}

// After two rotations, the certificates no longer show which authority is newer.
func TestAuthority_HostTwoRotationsBehindNeedsConsentToPublishToNewStore(t *testing.T) {
	t.Parallel()
	f, active, env, behind, state := follower(t)
	for range 2 {
		f.Rotate(active)
		f.Retire(active)
	}
	f.Publish(active)
	elsewhere := filepath.Join(env.root, "elsewhere.json")
	behind.Values["store"] = map[string]any{"file": map[string]any{"path": elsewhere}}
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{behind}})
	if _, diags := env.core.Run(t.Context(), config, state, terraform.Options{}); !strings.Contains(diags.String(), f.Local(active)) {
		t.Error(diags)
	}
	behind.Values["allow_replacing_published"] = f.Local(active)
	_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{behind}}), state, terraform.Options{})
	if _, err := os.Stat(elsewhere); err != nil {
		t.Errorf("the consent does nothing: %s", diags)
	}
}

// A newer authority in the store shows that the host's authority is outdated. The store then loses
// the newer authority before the host adopts it. In one of the two cases, the store's copy becomes
// unreadable before it is lost.
func TestAuthority_RefusesToPublishSupersededAuthorityToEmptyStore(t *testing.T) {
	t.Parallel()
	for _, unreadable := range []bool{false, true} {
		checkEmptyStoreIsRefused(t, unreadable)
	}
}

func checkEmptyStoreIsRefused(t *testing.T, unreadable bool) {
	t.Helper()
	f, active, env, behind, state := follower(t)
	config := terraform.Config{Resources: []terraform.Resource{behind}}
	f.Rotate(active)
	f.Publish(active)
	state, diags := env.core.Run(t.Context(), env.withProvider(config), state, terraform.Options{RefreshOnly: true})
	env.requireNoErrors(diags)
	if unreadable {
		if err := os.WriteFile(f.Store, []byte("{"), 0o600); err != nil {
			t.Fatal(err)
		}
		state, diags = env.core.Run(t.Context(), env.withProvider(config), state, terraform.Options{RefreshOnly: true})
		env.requireNoErrors(diags)
	}
	if err := os.Remove(f.Store); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, diags := env.core.Run(t.Context(), env.withProvider(config), state, terraform.Options{}); !diags.HasError("Refusing to publish a replaced authority") {
			t.Errorf("the old authority is published again: %s", diags)
		}
		if state, diags = env.core.Run(t.Context(), env.withProvider(config), state, terraform.Options{RefreshOnly: true}); diags.HasErrors() {
			t.Fatal(diags)
		}
	}
}

// A rotation is published only once, so that the provider does not overwrite someone's rollback.
func TestAuthority_DoesNotRepublishRevertedRotation(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	env := newEnvironment(t, t.TempDir())
	r := authorityAt("a", dir, f.Store)
	r.Values["publish_rotations"] = true
	config := terraform.Config{Resources: []terraform.Resource{r}}
	state := env.mustCreate(config)
	old, err := os.ReadFile(f.Store)
	if err != nil {
		t.Fatal(err)
	}
	f.Rotate(dir)
	state, diags := env.core.Run(t.Context(), env.withProvider(config), state, terraform.Options{})
	env.requireNoErrors(diags)
	if err := os.WriteFile(f.Store, old, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, diags = env.core.Run(t.Context(), env.withProvider(config), state, terraform.Options{}); !diags.HasError("Refusing to replace the published authority") {
		t.Errorf("it is published again: %s", diags)
	}
}

// A consent that is configured before it is needed has not been spent.
func TestAuthority_ConsentStaysValidUntilUsed(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	other := f.Host()
	foreign := f.Mint(other, wirecerttest.Options{})
	env := newEnvironment(t, t.TempDir())
	r := authorityAt("a", dir, f.Store)
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	r.Values["allow_replacing_published"] = foreign
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
	state, diags := env.core.Run(t.Context(), config, state, terraform.Options{})
	env.requireNoErrors(diags)
	f.Publish(other)
	_, diags = env.core.Run(t.Context(), config, state, terraform.Options{})
	if diags.HasErrors() {
		t.Errorf("its first use is refused: %s", diags)
	}
}

// A new deployment starts without an accepted authority, even on a former deployment's host.
func TestAuthority_NewDeploymentOnEmptiedHostSucceeds(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	env := newEnvironment(t, root)
	r := authorityAt("a", filepath.Join(root, "state"), filepath.Join(root, "published.json"))
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	for _, gone := range []string{"state", "published.json"} {
		if err := os.RemoveAll(filepath.Join(root, gone)); err != nil {
			t.Fatal(err)
		}
	}
	r.Values["deployment"] = strings.Repeat("ab", len(wirecerttest.Deployment)/2)
	_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state, terraform.Options{})
	env.requireNoErrors(diags)
}

// The second resource waits for the lock, and then finds the authority that the first resource
// minted.
func TestAuthority_TwoStoresOfOneHostShareAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	root := t.TempDir()
	env := newEnvironment(t, root)
	dir, second := filepath.Join(root, "state"), filepath.Join(root, "second.json")
	env.mustCreate(terraform.Config{Resources: []terraform.Resource{
		authorityAt("a", dir, f.Store), authorityAt("b", dir, second)}})
	for _, store := range []string{f.Store, second} {
		if _, err := os.Stat(store); err != nil {
			t.Error(err)
		}
	}
}
