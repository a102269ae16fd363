//go:build linux

package authority_test

import (
	"encoding/json"
	"regexp"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccRetirement_OverlapComesBackFromThePlaceInTheOutput(t *testing.T) {
	t.Parallel()
	programs.SkipUnlessAcceptance(t)
	keptAs := func(c conflict, output string) string {
		harness.WantsNot(c.t, output, "Replaced:")
		return c.find(`Dropped: +`+regexp.QuoteMeta(c.local)+`.*\n *Kept as: +(?:version )?(.+)`, output)
	}
	// Each function retires c.local, publishes the retirement, and returns the place of the old document.
	retirements := map[string]func(conflict) string{
		"apply": func(c conflict) string {
			s := harness.NewSession(c.t, c.config(""))
			s.Apply(0)
			c.Retire(c.dir)
			output := s.Apply(0)
			harness.WantsNot(c.t, s.Run(0, "show"), "replaced_fingerprint")
			s.Plan(harness.Empty)
			return keptAs(c, output)
		},
		"publish": func(c conflict) string {
			c.Retire(c.dir)
			return keptAs(c, c.run("authority publish"))
		},
		"publish with JSON": func(c conflict) string {
			c.Retire(c.dir)
			var report struct {
				Replaced map[string]string
				Dropped  map[string]string `json:"dropped_previous"`
			}
			prepare(c.t, json.Unmarshal([]byte(c.run("authority publish --json")), &report))
			if report.Replaced != nil || report.Dropped["fingerprint"] != c.local {
				c.t.Errorf("%+v, want only the dropped authority %s", report, c.local)
			}
			return report.Dropped["copy"] + report.Dropped["version"]
		},
	}
	for _, kind := range []string{"file", harness.InSecretsManager, harness.InParameterStore} {
		for name, retire := range retirements {
			t.Run(kind+"/"+name, func(t *testing.T) {
				c := newConflict(t, kind)
				c.run("authority publish --allow-replacing-published " + c.published)
				old, current := c.Rotate(c.dir)
				rotation := c.run("authority publish")
				harness.Wants(t, rotation, "every other controller", "restart billet-server", "move any pin")
				harness.WantsNot(t, rotation, "Kept as")
				harness.Wants(t, c.run(c.read(retire(c))+" | "+paste.Command("terraform-provider-billet", "adopt", "--store", "file=-",
					"--deployment", wirecerttest.Deployment, "--state-dir", t.TempDir())), current, "rotating from "+old)
			})
		}
	}
}
