package harness

import (
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// Run runs the steps with terraform-plugin-testing and the real CLI.
func Run(t *testing.T, steps ...resource.TestStep) {
	t.Helper()
	RunCase(t, resource.TestCase{Steps: steps})
}

// RunCase is Run for a test that needs more than steps, such as CheckDestroy or version checks.
func RunCase(t *testing.T, testCase resource.TestCase) {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	testCase.ProtoV6ProviderFactories = factories()
	resource.Test(t, testCase)
}
