package guides_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// offlineSystemd lets the real systemctl manage the units under the home directory. systemd cannot start
// a unit there, so a start only leaves the file UNIT.started.
const offlineSystemd = `systemctl() {
  case "$1 $2" in
    "enable --now") systemctl enable "$3" && systemctl start "$3" ;;
    "start "* | "restart "*) : >"$HOME/$2.started" ;;
    *) command systemctl --root "$HOME" "$@" ;;
  esac
}
`

// bootingHost is a new machine whose package has installed billet's units, and has enabled no unit.
type bootingHost struct {
	t    *testing.T
	root string
	in   func(script string) string
}

func newBootingHost(t *testing.T, in func(string) string) bootingHost {
	t.Helper()
	programs.Require(t, "systemctl")
	h := bootingHost{t: t, root: t.TempDir(), in: in}
	units := filepath.Join(h.root, "usr", "lib", "systemd", "system")
	failOn(t, os.MkdirAll(units, 0o755))
	for _, unit := range []string{"billet-server.service", "billet-node.service"} {
		connecttest.WriteFile(t, units, unit, "[Service]\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n")
	}
	return h
}

func (h bootingHost) stateDir() string { return filepath.Join(h.root, "server") }

// run runs a block. As under cloud-init, the provider's binary is not on PATH.
func (h bootingHost) run(status int, block string) string {
	h.t.Helper()
	block = strings.NewReplacer("/var/lib/billet/server", paste.Quote(h.stateDir()),
		"/usr/local/bin/terraform-provider-billet", paste.Quote(harness.Binary(h.t))).Replace(block)
	return runBash(h.t, h.root, status, h.in(localController+offlineSystemd+block), wirecert.HostRootVariable+"="+h.root)
}

func (h bootingHost) wantRunningAndEnabled(unit string) {
	h.t.Helper()
	h.run(0, "ls "+unit+".started && systemctl is-enabled "+unit)
}

func TestAccFirstBoot_EnablesBilletOnlyAfterTheAdoption(t *testing.T) {
	t.Parallel()
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		h, f := newBootingHost(t, in), harness.NewFleet(t)
		_, published := f.Publisher()
		recipe := func(deployment string) string {
			return strings.NewReplacer("--deployment ID", "--deployment "+deployment,
				"secrets_manager=NAME --region REGION", "file="+paste.Quote(f.Store),
			).Replace(guideRecipe(t, "host-commands", "Adopt at first boot"))
		}

		// An enabled server would mint its own authority at the next boot.
		h.run(1, recipe(strings.Repeat("f", 32)))
		harness.Wants(t, h.run(1, "[ -e billet-server.started ] || systemctl is-enabled billet-server"), "disabled")

		h.run(0, recipe(wirecerttest.Deployment))
		h.wantRunningAndEnabled("billet-server")
		if got := f.Local(h.stateDir()); got != published {
			t.Errorf("the host holds %s, want %s", got, published)
		}
	})
}

func TestAccManualStart_SurvivesAReboot(t *testing.T) {
	t.Parallel()
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		for _, start := range []struct{ guide, heading, unit string }{
			{"controllers", "4. Start billet", "billet-server"},
			{"ca-repair", "Issue a node certificate", "billet-node"},
		} {
			h := newBootingHost(t, in)
			h.run(0, printedBlock(t, start.guide, start.heading, start.unit))
			h.wantRunningAndEnabled(start.unit)
		}
	})
}
