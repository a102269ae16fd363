package awsclient

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/smithy-go/logging"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

func TestOpen_CallsGetCallerIdentityOnce(t *testing.T) {
	isolateEnvironment(t)
	proxy := awsProxy(t)
	account, dials := mustOpenAWS(t, static(proxy.URL))
	for range 2 {
		if err := getSecret(t, account); !hasErrorCode(err, "ResourceNotFoundException") {
			t.Errorf("Secrets Manager: %v", err)
		}
		if err := getParameter(t, account); !hasErrorCode(err, "ParameterNotFound") {
			t.Errorf("SSM: %v", err)
		}
	}
	want := "GetCallerIdentity GetSecretValue GetParameter GetSecretValue GetParameter"
	if got := strings.Join(proxy.Calls(), " "); got != want {
		t.Errorf("calls %s", got)
	}
	if account.ID() != "123456789012" || account.Region() != "eu-west-1" || dials.foreign() != nil {
		t.Errorf("account %s, region %s, dialled %v", account.ID(), account.Region(),
			dials.foreign())
	}
	target := account.Target("us-west-2")
	for _, part := range []string{"123456789012", "us-west-2", proxy.URL} {
		if !strings.Contains(target, part) {
			t.Errorf("the target %q lacks %s", target, part)
		}
	}
}

func TestAccount_CachesClientsPerRegion(t *testing.T) {
	isolateEnvironment(t)
	proxy := awsProxy(t)
	account, _ := mustOpenAWS(t, static(proxy.URL))
	if account.SSM("") != account.SSM("eu-west-1") || account.SSM("us-west-2") == account.SSM("") ||
		account.SecretsManager("us-west-2").Options().Region != "us-west-2" {
		t.Error("another client, or another region")
	}
}

func TestEndpoints_BlockServicesWithoutEndpoint(t *testing.T) {
	for _, way := range []string{"attribute", "variable"} {
		isolateEnvironment(t)
		proxy := awsProxy(t)
		settings := static("")
		if way == "attribute" {
			settings.Endpoints.SSM = proxy.URL
		} else {
			t.Setenv("AWS_ENDPOINT_URL_SSM", proxy.URL)
		}
		account, dials := mustOpenAWS(t, settings)
		if err := getParameter(t, account); !hasErrorCode(err, "ParameterNotFound") {
			t.Errorf("%s: SSM: %v", way, err)
		}
		var refused *EndpointError
		start := time.Now()
		if err := getSecret(t, account); !errors.As(err, &refused) ||
			!strings.Contains(refused.Host, "secretsmanager.eu-west-1") {
			t.Errorf("%s: Secrets Manager: %v", way, err)
		}
		if time.Since(start) > time.Second {
			t.Error("it was tried again")
		}
		if dials.foreign() != nil || proxy.Count("GetCallerIdentity") != 0 {
			t.Errorf("%s: dialled %v, calls %v", way, dials.foreign(), proxy.Calls())
		}
		settings.AllowedAccountIDs = []string{"123456789012"}
		_, dials, err := openAWS(t, settings)
		wantSettingError(t, err, "endpoints.sts", "")
		if dials.foreign() != nil {
			t.Errorf("%s: dialled %v", way, dials.foreign())
		}
	}
}

func TestAssumeRole_IsBlockedWithoutSTSEndpoint(t *testing.T) {
	isolateEnvironment(t)
	settings := static("")
	settings.Endpoints.SSM = "http://127.0.0.1:1"
	settings.AssumeRole = []AssumeRole{{RoleARN: "arn:aws:iam::123456789012:role/billet"}}
	_, dials, err := openAWS(t, settings)
	var refused *EndpointError
	if !errors.As(err, &refused) || dials.foreign() != nil {
		t.Errorf("got %v, dialled %v", err, dials.foreign())
	}
}

func TestEndpoints_ComeFromEnvironmentAndProfile(t *testing.T) {
	t.Run("for all services", func(t *testing.T) {
		isolateEnvironment(t)
		proxy := awsProxy(t)
		t.Setenv("AWS_ENDPOINT_URL", proxy.URL+"/")
		account, dials := mustOpenAWS(t, static(""))
		if err := getSecret(t, account); !hasErrorCode(err, "ResourceNotFoundException") {
			t.Error(err)
		}
		if dials.foreign() != nil || proxy.Count("GetCallerIdentity") != 1 {
			t.Errorf("dialled %v, calls %v", dials.foreign(), proxy.Calls())
		}
	})
	t.Run("lose to the attribute", func(t *testing.T) {
		isolateEnvironment(t)
		proxy, other := awsProxy(t), awsProxy(t)
		t.Setenv("AWS_ENDPOINT_URL", other.URL)
		t.Setenv("AWS_ENDPOINT_URL_SSM", other.URL)
		account, _ := mustOpenAWS(t, static(proxy.URL))
		_, _ = getSecret(t, account), getParameter(t, account)
		if len(other.Calls()) != 0 || len(proxy.Calls()) != 3 {
			t.Errorf("calls %v and %v", proxy.Calls(), other.Calls())
		}
	})
	t.Run("are ignored when that is asked for", func(t *testing.T) {
		isolateEnvironment(t)
		other := awsProxy(t)
		t.Setenv("AWS_ENDPOINT_URL", other.URL)
		t.Setenv("AWS_ENDPOINT_URL_SSM", other.URL)
		t.Setenv("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true")
		settings := static("")
		settings.SkipCredentialsValidation, settings.MaxRetries = true, new(int)
		account, dials := mustOpenAWS(t, settings)
		if err := getParameter(t, account); !errors.Is(err, errNotLocal) {
			t.Error(err)
		}
		if got := dials.foreign(); len(got) != 1 || got[0] != "ssm.eu-west-1.amazonaws.com:443" ||
			len(other.Calls()) != 0 {
			t.Errorf("dialled %v, calls %v", got, other.Calls())
		}
	})
	t.Run("are checked", func(t *testing.T) {
		isolateEnvironment(t)
		t.Setenv("AWS_ENDPOINT_URL_STS", "127.0.0.1:5000")
		_, _, err := openAWS(t, static(""))
		wantSettingError(t, err, "endpoints.sts", "AWS_ENDPOINT_URL_STS")
	})
	t.Run("of the profile", func(t *testing.T) {
		home := isolateEnvironment(t)
		proxy := awsProxy(t)
		sharedFile(t, home, "config", "[default]\nregion = eu-west-1\nservices = local\n"+
			"[services local]\nssm =\n  endpoint_url = "+proxy.URL+"\n")
		account, dials := mustOpenAWS(t, static(""))
		if err := getParameter(t, account); !hasErrorCode(err, "ParameterNotFound") ||
			dials.foreign() != nil {
			t.Errorf("got %v, dialled %v", err, dials.foreign())
		}
	})
}

func TestEndpoints_KeepPathAndTrailingSlash(t *testing.T) {
	for suffix, want := range map[string]string{"/": "/", "/aws": "/aws", "/aws/": "/aws/"} {
		isolateEnvironment(t)
		proxy := awsProxy(t)
		var path atomic.Value
		proxy.Inject(moto.Fault{Operation: "GetSecretValue", When: func(x *moto.Exchange) bool {
			path.Store(x.Path)
			return false
		}})
		account, _ := mustOpenAWS(t, static(proxy.URL+suffix))
		if err := getSecret(t, account); !hasErrorCode(err, "ResourceNotFoundException") {
			t.Errorf("%s: %v", suffix, err)
		}
		if path.Load() != want {
			t.Errorf("%s: the path is %v", suffix, path.Load())
		}
	}
}

func TestOpen_TrustsCustomCABundle(t *testing.T) {
	server := moto.Shared(t)
	home := isolateEnvironment(t)
	proxy, authority := server.ProxyTLS(t)
	bundle := connecttest.WriteFile(t, home, "ca.pem", string(authority))
	settings := static(proxy.URL)
	settings.MaxRetries = new(int)
	var refused *CredentialsError
	if _, _, err := openAWS(t, settings); !errors.As(err, &refused) || len(proxy.Calls()) != 0 {
		t.Errorf("without the authority: %v, calls %v", err, proxy.Calls())
	}
	settings.CustomCABundle = "~/ca.pem"
	mustOpenAWS(t, settings)
	settings.CustomCABundle = ""
	settings.Insecure = true
	mustOpenAWS(t, settings)
	settings.Insecure = false
	t.Setenv("AWS_CA_BUNDLE", bundle)
	account, _ := mustOpenAWS(t, settings)
	if err := getSecret(t, account); !hasErrorCode(err, "ResourceNotFoundException") {
		t.Error(err)
	}
	t.Setenv("AWS_CA_BUNDLE", filepath.Join(home, "absent"))
	_, _, err := openAWS(t, settings)
	wantSettingError(t, err, "custom_ca_bundle", "AWS_CA_BUNDLE")
	settings.CustomCABundle = connecttest.WriteFile(t, home, "empty.pem", "no certificate")
	_, _, err = openAWS(t, settings)
	wantSettingError(t, err, "custom_ca_bundle", "")
}

func TestOpen_SelectsFIPSAndDualStackHosts(t *testing.T) {
	for _, test := range []struct {
		change   func(*Settings)
		want     string
		variable string
	}{
		{func(*Settings) {}, "ssm.us-east-1.amazonaws.com:443", ""},
		{func(*Settings) {}, "ssm-fips.us-east-1.amazonaws.com:443", "AWS_USE_FIPS_ENDPOINT"},
		{func(a *Settings) { a.UseFIPSEndpoint = new(false) }, "ssm.us-east-1.amazonaws.com:443",
			"AWS_USE_FIPS_ENDPOINT"},
		{func(a *Settings) { a.UseDualStackEndpoint = new(false) }, "ssm.us-east-1.amazonaws.com:443",
			"AWS_USE_DUALSTACK_ENDPOINT"},
		{func(a *Settings) { a.UseFIPSEndpoint = new(true) }, "ssm-fips.us-east-1.amazonaws.com:443", ""},
		{func(a *Settings) { a.UseDualStackEndpoint = new(true) }, "ssm.us-east-1.api.aws:443", ""},
	} {
		isolateEnvironment(t)
		if test.variable != "" {
			t.Setenv(test.variable, "true")
		}
		settings := static("")
		settings.Region = "us-east-1"
		settings.SkipCredentialsValidation, settings.MaxRetries = true, new(int)
		test.change(&settings)
		account, dials := mustOpenAWS(t, settings)
		if err := getParameter(t, account); !errors.Is(err, errNotLocal) {
			t.Error(err)
		}
		if got := dials.foreign(); len(got) != 1 || got[0] != test.want {
			t.Errorf("dialled %v, want %s", got, test.want)
		}
	}
}

func TestOpen_RegionPrecedence(t *testing.T) {
	home := isolateEnvironment(t)
	settings := static("")
	settings.Region, settings.SkipCredentialsValidation = "", true
	_, _, err := openAWS(t, settings)
	wantSettingError(t, err, "region", "")
	region := func() string {
		t.Helper()
		account, _ := mustOpenAWS(t, settings)
		return account.Region()
	}
	sharedFile(t, home, "config", "[default]\nregion = eu-north-1\n")
	if got := region(); got != "eu-north-1" {
		t.Errorf("of the profile: %s", got)
	}
	t.Setenv("AWS_DEFAULT_REGION", "eu-west-2")
	if got := region(); got != "eu-west-2" {
		t.Errorf("of AWS_DEFAULT_REGION: %s", got)
	}
	t.Setenv("AWS_REGION", "eu-west-3")
	if got := region(); got != "eu-west-3" {
		t.Errorf("of AWS_REGION: %s", got)
	}
	settings.Region = "eu-central-1"
	if got := region(); got != "eu-central-1" {
		t.Errorf("of the attribute: %s", got)
	}
}

func TestOpen_RejectsUnknownAttributes(t *testing.T) {
	isolateEnvironment(t)
	_, dials, err := openAWS(t, Settings{AccessKey: "a", Unknown: []string{"secret_key"}})
	wantSettingError(t, err, "secret_key", "")
	if len(dials.addresses) != 0 {
		t.Errorf("dialled %v", dials.addresses)
	}
}

func TestOpen_ReturnsValidationErrors(t *testing.T) {
	isolateEnvironment(t)
	_, _, err := openAWS(t, Settings{AccessKey: "a", RetryMode: "x"})
	var errs setting.Errors
	if !errors.As(err, &errs) || len(errs) != 2 {
		t.Errorf("got %v", err)
	}
}

func TestAccount_SendsConfiguredUserAgent(t *testing.T) {
	isolateEnvironment(t)
	proxy := awsProxy(t)
	var agents []string
	proxy.Inject(moto.Fault{When: func(x *moto.Exchange) bool {
		agents = append(agents, x.Header.Get("User-Agent"))
		return false
	}})
	settings := static(proxy.URL)
	settings.UserAgent = []string{"mine/1.0", "(comment)"}
	account, _ := mustOpenAWS(t, settings)
	_ = getSecret(t, account)
	for _, agent := range agents {
		if !strings.HasPrefix(agent, testUserAgent+" aws-sdk-go-v2/") ||
			!strings.HasSuffix(agent, " mine/1.0 (comment)") {
			t.Errorf("user agent %q", agent)
		}
	}
	if len(agents) != 2 {
		t.Errorf("%d requests", len(agents))
	}
}

func TestAccount_DisablesSDKLogging(t *testing.T) {
	isolateEnvironment(t)
	account, _ := mustOpenAWS(t, static(awsProxy(t).URL))
	secrets, parameters := account.SecretsManager("").Options(), account.SSM("").Options()
	if secrets.ClientLogMode != 0 || parameters.ClientLogMode != 0 ||
		secrets.Logger != (logging.Nop{}) || parameters.Logger != (logging.Nop{}) {
		t.Errorf("log modes %v and %v", secrets.ClientLogMode, parameters.ClientLogMode)
	}
}

func TestOpen_UsesConfiguredProxy(t *testing.T) {
	const host = "http://secretsmanager.internal.example"
	t.Run("of the attribute, for http", func(t *testing.T) {
		isolateEnvironment(t)
		proxy, other := awsProxy(t), awsProxy(t)
		t.Setenv("HTTP_PROXY", other.URL)
		settings := static(host)
		settings.HTTPProxy = proxy.URL
		account, dials := mustOpenAWS(t, settings)
		if err := getSecret(t, account); !hasErrorCode(err, "ResourceNotFoundException") {
			t.Error(err)
		}
		if len(proxy.Calls()) != 2 || len(other.Calls()) != 0 || dials.foreign() != nil {
			t.Errorf("calls %v, dialled %v", proxy.Calls(), dials.foreign())
		}
	})
	t.Run("of the environment", func(t *testing.T) {
		isolateEnvironment(t)
		proxy := awsProxy(t)
		t.Setenv("http_proxy", proxy.URL)
		account, _ := mustOpenAWS(t, static(host))
		if err := getSecret(t, account); !hasErrorCode(err, "ResourceNotFoundException") {
			t.Error(err)
		}
	})
	t.Run("not for hosts of no_proxy", func(t *testing.T) {
		isolateEnvironment(t)
		proxy := awsProxy(t)
		t.Setenv("NO_PROXY", "nothing.example")
		settings := static(host)
		settings.HTTPProxy, settings.NoProxy = proxy.URL, "internal.example"
		settings.MaxRetries = new(int)
		_, dials, err := openAWS(t, settings)
		if !errors.Is(err, errNotLocal) || len(dials.foreign()) != 1 || len(proxy.Calls()) != 0 {
			t.Errorf("got %v, dialled %v", err, dials.foreign())
		}
	})
	t.Run("by CONNECT, for https", func(t *testing.T) {
		isolateEnvironment(t)
		var connected atomic.Value
		tunnel := httptest.NewServer(http.HandlerFunc(
			func(w http.ResponseWriter, r *http.Request) {
				connected.Store(r.Method + " " + r.Host)
				w.WriteHeader(http.StatusForbidden)
			}))
		t.Cleanup(tunnel.Close)
		settings := static("https://secretsmanager.internal.example")
		settings.HTTPSProxy = tunnel.URL
		settings.MaxRetries = new(int)
		_, dials, err := openAWS(t, settings)
		if err == nil || dials.foreign() != nil ||
			connected.Load() != "CONNECT secretsmanager.internal.example:443" {
			t.Errorf("got %v: %v, dialled %v", err, connected.Load(), dials.foreign())
		}
	})
}

// openOnInstance opens an Account that has no credentials but those of the metadata service behind
// dial. The metadata client replaces the transport's DialContext but keeps DialTLSContext, so the
// service has an https address. net/http adds no TLS to a connection from DialTLSContext.
func openOnInstance(t *testing.T, dial connecttest.Dial) error {
	t.Helper()
	isolateEnvironment(t)
	useMetadata(t, "https://"+pipeAddress)
	_, err := (&opening{
		settings: Settings{Region: "eu-west-1", SkipCredentialsValidation: true},
		env:      os.LookupEnv, userAgent: testUserAgent, waits: productionWaits,
		tune: func(transport *http.Transport) { transport.DialTLSContext = dial },
	}).open(t.Context())
	return err
}

func TestOpen_FailsQuicklyWithoutCredentials(t *testing.T) {
	refused := &net.OpError{Op: "dial", Net: "tcp", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	for name, dialErr := range map[string]error{"absent service": refused, "silent service": nil} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var requests atomic.Int64 // no connection survives its request
				start := time.Now()
				err := openOnInstance(t, func(ctx context.Context, network, address string) (net.Conn, error) {
					requests.Add(1)
					if dialErr != nil {
						return nil, dialErr
					}
					return connecttest.DialSilent(t)(ctx, network, address)
				})
				if !errors.As(err, new(*CredentialsError)) || !strings.Contains(err.Error(), "AWS_PROFILE") {
					t.Errorf("got %v", err)
				}
				// The SDK asks for a token, and then for the role without a token.
				if took := time.Since(start); took > 3*time.Second || requests.Load() != 2 {
					t.Errorf("%d requests in %s", requests.Load(), took)
				}
			})
		})
	}
}

// The AWS CLI waits one second for each response, and the SDK only half a second.
func TestOpen_WaitsForSlowMetadataService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests atomic.Int64
		service := metadataHandler(&requests)
		err := openOnInstance(t, connecttest.DialHandler(t, func(w http.ResponseWriter, r *http.Request) {
			select {
			case <-time.After(time.Second):
				service(w, r)
			case <-r.Context().Done():
			}
		}))
		// The responses are the token, the role's name and the role's credentials.
		if err != nil || requests.Load() != 3 {
			t.Errorf("%d responses: %v", requests.Load(), err)
		}
	})
}

// metadata serves metadataHandler, and returns the address.
func metadata(t *testing.T, requests *atomic.Int64) string {
	t.Helper()
	server := httptest.NewServer(metadataHandler(requests))
	t.Cleanup(server.Close)
	return server.URL
}

// metadataHandler is an instance metadata service that counts its requests.
func metadataHandler(requests *atomic.Int64) http.HandlerFunc {
	const role = "/latest/meta-data/iam/security-credentials/"
	return func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		switch {
		case r.Method == http.MethodPut:
			w.Header().Set("X-Aws-Ec2-Metadata-Token-Ttl-Seconds", "300")
			_, _ = w.Write([]byte("token"))
		case r.URL.Path == "/latest/dynamic/instance-identity/document":
			connecttest.WriteJSON(w, http.StatusOK, map[string]string{"region": "ap-south-1"})
		case r.URL.Path == role:
			_, _ = w.Write([]byte("billet"))
		case r.URL.Path == role+"billet":
			connecttest.WriteJSON(w, http.StatusOK, map[string]string{
				"Code": "Success", "AccessKeyId": "AKIDINSTANCE", "SecretAccessKey": "s",
				"Token": "t", "Expiration": time.Now().Add(time.Hour).UTC().Format(time.RFC3339),
			})
		default:
			http.NotFound(w, r)
		}
	}
}

func TestOpen_UsesMetadataServiceAsLastResort(t *testing.T) {
	isolateEnvironment(t)
	proxy := awsProxy(t)
	var who signers
	who.watch(proxy)
	var requests atomic.Int64
	useMetadata(t, metadata(t, &requests))
	// This mode makes the SDK query the metadata service for the region.
	t.Setenv("AWS_DEFAULTS_MODE", "auto")
	settings := static(proxy.URL)
	mustOpenAWS(t, settings)
	if requests.Load() != 0 {
		t.Errorf("%d requests although there are keys", requests.Load())
	}
	settings.AccessKey, settings.SecretKey, settings.SkipMetadataAPICheck = "", setting.Secret{}, new(true)
	var none *CredentialsError
	if _, _, err := openAWS(t, settings); !errors.As(err, &none) || requests.Load() != 0 {
		t.Errorf("left out: %d requests, %v", requests.Load(), err)
	}
	settings.SkipMetadataAPICheck = new(false)
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true") // the attribute overrides this variable
	mustOpenAWS(t, settings)
	if who.last() != "GetCallerIdentity AKIDINSTANCE" || requests.Load() == 0 {
		t.Errorf("signed: %v", who.all())
	}
}

func TestEndpoints_BlockMetadataService(t *testing.T) {
	// The guard treats an address from the profile like the default address.
	var requests atomic.Int64
	address := metadata(t, &requests)
	sharedFile(t, isolateEnvironment(t), "config", "[default]\nec2_metadata_service_endpoint = "+address)
	t.Setenv("AWS_EC2_METADATA_DISABLED", "false")
	settings := static("http://127.0.0.1:1")
	settings.AccessKey, settings.SecretKey = "", setting.Secret{}
	_, dials, err := openAWS(t, settings)
	var refused *EndpointError
	if !errors.As(err, &refused) || "http://"+refused.Host != address || requests.Load() != 0 ||
		dials.foreign() != nil {
		t.Errorf("got %v, dialled %v", err, dials.foreign())
	}
}

func TestLazy_OpenReturnsAccountID(t *testing.T) {
	isolateEnvironment(t)
	proxy := awsProxy(t)
	account, err := NewLazy(static(proxy.URL), setting.Process{Env: os.LookupEnv, UserAgent: testUserAgent}).Open(t.Context())
	if err != nil || account.ID() != "123456789012" {
		t.Errorf("got %v", err)
	}
}

func TestOpen_EnforcesAllowedAndForbiddenAccounts(t *testing.T) {
	const own, other = "123456789012", "210987654321"
	for _, test := range []struct {
		name   string
		change func(*Settings)
		ok     bool
		calls  int
		id     string
	}{
		{"allowed", func(a *Settings) { a.AllowedAccountIDs = []string{other, own} }, true, 1, own},
		{"not allowed", func(a *Settings) { a.AllowedAccountIDs = []string{other} }, false, 1, ""},
		{"not forbidden", func(a *Settings) { a.ForbiddenAccountIDs = []string{other} }, true, 1, own},
		{"forbidden", func(a *Settings) { a.ForbiddenAccountIDs = []string{own} }, false, 1, ""},
		{"forbidden, without validation", func(a *Settings) {
			a.ForbiddenAccountIDs, a.SkipCredentialsValidation = []string{own}, true
		}, false, 1, ""},
		{"without validation", func(a *Settings) { a.SkipCredentialsValidation = true }, true, 0, ""},
		{"without the account", func(a *Settings) { a.SkipRequestingAccountID = true }, true, 1, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			isolateEnvironment(t)
			proxy := awsProxy(t)
			settings := static(proxy.URL)
			test.change(&settings)
			account, _, err := openAWS(t, settings)
			if got := proxy.Count("GetCallerIdentity"); got != test.calls {
				t.Errorf("%d calls of STS", got)
			}
			var refused *AccountError
			if !test.ok {
				if !errors.As(err, &refused) || refused.Account != own {
					t.Errorf("got %v", err)
				}
				return
			}
			if err != nil || account.ID() != test.id {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestOpen_FailsWhenSTSRejectsCredentials(t *testing.T) {
	isolateEnvironment(t)
	proxy := awsProxy(t)
	proxy.Inject(moto.Fault{Operation: "GetCallerIdentity",
		Act: func(*moto.Exchange) moto.Response {
			return moto.Response{Status: 403, Header: http.Header{"Content-Type": {"text/xml"}},
				Body: []byte(`<ErrorResponse><Error><Type>Sender</Type>` +
					`<Code>InvalidClientTokenId</Code>` +
					`<Message>invalid, and here is wJ8x/Qm3+TzVbK5rYh7N</Message></Error>` +
					`</ErrorResponse>`)}
		}})
	_, _, err := openAWS(t, static(proxy.URL))
	var refused *CredentialsError
	if !errors.As(err, &refused) || !hasErrorCode(err, "InvalidClientTokenId") {
		t.Errorf("got %v", err)
	}
	for ; err != nil; err = errors.Unwrap(err) {
		if leaktest.Shows(err.Error(), "wJ8x/Qm3+TzVbK5rYh7N") {
			t.Errorf("the text holds the secret key: %v", err)
		}
	}
}

func TestEndpointError_IsNotRetried(t *testing.T) {
	var refused error = &EndpointError{Host: "x", Allowed: []string{"y"}}
	var judged interface{ RetryableError() bool }
	if !errors.As(refused, &judged) || judged.RetryableError() {
		t.Error("retryable")
	}
	policy := retryer(aws.Config{})()
	if policy.IsErrorRetryable(refused) || policy.MaxAttempts() != 6 {
		t.Errorf("retryable, or %d attempts", policy.MaxAttempts())
	}
	if outcomeOf(refused) != failure.NotSent {
		t.Error("it was sent")
	}
}
