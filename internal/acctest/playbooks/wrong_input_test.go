package playbooks_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// The two deployments share an ID, so only the fingerprints tell them apart.
func TestWrongInput_IsNamedAndNoOverwriteIsOffered(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newStandIn(t, augustStandIn), "a")
	staging := runningFleet(t, newStandIn(t, augustStandIn), "a")
	defer staging.untouched()()
	empty := filepath.Join(filepath.Dir(f.controllers[0].stateDir), "empty")
	must(t, os.Mkdir(empty, 0o755))
	must(t, os.Chown(empty, f.billet.account().UID, f.billet.account().GID))

	all := [][]string{{"adopt"}, {"adopt", "--check"}, {"rotate"}}
	for _, slip := range []struct {
		variable, value string
		runs            [][]string
	}{
		{"authority_deployment", strings.Repeat("f", 32), all},
		{"authority_store", staging.variables.Store, all},
		{"authority_fingerprint", staging.variables.Fingerprint, all},
		// The playbooks see a wrong inventory in the same way.
		{"authority_dir", staging.controllers[0].stateDir, all},
		{"authority_dir", empty, [][]string{{"rotate"}}},
	} {
		for _, run := range slip.runs {
			flags := append([]string{"-e", fmt.Sprintf("{%q: %q}", slip.variable, slip.value)}, run[1:]...)
			_, refusal, _ := strings.Cut(f.refuses(run[0], slip.variable, flags...), "\nfatal: ")
			harness.WantsNot(t, refusal, "allow-replacing-published")
			// The other host looks like a restored controller, and an adoption keeps the old files.
			if slip.value != staging.controllers[0].stateDir {
				harness.WantsNot(t, refusal, "allow-replacing-local")
			}
		}
	}
}
