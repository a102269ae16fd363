package life

import (
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// settle is the end of a life: the network works, nobody else acts, and the person does what the
// messages ask for. Three applies have to end in an empty plan. Where a refusal offers nothing to
// paste, a person has to mend the world by other means, and nothing is asked of the provider.
func (p *person) settle() (*Failure, error) {
	p.faults, p.saved = faults{}, nil
	if err := p.world.calm(); err != nil {
		return nil, err
	}
	for _, b := range p.blocks {
		b.fail = false
		for name, value := range b.values {
			b.values[name] = plainValue(value)
		}
	}
	var diags terraform.Diagnostics
	for range 6 { // three refusals, one for each thing that was done, and three applies
		p.last = nil
		r, err := p.planned(terraform.Options{})
		if err != nil {
			return nil, err
		}
		if failure := p.world.check(r); failure != nil {
			return failure, nil
		}
		if r.plan == nil {
			diags = r.diags
			if !p.paste() {
				p.world.stuck = p.last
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
		if failure := p.world.check(done); failure != nil {
			return failure, nil
		}
		diags = done.diags
		if diags.HasErrors() && strings.Contains(diags.String(), "restore-secret --secret-id fleet") {
			if err := p.world.restoreSecret(); err != nil {
				return nil, err
			}
		}
		if done.diags.HasErrors() && !p.paste() && p.mayForget() {
			p.world.stuck = p.last
			return nil, nil
		}
	}
	return broken(RuleLiveness, "the last words were: %s", diags), nil
}

// end is how everything ends: a destroy, and again once the person has done what the messages ask
// for.
func (p *person) end() (*Failure, error) {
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
	return broken(RuleEnd, "the last words were: %s", p.last), nil
}

// calm takes away what hinders the provider: guards, and finalizers that nobody ends.
func (w *world) calm() error {
	w.hindered, w.sight = false, nil
	for _, cluster := range clusterNames {
		guards["calm"](w.clusters[cluster])
		for _, namespace := range namespaces {
			if err := w.kube(cluster, namespace, "release"); err != nil {
				return err
			}
		}
	}
	return nil
}
