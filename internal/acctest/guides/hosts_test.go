package guides_test

import (
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// localController defines stand-ins that run a controller's commands on this machine. Like the real
// ssh, the stand-in joins its arguments and lets a shell parse them again.
const localController = `ssh() { (shift && eval "$*"); }
sudo() { "${1#/usr/local/bin/}" "${@:2}"; }
install() { command install "$1" "${@:6}"; } # drops -o billet -g billet
`

// onController runs a guide's script for a controller with the given state directory, without root
// and without billet's account.
func onController(t *testing.T, dir string, status int, script string) string {
	t.Helper()
	functions := fmt.Sprintf(`terraform-provider-billet() { %s "$@"; }
`, paste.Quote(harness.Binary(t))) + localController
	script = strings.NewReplacer(" ID ", " "+wirecerttest.Deployment+" ", "/var/lib/billet/server", dir).Replace(script)
	return runBash(t, t.TempDir(), status, functions+script, wirecert.HostRootVariable+"="+t.TempDir())
}

func TestHostCommandsGuide_AlertsOnDriftAndExpiry(t *testing.T) {
	t.Parallel()
	programs.Require(t, "openssl")
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		left   time.Duration
		rotate bool
		status int
		want   string
	}{
		"healthy":                    {left: 181 * day, want: "will not expire"},
		"expires soon":               {left: 179 * day, status: 1, want: "will expire"},
		"expired":                    {left: -day, status: 1, want: "will expire"},
		"previous authority expires": {left: 179 * day, rotate: true, status: 1, want: "will expire"},
	} {
		t.Run(name, func(t *testing.T) {
			f, dir := harness.NewFleet(t), filepath.Join(t.TempDir(), "server")
			f.Mint(dir, wirecerttest.Options{NotBefore: time.Now().Add(-400 * day), NotAfter: time.Now().Add(c.left)})
			if c.rotate {
				f.Rotate(dir)
			}
			connecttest.WriteFile(t, dir, "deployment-id", wirecerttest.Deployment+"\n")
			// publish would refuse an expired authority.
			failOn(t, os.WriteFile(f.Store, []byte(f.DocumentOf(dir)), 0o600))
			alert := fmt.Sprintf("authority() { terraform-provider-billet \"$@\" --deployment ID --state-dir %s --store file=%s; }\n",
				dir, paste.Quote(f.Store)) + guideRecipe(t, "host-commands", "Alert on drift and expiry")
			harness.Wants(t, onController(t, dir, c.status, alert), c.want)
			failOn(t, os.Remove(f.Store))
			harness.Wants(t, onController(t, dir, 2, alert), "absent")
		})
	}
}

// serveNodeWire returns a server that, like billet's, takes only TLS 1.3 and asks for a node's certificate.
func serveNodeWire(t *testing.T, until time.Time) *httptest.Server {
	t.Helper()
	certificate, key := connecttest.NewAuthority(t).Issue(t, until, "127.0.0.1")
	pair, err := tls.X509KeyPair([]byte(certificate), []byte(key))
	failOn(t, err)
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.TLS = &tls.Config{
		Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS13, ClientAuth: tls.RequireAnyClientCert,
	}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server
}

func TestHostCommandsGuide_AlertsBeforeTheServersCertificateExpires(t *testing.T) {
	t.Parallel()
	programs.Require(t, "openssl")
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		block := printedBlock(t, "host-commands", "Alert on drift and expiry", "s_client")
		alarm := func(address string, status int) {
			t.Helper()
			runBash(t, t.TempDir(), status, in(strings.Replace(block, "ADDRESS", address, 1)))
		}
		for daysLeft, status := range map[int]int{365: 0, 31: 0, 29: 1, -1: 1} {
			alarm(serveNodeWire(t, time.Now().AddDate(0, 0, daysLeft)).Listener.Addr().String(), status)
		}
		alarm(connecttest.Listen(t, func(peer net.Conn) { _ = peer.Close() }), 1)

		stopped := serveNodeWire(t, time.Now().AddDate(1, 0, 0))
		stopped.Close()
		alarm(stopped.Listener.Addr().String(), 1)
	})
}
