package connection_test

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// untrustedServer has a certificate for example.com and 127.0.0.1 that no system trusts.
func untrustedServer(t *testing.T, handler http.Handler) *httptest.Server {
	server := httptest.NewUnstartedServer(handler)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return server
}

func TestAccAWS_UntrustedCertificateNamesCABundle(t *testing.T) {
	t.Parallel()
	// Each case makes a different request the first to meet the certificate.
	for name, test := range map[string]struct{ arguments, profile string }{
		"identity":        {},
		"store":           {arguments: "skip_credentials_validation = true, skip_requesting_account_id = true"},
		"configured role": {arguments: `assume_role = [{ role_arn = "arn:aws:iam::222222222222:role/r" }]`},
		"profile's role":  {profile: profileRole + "source_profile = p\n"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newProfileSession(t)
			upstream, err := url.Parse(s.cloud.Proxy.URL)
			if err != nil {
				t.Fatal(err)
			}
			inspector := untrustedServer(t, httputil.NewSingleHostReverseProxy(upstream))
			s.Write("ca.pem", connecttest.PEM("CERTIFICATE", inspector.Certificate().Raw))
			s.Write("credentials", "[p]\n"+profileKeys)
			s.Write("config", "[profile p]\n"+test.profile)
			configure := func(bundle string, variables ...string) {
				s.Write("provider.tf", "provider \"billet\" {\naws = {\n"+test.arguments+"\n"+bundle+"\n}\n}")
				s.SetEnv(slices.Concat(s.env, variables, []string{"AWS_ENDPOINT_URL=" + inspector.URL, "AWS_MAX_ATTEMPTS=1"})...)
			}
			configure("")
			output := s.Plan(harness.Refused)
			harness.Wants(t, output, "inspects TLS", "AWS_CA_BUNDLE", "aws.custom_ca_bundle", "replaces the system's", "ca-certificates")
			harness.WantsNot(t, output, "aws.skip_credentials_validation")

			configure(`custom_ca_bundle = "ca.pem"`)
			s.Plan(harness.Changes)
			configure("", "AWS_CA_BUNDLE="+s.Path("ca.pem"))
			s.Plan(harness.Changes)
		})
	}
}
