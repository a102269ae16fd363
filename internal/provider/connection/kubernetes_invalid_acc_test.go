package connection_test

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// Each error must name the invalid attribute. The provider must not fall back to localhost, the
// simulated pod's service account or ~/.kube/config. TestValidate_NamesInvalidAttribute in package
// kubeconfig has the other conflicts and malformed values.
func TestAccKubernetes_InvalidConfigurationDialsNothing(t *testing.T) {
	t.Parallel()
	trap := newTrap(t)
	home := t.TempDir()
	if err := os.Mkdir(filepath.Join(home, ".kube"), 0o700); err != nil {
		t.Fatal(err)
	}
	kubeconfig := func(text string) string {
		path := filepath.Join(t.TempDir(), "kubeconfig")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const context = "kind: Config\napiVersion: v1\ncurrent-context: c\ncontexts: [{name: c, context: {cluster: k}}]\n"
	good := kubeconfig(context + "clusters: [{name: k, cluster: {server: 'https://" + trap.address + "'}}]\n")
	copyTo(t, good, filepath.Join(home, ".kube", "config"))
	host, port, _ := net.SplitHostPort(trap.address)
	base := []string{"HOME=" + home, "KUBERNETES_SERVICE_HOST=" + host, "KUBERNETES_SERVICE_PORT=" + port,
		"KUBERNETES_MASTER=https://" + trap.address}
	w := harness.NewEnvironment(t)
	for name, test := range map[string]struct {
		arguments, variable, on, says string
	}{
		"nothing":                  {"", "", "", "do not select a cluster"},
		"a token alone":            {`token = "t"`, "", "", "do not select a cluster"},
		"a token of the env alone": {"", "KUBE_TOKEN=t", "", "do not select a cluster"},
		"a context alone":          {`config_context = "c"`, "", "", "no kubeconfig file"},
		"a CA alone":               {`insecure = true`, "", "", "do not select a cluster"},
		"empty texts":              {`host = "", config_path = ""`, "KUBE_HOST=", "", "do not select a cluster"},
		"empty KUBECONFIG":         {"", "KUBECONFIG=::", "", "do not select a cluster"},
		"missing file": {
			`config_path = "/nonexistent/kc"`,
			"KUBECONFIG=" + good, "config_path", "/nonexistent/kc does not exist",
		},
		"missing at home": {`config_path = "~/kc"`, "", "config_path", home + "/kc does not exist"},
		"a directory":     {fmt.Sprintf("config_path = %q", home), "", "config_path", "is a directory"},
		"one of a list missing": {
			fmt.Sprintf("config_paths = [%q, %q]", "/nonexistent/kc", good),
			"", "config_paths", "/nonexistent/kc does not exist",
		},
		"all of KUBECONFIG":        {"", "KUBECONFIG=/nonexistent/a:/nonexistent/b", "config_paths", "KUBECONFIG"},
		"KUBE_CONFIG_PATH missing": {"", "KUBE_CONFIG_PATH=/nonexistent/kc", "config_path", "KUBE_CONFIG_PATH"},
		"no such context": {
			fmt.Sprintf("config_path = %q, config_context = \"d\"", good),
			"", "config_context", "The contexts are c",
		},
		"no server in the file": {
			fmt.Sprintf("config_path = %q", kubeconfig(context+"clusters: [{name: k, cluster: {}}]\n")),
			"", "config_path", "has no server",
		},
		"no cluster in the file": {
			fmt.Sprintf("config_path = %q", kubeconfig(context)),
			"", "config_path", `there is no cluster "k"`,
		},
		"an empty file": {
			fmt.Sprintf("config_path = %q", kubeconfig("")),
			"", "config_path", "has no current context",
		},
		"not a kubeconfig": {
			fmt.Sprintf("config_path = %q", kubeconfig("[")),
			"", "config_path", "is not a kubeconfig",
		},
		"exec v1alpha1": {
			`host = "https://h", exec = { api_version = "client.authentication.k8s.io/v1alpha1", command = "login" }`,
			"", "exec.api_version", "Use client.authentication.k8s.io/v1",
		},
		"in_cluster outside a pod": {
			`in_cluster = true`,
			"", "in_cluster", "/var/run/secrets/kubernetes.io/serviceaccount/token",
		},
		"an empty guard": {
			fmt.Sprintf("config_path = %q, allowed_cluster_uids = []", good),
			"", "allowed_cluster_uids", "guards nothing",
		},
		"a bad timeout": {
			`host = "https://h", request_timeout = "10"`,
			"", "request_timeout", "not a positive duration",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := harness.NewSession(t, "", append(slices.Clone(base), test.variable)...)
			// blockWithError checks the plan's only error and returns the block that it points at.
			blockWithError := func(config string) string {
				t.Helper()
				s.Configure(config)
				problems := s.Errors("plan")
				if len(problems) != 1 || !strings.Contains(problems[0].Detail, test.says) ||
					!strings.HasPrefix(trimObjectPrefix(problems[0].Detail), test.on) {
					t.Fatalf("%+v", problems)
				}
				return problems[0].Snippet.Context
			}
			const resourceBlock = `resource "billet_memberlist_secret" "test"`
			object := "kubernetes = { " + test.arguments + " }\n"
			at := blockWithError("provider \"billet\" {\n" + object + "}\n" + w.TestResource(""))
			// The provider's kubeconfig is not read until a resource needs the cluster.
			if name == "missing file" && at != resourceBlock {
				t.Errorf("in the provider: the error is at %q", at)
			}
			// In the resource's kubernetes object, the same error must point at the resource.
			if at := blockWithError(w.TestResource(object)); at != resourceBlock {
				t.Errorf("in the resource: the error is at %q", at)
			}
		})
	}
	trap.wantNoConnections(t)
}

// trap counts connections to fallback addresses: the pod's API server, and the usual localhost
// ports if they are free.
type trap struct {
	address string
	reached atomic.Int32
}

func newTrap(t *testing.T) *trap {
	t.Helper()
	trap := &trap{}
	for _, port := range []string{"0", "80", "443", "6443", "8080"} {
		listener, err := net.Listen("tcp", "127.0.0.1:"+port)
		if err != nil {
			if port == "0" {
				t.Fatal(err)
			}
			continue
		}
		if port == "0" {
			trap.address = listener.Addr().String()
		}
		connecttest.Accept(t, listener, func(connection net.Conn) {
			trap.reached.Add(1)
			_ = connection.Close()
		})
	}
	return trap
}

func (trap *trap) wantNoConnections(t *testing.T) {
	t.Helper()
	if n := trap.reached.Load(); n != 0 {
		t.Errorf("%d connections that no configuration asks for", n)
	}
}

func copyTo(t *testing.T, from, to string) {
	t.Helper()
	content, err := os.ReadFile(from)
	if err == nil {
		err = os.WriteFile(to, content, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// trimObjectPrefix removes the object's name from the start of a diagnostic detail.
func trimObjectPrefix(detail string) string {
	return strings.TrimPrefix(strings.TrimPrefix(detail, "Provider attribute "), "kubernetes.")
}
