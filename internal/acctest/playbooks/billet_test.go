package playbooks_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/livebillet"
)

// billet is the program that the playbooks manage: the real program or a stand-in.
type billet interface {
	binary() string
	account() livebillet.Account
	addController(name string) *controller
	// addStray returns a server with a state directory of its own, which serves on c's address.
	addStray(c *controller) *controller
}

type controller struct {
	name, stateDir, config string
	// port is the node port of a stand-in.
	port string
	// The server exits at its start unless it can read appKey.
	appKey string
	// serve starts the server as the controller that serves, and standBy as a standby.
	serve, standBy func() error
	stop           func()
	// exited reports whether the server has ended by itself since its start.
	exited func() bool
	// cutOffFromGitHub is nil for the stand-in.
	cutOffFromGitHub func() (restore func())
	// ca runs billet ca.
	ca    func(arguments ...string)
	issue func(name string) *node
	// deny runs billet nodes deny.
	deny func(name string)
}

type node struct {
	name, config, certificate, key, trustBundle string
	// start runs the node until the test ends. Only a host whose authority_billet_binary is program
	// sees the process.
	start   func()
	program string
	// connect returns nil if the node and the serving controller accept each other.
	connect func() error
	renew   func()
}

// realBillet is the binary that make test-billet names.
type realBillet struct{ *livebillet.Deployment }

// newBillet returns the real billet if the user supplied it, and otherwise the named stand-in.
func newBillet(t *testing.T, standInName string) billet {
	t.Helper()
	if livebillet.Enabled() {
		return realBillet{livebillet.New(t)}
	}
	return newStandIn(t, standInName)
}

func (b realBillet) binary() string              { return b.Billet }
func (b realBillet) account() livebillet.Account { return b.Account }

func (b realBillet) addStray(*controller) *controller { return b.addController("stray") }

func (b realBillet) addController(name string) *controller {
	c := b.AddController(name)
	return &controller{
		name: name, stateDir: c.StateDir, config: c.Config, appKey: c.AppKey,
		serve: c.TryServe, standBy: c.StandBy, stop: c.Stop, exited: c.Exited, cutOffFromGitHub: c.CutOffFromGitHub,
		ca: func(arguments ...string) { c.MustRun(append([]string{"ca"}, arguments...)...) },
		deny: func(name string) {
			table := strings.Fields(c.MustRun("nodes", "pending", "--all"))
			c.MustRun("nodes", "deny", name, "--fingerprint", table[slices.Index(table, name)+1])
		},
		issue: func(name string) *node {
			n := c.Issue(name)
			return &node{name: name, config: n.Config, certificate: n.Cert, key: n.Key, trustBundle: n.CA,
				start: n.Start, program: n.Program, connect: n.Probe, renew: n.Renew}
		},
	}
}
