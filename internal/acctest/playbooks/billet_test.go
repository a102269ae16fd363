package playbooks_test

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/livebillet"
)

// billet is the program that the playbooks manage: the real program or a stand-in.
type billet interface {
	binary() string
	account() livebillet.Account
	addController(name string) *controller
}

type controller struct {
	name, stateDir, config string
	// restart is a shell command that restarts the server if this controller serves.
	restart string
	// serve makes this controller the controller that serves.
	serve func()
	// ca runs billet ca.
	ca    func(arguments ...string)
	issue func(name string) *node
}

type node struct {
	name, certificate, trustBundle string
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

func (b realBillet) addController(name string) *controller {
	c := b.AddController(name)
	return &controller{
		name: name, stateDir: c.StateDir, config: c.Config, restart: c.RestartCommand(), serve: c.Serve,
		ca: func(arguments ...string) { c.MustRun(append([]string{"ca"}, arguments...)...) },
		issue: func(name string) *node {
			n := c.Issue(name)
			return &node{name: name, certificate: n.Cert, trustBundle: n.CA, connect: n.Probe, renew: n.Renew}
		},
	}
}
