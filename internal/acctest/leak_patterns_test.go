package acctest

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const binaryKey = "Zk3v\xffQ8m/Tx1+Wp9\x00rLc\xfb\xfe2yHd~Bf6nX"

func b64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func patternsOf(t *testing.T, secret string) *patternSet {
	t.Helper()
	patterns, err := leakPatterns([][]byte{canary[0], []byte(secret)})
	if err != nil {
		t.Fatal(err)
	}
	return patterns
}

// quotations returns the text raw, in hexadecimal and in base64, and each of these under up to two
// more layers of base64, at every alignment.
func quotations(text string) []string {
	wrap := func(texts ...string) (all []string) {
		for _, text := range texts {
			all = append(all, b64(text), b64("\x95"+text+"\x95"), b64("\x95\x95"+text+"\x95"))
		}
		return all
	}
	plain := append(wrap(text), text, hex.EncodeToString([]byte(text)))
	return append(plain, wrap(append(wrap(plain...), plain...)...)...)
}

func TestLeakPatterns_MatchEveryPieceOfKeyInEveryEncoding(t *testing.T) {
	for _, key := range []string{binaryKey, binaryKey[:24], binaryKey[:16]} {
		for _, secret := range []string{key, b64(strings.Repeat("a", 32)) + "\n" + b64(key) + "\n"} {
			patterns := patternsOf(t, secret)
			for at := 0; at+12 <= len(key); at++ {
				piece := key[at : at+12]
				for _, text := range append(quotations(piece), quotations(b64("x"+piece))...) {
					if !patterns.foundIn([]byte(text)) {
						t.Fatalf("secret %q, offset %d: missed %q", secret, at, text)
					}
				}
				for _, text := range quotations(piece[:8]) {
					if patterns.foundIn([]byte(text)) {
						t.Fatalf("secret %q, offset %d: eight bytes match in %q", secret, at, text)
					}
				}
			}
		}
	}
}

// logged returns the message as a text log, a JSON log and private state would hold it.
func logged(t *testing.T, message string) []string {
	t.Helper()
	all := []string{message, strconv.Quote(message)}
	for _, escapeHTML := range []bool{true, false} {
		var document strings.Builder
		encoder := json.NewEncoder(&document)
		encoder.SetEscapeHTML(escapeHTML)
		if err := encoder.Encode(map[string]string{"@message": message}); err != nil {
			t.Fatal(err)
		}
		all = append(all, document.String(), b64(document.String()), b64(b64(document.String())))
	}
	return all
}

// escapedKey has, in each of its pieces, characters of several bytes and characters that Go or JSON escapes.
const escapedKey = "é<\"\xff€\\k&ü\n\x00ß>\xfe€q\x7fñ<\t\x80z7W"

func TestLeakPatterns_MatchEveryPieceOfKeyAsFmtPrintsIt(t *testing.T) {
	for _, verb := range []string{"%v", "%q", "%X"} {
		t.Run(verb, func(t *testing.T) {
			for _, key := range []string{binaryKey, escapedKey} {
				patterns := patternsOf(t, key)
				for _, length := range []int{8, 12, 13, 14, len(key)} {
					for at := 0; at+length <= len(key); at++ {
						for _, text := range logged(t, fmt.Sprintf("key "+verb+".", []byte(key[at:at+length]))) {
							if found := patterns.foundIn([]byte(text)); found != (length >= 12) {
								t.Fatalf("%d bytes at offset %d: found is %v in %s", length, at, found, text)
							}
						}
					}
				}
			}
		})
	}
}

func TestLeakPatterns_MatchWholeSecretAsFmtPrintsIt(t *testing.T) {
	for _, secret := range []string{escapedKey, b64(binaryKey) + "\n", "two <lines>\nof a \"document\"\n"} {
		patterns := patternsOf(t, secret)
		for _, verb := range []string{"%v", "%q", "%X"} {
			for _, value := range []any{secret, []byte(secret)} {
				for _, text := range logged(t, fmt.Sprintf(verb, value)) {
					if !patterns.foundIn([]byte(text)) {
						t.Errorf("%s of a %T: missed %q", verb, value, text)
					}
				}
			}
		}
	}
}

func TestLeakPatterns_TellLeaksFromPublicText(t *testing.T) {
	pair, err := wirecerttest.NewPair(wirecerttest.Options{})
	if err != nil {
		t.Fatal(err)
	}
	file, letters, zeros := string(pair.KeyPEM), strings.Repeat("a", 32), strings.Repeat("\x00", 32)
	line, certificate := strings.Split(file, "\n")[1], string(pair.Certificate.Raw)
	const token, counting = "token-for-kube-system-antrea-Zk3", "0123456789abcdefghijklmnopqrstuv"
	for name, test := range map[string]struct{ secret, leak, public string }{
		"scalar":               {string(leaktest.PrivateKey(t, pair.KeyPEM)), line[:26], certificate},
		"PEM line":             {line, line, certificate + line[:9] + line[52:]},
		"PEM file":             {file, file, certificate + strings.Replace(file, line, "", 1)},
		"token":                {token, token, "kube-system-antrea"},
		"counting key":         {counting, counting, wirecerttest.Deployment},
		"counting key's line":  {b64(counting), b64(counting), wirecerttest.Deployment},
		"one letter, whole":    {letters, letters, letters[:31]},
		"one letter, in part":  {letters, b64(letters)[:16], letters[:31]},
		"line without newline": {b64(binaryKey), b64(binaryKey)[:16], certificate},
		"printed zeros":        {zeros, fmt.Sprint([]byte(zeros)), fmt.Sprintf("%v %[1]q", []byte(zeros[:31]))},
		"zeros":                {zeros, zeros, zeros[:31] + strings.Repeat("0", 32) + strings.Repeat("A", 32)},
	} {
		patterns := patternsOf(t, test.secret)
		if !patterns.foundIn([]byte(test.leak)) {
			t.Errorf("%s: missed the leak", name)
		}
		if patterns.foundIn([]byte(test.public)) {
			t.Errorf("%s: public text counts as a leak", name)
		}
	}
}

func TestLeaks_RefusesEmptySecret(t *testing.T) {
	if _, err := Leaks(t.TempDir(), [][]byte{nil}); !errors.Is(err, errShortSecret) {
		t.Errorf("got %v, want %v", err, errShortSecret)
	}
}
