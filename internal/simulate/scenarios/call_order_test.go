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
func (w *troubled) shareProvider() (restore func()) {
	start := w.core.NewProvider
	shared := &configuredOnce{ProviderServer: start()}
	w.core.NewProvider = func() tfprotov6.ProviderServer { return shared }
	return func() { w.core.NewProvider = start }
}

func TestADestroyPlanMayFollowANormalPlanOnOneConfiguredProvider(t *testing.T) {
	t.Parallel()
	for name, pick := range orders {
		w := newTroubled(t, t.TempDir())
		store := filepath.Join(w.root, "published.json")
		active := authorityIn("file", "path", store)(w.root)
		standby := authorityAt("standby", filepath.Join(w.root, "standby"), store, active.Address)
		config := w.with(terraform.Config{Resources: []terraform.Resource{secretBlock(""), active, standby}})
		state, _ := w.ran(config, terraform.State{})
		w.core.Pick = pick
		restore := w.shareProvider()
		plan, said := w.core.Plan(t.Context(), config, state, terraform.Options{Destroy: true})
		w.well(said)
		restore()
		state, said = w.core.Apply(t.Context(), plan, state)
		if said.HasErrors() || len(state.Instances) > 0 || w.cluster.Secret("kube-system", keys.DefaultName) != nil {
			t.Errorf("%s: %s", name, said)
		}
	}
}

// Terraform may plan a second address at any time between the first address's refresh and plan.
func TestACreateDoesNotDependOnWhenARefreshedResourceIsPlanned(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	first, second := secretBlock(""), secretBlock("")
	second.Address = "billet_memberlist_secret.second"
	state := w.applied(terraform.Config{Resources: []terraform.Resource{first}})
	config := w.with(terraform.Config{Resources: []terraform.Resource{first, second}})
	w.shareProvider()
	for _, options := range []terraform.Options{
		{RefreshOnly: true}, {Targets: []string{second.Address}}, {Targets: []string{first.Address}, SkipRefresh: true},
	} {
		_, said := w.core.Plan(t.Context(), config, state, options)
		w.well(said)
	}
}

func TestUndecodablePrivateStateStopsADeletion(t *testing.T) {
	t.Parallel()
	for _, resource := range []block{secretBlock, authorityIn("ssm_parameter", "prefix", "/fleet")} {
		w := newTroubled(t, t.TempDir())
		r := resource(w.root)
		config := w.with(terraform.Config{Resources: []terraform.Resource{r}})
		state, _ := w.ran(config, terraform.State{})
		state = state.Taint(r.Address)
		plan, said := w.core.Plan(t.Context(), config, state, terraform.Options{SkipRefresh: true})
		w.well(said)
		damaged, err := json.Marshal(map[string][]byte{"replacement": []byte(`{"holds":7}`)})
		if err != nil {
			t.Fatal(err)
		}
		plan.Changes[0].Private = damaged
		writes := len(w.cluster.Writes()) + len(w.account.Writes())
		_, said = w.core.Apply(t.Context(), plan, state)
		if !strings.Contains(said.String(), "Private state cannot be decoded") ||
			len(w.cluster.Writes())+len(w.account.Writes()) != writes {
			t.Errorf("%s: %s", r.Type, said)
		}
	}
}

func TestANewStoreOnlyAuthorityInheritsNothingFromAnotherDeployment(t *testing.T) {
	t.Parallel()
	for _, pick := range orders {
		w := newTroubled(t, t.TempDir())
		first := authorityAt("first", "", filepath.Join(w.root, "first.json"))
		second := authorityAt("second", "", filepath.Join(w.root, "second.json"))
		delete(first.Values, "state_dir")
		delete(second.Values, "state_dir")
		second.Values["deployment"] = terraform.Unknown{Value: strings.Repeat("ab", 16)}
		state := w.applied(terraform.Config{Resources: []terraform.Resource{first}})
		w.core.Pick = pick
		w.ran(w.with(terraform.Config{Resources: []terraform.Resource{first, second}}), state)
	}
}

func TestARenameByImportKeepsTheKeyInEitherApplyOrder(t *testing.T) {
	t.Parallel()
	for name, pick := range orders {
		w := newTroubled(t, "")
		r := secretBlock("")
		state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
		before := w.cluster.Secret("kube-system", keys.DefaultName)
		r.Address = "billet_memberlist_secret.renamed"
		config := w.with(terraform.Config{Resources: []terraform.Resource{r},
			Imports: []terraform.Import{{To: r.Address, ID: "kube-system"}}})
		config.Providers[""]["kubernetes"].(map[string]any)["host"] = terraform.Unknown{Value: "https://cluster.test"}
		plan, said := w.core.Plan(t.Context(), config, state, terraform.Options{})
		w.well(said)
		w.core.Pick = pick
		_, said = w.core.Apply(t.Context(), plan, state)
		after := w.cluster.Secret("kube-system", keys.DefaultName)
		if after == nil || !bytes.Equal(after.Data["keys"], before.Data["keys"]) {
			t.Errorf("%s: the key is lost: %s", name, said)
		}
	}
}

func TestARenamedAndRelocatedAuthorityAppliesWithBothHalvesAtOnce(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	both, serve := &walked{}, w.core.NewProvider
	w.core.NewProvider = func() tfprotov6.ProviderServer { return amid{serve(), both} }
	w.core.Pick = orders["first"]
	from, to := t.TempDir(), filepath.Join(w.root, "relocated")
	in := func(name, root string) terraform.Config {
		return w.with(terraform.Config{Resources: []terraform.Resource{
			authorityAt(name, filepath.Join(root, "state"), filepath.Join(root, "published.json"))}})
	}
	state, _ := w.ran(in("old", from), terraform.State{})
	if err := errors.Join(os.Rename(from, to), os.Mkdir(from, 0o700)); err != nil {
		t.Fatal(err)
	}
	plan, said := w.core.Plan(t.Context(), in("renamed", to), state, terraform.Options{})
	w.well(said)
	both.applying = true
	if _, said = w.core.Apply(t.Context(), plan, state); said.HasErrors() || both.answer == nil {
		t.Errorf("halves interleaved: %t: %s", both.answer != nil, said)
	}
}
