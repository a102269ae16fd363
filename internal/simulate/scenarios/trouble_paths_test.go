package scenarios_test

import (
	"context"
	"encoding/json"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/provider"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const (
	troubledToken  = "q8Zk3vTx1Wp9rLc2yHd7Bf6nXs4"
	troubledSecret = "Jm5TgRw0UaKe8oVi3PzNb7CxQh2"
)

// path is one way on which a call of Terraform comes to a connection.
type path struct {
	name string
	aws  bool
	// prepare does all that comes before the call while everything works.
	prepare func(*troubled) func(context.Context) terraform.Diagnostics
}

var paths = slices.Concat(
	resourcePaths("secret", false, secretBlock),
	resourcePaths("authority in Secrets Manager", true, authorityIn("secrets_manager", "secret_id", "fleet")),
	resourcePaths("authority in the Parameter Store", true, authorityIn("ssm_parameter", "prefix", "/fleet")),
	[]path{
		{name: "secret, data source", prepare: reads(terraform.Config{Data: []terraform.Resource{
			{Address: "data.billet_memberlist_secret.a", Type: "billet_memberlist_secret"}}})},
		{name: "secret, ephemeral", prepare: reads(terraform.Config{Ephemeral: []terraform.Resource{
			{Address: "ephemeral.billet_memberlist_keys.a", Type: "billet_memberlist_keys"}}})},
		{name: "secret, list", prepare: lists},
		{name: "authority, data source", aws: true, prepare: reads(terraform.Config{
			Data: []terraform.Resource{published("data.billet_wire_authority.a")}})},
		{name: "authority, ephemeral", aws: true, prepare: reads(terraform.Config{
			Ephemeral: []terraform.Resource{published("ephemeral.billet_wire_authority.a")}})},
	},
)

// block makes the arguments of a resource below a directory.
type block func(root string) terraform.Resource

func secretBlock(string) terraform.Resource {
	return terraform.Resource{Address: "billet_memberlist_secret.a", Type: "billet_memberlist_secret",
		Values: map[string]any{"deletion_policy": "delete"}}
}

func authorityIn(store, place, name string) block {
	return func(root string) terraform.Resource {
		return terraform.Resource{Address: "billet_wire_authority.a", Type: "billet_wire_authority",
			Values: map[string]any{
				"deployment": wirecerttest.Deployment, "state_dir": filepath.Join(root, "state"),
				"deletion_policy": "delete_published", "store": map[string]any{store: map[string]any{place: name}},
			}}
	}
}

func published(address string) terraform.Resource {
	return terraform.Resource{Address: address, Type: "billet_wire_authority", Values: map[string]any{
		"deployment": wirecerttest.Deployment, "source": "published",
		"store": map[string]any{"secrets_manager": map[string]any{"secret_id": "fleet"}},
	}}
}

// resourcePaths are all calls of the life of one resource.
func resourcePaths(name string, aws bool, of block) []path {
	config := func(w *troubled) terraform.Config {
		return terraform.Config{Resources: []terraform.Resource{of(w.root)}}
	}
	plans := func(w *troubled, state terraform.State, c terraform.Config) func(context.Context) terraform.Diagnostics {
		return func(ctx context.Context) terraform.Diagnostics {
			_, said := w.core.Plan(ctx, w.with(c), state, terraform.Options{})
			return said
		}
	}
	applies := func(w *troubled, state terraform.State, o terraform.Options) func(context.Context) terraform.Diagnostics {
		plan, said := w.core.Plan(w.t.Context(), w.with(config(w)), state, o)
		w.well(said)
		return func(ctx context.Context) terraform.Diagnostics {
			_, said := w.core.Apply(ctx, plan, state)
			return said
		}
	}
	return []path{
		{name: name + ", plan", aws: aws, prepare: func(w *troubled) func(context.Context) terraform.Diagnostics {
			return plans(w, terraform.State{}, config(w))
		}},
		{name: name + ", refresh", aws: aws, prepare: func(w *troubled) func(context.Context) terraform.Diagnostics {
			return plans(w, w.applied(config(w)), config(w))
		}},
		{name: name + ", import", aws: aws, prepare: func(w *troubled) func(context.Context) terraform.Diagnostics {
			c := config(w)
			w.applied(c)
			c.Imports = []terraform.Import{{To: c.Resources[0].Address, ID: importID(c.Resources[0])}}
			return plans(w, terraform.State{}, c)
		}},
		{name: name + ", create", aws: aws, prepare: func(w *troubled) func(context.Context) terraform.Diagnostics {
			return applies(w, terraform.State{}, terraform.Options{})
		}},
		{name: name + ", destroy", aws: aws, prepare: func(w *troubled) func(context.Context) terraform.Diagnostics {
			return applies(w, w.applied(config(w)), terraform.Options{Destroy: true})
		}},
	}
}

func importID(r terraform.Resource) string {
	if r.Type == "billet_memberlist_secret" {
		return "kube-system"
	}
	id := "deployment=" + wirecerttest.Deployment + ",state_dir=" + r.Values["state_dir"].(string)
	for store, value := range r.Values["store"].(map[string]any) {
		for _, place := range value.(map[string]any) {
			id += "," + store + "=" + place.(string)
		}
	}
	return id
}

// reads plans what only reads, once there is something to read.
func reads(c terraform.Config) func(*troubled) func(context.Context) terraform.Diagnostics {
	return func(w *troubled) func(context.Context) terraform.Diagnostics {
		w.applied(terraform.Config{Resources: []terraform.Resource{
			secretBlock(w.root), authorityIn("secrets_manager", "secret_id", "fleet")(w.root)}})
		return func(ctx context.Context) terraform.Diagnostics {
			_, said := w.core.Plan(ctx, w.with(c), terraform.State{}, terraform.Options{})
			return said
		}
	}
}

// lists is terraform query, which the simulated Terraform is too old for.
func lists(w *troubled) func(context.Context) terraform.Diagnostics {
	config, err := json.Marshal(w.with(terraform.Config{}).Providers[""])
	if err != nil {
		w.t.Fatal(err)
	}
	p := harness.NewProtocolOf(w.t, w.core.NewProvider(), string(config))
	return func(ctx context.Context) terraform.Diagnostics {
		var said terraform.Diagnostics
		for _, result := range p.ListWithin(ctx, harness.SecretResource, "", 0, false) {
			for _, one := range result.Diagnostics {
				said = append(said, terraform.Diagnostic{Diagnostic: one})
			}
		}
		return said
	}
}

func newTroubled(t *testing.T, root string) *troubled {
	w := &troubled{
		t: t, root: root, cluster: kubesim.New(kubesim.Options{}), account: awssim.New(awssim.Options{}),
		other: kubesim.New(kubesim.Options{Seed: 1}),
	}
	w.net = network.New(w, nil)
	w.core = &terraform.Core{NewProvider: provider.NewForTest(provider.Options{
		Lookup: func(string) (string, bool) { return "", false }, Transport: w.net,
	})}
	w.heal()
	return w
}

// heal ends every trouble.
func (w *troubled) heal() {
	w.net.Decide(func(network.Request) network.Fault { return network.Fault{} })
	w.account.Refuse(nil)
	w.cluster.AddUser(troubledToken, "terraform")
	w.cluster.Allow(kubesim.Rule{User: "terraform"})
}

// refuse lets the account answer every call so.
func (w *troubled) refuse(answer func(awssim.Call) *awssim.Refusal) {
	w.account.Refuse(func(c awssim.Call) *awssim.Refusal {
		if w.signedIn && c.Service == awssim.STS {
			return nil
		}
		return answer(c)
	})
}

// RoundTrip implements http.RoundTripper: it finds the service of a request.
func (w *troubled) RoundTrip(r *http.Request) (*http.Response, error) {
	if strings.HasSuffix(r.URL.Hostname(), ".amazonaws.com") {
		return network.Direct(w.account).RoundTrip(r)
	}
	if r.URL.Hostname() == "other.test" {
		return network.Direct(w.other).RoundTrip(r)
	}
	return network.Direct(w.cluster).RoundTrip(r)
}

// with adds the provider block.
func (w *troubled) with(c terraform.Config) terraform.Config {
	c.Providers = map[string]map[string]any{"": {
		"kubernetes": map[string]any{"host": "https://cluster.test", "token": troubledToken},
		"aws": map[string]any{
			"region": "eu-west-1", "access_key": "AKIATERRAFORM0000000", "secret_key": troubledSecret,
			"skip_metadata_api_check": true,
		},
	}}
	return c
}

// applied is the state after an apply while everything works.
func (w *troubled) applied(c terraform.Config) terraform.State {
	state, said := w.core.Run(w.t.Context(), w.with(c), terraform.State{}, terraform.Options{})
	w.well(said)
	return state
}

func (w *troubled) well(said terraform.Diagnostics) {
	if said.HasErrors() {
		w.t.Fatal(said)
	}
}
