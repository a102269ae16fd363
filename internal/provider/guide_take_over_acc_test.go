package provider_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

func TestAccJourney_TakesOverARunningCluster(t *testing.T) {
	t.Parallel()
	j := newAntreaJourney(t)
	before := j.env.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	fingerprint := strings.TrimSpace(j.paste(0, "take-over", "Antrea", "openssl"))
	readme := manual.Read(t, "README.md")
	j.Configure(readme.CodeWith("required_providers") + strings.Replace(readme.Section("Antrea").CodeWith("resource "),
		`resource "billet_memberlist_secret" "antrea" {}`,
		strings.Replace(printedBlock(t, "take-over", "Antrea", "FINGERPRINT"), "FINGERPRINT", fingerprint, 1), 1))
	j.wantShown(j.paste(0, "take-over", "Antrea", "terraform apply"), "take-over", "Antrea", fingerprint)
	const backUp = "Back up the gossip key"
	j.wantShown(j.paste(0, "backup", backUp, "--encrypt"), "backup", backUp, fingerprint)
	harness.WantsNot(t, j.checkDrift(harness.Empty), "Warning")
	j.env.Unchanged(before)

	// The committed pin and the backup suffice after everything else is lost.
	j.loseState()
	j.env.Remove()
	harness.Wants(t, j.checkDrift(harness.Refused), "is pinned to "+fingerprint)
	j.restore(j.pin(fingerprint))
	j.wantKeys(harness.Fingerprint("a"), harness.Fingerprint("b"))
}

func TestAccJourney_TakesOverARunningDeployment(t *testing.T) {
	t.Parallel()
	j, page := newJourney(t), manual.Guide(t, "take-over").Section("billet")
	running := upgradeDeployment(j.cloud.Name)
	authority, err := wirecert.Mint(running, time.Now())
	failOn(t, errors.Join(err, os.Mkdir(j.stateDir, 0o700)))
	failOn(t, wirecert.NewWriter(j.stateDir, running).Install(authority))
	fingerprint := authority.Info().Fingerprint
	defer harness.Untouched(t, filepath.Join(j.stateDir, "ca"))()

	const resource = `resource "billet_wire_authority" "this" {` + "\n"
	readme := j.run(0, "cat main.tf")
	setArguments := func(arguments string) { j.Write("main.tf", strings.Replace(readme, resource, resource+arguments, 1)) }
	setArguments(page.CodeWith("mint_if_absent"))
	j.Write("controllers.tf", printedBlock(t, "controllers", "1. Create the authority", "ansible_vars"))
	j.id = strings.TrimSpace(j.run(0, localController+page.CodeWith("sudo cat")))
	j.cloud.Name = "billet/" + j.id + "/node-wire-authority"
	j.Write("deployment-id.tf", strings.Replace(page.CodeWith("variable"), "ID", j.id, 1))

	// A skipped publish must not lead to a mint.
	apply := page.CodeWith("terraform apply")
	harness.Wants(t, j.run(1, apply), "There is no authority to adopt")
	controller := localController +
		strings.Replace(manual.Guide(t, "host-commands").CodeWith("authority()"), "DEPLOYMENT_ID", j.id, 1)
	j.run(0, controller+page.CodeWith("authority publish"))
	j.wantShown(j.run(0, apply), page.CodeWith("Warning"), "FINGERPRINT", fingerprint)
	j.run(0, controller+page.CodeWith("authority status"))
	setArguments(printedBlock(t, "controllers", guardHeading, "mint_if_absent"))
	j.inBackups(printedBlock(t, "backup", "Back up the authority", "terraform apply"))
	j.Plan(harness.Empty)
	j.wantOnly(fingerprint)
	j.restore("node-wire-authority.gpg", j.committedFingerprint())
	j.loseAndRecoverState(fingerprint)

	// After an undo, authority.json names an authority that is no longer in use.
	committed := j.run(0, "cat authority.json")
	j.Write("authority.json", strings.Replace(committed, fingerprint, harness.Fingerprint("a"), 1))
	harness.Wants(t, j.Apply(harness.Refused), "set authority_fingerprint in that file to "+fingerprint)
	j.Write("authority.json", committed)
	j.Plan(harness.Empty)
}
