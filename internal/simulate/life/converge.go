package life

import (
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// converge ends a scenario: the network works, nobody else acts, and the person follows the
// diagnostics. The plan must be empty after three applies. If an error offers no remedy to paste,
// the person would have to intervene by other means, so convergence is not required.
func (p *person) converge() (*Failure, error) {
	p.failures, p.outage, p.saved = injectedFailures{}, network.Fault{}, nil
	p.providerUnknown, p.metadataOnly = false, readsValues
	if err := p.env.removeObstacles(); err != nil {
		return nil, err
	}
	for _, b := range p.blocks {
		b.fail = false
		for name, value := range b.values {
			b.values[name] = plainValue(value)
		}
	}
	var diags terraform.Diagnostics
	for range 6 { // three refusals, one per earlier event, and three applies
		p.last = nil
		r, err := p.runPlan(terraform.Options{})
		if err != nil {
			return nil, err
		}
		if failure := p.env.check(r); failure != nil {
			return failure, nil
		}
		if r.plan == nil {
			diags = r.diags
			if !p.paste() {
				p.env.stuck = p.last
				return nil, nil
			}
			continue
		}
		if r.plan.Empty() {
			return nil, nil
		}
		done, err := p.apply(r, false)
		if err != nil {
			return nil, err
		}
		if failure := p.env.check(done); failure != nil {
			return failure, nil
		}
		diags = done.diags
		if diags.HasErrors() && strings.Contains(diags.String(), "restore-secret --secret-id fleet") {
			if err := p.env.restoreSecret(); err != nil {
				return nil, err
			}
		}
		if done.diags.HasErrors() && !p.paste() && p.mayForget() {
			p.env.stuck = p.last
			return nil, nil
		}
	}
	return violation(RuleLiveness, "the last words were: %s", diags), nil
}

// destroyAll runs destroy, and retries after the person has followed the diagnostics.
func (p *person) destroyAll() (*Failure, error) {
	for range 3 {
		if failure, err := p.terraform("destroy", nil); failure != nil || err != nil {
			return failure, err
		}
		if len(p.state.Instances) == 0 || !p.paste() {
			return nil, nil
		}
		if failure, err := p.terraform("apply", nil); failure != nil || err != nil {
			return failure, err
		}
	}
	return violation(RuleDestroyCompletes, "the last words were: %s", p.last), nil
}

// removeObstacles removes the cluster policies and finalizers that obstruct the provider.
func (env *environment) removeObstacles() error {
	env.obstructed, env.lastSnapshot = false, nil
	for _, cluster := range clusterNames {
		clusterPolicies["calm"](env.clusters[cluster])
		for _, namespace := range namespaces {
			if err := env.kube(cluster, namespace, "release"); err != nil {
				return err
			}
		}
	}
	return nil
}
