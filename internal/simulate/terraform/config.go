package terraform

// Config is what a person wrote: one root module.
type Config struct {
	// Providers holds the arguments of each provider block by alias; "" is the one without.
	Providers map[string]map[string]any
	Resources []Resource
	Data      []Resource
	Ephemeral []Resource
	Moved     []Move
	Imports   []Import
	Removed   []Removal
}

// Resource is one instance of a resource, data or ephemeral block.
type Resource struct {
	// Address is the whole address, as in `example_thing.name["key"]`.
	Address string
	Type    string
	// Alias names the provider block.
	Alias  string
	Values map[string]any
	// CreateBeforeDestroy is the argument of the lifecycle block.
	CreateBeforeDestroy bool
	// IgnoreChanges are the arguments, or parts of them, that the lifecycle block names.
	IgnoreChanges []string
	// ProvisionerFails lets a creation-time provisioner of the resource fail.
	ProvisionerFails bool
	DependsOn        []string
}

// Move is a moved block.
type Move struct{ From, To string }

// Import is an import block; it does nothing where the address already has an object.
type Import struct{ ID, To string }

// Removal is a removed block. Destroy false forgets the object and leaves it alone.
type Removal struct {
	From    string
	Destroy bool
}

// Unknown is a value that only the apply walk knows.
type Unknown struct{ Value any }

// Changing is an ephemeral value that the plan and the apply both know, and that differs between them.
type Changing struct{ AtPlan, AtApply any }

// Input is a value that every walk but validate knows: a root variable.
type Input struct{ Value any }

func find(resources []Resource, address string) (Resource, bool) {
	for _, one := range resources {
		if one.Address == address {
			return one, true
		}
	}
	return Resource{}, false
}

// replacedFirst says whether a resource is created before it is destroyed: because it says so, or
// because what depends on it does.
func (c Config) replacedFirst(address string) bool {
	return c.replacedFirstAfter(address, map[string]bool{})
}

func (c Config) replacedFirstAfter(address string, seen map[string]bool) bool {
	if seen[address] {
		return false
	}
	seen[address] = true
	for _, one := range c.Resources {
		if one.Address == address && one.CreateBeforeDestroy {
			return true
		}
		for _, needed := range one.DependsOn {
			if needed == address && c.replacedFirstAfter(one.Address, seen) {
				return true
			}
		}
	}
	return false
}
