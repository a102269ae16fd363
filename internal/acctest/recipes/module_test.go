package recipes_test

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccRecipe_ModuleTestLeavesLiveKeyAndStoreAlone(t *testing.T) {
	checkModuleTest(t)
}

func TestAccCompatRecipe_ModuleTestUnderOpenTofu(t *testing.T) {
	t.Setenv("TF_ACC_TERRAFORM_PATH", requireProgram(t, "opentofu"))
	t.Setenv("TF_ACC_PROVIDER_HOST", "registry.opentofu.org")
	checkModuleTest(t)
}

// checkModuleTest runs the recipe on a module that has a pinned key and an authority.
func checkModuleTest(t *testing.T) {
	t.Helper()
	e, c := harness.NewEnvironment(t), harness.NewCloud(t)
	live, store := e.Put(harness.KeyLine("a")), c.Secret(`region = "eu-west-1"`)
	w := newWorkspace(t, "AWS_ENDPOINT_URL="+c.Proxy.URL, "AWS_ACCESS_KEY_ID=AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY=x")
	blocks := recipe(t, "Test a module without touching the live key")
	module := requiredProviders + replace(t, replace(t, blocks[0], "FINGERPRINT", harness.Fingerprint("a")),
		`"antrea" {`, fmt.Sprintf("\"antrea\" {\nnamespace = %q", e.Namespace))
	module, test := replace(t, module, "~/.kube/config", e.Kubeconfig), blocks[1]
	run := func(exitCode int, test string) string {
		t.Helper()
		w.write("main.tftest.hcl", test)
		return w.run(exitCode, "test")
	}

	w.write("main.tf", module)
	w.write("authority.tf", fmt.Sprintf(`resource "billet_wire_authority" "this" {
  deployment = %q
  store      = %s
}
output "fingerprint" { value = billet_wire_authority.this.fingerprint }`, wirecerttest.Deployment, store.Object))
	w.run(0, "init")
	harness.Wants(t, run(0, test), "Key will be rotated", "2 passed")
	e.Unchanged(live)
	e.SecretNamed("test-memberlist-keys")
	c.WroteNothing(store)

	// The guide's warning holds without the recipe's precautions.
	untargeted := regexp.MustCompile(`(?s)plan_options \{.*?\}`).ReplaceAllString(test, "")
	run(0, replace(t, untargeted, `secret_name = "test-memberlist-keys"`, ""))
	if slices.Equal(e.Secret().Data["keys"], live.Data["keys"]) || c.PublishedDocument(store) == "" {
		t.Error("the test did not rotate the live key and leave a CA, although the guide warns that it does")
	}
}
