package life

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// stateObject is an object in a Terraform state, with its attributes decoded.
type stateObject struct {
	address string
	values  map[string]tftypes.Value
	// askedToDelete means that a destroy sent a delete request for the object and then failed.
	askedToDelete bool
}

func (o stateObject) text(name string) string { return textOf(o.values[name]) }

// liveKeys returns live_key_fingerprints.
func (o stateObject) liveKeys() []string {
	return strings.Fields(valueText(o.values["live_key_fingerprints"]))
}

// rotation formats rotate_when_changed as fmt formats the configured value, for comparison.
func (o stateObject) rotation() string {
	var found map[string]tftypes.Value
	if v := o.values["rotate_when_changed"]; v.IsNull() || v.As(&found) != nil {
		return fmt.Sprint(nil)
	}
	all := map[string]any{}
	for name, one := range found {
		all[name] = textOf(one)
	}
	return fmt.Sprint(any(all))
}

// stateObjects lists the state's objects of one resource type, including deposed objects.
func stateObjects(s terraform.State, kind string) []stateObject {
	var all []stateObject
	for address, instance := range s.Instances {
		if instance.Type != kind {
			continue
		}
		for _, one := range objects(instance) {
			all = append(all, stateObject{address, attributesOf(one.Value),
				bytes.Contains(one.Private, []byte("deleted_uid"))})
		}
	}
	return all
}

// attributesOf returns an object's attributes, or nil for a null object.
func attributesOf(v tftypes.Value) map[string]tftypes.Value {
	var values map[string]tftypes.Value
	_ = v.As(&values)
	return values
}

// plans reports whether the plan has the action for the address.
func (r *run) plans(action terraform.Action, address string) bool {
	return slices.ContainsFunc(r.plan.Changes, func(c *terraform.Change) bool {
		return c.Address == address && c.Action == action
	})
}

// creates reports whether the plan creates an instance at the address.
func (r *run) creates(address string) bool { return r.plans(terraform.Create, address) }

// replaces reports whether the plan replaces the instance at the address.
func (r *run) replaces(address string) bool {
	return slices.ContainsFunc(r.plan.Changes, func(c *terraform.Change) bool {
		return c.Address == address && c.Action.Replaces()
	})
}

// relocates reports whether the plan changes the instance's store, or adds its state_dir.
func (r *run) relocates(address string) bool {
	return slices.ContainsFunc(r.plan.Changes, func(c *terraform.Change) bool {
		before, after := attributesOf(c.Before), attributesOf(c.After)
		return c.Address == address && c.Action == terraform.Update &&
			(!before["store"].Equal(after["store"]) || before["state_dir"].IsNull() && !after["state_dir"].IsNull())
	})
}

// configured returns the configured resources of one type, or nil for a destroy run.
func (r *run) configured(kind string) []terraform.Resource {
	if r.options.Destroy {
		return nil
	}
	var all []terraform.Resource
	for _, one := range r.config.Resources {
		if one.Type == kind {
			all = append(all, one)
		}
	}
	return all
}

// argument returns the value that a string argument has at apply.
func argument(r terraform.Resource, name string) string {
	text, _ := plainValue(r.Values[name]).(string)
	return text
}

func plainValue(value any) any {
	switch v := value.(type) {
	case terraform.Unknown:
		return plainValue(v.Value)
	case terraform.Input:
		return plainValue(v.Value)
	}
	return value
}

func namespaceOf(r terraform.Resource) string {
	if found := argument(r, "namespace"); found != "" {
		return found
	}
	return "kube-system"
}

// publisher returns the configured resource that publishes to the named store, or nil.
func (r *run) publisher(place string) *terraform.Resource {
	for _, one := range r.configured(authorityType) {
		if storeName(one.Values["store"]) == place {
			return &one
		}
	}
	return nil
}
