package programs

import (
	"os/exec"
	"testing"
)

// SkipIfShort skips the test under go test -short, which needs only Go and starts no process. Call
// it in the helper that starts a program, or that configures the provider to start a program.
func SkipIfShort(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("starts a program: run without -short")
	}
}

// Command returns a command that is killed when the test ends. Under -short it skips the test.
func Command(t testing.TB, name string, arguments ...string) *exec.Cmd {
	t.Helper()
	SkipIfShort(t)
	return exec.CommandContext(t.Context(), name, arguments...)
}
