package redact_test

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// key is random, so that no part of it occurs in a sentence.
var key = func() []byte {
	raw := make([]byte, 32)
	source := rand.New(rand.NewPCG(1, 2))
	for i := range raw {
		raw[i] = byte(source.UintN(256))
	}
	return raw
}()

// spellings returns the encodings in which servers and programs print a key.
func spellings(raw []byte) map[string]string {
	text := base64.StdEncoding.EncodeToString(raw)
	asJSON, _ := json.Marshal(string(raw))
	list := fmt.Sprintf("%v", raw)
	ints := make([]int, len(raw))
	for i, b := range raw {
		ints[i] = int(b)
	}
	numbers, _ := json.Marshal(ints)
	var escaped, octal, percent, capital strings.Builder
	for _, b := range raw {
		fmt.Fprintf(&escaped, `\x%02x`, b)
		fmt.Fprintf(&octal, `\%03o`, b)
		fmt.Fprintf(&percent, "%%%02X", b)
		fmt.Fprintf(&capital, "0X%02X;", b)
	}
	return map[string]string{
		"Go syntax": fmt.Sprintf("%#v", raw), "C": escaped.String(), "octal": octal.String(),
		"percents": percent.String(), "capital numbers": capital.String(),
		"raw": string(raw), "base64": text, "unpadded": strings.TrimRight(text, "="),
		"url base64": base64.URLEncoding.EncodeToString(raw),
		"hex":        hex.EncodeToString(raw), "upper hex": strings.ToUpper(hex.EncodeToString(raw)),
		"colons": fmt.Sprintf("% x", raw), "JSON": string(asJSON), "Go": fmt.Sprintf("%q", raw),
		"Go bytes": list, "JSON numbers": string(numbers),
		"double base64": base64.StdEncoding.EncodeToString([]byte(text + "\n")),
		"second line":   base64.StdEncoding.EncodeToString([]byte("x\n" + text + "\n")),
		"query":         url.QueryEscape(text), "escaped": strings.ReplaceAll(text, "/", `\/`),
		"folded": text[:20] + "\n" + text[20:],
	}
}

func TestClean_RedactsEveryEncodingOfAKey(t *testing.T) {
	m := redact.New(string(key))
	for name, spelling := range spellings(key) {
		clean := m.Clean("admission webhook denied: value " + spelling + " is not allowed")
		// A few characters at either end may remain, but nothing from the middle.
		for i := 6; i+6 <= len(spelling)-6; i++ {
			if part := spelling[i : i+6]; strings.Contains(clean, part) && isInformative(part) {
				t.Errorf("%s: %q is left in %q", name, part, clean)
				break
			}
		}
		if !strings.Contains(clean, "is not allowed") || !strings.Contains(clean, "webhook denied") {
			t.Errorf("%s: the sentence around it is gone: %q", name, clean)
		}
	}
}

// isInformative reports whether the fragment holds more than separators such as spaces and commas.
func isInformative(part string) bool { return strings.ContainsAny(part, "0123456789abcdefABCDEFxyz") }

func TestClean_RedactsSixBase64CharactersButNotFive(t *testing.T) {
	text := base64.StdEncoding.EncodeToString(key)
	m := redact.New(string(key))
	if got := m.Clean("has " + text[10:16] + " in it"); got != "has "+redact.Placeholder+" in it" {
		t.Errorf("six: %q", got)
	}
	if got := m.Clean("has " + text[10:15] + " in it"); got != "has "+text[10:15]+" in it" {
		t.Errorf("five: %q", got)
	}
}

func TestClean_RedactsEncodingOfKeyRegisteredAsText(t *testing.T) {
	text := base64.StdEncoding.EncodeToString(key)
	m := redact.New(text + "\n")
	if got := m.Clean("data: " + base64.StdEncoding.EncodeToString([]byte(text))); strings.Contains(got, "=") {
		t.Errorf("left: %q", got)
	}
}

func TestClean_RedactsPercentEscapesInEitherCase(t *testing.T) {
	const password = "P/A+B=C/D+E"
	m := redact.New(password)
	upper := url.QueryEscape(password)
	for _, escaped := range []string{upper, strings.NewReplacer("F", "f", "%2B", "%2b", "%3D", "%3d").Replace(upper)} {
		if clean := m.Clean("GET /?p=" + escaped); clean != "GET /?p="+redact.Placeholder {
			t.Errorf("%s becomes %q", escaped, clean)
		}
	}
}

func TestClean_KeepsUnregisteredText(t *testing.T) {
	m := redact.New(string(key), "hunter2-hunter2", "pw7")
	const text = "The Secret kube-system/antrea-memberlist-keys holds " +
		"SHA256:Yrf14lUZTYX9kZBkXK3RyGZQ5cGxeV8ZsQzVyDX9sKM, https://127.0.0.1:6443: 403"
	if got := m.Clean(text); got != text {
		t.Errorf("became %q", got)
	}
	if m.Holds(text) {
		t.Error("it is said to hold a secret")
	}
}

func TestClean_RedactsShortSecretOnlyAsWholeWord(t *testing.T) {
	m := redact.New("pw7")
	if got := m.Clean("user:pw7@host, pw77"); got != "user:"+redact.Placeholder+"@host, pw77" {
		t.Errorf("got %q", got)
	}
}

func TestRedactor_FormattingNeverPrintsSecrets(t *testing.T) {
	m := redact.New("hunter2-hunter2")
	var log bytes.Buffer
	slog.New(slog.NewTextHandler(&log, nil)).Info("x", "mask", m)
	for _, text := range []string{
		fmt.Sprintf("%v %+v %#v %s %q %d", m, m, m, m, m, m),
		fmt.Sprintf("%+v", struct{ M *redact.Redactor }{m}), log.String(),
	} {
		if leaktest.Shows(text, "hunter2") {
			t.Errorf("printed: %s", text)
		}
	}
}

func TestRedactor_NilRedactsNothing(t *testing.T) {
	var m *redact.Redactor
	m.Add("hunter2-hunter2")
	if got := m.Clean("hunter2-hunter2"); got != "hunter2-hunter2" || m.Holds(got) {
		t.Errorf("got %q", got)
	}
}

// FuzzClean embeds part of a key in other text. No part of the minimum match length may remain.
func FuzzClean(f *testing.F) {
	f.Add(key, "denied: ", " is bad", 3, 20)
	f.Add([]byte("0123456789abcdef"), "\x00", "\xff", 0, 6)
	f.Fuzz(func(t *testing.T, raw []byte, before, after string, from, length int) {
		if len(raw) < 16 || len(raw) > 64 {
			return
		}
		m := redact.New(string(raw))
		// A printable key counts as six bits per byte, so its minimum match lengths are longer.
		longer := map[string]int{"hex": 12, "upper hex": 12, "double base64": 11, "query": 8,
			"base64": 8, "unpadded": 8, "url base64": 8, "escaped": 8}
		if bytes.ContainsFunc(raw, func(r rune) bool { return r > '~' }) {
			longer = map[string]int{"hex": 9, "upper hex": 9, "double base64": 8, "query": 8}
		}
		for name, spelling := range spellings(raw) {
			if from < 0 || length < max(6, longer[name]) || name == "capital numbers" && length < 40 ||
				from+length > len(spelling) || name == "folded" ||
				strings.Contains(name, "numbers") || name == "Go bytes" || name == "colons" ||
				slices.Contains([]string{"Go syntax", "C", "octal", "percents"}, name) ||
				name == "second line" || name == "Go" || name == "JSON" {
				continue
			}
			planted := spelling[from : from+length]
			if clean := m.Clean(before + planted + after); strings.Contains(clean, planted) {
				t.Errorf("%s: %q stays in %q", name, planted, clean)
			}
		}
	})
}

func BenchmarkClean(b *testing.B) {
	m := redact.New(string(key), "hunter2-hunter2")
	text := strings.Repeat("The Secret kube-system/antrea-memberlist-keys was denied. ", 20)
	b.ReportAllocs()
	for b.Loop() {
		_ = m.Clean(text)
	}
}

// BenchmarkRegister measures the cost of one more Secret in a run that prints a diagnostic.
func BenchmarkRegister(b *testing.B) {
	text := base64.StdEncoding.EncodeToString(key)
	b.ReportAllocs()
	for b.Loop() {
		_ = redact.New(text+"\n", text, string(key)).Clean("The Secret kube-system/antrea-memberlist-keys was denied.")
	}
}

func TestShow_KeepsANameThatASecretContains(t *testing.T) {
	const account = "123456789012"
	m := redact.New(account + "-Zk3vQ8mTx1")
	if clean := m.Clean("account " + account); clean == "account "+account {
		t.Fatal("they have nothing in common")
	}
	m.Show(account, "")
	for text, stays := range map[string]bool{
		"account " + account + ": denied": true, "at " + account + "7": false, "key 234567": false,
	} {
		if clean := m.Clean(text); clean == text != stays || m.Holds(text) == stays {
			t.Errorf("%q became %q", text, clean)
		}
	}
}

// A key's hash sometimes shares a few hexadecimal digits with the key by chance.
func TestQuotesGossipKeys_NeedsNineHexDigits(t *testing.T) {
	keys, text := [][]byte{key}, hex.EncodeToString(key)
	for digits, want := range map[int]bool{6: false, 8: false, 9: true, 64: true} {
		for _, before := range []string{"sha256:" + strings.Repeat("0", 64-digits), "zz"} {
			if redact.QuotesGossipKeys(before+text[:digits], keys) != want {
				t.Errorf("%d digits after %q: want %v", digits, before, want)
			}
		}
	}
}

// Indented JSON and Rust's pretty printer write one byte per line, with indentation in between.
func TestClean_RedactsKeyPrintedOneBytePerLine(t *testing.T) {
	var lines strings.Builder
	for _, b := range key {
		fmt.Fprintf(&lines, "\n    %d,", b)
	}
	shown := redact.New(string(key)).Clean("denied: [" + lines.String() + "\n  ]")
	for i := range key[2:] {
		if three := fmt.Sprintf("%d,\n    %d,\n    %d", key[i], key[i+1], key[i+2]); strings.Contains(shown, three) {
			t.Errorf("%q", shown)
		}
	}
}
