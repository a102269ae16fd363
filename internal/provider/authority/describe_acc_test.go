package authority_test

import (
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
)

const (
	otherAccountsSecret = "arn:aws:secretsmanager:eu-west-1:210987654321:secret:billet-Ab12Cd"
	deletesPublished    = `deletion_policy = "delete_published"`
)

func TestAccCrossAccount_ReplicaIsReadButNeverPublishedToOrDeleted(t *testing.T) {
	t.Parallel()
	s, c, dir := harness.PublishedSecret(t, deletesPublished+"\npublish_rotations = true")
	c.Proxy.Forget()
	for _, status := range []string{"InSync", "Detached"} {
		c.Proxy.Heal()
		c.Proxy.Inject(moto.CrossAccountReplicaOf(otherAccountsSecret, status))
		harness.Wants(t, s.Plan(harness.Refused, "-destroy"), "Refusing to delete a replica", otherAccountsSecret)
	}
	adopter := c.Host()
	harness.NewSession(t, c.In(c.Secret(), adopter, "")).Apply(0)
	if c.Local(adopter) != c.Local(dir) {
		t.Error("the second host did not adopt from the replica")
	}
	c.Rotate(dir)
	harness.Wants(t, s.Plan(harness.Refused), "Refusing to publish to a replica", otherAccountsSecret)
	c.WroteNothing(c.Secret())
}

func TestAccCrossAccount_AWSJudgesSettingsOfReplica(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, withSettings(c, "{}", `kms_key_id = "alias/a", tags = { old = "1" }`))
	s.Apply(0)
	c.Proxy.Inject(moto.CrossAccountReplicaOf(otherAccountsSecret, "InSync"))
	c.Proxy.Forget()
	s.Configure(withSettings(c, `{ stage = "prod" }`, `kms_key_id = "alias/b", description = "one", tags = { new = "1" }`))
	harness.WantsNot(t, s.Apply(0), settingsDenied)
	wantSettings(t, c, "alias/b", "one", "map[new:1 stage:prod]")
	s.Plan(harness.Empty)

	c.Proxy.Inject(moto.Deny("TagResource"))
	s.Configure(withSettings(c, `{ stage = "prod" }`, `kms_key_id = "alias/b", description = "one", tags = { new = "2" }`))
	harness.Wants(t, s.Apply(0), settingsDenied, "secretsmanager:TagResource")

	c.Proxy.Heal()
	c.Proxy.Inject(moto.CrossAccountReplicaOf(otherAccountsSecret, "Detached"),
		moto.Fault{Operation: "UpdateSecret", Times: 1, Act: func(*moto.Exchange) moto.Response {
			return moto.Refusal(400, "InvalidRequestException", "the service's own reason")
		}})
	s.Configure(withSettings(c, "{}", `kms_key_id = "alias/c", description = "one", tags = { new = "2" }`))
	harness.Wants(t, s.Apply(1), keyNotChanged, "the service's own reason")
	s.Apply(0)
	wantSettings(t, c, "alias/c", "one", "map[new:2]")
	harness.WantsNot(t, strings.Join(c.Proxy.Calls(), " "), "PutSecretValue")
}

func TestAccCrossAccount_PrimaryIsDeletedOnlyOnceDetached(t *testing.T) {
	t.Parallel()
	s, c, _ := harness.PublishedSecret(t, deletesPublished)
	s.Plan(harness.Changes, "-destroy")
	c.Proxy.Forget()
	c.Proxy.Inject(moto.CrossAccountPrimaryOf(otherAccountsSecret, "InSync"))
	want := []string{"Refusing to delete a replicated secret", otherAccountsSecret, "disassociate-cross-account-replica"}
	harness.Wants(t, s.ApplySaved(harness.Refused), want...)
	c.Proxy.Heal()
	c.Proxy.Inject(moto.CrossAccountPrimaryOf(otherAccountsSecret, "Failed"))
	refused := s.Plan(harness.Refused, "-destroy")
	harness.Wants(t, refused, want...)
	harness.WantsNot(t, refused, "remove-regions")
	c.WroteNothing(c.Secret())

	c.Proxy.Heal()
	c.Proxy.Inject(moto.CrossAccountPrimaryOf(otherAccountsSecret, "Detached"))
	s.Apply(0, "-destroy")
	if c.Described().DeletedDate == nil {
		t.Error("the secret was not deleted")
	}
}

func TestAccDescribeSecret_IsRetriedAfterValueWasRead(t *testing.T) {
	t.Parallel()
	const disagree = "although GetSecretValue does"
	c := harness.NewCloud(t)
	s := harness.NewSession(t, c.In(c.Secret(`description = "one"`), c.Host(), deletesPublished))
	s.Apply(0)
	c.Proxy.Forget()
	c.Proxy.Inject(moto.NotFound("DescribeSecret", 3))
	s.Plan(harness.Empty)
	c.Asked("GetSecretValue", "DescribeSecret", "DescribeSecret", "DescribeSecret", "DescribeSecret")

	s.Plan(harness.Changes, "-destroy")
	c.Proxy.Inject(moto.NotFound("DescribeSecret", 0))
	harness.Wants(t, s.ApplySaved(harness.Refused), c.Name, disagree, "AWS may be lagging", "repeat the same command")
	harness.Wants(t, s.Plan(harness.Refused), c.Name, disagree, "AWS may be lagging", "repeat the same command")
	c.WroteNothing(c.Secret())

	c.Proxy.Heal()
	s.Plan(harness.Changes, "-destroy")
	c.Proxy.Inject(moto.NotFound("DescribeSecret", 1))
	s.ApplySaved(0)
	if c.Described().DeletedDate == nil {
		t.Error("the destroy succeeded, but the secret was not deleted")
	}
}

func TestAccDescribeSecret_SecretThatVanishesAfterReadCountsAsDeleted(t *testing.T) {
	t.Parallel()
	s, c, _ := harness.PublishedSecret(t, deletesPublished)
	s.Plan(harness.Changes, "-destroy")
	c.Proxy.Inject(moto.After("GetSecretValue", func() {
		deleteSecret(t, c, secretsmanager.DeleteSecretInput{ForceDeleteWithoutRecovery: new(true)})
	}))
	c.Proxy.Forget()
	s.ApplySaved(0)
	c.Asked("GetSecretValue", "DescribeSecret", "DescribeSecret", "DescribeSecret", "DescribeSecret", "GetSecretValue")
}
