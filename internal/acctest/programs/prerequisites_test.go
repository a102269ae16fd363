package programs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestMissing_IsReportedOrFails(t *testing.T) {
	const childVariable = "BILLET_TEST_PREREQUISITES_CHILD"
	if os.Getenv(childVariable) != "" {
		t.Run("first", func(t *testing.T) { Require(t, "awk", "no-such-program") })
		t.Run("present", func(t *testing.T) { Require(t, "awk") })
		t.Run("output", func(t *testing.T) { Missing(t, "a mount: %s", "not\n\tpermitted\n") })
		t.Run("second", func(t *testing.T) { Require(t, "no-such-program") })
		return
	}
	Require(t, "awk")
	log := filepath.Join(t.TempDir(), "skipped")
	run := func(variable string, status int, want string) {
		t.Helper()
		child := Command(t, os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = []string{"PATH=" + os.Getenv("PATH"), "CI=true", childVariable + "=1", variable}
		output, err := child.CombinedOutput()
		if child.ProcessState.ExitCode() != status || !strings.Contains(string(output), want) {
			t.Errorf("with %s, want exit status %d and %q, got %v:\n%s", variable, status, want, err, output)
		}
	}
	run("BILLET_TEST_REQUIRE_ALL=1", 1, "needs no-such-program on PATH")
	run("BILLET_TEST_SKIP_LOG="+t.TempDir(), 1, "could not record")
	run("BILLET_TEST_SKIP_LOG="+log, 0, "PASS")

	const want = `SKIPPED, needs no-such-program on PATH:
    TestMissing_IsReportedOrFails/first
    TestMissing_IsReportedOrFails/second
SKIPPED, needs a mount: not permitted:
    TestMissing_IsReportedOrFails/output
`
	report, err := Command(t, "awk", "-f", filepath.Join(Root(), "tools", "skipped.awk"), log).CombinedOutput()
	if err != nil || string(report) != want {
		t.Errorf("error %v, report:\n%s\nwant:\n%s", err, report, want)
	}
}
