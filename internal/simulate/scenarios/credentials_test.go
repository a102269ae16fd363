package scenarios_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/provider"
	"github.com/billetdev/terraform-provider-billet/internal/provider/redaction"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// `kubernetes = { token = "..." }` on one line was printed below an error about it.
func TestNoErrorPointsAtTheWholeOfWhatHoldsCredentials(t *testing.T) {
	t.Parallel()
	all, err := provider.NewServer("test")().GetProviderSchema(t.Context(),
		&tfprotov6.GetProviderSchemaRequest{})
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	look := func(schema *tfprotov6.Schema) {
		for _, attribute := range schema.Block.Attributes {
			if hasSecrets(attribute) {
				found++
				if !redaction.HoldsCredentials(tftypes.AttributeName(attribute.Name)) {
					t.Errorf("the gate does not know %s", attribute.Name)
				}
			}
		}
	}
	look(all.Provider)
	for _, some := range []map[string]*tfprotov6.Schema{
		all.ResourceSchemas, all.DataSourceSchemas, all.EphemeralResourceSchemas, all.ListResourceSchemas,
	} {
		for _, schema := range some {
			look(schema)
		}
	}
	if found < 5 {
		t.Errorf("only %d attributes were found", found)
	}
}

// hasSecrets says whether a person writes a secret into the attribute, or into one within it.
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

// A person has swapped the two, and the service quotes what it takes for a name.
func TestASecretInPlaceOfTheAccessKeyIsNotShown(t *testing.T) {
	t.Parallel()
	const secret = "Yk3vQ8mTx1Wp9rLc2yHdZn5bVg7JsRf4KqEaUo12"
	w := newTroubled(t, t.TempDir())
	config := w.with(terraform.Config{
		Resources: []terraform.Resource{authorityIn("secrets_manager", "secret_id", "fleet")(w.root)}})
	config.Providers[""]["aws"].(map[string]any)["access_key"] = secret
	w.refuse(func(c awssim.Call) *awssim.Refusal {
		if c.Service == awssim.STS {
			return nil
		}
		return &awssim.Refusal{Status: 400, Code: "IncompleteSignature", Message: "Credential=" + secret + "/20261219"}
	})
	_, said := w.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
	if !said.HasErrors() || strings.Contains(said.String(), secret) || !strings.Contains(said.String(), "Credential=") {
		t.Error(said)
	}
}

// The ARN of a secret may lead to another account than that of the credentials.
func TestNoSecretOfAForbiddenAccountIsTouched(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	const arn = "arn:aws:secretsmanager:eu-west-1:210987654321:secret:fleet-AbCdEf"
	config := w.with(terraform.Config{
		Resources: []terraform.Resource{authorityIn("secrets_manager", "secret_id", arn)(w.root)}})
	config.Providers[""]["aws"].(map[string]any)["forbidden_account_ids"] = []any{"210987654321"}
	_, said := w.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
	if !said.HasErrors() || !strings.Contains(said.String(), "forbidden_account_ids") {
		t.Error(said)
	}
}

// Whoever pastes a key into the wrong argument finds it in no log.
func TestAnArgumentThatHoldsAKeyIsNotQuoted(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	key, err := os.ReadFile(filepath.Join(dir, "ca", "ca.key"))
	if err != nil {
		t.Fatal(err)
	}
	authority, parameter, secret := authorityAt("a", dir, f.Store), authorityIn("ssm_parameter", "prefix", "/fleet")(w.root),
		secretBlock("")
	authority.Values["deletion_policy"], secret.Values["deletion_policy"] = string(key), string(key)
	parameter.Values["store"].(map[string]any)["ssm_parameter"].(map[string]any)["region"] = string(key)
	for _, r := range []terraform.Resource{authority, parameter, secret} {
		_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), terraform.State{},
			terraform.Options{})
		if !said.HasErrors() || strings.Contains(said.String(), "BEGIN") {
			t.Errorf("%s: %s", r.Address, said)
		}
	}
}
