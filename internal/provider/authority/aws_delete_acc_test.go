package authority_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// Destroy schedules the secret for deletion in 30 days, and leaves the host unchanged.
func TestAccWireAuthority_DeletesSecretWithRecoveryWindow(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p, dir := c.Secret(), c.Host()
	var requests harness.RequestLog
	c.Proxy.Inject(harness.RecordBodies(&requests, "DeleteSecret"))
	const policy = `deletion_policy = "delete_published"`
	s := harness.NewSession(t, c.In(p, dir, policy))
	s.Apply(0)
	printed := s.Plan(harness.Changes, "-destroy")
	harness.Wants(t, printed, "The published authority will be deleted", c.Local(dir), "keys stay in",
		filepath.Base(dir))
	local := harness.Tree(t, dir)
	s.ApplySaved(0)
	if len(requests.All()) != 1 || !strings.Contains(requests.All()[0], `"RecoveryWindowInDays":30`) ||
		strings.Contains(requests.All()[0], "Force") {
		t.Errorf("requests %q", requests.All())
	}
	if c.Described().DeletedDate == nil || harness.Tree(t, dir) != local {
		t.Error("the secret stays, or the host was touched")
	}
}

// Destroy keeps an authority that a different host published after the plan, and an adopted
// authority.
func TestAccWireAuthority_DestroyKeepsAuthorityPublishedByOtherHost(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		const policy = `deletion_policy = "delete_published"`
		dir, other := c.Host(), c.Host()
		s := harness.NewSession(t, c.In(p, dir, policy))
		s.Apply(0)
		s.Plan(harness.Changes, "-destroy")
		y := c.Mint(other, wirecerttest.Options{})
		c.PublishTo(p, other)
		harness.Wants(t, s.ApplySaved(harness.Refused), "Refusing to delete an authority that was not accepted",
			y, "Nothing was written.")
		if c.PublishedFingerprint(p) != y {
			t.Error("the other host's authority is gone")
		}
		adopting := harness.NewSession(t, c.In(p, c.Host(), policy))
		adopting.Apply(0)
		harness.Wants(t, adopting.Run(0, "destroy", "-auto-approve"), "The authority is not deleted", "does not apply", "adopted")
		if c.PublishedFingerprint(p) != y || c.Proxy.Count("DeleteSecret")+c.Proxy.Count("DeleteParameter") != 0 {
			t.Error("what was adopted was deleted")
		}
	})
}

// DeleteSecret succeeds, but its response is lost and the read-back fails.
func TestAccWireAuthority_SecondDestroyFinishesAfterLostResponse(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p, dir := c.Secret(), c.Host()
	s := harness.NewSession(t, c.Provider("max_retries = 0")+
		c.Authority(p, dir, `deletion_policy = "delete_published"`))
	s.Apply(0)
	var reached atomic.Bool
	lost, unread := moto.LoseResponse("DeleteSecret", 0), moto.Unavailable("DescribeSecret", 0)
	lost.When = func(*moto.Exchange) bool { reached.Store(true); return true }
	unread.When = func(*moto.Exchange) bool { return reached.Load() }
	c.Proxy.Inject(lost, unread)
	out := s.Run(harness.Refused, "destroy", "-auto-approve")
	harness.Wants(t, out, "It is not known whether", "Run the destroy again")
	c.Proxy.Heal()
	if c.Described().DeletedDate == nil {
		t.Fatal("the secret was not scheduled")
	}
	s.Run(0, "destroy", "-auto-approve")
	if s.Attributes(harness.Authority) != nil {
		t.Error("the state stays")
	}
}

// Terraform was killed before it could save that the secret was scheduled for deletion.
func TestAccWireAuthority_SecondDestroyFinishesKilledDestroy(t *testing.T) {
	t.Parallel()
	s, _, _ := harness.PublishedSecret(t, `deletion_policy = "delete_published"`)
	before := s.State()
	s.Run(0, "destroy", "-auto-approve")
	s.Write("terraform.tfstate", before)
	harness.Wants(t, s.Run(0, "destroy", "-auto-approve"), "1 destroyed")
	if s.Attributes(harness.Authority) != nil {
		t.Error("the state stays")
	}
}

func TestAccWireAuthority_DeletionScheduledByOthersStopsDestroy(t *testing.T) {
	t.Parallel()
	s, c, _ := harness.PublishedSecret(t, `deletion_policy = "delete_published"`)
	_, err := c.Secrets.DeleteSecret(t.Context(), &secretsmanager.DeleteSecretInput{SecretId: &c.Name})
	if err != nil {
		t.Fatal(err)
	}
	harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve"), "Error: The secret is scheduled for deletion",
		"restore-secret")
}

// The error names the cause and the remedy, and the secret still exists.
func TestAccWireAuthority_RefusedDeletionNamesCauseAndRemedy(t *testing.T) {
	t.Parallel()
	for summary, test := range map[string]struct {
		faults []moto.Fault
		says   []string
	}{
		"Refusing to delete a replica": {moto.Replica("us-east-1"), []string{"us-east-1", "terraform state rm"}},
		"The published authority was not deleted": {[]moto.Fault{moto.Deny("DeleteSecret")},
			[]string{"secretsmanager:DeleteSecret", "denied access"}},
	} {
		t.Run(summary, func(t *testing.T) {
			s, c, _ := harness.PublishedSecret(t, `deletion_policy = "delete_published"`)
			c.Proxy.Inject(test.faults...)
			harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve"), append([]string{summary}, test.says...)...)
			c.Proxy.Heal()
			if c.PublishedDocument(c.Secret()) == "" {
				t.Error("the secret is gone")
			}
		})
	}
}

// A secret's name stays reserved during the recovery window, so the remedy is to restore an earlier
// version instead of recreating the secret.
func TestAccWireAuthority_CorruptSecretSuggestsEarlierVersion(t *testing.T) {
	t.Parallel()
	s, c, dir := harness.PublishedSecret(t, "")
	c.Put(c.DocumentOf(dir)[:200], "AWSCURRENT")
	harness.Wants(t, s.Plan(harness.Refused), "The published authority cannot be read", "#restore-a-damaged-store")
}

// A name equals its ARN, an explicit region equals the inherited region, and empty tags equal no
// tags.
func TestAccWireAuthority_EquivalentSecretSpellingsAreOneStore(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p, dir, other := c.Secret(), c.Host(), c.Host()
	c.Mint(dir, wirecerttest.Options{})
	c.PublishTo(p, dir)
	arn := *c.Described().ARN
	spelled := func(id, more string) string {
		q := p
		q.Object = fmt.Sprintf("{ secrets_manager = { secret_id = %q, %s } }", id, more)
		return c.In(q, dir, "timeouts = {}")
	}
	region := fmt.Sprintf("region = %q, tags = {}", harness.TestRegion)
	for _, config := range []string{spelled(c.Name, ""), spelled(c.Name, region), spelled(arn, "")} {
		imported(t, config, fmt.Sprintf("deployment=%s,state_dir=%s,secrets_manager=%s", wirecerttest.Deployment, dir, c.Name))
	}
	d := harness.NewCloud(t)
	q := d.Secret()
	s := harness.NewSession(t, d.In(q, dir, `deletion_policy = "delete_published"`))
	s.Apply(0)
	q.Object = fmt.Sprintf("{ secrets_manager = { secret_id = %q } }", *d.Described().ARN)
	s.Configure(d.In(q, other, `deletion_policy = "delete_published"`))
	harness.Wants(t, s.Plan(harness.Refused), "Plan deletes an object that is still in use")
}

// The standby's destroy does not need the store, but Terraform first runs an ordinary plan, which
// reads the store.
func TestAccWireAuthority_StandbyIsDestroyedAfterStoreDeletion(t *testing.T) {
	t.Parallel()
	s, c, _ := harness.PublishedSecret(t, `deletion_policy = "delete_published"`)
	standby := harness.NewSession(t, c.In(c.Secret(), c.Host(), ""))
	standby.Apply(0)
	s.Run(0, "destroy", "-auto-approve")
	wantDestroyAdvice(t, standby.Run(harness.Refused, "destroy", "-auto-approve"))
	standby.Run(0, "destroy", "-auto-approve", "-refresh=false")
	if standby.Attributes(harness.Authority) != nil {
		t.Error("the state stays")
	}
}

// A destroy was killed after it scheduled the deletion, and the user then keeps the resource. The
// plan can only warn, so the apply must fail.
func TestAccWireAuthority_ApplyFailsWhileOwnDeletionIsScheduled(t *testing.T) {
	t.Parallel()
	s, c, _ := harness.PublishedSecret(t, `deletion_policy = "delete_published"`)
	before := s.State()
	s.Run(0, "destroy", "-auto-approve")
	s.Write("terraform.tfstate", before)
	harness.Wants(t, s.Plan(harness.Changes), "Warning: The secret is scheduled for deletion", "any other apply stops")
	harness.Wants(t, s.ApplySaved(harness.Refused), "restore-secret --secret-id")
	if _, err := c.Secrets.RestoreSecret(t.Context(), &secretsmanager.RestoreSecretInput{SecretId: &c.Name}); err != nil {
		t.Fatal(err)
	}
	s.Plan(harness.Empty)
}
