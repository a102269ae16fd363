package memberlist_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// The API server creates the Secret, but Terraform is interrupted before the response arrives.
// Terraform must exit promptly, and the next apply must adopt the Secret without writing.
func TestAccMemberlistSecret_NextApplyAdoptsInterruptedCreate(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	recorder := w.Cluster.RecordingProxy(t)
	account := w.Cluster.Account(t, w.Namespace, "interrupted", acctest.AnySecret)
	ctx, cancel := context.WithCancel(t.Context())
	recorder.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodPost {
			return false
		}
		var secret corev1.Secret
		if err := json.NewDecoder(r.Body).Decode(&secret); err != nil {
			t.Error(err)
		}
		if _, err := w.Cluster.Admin.Secrets(w.Namespace).Create(
			context.WithoutCancel(ctx), &secret, metav1.CreateOptions{}); err != nil {
			t.Error(err)
		}
		cancel()
		<-r.Context().Done() // the client went away
		return true
	})
	s := harness.NewSession(t, harness.ProviderViaProxy(recorder, "token = \""+account.Token+"\"")+w.TestResource(""))
	real := s.Terraform()
	began := time.Now()
	if _, err := real.Run(ctx, "apply", "-auto-approve"); !errors.Is(err, context.Canceled) {
		t.Fatalf("the apply was not interrupted: %v", err)
	}
	if took := time.Since(began); took > 20*time.Second {
		t.Errorf("it ended after %s", took)
	}
	before := w.Secret()
	recorder.Intercept(nil)
	recorder.Forget()
	s.Apply(0)
	s.Plan(harness.Empty)
	w.Unchanged(before)
	if n := harness.Wrote(recorder); n != 0 {
		t.Errorf("%d writes after the interrupt", n)
	}
}
