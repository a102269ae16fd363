package kubesim_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
)

// BenchmarkCluster_Scenario approximates the load of one scenario: 60 requests, of which 6 are
// writes.
func BenchmarkCluster_Scenario(b *testing.B) {
	one := step{User: "admin", Namespace: "default", Name: "a", UID: -1, Revision: -1,
		Secret: corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": "antrea"}},
			Data:       map[string][]byte{"keys": []byte("one")},
		}}
	for b.Loop() {
		s := simulated(kubesim.New(kubesim.Options{}))
		for i := range 60 {
			one.Verb = "get"
			switch {
			case i == 0:
				one.Verb = "create"
			case i%10 == 0:
				one.Verb = "update"
				one.Secret.Data["keys"] = []byte{byte(i)}
			}
			s.run(b, one)
		}
	}
}
