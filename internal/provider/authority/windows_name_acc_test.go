//go:build unix

package authority_test

import (
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// abspath("C:\\share\\ca.json") gives such a path on Linux and macOS.
func TestAccFileStore_PlanRefusesANewFileNamedAfterAWindowsPath(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	f.Store = filepath.Join(t.TempDir(), `C:\share\ca.json`)
	s := harness.NewSession(t, f.Config(f.Host(), ""))
	harness.Wants(t, s.Plan(harness.Refused), "is a Windows path")
}
