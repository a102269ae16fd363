package memberlist_test

import (
	"context"
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/kubeclient"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

func TestAccMemberlistSecret_HoldRestoresPrunedSecret(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		act  func(secrets kubeclient.Secrets, secret *corev1.Secret) error
		says []string
	}{
		"deleted": {func(secrets kubeclient.Secrets, secret *corev1.Secret) error {
			return secrets.Delete(context.Background(), secret.Name, metav1.DeleteOptions{})
		}, []string{"was deleted", harness.Fingerprint("a"), "managedFields do not tell"}},
		"emptied": {func(secrets kubeclient.Secrets, secret *corev1.Secret) error {
			secret.Data, secret.Labels = nil, map[string]string{"janitor": "was-here"}
			_, err := secrets.Update(context.Background(), secret, metav1.UpdateOptions{FieldManager: "janitor"})
			return err
		}, []string{"had lost its keys", `field manager "janitor"`, harness.Fingerprint("a")}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := harness.NewEnvironment(t)
			secrets := w.Cluster.Admin.Secrets(w.Namespace)
			s := harness.NewSession(t, w.Config(keysWO("a")+`hold_for = "4s"`))
			done := w.Meanwhile(func(secret *corev1.Secret) error { return test.act(secrets, secret) })
			printed := s.Apply(0)
			if err := <-done; err != nil {
				t.Fatal(err)
			}
			harness.Wants(t, printed, append([]string{"Secret was restored during hold_for"}, test.says...)...)
			if err := w.HoldsKeys("a")(nil); err != nil {
				t.Error(err)
			}
			if got := s.Attributes(harness.SecretAddress)["uid"]; got != string(w.Secret().UID) {
				t.Errorf("the state has UID %v, the Secret %s", got, w.Secret().UID)
			}
			s.Plan(harness.Empty)
		})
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
	s := harness.NewSession(t, w.Config(`hold_for = "2s"`))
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
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(keysWO("a")+`hold_for = "10m"`))
	ctx, cancel := context.WithCancel(t.Context())
	done := w.Meanwhile(func(*corev1.Secret) error { cancel(); return nil })
	began := time.Now()
	if _, err := s.Terraform().Run(ctx, "apply", "-auto-approve"); !errors.Is(err, context.Canceled) {
		t.Fatalf("the apply was not interrupted: %v", err)
	}
	if err := <-done; err != nil || time.Since(began) > time.Minute {
		t.Errorf("%v, after %s", err, time.Since(began))
	}
	before := w.Secret()
	harness.WantsNot(t, s.State(), "tainted")
	s.Plan(harness.Empty)
	w.Unchanged(before)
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
