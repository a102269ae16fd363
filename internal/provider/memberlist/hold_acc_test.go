package memberlist_test

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/kubeclient"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// startHold starts an apply that creates the key a, and returns once the hold has read the Secret and
// watches it. The hold outlasts the test, so that a slow machine cannot end the hold early.
func startHold(t *testing.T) (*harness.Endpoint, *harness.Session, *harness.Background) {
	t.Helper()
	e := harness.NewEndpoint(t)
	s := harness.NewSession(t, behindGateway(e, keysWO("a")+`hold_for = "10m"`))
	apply := s.Start("apply", "-auto-approve")
	apply.AwaitAnswers(e.RecordingProxy, "create", "get")
	apply.AwaitAnswers(e.RecordingProxy, "create", "watch")
	return e, s, apply
}

func TestAccMemberlistSecret_HoldRestoresPrunedSecret(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		act func(secrets kubeclient.Secrets, secret *corev1.Secret) error
		// restore is the verb of the request that restores the keys.
		restore string
		says    []string
	}{
		"deleted": {func(secrets kubeclient.Secrets, secret *corev1.Secret) error {
			return secrets.Delete(context.Background(), secret.Name, metav1.DeleteOptions{})
		}, "create", []string{"was deleted", harness.Fingerprint("a"), "managedFields do not tell"}},
		"emptied": {func(secrets kubeclient.Secrets, secret *corev1.Secret) error {
			secret.Data, secret.Labels = nil, map[string]string{"janitor": "was-here"}
			_, err := secrets.Update(context.Background(), secret, metav1.UpdateOptions{FieldManager: "janitor"})
			return err
		}, "update", []string{"had lost its keys", `field manager "janitor"`, harness.Fingerprint("a")}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, s, apply := startHold(t)
			e.RecordingProxy.Forget()
			must(t, test.act(e.Cluster.Admin.Secrets(e.Namespace), e.Secret()))
			// The hold reads the Secret again only after it has reported the restore.
			apply.AwaitAnswers(e.RecordingProxy, test.restore, "get")
			printed := apply.Interrupt()
			harness.Wants(t, printed, append([]string{"Warning: Secret was restored during hold_for"}, test.says...)...)
			if err := e.HoldsKeys("a")(nil); err != nil {
				t.Error(err)
			}
			if got := s.Attributes(harness.SecretAddress)["uid"]; got != string(e.Secret().UID) {
				t.Errorf("the state has UID %v, the Secret %s", got, e.Secret().UID)
			}
			s.Plan(harness.Empty)
		})
	}
}

func TestAccMemberlistSecret_HoldEndsAfterItsDuration(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	var created atomic.Pointer[time.Time]
	e.RecordingProxy.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodPost {
			created.Store(new(time.Now()))
		}
		return false
	})
	s := harness.NewSession(t, behindGateway(e, `hold_for = "2s"`))
	harness.WantsNot(t, s.Start("apply", "-auto-approve").Wait(0), "during hold_for")
	if held := time.Since(*created.Load()); held < 2*time.Second {
		t.Errorf("the apply ended %s after the create", held)
	}
}

// The keys are applied before the hold starts, so a denied watch is only a warning.
func TestAccMemberlistSecret_DeniedHoldPrintsRole(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	w.Kubeconfig = w.Cluster.Limited(t, "holder-"+w.Namespace, w.Namespace, rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"secrets"}, ResourceNames: []string{keys.DefaultName},
		Verbs: []string{"get"},
	})
	s := harness.NewSession(t, w.Config(`hold_for = "`+harness.WatchedHold+`"`))
	printed := s.Apply(0)
	harness.Wants(t, printed, "Secret could not be watched", "were applied", "list", "verbs: [get, update, list, watch]")
	w.Cluster.PasteRole(t, printed)
	if printed := s.Apply(0); harness.Says("could not be watched").MatchString(printed) {
		t.Errorf("with that role: %s", printed)
	}
}

// The keys are applied before the hold starts, so an interrupt loses nothing.
func TestAccMemberlistSecret_InterruptedHoldKeepsSecretAndState(t *testing.T) {
	t.Parallel()
	e, s, apply := startHold(t)
	apply.Interrupt()
	before := e.Secret()
	harness.WantsNot(t, s.State(), "tainted")
	s.Plan(harness.Empty)
	e.Unchanged(before)
}

func TestAccMemberlistSecret_HoldIsOffByDefault(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	before := i.env.Put(harness.KeyLine("a"))
	i.Apply(0)
	i.wantAccepted("adopted", "a")
	i.env.Unchanged(before)
	harness.Wants(t, i.refusal(`hold_for = "soon"`), "Invalid value", "a duration")
}
