package awsclient

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/smithy-go"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

func TestMain(m *testing.M) { os.Exit(moto.Main(m)) }

func awsProxy(t testing.TB) *moto.Proxy {
	t.Helper()
	return moto.Shared(t).Proxy(t)
}

const testUserAgent = "terraform-provider-billet/1.2.3 Terraform/1.11.4"

// isolateEnvironment unsets all AWS and proxy variables, and returns a temporary home directory.
func isolateEnvironment(t *testing.T) (home string) {
	t.Helper()
	home = t.TempDir()
	for _, pair := range os.Environ() {
		name, _, _ := strings.Cut(pair, "=")
		if strings.HasPrefix(name, "AWS_") || strings.HasSuffix(strings.ToLower(name), "_proxy") {
			t.Setenv(name, "") // restores it afterwards
			os.Unsetenv(name)
		}
	}
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	t.Setenv("AWS_CONFIG_FILE", filepath.Join(home, ".aws", "config"))
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", filepath.Join(home, ".aws", "credentials"))
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	return home
}

// useMetadata enables the instance metadata service at the address of a mock.
func useMetadata(t *testing.T, address string) {
	t.Helper()
	t.Setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", address)
	t.Setenv("AWS_EC2_METADATA_DISABLED", "false")
}

// sharedFile writes ~/.aws/NAME.
func sharedFile(t *testing.T, home, name, content string) string {
	t.Helper()
	if strings.Contains(content, "credential_process") {
		programs.SkipUnlessAcceptance(t)
	}
	if err := os.MkdirAll(filepath.Join(home, ".aws"), 0o700); err != nil {
		t.Fatal(err)
	}
	return connecttest.WriteFile(t, filepath.Join(home, ".aws"), name, content)
}

// dialed records every dialled address, and refuses addresses other than loopback.
type dialed struct {
	mu        sync.Mutex
	addresses []string
}

var errNotLocal = errors.New("this test dials no other machine")

func (d *dialed) tune(transport *http.Transport) {
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		d.mu.Lock()
		d.addresses = append(d.addresses, address)
		d.mu.Unlock()
		if !strings.HasPrefix(address, "127.0.0.1:") {
			return nil, errNotLocal
		}
		return (&net.Dialer{}).DialContext(ctx, network, address)
	}
}

// foreign returns the dialled addresses that are not loopback.
func (d *dialed) foreign() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	var found []string
	for _, address := range d.addresses {
		if !strings.HasPrefix(address, "127.0.0.1:") {
			found = append(found, address)
		}
	}
	return found
}

// openAWS opens an Account with a transport that dials only loopback.
func openAWS(t *testing.T, settings Settings) (*Account, *dialed, error) {
	t.Helper()
	dials := &dialed{}
	account, err := (&opening{
		settings: settings, env: os.LookupEnv, userAgent: testUserAgent, tune: dials.tune,
		waits: productionWaits,
	}).open(t.Context())
	return account, dials, err
}

func mustOpenAWS(t *testing.T, settings Settings) (*Account, *dialed) {
	t.Helper()
	account, dials, err := openAWS(t, settings)
	if err != nil {
		t.Fatal(err)
	}
	return account, dials
}

// static returns settings that need nothing from the environment, with every endpoint at address.
func static(address string) Settings {
	return Settings{
		Region: "eu-west-1", AccessKey: "AKIDATTRIBUTE", SecretKey: setting.NewSecret("wJ8x/Qm3+TzVbK5rYh7N"),
		Endpoints: Endpoints{SecretsManager: address, SSM: address, STS: address},
	}
}

func getSecret(t *testing.T, account *Account) error {
	t.Helper()
	name := "absent"
	_, err := account.SecretsManager("").GetSecretValue(t.Context(),
		&secretsmanager.GetSecretValueInput{SecretId: &name})
	return err
}

func getParameter(t *testing.T, account *Account) error {
	t.Helper()
	name := "/absent"
	_, err := account.SSM("").GetParameter(t.Context(), &ssm.GetParameterInput{Name: &name})
	return err
}

// hasErrorCode reports whether err is an AWS error response with the given code.
func hasErrorCode(err error, code string) bool {
	var response smithy.APIError
	return errors.As(err, &response) && response.ErrorCode() == code
}

// signers records each request's operation and signing access key, in order.
type signers struct {
	mu    sync.Mutex
	calls []string
}

// watch starts recording the requests that reach the proxy.
func (s *signers) watch(proxy *moto.Proxy) {
	proxy.Inject(moto.Fault{When: func(x *moto.Exchange) bool {
		_, rest, _ := strings.Cut(x.Header.Get("Authorization"), "Credential=")
		key, _, _ := strings.Cut(rest, "/")
		s.mu.Lock()
		defer s.mu.Unlock()
		s.calls = append(s.calls, x.Operation+" "+key)
		return false
	}})
}

func (s *signers) all() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]string{}, s.calls...)
}

func (s *signers) last() string {
	calls := s.all()
	if len(calls) == 0 {
		return ""
	}
	return calls[len(calls)-1]
}

func wantSettingError(t *testing.T, err error, attribute, variable string) {
	t.Helper()
	var invalid *setting.Error
	if !errors.As(err, &invalid) || invalid.Attribute != attribute || invalid.Variable != variable ||
		invalid.Remedy == "" {
		t.Errorf("want a fault of %s (%s), got %v", attribute, variable, err)
	}
}

func profiles(names ...string) string {
	var text strings.Builder
	for _, name := range names {
		fmt.Fprintf(&text, "[%s]\naws_access_key_id = AKID%s\naws_secret_access_key = x%s\n",
			name, strings.ToUpper(name), name)
	}
	return text.String()
}
