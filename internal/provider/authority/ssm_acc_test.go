package authority_test

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
	"strings"
	"testing"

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
	old := c.Mint(dir, wirecerttest.Options{})
	s := converged(t, c.In(p, dir, "publish_rotations = true"))
	c.Mint(dir, padded(2_000))
	harness.Wants(t, s.Plan(harness.Refused), "Refusing to choose between two authorities")
	s = converged(t, c.In(p, dir, fmt.Sprintf("allow_replacing_published = %q", old)))
	wantState(s, "outcome", "published")
	wantState(s, "replaced_fingerprint", old)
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
			refusesIn(t, c, p, dir, "", summary...)
			old := c.Mint(other, wirecerttest.Options{})
			c.PublishTo(p, other)
			before := c.PublishedDocument(p)
			refusesIn(t, c, p, dir, fmt.Sprintf("allow_replacing_published = %q", old), summary...)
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
				s := harness.NewSession(t, c.In(p, dir, ""))
				harness.Wants(t, s.Plan(harness.Changes), createsOnly)
				if late {
					c.Proxy.Inject(moto.Before("PutParameter", func() { c.PutParameter(theirs) }))
				} else {
					c.PutParameter(theirs)
				}
				switch value {
				case "the same":
					s.ApplySaved(0)
					wantState(s, "published_fingerprint", x)
					s.Plan(harness.Empty)
				case "another":
					harness.Wants(t, s.ApplySaved(harness.Refused), x, y)
				default:
					harness.Wants(t, s.ApplySaved(harness.Refused), "The published authority cannot be read")
				}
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
	y := c.Mint(other, wirecerttest.Options{})
	s := harness.NewSession(t, c.In(p, dir, "publish_rotations = true"))
	s.Apply(0)
	c.Rotate(dir)
	harness.Wants(t, s.Plan(harness.Changes), updatesInPlace)
	// The other host publishes between the read under the lock and the read just before the write.
	var requests harness.RequestLog
	c.Proxy.Inject(harness.RecordBodies(&requests, "PutParameter"), moto.Fault{Operation: "GetParameter", Skip: 1,
		Times: 1, Act: func(x *moto.Exchange) moto.Response { c.PublishTo(p, other); return x.Forward() }})
	harness.Wants(t, s.ApplySaved(harness.Refused), "Refusing to choose between two authorities", y)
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
	converged(t, c.In(p, dir, deletesPublished)).Apply(0, "-destroy")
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
	s := converged(t, config)
	c.Rotate(dir)
	converge(s, config)
	if len(requests.All()) != 2 {
		t.Fatalf("%d requests", len(requests.All()))
	}
	for _, request := range requests.All() {
		if !strings.Contains(request, `"KeyId":"alias/billet"`) || !strings.Contains(request, `"Type":"SecureString"`) {
			t.Error("a publish names another key or type")
		}
	}
}
