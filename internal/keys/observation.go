package keys

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
)

// SecretClient accesses the Secrets of one namespace, with client-go's signatures. A failed
// write should return a *failure.Error. Any other error counts as an unknown outcome, and is read
// back.
type SecretClient interface {
	Get(ctx context.Context, name string, opts metav1.GetOptions) (*corev1.Secret, error)
	Create(ctx context.Context, secret *corev1.Secret, opts metav1.CreateOptions) (*corev1.Secret, error)
	Update(ctx context.Context, secret *corev1.Secret, opts metav1.UpdateOptions) (*corev1.Secret, error)
	List(ctx context.Context, opts metav1.ListOptions) (*corev1.SecretList, error)
	Watch(ctx context.Context, opts metav1.ListOptions) (watch.Interface, error)
}

// Observation is the state of the Secret at one read. It holds no key material. The zero value is a
// Secret that the API server says does not exist.
type Observation struct {
	Exists          bool
	Namespace, Name string
	UID             types.UID
	// Fingerprints names the keys in the Secret's order, and is empty if there is no key.
	Fingerprints []string
	// PrimaryBits is the length of the primary key, or 0 if there is no key.
	PrimaryBits int
	// Immutable is true if the API server refuses every change of the keys.
	Immutable bool
	// Deleting is when the Secret's deletion began, or zero. The deletion waits for Finalizers.
	Deleting            time.Time
	Finalizers          []string
	Labels, Annotations map[string]string
	// Controller is the owner whose controller manages the Secret, as "Kind/name", or "".
	Controller string
	// OtherEntries names the data entries that Antrea does not read, if the Secret holds no valid key.
	OtherEntries []string
}

// Primary returns the fingerprint of the key that agents encrypt with, or "" if there is no key.
func (o Observation) Primary() string { return Primary(o.Fingerprints) }

// Terminating reports whether the Secret is being deleted.
func (o Observation) Terminating() bool { return !o.Deleting.IsZero() }

// Reveal reads the Secret with one GET, and returns the keys themselves beside the Observation. The
// keys are nil if there are none, and after any error.
//
// A failed read is an error, and never a missing Secret. For invalid data the error wraps
// ErrInvalidSecret, and the Observation still says that the Secret exists.
func Reveal(
	ctx context.Context, client SecretClient, namespace, name string,
) (Observation, [][]byte, error) {
	secret, err := getSecret(ctx, client, namespace, name)
	if err != nil {
		return Observation{}, nil, err
	}
	keys, err := keysOf(secret)
	return observe(secret, keys), keys, err
}

// snapshot is an Observation with the key material that a write needs.
type snapshot struct {
	Observation
	keys *Keyring
	// object returns the Secret. It is a function so that fmt cannot print the Secret's data.
	object func() *corev1.Secret
	// ownWrite is set if a read-back found that the writer's own keys were stored.
	ownWrite *Result
}

// newSnapshot refuses a Secret with invalid data. secret is nil if the Secret does not exist.
func newSnapshot(secret *corev1.Secret) (snapshot, error) {
	keys, err := keysOf(secret)
	observed := observe(secret, keys)
	switch {
	case err != nil && observed.Terminating(): // there is no point in repairing the data
		return snapshot{}, deletingError(observed)
	case err != nil:
		return snapshot{}, err
	}
	return snapshot{Observation: observed, keys: NewKeyring(keys), object: func() *corev1.Secret { return secret }}, nil
}

// secret returns nil if the Secret does not exist.
func (s snapshot) secret() *corev1.Secret {
	if s.object == nil {
		return nil
	}
	return s.object()
}

// getter reads one Secret.
type getter interface {
	Get(ctx context.Context, name string, opts metav1.GetOptions) (*corev1.Secret, error)
}

// getSecret returns nil if the Secret does not exist.
func getSecret(ctx context.Context, client getter, namespace, name string) (*corev1.Secret, error) {
	secret, err := client.Get(ctx, name, metav1.GetOptions{})
	if isAbsent(err, name) {
		return nil, nil
	}
	if err == nil {
		err = checkIsRequested(secret, namespace, name)
	}
	if err != nil {
		return nil, &RequestError{Verb: "get", Namespace: namespace, Name: name, Err: err}
	}
	return secret, nil
}

func checkIsRequested(secret *corev1.Secret, namespace, name string) error {
	if secret == nil || secret.Name != name || secret.Namespace != namespace {
		return errNotTheSecret
	}
	return nil
}

// keysOf returns nil if the Secret or its entry is missing or empty. It refuses invalid data, and an
// immutable Secret without keys, which can never get a key.
func keysOf(secret *corev1.Secret) ([][]byte, error) {
	if secret == nil {
		return nil, nil
	}
	var refusal error
	switch data := secret.Data[dataEntry]; {
	case len(data) > 0:
		keys, err := ParseKeys(data)
		if err == nil {
			return keys, nil
		}
		refusal = &InvalidError{Namespace: secret.Namespace, Name: secret.Name, Err: err}
	case isImmutable(secret):
		refusal = &ImmutableError{Namespace: secret.Namespace, Name: secret.Name}
	default:
		return nil, nil
	}
	return nil, &ObservedError{Err: refusal, Found: observe(secret, nil)}
}

// keyInName matches the base64 of the shortest key, without its padding. kubectl's --from-literal and
// --from-env-file split a bare key at its padding, and so make the key the entry's name.
var keyInName = regexp.MustCompile(`[A-Za-z0-9]{22,}`)

// urlSafeKeyInName matches a key in URL-safe base64, but also a long name of several words.
var urlSafeKeyInName = regexp.MustCompile(`[\w-]{22,}`)

// redactName tells a URL-safe key from a name of several words by the key's mixed case.
func redactName(name string) string {
	if name != strings.ToLower(name) && name != strings.ToUpper(name) {
		return urlSafeKeyInName.ReplaceAllString(name, "(redacted)")
	}
	return keyInName.ReplaceAllString(name, "(redacted)")
}

func otherEntries(secret *corev1.Secret) []string {
	const limit = 5 // a different program's Secret can have hundreds of entries
	names := Without(slices.Sorted(maps.Keys(secret.Data)), []string{dataEntry})
	if len(names) > limit {
		names = append(names[:limit], "...")
	}
	for i, name := range names {
		names[i] = redactName(name)
	}
	return names
}

func isImmutable(secret *corev1.Secret) bool { return secret.Immutable != nil && *secret.Immutable }

func observe(secret *corev1.Secret, keys [][]byte) Observation {
	if secret == nil {
		return Observation{}
	}
	observed := Observation{
		Exists: true, Namespace: secret.Namespace, Name: secret.Name, UID: secret.UID,
		Fingerprints: Fingerprints(keys), Immutable: isImmutable(secret), Finalizers: secret.Finalizers,
		Labels: secret.Labels, Annotations: secret.Annotations,
	}
	if owner := metav1.GetControllerOfNoCopy(secret); owner != nil {
		observed.Controller = owner.Kind + "/" + owner.Name
	}
	if secret.DeletionTimestamp != nil {
		observed.Deleting = secret.DeletionTimestamp.Time
	}
	if len(keys) > 0 {
		observed.PrimaryBits = 8 * len(keys[0])
	} else {
		observed.OtherEntries = otherEntries(secret)
	}
	return observed
}
