package kube

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// temporary matches a test's temporary directory, whose digits could match a key printed in
// decimal.
var temporary = regexp.MustCompile(`/\S*/\d{3}/`)

// encodedFragment returns a substring of the secret in the encoding that way selects.
func encodedFragment(secret string, way, from, to uint8) string {
	raw, err := base64.StdEncoding.DecodeString(strings.TrimSpace(secret))
	if err != nil {
		raw = []byte(secret)
	}
	all := []string{
		secret, strings.TrimSpace(secret), hex.EncodeToString(raw),
		strings.ToUpper(hex.EncodeToString(raw)), base64.StdEncoding.EncodeToString([]byte(secret)),
		fmt.Sprint(raw), strings.ReplaceAll(secret, "\n", `\n`),
	}
	text := all[int(way)%len(all)]
	start := int(from) % len(text)
	return text[start : start+min(int(to), len(text)-start)]
}

// FuzzErrors_HoldNoSecretFragment injects whole and partial keys and tokens into server responses,
// plugin output and files, and checks that no error repeats six of their characters.
func FuzzErrors_HoldNoSecretFragment(f *testing.F) {
	for place := range uint8(8) {
		for secret := range uint8(3) {
			f.Add(place, secret, uint8(0), uint8(0), uint8(60), "denied: ", " by policy")
			f.Add(place, secret, uint8(1), uint8(4), uint8(16), "", `"}`)
			f.Add(place, secret, uint8(2), uint8(3), uint8(24), "x=", "\n")
			f.Add(place, secret, uint8(4), uint8(7), uint8(20), "'", "'")
		}
	}
	secrets := []string{testKeys, newKeys, "Zk3vQ8mTx1Wp-9rLc2yHd.7Bf6nXs4"}
	f.Fuzz(func(t *testing.T, place, secret, way, from, to uint8, before, after string) {
		chosen := secrets[int(secret)%len(secrets)]
		piece := encodedFragment(chosen, way, from, to)
		if len(before)+len(after) > 500 || strings.ContainsRune(before+after, 0) {
			return
		}
		redactor := redactorFor(secrets)
		for _, err := range errorsWithInjectedText(t, place, before+piece+after, secrets[2]) {
			if redactor.Holds(temporary.ReplaceAllString(err.Error(), "")) {
				t.Errorf("place %d: %q of a secret is in: %s", place%8, piece, err)
			}
		}
	})
}

// redactorFor returns a redactor with the secrets and their base64-decoded bytes registered.
func redactorFor(secrets []string) *redact.Redactor {
	redactor := redact.New(secrets...)
	for _, secret := range secrets {
		if raw, err := base64.StdEncoding.DecodeString(strings.TrimSpace(secret)); err == nil {
			redactor.Add(string(raw))
		}
	}
	return redactor
}

// errorsWithInjectedText injects text into the source that place selects, and returns the errors of
// a client that uses token.
func errorsWithInjectedText(t *testing.T, place uint8, text, token string) []error {
	server := newServer(t, func(w http.ResponseWriter, r *http.Request, nth int) {
		if r.Method == http.MethodGet && nth == 1 && place%8 < 5 {
			serveSecret(w, r, nth)
			return
		}
		serveInjectedText(w, place%8, text)
	})
	k := kubeconfig.Settings{Host: server.URL, ClusterCACertificate: server.ca.PEM}
	k.Token = setting.NewSecret(token)
	switch place % 8 {
	case 5: // a program's standard error
		programs.SkipUnlessAcceptance(t)
		k.Token = setting.NewSecret("")
		script := connecttest.WriteFile(t, t.TempDir(), "said", text)
		k.Exec = &kubeconfig.Exec{APIVersion: testGroup + "v1", Command: "sh", Args: []string{"-c",
			`printf '%s' "` + token + " " + strings.TrimSpace(testKeys) + " " + strings.TrimSpace(newKeys) +
				`"; cat "$0" >&2; exit 1`, script}}
	case 6: // a file that the parsers cannot read
		k = kubeconfig.Settings{ConfigPath: connecttest.WriteFile(t, t.TempDir(), "config",
			"users:\n- name: u\n  user: {token: "+token+"}\n- "+text)}
	case 7: // the name of a file
		name := filepath.Join(t.TempDir(), strings.NewReplacer("/", "", "\n", "").Replace(text))
		k = kubeconfig.Settings{ConfigPath: name}
		if os.WriteFile(name, []byte("["), 0o600) != nil {
			return nil
		}
		o := openerIn(connecttest.Variables{})
		o.machine.Redactor = redactorFor([]string{token, testKeys, newKeys})
		_, err := o.open(k)
		return nonNil(err)
	}
	c, err := openerIn(connecttest.Variables{}).open(k)
	if err != nil {
		return nonNil(err)
	}
	written := theSecret()
	written.Data["keys"] = []byte(newKeys)
	_, first := get(t, c)
	s := c.Secrets(testNamespace)
	_, ofCreate := s.Create(t.Context(), written, metav1.CreateOptions{})
	_, ofGet := s.Get(t.Context(), testName, metav1.GetOptions{})
	ofDelete := s.Delete(t.Context(), testName, metav1.DeleteOptions{})
	return nonNil(first, ofCreate, ofGet, ofDelete)
}

func serveInjectedText(w http.ResponseWriter, place uint8, text string) {
	failure := status(403, metav1.StatusReasonForbidden, text)
	switch place {
	case 1: // a webhook, with causes
		failure.Details.Causes = []metav1.StatusCause{{Message: text, Field: text}}
		failure.Reason = metav1.StatusReason(text)
	case 2:
		failure = status(401, metav1.StatusReasonUnauthorized, text)
	case 3: // no Status at all
		w.WriteHeader(http.StatusBadGateway)
		_, _ = w.Write([]byte(text))
		return
	case 4: // a body that the JSON parser stops in
		w.Header().Set("Content-Type", "application/json")
		quoted, _ := json.Marshal(text)
		_, _ = w.Write([]byte(`{"kind":"Secret","apiVersion":"v1","data":{"k":` + string(quoted) + `}`))
		return
	}
	connecttest.WriteJSON(w, int(failure.Code), failure)
}

func nonNil(all ...error) []error {
	var some []error
	for _, err := range all {
		if err != nil {
			some = append(some, err)
		}
	}
	return some
}
