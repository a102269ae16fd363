package playbooks_test

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// reportPlaybook is the last play of status. The inventory holds the hosts' answers, because asking
// hundreds of hosts would take minutes. Only an edited bundle is read from its file.
const reportPlaybook = `
- hosts: edited-*
  connection: local
  gather_facts: false
  vars: {ansible_python_interpreter: "{{ ansible_playbook_python }}", ansible_pipelining: true}
  tasks:
    - billetdev.authority.certificate_info: {cert: /dev/null, ca: "{{ inventory_hostname }}.crt", key: "", root: ""}
      register: found
- hosts: localhost
  gather_facts: false
  tasks:
    - billetdev.authority.report_status:
        controllers: "{{ groups.controllers }}"
        hosts: "{{ groups.nodes }}"
        doubtful: []
        unloadable: []
        abandoned: []
`

const serverName = "controller.test"

// peer is one end of a connection.
type peer struct {
	leaf   wirecerttest.Pair
	bundle []string
}

func newPeer(t *testing.T, signer wirecerttest.Pair, trusted ...wirecerttest.Pair) peer {
	t.Helper()
	leaf, err := wirecerttest.NewPair(wirecerttest.Options{Issuer: signer.Certificate, IssuerKey: signer.Key,
		Change: func(c *x509.Certificate) {
			c.Subject.CommonName, c.DNSNames, c.IsCA, c.MaxPathLenZero = "peer", []string{serverName}, false, false
		}})
	must(t, err)
	p := peer{leaf: leaf}
	for _, authority := range trusted {
		p.bundle = append(p.bundle, string(authority.CertificatePEM))
	}
	return p
}

func (p peer) config() *tls.Config {
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM([]byte(strings.Join(p.bundle, "")))
	return &tls.Config{
		MinVersion: tls.VersionTLS13, ServerName: serverName,
		RootCAs: pool, ClientCAs: pool, ClientAuth: tls.RequireAndVerifyClientCert,
		Certificates: []tls.Certificate{{Certificate: [][]byte{p.leaf.Certificate.Raw}, PrivateKey: p.leaf.Key}},
	}
}

// connect does what a starting node does: it verifies its own certificate, and then shakes hands.
func (p peer) connect(server peer) error {
	if err := verify(p.leaf.CertificatePEM, []byte(strings.Join(p.bundle, ""))); err != nil {
		return err
	}
	near, far := net.Pipe()
	defer near.Close()
	accepted := make(chan error, 1)
	go func() {
		defer far.Close()
		accepted <- tls.Server(far, server.config()).Handshake()
	}()
	err := tls.Client(newBufferedConn(near), p.config()).Handshake()
	io.Copy(io.Discard, near) // the server may still send a ticket or an alert
	return errors.Join(err, <-accepted)
}

// bufferedConn reads a whole flight at once. On a bare pipe, an alert would block while the other end
// is still writing.
type bufferedConn struct {
	net.Conn

	reader *bufio.Reader
}

func newBufferedConn(c net.Conn) bufferedConn { return bufferedConn{c, bufio.NewReaderSize(c, 1<<16)} }

func (c bufferedConn) Read(p []byte) (int, error) { return c.reader.Read(p) }

// certificatesOfOneKey returns an authority, a reissue with the same subject, and a reissue whose
// subject reads the same but has different bytes, as after openssl req -x509 -new.
func certificatesOfOneKey(t *testing.T, name string) map[string]wirecerttest.Pair {
	t.Helper()
	original, err := wirecerttest.NewPair(wirecerttest.Options{})
	must(t, err)
	reissued, err := wirecerttest.NewPair(wirecerttest.Options{Key: original.Key,
		Change: func(c *x509.Certificate) { c.SubjectKeyId = []byte("reissued") }})
	must(t, err)
	renamed, err := wirecerttest.NewPair(wirecerttest.Options{Key: original.Key, Change: func(c *x509.Certificate) {
		for _, part := range original.Certificate.Subject.Names {
			part.Value = asn1.RawValue{Tag: asn1.TagUTF8String, Bytes: fmt.Append(nil, part.Value)}
			c.Subject.ExtraNames = append(c.Subject.ExtraNames, part)
		}
	}})
	must(t, err)
	return map[string]wirecerttest.Pair{name: original, name + "Reissued": reissued, name + "Renamed": renamed}
}

// editedBundles returns two certificates as an editor, a template or cat may leave them.
func editedBundles(first, second string) map[string]string {
	return map[string]string{
		"crlf":             strings.ReplaceAll(first+second, "\n", "\r\n"),
		"cr":               strings.ReplaceAll(first+second, "\n", "\r"),
		"trailing-blanks":  strings.ReplaceAll(first+second, "\n", " \t\n"),
		"comments":         "\ufeff# first\n" + first + "\nsubject: second\n" + second + "end",
		"no-final-newline": first + strings.TrimSpace(second),
		"joined":           strings.TrimSpace(first) + second,
		"indented":         first + "  " + strings.ReplaceAll(second, "\n", "\n  "),
		"indented-end":     first + strings.ReplaceAll(second, "-----END", "  -----END"),
		"folded":           first + strings.ReplaceAll(second, "\n", " "),
		"byte-order-mark":  "\ufeff" + second + first,
	}
}

// everyPeer returns a controller for each stage, a node for each signer and each bundle of up to two
// certificates, and a node for each edited bundle.
func everyPeer(t *testing.T) (controllers, nodes map[string]peer) {
	t.Helper()
	olds, news := certificatesOfOneKey(t, "old"), certificatesOfOneKey(t, "new")
	controllers, nodes = map[string]peer{}, map[string]peer{}
	for oldName, previous := range olds {
		for newName, current := range news {
			controllers[newName+"-from-"+oldName] = newPeer(t, previous, current, previous)
		}
	}
	all := maps.Clone(olds)
	maps.Copy(all, news)
	names := slices.Sorted(maps.Keys(all))
	for name, signer := range all {
		controllers[name] = newPeer(t, signer, signer)
		nodes[name+"-trusts-nothing"] = newPeer(t, signer)
		for i, first := range names {
			nodes[name+"-trusts-"+first] = newPeer(t, signer, all[first])
			for _, second := range names[i+1:] {
				nodes[name+"-trusts-"+first+"-"+second] = newPeer(t, signer, all[first], all[second])
			}
		}
	}
	for name, bundle := range editedBundles(string(all["new"].CertificatePEM), string(all["old"].CertificatePEM)) {
		nodes["edited-"+name] = peer{leaf: newPeer(t, all["new"]).leaf, bundle: []string{bundle}}
	}
	return controllers, nodes
}

func reportOn(t *testing.T, runner *ansible.Runner, controllers, nodes map[string]peer) string {
	t.Helper()
	answers := []byte("controllers:\n  vars: {_authority_installation: {user: billet, binary: billet, config: billet.yaml}}\n  hosts:\n")
	for name, c := range controllers {
		authorities, err := json.Marshal(c.bundle)
		must(t, err)
		answers = fmt.Appendf(answers, "    %s: {_authority_status: {exit_status: 0, output: '', authorities: %s}}\n", name, authorities)
	}
	answers = append(answers, "nodes:\n  hosts:\n"...)
	for name, n := range nodes {
		bundle := strings.Join(n.bundle, "")
		loadable := bundle
		if strings.HasPrefix(name, "edited-") {
			must(t, os.WriteFile(filepath.Join(runner.Home, name+".crt"), []byte(bundle), 0o644))
			bundle, loadable = "{{ found.ca }}", "{{ found.loadable_ca }}"
		}
		answers = fmt.Appendf(answers, "    %s: {_authority_node: {state: ready, detail: '', read: [], names: [], running: true, "+
			"signers: [], files: [{path: node.crt, cert: %q, ca: %q, loadable_ca: %q}]}}\n",
			name, n.leaf.CertificatePEM, bundle, loadable)
	}
	must(t, os.WriteFile(filepath.Join(runner.Home, "answers.yml"), answers, 0o644))
	must(t, os.WriteFile(filepath.Join(runner.Home, "report.yml"), []byte(reportPlaybook), 0o644))
	result := runner.Play("-v", "-i", "answers.yml", "report.yml")
	if result.Status != 0 {
		t.Fatal(result.Output)
	}
	return result.Output
}

func TestStatus_NamesExactlyTheNodesThatTLSRejects(t *testing.T) {
	t.Parallel()
	controllers, nodes := everyPeer(t)
	report := reportOn(t, ansible.New(t), controllers, nodes)
	harness.Wants(t, report, fmt.Sprintf("of %d nodes against", len(nodes)), "under a different subject")

	type link struct{ controller, node string }
	causes := map[link]string{}
	finding := regexp.MustCompile(`Cannot connect to (.+?) after .+? because (.+?) \(\d+\): (.+?)\."`)
	for _, found := range finding.FindAllStringSubmatch(report, -1) {
		for c := range strings.SplitSeq(found[1], ", ") {
			for n := range strings.SplitSeq(found[3], ", ") {
				causes[link{c, n}] += found[2]
			}
		}
	}
	for c, server := range controllers {
		for n, client := range nodes {
			cause := causes[link{c, n}]
			if err := client.connect(server); (err == nil) != (cause == "") {
				t.Fatalf("%s to %s: TLS says %v, and the report says %q", n, c, err, cause)
			}
			if cause == "" {
				continue
			}
			// The guide appends a newline and the controller's certificates wherever the report blames ca.crt.
			client.bundle = slices.Concat(client.bundle, []string{"\n"}, server.bundle)
			if err := client.connect(server); (err == nil) != strings.Contains(cause, "ca.crt") {
				t.Fatalf("%s to %s: with a mended bundle TLS says %v, and the report said %q", n, c, err, cause)
			}
		}
	}
}
