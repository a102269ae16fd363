//go:build linux

package authority_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/hashicorp/terraform-plugin-testing/tfversion"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func overwriteParameter(t *testing.T, c *harness.Cloud, value string) {
	t.Helper()
	client := ssm.New(ssm.Options{Region: harness.TestRegion, BaseEndpoint: &c.Proxy.URL,
		Credentials: c.Secrets.Options().Credentials})
	_, err := client.PutParameter(t.Context(), &ssm.PutParameterInput{
		Name: new(c.Prefix + "/node-wire-authority"), Value: &value, Type: "SecureString", Overwrite: new(true)})
	prepare(t, err)
}

func overwrite(t *testing.T, c *harness.Cloud, p harness.Place, value string) {
	t.Helper()
	if p.Kind == harness.InSecretsManager {
		// After a stage was moved, moto's PutSecretValue would leave two current versions.
		c.Move("AWSCURRENT", c.At("AWSCURRENT"), c.Put(value, "OVERWRITE"))
	} else {
		overwriteParameter(t, c, value)
	}
}

// The redactor registers every word of a value that is not a document.
func TestAccOverwrittenSecret_PlaceholderDoesNotHideTheDeploymentID(t *testing.T) {
	t.Parallel()
	const deployment = "9b1f64c0d27e48a5b3c8e07f5a6d12e4" // the usual test ID overlaps moto's account ID
	c := harness.NewCloud(t)
	c.Name += "/" + deployment
	s := harness.NewSession(t,
		strings.ReplaceAll(storeOnlyIn(c, c.Secret(), ""), wirecerttest.Deployment, deployment))
	s.Apply(0)
	c.Put("placeholder for "+deployment, "AWSCURRENT")
	harness.Wants(t, s.Plan(harness.Refused), "Deployment: "+deployment)
}

func TestAccReaders_PlaceholderDoesNotHideTheDeploymentID(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"data", "ephemeral"} {
		t.Run(kind, func(t *testing.T) {
			store := filepath.Join(t.TempDir(), wirecerttest.Deployment+".json")
			prepare(t, os.WriteFile(store, []byte("placeholder for "+wirecerttest.Deployment), 0o600))
			s := harness.NewSession(t, "")
			s.SkipBelow(tfversion.Version1_11_0, "ephemeral resources in both CLIs")
			s.Configure(fmt.Sprintf(`
%s "billet_wire_authority" "test" {
  deployment = %q
  source     = "published"
  store      = { file = { path = %q } }
}`, kind, wirecerttest.Deployment, store))
			output := s.Plan(harness.Refused)
			harness.Wants(t, output, "value is not an authority")
			harness.WantsNot(t, output, redact.Placeholder)
		})
	}
}

// inOtherRegion begins a script whose commands must name the store's region themselves.
const inOtherRegion = "export AWS_REGION=us-east-2 AWS_DEFAULT_REGION=us-east-2\n"

func TestAccCreate_SaysWhetherItMintsOrAdopts(t *testing.T) {
	t.Parallel()
	const adopts = "An existing authority will be adopted"
	f := harness.NewFleet(t)
	s := harness.NewSession(t, omitStateDir(f.Config("", "")))
	output := s.Plan(harness.Changes)
	harness.Wants(t, output, "A new authority will be minted")
	harness.WantsNot(t, output, adopts)

	dir := f.Host()
	fingerprint := f.Mint(dir, wirecerttest.Options{})
	s.Configure(f.Config(dir, ""))
	harness.Wants(t, s.Plan(harness.Changes), "This host's authority will be published", "publishes "+fingerprint)
	f.Publish(dir)
	for _, stateDir := range []string{dir, f.Host(), ""} {
		s.Configure(omitStateDir(f.Config(stateDir, "")))
		harness.Wants(t, s.Plan(harness.Changes), adopts, "adopts "+fingerprint)
	}
	s.ApplySaved(0)
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
}

func TestAccFirstCreate_WarnsOnce(t *testing.T) {
	t.Parallel()
	withHosts := harness.NewFleet(t)
	configs := []string{omitStateDir(harness.NewFleet(t).Config("", ""))}
	for range 2 { // the first host mints, and the second host adopts
		dir := t.TempDir()
		if os.Geteuid() == 0 { // a state directory of root has its own warning
			prepare(t, os.Chown(dir, 65534, 65534))
		}
		configs = append(configs, withHosts.Config(dir, ""))
	}
	for _, config := range configs {
		s := harness.NewSession(t, config)
		output := s.Plan(harness.Changes) + s.ApplySaved(0)
		if summaries := slices.Compact(regexp.MustCompile("Warning: .*").FindAllString(output, -1)); len(summaries) != 1 {
			t.Errorf("%q, want one warning for%s", summaries, config)
		}
	}
}

// With -replace, the first plan does not know of the replacement, and Terraform drops the warnings
// of the second plan. Only a tainted resource or a changed argument therefore warns before apply.
func TestAccReplacement_WarnsThatTheAuthorityStays(t *testing.T) {
	t.Parallel()
	const stays = "Replacing the resource does not change the authority"
	for _, order := range []string{"create_before_destroy = false", "create_before_destroy = true"} {
		t.Run(order, func(t *testing.T) {
			f := harness.NewFleet(t)
			dir := f.Host()
			config := func(dir string, leak int) string {
				return f.Config(dir, "lifecycle {\nreplace_triggered_by = [terraform_data.leak]\n"+order+"\n}") +
					fmt.Sprintf("\nresource \"terraform_data\" \"leak\" { input = %d }", leak)
			}
			s := harness.NewSession(t, config(dir, 1))
			harness.WantsNot(t, s.Apply(0), stays)
			warning := []string{stays, "keeps authority " + f.Local(dir), "billetdev.authority.rotate"}
			harness.Wants(t, s.Apply(0, "-replace="+harness.Authority), warning...)
			s.Configure(config(dir, 2))
			harness.Wants(t, s.Apply(0), warning...)
			harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
			s.Configure(config(f.Host(), 2))
			harness.Wants(t, s.Plan(harness.Changes), append([]string{"Replacement changes state_dir"}, warning[1:]...)...)
			s.Configure(config(dir, 2))
			s.Run(0, "taint", harness.Authority)
			harness.Wants(t, s.Plan(harness.Changes), warning...)
		})
	}
}
