package connection_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// ephemeralTokens declares an ephemeral variable for each token and sets its value in the session.
func ephemeralTokens(s *harness.Session, of map[string]string) string {
	s.T.Helper()
	var declared strings.Builder
	var values []string
	for name, token := range of {
		fmt.Fprintf(&declared, "variable %q { ephemeral = true }\n", name)
		values = append(values, "TF_VAR_"+name+"="+token)
	}
	s.SetEnv(values...)
	return declared.String()
}

// Two clusters use ephemeral tokens and the third uses a context. Each account is limited to one
// namespace, so mixed-up credentials would fail. Resources in one cluster share a connection.
func TestAccKubernetes_ForEachManagesThreeClusters(t *testing.T) {
	t.Parallel()
	a, b, d := harness.NewEndpoint(t), harness.NewEndpoint(t), harness.NewEndpoint(t)
	s := harness.NewSession(t, "")
	config := ephemeralTokens(s, map[string]string{"a": a.Account.Token, "b": b.Account.Token}) + fmt.Sprintf(`
locals {
  clusters = {
    a     = { namespace = %[1]q, name = null, host = %[2]q, ca = %[3]q, path = null, context = null }
    again = { namespace = %[1]q, name = "second-keys", host = %[2]q, ca = %[3]q, path = null, context = null }
    b     = { namespace = %[4]q, name = null, host = %[5]q, ca = %[6]q, path = null, context = null }
    d     = { namespace = %[7]q, name = null, host = null, ca = null, path = %[8]q, context = "d" }
  }
  tokens = { a = var.a, again = var.a, b = var.b, d = null }
}
resource "billet_memberlist_secret" "test" {
  for_each  = local.clusters
  namespace = each.value.namespace
  name      = each.value.name
  kubernetes = {
    host                   = each.value.host
    cluster_ca_certificate = each.value.ca
    config_path            = each.value.path
    config_context         = each.value.context
    token                  = local.tokens[each.key]
  }
}
`, a.Namespace, a.RecordingProxy.URL, a.RecordingProxy.CA, b.Namespace, b.RecordingProxy.URL, b.RecordingProxy.CA, d.Namespace, d.Context("d"))
	s.Configure(config)
	s.Plan(harness.Changes)
	for _, e := range []*harness.Endpoint{a, b, d} {
		e.RecordingProxy.Forget()
	}
	s.ApplySaved(0, "-parallelism=1") // parallel creates might each open a connection
	for name, e := range map[string]*harness.Endpoint{"a": a, "b": b, "d": d} {
		secret := e.Secret()
		parsed, err := keys.ParseKeys(secret.Data["keys"])
		if err != nil {
			t.Fatal(err)
		}
		state := s.Attributes(fmt.Sprintf("billet_memberlist_secret.test[%q]", name))
		if state["uid"] != string(secret.UID) || state["primary_key_fingerprint"] != keys.Fingerprint(parsed[0]) {
			t.Errorf("%s: the state is of another Secret: %v", name, state)
		}
		if n := e.RecordingProxy.Connections(); n != 1 {
			t.Errorf("%s: %d connections for %d requests of one configuration", name, n, len(e.RecordingProxy.Requests()))
		}
	}
	a.SecretNamed("second-keys")
	d.RecordingProxy.Forget()
	s.Plan(harness.Empty)
	if requests := d.RecordingProxy.Requests(); len(requests) != 1 || requests[0].Method != http.MethodGet {
		t.Errorf("a refresh and its plan sent %v for one Secret", requests)
	}
	s.LeaksNothing([]byte(a.Account.Token), []byte(b.Account.Token), []byte(d.Account.Token))
}

// With write-only credentials, only the plan can read the Secret. The plan shows drift in keys and
// labels, and a refresh-only plan shows nothing.
func TestAccKubernetes_WriteOnlyTokenDefersDriftDetectionToPlan(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	e.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, "")
	head := ephemeralTokens(s, map[string]string{"token": e.Account.Token})
	s.Configure(head + e.TestResource(`labels = { mine = "1" }`+"\n"+e.ConnectionArgument("var.token")))
	s.Apply(0)
	secret := e.Secret()
	secret.Labels["mine"] = "changed"
	if _, err := e.Cluster.Admin.Secrets(e.Namespace).Update(
		context.Background(), secret, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	s.Plan(harness.Changes)
	s.ApplySaved(0)
	if got := e.Secret().Labels["mine"]; got != "1" {
		t.Errorf("the label is %q", got)
	}
	s.Plan(harness.Empty)
	e.Put(harness.KeyLine("b"))
	e.RecordingProxy.Forget()
	harness.Wants(t, s.Run(0, "plan", "-refresh-only"), "No changes.")
	if n := len(e.RecordingProxy.Requests()); n != 0 {
		t.Errorf("-refresh-only sent %d requests", n)
	}
	harness.Wants(t, s.Plan(harness.Changes), "Key was rotated since the last apply", harness.Fingerprint("b"), harness.Fingerprint("a"))
	before := e.Secret()
	s.ApplySaved(0)
	if got := s.Attributes(harness.SecretAddress)["primary_key_fingerprint"]; got != harness.Fingerprint("b") {
		t.Errorf("accepted %v", got)
	}
	if after := e.Secret(); string(after.Data["keys"]) != string(before.Data["keys"]) {
		t.Error("the keys were written")
	}
	s.LeaksNothing([]byte(e.Account.Token))
}

// Destroy does not receive write-only credentials, so deletion_policy = "delete" fails. Both
// remedies in the error must work.
func TestAccKubernetes_DeleteWithWriteOnlyTokenFailsWithRemedies(t *testing.T) {
	t.Parallel()
	for name, remedy := range map[string]func(*harness.Endpoint) (string, bool){
		"retain": func(e *harness.Endpoint) (string, bool) { return e.ConnectionArgument("var.token"), true },
		"config_path": func(e *harness.Endpoint) (string, bool) {
			return fmt.Sprintf("deletion_policy = \"delete\"\nkubernetes = { config_path = %q, config_context = \"x\" }",
				e.Context("x")), false
		},
	} {
		t.Run(name, func(t *testing.T) {
			e := harness.NewEndpoint(t)
			s := harness.NewSession(t, "")
			head := ephemeralTokens(s, map[string]string{"token": e.Account.Token})
			s.Configure(head + e.TestResource("deletion_policy = \"delete\"\n"+e.ConnectionArgument("var.token")))
			s.Apply(0)
			e.RecordingProxy.Forget()
			harness.Wants(t, s.Plan(harness.Refused, "-destroy"), "Cannot delete the Secret with", "write-only")
			harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve"), "Cannot delete the Secret with", "write-only",
				"deletion_policy", "config_path or by exec")
			if harness.Wrote(e.RecordingProxy) != 0 || s.Attributes(harness.SecretAddress)["uid"] != string(e.Secret().UID) {
				t.Errorf("after the refusal: %v", e.RecordingProxy.Requests())
			}
			arguments, stays := remedy(e)
			s.Configure(head + e.TestResource(arguments))
			s.Apply(0)
			s.Run(0, "destroy", "-auto-approve")
			list, err := e.Cluster.Admin.Secrets(e.Namespace).List(context.Background(), metav1.ListOptions{})
			if err != nil || slices.ContainsFunc(list.Items, harness.IsTheSecret) != stays {
				t.Errorf("after the destroy: %d Secrets, %v", len(list.Items), err)
			}
		})
	}
}

// Adding or removing a write-only token changes no attribute in state. An update is still needed,
// because Read and Delete depend on whether the credentials are write-only.
func TestAccKubernetes_AddingOrRemovingWriteOnlyTokenIsAnUpdate(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	e.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, "")
	head := ephemeralTokens(s, map[string]string{"token": e.Account.Token})
	path := e.Context("x")
	config := func(more string) string {
		return head + e.TestResource(fmt.Sprintf(
			"kubernetes = {\n config_path = %q\n config_context = \"x\"\n%s\n}", path, more))
	}
	s.Configure(config("token = var.token"))
	s.Apply(0)
	before := e.Secret()
	s.Configure(config(""))
	s.Plan(harness.Changes)
	if actions := s.Actions(); actions[harness.SecretAddress] != "update" {
		t.Errorf("the token is gone: %v", actions)
	}
	s.ApplySaved(0)
	e.Unchanged(before)
	e.Put(harness.KeyLine("b"))
	s.Run(0, "refresh")
	if got := fmt.Sprint(s.Attributes(harness.SecretAddress)["live_key_fingerprints"]); got != "["+harness.Fingerprint("b")+"]" {
		t.Errorf("refreshed: %s", got)
	}
	// Remove the token from the kubeconfig, so that the refresh has no credential and fails.
	content, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, []byte(strings.ReplaceAll(string(content), e.Account.Token, `""`)), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	s.Configure(config("token = var.token"))
	harness.Wants(t, s.Apply(0), "last applied connection failed")
	s.Plan(harness.Empty)
}

// The plan shows the other cluster's key as a change, and neither Secret is written.
func TestAccKubernetes_ClusterChangeShowsNewKey(t *testing.T) {
	t.Parallel()
	here, other := harness.NewEndpoint(t), secondCluster(t)
	if _, err := other.Admin.Namespaces().Create(context.Background(),
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: here.Namespace}}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	there := &harness.Endpoint{
		Environment: harness.EnvironmentAt(t, other, here.Namespace), RecordingProxy: other.RecordingProxy(t),
		Account: other.Account(t, here.Namespace, "owner", acctest.AnySecret),
	}
	old, elsewhere := here.Put(harness.KeyLine("a")), there.Put(harness.KeyLine("b"))
	s := harness.NewSession(t, "")
	head := ephemeralTokens(s, map[string]string{"here": here.Account.Token, "there": there.Account.Token})
	s.Configure(head + here.TestResource(here.ConnectionArgument("var.here")))
	s.Apply(0)
	s.Configure(head + there.TestResource(there.ConnectionArgument("var.there")))
	harness.Wants(t, s.Plan(harness.Changes), "Secret was recreated with a different key",
		harness.Fingerprint("b"), harness.Fingerprint("a"))
	s.ApplySaved(0)
	here.Unchanged(old)
	there.Unchanged(elsewhere)
	if got := s.Attributes(harness.SecretAddress); got["primary_key_fingerprint"] != harness.Fingerprint("b") ||
		got["uid"] != string(elsewhere.UID) {
		t.Errorf("after the move: %v", got)
	}
	s.LeaksNothing([]byte(here.Account.Token), []byte(there.Account.Token))
}

// A resource inherits allowed_cluster_uids unless the resource sets that argument. An import uses
// the provider's cluster.
func TestAccKubernetes_ResourceAndImportInheritClusterAllowlist(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	e.Account.AllowClusterIDRead(t)
	before := e.Put(harness.KeyLine("a"))
	uid := (&harness.Site{T: t, Cluster: e.Cluster}).Uid()
	const wrong = "11111111-2222-3333-4444-090909090909"
	s := harness.NewSession(t, "")
	head := ephemeralTokens(s, map[string]string{"token": e.Account.Token})
	provider := func(uid string) string {
		return head + harness.ProviderViaProxy(e.RecordingProxy, fmt.Sprintf("token = var.token\nallowed_cluster_uids = [%q]", uid))
	}
	own := func(guard string) string {
		return e.TestResource(strings.Replace(e.ConnectionArgument("var.token"), "token =", guard+"\ntoken =", 1))
	}
	s.Configure(provider(wrong) + own(""))
	harness.Wants(t, s.Plan(harness.Refused), "Cluster is not in allowed_cluster_uids", e.RecordingProxy.URL, uid, wrong,
		"allowed_cluster_uids of the provider")
	s.Configure(provider(uid) + own(fmt.Sprintf("allowed_cluster_uids = [%q]", wrong)))
	harness.Wants(t, s.Plan(harness.Refused), "Cluster is not in allowed_cluster_uids", e.RecordingProxy.URL, uid, wrong,
		"allowed_cluster_uids of this resource")
	for _, request := range e.RecordingProxy.Requests() {
		if request.Path != "/api/v1/namespaces/kube-system" {
			t.Errorf("%s before the guard", request.Path)
		}
	}
	s.Configure(provider(wrong) + own(fmt.Sprintf("allowed_cluster_uids = [%q]", uid)))
	s.Apply(0)

	s.Run(0, "state", "rm", harness.SecretAddress)
	harness.Wants(t, s.Run(harness.Refused, "import", harness.SecretAddress, e.Namespace), "Cluster is not in allowed_cluster_uids", wrong)
	s.Configure(provider(uid) + own(""))
	s.Run(0, "import", harness.SecretAddress, e.Namespace)
	if got := s.Attributes(harness.SecretAddress); got["primary_key_fingerprint"] != harness.Fingerprint("a") || got["kubernetes"] != nil {
		t.Errorf("imported %v", got)
	}
	s.Apply(0)
	e.Unchanged(before)
	s.LeaksNothing([]byte(e.Account.Token))
}
