package acctest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/kubeclient"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wait"
)

// This file starts etcd and kube-apiserver directly. controller-runtime's envtest does the same, but
// imports the clientset, which would double the time that the demo and the tests spend compiling.

// auditPolicy records the metadata of each request, but no bodies.
const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: Metadata
`

const startLimit = 2 * time.Minute

// errServerExited is worth a second attempt, because a different process can take a port between
// freePorts and the server's start.
var errServerExited = errors.New("a server of the control plane exited")

// start runs both servers on loopback, and waits until the API server is ready.
func (c *Cluster) start(assets string) error {
	path := func(name string) string { return filepath.Join(c.directory, name) }
	ports, err := freePorts(3)
	if err != nil {
		return err
	}
	etcd, peers := "http://127.0.0.1:"+ports[0], "http://127.0.0.1:"+ports[1]
	host := "https://127.0.0.1:" + ports[2] + "/"
	if c.Config, err = c.authority.configFor(host, "admin", "system:masters"); err != nil {
		return err
	}
	if c.Admin, err = kubeclient.New(c.Config); err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(path("etcd")), c.authority.writeServerFiles(c.directory),
		os.WriteFile(path("audit-policy.yaml"), []byte(auditPolicy), 0o600)); err != nil {
		return err
	}

	ctx, exited := context.WithCancelCause(context.Background())
	defer exited(nil)
	for _, command := range []*exec.Cmd{
		exec.Command(filepath.Join(assets, "etcd"), "--data-dir="+path("etcd"), "--listen-client-urls="+etcd,
			"--advertise-client-urls="+etcd, "--listen-peer-urls="+peers),
		exec.Command(filepath.Join(assets, "kube-apiserver"), "--etcd-servers="+etcd,
			"--bind-address=127.0.0.1", "--secure-port="+ports[2], "--service-cluster-ip-range=10.0.0.0/24",
			// The default address comes from the default route, which an offline machine lacks. An endpoint
			// cannot be on loopback, so the service kubernetes gets no endpoints.
			"--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
			"--tls-cert-file="+path(serverCertificate), "--tls-private-key-file="+path(serverKey),
			"--client-ca-file="+path(caCertificate), "--authorization-mode=RBAC", "--allow-privileged",
			"--service-account-issuer="+host, "--service-account-key-file="+path(serverKey),
			"--service-account-signing-key-file="+path(serverKey),
			// No controller creates the service account that this plugin requires of a pod.
			"--disable-admission-plugins=ServiceAccount",
			"--audit-policy-file="+path("audit-policy.yaml"), "--audit-log-path="+c.auditLog,
			"--audit-log-mode=blocking-strict"),
	} {
		if err := c.run(command, exited); err != nil {
			return err
		}
	}
	return c.awaitReady(ctx)
}

// run starts a server, and calls exited with the end of the server's log when the server exits.
func (c *Cluster) run(command *exec.Cmd, exited context.CancelCauseFunc) error {
	// Unlike the flag, the variable is harmless to an etcd that does not know this setting.
	command.Env = append(command.Environ(), "ETCD_UNSAFE_NO_FSYNC=true")
	stderr, err := command.StderrPipe()
	if err != nil {
		return err
	}
	name := command.Path
	stop, err := programs.StartTied(command)
	if err != nil {
		return err
	}
	c.stops = append(c.stops, stop)
	go func() {
		log, _ := io.ReadAll(stderr)
		exited(fmt.Errorf("%w: %s:\n%s", errServerExited, name, log[max(0, len(log)-2000):]))
	}()
	return nil
}

// awaitReady also waits for the namespace default, which the API server creates after the other system
// namespaces, and may create after it reports that it is ready.
func (c *Cluster) awaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	for {
		err := c.Admin.Core.Get().AbsPath("/readyz").Do(ctx).Error()
		if err == nil {
			_, err = c.Admin.Namespaces().Get(ctx, metav1.NamespaceDefault, metav1.GetOptions{})
		}
		if err == nil {
			return nil
		}
		if wait.Sleep(ctx, 100*time.Millisecond) != nil {
			return errors.Join(context.Cause(ctx), err)
		}
	}
}

func freePorts(count int) (ports []string, err error) {
	for range count {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listener.Close() // only at the end, so that the ports differ
		_, port, _ := net.SplitHostPort(listener.Addr().String())
		ports = append(ports, port)
	}
	return ports, nil
}
