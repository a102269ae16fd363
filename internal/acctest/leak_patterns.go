package acctest

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"slices"
)

// pieceLength is how many consecutive bytes of a key count as a leak.
const pieceLength = 12

var errShortSecret = errors.New("a secret is too short to search for")

// leakPatterns returns every encoding of each whole secret, and of each piece of a key.
func leakPatterns(secrets [][]byte) (*patternSet, error) {
	patterns := &patternSet{}
	for _, secret := range secrets {
		if len(secret) < prefixLength {
			return nil, errShortSecret
		}
		patterns.add(encodings(secret))
		for _, key := range keysIn(secret) {
			for _, piece := range pieces(key) {
				// A test's key may repeat one byte, and public text has such runs too.
				patterns.add(slices.DeleteFunc(encodings(piece), repeatsOneByte))
			}
		}
	}
	return patterns, nil
}

// keysIn returns the keys of a secret that is one raw key, or keys in base64 as a Secret holds them.
// Tokens, PEM lines and documents contain public text, so their pieces would match without a leak.
func keysIn(secret []byte) (keys [][]byte) {
	if isKey(secret) {
		return [][]byte{secret}
	}
	if !bytes.ContainsAny(secret, "=\n") { // any password of 32 letters is valid base64
		return nil
	}
	for line := range bytes.FieldsSeq(secret) {
		key, err := base64.StdEncoding.AppendDecode(nil, line)
		if err != nil || !isKey(key) {
			return nil
		}
		keys = append(keys, key)
	}
	return keys
}

// isKey reports whether the value has the length of a gossip key or a P-256 scalar, and is not text.
// The tests' keys of one repeated letter count too.
func isKey(value []byte) bool {
	binary := slices.ContainsFunc(value, func(b byte) bool { return b < ' ' || b > '~' })
	return slices.Contains([]int{16, 24, 32}, len(value)) && (binary || repeatsOneByte(value))
}

func repeatsOneByte(value []byte) bool { return bytes.Count(value, value[:1]) == len(value) }

// pieces returns each piece of the key, both raw and in base64, which is how a Secret and a PEM
// file hold a key before anything else encodes it.
func pieces(key []byte) (all [][]byte) {
	for at := 0; at+pieceLength <= len(key); at++ {
		all = append(all, key[at:at+pieceLength])
	}
	all = slices.CompactFunc(all, bytes.Equal)
	return append(all, inBase64(all...)...)
}

// encodings returns the forms in which a value could appear in a file: raw, hexadecimal and base64,
// and each of these with one or two more layers of base64. Two layers are needed because private
// state holds base64 values in a document that is itself base64.
func encodings(value []byte) [][]byte {
	plain := append(inBase64(value), value, hex.AppendEncode(nil, value))
	wrapped := inBase64(plain...)
	return slices.Concat(plain, wrapped, inBase64(wrapped...))
}

// inBase64 returns the characters that each value contributes to a longer base64 text, at each of
// the three alignments. A character that also holds bits of a neighbouring byte is left out.
func inBase64(values ...[]byte) [][]byte {
	all := make([][]byte, 0, 3*len(values))
	for _, value := range values {
		padded := append([]byte{0, 0}, value...)
		for offset := range 3 {
			encoded := base64.StdEncoding.AppendEncode(nil, padded[2-offset:])
			firstBit, endBit := 8*offset, 8*(offset+len(value))
			all = append(all, encoded[(firstBit+5)/6:endBit/6])
		}
	}
	return all
}
