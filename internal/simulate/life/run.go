package life

import (
	"context"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-log/tflogtest"
	"github.com/hashicorp/terraform-plugin-log/tfsdklogtest"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// run records one Terraform plan or one apply. `terraform apply` without a saved plan is two runs.
type run struct {
	who     *person
	config  terraform.Config
	options terraform.Options
	// cluster and providerUnknown describe the provider block in config.
	cluster         string
	providerUnknown bool
	metadataOnly    metadataSetting
	// before and after are the Terraform state at the start and the end of the run.
	before, after terraform.State
	plan          *terraform.Plan
	// from is the plan run whose plan this run applies. It is nil if this run is itself a plan.
	from    *run
	applies bool
	diags   terraform.Diagnostics
	// start and end are snapshots of the environment before and after the run.
	start, end      *snapshot
	secretWrites    []kubesim.Write
	awsWrites       []awssim.Write
	valueReads      int // requests for the value of an AWS store
	failureInjected bool
	stateLost       bool // Terraform or the provider was killed, so the state does not record the writes
	diskFull        bool // the disk filled up, so a completed write can leave the disk unchanged
	// took is the duration in simulated time.
	took time.Duration
	// afterRace is the snapshot taken right after a competing write during this run, or nil.
	afterRace *snapshot
	// log is the provider's log, if the person enabled logging.
	log strings.Builder
}

// withLogger captures the provider's log at every level, if the person enabled logging.
func (r *run) withLogger(ctx context.Context) context.Context {
	if !r.who.logs {
		return ctx
	}
	return tfsdklogtest.RootLogger(tflogtest.RootLogger(ctx, &r.log), &r.log)
}

// record calls do, and records the provider's writes and the snapshots around the call.
func (env *environment) record(r *run, do func()) error {
	kube := map[string]int{}
	for name, cluster := range env.clusters {
		kube[name] = len(cluster.Writes())
	}
	aws, reads := len(env.account.Writes()), valueReads(env.network.Tally())
	var err error
	if r.start = env.lastSnapshot; r.start == nil {
		if r.start, err = env.takeSnapshot(); err != nil {
			return err
		}
	}
	env.history.forgetSpent(r)
	env.running = r
	time.Sleep(time.Millisecond) // real runs never share a refresh_failed_at
	began := time.Now()
	do()
	r.took = time.Since(began)
	env.running, r.valueReads = nil, valueReads(env.network.Tally())-reads
	for _, name := range clusterNames {
		for _, one := range env.clusters[name].Writes()[kube[name]:] {
			if one.User == providerUser {
				r.secretWrites = append(r.secretWrites, one)
			}
		}
	}
	for _, one := range env.account.Writes()[aws:] {
		if one.AccessKey == providerKey {
			r.awsWrites = append(r.awsWrites, one)
		}
	}
	r.end, err = env.takeSnapshot()
	return err
}

// undisturbed reports whether the run is an apply with no external change or injected failure since
// its plan began.
func (r *run) undisturbed() bool {
	return r.applies && r.from.end == r.start && r.afterRace == nil && r.from.afterRace == nil &&
		!r.failureInjected && !r.from.failureInjected
}

// erasedPrivateState reports whether Terraform saved the state after the provider crashed. That is a
// documented limit: such a state may lack the private state. Call it only right after the apply.
func (r *run) erasedPrivateState() bool {
	return r.stateLost && r.who.state.Serial != r.before.Serial
}

// flags parses Terraform command-line flags.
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
		case "-killed": // Terraform is killed before it saves the state
			lost = true
		}
	}
	return o, lost
}

// runPlan runs `terraform plan`.
func (p *person) runPlan(o terraform.Options) (*run, error) {
	r := &run{who: p, config: p.config(), options: o, before: p.state, failureInjected: p.arm(),
		cluster: p.cluster, providerUnknown: p.providerUnknown, metadataOnly: p.metadataOnly}
	err := p.env.record(r, func() {
		r.plan, r.diags = p.core.Plan(r.withLogger(p.env.ctx), r.config, p.state, o)
		r.after = p.state
	})
	p.disarm()
	p.last = r.diags
	return r, err
}

// apply applies the plan of the earlier run given in from.
func (p *person) apply(from *run, lost bool) (*run, error) {
	r := &run{who: p, config: from.config, options: from.options, before: p.state, plan: from.plan,
		from: from, applies: true, failureInjected: p.arm(), diskFull: p.failures.diskFullAt > 0,
		cluster: from.cluster, providerUnknown: from.providerUnknown, metadataOnly: readsValues}
	if from.metadataOnly == byArgument {
		r.metadataOnly = byArgument
	} else if p.metadataOnly == byVariable {
		r.metadataOnly = byVariable
	}
	err := p.env.record(r, func() {
		ctx, cancel := context.WithCancel(p.env.ctx)
		defer cancel()
		if p.reversed {
			p.core.Pick = func(ready int) int { return ready - 1 }
			defer func() { p.core.Pick = nil }()
		}
		r.after, r.diags = p.core.Apply(r.withLogger(ctx), from.plan, p.state)
	})
	r.stateLost = lost || p.env.injector.hasCrashed()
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

// arm activates the person's injected failures, and reports whether there are any.
func (p *person) arm() bool {
	f := p.failures
	if p.outage.Kind != network.None {
		f.decide = func(network.Request) network.Fault { return p.outage }
	}
	if f.decide != nil {
		p.env.network.Decide(f.decide)
	}
	p.env.injector.arm(f)
	return f.decide != nil || f.crashAt > 0 || f.diskFullAt > 0
}

func (p *person) disarm() {
	p.env.network.Decide(noFailure)
	p.env.injector.arm(injectedFailures{})
}

// terraform runs a command, and checks its plan and its apply against the rules.
func (p *person) terraform(do string, words []string) (*Failure, error) {
	o, lost := p.flags(words)
	o.Destroy = o.Destroy || do == "destroy"
	from := p.saved
	p.last = nil
	if do != "saved" {
		r, err := p.runPlan(o)
		if err != nil {
			return nil, err
		}
		if failure := p.env.check(r); failure != nil {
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
	p.failures = injectedFailures{}
	if err != nil {
		return nil, err
	}
	return p.env.check(r), nil
}
