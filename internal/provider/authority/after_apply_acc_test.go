package authority_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestAccApply_RepeatedWarningsKeepTheirCautionAndStayTrue(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	s := harness.NewSession(t, f.Config(f.Host(), `deletion_policy = "delete_published"`))
	check := func(output, caution string) {
		t.Helper()
		output = strings.Join(strings.Fields(output), " ")
		harness.Wants(t, output, caution)
		for _, tooLate := range []string{"not apply", "instead", "before applying"} {
			harness.WantsNot(t, output, tooLate)
		}
	}
	check(s.Apply(0), "minting is safe only for a new deployment")
	if err := os.Remove(f.Store); err != nil {
		t.Fatal(err)
	}
	check(s.Apply(0), "If this host has missed a rotation")
	check(s.Apply(0, "-destroy"), "A rename needs a moved block")
}

func TestAccConsent_ApplyPrintsTheStepsThatEndWithAnEmptyPlan(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "")
	old, _ := f.Rotate(dir)
	s.Configure(f.Config(dir, fmt.Sprintf("allow_replacing_published = %q", old)))
	harness.Wants(t, s.Apply(0), "authority.json must then name", "Remove allow_replacing_published, and apply again")
	s.Configure(f.Config(dir, ""))
	harness.WantsNot(t, s.Apply(0), "Remove the used consent")
	s.Plan(harness.Empty)
}
