package keys

import (
	"context"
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

// Deletion names what may be deleted: the Secret with this UID, while it holds the accepted key.
type Deletion struct {
	UID types.UID
	// Accepted is the fingerprint of the primary key that the last apply accepted.
	Accepted string
}

// DeleteOutcome says what DeleteAccepted achieved.
type DeleteOutcome int

const (
	// Gone means that the Secret was deleted by this call.
	Gone DeleteOutcome = iota
	// WasGone means that a different writer had already deleted the Secret.
	WasGone
	// Deleting means that the Secret is marked for deletion, and stays until its finalizers are gone.
	Deleting
)

// Deleted is the result of DeleteAccepted.
type Deleted struct {
	Outcome DeleteOutcome
	// Since and Finalizers describe the pending deletion, if the outcome is Deleting.
	Since      time.Time
	Finalizers []string
	// Keys holds the deleted Secret's keys, for Request.Deleted. It is empty if no read found the Secret.
	Keys *Keyring
	// Successor is the UID of a new Secret with the same name, or "" if there is none.
	Successor types.UID
	// Writes lists the delete requests, each with its outcome.
	Writes failure.Writes
}

// NotAcceptedError refuses to delete a Secret with a different UID or a different primary key.
type NotAcceptedError struct {
	// Recreated is true if the Secret has a different UID.
	Recreated bool
	// Accepted is the accepted primary key. Live is the Secret's primary key, or "" if there is none.
	Accepted, Live string
	// By is the field manager that wrote the keys last, at the time At. Both are zero if managedFields
	// do not tell.
	By string
	At time.Time
}

func (e *NotAcceptedError) Error() string {
	return "the Secret has a different UID, or its primary key is not " + e.Accepted
}

// DeleteAccepted deletes the Secret if it has the given UID and the accepted primary key, and
// otherwise returns a *NotAcceptedError. The delete is conditional on the UID and the resourceVersion
// that were just read. After a conflict DeleteAccepted decides again, and returns ErrRace only after
// six attempts.
//
// A delete with an unknown outcome is read back, even after ctx has ended. A missing or terminating
// Secret then counts as success. If that read fails too, the error is an *InDoubtError. Every error
// carries the writes that were sent, for failure.WritesOf.
func DeleteAccepted(
	ctx context.Context, client DeleteClient, namespace, name string, deletion Deletion,
) (Deleted, error) {
	d := &removal{
		Deletion: deletion, deleter: client,
		attempts: attempts{reader: client, namespace: namespace, name: name},
	}
	var deleted Deleted
	secret, err := getSecret(ctx, client, namespace, name)
	for err == nil {
		if deleted, err = d.attempt(ctx, secret); err == nil {
			break
		}
		secret, err = d.reread(ctx, err)
	}
	deleted.Keys, deleted.Writes = d.keys, d.writes
	return deleted, failure.AppendWrites(err, d.writes)
}

// removal is one call of DeleteAccepted.
type removal struct {
	Deletion
	deleter SecretDeleter
	keys    *Keyring
	attempts
}

// attempt deletes the Secret that was just read, unless that Secret is gone or was not accepted.
func (d *removal) attempt(ctx context.Context, secret *corev1.Secret) (Deleted, error) {
	if secret == nil {
		return d.absent(), nil
	}
	keys, _ := keysOf(secret) // invalid data counts as no key
	found := NewKeyring(keys)
	same := secret.UID == d.UID
	if !same && d.confirmDelete() {
		return Deleted{Outcome: Gone, Successor: secret.UID}, nil
	}
	if same && d.keys == nil {
		d.keys = found
	}
	if same && secret.DeletionTimestamp != nil {
		d.confirmDelete()
		return pendingDeletion(secret), nil
	}
	if !same || found.Primary() != d.Accepted {
		return Deleted{}, &ObservedError{Err: d.notAccepted(secret, found), Found: observe(secret, keys)}
	}
	d.keys = found
	if err := d.checkMayWrite(ctx); err != nil {
		return Deleted{}, err
	}
	return d.send(ctx, secret)
}

// absent is the result for a Secret that does not exist any more.
func (d *removal) absent() Deleted {
	if d.confirmDelete() {
		return Deleted{Outcome: Gone}
	}
	return Deleted{Outcome: WasGone}
}

func pendingDeletion(secret *corev1.Secret) Deleted {
	return Deleted{Outcome: Deleting, Since: secret.DeletionTimestamp.Time, Finalizers: secret.Finalizers}
}

func (d *removal) notAccepted(secret *corev1.Secret, found *Keyring) error {
	owner := keyOwner(secret)
	refusal := &NotAcceptedError{
		Recreated: secret.UID != d.UID, Accepted: d.Accepted, Live: found.Primary(), By: owner.Manager,
	}
	if owner.Time != nil {
		refusal.At = owner.Time.Time
	}
	return refusal
}

// send deletes the Secret only if it is still as it was read.
func (d *removal) send(ctx context.Context, secret *corev1.Secret) (Deleted, error) {
	uid, version := secret.UID, secret.ResourceVersion
	err := d.deleter.Delete(ctx, secret.Name, metav1.DeleteOptions{
		Preconditions: &metav1.Preconditions{UID: &uid, ResourceVersion: &version},
	})
	if isAbsent(err, secret.Name) {
		return d.absent(), nil
	}
	if err := d.finishWrite("delete", attemptedWrite{uid: uid}, err); err != nil {
		return Deleted{}, err
	}
	if len(secret.Finalizers) == 0 {
		return Deleted{Outcome: Gone}, nil // the precondition rules out a new finalizer
	}
	return d.checkFinalizers(ctx, slices.Clone(secret.Finalizers)), nil
}

// checkFinalizers reads whether a deleted Secret still waits for its finalizers.
func (d *removal) checkFinalizers(ctx context.Context, finalizers []string) Deleted {
	ctx, cancel := readBackContext(ctx)
	defer cancel()
	secret, err := getSecret(ctx, d.reader, d.namespace, d.name)
	switch {
	case err == nil && secret == nil:
		return Deleted{Outcome: Gone}
	case secret != nil && secret.UID != d.UID:
		return Deleted{Outcome: Gone, Successor: secret.UID}
	case secret != nil && secret.DeletionTimestamp != nil:
		return pendingDeletion(secret)
	}
	return Deleted{Outcome: Deleting, Since: time.Now(), Finalizers: finalizers}
}
