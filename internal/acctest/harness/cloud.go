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
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

const (
	TestRegion = "eu-west-1"
	// Canaries: what may stand nowhere but in a request's signature.
	TestSecretKey    = "kaPdRgUjXn2r5u8x/A?D(G+KbPeShVmYq3t6w9y$"
	TestSessionToken = "IQoJb3JpZ2luX2VjEJrCanarySessionTokenOfTheTestsXq7Wz"
)

// The stores of AWS, by the names of their objects.
const (
	InSecretsManager = "secrets_manager"
	InParameterStore = "ssm_parameter"
)

// Cloud is the AWS of one test: hosts, names of its own in the server that the tests share, a proxy
// that the provider goes through, and clients that bypass it.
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

// Place is one kind of store: how a configuration names it, how a test reaches it behind the
// provider's back, and what is asked of it.
type Place struct {
	Kind   string
	Object string // of the configuration
	direct wireshare.Withdrawer
	Read   string   // the one call of a refresh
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

// Provider is the provider's block: all three services are at the proxy.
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

// Authority is the resource alone, for a provider block of the test's own.
func (c *Cloud) Authority(p Place, dir, arguments string) string {
	return fmt.Sprintf(`
resource "billet_wire_authority" "test" {
  deployment = %q
  state_dir  = %q
  store      = %s
  %s
}`, wirecerttest.Deployment, dir, p.Object, arguments)
}

// In is a whole configuration. Without validating the credentials the only calls are the store's.
func (c *Cloud) In(p Place, dir, arguments string) string {
	return c.Provider("skip_credentials_validation = true") + c.Authority(p, dir, arguments)
}

// PublishTo puts what the host holds into the store, behind Terraform's back.
func (c *Cloud) PublishTo(p Place, dir string) {
	c.t.Helper()
	c.overwrite(p.direct, dir)
}

// HoldsPublished is the document that is published, "" if there is none.
func (c *Cloud) HoldsPublished(p Place) string {
	c.t.Helper()
	body, _, err := p.direct.ReadAuthority(context.Background())
	if err != nil && !errors.Is(err, wireshare.ErrNoAuthority) {
		c.t.Fatal(err)
	}
	return string(body)
}

// PublishedPrint is the fingerprint of what is published, "" if nothing is.
func (c *Cloud) PublishedPrint(p Place) string {
	c.t.Helper()
	side, err := wireshare.ObservePublished(context.Background(), p.direct, wirecerttest.Deployment)
	if err != nil || side.State == wireshare.Unreadable {
		c.t.Fatal(err, side.Reason)
	}
	return side.Info.Fingerprint
}

// Asked fails unless exactly these calls were made since the last time, and forgets them.
func (c *Cloud) Asked(want ...string) {
	c.t.Helper()
	if got := c.Proxy.Calls(); !slices.Equal(got, want) {
		c.t.Errorf("asked %v, want %v", got, want)
	}
	c.Proxy.Forget()
}

// WroteNothing fails if a call was made that writes.
func (c *Cloud) WroteNothing(p Place) {
	c.t.Helper()
	for _, call := range c.Proxy.Calls() {
		if slices.Contains(p.Writes, call) {
			c.t.Errorf("asked %s", call)
		}
	}
}

// RefusesIn plans the configuration, expects the refusal, and that nothing was touched.
func (c *Cloud) RefusesIn(p Place, dir, arguments string, parts ...string) {
	c.t.Helper()
	before := Tree(c.t, dir)
	c.Proxy.Forget()
	Run(c.t, resource.TestStep{Config: c.In(p, dir, arguments), ExpectError: Says(parts...)})
	c.WroteNothing(p)
	if Tree(c.t, dir) != before {
		c.t.Error("the refusal touched the host")
	}
}

// After has the fault act only once the operation was asked for.
func After(operation string, fault moto.Fault) []moto.Fault {
	var reached atomic.Bool
	when := fault.When
	fault.When = func(x *moto.Exchange) bool {
		return reached.Load() && (when == nil || when(x))
	}
	return []moto.Fault{fault, {Operation: operation, Act: func(x *moto.Exchange) moto.Answer {
		reached.Store(true)
		return x.Forward()
	}}}
}

// Overheard are texts of requests, in order of arrival.
type Overheard struct {
	mu    sync.Mutex
	texts []string
}

func (o *Overheard) All() []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.texts)
}

// Distinct are the texts sorted, each once.
func (o *Overheard) Distinct() []string {
	all := o.All()
	slices.Sort(all)
	return slices.Compact(all)
}

// Listen keeps a text of each request and changes nothing.
func (o *Overheard) Listen(text func(*moto.Exchange) (text string, keep bool)) moto.Fault {
	return moto.Fault{When: func(x *moto.Exchange) bool {
		if one, keep := text(x); keep {
			o.mu.Lock()
			defer o.mu.Unlock()
			o.texts = append(o.texts, one)
		}
		return false
	}}
}

// Overhear keeps the bodies of requests, of these operations or of all.
func Overhear(into *Overheard, operations ...string) moto.Fault {
	return into.Listen(func(x *moto.Exchange) (string, bool) {
		return string(x.Request), len(operations) == 0 || slices.Contains(operations, x.Operation)
	})
}
