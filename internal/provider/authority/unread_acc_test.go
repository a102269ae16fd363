package authority_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccRefresh_ShowsNoValuesOfAnUnreadableSide(t *testing.T) {
	t.Parallel()
	const address = "billet_wire_authority.test"
	for unread, read := range map[string]string{
		"published_fingerprint": "local_fingerprint", "local_fingerprint": "published_fingerprint",
	} {
		t.Run(unread, func(t *testing.T) {
			t.Parallel()
			s, f, dir := harness.Published(t, `deletion_policy = "delete_published"`)
			accepted := s.Attributes(address)["fingerprint"]
			damaged := f.Store
			if unread == "local_fingerprint" {
				damaged = filepath.Join(dir, "ca", "ca.crt")
			}
			intact, err := os.ReadFile(damaged)
			if err != nil {
				t.Fatal(err)
			}
			write := func(content []byte) {
				if err := os.WriteFile(damaged, content, 0o600); err != nil {
					t.Fatal(err)
				}
			}
			write([]byte("damaged"))

			s.Apply(0, "-refresh-only")
			state := s.Attributes(address)
			if state[unread] != nil || state["refresh_failed_at"] == nil || state[read] != accepted || state["fingerprint"] != accepted {
				t.Errorf("after the failed refresh, the state is %v", state)
			}
			s.Plan(harness.Changes, "-refresh-only")
			harness.Wants(t, s.Shown(), `"resource_drift"`)
			harness.Wants(t, s.Plan(harness.Refused), "authority cannot be read")

			// Without a refresh, only the values kept in private state show that the store holds a
			// copy to delete.
			write(intact)
			harness.Wants(t, s.Plan(harness.Changes, "-destroy", "-refresh=false"), "The published authority will be deleted")
			s.Plan(harness.Empty)
			s.Apply(0)
			if state := s.Attributes(address); state[unread] != accepted || state["refresh_failed_at"] != nil {
				t.Errorf("after the repair, the state is %v", state)
			}
		})
	}
}

func TestAccGuideCheck_PassesOnlyForTheAcceptedAuthority(t *testing.T) {
	t.Parallel()
	const unread, notAccepted = "could not be read. Run an ordinary plan", "accepted authority was not found"
	f := harness.NewFleet(t)
	controller, _ := f.Publisher()
	s := harness.NewSession(t, omitStateDir(f.Config("", ""))+strings.ReplaceAll(
		harness.GuideCheck(t, "authority"), "billet_wire_authority.this", harness.Authority))
	s.Apply(0)
	harness.WantsNot(t, s.Run(0, "plan", "-refresh-only"), "Warning")
	for _, incident := range []struct {
		change func()
		want   string
	}{
		{func() { f.Rotate(controller); f.Publish(controller) }, notAccepted},
		{func() { f.Publisher() }, notAccepted},
		{func() { prepare(t, os.Remove(f.Store)) }, notAccepted},
		{func() { prepare(t, os.WriteFile(f.Store, []byte("damaged"), 0o600)) }, unread},
	} {
		incident.change()
		s.Apply(0, "-refresh-only")
		harness.Wants(t, s.Run(0, "plan", "-refresh-only"), "Check block assertion failed", incident.want)
	}
}

func TestAccGuideCheck_FailsForAReplacedOrEmptiedHost(t *testing.T) {
	t.Parallel()
	const notOnHost = "accepted authority was not found on this host"
	f := harness.NewFleet(t)
	host, _ := f.Publisher()
	s := harness.NewSession(t, f.Config(host, "")+strings.ReplaceAll(
		harness.GuideCheck(t, "authority"), "billet_wire_authority.this", harness.Authority))
	s.Apply(0)
	harness.WantsNot(t, s.Run(0, "plan", "-refresh-only"), "Warning")
	for _, incident := range []func(){
		func() { prepare(t, os.RemoveAll(host)); f.Mint(host, wirecerttest.Options{}) },
		func() { prepare(t, os.RemoveAll(host), os.Mkdir(host, 0o700)) },
	} {
		incident()
		s.Apply(0, "-refresh-only")
		harness.Wants(t, s.Run(0, "plan", "-refresh-only"), "Check block assertion failed", notOnHost)
	}
}
