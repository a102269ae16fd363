// Package redact takes secrets out of texts that come from elsewhere: what a server, a webhook, a
// program, a parser or the file system says. Those texts may quote what was sent to them, whole or in
// part and in any encoding, and they end in diagnostics and logs.
//
// A Redactor knows what the run knows: keys that were sent or read, tokens, what a credential program
// printed. It withholds every stretch of six or more characters that a text has in common with any
// of them, except within a name that was given to Show. It never guesses what might be a secret by
// its looks, so that fingerprints, names and addresses stay readable.
//
// Use Clean where external text enters the provider, and CleanMessage on a finished message.
package redact

import (
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
)

// Placeholder stands for each stretch that was taken out.
const Placeholder = "(redacted)"

// shortest is the shortest secret that is looked for. What has fewer characters than a stretch is
// withheld where it stands as a word of its own.
const shortest = 3

// Redactor is safe for concurrent use. The nil Redactor, and the zero one, withhold nothing. It never
// prints what it knows.
type Redactor struct {
	mu      sync.RWMutex
	known   map[string]struct{}
	pending []string // known, and not yet in the sets below
	grams   grams
	lists   grams // of numbers
	words   map[string]struct{}
	public  map[string]struct{}

	keys      *Redactor // the known secrets that look like key material; see keyMaterial
	suspected *Redactor // see Suspected
}

// New returns a Redactor that knows the secrets.
func New(secrets ...string) *Redactor {
	r := &Redactor{}
	r.Add(secrets...)
	return r
}

// Format shows that it is a mask, for every verb of fmt.
func (r *Redactor) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "(redactor)") }

// LogValue shows that it is a mask.
func (r *Redactor) LogValue() slog.Value { return slog.StringValue("(redactor)") }

// Add makes the secrets known: texts or raw bytes. Adding one again costs next to nothing, and what
// its forms are is worked out only when a text has to be cleaned.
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
		if _, ok := r.known[secret]; ok {
			continue
		}
		if r.known == nil {
			r.known = map[string]struct{}{}
		}
		r.known[secret] = struct{}{}
		r.pending = append(r.pending, secret)
	}
}

// Show lets names be read that everybody may know. A long number, such as the id of an account or of a
// deployment, has six digits in common with the hex of some key now and then.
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
		if len(name) >= stretch {
			r.public[name] = struct{}{}
		}
	}
}

// Clean redacts external text: every stretch that it has in common with a known or suspected secret.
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

// Text is for a log: it is cleaned when it is written, and costs nothing if no log is.
type Text struct {
	known *Redactor
	text  string
}

// Text returns the text to be cleaned later, with what is known by then.
func (r *Redactor) Text(text string) Text { return Text{r, text} }

func (t Text) String() string { return t.known.CleanMessage(t.text) }

// Format keeps every verb of fmt from looking at the fields.
func (t Text) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, t.String()) }

// MarshalText implements encoding.TextMarshaler, which logs in JSON ask for.
func (t Text) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// Holds says whether text has anything in common with a known secret.
func (r *Redactor) Holds(text string) bool { return r.find(text, r.Suspected()) != nil }

// Quotes says whether text has so many bytes in a row in common with known secrets.
func (r *Redactor) Quotes(text string, bytes int) bool {
	row := 0
	for _, found := range r.find(text, r.Suspected()) {
		if !found {
			row = 0
		} else if row++; row >= bytes {
			return true
		}
	}
	return false
}

// find marks the bytes of text to withhold; nil when there are none. The secrets of extra, which
// may be nil, count too.
func (r *Redactor) find(text string, extra *Redactor) []bool {
	if r == nil || len(text) < shortest {
		return nil
	}
	r.prepare()
	r.mu.RLock()
	defer r.mu.RUnlock()
	found := extra.find(text, nil)
	if len(r.known) == 0 && found == nil {
		return nil
	}
	mark := func(from, to int) {
		if found == nil {
			found = make([]bool, len(text))
		}
		for i := from; i < to; i++ {
			found[i] = true
		}
	}
	r.findGrams(text, mark)
	r.findWords(text, mark)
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

// prepare works out the forms of what was added since.
func (r *Redactor) prepare() {
	r.mu.RLock()
	ready := len(r.pending) == 0
	r.mu.RUnlock()
	if ready {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.words == nil {
		r.words = map[string]struct{}{}
	}
	done := map[string]struct{}{} // a key, its text and its line have most of their forms in common
	for _, secret := range r.pending {
		if len(secret) < stretch {
			r.words[secret] = struct{}{}
			continue
		}
		eachForm(secret, done, func(form string) {
			eachGram(form, func(one gram, _ int) { r.grams.add(one) })
		})
		for _, form := range decimals(secret) {
			eachList(form, func(one gram, _ int) { r.lists.add(one) })
		}
	}
	r.pending = nil
}

func (r *Redactor) findGrams(text string, mark func(from, to int)) {
	eachGram(text, func(one gram, end int) {
		if r.grams.has(one) {
			mark(end-stretch, end)
		}
	})
	eachList(text, func(one gram, end int) {
		if r.lists.has(one) {
			mark(end-numbers, end)
		}
	})
	r.findPacked(withoutBlanks(text), mark)
	r.findPacked(asHex(text), mark)
}

// findPacked finds secrets whose characters the text sets apart.
func (r *Redactor) findPacked(p packed, mark func(from, to int)) {
	// Twice the stretch: with blanks gone, words of a sentence run together and meet a key by chance.
	const long = 2 * stretch
	together := 0 // how many stretches in a row are known, up to here
	eachGram(p.text, func(one gram, end int) {
		if !r.grams.has(one) {
			together = 0
			return
		}
		if together++; together > long-stretch {
			mark(p.from[end-long], p.to[end-1])
		}
	})
}

// findWords finds secrets that are shorter than a stretch.
func (r *Redactor) findWords(text string, mark func(from, to int)) {
	for word := range r.words {
		eachWord(text, word, mark)
	}
}

// eachWord finds the word where it is no part of a longer one.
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
