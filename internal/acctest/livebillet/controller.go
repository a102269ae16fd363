package livebillet

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

const controllerConfig = `server:
  listen: %q
  state_dir: %q
  max_vcpu: 8
  max_memory: 8GiB
  drain_timeout: 2s
github: {org: acme, app_id: 1, installation_id: 1, private_key_path: %q}
tiers:
  - {label: t, provider: docker, vcpu: 1, memory: 1GiB, image: x, trust: trusted,
     runner_group: billet, workflows: [%q]}
`

// standbys numbers the standby processes, to give each its own address.
var standbys atomic.Int32

// Controller is a host that can run billet's server.
type Controller struct {
	Name string
	// StateDir is server.state_dir. It starts empty, and the service account owns it.
	StateDir string
	// Config is the path of billet.yaml.
	Config string
	// AppKey is the path of this controller's copy of the GitHub App key.
	AppKey string

	deployment *Deployment
	// standby is the process of StandBy, or nil.
	standby *process
}

// AddController creates a controller's directory and configuration. It starts nothing.
func (d *Deployment) AddController(name string) *Controller {
	d.t.Helper()
	c := &Controller{
		Name: name, deployment: d,
		StateDir: filepath.Join(d.Dir, name, "server"), Config: filepath.Join(d.Dir, name, "billet.yaml"),
		AppKey: filepath.Join(d.Dir, name, "app.pem"),
	}
	d.makeOwnedDir(c.StateDir)
	key, err := os.ReadFile(shared.appKey)
	d.must(errors.Join(err, os.WriteFile(c.AppKey, key, 0o600), os.Chown(c.AppKey, d.Account.UID, d.Account.GID)))
	d.must(c.writeConfig(c.Config, d.address))
	d.t.Cleanup(c.Stop)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.controllers[name] = c
	return c
}

func (c *Controller) writeConfig(path, listen string) error {
	return os.WriteFile(path, fmt.Appendf(nil, controllerConfig, listen, c.StateDir, c.AppKey, workflow), 0o644)
}

// CutOffFromGitHub makes GitHub answer 503 to the controller from its next start on.
func (c *Controller) CutOffFromGitHub() (restore func()) {
	d := c.deployment
	d.t.Helper()
	config, err := os.ReadFile(c.Config)
	cutOff := bytes.Replace(config, []byte("installation_id: 1"), []byte("installation_id: "+unavailableInstallation), 1)
	d.must(errors.Join(err, os.WriteFile(c.Config, cutOff, 0o644)))
	return func() { d.must(os.WriteFile(c.Config, config, 0o644)) }
}

// Exited reports whether the controller's server has ended by itself after it began to serve.
func (c *Controller) Exited() bool {
	d := c.deployment
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.active != c {
		return false
	}
	select {
	case <-d.server.exited:
		return true
	default:
		return false
	}
}

// Serve stops the active controller, starts this controller, and waits until it serves. Tests use
// Serve for a first start, a restart and a failover.
func (c *Controller) Serve() {
	c.deployment.t.Helper()
	c.deployment.must(c.TryServe())
}

// TryServe is Serve, but returns the error of a server that does not come up.
func (c *Controller) TryServe() error {
	c.deployment.mu.Lock()
	defer c.deployment.mu.Unlock()
	return c.serveLocked()
}

func (c *Controller) serveLocked() error {
	d := c.deployment
	d.stopLocked()
	c.stopLocked()
	server, err := startServer(c.Config)
	if err == nil {
		d.active, d.server = c, server
	}
	return err
}

// StandBy starts or restarts a server that no node reaches. billet v0.3.24 has no standby, so this
// server listens on a loopback address of its own.
func (c *Controller) StandBy() (err error) {
	d := c.deployment
	d.mu.Lock()
	defer d.mu.Unlock()
	c.stopLocked()
	number := standbys.Add(1)
	config := c.Config + ".standby"
	if err := c.writeConfig(config, fmt.Sprintf("127.1.%d.%d:7717", number/250, number%250+1)); err != nil {
		return err
	}
	c.standby, err = startServer(config)
	return err
}

// Stop stops this controller's server, whether it serves or stands by.
func (c *Controller) Stop() {
	c.deployment.mu.Lock()
	defer c.deployment.mu.Unlock()
	c.stopLocked()
}

func (c *Controller) stopLocked() {
	if c.deployment.active == c {
		c.deployment.stopLocked()
	}
	if c.standby != nil {
		c.standby.stop()
		c.standby = nil
	}
}

func startServer(config string) (*process, error) {
	server, err := startBillet("server", "--config", config)
	if err != nil {
		return nil, err
	}
	if _, err := server.await("serving the node wire"); err != nil {
		server.stop()
		return nil, err
	}
	return server, nil
}

// RestartCommand returns a shell command that acts like systemctl try-restart: it restarts the
// server only if this controller serves, and returns when the server serves again.
func (c *Controller) RestartCommand() string { return c.SystemctlCommand() + " try-restart" }

// SystemctlCommand returns a shell command that takes start, enable --now, stop, restart or try-restart.
// Starting a controller does nothing while another controller serves, because a standby does not listen.
func (c *Controller) SystemctlCommand() string {
	return paste.Command(c.deployment.systemctl, c.Name)
}

// Run runs a billet command with this controller's configuration, as the service account.
func (c *Controller) Run(args ...string) (output string, err error) {
	p, err := startBillet(append(args, "--config", c.Config)...)
	if err != nil {
		return "", err
	}
	err = p.wait()
	return p.output(), err
}

// MustRun is Run, but fails the test if the command fails.
func (c *Controller) MustRun(args ...string) string {
	c.deployment.t.Helper()
	output, err := c.Run(args...)
	c.deployment.must(err)
	return output
}
