package keys

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// DeleteClient reads and deletes Secrets of one namespace, with client-go's signatures.
type DeleteClient interface {
	getter
	SecretDeleter
}

// SecretDeleter deletes Secrets of one namespace, with client-go's signature.
type SecretDeleter interface {
	Delete(ctx context.Context, name string, opts metav1.DeleteOptions) error
}

// Deletion is what may be deleted: this very Secret, as long as agents use the accepted key.
type Deletion struct {
	UID types.UID
	// Accepted is the fingerprint of the primary key that the last apply accepted.
	Accepted string
}

// End is what a deletion has come to.
type End int

const (
	// Gone means that the Secret was deleted by this call.
	Gone End = iota
	// WasGone means that it did not exist any more. Nothing was sent that writes, or too late.
	WasGone
	// Deleting means that the Secret is marked for deletion, and stays until its finalizers are gone.
	Deleting
)

// Deleted is what DeleteAccepted leaves behind.
type Deleted struct {
	End End
	// Since and Finalizers say since when, and for what, a Secret waits that is Deleting.
	Since      time.Time
	Finalizers []string
	// Keys are those that the Secret held when it was read, for Options.Restore; empty if it was gone.
	Keys *Keyring
	// Successor is the UID of a Secret with the same name that somebody has made since; "" for none.
	Successor types.UID
	// Sent are the requests of the call that write, and what became of each.
	Sent failure.Writes
}

// NotAcceptedError refuses to delete a Secret that is not the accepted one, or that holds another key.
type NotAcceptedError struct {
	Identity
	Namespace, Name string
	// Accepted and Live are the fingerprints of the accepted primary key and of the one that is there;
	// Live is "" when there is none.
	Accepted, Live string
	// By is the field manager that wrote the keys last, and At when; "" and zero when managedFields do
	// not tell.
	By string
	At time.Time
}

func (e *NotAcceptedError) Error() string {
	found := "holds no key"
	if e.Live != "" {
		found = "holds " + e.Live
	}
	text := fmt.Sprintf("the accepted primary key of the Secret %s/%s is %s, and it %s",
		e.Namespace, e.Name, e.Accepted, found)
	if e.Anew() {
		text += fmt.Sprintf(". The Secret has UID %s instead of %s: it was recreated, "+
			"or this is another cluster", e.LiveUID, e.AcceptedUID)
	}
	if e.By != "" {
		text += fmt.Sprintf(". The field manager %q wrote its keys on %s", e.By, e.At.UTC().Format(time.RFC3339))
	}
	return text
}

// DeleteAccepted deletes the Secret if it is the one with the UID and its primary key is the accepted
// one, both read just before and held to by the UID and the resourceVersion as preconditions. Another
// one is a *NotAcceptedError. A conflict is decided on anew, at most six times: then the error wraps
// ErrRace. After a lost answer it looks again, also when ctx has ended meanwhile: a Secret that is gone,
// or that is being deleted, is success; where the look fails too, the error is an *InDoubtError with the
// UID. Every error carries what was sent, for failure.WritesOf.
func DeleteAccepted(
	ctx context.Context, client DeleteClient, namespace, name string, deletion Deletion,
) (Deleted, error) {
	d := &removal{client: client, namespace: namespace, name: name, Deletion: deletion}
	deleted, err := d.run(ctx)
	deleted.Keys, deleted.Sent = d.keys, d.record
	return deleted, failure.AppendWrites(err, d.record)
}

// removal is one call of DeleteAccepted.
type removal struct {
	client          DeleteClient
	namespace, name string
	Deletion
	keys *Keyring
	requests
}

func (d *removal) run(ctx context.Context) (Deleted, error) {
	for attempt := range attempts {
		d.again = false
		secret, err := d.look(ctx, attempt)
		if err != nil {
			return Deleted{}, err
		}
		deleted, done, err := d.judge(secret)
		if done || err != nil {
			return deleted, err
		}
		if err := d.mayGoOn(ctx); err != nil {
			return Deleted{}, err
		}
		if deleted, err = d.send(ctx, secret); err == nil || !d.again {
			return deleted, err
		}
		d.lost = err
	}
	if d.doubted() {
		return Deleted{}, d.lost
	}
	return Deleted{}, fmt.Errorf("%w: %s/%s, %d attempts, last error: %w",
		ErrRace, d.namespace, d.name, attempts, d.lost)
}

// look reads the Secret; nil when it does not exist. Data that nobody can read counts as no key.
func (d *removal) look(ctx context.Context, attempt int) (*corev1.Secret, error) {
	if d.doubted() {
		var cancel context.CancelFunc
		ctx, cancel = verificationContext(ctx)
		defer cancel()
	}
	err := rest(ctx, attempt, d.lost)
	if err == nil {
		var secret *corev1.Secret
		secret, _, err = get(ctx, d.client, d.namespace, d.name)
		if err == nil || errors.Is(err, ErrInvalidSecret) {
			return secret, nil
		}
	}
	if d.doubted() {
		return nil, d.inDoubt(err)
	}
	return nil, err
}

// judge says whether the Secret has come to its end, and refuses to bring it there if it is not the
// accepted one.
func (d *removal) judge(secret *corev1.Secret) (deleted Deleted, done bool, err error) {
	found := &Keyring{reveal: func() [][]byte { return nil }}
	if secret != nil {
		keys, _ := keysOf(secret)
		found = NewKeyring(keys)
	}
	same := secret != nil && secret.UID == d.UID
	ending := same && secret.DeletionTimestamp != nil
	sentBefore := d.doubted()
	_, shown := d.settle(nil, func(doubt) bool { return !same || ending })
	switch {
	case secret == nil && sentBefore && shown:
		return Deleted{End: Gone}, true, nil
	case secret == nil:
		return Deleted{End: WasGone}, true, nil
	case !same && shown:
		return Deleted{End: Gone, Successor: secret.UID}, true, nil
	case same && d.keys == nil:
		d.keys = found
	}
	if ending {
		return Deleted{
			End: Deleting, Since: secret.DeletionTimestamp.Time, Finalizers: secret.Finalizers,
		}, true, nil
	}
	if !same || found.Primary() != d.Accepted {
		owner := keyOwner(secret)
		refusal := &NotAcceptedError{
			Identity:  Identity{AcceptedUID: d.UID, LiveUID: secret.UID},
			Namespace: d.namespace, Name: d.name, Accepted: d.Accepted, Live: found.Primary(),
			By: owner.Manager,
		}
		if owner.Time != nil {
			refusal.At = owner.Time.Time
		}
		return Deleted{}, false, refusal
	}
	d.keys = found
	return Deleted{}, false, nil
}

// send deletes the Secret as it was read. One with finalizers is still there then, and is looked at.
func (d *removal) send(ctx context.Context, secret *corev1.Secret) (Deleted, error) {
	uid, version := secret.UID, secret.ResourceVersion
	err := d.client.Delete(ctx, d.name, metav1.DeleteOptions{
		Preconditions: &metav1.Preconditions{UID: &uid, ResourceVersion: &version},
	})
	if isAbsent(err, d.name) {
		end := WasGone
		if d.doubted() {
			end = Gone
			d.settle(nil, func(doubt) bool { return true })
		}
		return Deleted{End: end}, nil
	}
	if err != nil {
		err = &RequestError{"delete", d.namespace, d.name, err}
	}
	d.note(fmt.Sprintf("request to delete Secret %s/%s", d.namespace, d.name), doubt{uid: uid}, err, d.name)
	if err != nil {
		return Deleted{}, err
	}
	if len(secret.Finalizers) == 0 {
		return Deleted{End: Gone}, nil // as it was read, by the precondition
	}
	return d.waits(ctx, slices.Clone(secret.Finalizers)), nil
}

// waits tells what a Secret waits for that had finalizers when it was deleted.
func (d *removal) waits(ctx context.Context, finalizers []string) Deleted {
	looking, cancel := verificationContext(ctx)
	defer cancel()
	secret, _, err := get(looking, d.client, d.namespace, d.name)
	switch {
	case err == nil && secret == nil:
		return Deleted{End: Gone}
	case secret != nil && secret.UID != d.UID:
		return Deleted{End: Gone, Successor: secret.UID}
	case secret != nil && secret.DeletionTimestamp != nil:
		return Deleted{End: Deleting, Since: secret.DeletionTimestamp.Time, Finalizers: secret.Finalizers}
	}
	return Deleted{End: Deleting, Since: time.Now(), Finalizers: finalizers}
}
