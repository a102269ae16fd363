package keys

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// writer has the steps that EnsureSecret and Run share: read, write and read back. One writer serves
// all attempts at one change.
type writer struct {
	attempts
	client   SecretClient
	metadata Metadata
	generate func() ([]byte, error)
	// generated is the key that this writer generated, or nil. Every attempt sends the same key, so
	// that a read can recognize an attempt that was stored late.
	generated *Keyring
	// metadataAltered is Result.MetadataAltered for the last response.
	metadataAltered bool
}

func (p *Provisioner) newWriter() *writer {
	return &writer{
		attempts: attempts{reader: p.client, namespace: p.namespace, name: p.name},
		client:   p.client, metadata: p.metadata, generate: p.generate,
	}
}

// read returns the Secret for the first attempt.
func (w *writer) read(ctx context.Context) (snapshot, error) {
	secret, err := getSecret(ctx, w.client, w.namespace, w.name)
	if err != nil {
		return snapshot{}, err
	}
	return newSnapshot(secret)
}

// writeKeys stores the keys that arrangement names, in that order. Each key comes from the Secret or
// from available, or is generated. Of an existing Secret's data, only the keys entry changes.
func (w *writer) writeKeys(
	ctx context.Context, current snapshot, action Action, arrangement []string, available *Keyring,
) (Result, error) {
	if at := slices.Index(arrangement, generatedKey); at >= 0 {
		if err := w.generateOnce(); err != nil {
			return Result{}, err
		}
		arrangement = slices.Clone(arrangement)
		arrangement[at] = w.generated.Primary()
	}
	secret, change := current.secret().DeepCopy(), RewroteKeys
	switch {
	case secret == nil:
		secret, change = w.newSecret(), CreatedSecret
	case current.keys.Empty():
		change = FilledSecret
	}
	if secret.Data == nil {
		secret.Data = map[string][]byte{}
	}
	secret.Data[dataEntry] = FormatKeys(pick(arrangement, current.keys, available, w.generated))
	w.metadata.put(secret)
	stored, err := w.send(ctx, current, secret, attemptedWrite{keys: arrangement, action: action, change: change})
	return w.result(action, change, stored), err
}

func (w *writer) generateOnce() error {
	if w.generated != nil {
		return nil
	}
	key, err := w.generate()
	if err == nil {
		w.generated = NewKeyring([][]byte{key})
	}
	return err
}

// newSecret has no owner reference, because the key must outlive whatever created it.
func (w *writer) newSecret() *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: w.namespace, Name: w.name,
			Labels: map[string]string{"app": "antrea"},
		},
		Type: corev1.SecretTypeOpaque,
	}
}

// writeMetadata updates the labels and annotations if they differ, and leaves the keys as they are.
func (w *writer) writeMetadata(ctx context.Context, current snapshot, action Action) (Result, error) {
	var err error
	if secret := current.secret().DeepCopy(); w.metadata.put(secret) {
		current, err = w.send(ctx, current, secret, attemptedWrite{})
	}
	return w.result(action, w.earlierChange(current.UID), current), err
}

// send creates or updates the Secret. An update carries the resourceVersion and the UID that were
// read, so the update fails if a different writer came first.
func (w *writer) send(
	ctx context.Context, current snapshot, secret *corev1.Secret, write attemptedWrite,
) (stored snapshot, err error) {
	if current.Terminating() {
		return snapshot{}, deletingError(current.Observation)
	}
	var response *corev1.Secret
	verb := "create"
	if current.Exists {
		verb, write.uid = "update", secret.UID
		response, err = w.client.Update(ctx, secret, metav1.UpdateOptions{})
	} else {
		response, err = w.client.Create(ctx, secret, metav1.CreateOptions{})
	}
	if err == nil {
		stored, err = w.checkResponse(response, &write)
	}
	return stored, w.finishWrite(verb, write, explainNamespace(err))
}

// checkResponse believes a response only if it is the Secret with the keys that were sent. A proxy
// may have responded, or a webhook may have changed the keys.
func (w *writer) checkResponse(response *corev1.Secret, write *attemptedWrite) (snapshot, error) {
	w.metadataAltered = false
	if err := checkIsRequested(response, w.namespace, w.name); err != nil {
		return snapshot{}, err
	}
	write.responseUID, write.responseVersion = response.UID, response.ResourceVersion
	stored, err := newSnapshot(response)
	if err != nil {
		return snapshot{}, err
	}
	if write.keys != nil && !slices.Equal(stored.Fingerprints, write.keys) {
		return snapshot{}, errOtherKeys
	}
	// Removals are left out, because a removed label that comes back belongs to a different writer.
	wanted := Metadata{Labels: w.metadata.Labels, Annotations: w.metadata.Annotations}
	w.metadataAltered = wanted.put(response.DeepCopy())
	return stored, nil
}

// readBack reads the Secret after a write has failed with writeErr. If the Secret shows that this
// writer's keys were stored after all, the snapshot's ownWrite is set. Otherwise the caller decides
// again. An error means that there is no further attempt.
func (w *writer) readBack(ctx context.Context, writeErr error) (snapshot, error) {
	secret, err := w.reread(ctx, writeErr)
	if err != nil {
		return snapshot{}, err
	}
	current, err := newSnapshot(secret)
	if err != nil {
		return snapshot{}, err
	}
	write, stored := w.confirmVisible(secret, func(write attemptedWrite) bool {
		if write.keys == nil {
			return secret != nil && !w.metadata.put(secret.DeepCopy())
		}
		return slices.Equal(current.Fingerprints, write.keys)
	})
	if !stored {
		write, stored = w.confirmDuplicate(current.Fingerprints, w.generated.Primary())
	}
	switch {
	case !stored || write.keys == nil:
		return current, w.checkMayWrite(ctx)
	case current.Terminating():
		return snapshot{}, deletingError(current.Observation)
	}
	current.ownWrite = new(w.result(write.action, write.change, current))
	return current, nil
}

func (w *writer) result(action Action, change Change, stored snapshot) Result {
	return Result{
		Action: action, Change: change, Observation: stored.Observation, Writes: w.writes,
		MetadataAltered: w.metadataAltered, stored: stored,
	}
}
