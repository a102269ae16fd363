package keys

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// write stores the keys: in a new Secret, or in that one entry of the one that was read.
func (c *call) write(
	ctx context.Context, secret *corev1.Secret, keys *Keyring, action Action,
) (Result, error) {
	made := MadeSecret
	send := func() (*corev1.Secret, error) { return c.create(ctx, keys) }
	if secret != nil {
		made = MadeEntry
		if len(secret.Data[dataEntry]) > 0 {
			made = MadeRotation
		}
		secret = secret.DeepCopy()
		if secret.Data == nil {
			secret.Data = map[string][]byte{}
		}
		secret.Data[dataEntry] = FormatKeys(keys.all())
		c.metadata.put(secret)
		send = func() (*corev1.Secret, error) { return c.update(ctx, secret) }
	}
	stored, found, err := c.send(secret, doubt{keys: keys.Fingerprints(), action: action, made: made}, send)
	if err != nil {
		return Result{}, err
	}
	c.read = func() *corev1.Secret { return stored }
	c.remember(stored.UID, found)
	c.watched.stored(stored.UID)
	return Result{Action: action, Made: made, Live: liveOf(stored, found), By: c.changes.wrote(stored)}, nil
}

// create sends no owner reference: the key must outlive whatever created it.
func (c *call) create(ctx context.Context, keys *Keyring) (*corev1.Secret, error) {
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: c.namespace, Name: c.name,
			Labels: map[string]string{"app": "antrea"},
		},
		Type: corev1.SecretTypeOpaque,
		Data: map[string][]byte{dataEntry: FormatKeys(keys.all())},
	}
	c.metadata.put(secret)
	return c.client.Create(ctx, secret, metav1.CreateOptions{})
}

// update carries the read resourceVersion and UID, so that it fails where somebody else wrote.
func (c *call) update(ctx context.Context, secret *corev1.Secret) (*corev1.Secret, error) {
	return c.client.Update(ctx, secret, metav1.UpdateOptions{})
}

// send sends a request that writes, and believes its answer only when it is the Secret with the keys
// that were sent: a proxy may have answered, or a webhook may have changed them.
func (c *call) send(
	secret *corev1.Secret, d doubt, request func() (*corev1.Secret, error),
) (*corev1.Secret, [][]byte, error) {
	verb := "create"
	if secret != nil {
		verb, d.uid = "update", secret.UID
	}
	stored, err := request()
	var found [][]byte
	if err == nil {
		if err = check(stored, c.namespace, c.name); err == nil {
			d.answer = stored
			found, err = keysOf(stored)
		}
		if err == nil && d.keys != nil && !slices.Equal(Fingerprints(found), d.keys) {
			err = errOtherKeys
		}
		wanted := Metadata{Labels: c.metadata.Labels, Annotations: c.metadata.Annotations}
		c.overruled = err == nil && wanted.put(stored.DeepCopy()) // what comes back is somebody else's now
	}
	if err != nil {
		err = &RequestError{verb, c.namespace, c.name, explainNamespace(err)}
	}
	c.note(fmt.Sprintf("request to %s Secret %s/%s", verb, c.namespace, c.name), d, err, c.name)
	return stored, found, err
}

// putMetadata brings labels and annotations in line, if they are not. The keys stay as they are.
func (c *call) putMetadata(ctx context.Context, secret *corev1.Secret, live Live) (Live, error) {
	secret = secret.DeepCopy()
	if !c.metadata.put(secret) {
		return live, nil
	}
	if !live.Deleting.IsZero() {
		return live, deletingError(live.Seen)
	}
	stored, found, err := c.send(secret, doubt{}, func() (*corev1.Secret, error) {
		return c.update(ctx, secret)
	})
	if err != nil {
		return live, err
	}
	return liveOf(stored, found), nil
}
