package connection_test

import (
	"fmt"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

const proxyPassword = "Xq7WzKp2Lm9Rt4Vb"

// proxyVariable names the tunnel with its credentials, under the scheme.
func proxyVariable(scheme string, tunnel *connecttest.Tunnel) string {
	return "HTTPS_PROXY=" + strings.Replace(tunnel.URL, "http://", scheme+"://u:"+proxyPassword+"@", 1)
}

func wantOnlySchemeAdvice(t *testing.T, output string, tunnel *connecttest.Tunnel) {
	t.Helper()
	harness.Wants(t, output, "the proxy "+tunnel.Listener.Addr().String(), "http://")
	for _, wrong := range []string{"first record", "gone for good", "A new cluster", "aws.skip_credentials", proxyPassword} {
		harness.WantsNot(t, output, wrong)
	}
}

func TestAccKubernetes_PlainProxyUnderHTTPSIsNamed(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	tunnel := connecttest.NewTunnel(t, e.RecordingProxy.Address(), proxyPassword)
	s := harness.NewSession(t, fmt.Sprintf(`
provider "billet" {
  kubernetes = { host = "https://api.example.test", cluster_ca_certificate = %q, token = %q, tls_server_name = %q }
}
`, e.RecordingProxy.CA, e.Account.Token, acctest.RecordingProxyHost)+e.TestResource(""), proxyVariable("http", tunnel))
	s.Apply(0)
	s.SetEnv(proxyVariable("https", tunnel))
	wantOnlySchemeAdvice(t, s.Plan(harness.Refused), tunnel)
}

func TestAccAWS_PlainProxyUnderHTTPSIsNamed(t *testing.T) {
	t.Parallel()
	for name, arguments := range map[string]string{
		"identity": "",
		"store":    "skip_credentials_validation = true, skip_requesting_account_id = true",
		"role":     `assume_role = [{ role_arn = "arn:aws:iam::222222222222:role/r" }]`,
	} {
		t.Run(name, func(t *testing.T) {
			s := newProfileSession(t)
			upstream, err := url.Parse(s.cloud.Proxy.URL)
			if err != nil {
				t.Fatal(err)
			}
			service := untrustedServer(t, httputil.NewSingleHostReverseProxy(upstream))
			tunnel := connecttest.NewTunnel(t, service.Listener.Addr().String(), proxyPassword)
			s.Write("credentials", "[p]\n"+profileKeys)
			s.Write("config", "[profile p]\n")
			s.Write("provider.tf", "provider \"billet\" {\naws = {\ninsecure = true\n"+arguments+"\n}\n}")
			use := func(scheme string) {
				s.SetEnv(slices.Concat(s.env, []string{
					"AWS_ENDPOINT_URL=https://aws.example.test", "AWS_MAX_ATTEMPTS=1", proxyVariable(scheme, tunnel)})...)
			}
			use("https")
			wantOnlySchemeAdvice(t, s.Plan(harness.Refused), tunnel)
			use("http")
			s.Plan(harness.Changes)
		})
	}
}
