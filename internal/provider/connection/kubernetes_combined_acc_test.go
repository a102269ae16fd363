package connection_test

import (
	"fmt"
	"testing"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// No user here may read the Secret, so the API server's denial names the identity that it saw.
func TestAccKubernetes_AcceptsSameCredentialsAsClientGo(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	ada := w.Cluster.Account(t, w.Namespace, "ada")
	holder, err := clientcmd.LoadFromFile(w.Cluster.Limited(t, "holder", w.Namespace))
	if err != nil {
		t.Fatal(err)
	}
	cert, key := holder.AuthInfos["test"].ClientCertificateData, holder.AuthInfos["test"].ClientKeyData
	const password, pair = "Wp9rLc2yHd-Zq81xT", "client-certificate: crt, client-key: key, "
	list := connecttest.PEM("X509 CRL", []byte("revoked"))
	server := fmt.Sprintf("host = %q\ncluster_ca_certificate = %q\n",
		w.Cluster.Config.Host, string(w.Cluster.Config.CAData))
	certificate := fmt.Sprintf("client_certificate = %q\nclient_key = %q\n", cert, key)
	token, tokenArgument := "token: "+ada.Token+", ", fmt.Sprintf("token = %q\n", ada.Token)
	for name, test := range map[string]struct{ arguments, user, afterCA, want string }{
		"every field of an AKS kube_config": {want: "holder",
			arguments: server + certificate + fmt.Sprintf("username = \"clusterUser\"\npassword = %q", password)},
		"certificate and token arguments": {arguments: server + certificate + tokenArgument, want: "holder"},
		"token and exec arguments": {want: ada.User, arguments: server + tokenArgument +
			fmt.Sprintf("exec = { api_version = %q, command = \"false\" }", harness.ExecVersion)},
		"username beside a certificate":    {user: pair + "username: admin", want: "holder"},
		"password beside a certificate":    {user: pair + "password: " + password, want: "holder"},
		"token beside a leftover key":      {user: token + "client-key: key", want: ada.User},
		"token beside a deleted key":       {user: token + "client-key: deleted", want: ada.User},
		"token beside a deleted tokenFile": {user: token + "tokenFile: deleted", want: ada.User},
		"CA with a revocation list":        {user: token, afterCA: list, want: ada.User},
		"CA with a key":                    {user: token, afterCA: string(key), want: ada.User},
		"CA with a block cut short":        {user: token, afterCA: list[:30], want: ada.User},
	} {
		t.Run(name, func(t *testing.T) {
			if test.arguments == "" {
				dir := t.TempDir()
				test.arguments = fmt.Sprintf("config_path = %q", kubeconfigFor(t, w, dir, test.user))
				connecttest.WriteFile(t, dir, "ca.crt", string(w.Cluster.Config.CAData)+test.afterCA)
				connecttest.WriteFile(t, dir, "crt", string(cert))
				connecttest.WriteFile(t, dir, "key", string(key))
			}
			printed := harness.NewSession(t, providerWith(test.arguments)+w.TestResource("")).Plan(harness.Refused)
			harness.Wants(t, printed, `User "`+test.want)
			leaktest.WantNone(t, printed, password, ada.Token, "PRIVATE KEY")
		})
	}
}
