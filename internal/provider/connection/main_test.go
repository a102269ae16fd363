package connection_test

import (
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

func TestMain(m *testing.M) {
	code := harness.Main(m)
	if second != nil {
		if err := second.Stop(); err != nil {
			fmt.Fprintln(os.Stderr, "stopping the second control plane:", err)
			code = max(code, 1)
		}
	}
	os.Exit(code)
}

// second is an additional control plane. It is nil until a test calls secondCluster.
var second *acctest.Cluster

var startSecond = sync.OnceValue(func() (err error) {
	second, err = acctest.StartCluster()
	return err
})

// secondCluster returns a cluster for tests that move a resource or replace its cluster.
func secondCluster(t *testing.T) *acctest.Cluster {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	if err := startSecond(); err != nil {
		t.Fatal(err)
	}
	return second
}
