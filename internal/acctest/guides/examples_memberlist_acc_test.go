package guides_test

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// asPrinted returns an initialised session in an unchanged copy of the example.
func asPrinted(t *testing.T, name string, variables ...string) *harness.Session {
	t.Helper()
	s := harness.Example(t, name, "", variables)
	s.Run(0, "init")
	return s
}

// preProvision is the pre-provision example with testdata/chart in place of Antrea's chart. The
// release does not wait, because the control plane has no kubelet.
func preProvision(t *testing.T, variables ...string) *harness.Session {
	t.Helper()
	acctest.RequirePeers(t, acctest.PeerHelm)
	chart := filepath.Join(acctest.Root(), "internal", "acctest", "guides", "testdata", "chart")
	s := harness.Example(t, "pre-provision", "", variables,
		`"https://charts.antrea.io"`, "null",
		`chart      = "antrea"`, fmt.Sprintf("chart = %q", chart),
		"wait       = true", "wait = false")
	s.Run(0, "init")
	return s
}

// onlyKey returns the Secret's key, and fails unless the Secret holds exactly one key.
func onlyKey(t *testing.T, secret *corev1.Secret) []byte {
	t.Helper()
	found, err := keys.ParseKeys(secret.Data["keys"])
	if err != nil || len(found) != 1 {
		t.Fatalf("%d keys, %v", len(found), err)
	}
	return found[0]
}

// The chart fails without keys, and Helm may write only after hold_for is over.
func TestAccPreProvisionExample_CreatesKeysBeforeHelmRelease(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	s := preProvision(t, append(e.ExampleVariables(), "TF_VAR_hold_for="+harness.WatchedHold)...)
	s.Plan(harness.Changes)
	if n := harness.Wrote(e.RecordingProxy); n != 0 {
		t.Errorf("the plan sent %d writes", n)
	}
	e.RecordingProxy.Forget()
	s.ApplySaved(0)
	var writes, watches, helmWrites int
	for _, request := range e.RecordingProxy.Requests() {
		switch {
		case !strings.Contains(request.UserAgent, "terraform-provider-billet"):
			if request.Method != http.MethodGet {
				helmWrites++
			}
		case helmWrites > 0:
			t.Errorf("Helm wrote before the provider's %s %s", request.Method, request.Path)
		case request.Method != http.MethodGet:
			writes++
		case strings.Contains(request.Query, "watch=true"):
			watches++
		}
	}
	if writes != 1 || watches == 0 || helmWrites == 0 {
		t.Errorf("the requests are %v", e.RecordingProxy.Requests())
	}
	created := e.Secret()
	if uid := e.SecretNamed("chart-installed").Data["memberlist-uid"]; string(uid) != string(created.UID) {
		t.Errorf("the chart found Secret %s, want %s", uid, created.UID)
	}
	if created.Annotations["argocd.argoproj.io/sync-options"] != "Prune=false" ||
		created.Annotations["kustomize.toolkit.fluxcd.io/prune"] != "disabled" || len(created.OwnerReferences) != 0 {
		t.Errorf("the Secret has %v, %v", created.Annotations, created.OwnerReferences)
	}
	key := onlyKey(t, created)
	harness.Wants(t, s.Run(0, "output", "-raw", "primary_key"), keys.Fingerprint(key))
	s.Plan(harness.Empty)
	// Destroy removes the Helm release and keeps the key.
	s.Run(0, "destroy", "-auto-approve")
	harness.WantsNot(t, e.Secrets(), "chart-installed")
	e.Unchanged(created)
	s.LeaksNothing(key, []byte(e.Account.Token))
}

// The test above relies on a chart that notices missing keys.
func TestAccPreProvisionExample_ChartFailsWithoutKeys(t *testing.T) {
	t.Parallel()
	s := preProvision(t, harness.NewEndpoint(t).ExampleVariables()...)
	s.Write("override.tf", `resource "billet_memberlist_secret" "antrea" { name = "elsewhere" }`)
	harness.Wants(t, s.Apply(harness.Refused), "Antrea would start without gossip keys")
}

// antrea-controller restores a deleted Secret with its key, but without the annotations.
func TestAccPreProvisionExample_ApplyRestoresPruneProtection(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	s := preProvision(t, e.ExampleVariables()...)
	s.Apply(0)
	created := e.Secret()
	e.Remove()
	e.Put(string(created.Data["keys"]))
	harness.Wants(t, s.Plan(harness.Changes), "Prune=false")
	s.ApplySaved(0)
	restored := e.Secret()
	if len(restored.Annotations) == 0 || !maps.Equal(restored.Annotations, created.Annotations) {
		t.Errorf("the annotations are %v, want %v", restored.Annotations, created.Annotations)
	}
	if !slices.Equal(onlyKey(t, restored), onlyKey(t, created)) {
		t.Error("the key changed")
	}
	s.Plan(harness.Empty)
}

func TestAccAdoptExample_ImportsExpectedKeyWithoutWriting(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	user := w.Reader("get")
	s := asPrinted(t, "adopt", "TF_VAR_kubeconfig="+w.Kubeconfig, "TF_VAR_namespace="+w.Namespace)
	agreed := func(letter string) string { return "-var=primary_key=" + harness.Fingerprint(letter) }

	const refusal = "Primary key does not match primary_key_fingerprint"
	// The import may have read the wrong cluster, so the refusal must ask about the context.
	wrongPin := s.Plan(harness.Refused, agreed("b"))
	harness.Wants(t, wrongPin, refusal, "Nothing was written", harness.Fingerprint("a"), harness.Fingerprint("b"), "the context")
	harness.WantsNot(t, wrongPin, "State's key:")
	bare := strings.TrimPrefix(harness.Fingerprint("a"), "SHA256:")
	harness.Wants(t, s.Plan(harness.Refused, "-var=primary_key="+bare), "primary_key_fingerprint")

	harness.Wants(t, s.Plan(harness.Changes, agreed("a")), "1 to import, 0 to add, 0 to change, 0 to destroy")
	harness.WantsNot(t, s.ApplySaved(0), "Warning")
	harness.Wants(t, s.Run(0, "output", "-raw", "origin"), "imported")
	harness.WantsNot(t, s.Plan(harness.Empty, agreed("a")), "Warning")
	w.Unchanged(before)
	for _, request := range w.Asked(user) {
		if request != "get /secrets/"+keys.DefaultName {
			t.Errorf("it asked %s", request)
		}
	}

	// A rotation can leave the previous key as a secondary key.
	both := w.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	harness.WantsNot(t, s.Run(0, "plan", agreed("a")), "Warning")
	harness.Wants(t, s.Run(0, "output", "-raw", "primary_key"), harness.Fingerprint("a"))
	w.Unchanged(both)
	harness.Wants(t, s.Apply(harness.Refused, agreed("b")), refusal, harness.Fingerprint("b"), harness.Fingerprint("a"))
	w.Unchanged(both)
	s.LeaksNothing([]byte(strings.Repeat("a", 32)), []byte(strings.Repeat("b", 32)))
}

func TestAccAdoptExample_DoesNotCreateMissingSecret(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	s := asPrinted(t, "adopt", append(e.ExampleVariables(), "TF_VAR_primary_key="+harness.Fingerprint("a"))...)
	harness.Wants(t, s.Apply(harness.Refused), "Cannot import non-existent remote object")
	if n := harness.Wrote(e.RecordingProxy); n != 0 {
		t.Errorf("it sent %d writes", n)
	}
}

const (
	over    = "2002-01-01T00:00:00Z"
	notOver = "2999-01-01T00:00:00Z"
)

// grantAgentsRole lets the endpoint's account read the agents' heartbeats.
func grantAgentsRole(t *testing.T, e *harness.Endpoint) {
	t.Helper()
	var role rbacv1.ClusterRole
	if err := yaml.UnmarshalStrict([]byte(agents.RoleManifest()), &role); err != nil {
		t.Fatal(err)
	}
	role.Name += "-" + e.Namespace
	rbac := e.Cluster.Admin
	if _, err := rbac.ClusterRoles().Create(t.Context(), &role, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	if _, err := rbac.ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: role.Name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: role.Kind, Name: role.Name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: e.Account.User}},
	}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
}

// The refused apply has already started the next year, which must not cancel the rotation.
func TestAccRotateYearlyExample_KeepsRefusedRotationPending(t *testing.T) {
	t.Parallel()
	acctest.RequirePeers(t, acctest.PeerTime)
	e := harness.NewEndpoint(t)
	s := asPrinted(t, "rotate-yearly", e.ExampleVariables()...)
	s.Apply(0)
	before := e.Secret()
	s.BackdateRotation(over)
	harness.Wants(t, s.Apply(harness.Refused), "Antrea agents cannot be checked", "Nothing was written")
	e.Unchanged(before)
	grantAgentsRole(t, e)
	harness.Wants(t, s.Plan(harness.Changes), "Key will be rotated")
	s.ApplySaved(0)
	rotatedKey(t, e.Secret(), onlyKey(t, before))
	s.Plan(harness.Empty)
}

// rotatedKey returns the primary key, and fails unless previous is the only other key.
func rotatedKey(t *testing.T, secret *corev1.Secret, previous []byte) []byte {
	t.Helper()
	found, err := keys.ParseKeys(secret.Data["keys"])
	if err != nil || len(found) != 2 || !slices.Equal(found[1], previous) {
		t.Fatalf("%d keys, %v; want a new key and the previous key", len(found), err)
	}
	return found[0]
}

func TestAccRotateYearlyExample_RotatesOnceAfterOneYear(t *testing.T) {
	t.Parallel()
	acctest.RequirePeers(t, acctest.PeerTime)
	e := harness.NewEndpoint(t)
	s := asPrinted(t, "rotate-yearly", e.ExampleVariables()...)
	grantAgentsRole(t, e)
	s.Apply(0)
	seen := [][]byte{onlyKey(t, e.Secret())}
	rotates := func(more ...string) {
		t.Helper()
		before, old := e.Secret(), keys.Fingerprint(seen[len(seen)-1])
		e.RecordingProxy.Forget()
		harness.Wants(t, s.Plan(harness.Changes, more...), "Warning: Key", "be rotated", old, "cannot communicate")
		e.Unchanged(before)
		s.ApplySaved(0)
		after := e.Secret()
		key := rotatedKey(t, after, seen[len(seen)-1])
		if n := harness.Wrote(e.RecordingProxy); n != 1 || after.UID != before.UID {
			t.Errorf("%d writes, the UID is %s and was %s", n, after.UID, before.UID)
		}
		if slices.ContainsFunc(seen, func(former []byte) bool { return slices.Equal(former, key) }) {
			t.Error("it is no new key")
		}
		seen = append(seen, key)
		harness.Wants(t, s.Run(0, "output", "-raw", "primary_key"), keys.Fingerprint(key))
		harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
		e.Unchanged(after)
	}
	s.BackdateRotation(over)
	rotates()
	s.BackdateRotation(notOver)
	s.Plan(harness.Empty)
	rotates("-replace=time_rotating.yearly")
	s.LeaksNothing(append(seen, []byte(e.Account.Token))...)
}

// The example adopts existing keys. A rotation by someone else during the year counts as the yearly
// rotation, so Terraform does not rotate again.
func TestAccRotateYearlyExample_KeepsRecentlyRotatedKeys(t *testing.T) {
	t.Parallel()
	acctest.RequirePeers(t, acctest.PeerTime)
	e := harness.NewEndpoint(t)
	grantAgentsRole(t, e) // the apply that accepts the rotation waits for the agents
	before := e.Put(harness.KeyLine("a"))
	s := asPrinted(t, "rotate-yearly", e.ExampleVariables()...)
	s.Apply(0)
	e.Unchanged(before)
	rotated := e.Put(harness.KeyLine("b"))
	s.BackdateRotation(over)
	s.Apply(0)
	e.Unchanged(rotated)
	s.Plan(harness.Empty)
	if n := harness.Wrote(e.RecordingProxy); n != 0 {
		t.Errorf("it sent %d writes", n)
	}
}

// The test follows the four steps in the example and the guide.
func TestAccUndoRotationExample_RestoresOldPrimaryKey(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	first := w.Put(harness.KeyLine("a"))
	s := asPrinted(t, "undo-rotation", "TF_VAR_kubeconfig="+w.Kubeconfig, "TF_VAR_namespace="+w.Namespace)
	generation := func(number int) {
		t.Helper()
		text := fmt.Appendf(nil, "generation = %d\n", number)
		if err := os.WriteFile(s.Path("terraform.tfvars"), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	generation(1)
	s.Apply(0)
	w.Unchanged(first)
	generation(2)
	s.Apply(0)
	rotated := strings.Fields(string(w.Secret().Data["keys"]))
	if len(rotated) != 2 || rotated[1]+"\n" != harness.KeyLine("a") {
		t.Fatalf("the Secret holds %d keys, and the old one is not the second", len(rotated))
	}
	s.Apply(0, "-var=promote="+harness.Fingerprint("a"))
	undone := w.Secret()
	if string(undone.Data["keys"]) != rotated[1]+"\n"+rotated[0]+"\n" {
		t.Error("the old key is not the first one again")
	}
	s.Apply(0)
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
	w.Unchanged(undone)
	s.LeaksNothing([]byte(strings.Repeat("a", 32)))
}
