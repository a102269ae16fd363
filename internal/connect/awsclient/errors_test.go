package awsclient

import (
	"context"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/smithy-go"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// pipeAddress stands for an in-memory peer. No socket is opened to this address.
const pipeAddress = "127.0.0.1:1"

// shortWaits ends a connection attempt before the SDK's own limit for a TLS handshake does.
var shortWaits = waits{connect: 300 * time.Millisecond, response: 400 * time.Millisecond, whole: 5 * time.Second}

// openSilent opens an Account whose peers never respond. Call openSilent inside synctest.Test, where
// a stalled machine cannot use up shortWaits.
func openSilent(t *testing.T, settings Settings) (*Account, error) {
	t.Helper()
	return (&opening{
		settings: settings, env: os.LookupEnv, userAgent: testUserAgent, waits: shortWaits,
		tune: func(transport *http.Transport) { transport.DialContext = connecttest.DialSilent(t) },
	}).open(t.Context())
}

// silentAccount is like openSilent, but skips the call to STS, which would fail.
func silentAccount(t *testing.T, settings Settings) *Account {
	t.Helper()
	settings.SkipCredentialsValidation = true
	account, err := openSilent(t, settings)
	if err != nil {
		t.Fatal(err)
	}
	return account
}

func TestCall_TimeoutNamesWhatWasAwaited(t *testing.T) {
	isolateEnvironment(t)
	plain, tls, proxied := static("http://"+pipeAddress), static("https://"+pipeAddress), static("http://198.51.100.7")
	proxied.HTTPProxy = "socks5://" + pipeAddress
	for name, c := range map[string]struct {
		settings Settings
		waited   string
		limit    time.Duration
		outcome  failure.Outcome
	}{
		"plain":       {plain, "a response from " + pipeAddress, shortWaits.response, failure.Unknown},
		"tls":         {tls, "a connection to " + pipeAddress, shortWaits.connect, failure.NotSent},
		"socks proxy": {proxied, "through the proxy " + pipeAddress, shortWaits.connect, failure.NotSent},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				_, err := openSilent(t, c.settings)
				if err == nil || !strings.Contains(err.Error(), c.waited) ||
					!strings.Contains(err.Error(), "cannot validate the credentials because STS is ") {
					t.Errorf("opening: %v", err)
				}
				err = createSecret(t.Context(), silentAccount(t, c.settings))
				if err == nil || !strings.Contains(err.Error(), c.waited) || failure.OutcomeOf(err) != c.outcome {
					t.Errorf("%v: %v", failure.OutcomeOf(err), err)
				}
				if failure.CauseOf(err) != failure.Slow && failure.CauseOf(err) != failure.Unreachable {
					t.Errorf("cause %v", failure.CauseOf(err))
				}
				if took := time.Since(start); took != 2*c.limit {
					t.Errorf("the two calls took %s", took)
				}
			})
		})
	}
}

func TestCall_CancellationEndsWaitForUnresponsivePeer(t *testing.T) {
	isolateEnvironment(t)
	synctest.Test(t, func(t *testing.T) {
		account := silentAccount(t, static("http://"+pipeAddress))
		ctx, cancel := context.WithCancel(t.Context())
		untilCancel := shortWaits.response / 2
		time.AfterFunc(untilCancel, cancel)
		start := time.Now()
		_, err := account.SSM("").GetParameter(ctx, &ssm.GetParameterInput{Name: new("/p")})
		if took := time.Since(start); !errors.Is(err, context.Canceled) || took != untilCancel {
			t.Errorf("after %s: %v", took, err)
		}
		if failure.CauseOf(err) != failure.Cancelled {
			t.Errorf("cause %v", failure.CauseOf(err))
		}
	})
}

func TestOpen_DistinguishesUnreachableSTSFromRejection(t *testing.T) {
	isolateEnvironment(t)
	gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadGateway)
	}))
	t.Cleanup(gateway.Close)
	closed := httptest.NewServer(http.NotFoundHandler())
	closed.Close()
	proxied := static("https://198.51.100.7")
	proxied.HTTPSProxy = gateway.URL
	for name, settings := range map[string]Settings{
		"502": static(gateway.URL), "nothing listens": static(closed.URL), "proxy's 502": proxied,
	} {
		settings.MaxRetries = new(int)
		_, _, err := openAWS(t, settings)
		if err == nil || !strings.Contains(err.Error(), "cannot validate the credentials because STS "+
			"is not reachable") || strings.Contains(err.Error(), "accept") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOpen_ProfileErrorsIncludeRemedy(t *testing.T) {
	for name, c := range map[string]struct{ config, problem, remedy string }{
		"source_profile missing": {
			"[profile x]\nrole_arn = arn:aws:iam::123456789012:role/r\nsource_profile = absent\n",
			`source_profile "absent" for role`, "Correct source_profile"},
		"circular": {
			"[profile x]\nrole_arn = arn:aws:iam::123456789012:role/r\nsource_profile = y\n" +
				"[profile y]\nrole_arn = arn:aws:iam::123456789012:role/s\nsource_profile = x\n",
			"forms a cycle", "Correct source_profile"},
		"mfa": {
			"[profile x]\nrole_arn = arn:aws:iam::123456789012:role/r\nsource_profile = y\n" +
				"mfa_serial = arn:aws:iam::123456789012:mfa/u\n" +
				"[profile y]\naws_access_key_id = AKIDY\naws_secret_access_key = Zk3vQ8mTx1Wp9rLc2yHd\n",
			"mfa_serial", "export-credentials --format env --profile x"},
		"sso": {
			"[profile x]\nsso_session = s\nsso_account_id = 123456789012\nsso_role_name = r\n" +
				"[sso-session s]\nsso_region = eu-west-1\nsso_start_url = https://example.test/start\n",
			"the SSO session of profile \"x\"", "aws sso login --profile x"},
		"process fails": {
			"[profile x]\ncredential_process = sh -c 'echo please log in >&2; exit 3'\n",
			"exit status 3\nIts standard error: please log in", "by hand"},
		"process prints garbage": {
			"[profile x]\ncredential_process = echo 'key Zk3vQ8mTx1Wp9rLc2yHd'\n",
			"standard output is not a JSON object", "by hand"},
		"process of another profile prints garbage": {
			"[profile x]\nrole_arn = arn:aws:iam::123456789012:role/r\nsource_profile = y\n" +
				"[profile y]\ncredential_process = echo 'key Zk3vQ8mTx1Wp9rLc2yHd'\n",
			`profile "y" failed: standard output is not a JSON object`, "by hand"},
	} {
		t.Run(name, func(t *testing.T) {
			home := isolateEnvironment(t)
			sharedFile(t, home, "config", c.config)
			_, _, err := openAWS(t, Settings{Region: "eu-west-1", Profile: "x"})
			if err == nil || !strings.Contains(err.Error(), c.problem) ||
				!strings.Contains(err.Error(), c.remedy) {
				t.Errorf("want %q and %q: %v", c.problem, c.remedy, err)
			}
			for ; err != nil; err = errors.Unwrap(err) {
				if leaktest.Shows(err.Error(), "Zk3vQ8mTx1Wp9rLc2yHd") {
					t.Errorf("a secret is shown: %v", err)
				}
			}
		})
	}
}

// A service's error may quote a credential, a value that was written or a value that was read.
func TestCall_RedactsCredentialsAndStoredValues(t *testing.T) {
	const key, value = "Zk3vQ8mTx1Wp9rLc2yHd", "Bf6nXs4kGjQe7tRw1uIo5pAs9dFg3hJk"
	isolateEnvironment(t)
	response := ""
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/x-amz-json-1.1")
		if strings.HasSuffix(r.Header.Get("X-Amz-Target"), ".GetSecretValue") && response == "" {
			_, _ = io.WriteString(w, `{"SecretString":"`+value+`"}`)
			return
		}
		w.WriteHeader(http.StatusBadRequest)
		_, _ = io.WriteString(w, `{"__type":"InvalidRequestException","message":"bad: `+response+`"}`)
	}))
	t.Cleanup(server.Close)
	settings := static(server.URL)
	settings.SecretKey, settings.SkipCredentialsValidation = setting.NewSecret(key), true
	account, _ := mustOpenAWS(t, settings)
	name := "n"
	if err := getSecret(t, account); err != nil {
		t.Fatal(err)
	}
	written := "Nm4cVb8xZl2qWe6rTy0uPk5jHg1fDs3a"
	for _, response = range []string{value[:20], value[3:], written[:12], key[4:],
		base64.StdEncoding.EncodeToString([]byte(value))[:30]} {
		_, ofPut := account.SecretsManager("").PutSecretValue(t.Context(),
			&secretsmanager.PutSecretValueInput{SecretId: &name, SecretString: &written})
		for _, err := range []error{getSecret(t, account), ofPut, getParameter(t, account)} {
			if !hasErrorCode(err, "InvalidRequestException") {
				t.Errorf("the answer is lost: %v", err)
			}
			for ; err != nil; err = errors.Unwrap(err) {
				if strings.Contains(err.Error(), response[:6]) ||
					strings.Contains(err.Error(), response[len(response)-6:]) {
					t.Errorf("%q is in: %v", response, err)
				}
			}
		}
	}
}

// Only the SDK reads a source profile's credentials, so they are not registered in advance.
func TestOpen_RedactsSourceProfileToken(t *testing.T) {
	const token = "FwoGZXIvYXdzEJr1Qw7Lk3Nv9Xs2Tb5Mz8"
	home := isolateEnvironment(t)
	sharedFile(t, home, "config", "[profile x]\nrole_arn = arn:aws:iam::123456789012:role/r\nsource_profile = y\n"+
		"[profile y]\naws_access_key_id = AKIDY\naws_secret_access_key = x\naws_session_token = "+token+"\n")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusForbidden)
		_, _ = io.WriteString(w, "<ErrorResponse><Error><Code>SignatureDoesNotMatch</Code><Message>x-amz-security-token:"+
			r.Header.Get("X-Amz-Security-Token")+"</Message></Error></ErrorResponse>")
	}))
	t.Cleanup(server.Close)
	_, _, err := openAWS(t, Settings{Region: "eu-west-1", Profile: "x", Endpoints: static(server.URL).Endpoints})
	if err == nil || !strings.Contains(err.Error(), "x-amz-security-token:") || leaktest.Shows(err.Error(), token) {
		t.Errorf("got %v", err)
	}
}

// The error response to the first read quotes a value that is not registered yet.
func TestRedactError_RedactsUnregisteredPrivateKey(t *testing.T) {
	const body = "MHcCAQEEIFq3vXo8Yt2ZrLk5nPw7sBd1uGh9jKm4cRe6xTzWvQaAoGCCqGSM49"
	key := "-----BEGIN EC PRIVATE KEY-----\n" + body + "\n-----END EC PRIVATE KEY-----\n"
	for before := range 3 {
		file := base64.StdEncoding.EncodeToString([]byte(strings.Repeat("\n", before) + key))
		for _, quoted := range []string{file, key, strings.ReplaceAll(key, "\n", `\n`)} {
			err := redactError(redact.New(), &smithy.GenericAPIError{Code: "X", Message: "secret n of 123456789012: " +
				`{"files":{"ca.key":"` + quoted + `"}} is refused`})
			for ; err != nil; err = errors.Unwrap(err) {
				if leaktest.Shows(err.Error(), body) ||
					!strings.Contains(err.Error(), "secret n of 123456789012") {
					t.Errorf("%v", err)
				}
			}
		}
	}
}

func TestAddStoreValue_RedactsOnlyKeysOfPublishedAuthority(t *testing.T) {
	const body = "MHcCAQEEIFq3vXo8Yt2ZrLk5nPw7sBd1uGh9jKm4cRe6xTzWvQaAoGCCqGSM49"
	key := "-----BEGIN EC PRIVATE KEY-----\n" + body + "\n-----END EC PRIVATE KEY-----\n"
	certificate := "-----BEGIN CERTIFICATE-----\nMIIBszCCAVmgAwIBAgIUfT\n-----END CERTIFICATE-----\n"
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	redactor := redact.New()
	redactor.AddStoreValue(`{"deployment":"d-1234567","fingerprint":"SHA256:abcdefghij","files":{"ca.key":"` +
		encode(key) + `","ca.crt":"` + encode(certificate) + `"}}`)
	for _, text := range []string{body[10:30], encode(key)[60:90]} {
		if !redactor.Holds(text) {
			t.Errorf("%q is shown", text)
		}
	}
	for _, text := range []string{"d-1234567", "SHA256:abcdefghij", certificate} {
		if redactor.Holds(text) {
			t.Errorf("%q is withheld: %s", text, redactor.Clean(text))
		}
	}
	redactor.AddStoreValue("any other text 8Qm3TzVbK5rYh7N")
	if !redactor.Holds("3TzVbK5r") {
		t.Error("a value that is no such document is shown")
	}
}

// The message about a damaged document has to stay readable, and names the fingerprint of this host.
func TestAddStoreValue_RedactsKeyButNotMetadataOfTruncatedDocument(t *testing.T) {
	const body = "MHcCAQEEIFq3vXo8Yt2ZrLk5nPw7sBd1uGh9jKm4cRe6xTzWvQaAoGCCqGSM49"
	const print = "SHA256:Yrf14lUZTYX9kZBkXK3RyGZQ5cGxeV8ZsQzVyDX9sKM"
	key := base64.StdEncoding.EncodeToString([]byte("-----BEGIN EC PRIVATE KEY-----\n" + body + "\n"))
	redactor := redact.New()
	redactor.AddStoreValue(`{"deployment":"0123456789abcdef0123456789abcdef","fingerprint":"` + print +
		`","published_at":"2026-01-01T00:00:00Z","files":{"ca.key":"` + key)
	for _, text := range []string{key[60:90], body[10:30]} {
		if !redactor.Holds(text) {
			t.Errorf("%q is shown", text)
		}
	}
	text := "The published authority cannot be read: deployment 0123456789abcdef0123456789abcdef, " + print
	if clean := redactor.Clean(text); clean != text {
		t.Errorf("became %q", clean)
	}
}

// A user may create the secret with placeholder text before the authority is published.
func TestAddStoreValue_RedactsCredentialsButNotOrdinaryWordsOfAStoredValue(t *testing.T) {
	redactor := redact.New()
	for _, value := range []string{
		"Managed by Terraform: the published authority goes here", "placeholder", "CHANGE_ME_LATER",
		`{"note": "the published authority goes here", "region": "eu-central-1"}`,
		"made for eu-central-1 by terraform/live/prod on 2026-01-01T00:00:00Z, see https://wiki.test/p/123",
		"arn:aws:kms:eu-central-1:123456789012:key/abc",
	} {
		redactor.AddStoreValue(value)
	}
	const text = "The published authority cannot be read: Terraform placeholder, eu-central-1, https://x, " +
		"2026-01-01T00:00:00Z, 123456789012, CHANGE_ME_LATER"
	if clean := redactor.Clean(text); clean != text {
		t.Errorf("became %q", clean)
	}
	redactor.AddStoreValue(`{"username": "terraform", "password": "Zk3vQ8mTx1"}`)
	redactor.AddStoreValue("\xffZk3v\x01binary-key")
	if !redactor.Holds("Zk3vQ8mTx1") || !redactor.Holds("binary-key") || redactor.Holds("username terraform") {
		t.Error("a credential in another document is shown, or its words are withheld")
	}
}
