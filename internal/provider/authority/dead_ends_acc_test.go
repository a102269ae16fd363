//go:build linux

package authority_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccConsent_SaysThatIgnoreChangesHidesIt(t *testing.T) {
	t.Parallel()
	const ignoreAll = "\nlifecycle {\n ignore_changes = all\n}"
	for consent, given := range map[string]situation{
		"allow_replacing_local":     {serving: "NEW", store: "NEW"},
		"allow_replacing_published": {serving: "NEW+OLD", standby: "NEW+OLD", store: "OLD"},
		"publish_rotations":         {serving: "NEW+OLD", standby: "NEW+OLD", store: "OLD"},
	} {
		t.Run(consent, func(t *testing.T) {
			t.Parallel()
			s := newScene(t, given)
			configure := func(arguments string) {
				if given.standby == "" {
					s.Configure(omitStateDir(s.fleet.Config("", arguments)))
				} else {
					s.Configure(s.fleet.Config(s.standby, arguments))
				}
			}
			line := regexp.MustCompile(`(?m)^ +` + consent + ` = .*`).FindString(s.Plan(harness.Refused))
			configure(line + ignoreAll)
			harness.Wants(t, s.Plan(harness.Refused), "ignore_changes, including all, hides")
			configure(line)
			s.Apply(0)
			configure(ignoreAll)
			s.Plan(harness.Empty)
		})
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

func TestAccDeletionWarning_OffersAMovedBlock(t *testing.T) {
	t.Parallel()
	s, _, _ := harness.Published(t, `deletion_policy = "delete_published"`)
	harness.Wants(t, s.Plan(harness.Changes, "-destroy"), "will be deleted", "If this is a rename, add a moved block")
}

// A rename across provider processes can delete the store at any moment of the new resource's apply.
func TestAccAdoption_ThatFindsNothingSaysToRestoreFirst(t *testing.T) {
	t.Parallel()
	for moment, readsBefore := range map[string]int64{"before the second plan": 0, "before the create": 1} {
		t.Run(moment, func(t *testing.T) {
			t.Parallel()
			c := harness.NewCloud(t)
			controller := c.Host()
			fingerprint := c.Mint(controller, wirecerttest.Options{})
			c.PublishTo(c.Secret(), controller)
			s := harness.NewSession(t, storeOnlyIn(c, c.Secret(), ""))
			harness.Wants(t, s.Plan(harness.Changes), "will be adopted")
			var reads atomic.Int64
			c.Proxy.Inject(moto.Fault{Operation: "GetSecretValue", Act: func(x *moto.Exchange) moto.Response {
				if reads.Add(1) == readsBefore+1 {
					deleteSecret(t, c, secretsmanager.DeleteSecretInput{ForceDeleteWithoutRecovery: new(true)})
				}
				return x.Forward()
			}})
			harness.Wants(t, strings.ToLower(s.ApplySaved(1)), "restore th", "authority before applying")

			runPasted(t, c.Proxy.URL, paste.Command("terraform-provider-billet", "publish", "--state-dir", controller,
				"--deployment", wirecerttest.Deployment, "--store", "secrets_manager="+c.Name))
			s.Apply(0)
			s.Plan(harness.Empty)
			if got := s.Attributes(harness.Authority)["fingerprint"]; got != fingerprint {
				t.Errorf("accepted %v, want %s", got, fingerprint)
			}
		})
	}
}

func TestAccReplacement_OfAnotherWorkspacesStateHasOneWarning(t *testing.T) {
	t.Parallel()
	for policy, fate := range map[string]string{
		"retain": "is only removed from state", "delete_published": "deletes the published copy",
	} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			staging, document := mintStaging(t)
			production, other, argument := harness.NewFleet(t), harness.NewFleet(t), fmt.Sprintf("deletion_policy = %q", policy)
			prepare(t, os.WriteFile(other.Store, document, 0o600))
			s := harness.NewSession(t, omitStateDir(production.Config("", argument)))
			s.Apply(0)
			s.Configure(strings.Replace(omitStateDir(other.Config("", argument)), wirecerttest.Deployment, stagingID, 1))
			plan := s.Plan(harness.Changes)
			harness.Wants(t, plan, "Warning: Replacement changes deployment", wirecerttest.Deployment, production.Store,
				stagingID, other.Store, "right workspace", fmt.Sprint("Old authority: ", s.Attributes(harness.Authority)["fingerprint"]),
				"New authority: "+staging.Info().Fingerprint, fate)
			if count := strings.Count(plan, "Warning: "); count != 1 {
				t.Errorf("the plan has %d warnings:\n%s", count, plan)
			}
		})
	}
}

// A refusal that suspects an input prints no repair, so real damage must reach the repair through the guide.
func TestAccWithheldRepair_IsInTheGuide(t *testing.T) {
	t.Parallel()
	const pointer = `see "Resolve a refusal"`
	guide := manual.Guide(t, "ca-repair").Section("If every input is right")
	follow := func(t *testing.T, s scene, dir, step, kept, unused string) {
		runPasted(t, noAWS, `authority() { terraform-provider-billet "$@" `+paste.Command("--state-dir", dir,
			"--deployment", wirecerttest.Deployment, "--store", "file="+s.fleet.Store)+"; }\n"+
			strings.NewReplacer("KEPT", s.pairs[kept].Fingerprint, "UNUSED", s.pairs[unused].Fingerprint).
				Replace(guide.CodeWith(step)))
	}
	// moveStore names a new store that holds the given authority.
	moveStore := func(t *testing.T, s scene, content string) {
		s.fleet.Store += ".new"
		s.fleet.Publish(s.pairs.install(t, s.fleet.Host(), content))
		s.Configure(omitStateDir(s.fleet.Config("", neverMint)))
		harness.Wants(t, s.Plan(harness.Refused), pointer)
	}
	t.Run("the new store holds an unused authority", func(t *testing.T) {
		s := newGuardedScene(t, situation{serving: "OLD", store: "OLD"})
		moveStore(t, s, "OTHER")
		follow(t, s, s.serving, "authority publish", "OLD", "OTHER")
		s.wantSteady(t, "OLD")
	})
	t.Run("the state has an unused authority", func(t *testing.T) {
		s := newGuardedScene(t, situation{serving: "NEW", store: "OLD"})
		moveStore(t, s, "NEW")
		consent := strings.Replace(guide.CodeWith("allow_replacing_local"), "UNUSED", s.pairs["OLD"].Fingerprint, 1)
		s.Configure(omitStateDir(s.fleet.Config("", neverMint+"\n"+consent)))
		s.wantSteady(t, "NEW")
	})
	t.Run("the host holds an unused authority", func(t *testing.T) {
		s := newGuardedScene(t, situation{serving: "OLD", store: "OLD"})
		s.pairs.install(t, s.standby, "OTHER")
		s.Configure(s.fleet.Config(s.standby, neverMint))
		harness.Wants(t, s.Plan(harness.Refused), "the host is the odd one out", pointer)
		follow(t, s, s.standby, "authority adopt", "OLD", "OTHER")
		s.wantSteady(t, "OLD")
	})
}
