package playbooks_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/livebillet"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// The test binary acts as billet when it runs under one of these names. Each name stands for one
// version of billet. Only the later version names the previous authority in a rotated certificate.
const (
	augustStandIn = "billet-august"
	laterStandIn  = "billet-later"
)

// standInConfig is how a stand-in's billet.yaml begins.
const standInConfig = "server:\n  listen: %q\n  state_dir: %q\n"

// runStandIn is "billet ca rotate", "billet ca retire", "billet nodes pending --all" or "billet node".
func runStandIn(name string, arguments []string) error {
	config := slices.Index(arguments, "--config")
	if config < 1 || config != len(arguments)-2 {
		return fmt.Errorf("unexpected arguments %q", arguments)
	}
	command := strings.Join(arguments[:config], " ")
	if command == "node" {
		// The test holds the other end of the pipe, so the node cannot outlive the test.
		_, err := io.Copy(io.Discard, os.Stdin)
		return err
	}
	text, err := os.ReadFile(arguments[config+1])
	if err != nil {
		return err
	}
	var listen, dir string
	if _, err := fmt.Sscanf(string(text), standInConfig, &listen, &dir); err != nil {
		return err
	}
	if os.Getuid() == 0 {
		return errors.New("the service account could not open keys that root wrote")
	}
	ctx := context.Background()
	switch {
	case command == "ca rotate" && name == augustStandIn:
		_, _, err = hostsim.RotateUnnamed(ctx, dir)
	case command == "ca rotate":
		_, _, err = hostsim.Rotate(ctx, dir)
	case command == "ca retire --force":
		err = hostsim.Retire(ctx, dir)
	case command == "ca retire": // without the flag, billet only prints advice
	case command == "nodes pending --all":
		err = printAdmitted(dir)
	default:
		err = fmt.Errorf("unexpected arguments %q", arguments)
	}
	return err
}

// admittedDir returns the stand-in's ledger, which has an empty file for each admitted node.
func admittedDir(stateDir string) string { return filepath.Join(filepath.Dir(stateDir), "admitted") }

func printAdmitted(stateDir string) error {
	nodes, err := os.ReadDir(admittedDir(stateDir))
	if err != nil {
		return err
	}
	if len(nodes) == 0 {
		fmt.Println("No nodes are waiting to be approved.")
		return nil
	}
	fmt.Println("NODE  FINGERPRINT  STATE  HOW  ASKED")
	for _, n := range nodes {
		fmt.Println(n.Name(), " SHA256:any  approved  issued  2026-08-01T00:00:00Z")
	}
	fmt.Println("\nCompare a fingerprint against what the node printed on its own console.")
	return nil
}

// standIn models a running server as the authorities that it loaded, and a listener.
type standIn struct {
	t         *testing.T
	dir, name string
	service   livebillet.Account
	// serving is nil while no controller serves.
	serving atomic.Pointer[standInServer]
	// beforeListening is how the next server to start treats its first connections.
	beforeListening atomic.Pointer[slowStart]
}

// slowStart models a server that does not answer its first connections.
type slowStart struct {
	connections int
	// reply is sent in place of a handshake.
	reply string
}

type standInServer struct {
	controller string
	// authorities holds the current authority, followed by the previous authority in an overlap.
	authorities []tls.Certificate
	bundle      []byte
	certificate wirecerttest.Pair
	// start is used only by the controller's listener.
	start slowStart
}

func newStandIn(t *testing.T, name string) *standIn {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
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

// serviceAccount returns the account that billet runs as. If the tests run as root, that is the
// user "nobody", so that the playbooks have to switch users.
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
		config: filepath.Join(s.dir, name+" $HOME.yaml"), exited: func() bool { return false }}
	must(s.t, os.MkdirAll(c.stateDir, 0o755))
	must(s.t, os.Chown(c.stateDir, s.service.UID, s.service.GID))
	must(s.t, os.Mkdir(admittedDir(c.stateDir), 0o755))
	c.issue = func(name string) *node {
		must(s.t, os.WriteFile(filepath.Join(admittedDir(c.stateDir), name), nil, 0o644))
		return s.issue(name)
	}
	c.deny = func(name string) { must(s.t, os.Remove(filepath.Join(admittedDir(c.stateDir), name))) }
	c.appKey = filepath.Join(s.dir, name, "app.pem")
	must(s.t, os.WriteFile(c.appKey, nil, 0o600))
	c.port = s.listen(name)
	// The listener is on loopback, but the address is a wildcard, for which billet uses TLS.
	must(s.t, os.WriteFile(c.config, fmt.Appendf(nil, standInConfig, "0.0.0.0:"+c.port, c.stateDir), 0o644))
	c.stop = func() {
		if server := s.serving.Load(); server != nil && server.controller == name {
			s.serving.Store(nil)
		}
	}
	c.standBy = func() error {
		c.stop()
		_, err := os.Stat(c.appKey)
		return err
	}
	c.serve = func() error {
		if err := c.standBy(); err != nil {
			return err
		}
		server, err := loadServer(c)
		if start := s.beforeListening.Swap(nil); start != nil && err == nil {
			server.start = *start
		}
		s.serving.Store(server)
		return err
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

func (s *standIn) addStray(c *controller) *controller {
	stray := s.addController("stray")
	stray.serve = func() error {
		server, err := loadServer(&controller{name: c.name, stateDir: stray.stateDir})
		s.serving.Store(server)
		return err
	}
	return stray
}

// listen returns the controller's node port. A controller that does not serve closes each
// connection, so that it keeps its port.
func (s *standIn) listen(name string) string {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(s.t, err)
	s.t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			switch server := s.serving.Load(); {
			case server == nil || server.controller != name:
			case server.start.connections > 0:
				server.start.connections--
				// Closing with the client's hello unread would reset the connection, and drop the reply.
				connection.Read(make([]byte, 1<<14))
				connection.Write([]byte(server.start.reply))
			default:
				// The later billet demands a client certificate, which the probe does not have.
				tls.Server(connection, &tls.Config{
					MinVersion: tls.VersionTLS13, ClientAuth: tls.RequireAnyClientCert,
					Certificates: []tls.Certificate{{
						Certificate: [][]byte{server.certificate.Certificate.Raw}, PrivateKey: server.certificate.Key,
					}},
				}).Handshake()
			}
			connection.Close()
		}
	}()
	return strconv.Itoa(listener.Addr().(*net.TCPAddr).Port)
}

func loadServer(c *controller) (server *standInServer, err error) {
	server = &standInServer{controller: c.name}
	for _, name := range []string{"ca", "ca-previous"} {
		path := filepath.Join(c.stateDir, "ca", name)
		pair, err := tls.LoadX509KeyPair(path+".crt", path+".key")
		if name == "ca-previous" && errors.Is(err, os.ErrNotExist) {
			break
		}
		if err != nil {
			return nil, err
		}
		server.authorities = append(server.authorities, pair)
		server.bundle = append(server.bundle, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Leaf.Raw})...)
	}
	// In an overlap, the previous authority signs the server's certificate.
	server.certificate, err = newLeaf("server", server.authorities[len(server.authorities)-1])
	return server, err
}

func (s *standIn) issue(name string) *node {
	n := &node{name: name, certificate: filepath.Join(s.dir, name+" $HOME.crt"),
		trustBundle: filepath.Join(s.dir, name+"-ca.crt"), config: filepath.Join(s.dir, name+".yaml"),
		key: filepath.Join(s.dir, name+"-key.pem"), program: filepath.Join(s.t.TempDir(), livebillet.NodeProgram)}
	must(s.t, os.WriteFile(n.config,
		fmt.Appendf(nil, "node:\n  tls: {cert: %q, key: %q, ca: %q}\n", n.certificate, n.key, n.trustBundle), 0o644))
	n.start = func() { s.startNode(n) }
	n.renew = func() {
		server := s.serving.Load()
		leaf, err := newLeaf(name, server.authorities[0])
		must(s.t, errors.Join(err, os.WriteFile(n.certificate, leaf.CertificatePEM, 0o644),
			os.WriteFile(n.key, leaf.KeyPEM, 0o600), os.WriteFile(n.trustBundle, server.bundle, 0o644)))
	}
	n.connect = func() error {
		server := s.serving.Load()
		if server == nil {
			return errors.New("no controller serves")
		}
		certificate, certificateErr := os.ReadFile(n.certificate)
		nodeBundle, bundleErr := os.ReadFile(n.trustBundle)
		must(s.t, errors.Join(certificateErr, bundleErr))
		return errors.Join(verify(certificate, server.bundle), verify(server.certificate.CertificatePEM, nodeBundle))
	}
	n.renew()
	return n
}

func (s *standIn) startNode(n *node) {
	must(s.t, os.Link(s.binary(), n.program))
	process := exec.Command(n.program, "node", "--config", n.config)
	input, err := process.StdinPipe()
	must(s.t, errors.Join(err, process.Start()))
	s.t.Cleanup(func() { must(s.t, errors.Join(input.Close(), process.Wait())) })
}

func newLeaf(name string, authority tls.Certificate) (wirecerttest.Pair, error) {
	return wirecerttest.NewPair(wirecerttest.Options{
		Issuer: authority.Leaf, IssuerKey: authority.PrivateKey.(*ecdsa.PrivateKey),
		Change: func(c *x509.Certificate) {
			c.Subject.CommonName, c.KeyUsage = name, x509.KeyUsageDigitalSignature
			c.IsCA, c.MaxPathLenZero = false, false
		},
	})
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
