package authority_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
)

const (
	keyRefused     = "Refusing to publish under a different KMS key"
	settingsDenied = "No permission to change the store's settings"
	keyNotChanged  = "KMS key of the store was not changed"
	keyARN         = "arn:aws:kms:eu-west-1:123456789012:key/1234abcd-12ab-34cd-56ef-1234567890ab"
)

func wantSettings(t *testing.T, c *harness.Cloud, key, description, tags string) {
	t.Helper()
	secret, found := c.Described(), map[string]string{}
	for _, tag := range secret.Tags {
		found[*tag.Key] = *tag.Value
	}
	got := [...]string{aws.ToString(secret.KmsKeyId), aws.ToString(secret.Description), fmt.Sprint(found)}
	if want := [...]string{key, description, tags}; got != want {
		t.Errorf("the secret has %q, want %q", got, want)
	}
}

func setSecretKey(t *testing.T, c *harness.Cloud, key string) {
	t.Helper()
	if _, err := c.Secrets.UpdateSecret(context.Background(),
		&secretsmanager.UpdateSecretInput{SecretId: &c.Name, KmsKeyId: &key}); err != nil {
		t.Fatal(err)
	}
}

func withSettings(c *harness.Cloud, defaultTags, settings string) string {
	return c.Provider("skip_credentials_validation = true\ndefault_tags = "+defaultTags) +
		omitStateDir(c.Authority(c.Secret(settings), "", ""))
}

func TestAccSettings_ChangesAreAppliedAndOtherTagsPreserved(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, withSettings(c, `{ tier = "default", stage = "prod" }`,
		`kms_key_id = "alias/a", description = "one", tags = { tier = "own", team = "net", cost = "1" }`))
	s.Apply(0)
	wantSettings(t, c, "alias/a", "one", "map[cost:1 stage:prod team:net tier:own]")
	c.Tag(c.Secret(), "backup", "daily")
	c.Tag(c.Secret(), "cost", "theirs")
	const changed = `kms_key_id = "alias/b", description = "two", tags = { empty = "" }`
	s.Configure(withSettings(c, `{ tier = "default", stage = "prod" }`, changed))
	c.Proxy.Forget()
	s.Plan(harness.Changes)
	c.Asked("GetSecretValue", "DescribeSecret")
	harness.WantsNot(t, s.ApplySaved(0), settingsDenied)
	wantSettings(t, c, "alias/b", "two", "map[backup:daily cost:theirs empty: stage:prod tier:default]")

	s.Configure(withSettings(c, `{ tier = "new" }`, changed))
	harness.Wants(t, s.Plan(harness.Changes), `- "stage" = "prod"`, `"default" -> "new"`)
	s.ApplySaved(0)
	wantSettings(t, c, "alias/b", "two", "map[backup:daily cost:theirs empty: tier:new]")

	// An unknown default tag does not cause an update. The next update applies the tag.
	const unknown = `{ tier = timestamp() == "" ? "a" : "late" }`
	s.Configure(withSettings(c, unknown, changed))
	c.Proxy.Forget()
	harness.Wants(t, s.Plan(harness.Empty), "Unknown default_tags are not applied")
	c.Asked("GetSecretValue", "DescribeSecret")
	s.Configure(withSettings(c, unknown, `description = null`))
	var requests harness.RequestLog
	c.Proxy.Inject(harness.RecordBodies(&requests, "UpdateSecret"))
	s.Apply(0)
	// moto ignores an empty description, so only the request shows its removal.
	wantSettings(t, c, "", "two", "map[backup:daily cost:theirs tier:late]")
	harness.Wants(t, strings.Join(requests.All(), ""), "alias/aws/secretsmanager", `"Description":""`)
}

func TestAccSettings_DenialWarnsAndFailureIsRetried(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, withSettings(c, "{}", `tags = { old = "1" }`))
	s.Apply(0)
	c.Proxy.Inject(moto.Deny("UpdateSecret"), moto.Deny("UntagResource"))
	s.Configure(withSettings(c, "{}", `description = "one", tags = { new = "1" }`))
	harness.Wants(t, s.Apply(0), settingsDenied, "description and tags", "secretsmanager:UpdateSecret",
		"secretsmanager:UntagResource")
	wantSettings(t, c, "", "", "map[new:1 old:1]")
	harness.Wants(t, s.Plan(harness.Changes), `+ description = "one"`, `- "old" = "1"`)

	c.Proxy.Heal()
	c.Proxy.Inject(moto.Fault{Operation: "UpdateSecret", Act: func(*moto.Exchange) moto.Response {
		return moto.Refusal(400, "EncryptionFailure", "the key is disabled")
	}})
	s.Configure(withSettings(c, "{}", `kms_key_id = "alias/a", tags = { new = "2" }`))
	harness.Wants(t, s.Apply(1), keyNotChanged, "the key is disabled")
	c.Proxy.Heal()
	c.Proxy.Inject(moto.Fault{Operation: "TagResource", Act: func(*moto.Exchange) moto.Response {
		return moto.Refusal(400, "InvalidParameterException", "too many tags")
	}})
	s.Configure(withSettings(c, "{}", `kms_key_id = "alias/a", tags = { new = "3" }`))
	harness.Wants(t, s.Apply(1), "Store settings were not applied", "too many tags")
	c.Proxy.Heal()
	harness.Wants(t, s.Apply(0), `"2" -> "3"`)
	wantSettings(t, c, "alias/a", "", "map[new:3]")
	s.Plan(harness.Empty)
}

func TestAccSettings_RefusesToPublishIfSecretHasDifferentKMSKey(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.Empty()
	config := func(key string) string {
		return c.In(c.Secret(fmt.Sprintf("kms_key_id = %q", key)), dir, "publish_rotations = true")
	}
	s := harness.NewSession(t, config("alias/a"))
	harness.Wants(t, s.Plan(harness.Refused), keyRefused, "alias/aws/secretsmanager",
		"aws secretsmanager update-secret --secret-id "+c.Name+" --kms-key-id alias/a")
	c.WroteNothing(c.Secret())
	setSecretKey(t, c, keyARN)
	c.Proxy.Inject(c.FirstCurrent())
	harness.Wants(t, s.Apply(0), "KMS key of the secret was not verified", keyARN)

	// The key changes after the last plan, just before the write.
	c.Rotate(dir)
	s.Plan(harness.Changes)
	c.Proxy.Inject(moto.Before("GetSecretValue", func() { setSecretKey(t, c, "alias/b") }))
	c.Proxy.Forget()
	harness.Wants(t, s.ApplySaved(1), keyRefused, "Nothing was written")
	c.Proxy.Heal()

	// A change of kms_key_id comes before the publish, which is refused if the change is denied.
	s.Configure(config("alias/c"))
	c.Proxy.Inject(moto.Deny("UpdateSecret"))
	harness.Wants(t, s.Apply(1), keyRefused, "secretsmanager:UpdateSecret")
	c.WroteNothing(c.Secret())
	c.Proxy.Heal()
	s.Apply(0)
	if calls := strings.Join(c.Proxy.Calls(), " "); !strings.Contains(calls, "UpdateSecret PutSecretValue") {
		t.Errorf("asked %s", calls)
	}
	wantSettings(t, c, "alias/c", "", "map[]")
}

func TestAccSettings_AdoptionWarnsOfDifferentKey(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.PublishTo(c.Secret(), dir)
	s := harness.NewSession(t, withSettings(c, `{ stage = "prod" }`, `kms_key_id = "alias/a"`))
	harness.Wants(t, s.Plan(harness.Changes), "Secret uses a different KMS key", "update-secret")
	s.ApplySaved(0)
	wantSettings(t, c, "", "", "map[]")
	harness.Wants(t, s.Plan(harness.Changes), `"alias/aws/secretsmanager" -> "alias/a"`)
}

func TestAccSettings_ReplicaWarnsInsteadOfFailing(t *testing.T) {
	t.Parallel()
	r, c, _ := adoptedSecret(t)
	c.Proxy.Inject(moto.Replica("us-east-1")...)
	r.Configure(withSettings(c, `{ stage = "prod" }`, ""))
	harness.Wants(t, r.Apply(0), settingsDenied, "is a replica", "us-east-1")
	r.Plan(harness.Empty)

	// The change stays in the plan until the replica receives the tag from the primary secret.
	r.Configure(withSettings(c, "{}", `tags = { team = "net" }`))
	harness.Wants(t, r.Apply(0), settingsDenied, "is a replica")
	c.Tag(c.Secret(), "team", "net")
	harness.Wants(t, r.Plan(harness.Changes), `+ "team" = "net"`)
	harness.WantsNot(t, r.ApplySaved(0), "Warning")
	r.Plan(harness.Empty)
}

func TestAccSettings_AreAppliedToExistingSecretOnCreate(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	c.Empty()
	c.Tag(c.Secret(), "backup", "daily")
	c.Proxy.Inject(c.FirstCurrent(), moto.Fault{Operation: "TagResource", Times: 1,
		Act: func(*moto.Exchange) moto.Response {
			return moto.Refusal(400, "InvalidParameterException", "too many tags")
		}})
	s := harness.NewSession(t, withSettings(c, `{ stage = "prod" }`, `description = "one"`))
	harness.Wants(t, s.Apply(0), "Warning: Store settings were not applied")
	harness.Wants(t, s.Apply(0), "0 added, 1 changed, 0 destroyed")
	wantSettings(t, c, "", "one", "map[backup:daily stage:prod]")
}

func TestAccSettings_NewKeyRewritesParameter(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, storeOnlyIn(c, c.Parameter(), ""))
	s.Apply(0)
	c.Proxy.Inject(moto.Deny("PutParameter"))
	s.Configure(storeOnlyIn(c, c.Parameter(`kms_key_id = "alias/a"`), ""))
	harness.Wants(t, s.Apply(1), keyNotChanged, "ssm:PutParameter")
	c.Proxy.Heal()
	var requests harness.RequestLog
	c.Proxy.Inject(harness.RecordBodies(&requests, "PutParameter"))
	s.Configure(storeOnlyIn(c, c.Parameter(`kms_key_id = "alias/b"`), ""))
	s.Apply(0)
	s.Configure(storeOnlyIn(c, c.Parameter(), ""))
	harness.Wants(t, s.Apply(0), "Parameter keeps its KMS key")
	if all := requests.All(); len(all) != 1 || !strings.Contains(all[0], `"KeyId":"alias/b"`) {
		t.Errorf("%d writes, want one with the new key", len(all))
	}
	if history := c.History(); len(history) != 2 ||
		!strings.HasSuffix(history[0], history[1][strings.IndexByte(history[1], '{'):]) { // moto prefixes the key
		t.Error("the document was not written again unchanged")
	}
}
