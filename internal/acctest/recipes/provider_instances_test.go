package recipes_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// Each key of a provider's for_each has its own process, so no process sees both halves of a rename.
func TestAccCompatRename_AcrossProviderInstancesWarnsAndLeadsToRestore(t *testing.T) {
	t.Setenv("TF_ACC_TERRAFORM_PATH", requireProgram(t, "opentofu"))
	t.Setenv("TF_ACC_PROVIDER_HOST", "registry.opentofu.org")
	programs.Require(t, "kubectl")
	e, w := harness.NewEnvironment(t), newWorkspace(t)
	// A provider instance must outlive its resources, so the provider keeps every key.
	configure := func(key, arguments, more string) {
		w.write("main.tf", requiredProviders+fmt.Sprintf(`
provider "billet" {
  alias      = "cluster"
  for_each   = toset(["old", "moved", "new"])
  kubernetes = { config_path = %q }
}
resource "billet_memberlist_secret" "antrea" {
  for_each        = toset([%q])
  provider        = billet.cluster[each.key]
  namespace       = %q
  deletion_policy = "delete"
  %s
}
%s`, e.Kubeconfig, key, e.Namespace, arguments, more))
	}
	w.write("keys.backup", harness.KeyLine("a"))
	configure("old", `keys_wo = [file("keys.backup")]`, "")
	w.run(0, "init")
	w.run(0, "apply", "-auto-approve")
	before := e.Secret()

	configure("moved", "", "")
	harness.Wants(t, w.run(0, "plan"), "Secret will be deleted", "If this is a rename, add a moved block")
	configure("moved", "", `moved {
  from = billet_memberlist_secret.antrea["old"]
  to   = billet_memberlist_secret.antrea["moved"]
}`)
	w.run(0, "apply", "-auto-approve")
	w.run(0, "plan", "-detailed-exitcode")
	e.Unchanged(before)

	// The delete and the create run in either order. This wait makes the delete come first.
	configure("new", "depends_on = [terraform_data.deleted]", fmt.Sprintf(`resource "terraform_data" "deleted" {
  provisioner "local-exec" {
    command = "kubectl --kubeconfig %s -n %s wait --for=delete --timeout=2m secret/antrea-memberlist-keys"
  }
}`, e.Kubeconfig, e.Namespace))
	failure := w.run(1, "apply", "-auto-approve")
	t.Log(failure)
	harness.Wants(t, failure, "restore that key")
	if e.Secrets() != "" {
		t.Fatalf("the Secret was not deleted, or was written again:\n%s", failure)
	}

	pin := fmt.Sprintf("primary_key_fingerprint = %q\n", harness.Fingerprint("a"))
	configure("new", pin, "")
	configure("new", pin+strings.TrimSpace(harness.Pasted(t, w.run(1, "plan"), "keys_wo")), "")
	w.run(0, "apply", "-auto-approve")
	configure("new", pin, "")
	w.run(0, "plan", "-detailed-exitcode")
	if err := e.HoldsKeys("a")(nil); err != nil {
		t.Error(err)
	}
}

func TestAccCompatRename_AcrossProviderInstancesLeadsBackToTheAuthority(t *testing.T) {
	t.Setenv("TF_ACC_TERRAFORM_PATH", requireProgram(t, "opentofu"))
	t.Setenv("TF_ACC_PROVIDER_HOST", "registry.opentofu.org")
	programs.Require(t, "timeout")
	c, w := harness.NewCloud(t), newWorkspace(t)
	store := c.Parameter()
	provider := replace(t, c.Provider(""), "aws = {", "alias = \"account\"\nfor_each = toset([\"old\", \"new\"])\naws = {")
	configure := func(key, arguments, more string) {
		w.write("main.tf", requiredProviders+provider+fmt.Sprintf(`
resource "billet_wire_authority" "this" {
  for_each        = toset([%q])
  provider        = billet.account[each.key]
  deployment      = %q
  store           = %s
  deletion_policy = "delete_published"
  %s
}
%s`, key, wirecerttest.Deployment, store.Object, arguments, more))
	}
	// The apply publishes the controller's authority, so the destroy deletes the parameter.
	controller := c.Host()
	fingerprint := c.Mint(controller, wirecerttest.Options{})
	configure("old", fmt.Sprintf("state_dir = %q", controller), "")
	w.run(0, "init")
	w.run(0, "apply", "-auto-approve")

	// The delete and the create run in either order. This wait makes the delete come first.
	configure("new", "depends_on = [terraform_data.deleted]", `resource "terraform_data" "deleted" {
  provisioner "local-exec" {
    command = "timeout 120 sh -c 'until [ -e deleted ]; do sleep 0.1; done'"
  }
}`)
	c.Proxy.Inject(moto.Fault{Operation: "DeleteParameter", Act: func(x *moto.Exchange) moto.Response {
		defer w.write("deleted", "")
		return x.Forward()
	}})
	harness.Wants(t, w.run(0, "plan"), "will be deleted", "A rename needs a moved block")
	harness.Wants(t, w.run(1, "apply", "-auto-approve"), "#a-lost-store")
	if c.PublishedDocument(store) != "" {
		t.Fatal("the parameter was not deleted, or was written again")
	}

	c.PublishTo(store, controller)
	configure("new", "mint_if_absent = false", "")
	w.run(0, "apply", "-auto-approve")
	w.run(0, "plan", "-detailed-exitcode")
	if got := c.PublishedFingerprint(store); got != fingerprint {
		t.Errorf("the store holds %s, want %s", got, fingerprint)
	}
}
