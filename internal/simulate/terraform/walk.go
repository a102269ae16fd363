package terraform

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// walk is one pass over the configuration, with providers of its own.
type walk struct {
	core *Core
	// ctx is that of every call; interrupt ends it, as the SDK's server does in StopProvider.
	ctx       context.Context
	interrupt context.CancelFunc
	schema    *schemas
	phase     phase
	config    Config
	options   Options
	// state is what the walk works on; refreshed, in a plan, what is told of the world.
	state, refreshed State
	changes          []*Change
	processes        map[string]*process
	lock             sync.Mutex
	closers          []func() Diagnostics
}

// process is the provider of one alias.
type process struct {
	tfprotov6.ProviderServer
	failed bool
}

func (c *Core) newWalk(ctx context.Context, p phase, config Config, state State, o Options) *walk {
	calls, interrupt := context.WithCancel(context.WithoutCancel(ctx))
	return &walk{core: c, ctx: calls, interrupt: interrupt, schema: c.prepare(calls), phase: p,
		config: config, options: o, state: state.clone(), refreshed: state.clone(),
		processes: map[string]*process{}}
}

// take runs the steps of a walk and ends its providers. An end of ctx is told to every provider,
// as Terraform does when it is interrupted.
func (w *walk) take(ctx context.Context, nodes []node) Diagnostics {
	unhook := context.AfterFunc(ctx, w.stop)
	defer unhook()
	diags := w.core.run(ctx, nodes)
	for _, closer := range w.closers {
		diags = append(diags, closer()...)
	}
	for _, alias := range sortedKeys(w.processes) {
		w.core.end(w.processes[alias].ProviderServer)
	}
	return diags
}

func (w *walk) stop() {
	w.lock.Lock()
	defer w.lock.Unlock()
	for _, p := range w.processes {
		_, _ = p.StopProvider(w.ctx, &tfprotov6.StopProviderRequest{})
	}
	w.interrupt()
}

// call asks a provider one thing. The context ends with the answer, as it does over gRPC: a client
// that was made with it and kept would be a dead one.
func call[Q, R any](w *walk, method func(context.Context, Q) (R, error), request Q) (R, error) {
	ctx, cancel := context.WithCancel(w.ctx)
	defer cancel()
	return method(ctx, request)
}

// provider gives the process of an alias, started and configured when it is first needed. What
// needs one that could not be configured fails without a word of its own.
func (w *walk) provider(alias string) (*process, Diagnostics) {
	w.lock.Lock()
	defer w.lock.Unlock()
	if p, ok := w.processes[alias]; ok {
		if p.failed {
			return nil, skipped()
		}
		return p, nil
	}
	p := &process{ProviderServer: w.core.NewProvider()}
	w.processes[alias] = p
	values := w.config.Providers[alias]
	if w.phase == validating && len(values) == 0 {
		return p, nil // without an argument there is nothing to validate
	}
	config := w.providerConfig(values)
	validated, err := call(w, p.ValidateProviderConfig, &tfprotov6.ValidateProviderConfigRequest{Config: config})
	diags := fromProvider("provider", validatedProvider(validated), err)
	if w.phase != validating && !diags.HasErrors() {
		r, err := call(w, p.ConfigureProvider, &tfprotov6.ConfigureProviderRequest{TerraformVersion: version,
			Config: config, ClientCapabilities: &tfprotov6.ConfigureProviderClientCapabilities{}})
		if r != nil {
			diags = append(diags, fromProvider("provider", r.Diagnostics, nil)...)
		}
		diags = append(diags, fromProvider("provider", nil, err)...)
	}
	p.failed = diags.HasErrors()
	return p, diags
}

// providerConfig is a provider block as it is sent. The block is the same in every
// walk of a phase, and worked out once.
func (w *walk) providerConfig(values map[string]any) *tfprotov6.DynamicValue {
	written := fmt.Sprint(w.phase, values)
	config, ok := w.core.written[written]
	if !ok {
		config = encode(w.schema.provider.of, w.evaluate(w.schema.provider, values))
		w.core.written[written] = config
	}
	return config
}

func validatedProvider(r *tfprotov6.ValidateProviderConfigResponse) []*tfprotov6.Diagnostic {
	if r == nil {
		return nil
	}
	return r.Diagnostics
}

// skipped marks a step as failed because its provider did.
func skipped() Diagnostics {
	return coreError("", "Skipped", "the provider could not be configured")
}

// evaluate gives the value of a block as far as this walk knows it.
func (w *walk) evaluate(k *kind, values map[string]any) tftypes.Value {
	if values == nil {
		values = map[string]any{}
	}
	all := fields(build(k.of, values, w.phase))
	for _, b := range k.blocks {
		if v := all[b.TypeName]; v.IsKnown() && v.IsNull() && !v.Type().Is(tftypes.Object{}) {
			all[b.TypeName] = build(v.Type(), []any{}, w.phase)
		}
	}
	return tftypes.NewValue(k.of, all)
}

// read opens an object of the state, which the provider may bring up to date first.
func (w *walk) read(address string, terms Instance, o *Object) (*Object, Diagnostics) {
	if o == nil {
		return nil, nil
	}
	p, diags := w.provider(terms.Alias)
	if diags.HasErrors() {
		return nil, diags
	}
	k := kindOf(w.schema.resources, terms.Type)
	raw, err := json.Marshal(plain(o.Value))
	must(err)
	r, err := call(w, p.UpgradeResourceState, &tfprotov6.UpgradeResourceStateRequest{TypeName: terms.Type,
		Version: k.version, RawState: &tfprotov6.RawState{JSON: raw}})
	if err != nil {
		return nil, append(diags, fromProvider(address, nil, err)...)
	}
	diags = append(diags, fromProvider(address, r.Diagnostics, nil)...)
	if diags.HasErrors() {
		return nil, diags
	}
	next := *o
	next.Value = decode(k.of, r.UpgradedState)
	return &next, diags
}

// refresh asks the provider what became of an object. A null value says that it is gone.
func (w *walk) refresh(address string, terms Instance, o *Object) (*Object, Diagnostics) {
	if o == nil {
		return nil, nil
	}
	p, diags := w.provider(terms.Alias)
	if diags.HasErrors() {
		return o, diags
	}
	k := kindOf(w.schema.resources, terms.Type)
	r, err := call(w, p.ReadResource, &tfprotov6.ReadResourceRequest{TypeName: terms.Type,
		CurrentState: encode(k.of, o.Value), Private: o.Private,
		ClientCapabilities: &tfprotov6.ReadResourceClientCapabilities{}})
	if err != nil {
		return o, append(diags, fromProvider(address, nil, err)...)
	}
	diags = append(diags, fromProvider(address, r.Diagnostics, nil)...)
	if diags.HasErrors() {
		return o, diags
	}
	next := *o
	next.Value, next.Private = decode(k.of, r.NewState), r.Private
	if !next.Value.IsFullyKnown() {
		diags = append(diags, fault(address, "Provider produced invalid object", "unknown values after refresh")...)
	}
	return &next, diags
}

// present turns an object that is gone into none.
func present(o *Object) *Object {
	if o == nil || o.Value.IsNull() {
		return nil
	}
	return o
}

// Change is what a plan does with one object.
type Change struct {
	Address     string
	Type, Alias string
	// Deposed is the key of the deposed object, "" for the current one.
	Deposed       string
	Action        Action
	Before, After tftypes.Value
	Private       []byte
}

// Options are the flags of a run.
type Options struct {
	SkipRefresh bool
	RefreshOnly bool
	Destroy     bool
	// Targets are addresses; what they depend on comes with them.
	Targets []string
	Replace []string
}

// Action is what a plan does with an object.
type Action string
