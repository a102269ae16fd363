package connection_test

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// forbiddenHost starts a listener that fails the test on any connection. The returned variables
// make the listener the proxy for all other hosts, and the EC2 metadata service.
func forbiddenHost(t *testing.T) (address string, variables []string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var accepting sync.WaitGroup
	accepting.Go(func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			t.Error("a host was dialled that nobody named")
			_ = connection.Close()
		}
	})
	t.Cleanup(func() { _ = listener.Close(); accepting.Wait() })
	address = "http://" + listener.Addr().String()
	return address, []string{
		"HTTPS_PROXY=" + address, "HTTP_PROXY=" + address, "NO_PROXY=", "https_proxy=", "http_proxy=", "no_proxy=",
		"AWS_EC2_METADATA_SERVICE_ENDPOINT=" + address, "AWS_EC2_METADATA_DISABLED=false",
	}
}

func TestAccProvider_IgnoresAWSSettingsWithoutAWSStore(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ object, profile string }{
		"not configured":     {"", "AWS_PROFILE="},
		"configured":         {fmt.Sprintf("aws = { region = %q }", harness.TestRegion), "AWS_PROFILE="},
		"configured wrongly": {`aws = { profile = "missing" }`, "AWS_PROFILE=missing"},
	} {
		t.Run(name, func(t *testing.T) {
			f := harness.NewFleet(t)
			address, variables := forbiddenHost(t)
			s := harness.NewSession(t, "provider \"billet\" {\n"+test.object+"\n}\n"+f.Config(f.Host(), ""),
				append(variables, "AWS_ENDPOINT_URL="+address, test.profile, "AWS_REGION="+harness.TestRegion,
					"AWS_ACCESS_KEY_ID=AKIDENV", "AWS_SECRET_ACCESS_KEY=x")...)
			s.Apply(0)
			s.Plan(harness.Empty)
		})
	}
}

// The Kubernetes configuration is not even read.
func TestAccProvider_IgnoresKubernetesSettingsWithoutSecret(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	address, variables := forbiddenHost(t)
	s := harness.NewSession(t, c.In(c.Secret(), c.Host(), ""), append(variables,
		"KUBE_HOST="+address, "KUBE_CONFIG_PATH=/nowhere/config", "KUBECONFIG=/nowhere/config")...)
	s.Apply(0)
	s.Plan(harness.Empty)
}

// An endpoint attribute also overrides the environment.
func TestAccProvider_DialsOnlyConfiguredEndpoints(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		address, variables := forbiddenHost(t)
		service := map[string]string{harness.InSecretsManager: "secretsmanager", harness.InParameterStore: "ssm"}[p.Kind]
		variable := map[string]string{
			harness.InSecretsManager: "AWS_ENDPOINT_URL_SECRETS_MANAGER", harness.InParameterStore: "AWS_ENDPOINT_URL_SSM",
		}[p.Kind]
		keys := []string{"AWS_ACCESS_KEY_ID=AKIDENV", "AWS_SECRET_ACCESS_KEY=" + harness.TestSecretKey,
			"AWS_REGION=" + harness.TestRegion}
		object := func(endpoints string) string {
			return "provider \"billet\" {\n  aws = {" + endpoints + "}\n}\n" + c.Authority(p, c.Host(), "")
		}
		for name, test := range map[string]struct {
			config    string
			variables []string
		}{
			"one attribute": {object(fmt.Sprintf(`endpoints = { %s = "%s/prefix/" }`, service, c.Proxy.URL)), nil},
			"an attribute against the environment": {object(fmt.Sprintf(`endpoints = { %s = %q }`, service, c.Proxy.URL)),
				[]string{variable + "=" + address}},
			"the variable of the service": {object(""), []string{variable + "=" + c.Proxy.URL}},
			"the variable of all":         {object(""), []string{"AWS_ENDPOINT_URL=" + c.Proxy.URL}},
			"the one of the service against that of all": {object("skip_credentials_validation = true"),
				[]string{variable + "=" + c.Proxy.URL, "AWS_ENDPOINT_URL=" + address}},
		} {
			c.Proxy.Forget()
			s := harness.NewSession(t, test.config, slices.Concat(variables, keys, test.variables)...)
			s.Apply(0)
			if c.Proxy.Count(p.Read) == 0 {
				t.Errorf("%s: asked %v", name, c.Proxy.Calls())
			}
		}
	})
}

// A request to a service without an endpoint is refused instead of being sent to AWS.
func TestAccProvider_RefusesAssumeRoleWithoutSTSEndpoint(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	_, variables := forbiddenHost(t)
	s := harness.NewSession(t, fmt.Sprintf(`
provider "billet" {
  aws = {
    region      = %q
    access_key  = "AKIDPROVIDER"
    secret_key  = %q
    endpoints   = { secretsmanager = %q }
    assume_role = [{ role_arn = "arn:aws:iam::123456789012:role/writer" }]
  }
}`, harness.TestRegion, harness.TestSecretKey, c.Proxy.URL)+c.Authority(c.Secret(), c.Host(), ""), variables...)
	harness.Wants(t, s.Plan(harness.Refused), "sts."+harness.TestRegion+".amazonaws.com", "Set this service's endpoint")
	c.Asked()
}

func TestAccProvider_RejectsInvalidEndpointURL(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, "")
	host := strings.TrimPrefix(c.Proxy.URL, "http://")
	for _, bad := range []string{host, "ftp://" + host, "http://user:pass@" + host, "http://" + host + "/?x=1"} {
		s.Configure(strings.ReplaceAll(c.In(c.Secret(), c.Host(), ""), c.Proxy.URL, bad))
		harness.Wants(t, s.Plan(harness.Refused), "Invalid connection setting", "endpoints.")
	}
	c.Asked()
}

// recordSigners records the access key and region of each request's signature.
func recordSigners(into *harness.RequestLog) moto.Fault {
	return into.Listen(func(x *moto.Exchange) (string, bool) {
		_, rest, _ := strings.Cut(x.Header.Get("Authorization"), "Credential=")
		scope := strings.Split(rest, "/")
		if len(scope) < 3 {
			return "", false
		}
		return scope[0] + " " + scope[2], true
	})
}

// An attribute beats the environment, which beats the shared files.
func TestAccProvider_CredentialAndRegionPrecedence(t *testing.T) {
	t.Parallel()
	const static = `access_key = "AKIDATTRIBUTE", secret_key = "x"`
	config, credentials := "[default]\nsso_region = us-east-2\n", ""
	for number, profile := range []string{"one", "two"} {
		config += fmt.Sprintf("[profile %s]\nregion = us-west-%d\n", profile, number+1)
		credentials += fmt.Sprintf("[%[1]s]\naws_access_key_id = AKID%[1]s\naws_secret_access_key = x\n", profile)
	}
	for name, test := range map[string]struct {
		object    string
		variables []string
		want      string // the signer, or the parts of an error
	}{
		"a broken SSO stanza beside the environment": {"", []string{"AWS_ACCESS_KEY_ID=AKIDENV",
			"AWS_SECRET_ACCESS_KEY=x", "AWS_REGION=eu-west-2"}, "AKIDENV eu-west-2"},
		"the attribute against the environment": {static + `, region = "eu-west-3"`, []string{
			"AWS_ACCESS_KEY_ID=AKIDENV", "AWS_SECRET_ACCESS_KEY=x", "AWS_REGION=eu-west-2"}, "AKIDATTRIBUTE eu-west-3"},
		"a profile of the environment": {"", []string{"AWS_PROFILE=one"}, "AKIDone us-west-1"},
		"the profile attribute against the environment": {`profile = "two"`,
			[]string{"AWS_PROFILE=one"}, "AKIDtwo us-west-2"},
		"a missing profile": {`profile = "three"`, []string{"AWS_PROFILE=one"},
			`Invalid connection setting|profile|"three"`},
		"no region": {static + ", skip_metadata_api_check = true", nil,
			"Invalid connection setting|region|AWS_REGION"},
	} {
		t.Run(name, func(t *testing.T) {
			c := harness.NewCloud(t)
			home := t.TempDir()
			for file, text := range map[string]string{"config": config, "credentials": credentials} {
				if err := os.WriteFile(filepath.Join(home, file), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			_, variables := forbiddenHost(t)
			var signers harness.RequestLog
			c.Proxy.Inject(recordSigners(&signers))
			object := "provider \"billet\" {\n  aws = { " + test.object + " }\n}\n"
			s := harness.NewSession(t, object+c.Authority(c.Secret(), c.Host(), ""),
				slices.Concat(variables, test.variables, []string{"AWS_ENDPOINT_URL=" + c.Proxy.URL,
					"AWS_CONFIG_FILE=" + filepath.Join(home, "config"),
					"AWS_SHARED_CREDENTIALS_FILE=" + filepath.Join(home, "credentials")})...)
			if parts := strings.Split(test.want, "|"); len(parts) > 1 {
				harness.Wants(t, s.Plan(harness.Refused), parts...)
				c.Asked()
				return
			}
			s.Plan(harness.Changes)
			if got := signers.Distinct(); !slices.Equal(got, []string{test.want}) {
				t.Errorf("signed by %v", got)
			}
		})
	}
}

// The account is checked before the first request to a store.
func TestAccProvider_RefusesDisallowedAccount(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		s := harness.NewSession(t, "")
		for _, guard := range []string{
			`allowed_account_ids = ["210987654321"]`, `forbidden_account_ids = ["123456789012"]`,
		} {
			dir := c.Host()
			c.Mint(dir, wirecerttest.Options{})
			untouched := harness.Untouched(t, dir)
			s.Configure(c.Provider(guard) + c.Authority(p, dir, ""))
			harness.Wants(t, s.Apply(harness.Refused), "Refusing this AWS account", "123456789012")
			c.Asked("GetCallerIdentity")
			untouched()
		}
		s.Configure(c.Provider(`allowed_account_ids = ["123456789012"]`) + c.Authority(p, c.Host(), ""))
		s.Apply(0)
		s.Plan(harness.Empty)
	})
}

// Store requests use the assumed role, and the store's region overrides the provider's region.
func TestAccProvider_AssumesRoleAndUsesStoreRegion(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	var signers harness.RequestLog
	c.Proxy.Inject(recordSigners(&signers))
	p := c.Secret(`region = "us-west-2"`)
	s := harness.NewSession(t, c.Provider(`skip_credentials_validation = true
    assume_role = [{ role_arn = "arn:aws:iam::123456789012:role/writer" }]`)+c.Authority(p, c.Host(), ""))
	s.Apply(0)
	harness.Wants(t, s.State(), `"outcome": "minted"`)
	s.Plan(harness.Empty)
	got := signers.Distinct()
	if c.Proxy.Count("AssumeRole") == 0 || slices.Contains(got, "AKIDPROVIDER us-west-2") {
		t.Errorf("signed by %v", got)
	}
	for _, signer := range got {
		if want := " us-west-2"; signer != "AKIDPROVIDER "+harness.TestRegion && !strings.HasSuffix(signer, want) {
			t.Errorf("signed by %s", signer)
		}
	}
	if c.PublishedDocument(c.Secret()) != "" {
		t.Error("the secret is in the provider's region")
	}
}

// The region of a full ARN applies if the store sets no region.
func TestAccProvider_UsesRegionOfARN(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	c.Empty()
	arn := *c.Described().ARN
	var signers harness.RequestLog
	c.Proxy.Inject(recordSigners(&signers))
	config := strings.Replace(c.In(c.Secret(), c.Host(), ""), fmt.Sprintf("%q", harness.TestRegion), `"us-east-1"`, 1)
	s := harness.NewSession(t, strings.Replace(config, fmt.Sprintf("%q", c.Name), fmt.Sprintf("%q", arn), 1))
	s.Apply(0)
	s.Plan(harness.Empty)
	if got := signers.Distinct(); !slices.Equal(got, []string{"AKIDPROVIDER " + harness.TestRegion}) ||
		secretsmanagerstore.RegionOf(arn) != harness.TestRegion {
		t.Errorf("signed by %v", got)
	}
}

func TestAccProvider_SendsUserAgentToAWS(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		var agents harness.RequestLog
		c.Proxy.Inject(agents.Listen(func(x *moto.Exchange) (string, bool) {
			return x.Header.Get("User-Agent"), true
		}))
		s := harness.NewSession(t, c.Provider(`user_agent = ["fleet/7"]`)+c.Authority(p, c.Host(), ""))
		s.Apply(0)
		if len(agents.All()) == 0 {
			t.Fatal("nothing was asked")
		}
		line, _, _ := strings.Cut(s.Run(0, "version"), "\n")
		want := "terraform-provider-billet/0.1.0 Terraform/" + strings.TrimPrefix(line, "Terraform v") + " "
		if acctest.UnderOpenTofu() {
			want = "terraform-provider-billet/0.1.0 Terraform/" // OpenTofu reports a compatible Terraform version
		}
		for _, agent := range agents.All() {
			if !strings.HasPrefix(agent, want) || !strings.HasSuffix(agent, " fleet/7") {
				t.Errorf("user agent %q, want %q first", agent, want)
			}
		}
	})
}
