package scenarios_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/provider"
	"github.com/billetdev/terraform-provider-billet/internal/provider/redaction"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// Terraform prints the source line that an error points at, which would expose a one-line
// `kubernetes = { token = "..." }`.
func TestHoldsCredentials_CoversEverySensitiveAttribute(t *testing.T) {
	t.Parallel()
	all, err := provider.NewServer("test")().GetProviderSchema(t.Context(),
		&tfprotov6.GetProviderSchemaRequest{})
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	checkSchema := func(schema *tfprotov6.Schema) {
		for _, attribute := range schema.Block.Attributes {
			if hasSecrets(attribute) {
				found++
				if !redaction.HoldsCredentials(tftypes.AttributeName(attribute.Name)) {
					t.Errorf("the gate does not know %s", attribute.Name)
				}
			}
		}
	}
	checkSchema(all.Provider)
	for _, some := range []map[string]*tfprotov6.Schema{
		all.ResourceSchemas, all.DataSourceSchemas, all.EphemeralResourceSchemas, all.ListResourceSchemas,
	} {
		for _, schema := range some {
			checkSchema(schema)
		}
	}
	if found < 5 {
		t.Errorf("only %d attributes were found", found)
	}
}

// hasSecrets reports whether the attribute, or a nested attribute, takes a secret as input.
func hasSecrets(a *tfprotov6.SchemaAttribute) bool {
	if a.Optional || a.Required {
		if a.Sensitive || a.WriteOnly {
			return true
		}
		if a.NestedType != nil {
			for _, inner := range a.NestedType.Attributes {
				if hasSecrets(inner) {
					return true
				}
			}
		}
	}
	return false
}

// The user has swapped the access key and the secret key, and AWS quotes the supposed access key
// ID.
func TestRedaction_HidesSecretKeyGivenAsAccessKey(t *testing.T) {
	t.Parallel()
	const secret = "Yk3vQ8mTx1Wp9rLc2yHdZn5bVg7JsRf4KqEaUo12"
	env := newEnvironment(t, t.TempDir())
	config := env.withProvider(terraform.Config{
		Resources: []terraform.Resource{authorityIn("secrets_manager", "secret_id", "fleet")(env.root)}})
	config.Providers[""]["aws"].(map[string]any)["access_key"] = secret
	env.refuse(func(c awssim.Call) *awssim.Refusal {
		if c.Service == awssim.STS {
			return nil
		}
		return &awssim.Refusal{Status: 400, Code: "IncompleteSignature", Message: "Credential=" + secret + "/20261219"}
	})
	_, diags := env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
	if !diags.HasErrors() || leaktest.Shows(diags.String(), secret) || !strings.Contains(diags.String(), "Credential=") {
		t.Error(diags)
	}
}

// A secret's ARN can name a different account from the credentials' account.
func TestAuthority_RefusesARNInForbiddenAccount(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	const arn = "arn:aws:secretsmanager:eu-west-1:210987654321:secret:fleet-AbCdEf"
	config := env.withProvider(terraform.Config{
		Resources: []terraform.Resource{authorityIn("secrets_manager", "secret_id", arn)(env.root)}})
	config.Providers[""]["aws"].(map[string]any)["forbidden_account_ids"] = []any{"210987654321"}
	_, diags := env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
	if !diags.HasErrors() || !strings.Contains(diags.String(), "forbidden_account_ids") {
		t.Error(diags)
	}
}

// A key that is pasted into the wrong argument must not end up in a log.
func TestRedaction_HidesPrivateKeyInInvalidArgument(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	key, err := os.ReadFile(filepath.Join(dir, "ca", "ca.key"))
	if err != nil {
		t.Fatal(err)
	}
	authority, parameter, secret := authorityAt("a", dir, f.Store), authorityIn("ssm_parameter", "prefix", "/fleet")(env.root),
		secretBlock("")
	authority.Values["deletion_policy"], secret.Values["deletion_policy"] = string(key), string(key)
	parameter.Values["store"].(map[string]any)["ssm_parameter"].(map[string]any)["region"] = string(key)
	for _, r := range []terraform.Resource{authority, parameter, secret} {
		_, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), terraform.State{},
			terraform.Options{})
		if !diags.HasError("Invalid value") || strings.Contains(diags.String(), "BEGIN") ||
			leaktest.Shows(diags.String(), leaktest.PrivateKey(t, key)) {
			t.Errorf("%s: %s", r.Address, diags)
		}
	}
}
