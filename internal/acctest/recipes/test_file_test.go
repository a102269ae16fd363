package recipes_test

import (
	"fmt"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// With the provider block in the test file, Terraform 1.15 sends every run to one configured provider.
func TestAccModuleTest_ProviderInTestFileLeavesNoKeyBehind(t *testing.T) {
	const (
		apply   = ""
		plan    = "command = plan"
		change  = "variables { generation = 2 }"
		disable = "variables { copies = 0 }"
	)
	e, c, w := harness.NewEnvironment(t), harness.NewCloud(t), newWorkspace(t)
	store := c.Parameter()
	w.write("main.tf", requiredProviders+fmt.Sprintf(`
variable "generation" { default = 1 }
variable "copies" { default = 1 }
resource "billet_memberlist_secret" "this" {
  count               = var.copies
  namespace           = %q
  rotate_when_changed = { generation = var.generation }
  deletion_policy     = "delete"
}
resource "billet_wire_authority" "this" {
  count           = var.copies
  deployment      = %q
  store           = %s
  mint_if_absent  = var.generation == 1
  deletion_policy = "delete_published"
}`, e.Namespace, wirecerttest.Deployment, store.Object))
	w.run(0, "init")
	provider := replace(t, c.Provider(""), `provider "billet" {`,
		fmt.Sprintf("provider \"billet\" {\nkubernetes = { config_path = %q }", e.Kubeconfig))
	for _, runs := range [][]string{
		{apply}, {apply, plan}, {apply, apply}, {plan, apply, plan + "\n" + change, change, change}, {apply, disable, apply},
	} {
		file := provider
		for number, run := range runs {
			file += fmt.Sprintf("\nrun \"run%d\" {\n%s\n}\n", number, run)
		}
		w.write("main.tftest.hcl", file)
		output := w.run(0, "test")
		harness.Wants(t, output, fmt.Sprint(len(runs), " passed"))
		harness.WantsNot(t, output, "Deletion skipped")
		harness.WantsNot(t, output, "Two resources will share one authority")
		if e.Secrets() != "" || c.PublishedDocument(store) != "" {
			t.Fatalf("the runs %q left the Secret or the authority behind", runs)
		}
	}
}
