package leaktest_test

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func b64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func TestShows_FindsEveryPartInEveryEncoding(t *testing.T) {
	const secret = "Zk3v\xffQ8m/Tx1+Wp9\x00rLc\xfb\xff2yHd~Bf6nXs"
	for at := 0; at+14 <= len(secret); at++ {
		part := secret[at : at+14]
		texts := []string{part[:6], part[8:], url.QueryEscape(part), b64(part), b64("x" + part), b64("xy" + part),
			b64("x" + b64("xy"+part)), base64.URLEncoding.EncodeToString([]byte(part)), fmt.Sprintf("%x", b64(part))}
		for _, verb := range []string{"%v", "%#v", "%q", "%x", "%X", "% x"} {
			texts = append(texts, fmt.Sprintf(verb, []byte(part)))
		}
		for _, text := range texts {
			if !leaktest.Shows("found "+text+".", "unrelated", secret) || !leaktest.Shows(text, b64(secret)) {
				t.Errorf("missed %q", text)
			}
		}
		if leaktest.Shows("found "+part[:5]+".", secret) {
			t.Errorf("five bytes count as a leak: %q", part[:5])
		}
	}
}

func TestPrivateKey_IsFoundInKeyFileButNotInCertificate(t *testing.T) {
	pair, err := wirecerttest.NewPair(wirecerttest.Options{})
	if err != nil {
		t.Fatal(err)
	}
	key, file := leaktest.PrivateKey(t, pair.KeyPEM), string(pair.KeyPEM)
	for _, text := range []string{file, b64(file), strings.Split(file, "\n")[1], fmt.Sprint([]byte(b64(file)))} {
		if !leaktest.Shows(text, key) {
			t.Errorf("missed %q", text)
		}
	}
	if leaktest.Shows(leaktest.Printed(t, pair.Certificate.Raw), key) {
		t.Error("the certificate counts as a leak")
	}
}
