//go:build unix

package programs

import (
	"os/exec"
	"syscall"
)

// tie is a shell script that runs its arguments as a command, and kills the command when standard
// input closes. Standard input closes whenever the test binary exits, even after kill -9 or a test
// timeout. The shell closes its own standard error, so that the log ends when the server exits.
const tie = `"$@" & child=$!; exec 2>&-; cat >/dev/null; kill -KILL $child; wait $child`

// StartTied starts command so that it does not outlive this process.
func StartTied(command *exec.Cmd) (stop func(), err error) {
	command.Args = append([]string{"sh", "-c", tie, "sh", command.Path}, command.Args[1:]...)
	if command.Path, err = exec.LookPath("sh"); err != nil {
		return nil, err
	}
	// Ctrl-C must not end the shell before the shell has killed the command.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	stdin, err := command.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := command.Start(); err != nil {
		return nil, err
	}
	return func() {
		_ = stdin.Close()
		_ = command.Wait()
	}, nil
}
