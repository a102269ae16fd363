//go:build !unix

package programs

import "os/exec"

// StartTied starts command. On this platform, the command keeps running if this process is killed.
func StartTied(command *exec.Cmd) (stop func(), err error) {
	if err := command.Start(); err != nil {
		return nil, err
	}
	return func() {
		_ = command.Process.Kill()
		_ = command.Wait()
	}, nil
}
