package harness

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/knownvalue"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// Kube returns the provider block for the environment's cluster.
func (w *Environment) Kube() string {
	return fmt.Sprintf("provider \"billet\" {\n  kubernetes = { config_path = %q }\n}\n", w.Kubeconfig)
}

// Object returns a block of the given kind and type that refers to the environment's Secret.
func (w *Environment) Object(kind, name, arguments string) string {
	return fmt.Sprintf("%s %q \"test\" {\n  namespace = %q\n  %s\n}\n", kind, name, w.Namespace, arguments)
}

// Reader switches the environment's kubeconfig to a new user who has only these verbs on the
// Secret.
func (w *Environment) Reader(verbs ...string) (user string) {
	w.t.Helper()
	user = "reader-" + w.Namespace
	w.Kubeconfig = w.Cluster.Limited(w.t, user, w.Namespace, rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"secrets"},
		ResourceNames: []string{keys.DefaultName}, Verbs: verbs,
	})
	return user
}

// Asked returns each request of the user, as the verb and the URI below the namespace.
func (w *Environment) Asked(user string) []string {
	w.t.Helper()
	var asked []string
	for _, request := range w.Cluster.Requests(w.t, user) {
		asked = append(asked, request.Verb+" "+strings.TrimPrefix(request.RequestURI, "/api/v1/namespaces/"+w.Namespace))
	}
	return asked
}

func (f *Fleet) Object() string { return fmt.Sprintf("{ file = { path = %q } }", f.Store) }

// KeyOf returns the secret parts of a host's private key, which no certificate contains: the
// scalar, and the PEM line that encodes the scalar.
func KeyOf(t *testing.T, dir string) [][]byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "ca", "ca.key"))
	if err != nil {
		t.Fatal(err)
	}
	return [][]byte{leaktest.PrivateKey(t, text), bytes.Split(text, []byte("\n"))[1]}
}

func Exactly(texts ...string) knownvalue.Check {
	list := make([]knownvalue.Check, len(texts))
	for i, text := range texts {
		list[i] = knownvalue.StringExact(text)
	}
	return knownvalue.ListExact(list)
}
