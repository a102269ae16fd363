package kubeconfig

import (
	"net/url"
	"strings"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// Machine describes the environment in which the provider runs.
type Machine struct {
	Env          setting.Environment
	PodDirectory string // holds the pod's service account files
	// Redactor, if not nil, registers every credential found, including unused credentials.
	Redactor *redact.Redactor
}

// Resolve selects the endpoint and the credential. Resolve reads the configured files but makes no
// network connection.
//
// The first row whose setting is present gives the order of precedence. The order applies to each
// setting separately, and to the credential as a whole:
//
//	in_cluster           the pod; of the configuration only proxy_url; no environment
//	host                 configuration, environment without paths and contexts
//	config_path(s)       configuration, that kubeconfig, environment
//	KUBE_CONFIG_PATH(S)  configuration, environment, that kubeconfig
//	KUBE_HOST            configuration, environment; KUBECONFIG is not read
//	KUBECONFIG           configuration, environment, that kubeconfig
//
// A kubeconfig always has an address, so KUBE_HOST never applies after a kubeconfig. If the
// configuration sets config_context, config_context_cluster or config_context_auth_info, KUBE_HOST
// is ignored, and the kubeconfig precedes the environment even if KUBECONFIG names it.
//
// If no row applies, the error wraps ErrNotConfigured. Every error is a redacted *setting.Error, or
// a list in which errors.As finds the first.
func (k Settings) Resolve(m Machine) (*Endpoint, *Credential, error) {
	m.registerSettings(k)
	errs := setting.Errors(k.Validate())
	if len(errs) == 0 {
		for _, attribute := range k.Unknown {
			errs = append(errs, &setting.Error{Attribute: attribute,
				Problem: "its value is not known yet",
				Remedy:  "First apply the resource that provides the value"})
		}
	}
	if len(errs) > 0 {
		m.redact(errs...)
		return nil, nil, errs
	}
	endpoint, credential, invalid := m.resolve(k)
	if invalid != nil {
		m.redact(invalid)
		return nil, nil, invalid
	}
	return endpoint, credential, nil
}

// redact runs after all credentials are registered, because a path or an entry name may be a
// misplaced credential. An error's Cause holds no text from the settings.
func (m Machine) redact(errs ...*setting.Error) {
	for _, invalid := range errs {
		invalid.Problem, invalid.Remedy = m.Redactor.CleanMessage(invalid.Problem), m.Redactor.CleanMessage(invalid.Remedy)
	}
}

// resolve applies the layers. clientcmd's own merge would fall back to localhost or to the pod's
// service account, and would combine a token of one source with a certificate of another.
func (m Machine) resolve(k Settings) (*Endpoint, *Credential, *setting.Error) {
	layers, chosen, err := m.layers(k)
	if err != nil {
		return nil, nil, err
	}
	s, err := resolve(layers)
	if err != nil {
		return nil, nil, err
	}
	m.registerPrivateKeys(s.ca.text)
	credential, err := m.resolveCredential(layers, chosen)
	if err != nil {
		return nil, nil, err
	}
	e, err := s.endpoint(m.Env)
	if err != nil {
		return nil, nil, err
	}
	if e.Via != nil {
		m.Redactor.AddProxy(e.Via.String())
	}
	e.Target = e.Server.String()
	if chosen != nil {
		e.Target = chosen.context() + " (" + e.Server.String() + ")"
	}
	return e, credential, nil
}

// layers implements the precedence table in Resolve's comment.
func (m Machine) layers(k Settings) ([]layer, *selection, *setting.Error) {
	own, env := k.own(), envLayer(m.Env)
	if k.InCluster {
		pod, err := podLayer(m.Env, m.PodDirectory)
		return []layer{own, pod}, nil, err
	}
	if k.Host != "" {
		return []layer{own, env}, nil, nil
	}
	named := k.kubeconfigs(m.Env)
	if k.namesContext() {
		env.server = value{}
	}
	if named == nil {
		if env.server.text != "" {
			return []layer{own, env}, nil, nil
		}
		return nil, nil, k.notConfigured()
	}
	config, err := named.load(m.Env)
	if err != nil {
		return nil, nil, err
	}
	m.registerConfig(config)
	chosen, err := k.choose(m.Env, named, config)
	if err != nil {
		return nil, nil, err
	}
	if chosen.user != nil {
		m.registerKey(chosen.user)
	}
	file, err := chosen.layer()
	if named.inConfig || k.namesContext() {
		return []layer{own, file, env}, chosen, err
	}
	return []layer{own, env, file}, chosen, err
}

func (k Settings) notConfigured() *setting.Error {
	if k.namesContext() {
		return &setting.Error{
			Problem: "The kubernetes settings select a context, cluster or user, but no kubeconfig file",
			Remedy: "Set config_path or config_paths, or one of the environment variables " +
				"KUBE_CONFIG_PATH, " +
				"KUBE_CONFIG_PATHS or KUBECONFIG",
			Cause: ErrNotConfigured,
		}
	}
	return &setting.Error{
		Problem: "The kubernetes settings do not select a cluster",
		Remedy: "Set one of host, config_path, config_paths or in_cluster = true, or one of the " +
			"environment variables KUBE_HOST, KUBE_CONFIG_PATH, KUBE_CONFIG_PATHS or KUBECONFIG. " +
			"The provider never defaults to ~/.kube/config, localhost or a pod's service account",
		Cause: ErrNotConfigured,
	}
}

// Endpoint is the validated address, TLS and proxy configuration of an API server.
type Endpoint struct {
	Target        string
	Server        *url.URL
	ServerName    string
	Insecure      bool
	CA            []byte   // nil selects the system roots
	Proxy         *url.URL // the configured proxy, or nil
	Via           *url.URL // the effective proxy: Proxy, or else from variables such as HTTPS_PROXY
	NoCompression bool
}

func (s resolved) endpoint(env setting.Environment) (*Endpoint, *setting.Error) {
	server, violation := setting.ParseServer(s.server.text)
	if violation.Found() {
		return nil, s.server.at.err(violation)
	}
	e := &Endpoint{
		Server: server, ServerName: s.serverName.text, Insecure: s.insecure,
		Via: proxyFor(env, server), NoCompression: s.noCompression,
	}
	if s.proxy.text != "" {
		if e.Proxy, violation = setting.ParseProxy(s.proxy.text); violation.Found() {
			return nil, s.proxy.at.err(violation)
		}
		e.Via = e.Proxy
	}
	if s.ca.text != "" && server.Scheme == "https" {
		if violation := setting.CheckBundle(s.ca.text); violation.Found() {
			return nil, s.ca.pemError(violation)
		}
		e.CA = []byte(s.ca.text)
	}
	e.Server.Path = strings.TrimSuffix(e.Server.Path, "/")
	return e, nil
}

// registerSettings registers the credentials of the configuration and the environment for
// redaction.
func (m Machine) registerSettings(k Settings) {
	m.Redactor.Add(k.Password.Reveal(), m.Env.Get("KUBE_PASSWORD"))
	m.Redactor.AddToken(k.Token.Reveal())
	m.Redactor.AddToken(m.Env.Get("KUBE_TOKEN"))
	m.Redactor.AddPEM(k.ClientKey.Reveal())
	m.Redactor.AddPEM(m.Env.Get("KUBE_CLIENT_KEY_DATA"))
	m.registerPrivateKeys(k.ClientCertificate, k.ClusterCACertificate,
		m.Env.Get("KUBE_CLIENT_CERT_DATA"), m.Env.Get("KUBE_CLUSTER_CA_CERT_DATA"))
	m.Redactor.AddProxy(k.ProxyURL)
	m.Redactor.AddProxy(m.Env.Get("KUBE_PROXY_URL"))
	if k.Exec != nil {
		RegisterExec(m.Redactor, k.Exec.config())
	}
}

// RegisterExec registers the credentials in a plugin's command line and variables for redaction.
func RegisterExec(redactor *redact.Redactor, plugin *clientcmdapi.ExecConfig) {
	redactor.AddScript(plugin.Command) // users often put a whole command line here
	redactor.AddArguments(plugin.Args)
	for _, variable := range plugin.Env {
		redactor.AddVariables([]string{variable.Name + "=" + variable.Value})
	}
}

// registerKey registers the chosen user's key. The other users' keys are not parsed: indexing a
// hundred of them takes seconds and hundreds of megabytes.
func (m Machine) registerKey(user *clientcmdapi.AuthInfo) {
	m.Redactor.AddPEM(string(user.ClientKeyData))
	if data, err := setting.ReadLimited(user.ClientKey, setting.MaxFileSize); err == nil {
		m.Redactor.AddPEM(string(data))
	}
	m.registerPrivateKeys(string(user.ClientCertificateData))
}

// registerPrivateKeys registers any private keys in certificate bundles for redaction.
func (m Machine) registerPrivateKeys(texts ...string) {
	for _, text := range texts {
		for _, key := range setting.PrivateKeys(text) {
			m.Redactor.AddPEM(key)
		}
	}
}

// registerConfig registers the tokens and passwords of all users in a kubeconfig, because an
// unselected user's credential can also end up in a message.
func (m Machine) registerConfig(config *clientcmdapi.Config) {
	for _, user := range config.AuthInfos {
		m.Redactor.Add(user.Password)
		m.Redactor.AddToken(user.Token)
		if user.Exec != nil {
			RegisterExec(m.Redactor, user.Exec)
		}
		if provider := user.AuthProvider; provider != nil {
			m.Redactor.AddToken(provider.Config["id-token"])
		}
	}
	for _, cluster := range config.Clusters {
		m.Redactor.AddProxy(cluster.ProxyURL)
	}
}
