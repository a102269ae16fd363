package harness

import (
	"context"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// Site is a real cluster behind a recording proxy, with an account in kube-system.
type Site struct {
	T              *testing.T
	Cluster        *acctest.Cluster
	RecordingProxy *acctest.RecordingProxy
	Account        *acctest.Account
	Name           string // of the Secret
}

// Primary returns the fingerprint of the Secret's primary key, or "" if the Secret does not exist.
func (s *Site) Primary() string {
	s.T.Helper()
	secret, err := s.Cluster.Admin.Secrets("kube-system").Get(
		context.Background(), s.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return ""
	}
	if err != nil {
		s.T.Fatal(err)
	}
	parsed, err := keys.ParseKeys(secret.Data["keys"])
	if err != nil {
		s.T.Fatal(err)
	}
	return keys.Fingerprint(parsed[0])
}

// Uid returns the UID of kube-system, which identifies the cluster.
func (s *Site) Uid() string {
	s.T.Helper()
	system, err := s.Cluster.Admin.Namespaces().Get(
		context.Background(), "kube-system", metav1.GetOptions{})
	if err != nil {
		s.T.Fatal(err)
	}
	return string(system.UID)
}

// Wrote counts the proxy's requests other than GET.
func Wrote(proxy *acctest.RecordingProxy) int {
	count := 0
	for _, request := range proxy.Requests() {
		if request.Method != "GET" {
			count++
		}
	}
	return count
}

// Variables returns the TF_VAR_ variables that point a configuration at the proxy. The text in the
// parameter "after" is appended to the proxy's URL.
func (s *Site) Variables(after, consent string) []string {
	return []string{"TF_VAR_host=" + s.RecordingProxy.URL + after, "TF_VAR_ca=" + s.RecordingProxy.CA,
		"TF_VAR_token=" + s.Account.Token, "TF_VAR_consent=" + consent}
}
