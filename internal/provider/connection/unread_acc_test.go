package connection_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/tfversion"
	"k8s.io/client-go/rest"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const (
	checkUnread      = "The gossip Secret could not be read."
	checkNotAccepted = "The accepted gossip key was not found as the primary key."
)

// guideCheck returns the CI guide's check block for refresh-only plans.
func guideCheck(t *testing.T) string {
	t.Helper()
	return strings.ReplaceAll(harness.GuideCheck(t, "gossip_key"), "billet_memberlist_secret.antrea",
		harness.SecretAddress)
}

// wantDrift makes a refresh-only plan, and expects drift wherever a platform may look for drift.
func wantDrift(s *harness.Session) string {
	s.T.Helper()
	output := s.Plan(harness.Changes, "-refresh-only")
	harness.WantsNot(s.T, output, "No changes")
	var plan struct {
		Drift []struct{ Address string } `json:"resource_drift"`
	}
	if err := json.Unmarshal([]byte(s.Shown()), &plan); err != nil {
		s.T.Fatal(err)
	}
	if len(plan.Drift) != 1 || plan.Drift[0].Address != harness.SecretAddress {
		s.T.Errorf("resource_drift is %v, want the Secret", plan.Drift)
	}
	return output
}

// wantLiveValues checks the state. If shown is true, all live attributes must be set. Otherwise
// they must all be null, and the state must record the failed refresh.
func wantLiveValues(s *harness.Session, shown bool) {
	s.T.Helper()
	state := s.Attributes(harness.SecretAddress)
	for name, want := range map[string]bool{
		"uid": shown, "live_key_fingerprints": shown, "primary_key_bits": shown,
		"refresh_failed_at": !shown, "primary_key_fingerprint": true,
	} {
		if (state[name] != nil) != want {
			s.T.Errorf("%s is %v, want a value: %t", name, state[name], want)
		}
	}
}

func (c storedConnection) repair() { c.rewrite(func(*rest.Config) {}) }

func (c storedConnection) removeKubeconfig() {
	if err := os.Remove(c.path); err != nil {
		c.T.Fatal(err)
	}
}

func TestAccUnreadSecret_ReportsDriftInEveryRefreshOnlyPlan(t *testing.T) {
	t.Parallel()
	for name, breakIt := range map[string]func(storedConnection){
		"expired token":      storedConnection.expireToken,
		"missing kubeconfig": storedConnection.removeKubeconfig,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newStoredConnection(t, "")
			c.Configure(c.resource("", c.path, "") + guideCheck(t))
			breakIt(c)
			c.Remove()
			for range 2 {
				harness.Wants(t, wantDrift(c.Session), checkUnread, checkNotAccepted)
				c.Apply(0, "-refresh-only")
				wantLiveValues(c.Session, false)
			}
			c.repair()
			harness.Wants(t, c.Apply(harness.Refused), "Memberlist Secret is missing")
			harness.Wants(t, c.Apply(harness.Refused, "-refresh=false"), "Memberlist Secret is missing")
		})
	}
}

func TestAccUnreadSecret_ReportsDriftWhileProviderConfigurationIsUnknown(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	path := `"` + e.Context("test") + `"`
	config := func(path string) string {
		return `provider "billet" {
  kubernetes = { config_context = "test", config_path = ` + path + ` }
}
` + e.TestResource("")
	}
	s := harness.NewSession(t, config(path))
	s.Apply(0)
	s.Configure(config(harness.Unknown) + harness.UnknownUntilApply(path))
	wantDrift(s)
	s.ApplySaved(0)
	wantLiveValues(s, false)
	wantDrift(s)
	s.Apply(0)
	wantLiveValues(s, true)
	s.Plan(harness.Empty)
}

func TestAccUnreadSecret_LastKeySeenStaysProtected(t *testing.T) {
	t.Parallel()
	c := newStoredConnection(t, "")
	accepted := c.Attributes(harness.SecretAddress)["primary_key_fingerprint"].(string)
	c.Put(harness.KeyLine("b"))
	c.Apply(0, "-refresh-only")
	c.expireToken()
	c.Remove()
	c.Apply(0, "-refresh-only")
	c.Apply(0, "-refresh-only")
	c.repair()
	for _, path := range []string{c.path, c.Context("test")} {
		c.Configure(c.resource(`allow_replacing_key = "`+accepted+`"`, path, ""))
		harness.Wants(t, c.Apply(harness.Refused), `allow_replacing_key = "`+harness.Fingerprint("b"))
		c.expireToken()
	}
	if left := c.Secrets(); left != "" {
		t.Errorf("a Secret was created: %s", left)
	}
}

func TestAccUnreadSecret_RecoversAndKeepsItsOrigin(t *testing.T) {
	t.Parallel()
	const policy = `deletion_policy = "delete"`
	c := newStoredConnection(t, policy)
	before := c.Secret()
	fail := func() {
		c.expireToken()
		c.Apply(0, "-refresh-only")
		c.repair()
	}
	fail()
	c.Plan(harness.Empty)
	c.ApplySaved(0)
	wantLiveValues(c.Session, true)
	fail()
	harness.Wants(t, c.Plan(harness.Refused, "-destroy", "-refresh=false"),
		"Cannot delete the Secret with the connection in state")
	c.Apply(0, "-refresh=false")
	wantLiveValues(c.Session, true)
	c.Unchanged(before)

	c.removeKubeconfig()
	c.Apply(0, "-refresh-only")
	c.repair()
	c.Configure("")
	c.Apply(0)
	if left := c.Secrets(); left != "" {
		t.Errorf("the created Secret was not deleted: %s", left)
	}
}

// These are the exit statuses in the connections guide.
func TestAccUnreadSecret_ExitStatuses(t *testing.T) {
	t.Parallel()
	c := newStoredConnection(t, "")
	c.expireToken()
	harness.Wants(t, c.Run(harness.Refused, "refresh"), "Kubernetes API request failed")
	harness.Wants(t, c.Run(0, "plan", "-refresh-only"), refreshFailed)
	harness.Wants(t, c.Apply(0, "-refresh-only"), refreshFailed)
	c.Configure("removed {\nfrom = " + harness.SecretAddress + "\nlifecycle { destroy = false }\n}")
	c.Apply(0)
	harness.WantsNot(t, c.State(), harness.SecretResource)
}

// Terraform 1.10 to 1.14 exit with status 2 here, although the plan says "No changes". They compare
// the two states with reflect.DeepEqual, which can report a difference between equal states.
func TestAccHealthySecret_RefreshOnlyPlanExitsWithZero(t *testing.T) {
	t.Parallel()
	c := newStoredConnection(t, "")
	c.SkipBelow(tfversion.Version1_15_0, "the exit status of a refresh-only plan")
	c.Plan(harness.Empty, "-refresh-only")
	c.expireToken()
	c.Apply(0, "-refresh-only")
	c.repair()
	c.Apply(0, "-refresh-only")
	c.Plan(harness.Empty, "-refresh-only")
}

func TestAccGuideCheck_PassesOnlyForTheAcceptedKey(t *testing.T) {
	t.Parallel()
	c := newStoredConnection(t, "")
	c.Configure(c.resource("", c.path, "") + guideCheck(t))
	healthy := c.Run(0, "plan", "-refresh-only")
	harness.Wants(t, healthy, "No changes")
	harness.WantsNot(t, healthy, "Warning")
	for _, change := range []func(){func() { c.Put(harness.KeyLine("b")) }, c.Remove} {
		change()
		c.Apply(0, "-refresh-only")
		output := c.Run(0, "plan", "-refresh-only")
		harness.Wants(t, output, "No changes", checkNotAccepted)
		harness.WantsNot(t, output, checkUnread)
	}
}
