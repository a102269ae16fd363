package scenarios_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// A Rancher token has the form kubeconfig-user-ID.CLUSTER:SECRET. Redacting the whole token, even
// for an unused kubeconfig user, would remove "kubeconfig", "config_path" and the cluster's name
// from every diagnostic.
func TestRedaction_RancherTokenLeavesDiagnosticsReadable(t *testing.T) {
	t.Parallel()
	const secret = "x7v9t2m4q8w6z5b3n1k7j9h2g4f6d8s5a3p1r7c9v2l4x6"
	const rancher = "kubeconfig-user-q4x8v.c-m-7xk2abcd:" + secret
	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(path, fmt.Appendf(nil, `
clusters:
- {name: o, cluster: {server: "https://other.test"}}
- {name: r, cluster: {server: "https://rancher.test/k8s/clusters/c-m-7xk2abcd"}}
users:
- {name: o, user: {token: %q}}
- {name: r, user: {token: %q}}
contexts:
- {name: o, context: {cluster: o, user: o}}
- {name: r, context: {cluster: r, user: r}}
current-context: o
`, kubesim.AdminToken, rancher), 0o600); err != nil {
		t.Fatal(err)
	}
	env := newEnvironment(t, "")
	empty := env.other.Snapshot()
	state, _ := env.mustApply(env.secretViaKubeconfig(path, nil), terraform.State{})
	env.other.Restore(empty)
	_, diags := env.core.Plan(t.Context(), env.secretViaKubeconfig(path, nil), state, terraform.Options{})
	text := diags.String()
	if !diags.HasErrors() || !strings.Contains(text, path) || strings.Contains(text, "(redacted)") {
		t.Errorf("the refusal does not say where it looked:\n%s", text)
	}
	env = newEnvironment(t, "")
	config := env.secretViaKubeconfig(path, nil)
	config.Resources[0].Values["kubernetes"].(map[string]any)["config_context"] = "r"
	_, diags = env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
	if text = diags.String(); !strings.Contains(text, "c-m-7xk2abcd") || leaktest.Shows(text, secret) {
		t.Errorf("the error does not say which cluster:\n%s", text)
	}
	// The token also contains the user name that a RoleBinding needs.
	env = newEnvironment(t, "")
	env.other.AddUser(rancher, "user-q4x8v")
	_, diags = env.core.Plan(t.Context(), env.secretViaKubeconfig(kubeconfigOf(t, "https://other.test", rancher), nil), terraform.State{},
		terraform.Options{})
	if text = diags.String(); !strings.Contains(text, "user-q4x8v") {
		t.Errorf("the denial does not say to whom to bind the Role:\n%s", text)
	}
}
