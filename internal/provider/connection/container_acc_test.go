package connection_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// serverCertificate describes a server's certificate and its CA, which are each valid for two days.
type serverCertificate struct {
	// serverFrom and caFrom say how far from now each certificate becomes valid.
	serverFrom, caFrom time.Duration
	// extensions are added to the server's certificate.
	extensions []pkix.Extension
}

// serve returns the URL of a server that has such a certificate, and the CA as PEM.
func (c serverCertificate) serve(t *testing.T) (url, ca string) {
	template := func(name string, from time.Duration) *x509.Certificate {
		return &x509.Certificate{Subject: pkix.Name{CommonName: name}, IsCA: name == "ca", BasicConstraintsValid: true,
			NotBefore: time.Now().Add(from), NotAfter: time.Now().Add(from + 48*time.Hour),
			IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	}
	public, private, keyErr := ed25519.GenerateKey(nil)
	issuer, subject := template("ca", c.caFrom), template("server", c.serverFrom)
	subject.ExtraExtensions = c.extensions
	root, rootErr := x509.CreateCertificate(rand.Reader, issuer, issuer, public, private)
	leaf, leafErr := x509.CreateCertificate(rand.Reader, subject, issuer, public, private)
	if err := errors.Join(keyErr, rootErr, leafErr); err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{leaf}, PrivateKey: private}}}
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.URL, connecttest.PEM("CERTIFICATE", root)
}

func secretAt(host, arguments string) string {
	return fmt.Sprintf("provider \"billet\" {\nkubernetes = { host = %q, %s }\n}\n", host, arguments) +
		`resource "billet_memberlist_secret" "test" {}`
}

func TestAccTLS_CertificateOutsideItsDatesNamesTheClock(t *testing.T) {
	t.Parallel()
	// Each case makes a different AWS request the first to meet the certificate.
	for name, test := range map[string]struct {
		dates serverCertificate
		aws   string
	}{
		"expired":       {serverCertificate{serverFrom: -72 * time.Hour}, ""},
		"not yet valid": {serverCertificate{serverFrom: time.Hour}, "skip_credentials_validation = true, skip_requesting_account_id = true"},
		"expired CA":    {serverCertificate{caFrom: -72 * time.Hour}, `assume_role = [{ role_arn = "arn:aws:iam::222222222222:role/r" }]`},
	} {
		t.Run(name, func(t *testing.T) {
			url, ca := test.dates.serve(t)
			cluster := harness.NewSession(t, secretAt(url, fmt.Sprintf("cluster_ca_certificate = %q", ca)))
			s := newProfileSession(t)
			s.Write("ca.pem", ca)
			s.Write("credentials", "[p]\n"+profileKeys)
			s.Write("provider.tf", "provider \"billet\" {\naws = {"+test.aws+"}\n}")
			s.SetEnv(slices.Concat(s.env, []string{"AWS_ENDPOINT_URL=" + url, "AWS_CA_BUNDLE=ca.pem", "AWS_MAX_ATTEMPTS=1"})...)
			for _, output := range []string{cluster.Plan(harness.Refused), s.Plan(harness.Refused)} {
				if strings.Count(output, "clock") != 1 {
					t.Errorf("want the clock named once:\n%s", output)
				}
				for _, wrong := range []string{"configured CA", "proxy", "ca-certificates", "aws.skip_credentials_validation"} {
					harness.WantsNot(t, output, wrong)
				}
			}
		})
	}
}

func TestAccKubernetes_NamesSystemCertificatesOnlyWithoutConfiguredCA(t *testing.T) {
	t.Parallel()
	url := untrustedServer(t, http.NotFoundHandler()).URL
	s := harness.NewSession(t, secretAt(url, ""))
	harness.Wants(t, s.Plan(harness.Refused), "cluster_ca_certificate", "install ca-certificates")
	s.Configure(secretAt(url, fmt.Sprintf("cluster_ca_certificate = %q", connecttest.NewAuthority(t).PEM)))
	harness.WantsNot(t, s.Plan(harness.Refused), "ca-certificates")
}

// The keychain of macOS rejects a cluster's certificate with an error that is no x509.UnknownAuthorityError.
// An unknown critical extension has that effect on every system.
func TestAccKubernetes_AnyUntrustedCertificateNamesTheMissingCA(t *testing.T) {
	t.Parallel()
	url, ca := serverCertificate{extensions: []pkix.Extension{{Id: []int{1, 2, 3}, Critical: true}}}.serve(t)
	s := harness.NewSession(t, secretAt(url, ""))
	harness.Wants(t, s.Plan(harness.Refused), "cluster_ca_certificate")
	s.Configure(secretAt(url, fmt.Sprintf("cluster_ca_certificate = %q", ca)))
	harness.WantsNot(t, s.Plan(harness.Refused), "Check cluster_ca_certificate")
}

func TestAccKubernetes_PluginWithoutInterpreterIsNotCalledMissing(t *testing.T) {
	t.Parallel()
	url, s := untrustedServer(t, http.NotFoundHandler()).URL, harness.NewSession(t, "")
	s.SetEnv("PATH=" + s.Path("") + string(os.PathListSeparator) + os.Getenv("PATH"))
	s.Write("login", "#!/no/such/bash\n")
	s.Write("saved-on-windows", "#!/bin/sh\r\n")
	if err := os.Symlink("gone", s.Path("dangling")); err != nil {
		t.Fatal(err)
	}
	const exists = "the file exists, but its interpreter is missing"
	// The paths are relative, because the test's name with its random suffix can look like a gossip key.
	// The redactor would then remove the name's words from the message too.
	for command, want := range map[string]string{
		"login": exists, "./saved-on-windows": exists, "./dangling": "executable not found",
	} {
		s.Configure(secretAt(url, fmt.Sprintf("exec = { api_version = %q, command = %q }", harness.ExecVersion, command)))
		harness.Wants(t, s.Plan(harness.Refused), want)
	}
}
