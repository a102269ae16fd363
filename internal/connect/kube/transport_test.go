package kube

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

func TestTransport_ConfiguredProxyOverridesEnvironment(t *testing.T) {
	const password = "proxy-password"
	server := newServer(t, serveSecret, "api.test")
	address := server.Listener.Addr().String()
	ours := connecttest.NewTunnel(t, address, password)
	around := connecttest.NewTunnel(t, address, "")
	withPassword := strings.Replace(ours.URL, "http://", "http://u:"+password+"@", 1)
	k := server.settings()
	k.Host = "https://api.test:6443"

	env := connecttest.Variables{"HTTPS_PROXY": around.URL}
	k.ProxyURL = withPassword
	if _, err := get(t, mustOpen(t, k, openerIn(env))); err != nil {
		t.Fatal(err)
	}
	if ours.Asked() != "CONNECT api.test:6443" || around.Asked() != "" {
		t.Errorf("ours saw %q, the other %q", ours.Asked(), around.Asked())
	}
	if got := server.requests()[0]; got.protocol != "HTTP/2.0" || got.serverName != "api.test" {
		t.Errorf("through the tunnel: %s for %q", got.protocol, got.serverName)
	}

	k.ProxyURL = ""
	if _, err := get(t, mustOpen(t, k, openerIn(env))); err != nil {
		t.Fatal(err)
	}
	env["KUBE_PROXY_URL"] = withPassword
	if _, err := get(t, mustOpen(t, k, openerIn(env))); err != nil {
		t.Fatal(err)
	}
	if around.Asked() != "CONNECT api.test:6443" ||
		ours.Asked() != "CONNECT api.test:6443, CONNECT api.test:6443" {
		t.Errorf("ours saw %q, the other %q", ours.Asked(), around.Asked())
	}

	direct := mustOpen(t, server.settings(),
		openerIn(connecttest.Variables{"https_proxy": around.URL, "NO_PROXY": "127.0.0.0/8"}))
	_, _ = get(t, direct)
	if around.Asked() != "CONNECT api.test:6443" {
		t.Errorf("NO_PROXY is not kept: %s", around.Asked())
	}
}

func TestTransport_ProxyRejectionOmitsPassword(t *testing.T) {
	server := newServer(t, serveSecret, "api.test")
	proxy := connecttest.NewTunnel(t, server.Listener.Addr().String(), "right-password")
	k := server.settings()
	k.Host, k.ProxyURL = "https://api.test", strings.Replace(
		proxy.URL, "http://", "http://u:Zk3vQ8mTx1Wp9@", 1)
	_, err := get(t, mustOpen(t, k, openerIn(connecttest.Variables{})))
	if err == nil || !strings.Contains(err.Error(), "Proxy Authentication Required") ||
		leaktest.Shows(err.Error(), "Zk3vQ8mTx1Wp9") || len(server.requests()) != 0 {
		t.Errorf("error: %v", err)
	}
}

// Covers a certificate with the wrong name or the wrong CA, and the setting that corrects each.
func TestTransport_VerifiesServerCertificate(t *testing.T) {
	const inside = "inside.test"
	server := newServer(t, serveSecret, inside)
	other := connecttest.NewAuthority(t)
	yes := true
	unknown := func(err error) bool {
		var want x509.UnknownAuthorityError
		return errors.As(err, &want)
	}
	name := func(err error) bool {
		var want x509.HostnameError
		return errors.As(err, &want)
	}
	// The system's verifier chooses the error's type, which differs on macOS.
	untrusted := func(err error) bool { return failure.CauseOf(err) == failure.Untrusted }
	fine := func(err error) bool { return err == nil }
	for title, test := range map[string]struct {
		change func(*kubeconfig.Settings)
		right  func(error) bool
		says   string
	}{
		"another name":    {func(*kubeconfig.Settings) {}, name, "tls_server_name"},
		"tls_server_name": {func(k *kubeconfig.Settings) { k.TLSServerName = inside }, fine, ""},
		"a wrong tls_server_name": {func(k *kubeconfig.Settings) { k.TLSServerName = "x.test" }, name,
			"tls_server_name"},
		"another authority": {func(k *kubeconfig.Settings) {
			k.ClusterCACertificate,
				k.TLSServerName = other.PEM, inside
		}, unknown, "cluster_ca_certificate"},
		"the system's authorities": {func(k *kubeconfig.Settings) {
			k.ClusterCACertificate,
				k.TLSServerName = "", inside
		}, untrusted, "cluster_ca_certificate"},
		"two authorities, CR LF": {func(k *kubeconfig.Settings) {
			k.ClusterCACertificate = connecttest.CRLF(other.PEM + k.ClusterCACertificate)
			k.TLSServerName = inside
		}, fine, ""},
		"insecure": {func(k *kubeconfig.Settings) { k.ClusterCACertificate, k.Insecure = "", &yes }, fine,
			""},
	} {
		t.Run(title, func(t *testing.T) {
			before := len(server.requests())
			k := server.settings()
			test.change(&k)
			started := time.Now()
			_, err := get(t, mustOpen(t, k, openerIn(connecttest.Variables{})))
			if !test.right(err) || (err != nil && !strings.Contains(err.Error(), test.says)) {
				t.Errorf("error: %v", err)
			}
			var request *RequestError
			if errors.As(err, &request) && (attemptsOf(err) != 1 || len(server.requests()) != before) {
				t.Errorf("%d attempts in %s", attemptsOf(err), time.Since(started))
			}
		})
	}
}

func TestTransport_AuthenticatesWithClientCertificate(t *testing.T) {
	server := newServer(t, serveSecret)
	cert, key := server.ca.Issue(t, time.Now().Add(time.Hour), "ada")
	k := kubeconfig.Settings{
		Host: server.URL, ClusterCACertificate: server.ca.PEM,
		ClientCertificate: cert, ClientKey: setting.NewSecret(key),
	}
	if _, err := get(t, mustOpen(t, k,
		openerIn(connecttest.Variables{"KUBE_TOKEN": "e"}))); err != nil {
		t.Fatal(err)
	}
	if got := server.requests()[0]; got.peer != "ada" || got.header.Get("Authorization") != "" {
		t.Errorf("certificate of %q, authorization %q", got.peer, got.header.Get("Authorization"))
	}
}

func TestGet_ReportsTokenExpiryAfter401(t *testing.T) {
	server := newServer(t, func(w http.ResponseWriter, _ *http.Request, _ int) {
		connecttest.WriteJSON(w, 401, status(401, "Unauthorized", "Unauthorized"))
	})
	expired := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	claims := base64.RawURLEncoding.EncodeToString([]byte(`{"exp":1767323045}`))
	k := server.settings()
	k.Token = setting.NewSecret("e30." + claims + ".c2ln")
	_, err := get(t, mustOpen(t, k, openerIn(connecttest.Variables{})))
	if err == nil || !strings.Contains(err.Error(), "expired at "+expired.Format(time.RFC3339)) ||
		len(server.requests()) != 1 {
		t.Errorf("error: %v", err)
	}
}

// Following a redirect would send the credential to an address that the response chooses.
func TestTransport_DoesNotFollowRedirects(t *testing.T) {
	thief := newServer(t, serveSecret)
	server := newServer(t, func(w http.ResponseWriter, r *http.Request, _ int) {
		http.Redirect(w, r, thief.URL+r.URL.Path, http.StatusTemporaryRedirect)
	})
	_, err := get(t, mustOpen(t, server.settings(), openerIn(connecttest.Variables{})))
	if err == nil || !strings.Contains(err.Error(), "307") || len(thief.requests()) != 0 {
		t.Errorf("%d requests followed: %v", len(thief.requests()), err)
	}
}

func TestTransport_KeepsPathPrefixOfHost(t *testing.T) {
	server := newServer(t, serveSecret)
	k := server.settings()
	k.Host += "/k8s/clusters/c-1/"
	if _, err := get(t, mustOpen(t, k, openerIn(connecttest.Variables{}))); err != nil {
		t.Fatal(err)
	}
	want := "/k8s/clusters/c-1/api/v1/namespaces/" + testNamespace + "/secrets/" + testName
	if got := server.requests()[0].path; got != want {
		t.Errorf("path %s", got)
	}
}

func TestTransport_ReportsPlainHTTPServerAtHTTPSAddress(t *testing.T) {
	plain := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(plain.Close)
	k := kubeconfig.Settings{Host: plain.Listener.Addr().String(), Token: setting.NewSecret(testToken)}
	_, err := get(t, mustOpen(t, k, openerIn(connecttest.Variables{})))
	var request *RequestError
	var record tls.RecordHeaderError
	if !errors.As(err, &request) || attemptsOf(err) != 1 ||
		!(errors.Is(err, http.ErrSchemeMismatch) || errors.As(err, &record)) {
		t.Errorf("error: %v", err)
	}
}

// A rejected TLS handshake would be rejected again.
func TestTransport_DoesNotRetryRejectedHandshake(t *testing.T) {
	ca := connecttest.NewAuthority(t)
	cert, key := ca.Issue(t, time.Now().Add(time.Hour), "127.0.0.1")
	pair, err := tls.X509KeyPair([]byte(cert), []byte(key))
	if err != nil {
		t.Fatal(err)
	}
	strict := httptest.NewUnstartedServer(http.NotFoundHandler())
	strict.Config.ErrorLog = log.New(io.Discard, "", 0)
	strict.TLS = &tls.Config{
		Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAndVerifyClientCert,
		ClientCAs: x509.NewCertPool(),
	}
	strict.StartTLS()
	t.Cleanup(strict.Close)
	k := kubeconfig.Settings{Host: strict.URL, ClusterCACertificate: ca.PEM,
		Token: setting.NewSecret(testToken)}
	_, err = get(t, mustOpen(t, k, openerIn(connecttest.Variables{})))
	var request *RequestError
	if !errors.As(err, &request) || attemptsOf(err) != 1 ||
		!strings.Contains(err.Error(), "certificate required") {
		t.Errorf("error: %v", err)
	}
}

func TestTransport_RequestsCompressionUnlessDisabled(t *testing.T) {
	for field, want := range map[string]string{"": "gzip", ", disable-compression: true": ""} {
		server := newServer(t, serveSecret)
		text := connecttest.Kubeconfig("p", server.URL, server.ca.PEM, "t")
		text = strings.Replace(text, "}\nusers", field+"}\nusers", 1)
		path := connecttest.WriteFile(t, t.TempDir(), "config", text)
		c := mustOpen(t, kubeconfig.Settings{ConfigPath: path}, openerIn(connecttest.Variables{}))
		if _, err := get(t, c); err != nil {
			t.Fatal(err)
		}
		if got := server.requests()[0].header.Get("Accept-Encoding"); got != want {
			t.Errorf("%q: Accept-Encoding %q", field, got)
		}
	}
}
