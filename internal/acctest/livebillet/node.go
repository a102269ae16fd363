package livebillet

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// registered is what a node logs once the server has accepted the node.
const registered = "registered with the control"

const nodeConfig = `node:
  name: %q
  server_addr: %q
  provider: docker
  state_dir: %q
  lock_dir: %q
  max_vcpu: 1
  max_memory: 1GiB
  tls: {cert: %q, key: %q, ca: %q}
`

// NodeProgram is the file name under which a test's node runs.
//
// All hosts of all tests share one process table. retire recognizes a node by a program whose name
// starts with "billet", or by the host's authority_billet_binary. With this name in a directory of
// its own, a node is therefore visible only to a host that names the node's program.
// The program must be a hard link, because retire follows a symbolic link.
const NodeProgram = "runner"

// Node is a host that runs billet's node. Except after Start, the process runs only during a method
// call, so each call sees the files as after a restart.
type Node struct {
	Name string
	// Config is the path of billet.yaml.
	Config string
	// Program is this host's link to billet. See NodeProgram.
	Program string
	// TLSDir holds Cert, Key and CA, which are the paths in node.tls.
	TLSDir, Cert, Key, CA string

	deployment *Deployment
}

// AddNode creates a node's directory and configuration, without a certificate.
func (d *Deployment) AddNode(name string) *Node {
	d.t.Helper()
	dir := filepath.Join(d.Dir, name)
	tls := filepath.Join(dir, "tls")
	n := &Node{
		Name: name, Config: filepath.Join(dir, "billet.yaml"), TLSDir: tls, deployment: d,
		Cert: filepath.Join(tls, "node.crt"), Key: filepath.Join(tls, "node.key"),
		CA: filepath.Join(tls, "ca.crt"), Program: filepath.Join(dir, NodeProgram),
	}
	d.makeOwnedDir(dir)
	d.makeOwnedDir(tls)
	d.must(os.Link(d.Billet, n.Program))
	d.must(os.WriteFile(n.Config, fmt.Appendf(nil, nodeConfig, name, d.address,
		filepath.Join(dir, "state"), filepath.Join(dir, "lock"), n.Cert, n.Key, n.CA), 0o644))
	return n
}

// Issue adds a node with a bundle from billet ca issue on this controller.
func (c *Controller) Issue(name string) *Node {
	c.deployment.t.Helper()
	n := c.deployment.AddNode(name)
	c.MustRun("ca", "issue", name, "--out", n.TLSDir)
	c.deployment.rememberSigners()
	return n
}

// Enroll makes the node request its first certificate from the serving controller, and approves the
// request. fingerprint is the value of --ca-fingerprint.
func (n *Node) Enroll(fingerprint string) error {
	c := n.deployment.Active()
	if c == nil {
		return errors.New("no controller serves")
	}
	n.deployment.rememberSigners()
	printed, err := c.Run("ca", "token")
	if err != nil {
		return err
	}
	token := regexp.MustCompile(`--join-token (\S+)`).FindStringSubmatch(printed)
	if token == nil {
		return fmt.Errorf("billet printed no join token:\n%s", printed)
	}
	p, err := n.launch("--enroll", "--ca-fingerprint", fingerprint, "--join-token", token[1])
	if err != nil {
		return err
	}
	defer p.stop()
	key, err := p.await(`approve .* --fingerprint (\S+)\s`)
	if err != nil {
		return err
	}
	if err := c.awaitRequest(key[1], p); err != nil {
		return err
	}
	if _, err := c.Run("nodes", "approve", n.Name, "--fingerprint", key[1]); err != nil {
		return err
	}
	return p.wait()
}

// awaitRequest waits until the controller lists the request, because a node prints its key's
// fingerprint before it asks.
func (c *Controller) awaitRequest(key string, node *process) error {
	for range 200 {
		pending, err := c.Run("nodes", "pending")
		if err != nil || strings.Contains(pending, key) {
			return err
		}
		select {
		case <-node.exited:
			return fmt.Errorf("the node gave up:\n%s", node.output())
		default:
		}
	}
	return fmt.Errorf("the request never arrived:\n%s", node.output())
}

// Probe starts the node and stops it again. It returns nil if the node registered with the server.
func (n *Node) Probe() error {
	return n.runUntil(registered, "could not register")
}

// Start runs the node until the test ends, and returns once the node has registered.
func (n *Node) Start() {
	d := n.deployment
	d.t.Helper()
	p, err := n.launch()
	d.must(err)
	d.t.Cleanup(p.stop)
	_, err = p.await(registered)
	d.must(err)
}

func (n *Node) launch(flags ...string) (*process, error) {
	return start(shared.command(n.Program, append([]string{"node", "--config", n.Config}, flags...)...))
}

// runUntil runs the node until it logs the text success or a line that matches failure.
func (n *Node) runUntil(success, failure string) error {
	p, err := n.launch()
	if err != nil {
		return err
	}
	defer p.stop()
	match, err := p.await(success + "|(?:" + failure + ").*\n")
	if err == nil && match[0] != success {
		err = errors.New(strings.TrimSpace(match[0]))
	}
	if err != nil {
		return fmt.Errorf("node %s: %w", n.Name, err)
	}
	return nil
}
