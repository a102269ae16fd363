package redact

import (
	"encoding/base64"
	"regexp"
	"strings"
)

// shortestLine is the length in bytes of the shortest line that is registered. The shortest gossip
// key takes 24 bytes. A much shorter line is probably a word, which would vanish from every
// message.
const shortestLine = 16

// AddSecretData registers one value of a Kubernetes Secret. A server may quote a key's bytes instead
// of its text, so each line is also decoded.
func (r *Redactor) AddSecretData(data []byte) {
	text := truncate(string(data))
	if strings.ContainsAny(strings.TrimSpace(text), " \t") {
		r.AddText(text) // may be a sentence, whose words must stay readable in messages
		return
	}
	if len(text) >= shortestLine {
		r.Add(text)
	}
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); len(line) < shortestLine {
			continue
		}
		r.Add(line)
		for _, encoding := range []*base64.Encoding{base64.StdEncoding, base64.RawURLEncoding} {
			if raw, err := encoding.DecodeString(line); err == nil {
				r.Add(string(raw))
			}
		}
	}
}

// encodedGossipKey matches a key in base64, and the API's base64 of that text.
var encodedGossipKey = regexp.MustCompile(`[A-Za-z0-9+/]{22,}={0,2}`)

// AddQuotedGossipKeys registers a key that a request's error quotes before the Secret was read.
// A fingerprint is excluded by its length, because it has no padding. Most IDs and paths are excluded
// because they lack digits or one case of letters. The others, such as /Users/alice/k8s/bin/aws, are
// redacted too, because a key can contain slashes.
func (r *Redactor) AddQuotedGossipKeys(text string) {
	for _, word := range encodedGossipKey.FindAllString(text, -1) {
		if len(word)%4 == 0 && strings.ContainsAny(word, "0123456789") && strings.ToLower(word) != word &&
			strings.ToUpper(word) != word {
			r.Add(word)
		}
	}
}

// AddGossipKeys registers gossip keys, as bytes and as the text that a Secret holds.
func (r *Redactor) AddGossipKeys(keys [][]byte) {
	for _, key := range keys {
		r.Add(base64.StdEncoding.EncodeToString(key), string(key))
	}
}

// QuotesGossipKeys reports whether the text contains part of one of the keys, in any encoding.
func QuotesGossipKeys(text string, keys [][]byte) bool {
	r := New()
	r.AddGossipKeys(keys)
	return r.Holds(text)
}
