package connection_test

import (
	"fmt"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// The replacement deletes through the old kubeconfig and creates through the new one.
func TestAccKubernetes_a_kubeconfig_rewritten_during_apply_is_read_again(t *testing.T) {
	t.Parallel()
	old, other, dir := harness.NewWorld(t), secondCluster(t), t.TempDir()
	if _, err := other.Admin.CoreV1().Namespaces().Create(t.Context(),
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: old.Namespace}},
		metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	rebuilt := harness.WorldAt(t, other, old.Namespace)
	kubeconfig := func(w *harness.World) string {
		return connecttest.Kubeconfig("prod", w.Cluster.Config.Host, string(w.Cluster.Config.CAData),
			w.Cluster.Account(t, w.Namespace, "owner", acctest.AnySecret).Token)
	}
	path := connecttest.WriteFile(t, dir, "config", kubeconfig(old))
	connecttest.WriteFile(t, dir, "rebuilt", kubeconfig(rebuilt))
	config := func(command string) string {
		return providerWith(fmt.Sprintf("config_path = %q", path)) + fmt.Sprintf(`
resource "terraform_data" "cluster" {
  triggers_replace = %[1]q
  provisioner "local-exec" { command = %[1]q }
}
`, command) + old.TestResource("lifecycle { replace_triggered_by = [terraform_data.cluster] }")
	}
	s := harness.NewSession(t, config("true"))
	s.Apply(0)
	before := old.Secret()
	s.Configure(config(fmt.Sprintf("cp %q %q", filepath.Join(dir, "rebuilt"), path)))
	// The plan promised the old cluster's key, so a new key takes a new plan.
	harness.Wants(t, s.Apply(harness.Refused), "inconsistent final plan")
	s.Apply(0)
	if rebuilt.Secret().Data["keys"] == nil {
		t.Error("the rebuilt cluster has no key")
	}
	old.Unchanged(before)
	s.Plan(harness.Empty)
}
