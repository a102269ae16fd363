package terraform

import (
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// The actions of a plan.
const (
	NoOp             Action = "no-op"
	Create           Action = "create"
	Update           Action = "update"
	Delete           Action = "delete"
	DeleteThenCreate Action = "delete then create"
	CreateThenDelete Action = "create then delete"
	Forget           Action = "forget"
	Read             Action = "read"
)

// Replaces says whether the action is a replacement, in either order.
func (a Action) Replaces() bool { return a == DeleteThenCreate || a == CreateThenDelete }

func (c *Change) owner() Instance { return Instance{Type: c.Type, Alias: c.Alias} }

// planObject plans one configured resource. During apply, earlier is the change from the original
// plan.
func (w *walk) planObject(r Resource, earlier *Change, current *Object, first bool) (*Change, Diagnostics) {
	p, diags := w.provider(r.Alias)
	if diags.HasErrors() {
		return nil, diags
	}
	k := kindOf(w.schema.resources, r.Type)
	if earlier != nil {
		first = earlier.Action == CreateThenDelete
	}
	config := w.evaluate(k, r.Values)
	prior, private, tainted := null(k.of), []byte(nil), null(k.of)
	switch {
	case current != nil && current.Tainted:
		tainted = current.Value
	case current != nil:
		prior, private = current.Value, current.Private
	}
	diags = append(diags, w.validateResource(p, r, config)...)
	if diags.HasErrors() {
		return nil, diags
	}
	kept := ignoring(r.IgnoreChanges, prior, config)
	planned, more := w.ask(p, k, r, prior, kept, private)
	diags = append(diags, more...)
	if diags.HasErrors() {
		return nil, diags
	}
	after := decode(k.of, planned.PlannedState)
	diags = append(diags, providerBugs(r.Address, "Provider produced invalid plan",
		planViolations(k.shape, prior, kept, after, r.Address))...)
	if diags.HasErrors() {
		return nil, diags
	}
	action := w.action(k, r.Address, prior, after, planned.RequiresReplace, first)
	if action.Replaces() {
		planned, more = w.ask(p, k, r, null(k.of), config, planned.PlannedPrivate)
		diags = append(diags, more...)
		if diags.HasErrors() {
			return nil, diags
		}
		after = decode(k.of, planned.PlannedState)
	}
	if action == Create && !tainted.IsNull() {
		action, prior = replacement(first), tainted
	}
	if earlier != nil && earlier.Action.Replaces() && action == Create {
		action, prior = earlier.Action, earlier.Before
	}
	return &Change{Address: r.Address, Type: r.Type, Alias: r.Alias, Action: action, Before: prior,
		After: after, Private: planned.PlannedPrivate}, diags
}

// ignoring applies ignore_changes: it returns the configuration with the prior values of the given
// arguments. An apply and the plan of a replacement receive the unmodified configuration.
func ignoring(arguments []string, prior, config tftypes.Value) tftypes.Value {
	for _, name := range arguments {
		config = ignoringOne(strings.Split(name, "."), prior, config)
	}
	return config
}

func ignoringOne(path []string, prior, config tftypes.Value) tftypes.Value {
	if prior.IsNull() || config.IsNull() || !config.IsKnown() {
		return config
	}
	var had, values map[string]tftypes.Value
	must(prior.As(&had))
	must(config.As(&values))
	values = maps.Clone(values) // As returns the value's own map
	name := path[0]
	if len(path) > 1 {
		values[name] = ignoringOne(path[1:], had[name], values[name])
	} else {
		values[name] = had[name]
	}
	return tftypes.NewValue(config.Type(), values)
}

func (w *walk) validateResource(p *process, r Resource, config tftypes.Value) Diagnostics {
	response, err := call(w, p.ValidateResourceConfig, &tfprotov6.ValidateResourceConfigRequest{
		TypeName: r.Type, Config: encode(config.Type(), config),
		ClientCapabilities: &tfprotov6.ValidateResourceConfigClientCapabilities{
			WriteOnlyAttributesAllowed: true}})
	if err != nil {
		return fromProvider(r.Address, nil, err)
	}
	return fromProvider(r.Address, response.Diagnostics, nil)
}

// ask sends one PlanResourceChange.
func (w *walk) ask(p *process, k *kind, r Resource, prior, config tftypes.Value, private []byte) (
	*tfprotov6.PlanResourceChangeResponse, Diagnostics) {
	planned, err := call(w, p.PlanResourceChange, &tfprotov6.PlanResourceChangeRequest{TypeName: r.Type,
		PriorState: encode(k.of, prior), Config: encode(k.of, config),
		ProposedNewState: encode(k.of, proposedNew(k.shape, prior, config)), PriorPrivate: private,
		ClientCapabilities: &tfprotov6.PlanResourceChangeClientCapabilities{}})
	if err != nil {
		return nil, fromProvider(r.Address, nil, err)
	}
	return planned, fromProvider(r.Address, planned.Diagnostics, nil)
}

func replacement(first bool) Action {
	if first {
		return CreateThenDelete
	}
	return DeleteThenCreate
}

func (w *walk) action(k *kind, address string, prior, after tftypes.Value,
	requires []*tftypes.AttributePath, first bool) Action {
	replace := slices.Contains(w.options.Replace, address)
	for _, path := range requires {
		replace = replace || pathChanged(k, path, prior, after)
	}
	switch {
	case prior.IsNull():
		return Create
	case replace:
		return replacement(first)
	case same(prior, after):
		return NoOp
	}
	return Update
}

// same is Terraform's equality, in which an unknown value equals nothing.
func same(a, b tftypes.Value) bool {
	return a.IsFullyKnown() && b.IsFullyKnown() && a.Equal(b)
}

// pathChanged reports whether the value at a path that requires replacement has changed. A
// write-only attribute always counts as changed.
func pathChanged(k *kind, path *tftypes.AttributePath, prior, after tftypes.Value) bool {
	if prior.IsNull() {
		return false
	}
	for _, a := range k.attributes {
		if steps := path.Steps(); len(steps) == 1 && steps[0] == tftypes.AttributeName(a.Name) && a.WriteOnly {
			return true
		}
	}
	was, _, err := tftypes.WalkAttributePath(prior, path)
	is, _, otherErr := tftypes.WalkAttributePath(after, path)
	if err != nil || otherErr != nil {
		return err == nil || otherErr == nil
	}
	old, ok := was.(tftypes.Value)
	next, okToo := is.(tftypes.Value)
	return !ok || !okToo || !same(old, next)
}

// planDestroy plans the deletion of an object.
func (w *walk) planDestroy(address, key string, owner Instance, o *Object) (*Change, Diagnostics) {
	k := kindOf(w.schema.resources, owner.Type)
	c := &Change{Address: address, Type: owner.Type, Alias: owner.Alias, Deposed: key, Action: NoOp,
		Before: null(k.of), After: null(k.of)}
	if present(o) == nil {
		return c, nil
	}
	p, diags := w.provider(owner.Alias)
	if diags.HasErrors() {
		return nil, diags
	}
	nothing := encode(k.of, null(k.of))
	r, err := call(w, p.PlanResourceChange, &tfprotov6.PlanResourceChangeRequest{TypeName: owner.Type,
		PriorState: encode(k.of, o.Value), Config: nothing, ProposedNewState: nothing,
		PriorPrivate: o.Private, ClientCapabilities: &tfprotov6.PlanResourceChangeClientCapabilities{}})
	if err != nil {
		return nil, append(diags, fromProvider(address, nil, err)...)
	}
	diags = append(diags, fromProvider(address, r.Diagnostics, nil)...)
	if !diags.HasErrors() && !decode(k.of, r.PlannedState).IsNull() {
		diags = append(diags, providerBug(address, "Provider produced invalid plan", "a non-null destroy value")...)
	}
	c.Action, c.Before, c.Private = Delete, o.Value, r.PlannedPrivate
	return c, diags
}
