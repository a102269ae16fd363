package livebillet

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"
)

const (
	workflow = "acme/r/.github/workflows/w.yml@refs/heads/main"
	scaleSet = `{"id": 7, "name": "t", "runnerGroupId": 1, "runnerGroupName": "billet",
		"labels": [{"name": "t", "type": "System"}], "RunnerSetting": {}}`
	// unavailableInstallation is the installation ID for which the mock answers 503.
	unavailableInstallation = "503"
)

// startGitHub serves the mock where the namespace's /etc/hosts points github.com. It also writes
// the certificate that billet must trust, and the GitHub App's key.
func (s *sandbox) startGitHub() (io.Closer, error) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		DNSNames:  []string{"github.com", "api.github.com"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(48 * time.Hour),
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	s.githubCA, s.appKey = filepath.Join(s.dir, "github.crt"), filepath.Join(s.dir, "app.pem")
	if err := errors.Join(
		os.WriteFile(s.githubCA, encodePEM("CERTIFICATE", certificate), 0o644),
		os.WriteFile(s.appKey, encodePEM("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(key)), 0o600),
		os.Chown(s.appKey, s.account.UID, s.account.GID),
	); err != nil {
		return nil, err
	}
	listener, err := tls.Listen("tcp", "127.0.0.1:443", &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}},
	})
	if err != nil {
		return nil, err
	}
	server := &http.Server{
		Handler:  http.HandlerFunc(serveGitHub),
		ErrorLog: log.New(io.Discard, "", 0), // stopping billet interrupts handshakes
	}
	go func() { _ = server.Serve(listener) }() // returns when the server is closed
	return server, nil
}

// serveGitHub implements enough of GitHub's API for billet to open a session on an empty job queue.
func serveGitHub(w http.ResponseWriter, r *http.Request) {
	switch path := r.URL.Path; {
	case strings.Contains(path, "/installations/"+unavailableInstallation+"/"):
		w.WriteHeader(http.StatusServiceUnavailable)
	case strings.Contains(path, "access_tokens"), strings.HasSuffix(path, "registration-token"):
		w.WriteHeader(http.StatusCreated)
		fmt.Fprint(w, `{"token": "x", "expires_at": "2099-01-01T00:00:00Z"}`)
	case strings.HasSuffix(path, "runner-registration"):
		encode := base64.RawURLEncoding.EncodeToString
		fmt.Fprintf(w, `{"url": "https://api.github.com/tenant/1/", "token": "%s.%s.eA"}`,
			encode([]byte(`{"alg": "RS256"}`)),
			encode(fmt.Appendf(nil, `{"exp": %d}`, time.Now().Add(time.Hour).Unix())))
	case strings.Contains(path, "runnergroups"):
		fmt.Fprint(w, `{"count": 1, "value": [{"id": 1, "name": "billet"}]}`)
	case strings.Contains(path, "runner-groups/1"):
		fmt.Fprintf(w, `{"restricted_to_workflows": true, "selected_workflows": [%q]}`, workflow)
	case strings.HasSuffix(path, "/sessions"):
		fmt.Fprintf(w, `{"sessionId": "3f8a1c22-0000-4000-8000-000000000001", "ownerName": "o",
			"runnerScaleSet": %s, "messageQueueUrl": "https://api.github.com/queue",
			"messageQueueAccessToken": "q", "statistics": {}}`, scaleSet)
	case strings.Contains(path, "/sessions/"), r.Method == http.MethodDelete:
		w.WriteHeader(http.StatusNoContent)
	case strings.Contains(path, "runnerscalesets"):
		fmt.Fprintf(w, `{"count": 1, "value": [%s]}`, scaleSet)
	case strings.HasPrefix(path, "/queue"):
		time.Sleep(time.Second) // billet polls again at once
		w.WriteHeader(http.StatusAccepted)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func encodePEM(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}
