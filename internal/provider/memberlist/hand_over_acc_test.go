package memberlist_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// oldSecretAddress is the address that the guide's blocks give to the old resource.
const oldSecretAddress = "kubernetes_secret_v1.memberlist"

func handOverBlock(t *testing.T, text string) string {
	t.Helper()
	return manual.Guide(t, "import").Section("Hand over from a different provider").CodeWith(text)
}

// handOverSession returns a session in which both providers can manage the cluster's Secrets.
func handOverSession(t *testing.T, w *harness.Environment, config string) *harness.Session {
	t.Helper()
	acctest.RequirePeers(t, acctest.PeerKubernetes, acctest.PeerRandom)
	s := harness.NewSession(t, config)
	s.RequireRemoved()
	s.Write("providers.tf", w.Kube()+kubernetesProvider(w))
	s.Run(0, "init")
	return s
}

func primaryKeyOf(t *testing.T, secret *corev1.Secret) []byte {
	t.Helper()
	parsed, err := keys.ParseKeys(secret.Data["keys"])
	if err != nil || len(parsed) == 0 {
		t.Fatalf("the Secret holds %d keys: %v", len(parsed), err)
	}
	return parsed[0]
}

// stateHoldsKey searches only the current state, because its backups keep the key.
func stateHoldsKey(s *harness.Session, secret *corev1.Secret) bool {
	s.T.Helper()
	return leaktest.Shows(s.Run(0, "state", "pull"), primaryKeyOf(s.T, secret))
}

func wantActions(s *harness.Session, want map[string]string) {
	s.T.Helper()
	if got := s.Actions(); !maps.Equal(got, want) {
		s.T.Errorf("the plan's actions are %v, want %v", got, want)
	}
}

func TestAccImportGuide_HandOverKeepsSecretOfEveryWorkspace(t *testing.T) {
	t.Parallel()
	workspaces := map[string]*harness.Environment{
		"default": harness.NewEnvironment(t), "second": harness.NewEnvironment(t),
	}
	namespace := fmt.Sprintf("{ default = %q, second = %q }[terraform.workspace]",
		workspaces["default"].Namespace, workspaces["second"].Namespace)
	oldResources := fmt.Sprintf(`
resource "random_bytes" "key" { length = 32 }
resource "kubernetes_secret_v1" "memberlist" {
  metadata {
    name      = "antrea-memberlist-keys"
    namespace = %s
  }
  data = { keys = "${random_bytes.key.base64}\n" }
}
`, namespace)
	s := handOverSession(t, workspaces["default"], oldResources)
	s.Run(0, "workspace", "new", "second")
	inEachWorkspace := func(step func(name string, w *harness.Environment)) {
		for _, name := range []string{"default", "second"} {
			s.Run(0, "workspace", "select", name)
			step(name, workspaces[name])
		}
	}
	before, pins := map[string]*corev1.Secret{}, ""
	inEachWorkspace(func(name string, w *harness.Environment) {
		s.Apply(0)
		before[name] = w.Secret()
		pins += fmt.Sprintf("%s = %q, ", name, keys.Fingerprint(primaryKeyOf(t, before[name])))
	})
	newResource := fmt.Sprintf(`
resource "billet_memberlist_secret" "test" {
  namespace               = %s
  primary_key_fingerprint = { %s }[terraform.workspace]
}
`, namespace, pins)
	s.Configure(oldResources + newResource)
	s.Run(0, "init")
	inEachWorkspace(func(name string, _ *harness.Environment) {
		s.Apply(0)
		if !stateHoldsKey(s, before[name]) {
			t.Fatalf("the old resource left no key in the state of %s", name)
		}
	})

	s.Configure(handOverBlock(t, "removed") + newResource)
	s.Run(0, "init")
	inEachWorkspace(func(name string, w *harness.Environment) {
		s.Plan(harness.Changes)
		wantActions(s, map[string]string{
			oldSecretAddress: "forget", "random_bytes.key": "delete", harness.SecretAddress: "no-op",
		})
		s.ApplySaved(0)
		s.Plan(harness.Empty)
		w.Unchanged(before[name])
		if stateHoldsKey(s, before[name]) {
			t.Errorf("the state of %s still holds the key", name)
		}
	})
}

func TestAccImportGuide_HandOverOfOneInstanceLeavesTheOtherManaged(t *testing.T) {
	t.Parallel()
	handedOver, kept := harness.NewEnvironment(t), harness.NewEnvironment(t)
	oldResources := func(entries string) string {
		return fmt.Sprintf(`
locals { namespaces = { %s } }
resource "random_bytes" "key" {
  for_each = local.namespaces
  length   = 32
}
resource "kubernetes_secret_v1" "memberlist" {
  for_each = local.namespaces
  metadata {
    name      = "antrea-memberlist-keys"
    namespace = each.value
  }
  data = { keys = "${random_bytes.key[each.key].base64}\n" }
}
`, entries)
	}
	keptEntry := fmt.Sprintf("kept = %q", kept.Namespace)
	bothInstances := oldResources(fmt.Sprintf("ENTRY = %q, %s", handedOver.Namespace, keptEntry))
	s := handOverSession(t, kept, bothInstances)
	s.Apply(0)
	handedOverBefore, keptBefore := handedOver.Secret(), kept.Secret()
	newResource := handedOver.TestResource(
		fmt.Sprintf("primary_key_fingerprint = %q", keys.Fingerprint(primaryKeyOf(t, handedOverBefore))))
	s.Configure(bothInstances + newResource)
	s.Run(0, "init")
	s.Apply(0)

	const unusedAddress = "kubernetes_secret_v1.handed_over"
	s.Configure(oldResources(keptEntry) + newResource + handOverBlock(t, unusedAddress) +
		strings.Replace(handOverBlock(t, "removed"), oldSecretAddress, unusedAddress, 1))
	s.Plan(harness.Changes)
	wantActions(s, map[string]string{
		unusedAddress: "forget", `random_bytes.key["ENTRY"]`: "delete", harness.SecretAddress: "no-op",
		oldSecretAddress + `["kept"]`: "no-op", `random_bytes.key["kept"]`: "no-op",
	})
	s.ApplySaved(0)
	s.Plan(harness.Empty)
	handedOver.Unchanged(handedOverBefore)
	kept.Unchanged(keptBefore)
	if stateHoldsKey(s, handedOverBefore) || !stateHoldsKey(s, keptBefore) {
		t.Error("the state must hold only the key of the instance that hashicorp/kubernetes still manages")
	}
}

// migrateBack follows the guide's section of that name, and checks that the apply only imports.
func migrateBack(s *harness.Session, w *harness.Environment, address string) {
	s.T.Helper()
	before := w.Secret()
	block := manual.Guide(s.T, "import").Section("Migrate back").CodeWith("import {")
	s.Run(0, "state", "rm", address)
	s.Configure(kubernetesProvider(w) + strings.ReplaceAll(block, "kube-system", w.Namespace))
	s.Run(0, "init")
	harness.Wants(s.T, s.Apply(0), "1 imported, 0 added, 0 changed, 0 destroyed")
	s.Plan(harness.Empty)
	w.Unchanged(before)
}

// hashicorp/kubernetes replaces an immutable Secret if the configuration omits immutable = true.
func TestAccImportGuide_MigrateBackKeepsImmutableSecret(t *testing.T) {
	t.Parallel()
	acctest.RequirePeers(t, acctest.PeerKubernetes)
	w := harness.NewEnvironment(t)
	secret := w.Put(harness.KeyLine("a"))
	secret.Immutable = new(true)
	w.Update(secret)
	s := harness.NewSession(t, w.Config(""))
	s.Apply(0)
	migrateBack(s, w, harness.SecretAddress)
}
