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

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/kubeclient"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// Cluster is a real kube-apiserver with its etcd, on loopback, with RBAC on.
type Cluster struct {
	// Config authenticates as an administrator.
	Config *rest.Config
	// Admin is a client for inspecting the cluster independently of the provider.
	Admin *kubeclient.Client

	authority           clusterAuthority
	directory, auditLog string
	stops               []func()
}

// StartCluster starts a control plane, which the caller must stop. Starting takes a few seconds, or
// minutes if the binaries must be built first.
func StartCluster() (*Cluster, error) {
	assets, err := programs.Provide(context.Background(), "controlplane", os.Stderr)
	if err != nil {
		return nil, err
	}
	authority, err := newClusterAuthority()
	if err != nil {
		return nil, err
	}
	directory, err := os.MkdirTemp("", "billet-controlplane-")
	if err != nil {
		return nil, err
	}
	c := &Cluster{authority: authority, directory: directory, auditLog: filepath.Join(directory, "audit.log")}
	err = c.start(assets)
	if errors.Is(err, errServerExited) {
		c.stopServers()
		err = c.start(assets)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("starting the control plane: %w", err), c.Stop())
	}
	return c, nil
}

// Stop stops the control plane and removes its files.
func (c *Cluster) Stop() error {
	c.stopServers()
	return os.RemoveAll(c.directory)
}

func (c *Cluster) stopServers() {
	for _, stop := range c.stops {
		stop()
	}
	c.stops = nil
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

// OwnCluster starts a cluster that no other test uses, and stops that cluster when the test ends.
func OwnCluster(t testing.TB) *Cluster {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	cluster, err := StartCluster()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Stop(); err != nil {
			t.Error(err)
		}
	})
	return cluster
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
	created, err := c.Admin.Namespaces().Create(context.Background(),
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return created.Name
}

// Root is the top directory of the project.
func Root() string { return programs.Root() }
