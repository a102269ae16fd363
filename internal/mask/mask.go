// Package mask takes secrets out of texts that come from elsewhere: what a server, a webhook, a
// program, a parser or the file system says. Those texts may quote what was sent to them, whole or in
// part and in any encoding, and they end in diagnostics and logs.
//
// A Mask knows what the run knows: keys that were sent or read, tokens, what a credential program
// printed. It withholds every stretch of six or more characters that a text has in common with any
// of them, except within a name that was given to Show. It never guesses what might be a secret by
// its looks, so that fingerprints, names and addresses stay readable.
//
// Use Clean where external text enters the provider, and CleanMessage on a finished message.
package mask

import (
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
)

// Withheld stands for each stretch that was taken out.
const Withheld = "(redacted)"

// shortest is the shortest secret that is looked for. What has fewer characters than a stretch is
// withheld where it stands as a word of its own.
const shortest = 3

// Mask is safe for concurrent use. The nil Mask, and the zero one, withhold nothing. It never
// prints what it knows.
type Mask struct {
	mu      sync.RWMutex
	known   map[string]struct{}
	pending []string // known, and not yet in the sets below
	grams   grams
	lists   grams // of numbers
	words   map[string]struct{}
	public  map[string]struct{}

	keys      *Mask // the known secrets that look like key material; see keyMaterial
	suspected *Mask // see Suspected
}

// New returns a Mask that knows the secrets.
func New(secrets ...string) *Mask {
	m := &Mask{}
	m.Add(secrets...)
	return m
}

// Format shows that it is a mask, for every verb of fmt.
func (m *Mask) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "(mask)") }

// LogValue shows that it is a mask.
func (m *Mask) LogValue() slog.Value { return slog.StringValue("(mask)") }

// Add makes the secrets known: texts or raw bytes. Adding one again costs next to nothing, and what
// its forms are is worked out only when a text has to be cleaned.
func (m *Mask) Add(secrets ...string) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, secret := range secrets {
		if len(secret) < shortest {
			continue
		}
		if _, ok := m.known[secret]; ok {
			continue
		}
		if m.known == nil {
			m.known = map[string]struct{}{}
		}
		m.known[secret] = struct{}{}
		m.pending = append(m.pending, secret)
	}
}

// Show lets names be read that everybody may know. A long number, such as the id of an account or of a
// deployment, has six digits in common with the hex of some key now and then.
func (m *Mask) Show(names ...string) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.public == nil {
		m.public = map[string]struct{}{}
	}
	for _, name := range names {
		if len(name) >= stretch {
			m.public[name] = struct{}{}
		}
	}
}

// Clean redacts external text: every stretch that it has in common with a known or suspected secret.
func (m *Mask) Clean(text string) string { return redact(text, m.find(text, m.Suspected())) }

func redact(text string, found []bool) string {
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
		clean.WriteString(Withheld)
	}
	return clean.String()
}

// Text is for a log: it is cleaned when it is written, and costs nothing if no log is.
type Text struct {
	known *Mask
	text  string
}

// Text returns the text to be cleaned later, with what is known by then.
func (m *Mask) Text(text string) Text { return Text{m, text} }

func (t Text) String() string { return t.known.CleanMessage(t.text) }

// Format keeps every verb of fmt from looking at the fields.
func (t Text) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, t.String()) }

// MarshalText implements encoding.TextMarshaler, which logs in JSON ask for.
func (t Text) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// Holds says whether text has anything in common with a known secret.
func (m *Mask) Holds(text string) bool { return m.find(text, m.Suspected()) != nil }

// Quotes says whether text has so many bytes in a row in common with known secrets.
func (m *Mask) Quotes(text string, bytes int) bool {
	row := 0
	for _, found := range m.find(text, m.Suspected()) {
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
func (m *Mask) find(text string, extra *Mask) []bool {
	if m == nil || len(text) < shortest {
		return nil
	}
	m.prepare()
	m.mu.RLock()
	defer m.mu.RUnlock()
	found := extra.find(text, nil)
	if len(m.known) == 0 && found == nil {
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
	m.findGrams(text, mark)
	m.findWords(text, mark)
	if found == nil {
		return nil
	}
	for name := range m.public {
		eachWord(text, name, func(from, to int) { clear(found[from:to]) })
	}
	if !slices.Contains(found, true) {
		return nil
	}
	return found
}

// prepare works out the forms of what was added since.
func (m *Mask) prepare() {
	m.mu.RLock()
	ready := len(m.pending) == 0
	m.mu.RUnlock()
	if ready {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.words == nil {
		m.words = map[string]struct{}{}
	}
	done := map[string]struct{}{} // a key, its text and its line have most of their forms in common
	for _, secret := range m.pending {
		if len(secret) < stretch {
			m.words[secret] = struct{}{}
			continue
		}
		eachForm(secret, done, func(form string) {
			eachGram(form, func(one gram, _ int) { m.grams.add(one) })
		})
		for _, form := range decimals(secret) {
			eachList(form, func(one gram, _ int) { m.lists.add(one) })
		}
	}
	m.pending = nil
}

func (m *Mask) findGrams(text string, mark func(from, to int)) {
	eachGram(text, func(one gram, end int) {
		if m.grams.has(one) {
			mark(end-stretch, end)
		}
	})
	eachList(text, func(one gram, end int) {
		if m.lists.has(one) {
			mark(end-numbers, end)
		}
	})
	m.findPacked(withoutBlanks(text), mark)
	m.findPacked(asHex(text), mark)
}

// findPacked finds secrets whose characters the text sets apart.
func (m *Mask) findPacked(p packed, mark func(from, to int)) {
	// Twice the stretch: with blanks gone, words of a sentence run together and meet a key by chance.
	const long = 2 * stretch
	together := 0 // how many stretches in a row are known, up to here
	eachGram(p.text, func(one gram, end int) {
		if !m.grams.has(one) {
			together = 0
			return
		}
		if together++; together > long-stretch {
			mark(p.from[end-long], p.to[end-1])
		}
	})
}

// findWords finds secrets that are shorter than a stretch.
func (m *Mask) findWords(text string, mark func(from, to int)) {
	for word := range m.words {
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
