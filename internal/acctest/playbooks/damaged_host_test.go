package playbooks_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

func TestAdopt_RepairsADamagedHostOnceItsFilesAreAside(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	dir := f.controllers[0].stateDir
	must(t, os.Truncate(wirecert.Path(dir, wirecert.CertificateName), 0))
	f.refuses("adopt", "The store holds a whole copy")
	must(t, os.Rename(filepath.Join(dir, "ca"), filepath.Join(dir, "ca.damaged")))
	f.play("adopt")
	f.wantAuthority(f.variables.Fingerprint, "")
}
