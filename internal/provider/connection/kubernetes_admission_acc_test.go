package connection_test

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	reviewv1 "k8s.io/api/admission/v1"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// secretWrites matches writes of Secrets in one namespace, for the test's admission policies.
func secretWrites(namespace string) *admissionv1.MatchResources {
	return &admissionv1.MatchResources{
		NamespaceSelector: &metav1.LabelSelector{
			MatchLabels: map[string]string{"kubernetes.io/metadata.name": namespace},
		},
		ResourceRules: []admissionv1.NamedRuleWithOperations{{RuleWithOperations: admissionv1.RuleWithOperations{
			Operations: []admissionv1.OperationType{admissionv1.Create, admissionv1.Update},
			Rule: admissionv1.Rule{
				APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"secrets"},
			},
		}}},
	}
}

// addMetadata answers an AdmissionReview with a patch that adds a label and an annotation.
func addMetadata(w http.ResponseWriter, r *http.Request) error {
	var review reviewv1.AdmissionReview
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
		return err
	}
	var secret metav1.PartialObjectMetadata
	if err := json.Unmarshal(review.Request.Object.Raw, &secret); err != nil {
		return err
	}
	metav1.SetMetaDataLabel(&secret.ObjectMeta, "added", "l")
	metav1.SetMetaDataAnnotation(&secret.ObjectMeta, "added", "a")
	metadata, err := json.Marshal(secret.ObjectMeta)
	if err != nil {
		return err
	}
	review.Response = &reviewv1.AdmissionResponse{
		UID: review.Request.UID, Allowed: true, PatchType: new(reviewv1.PatchTypeJSONPatch),
		Patch: fmt.Appendf(nil, `[{"op": "replace", "path": "/metadata", "value": %s}]`, metadata),
	}
	w.Header().Set("Content-Type", "application/json")
	return json.NewEncoder(w).Encode(review)
}

// addMutatingWebhook applies addMetadata to the Secrets of the test's namespace. It uses a webhook
// because not every supported Kubernetes version serves MutatingAdmissionPolicy.
func addMutatingWebhook(t *testing.T, env *harness.Environment) {
	t.Helper()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := addMetadata(w, r); err != nil {
			t.Errorf("webhook: %v", err)
		}
	}))
	t.Cleanup(server.Close)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	match := secretWrites(env.Namespace)
	rule := match.ResourceRules[0].RuleWithOperations
	webhooks := env.Cluster.Admin.MutatingWebhookConfigurations()
	if _, err := webhooks.Create(t.Context(), &admissionv1.MutatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: env.Namespace},
		Webhooks: []admissionv1.MutatingWebhook{{
			Name:                    "metadata.example.com",
			ClientConfig:            admissionv1.WebhookClientConfig{URL: &server.URL, CABundle: ca},
			NamespaceSelector:       match.NamespaceSelector,
			Rules:                   []admissionv1.RuleWithOperations{rule},
			SideEffects:             new(admissionv1.SideEffectClassNone),
			AdmissionReviewVersions: []string{"v1"},
		}},
	}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		err := webhooks.Delete(context.Background(), env.Namespace, metav1.DeleteOptions{})
		if err != nil {
			t.Error(err)
		}
	})
}

// Admission adds a label and an annotation, and another client adds a second annotation.
func TestAccKubernetes_AdmissionMetadataCausesNoDiff(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	ctx := context.Background()
	addMutatingWebhook(t, w)
	w.Until(func(name string) bool { return w.PutNamed(name, "x").Labels["added"] == "l" })

	s := harness.NewSession(t, w.Config(`labels = { mine = "1" }`))
	s.Apply(0)
	secret := w.Secret()
	if secret.Labels["added"] != "l" || secret.Annotations["added"] != "a" || secret.Labels["mine"] != "1" {
		t.Fatalf("%v %v", secret.Labels, secret.Annotations)
	}
	secret.Annotations["kubectl.kubernetes.io/last-applied-configuration"] = "{}"
	if _, err := w.Cluster.Admin.Secrets(w.Namespace).Update(ctx, secret, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	s.Plan(harness.Empty)
}

func TestAccKubernetes_AdmissionDenialIsShownVerbatim(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	ctx := context.Background()
	const message = "Secrets here are made by the vault team, ask #vault"
	policies := w.Cluster.Admin
	if _, err := policies.ValidatingAdmissionPolicies().Create(ctx, &admissionv1.ValidatingAdmissionPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: w.Namespace},
		Spec: admissionv1.ValidatingAdmissionPolicySpec{
			MatchConstraints: secretWrites(w.Namespace),
			Validations:      []admissionv1.Validation{{Expression: "false", Message: message}},
		},
	}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	if _, err := policies.ValidatingAdmissionPolicyBindings().Create(ctx, &admissionv1.ValidatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: w.Namespace},
		Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName: w.Namespace, ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny},
		},
	}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	w.Until(func(name string) bool {
		_, err := w.TryPut(name, "x")
		return apierrors.IsInvalid(err)
	})

	s := harness.NewSession(t, w.Config(""))
	harness.Wants(t, s.Apply(harness.Refused), w.Namespace+"/antrea-memberlist-keys", message)
	if s.Attributes(harness.SecretAddress) != nil {
		t.Error("the resource is in the state")
	}
}

// The API server returns 403 for a terminating namespace, although no permission is missing.
func TestAccKubernetes_NamesTerminatingNamespace(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	// The deletion never finishes, because the control plane has no namespace controller.
	if err := e.Cluster.Admin.Namespaces().Delete(
		context.Background(), e.Namespace, metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	s := harness.NewSession(t, harness.ProviderViaProxy(e.RecordingProxy, fmt.Sprintf("token = %q", e.Account.Token))+e.TestResource(""))
	s.Plan(harness.Changes)
	harness.Wants(t, s.Apply(harness.Refused), "Namespace is being terminated", e.Namespace, "is being terminated")
	if writes := harness.Wrote(e.RecordingProxy); writes != 1 || s.Attributes(harness.SecretAddress) != nil {
		t.Errorf("%d writes, in the state: %v", writes, s.Attributes(harness.SecretAddress))
	}
}
