package authority_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// respondWith returns the given response to every request for the operation.
func respondWith(operation string, status int, header, body string) moto.Fault {
	return moto.Fault{Operation: operation, Act: func(*moto.Exchange) moto.Response {
		return moto.Response{Status: status, Header: http.Header{"Content-Type": {header}}, Body: []byte(body)}
	}}
}

// neverRespond holds every request for the operation until the client gives up.
func neverRespond(operation string) moto.Fault {
	return moto.Fault{Operation: operation, Act: func(x *moto.Exchange) moto.Response {
		<-x.Context.Done()
		x.Lose()
		return moto.Response{}
	}}
}

// readFaults returns failed reads that do not show whether the authority exists.
func readFaults(read string) map[string]moto.Fault {
	refuse := func(status int, code string) moto.Fault {
		refusal := moto.Refusal(status, code, "the last words")
		return moto.Fault{Operation: read, Act: func(*moto.Exchange) moto.Response { return refusal }}
	}
	return map[string]moto.Fault{
		"denied":             moto.Deny(read),
		"denied by KMS":      moto.DenyKMS(read),
		"throttled":          moto.Throttle(read, 0),
		"status 429":         moto.ThrottleAfter(read, 0, "0"),
		"unavailable":        moto.Unavailable(read, 0),
		"an internal error":  refuse(http.StatusInternalServerError, "InternalServiceError"),
		"expired token":      refuse(http.StatusBadRequest, "ExpiredTokenException"),
		"unknown client":     refuse(http.StatusForbidden, "UnrecognizedClientException"),
		"another 404":        respondWith(read, http.StatusNotFound, "text/html", "<html>not found</html>"),
		"a page of a proxy":  respondWith(read, http.StatusOK, "text/html", "<html>welcome</html>"),
		"a cut connection":   moto.LoseRequest(read, 0),
		"a silent one":       neverRespond(read),
		"an unusable answer": respondWith(read, http.StatusOK, "application/x-amz-json-1.1", "{}"),
	}
}

// Only the service's own not-found response means that the authority is absent.
func TestAccWireAuthority_FailedAWSReadIsNotAbsence(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir := c.Host()
		s := harness.NewSession(t, c.Provider("skip_credentials_validation = true\n    max_retries = 0")+
			c.Authority(p, dir, `timeouts = { read = "10s" }`))
		s.Apply(0)
		c.Proxy.Forget()
		state, published := s.State(), c.PublishedDocument(p)
		for name, fault := range readFaults(p.Read) {
			c.Proxy.Inject(fault)
			printed := s.Plan(harness.Refused)
			c.Proxy.Heal()
			if !strings.Contains(printed, wirecerttest.Deployment) || strings.Contains(printed, "will be created") {
				t.Errorf("%s: %s", name, printed)
			}
		}
		s.Plan(harness.Empty)
		c.WroteNothing(p)
		if s.State() != state || c.PublishedDocument(p) != published {
			t.Error("the state or the published document changed")
		}
		c.Proxy.Inject(moto.NotFound(p.Read, 0), moto.NotFound("DescribeSecret", 0))
		harness.Wants(t, s.Plan(harness.Changes), "The published copy was missing", "Applying publishes", c.Local(dir))
	})
}

// A denial is not an absence. The error names the call, the store and the required permissions.
func TestAccWireAuthority_DeniedCallNamesRequiredPermissions(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		c.Mint(c.Host(), wirecerttest.Options{})
		dir := c.Host()
		c.Mint(dir, wirecerttest.Options{})
		for message, fault := range map[string]moto.Fault{
			"is not authorized to perform": moto.Deny(p.Read), "Access to KMS is not allowed": moto.DenyKMS(p.Read),
		} {
			c.Proxy.Heal()
			c.Proxy.Inject(fault)
			refusesIn(t, c, p, dir, "", "The published authority cannot be read", p.Read+" on", "billet/acc-",
				"AccessDeniedException", message, ":"+p.Read, "kms:Decrypt")
		}
		c.Proxy.Heal()
		write := map[string]string{harness.InSecretsManager: "CreateSecret", harness.InParameterStore: "PutParameter"}[p.Kind]
		c.Proxy.Inject(moto.DenyKMS(write))
		harness.Wants(t, harness.NewSession(t, c.In(p, dir, "")).Apply(harness.Refused),
			"The authority was not published", write+" on", "Access to KMS is not allowed", "kms:GenerateDataKey")
		c.Proxy.Heal()
		if c.PublishedDocument(p) != "" {
			t.Error("something is published")
		}
	})
}

// AWS would look up a bare key ID in the caller's account instead of the secret's account.
func TestAccWireAuthority_RefusesBareKMSKeyForCrossAccountSecret(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir := c.Host()
	c.Mint(dir, wirecerttest.Options{})
	c.Name = "arn:aws:secretsmanager:" + harness.TestRegion + ":210987654321:secret:billet-Ab12Cd"
	p := c.Secret(`kms_key_id = "1234abcd-12ab-34cd-56ef-1234567890ab"`)
	harness.Wants(t, harness.NewSession(t, c.Provider("")+c.Authority(p, dir, "")).Plan(harness.Refused),
		"kms_key_id", "210987654321", "123456789012", "full ARN of the key")
	c.Asked("GetCallerIdentity")
}

func TestAccWireAuthority_ThrottledParallelPublishesWriteOnce(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		const hosts = 30
		var config strings.Builder
		config.WriteString(c.Provider("skip_credentials_validation = true"))
		for i := range hosts {
			// Each resource has its own deployment. Resources of one deployment would run one after
			// another, and so would never be throttled at the same time.
			dir, deployment := c.Host(), fmt.Sprintf("%032x", i)
			c.Mint(dir, wirecerttest.Options{Deployment: deployment})
			one := strings.NewReplacer(`"test"`, fmt.Sprintf(`"test%d"`, i), wirecerttest.Deployment, deployment,
				c.Name+`"`, fmt.Sprintf(`%s-%d"`, c.Name, i),
				c.Prefix+`"`, fmt.Sprintf(`%s/%d"`, c.Prefix, i))
			config.WriteString(one.Replace(c.Authority(p, dir, "")))
		}
		s := harness.NewSession(t, config.String())
		write := map[string]string{harness.InSecretsManager: "CreateSecret", harness.InParameterStore: "PutParameter"}[p.Kind]
		for _, call := range []string{p.Read, write} {
			// The first rule throttles attempts one and two, and the second rule throttles attempt three.
			c.Proxy.Inject(firstPerName(2, moto.Throttle(call, 0)), firstPerName(1, moto.ThrottleAfter(call, 0, "1")))
		}
		harness.Wants(t, s.Apply(0, "-parallelism=30"), "30 added")
		if got := c.Proxy.Count(write); got != hosts*4 {
			t.Errorf("%d times %s, want each refused three times and carried out once", got, write)
		}
		c.Proxy.Heal()
		s.Plan(harness.Empty, "-parallelism=30")
	})
}

// firstPerName limits the injected failure to the first requests for each secret or parameter.
func firstPerName(times int, fault moto.Fault) moto.Fault {
	count := map[string]int{}
	fault.When = func(x *moto.Exchange) bool {
		name := x.Input("SecretId") + x.Input("Name")
		count[name]++
		return count[name] <= times
	}
	return fault
}

func TestAccWireAuthority_EndlessThrottlingReportsAttemptsAndLastMessage(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir := c.Host()
		c.Mint(dir, wirecerttest.Options{})
		config := c.Provider("skip_credentials_validation = true\n    max_retries = 2") + c.Authority(p, dir, "")
		c.Proxy.Inject(moto.Throttle(p.Read, 0))
		harness.Wants(t, harness.NewSession(t, config).Plan(harness.Refused),
			p.Read+" on", "ThrottlingException: Rate exceeded", "after 3 attempts")
		if got := c.Proxy.Count(p.Read); got != 3 {
			t.Errorf("%d attempts", got)
		}
	})
}

// The run's first read is denied with a message that quotes the value. The provider has registered
// the host's copy of the keys, so even a fragment is redacted.
func TestAccWireAuthority_RedactsKeysQuotedByDeniedRead(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir := c.Host()
		c.Mint(dir, wirecerttest.Options{})
		c.PublishTo(p, dir)
		line := string(harness.KeyOf(t, dir)[1])
		file, err := os.ReadFile(wirecert.Path(dir, wirecert.KeyName))
		if err != nil {
			t.Fatal(err)
		}
		for quoted, hidden := range map[string]string{
			line[20:40]:            line[24:34],
			c.PublishedDocument(p): base64.StdEncoding.EncodeToString(file)[60:70],
		} {
			c.Proxy.Heal()
			c.Proxy.Inject(moto.Fault{Operation: p.Read, Act: func(*moto.Exchange) moto.Response {
				// The fragment is followed by a full stop, which cannot occur in a key. A letter
				// would match the key's next character in one of 64 keys, and so lengthen the
				// fragment.
				return moto.Refusal(http.StatusBadRequest, "AccessDeniedException", "not for you. "+quoted)
			}})
			said := harness.NewSession(t, c.In(p, dir, "")).Plan(harness.Refused)
			harness.Wants(t, strings.Join(strings.Fields(said), " "), "not for you", "(redacted)")
			harness.WantsNot(t, said, hidden)
		}
	})
}

// A publish takes two writes. If either write is denied, AWSCURRENT does not move, so the consent
// must stay usable.
func TestAccWireAuthority_PartlyDeniedPublishSpendsNoConsent(t *testing.T) {
	t.Parallel()
	for _, refused := range []string{"PutSecretValue", "UpdateSecretVersionStage"} {
		t.Run(refused, func(t *testing.T) {
			s, c, dir := harness.PublishedSecret(t, "")
			other := c.Host()
			y := c.Mint(other, wirecerttest.Options{})
			c.PublishTo(c.Secret(), other)
			s.Configure(c.In(c.Secret(), dir, fmt.Sprintf("allow_replacing_published = %q", y)))
			s.Plan(harness.Changes)
			c.Proxy.Inject(moto.Deny(refused))
			harness.Wants(t, s.ApplySaved(harness.Refused), "The authority was not published", refused)
			c.Proxy.Heal()
			if c.PublishedFingerprint(c.Secret()) != y {
				t.Fatal("it was published")
			}
			s.Apply(0)
			if c.PublishedFingerprint(c.Secret()) != c.Local(dir) {
				t.Error("the consent did nothing")
			}
		})
	}
}

// A store without a region argument stays in the region of the last apply.
func TestAccWireAuthority_NewProviderRegionIsNewStore(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir := c.Host()
		here := c.In(p, dir, `deletion_policy = "delete_published"`)
		there := strings.Replace(here, harness.TestRegion, "us-east-1", 1)
		s := harness.NewSession(t, here)
		s.Apply(0)
		s.Plan(harness.Empty)
		s.Configure(there)
		harness.Wants(t, s.Plan(harness.Changes), "Store will change", "in region us-east-1",
			"in region "+harness.TestRegion)
		s.Run(0, "destroy", "-auto-approve")
		if p.Kind == harness.InSecretsManager && c.Described().DeletedDate == nil ||
			p.Kind == harness.InParameterStore && c.PublishedDocument(p) != "" {
			t.Error("the private keys stay published")
		}
	})
}

// Credentials for a different account cannot see the secret, which must not count as deleted.
func TestAccWireAuthority_DestroyRefusesCredentialsOfOtherAccount(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p := c.Secret()
	s := harness.NewSession(t, c.Provider("")+c.Authority(p, c.Host(), `deletion_policy = "delete_published"`))
	s.Apply(0)
	c.Proxy.Inject(respondWith("GetCallerIdentity", http.StatusOK, "text/xml", `<GetCallerIdentityResponse>`+
		`<GetCallerIdentityResult><Arn>arn:aws:iam::210987654321:user/x</Arn><UserId>X</UserId>`+
		`<Account>210987654321</Account></GetCallerIdentityResult></GetCallerIdentityResponse>`))
	harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve"), "123456789012", "210987654321")
	if c.PublishedDocument(p) == "" {
		t.Error("it was deleted")
	}
}
