package connection_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// The plan reads the old cluster, and the same kubeconfig path leads apply to the new cluster.
func TestAccKubernetes_RereadsKubeconfigRewrittenDuringApply(t *testing.T) {
	t.Parallel()
	const (
		allowed  = "allow_new_cluster = true\n"
		replaced = "lifecycle { replace_triggered_by = [terraform_data.cluster] }\n"
		rotated  = "rotate_when_changed = { cluster = terraform_data.cluster.id }\n"
		own      = "kubernetes = { config_path = local.kubeconfig }\n"
	)
	other := secondCluster(t)
	for name, arguments := range map[string]string{
		"replaced": replaced, "replaced, own connection": replaced + own,
		"allowed and replaced": allowed + replaced, "allowed and rotated": allowed + rotated,
	} {
		t.Run(name, func(t *testing.T) {
			old, dir := harness.NewEnvironment(t), t.TempDir()
			if _, err := other.Admin.Namespaces().Create(t.Context(),
				&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: old.Namespace}},
				metav1.CreateOptions{}); err != nil {
				t.Fatal(err)
			}
			rebuilt := harness.EnvironmentAt(t, other, old.Namespace)
			path := adminKubeconfig(t, old.Cluster, dir, "config")
			config := func(command, consent string) string {
				return providerWith("config_path = local.kubeconfig") + fmt.Sprintf(`
locals { kubeconfig = %[2]q }
resource "terraform_data" "cluster" {
  triggers_replace = %[1]q
  provisioner "local-exec" { command = %[1]q }
}
`, command, path) + old.TestResource(arguments+consent)
			}
			s := harness.NewSession(t, config("true", ""))
			s.Apply(0)
			before, accepted := old.Secret(), s.Attributes(harness.SecretAddress)["primary_key_fingerprint"]
			rebuild := fmt.Sprintf("cp %q %q", adminKubeconfig(t, other, dir, "rebuilt"), path)
			s.Configure(config(rebuild, ""))
			if !strings.Contains(arguments, allowed) {
				harness.Wants(t, s.Apply(harness.Refused), "Memberlist Secret is missing", "allow_replacing_key =")
				harness.Wants(t, s.Apply(harness.Refused), "terraform untaint")
				s.Run(0, "untaint", harness.SecretAddress)
				s.Configure(config(rebuild, fmt.Sprintf("allow_replacing_key = %q", accepted)))
			}
			s.Apply(0)
			if rebuilt.Secret().Data["keys"] == nil {
				t.Error("the rebuilt cluster has no key")
			}
			old.Unchanged(before)
			s.Plan(harness.Empty)
		})
	}
}

func adminKubeconfig(t *testing.T, cluster *acctest.Cluster, dir, name string) string {
	admin, encode := cluster.Config, base64.StdEncoding.EncodeToString
	return connecttest.WriteFile(t, dir, name, strings.Replace(
		connecttest.Kubeconfig("prod", admin.Host, string(admin.CAData), ""), `token: ""`,
		"client-certificate-data: "+encode(admin.CertData)+", client-key-data: "+encode(admin.KeyData), 1))
}
