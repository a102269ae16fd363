package authority_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const (
	valueNeeded    = "aws.metadata_only forbids reading the authority"
	versionChanged = "Secret version changed since the authority was last read"
	noVersion      = "No secret version is recorded in state"
)

// roles runs one configuration under a role that may read the value and a role that may not.
type roles struct {
	*harness.Session
	cloud *harness.Cloud
}

func newRoles(t *testing.T, c *harness.Cloud, config string) roles {
	t.Helper()
	return roles{harness.NewSession(t, config), c}
}

func (r roles) usePlanRole() {
	r.SetEnv("BILLET_AWS_METADATA_ONLY=true")
	r.cloud.Proxy.Inject(moto.Deny("GetSecretValue"))
	r.cloud.Proxy.Forget()
}

func (r roles) useApplyRole() {
	r.T.Helper()
	if count := r.cloud.Proxy.Count("GetSecretValue"); count > 0 {
		r.T.Errorf("the plan role asked for the value %d times", count)
	}
	r.cloud.Proxy.Heal()
	r.SetEnv()
}

func storeOnlyIn(c *harness.Cloud, p harness.Place, arguments string) string {
	return omitStateDir(c.In(p, "", arguments))
}

// adoptedSecret applies a store-only resource to a secret that the host in dir has filled.
func adoptedSecret(t *testing.T) (r roles, c *harness.Cloud, dir string) {
	t.Helper()
	c = harness.NewCloud(t)
	dir, _ = c.Publisher()
	c.Empty()
	c.Put(c.DocumentOf(dir), "AWSCURRENT")
	r = newRoles(t, c, storeOnlyIn(c, c.Secret(), ""))
	r.Apply(0)
	return r, c, dir
}

func deleteSecret(t *testing.T, c *harness.Cloud, input secretsmanager.DeleteSecretInput) {
	t.Helper()
	input.SecretId = &c.Name
	if _, err := c.Secrets.DeleteSecret(context.Background(), &input); err != nil {
		t.Fatal(err)
	}
}

func TestAccMetadataOnly_DetectsRotationAndDeletion(t *testing.T) {
	t.Parallel()
	r, c, dir := adoptedSecret(t)
	first := c.At("AWSCURRENT")
	r.usePlanRole()
	harness.WantsNot(t, r.Plan(harness.Empty), "Warning")
	c.Asked("DescribeSecret")

	c.Rotate(dir)
	second := c.Put(c.DocumentOf(dir), "AWSCURRENT")
	harness.Wants(t, r.Plan(harness.Refused), versionChanged, first, second, "role that may read")
	r.useApplyRole()
	r.Apply(0, "-refresh-only") // sees the rotation, and does not accept it
	r.usePlanRole()
	harness.Wants(t, r.Plan(harness.Refused), versionChanged, first, second)
	r.useApplyRole()
	harness.Wants(t, r.Apply(0), "Published authority was rotated")
	r.usePlanRole()
	r.Plan(harness.Empty, "-refresh-only")
	r.Plan(harness.Empty)

	deleteSecret(t, c, secretsmanager.DeleteSecretInput{})
	harness.Wants(t, r.Plan(harness.Refused), "Error: The secret is scheduled for deletion")
	deleteSecret(t, c, secretsmanager.DeleteSecretInput{ForceDeleteWithoutRecovery: new(true)})
	harness.Wants(t, r.Plan(harness.Refused), publishedMissing)

	// A writer chooses the version ID, so a recreated secret can repeat it.
	if _, err := c.Secrets.CreateSecret(context.Background(), &secretsmanager.CreateSecretInput{
		Name: &c.Name, SecretString: new("other"), ClientRequestToken: &second}); err != nil {
		t.Fatal(err)
	}
	harness.Wants(t, r.Plan(harness.Refused), versionChanged, "recreated secret")
	r.useApplyRole()
	r.LeaksNothing(harness.KeyOf(t, dir)...)
}

func TestAccMetadataOnly_RecordsOnlyVersionsOfAcceptedAuthority(t *testing.T) {
	t.Parallel()
	r, c, dir := adoptedSecret(t)
	c.Rotate(dir)
	c.Put(c.DocumentOf(dir), "AWSCURRENT")
	r.Apply(0)
	republished := c.Put(c.DocumentOf(dir), "AWSCURRENT")
	r.Apply(0)
	other := c.Host()
	c.Mint(other, wirecerttest.Options{})
	c.Retire(dir)
	var version string
	for _, document := range []string{c.DocumentOf(other), c.DocumentOf(dir)} {
		version = c.Put(document, "AWSCURRENT")
		r.Apply(0, "-refresh-only")
		r.usePlanRole()
		harness.Wants(t, r.Plan(harness.Refused), versionChanged, republished, version)
		r.useApplyRole()
	}
	c.Move("AWSCURRENT", version, republished) // last, because moto mislabels a put after a move
	r.usePlanRole()
	r.Plan(harness.Empty)
}

func TestAccMetadataOnly_SaysHowToRecordVersion(t *testing.T) {
	t.Parallel()
	r, c, _ := adoptedSecret(t)
	r.Write("terraform.tfstate", withoutPrivate(t, r.State(), "accepted_version", "settings"))
	r.usePlanRole()
	harness.Wants(t, r.Plan(harness.Refused), noVersion, "terraform apply -refresh-only")
	r.useApplyRole()
	accepted := c.PublishedDocument(c.Secret())
	other, _ := c.Publisher()
	c.Put(c.DocumentOf(other), "AWSCURRENT")
	r.Apply(0, "-refresh-only") // records no version of an authority that was not accepted
	r.usePlanRole()
	harness.Wants(t, r.Plan(harness.Refused), noVersion)
	r.useApplyRole()
	c.Put(accepted, "AWSCURRENT")
	r.Apply(0, "-refresh-only")
	r.usePlanRole()
	r.Plan(harness.Empty)

	r.Write("terraform.tfstate", "")
	r.Write("import.tf", fmt.Sprintf("import {\n to = %s\n id = %q\n}", harness.Authority,
		"deployment="+wirecerttest.Deployment+",secrets_manager="+c.Name))
	harness.Wants(t, r.Plan(harness.Refused), valueNeeded)
	r.useApplyRole()
	r.Apply(0)
	r.usePlanRole()
	r.Plan(harness.Empty)
}

// withoutPrivate removes private-state entries from a state with one instance, to imitate an
// earlier release.
func withoutPrivate(t *testing.T, text string, keys ...string) string {
	t.Helper()
	var state struct {
		Resources []struct{ Instances []struct{ Private []byte } }
	}
	var entries map[string]json.RawMessage
	if err := json.Unmarshal([]byte(text), &state); err != nil {
		t.Fatal(err)
	}
	private := state.Resources[0].Instances[0].Private
	if err := json.Unmarshal(private, &entries); err != nil {
		t.Fatal(err)
	}
	for _, key := range keys {
		delete(entries, key)
	}
	edited, err := json.Marshal(entries)
	if err != nil {
		t.Fatal(err)
	}
	encode := base64.StdEncoding.EncodeToString
	return strings.Replace(text, encode(private), encode(edited), 1)
}

func TestAccMetadataOnly_PlansUpdatesAndDestroyForApplyRole(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	r := newRoles(t, c, storeOnlyIn(c, c.Secret(), ""))
	r.Apply(0) // mints
	const deletes = `deletion_policy = "delete_published"`
	r.usePlanRole()
	r.Configure(storeOnlyIn(c, c.Secret(`description = "planned"`), ""))
	r.Plan(harness.Changes)
	r.useApplyRole()
	r.ApplySaved(0)
	wantSettings(t, c, "", "planned", "map[]")

	r.usePlanRole()
	r.Configure(storeOnlyIn(c, c.Secret(`description = "applied"`), deletes))
	r.Apply(0)
	wantSettings(t, c, "", "applied", "map[]")
	r.Plan(harness.Changes, "-destroy")
	harness.Wants(t, r.Apply(1, "-destroy"), valueNeeded, c.Name)
	r.useApplyRole()
	r.Apply(0, "-destroy")
	if c.Described().DeletedDate == nil {
		t.Error("the secret was not deleted")
	}
}

func TestAccMetadataOnly_SavedPlanStopsAfterRotation(t *testing.T) {
	t.Parallel()
	r, c, dir := adoptedSecret(t)
	r.usePlanRole()
	r.Configure(storeOnlyIn(c, c.Secret(`description = "planned"`), ""))
	r.Plan(harness.Changes)
	c.Rotate(dir)
	c.Put(c.DocumentOf(dir), "AWSCURRENT")
	harness.Wants(t, r.ApplySaved(1), versionChanged)
	r.useApplyRole()
	r.Plan(harness.Changes, "-refresh=false")
	harness.Wants(t, r.ApplySaved(1), "The authority changed since the plan")
	wantSettings(t, c, "", "", "map[]")
	r.usePlanRole()
	r.Apply(0, "-destroy", "-refresh=false")
	c.Asked()
}

func TestAccMetadataOnly_RefusesOperationsThatNeedValue(t *testing.T) {
	t.Parallel()
	r, c, dir := adoptedSecret(t)
	reader := func(block string) string {
		return storeOnlyIn(c, c.Secret(), "") + fmt.Sprintf(`
%s "billet_wire_authority" "reader" {
  deployment = %q
  source     = "published"
  store      = %s
}`, block, wirecerttest.Deployment, c.Secret().Object)
	}
	refuses := func(config string, arguments ...string) {
		t.Helper()
		r.Configure(config)
		said := r.Plan(harness.Refused, arguments...)
		harness.Wants(t, said, "Error: "+valueNeeded)
		if strings.Count(said, "Error:") != 1 {
			t.Errorf("not one error:\n%s", said)
		}
	}
	r.usePlanRole()
	refuses(storeOnlyIn(c, c.Secret(), ""), "-replace="+harness.Authority)
	refuses(storeOnlyIn(c, c.Parameter(), ""))
	refuses(reader("data"))
	refuses(reader("ephemeral"))
	refuses(c.In(c.Secret(), dir, ""))
	r.useApplyRole()
	r.Apply(0)
	r.usePlanRole()
	refuses(c.In(c.Secret(), dir, ""))
	c.Asked()
}

func TestAccMetadataOnly_ArgumentOverridesEnvironmentVariable(t *testing.T) {
	t.Parallel()
	r, c, _ := adoptedSecret(t)
	with := func(value string) {
		r.Configure(c.Provider("skip_credentials_validation = true\nmetadata_only = "+value) +
			omitStateDir(c.Authority(c.Secret(), "", "")))
		c.Proxy.Forget()
	}
	r.SetEnv("BILLET_AWS_METADATA_ONLY=yes")
	harness.Wants(t, r.Plan(harness.Refused), "BILLET_AWS_METADATA_ONLY", "true or false")
	with("true")
	r.Plan(harness.Empty)
	c.Asked("DescribeSecret")
	r.SetEnv("BILLET_AWS_METADATA_ONLY=1\n")
	with("null")
	r.Plan(harness.Empty)
	c.Asked("DescribeSecret")
	with("false")
	r.Plan(harness.Empty)
	c.Asked("GetSecretValue")
	with(`timestamp() != ""`)
	harness.Wants(t, r.Plan(harness.Changes), "aws.metadata_only")
	c.Asked()
	r.ApplySaved(0)
	c.Asked("DescribeSecret")
}

func TestAccMetadataOnly_DeniedReadNamesTheVariableBeforeAnyGrant(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, storeOnlyIn(c, c.Secret(), ""))
	s.Apply(0)
	const variable = "BILLET_AWS_METADATA_ONLY=true"
	c.Proxy.Inject(moto.Deny("GetSecretValue"))
	refusal := s.Plan(harness.Refused)
	harness.Wants(t, refusal, "If this run must not read the private keys, grant nothing", variable,
		"a run that is meant to read the private keys, grant the missing permission")
	harness.WantsNot(t, refusal, "Grant the missing permission")
	// The variable cannot help a create.
	harness.WantsNot(t, harness.NewSession(t, storeOnlyIn(c, c.Secret(), "")).Plan(harness.Refused), variable)
	s.SetEnv(variable)
	s.Plan(harness.Empty)
	s.SetEnv()
	c.Proxy.Heal() // the grant
	s.Plan(harness.Empty)

	c.Proxy.Inject(moto.DenyExplicitly("GetSecretValue", "an identity-based policy"))
	harness.Wants(t, s.Plan(harness.Refused), variable)
	s.SetEnv(variable)
	s.Plan(harness.Empty)
}
