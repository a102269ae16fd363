package lifecycle

import "slices"

// RefreshStatus says how the live attributes in state were read. It tells the plan whether to
// decide from the state, to read for itself, or to leave the checks to apply.
type RefreshStatus int

// The order matters: if an earlier release stored several values at once, the highest value counts.
const (
	// Refreshed means that the last refresh or apply read through the connection in state.
	Refreshed RefreshStatus = iota
	// ConnectionChanged means that the refresh succeeded, but the configuration now has a different
	// connection. The state may then describe a different object. This value is never stored.
	ConnectionChanged
	// ConnectionUnusable means that the connection in state is missing or invalid on this machine.
	ConnectionUnusable
	// ConnectionFailed means that the read failed, and only a changed connection can pass the plan.
	ConnectionFailed
	// ConnectionUnknown means that provider settings were unknown. The second plan, during apply,
	// must then leave the same values unknown as the first plan.
	ConnectionUnknown
	// WriteOnlyCredentials means that the last apply used write-only credentials. Terraform passes
	// those neither to a refresh nor to a destroy, so only a plan or an apply can read.
	WriteOnlyCredentials
)

// AsBoolEntry maps these statuses to one stored boolean. A stored true loads as the first value.
func (r *RefreshStatus) AsBoolEntry(key string, values ...RefreshStatus) PrivateEntry {
	var set bool
	flag := NewPrivateEntry(key, &set)
	decode := func(stored []byte) error {
		err := flag.decode(stored)
		if set {
			*r = max(*r, values[0])
		}
		return err
	}
	return PrivateEntry{key, decode, func(stored []byte) ([]byte, error) {
		set = slices.Contains(values, *r)
		return flag.encode(stored)
	}}
}
