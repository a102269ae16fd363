package kubeconfig

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// Covers each row of the table in Resolve's comment. Every file and variable has a distinct token
// and address, so the result identifies its source.
func TestResolve_SourcePrecedence(t *testing.T) {
	ca := connecttest.NewAuthority(t)
	directory := t.TempDir()
	file := func(name string) string {
		return connecttest.WriteFile(t, directory, name,
			connecttest.Kubeconfig(name, "https://"+name+":6443", ca.PEM, "token-of-"+name)+
				"- name: other\n  context: {cluster: "+name+", user: "+name+"}\n")
	}
	a, b, c := file("a"), file("b"), file("c")
	missing := filepath.Join(directory, "missing")
	list := func(paths ...string) string {
		return strings.Join(paths, string(filepath.ListSeparator))
	}
	secret := setting.NewSecret
	for name, test := range map[string]struct {
		k     Settings
		env   connecttest.Variables
		host  string
		token string // "" for none
	}{
		"host": {Settings{Host: "https://h", Token: secret("t")}, nil, "h", "t"},
		"host beats every path of the environment": {Settings{Host: "https://h"},
			connecttest.Variables{"KUBE_CONFIG_PATH": a, "KUBE_CONFIG_PATHS": b, "KUBECONFIG": c,
				"KUBE_CTX": "none", "KUBE_HOST": "https://e"}, "h", ""},
		"host with the token of the environment": {Settings{Host: "https://h"},
			connecttest.Variables{"KUBE_TOKEN": "e"}, "h", "e"},
		"token beats that of the environment": {Settings{Host: "https://h", Token: secret("t")},
			connecttest.Variables{"KUBE_TOKEN": "e"}, "h", "t"},
		"user puts the token of the env aside": {Settings{Host: "https://h", Username: "u",
			Password: secret("p")}, connecttest.Variables{"KUBE_TOKEN": "e"}, "h", "basic"},
		"config_path": {Settings{ConfigPath: a}, nil, "a:6443",
			"token-of-a"},
		"config_path beats the environment": {Settings{ConfigPath: a},
			connecttest.Variables{"KUBE_CONFIG_PATH": b, "KUBECONFIG": c, "KUBE_HOST": "https://e",
				"KUBE_TOKEN": "e"}, "a:6443", "token-of-a"},
		"token beats config_path": {Settings{ConfigPath: a, Token: secret("t")}, nil,
			"a:6443", "t"},
		"config_paths beats KUBE_CONFIG_PATH": {Settings{ConfigPaths: []string{b, a}},
			connecttest.Variables{"KUBE_CONFIG_PATH": c}, "b:6443", "token-of-b"},
		"KUBE_CONFIG_PATH": {Settings{},
			connecttest.Variables{"KUBE_CONFIG_PATH": a, "KUBE_CONFIG_PATHS": b, "KUBECONFIG": c}, "a:6443",
			"token-of-a"},
		"KUBE_CONFIG_PATHS": {Settings{},
			connecttest.Variables{"KUBE_CONFIG_PATHS": list(b, a), "KUBECONFIG": c}, "b:6443", "token-of-b"},
		"KUBECONFIG": {Settings{},
			connecttest.Variables{"KUBECONFIG": list(missing, c, a)}, "c:6443", "token-of-c"},
		"environment beats the file it names": {Settings{},
			connecttest.Variables{"KUBE_CONFIG_PATH": a, "KUBE_TOKEN": "e", "KUBE_HOST": "https://e"}, "e",
			"e"},
		"KUBE_HOST leaves KUBECONFIG alone": {Settings{},
			connecttest.Variables{"KUBE_HOST": "https://e", "KUBECONFIG": c}, "e", ""},
		"KUBE_CTX chooses in config_path": {Settings{ConfigPaths: []string{a, b}},
			connecttest.Variables{"KUBE_CTX": "b"}, "b:6443", "token-of-b"},
		"config_context beats KUBE_CTX": {Settings{ConfigPaths: []string{a, b},
			ConfigContext: "b"}, connecttest.Variables{"KUBE_CTX": "a"}, "b:6443", "token-of-b"},
		"config_context beats KUBE_HOST": {Settings{ConfigContext: "b"},
			connecttest.Variables{"KUBECONFIG": list(a, b), "KUBE_HOST": "https://e"}, "b:6443", "token-of-b"},
		"config_context beats KUBE_HOST beside KUBE_CONFIG_PATHS": {Settings{ConfigContext: "b"},
			connecttest.Variables{"KUBE_CONFIG_PATHS": list(a, b), "KUBE_HOST": "https://e", "KUBE_TOKEN": "e"},
			"b:6443", "token-of-b"},
		"config_context has its own cluster and user": {Settings{ConfigPaths: []string{a, b}, ConfigContext: "b"},
			connecttest.Variables{"KUBE_CTX_CLUSTER": "a", "KUBE_CTX_AUTH_INFO": "a"}, "b:6443", "token-of-b"},
		"config_context_auth_info": {Settings{ConfigPaths: []string{a, b},
			ConfigContextAuthInfo: "b"}, nil, "a:6443", "token-of-b"},
		"config_context_auth_info beats KUBE_TOKEN": {Settings{ConfigContextAuthInfo: "b"},
			connecttest.Variables{"KUBECONFIG": list(a, b), "KUBE_TOKEN": "e"}, "a:6443", "token-of-b"},
		"config_context_auth_info beats KUBE_HOST": {Settings{ConfigContextAuthInfo: "b"},
			connecttest.Variables{"KUBECONFIG": list(a, b), "KUBE_HOST": "https://e"}, "a:6443", "token-of-b"},
		"a long list of files": {Settings{}, connecttest.Variables{
			"KUBECONFIG": strings.Repeat(missing+":", 5000/len(missing)+1) + c}, "c:6443", "token-of-c"},
		"KUBE_CTX_CLUSTER": {Settings{ConfigPaths: []string{a, b}},
			connecttest.Variables{"KUBE_CTX_CLUSTER": "b"}, "b:6443", "token-of-a"},
		"the first file has a context of two files": {Settings{ConfigPaths: []string{b, a},
			ConfigContext: "other"}, nil, "b:6443", "token-of-b"},
		"empty variables are unset": {Settings{ConfigPath: a},
			connecttest.Variables{"KUBE_CTX": "", "KUBE_TOKEN": ""}, "a:6443", "token-of-a"},
		"empty texts are unset": {Settings{Host: "", ConfigPath: ""},
			connecttest.Variables{"KUBE_CONFIG_PATH": b}, "b:6443", "token-of-b"},
		"the tilde is the home directory": {Settings{ConfigPath: "~/a"},
			connecttest.Variables{"HOME": directory}, "a:6443", "token-of-a"},
		"the tilde in a variable too": {Settings{}, connecttest.Variables{"HOME": directory,
			"KUBE_CONFIG_PATH": "~/b"}, "b:6443", "token-of-b"},
	} {
		t.Run(name, func(t *testing.T) {
			e, c, err := test.k.Resolve(machineIn(test.env))
			if err != nil {
				t.Fatal(err)
			}
			sent, host := c.Token.Reveal(), e.Server.Host
			if c.Username != "" {
				sent = "basic"
			}
			if host != test.host || sent != test.token {
				t.Errorf("host %q with %q, want %q with %q", host, sent, test.host, test.token)
			}
			if !strings.Contains(e.Target, host) {
				t.Errorf("target: %s", e.Target)
			}
		})
	}
}

// A single layer decides how the server's certificate is verified.
func TestResolve_TLSTrustPrecedence(t *testing.T) {
	ca, other := connecttest.NewAuthority(t), connecttest.NewAuthority(t)
	directory := t.TempDir()
	file := connecttest.WriteFile(t, directory, "secure", connecttest.Kubeconfig("a", "https://a",
		ca.PEM, "t"))
	open := connecttest.WriteFile(t, directory, "open", strings.Replace(
		connecttest.Kubeconfig("a", "https://a", "", "t"), `certificate-authority-data: ""`,
		"insecure-skip-tls-verify: true", 1))
	yes, no := true, false
	for name, test := range map[string]struct {
		k        Settings
		env      connecttest.Variables
		insecure bool
		ca       string
	}{
		"the file's CA":                     {Settings{ConfigPath: file}, nil, false, ca.PEM},
		"the file's insecure":               {Settings{ConfigPath: open}, nil, true, ""},
		"insecure puts the file's CA aside": {Settings{ConfigPath: file, Insecure: &yes}, nil, true, ""},
		"CA puts the file's insecure aside": {Settings{ConfigPath: open, ClusterCACertificate: other.PEM},
			nil, false, other.PEM},
		"insecure = false does too": {Settings{ConfigPath: open, Insecure: &no}, nil, false, ""},
		"KUBE_INSECURE below config_path": {Settings{ConfigPath: file},
			connecttest.Variables{"KUBE_INSECURE": "true"}, false, ca.PEM},
		"KUBE_INSECURE above its file": {Settings{}, connecttest.Variables{"KUBE_CONFIG_PATH": file,
			"KUBE_INSECURE": "true"}, true, ""},
		"KUBE_INSECURE below CA": {Settings{Host: "https://h", ClusterCACertificate: ca.PEM},
			connecttest.Variables{"KUBE_INSECURE": "1"}, false, ca.PEM},
		"KUBE_CLUSTER_CA_CERT_DATA": {Settings{Host: "https://h"},
			connecttest.Variables{"KUBE_CLUSTER_CA_CERT_DATA": ca.PEM}, false, ca.PEM},
		"nothing: the system's roots": {Settings{Host: "https://h"}, nil, false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			layers, _, violation := machineIn(test.env).layers(test.k)
			if violation != nil {
				t.Fatal(violation)
			}
			s, violation := resolve(layers)
			if violation != nil {
				t.Fatal(violation)
			}
			if s.insecure != test.insecure || s.ca.text != test.ca {
				t.Errorf("insecure %t, a CA of %d bytes", s.insecure, len(s.ca.text))
			}
		})
	}
}

// An error names both the variable and its corresponding attribute.
func TestResolve_ErrorNamesEnvironmentVariable(t *testing.T) {
	ca := connecttest.NewAuthority(t)
	for name, test := range map[string]struct {
		env                 connecttest.Variables
		attribute, variable string
	}{
		"insecure": {connecttest.Variables{"KUBE_INSECURE": "maybe"}, attrInsecure, "KUBE_INSECURE"},
		"both trusts": {connecttest.Variables{"KUBE_INSECURE": "true",
			"KUBE_CLUSTER_CA_CERT_DATA": ca.PEM}, attrInsecure, "KUBE_INSECURE"},
		"CA": {connecttest.Variables{"KUBE_CLUSTER_CA_CERT_DATA": connecttest.Base64(ca.PEM)},
			attrCA, "KUBE_CLUSTER_CA_CERT_DATA"},
		"user only": {connecttest.Variables{"KUBE_USER": "u"}, attrUsername, "KUBE_USER"},
		"key only": {connecttest.Variables{"KUBE_CLIENT_KEY_DATA": "k"}, attrKey,
			"KUBE_CLIENT_KEY_DATA"},
		"two": {connecttest.Variables{"KUBE_TOKEN": "t", "KUBE_USER": "u", "KUBE_PASSWORD": "p"},
			attrUsername, "KUBE_USER"},
		"token": {connecttest.Variables{"KUBE_TOKEN": "a\nb"}, attrToken, "KUBE_TOKEN"},
		"proxy": {connecttest.Variables{"KUBE_PROXY_URL": "p:1"}, attrProxy, "KUBE_PROXY_URL"},
		"host":  {connecttest.Variables{"KUBE_HOST": "tcp://x"}, attrHost, "KUBE_HOST"},
	} {
		t.Run(name, func(t *testing.T) {
			if test.env["KUBE_HOST"] == "" {
				test.env["KUBE_HOST"] = "https://h"
			}
			_, _, err := Settings{}.Resolve(machineIn(test.env))
			var invalid *setting.Error
			if !errors.As(err, &invalid) || invalid.Attribute != test.attribute ||
				invalid.Variable != test.variable {
				t.Errorf("error: %v", err)
			}
		})
	}
}

func TestResolve_RejectsContextWithoutKubeconfig(t *testing.T) {
	for _, k := range []Settings{{ConfigContext: "b"}, {ConfigContextAuthInfo: "b"}} {
		_, _, err := k.Resolve(machineIn(connecttest.Variables{"KUBE_HOST": "https://e"}))
		if !errors.Is(err, ErrNotConfigured) || !strings.Contains(err.Error(), "no kubeconfig file") {
			t.Errorf("error: %v", err)
		}
	}
}

// With swapped arguments, the token would be sent to a DNS server and shown in the error.
func TestResolve_RejectsTokenAsNameOrHostWithoutQuotingIt(t *testing.T) {
	const token = "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhIn0.c2ln"
	file := connecttest.WriteFile(t, t.TempDir(), "config", connecttest.Kubeconfig("a", "https://a", "", "t"))
	for _, k := range []Settings{
		{Host: token, Token: setting.NewSecret("t")}, {ConfigPath: file, ConfigContext: token},
		{ConfigPath: file, ConfigContextCluster: token}, {ConfigPath: file, ConfigContextAuthInfo: token},
	} {
		_, _, err := k.Resolve(machineIn(nil))
		if err == nil || leaktest.Shows(err.Error(), token) || !strings.Contains(err.Error(), "holds a token") {
			t.Errorf("error: %v", err)
		}
	}
}
