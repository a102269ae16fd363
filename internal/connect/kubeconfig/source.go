package kubeconfig

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/http/httpproxy"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

func envValue(env setting.Environment, attribute, variable string) value {
	return value{env.Get(variable), place{attribute: attribute, variable: variable}}
}

// own is the layer of the configuration itself. Validate has found it whole.
func (k Settings) own() layer {
	at := func(attribute, text string) value { return value{text, place{attribute: attribute}} }
	insecure := ""
	if k.Insecure != nil {
		insecure = map[bool]string{true: "true", false: "false"}[*k.Insecure]
	}
	return layer{
		server:     at(attrHost, k.Host),
		serverName: at(attrServerName, k.TLSServerName),
		proxy:      at(attrProxy, k.ProxyURL),
		insecure:   at(attrInsecure, insecure),
		ca:         at(attrCA, k.ClusterCACertificate),
		user: func() (user, *setting.Error) {
			if k.Exec != nil {
				return user{
					AuthInfo: clientcmdapi.AuthInfo{Exec: k.Exec.config()}, at: place{attribute: attrExec},
					describe: "the credential from plugin " + k.Exec.Command,
				}, nil
			}
			return staticUser(at(attrToken, k.Token.Reveal()),
				at(attrUsername, k.Username), at(attrPassword, k.Password.Reveal()),
				at(attrCert, k.ClientCertificate), at(attrKey, k.ClientKey.Reveal()))
		},
	}
}

func (e Exec) config() *clientcmdapi.ExecConfig {
	config := &clientcmdapi.ExecConfig{APIVersion: e.APIVersion, Command: e.Command, Args: e.Args}
	for _, name := range slices.Sorted(maps.Keys(e.Env)) {
		config.Env = append(config.Env, clientcmdapi.ExecEnvVar{Name: name, Value: e.Env[name].Reveal()})
	}
	return config
}

// layer is what the environment says, apart from paths and contexts.
func envLayer(e setting.Environment) layer {
	return layer{
		server:     envValue(e, attrHost, "KUBE_HOST"),
		serverName: envValue(e, attrServerName, "KUBE_TLS_SERVER_NAME"),
		proxy:      envValue(e, attrProxy, "KUBE_PROXY_URL"),
		insecure:   envValue(e, attrInsecure, "KUBE_INSECURE"),
		ca:         envValue(e, attrCA, "KUBE_CLUSTER_CA_CERT_DATA"),
		user: func() (user, *setting.Error) {
			return staticUser(envValue(e, attrToken, "KUBE_TOKEN"),
				envValue(e, attrUsername, "KUBE_USER"), envValue(e, attrPassword, "KUBE_PASSWORD"),
				envValue(e, attrCert, "KUBE_CLIENT_CERT_DATA"), envValue(e, attrKey, "KUBE_CLIENT_KEY_DATA"))
		},
	}
}

// staticUser accepts at most one complete credential from arguments or environment variables.
func staticUser(token, name, password, cert, key value) (user, *setting.Error) {
	u := user{cert: cert, key: key}
	u.Token, u.Username, u.Password = token.text, name.text, password.text
	switch {
	case token.text != "":
		u.describe, u.at = token.at.describe("token"), token.at
	case name.text != "":
		u.describe, u.at = name.at.describe("user"), name.at
	case cert.text != "":
		u.describe, u.at = cert.at.describe("client certificate"), cert.at
	}
	return u, cmp.Or(onlyOne(token, name, cert), whole(name, password), whole(cert, key))
}

func onlyOne(kinds ...value) *setting.Error {
	set := slices.DeleteFunc(kinds, func(kind value) bool { return kind.text == "" })
	if len(set) < 2 {
		return nil
	}
	return set[1].at.err(setting.Wrong("conflicts with "+set[0].at.name(),
		"Unset one of the two"))
}

func whole(first, second value) *setting.Error {
	switch {
	case first.text != "" && second.text == "":
		return first.at.err(setting.Wrong("is set without "+second.at.name(), "Set both"))
	case first.text == "" && second.text != "":
		return second.at.err(setting.Wrong("is set without "+first.at.name(), "Set both"))
	}
	return nil
}

// proxyFor is the proxy that HTTPS_PROXY, HTTP_PROXY and NO_PROXY, in either case, give for the
// server: nil for none. As usual they are not used for localhost.
func proxyFor(e setting.Environment, server *url.URL) *url.URL {
	either := func(name string) string {
		if text := e.Get(name); text != "" {
			return text
		}
		return e.Get(strings.ToLower(name))
	}
	proxy, err := (&httpproxy.Config{
		HTTPProxy: either("HTTP_PROXY"), HTTPSProxy: either("HTTPS_PROXY"),
		NoProxy: either("NO_PROXY"),
	}).ProxyFunc()(server)
	if err != nil {
		return nil
	}
	return proxy
}
