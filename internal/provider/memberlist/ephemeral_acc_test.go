package memberlist_test

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

const keysType = "billet_memberlist_keys"

func TestMemberlistKeys_ReturnsKeysInFileOrder(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(" " + harness.KeyLine("b") + "\r\n" + harness.KeyLine("a"))
	a, b := strings.TrimSpace(harness.KeyLine("a")), strings.TrimSpace(harness.KeyLine("b"))
	p := harness.NewProtocol(t, fmt.Sprintf(`{"kubernetes":{"config_path":%q}}`, w.Kubeconfig))
	p.Opens(keysType, fmt.Sprintf(`{"namespace":%q}`, w.Namespace), map[string]any{
		"namespace": w.Namespace, "name": keys.DefaultName,
		"keys": []string{b, a}, "primary_key": b, "text": harness.KeyLine("b") + harness.KeyLine("a"),
		"fingerprints":            []string{harness.Fingerprint("b"), harness.Fingerprint("a")},
		"primary_key_fingerprint": harness.Fingerprint("b"),
	})
	w.Unchanged(before)
}

// The ephemeral resource never creates or fills the Secret.
func TestAccMemberlistKeys_FailsWithoutValidKeysAndWritesNothing(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Kube()+w.Object("ephemeral", keysType, ""))
	harness.Wants(t, s.Plan(harness.Refused), "No memberlist keys to read", w.Namespace, "does not exist")
	w.Put("")
	harness.Wants(t, s.Plan(harness.Refused), "No memberlist keys to read", "holds no key")
	secret := base64.StdEncoding.EncodeToString([]byte("no key, and yet a secret"))
	w.Put(secret + "\nAAAA")
	harness.Wants(t, s.Plan(harness.Refused), "Secret has invalid keys", "index 1")
	s.Configure(w.Kube() + w.Object("ephemeral", keysType, `wait_for = "1s"`))
	harness.Wants(t, s.Plan(harness.Refused), "Secret has invalid keys")
	if data := string(w.Secret().Data["keys"]); data != secret+"\nAAAA" {
		t.Error("the Secret was written")
	}
}

// A plan sends exactly one GET.
func TestAccMemberlistKeys_NeedsOnlyGetAndReportsDenial(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	key := make([]byte, 32)
	_, _ = rand.Read(key)
	before := w.Put(base64.StdEncoding.EncodeToString(key))
	config := func() string { return w.Kube() + w.Object("ephemeral", keysType, "") }
	user := w.Reader("get")
	s := harness.NewSession(t, config())
	s.Plan(harness.Empty)
	if got, want := w.Asked(user), []string{"get /secrets/" + keys.DefaultName}; !slices.Equal(got, want) {
		t.Errorf("asked %v, want %v", got, want)
	}
	w.Kubeconfig = w.Cluster.Limited(t, "nobody-"+w.Namespace, w.Namespace)
	denied := harness.Traced(t, config())
	harness.Wants(t, denied.Plan(harness.Refused), "Kubernetes access denied", "may not get Secret "+w.Namespace, "kind: Role")
	denied.LeaksNothing(key)
	w.Unchanged(before)
}

// Terraform defers the open for an unknown argument, but not for an unknown provider setting. In
// the second case the provider returns unknown values. Neither case dials the cluster.
func TestAccMemberlistKeys_DialsNothingWhileSettingsAreUnknown(t *testing.T) {
	t.Parallel()
	for name, config := range map[string]string{
		"argument": `
provider "billet" {
  kubernetes = { host = local.host, token = "t" }
}
ephemeral "billet_memberlist_keys" "test" { name = terraform_data.later.output }
`,
		"provider": `
provider "billet" {
  kubernetes = { host = terraform_data.later.id == "" ? "" : local.host, token = "t" }
}
ephemeral "billet_memberlist_keys" "test" {}
`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			api := newFakeAPI(t)
			s := harness.NewSession(t, config+fmt.Sprintf(`
locals {
  host = %q
}
resource "terraform_data" "later" { input = "antrea-memberlist-keys" }
resource "terraform_data" "use" {
  provisioner "local-exec" {
    command     = "printf %%s \"$KEY\" > opened"
    environment = { KEY = ephemeral.billet_memberlist_keys.test.primary_key }
  }
}
`, api.URL))
			if name == "provider" && acctest.UnderOpenTofu() {
				// OpenTofu does not accept unknown values from an ephemeral resource.
				harness.Wants(t, s.Plan(harness.Refused), "Read is deferred until apply", "kubernetes.host", "not wholly known")
				if asked := api.received(); len(asked) > 0 {
					t.Errorf("asked %v in the plan", asked)
				}
				return
			}
			output := s.Plan(harness.Changes)
			if asked := api.received(); len(asked) > 0 {
				t.Errorf("asked %v in the plan", asked)
			}
			if name == "provider" {
				harness.Wants(t, output, "Warning: Read is deferred until apply", "kubernetes.host")
			}
			s.ApplySaved(harness.Empty)
			opened, err := os.ReadFile(s.Path("opened"))
			if err != nil || string(opened)+"\n" != harness.KeyLine("a") {
				t.Errorf("opened: %v", err)
			}
		})
	}
}

// The keys reach a provider block and a provisioner, but no state, plan or log.
func TestAccMemberlistKeys_ReachConsumersWithoutLeaking(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	key := make([]byte, 32)
	_, _ = rand.Read(key)
	w.Put(base64.StdEncoding.EncodeToString(key))
	target := t.TempDir()
	api := newFakeAPI(t)
	s := harness.Traced(t, w.Kube()+w.Object("ephemeral", keysType, "")+fmt.Sprintf(`
resource "terraform_data" "use" {
  input = provider::billet::same_fingerprint(%[1]q, %[1]q)
  provisioner "local-exec" {
    command = "printf '%%s' \"$KEY\" > '%[2]s/key'; printf '%%s' \"$PRINT\" > '%[2]s/print'"
    environment = {
      KEY   = ephemeral.billet_memberlist_keys.test.text
      PRINT = provider::billet::memberlist_key_fingerprints(ephemeral.billet_memberlist_keys.test.text)[0]
    }
  }
}
provider "billet" {
  alias      = "handed"
  kubernetes = { host = %[3]q, token = ephemeral.billet_memberlist_keys.test.primary_key }
}
data "billet_memberlist_secret" "handed" { provider = billet.handed }
`, keys.Fingerprint(key), target, api.URL))
	s.Plan(harness.Changes)
	s.Shown()
	s.ApplySaved(harness.Empty)
	for name, want := range map[string]string{
		"key": base64.StdEncoding.EncodeToString(key) + "\n", "print": keys.Fingerprint(key),
	} {
		if got, err := os.ReadFile(target + "/" + name); err != nil || string(got) != want {
			t.Errorf("%s did not arrive: %v", name, err)
		}
	}
	if len(api.received()) == 0 {
		t.Error("the provider that got the key was not used")
	}
	s.LeaksNothing(key)
}
