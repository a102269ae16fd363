package connection_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	input "github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

// cannedServer responds without a network.
type cannedServer http.HandlerFunc

func (c cannedServer) RoundTrip(r *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	c(recorder, r)
	return recorder.Result(), nil
}

func TestGoldenKubernetes_DiagnosticsMatch(t *testing.T) {
	const host, fragment = "https://prod.test", "(part of a resource's diagnostic)"
	type settings = kubeconfig.Settings
	dir, token := t.TempDir(), input.NewSecret("my-configured-credential-7Qx")
	path := connecttest.WriteFile(t, dir, "config", connecttest.Kubeconfig("prod", host, "", "t"))
	var diags diag.Diagnostics
	get := func(k settings, server http.HandlerFunc) error {
		c, err := kube.Open(k,
			input.Process{Env: connecttest.Variables{}.Lookup, Transport: cannedServer(server)})
		if err == nil {
			_, err = c.Secrets("kube-system").Get(t.Context(), "antrea-memberlist-keys", metav1.GetOptions{})
		}
		return err
	}
	withCA := func(data string) settings {
		text := strings.Replace(connecttest.Kubeconfig("prod", host, "", "t"), `""`, data, 1)
		return settings{ConfigPath: connecttest.WriteFile(t, dir, "ca-"+data, text)}
	}
	saved := func(text string) settings {
		return settings{ConfigPath: connecttest.WriteFile(t, dir, "saved-"+strconv.Itoa(len(text)), text)}
	}
	plugin := func(command string, args ...string) settings {
		return settings{Host: host,
			Exec: &kubeconfig.Exec{APIVersion: harness.ExecVersion, Command: command, Args: args}}
	}
	for _, k := range []settings{
		{}, {ConfigContext: "prod"}, {ConfigPath: path + "-new"}, {ConfigPath: path, ConfigContext: "dev"},
		{ConfigPath: connecttest.WriteFile(t, dir, "broken", "a: [")}, {Host: host, ConfigPath: path},
		{InCluster: true}, {Host: host, Token: input.NewSecret("x7Qk\nz9Lm")},
		{Host: host, ClusterCACertificate: connecttest.PEM("PRIVATE KEY", []byte("my-pasted-key-7Qx"))},
		{Host: host, ClusterCACertificate: connecttest.PEM("X509 CRL", []byte("list"))},
		{Host: host, ClusterCACertificate: connecttest.PEM("CERTIFICATE", []byte("junk"))},
		{Host: host, Token: token, Username: "ci"}, {Unknown: []string{"host"}},
		{Host: host, AllowedClusterUIDs: []string{}}, {Host: host, AllowedClusterUIDs: []string{"UID\n"}},
		{Host: host, Exec: &kubeconfig.Exec{APIVersion: harness.ExecVersion + "alpha1"}},
		plugin("missing-plugin"), withCA("DATA+OMITTED"), withCA("truncated"),
		saved("<<EOT\nkind: Config\nEOT\n"), saved("YXBpVmVyc2lvbjogdjEK"), saved("kind: Secret"),
		saved("users: [{name: a}, {name: a}]"), saved("Warning: No outputs found\n\nThe state file"),
	} {
		for _, d := range connection.Diagnostics(types.ObjectNull(nil), get(k, nil)) {
			diags.AddError(d.Summary(), strings.ReplaceAll(d.Detail(), dir, "/home/ci/.kube"))
		}
	}
	diags.Append(connection.Diagnostics(types.ObjectNull(nil),
		&kube.RefusedError{Found: "OTHER-UID", Allowed: []string{"UID"}, Target: host})...)
	status := func(code int, message string) http.HandlerFunc {
		return harness.Body(code, "application/json", fmt.Sprintf(
			`{"kind":"Status","apiVersion":"v1","status":"Failure","code":%d,"message":%q}`, code, message))
	}
	deny := func(k settings, user, action string) {
		var request *kube.RequestError
		if err := get(k, status(403, `secrets "antrea-memberlist-keys" is forbidden: User "`+user+
			`" cannot `+action)); !errors.As(err, &request) {
			t.Fatal(err)
		}
		diags.Append(connection.Denied(request, failure.NothingWritten,
			request.RoleManifest("create", "update")+connection.PlanNeedsOnlyGet))
	}
	deny(settings{Host: host, Token: token}, "ci", `get resource "secrets"`)
	deny(settings{Host: host, Token: token}, "ci", `impersonate resource "users"`)
	deny(settings{Host: host}, "system:anonymous", `get resource "secrets"`)
	diags.Append(connection.CannotReadYet("kubernetes", []string{"host"}),
		connection.OpenedAtApply("kubernetes", []string{"host"}))
	for _, server := range []http.HandlerFunc{status(401, "Unauthorized"),
		harness.Body(200, "text/html", "<p>"), harness.Body(302, "text/html", "<p>"),
		harness.Body(404, "text/html", "<p>")} {
		diags.AddError(fragment, get(settings{Host: host, Token: token}, server).Error())
	}
	diags.AddError(fragment, get(settings{Host: host, Token: input.NewSecret("Bearer x7Qk")},
		status(401, "Unauthorized")).Error())
	diags.AddError(fragment, get(settings{Host: host, Token: input.NewSecret("REDACTED")},
		status(401, "Unauthorized")).Error())
	for c := failure.Unreachable; c <= failure.Cancelled; c++ {
		diags.AddError(fragment, strings.TrimSpace(report.Cause(&failure.Error{Cause: c}, "the API server")))
	}
	golden.Check(t, "kubernetes", diags)

	t.Run("running plugin", func(t *testing.T) {
		programs.SkipUnlessAcceptance(t)
		diags = nil
		for _, script := range []string{
			"echo Please log in. >&2; exit 1", `echo Update available; echo '{"kind":"ExecCredential"}'`,
		} {
			diags.Append(connection.Diagnostics(types.ObjectNull(nil), get(plugin("sh", "-c", script), nil))...)
		}
		golden.Check(t, "kubernetes_plugin", diags)
	})
}
