package guides_test

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestAccGuideReview_PostedPlanHasTheWarnings(t *testing.T) {
	t.Parallel()
	const warning = "Check the target cluster"
	s := harness.NewSession(t, harness.NewEnvironment(t).Config(""), harness.StartedByTerraform)
	harness.Wants(t, runInSession(s, 0, guideRecipe(t, "ci", "Post a plan for review")+"cat plan.txt"), warning)
	harness.WantsNot(t, runInSession(s, 0, "terraform show plan.tfplan"), warning)
}
