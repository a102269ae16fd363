package authority_test

import (
	"fmt"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func expects(action plancheck.ResourceActionType, more ...plancheck.PlanCheck) resource.ConfigPlanChecks {
	return resource.ConfigPlanChecks{
		PreApply: append(more, plancheck.ExpectResourceAction(harness.Authority, action)),
	}
}

func importOf(id string) string {
	return fmt.Sprintf("\nimport {\n  to = %s\n  id = %q\n}\n", harness.Authority, id)
}

// guideForDestroy ends every refusal.
const guideForDestroy = `For a destroy or other cases, see the provider's guide "Repair billet's CA"`
