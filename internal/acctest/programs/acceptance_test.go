package programs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSkipUnlessAcceptance_FailsIfMakeTestLosesTheVariable(t *testing.T) {
	SkipUnlessAcceptance(t)
	const isChild = "BILLET_TEST_ACCEPTANCE_CHILD"
	if os.Getenv(isChild) != "" {
		return
	}
	for variable, want := range map[string]string{
		"TF_ACC=1": "PASS", "TF_ACC=": "SKIP", "BILLET_TEST_REQUIRE_ALL=1": "FAIL",
		"BILLET_TEST_SKIP_LOG=" + filepath.Join(t.TempDir(), "log"): "FAIL",
	} {
		child := Command(t, os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
		child.Env = []string{isChild + "=1", variable}
		if output, _ := child.CombinedOutput(); !strings.Contains(string(output), "--- "+want) {
			t.Errorf("with %s, want %s:\n%s", variable, want, output)
		}
	}
}
