package playbooks_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/livebillet"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// systemd models billet-server.service on every controller, behind a systemctl on each host's PATH.
type systemd struct {
	t *testing.T

	mu    sync.Mutex
	units map[string]*unit
	// serving is the unit whose server the nodes reach.
	serving *unit
	// successor, if set, is promoted at the next restart of the serving unit.
	successor *unit
	// restarts names the restarted controllers in order.
	restarts []string
}

type unit struct {
	// server is what the next start runs.
	server *controller
	// state is ActiveState and SubState.
	state [2]string
	pid   int
	// justRestarted makes the next systemctl show hide the server's exit. With Type=exec, the unit
	// is active for a moment even if the server then exits.
	justRestarted bool
}

var (
	running    = [2]string{"active", "running"}
	stopped    = [2]string{"inactive", "dead"}
	restarting = [2]string{"activating", "auto-restart"}
)

// add returns the PATH that has the controller's systemctl. The unit is stopped.
func (s *systemd) add(c *controller) (path string) {
	u, dir := &unit{server: c, state: stopped}, s.t.TempDir()
	s.units[c.name] = u
	livebillet.ServeScript(s.t, filepath.Join(dir, "systemctl"), func(arguments []string) (string, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		switch {
		case arguments[len(arguments)-1] != "billet-server.service":
			return "LoadState=not-found\nActiveState=inactive\nSubState=dead\nMainPID=0\nNRestarts=0\n", nil
		case arguments[0] == "show":
			return u.show(), nil
		case arguments[0] != "try-restart":
			return "", fmt.Errorf("unexpected arguments %q", arguments)
		case u.state == running:
			s.restarts = append(s.restarts, c.name)
			c.stop()
			if s.serving == u && s.successor != nil {
				s.serving, s.successor = s.successor, nil
				s.serving.record(s.serving.server.serve())
			}
			s.startLocked(u)
			u.justRestarted = true
		}
		return "", nil
	})
	return dir + ":" + os.Getenv("PATH")
}

func (u *unit) show() string {
	if u.server.exited() {
		u.state = restarting
	}
	state := u.state
	if u.justRestarted {
		state, u.justRestarted = running, false
	}
	return fmt.Sprintf("LoadState=loaded\nActiveState=%s\nSubState=%s\nMainPID=%d\nNRestarts=0\n",
		state[0], state[1], u.pid)
}

func (u *unit) record(startErr error) {
	u.state = running
	if startErr != nil {
		u.state = restarting
	}
}

func (s *systemd) startLocked(u *unit) {
	u.pid++
	if s.serving == u {
		u.record(u.server.serve())
	} else {
		u.record(u.server.standBy())
	}
}

// change runs a function on a controller's unit.
func (s *systemd) change(name string, change func(*unit)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(s.units[name])
}

// start starts the unit, as a standby unless it is the serving unit.
func (s *systemd) start(name string) {
	s.change(name, func(u *unit) {
		s.startLocked(u)
		if u.state != running {
			s.t.Fatalf("billet did not start on %s", name)
		}
	})
}

// serve restarts a controller as the controller that serves. The former one becomes a standby.
func (s *systemd) serve(name string) {
	s.change(name, func(u *unit) {
		former := s.serving
		s.serving = u
		if former != nil && former != u {
			s.startLocked(former)
		}
	})
	s.start(name)
}

// end stops the server, and leaves the unit in the given state.
func (s *systemd) end(name string, state [2]string) {
	s.change(name, func(u *unit) {
		u.server.stop()
		u.state = state
	})
}

// takeRestarts returns the controllers that were restarted since the last call.
func (s *systemd) takeRestarts() (names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	names, s.restarts = s.restarts, nil
	return names
}

// pythonWithDisabledUnit returns an ansible_python_interpreter for a host whose billet-node.service is
// disabled and has the given --config. python is the host's interpreter so far, if it has one.
func pythonWithDisabledUnit(t *testing.T, python, config string) string {
	t.Helper()
	dir := t.TempDir()
	properties := "ExecStart={ path=/usr/bin/billet ; argv[]=/usr/bin/billet node --config " + config +
		" ; ignore_errors=no ; pid=0 }\nUnitFileState=disabled\nMainPID=0\n"
	livebillet.ServeScript(t, filepath.Join(dir, "systemctl"), func([]string) (string, error) { return properties, nil })
	python = cmp.Or(python, os.Getenv("BILLET_TEST_HOST_PYTHON"), "python3")
	command := paste.Command("env", "PATH="+dir+":"+os.Getenv("PATH"), python)
	interpreter := filepath.Join(dir, "interpreter")
	must(t, os.WriteFile(interpreter, []byte("#!/bin/sh\nexec "+command+" \"$@\"\n"), 0o755))
	return interpreter
}
