package authority_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
)

// An adoption, an import and a moved block assume that a secret has the default tags.
const (
	assumedTags = `{ access = "ci", cost = "1" }`
	repeatedTag = `tags = { access = "ci" }`
)

// adoptedWithoutTags adopts a secret that lacks assumedTags, and then configures the settings.
func adoptedWithoutTags(t *testing.T, settings string) defaultTagged {
	t.Parallel()
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.PublishTo(c.Secret(), dir)
	s := harness.NewSession(t, withSettings(c, assumedTags, ""))
	c.Proxy.Forget()
	s.Apply(0)
	if got := c.Proxy.Count("DescribeSecret") + c.Proxy.Count("TagResource"); got != 0 {
		t.Errorf("the adoption sent %v, but needs only the secret's value", c.Proxy.Calls())
	}
	s.Configure(withSettings(c, assumedTags, settings))
	return defaultTagged{s, c, c.Secret()}
}

func TestAccAssumedTags_AreWrittenAfterOneRead(t *testing.T) {
	d := adoptedWithoutTags(t, repeatedTag)
	d.Plan(harness.Changes)
	d.cloud.Proxy.Forget()
	d.ApplySaved(0)
	d.cloud.Asked("GetSecretValue", "DescribeSecret", "TagResource")
	d.wantRepaired("access:ci cost:1")
}

func TestAccAssumedTags_AreWrittenByAReplacementThatPostponesTheKey(t *testing.T) {
	d := adoptedWithoutTags(t, `kms_key_id = "alias/a"`)
	d.Apply(0, replaceAuthority)
	wantSettings(t, d.cloud, "", "", "map[access:ci cost:1]")
	wantTagsAll(d.Session, "map[access:ci cost:1]")
}

func TestAccAssumedTags_AreWrittenAfterAMovedBlock(t *testing.T) {
	t.Parallel()
	m := newAWSMove(t, awsSourcesNamed("secret_by_arn")[0])
	m.publish()
	s := m.movedSession(t, m.dir)
	s.Configure(strings.Replace(withSettings(m.cloud, assumedTags, repeatedTag), m.cloud.Name, m.arn, 1))
	s.Apply(0)
	defaultTagged{s, m.cloud, m.store}.wantRepaired("access:ci cost:1")
}

func TestAccAssumedTags_WaitForTheNextApplyIfARequestIsDenied(t *testing.T) {
	t.Parallel()
	for operation, warns := range map[string]bool{"DescribeSecret": false, "TagResource": true} {
		t.Run(operation, func(t *testing.T) {
			d := adoptedWithoutTags(t, repeatedTag)
			d.cloud.Proxy.Inject(moto.Deny(operation))
			if output := d.Apply(0); strings.Contains(output, settingsDenied) != warns {
				t.Errorf("the apply should warn of a denied change: %t, but printed:\n%s", warns, output)
			}
			d.cloud.Proxy.Heal()
			harness.Wants(t, d.Apply(0), `+ "access" = "ci"`)
			d.wantRepaired("access:ci cost:1")
		})
	}
}
