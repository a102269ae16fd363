//go:build !windows

package credproc

import "os/exec"

// SetCommandLine does nothing, because only Windows passes a program's arguments as one line.
func SetCommandLine(*exec.Cmd, string) {}
