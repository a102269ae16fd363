// Package awssim simulates one AWS account in process, at the HTTP level. It implements STS
// GetCallerIdentity, and the Secrets Manager and Parameter Store calls that the stores and their
// operators make. It follows AWS even where moto does not. A differential test compares it with
// moto, and lists moto's known deviations.
//
// Writes are linearizable. Reads can be stale, as in AWS, if Lag is set.
package awssim

import (
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// Options configures an Account. The zero value is valid.
type Options struct {
	// Seed determines the ARN suffixes and the generated version IDs.
	Seed uint64
	// Now is the clock. The default is time.Now.
	Now func() time.Time
	// DisabledKeys are the KMS keys that CreateSecret refuses.
	DisabledKeys []string
}

// Account is one simulated account, and is safe for concurrent use. It is an http.Handler for all
// services and regions, which it identifies from the request's signature.
type Account struct {
	now          func() time.Time
	disabledKeys []string

	mu     sync.Mutex
	draw   *rand.Rand
	state  state
	refuse func(Call) *Refusal
	lag    func(Write) Lag
	writes []Write
	stale  map[place]*stale
}

// place identifies one secret or parameter.
type place struct{ service, region, name string }

// state is the content of the services. Stored values are immutable.
type state struct {
	secrets    map[place]*secret
	parameters map[place]*parameter
}

// Write records one call that changed the state.
type Write struct {
	At time.Time
	Call
	// Version is the version ID or number that the call wrote or moved a stage to. It is empty for
	// a deletion or a change of settings.
	Version string
}

// Lag bounds how long reads return the previous value after a write. The lag ends after Reads reads
// of that secret or parameter, or after For, whichever comes first. The zero Lag means no stale
// reads.
type Lag struct {
	Reads int
	For   time.Duration
}

// stale is the previous state that reads of one secret or parameter still return.
type stale struct {
	left      int
	until     time.Time
	secret    *secret
	parameter *parameter
}

// New returns an empty account.
func New(options Options) *Account {
	if options.Now == nil {
		options.Now = time.Now
	}
	return &Account{
		now: options.Now, draw: rand.New(rand.NewPCG(options.Seed, 0)), stale: map[place]*stale{},
		state:        state{secrets: map[place]*secret{}, parameters: map[place]*parameter{}},
		disabledKeys: options.DisabledKeys,
	}
}

// Refuse sets a hook that runs before every call, with the account's lock held. A non-nil result
// replaces the service's response. A nil hook allows all calls.
func (a *Account) Refuse(decide func(Call) *Refusal) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.refuse = decide
}

// Lag sets a hook that chooses how long each write stays invisible. The hook runs with the
// account's lock held.
func (a *Account) Lag(decide func(Write) Lag) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.lag = decide
}

// Writes returns all writes so far, in order.
func (a *Account) Writes() []Write {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.writes)
}

// recordWrite logs a write, and saves the previous state if reads will lag. The caller holds the
// lock, and has not stored the new state yet.
func (a *Account) recordWrite(c Call, at place, version string) {
	write := Write{At: a.now(), Call: c, Version: version}
	a.writes = append(a.writes, write)
	delete(a.stale, at)
	if a.lag == nil {
		return
	}
	if lag := a.lag(write); lag.Reads > 0 {
		a.stale[at] = &stale{
			left: lag.Reads, until: write.At.Add(lag.For),
			secret: a.state.secrets[at], parameter: a.state.parameters[at],
		}
	}
}

// lagging returns the stale state for this read, or nil if the read is up to date.
func (a *Account) lagging(at place) *stale {
	found := a.stale[at]
	if found == nil {
		return nil
	}
	if found.left--; found.left < 0 || !a.now().Before(found.until) {
		delete(a.stale, at)
		return nil
	}
	return found
}

// Snapshot is the content of an account at one moment.
type Snapshot struct{ state state }

// Snapshot returns the account's current content.
func (a *Account) Snapshot() Snapshot {
	a.mu.Lock()
	defer a.mu.Unlock()
	return Snapshot{a.state.clone()}
}

// Restore returns the account to a snapshot, without any read lag.
func (a *Account) Restore(s Snapshot) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.state, a.stale = s.state.clone(), map[place]*stale{}
}

func (s state) clone() state {
	return state{maps.Clone(s.secrets), maps.Clone(s.parameters)}
}

// Value returns a secret's AWSCURRENT value or a parameter's latest value, bypassing HTTP. The
// result is false if there is no value. A secret in its recovery window still has a value.
func (a *Account) Value(service, region, name string) (string, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	at := place{service, region, name}
	if found := a.state.secrets[at]; found != nil {
		value := found.versions[found.holder(currentStage)]
		if value == nil {
			return "", false
		}
		return value.text, true
	}
	if found := a.state.parameters[at]; found != nil {
		return found.newest().value, true
	}
	return "", false
}

const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

func (a *Account) random(length int) string {
	text := make([]byte, length)
	for i := range text {
		text[i] = letters[a.draw.IntN(len(letters))]
	}
	return string(text)
}
