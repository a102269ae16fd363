package main

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/smithy-go/middleware"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// tested is the account of the TestAWS tests. It is zero unless the command started the tests.
var tested account

func TestMain(m *testing.M) {
	if os.Getenv(prefixVariable) != "" {
		var err error
		if tested, err = openAccount(context.Background()); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		programs.ClearAWSVariables()
	}
	os.Exit(harness.Main(m))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// onAWS starts every TestAWS test.
func onAWS(t *testing.T) {
	t.Helper()
	if tested.id == "" {
		t.Skip("needs an AWS account: run make testacc-aws")
	}
	t.Parallel()
}

// inBoth runs the test once for each kind of store.
func inBoth(t *testing.T, test func(t *testing.T, kind string)) {
	onAWS(t)
	forEachKind(t, test)
}

func forEachKind(t *testing.T, test func(t *testing.T, kind string)) {
	for _, kind := range []string{harness.InSecretsManager, harness.InParameterStore} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			test(t, kind)
		})
	}
}

var names atomic.Int64

func uniqueName() string { return fmt.Sprintf("%s-%d", os.Getenv(prefixVariable), names.Add(1)) }

func willCreate(t *testing.T, kind resourceKind, name string) {
	t.Helper()
	must(t, inventory(os.Getenv(inventoryVariable)).add(awsResource{kind, name}))
}

// place is a secret's name or a parameter's prefix. kind is the store's kind, as in Terraform.
type place struct{ kind, name string }

func newPlace(t *testing.T, kind string) place {
	t.Helper()
	p := place{kind, uniqueName()}
	if p.isSecret() {
		willCreate(t, kindSecret, p.name)
	} else {
		p.name = "/" + p.name
		willCreate(t, kindParameter, p.parameter())
	}
	return p
}

func (p place) isSecret() bool    { return p.kind == harness.InSecretsManager }
func (p place) parameter() string { return p.name + parameterstore.Leaf }

// store returns the store as the caller sees it.
func (p place) store(caller aws.Config) storetest.Store { return p.storeUnder(caller, "") }

// storeUnder is store with a KMS key for the caller's writes.
func (p place) storeUnder(caller aws.Config, key string) storetest.Store {
	caller.APIOptions = []func(*middleware.Stack) error{awsclient.ClassifyErrors(redact.New())}
	if p.isSecret() {
		return settled{secretsmanagerstore.New(secretsmanager.NewFromConfig(caller),
			secretsmanagerstore.Config{SecretID: p.name, KMSKeyID: key, Region: caller.Region})}
	}
	return settled{parameterstore.New(ssm.NewFromConfig(caller),
		parameterstore.Config{Prefix: p.name, KMSKeyID: key, Region: caller.Region})}
}

// settled pauses after each write, because the shared tests expect the next read to be fresh.
type settled struct{ storetest.Store }

func (s settled) SwapAuthority(ctx context.Context, body []byte, read wireshare.Version) error {
	defer tested.settle()
	return s.Store.SwapAuthority(ctx, body, read)
}

func (s settled) Delete(ctx context.Context, read wireshare.Version) (wireshare.Deleted, error) {
	defer tested.settle()
	return s.Store.Delete(ctx, read)
}

// resource returns the resource block. settings go into the store's object.
func (p place) resource(settings, arguments string) string {
	attribute := "prefix"
	if p.isSecret() {
		attribute = "secret_id"
	}
	return fmt.Sprintf(`
resource "billet_wire_authority" "test" {
  deployment = %q
  store      = { %s = { %s = %q, region = %q, %s } }
  %s
}`, wirecerttest.Deployment, p.kind, attribute, p.name, tested.config.Region, settings, arguments)
}

// providerAs returns a provider block with a role's credentials and further arguments.
func providerAs(t *testing.T, role aws.Config, arguments string) string {
	t.Helper()
	session, err := role.Credentials.Retrieve(t.Context())
	must(t, err)
	if tested.caBundle != "" {
		arguments += fmt.Sprintf("\ncustom_ca_bundle = %q", tested.caBundle)
	}
	if tested.emulated() {
		arguments += fmt.Sprintf("\nendpoints = { secretsmanager = %[1]q, ssm = %[1]q, sts = %[1]q }",
			*role.BaseEndpoint)
	}
	return fmt.Sprintf(`
provider "billet" {
  aws = {
    region              = %q
    allowed_account_ids = [%q]
    access_key          = %q
    secret_key          = %q
    token               = %q
    %s
  }
}`, role.Region, tested.id, session.AccessKeyID, session.SecretAccessKey, session.SessionToken, arguments)
}
