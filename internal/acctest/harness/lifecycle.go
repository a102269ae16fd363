package harness

import (
	"errors"
	"fmt"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/compare"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/knownvalue"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/terraform"
	"github.com/hashicorp/terraform-plugin-testing/tfjsonpath"
	"github.com/hashicorp/terraform-plugin-testing/tfversion"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// LifecycleStore holds what the lifecycle test needs to know about one kind of store.
type LifecycleStore struct {
	Config   func(dir, arguments string) string
	ImportID string // the store's part of the import ID
	IsEmpty  func() bool
	// AfterApply, if set, runs between each apply and the plans that must then be empty.
	AfterApply resource.TestCheckFunc
}

// RunLifecycle mints, imports, rotates and destroys an authority.
func RunLifecycle(t *testing.T, f *Fleet, store LifecycleStore) {
	t.Helper()
	dir := f.Host()
	var rotated string
	fingerprint := tfjsonpath.New("fingerprint")
	onHost := knownvalue.StringFunc(func(got string) error {
		if want := f.Local(dir); got != want {
			return fmt.Errorf("got %s, but the host holds %s", got, want)
		}
		return nil
	})
	changes := statecheck.CompareValue(compare.ValuesDiffer())
	inSync := func(outcome string) []statecheck.StateCheck {
		return []statecheck.StateCheck{
			Holds("outcome", outcome),
			changes.AddStateValue(Authority, fingerprint),
			statecheck.ExpectKnownValue(Authority, fingerprint, onHost),
			statecheck.ExpectKnownValue(Authority,
				tfjsonpath.New("published_fingerprint"), onHost),
		}
	}
	RunCase(t, resource.TestCase{
		TerraformVersionChecks: []tfversion.TerraformVersionCheck{
			tfversion.RequireAbove(tfversion.Version1_8_0),
		},
		Steps: []resource.TestStep{{
			Config: store.Config(dir, ""),
			ConfigPlanChecks: resource.ConfigPlanChecks{PreApply: []plancheck.PlanCheck{
				plancheck.ExpectResourceAction(Authority, plancheck.ResourceActionCreate),
				plancheck.ExpectUnknownValue(Authority, fingerprint),
			}},
			Check:             store.AfterApply,
			ConfigStateChecks: inSync("minted"),
		}, {
			ResourceName: Authority, ImportState: true, ImportStateVerify: true,
			ImportStateId: fmt.Sprintf("deployment=%s,state_dir=%s,%s",
				wirecerttest.Deployment, dir, store.ImportID),
			ImportStateVerifyIgnore: []string{"outcome"}, // describes the last apply
		}, {
			PreConfig:   func() { _, rotated = f.Rotate(dir) },
			Config:      store.Config(dir, ""),
			ExpectError: PlanFails("Refusing to replace the published authority"),
		}, {
			Config: store.Config(dir, `
  publish_rotations = true
  deletion_policy   = "delete_published"`),
			ConfigPlanChecks: resource.ConfigPlanChecks{PreApply: []plancheck.PlanCheck{
				plancheck.ExpectResourceAction(Authority, plancheck.ResourceActionUpdate),
				plancheck.ExpectKnownValue(Authority, fingerprint, onHost),
			}},
			Check:             store.AfterApply,
			ConfigStateChecks: inSync("published"),
		}},
		CheckDestroy: func(*terraform.State) error {
			if !store.IsEmpty() {
				return errors.New("the published copy was not deleted")
			}
			if got := f.Local(dir); got != rotated {
				return fmt.Errorf("the host holds %q, want %s", got, rotated)
			}
			return nil
		},
	})
}
