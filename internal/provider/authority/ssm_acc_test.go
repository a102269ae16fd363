package authority_test

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// padded returns options that enlarge the certificate by about this many bytes.
func padded(bytes int) wirecerttest.Options {
	return wirecerttest.Options{Change: func(template *x509.Certificate) {
		template.ExtraExtensions = append(template.ExtraExtensions, pkix.Extension{
			Id: asn1.ObjectIdentifier{1, 3, 6, 1, 4, 1, 99999, 1}, Value: make([]byte, bytes),
		})
	}}
}

// Intelligent-Tiering upgrades the parameter in place, so users need no tier argument.
func TestAccWireAuthority_ParameterGrowsIntoAdvancedTierInPlace(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p, dir := c.Parameter(), c.Host()
	var requests harness.RequestLog
	c.Proxy.Inject(harness.RecordBodies(&requests, "PutParameter", "DeleteParameter"))
	c.Proxy.Inject(moto.SizeLimits()...)
	c.Mint(dir, wirecerttest.Options{})
	config := c.In(p, dir, "publish_rotations = true")
	old, consent := "", ""
	harness.Run(t, resource.TestStep{Config: config}, resource.TestStep{
		PreConfig: func() {
			old = c.Local(dir)
			c.Mint(dir, padded(2_000))
			consent = fmt.Sprintf("allow_replacing_published = %q", old)
		},
		Config: config, ExpectError: harness.Says("Refusing to choose between two authorities"),
	})
	harness.Run(t, resource.TestStep{
		Config: c.In(p, dir, consent), ConfigStateChecks: []statecheck.StateCheck{
			harness.Holds("outcome", "published"), harness.Holds("replaced_fingerprint", old)},
	})
	if len(requests.All()) != 2 {
		t.Fatalf("%d requests", len(requests.All()))
	}
	for _, request := range requests.All() {
		if !strings.Contains(request, `"Tier":"Intelligent-Tiering"`) {
			t.Error("a request names another tier")
		}
	}
	if grown := c.History(); len(grown) != 2 || len(grown[1]) <= 4096 || c.PublishedFingerprint(p) != c.Local(dir) {
		t.Errorf("%d versions", len(grown))
	}
}

// The plan refuses an oversized document, and the published document is unchanged.
func TestAccWireAuthority_PlanRefusesOversizedDocument(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		kind  string
		bytes int
		says  []string
	}{
		{harness.InParameterStore, 5_000, []string{"8192", "Secrets Manager"}},
		{harness.InSecretsManager, 40_000, []string{"65536"}},
	} {
		t.Run(test.kind, func(t *testing.T) {
			c := harness.NewCloud(t)
			p, dir, other := c.Parameter(), c.Host(), c.Host()
			if test.kind == harness.InSecretsManager {
				p = c.Secret()
			}
			c.Mint(dir, padded(test.bytes))
			summary := append([]string{"Authority exceeds the store's size limit"}, test.says...)
			c.RefusesIn(p, dir, "", summary...)
			old := c.Mint(other, wirecerttest.Options{})
			c.PublishTo(p, other)
			before := c.PublishedDocument(p)
			c.RefusesIn(p, dir, fmt.Sprintf("allow_replacing_published = %q", old), summary...)
			if c.PublishedDocument(p) != before {
				t.Error("another document is published")
			}
		})
	}
}

// A different writer creates the parameter after the plan, either before or during the first
// publish.
func TestAccWireAuthority_FirstPublishNeverOverwritesParameter(t *testing.T) {
	t.Parallel()
	for _, value := range []string{"the same", "another", "plain text"} {
		for _, late := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s late %t", value, late), func(t *testing.T) {
				c := harness.NewCloud(t)
				p, dir, other := c.Parameter(), c.Host(), c.Host()
				x, y := c.Mint(dir, wirecerttest.Options{}), c.Mint(other, wirecerttest.Options{})
				theirs := map[string]string{
					"the same": c.DocumentOf(dir), "another": c.DocumentOf(other), "plain text": "hello",
				}[value]
				var requests harness.RequestLog
				c.Proxy.Inject(harness.RecordBodies(&requests, "PutParameter"))
				hook := harness.PlanHook(func(plancheck.CheckPlanRequest) error { c.PutParameter(theirs); return nil })
				if late {
					hook = func(plancheck.CheckPlanRequest) error { return nil }
					c.Proxy.Inject(moto.Before("PutParameter", func() { c.PutParameter(theirs) }))
				}
				step := resource.TestStep{
					Config: c.In(p, dir, ""), ConfigPlanChecks: expects(plancheck.ResourceActionCreate, hook),
				}
				switch value {
				case "the same":
					step.ConfigStateChecks = []statecheck.StateCheck{harness.Holds("published_fingerprint", x)}
				case "another":
					step.ExpectError = harness.Says(x, y)
				default:
					step.ExpectError = harness.Says("The published authority cannot be read")
				}
				harness.Run(t, step)
				if got := c.History(); len(got) != 1 || got[0] != theirs {
					t.Errorf("%d versions", len(got))
				}
				if want := map[bool]int{false: 0, true: 1}[late]; len(requests.All()) != want {
					t.Errorf("%d requests", len(requests.All()))
				}
				for _, request := range requests.All() {
					if !strings.Contains(request, `"Overwrite":false`) {
						t.Error("the first publish would overwrite")
					}
				}
			})
		}
	}
}

// A later publish overwrites the parameter, but first reads the version again.
func TestAccWireAuthority_LaterPublishComparesParameterVersion(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p, dir, other := c.Parameter(), c.Host(), c.Host()
	config := c.In(p, dir, "publish_rotations = true")
	var requests harness.RequestLog
	c.Mint(dir, wirecerttest.Options{})
	y := c.Mint(other, wirecerttest.Options{})
	harness.Run(t, resource.TestStep{Config: config}, resource.TestStep{
		PreConfig: func() { c.Rotate(dir) }, Config: config,
		ConfigPlanChecks: expects(plancheck.ResourceActionUpdate, harness.PlanHook(func(plancheck.CheckPlanRequest) error {
			// The other host publishes between the read under the lock and the read just before the
			// write.
			c.Proxy.Inject(harness.RecordBodies(&requests, "PutParameter"), moto.Fault{Operation: "GetParameter", Skip: 1,
				Times: 1, Act: func(x *moto.Exchange) moto.Response { c.PublishTo(p, other); return x.Forward() }})
			return nil
		})),
		ExpectError: harness.Says("Refusing to choose between two authorities", y),
	})
	if len(requests.All()) != 0 {
		t.Errorf("%d requests", len(requests.All()))
	}
	if c.PublishedFingerprint(p) != c.Local(other) {
		t.Error("the other writer's document is gone")
	}
}

// Parameter Store cannot prevent a competing write between the last read and the publish. The apply
// must fail, name both versions, and say which version holds the overwritten authority.
func TestAccWireAuthority_ReportsOverwrittenConcurrentPublish(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p, dir, other := c.Parameter(), c.Host(), c.Host()
	c.Mint(other, wirecerttest.Options{})
	s := harness.NewSession(t, c.In(p, dir, "publish_rotations = true"))
	s.Apply(0)
	for _, path := range []struct {
		name  string
		begin func()
	}{
		{"rotation", func() { c.Rotate(dir) }},
		{"update", func() { c.Retire(dir) }},
		{"consent", func() {
			c.PublishTo(p, other)
			s.Configure(c.In(p, dir, fmt.Sprintf("allow_replacing_published = %q", c.Local(other))))
		}},
	} {
		path.begin()
		c.Rotate(other) // something new for each race
		c.Proxy.Inject(moto.Before("PutParameter", func() { c.PublishTo(p, other) }))
		said := strings.Join(strings.Fields(strings.ReplaceAll(s.Apply(harness.Refused), "│", "")), " ")
		lost := len(c.History()) - 1
		harness.Wants(t, said, "Another writer may have published at the same moment",
			fmt.Sprintf("as version %d", lost+1), fmt.Sprintf("Version %d is kept", lost), "get-parameter-history")
		if !strings.Contains(c.History()[lost-1], c.Local(other)) {
			t.Errorf("%s: version %d is not what went under", path.name, lost)
		}
		c.Proxy.Heal()
		s.Apply(0)
		s.Plan(harness.Empty)
	}
}

func TestAccWireAuthority_DestroyDeletesPublishedParameter(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p, dir := c.Parameter(), c.Host()
	harness.Run(t, resource.TestStep{Config: c.In(p, dir, `deletion_policy = "delete_published"`)})
	if c.PublishedDocument(p) != "" || c.Proxy.Count("DeleteParameter") != 1 || c.Local(dir) == "" {
		t.Errorf("asked %v", c.Proxy.Calls())
	}
}

// Every publish must send the KMS key, because Parameter Store does not reuse the previous
// version's key.
func TestAccWireAuthority_SendsKMSKeyWithEveryParameterPublish(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p, dir := c.Parameter(`kms_key_id = "alias/billet"`), c.Host()
	var requests harness.RequestLog
	c.Proxy.Inject(harness.RecordBodies(&requests, "PutParameter"))
	config := c.In(p, dir, "publish_rotations = true")
	harness.Run(t, resource.TestStep{Config: config}, resource.TestStep{
		PreConfig: func() { c.Rotate(dir) }, Config: config,
	})
	if len(requests.All()) != 2 {
		t.Fatalf("%d requests", len(requests.All()))
	}
	for _, request := range requests.All() {
		if !strings.Contains(request, `"KeyId":"alias/billet"`) || !strings.Contains(request, `"Type":"SecureString"`) {
			t.Error("a publish names another key or type")
		}
	}
}
