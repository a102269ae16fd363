package acctest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// Peer is a provider in the hashicorp namespace that tests run beside this provider.
type Peer string

// The peers. Package programs pins their versions.
const (
	PeerHelm       Peer = "helm"
	PeerKubernetes Peer = "kubernetes"
	PeerRandom     Peer = "random"
	PeerTime       Peer = "time"
	PeerAWS        Peer = "aws"
)

// compatVariable is set by make test-compat.
const compatVariable = "BILLET_TEST_COMPAT"

// RequirePeers is InstallPeers for a test. If a peer is unavailable the test skips, or fails when
// CI is set. PeerAWS takes 1.3 GB, so its tests skip outside make test-compat, which selects them
// by the prefix TestAccCompat.
func RequirePeers(t testing.TB, peers ...Peer) (mirror string) {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	if slices.Contains(peers, PeerAWS) && os.Getenv(compatVariable) == "" {
		t.Skipf("needs hashicorp/aws: run make test-compat, or set %s=1", compatVariable)
	}
	mirror, err := InstallPeers(t.Context(), t.Output(), peers...)
	if err != nil {
		if os.Getenv("CI") != "" || os.Getenv(compatVariable) != "" {
			t.Fatal(err)
		}
		programs.Missing(t, "a peer provider: %v", err)
	}
	return mirror
}

// InstallPeers adds the peers to the filesystem mirror that BuildProvider returns. It does not
// build this provider.
func InstallPeers(ctx context.Context, progress io.Writer, peers ...Peer) (string, error) {
	for _, peer := range peers {
		source, err := programs.Provide(ctx, "terraform-provider-"+string(peer), progress)
		if err != nil {
			return "", err
		}
		if err := linkProvider(source, mirrorDirectory()); err != nil {
			return "", fmt.Errorf("adding hashicorp/%s to the mirror: %w", peer, err)
		}
	}
	return mirrorDirectory(), nil
}

func mirrorDirectory() string { return filepath.Join(Root(), ".cache", "bin", "mirror") }

// linkProvider links the provider in the mirror source into mirror, under the registry host of the
// CLI being tested. The link is relative, so the checkout can move.
func linkProvider(source, mirror string) error {
	// HOST/NAMESPACE/TYPE/VERSION/PLATFORM/EXECUTABLE
	found, err := fs.Glob(os.DirFS(source), "*/*/*/*/*/terraform-provider-*")
	if err != nil {
		return err
	}
	if len(found) == 0 {
		return fmt.Errorf("no provider found: delete %s and try again", filepath.Dir(source))
	}
	_, belowHost, _ := strings.Cut(found[0], "/")
	link := filepath.Join(mirror, fromEnvironment(hostVariable, host), belowHost)
	target, err := filepath.Rel(filepath.Dir(link), filepath.Join(source, found[0]))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(link), 0o755); err != nil {
		return err
	}
	if err := os.Symlink(target, link); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}
