package acctest

import (
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// The test runs itself again in a new network namespace, which has no default route.
func TestAccStartCluster_NeedsOnlyLoopback(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	const inNamespace = "BILLET_TEST_ONLY_LOOPBACK"
	if os.Getenv(inNamespace) != "" {
		cluster, err := StartCluster()
		if err != nil {
			t.Fatal(err)
		}
		if err := cluster.Stop(); err != nil {
			t.Fatal(err)
		}
		return
	}
	unshare := []string{"--net", "sh", "-ec", `ip link set lo up; exec "$@"`, "sh"}
	if output, err := programs.Command(t, "unshare", append(unshare, "true")...).CombinedOutput(); err != nil {
		programs.Missing(t, "a network namespace: %v: %s", err, output)
	}
	if _, err := programs.Provide(t.Context(), "controlplane", os.Stderr); err != nil {
		t.Fatal(err)
	}
	command := programs.Command(t, "unshare", append(unshare, os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")...)
	command.Env = append(os.Environ(), inNamespace+"=1")
	if output, err := command.CombinedOutput(); err != nil || !strings.Contains(string(output), "--- PASS") {
		t.Errorf("%v\n%s", err, output)
	}
}
