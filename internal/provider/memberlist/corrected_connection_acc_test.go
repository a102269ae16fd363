package memberlist_test

import (
	"fmt"
	"os"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// The delete half cannot read through the old connection, so only the create can notice the rotation.
// The old instance has left the state by then.
func TestAccMemberlistSecret_ReplacementThroughCorrectedConnectionKeepsGuard(t *testing.T) {
	t.Parallel()
	expire := func(w *harness.Environment) error {
		config := rest.AnonymousClientConfig(w.Cluster.Config)
		config.BearerToken = "a-token-that-has-expired"
		return acctest.WriteKubeconfig(w.Kubeconfig, config)
	}
	for name, test := range map[string]struct {
		breakConnection func(*harness.Environment) error
		tainted         bool
	}{
		"expired token":          {expire, false},
		"expired token, tainted": {expire, true},
		"deleted kubeconfig":     {func(w *harness.Environment) error { return os.Remove(w.Kubeconfig) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := harness.NewEnvironment(t)
			config := func(path string) string {
				return w.TestResource(fmt.Sprintf("kubernetes = { config_path = %q }", path))
			}
			w.Put(harness.KeyLine("a"))
			s := harness.NewSession(t, config(w.Kubeconfig))
			s.Apply(0)
			must(t, test.breakConnection(w))
			s.Configure(config(w.Cluster.Kubeconfig(t)))
			if test.tainted {
				s.Run(0, "taint", harness.SecretAddress)
				s.Plan(harness.Changes)
			} else {
				s.Plan(harness.Changes, "-replace="+harness.SecretAddress)
			}
			w.Put(harness.KeyLine("b"))
			harness.Wants(t, s.ApplySaved(harness.Refused), "Secret changed since the plan")

			w.Remove()
			harness.Wants(t, s.Apply(harness.Refused), "Key in state would be regenerated")
			s.Run(0, "untaint", harness.SecretAddress)
			harness.Wants(t, s.Apply(harness.Refused), "State's key: "+harness.Fingerprint("b"))
			if w.Secrets() != "" {
				t.Error("a key was generated without consent")
			}
		})
	}
}
