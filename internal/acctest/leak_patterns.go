package acctest

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"unicode/utf8"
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
		// JSON replaces the bytes that are not UTF-8, so only a whole secret stays recognizable in it.
		patterns.add(withBase64Layers(append(formatted(secret), inJSON(secret)...)))
		for _, key := range keysIn(secret) {
			for _, piece := range pieces(key) {
				// A test's key may repeat one byte, and public text has such runs too.
				patterns.add(slices.DeleteFunc(encodings(piece), repeatsOneByte))
				if len(bytes.Trim(piece, "\x00")) > 0 { // any empty buffer is printed as zeros
					patterns.add(withBase64Layers(formatted(piece)))
				}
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
		// %q prints a whole character differently from its first bytes, so a piece that ends inside a
		// character is also searched with the rest of that character.
		end := at
		for end < at+pieceLength {
			_, size := utf8.DecodeRune(key[end:])
			end += size
		}
		all = append(all, key[at:end])
	}
	all = slices.CompactFunc(all, bytes.Equal)
	return append(all, inBase64(all...)...)
}

// encodings returns the value raw, in hexadecimal and in base64, each also under layers of base64.
func encodings(value []byte) [][]byte {
	return withBase64Layers(append(inBase64(value), value, hex.AppendEncode(nil, value)))
}

// formatted returns the value as %v, %X and %q print it, without the brackets and quotes. Only the
// output of %q changes inside JSON.
func formatted(value []byte) [][]byte {
	forms := [][]byte{trimDelimiters(fmt.Appendf(nil, "%v", value)), fmt.Appendf(nil, "%X", value)}
	quoted := trimDelimiters(strconv.AppendQuote(nil, string(value)))
	forms = append(append(forms, quoted), inJSON(quoted)...)
	// Quoting changes nothing in most text, and encodings covers the value itself.
	return slices.DeleteFunc(forms, func(form []byte) bool { return bytes.Equal(form, value) })
}

// inJSON returns the text as a JSON string holds it. Some encoders escape <, > and &, and others do not.
func inJSON(text []byte) (forms [][]byte) {
	for _, escapeHTML := range []bool{true, false} {
		var encoded bytes.Buffer
		encoder := json.NewEncoder(&encoded)
		encoder.SetEscapeHTML(escapeHTML)
		_ = encoder.Encode(string(text)) // writing a string to a buffer cannot fail
		forms = append(forms, trimDelimiters(bytes.TrimSpace(encoded.Bytes())))
	}
	return slices.CompactFunc(forms, bytes.Equal)
}

func trimDelimiters(text []byte) []byte { return text[1 : len(text)-1] }

// withBase64Layers returns the forms under no, one and two layers of base64. Two layers are needed
// because private state holds base64 values in a document that is itself base64.
func withBase64Layers(forms [][]byte) [][]byte {
	wrapped := inBase64(forms...)
	return slices.Concat(forms, wrapped, inBase64(wrapped...))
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
