package scenarios_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// configuredOnce serves several plans with one configuration, as Terraform Stacks does.
type configuredOnce struct {
	tfprotov6.ProviderServer
	configured bool
}

// ValidateProviderConfig does not reach the provider, as in terraform test.
func (*configuredOnce) ValidateProviderConfig(
	context.Context, *tfprotov6.ValidateProviderConfigRequest,
) (*tfprotov6.ValidateProviderConfigResponse, error) {
	return &tfprotov6.ValidateProviderConfigResponse{}, nil
}

func (s *configuredOnce) ConfigureProvider(
	ctx context.Context, req *tfprotov6.ConfigureProviderRequest,
) (*tfprotov6.ConfigureProviderResponse, error) {
	if s.configured {
		return &tfprotov6.ConfigureProviderResponse{}, nil
	}
	s.configured = true
	return s.ProviderServer.ConfigureProvider(ctx, req)
}

// shareProvider sends all following calls to one configured provider, until restore is called.
func (env *environment) shareProvider() (restore func()) {
	start := env.core.NewProvider
	shared := &configuredOnce{ProviderServer: start()}
	env.core.NewProvider = func() tfprotov6.ProviderServer { return shared }
	return func() { env.core.NewProvider = start }
}

func TestProvider_ServesDestroyPlanAfterNormalPlan(t *testing.T) {
	t.Parallel()
	for name, pick := range orders {
		env := newEnvironment(t, t.TempDir())
		store := filepath.Join(env.root, "published.json")
		active := authorityIn("file", "path", store)(env.root)
		standby := authorityAt("standby", filepath.Join(env.root, "standby"), store, active.Address)
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{secretBlock(""), active, standby}})
		state, _ := env.mustApply(config, terraform.State{})
		env.core.Pick = pick
		restore := env.shareProvider()
		plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{Destroy: true})
		env.requireNoErrors(diags)
		restore()
		state, diags = env.core.Apply(t.Context(), plan, state)
		if diags.HasErrors() || len(state.Instances) > 0 || env.cluster.Secret("kube-system", keys.DefaultName) != nil {
			t.Errorf("%s: %s", name, diags)
		}
	}
}

// Terraform may plan a second address at any time between the first address's refresh and plan.
func TestSecret_CreateIsIndependentOfPlanOrder(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	first, second := secretBlock(""), secretBlock("")
	second.Address = "billet_memberlist_secret.second"
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{first}})
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{first, second}})
	env.shareProvider()
	for _, options := range []terraform.Options{
		{RefreshOnly: true}, {Targets: []string{second.Address}}, {Targets: []string{first.Address}, SkipRefresh: true},
	} {
		_, diags := env.core.Plan(t.Context(), config, state, options)
		env.requireNoErrors(diags)
	}
}

func TestProvider_UndecodablePrivateStateStopsDeletion(t *testing.T) {
	t.Parallel()
	for _, resource := range []block{secretBlock, authorityIn("ssm_parameter", "prefix", "/fleet")} {
		env := newEnvironment(t, t.TempDir())
		r := resource(env.root)
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
		state, _ := env.mustApply(config, terraform.State{})
		state = state.Taint(r.Address)
		plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{SkipRefresh: true})
		env.requireNoErrors(diags)
		damaged, err := json.Marshal(map[string][]byte{"replacement": []byte(`{"holds":7}`)})
		if err != nil {
			t.Fatal(err)
		}
		plan.Changes[0].Private = damaged
		writes := len(env.cluster.Writes()) + len(env.account.Writes())
		_, diags = env.core.Apply(t.Context(), plan, state)
		if !strings.Contains(diags.String(), "Private state cannot be decoded") ||
			len(env.cluster.Writes())+len(env.account.Writes()) != writes {
			t.Errorf("%s: %s", r.Type, diags)
		}
	}
}

func TestAuthority_NewStoreOnlyResourceIgnoresOtherDeployment(t *testing.T) {
	t.Parallel()
	for _, pick := range orders {
		env := newEnvironment(t, t.TempDir())
		first := authorityAt("first", "", filepath.Join(env.root, "first.json"))
		second := authorityAt("second", "", filepath.Join(env.root, "second.json"))
		delete(first.Values, "state_dir")
		delete(second.Values, "state_dir")
		second.Values["deployment"] = terraform.Unknown{Value: strings.Repeat("ab", 16)}
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{first}})
		env.core.Pick = pick
		env.mustApply(env.withProvider(terraform.Config{Resources: []terraform.Resource{first, second}}), state)
	}
}

func TestSecret_RenameByImportKeepsKeyInEitherOrder(t *testing.T) {
	t.Parallel()
	for name, pick := range orders {
		env := newEnvironment(t, "")
		r := secretBlock("")
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
		before := env.cluster.Secret("kube-system", keys.DefaultName)
		r.Address = "billet_memberlist_secret.renamed"
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r},
			Imports: []terraform.Import{{To: r.Address, ID: "kube-system"}}})
		config.Providers[""]["kubernetes"].(map[string]any)["host"] = terraform.Unknown{Value: "https://cluster.test"}
		plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{})
		env.requireNoErrors(diags)
		env.core.Pick = pick
		_, diags = env.core.Apply(t.Context(), plan, state)
		after := env.cluster.Secret("kube-system", keys.DefaultName)
		if after == nil || !bytes.Equal(after.Data["keys"], before.Data["keys"]) {
			t.Errorf("%s: the key is lost: %s", name, diags)
		}
	}
}

func TestAuthority_InterleavedRenameAndRelocationSucceeds(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	both, serve := &interleaving{}, env.core.NewProvider
	env.core.NewProvider = func() tfprotov6.ProviderServer { return interleavingServer{serve(), both} }
	env.core.Pick = orders["first"]
	from, to := t.TempDir(), filepath.Join(env.root, "relocated")
	in := func(name, root string) terraform.Config {
		return env.withProvider(terraform.Config{Resources: []terraform.Resource{
			authorityAt(name, filepath.Join(root, "state"), filepath.Join(root, "published.json"))}})
	}
	state, _ := env.mustApply(in("old", from), terraform.State{})
	if err := errors.Join(os.Rename(from, to), os.Mkdir(from, 0o700)); err != nil {
		t.Fatal(err)
	}
	plan, diags := env.core.Plan(t.Context(), in("renamed", to), state, terraform.Options{})
	env.requireNoErrors(diags)
	both.applying = true
	if _, diags = env.core.Apply(t.Context(), plan, state); diags.HasErrors() || both.destroyResponse == nil {
		t.Errorf("halves interleaved: %t: %s", both.destroyResponse != nil, diags)
	}
}
