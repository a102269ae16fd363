package authority_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
)

func expects(action plancheck.ResourceActionType, more ...plancheck.PlanCheck) resource.ConfigPlanChecks {
	return resource.ConfigPlanChecks{
		PreApply: append(more, plancheck.ExpectResourceAction(harness.Authority, action)),
	}
}

func importOf(id string) string {
	return fmt.Sprintf("\nimport {\n  to = %s\n  id = %q\n}\n", harness.Authority, id)
}

// Parts of a plan.
const (
	updatesInPlace = harness.Authority + " will be updated in-place"
	createsOnly    = "Plan: 1 to add, 0 to change, 0 to destroy"
)

// converge applies the configuration, and checks that the next plan is empty. It returns the output
// of the apply, which begins with the apply's plan.
func converge(s *harness.Session, config string) string {
	s.T.Helper()
	s.Configure(config)
	output := s.Apply(0)
	s.Plan(harness.Empty)
	return output
}

// converged is converge in a new session.
func converged(t *testing.T, config string) *harness.Session {
	t.Helper()
	s := harness.NewSession(t, "")
	converge(s, config)
	return s
}

// imported checks that an import block changes nothing, and leaves nothing to plan.
func imported(t *testing.T, config, id string) *harness.Session {
	t.Helper()
	s := harness.NewSession(t, config+importOf(id))
	harness.Wants(t, s.Apply(0), "1 imported, 0 added, 0 changed, 0 destroyed")
	s.Configure(config)
	s.Plan(harness.Empty)
	return s
}

func planFails(s *harness.Session, config string, parts ...string) {
	s.T.Helper()
	s.Configure(config)
	harness.Wants(s.T, s.Plan(harness.Refused), parts...)
}

// refusesIn is Fleet.Refuses for an AWS store.
func refusesIn(t *testing.T, c *harness.Cloud, p harness.Place, dir, arguments string, parts ...string) {
	t.Helper()
	untouched := harness.Untouched(t, dir)
	c.Proxy.Forget()
	harness.Wants(t, harness.NewSession(t, c.In(p, dir, arguments)).Apply(harness.Refused), parts...)
	c.WroteNothing(p)
	untouched()
}

// wantState checks a string attribute in the state file, which takes no Terraform command.
func wantState(s *harness.Session, attribute, value string) {
	s.T.Helper()
	harness.Wants(s.T, s.State(), fmt.Sprintf("%q: %q", attribute, value))
}

func wantAccepted(s *harness.Session, outcome, fingerprint string) {
	s.T.Helper()
	wantState(s, "outcome", outcome)
	wantState(s, "fingerprint", fingerprint)
	wantState(s, "published_fingerprint", fingerprint)
}

// wantDestroyAdvice checks that a refusal or the linked page leads to the steps for a destroy.
func wantDestroyAdvice(t *testing.T, refusal string) {
	t.Helper()
	if !strings.Contains(refusal, "-refresh=false") {
		guide, _, _ := strings.Cut(string(printed.Parse(refusal).Link), ".md")
		harness.Wants(t, manual.Guide(t, guide).Text, "#if-the-run-was-a-destroy")
	}
}

func prepare(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// storesGuide returns the only block of the stores guide that contains text, with the region filled in.
func storesGuide(t *testing.T, text string) string {
	t.Helper()
	return strings.ReplaceAll(manual.Guide(t, "stores").CodeWith(text), "REGION", harness.TestRegion)
}
