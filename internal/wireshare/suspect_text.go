package wireshare

import "fmt"

// InputNames are the caller's names for its inputs. Each name fits after the word "Check".
type InputNames struct {
	ID, Host, Store, Fingerprint string
	// Sources is a sentence about where the inputs come from, or "".
	Sources string
	// StoreRoute is what selects a store besides its name, such as "AWS account".
	StoreRoute string
	// StateStore and NewStore describe the two stores of SuspectNewStore.
	StateStore, NewStore string
}

// suspicion returns the sentences that name the suspect, or "".
func (r *Refusal) suspicion(suspect Suspect, names InputNames) string {
	const foreignFingerprint = "The fingerprint may be from another deployment."
	check := func(inputs string) string { return join("Check "+inputs+".", names.Sources) }
	switch suspect {
	case SuspectID:
		return join("The other inputs belong to deployment "+r.storeDeployment+", so the deployment ID is the "+
			"odd one out.", check(names.ID))
	case SuspectHost:
		if r.Published == "" {
			return check(names.Host)
		}
		return join("The store has the expected authority, so the host is the odd one out.", check(names.Host))
	case SuspectStore:
		if r.Published == "" {
			return check(names.Store)
		}
		return join("The other inputs match this host, so the store is the odd one out.", check(names.Store))
	case SuspectNewStore:
		return join(fmt.Sprintf("The state names the store %s, but this run names %s.", names.StateStore,
			names.NewStore), names.Sources)
	case SuspectFingerprint:
		return join("The host and the store agree, so "+names.Fingerprint+" is the odd one out.", foreignFingerprint)
	case SuspectIDOrHost:
		if r.Published != "" && r.storeDeployment == "" { // the store agrees with the ID
			return join("This may be the wrong host or directory, or the disk may be a clone that holds another "+
				"deployment's key. The ID and the store may also be another environment's.",
				check(names.Host+", then "+names.ID))
		}
		return join("The deployment ID may be mistyped, this may be the wrong host or directory, or the disk may be "+
			"a clone that holds another deployment's key.", check(names.ID+", then "+names.Host))
	case SuspectIDOrStore:
		return check(names.ID + ", then " + names.Store)
	case SuspectHostOrDamage:
		return "First check that this run is on the right host, with the right disk mounted."
	case SuspectStoreOrDamage:
		return "First check that this run uses the right " + names.StoreRoute + "."
	case SuspectEitherOrDamage:
		return "First check " + names.Host + ", then " + names.Store + "."
	case NoSuspect:
		if r.isAny(ErrUnexpected) {
			return join(foreignFingerprint, check(names.Fingerprint+", then "+names.Host+", then "+names.Store))
		}
	}
	return ""
}
