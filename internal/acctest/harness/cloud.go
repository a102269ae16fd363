package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

const (
	TestRegion = "eu-west-1"
	// Tests search for these credentials to detect leaks. The provider may use them only to sign
	// requests, and they must appear in no output.
	TestSecretKey    = "kaPdRgUjXn2r5u8x/A?D(G+KbPeShVmYq3t6w9y$"
	TestSessionToken = "IQoJb3JpZ2luX2VjEJrCanarySessionTokenOfTheTestsXq7Wz"
)

// The AWS store kinds, named as in the store argument.
const (
	InSecretsManager = "secrets_manager"
	InParameterStore = "ssm_parameter"
)

// Cloud is one test's AWS environment. It has hosts, unique names in the shared moto server, a
// proxy for the provider's requests, and clients that bypass that proxy.
type Cloud struct {
	*Fleet
	Proxy      *moto.Proxy
	Secrets    *secretsmanager.Client
	parameters *ssm.Client
	Name       string // of the secret
	Prefix     string // of the parameter
}

var clouds atomic.Int64

func NewCloud(t *testing.T) *Cloud {
	t.Helper()
	server := acctest.SharedMoto(t)
	number := clouds.Add(1)
	direct := aws.Config{
		Region: TestRegion, BaseEndpoint: &server.Proxy(t).URL,
		Credentials: credentials.NewStaticCredentialsProvider("AKIDTHETEST", "secret", ""),
	}
	return &Cloud{
		Fleet: NewFleet(t), Proxy: server.Proxy(t),
		Secrets: secretsmanager.NewFromConfig(direct), parameters: ssm.NewFromConfig(direct),
		Name: fmt.Sprintf("billet/acc-%d", number), Prefix: fmt.Sprintf("/billet/acc-%d", number),
	}
}

// Place describes one AWS store: its configuration, a client that bypasses the provider, and the
// API calls to expect.
type Place struct {
	Kind   string
	Object string // the value of the store argument
	direct wireshare.Deleter
	Read   string   // the only call of a refresh
	Absent []string // the calls of a read that finds nothing
	Writes []string // all calls that write
}

func (c *Cloud) Secret(more ...string) Place {
	return Place{
		Kind:   InSecretsManager,
		Object: fmt.Sprintf(`{ secrets_manager = { secret_id = %q, %s } }`, c.Name, strings.Join(more, ", ")),
		direct: secretsmanagerstore.New(c.Secrets, secretsmanagerstore.Config{SecretID: c.Name}),
		Read:   "GetSecretValue", Absent: []string{"GetSecretValue", "DescribeSecret"},
		Writes: []string{"CreateSecret", "PutSecretValue", "UpdateSecretVersionStage", "DeleteSecret"},
	}
}

func (c *Cloud) Parameter(more ...string) Place {
	return Place{
		Kind:   InParameterStore,
		Object: fmt.Sprintf(`{ ssm_parameter = { prefix = %q, %s } }`, c.Prefix, strings.Join(more, ", ")),
		direct: parameterstore.New(c.parameters, parameterstore.Config{Prefix: c.Prefix}),
		Read:   "GetParameter", Absent: []string{"GetParameter"},
		Writes: []string{"PutParameter", "DeleteParameter"},
	}
}

// InBoth runs the test once for each of the two stores.
func InBoth(t *testing.T, test func(t *testing.T, c *Cloud, p Place)) {
	t.Run(InSecretsManager, func(t *testing.T) {
		c := NewCloud(t)
		test(t, c, c.Secret())
	})
	t.Run(InParameterStore, func(t *testing.T) {
		c := NewCloud(t)
		test(t, c, c.Parameter())
	})
}

// Provider returns a provider block that sends all three services to the proxy.
func (c *Cloud) Provider(more string) string {
	return fmt.Sprintf(`
provider "billet" {
  aws = {
    region     = %q
    access_key = "AKIDPROVIDER"
    secret_key = %q
    token      = %q
    endpoints  = { secretsmanager = %[4]q, ssm = %[4]q, sts = %[4]q }
    %[5]s
  }
}`, TestRegion, TestSecretKey, TestSessionToken, c.Proxy.URL, more)
}

// Authority returns only the resource block, for a test that has its own provider block.
func (c *Cloud) Authority(p Place, dir, arguments string) string {
	return fmt.Sprintf(`
resource "billet_wire_authority" "test" {
  deployment = %q
  state_dir  = %q
  store      = %s
  %s
}`, wirecerttest.Deployment, dir, p.Object, arguments)
}

// In returns a complete configuration. It skips credential validation, so that only the store makes
// API calls.
func (c *Cloud) In(p Place, dir, arguments string) string {
	return c.Provider("skip_credentials_validation = true") + c.Authority(p, dir, arguments)
}

// PublishTo publishes the host's authority to the store, outside Terraform.
func (c *Cloud) PublishTo(p Place, dir string) {
	c.t.Helper()
	c.overwrite(p.direct, dir)
}

// PublishedDocument returns the published document, or "" if the store is empty.
func (c *Cloud) PublishedDocument(p Place) string {
	c.t.Helper()
	body, _, err := p.direct.ReadAuthority(context.Background())
	if err != nil && !errors.Is(err, wireshare.ErrNoAuthority) {
		c.t.Fatal(err)
	}
	return string(body)
}

// PublishedFingerprint returns the published authority's fingerprint, or "" if the store is empty.
func (c *Cloud) PublishedFingerprint(p Place) string {
	c.t.Helper()
	side, err := wireshare.ObservePublished(context.Background(), p.direct, wirecerttest.Deployment)
	if err != nil || side.State == wireshare.Unreadable {
		c.t.Fatal(err, side.Reason)
	}
	return side.Info.Fingerprint
}

// Asked fails unless the proxy recorded exactly these calls, and then clears the record.
func (c *Cloud) Asked(want ...string) {
	c.t.Helper()
	if got := c.Proxy.Calls(); !slices.Equal(got, want) {
		c.t.Errorf("asked %v, want %v", got, want)
	}
	c.Proxy.Forget()
}

// WroteNothing fails if the proxy recorded a write call.
func (c *Cloud) WroteNothing(p Place) {
	c.t.Helper()
	for _, call := range c.Proxy.Calls() {
		if slices.Contains(p.Writes, call) {
			c.t.Errorf("asked %s", call)
		}
	}
}

// After returns faults that activate the given fault only after the operation has been requested.
func After(operation string, fault moto.Fault) []moto.Fault {
	var reached atomic.Bool
	when := fault.When
	fault.When = func(x *moto.Exchange) bool {
		return reached.Load() && (when == nil || when(x))
	}
	return []moto.Fault{fault, {Operation: operation, Act: func(x *moto.Exchange) moto.Response {
		reached.Store(true)
		return x.Forward()
	}}}
}

// RequestLog collects one string per request, in order of arrival.
type RequestLog struct {
	mu    sync.Mutex
	texts []string
}

func (o *RequestLog) All() []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.texts)
}

// Distinct returns the strings, sorted and without duplicates.
func (o *RequestLog) Distinct() []string {
	all := o.All()
	slices.Sort(all)
	return slices.Compact(all)
}

// Listen returns a fault that only logs a string for each request, and never changes a response.
func (o *RequestLog) Listen(text func(*moto.Exchange) (text string, keep bool)) moto.Fault {
	return moto.Fault{When: func(x *moto.Exchange) bool {
		if one, keep := text(x); keep {
			o.mu.Lock()
			defer o.mu.Unlock()
			o.texts = append(o.texts, one)
		}
		return false
	}}
}

// RecordBodies logs the request bodies of the given operations, or of all operations if none is
// given.
func RecordBodies(into *RequestLog, operations ...string) moto.Fault {
	return into.Listen(func(x *moto.Exchange) (string, bool) {
		return string(x.Request), len(operations) == 0 || slices.Contains(operations, x.Operation)
	})
}
