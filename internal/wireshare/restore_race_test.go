//go:build unix

package wireshare_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// billet v0.3.24 takes no lock, so it can write at any step. "put" is the store's step.
func TestRestore_LeavesWhatBilletWritesAfterTheCheck(t *testing.T) {
	t.Parallel()
	keys := newKeyring(t)
	becomes := func(content string) func(*outage) {
		return func(o *outage) {
			o.remove("state/ca")
			must(o.t, wirecerttest.Write(o.dir(), keys.authority(o.t, content).Files()))
		}
	}
	const staging = "make ca.installing"
	everyStep := []string{"put", staging, "exchange ca", "move ca aside"}
	for name, test := range map[string]struct {
		host, store, target string
		billet              func(*outage)
		steps               []string
	}{
		"a rotation":                  {"OLD", "NEW", overlap, becomes("OTHER+OLD"), everyStep},
		"a retirement":                {overlap, overlap, "OLD", becomes("NEW"), everyStep},
		"half a rotation":             {"OLD", "NEW", overlap, func(o *outage) { o.write("state/ca/ca.key.new", nil) }, everyStep},
		"a damaged host is mended":    {damagedSide, overlap, "OLD", becomes(overlap), everyStep},
		"an empty host mints":         {emptySide, overlap, "OLD", becomes("OTHER"), []string{"put", staging}},
		"the store holds the target":  {"OLD", overlap, overlap, becomes("OTHER+OLD"), everyStep[1:]},
		"the host holds the target":   {"OLD", "NEW", "OLD", becomes(overlap), []string{"put", "name deployment-id"}},
		"the target begins to rotate": {"OLD", "NEW", "OLD", func(o *outage) { o.write("state/ca/ca.key.new", nil) }, []string{"put"}},
	} {
		for _, step := range test.steps {
			t.Run(fmt.Sprintf("%s/before %s", name, step), func(t *testing.T) {
				o := newOutage(t, keys, test.host, test.store, test.target)
				o.remove("state/deployment-id")
				o.consent()
				watched := outage{t: t, root: o.path("state/ca")}
				if step == "put" { // the host's step has not begun, so nothing beside ca/ may change either
					watched.root = o.dir()
				}
				var written map[string]string
				result, err := o.restore(safefile.WithStep(t.Context(), func(next string) error {
					if next == step {
						test.billet(o)
						written = watched.contents()
					}
					if next == "exchange ca" && step == "move ca aside" {
						return errors.ErrUnsupported
					}
					return nil
				}))
				failed, ok := errors.AsType[*wireshare.HostStepError](err)
				if !ok || !errors.Is(err, wirecert.ErrChangedSinceCheck) {
					t.Fatalf("got the outcome %q and the error %v", result.Outcome, err)
				}
				if failed.StoreWritten != (test.store != test.target) {
					t.Errorf("StoreWritten is %v", failed.StoreWritten)
				}
				if !maps.Equal(written, watched.contents()) || len(result.MovedAside) > 0 {
					t.Errorf("billet's files have changed, and %v was moved aside", result.MovedAside)
				}
				if _, err := os.Lstat(o.path("state/ca.installing")); err == nil {
					t.Error("the staged keys were left behind")
				}
				if now, _ := wirecert.Read(o.dir(), deployment); result.Observation.Local.Info != now.Authority.Info() {
					t.Error("the result shows the host as it was before billet wrote")
				}
			})
		}
	}
}
