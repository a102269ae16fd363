// Package redact removes secrets from external text: the messages of servers, webhooks, plugins,
// parsers and the file system. Such text may quote a request, whole or in part and in any encoding,
// and it ends up in diagnostics and logs.
//
// Callers register each secret with the Add method for its kind, such as AddToken or AddStoreValue.
// Those methods decide which parts of a value are secret. A Redactor then replaces each run of
// characters that a text shares with a registered secret, if the run carries about 36 bits of the
// secret: six characters of base64, or nine of hexadecimal. Text that was never registered stays
// readable, whatever it looks like.
//
// The package uses these terms:
//   - To register a secret is to tell a Redactor to remove that secret from text.
//   - A run is a sequence of consecutive characters.
//   - A form is one encoding of a secret, such as its base64 or hexadecimal text.
//   - The match length of a form is the shortest run of that form that is redacted.
//   - A family is a group of forms that use the same alphabet and are indexed together.
//   - A view is the text being searched, either unchanged or with separators removed.
//   - A gram is the hash of a run. An index holds the grams of one family's forms.
//
// Use Clean where external text enters the provider, and CleanMessage on a finished message.
package redact

import (
	"fmt"
	"io"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Placeholder replaces each redacted run.
const Placeholder = "(redacted)"

// shortest is the length of the shortest secret that is registered. A secret shorter than
// shortestMatch is redacted only where it stands as a whole word.
const shortest = 3

// Redactor holds the registered secrets, and never prints them. It is safe for concurrent use. A
// nil Redactor redacts nothing.
type Redactor struct {
	mu         sync.RWMutex
	registered map[string]struct{}
	secrets    []string // the registered secrets in order, except those in words
	words      []string // the registered secrets that are shorter than shortestMatch
	indexes    [len(families)]index
	public     map[string]struct{}

	keys      *Redactor // the registered secrets that look like keys; see keyMaterial
	suspected *Redactor // see Suspected
}

// New returns a Redactor with the secrets registered.
func New(secrets ...string) *Redactor {
	r := &Redactor{}
	r.Add(secrets...)
	return r
}

// Format keeps every verb of fmt from printing the fields.
func (r *Redactor) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "(redactor)") }

// LogValue keeps slog from printing the fields.
func (r *Redactor) LogValue() slog.Value { return slog.StringValue("(redactor)") }

// Add registers whole values, as text or raw bytes. It is cheap: the encodings of a secret are
// computed only when a text is redacted.
func (r *Redactor) Add(secrets ...string) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, secret := range secrets {
		if len(secret) < shortest {
			continue
		}
		if _, ok := r.registered[secret]; ok {
			continue
		}
		if r.registered == nil {
			r.registered = map[string]struct{}{}
		}
		r.registered[secret] = struct{}{}
		if len(secret) < shortestMatch {
			r.words = append(r.words, secret)
		} else {
			r.secrets = append(r.secrets, secret)
		}
	}
}

// Show exempts public names from redaction. Users sometimes build a secret from such a name, for
// example an external ID from an account ID. A name that could match only by chance needs no
// exemption.
func (r *Redactor) Show(names ...string) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.public == nil {
		r.public = map[string]struct{}{}
	}
	for _, name := range names {
		if len(name) >= shortestMatch {
			r.public[name] = struct{}{}
		}
	}
}

// Clean redacts every run that external text shares with a registered or suspected secret.
func (r *Redactor) Clean(text string) string { return replaceMarked(text, r.find(text, r.Suspected())) }

func replaceMarked(text string, found []bool) string {
	if found == nil {
		return text
	}
	var clean strings.Builder
	for i := 0; i < len(text); {
		if !found[i] {
			clean.WriteByte(text[i])
			i++
			continue
		}
		for i < len(text) && found[i] {
			i++
		}
		clean.WriteString(Placeholder)
	}
	return clean.String()
}

// Text is a log value. It is redacted when it is written, so it costs nothing without a log.
type Text struct {
	redactor *Redactor
	text     string
}

// Text defers the redaction of text until it is printed, so that secrets registered in the meantime
// are redacted too.
func (r *Redactor) Text(text string) Text { return Text{r, text} }

var lineBreaks = regexp.MustCompile(`\s*\n\s*`)

// String returns the redacted text on one line. Terraform splits a log entry at a value with a line
// break, and a search for the entry would then miss some of its fields.
func (t Text) String() string {
	return lineBreaks.ReplaceAllString(t.redactor.CleanMessage(t.text), " ")
}

// Format prints the redacted text for every verb, and never the fields.
func (t Text) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, t.String()) }

// MarshalText implements encoding.TextMarshaler, which JSON loggers use.
func (t Text) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// Holds reports whether Clean would redact any part of text.
func (r *Redactor) Holds(text string) bool { return r.find(text, r.Suspected()) != nil }

// find marks the bytes of text to redact, or returns nil. The secrets of extra, which may be nil,
// count too.
func (r *Redactor) find(text string, extra *Redactor) []bool {
	if r == nil || len(text) < shortest {
		return nil
	}
	found := extra.find(text, nil)
	mark := func(from, to int) {
		if found == nil {
			found = make([]bool, len(text))
		}
		for i := from; i < to; i++ {
			found[i] = true
		}
	}
	r.findForms(text, mark)
	r.mu.RLock()
	defer r.mu.RUnlock()
	for _, word := range r.words {
		eachWord(text, word, mark)
	}
	if found == nil {
		return nil
	}
	for name := range r.public {
		eachWord(text, name, func(from, to int) { clear(found[from:to]) })
	}
	if !slices.Contains(found, true) {
		return nil
	}
	return found
}

func (r *Redactor) findForms(text string, mark func(from, to int)) {
	r.mu.RLock()
	registered := len(r.secrets)
	r.mu.RUnlock()
	if registered == 0 {
		return
	}
	for _, v := range viewsOf(text) {
		for i, f := range families {
			if f.mayMatch(v.text) {
				r.search(f, &r.indexes[i], v, mark)
			}
		}
	}
}

// search first indexes the secrets that were registered since the family's last search.
func (r *Redactor) search(f family, x *index, v view, mark func(from, to int)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for ; x.secrets < len(r.secrets); x.secrets++ {
		f.eachForm(r.secrets[x.secrets], x.add)
	}
	x.find(v, mark)
}

// eachWord calls do for each occurrence of word that is not part of a longer word.
func eachWord(text, word string, do func(from, to int)) {
	for from := 0; ; {
		i := strings.Index(text[from:], word)
		if i < 0 {
			return
		}
		start, end := from+i, from+i+len(word)
		if !inWord(text, start-1) && !inWord(text, end) {
			do(start, end)
		}
		from = start + 1
	}
}

func inWord(text string, i int) bool {
	if i < 0 || i >= len(text) {
		return false
	}
	c := text[i]
	return c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_'
}
