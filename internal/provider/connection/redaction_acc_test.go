package connection_test

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/http"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// pluginSessions returns sessions that run the script as an exec plugin and as a
// credential_process. Each map key is a word that only that kind of reply contains.
func pluginSessions(t *testing.T, text string) map[string]*harness.Session {
	dir := t.TempDir()
	script := connecttest.WriteFile(t, dir, "login", text)
	profile := connecttest.WriteFile(t, dir, "config", "[profile x]\ncredential_process = sh "+script)
	w := harness.NewEnvironment(t)
	recorder := w.Cluster.RecordingProxy(t)
	return map[string]*harness.Session{
		"ExecCredential": harness.NewSession(t, harness.ProviderViaProxy(recorder, fmt.Sprintf(
			`exec = { api_version = %q, command = "sh", args = [%q] }`, harness.ExecVersion, script))+
			w.TestResource("")),
		"SecretAccessKey": harness.NewSession(t, fmt.Sprintf(`
provider "billet" {
  aws = { region = "eu-west-1", profile = "x", shared_config_files = [%q] }
}
data "billet_wire_authority" "test" {
  deployment = "0123456789abcdef0123456789abcdef"
  source     = "published"
  store      = { secrets_manager = { secret_id = "fleet" } }
}`, profile), "AWS_ENDPOINT_URL="+recorder.URL),
	}
}

func TestAccRedaction_HidesTokenButNotOrdinaryWordsOfPluginOutput(t *testing.T) {
	t.Parallel()
	const token = "standard-output-8Qm3TzVbK5rY"
	for want, s := range pluginSessions(t, `
echo 'Notice: Kubernetes-authentication and credential_process need new credentials'
echo '{"kind":"ExecCredential","status":{"token":"`+token+`"},"SecretAccessKey":"`+token+`"}'
echo 'got `+token+`' >&2`) {
		printed := s.Plan(harness.Refused)
		harness.Wants(t, printed, "standard output", want, "got "+redact.Placeholder)
		leaktest.WantNone(t, printed, strings.TrimPrefix(token, "standard-output-"))
		if strings.Count(printed, redact.Placeholder) != 1 {
			t.Errorf("more than the token is redacted:\n%s", printed)
		}
	}
}

func TestAccRedaction_CoversCredentialsInPluginStderr(t *testing.T) {
	t.Parallel()
	secrets := map[string]string{
		"+ SK=%s":                     "wJalrXUtnFEMI/K7MDENG/bPxRfiCYdummy81Qw4",
		"error: token %s has expired": "9f86d081884c7d659a2feaa0c55ad015",
		"password=%s":                 "summerhorse",
		`{"client_secret": "%s"}`:     "winterbadger",
		"fetch https://bob:%s@idp.invalid/x failed":      "e5Yu1Io8",
		"Command '['login', '--password', '%s']' failed": "autumnferret",
		"got k8s-aws-v1.%s":                              "aHR0cHM6Ly9zdHMuYW1hem9uYXdzLmNvbS8_QWN0aW9u",
	}
	useful := []string{"InvalidIdentityTokenException", "192.0.2.10:6443", "123456789012",
		"arn:aws:iam::123456789012:role/AWSReservedSSO_Admin_1a2b3c4d", "/Users/Ada/Library/k8s/config",
		"https://oidc.eu-west-1.amazonaws.com/token", "token: expired", "prod-k8s-cluster-eu1"}
	stderr := strings.Join(useful, "\n")
	for format, secret := range secrets {
		stderr += "\n" + fmt.Sprintf(format, secret)
	}
	for _, s := range pluginSessions(t, "cat >&2 <<'END'\n"+stderr+"\nEND\nexit 1") {
		printed := s.Plan(harness.Refused)
		harness.Wants(t, printed, useful...)
		for _, secret := range secrets {
			leaktest.WantNone(t, printed, secret)
		}
	}
}

// The command is not exempt as the user's own text, because it may be a whole command line.
func TestAccRedaction_CoversUnnamedKeyInPluginCommand(t *testing.T) {
	t.Parallel()
	const key = "8Qm3TzVbK5rYh7NpXw2L4sAb"
	s := harness.NewSession(t, secretAt(untrustedServer(t, http.NotFoundHandler()).URL,
		fmt.Sprintf("exec = { api_version = %q, command = %q }", harness.ExecVersion, "login "+key)))
	printed := s.Plan(harness.Refused)
	harness.Wants(t, printed, "login "+redact.Placeholder, "executable not found")
	leaktest.WantNone(t, printed, key)
}

// The account ID and the UID each share eight hexadecimal digits with the key.
func TestAccRedaction_KeepsPublicIDsBesideAQuotedKey(t *testing.T) {
	t.Parallel()
	key, err := hex.DecodeString("9c21098765e14b7fd3a85c02f6be4791a0d5c83e7b62f91d48ac05e3b7d26f8a")
	if err != nil {
		t.Fatal(err)
	}
	const account, uid = "442109876544", "d3a85c02-11aa-4c55-9e77-0b1c2d3e4f50"
	text := base64.StdEncoding.EncodeToString(key)
	quotes := []string{text[10:16], hex.EncodeToString(key)[30:39], connecttest.Base64(text)[20:28]}
	e := harness.NewEndpoint(t)
	e.RecordingProxy.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodPost {
			return false
		}
		connecttest.WriteJSON(w, http.StatusBadRequest, metav1.Status{
			TypeMeta: metav1.TypeMeta{Kind: "Status", APIVersion: "v1"},
			Status:   metav1.StatusFailure, Reason: metav1.StatusReasonBadRequest, Code: http.StatusBadRequest,
			Message: fmt.Sprintf("account %s denied request %s: <%s>", account, uid, strings.Join(quotes, "> <")),
		})
		return true
	})
	s := harness.NewSession(t, harness.ProviderViaProxy(e.RecordingProxy, fmt.Sprintf("token = %q", e.Account.Token))+
		e.TestResource(fmt.Sprintf("keys_wo = [%q]", text)))
	printed := s.Apply(harness.Refused)
	harness.Wants(t, printed, account, uid, redact.Placeholder, redact.Placeholder, redact.Placeholder)
	for _, quote := range quotes {
		leaktest.WantNone(t, printed, quote)
	}
}
