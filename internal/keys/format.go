package keys

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
)

// generatedLength is the length in bytes of a generated key: AES-256.
const generatedLength = 32

// ErrNoKeys means that a value holds no key.
var ErrNoKeys = errors.New("there is no key in the value")

// KeyError identifies an invalid key by its position, and never holds the key.
type KeyError struct {
	// Index counts keys from 0, and skips blank lines.
	Index int
	Kind  KeyErrorKind
	// Length, for WrongLength, is the decoded length in bytes.
	Length int
}

// KeyErrorKind says why a key is invalid.
type KeyErrorKind int

const (
	// WrongLength means that the key does not decode to 16, 24 or 32 bytes.
	WrongLength KeyErrorKind = iota
	// NotBase64 means that the line is not standard base64 with padding.
	NotBase64
	// ByteOrderMark means that the line begins with a byte order mark.
	ByteOrderMark
)

const (
	// DefaultName is the Secret that Antrea's agents read.
	DefaultName = "antrea-memberlist-keys"
	// DefaultNamespace is where Antrea runs by default.
	DefaultNamespace = "kube-system"

	dataEntry = "keys"
)

func (e *KeyError) Error() string {
	switch e.Kind {
	case ByteOrderMark:
		return fmt.Sprintf("the key at index %d (counting from 0) begins with a byte order mark: "+
			"save the file as UTF-8 without a BOM", e.Index)
	case NotBase64:
		return fmt.Sprintf("the key at index %d (counting from 0) is not standard base64 with padding",
			e.Index)
	}
	return fmt.Sprintf("the key at index %d (counting from 0) decodes to %d bytes, not 16, 24 or 32",
		e.Index, e.Length)
}

// ParseKeys decodes the `keys` entry of the Secret: one key per line in standard base64 with
// padding, the first being the primary. White space around a line and blank lines do not count.
// ParseKeys accepts exactly the values that Antrea's own parser accepts.
//
// One bad key makes the whole value a *KeyError, because an agent that skipped the bad key could
// have a different primary key than its peers. A value without any key is ErrNoKeys.
func ParseKeys(data []byte) ([][]byte, error) {
	var keys [][]byte
	for line := range bytes.SplitSeq(data, []byte("\n")) {
		line = bytes.TrimSpace(line)
		if len(line) == 0 {
			continue
		}
		key := make([]byte, base64.StdEncoding.DecodedLen(len(line)))
		n, err := base64.StdEncoding.Decode(key, line)
		if err != nil {
			// The key's position helps the user more than the decoder's byte offset.
			bad := &KeyError{Index: len(keys), Kind: NotBase64}
			for _, mark := range []string{"\xef\xbb\xbf", "\xff\xfe", "\xfe\xff"} { // UTF-8, and UTF-16
				if bytes.HasPrefix(line, []byte(mark)) {
					bad.Kind = ByteOrderMark
				}
			}
			return nil, bad
		}
		switch n {
		case 16, 24, 32: // AES-128, AES-192, AES-256
		default:
			return nil, &KeyError{Index: len(keys), Kind: WrongLength, Length: n}
		}
		keys = append(keys, key[:n:n])
	}
	if len(keys) == 0 {
		return nil, ErrNoKeys
	}
	return keys, nil
}

// ErrTooLarge means that the API server would reject the keys.
var ErrTooLarge = errors.New("the keys exceed a Secret's size limit of 1 MiB")

// ParseEach decodes each text as ParseKeys does, and joins the keys. A *KeyError counts keys across
// all texts. A blank text is a *KeyError, because skipping it could change the primary key.
func ParseEach(texts []string) ([][]byte, error) {
	var keys [][]byte
	var size int
	for _, text := range texts {
		if size += len(text); size > corev1.MaxSecretSize {
			return nil, ErrTooLarge
		}
		parsed, err := ParseKeys([]byte(text))
		var bad *KeyError
		switch {
		case errors.As(err, &bad):
			bad.Index += len(keys)
			return nil, bad
		case err != nil:
			return nil, &KeyError{Index: len(keys), Kind: WrongLength, Length: 0}
		}
		keys = append(keys, parsed...)
	}
	if len(keys) == 0 {
		return nil, ErrNoKeys
	}
	return keys, nil
}

// FormatKeys writes keys as Antrea does: each on a line of its own, with a final newline.
func FormatKeys(keys [][]byte) []byte {
	var text []byte
	for _, key := range keys {
		text = base64.StdEncoding.AppendEncode(text, key)
		text = append(text, '\n')
	}
	return text
}

// GenerateKey returns a new random key of 32 bytes (AES-256).
func GenerateKey() ([]byte, error) {
	key := make([]byte, generatedLength)
	if _, err := rand.Read(key); err != nil {
		return nil, fmt.Errorf("no randomness for a new key: %w", err)
	}
	return key, nil
}

// Fingerprint names a key without revealing it: "SHA256:" and the unpadded standard base64 of
// SHA-256 over the decoded key bytes. Two spellings of one key have one fingerprint.
func Fingerprint(key []byte) string {
	sum := sha256.Sum256(key)
	return "SHA256:" + base64.RawStdEncoding.EncodeToString(sum[:])
}

// Fingerprints returns the keys' fingerprints in order.
func Fingerprints(keys [][]byte) []string {
	names := make([]string, 0, len(keys))
	for _, key := range keys {
		names = append(names, Fingerprint(key))
	}
	return names
}
