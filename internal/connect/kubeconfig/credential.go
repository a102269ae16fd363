package kubeconfig

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"strings"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/transport"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// Anonymous describes the Credential of requests that carry none.
const Anonymous = "no credential (anonymous)"

const execGroup = "client.authentication.k8s.io/"

const oidcRemedy = "Run kubectl get --raw /api with this context to refresh the id-token, " +
	"or replace auth-provider with an exec plugin such as kubelogin"

// Credential is what client-go would authenticate with.
type Credential struct {
	Describe      string
	Remedy        string // for a 401; may be empty
	Token         setting.Secret
	TokenFile     string
	Username      string
	Password      setting.Secret
	Pair          *tls.Certificate
	Exec          *clientcmdapi.ExecConfig
	Impersonation transport.ImpersonationConfig
}

// user is one layer's credential as a kubeconfig user entry, with its files already read.
type user struct {
	clientcmdapi.AuthInfo
	describe  string
	at        place
	cert, key value
}

// hasCredential ignores a password without a username and a key without a certificate, as
// client-go does.
func (u user) hasCredential() bool {
	return cmp.Or(u.Token, u.Username, u.cert.text) != "" ||
		u.Exec != nil || u.AuthProvider != nil
}

// credential lets client-go validate the user and choose among its credentials. client-go's
// transport is not used: it can log credentials, and can neither cancel a plugin nor redact the
// plugin's standard error.
func (u user) credential() (*Credential, *setting.Error) {
	if err := u.check(); err != nil {
		return nil, err
	}
	config, err := u.transportConfig()
	if err != nil {
		return nil, u.at.err(setting.Invalid(err.Error(), ""))
	}
	c := &Credential{
		Describe: u.describe,
		Token:    setting.NewSecret(config.BearerToken), TokenFile: config.BearerTokenFile,
		Username: config.Username, Password: setting.NewSecret(config.Password),
	}
	if u.AuthProvider != nil && !config.HasTokenAuth() && !config.HasBasicAuth() {
		// client-go's oidc plugin rewrites the kubeconfig when it refreshes, and plan never writes.
		c.Token, c.Remedy = setting.NewSecret(u.AuthProvider.Config["id-token"]), oidcRemedy
		if !c.Token.IsSet() {
			return nil, u.at.err(setting.Invalid("auth-provider oidc has no id-token", oidcRemedy))
		}
	}
	if violation := CheckToken(c.Token.Reveal()); c.Token.IsSet() && violation.Found() {
		return nil, u.at.err(setting.Invalid("the token "+violation.Problem, violation.Remedy))
	}
	if strings.HasPrefix(c.Token.Reveal(), "Bearer ") {
		c.Remedy = "Remove the Bearer prefix from the token"
	}
	if c.Token.Reveal() == redactedSecret || c.Password.Reveal() == redactedSecret {
		c.Remedy = "The credential is kubectl's placeholder. " + rawRemedy
	}
	switch {
	case config.HasCertAuth():
		var ofCert, ofKey setting.Violation
		if c.Pair, ofCert, ofKey = setting.ClientPair(u.cert.text, u.key.text); ofCert.Found() {
			return nil, u.cert.pemError(ofCert)
		} else if ofKey.Found() {
			return nil, u.key.pemError(ofKey)
		}
	case config.HasCertCallback(): // installed only if client-go would run the plugin
		if violation := setting.CheckPath(u.Exec.Command); violation.Found() {
			return nil, u.at.field("exec.command").err(violation)
		}
		c.Exec = u.Exec
		if c.Exec.InteractiveMode == clientcmdapi.AlwaysExecInteractiveMode {
			return nil, u.at.err(setting.Invalid("exec has interactiveMode Always, but plugins get no "+
				"terminal", "Use a login method that does not prompt"))
		}
	}
	return c, nil
}

// check names the remedy for plugins that client-go no longer supports.
func (u user) check() *setting.Error {
	switch {
	case u.AuthProvider != nil && u.AuthProvider.Name != "oidc":
		return u.at.err(setting.Invalid("Kubernetes has removed every auth-provider except oidc",
			"Regenerate the kubeconfig with a tool that writes an exec entry"))
	case u.Exec == nil:
		return nil
	}
	if violation := CheckExecVersion(u.Exec.APIVersion); violation.Found() {
		return u.at.field("exec.apiVersion").err(violation)
	}
	return nil
}

func (u user) transportConfig() (*transport.Config, error) {
	const name = "this user" // as client-go's errors call the entry
	info := u.DeepCopy()
	info.ClientCertificate, info.ClientCertificateData = "", []byte(u.cert.text)
	info.ClientKey, info.ClientKeyData = "", []byte(u.key.text)
	if info.Exec != nil {
		info.Exec.InteractiveMode = clientcmdapi.NeverExecInteractiveMode
	}
	config, err := clientcmd.NewNonInteractiveClientConfig(
		clientcmdapi.Config{AuthInfos: map[string]*clientcmdapi.AuthInfo{name: info}}, "",
		&clientcmd.ConfigOverrides{
			Context: clientcmdapi.Context{AuthInfo: name},
			// Never dialled. clientcmd would drop the credential of an http server.
			ClusterInfo: clientcmdapi.Cluster{Server: "https://unused.invalid"},
		}, nil).ClientConfig()
	if err != nil {
		return nil, err
	}
	config.AuthProvider = nil
	return config.TransportConfig()
}

// CheckExecVersion checks that version is a supported ExecCredential API version.
func CheckExecVersion(version string) setting.Violation {
	supported := "Use " + execGroup + "v1 or " + execGroup + "v1beta1"
	switch version {
	case execGroup + "v1", execGroup + "v1beta1":
		return setting.Violation{}
	case "":
		return setting.Invalid("is not set", supported)
	case execGroup + "v1alpha1":
		return setting.Invalid("is "+execGroup+"v1alpha1, which Kubernetes has removed", supported+
			", and upgrade the plugin if necessary")
	}
	return setting.Invalid(
		fmt.Sprintf("is %q, which is not a version of ExecCredential", version), supported)
}
