package playbooks_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/livebillet"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// The test binary acts as billet ca when it runs under one of these names. Only the later billet
// names the predecessor in a rotated certificate.
const (
	augustStandIn = "billet-august"
	laterStandIn  = "billet-later"
)

// runStandIn is "billet ca rotate" or "billet ca retire". The configuration file holds only the
// state directory's path.
func runStandIn(name string, arguments []string) error {
	config := slices.Index(arguments, "--config")
	if len(arguments) < 4 || arguments[0] != "ca" || config != len(arguments)-2 {
		return fmt.Errorf("unexpected arguments %q", arguments)
	}
	dir, err := os.ReadFile(arguments[config+1])
	if err != nil {
		return err
	}
	if os.Getuid() == 0 {
		return errors.New("the service account could not open keys that root wrote")
	}
	switch ctx := context.Background(); {
	case arguments[1] == "rotate" && name == augustStandIn:
		_, _, err = hostsim.RotateUnnamed(ctx, string(dir))
	case arguments[1] == "rotate":
		_, _, err = hostsim.Rotate(ctx, string(dir))
	case slices.Contains(arguments, "--force"): // without the flag, billet only prints advice
		err = hostsim.Retire(ctx, string(dir))
	}
	return err
}

// standIn models a running server as the copy of ca/ that the server's last start made.
type standIn struct {
	t         *testing.T
	dir, name string
	service   livebillet.Account
}

func newStandIn(t *testing.T, name string) *standIn {
	t.Helper()
	// The service account cannot enter the directory of t.TempDir.
	dir, err := os.MkdirTemp("", "billet")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	must(t, os.Chmod(dir, 0o755))
	self, err := os.Executable()
	must(t, err)
	if os.Link(self, filepath.Join(dir, name)) != nil {
		must(t, exec.Command("cp", self, filepath.Join(dir, name)).Run())
	}
	return &standIn{t: t, dir: dir, name: name, service: serviceAccount(t)}
}

// serviceAccount is nobody under root, so that the playbooks have to change the user.
func serviceAccount(t *testing.T) livebillet.Account {
	t.Helper()
	account, err := user.Current()
	if os.Getuid() == 0 {
		account, err = user.Lookup("nobody")
	}
	must(t, err)
	group, err := user.LookupGroupId(account.Gid)
	must(t, err)
	uid, uidErr := strconv.Atoi(account.Uid)
	gid, gidErr := strconv.Atoi(account.Gid)
	must(t, errors.Join(uidErr, gidErr))
	return livebillet.Account{User: account.Username, Group: group.Name, UID: uid, GID: gid}
}

func (s *standIn) binary() string              { return filepath.Join(s.dir, s.name) }
func (s *standIn) account() livebillet.Account { return s.service }

func (s *standIn) addController(name string) *controller {
	// A shell or the command module would expand $HOME.
	c := &controller{name: name, stateDir: filepath.Join(s.dir, name, "it's a dir"),
		config: filepath.Join(s.dir, name+" $HOME.yaml"), issue: s.issue}
	must(s.t, os.MkdirAll(c.stateDir, 0o755))
	must(s.t, os.Chown(c.stateDir, s.service.UID, s.service.GID))
	must(s.t, os.WriteFile(c.config, []byte(c.stateDir), 0o644))
	loaded, serving := filepath.Join(s.dir, "loaded"), filepath.Join(s.dir, "serving")
	c.restart = fmt.Sprintf("if %s; then %s && %s; fi", paste.Command("grep", "-qx", name, serving),
		paste.Command("rm", "-rf", loaded), paste.Command("cp", "-R", c.stateDir+"/ca", loaded))
	c.serve = func() {
		must(s.t, os.WriteFile(serving, []byte(name), 0o644))
		must(s.t, exec.Command("sh", "-c", c.restart).Run())
	}
	c.ca = func(arguments ...string) {
		words := slices.Concat([]string{s.binary(), "ca"}, arguments, []string{"--config", c.config})
		if os.Getuid() == 0 {
			words = append([]string{"runuser", "-u", s.service.User, "--"}, words...)
		}
		if output, err := exec.Command(words[0], words[1:]...).CombinedOutput(); err != nil {
			s.t.Fatalf("%v: %s", err, output)
		}
	}
	return c
}

// loaded returns the server's current authority, followed by the previous authority in an overlap.
func (s *standIn) loaded() (authorities []tls.Certificate, bundle []byte) {
	for _, name := range []string{"ca", "ca-previous"} {
		path := filepath.Join(s.dir, "loaded", name)
		pair, err := tls.LoadX509KeyPair(path+".crt", path+".key")
		if name == "ca-previous" && errors.Is(err, os.ErrNotExist) {
			break
		}
		must(s.t, err)
		authorities = append(authorities, pair)
		bundle = append(bundle, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Leaf.Raw})...)
	}
	return authorities, bundle
}

func (s *standIn) issue(name string) *node {
	n := &node{name: name, certificate: filepath.Join(s.dir, name+" $HOME.crt"),
		trustBundle: filepath.Join(s.dir, name+"-ca.crt")}
	n.renew = func() {
		authorities, bundle := s.loaded()
		must(s.t, os.WriteFile(n.certificate, s.leaf(name, authorities[0]).CertificatePEM, 0o644))
		must(s.t, os.WriteFile(n.trustBundle, bundle, 0o644))
	}
	n.connect = func() error {
		authorities, serverBundle := s.loaded()
		certificate, certificateErr := os.ReadFile(n.certificate)
		nodeBundle, bundleErr := os.ReadFile(n.trustBundle)
		must(s.t, errors.Join(certificateErr, bundleErr))
		// In an overlap, the previous authority signs the server's certificate.
		server := s.leaf("server", authorities[len(authorities)-1])
		return errors.Join(verify(certificate, serverBundle), verify(server.CertificatePEM, nodeBundle))
	}
	n.renew()
	return n
}

func (s *standIn) leaf(name string, authority tls.Certificate) wirecerttest.Pair {
	pair, err := wirecerttest.NewPair(wirecerttest.Options{
		Issuer: authority.Leaf, IssuerKey: authority.PrivateKey.(*ecdsa.PrivateKey),
		Change: func(c *x509.Certificate) {
			c.Subject.CommonName, c.KeyUsage = name, x509.KeyUsageDigitalSignature
			c.IsCA, c.MaxPathLenZero = false, false
		},
	})
	must(s.t, err)
	return pair
}

func verify(certificatePEM, bundle []byte) error {
	block, _ := pem.Decode(certificatePEM)
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(bundle)
	_, err = certificate.Verify(x509.VerifyOptions{Roots: roots})
	return err
}
