package livebillet

import (
	"fmt"
	"os"
	"path/filepath"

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

// Controller is a host that can run billet's server.
type Controller struct {
	Name string
	// StateDir is server.state_dir. It starts empty, and the service account owns it.
	StateDir string
	// Config is the path of billet.yaml.
	Config string

	deployment *Deployment
}

// AddController creates a controller's directory and configuration. It starts nothing.
func (d *Deployment) AddController(name string) *Controller {
	d.t.Helper()
	c := &Controller{
		Name: name, deployment: d,
		StateDir: filepath.Join(d.Dir, name, "server"), Config: filepath.Join(d.Dir, name, "billet.yaml"),
	}
	d.makeOwnedDir(c.StateDir)
	d.must(os.WriteFile(c.Config,
		fmt.Appendf(nil, controllerConfig, d.address, c.StateDir, shared.appKey, workflow), 0o644))
	d.mu.Lock()
	defer d.mu.Unlock()
	d.controllers[name] = c
	return c
}

// Serve stops whichever controller serves, starts this one, and returns when it serves. That is a
// first start, a restart or a failover.
func (c *Controller) Serve() {
	d := c.deployment
	d.t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.must(c.serveLocked())
}

func (c *Controller) serveLocked() error {
	d := c.deployment
	d.stopLocked()
	server, err := startBillet("server", "--config", c.Config)
	if err != nil {
		return err
	}
	if _, err := server.await("serving the node wire"); err != nil {
		server.stop()
		return err
	}
	d.active, d.server = c, server
	return nil
}

// RestartCommand returns a shell command that acts like systemctl try-restart: it restarts the
// server only if this controller serves, and returns when the server serves again.
func (c *Controller) RestartCommand() string { return c.SystemctlCommand() + " try-restart" }

// SystemctlCommand returns a shell command that takes start, stop, restart or try-restart. Starting
// a controller while another one serves does nothing, as a standby does not listen.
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
