package terraform

import (
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// send calls ApplyResourceChange and returns the object to save. After an error, that is the
// provider's result, or the prior object if the result is null. If the provider crashes during an
// update, Terraform keeps the prior attributes but saves no private state.
func (w *walk) send(c *Change, current *Object, config tftypes.Value) (*Object, Diagnostics) {
	p, diags := w.provider(c.Alias)
	if diags.HasErrors() {
		return current, diags
	}
	k := kindOf(w.schema.resources, c.Type)
	r, err := call(w, p.ApplyResourceChange, &tfprotov6.ApplyResourceChangeRequest{TypeName: c.Type,
		PriorState: encode(k.of, c.Before), PlannedState: encode(k.of, c.After),
		Config: encode(k.of, config), PlannedPrivate: c.Private})
	next, private := c.Before, []byte(nil)
	if err != nil {
		diags = append(diags, fromProvider(c.Address, nil, err)...)
		if c.Action == Delete {
			next = null(k.of)
		}
	} else {
		diags = append(diags, fromProvider(c.Address, r.Diagnostics, nil)...)
		next, private = decode(k.of, r.NewState), r.Private
	}
	diags = append(diags, checkResult(c, next, diags.HasErrors())...)
	next = unknownAsNull(next)
	if next.IsNull() {
		if diags.HasErrors() {
			return current, diags
		}
		return nil, diags
	}
	object := Object{Value: next, Private: private}
	if diags.HasErrors() && current != nil {
		object.Tainted, object.Dependencies = current.Tainted, current.Dependencies
	}
	return &object, diags
}

func checkResult(c *Change, next tftypes.Value, failed bool) Diagnostics {
	const invalid = "Provider returned invalid result object after apply"
	var diags Diagnostics
	if !next.IsFullyKnown() {
		diags = append(diags, providerBug(c.Address, invalid, "unknown values after apply")...)
	}
	if failed || diags.HasErrors() {
		return diags
	}
	if c.Action == Delete {
		if !next.IsNull() {
			return providerBug(c.Address, invalid, "a non-null object after delete")
		}
		return nil
	}
	diags = providerBugs(c.Address, "Provider produced inconsistent result after apply",
		changedSince(c.After, next, c.Address))
	if !diags.HasErrors() && next.IsNull() {
		diags = providerBug(c.Address, invalid, "a null object after "+string(c.Action))
	}
	return diags
}

// destroy deletes the current object, as planned.
func (w *walk) destroy(c *Change) Diagnostics {
	o, diags := w.read(c.Address, c.owner(), w.state.Instances[c.Address].Current)
	if diags.HasErrors() || present(o) == nil {
		return diags
	}
	nothing := null(kindOf(w.schema.resources, c.Type).of)
	next, stepDiags := w.send(&Change{Address: c.Address, Type: c.Type, Alias: c.Alias, Action: Delete,
		Before: c.Before, After: nothing, Private: c.Private}, o, nothing)
	w.state.setCurrent(c.Address, c.owner(), next)
	return append(diags, stepDiags...)
}

// destroyDeposed plans the deletion of a deposed object again, and then deletes the object.
func (w *walk) destroyDeposed(c *Change, key string) Diagnostics {
	o, diags := w.read(c.Address, c.owner(), w.state.Instances[c.Address].Deposed[key])
	if diags.HasErrors() || o == nil {
		return diags
	}
	final, stepDiags := w.planDestroy(c.Address, key, c.owner(), o)
	diags = append(diags, stepDiags...)
	if diags.HasErrors() {
		return diags
	}
	next, stepDiags := w.send(final, o, final.After)
	w.state.setDeposed(c.Address, key, next)
	return append(diags, stepDiags...)
}
