package life

import (
	"context"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflogtest"
	"github.com/hashicorp/terraform-plugin-log/tfsdklogtest"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// run is one walk of Terraform: a plan, or an apply of it, with all that is known of it. An apply
// without a saved plan is two of them.
type run struct {
	who     *person
	config  terraform.Config
	options terraform.Options
	// before is the state that it began with, after the one that it ended with.
	before, after terraform.State
	plan          *terraform.Plan
	// from is the run that made the plan; nil for that one.
	from    *run
	applies bool
	diags   terraform.Diagnostics
	// seen and left are the world before and after.
	seen, left *sight
	secrets    []kubesim.Write
	calls      []awssim.Write
	faulty     bool
	forgotten  bool // what was written, by Terraform: it was killed, or the provider was
	full       bool // the disk: what is written again up to there looks as before
	// took is in the time of the life.
	took time.Duration
	// intruded is the world right after somebody else wrote in the middle of this walk; nil otherwise.
	intruded *sight
	// log is what the provider logged, if the person asked for it.
	log strings.Builder
}

// listening lets the provider log everything.
func (r *run) listening(ctx context.Context) context.Context {
	if !r.who.logs {
		return ctx
	}
	return tfsdklogtest.RootLogger(tflogtest.RootLogger(ctx, &r.log), &r.log)
}

// watch runs do and takes down what the provider did meanwhile.
func (w *world) watch(r *run, do func()) error {
	kube := map[string]int{}
	for name, cluster := range w.clusters {
		kube[name] = len(cluster.Writes())
	}
	aws := len(w.account.Writes())
	var err error
	if r.seen = w.sight; r.seen == nil {
		if r.seen, err = w.look(); err != nil {
			return err
		}
	}
	w.memory.forgetSpent(r)
	w.running = r
	began := time.Now()
	do()
	r.took = time.Since(began)
	w.running = nil
	for _, name := range clusterNames {
		for _, one := range w.clusters[name].Writes()[kube[name]:] {
			if one.User == providerUser {
				r.secrets = append(r.secrets, one)
			}
		}
	}
	for _, one := range w.account.Writes()[aws:] {
		if one.AccessKey == providerKey {
			r.calls = append(r.calls, one)
		}
	}
	r.left, err = w.look()
	return err
}

// still says that nothing happened between the plan and the apply, or while they ran.
func (r *run) still() bool {
	return r.applies && r.from.left == r.seen && r.intruded == nil && r.from.intruded == nil &&
		!r.faulty && !r.from.faulty
}

// flags reads the options of a run as they are written on the command line.
func (p *person) flags(words []string) (o terraform.Options, lost bool) {
	for _, word := range words {
		name, value, _ := strings.Cut(word, "=")
		switch name {
		case "-refresh":
			o.SkipRefresh = value == "false"
		case "-refresh-only":
			o.RefreshOnly = true
		case "-destroy":
			o.Destroy = true
		case "-target":
			o.Targets = append(o.Targets, p.blocks[value].address)
		case "-replace":
			o.Replace = append(o.Replace, p.blocks[value].address)
		case "-killed": // Terraform dies before it saves the state
			lost = true
		}
	}
	return o, lost
}

// planned is one `terraform plan`.
func (p *person) planned(o terraform.Options) (*run, error) {
	r := &run{who: p, config: p.config(), options: o, before: p.state, faulty: p.armed()}
	err := p.world.watch(r, func() {
		r.plan, r.diags = p.core.Plan(r.listening(p.world.ctx), r.config, p.state, o)
		r.after = p.state
	})
	p.disarm()
	p.last = r.diags
	return r, err
}

// apply carries out a plan that was made.
func (p *person) apply(from *run, lost bool) (*run, error) {
	r := &run{who: p, config: from.config, options: from.options, before: p.state, plan: from.plan,
		from: from, applies: true, faulty: p.armed(), full: p.faults.fullAt > 0}
	err := p.world.watch(r, func() {
		ctx, cancel := context.WithCancel(p.world.ctx)
		defer cancel()
		if p.reversed {
			p.core.Pick = func(ready int) int { return ready - 1 }
			defer func() { p.core.Pick = nil }()
		}
		r.after, r.diags = p.core.Apply(r.listening(ctx), from.plan, p.state)
	})
	r.forgotten = lost || p.world.death.happened()
	p.disarm()
	if !lost {
		p.state = r.after
	}
	p.last = append(p.last, r.diags...)
	if !r.diags.HasErrors() {
		p.moved, p.removed = nil, nil
	}
	return r, err
}

// armed lets the faults that were named happen from now on.
func (p *person) armed() bool {
	f := p.faults
	if f.decide != nil {
		p.world.network.Decide(f.decide)
	}
	p.world.death.arm(f)
	return f.decide != nil || f.dieAt > 0 || f.fullAt > 0
}

func (p *person) disarm() {
	p.world.network.Decide(noFault)
	p.world.death.arm(faults{})
}

// terraform runs a command and holds every walk of it to the rules.
func (p *person) terraform(do string, words []string) (*Failure, error) {
	o, lost := p.flags(words)
	o.Destroy = o.Destroy || do == "destroy"
	from := p.saved
	p.last = nil
	if do != "saved" {
		r, err := p.planned(o)
		if err != nil {
			return nil, err
		}
		if failure := p.world.check(r); failure != nil {
			return failure, nil
		}
		from = r
		if do == "save" {
			p.saved = r
		}
	}
	if do == "plan" || do == "save" || from == nil || from.plan == nil {
		return nil, nil
	}
	r, err := p.apply(from, lost)
	p.faults = faults{}
	if err != nil {
		return nil, err
	}
	return p.world.check(r), nil
}
