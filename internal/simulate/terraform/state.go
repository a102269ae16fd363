package terraform

import (
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// State is what Terraform remembers between runs. The zero value is the state before the first.
type State struct {
	// Lineage and Serial say which state a plan was made for.
	Lineage   string
	Serial    int
	Instances map[string]Instance
}

// Instance is one address of a state.
type Instance struct {
	Type  string
	Alias string
	// Current is nil where only deposed objects are left.
	Current *Object
	Deposed map[string]*Object
}

// Object is one object of a state. It is never changed once it is in a state.
type Object struct {
	Value               tftypes.Value
	Private             []byte
	Tainted             bool
	CreateBeforeDestroy bool
	Dependencies        []string
}

// Taint gives the state after `terraform taint`, and Untaint the one after `terraform untaint`.
func (s State) Taint(address string) State   { return s.mark(address, true) }
func (s State) Untaint(address string) State { return s.mark(address, false) }

func (s State) mark(address string, tainted bool) State {
	next := s.clone()
	if instance := next.Instances[address]; instance.Current != nil {
		object := *instance.Current
		object.Tainted = tainted
		next.setCurrent(address, instance, &object)
		next.Serial++
	}
	return next
}

// Forget gives the state after `terraform state rm`.
func (s State) Forget(address string) State {
	next := s.clone()
	delete(next.Instances, address)
	next.Serial++
	return next
}

func (s State) clone() State {
	instances := make(map[string]Instance, len(s.Instances))
	for address, instance := range s.Instances {
		instance.Deposed = maps.Clone(instance.Deposed)
		instances[address] = instance
	}
	s.Instances = instances
	return s
}

// setCurrent writes the current object of an address, and drops an address that holds nothing.
func (s State) setCurrent(address string, terms Instance, object *Object) {
	instance := s.Instances[address]
	instance.Type, instance.Alias = terms.Type, terms.Alias
	instance.Current = object
	s.set(address, instance)
}

func (s State) setDeposed(address, key string, object *Object) {
	instance := s.Instances[address]
	if object == nil {
		delete(instance.Deposed, key)
	} else {
		if instance.Deposed == nil {
			instance.Deposed = map[string]*Object{}
		}
		instance.Deposed[key] = object
	}
	s.set(address, instance)
}

func (s State) set(address string, instance Instance) {
	if instance.Current == nil && len(instance.Deposed) == 0 {
		delete(s.Instances, address)
		return
	}
	s.Instances[address] = instance
}

// equal says whether two states hold the same, which is when Terraform writes no new serial.
func (s State) equal(other State) bool {
	return maps.EqualFunc(s.Instances, other.Instances, func(a, b Instance) bool {
		return a.Type == b.Type && a.Alias == b.Alias && a.Current.equal(b.Current) &&
			maps.EqualFunc(a.Deposed, b.Deposed, (*Object).equal)
	})
}

func (o *Object) equal(other *Object) bool {
	if o == nil || other == nil {
		return o == other
	}
	return o.Value.Equal(other.Value) && string(o.Private) == string(other.Private) &&
		o.Tainted == other.Tainted && o.CreateBeforeDestroy == other.CreateBeforeDestroy &&
		slices.Equal(o.Dependencies, other.Dependencies)
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
