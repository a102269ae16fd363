// Package leaktest searches a test's output for any part of a secret. A search for the whole secret
// misses a truncated quotation, and a search for one part or one encoding misses the others.
//
// The package imports only the standard library, so that every package's tests can use it. It
// shares no code with package redact, so that a gap in the redactor cannot hide a leak.
package leaktest

import (
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"testing"
)

// runLengths are the shortest runs that count as a leak, under no, one and two layers of base64.
// Each run carries at least 36 bits of a random secret, so a match by chance is negligible.
var runLengths = []int{6, 8, 11}

// Shows reports whether the text holds six consecutive bytes of a secret: as they are, escaped, in
// hexadecimal or as a list of numbers, and also under one or two layers of base64. A secret that is
// base64 text is also searched in its decoded form. Secrets should not contain ordinary words.
func Shows[S ~string | ~[]byte](text string, secrets ...S) bool {
	for _, secret := range secrets {
		if len(secret) == 0 {
			panic("leaktest: an empty secret is never found")
		}
		layer := []string{string(secret)}
		if raw, err := base64.StdEncoding.DecodeString(string(secret)); err == nil && len(raw) >= runLengths[0] {
			layer = append(layer, string(raw))
		}
		for _, length := range runLengths {
			var next []string
			for _, form := range layer {
				if holdsRun(text, form, min(length, len(form))) {
					return true
				}
				next = append(next, inBase64(form)...)
			}
			layer = next
		}
	}
	return false
}

// WantNone fails the test if the text shows a part of a secret.
func WantNone[S ~string | ~[]byte](t testing.TB, text string, secrets ...S) {
	t.Helper()
	if Shows(text, secrets...) {
		t.Errorf("a part of a secret is in:\n%s", text)
	}
}

// inBase64 returns the text that form contributes to a longer base64 text, at each alignment.
func inBase64(form string) []string {
	var all []string
	for skip := 0; skip < 3 && len(form)-skip >= runLengths[0]; skip++ {
		rest := form[skip:]
		all = append(all, base64.StdEncoding.EncodeToString([]byte(rest[:len(rest)/3*3])))
	}
	return all
}

var urlAlphabet = strings.NewReplacer("+", "-", "/", "_")

func holdsRun(text, form string, length int) bool {
	for at := 0; at+length <= len(form); at++ {
		run := form[at : at+length]
		numbers, quoted := strings.Trim(fmt.Sprint([]byte(run)), "[]"), strconv.Quote(run)
		for _, spelling := range []string{
			run, urlAlphabet.Replace(run), quoted[1 : len(quoted)-1], url.QueryEscape(run),
			hex.EncodeToString([]byte(run)), fmt.Sprintf("%X", run), fmt.Sprintf("% x", run),
			numbers, strings.ReplaceAll(numbers, " ", ","), strings.ReplaceAll(numbers, " ", ", "),
			strings.TrimSuffix(strings.TrimPrefix(fmt.Sprintf("%#v", []byte(run)), "[]byte{"), "}"),
		} {
			if strings.Contains(text, spelling) {
				return true
			}
		}
	}
	return false
}

// PrivateKey returns the secret part of an EC private key in PEM, for Shows. The rest of the file
// is a constant header and the public key, which a certificate holds too.
func PrivateKey(t testing.TB, file []byte) []byte {
	t.Helper()
	block, _ := pem.Decode(file)
	if block == nil {
		t.Fatal("the private key is not in PEM")
		return nil
	}
	key, err := x509.ParseECPrivateKey(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	scalar, err := key.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	return scalar
}

// Printed returns the value as each verb of fmt prints it, and as JSON.
func Printed(t testing.TB, value any) string {
	t.Helper()
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%X", "%d"} {
		text = fmt.Appendf(text, "\n"+verb, value)
	}
	return string(text)
}
