package keys

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

const (
	// attempts bounds how often one call decides anew after it lost a race.
	attempts = 6
	// firstPause is the time before the second attempt; it doubles with every further one.
	firstPause = 100 * time.Millisecond
)

// EnsureSecret makes sure that the Secret holds keys. With the zero Terms, valid keys are remembered
// and nothing is written; missing keys become the keys seen last, else the supplied keys, else one
// new key. A Secret that only a person can repair is unchanged, and the error wraps ErrInvalidSecret.
//
// It does what Decide says of the Secret as it is now. Losing a race is not an error: what the
// winner left in the Secret is decided on, and after six lost races the error wraps ErrRace. After a
// write whose outcome is not known it looks again, also when ctx has ended meanwhile: a write that is
// there is success, and where the look fails too the error is an *InDoubtError. The errors of Decide
// come back as they are, those of a request as a *RequestError; for a namespace that cannot hold the
// Secret it wraps ErrNamespaceMissing or ErrNamespaceTerminating. Every error carries what was sent,
// for failure.WritesOf.
func (p *Provisioner) EnsureSecret(ctx context.Context, terms Terms) (Result, error) {
	return p.apply(ctx, &call{terms: terms})
}

func (p *Provisioner) apply(ctx context.Context, c *call) (Result, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c.Provisioner = p
	result, err := c.run(ctx)
	if err == nil {
		err = c.refusal
	}
	if err != nil {
		return Result{}, failure.AppendWrites(err, c.record)
	}
	result.Sent, result.Overruled = c.record, c.overruled
	result.Identity = identity(result.Live.Seen, c.terms)
	return result, nil
}

func (c *call) run(ctx context.Context) (Result, error) {
	for attempt := range attempts {
		c.again = false
		secret, found, err := c.look(ctx, attempt)
		if err != nil {
			return Result{}, err
		}
		sentBefore := len(c.record)
		result, err := c.step(ctx, secret, found)
		if err != nil && !c.again && secret == nil && len(c.record) > sentBefore {
			// RBAC, quotas and admission refuse a create before the server checks for an existing
			// Secret, so any refusal can hide a lost race. If this read fails, the refusal stands.
			winner, _, _ := get(ctx, c.client, c.namespace, c.name)
			c.again = winner != nil
		}
		if err == nil || !c.again {
			return result, err
		}
		c.lost = err
	}
	if c.doubted() {
		return Result{}, c.lost
	}
	return Result{}, fmt.Errorf("%w: %s/%s, %d attempts, last error: %w",
		ErrRace, c.namespace, c.name, attempts, c.lost)
}

// look reads the Secret, after a pause if it is not the first time. Where a write is in doubt it goes
// on for a while after the end of ctx.
func (c *call) look(ctx context.Context, attempt int) (*corev1.Secret, [][]byte, error) {
	if c.doubted() {
		var cancel context.CancelFunc
		ctx, cancel = verificationContext(ctx)
		defer cancel()
	}
	err := rest(ctx, attempt, c.lost)
	var secret *corev1.Secret
	var found [][]byte
	if err == nil {
		secret, found, err = get(ctx, c.client, c.namespace, c.name)
	}
	switch {
	case err == nil:
		return secret, found, nil
	case secret != nil && secret.DeletionTimestamp != nil:
		return nil, nil, deletingError(liveOf(secret, nil).Seen) // nobody can put right what goes
	case c.doubted() && !errors.Is(err, ErrInvalidSecret):
		return nil, nil, c.inDoubt(err)
	}
	return nil, nil, err
}

// rest waits before every attempt but the first, as long as ctx lasts.
func rest(ctx context.Context, attempt int, lost error) error {
	if attempt == 0 {
		return nil
	}
	timer := time.NewTimer(firstPause << (attempt - 1))
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return fmt.Errorf("%w, after %w", context.Cause(ctx), lost)
	case <-timer.C:
		return nil
	}
}

// step decides on the Secret as it was just read, and does it.
func (c *call) step(ctx context.Context, secret *corev1.Secret, found [][]byte) (Result, error) {
	live := liveOf(secret, found)
	c.read = func() *corev1.Secret { return secret }
	if secret != nil {
		c.changes.note(secret)
	}
	if result, ok := c.carriedOut(secret, found); ok {
		if !live.Deleting.IsZero() {
			return Result{}, deletingError(live.Seen)
		}
		return result, nil
	}
	if err := c.mayGoOn(ctx); err != nil {
		return Result{}, err
	}
	if live.Primary() == "" {
		if seen := c.lossIsSeen(secret); c.watching && !seen {
			return Result{}, errUnseen
		}
	}
	action, err := c.decide(live)
	if err != nil {
		return Result{}, err
	}
	if !action.Writes() {
		anew := live.UID != c.lastUID // by somebody who knows nothing of the labels
		c.remember(live.UID, found)
		c.changes.inOrder(secret)
		if !c.holds || anew {
			live, err = c.putMetadata(ctx, secret, live)
		}
		return Result{Action: action, Made: c.madeBefore(live), Live: live}, err
	}
	if action != Promote && action != Drop && c.fresh.Empty() {
		if err := c.keysToWrite(live); err != nil {
			return Result{}, err
		}
	}
	list := Arrange(action, live.Fingerprints, c.fresh.Fingerprints(), c.terms.at(live.Seen))
	return c.write(ctx, secret, pick(list, found, c.fresh.all()), action)
}

// decide is Decide, but for keys that were deleted just now: they go back first, and whether that is
// what was reviewed is said afterwards.
func (c *call) decide(live Live) (Action, error) {
	terms, hand := c.terms, c.atHand(live)
	c.refusal = nil
	if hand != c.restore || hand.Empty() || terms.Accepted != "" {
		return Decide(live.Seen, hand.Fingerprints(), terms)
	}
	terms.Accepted = hand.Primary()
	_, refusal := Decide(live.Seen, hand.Fingerprints(), terms)
	action, err := Decide(live.Seen, hand.Fingerprints(), Terms{Accepted: hand.Primary()})
	if err == nil {
		c.refusal = refusal
	}
	return action, err
}

// atHand are the keys to write that need not be generated. What was seen last is what a rotation is
// to leave behind.
func (c *call) atHand(live Live) *Keyring {
	switch {
	case live.Primary() == "" && c.last.Empty() && !c.restore.Empty():
		return c.restore
	case c.terms.Rotate || c.last.Empty():
		return c.supplied
	}
	return c.last
}

// keysToWrite are the keys at hand, else one new key. It is not remembered before it is stored: a
// key that loses a race is one that nobody uses.
func (c *call) keysToWrite(live Live) error {
	if c.fresh = c.atHand(live); !c.fresh.Empty() {
		c.putBack = c.fresh == c.last
		return nil
	}
	key, err := c.generate()
	if err != nil {
		return err
	}
	c.fresh = NewKeyring([][]byte{key})
	c.made = c.fresh.Primary()
	return nil
}

// carriedOut looks for a write of keys whose outcome was not known.
func (c *call) carriedOut(secret *corev1.Secret, found [][]byte) (Result, bool) {
	live := liveOf(secret, found)
	d, shown := c.settle(secret, func(d doubt) bool {
		if d.keys == nil {
			return secret != nil && !c.metadata.put(secret.DeepCopy())
		}
		return slices.Equal(live.Fingerprints, d.keys)
	})
	if !shown && c.repeated(live) {
		d, shown = c.refused, true
	}
	if !shown || d.keys == nil {
		return Result{}, false
	}
	c.remember(live.UID, found)
	c.watched.stored(live.UID)
	return Result{Action: d.action, Made: d.made, Live: live}, true
}
