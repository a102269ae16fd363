// Package playbooks_test runs the collection in ansible/ with real Ansible on local connections.
// make test-all uses a stand-in for billet; make test-billet runs the same tests with a real server and
// real nodes.
//
// A run is slow, so there is one for each path through the tasks. The inputs of each decision are
// in ansible/tests/unit.
package playbooks_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/livebillet"
)

func TestMain(m *testing.M) {
	if name := filepath.Base(os.Args[0]); name == augustStandIn || name == laterStandIn || name == livebillet.NodeProgram {
		if err := runStandIn(name, os.Args[1:]); err != nil {
			fmt.Fprintln(os.Stderr, "billet:", err)
			os.Exit(1)
		}
		return
	}
	os.Exit(livebillet.Main(func() int { return harness.Main(m) }))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
