//go:build !unix

package acctest

import "os/exec"

func ownGroup(*exec.Cmd) {}
