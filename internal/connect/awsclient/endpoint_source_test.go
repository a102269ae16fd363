package awsclient

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
)

// objectStore responds like an S3-compatible server that receives a different service's request.
func objectStore(t *testing.T) (address, host string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadRequest)
		_, _ = io.WriteString(w, "<Error><Code>BadRequest</Code></Error>")
	}))
	t.Cleanup(server.Close)
	return server.URL, server.Listener.Addr().String()
}

func wantEndpoint(t *testing.T, err error, host, source string) {
	t.Helper()
	if want := host + " (set in " + source + ")"; strings.Count(fmt.Sprint(err), want) != 1 {
		t.Errorf("got %v, want %q once", err, want)
	}
}

func TestFailedCall_NamesTheCustomEndpointAndItsSource(t *testing.T) {
	address, host := objectStore(t)
	const services = "services = s\n[services s]\nsecrets_manager =\n  "
	for source, test := range map[string]struct {
		attribute, profile string
		variables          []string
	}{
		"aws.endpoints.secretsmanager":              {attribute: address, variables: []string{"AWS_ENDPOINT_URL"}},
		"AWS_ENDPOINT_URL_SECRETS_MANAGER":          {variables: []string{"AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_SECRETS_MANAGER"}},
		"AWS_ENDPOINT_URL":                          {variables: []string{"AWS_ENDPOINT_URL"}, profile: "endpoint_url = " + address},
		`the services section of profile "default"`: {profile: services + "endpoint_url = " + address},
		`endpoint_url of profile "default"`:         {profile: "endpoint_url = " + address},
	} {
		t.Run(source, func(t *testing.T) {
			sharedFile(t, isolateEnvironment(t), "config", "[default]\n"+test.profile+"\n")
			for _, variable := range test.variables {
				t.Setenv(variable, address)
			}
			settings := static("")
			settings.Endpoints.SecretsManager, settings.SkipCredentialsValidation = test.attribute, true
			account, _ := mustOpenAWS(t, settings)
			wantEndpoint(t, getSecret(t, account), host, source)
		})
	}
}

func TestFailedCredentials_NameTheCustomEndpointAndItsSource(t *testing.T) {
	refusing, _ := objectStore(t)
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
	}))
	defer silent.Close()
	for address, response := range map[string]time.Duration{refusing: time.Minute, silent.URL: 20 * time.Millisecond} {
		for _, roles := range [][]AssumeRole{nil, {{RoleARN: "arn:aws:iam::123456789012:role/billet"}}} {
			isolateEnvironment(t)
			t.Setenv("AWS_ENDPOINT_URL", address)
			o := &opening{settings: static(""), env: os.LookupEnv, tune: (&dialed{}).tune, waits: productionWaits}
			o.settings.AssumeRole, o.waits.response = roles, response
			_, err := o.open(t.Context())
			wantEndpoint(t, err, strings.TrimPrefix(address, "http://"), "AWS_ENDPOINT_URL")
		}
	}
}

func TestBlockedRequest_NamesTheSourceOfTheCustomEndpoint(t *testing.T) {
	isolateEnvironment(t)
	address, host := objectStore(t)
	t.Setenv("AWS_ENDPOINT_URL_SSM", address)
	account, _ := mustOpenAWS(t, static(""))
	wantEndpoint(t, getSecret(t, account), host, "AWS_ENDPOINT_URL_SSM")
}

func TestFailedCall_ToADefaultEndpointNamesNoSource(t *testing.T) {
	isolateEnvironment(t)
	address, _ := objectStore(t)
	t.Setenv("AWS_ENDPOINT_URL_S3", address)
	settings := static("")
	settings.SkipCredentialsValidation = true
	o := &opening{settings: settings, env: os.LookupEnv, waits: productionWaits, transport: refuseAll{}}
	o.settings.MaxRetries = new(0)
	account, err := o.open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if text := fmt.Sprint(getSecret(t, account)); !strings.Contains(text, errNotLocal.Error()) || strings.Contains(text, "set in") {
		t.Error(text)
	}
}

// refuseAll is a transport without a network.
type refuseAll struct{}

func (refuseAll) RoundTrip(*http.Request) (*http.Response, error) { return nil, errNotLocal }

func TestEndpointErrors_QuoteNoUserInfoOrQuery(t *testing.T) {
	const secret = "Zk3vQ8mTx1Wp9rLc2yHd"
	_, host := objectStore(t)
	for _, address := range []string{"http://" + secret + "@" + host, "http://" + host + "/?token=" + secret} {
		isolateEnvironment(t)
		t.Setenv("AWS_ENDPOINT_URL", address)
		_, _, err := openAWS(t, static(""))
		wantSettingError(t, err, "endpoints.secretsmanager", "AWS_ENDPOINT_URL")
		leaktest.WantNone(t, fmt.Sprint(err), secret)
	}
}
