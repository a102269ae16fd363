// Package livebillet runs a real billet server and real billet nodes for tests.
//
// billet's server dials GitHub, so everything runs in a network namespace that has only a loopback
// interface, where GitHub is a mock. docker is a stub, so no job runs. The tests need Linux, root,
// unshare, setpriv, ip and bash, and they skip unless the variable BILLET names a billet binary.
package livebillet

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

const (
	// BinaryVariable is the environment variable that names the billet binary.
	BinaryVariable = "BILLET"
	// outerVariable tells the re-executed test binary which mount namespace it has left.
	outerVariable = "LIVEBILLET_OUTER_NAMESPACE"
	// serverIP is reserved for documentation. billet serves a loopback address without TLS.
	serverIP = "192.0.2.10"
)

// Account is the unprivileged account that runs the server and owns its state.
type Account struct {
	User, Group string
	UID, GID    int
}

// sandbox holds the files and the account that all deployments of a test binary share.
type sandbox struct {
	dir, billet, appKey, githubCA string
	account                       Account
}

// shared is nil unless Main has isolated this process.
var shared *sandbox

// Enabled reports whether the user supplied a billet binary.
func Enabled() bool { return os.Getenv(BinaryVariable) != "" }

// Main is the body of a TestMain: os.Exit(livebillet.Main(m.Run)). Without a billet binary it only
// calls run. With one, it starts the test binary again in new network and mount namespaces, and
// calls run there. Whatever needs the network, such as installing a program, must happen before Main.
func Main(run func() int) int {
	if !Enabled() {
		return run()
	}
	isolate := reexecute
	if os.Getenv(outerVariable) != "" {
		isolate = func() (int, error) { return runIsolated(run) }
	}
	status, err := isolate()
	if err != nil {
		fmt.Fprintln(os.Stderr, "livebillet:", err)
		return 1
	}
	return status
}

// Require skips the test unless a billet binary was supplied.
func Require(t testing.TB) {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	if !Enabled() {
		t.Skip("set " + BinaryVariable + " to a billet binary to run this test")
	}
	if shared == nil {
		t.Fatal("TestMain must call livebillet.Main, or billet could reach the real GitHub")
	}
}

func reexecute() (int, error) {
	if runtime.GOOS != "linux" || os.Geteuid() != 0 {
		return 0, errors.New("running billet in a namespace needs Linux and root")
	}
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	outer, err := os.Readlink("/proc/self/ns/mnt")
	if err != nil {
		return 0, err
	}
	command := exec.Command("unshare", append([]string{
		"--net", "--mount", "setpriv", "--pdeathsig", "KILL", self,
	}, os.Args[1:]...)...)
	command.Env = append(os.Environ(), outerVariable+"="+outer, "AWS_EC2_METADATA_DISABLED=true")
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	err = command.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return max(exit.ExitCode(), 1), nil
	}
	return 0, err
}

func runIsolated(run func() int) (int, error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return 0, err
	}
	mounts, err := os.Readlink("/proc/self/ns/mnt")
	if err != nil {
		return 0, err
	}
	if err := checkIsolated(interfaces, mounts, os.Getenv(outerVariable)); err != nil {
		return 0, err
	}
	dir, err := os.MkdirTemp("", "livebillet-")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	box := &sandbox{dir: dir, billet: filepath.Join(dir, "billet")}
	if err := box.prepare(); err != nil {
		return 0, err
	}
	github, err := box.startGitHub()
	if err != nil {
		return 0, err
	}
	defer github.Close()
	shared = box
	return run(), nil
}

// checkIsolated refuses a process that could reach a network or replace the machine's /etc/hosts.
func checkIsolated(interfaces []net.Interface, mounts, outerMounts string) error {
	for _, found := range interfaces {
		if found.Flags&net.FlagLoopback == 0 {
			return fmt.Errorf("not isolated: the network interface %s exists", found.Name)
		}
	}
	if mounts == outerMounts {
		return errors.New("not isolated: the mount namespace is the caller's")
	}
	return nil
}

func (s *sandbox) prepare() (err error) {
	if s.account, err = lookUpAccount("nobody"); err != nil {
		return err
	}
	// The service account may be unable to reach the user's copy, as under a home directory.
	binary, err := os.ReadFile(os.Getenv(BinaryVariable))
	if err != nil {
		return fmt.Errorf("%s must be the absolute path of a billet binary: %w", BinaryVariable, err)
	}
	hosts := filepath.Join(s.dir, "hosts")
	if err := errors.Join(
		os.Chmod(s.dir, 0o755),
		os.WriteFile(s.billet, binary, 0o755),
		os.WriteFile(filepath.Join(s.dir, "docker"), []byte("#!/bin/sh\nexit 0\n"), 0o755),
		os.WriteFile(hosts, []byte("127.0.0.1 localhost github.com api.github.com\n"), 0o644),
	); err != nil {
		return err
	}
	for _, words := range [][]string{
		{"ip", "link", "set", "lo", "up"},
		{"ip", "address", "add", serverIP + "/32", "dev", "lo"},
		{"mount", "--bind", hosts, "/etc/hosts"},
	} {
		if output, err := exec.Command(words[0], words[1:]...).CombinedOutput(); err != nil {
			return fmt.Errorf("%v: %w: %s", words, err, output)
		}
	}
	return nil
}

func lookUpAccount(name string) (Account, error) {
	found, err := user.Lookup(name)
	if err != nil {
		return Account{}, err
	}
	group, err := user.LookupGroupId(found.Gid)
	if err != nil {
		return Account{}, err
	}
	uid, uidErr := strconv.Atoi(found.Uid)
	gid, gidErr := strconv.Atoi(found.Gid)
	return Account{User: name, Group: group.Name, UID: uid, GID: gid}, errors.Join(uidErr, gidErr)
}

// command prepares billet to run as the service account, without the caller's environment. billet
// dies with the test binary, even after a panic or a timeout.
func (s *sandbox) command(program string, args ...string) *exec.Cmd {
	command := exec.Command("setpriv", append([]string{
		"--reuid", strconv.Itoa(s.account.UID), "--regid", strconv.Itoa(s.account.GID),
		"--clear-groups", "--pdeathsig", "KILL", program,
	}, args...)...)
	command.Dir = s.dir
	command.Env = []string{
		"PATH=" + s.dir, "HOME=" + filepath.Join(s.dir, "no-home"), "SSL_CERT_FILE=" + s.githubCA,
		"AWS_EC2_METADATA_DISABLED=true",
	}
	return command
}
