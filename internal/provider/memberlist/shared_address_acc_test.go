package memberlist_test

import (
	"bytes"
	"fmt"
	"net/http"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// An access proxy such as Teleport serves every cluster at one address, and routes by credential.
func TestAccMemberlistSecret_TwoClustersAtOneAddressNameTheGuard(t *testing.T) {
	t.Parallel()
	first := acctest.SharedCluster(t)
	second := acctest.OwnCluster(t)
	proxy, dir := first.RecordingProxy(t), t.TempDir()
	routes, uids := map[string]http.Handler{}, map[string]string{}
	for name, cluster := range map[string]*acctest.Cluster{"a": first, "b": second} {
		system, err := cluster.Admin.Namespaces().Get(t.Context(), "kube-system", metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		token := "Zq8vXw3kLp0Rt7Ym" + name
		routes["Bearer "+token], uids[name] = asAdministrator(t, cluster), string(system.UID)
		connecttest.WriteFile(t, dir, name, connecttest.Kubeconfig(name, proxy.URL, proxy.CA, token))
	}
	proxy.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		routes[r.Header.Get("Authorization")].ServeHTTP(w, r)
		return true
	})
	files := fmt.Sprintf(`config_paths = ["%[1]s/a", "%[1]s/b"], `, dir)
	for name, connection := range map[string]string{
		"contexts": files + "config_context = each.key",
		"users":    files + "config_context_auth_info = each.key",
		"tokens":   fmt.Sprintf(`host = %q, cluster_ca_certificate = %q, token = "Zq8vXw3kLp0Rt7Ym${each.key}"`, proxy.URL, proxy.CA),
	} {
		t.Run(name, func(t *testing.T) {
			a := harness.NewEnvironment(t)
			namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: a.Namespace}}
			if _, err := second.Admin.Namespaces().Create(t.Context(), namespace, metav1.CreateOptions{}); err != nil {
				t.Fatal(err)
			}
			config := func(allowed string) string {
				return a.TestResource(fmt.Sprintf("for_each = { a = %q, b = %q }\nkubernetes = { %s, allowed_cluster_uids = %s }",
					uids["a"], uids["b"], connection, allowed))
			}
			s := harness.NewSession(t, config("null"))
			harness.Wants(t, s.Apply(harness.Refused), "Secret changed since the plan", "two clusters", "allowed_cluster_uids")
			refusal := s.Plan(harness.Refused)
			harness.Wants(t, refusal, "Key in state would be regenerated")
			harness.Wants(t, printed.Parse(refusal).Section(t).Text, "allowed_cluster_uids")

			s.Configure(config("[each.value]"))
			harness.Wants(t, s.Apply(0), "1 added, 1 changed, 0 destroyed")
			s.Plan(harness.Empty)
			if b := harness.EnvironmentAt(t, second, a.Namespace); bytes.Equal(a.Secret().Data["keys"], b.Secret().Data["keys"]) {
				t.Error("the clusters share a key")
			}
		})
	}
}
