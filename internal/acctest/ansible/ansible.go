// Package ansible runs this project's collection with the real ansible-playbook.
package ansible

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// hostPythonVariable names the Python that runs the modules. The default is Ansible's own Python.
const hostPythonVariable = "BILLET_TEST_HOST_PYTHON"

// configuration saves the CPU time that Ansible spends polling its workers every millisecond.
const configuration = "[defaults]\ninternal_poll_interval = 0.02\n"

// Runner is one user's Ansible installation.
type Runner struct {
	// Home is the working and home directory of each command.
	Home string
	// Environment holds further variables, as NAME=value. Nothing but PATH is inherited.
	Environment []string
	// Wrapper is a command that runs each Ansible command, such as unshare.
	Wrapper []string

	t   *testing.T
	bin string
}

// Result is what a command printed, and its exit status. The status is -1 after a signal.
type Result struct {
	Output string
	Status int
}

// New links the checkout's collection into place, which is faster than an installation. If Ansible
// is unavailable the test skips, or fails when CI is set.
func New(t *testing.T) *Runner {
	t.Helper()
	r := newRunner(t)
	if err := errors.Join(os.MkdirAll(filepath.Dir(r.Collection()), 0o755),
		os.Symlink(filepath.Join(programs.Root(), "ansible"), r.Collection())); err != nil {
		t.Fatal(err)
	}
	return r
}

// NewFrom is New for a collection that ansible-galaxy installs from a git URL.
func NewFrom(t *testing.T, source string) *Runner {
	t.Helper()
	r := newRunner(t)
	if result := r.run("ansible-galaxy", "collection", "install", "--offline", source); result.Status != 0 {
		t.Fatalf("ansible-galaxy:\n%s", result.Output)
	}
	return r
}

func newRunner(t *testing.T) *Runner {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	playbook, err := programs.Provide(t.Context(), "ansible-core", t.Output())
	if err != nil {
		if os.Getenv("CI") != "" {
			t.Fatal(err)
		}
		programs.Missing(t, "Ansible: %v", err)
	}
	r := &Runner{Home: t.TempDir(), t: t, bin: filepath.Dir(playbook)}
	if err := os.WriteFile(filepath.Join(r.Home, ".ansible.cfg"), []byte(configuration), 0o644); err != nil {
		t.Fatal(err)
	}
	return r
}

// Collection returns the directory in which Ansible finds the collection.
func (r *Runner) Collection() string {
	return filepath.Join(r.Home, ".ansible", "collections", "ansible_collections", "billetdev", "authority")
}

// Play runs ansible-playbook.
func (r *Runner) Play(arguments ...string) Result {
	r.t.Helper()
	return r.run("ansible-playbook", arguments...)
}

// WriteJSON writes an inventory or a variables file below Home, and returns the file's path.
func WriteJSON[T any](r *Runner, name string, content T) string {
	r.t.Helper()
	path := filepath.Join(r.Home, name)
	text, err := json.Marshal(content)
	if err := errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, text, 0o644)); err != nil {
		r.t.Fatal(err)
	}
	return path
}

func (r *Runner) run(program string, arguments ...string) Result {
	r.t.Helper()
	words := append(append(r.Wrapper[:len(r.Wrapper):len(r.Wrapper)], filepath.Join(r.bin, program)),
		arguments...)
	command := exec.CommandContext(r.t.Context(), words[0], words[1:]...)
	command.Dir, command.WaitDelay = r.Home, 10*time.Second
	command.Env = append([]string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + r.Home, "LC_ALL=C.UTF-8",
		wirecert.HostRootVariable + "=" + os.Getenv(wirecert.HostRootVariable),
		"AWS_EC2_METADATA_DISABLED=true",
		"ANSIBLE_REMOTE_TEMP=" + r.Home, "ANSIBLE_PIPELINING=true",
		"ANSIBLE_HOST_PATTERN_MISMATCH=error",
		"ANSIBLE_PYTHON_INTERPRETER=" + cmp.Or(os.Getenv(hostPythonVariable), "{{ ansible_playbook_python }}"),
	}, r.Environment...)
	output, err := command.CombinedOutput()
	if command.ProcessState == nil {
		r.t.Fatal(err)
	}
	return Result{Output: string(output), Status: command.ProcessState.ExitCode()}
}
