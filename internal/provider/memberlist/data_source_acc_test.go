package memberlist_test

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/knownvalue"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/tfjsonpath"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

const (
	secretType = "billet_memberlist_secret"
	dataSecret = "data.billet_memberlist_secret.test"
)

func TestAccMemberlistSecretData_ReportsAbsentEmptyInvalidAndValid(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	config := w.Kube() + w.Object("data", secretType, "")
	nothing := map[string]any{
		"valid": false, "fingerprints": []string{}, "primary_key_fingerprint": nil, "key_count": 0, "primary_key_bits": nil,
	}
	with := func(more map[string]any) map[string]any {
		for name, value := range nothing {
			if _, ok := more[name]; !ok {
				more[name] = value
			}
		}
		return more
	}
	harness.Run(t,
		resource.TestStep{Config: config, ConfigStateChecks: harness.Has(dataSecret, with(map[string]any{
			"exists": false, "uid": nil, "problem": "the Secret does not exist",
			"id": w.Namespace + "/" + keys.DefaultName, "name": keys.DefaultName,
		}))},
		resource.TestStep{PreConfig: func() { w.Put("") }, Config: config, ConfigStateChecks: harness.Has(dataSecret, with(map[string]any{
			"exists": true, "uid": knownvalue.NotNull(), "problem": "the Secret holds no key",
		}))},
		resource.TestStep{PreConfig: func() { w.Put(harness.KeyLine("a") + "AAAA") }, Config: config, ConfigStateChecks: harness.Has(dataSecret, with(map[string]any{
			"exists": true, "uid": knownvalue.NotNull(), "problem": knownvalue.StringRegexp(harness.Says("index 1", "3 bytes")),
		}))},
		// Fingerprints keep file order and duplicates.
		resource.TestStep{PreConfig: func() { w.Put(" " + harness.KeyLine("b") + "\r\n" + harness.KeyLine("a") + harness.KeyLine("b")) }, Config: config,
			ConfigStateChecks: harness.Has(dataSecret, map[string]any{
				"exists": true, "valid": true, "problem": nil, "key_count": 3, "primary_key_bits": 256,
				"fingerprints": []string{harness.Fingerprint("b"), harness.Fingerprint("a"), harness.Fingerprint("b")}, "primary_key_fingerprint": harness.Fingerprint("b"),
			})},
	)
}

func TestAccMemberlistSecretData_TerminatingSecretIsInvalid(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	secrets := w.Cluster.Admin.Secrets(w.Namespace)
	held := w.Put(harness.KeyLine("a"))
	held.Finalizers = []string{"example.com/wait"}
	if _, err := secrets.Update(t.Context(), held, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	w.Remove()
	harness.Run(t, resource.TestStep{Config: w.Kube() + w.Object("data", secretType, ""),
		ConfigStateChecks: harness.Has(dataSecret, map[string]any{
			"exists": true, "valid": false, "problem": knownvalue.StringRegexp(harness.Says("being deleted", "example.com/wait")),
		})})
	s := harness.NewSession(t, w.Kube()+w.Object("ephemeral", "billet_memberlist_keys", ""))
	harness.Wants(t, s.Plan(harness.Empty), "Secret is being deleted", "example.com/wait")
	held = w.Secret()
	held.Finalizers = nil
	if _, err := secrets.Update(context.Background(), held, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
}

// Checked with the real API server's RBAC and audit log.
func TestAccMemberlistSecretData_SendsOnlyOneGet(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	user := w.Reader("get")
	s := harness.NewSession(t, w.Kube()+w.Object("data", secretType, `wait_for = "1m"`))
	s.Plan(harness.Empty)
	if got, want := w.Asked(user), []string{"get /secrets/" + keys.DefaultName}; !slices.Equal(got, want) {
		t.Errorf("asked %v, want %v", got, want)
	}
	w.Unchanged(before)
}

func TestAccMemberlistSecretData_ReadFailureIsNotAbsence(t *testing.T) {
	t.Parallel()
	for name, response := range readFailures() {
		t.Run(name, func(t *testing.T) {
			api := newFakeAPI(t)
			api.respondWith(response)
			var steps []resource.TestStep
			for _, wait := range []string{"", `wait_for = "1m"`} {
				steps = append(steps, resource.TestStep{
					Config:      api.provider() + fmt.Sprintf(`data %q "test" { %s }`, secretType, wait),
					PlanOnly:    true,
					ExpectError: harness.Says("Secret kube-system/antrea-memberlist-keys"),
				})
			}
			harness.Run(t, steps...)
		})
	}
}

func TestAccMemberlistSecretData_WaitsForKeys(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put("")
	user := w.Reader("get", "list", "watch")
	s := harness.NewSession(t, w.Kube()+w.Object("data", secretType, `wait_for = "1m"`)+
		"output \"print\" {\n  value = data.billet_memberlist_secret.test.primary_key_fingerprint\n}\n")
	timer := time.AfterFunc(3*time.Second, func() {
		secrets := w.Cluster.Admin.Secrets(w.Namespace)
		secret, err := secrets.Get(context.Background(), keys.DefaultName, metav1.GetOptions{})
		if err == nil {
			secret.Data = map[string][]byte{"keys": []byte(harness.KeyLine("a"))}
			_, err = secrets.Update(context.Background(), secret, metav1.UpdateOptions{})
		}
		if err != nil {
			t.Error(err)
		}
	})
	defer timer.Stop()
	harness.Wants(t, s.Plan(harness.Changes), harness.Fingerprint("a"))
	const selector = "fieldSelector=metadata.name%3D" + keys.DefaultName
	for _, asked := range w.Asked(user) {
		if !strings.HasPrefix(asked, "get ") && !strings.Contains(asked, selector) {
			t.Errorf("%s has no %s", asked, selector)
		}
	}
	if got := w.Asked(user); !slices.ContainsFunc(got, func(asked string) bool { return strings.HasPrefix(asked, "list ") }) {
		t.Errorf("it never listed: %v", got)
	}
}

func TestAccMemberlistSecretData_WaitTimeoutReportsLastRead(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Reader("get", "list", "watch")
	config := w.Kube() + w.Object("data", secretType, `wait_for = "1s"`) + `
output "seen" {
  value = "exists=${data.billet_memberlist_secret.test.exists}"
}
`
	s := harness.NewSession(t, config)
	harness.Wants(t, s.Plan(harness.Changes), "exists=false", "Warning: Timed out waiting for memberlist keys", "after 1s", "does not exist")
}

// A denied wait must fail. Continuing would report the Secret as missing without having waited.
func TestAccMemberlistSecretData_DeniedWaitFailsImmediately(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Reader("get")
	began := time.Now()
	harness.Run(t, resource.TestStep{
		Config:      w.Kube() + w.Object("data", secretType, `wait_for = "5m"`),
		ExpectError: harness.Says("Kubernetes access denied", "may not list Secret "+w.Namespace, "verbs: [get, list, watch]"),
	})
	if took := time.Since(began); took > time.Minute {
		t.Errorf("it took %s", took)
	}
	harness.Run(t, resource.TestStep{
		Config:      w.Kube() + w.Object("data", secretType, `wait_for = "soon"`),
		ExpectError: harness.Says("Invalid value", "a duration"),
	})
}

// Terraform does not accept unknown results from a data source, so the read fails unless depends_on
// defers it.
func TestAccMemberlistSecretData_DialsNothingWhileClusterIsUnknown(t *testing.T) {
	t.Parallel()
	api := newFakeAPI(t)
	config := func(more string) string {
		return fmt.Sprintf(`
resource "terraform_data" "cluster" { input = %q }
provider "billet" {
  kubernetes = { host = terraform_data.cluster.output, token = "t" }
}
data "billet_memberlist_secret" "test" { %s }
`, api.URL, more)
	}
	harness.Run(t, resource.TestStep{
		Config:      config(""),
		ExpectError: harness.PlanFails("Connection is unknown until apply", "kubernetes.host", "depends_on"),
	}, resource.TestStep{
		PreConfig: func() {
			if asked := api.received(); len(asked) > 0 {
				t.Errorf("asked %v", asked)
			}
		},
		Config: config("depends_on = [terraform_data.cluster]"),
		ConfigStateChecks: []statecheck.StateCheck{statecheck.ExpectKnownValue(dataSecret,
			tfjsonpath.New("primary_key_fingerprint"), knownvalue.StringExact(harness.Fingerprint("a")))},
	})
}

func TestAccMemberlistSecretData_KeepsKeysAndCredentialsOutOfState(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	key, token := make([]byte, 32), []byte("canary-of-a-bearer-token-0123456789")
	_, _ = rand.Read(key)
	w.Put(base64.StdEncoding.EncodeToString(key))
	api := newFakeAPI(t) // it takes any token
	s := harness.Traced(t, w.Kube()+w.Object("data", secretType, "")+fmt.Sprintf(`
variable "token" {
  sensitive = true
}
data "billet_memberlist_secret" "own" {
  kubernetes = {
    host = %q
    token = var.token
    exec  = null
  }
}
data "billet_memberlist_secret" "program" {
  kubernetes = {
    host = %q
    exec = {
      api_version = "client.authentication.k8s.io/v1", command = "sh", env = { TOKEN = var.token }
      args = ["-c", "printf '{\"apiVersion\":\"client.authentication.k8s.io/v1\",\"kind\":\"ExecCredential\",\"status\":{\"token\":\"%%s\"}}' $TOKEN"]
    }
  }
}
`, api.URL, api.URL), "TF_VAR_token="+string(token))
	s.Apply(harness.Empty)
	harness.Wants(t, s.State(), keys.Fingerprint(key))
	if asked := api.received(); len(asked) < 2 {
		t.Errorf("asked %v", asked)
	}
	s.LeaksNothing(key, token)
	s.Plan(harness.Empty) // Terraform itself puts the variable into a saved plan
	s.Shown()
	s.LeaksNothing(key)
	w.Put("not a key, " + base64.StdEncoding.EncodeToString(key)) // invalid data is not shown either
	s.Apply(harness.Empty)
	harness.Wants(t, s.State(), "index 0")
	s.LeaksNothing(key)
}
