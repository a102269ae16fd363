package kubesim_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
)

// policy installs a policy in the real cluster that denies, or warns about, Secrets with the label
// in the namespace.
func policy(
	t *testing.T, namespace, label string, action admissionv1.ValidationAction,
) (name string) {
	t.Helper()
	name = namespace + "-" + label
	admin, ctx := acctest.SharedCluster(t).Admin, context.Background()
	fail, all := admissionv1.Fail, admissionv1.OperationAll
	rule := &admissionv1.ValidatingAdmissionPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: admissionv1.ValidatingAdmissionPolicySpec{
			FailurePolicy: &fail,
			MatchConstraints: &admissionv1.MatchResources{
				NamespaceSelector: &metav1.LabelSelector{
					MatchLabels: map[string]string{corev1.LabelMetadataName: namespace},
				},
				ResourceRules: []admissionv1.NamedRuleWithOperations{{
					RuleWithOperations: admissionv1.RuleWithOperations{
						Operations: []admissionv1.OperationType{all},
						Rule: admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"},
							Resources: []string{"secrets"}},
					},
				}},
			},
			Validations: []admissionv1.Validation{{
				Expression: "object == null || !has(object.metadata.labels) || !('" + label +
					"' in object.metadata.labels)",
				Message: "not with that label",
			}},
		},
	}
	binding := &admissionv1.ValidatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName: name, ValidationActions: []admissionv1.ValidationAction{action},
		},
	}
	if _, err := admin.ValidatingAdmissionPolicies().Create(ctx, rule, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	if _, err := admin.ValidatingAdmissionPolicyBindings().Create(ctx, binding,
		metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	return name
}

func labelled(r *kubesim.Review, label string) bool {
	if r.New == nil {
		return false
	}
	_, found := r.New.Labels[label]
	return found
}

func TestAdmission_PolicyMessagesMatchRealServer(t *testing.T) {
	c := both(t)
	denying := policy(t, c.namespace, "deny", admissionv1.Deny)
	warning := policy(t, c.namespace, "warn", admissionv1.Warn)
	c.cluster.Admit(kubesim.Admission{Validate: func(r *kubesim.Review) *kubesim.Denial {
		if labelled(r, "warn") {
			r.Warn(kubesim.PolicyWarning(warning, warning, "not with that label"))
		}
		if labelled(r, "deny") {
			return kubesim.DeniedByPolicy(r, denying, denying, "not with that label")
		}
		return nil
	}})
	at := func(label, name string) step {
		return step{User: "admin", Verb: "create", Namespace: c.namespace, Name: name,
			Revision: -1, UID: -1, Secret: corev1.Secret{ObjectMeta: metav1.ObjectMeta{
				Labels: map[string]string{label: "x"},
			}}}
	}
	// A new policy takes a moment to become effective in the real server.
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		probe := c.real.run(t, at("deny", "probe"))
		if probe.Status >= 400 && len(c.real.run(t, at("warn", "probe")).Warning) > 0 {
			break
		}
		c.real.run(t, step{User: "admin", Verb: "delete", Namespace: c.namespace, Name: "probe",
			Revision: -1, UID: -1})
		if time.Now().After(deadline) {
			t.Fatal("the policies are not there after a minute")
		}
	}
	c.real.revisions, c.real.uids = nil, nil
	for _, label := range []string{"deny", "warn"} {
		want, got := c.real.run(t, at(label, "x")), c.sim.run(t, at(label, "x"))
		if want.Status != got.Status || want.Body != got.Body || len(got.Warning) != len(want.Warning) ||
			len(got.Warning) > 0 && got.Warning[0] != want.Warning[0] {
			t.Errorf("%s\nreal %+v\nsimulated %+v", label, want, got)
		}
	}
}

func TestAdmission_HooksMutateAndDeny(t *testing.T) {
	cluster := kubesim.New(kubesim.Options{})
	s := simulated(cluster)
	cluster.Admit(
		kubesim.Admission{Mutate: func(r *kubesim.Review) { r.New.Labels = map[string]string{"by": "hook"} }},
		kubesim.Admission{Validate: func(r *kubesim.Review) *kubesim.Denial {
			if r.Operation == kubesim.Delete {
				return kubesim.DeniedByWebhook("w.example.com", "was "+string(r.Old.Data["keys"]))
			}
			return nil
		}},
	)
	one := step{User: "admin", Verb: "create", Namespace: "default", Name: "a", UID: -1, Revision: -1,
		Secret: corev1.Secret{Data: map[string][]byte{"keys": []byte("the key")}}}
	if got := s.run(t, one); got.Status != http.StatusCreated {
		t.Fatal(got)
	}
	if got := cluster.Secret("default", "a").Labels["by"]; got != "hook" {
		t.Errorf("the label is %q", got)
	}
	one.Verb = "delete"
	if got := s.run(t, one); got.Status != http.StatusForbidden || cluster.Secret("default", "a") == nil {
		t.Errorf("%+v", got)
	}
}
