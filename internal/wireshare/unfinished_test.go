package wireshare_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// leftovers returns the files that the decision advises the user to remove.
func leftovers(d wireshare.Decision) []string {
	for _, w := range d.Warnings {
		if w.Kind == wireshare.WarnLeftovers {
			return w.Names
		}
	}
	return nil
}

// The installation stops just before it renames ca.installing to ca, and the published copy is then
// lost. No warning may advise removing the only key, and the refusal's remedy must restore the
// authority.
func TestDecide_LeadsToARestoreOfAnUnfinishedInstallation(t *testing.T) {
	a, dir := newAuthority(t, wirecerttest.Options{}, nil), t.TempDir()
	store := &memory{body: encode(t, a)}
	ctx := safefile.WithStep(t.Context(), func(name string) error {
		if name == "name ca" {
			return errors.New("killed")
		}
		return nil
	})
	_, err := wireshare.Publish(ctx, store, dir, deployment, wireshare.Plan{})
	if err == nil || !strings.Contains(err.Error(), "killed") {
		t.Fatalf("it was not stopped: %v", err)
	}
	must(t, os.Mkdir(filepath.Join(dir, "ca"), 0o700))
	must(t, os.WriteFile(filepath.Join(dir, "ca.installing.txt"), nil, 0o600))
	for _, published := range []*memory{store, {}} {
		o, err := wireshare.Observe(t.Context(), published, dir, deployment)
		must(t, err)
		d, err := wireshare.Decide(o, "", mintSettings(), time.Now())
		if slices.Contains(leftovers(d), "ca.installing") {
			t.Errorf("the only copy is to be removed: %v", d.Warnings)
		}
		if published == store {
			must(t, err)
			continue
		}
		if !errors.Is(err, wireshare.ErrLost) {
			t.Fatal(err)
		}
		if message := explained(err.(*wireshare.Refusal)); !strings.Contains(message, o.Local.Staging) ||
			!strings.Contains(message, "command restore") {
			t.Errorf("the refusal does not lead to restore:\n%s", message)
		}
		_, err = wireshare.Restore(t.Context(), published, dir, deployment,
			wireshare.Restoration{Target: wireshare.Target{Current: a.Info().Fingerprint}})
		must(t, err)
	}
	state, err := wirecert.Read(dir, deployment)
	if err != nil || state.Authority == nil || !state.Authority.Files().Equal(a.Files()) {
		t.Errorf("it did not come back: %+v, %v", state, err)
	}
}

func TestDecide_ReportsStagingDirectoryBesideAuthorityAsLeftover(t *testing.T) {
	local := holds("F")
	local.Leftovers = []string{"ca.installing"}
	d, err := wireshare.Decide(wireshare.Observation{Local: local, Published: holds("F")}, fp("F"),
		settings{}, now())
	if err != nil || !slices.Equal(leftovers(d), local.Leftovers) {
		t.Errorf("%v, %v", d.Warnings, err)
	}
}
