package authority_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// unknownArgument returns a resource and an argument that takes its value from that resource, so
// the argument is unknown in the plan. An empty value becomes null.
func unknownArgument(argument, value string) (resource, use string) {
	if value == "" {
		value = "null"
	}
	return fmt.Sprintf("resource \"terraform_data\" \"later\" {\n  input = { value = %s }\n}\n", value),
		argument + " = terraform_data.later.output.value"
}

// The plan names the unknown argument, and the apply decides.
func TestAccWireAuthority_UnknownConsentIsDecidedAtApply(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		argument string
		value    func(local, published string) string
		refusal  string // "" if apply goes through
	}{
		"a consent that is given": {"allow_replacing_published",
			func(_, published string) string { return fmt.Sprintf("%q", published) }, ""},
		"a consent to another one": {"allow_replacing_published",
			func(local, _ string) string { return fmt.Sprintf("%q", local) },
			"Refusing to choose between two authorities"},
		"a consent that is null": {"allow_replacing_published",
			func(_, _ string) string { return "" }, "Refusing to choose between two authorities"},
	} {
		t.Run(name, func(t *testing.T) {
			f := harness.NewFleet(t)
			dir, other := f.Host(), f.Host()
			local := f.Mint(dir, wirecerttest.Options{})
			published := f.Mint(other, wirecerttest.Options{})
			f.Publish(other)
			resource, use := unknownArgument(test.argument, test.value(local, published))
			s := harness.NewSession(t, resource+f.Config(dir, use))
			harness.Wants(t, s.Plan(harness.Changes), "Decision is deferred until apply", test.argument)
			if test.refusal != "" {
				untouched := harness.Untouched(t, dir, f.Store)
				harness.Wants(t, s.ApplySaved(harness.Refused), test.refusal)
				untouched()
				return
			}
			s.ApplySaved(0)
			s.Plan(harness.Empty)
		})
	}
}

func TestAccWireAuthority_UnknownMintIfAbsentIsDecidedAtApply(t *testing.T) {
	t.Parallel()
	for value, code := range map[string]int{"true": 0, "false": harness.Refused} {
		t.Run(value, func(t *testing.T) {
			f := harness.NewFleet(t)
			dir := f.Host()
			resource, use := unknownArgument("mint_if_absent", value)
			s := harness.NewSession(t, resource+f.Config(dir, use))
			harness.Wants(t, s.Plan(harness.Changes), "Decision is deferred until apply", "mint_if_absent",
				"may mint a new authority")
			output := s.ApplySaved(code)
			if code != 0 {
				harness.Wants(t, output, "There is no authority to adopt")
			}
			if minted := f.Local(dir) != ""; minted != (code == 0) {
				t.Errorf("minted: %v", minted)
			}
		})
	}
}

// If every value of the unknown argument leads to a refusal, the plan already refuses.
func TestAccWireAuthority_PlanFailsIfEveryValueOfUnknownArgumentIsRefused(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	f.Publisher()
	s := harness.NewSession(t, f.Config(dir, "mint_if_absent = "+harness.Unknown)+harness.UnknownUntilApply("true"))
	harness.Wants(t, s.Plan(harness.Refused), "Refusing to choose between two authorities")
}

// The refresh read only the old store, so the plan must read the new store.
func TestAccWireAuthority_PlanReadsNewStore(t *testing.T) {
	t.Parallel()
	s, _, dir := harness.Published(t, "")
	elsewhere := harness.NewFleet(t)
	_, theirs := elsewhere.Publisher()
	planFails(s, elsewhere.Config(dir, ""), "Refusing to choose between two authorities", theirs)
}

// A plan without a refresh uses the observation of the last apply, so it misses the deleted store
// file.
func TestAccWireAuthority_UnrefreshedPlanUsesObservationOfLastApply(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "publish_rotations = true")
	f.Rotate(dir)
	s.Apply(0) // publishes the rotation
	if err := os.Remove(f.Store); err != nil {
		t.Fatal(err)
	}
	s.Plan(harness.Empty, "-refresh=false")
	s.Plan(harness.Changes)
}

func TestAccWireAuthority_ImportFailsIfStoreIsUnreadable(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	if err := os.WriteFile(f.Store, []byte("none"), 0o600); err != nil {
		t.Fatal(err)
	}
	s := harness.NewSession(t, f.Config(dir, ""))
	harness.Wants(t, s.Run(harness.Refused, "import", harness.Authority, fmt.Sprintf(
		"deployment=%s,state_dir=%s,file=%s", wirecerttest.Deployment, dir, f.Store)),
		"The published authority cannot be read")
	if s.Attributes(harness.Authority) != nil {
		t.Error("it is in the state")
	}
}

// The unknown deployment may be the deployment in state. A new directory and a new store would then
// mint a second authority, so the plan refuses.
func TestAccWireAuthority_UnknownDeploymentCannotMintAtNewLocation(t *testing.T) {
	t.Parallel()
	const lifecycle = "lifecycle { create_before_destroy = true }"
	s, _, _ := harness.Published(t, lifecycle)
	other := harness.NewFleet(t)
	planFails(s, placeResource("one", wirecerttest.Deployment)+withPlace(other.Config(other.Host(), lifecycle), wirecerttest.Deployment),
		"Key in state would be regenerated")
}

// A store that is known only at apply may be the same store or a new store.
func TestAccWireAuthority_PublishesIfUnknownStoreIsNew(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, other := f.Host(), f.Store+".other"
	config := func(store string, replaced int) string {
		return fmt.Sprintf(`
resource "terraform_data" "store" {
  input            = %q
  triggers_replace = %d
}
`, store, replaced) + strings.Replace(f.Config(dir, ""), fmt.Sprintf("%q", f.Store),
			"terraform_data.store.output", 1)
	}
	s := harness.NewSession(t, config(f.Store, 1))
	s.Apply(0)
	s.Configure(config(f.Store, 2))
	harness.Wants(t, s.Plan(harness.Changes), "The store is unknown until apply")
	s.ApplySaved(0)
	s.Plan(harness.Empty)
	s.Configure(config(other, 3))
	s.Plan(harness.Changes)
	untouched := harness.Untouched(t, dir+"/ca", f.Store)
	s.ApplySaved(0)
	untouched()
	s.Plan(harness.Empty)
	if _, err := os.Stat(other); err != nil {
		t.Error(err)
	}
}

// Terraform plans independent resources in any order; depends_on forces each order in turn.
func TestAccWireAuthority_SecondHostPlansIdenticallyInEitherOrder(t *testing.T) {
	t.Parallel()
	s, f, oldDir := harness.Published(t, "")
	lateDir := f.Host()
	for _, order := range []struct{ old, late string }{
		{late: "depends_on = [billet_wire_authority.test]"},
		{old: "depends_on = [billet_wire_authority.late]"},
	} {
		both := func(argument string) string {
			late := withPlace(f.Config(lateDir, argument+"\n"+order.late), f.Store)
			return placeResource("one", f.Store) + f.Config(oldDir, order.old) +
				strings.Replace(late, `"test"`, `"late"`, 1)
		}
		planFails(s, both("mint_if_absent = true"), "Plan may create two authorities for one deployment", "mint_if_absent = false")
		s.Configure(both("mint_if_absent = false"))
		s.Plan(harness.Changes)
	}
}

func TestAccUnknownStore_OfAModuleWithDependsOnThreatensNoDeletion(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	root := func(revision int) string {
		return c.Provider("") + fmt.Sprintf(`
resource "terraform_data" "network" { input = %d }
module "authority" {
  source     = "./authority"
  depends_on = [terraform_data.network]
}`, revision)
	}
	s := harness.NewSession(t, "")
	prepare(t, os.Mkdir(s.Path("authority"), 0o700))
	s.Write("region.json", fmt.Sprintf(`{"version": 4, "outputs": {"region": {"value": %q, "type": "string"}}}`, harness.TestRegion))
	s.Write("authority/main.tf", fmt.Sprintf(`
terraform {
  required_providers { billet = { source = "billetdev/billet" } }
}
data "terraform_remote_state" "account" {
  backend = "local"
  config  = { path = "region.json" }
}
resource "billet_wire_authority" "test" {
  deployment = %q
  store = { secrets_manager = { secret_id = %q, region = data.terraform_remote_state.account.outputs.region } }
}`, wirecerttest.Deployment, c.Name))
	s.Configure(root(1))
	s.Run(0, "get")
	s.Apply(0)
	minted := c.PublishedFingerprint(c.Secret())

	s.Configure(root(2))
	plan := s.Plan(harness.Changes)
	harness.Wants(t, plan, "0 to destroy", "Warning: The store is unknown until apply", "no action is needed", onlyCopyWarning)
	harness.WantsNot(t, plan, "Warning: Plan may delete")
	s.ApplySaved(0)
	s.Plan(harness.Empty)
	if got := c.PublishedFingerprint(c.Secret()); got != minted {
		t.Errorf("the store holds %s, want %s", got, minted)
	}
}
