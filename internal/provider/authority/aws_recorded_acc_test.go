//go:build linux

package authority_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
)

func TestAccRecorded_DataSourceDoesNotCallAMissingValueARejection(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, storeWith(c, c.Secret(), "{}", "")+fmt.Sprintf(`
data "billet_wire_authority" "read" {
  deployment = billet_wire_authority.test.deployment
  source     = "published"
  store      = %s
}`, c.Secret().Object))
	// The first read after the create confirms the write, and the later reads miss the value.
	missing := moto.NotFound("GetSecretValue", 0)
	missing.Skip = 1
	c.Proxy.Inject(harness.After("CreateSecret", missing)...)
	wantAdvice(t, []string{errorOf(s.Apply(1))}, []string{"ResourceNotFoundException", "AWS may be lagging"},
		"Retrying will not help", "rejected")

	c.Proxy.Heal()
	s.Apply(0)
	s.Plan(harness.Empty)
}

func TestAccRecorded_SecretPlansEmptyWhileReadsAlternate(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	c.Proxy.Inject(moto.AlternateStale("GetSecretValue"))
	s := harness.NewSession(t, storeWith(c, c.Secret(), "{}", ""))
	s.Apply(0)
	s.Plan(harness.Empty)
}

func TestAccRecorded_ApplyAfterAForcedDeletionSaysToWait(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.PublishTo(c.Secret(), dir)
	remove := func(force *bool) {
		_, err := c.Secrets.DeleteSecret(t.Context(),
			&secretsmanager.DeleteSecretInput{SecretId: &c.Name, ForceDeleteWithoutRecovery: force})
		if err != nil {
			t.Fatal(err)
		}
	}
	// Until a forced deletion has finished, AWS describes the secret as in its recovery window.
	remove(nil)
	s := harness.NewSession(t, storeWith(c, c.Secret(), "{}", ""))
	harness.Wants(t, s.Apply(1), "was requested at "+c.Described().DeletedDate.UTC().Format(time.RFC3339),
		"forced deletion can take two minutes", "restore-secret")
	remove(new(true))
	s.Apply(0)
	s.Plan(harness.Empty)
}

func TestAccRecorded_PrintedCommandEnablesTheKeyOfACreate(t *testing.T) {
	t.Parallel()
	for _, spelling := range []string{"ARN", "alias"} {
		t.Run(spelling, func(t *testing.T) {
			c := harness.NewCloud(t)
			k := newKeyedStore(t, c, c.Secret())
			key := k.newKey()
			name := map[string]string{"ARN": key, "alias": "alias/" + c.Name}[spelling]
			k.run("aws kms create-alias --alias-name alias/" + c.Name + " --target-key-id " + keyID(key) +
				" && aws kms disable-key --key-id " + keyID(key))
			s := harness.NewSession(t, k.config(name))
			refusal := errorOf(s.Apply(1))
			wantAdvice(t, []string{refusal}, []string{"KMS key is disabled", "InvalidParameterException"}, "Retrying")
			k.run(harness.Pasted(t, refusal, "enable-key"))
			s.Apply(0)
			s.Plan(harness.Empty)
		})
	}
}
