package hostcmd_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
)

func respond(operation string, times int, response moto.Response) moto.Fault {
	return moto.Fault{Operation: operation, Times: times,
		Act: func(*moto.Exchange) moto.Response { return response }}
}

func TestDenial_AdvisesOnlyWhatTheCommandNeeds(t *testing.T) {
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir, _ := c.Publisher()
		h := awsHosts(t, c, p.Kind)
		c.Proxy.Inject(moto.Deny(p.Writes[0]))
		output := h.run(failed, "publish", dir)
		harness.Wants(t, output, "The call needs", ":"+p.Writes[0])
		harness.WantsNot(t, output, "Delete")

		c.Proxy.Inject(moto.Deny(p.Read))
		for _, command := range []string{"adopt", "status"} {
			output := h.run(failed, command, t.TempDir())
			harness.Wants(t, output, "The call needs", ":"+p.Read)
			for _, write := range p.Writes {
				harness.WantsNot(t, output, write)
			}
		}
	})
}

func TestDenial_AdvisesNoGrantAfterAnExplicitDeny(t *testing.T) {
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir, _ := c.Publisher()
		h := awsHosts(t, c, p.Kind)
		s := harness.NewSession(t, c.In(p, dir, ""))
		for operation, policy := range map[string]string{
			p.Read: "a service control policy", p.Writes[0]: "a resource-based policy",
		} {
			c.Proxy.Heal()
			c.Proxy.Inject(moto.DenyExplicitly(operation, policy))
			for _, output := range []string{h.run(failed, "publish", dir), s.Apply(harness.Refused)} {
				harness.Wants(t, output, policy, "No grant overrides an explicit deny")
				harness.WantsNot(t, output, "The call needs")
				harness.WantsNot(t, output, "Grant the")
			}
		}
	})
}

func TestPublish_AdvisesNoGrantForAnExplicitlyDeniedKeyLookup(t *testing.T) {
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.PublishTo(c.Parameter(), dir)
	c.Rotate(dir)
	c.Proxy.Inject(moto.DenyExplicitly("DescribeParameters", "a permissions boundary"))
	output := awsHosts(t, c, harness.InParameterStore).run(changed, "publish", dir)
	harness.Wants(t, output, "pass --kms-key-id", "ssm:DescribeParameters was denied")
	if advice := regexp.MustCompile(`(?i)\b(allow|grant|needs)\b`).FindString(output); advice != "" {
		t.Errorf("%q advises a grant:\n%s", advice, output)
	}
}

func stsResponse(status int, body string) moto.Response {
	return moto.Response{Status: status, Header: http.Header{"Content-Type": {"text/xml"}}, Body: []byte(body)}
}

func stsRefusal(code, message string) moto.Response {
	return stsResponse(http.StatusForbidden, fmt.Sprintf(
		"<ErrorResponse><Error><Code>%s</Code><Message>%s</Message></Error></ErrorResponse>", code, message))
}

func TestProfile_ReportsWhySTSRefusedTheRole(t *testing.T) {
	const role = "arn:aws:iam::123456789012:role/billet"
	expiredSession := respond("AssumeRole", 1, stsResponse(http.StatusOK, "<AssumeRoleResponse>"+
		"<AssumeRoleResult><Credentials><AccessKeyId>AKIDROLE</AccessKeyId><SecretAccessKey>"+
		harness.TestSecretKey+"</SecretAccessKey><SessionToken>"+harness.TestSessionToken+"</SessionToken>"+
		"<Expiration>2020-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>"))
	for name, test := range map[string]struct {
		before               []moto.Fault
		code, reason, remedy string
	}{
		"not trusted":   {nil, "AccessDenied", "no policy allows it", "trust policy"},
		"explicit deny": {nil, "AccessDenied", "with an explicit deny in a policy", "No grant overrides"},
		"not renewed":   {[]moto.Fault{expiredSession}, "InvalidClientTokenId", "the source key is gone", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c, config := harness.NewCloud(t), filepath.Join(t.TempDir(), "config")
			must(t, os.WriteFile(config, []byte("[profile ops]\nrole_arn = "+role+"\nsource_profile = base\n"+
				"[profile base]\naws_access_key_id = AKIDFILE\naws_secret_access_key = "+harness.TestSecretKey), 0o600))
			h := awsHosts(t, c, harness.InSecretsManager)
			h.env = []string{"AWS_ENDPOINT_URL=" + c.Proxy.URL, "AWS_PROFILE=ops", "AWS_CONFIG_FILE=" + config,
				"AWS_REGION=" + harness.TestRegion, "AWS_EC2_METADATA_DISABLED=true", "AWS_MAX_ATTEMPTS=1"}
			s := harness.NewSession(t, c.Authority(c.Secret(), c.Host(), ""), h.env...)
			for _, run := range []func() string{
				func() string { return h.run(failed, "status", t.TempDir()) },
				func() string { return s.Plan(harness.Refused) },
			} {
				c.Proxy.Heal()
				c.Proxy.Inject(append(test.before, respond("AssumeRole", 0, stsRefusal(test.code, test.reason)))...)
				output := run()
				harness.Wants(t, output, "cannot assume role "+role, test.reason, test.remedy)
				for _, advice := range []string{"AWS_PROFILE", "no AWS credentials", "Grant the"} {
					harness.WantsNot(t, output, advice)
				}
			}
		})
	}
}

func TestProfile_WithoutCredentialsIsNamed(t *testing.T) {
	config := filepath.Join(t.TempDir(), "config")
	must(t, os.WriteFile(config, []byte("[profile ops]\nregion = eu-west-1\n"), 0o600))
	h := &hosts{t: t, store: "ssm_parameter=/billet", env: []string{"AWS_PROFILE=ops", "AWS_CONFIG_FILE=" + config}}
	output := h.run(failed, "status", t.TempDir())
	harness.Wants(t, output, "no AWS credentials", `profile \"ops\"`)
	harness.WantsNot(t, output, "AWS_PROFILE")
}

// The service filters each page of the account's parameters, so a match can follow many empty pages.
func TestPublish_LooksUpTheKMSKeyInLargePages(t *testing.T) {
	const parameters, defaultPage = 500, 10
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.PublishTo(c.Parameter(), dir)
	c.Rotate(dir)
	listed := 0
	c.Proxy.Inject(moto.Fault{Operation: "DescribeParameters", Act: func(x *moto.Exchange) moto.Response {
		request := struct{ MaxResults int }{defaultPage}
		if err := json.Unmarshal(x.Request, &request); err != nil {
			t.Error(err)
		}
		page := `{"Parameters":[{"Name":"` + c.Prefix + `/node-wire-authority","KeyId":"alias/aws/ssm"}]}`
		if listed += request.MaxResults; listed < parameters {
			page = `{"Parameters":[],"NextToken":"` + strconv.Itoa(listed) + `"}`
		}
		return moto.Response{Status: http.StatusOK, Body: []byte(page)}
	}})
	awsHosts(t, c, harness.InParameterStore).run(changed, "publish", dir)
	if got := c.Proxy.Count("DescribeParameters"); got != 10 {
		t.Errorf("%d requests for %d parameters, want 10", got, parameters)
	}
}

func TestPublish_OutcomeIsUnknownAfterGateway503(t *testing.T) {
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir, _ := c.Publisher()
		h := awsHosts(t, c, p.Kind)
		h.env = append(h.env, "AWS_MAX_ATTEMPTS=1")
		c.Proxy.Inject(moto.Fault{Operation: p.Writes[0], Act: func(x *moto.Exchange) moto.Response {
			x.Forward()
			c.Proxy.Inject(moto.Unavailable("", 0))
			return moto.Response{Status: http.StatusServiceUnavailable, Body: []byte("upstream timed out"),
				Header: http.Header{"Retry-After": {"1"}}}
		}})
		output := h.run(ending{status: 1, changed: true}, "publish", dir)
		if strings.Count(output, "may not have been published") != 1 {
			t.Errorf("want the unknown outcome once in %s", output)
		}
	})
}
