// Package keys provisions the Secret that holds the gossip keys of an Antrea cluster.
//
// Agents encrypt with the first key in the Secret, the primary key, and two agents with different
// primary keys may not hear each other. A key that agents may be using is therefore never changed
// unless the configuration asks for a rotation, or consents to replacing that key by naming it.
// The accepted key is the primary key that the last apply recorded. History says which key is in use.
// An Observation and an error name keys only by their fingerprints. Reveal and
// SecretWatcher deliver the Secret's keys themselves.
//
// EnsureSecret reads the Secret, decides, writes, and reads back a write that failed. Decide is its
// decision table. Run watches the Secret afterwards and restores lost keys. DeleteAccepted deletes
// the Secret, and Reveal only reads it.
package keys

import (
	"cmp"
	"context"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// EnsureSecret brings the Secret to the state that Decide chooses for the request. With the zero
// Request, EnsureSecret adopts existing keys, and generates a key if there is none.
//
// Losing a race is not an error: EnsureSecret decides again on what the winner wrote, and returns
// ErrRace only after six attempts. A write with an unknown outcome is read back, even after ctx has
// ended, unless it was the last attempt. If that read fails too, the error is an *InDoubtError.
//
// The other errors are the refusals of Decide, ErrInvalidSecret, and a *RequestError. Every error
// carries the writes that were sent, for failure.WritesOf.
func (p *Provisioner) EnsureSecret(ctx context.Context, request Request) (Result, error) {
	w := p.newWriter()
	result, err := ensure(ctx, w, request)
	// Deleted keys are restored without a decision, so the pin and the plan are checked here.
	if err == nil && result.Action == Restore {
		err = checkRestored(result.Observation, request.Input)
	}
	if err != nil {
		return Result{}, failure.AppendWrites(err, w.writes)
	}
	return result, nil
}

func ensure(ctx context.Context, w *writer, request Request) (Result, error) {
	current, err := w.read(ctx)
	if err != nil {
		return Result{}, err
	}
	for {
		// Decide.
		action, available, err := request.decide(current.Observation)
		if err != nil {
			return Result{}, err
		}

		// Write.
		var result Result
		if action.Writes() {
			arrangement := Arrange(action, current.Fingerprints, available.Fingerprints(), request.Input)
			if request.BeforeWrite != nil {
				if err := request.BeforeWrite(PrimaryChange{action, current.Primary(), Primary(arrangement)}); err != nil {
					return Result{}, err
				}
			}
			result, err = w.writeKeys(ctx, current, action, arrangement, available)
		} else {
			result, err = w.writeMetadata(ctx, current, action)
			// If the write failed because the Secret was just deleted, the next attempt can restore
			// the keys that were read. A requested rotation must still write the configured keys.
			if !request.Settings.Rotate {
				request.Supplied = current.keys
			}
		}
		if err == nil {
			return result, nil
		}

		// Read back. The write may have been stored, or a different writer may have come first.
		if current, err = w.readBack(ctx, err); err != nil {
			return Result{}, err
		}
		if current.ownWrite != nil {
			return *current.ownWrite, nil
		}
	}
}

// Request is what one call of EnsureSecret is asked to do.
type Request struct {
	Input
	// Supplied holds the keys to write in place of a generated key, such as those of keys_wo.
	Supplied *Keyring
	// Deleted holds the keys that DeleteAccepted has just removed, because the resource is being
	// replaced. Agents still use these keys, and no other copy exists.
	Deleted *Keyring
	// BeforeWrite, if set, is called before each attempt to write keys, and its error ends the call.
	BeforeWrite func(PrimaryChange) error
}

// decide returns the action, and the keys that the action may write besides those in the Secret.
func (r Request) decide(observed Observation) (Action, *Keyring, error) {
	inUse := r.Prior.InUse()
	if observed.Primary() == "" && !r.Deleted.Empty() && (inUse == "" || inUse == r.Deleted.Primary()) {
		return Restore, r.Deleted, nil
	}
	action, err := Decide(observed, r.Supplied.Fingerprints(), r.Input)
	return action, r.Supplied, err
}

// checkRestored fails if the restored primary key is not the pinned key or the planned key. The
// keys stay in the Secret, because refusing to restore them would have lost them.
func checkRestored(restored Observation, in Input) error {
	primary := restored.Primary()
	switch {
	case !in.Settings.allowsPrimary(primary):
		return &ObservedError{&PinnedError{Pinned: in.Settings.Pinned}, restored, &in}
	case in.Reviewed.Primary != "" && in.Reviewed.Primary != primary:
		return &ObservedError{&ChangedError{Planned: in.Reviewed.Primary, Live: primary}, restored, &in}
	}
	return nil
}

// Result is what EnsureSecret did, and what the Secret holds now.
type Result struct {
	Action      Action
	Change      Change
	Observation Observation
	// Writes lists the write requests, each with its outcome.
	Writes failure.Writes
	// MetadataAltered is true if the API server stored different labels or annotations than were
	// sent, as it does when an admission webhook changes them.
	MetadataAltered bool

	// stored is where Run starts.
	stored snapshot
}

// Change is the kind of write that EnsureSecret made to the keys.
type Change int

const (
	// NoChange means that the keys were left as they were.
	NoChange Change = iota
	// CreatedSecret means that the Secret did not exist.
	CreatedSecret
	// FilledSecret means that the Secret existed without keys.
	FilledSecret
	// RewroteKeys means that the Secret had keys, which were replaced, reordered or extended.
	RewroteKeys
)

// Provisioner manages one Secret. Every write is conditional on the version that was read, so
// several Provisioners, in any number of processes, can safely manage the same Secret.
type Provisioner struct {
	client          SecretClient
	namespace, name string
	metadata        Metadata
	generate        func() ([]byte, error)
}

// Options configures a Provisioner. The zero value selects Antrea's own Secret.
type Options struct {
	// Name defaults to DefaultName.
	Name string
	// Metadata is applied whenever EnsureSecret finds different labels or annotations.
	Metadata Metadata
}

// NewProvisioner returns a Provisioner for a Secret in the namespace.
func NewProvisioner(client SecretClient, namespace string, options Options) *Provisioner {
	return &Provisioner{
		client: client, namespace: namespace, name: cmp.Or(options.Name, DefaultName),
		metadata: options.Metadata, generate: GenerateKey,
	}
}
