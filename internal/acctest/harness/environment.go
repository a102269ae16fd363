// Package harness runs the provider under real Terraform, against a real API server and an AWS
// emulator. The acceptance tests of several packages share it.
package harness

import (
	"context"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider"
)

// Main runs a package's tests and returns the exit code. It hides the user's Kubernetes and Terraform
// configuration from the tests. The package programs hides the AWS settings.
func Main(m *testing.M) int {
	kube.Silence() // the tests' own clients run in this process too
	directory, err := os.MkdirTemp("", "billet-acc-")
	if err != nil {
		panic(err)
	}
	empty := filepath.Join(directory, "terraformrc")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		panic(err)
	}
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if strings.HasPrefix(name, "KUBE") && name != "KUBEBUILDER_ASSETS" {
			_ = os.Unsetenv(name)
		}
	}
	_ = os.Setenv("TF_CLI_CONFIG_FILE", empty)
	_ = os.Setenv("CHECKPOINT_DISABLE", "1")
	code := acctest.Main(m)
	_ = os.RemoveAll(directory)
	return code
}

func factories() map[string]func() (tfprotov6.ProviderServer, error) {
	return map[string]func() (tfprotov6.ProviderServer, error){
		"billet": func() (tfprotov6.ProviderServer, error) {
			return provider.NewServer("test")(), nil
		},
	}
}

// Environment is a namespace in the real control plane, with helpers that read and change the
// namespace outside Terraform.
type Environment struct {
	t          *testing.T
	Cluster    *acctest.Cluster
	Namespace  string
	Kubeconfig string
}

func NewEnvironment(t *testing.T) *Environment {
	t.Helper()
	cluster := acctest.SharedCluster(t)
	return &Environment{t, cluster, cluster.Namespace(t), cluster.Kubeconfig(t)}
}

// EnvironmentAt returns the Environment for an existing namespace.
func EnvironmentAt(t *testing.T, cluster *acctest.Cluster, namespace string) *Environment {
	return &Environment{t: t, Cluster: cluster, Namespace: namespace}
}

// Config returns a complete configuration whose resource has the given arguments.
func (w *Environment) Config(arguments string) string {
	return fmt.Sprintf(`
provider "billet" {
  kubernetes = { config_path = %q }
}
resource "billet_memberlist_secret" "test" {
  namespace = %q
  %s
}`, w.Kubeconfig, w.Namespace, arguments)
}

func (w *Environment) Secret() *corev1.Secret {
	w.t.Helper()
	return w.SecretNamed(keys.DefaultName)
}

func (w *Environment) SecretNamed(name string) *corev1.Secret {
	w.t.Helper()
	secret, err := w.Cluster.Admin.Secrets(w.Namespace).Get(
		context.Background(), name, metav1.GetOptions{})
	if err != nil {
		w.t.Fatal(err)
	}
	return secret
}

// Put creates or overwrites the Secret with text as its keys entry. An empty text omits the entry.
func (w *Environment) Put(text string) *corev1.Secret {
	w.t.Helper()
	return w.PutNamed(keys.DefaultName, text)
}

func (w *Environment) PutNamed(name, text string) *corev1.Secret {
	w.t.Helper()
	stored, err := w.TryPut(name, text)
	if err != nil {
		w.t.Fatal(err)
	}
	return stored
}

func (w *Environment) TryPut(name, text string) (*corev1.Secret, error) {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: name}}
	if text != "" {
		secret.Data = map[string][]byte{"keys": []byte(text)}
	}
	secrets := w.Cluster.Admin.Secrets(w.Namespace)
	stored, err := secrets.Update(context.Background(), secret, metav1.UpdateOptions{})
	if err != nil {
		stored, err = secrets.Create(context.Background(), secret, metav1.CreateOptions{})
	}
	return stored, err
}

// Update writes the given Secret to the cluster.
func (w *Environment) Update(secret *corev1.Secret) {
	w.t.Helper()
	if _, err := w.Cluster.Admin.Secrets(w.Namespace).Update(
		context.Background(), secret, metav1.UpdateOptions{}); err != nil {
		w.t.Fatal(err)
	}
}

// Secrets lists every Secret in the namespace with its UID and resourceVersion.
func (w *Environment) Secrets() string {
	w.t.Helper()
	list, err := w.Cluster.Admin.Secrets(w.Namespace).List(context.Background(), metav1.ListOptions{})
	if err != nil {
		w.t.Fatal(err)
	}
	var all strings.Builder
	for _, secret := range list.Items {
		fmt.Fprintf(&all, "%s %s %s\n", secret.Name, secret.UID, secret.ResourceVersion)
	}
	return all.String()
}

func (w *Environment) Remove() {
	w.t.Helper()
	if err := w.Cluster.Admin.Secrets(w.Namespace).Delete(
		context.Background(), keys.DefaultName, metav1.DeleteOptions{}); err != nil {
		w.t.Fatal(err)
	}
}

// Unchanged fails if the Secret was written or recreated since before was read.
func (w *Environment) Unchanged(before *corev1.Secret) {
	w.t.Helper()
	after := w.Secret()
	if after.UID != before.UID || after.ResourceVersion != before.ResourceVersion {
		w.t.Errorf("the Secret was written: version %s, then %s", before.ResourceVersion, after.ResourceVersion)
	}
}

// KeyLine returns the base64 line for a key that repeats one letter 32 times.
func KeyLine(letter string) string {
	return base64.StdEncoding.EncodeToString([]byte(strings.Repeat(letter, 32))) + "\n"
}

func Fingerprint(letter string) string { return keys.Fingerprint([]byte(strings.Repeat(letter, 32))) }
