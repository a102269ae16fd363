package credproc

import (
	"os/exec"
	"syscall"
)

// SetCommandLine passes line to the program as written. An empty line selects cmd.Args.
func SetCommandLine(cmd *exec.Cmd, line string) {
	cmd.SysProcAttr = &syscall.SysProcAttr{CmdLine: line}
}
