package guides_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// terraformController is a controller that runs Terraform itself.
type terraformController struct {
	session  *harness.Session
	cloud    *harness.Cloud
	stateDir string
}

func newTerraformController(t *testing.T, cloud *harness.Cloud) terraformController {
	t.Helper()
	return terraformController{harness.NewSession(t, "", harness.StartedByTerraform), cloud,
		filepath.Join(t.TempDir(), "server")}
}

func (c terraformController) localize(text string) string {
	return strings.NewReplacer("/var/lib/billet/server", c.stateDir,
		"billet/${local.deployment}/node-wire-authority", c.cloud.Name).Replace(fillIn(text, wirecerttest.Deployment))
}

func (c terraformController) run(status int, script string) string {
	c.session.T.Helper()
	return runInSession(c.session, status, localController+c.localize(script),
		append(motoEnvironment(c.cloud), wirecert.HostRootVariable+"="+c.session.T.TempDir())...)
}

func (c terraformController) save(configuration string) {
	c.session.Configure(c.localize(configuration))
}

// runWithBillet runs a chain of commands, with simulated in place of billet's command.
func (c terraformController) runWithBillet(chain string, simulated func(stateDir string)) {
	c.session.T.Helper()
	for command := range strings.SplitSeq(chain, "&&") {
		if strings.Contains(command, "billet ca ") {
			simulated(c.stateDir)
		} else {
			c.run(0, command)
		}
	}
}

func TestAccControllersGuide_SetsUpAndRotatesWithStateDir(t *testing.T) {
	t.Parallel()
	cloud, guide := harness.NewCloud(t), manual.Guide(t, "controllers")
	setUp, rotation := guide.Section("Run Terraform on the controllers"), guide.Section("Rotate with state_dir")
	a, b := newTerraformController(t, cloud), newTerraformController(t, cloud)
	install, apply, check := setUp.CodeWith("install -d"), setUp.CodeWith("terraform apply"), setUp.CodeWith("terraform plan")
	// agreed returns the fingerprint on which both controllers and the store agree.
	agreed := func() string {
		t.Helper()
		var held []string
		for _, c := range []terraformController{a, b} {
			c.run(harness.Empty, check)
			held = append(held, c.run(0, "terraform output -raw fingerprint"))
		}
		if held[0] != held[1] {
			t.Fatalf("the controllers hold %v", held)
		}
		return held[0]
	}

	active := setUp.CodeWith("required_providers")
	shared, _, _ := strings.Cut(active, `resource "`)
	standby := shared + setUp.Code("terraform")[1]
	b.save(standby)
	harness.Wants(t, b.run(harness.Refused, install+apply), "There is no authority to adopt") // B came first by mistake
	a.save(active)
	a.run(0, install+apply)
	a.save(strings.Replace(active, "mint_if_absent    = true", setUp.Find("On A, set `(.*?)`"), 1))
	cloud.Proxy.Forget()
	harness.Wants(t, a.run(0, "terraform apply"), "1 changed")
	b.run(0, apply)
	cloud.WroteNothing(cloud.Secret())
	old := agreed()

	var rotated string
	a.runWithBillet(rotation.CodeWith("ca rotate"), func(dir string) { _, rotated = cloud.Rotate(dir) })
	consent := strings.ReplaceAll(rotation.CodeWith("allow_replacing_local"), "OLD", old)
	harness.Wants(t, b.run(harness.Refused, check), rotated, consent)
	for _, configuration := range []string{strings.TrimSuffix(standby, "}\n") + consent + "}\n", standby} {
		b.save(configuration)
		b.run(0, "terraform apply")
	}

	retirement := guide.Section("Retire with state_dir")
	a.runWithBillet(retirement.CodeWith("ca retire"), cloud.Retire)
	cloud.Proxy.Forget()
	harness.Wants(t, b.run(harness.Refused, check), retirement.Find(`B's plan refuses with "(.+?)"`))
	bundle, _ := a.session.Attributes("billet_wire_authority.this")["trust_bundle_pem"].(string)
	if count := strings.Count(bundle, "BEGIN CERTIFICATE"); count != 1 {
		t.Errorf("before the restart, A's bundle has %d certificates, and the guide says that it has only one", count)
	}
	b.runWithBillet(retirement.CodeWith("ca retire"), cloud.Retire)
	cloud.WroteNothing(cloud.Secret())
	if got := agreed(); got != rotated {
		t.Errorf("the rotation ended with %s, want %s", got, rotated)
	}
}
