//go:build unix

package credproc

import (
	"testing"

	"golang.org/x/sys/unix"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// Outside a new session, /dev/tty is Terraform's terminal regardless of standard input. A new
// process group is not enough.
func TestDetach_StartsNewSession(t *testing.T) {
	cmd := programs.Command(t, "sleep", "60")
	detach(cmd)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	session, err := unix.Getsid(cmd.Process.Pid)
	if err != nil || session != cmd.Process.Pid {
		t.Errorf("session %d of process %d: %v", session, cmd.Process.Pid, err)
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Error(err)
	}
	_ = cmd.Wait()
}
