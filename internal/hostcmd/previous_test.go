package hostcmd_test

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const notHeld = "which this host did not hold"

func TestAdopt_WarnsOnceOfAPreviousAuthorityThatTheHostDidNotHold(t *testing.T) {
	for name, overlap := range map[string]func(*testing.T, *harness.Fleet, string) (previous, current string){
		"predecessor": func(_ *testing.T, f *harness.Fleet, dir string) (string, string) { return f.Rotate(dir) },
		"unrelated CA": func(t *testing.T, f *harness.Fleet, dir string) (string, string) {
			other := f.Host()
			previous := f.Mint(other, wirecerttest.Options{})
			shellIn(t, other, "for kind in crt key; do cp -p ca/ca.$kind "+paste.Quote(dir)+"/ca/ca-previous.$kind; done")
			return previous, f.Local(dir)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f, empty, minted := harness.NewFleet(t), t.TempDir(), t.TempDir()
			source, _ := f.Publisher()
			previous, current := overlap(t, f, source)
			f.Publish(source)
			h := &hosts{t: t, store: "file=" + f.Store, flags: []string{"--fingerprint", current}}

			output := exitsWith(t, 0, h.command("adopt", empty))
			harness.Wants(t, output, "Warning: ", previous+", "+notHeld, "Outcome: adopted", "Resolve the warning")
			printed.Parse(output).Section(t).CodeWith("authority restore")
			for _, command := range []string{"adopt", "status"} {
				harness.WantsNot(t, h.run(unchanged, command, empty), notHeld)
			}
			harness.WantsNot(t, h.run(changed, "restore", t.TempDir(), "--previous", previous), notHeld)

			own := f.Mint(minted, wirecerttest.Options{})
			harness.WantsNot(t, h.run(failed, "adopt", minted), notHeld)
			harness.Wants(t, h.run(changed, "adopt", minted, "--allow-replacing-local", own), `"warnings"`, previous+", "+notHeld)
		})
	}
}

func TestAdopt_DoesNotWarnAStandbyThatFollowsARotation(t *testing.T) {
	f, standby := harness.NewFleet(t), t.TempDir()
	active, _ := f.Publisher()
	h := &hosts{t: t, store: "file=" + f.Store}
	h.run(changed, "adopt", standby)
	for range 2 { // the second time, the standby has missed the retirement
		old, _ := f.Rotate(active)
		f.Publish(active)
		h.run(changed, "adopt", standby, "--allow-replacing-local", old)
		f.Retire(active)
	}
	harness.WantsNot(t, h.printed.String(), "previous authority")
}
