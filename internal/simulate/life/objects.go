package life

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// remembered is an object of a state with its attributes opened.
type remembered struct {
	address string
	values  map[string]tftypes.Value
	// askedToDelete says that a destroy has asked to delete it, and failed.
	askedToDelete bool
}

func (o remembered) text(name string) string { return textOf(o.values[name]) }

// rotation is rotate_when_changed as fmt prints the one of a configuration.
func (o remembered) rotation() string {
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

// recall lists the objects of a type in a state, deposed ones too.
func recall(s terraform.State, kind string) []remembered {
	var all []remembered
	for address, instance := range s.Instances {
		if instance.Type != kind {
			continue
		}
		for _, one := range objects(instance) {
			all = append(all, remembered{address, opened(one.Value),
				bytes.Contains(one.Private, []byte("deleted_uid"))})
		}
	}
	return all
}

// opened are the attributes of an object, none of one that is null.
func opened(v tftypes.Value) map[string]tftypes.Value {
	var values map[string]tftypes.Value
	_ = v.As(&values)
	return values
}

// creates says that the plan makes a new object at the address.
func (r *run) creates(address string) bool {
	return slices.ContainsFunc(r.plan.Changes, func(c *terraform.Change) bool {
		return c.Address == address && c.Action == terraform.Create
	})
}

// replaces says that the plan puts a new object in the place of the one at the address.
func (r *run) replaces(address string) bool {
	return slices.ContainsFunc(r.plan.Changes, func(c *terraform.Change) bool {
		return c.Address == address && c.Action.Replaces()
	})
}

// moves says that the plan takes an object to another store, or to its first host.
func (r *run) moves(address string) bool {
	return slices.ContainsFunc(r.plan.Changes, func(c *terraform.Change) bool {
		before, after := opened(c.Before), opened(c.After)
		return c.Address == address && c.Action == terraform.Update &&
			(!before["store"].Equal(after["store"]) || before["state_dir"].IsNull() && !after["state_dir"].IsNull())
	})
}

// wanted is a resource of a configuration that the run does not destroy.
func (r *run) wanted(kind string) []terraform.Resource {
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

// argument is a text of a configuration as apply knows it.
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

// publisher is the block that publishes at a place.
func (r *run) publisher(place string) *terraform.Resource {
	for _, one := range r.wanted(authorityType) {
		if placeOf(one.Values["store"]) == place {
			return &one
		}
	}
	return nil
}
