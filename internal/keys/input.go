package keys

// Input is what Decide knows besides the Secret, grouped by its source. Keys are named by their
// fingerprints, which are compared exactly because base64 is case-sensitive. "" means "not set".
type Input struct {
	Prior    Prior
	Settings Settings
	Reviewed Reviewed
}

// RequiredKeys returns the supplied keys with which Decide can do what the Input asks. A plan
// assumes these keys while the supplied keys are unknown. Nil means that any new key will do.
func (in Input) RequiredKeys() []string {
	switch {
	case in.Settings.Pinned != "":
		return []string{in.Settings.Pinned}
	case in.Settings.Rotate, in.Settings.AllowReplacing == in.Prior.Accepted:
		// A rotation, or a consent to replace the accepted key, takes any new key. So does a first
		// apply without a consent, for which both compared values are empty.
		return nil
	}
	return []string{in.Prior.Accepted}
}

// Settings is what the configuration asks for.
type Settings struct {
	// Pinned is the only primary key that may be accepted (primary_key_fingerprint).
	Pinned string
	// AllowReplacing consents to a new key in place of this lost key (allow_replacing_key).
	AllowReplacing string
	// Rotate asks to replace the accepted key, and no other key. If the Secret already holds a
	// different key, as after a rotation whose response was lost, that key is accepted instead.
	Rotate bool
	// KeepPrevious makes a rotation keep the old primary key after the new key (keep_previous_key).
	KeepPrevious bool
	// Promote names the key in the Secret that is to become the primary key (promote_key). Promote
	// consents to demoting the accepted key, and no other key.
	Promote string
	// PromoteChanged is true if Promote was set in this run, and is not left over from an earlier
	// run. Promote then also undoes a rotation that was never accepted.
	PromoteChanged bool
	// Relabel is true if labels or annotations are to change.
	Relabel bool
}

// allowsPrimary reports whether the pin, if there is one, allows the primary key.
func (s Settings) allowsPrimary(fingerprint string) bool {
	return s.Pinned == "" || s.Pinned == fingerprint
}

// Reviewed is what the plan showed. Apply stops rather than do something else. The zero value,
// which a plan uses, allows everything.
type Reviewed struct {
	// Primary is the primary key that the plan promised.
	Primary string
	// NewKey is true if the plan was to write a key that the plan could not name yet. Accepting
	// a different writer's key is then not what was reviewed.
	NewKey bool
	// Found lists the keys that the plan found in the Secret, and is empty if that is not known. A
	// key that is not in the list is never removed.
	Found []string
}
