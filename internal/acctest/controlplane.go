// Package acctest runs the real programs that the tests and the demo need: a Kubernetes control
// plane and Terraform. It also inspects their state independently of the provider.
package acctest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// auditPolicy records the metadata of each request, but no bodies.
const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: Metadata
`

// Cluster is a real kube-apiserver with its etcd, on loopback, with RBAC on.
type Cluster struct {
	// Config authenticates as an administrator.
	Config *rest.Config
	// Admin is a client for inspecting the cluster independently of the provider.
	Admin kubernetes.Interface

	environment *envtest.Environment
	auditLog    string
	directory   string
}

// StartCluster starts a control plane, which the caller must stop. Starting takes a few seconds, or
// minutes if the binaries must be built first.
func StartCluster() (*Cluster, error) {
	assets, err := programs.Provide(context.Background(), "controlplane", os.Stderr)
	if err != nil {
		return nil, err
	}
	// Without a logger, envtest prints a warning and a stack trace on standard error. Discarding
	// the log loses nothing, because the returned error has the same information.
	log.SetLogger(logr.Discard())
	directory, err := os.MkdirTemp("", "billet-controlplane-")
	if err != nil {
		return nil, err
	}
	c := &Cluster{directory: directory, auditLog: filepath.Join(directory, "audit.log")}
	policy := filepath.Join(directory, "audit-policy.yaml")
	if err := os.WriteFile(policy, []byte(auditPolicy), 0o600); err != nil {
		return nil, err
	}
	c.environment = &envtest.Environment{
		BinaryAssetsDirectory: assets,
		// USE_EXISTING_CLUSTER must not point the tests or the demo at the user's cluster.
		UseExistingCluster:       new(false),
		ControlPlaneStartTimeout: 2 * time.Minute,
		ControlPlaneStopTimeout:  30 * time.Second,
	}
	c.environment.ControlPlane.GetAPIServer().Configure().
		Append("audit-policy-file", policy).
		Append("audit-log-path", c.auditLog).
		Append("audit-log-mode", "blocking-strict")
	if c.Config, err = c.environment.Start(); err != nil {
		return nil, errors.Join(fmt.Errorf("starting the control plane: %w", err), os.RemoveAll(directory))
	}
	c.Config.QPS = -1
	if c.Admin, err = kubernetes.NewForConfig(c.Config); err != nil {
		return nil, errors.Join(err, c.Stop())
	}
	return c, nil
}

// Stop stops the control plane and removes its files.
func (c *Cluster) Stop() error {
	return errors.Join(c.environment.Stop(), os.RemoveAll(c.directory))
}

// shared is the control plane that all tests of a test binary use.
var shared struct {
	sync.Mutex
	cluster *Cluster
}

// SharedCluster returns the test binary's control plane, and starts it on first use.
func SharedCluster(t testing.TB) *Cluster {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	shared.Lock()
	defer shared.Unlock()
	if shared.cluster == nil {
		cluster, err := StartCluster()
		if err != nil {
			t.Fatal(err)
		}
		shared.cluster = cluster
	}
	return shared.cluster
}

// SharedMoto returns the test binary's moto server, and starts it on first use.
func SharedMoto(t testing.TB) *moto.Server {
	t.Helper()
	return moto.Shared(t)
}

// Main runs a package's tests and then stops the shared servers. Call it from TestMain.
func Main(m *testing.M) int {
	code := moto.Main(m)
	shared.Lock()
	defer shared.Unlock()
	if shared.cluster != nil {
		if err := shared.cluster.Stop(); err != nil {
			fmt.Fprintln(os.Stderr, "stopping the control plane:", err)
			code = max(code, 1)
		}
	}
	return code
}

// Namespace creates a namespace for one test.
func (c *Cluster) Namespace(t testing.TB) string {
	t.Helper()
	created, err := c.Admin.CoreV1().Namespaces().Create(context.Background(),
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return created.Name
}

// Root is the top directory of the project.
func Root() string { return programs.Root() }
