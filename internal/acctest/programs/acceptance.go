package programs

import (
	"os/exec"
	"testing"
)

// SkipUnlessAcceptance skips the test if TF_ACC is unset or -short is given, so that a plain go test
// needs only Go. Call it from every helper that starts a program, or that makes the provider start a
// program.
func SkipUnlessAcceptance(t testing.TB) {
	t.Helper()
	const reason = "starts a program: set TF_ACC=1, and run without -short"
	switch {
	case testing.Short():
	case policy.acceptance:
		return
	case policy.requireAll || policy.log != "":
		t.Fatal("make test and BILLET_TEST_REQUIRE_ALL must run this test, which " + reason)
	}
	t.Skip(reason)
}

// Command returns a command that is killed when the test ends. It calls SkipUnlessAcceptance.
func Command(t testing.TB, name string, arguments ...string) *exec.Cmd {
	t.Helper()
	SkipUnlessAcceptance(t)
	return exec.CommandContext(t.Context(), name, arguments...)
}
