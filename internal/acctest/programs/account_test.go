package programs

import (
	"os"
	"testing"
)

func TestInit_HidesSudoUserAndKeepsSudoUID(t *testing.T) {
	const childVariable = "BILLET_TEST_ACCOUNT_CHILD"
	if os.Getenv(childVariable) != "" {
		if user, id := os.Getenv("SUDO_USER"), os.Getenv("SUDO_UID"); user != "" || id != "1001" {
			t.Errorf("SUDO_USER is %q, and SUDO_UID is %q", user, id)
		}
		return
	}
	child := Command(t, os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = []string{childVariable + "=1", "SUDO_USER=runner", "SUDO_UID=1001"}
	if output, err := child.CombinedOutput(); err != nil {
		t.Errorf("%v:\n%s", err, output)
	}
}
