package harness

import (
	"crypto/sha256"
	"encoding/hex"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// Binary returns the path of the built provider, which also has the host commands.
func Binary(t *testing.T) string {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	mirror, err := BuiltProvider()
	if err != nil {
		t.Fatal(err)
	}
	return acctest.ProviderBinary(mirror)
}

// AdoptFromFile runs the adopt command against a file store.
func AdoptFromFile(t *testing.T, dir, store string) {
	t.Helper()
	output, err := programs.Command(t, Binary(t), "adopt", "--deployment",
		wirecerttest.Deployment, "--state-dir", dir, "--store", "file="+store).CombinedOutput()
	if err != nil {
		t.Fatalf("adopt: %v\n%s", err, output)
	}
}

// DeploymentFor derives a deployment ID from a name, which keeps resources independent of each other.
// The upgrade fixtures hold such IDs.
func DeploymentFor(name string) string {
	sum := sha256.Sum256([]byte(name))
	return hex.EncodeToString(sum[:16])
}
