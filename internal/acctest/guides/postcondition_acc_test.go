package guides_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccPostconditionGuide_KeepsPinAfterRollbackAndMovesOutdatedPin(t *testing.T) {
	t.Parallel()
	f, host := harness.NewFleet(t), t.TempDir()
	onHost := func(status int, block string) string {
		t.Helper()
		return onController(t, host, status, regexp.MustCompile(`--store .*`).
			ReplaceAllLiteralString(block, "--store "+paste.Quote("file="+f.Store)))
	}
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
	harness.Wants(t, onHost(2, page.CodeWith(" status ")), "This host: "+rotated, page.Find("`(rotating from )FOUND`")+old)
	steps := page.Section("The store was rolled back")
	onHost(0, strings.Replace(steps.CodeWith(" publish "), "PINNED", rotated, 1))
	setInput(s, "main.tf", pinTo(rotated), "allow_replacing_local")
	runInSession(s, harness.Empty, steps.CodeWith("terraform plan"))

	// A second rotation finishes before anyone moves the pin.
	f.Retire(host)
	_, latest := f.Rotate(host)
	f.Retire(host)
	f.Publish(host)
	setInput(s, "main.tf", consentTo(rotated))
	harness.Wants(t, s.Plan(harness.Refused), modulePinRefusal, "Found: "+latest)
	harness.Wants(t, onHost(0, page.CodeWith(" status ")), "This host: "+latest)
	steps = page.Section("The pin is out of date")
	moved := strings.Replace(steps.Find("`(fingerprint = .*?)`"), "FOUND", latest, 1)
	setInput(s, "main.tf", moved)
	s.Apply(0)
	setInput(s, "main.tf", moved, "allow_replacing_local")
	runInSession(s, harness.Empty, steps.CodeWith("terraform plan"))
	harness.Wants(t, runInSession(s, 0, "cat authority.json"), latest)
}
