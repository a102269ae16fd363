package authority_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

func TestAccWireAuthority_RetiredControllerGetsNoKeys(t *testing.T) {
	t.Parallel()
	f, root := harness.NewFleet(t), t.TempDir()
	dir, variable := filepath.Join(root, "server"), wirecert.HostRootVariable+"="+root
	s := harness.NewSession(t, f.Config(dir, ""), variable)
	s.Apply(0)
	if err := os.Rename(dir, filepath.Join(t.TempDir(), "archived")); err != nil {
		t.Fatal(err)
	}
	s.Plan(harness.Changes)
	status := []byte(`{"phase":"done","variant":"server-only","updated_at":"2026-09-01T00:00:00Z"}`)
	if err := os.WriteFile(filepath.Join(root, "authority-status"), status, 0o600); err != nil {
		t.Fatal(err)
	}
	defer harness.Untouched(t, root)()
	harness.Wants(t, s.ApplySaved(harness.Refused), "This controller is retired")
	harness.Wants(t, s.Plan(harness.Refused), "Error: This controller is retired", "#decommission-a-host")
	s.Run(0, "destroy", "-auto-approve", "-refresh=false")
	harness.Wants(t, s.Plan(harness.Refused), "This controller is retired")
}
