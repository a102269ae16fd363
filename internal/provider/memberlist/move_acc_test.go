package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/tfversion"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

const secretV1 = "kubernetes_secret_v1"

// sourceData holds the ways to give key "a" to hashicorp/kubernetes, by argument.
var sourceData = map[string]string{
	"data":        fmt.Sprintf(`data = { keys = %q, other = "x" }`, harness.KeyLine("a")),
	"binary_data": fmt.Sprintf("binary_data = { keys = base64encode(%q) }", harness.KeyLine("a")),
	"data_wo":     fmt.Sprintf("data_wo = { keys = %q }\ndata_wo_revision = 1", harness.KeyLine("a")),
}

func kubernetesProvider(w *harness.Environment) string {
	return fmt.Sprintf("\nprovider \"kubernetes\" {\n  config_path = %q\n}\n", w.Kubeconfig)
}

func kubernetesSource(w *harness.Environment, resourceType, name, arguments string) string {
	return kubernetesProvider(w) + fmt.Sprintf(`
resource %q %q {
  metadata {
    name      = "antrea-memberlist-keys"
    namespace = %q
    labels    = { app = "antrea" }
  }
  %s
}
`, resourceType, name, w.Namespace, arguments)
}

// createdByKubernetes returns a session in which hashicorp/kubernetes has created the Secret.
func createdByKubernetes(
	t *testing.T, resourceType, argument string,
) (*harness.Session, *harness.Environment) {
	t.Helper()
	acctest.RequirePeers(t, acctest.PeerKubernetes)
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, kubernetesSource(w, resourceType, "test", sourceData[argument]))
	s.RequireMoves()
	if argument == "data_wo" {
		s.SkipBelow(tfversion.Version1_11_0, argument)
	}
	s.Run(0, "init")
	s.Apply(0)
	return s, w
}

func movedFrom(resourceType string) string {
	return fmt.Sprintf("\nmoved {\nfrom = %s.test\nto = %s\n}\n", resourceType, harness.SecretAddress)
}

// checkMoved checks the state after a move, and that config alone then plans nothing.
func checkMoved(t *testing.T, s *harness.Session, w *harness.Environment, config, fingerprint string) {
	t.Helper()
	s.Configure(config)
	s.Plan(harness.Empty)
	got := s.Attributes(harness.SecretAddress)
	for name, want := range map[string]string{
		"primary_key_fingerprint": fingerprint, "live_key_fingerprints": "[" + fingerprint + "]",
		"id": w.Namespace + "/" + keys.DefaultName, "uid": string(w.Secret().UID),
		"origin": "adopted", "deletion_policy": "retain",
	} {
		if fmt.Sprint(got[name]) != want {
			t.Errorf("%s is %v, want %s", name, got[name], want)
		}
	}
}

func TestAccMemberlistSecret_MoveFromKubernetesProviderHasEmptyPlan(t *testing.T) {
	t.Parallel()
	for argument, resourceType := range map[string]string{"data": secretV1, "binary_data": "kubernetes_secret", "data_wo": "kubernetes_secret"} {
		t.Run(resourceType+"/"+argument, func(t *testing.T) {
			s, w := createdByKubernetes(t, resourceType, argument)
			before := w.Secret()
			s.SetEnv(harness.Logged...)
			s.Configure(w.Config("") + movedFrom(resourceType))
			harness.Wants(t, s.Plan(harness.Changes), "has moved to", "0 to add, 0 to change, 0 to destroy")
			s.ApplySaved(0, "-backup=-") // the backup would be the source's state
			checkMoved(t, s, w, w.Config(""), harness.Fingerprint("a"))
			w.Unchanged(before)
			s.LeaksNothing([]byte(strings.Repeat("a", 32)))
		})
	}
}

func TestAccMemberlistSecret_MovePlansDifferencesFromSource(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ liveKey, arguments string }{
		"rotated":         {"b", ""},
		"existing labels": {"a", `labels = { app = "antrea" }`},
	} {
		t.Run(name, func(t *testing.T) {
			s, w := createdByKubernetes(t, secretV1, "data")
			secret := w.Secret()
			secret.Data["keys"] = []byte(harness.KeyLine(test.liveKey))
			w.Update(secret)
			before := w.Secret()
			s.Configure(w.Config(test.arguments) + movedFrom(secretV1))
			harness.Wants(t, s.Apply(0), "0 to add, 1 to change, 0 to destroy")
			checkMoved(t, s, w, w.Config(test.arguments), harness.Fingerprint(test.liveKey))
			w.Unchanged(before)
		})
	}
}

func TestAccMemberlistSecret_MoveNeverGeneratesKey(t *testing.T) {
	t.Parallel()
	refuses := func(s *harness.Session, w *harness.Environment, arguments string, parts ...string) {
		s.T.Helper()
		before := w.Secrets()
		s.Configure(w.Config(arguments) + movedFrom(secretV1))
		harness.Wants(s.T, s.Apply(harness.Refused), parts...)
		if after := w.Secrets(); after != before {
			s.T.Errorf("the Secrets were %s, and are %s", before, after)
		}
	}
	t.Run("key in state", func(t *testing.T) {
		s, w := createdByKubernetes(t, secretV1, "data")
		refuses(s, w, fmt.Sprintf("primary_key_fingerprint = %q", harness.Fingerprint("b")),
			"Primary key does not match", harness.Fingerprint("a"), harness.Fingerprint("b"))
		w.Remove()
		refuses(s, w, "", "Memberlist Secret is missing", harness.Fingerprint("a"), "allow_replacing_key")
	})
	t.Run("write-only key", func(t *testing.T) {
		const summary = "Moved or imported Secret has no key"
		s, w := createdByKubernetes(t, secretV1, "data_wo")
		w.Put("")
		refuses(s, w, "", summary, keys.DefaultName)
		w.Remove()
		refuses(s, w, "", summary, keys.DefaultName)
	})
}

// The provider block names no cluster, so the refresh after the move cannot read the Secret.
func TestAccMemberlistSecret_MoveUsesResourceConnection(t *testing.T) {
	t.Parallel()
	for _, argument := range []string{"data", "data_wo"} {
		t.Run(argument, func(t *testing.T) {
			s, w := createdByKubernetes(t, secretV1, argument)
			before := w.Secret()
			config := w.TestResource(fmt.Sprintf("kubernetes = { config_path = %q }", w.Kubeconfig))
			s.Configure(config + movedFrom(secretV1))
			s.Apply(0)
			checkMoved(t, s, w, config, harness.Fingerprint("a"))
			w.Unchanged(before)
		})
	}
}

// TestMemberlistSecret_MoveReadsEverySourceSchema covers other terraform_data inputs.
func TestAccMemberlistSecret_MoveFromTerraformDataHasEmptyPlan(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	source := fmt.Sprintf(`resource "terraform_data" "test" {
  input = { namespace = %q, name = "antrea-memberlist-keys" }
}`, w.Namespace)
	s := harness.NewSession(t, source)
	s.RequireMoves()
	s.Apply(0)
	s.Configure(w.Config("") + movedFrom("terraform_data"))
	harness.Wants(t, s.Apply(0), "0 added, 0 changed, 0 destroyed")
	s.Configure(w.Config(""))
	s.Plan(harness.Empty)
	if print := s.Attributes(harness.SecretAddress)["primary_key_fingerprint"]; print != harness.Fingerprint("a") {
		t.Errorf("the state has the fingerprint %v", print)
	}
	w.Unchanged(before)
}

// This follows the migration guide, including the way back.
func TestAccExample_MigrationFromKubernetesProviderKeepsSecret(t *testing.T) {
	t.Parallel()
	acctest.RequirePeers(t, acctest.PeerKubernetes, acctest.PeerRandom)
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, `resource "random_bytes" "key" { length = 32 }`+
		kubernetesSource(w, secretV1, "memberlist", `data = { keys = "${random_bytes.key.base64}\n" }`),
		"TF_VAR_kubeconfig="+w.Kubeconfig, "TF_VAR_namespace="+w.Namespace)
	s.RequireMoves()
	s.Run(0, "init")
	s.Apply(0)
	before := w.Secret()
	generated := primaryKeyOf(t, before)

	s.Configure(acctest.ExampleText(t, "migration-from-kubernetes-secret/main.tf"))
	s.Run(0, "init")
	harness.Wants(t, s.Apply(0, "-backup=-"),
		"kubernetes_secret_v1.memberlist has moved to billet_memberlist_secret.memberlist",
		"random_bytes.key will be destroyed", "0 added, 0 changed, 1 destroyed",
		keys.Fingerprint(generated))
	s.Plan(harness.Empty)
	s.LeaksNothing(generated)
	w.Unchanged(before)

	migrateBack(s, w, "billet_memberlist_secret.memberlist")
}
