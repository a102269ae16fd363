package modules_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/tfversion"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// caller is a root module with one call of the authority module.
type caller struct {
	*harness.Session

	cloud *harness.Cloud
	// host is a controller that holds the authority whose fingerprint is first.
	host, first string
}

func newCaller(t *testing.T) caller {
	t.Helper()
	cloud := harness.NewCloud(t)
	c := caller{Session: harness.NewSession(t, "", motoEnvironment(cloud)...), cloud: cloud, host: cloud.Host()}
	c.first = cloud.Mint(c.host, wirecerttest.Options{})
	c.call()
	c.Run(0, "init")
	return c
}

func (c caller) call(inputs ...string) {
	c.Configure(fmt.Sprintf(`
module "billet_authority" {
  source     = %q
  deployment = %q
  %s
}
output "ansible_vars" { value = module.billet_authority.ansible_vars }
`, inCheckout("authority"), wirecerttest.Deployment, strings.Join(inputs, "\n")))
}

func (c caller) file() string { return fmt.Sprintf("store = { file = { path = %q } }", c.cloud.Store) }

func (c caller) secret(settings string) string {
	return fmt.Sprintf("store = { secrets_manager = { secret_id = %q, region = %q, %s } }",
		c.cloud.Name, harness.TestRegion, settings)
}

func (c caller) wantAccepted(fingerprint string) {
	c.T.Helper()
	if got := output[map[string]string](c.Session, "ansible_vars")["authority_fingerprint"]; got != fingerprint {
		c.T.Fatalf("Terraform accepts %s, want %s", got, fingerprint)
	}
}

func TestAccPin_RefusesEmptyStoreAndDifferentAuthorityWithoutState(t *testing.T) {
	t.Parallel()
	c := newCaller(t)
	secret := c.secret(`description = "ours"`)
	for _, guard := range []string{pin(c.first), "mint_if_absent = false"} {
		c.call(secret, guard)
		harness.Wants(t, c.Apply(harness.Refused), "There is no authority to adopt")
	}
	c.cloud.WroteNothing(c.cloud.Secret())

	c.cloud.PublishTo(c.cloud.Secret(), c.host)
	wrong := harness.Fingerprint("a")
	c.call(secret, fmt.Sprintf("fingerprint = sensitive(%q)", wrong))
	_, refusal, _ := strings.Cut(c.Plan(harness.Refused), pinRefusal)
	harness.Wants(t, refusal, wirecerttest.Deployment, wrong, c.first)
	harness.WantsNot(t, refusal, "BEGIN CERTIFICATE")

	// A setting that is unknown until apply must not put off the check.
	c.Write("key.tf", `resource "terraform_data" "key" { input = "alias/own" }`)
	c.call(c.secret("kms_key_id = terraform_data.key.output"), pin(wrong))
	harness.Wants(t, c.Plan(harness.Refused), pinRefusal)

	c.call(secret, pin(" "+c.first+"\n"))
	c.Apply(0)
	c.wantAccepted(c.first)
	c.Plan(harness.Empty)
}

func TestAccPin_PassesOverlapAndYieldsToNoConsent(t *testing.T) {
	t.Parallel()
	c := newCaller(t)
	old, rotated := c.cloud.Rotate(c.host)
	c.cloud.Publish(c.host)
	c.call(c.file(), pin(old))
	c.Apply(0)
	c.wantAccepted(rotated)

	// A failed refresh clears the live attributes, which says nothing about the pin.
	must(t, os.WriteFile(c.cloud.Store, []byte("garbled"), 0o600))
	harness.WantsNot(t, c.Plan(harness.Changes, "-refresh-only"), pinRefusal)
	must(t, os.Remove(c.cloud.Store))

	c.cloud.Retire(c.host)
	c.cloud.Publish(c.host)
	harness.Wants(t, c.Plan(harness.Refused), pinRefusal)
	c.call(c.file(), pin(rotated))
	c.Apply(0)

	foreign := c.cloud.Host()
	c.cloud.Mint(foreign, wirecerttest.Options{})
	c.cloud.Publish(foreign)
	c.cloud.PublishTo(c.cloud.Secret(), foreign)
	for _, store := range []string{c.file(), c.secret("")} {
		c.call(store, pin(rotated), fmt.Sprintf("allow_replacing_local = %q", rotated))
		harness.Wants(t, c.Plan(harness.Refused), pinRefusal)
	}
}

func TestAccPin_IsCheckedAtApplyIfStoreIsUnknown(t *testing.T) {
	t.Parallel()
	c := newCaller(t)
	c.cloud.Publish(c.host)
	defer harness.Untouched(t, c.cloud.Store)()
	c.Write("others.tf", fmt.Sprintf(`resource "terraform_data" "path" { input = %q }
resource "terraform_data" "access" { input = module.billet_authority.location }`, c.cloud.Store))
	c.call("store = { file = { path = terraform_data.path.output } }", pin(harness.Fingerprint("a")))
	applied := c.Apply(harness.Refused)
	harness.Wants(t, applied, pinRefusal)
	harness.WantsNot(t, applied, "terraform_data.access: Creating")
	harness.Wants(t, c.Plan(harness.Refused), pinRefusal)
}

func TestAccPin_PassesUnderMockOfTheSameFingerprint(t *testing.T) {
	t.Parallel()
	c := newCaller(t)
	if acctest.UnderOpenTofu() {
		c.SkipBelow(tfversion.Version1_11_0, "cleaning up a mocked authority without a crash")
	}
	recipe := manual.Guide(t, "recipes").Section("Mock the provider under OpenTofu")
	mock, _, _ := strings.Cut(recipe.CodeWith("mock_provider"), "run ")
	c.call(`region = "eu-west-1"`, pin(c.first))
	c.Write("main.tftest.hcl", mock+`run "pinned" {}`)
	harness.Wants(t, c.Run(1, "test"), pinRefusal, c.first)
	c.Write("main.tftest.hcl", strings.ReplaceAll(mock, recipe.Find(`SHA256:[^"]+`), c.first)+`run "pinned" {}`)
	harness.Wants(t, c.Run(0, "test"), "1 passed")
	c.cloud.Asked()
}

func TestAccPin_ShowsItsErrorAndNoWarningWithSensitiveInputs(t *testing.T) {
	t.Parallel()
	c := newCaller(t)
	c.cloud.PublishTo(c.cloud.Secret(), c.host)
	const withheld, key = "refers to sensitive values", "alias/aws/secretsmanager"
	call := func(store, fingerprint string) {
		c.call(store, pin(fingerprint))
		edit(c.Session, "main.tf", `deployment = "\w+"`, fmt.Sprintf("deployment = sensitive(%q)", wirecerttest.Deployment))
		edit(c.Session, "main.tf", `^output .*`,
			"output \"ansible_vars\" {\nvalue = module.billet_authority.ansible_vars\nsensitive = true\n}")
	}
	call(`store = sensitive({ ssm_parameter = { prefix = "/billet" } })`, c.first)
	harness.Wants(t, c.Plan(harness.Refused), "Set region inside store.ssm_parameter")

	store := c.secret(fmt.Sprintf(`kms_key_id = sensitive(%q), tags = { team = sensitive("ci") }`, key))
	call(store, c.first)
	applied := c.Apply(0)
	harness.WantsNot(t, applied, withheld)
	harness.WantsNot(t, applied, key)
	harness.WantsNot(t, c.Plan(harness.Empty), "Warning")
	c.wantAccepted(c.first)

	wrong := harness.Fingerprint("a")
	call(store, wrong)
	harness.Wants(t, c.Plan(harness.Refused), pinRefusal, "Pinned: "+wrong, "Found: "+c.first)
}

func TestAccAuthority_DestroyFollowsDeletionPolicyUnderPin(t *testing.T) {
	t.Parallel()
	c := newCaller(t)
	for _, policy := range []string{"delete_published", "retain"} {
		inputs := c.file() + "\ntimeouts = { delete = \"1m\" }\n" + fmt.Sprintf("deletion_policy = %q", policy)
		c.call(inputs)
		c.Apply(0)
		minted := output[map[string]string](c.Session, "ansible_vars")["authority_fingerprint"]
		c.call(inputs, pin(minted))
		c.Apply(0, "-destroy")
		if _, err := os.Stat(c.cloud.Store); (err == nil) != (policy == "retain") {
			t.Errorf("the store after a destroy under %s: %v", policy, err)
		}
	}
}

func TestAccAuthority_RefusesBadInputsBeforeAnyRequest(t *testing.T) {
	t.Parallel()
	c := newCaller(t)
	const region, invalid, precondition = `region = "us-east-2"` + "\n", "Invalid value for variable", "Resource precondition failed"
	for inputs, want := range map[string][]string{
		region + pin(""):          {invalid, "fingerprint"},
		region + pin(c.first+"="): {invalid, "fingerprint"},
		region + pin(strings.TrimPrefix(c.first, "SHA256:")): {invalid, "fingerprint"},
		region + pin(c.first) + "\nmint_if_absent = true":    {precondition, "var.mint_if_absent"},
		`region = "REGION"`: {invalid, "region"},
		"":                  {precondition, "local.region is null"},
		region + `store = { ssm_parameter = { prefix = "/billet" } }`: {precondition, "store.ssm_parameter"},
		region + c.secret(""):                               {precondition, harness.TestRegion, "us-east-2"},
		region + `store = { ssm = { prefix = "/billet" } }`: {invalid, "store"},
	} {
		c.call(inputs)
		harness.Wants(t, c.Plan(harness.Refused), want...)
	}
	c.cloud.Asked()
}

// A default or a placeholder would give two environments one authority.
func TestAccAuthority_RequiresDeploymentID(t *testing.T) {
	t.Parallel()
	c := newCaller(t)
	for input, want := range map[string]string{
		"":                  "Missing required argument",
		`deployment = "ID"`: "Invalid value for variable",
	} {
		c.Configure(fmt.Sprintf("module \"billet_authority\" {\nsource = %q\n%s\n%s\n}", inCheckout("authority"), c.file(), input))
		harness.Wants(t, c.Plan(harness.Refused), want, "deployment")
	}
}

func TestAccAuthority_MintsForEachInstanceFromGitURL(t *testing.T) {
	t.Parallel()
	s := harness.NewSession(t, "", motoEnvironment(harness.NewCloud(t))...)
	s.Configure(fromGit(t, "authority", gitRepository(t),
		`"ID"`, fmt.Sprintf("md5(\"%s${each.key}\")\nfor_each = toset([\"a\", \"b\"])", s.Path("")), `"FINGERPRINT"`, "null") +
		`output "fingerprints" { value = toset(values(module.billet_authority)[*].fingerprint) }`)
	s.Run(0, "init")
	s.Apply(0)
	if got := output[[]string](s, "fingerprints"); len(got) != 2 {
		t.Errorf("the fingerprints are %v, want two", got)
	}
	s.Plan(harness.Empty)
}

// fromGit returns the call in a module's README, with the repository and the old, new replacements.
func fromGit(t *testing.T, module, repository string, replacements ...string) string {
	t.Helper()
	return strings.NewReplacer(append(replacements, "COMMIT", "main",
		"https://github.com/billetdev/terraform-provider-billet.git", repository)...).
		Replace(manual.Read(t, "modules/"+module+"/README.md").CodeWith("source  "))
}
