//go:build linux

package authority_test

import (
	"os"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// Someone may have deleted the secret because its authority was retired.
func TestAccRefusal_RestoredSecretIsCheckedBeforeUse(t *testing.T) {
	t.Parallel()
	r, c, _ := adoptedSecret(t)
	deleteSecret(t, c, secretsmanager.DeleteSecretInput{})
	runPasted(t, c.Proxy.URL, firstPasted(r.Plan(harness.Refused)))
	r.Plan(harness.Empty)

	c.PublishTo(c.Secret(), newAuthorities(t).install(t, c.Host(), "OTHER"))
	deleteSecret(t, c, secretsmanager.DeleteSecretInput{})
	runPasted(t, c.Proxy.URL, firstPasted(r.Plan(harness.Refused)))
	harness.Wants(t, r.Plan(harness.Refused), publishedForeign)
}

func TestAccRefusal_CallsAnAuthorityRetiredUntilItsReturnIsApplied(t *testing.T) {
	t.Parallel()
	// So far, the host may only have been restored from a snapshot with a leaked key.
	overwritten := situation{accepted: "NEW", serving: "NEW+OLD", standby: "NEW+OLD", store: "OTHER"}
	s := newScene(t, overwritten)
	harness.Wants(t, errorOf(s.Plan(harness.Refused)), "Retired: "+s.pairs["OLD"].Fingerprint, "has not leaked")
	s.fleet.Publish(s.standby)
	s.Apply(0)
	s.arrange(t, overwritten)
	wantAdvice(t, []string{errorOf(s.Plan(harness.Refused))}, []string{"Accepted previous: " + s.pairs["OLD"].Fingerprint},
		"Retired:", "has not leaked")
}

func TestAccRefusal_UnreadableStoreIsNotOfferedTheHostsAuthority(t *testing.T) {
	t.Parallel()
	s := newScene(t, situation{serving: "NEW", store: wiped})
	prepare(t, os.WriteFile(s.fleet.Store, []byte("{"), 0o600))
	refusal := runPasted(t, noAWS, paste.Command("terraform-provider-billet", "publish", "--state-dir", s.serving,
		"--deployment", wirecerttest.Deployment, "--store", "file="+s.fleet.Store, "--fingerprint", s.pairs["OLD"].Fingerprint))
	harness.Wants(t, refusal, "does not match the expected fingerprint")
	if line := firstPasted(refusal); line != "" {
		t.Errorf("the refusal offers %s", line)
	}
}

func TestAccRefusal_NewDeploymentMintsOnceAndKeepsItsGuard(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	guarded := omitStateDir(f.Config("", "mint_if_absent = false"))
	s := harness.NewSession(t, guarded)
	harness.Wants(t, s.Plan(harness.Refused), "There is no authority to adopt", "mint_if_absent = true")
	s.Configure(omitStateDir(f.Config("", "mint_if_absent = true")))
	s.Apply(0)
	s.Configure(guarded)
	s.Apply(0)
	s.Plan(harness.Empty)
}
