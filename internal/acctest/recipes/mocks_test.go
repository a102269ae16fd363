package recipes_test

import (
	"fmt"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestAccCompatRecipe_TerragruntMockOutputs(t *testing.T) {
	terragrunt, terraform := requireProgram(t, "terragrunt"), requireProgram(t, "terraform")
	t.Setenv("TF_ACC_TERRAFORM_PATH", terragrunt)
	t.Setenv("TF_ACC_PROVIDER_HOST", "registry.terraform.io")
	e := harness.NewEndpoint(t)
	w := newWorkspace(t, "TG_TF_PATH="+terraform, "TG_NON_INTERACTIVE=true", "TG_TF_FORWARD_STDOUT=true",
		"TF_VAR_token="+e.Account.Token)
	in := func(unit string, exitCode int, arguments ...string) string {
		t.Helper()
		return w.run(exitCode, append([]string{"run", "--working-dir", unit, "--"}, arguments...)...)
	}
	blocks := recipe(t, "Plan with Terragrunt's mock outputs")
	module := requiredProviders + e.TestResource("") + blocks[1]
	w.write("cluster/terragrunt.hcl", "")
	w.write("cluster/main.tf", fmt.Sprintf("output \"host\" { value = %q }\noutput \"ca\" { value = %q }\n",
		e.RecordingProxy.URL, e.RecordingProxy.CA))
	// The mock host is the test's own server, which shows whether the plan contacts it.
	w.write("keys/terragrunt.hcl", replace(t, blocks[0], "https://mock.invalid", e.RecordingProxy.URL))

	w.write("keys/main.tf", replace(t, module, "terraform_data.cluster.output", "var.cluster"))
	harness.Wants(t, in("keys", harness.Refused, "plan"), "cluster_ca_certificate")

	w.write("keys/main.tf", module)
	harness.Wants(t, in("keys", 0, "plan"), "2 to add")
	in("keys", harness.Refused, "apply", "-auto-approve") // the mocks are not for apply
	if requests := e.RecordingProxy.Requests(); len(requests) > 0 {
		t.Errorf("requests before the cluster's unit was applied: %v", requests)
	}

	in("cluster", 0, "apply", "-auto-approve")
	in("keys", 0, "apply", "-auto-approve")
	in("keys", harness.Empty, "plan", "-detailed-exitcode")
	e.Remove()
	harness.Wants(t, in("keys", harness.Refused, "plan"), "Memberlist Secret is missing")
}

func TestAccCompatRecipe_OpenTofuMockProvider(t *testing.T) {
	t.Setenv("TF_ACC_TERRAFORM_PATH", requireProgram(t, "opentofu"))
	t.Setenv("TF_ACC_PROVIDER_HOST", "registry.opentofu.org")
	w := newWorkspace(t)
	blocks := recipe(t, "Mock the provider under OpenTofu")
	w.write("main.tf", requiredProviders+blocks[0])
	w.write("main.tftest.hcl", "mock_provider \"billet\" {}\nrun \"without_defaults\" {}\n")
	w.run(0, "init")
	harness.Wants(t, w.run(1, "test"), "Invalid value")

	w.write("check.tf", harness.GuideCheck(t, "gossip_key")+harness.GuideCheck(t, "authority")+`
resource "billet_wire_authority" "this" {
  deployment = "0123456789abcdef0123456789abcdef"
  store      = { secrets_manager = { secret_id = "billet/authority", region = "eu-west-1" } }
}`)
	w.write("main.tftest.hcl", replace(t, blocks[1], "refresh_failed_at ", "# "))
	harness.Wants(t, w.run(1, "test"), "could not be read")

	w.write("main.tftest.hcl", blocks[1])
	harness.Wants(t, w.run(0, "test"), "1 passed")

	w.write("main.tf", requiredProviders+replace(t, blocks[0], "{}", `{ namespace = "antrea" }`))
	harness.Wants(t, w.run(1, "test"), "overriding configuration values is not allowed")
}
