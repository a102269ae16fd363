package harness

import (
	"fmt"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/tfversion"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func (w *Environment) Protocol() *protocol {
	return NewProtocol(w.t, fmt.Sprintf(`{"kubernetes":{"config_path":%q}}`, w.Kubeconfig))
}

// RunWithIdentity is Run for steps that need resource identity. It skips the test on Terraform or
// OpenTofu before 1.12, which import only by ID.
func RunWithIdentity(t *testing.T, steps ...resource.TestStep) {
	t.Helper()
	RunCase(t, resource.TestCase{
		Steps:                  steps,
		TerraformVersionChecks: SkipBelow(t, tfversion.Version1_12_0, "resource identity"),
	})
}

func (f *Fleet) Identity(dir string) string {
	return fmt.Sprintf(`{"deployment":%q,"state_dir":%q,"file":%q}`, wirecerttest.Deployment, dir, f.Store)
}
