package redact

import (
	"bytes"
	"encoding/base32"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// A replacer costs more to make than to use.
var (
	urlAlphabet = strings.NewReplacer("+", "-", "/", "_")
	lowerUTF16  = strings.NewReplacer("+", `\u002b`, "/", `\u002f`, "=", `\u003d`)
	upperUTF16  = strings.NewReplacer("+", `\u002B`, "/", `\u002F`, "=", `\u003D`)
)

// eachForm calls do with the ways in which a text may spell the secret, but for those that are done:
// itself, and in base64, hex and the escapes of JSON, Go and URLs; a second time in base64, since the
// Kubernetes API carries a Secret's text so.
func eachForm(secret string, done map[string]struct{}, do func(form string)) {
	once := encodings(secret)
	all := slices.Concat([]string{secret}, once)
	if packed := strings.Join(strings.Fields(secret), ""); packed != secret {
		all = append(all, packed)
		all = append(all, encodings(packed)...)
	}
	// The first of encodings is standard base64 with padding: how keys and files are stored.
	all = append(all, encodings(once[0])...)
	all = append(all, encodings(once[0]+"\n")...)
	for _, form := range all {
		if _, ok := done[form]; ok {
			continue
		}
		done[form] = struct{}{}
		do(form)
		escapes(form, do)
	}
}

// encodings of the bytes, standard base64 with padding first. What stands before a secret shifts its
// base64, so that there are three of it.
func encodings(secret string) []string {
	var all []string
	for shift := range 3 {
		shifted := make([]byte, shift, shift+len(secret))
		text := base64.StdEncoding.EncodeToString(append(shifted, secret...))
		// The characters that also hold bits of what stands before or after say nothing of it.
		if shift > 0 {
			text = strings.TrimRight(text[shift+1:], "=")
		}
		all = append(all, text, urlAlphabet.Replace(text))
	}
	lower := hex.EncodeToString([]byte(secret))
	return append(all, lower, strings.ToUpper(lower),
		base32.StdEncoding.EncodeToString([]byte(secret)))
}

// escapes calls do with the spellings of form that differ from it in JSON, HTML-safe JSON, Go and
// URLs.
func escapes(form string, do func(form string)) {
	if strings.IndexFunc(form, escaped) < 0 {
		return
	}
	add := func(text string) {
		if text != form {
			do(text)
		}
	}
	if strings.IndexFunc(form, quoted) >= 0 {
		if text, err := json.Marshal(form); err == nil {
			add(strings.Trim(string(text), `"`))
		}
		text := strconv.Quote(form)
		add(text[1 : len(text)-1])
		text = strconv.QuoteToASCII(form)
		add(text[1 : len(text)-1])
	}
	add(strings.ReplaceAll(form, "/", `\/`))
	add(lowerUTF16.Replace(form))
	add(upperUTF16.Replace(form))
	for _, text := range []string{url.QueryEscape(form), url.PathEscape(form)} {
		if text != form {
			do(text)
			do(lowerPercents(text))
		}
	}
}

// escaped says that some spelling may write the character in another way.
func escaped(r rune) bool {
	return (r < '0' || r > '9') && (r < 'A' || r > 'Z') && (r < 'a' || r > 'z') && r != '-' && r != '_'
}

// quoted says that JSON or Go may write the character in another way: none that encodings are made of.
func quoted(r rune) bool {
	return r < '+' || r > 'z' || r == '<' || r == '>' || r == '\\'
}

// lowerPercents writes "%2F" as "%2f", as some programs do, and leaves all else.
func lowerPercents(escaped string) string {
	text := []byte(escaped)
	for i := 0; i+2 < len(text); i++ {
		if text[i] == '%' {
			copy(text[i+1:], bytes.ToLower(text[i+1:i+3]))
		}
	}
	return string(text)
}

// decimals are the bytes as decimal numbers, as Go, JSON and people write lists of them.
func decimals(secret string) []string {
	texts := make([]string, len(secret))
	for i := range len(secret) {
		texts[i] = strconv.Itoa(int(secret[i]))
	}
	return []string{strings.Join(texts, " "), strings.Join(texts, ","), strings.Join(texts, ", ")}
}
