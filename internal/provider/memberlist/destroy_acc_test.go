package memberlist_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

func wantSecretDeleted(t *testing.T, w *harness.Environment) {
	t.Helper()
	_, err := w.Cluster.Admin.Secrets(w.Namespace).Get(t.Context(), keys.DefaultName, metav1.GetOptions{})
	if !apierrors.IsNotFound(err) {
		t.Errorf("the Secret is not gone: %v", err)
	}
}

// The DELETE succeeds, but both its response and the read-back fail.
func TestAccMemberlistSecret_NextDestroyCompletesInterruptedDestroy(t *testing.T) {
	t.Parallel()
	for name, finalizers := range map[string][]string{"gone": nil, "waiting": {"example.com/wait"}} {
		t.Run(name, func(t *testing.T) {
			w := harness.NewEnvironment(t)
			recorder := w.Cluster.RecordingProxy(t)
			account := w.Cluster.Account(t, w.Namespace, "destroyer", acctest.AnySecret)
			s := harness.NewSession(t, harness.ProviderViaProxy(recorder, "token = \""+account.Token+"\"")+
				w.TestResource(`deletion_policy = "delete"`))
			s.Apply(0)
			secret := w.Secret()
			secret.Finalizers = finalizers
			w.Update(secret)
			cut := false
			recorder.Intercept(func(rw http.ResponseWriter, r *http.Request) bool {
				if r.Method == http.MethodDelete {
					cut = true
					err := w.Cluster.Admin.Secrets(w.Namespace).Delete(t.Context(), keys.DefaultName, metav1.DeleteOptions{})
					if err != nil && !apierrors.IsNotFound(err) {
						t.Error(err)
					}
				}
				if cut && strings.Contains(r.URL.Path, "/secrets/") {
					harness.Status(500, "InternalError", "")(rw, r)
				}
				return cut
			})
			text := s.Run(harness.Refused, "destroy", "-auto-approve")
			harness.Wants(t, text, "is not known")
			harness.WantsNot(t, text, "Nothing was written")
			recorder.Intercept(nil)
			text = s.Run(0, "destroy", "-auto-approve")
			harness.WantsNot(t, text, "Secret is retained")
			if finalizers == nil {
				wantSecretDeleted(t, w)
			} else {
				harness.Wants(t, text, "marked for deletion", "example.com/wait")
				secret := w.Secret()
				secret.Finalizers = nil
				w.Update(secret)
			}
			if strings.Contains(s.State(), "billet_memberlist_secret") {
				t.Error("the state still holds it")
			}
		})
	}
}

// A Secret with a finalizer still exists when destroy ends.
func TestAccMemberlistSecret_DestroyReportsPendingFinalizers(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(`deletion_policy = "delete"`))
	s.Apply(0)
	secret := w.Secret()
	secret.Finalizers = []string{"example.com/wait"}
	w.Update(secret)
	harness.Wants(t, s.Run(0, "destroy", "-auto-approve"), "waiting for finalizers", "example.com/wait")
	secret = w.Secret()
	// A terminating Secret is neither adopted nor treated as missing.
	harness.Wants(t, s.Apply(harness.Refused), "Secret is being deleted", "Nothing was written", "example.com/wait")
	w.Unchanged(secret)
	secret.Finalizers = nil
	w.Update(secret)
	s.Apply(0)
}

// Destroy must not delete a key that someone rotated in after the last apply.
func TestAccMemberlistSecret_DestroyRefusesUnacceptedKey(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(`deletion_policy = "delete"`))
	s.Apply(0)
	s.Plan(harness.Changes, "-destroy")
	rotate := func(letter string) *corev1.Secret {
		secret := w.Secret()
		secret.Data["keys"] = []byte(harness.KeyLine(letter))
		w.Update(secret)
		return w.Secret()
	}
	rotated := rotate("n")
	text := s.ApplySaved(harness.Refused)
	harness.Wants(t, text, "Cannot delete a Secret whose key changed", "Nothing was written", harness.Fingerprint("n"), "Written by:")
	w.Unchanged(rotated)
	// The destroy plan also fails, and gives the remedy.
	text = s.Run(harness.Refused, "plan", "-destroy")
	harness.Wants(t, text, "Cannot delete a Secret whose key changed", harness.Fingerprint("n"), "terraform state rm")
	w.Unchanged(rotated)
	s.Apply(0)
	s.Run(0, "destroy", "-auto-approve")
	wantSecretDeleted(t, w)
}

// Apply also fails while the Secret has no key, so the error must not suggest an apply.
func TestAccMemberlistSecret_DestroyOfEmptiedSecretSuggestsStateRm(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(`deletion_policy = "delete"`))
	s.Apply(0)
	w.Put("")
	harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve"), "Memberlist Secret has lost its key")
	text := s.Run(harness.Refused, "destroy", "-auto-approve", "-refresh=false")
	harness.Wants(t, text, "Cannot delete", "terraform state rm")
	harness.WantsNot(t, text, "first apply")
	s.Run(0, "state", "rm", harness.SecretAddress)
}

func TestAccMemberlistSecret_DestroyReportsAlreadyDeletedSecret(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(`deletion_policy = "delete"`))
	s.Apply(0)
	w.Remove()
	text := s.Run(0, "destroy", "-auto-approve", "-refresh=false")
	harness.Wants(t, text, "was already deleted")
	harness.WantsNot(t, text, "Secret is retained")
	harness.WantsNot(t, text, "may remain")
}

func TestAccMemberlistSecret_RemovalThroughWrongClusterSaysWhereSecretMayRemain(t *testing.T) {
	t.Parallel()
	wrong := acctest.OwnCluster(t)
	// The plan warns if a refresh has found the Secret missing. Otherwise the delete warns.
	for name, test := range map[string]struct {
		policy, refresh string
		ownConnection   bool
	}{
		"retain":                           {policy: "retain", refresh: "-refresh=true"},
		"delete":                           {policy: "delete", refresh: "-refresh=true"},
		"delete without a refresh":         {policy: "delete", refresh: "-refresh=false"},
		"own connection":                   {policy: "delete", refresh: "-refresh=true", ownConnection: true},
		"own connection without a refresh": {policy: "delete", refresh: "-refresh=false", ownConnection: true},
	} {
		t.Run(name, func(t *testing.T) {
			w, s := harness.NewEnvironment(t), harness.NewSession(t, "")
			switchTo := func(cluster *acctest.Cluster) (server string) {
				kubeconfig, err := os.ReadFile(cluster.Kubeconfig(t))
				if err != nil {
					t.Fatal(err)
				}
				s.Write("kubeconfig", string(kubeconfig))
				return strings.TrimSuffix(cluster.Config.Host, "/")
			}
			const connection = "kubernetes = { config_path = %q }\n"
			inProvider, inResource := fmt.Sprintf(connection, s.Path("kubeconfig")), ""
			if test.ownConnection {
				inProvider, inResource = fmt.Sprintf(connection, w.Kubeconfig), inProvider
			}
			provider := "provider \"billet\" {\n" + inProvider + "}\n"
			applied := switchTo(w.Cluster)
			s.Configure(provider + w.TestResource(inResource+fmt.Sprintf("deletion_policy = %q", test.policy)))
			s.Apply(0)
			secret := w.Secret()

			reached := switchTo(wrong)
			if test.policy == "retain" {
				// This delete reads nothing, and Terraform 1.9 to 1.11 plan a removal before its refresh.
				s.Apply(0, "-refresh-only")
			}
			s.Configure(provider)
			_, warning, _ := strings.Cut(s.Apply(0, test.refresh), "Secret was already deleted")
			harness.Wants(t, warning, reached, "The last apply reached "+applied+" instead. The Secret may remain there.")
			w.Unchanged(secret)
		})
	}
}

// If the Secret disappears long after a failed destroy, the loss must not be attributed to that
// destroy.
func TestAccMemberlistSecret_FailedDestroyDoesNotHideLaterLoss(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	config := "provider \"billet\" {\n" + e.ConnectionArgument(fmt.Sprintf("%q", e.Account.Token)) + "}\n" +
		e.TestResource(`deletion_policy = "delete"`)
	failDeletes := func(rw http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodDelete {
			return false
		}
		harness.Body(http.StatusBadGateway, "text/html", "<html>try again</html>")(rw, r)
		return true
	}
	s := harness.NewSession(t, config)
	s.Apply(0)
	e.RecordingProxy.Intercept(failDeletes)
	harness.Wants(t, s.Apply(harness.Refused, "-destroy"), "is not known")
	e.RecordingProxy.Intercept(nil)
	s.Apply(0)
	e.Remove()
	harness.Wants(t, s.Plan(harness.Refused), "Memberlist Secret is missing", "allow_replacing_key")
}

// Terraform destroys with the deletion_policy in state, not the policy in the configuration.
func TestAccMemberlistSecret_RefusesPolicyChangeDuringReplacement(t *testing.T) {
	t.Parallel()
	w, other := harness.NewEnvironment(t), harness.NewEnvironment(t)
	const retain = `deletion_policy = "retain"`
	moved := w.Kube() + other.TestResource(retain)
	s := harness.NewSession(t, w.Config(`deletion_policy = "delete"`))
	s.Apply(0)
	before := w.Secret()
	s.Configure(moved)
	harness.Wants(t, s.Plan(harness.Refused), "New deletion_policy is not applied yet",
		"Nothing was written", "right workspace", `first apply deletion_policy = "retain" alone`)
	s.Configure(w.Config(retain))
	s.Apply(0)
	s.Configure(moved)
	harness.Wants(t, s.Plan(harness.Changes), "Replacement changes the Secret", "Apply does not copy the key")
	w.Unchanged(before)
}
