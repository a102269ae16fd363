package scenarios_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

const sharingWarning = "Two resources will share one authority"

// authoritiesNamed returns one resource for each name. They have the same deployment and store and no
// state_dir, except for the resource named host and any resource with the suffix ":staging".
func (env *environment) authoritiesNamed(names string) terraform.Config {
	var resources []terraform.Resource
	for name := range strings.FieldsSeq(names) {
		name, staging := strings.CutSuffix(name, ":staging")
		r := authorityAt(name, filepath.Join(env.root, name), filepath.Join(env.root, "published.json"))
		if staging {
			r = authorityAt(name, "", filepath.Join(env.root, "staging.json"))
			r.Values["deployment"] = strings.Repeat("5", 32)
		}
		if name != "host" {
			delete(r.Values, "state_dir")
		}
		resources = append(resources, r)
	}
	return env.withProvider(terraform.Config{Resources: resources})
}

// A refused refresh cannot tell a kept resource from a renamed resource, and the resource's plan does
// not follow. That refusal's section therefore names the ID in place of the warning.
func TestAuthority_WarnsOfSharedDeploymentInRefusedPlan(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]string{"beside a kept resource": "a", "both are new": ""} {
		for order, pick := range orders {
			t.Run(name+"/"+order, func(t *testing.T) {
				env := newEnvironment(t, t.TempDir())
				state, _ := env.mustApply(env.authoritiesNamed(before), terraform.State{})
				config := env.authoritiesNamed("a b:staging")
				config.Resources[1].Values["deployment"] = config.Resources[0].Values["deployment"]
				env.core.Pick = pick
				_, diags := env.core.Plan(t.Context(), config, state, terraform.Options{})
				refreshRefused := diags.HasError("Key in state would be regenerated")
				if !diags.HasErrors() || !refreshRefused && !strings.Contains(diags.String(), sharingWarning) {
					t.Errorf("want a refusal and the warning:\n%s", diags)
				}
			})
		}
	}
}

func TestAuthority_WarnsOnlyIfNewResourceSharesDeployment(t *testing.T) {
	t.Parallel()
	const a, b = "billet_wire_authority.a", "billet_wire_authority.b"
	replace := terraform.Options{Replace: []string{a}}
	for name, c := range map[string]struct {
		before, after             string
		options                   terraform.Options
		moved                     []terraform.Move
		taint, createFirst, warns bool
	}{
		"both mint":                   {after: "a b", warns: true},
		"both adopt":                  {before: "host", after: "host a b", warns: true},
		"beside a kept resource":      {before: "a", after: "a b", warns: true},
		"without a refresh":           {before: "a", after: "a b", options: terraform.Options{SkipRefresh: true}, warns: true},
		"beside a replaced resource":  {before: "a", after: "a b", options: replace, warns: true},
		"changed to a kept ID":        {before: "a:staging b", after: "a b", warns: true},
		"changed to an unused ID":     {before: "a b", after: "a:staging b"},
		"changed, creating first":     {before: "a b", after: "a:staging b", createFirst: true},
		"single resource":             {after: "a"},
		"two deployments":             {after: "a b:staging"},
		"both are kept":               {before: "a b", after: "a b"},
		"new host":                    {before: "a", after: "a host"},
		"beside a host":               {before: "host", after: "a host"},
		"rename":                      {before: "a", after: "b"},
		"moved block":                 {before: "a", after: "b", moved: []terraform.Move{{From: a, To: b}}},
		"replacement":                 {before: "a", after: "a", options: replace},
		"replacement, creating first": {before: "a", after: "a", options: replace, createFirst: true},
		"replacement of one of two":   {before: "a b", after: "a b", options: replace},
		"taint":                       {before: "a", after: "a", taint: true},
		"taint, creating first":       {before: "a", after: "a", taint: true, createFirst: true},
		"destroy":                     {before: "a b", after: "a b", options: terraform.Options{Destroy: true}},
	} {
		for order, pick := range orders {
			t.Run(name+"/"+order, func(t *testing.T) {
				env := newEnvironment(t, t.TempDir())
				state, _ := env.mustApply(env.authoritiesNamed(c.before), terraform.State{})
				if c.taint {
					state = state.Taint(a)
				}
				config := env.authoritiesNamed(c.after)
				config.Moved, config.Resources[0].CreateBeforeDestroy = c.moved, c.createFirst
				env.core.Pick = pick
				plan, diags := env.core.Plan(t.Context(), config, state, c.options)
				env.requireNoErrors(diags)
				if got := strings.Contains(diags.String(), sharingWarning); got != c.warns {
					t.Errorf("the plan warns: %t, want %t\n%s", got, c.warns, diags)
				}
				_, diags = env.core.Apply(t.Context(), plan, state)
				env.requireNoErrors(diags)
				if !c.warns && strings.Contains(diags.String(), sharingWarning) {
					t.Errorf("the apply warns:\n%s", diags)
				}
			})
		}
	}
}
