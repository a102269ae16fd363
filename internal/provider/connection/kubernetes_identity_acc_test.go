package connection_test

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc" // as kubectl does
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/kubeclient"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// kubeconfigFor writes a kubeconfig whose current user has the given fields, and ca.crt beside it.
func kubeconfigFor(t *testing.T, w *harness.Environment, dir, user string) string {
	t.Helper()
	connecttest.WriteFile(t, dir, "ca.crt", string(w.Cluster.Config.CAData))
	return connecttest.WriteFile(t, dir, "config", fmt.Sprintf(`current-context: c
contexts: [{name: c, context: {cluster: k, user: u}}]
clusters: [{name: k, cluster: {server: %q, certificate-authority: ca.crt}}]
users: [{name: u, user: {%s}}]
`, w.Cluster.Config.Host, user))
}

func providerWith(arguments string) string {
	return "provider \"billet\" {\n kubernetes = {\n" + arguments + "\n}\n}\n"
}

func execUser(script string) string {
	return fmt.Sprintf("exec: {apiVersion: %s, interactiveMode: Never, command: sh, args: [-c, %q]}",
		harness.ExecVersion, script)
}

func oidcUser(token string) string {
	return fmt.Sprintf("auth-provider: {name: oidc, config: {client-id: c, "+
		"idp-issuer-url: 'https://issuer.invalid', id-token: %q}}", token)
}

// No user here may read the Secret, so the API server's denial names the identity that it saw.
func TestAccKubernetes_IdentityMatchesClientGo(t *testing.T) {
	t.Parallel()
	w, dir := harness.NewEnvironment(t), t.TempDir()
	ada, bob := w.Cluster.Account(t, w.Namespace, "ada"), w.Cluster.Account(t, w.Namespace, "bob")
	holder, err := clientcmd.LoadFromFile(w.Cluster.Limited(t, "holder", w.Namespace))
	if err != nil {
		t.Fatal(err)
	}
	connecttest.WriteFile(t, dir, "crt", string(holder.AuthInfos["test"].ClientCertificateData))
	connecttest.WriteFile(t, dir, "key", string(holder.AuthInfos["test"].ClientKeyData))
	connecttest.WriteFile(t, dir, "token", ada.Token+"\n")
	reply := connecttest.WriteFile(t, dir, "reply", fmt.Sprintf(
		`{"kind":"ExecCredential","apiVersion":%q,"status":{"token":%q}}`,
		harness.ExecVersion, bob.Token))
	yamlReply := connecttest.WriteFile(t, dir, "yaml", fmt.Sprintf(
		"kind: ExecCredential\napiVersion: %s\nstatus:\n  token: %s\n", harness.ExecVersion, bob.Token))
	second := connecttest.WriteFile(t, t.TempDir(), "second", fmt.Sprintf(`current-context: d
contexts: [{name: d, context: {cluster: k, user: v}}]
users: [{name: u, user: {as: shadowed}}, {name: v, user: {token: %s}}]
`, bob.Token))
	const certificate = "client-certificate: crt, client-key: key, "
	token, plugin, admin := "token: "+ada.Token+", ", execUser("cat "+reply), w.Cluster.Config
	adminReply := connecttest.WriteFile(t, dir, "admin", fmt.Sprintf(`{"kind":"ExecCredential",`+
		`"apiVersion":%q,"status":{"clientCertificateData":%q,"clientKeyData":%q}}`,
		harness.ExecVersion, admin.CertData, admin.KeyData))
	tokenFlag := clientcmd.ConfigOverrides{AuthInfo: clientcmdapi.AuthInfo{Token: ada.Token}}
	impersonates := ada.User + `" cannot impersonate`
	for name, test := range map[string]struct {
		user, arguments, want string
		env                   []string
		flags                 clientcmd.ConfigOverrides
	}{
		"exec":                  {user: plugin, want: bob.User},
		"exec that prints YAML": {user: execUser("cat " + yamlReply), want: bob.User},
		"certificate and exec":  {user: certificate + execUser("cat "+adminReply), want: "holder"},
		"certificate and token": {user: certificate + token, want: "holder"},
		"token and exec":        {user: token + plugin, want: ada.User},
		"tokenFile and exec":    {user: "tokenFile: token, " + plugin, want: ada.User},
		"tokenFile and token":   {user: "tokenFile: token, token: " + bob.Token, want: ada.User},
		"token and unused interactive exec": {
			user: token + strings.Replace(plugin, "Never", "Always", 1), want: ada.User},
		"oidc":           {user: oidcUser(bob.Token), want: bob.User},
		"token and oidc": {user: token + oidcUser(bob.Token), want: ada.User},
		"as with the provider's token": {user: "as: nobody", flags: tokenFlag, want: impersonates,
			arguments: fmt.Sprintf("token = %q", ada.Token)},
		"as with KUBE_TOKEN": {user: "as: nobody", flags: tokenFlag, want: impersonates,
			env: []string{"KUBE_TOKEN=" + ada.Token}},
		"as with the provider's certificate": {user: token + "as: nobody", want: "nobody",
			arguments: fmt.Sprintf("client_certificate = %q\nclient_key = %q",
				admin.CertData, admin.KeyData),
			flags: clientcmd.ConfigOverrides{AuthInfo: clientcmdapi.AuthInfo{
				ClientCertificateData: admin.CertData, ClientKeyData: admin.KeyData}}},
		"context of the second file": {user: token, arguments: `config_context = "d"`,
			flags: clientcmd.ConfigOverrides{CurrentContext: "d"}, want: bob.User},
		"user of the second file": {user: "as: nobody", arguments: `config_context_auth_info = "v"`,
			flags: clientcmd.ConfigOverrides{Context: clientcmdapi.Context{AuthInfo: "v"}},
			want:  bob.User},
	} {
		t.Run(name, func(t *testing.T) {
			first := kubeconfigFor(t, w, dir, test.user)
			config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(
				&clientcmd.ClientConfigLoadingRules{Precedence: []string{first, second}},
				&test.flags).ClientConfig()
			if err != nil {
				t.Fatal(err)
			}
			client, err := kubeclient.New(config)
			if err != nil {
				t.Fatal(err)
			}
			_, denial := client.Secrets(w.Namespace).Get(t.Context(), keys.DefaultName, metav1.GetOptions{})
			if !apierrors.IsForbidden(denial) || !strings.Contains(denial.Error(), `User "`+test.want) {
				t.Fatalf("client-go: %v", denial)
			}
			s := harness.NewSession(t, providerWith(fmt.Sprintf("config_paths = [%q, %q]\n%s",
				first, second, test.arguments))+w.TestResource(""), test.env...)
			harness.Wants(t, s.Plan(harness.Refused), denial.Error())
		})
	}
}

func TestAccKubernetes_NamesUnusableCredential(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	expired := "eyJhbGciOiJSUzI1NiJ9." +
		base64.RawURLEncoding.EncodeToString([]byte(`{"exp":1000000000}`)) + ".c2lnbmF0dXJl"
	const failed = "Error: Kubernetes credential plugin failed"
	for name, test := range map[string]struct {
		user, timeout string
		want          []string
	}{
		"expired id-token": {oidcUser(expired), "1m", []string{"expired at 2001", "Run kubectl"}},
		"no id-token":      {oidcUser(""), "1m", []string{"no id-token", "Run kubectl"}},
		"hanging plugin":   {execUser("sleep 600"), "1s", []string{failed, `"sh": no reply`}},
		"endless output":   {execUser("yes; sleep 600"), "20s", []string{failed, "larger than 1 MiB"}},
	} {
		t.Run(name, func(t *testing.T) {
			path := kubeconfigFor(t, w, t.TempDir(), test.user)
			printed := harness.NewSession(t, providerWith(fmt.Sprintf("config_path = %q", path))+
				w.TestResource(fmt.Sprintf("timeouts = { read = %q }", test.timeout))).
				Plan(harness.Refused)
			harness.Wants(t, printed, test.want...)
			harness.WantsNot(t, printed, expired)
		})
	}
}

func TestAccKubernetes_NamesOversizedFile(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	for _, name := range []string{"config", "ca.crt", "crt", "key", "token"} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			connecttest.WriteFile(t, dir, "crt", string(w.Cluster.Config.CertData))
			connecttest.WriteFile(t, dir, "key", string(w.Cluster.Config.KeyData))
			connecttest.WriteFile(t, dir, "token", "unused")
			path := kubeconfigFor(t, w, dir, "client-certificate: crt, client-key: key, tokenFile: token")
			if err := os.Truncate(filepath.Join(dir, name), 100<<20); err != nil {
				t.Fatal(err)
			}
			s := harness.NewSession(t,
				providerWith(fmt.Sprintf("config_path = %q", path))+w.TestResource(""))
			harness.Wants(t, s.Plan(harness.Refused), "Invalid connection setting",
				filepath.Join(dir, name), "is larger than 10 MiB")
		})
	}
}
