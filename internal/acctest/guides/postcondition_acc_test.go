package guides_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccPostconditionGuide_KeepsPinAfterRollbackAndMovesOutdatedPin(t *testing.T) {
	t.Parallel()
	f, host := harness.NewFleet(t), t.TempDir()
	onHost := fileController(t, host, f.Store)
	consentTo := func(fingerprint string) string { return fmt.Sprintf("allow_replacing_local = %q", fingerprint) }
	beforeRotation, _ := f.Publisher()
	harness.AdoptFromFile(t, host, f.Store)
	old, rotated := f.Rotate(host)
	f.Publish(host)
	s := controllersExample(t, wirecerttest.Deployment, harness.StartedByTerraform)
	setExampleStore(s, "store = "+f.Object())
	setInput(s, "main.tf", pinTo(rotated))
	s.Apply(0)

	// The reader has wrongly consented to the rolled-back store, so only the pin still refuses.
	f.Publish(beforeRotation)
	setInput(s, "main.tf", consentTo(rotated))
	refusal := s.Plan(harness.Refused)
	harness.Wants(t, refusal, modulePinRefusal, "Found: "+old, "Keep the pin")
	page := printed.Parse(refusal).Section(t)
	harness.Wants(t, onHost(2, page.CodeWith(" status ")), "This host: "+rotated, "rotating from "+old)
	repair := manual.Guide(t, "ca-repair")
	withConsent(t, onHost, restoreCommand(repair.At(page.Find(`Anything else.*ca-repair.md#(.*)\)`)), rotated, old))
	update := repair.Section("Update Terraform")
	setInput(s, "main.tf", pinTo(rotated), "allow_replacing_local")
	runInSession(s, harness.Empty, update.CodeWith("terraform plan"))

	// A second rotation finishes before anyone moves the pin.
	f.Retire(host)
	_, latest := f.Rotate(host)
	f.Retire(host)
	f.Publish(host)
	setInput(s, "main.tf", consentTo(rotated))
	harness.Wants(t, s.Plan(harness.Refused), modulePinRefusal, "Found: "+latest)
	harness.Wants(t, onHost(0, page.CodeWith(" status ")), "This host: "+latest)
	moved := strings.Replace(page.Find("`(fingerprint = .*?)`"), "FOUND", latest, 1)
	setInput(s, "main.tf", moved)
	runInSession(s, 0, update.CodeWith(">authority.json"))
	setInput(s, "main.tf", moved, "allow_replacing_local")
	runInSession(s, harness.Empty, update.CodeWith("terraform plan"))
	harness.Wants(t, runInSession(s, 0, "cat authority.json"), latest)
}
