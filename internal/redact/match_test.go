package redact_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/x509"
	"encoding/base32"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

func inBase64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
func inBase32(text string) string { return base32.StdEncoding.EncodeToString([]byte(text)) }
func inHex(text string) string    { return hex.EncodeToString([]byte(text)) }

// The lengths are those of the table in SECURITY.md.
func TestClean_RedactsFragmentsThatReachTheMinimumLengthOfTheirEncoding(t *testing.T) {
	raw, text := string(key), inBase64(string(key))
	for name, test := range map[string]struct {
		spelling string
		length   int
	}{
		"base64":           {text, 6},
		"base32":           {inBase32(raw), 7},
		"hex":              {inHex(raw), 9},
		"upper hex":        {strings.ToUpper(inHex(raw)), 9},
		"decimal":          {strings.Trim(fmt.Sprint(key), "[]"), 11},
		"base64 of text":   {inBase64(text), 8},
		"base32 of text":   {inBase32(text), 10},
		"hex of text":      {inHex(text), 12},
		"base64 of base64": {inBase64(inBase64(text)), 11},
		"base32 of base64": {inBase32(inBase64(text)), 13},
		"hex of base64":    {inHex(inBase64(text)), 16},
	} {
		r := redact.New()
		r.AddSecretData([]byte(text + "\n"))
		spelling := strings.TrimRight(test.spelling, "=")
		for i := range len(spelling) - test.length + 1 {
			run := spelling[i : i+test.length]
			if got := r.Clean("<" + run + ">"); got != "<"+redact.Placeholder+">" {
				t.Errorf("%s: %q became %q", name, run, got)
			}
			if r.Holds("<" + run[1:] + ">") {
				t.Errorf("%s: %q is redacted", name, run[1:])
			}
		}
	}
}

func TestClean_RedactsEncodingsOfAShortSecretAtEveryOffset(t *testing.T) {
	for _, secret := range []string{"hunter", "hunter2", "pässwd", "two words"} {
		for _, before := range []string{"", "u", "u:"} {
			for _, text := range []string{
				inBase64(before + secret), inBase64(before + secret + "@host"), inHex(before + secret),
				inBase64(before + inBase64(secret) + "\""), inBase32(secret),
			} {
				if !redact.New(secret).Holds(text) {
					t.Errorf("%q after %q stays in %q", secret, before, text)
				}
			}
		}
	}
}

func TestClean_RedactsAKeyThatIsRegisteredAfterASearch(t *testing.T) {
	r := redact.New("hunter2-hunter2")
	for _, spelling := range spellings(key) {
		r.Clean(spelling)
	}
	r.Add(string(key))
	for name, spelling := range spellings(key) {
		if !r.Holds(spelling) {
			t.Errorf("%s stays", name)
		}
	}
}

func randomBytes(source *rand.Rand, count int) []byte {
	raw := make([]byte, count)
	for i := range raw {
		raw[i] = byte(source.UintN(256))
	}
	return raw
}

// besideAnAuthority registers a store document with a random key of the kind that billet mints.
func besideAnAuthority(t *testing.T, source *rand.Rand, r *redact.Redactor) {
	private, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), randomBytes(source, 32))
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalECPrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	file := string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}))
	r.AddStoreValue(fmt.Sprintf(`{"files":{"ca.key":%q}}`, inBase64(file)))
}

func besideGossipKeys(_ *testing.T, source *rand.Rand, r *redact.Redactor) {
	for range 200 {
		r.AddSecretData([]byte(inBase64(string(randomBytes(source, 32))) + "\n"))
	}
}

func TestClean_WronglyRedactsAtMostOneInTenThousandPublicIDs(t *testing.T) {
	if testing.Short() {
		t.Skip("takes 200,000 samples: run without -short")
	}
	const redactors, samples = 10, 10_000
	account := func(source *rand.Rand) string { return fmt.Sprintf("%012d", source.Int64N(1e12)) }
	uid := func(source *rand.Rand) string {
		b := randomBytes(source, 16)
		b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
		return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
	}
	for name, test := range map[string]struct {
		register func(*testing.T, *rand.Rand, *redact.Redactor)
		id       func(*rand.Rand) string
	}{
		"account IDs beside one authority": {besideAnAuthority, account},
		"UIDs beside 200 gossip keys":      {besideGossipKeys, uid},
	} {
		t.Run(name, func(t *testing.T) {
			source, damaged := rand.New(rand.NewPCG(3, 4)), 0
			for range redactors {
				r := redact.New()
				test.register(t, source, r)
				for range samples {
					// The escaped quotes make the redactor search the escaped forms too.
					if text := `\"` + test.id(source) + `\"`; r.Holds(text) {
						t.Logf("%s became %s", text, r.Clean(text))
						damaged++
					}
				}
			}
			t.Logf("%d of %d are damaged", damaged, redactors*samples)
			if damaged*10_000 > redactors*samples {
				t.Error("that is more than 1 in 10,000")
			}
		})
	}
}
