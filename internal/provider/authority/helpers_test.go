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
