package life

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// connect sets the Secret resource's kubernetes argument. Only a resource with its own connection
// saves a failed refresh; through the provider's connection, the refresh is an error.
//
//   - provider: no argument
//   - kubeconfig, kubeconfig-again: two different arguments that a refresh can use
//   - token: write-only credentials, which a refresh does not receive
func (p *person) connect(how string) error {
	p.connection = how
	switch how {
	case "provider", "token":
		return nil
	case "kubeconfig", "kubeconfig-again":
		p.env.lastSnapshot = nil
		return os.WriteFile(p.env.kubeconfigPath(), kubeconfig(), 0o600)
	}
	return errors.New("there is no connection " + how)
}

func (env *environment) kubeconfigPath() string { return filepath.Join(env.root, "kubeconfig") }

// kubeconfig has one context for each cluster, with the cluster's name.
func kubeconfig() []byte {
	var clusters, contexts string
	for _, name := range clusterNames {
		clusters += fmt.Sprintf("- {name: %s, cluster: {server: %q}}\n", name, clusterURL(name))
		contexts += fmt.Sprintf("- {name: %s, context: {cluster: %[1]s, user: me}}\n", name)
	}
	return fmt.Appendf(nil, "apiVersion: v1\nkind: Config\nclusters:\n%scontexts:\n%s"+
		"users:\n- {name: me, user: {token: %s}}\n", clusters, contexts, providerToken)
}

func clusterURL(name string) string { return "https://" + name + ".cluster.test" }

// ownConnection returns the Secret resource's kubernetes argument, or nil.
func (p *person) ownConnection() map[string]any {
	if p.connection == "provider" {
		return nil
	}
	if p.connection == "token" {
		return map[string]any{"host": clusterURL(p.cluster), "token": providerToken}
	}
	own := map[string]any{"config_path": p.env.kubeconfigPath(), "config_context": p.cluster}
	if p.connection == "kubeconfig-again" {
		own["request_timeout"] = "45s"
	}
	return own
}

// providerBlock returns the arguments of the provider block.
func (p *person) providerBlock() map[string]any {
	kubernetes := map[string]any{"host": clusterURL(p.cluster), "token": providerToken}
	aws := map[string]any{
		"region": region, "access_key": providerKey, "secret_key": "ABCDEFGHIJ",
		"skip_metadata_api_check": true,
	}
	if p.providerUnknown {
		kubernetes["host"] = terraform.Unknown{Value: kubernetes["host"]}
		aws["region"] = terraform.Unknown{Value: region}
	}
	if p.metadataOnly == byArgument {
		aws["metadata_only"] = true
	}
	return map[string]any{"kubernetes": kubernetes, "aws": aws}
}

// location returns the cluster/namespace of a Secret's state object. The object's own connection
// outranks the provider's connection.
func (r *run) location(o stateObject) string {
	own, cluster := attributesOf(o.values["kubernetes"]), r.cluster
	for _, name := range clusterNames {
		if textOf(own["config_context"]) == name || textOf(own["host"]) == clusterURL(name) {
			cluster = name
		}
	}
	return cluster + "/" + o.text("namespace")
}

// readsInPlan reports whether the refresh did not read the Secret through the configured
// connection, so that the plan of the update had to read the Secret.
func (r *run) readsInPlan(address string) bool {
	return r.changesConnection(address) || slices.ContainsFunc(r.plan.Changes, func(c *terraform.Change) bool {
		before := stateObject{values: attributesOf(c.Before)}
		return c.Address == address && c.Type == secretType && (before.usesToken() || before.refreshFailed())
	})
}

// changesConnection reports whether the plan changes the Secret resource's kubernetes argument.
func (r *run) changesConnection(address string) bool {
	return slices.ContainsFunc(r.plan.Changes, func(c *terraform.Change) bool {
		return c.Address == address && c.Type == secretType &&
			!attributesOf(c.Before)["kubernetes"].Equal(attributesOf(c.After)["kubernetes"])
	})
}

// readsInSecondPlan reports whether the Secret has its own connection, through which the plan during
// apply confirms an unchanged Secret.
func (r *run) readsInSecondPlan(address string) bool {
	return slices.ContainsFunc(r.plan.Changes, func(c *terraform.Change) bool {
		return c.Address == address && c.Type == secretType && !attributesOf(c.After)["kubernetes"].IsNull()
	})
}

// matchesTooLate reports whether every diagnostic concerns a Secret that is replaced through a
// changed connection without a refresh. That is a documented limit: only the apply can match the
// old instance with the new instance, and Terraform then rejects the accepted key before any write.
func (r *run) matchesTooLate(found terraform.Diagnostics) bool {
	return r.applies && r.options.SkipRefresh && !slices.ContainsFunc(found, func(d terraform.Diagnostic) bool {
		return !r.replaces(d.Address) || !r.readsInPlan(d.Address)
	})
}

// usesToken reports whether the object's own connection has write-only credentials.
func (o stateObject) usesToken() bool {
	return textOf(attributesOf(o.values["kubernetes"])["host"]) != ""
}
