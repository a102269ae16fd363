package memberlist_test

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

const secretType = "billet_memberlist_secret"

func TestAccMemberlistSecretData_ReportsAbsentEmptyInvalidAndValid(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Kube()+w.Object("data", secretType, ""))
	wantNoKeys := func(exists, problem, uid string) {
		t.Helper()
		s.Apply(0)
		harness.Wants(t, s.State(), `"exists": `+exists, `"fingerprints": []`, `"id": "`+w.Namespace+"/"+keys.DefaultName+`"`,
			`"key_count": 0`, `"name": "`+keys.DefaultName+`"`, `"primary_key_bits": null`, `"primary_key_fingerprint": null`,
			`"problem":`, problem, `"uid": `+uid, `"valid": false`)
	}
	wantNoKeys("false", `"the Secret does not exist"`, "null")
	uid := `"` + string(w.Put("").UID)
	wantNoKeys("true", `"the Secret holds no key"`, uid)
	w.Put(harness.KeyLine("a") + "AAAA")
	wantNoKeys("true", "index 1 (counting from 0) decodes to 3 bytes", uid)

	// Fingerprints keep file order and duplicates.
	w.Put(" " + harness.KeyLine("b") + "\r\n" + harness.KeyLine("a") + harness.KeyLine("b"))
	s.Apply(0)
	harness.Wants(t, s.State(), `"exists": true`, `"fingerprints": [ "`+strings.Join(fingerprints("bab"), `", "`)+`" ]`, `"key_count": 3`,
		`"primary_key_bits": 256`, `"primary_key_fingerprint": "`+harness.Fingerprint("b"), `"problem": null`, `"valid": true`)
}

func TestAccMemberlistSecretData_TerminatingSecretIsInvalid(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	held := w.Put(harness.KeyLine("a"))
	held.Finalizers = []string{"example.com/wait"}
	w.Update(held)
	w.Remove()
	s := harness.NewSession(t, w.Kube()+w.Object("data", secretType, ""))
	s.Apply(0)
	harness.Wants(t, s.State(), `"exists": true`, `"problem":`, "being deleted", "example.com/wait", `"valid": false`)
	s.Configure(w.Kube() + w.Object("ephemeral", keysType, ""))
	harness.Wants(t, s.Plan(harness.Empty), "Secret is being deleted", "example.com/wait")
	held = w.Secret()
	held.Finalizers = nil
	w.Update(held)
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
	config, cases := "", map[string]string{}
	for name, response := range readFailures() {
		api := newFakeAPI(t)
		api.respondWith(response)
		for _, wait := range []string{"", `wait_for = "1m"`} {
			block := fmt.Sprintf(`data %q "case%d"`, secretType, len(cases))
			config += fmt.Sprintf("%s {\nkubernetes = { host = %q, token = \"t\" }\n%s\n}\n", block, api.URL, wait)
			cases[block] = name + " " + wait
		}
	}
	said := map[string]string{}
	for _, problem := range harness.NewSession(t, config).Errors("plan", "-parallelism=30") {
		said[problem.Snippet.Context] += problem.Detail
	}
	for block, name := range cases {
		harness.Wants(t, name+": "+said[block], "Secret kube-system/antrea-memberlist-keys")
	}
}

func TestAccMemberlistSecretData_WaitsForKeys(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	e.Put("")
	e.Account = e.Cluster.Account(t, e.Namespace, "reader", rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"secrets"}, ResourceNames: []string{keys.DefaultName},
		Verbs: []string{"get", "list", "watch"},
	})
	s := harness.NewSession(t, e.Object("data", secretType, ownContext(e)+"\nwait_for = \"10m\"")+
		"output \"print\" {\n  value = data.billet_memberlist_secret.test.primary_key_fingerprint\n}\n")
	plan := s.Start("plan", "-detailed-exitcode")
	plan.AwaitAnswers(e.RecordingProxy, "list")
	e.Put(harness.KeyLine("a"))
	harness.Wants(t, plan.Wait(harness.Changes), harness.Fingerprint("a"))
	const selector = "fieldSelector=metadata.name%3D" + keys.DefaultName
	for _, asked := range e.Asked(e.Account.User) {
		if !strings.HasPrefix(asked, "get ") && !strings.Contains(asked, selector) {
			t.Errorf("%s has no %s", asked, selector)
		}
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
	s := harness.NewSession(t, w.Kube()+w.Object("data", secretType, `wait_for = "5m"`))
	began := time.Now()
	denial := s.Plan(harness.Refused)
	harness.Wants(t, denial, "Kubernetes access denied", "may not list Secret "+w.Namespace, "verbs: [get, list, watch]")
	harness.WantsNot(t, denial, "needs only get")
	if took := time.Since(began); took > time.Minute {
		t.Errorf("it took %s", took)
	}
	s.Configure(w.Kube() + w.Object("data", secretType, `wait_for = "soon"`))
	harness.Wants(t, s.Plan(harness.Refused), "Invalid value", "a duration")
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
	s := harness.NewSession(t, config(""))
	harness.Wants(t, s.Plan(harness.Refused), "Connection is unknown until apply", "kubernetes.host", "depends_on")
	if asked := api.received(); len(asked) > 0 {
		t.Errorf("asked %v", asked)
	}
	s.Configure(config("depends_on = [terraform_data.cluster]"))
	s.Apply(0)
	harness.Wants(t, s.State(), `"primary_key_fingerprint": "`+harness.Fingerprint("a"))
	s.Plan(harness.Empty)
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
