package connection_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// The certificate does not match the host name. The error suggests tls_server_name, which must
// work.
func TestAccKubernetes_TLSServerNameWorksThroughProxy(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	before := e.Put(harness.KeyLine("a"))
	proxy := connecttest.NewTunnel(t, e.RecordingProxy.Address(), "")
	around := connecttest.NewTunnel(t, e.RecordingProxy.Address(), "")
	config := func(more string) string {
		return fmt.Sprintf(`
provider "billet" {
  kubernetes = {
    host = "https://api.example.test:6443"
    cluster_ca_certificate = %q
    token = %q
    proxy_url = %q
    %s
  }
}
`, e.RecordingProxy.CA, e.Account.Token, proxy.URL, more) + e.TestResource("")
	}
	s := harness.NewSession(t, config(""), "HTTPS_PROXY="+around.URL)
	harness.Wants(t, s.Plan(harness.Refused), "certificate is valid for", "api.example.test", "set tls_server_name")
	if len(e.RecordingProxy.Requests()) != 0 {
		t.Errorf("sent to a server that is not trusted: %v", e.RecordingProxy.Requests())
	}
	s.Configure(config(fmt.Sprintf("tls_server_name = %q", acctest.RecordingProxyHost)))
	s.Apply(0)
	e.Unchanged(before)
	for name := range strings.SplitSeq(proxy.Asked(), ", ") {
		if name != "CONNECT api.example.test:6443" {
			t.Errorf("the proxy was asked for %q", name)
		}
	}
	if names := around.Asked(); names != "" {
		t.Errorf("the proxy of the environment was asked for %s", names)
	}
}

// The context, user and CA are in three files, which are merged as by kubectl. A missing file is
// skipped in KUBECONFIG, but is an error in config_paths.
func TestAccKubernetes_MergesKubeconfigs(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	before := e.Put(harness.KeyLine("a"))
	first, second := t.TempDir(), t.TempDir()
	write := func(directory, name, content string) string {
		path := filepath.Join(directory, name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const head = "apiVersion: v1\nkind: Config\n"
	context := write(first, "a", head+"current-context: c\ncontexts: [{name: c, context: {cluster: k, user: u}}]\n"+
		"users: [{name: other, user: {token: first}}]\n")
	write(second, "ca.pem", e.RecordingProxy.CA)
	rest := write(second, "b", head+fmt.Sprintf(
		"current-context: none\nclusters: [{name: k, cluster: {server: %q, certificate-authority: ca.pem}}]\n"+
			"users: [{name: u, user: {token: %q}}, {name: other, user: {token: neither}}]\n",
		e.RecordingProxy.URL, e.Account.Token))
	missing := filepath.Join(first, "missing")
	s := harness.NewSession(t, e.TestResource(""), "KUBECONFIG="+strings.Join([]string{missing, context, rest}, ":"))
	s.Apply(0)
	s.SetEnv() // no KUBECONFIG
	harness.Wants(t, s.Plan(harness.Refused), "No cluster is configured")
	paths := func(all ...string) string {
		return fmt.Sprintf("provider \"billet\" {\n kubernetes = { config_paths = [\"%s\"] }\n}\n",
			strings.Join(all, `", "`))
	}
	s.Configure(paths(context, rest) + e.TestResource(""))
	s.Apply(0)
	s.Configure(paths(missing, context, rest) + e.TestResource(""))
	harness.Wants(t, s.Plan(harness.Refused), "config_paths", missing, "does not exist")
	e.Unchanged(before)
	if n := len(e.RecordingProxy.Requests()); n < 2 {
		t.Errorf("%d requests", n)
	}
}

// Tests each row of the documented precedence table, with lower-priority kubeconfig variables set
// to missing files. Tests in internal/connect cover the other details of each row.
func TestAccKubernetes_SettingPrecedenceMatchesDocs(t *testing.T) {
	t.Parallel()
	documentation := manual.Guide(t, "connections").Text
	var rows []string
	_, table, _ := strings.Cut(documentation, "| set | sources |")
	table, _, _ = strings.Cut(table, "\n\n")
	for _, row := range regexp.MustCompile("(?m)^\\| `([^|]+) \\|").FindAllStringSubmatch(table, -1) {
		rows = append(rows, strings.ReplaceAll(row[1], "`", ""))
	}
	e := harness.NewEndpoint(t)
	before := e.Put(harness.KeyLine("a"))
	good, bad := e.Context("x"), filepath.Join(t.TempDir(), "missing")
	current := strings.NewReplacer(`current-context: ""`, "current-context: x")
	content, err := os.ReadFile(good)
	if err == nil {
		err = os.WriteFile(good, []byte(current.Replace(string(content))), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	host := fmt.Sprintf("host = %q\ncluster_ca_certificate = %q\ntoken = %q", e.RecordingProxy.URL, e.RecordingProxy.CA, e.Account.Token)
	below := []struct{ row, arguments, variable string }{
		{"in_cluster", "", ""}, // below
		{"host", host, ""},
		{"config_path, config_paths", fmt.Sprintf("config_path = %q", good), ""},
		{"KUBE_CONFIG_PATH, KUBE_CONFIG_PATHS", "", "KUBE_CONFIG_PATH=" + good},
		{"KUBE_HOST", "", "KUBE_HOST=" + e.RecordingProxy.URL},
		{"KUBECONFIG", "", "KUBECONFIG=" + good},
	}
	wrong := []string{"", "", "", "KUBE_CONFIG_PATH=" + bad, "", "KUBECONFIG=" + bad}
	s := harness.NewSession(t, "")
	for i, test := range below {
		if i >= len(rows) || rows[i] != test.row {
			t.Fatalf("row %d of the documentation is not %q: %q", i, test.row, rows)
		}
		if i == 0 {
			continue // needs a pod; internal/connect/kube tests in_cluster
		}
		variables := append(slices.Clone(wrong[i+1:]), test.variable)
		if test.row == "KUBE_HOST" {
			variables = append(variables, "KUBE_TOKEN="+e.Account.Token, "KUBE_CLUSTER_CA_CERT_DATA="+e.RecordingProxy.CA)
		}
		s.SetEnv(slices.DeleteFunc(variables, func(v string) bool { return v == "" })...)
		e.RecordingProxy.Forget()
		s.Configure("provider \"billet\" {\n kubernetes = {\n" + test.arguments + "\n}\n}\n" + e.TestResource(""))
		s.Apply(0)
		if len(e.RecordingProxy.Requests()) == 0 {
			t.Errorf("%s: another cluster was read", test.row)
		}
	}
	e.Unchanged(before)
}
