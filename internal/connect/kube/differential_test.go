//go:build !windows

package kube

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// identity is what the server saw of a request. The zero value means that no request arrived.
type identity struct {
	arrived                             bool
	certificate, authorization, actsFor string
}

// combination names the form that each field has. A field that is absent is not set.
type combination map[string]string

// combinations returns the cross product of the forms. The empty form leaves a field unset.
func combinations(forms map[string][]string) []combination {
	all := []combination{{}}
	for _, field := range slices.Sorted(maps.Keys(forms)) {
		var longer []combination
		for _, shorter := range all {
			for _, form := range forms[field] {
				c := maps.Clone(shorter)
				if form != "" {
					c[field] = form
				}
				longer = append(longer, c)
			}
		}
		all = longer
	}
	return all
}

func (c combination) has(fields ...string) bool {
	return slices.ContainsFunc(fields, func(field string) bool { return c[field] != "" })
}

// difference is a departure from client-go, with the words in which the documentation states it.
type difference struct {
	documented string
	applies    func(c combination, ours, theirs identity) bool
}

var differences = []difference{
	{"fails if a source holds only half a credential", func(c combination, ours, _ identity) bool {
		complete := c.has("token", "tokenFile", "cert", "exec") ||
			c.has("username") && (c.has("password") || c["source"] == "kubeconfig")
		return !ours.arrived && !complete && c.has("username", "password", "key")
	}},
	{"refuses a private key in `client_certificate` or `cluster_ca_certificate`",
		func(c combination, ours, _ identity) bool {
			return !ours.arrived && c["source"] == "arguments" && (c["cert"] == "with key" || c["ca"] == "with key")
		}},
	{"uses the `-data` field if the file is also set", func(c combination, ours, theirs identity) bool {
		return ours.arrived && !theirs.arrived && (c["cert"] == "data and file" || c["ca"] == "data and file")
	}},
	{"takes the whole credential from one source", func(c combination, ours, _ identity) bool {
		return c.has("below") && c.has("token") && ours.authorization == "Bearer inline" &&
			(ours.certificate == "holder") == c.has("cert")
	}},
}

// comparison holds the server and the content of every form.
type comparison struct {
	server    *apiServer
	directory string
	texts     map[string]map[string]string // by field and form
	plugin    *clientcmdapi.ExecConfig
}

func newComparison(t *testing.T) *comparison {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	server, directory := newServer(t, serveSecret), t.TempDir()
	cert, key := server.ca.Issue(t, time.Now().Add(time.Hour), "holder")
	_, otherKey := server.ca.Issue(t, time.Now().Add(time.Hour), "other")
	ca, otherCA := server.ca.PEM, connecttest.NewAuthority(t).PEM
	list := connecttest.PEM("X509 CRL", []byte("revoked"))
	reply := connecttest.WriteFile(t, directory, "reply",
		`{"kind":"ExecCredential","apiVersion":"client.authentication.k8s.io/v1","status":{"token":"plugin"}}`)
	for name, text := range map[string]string{"cert": cert, "key": key, "ca": ca, "token": "filed\n", "empty": ""} {
		connecttest.WriteFile(t, directory, name, text)
	}
	return &comparison{
		server: server, directory: directory,
		plugin: &clientcmdapi.ExecConfig{APIVersion: "client.authentication.k8s.io/v1", Command: "cat",
			Args: []string{reply}, InteractiveMode: clientcmdapi.NeverExecInteractiveMode},
		texts: map[string]map[string]string{
			"cert": {"data": cert, "data and file": cert, "with key": key + cert, "with list": list + cert,
				"chain": cert + ca, "cut short": cert + ca[:90], "junk": "junk"},
			"key": {"data": key, "other": otherKey, "junk": "junk", "with certificate": cert + key,
				"with parameters": connecttest.PEM("EC PARAMETERS", []byte("curve")) + key},
			"ca": {"data": ca, "data and file": ca, "other": otherCA, "two": otherCA + ca, "with list": list + ca,
				"with key": ca + otherKey, "cut short": ca + otherCA[:90], "unparsable": unparsable + ca,
				"trusted": ca + strings.ReplaceAll(otherCA, "CERTIFICATE", "TRUSTED CERTIFICATE"),
				"CR LF":   connecttest.CRLF("# remark\n" + ca), "only list": list, "base64": connecttest.Base64(ca)},
		},
	}
}

func (x *comparison) file(c combination, field string) string {
	switch c[field] {
	case "file", "data and file":
		return filepath.Join(x.directory, strings.TrimSuffix(field, "File"))
	case "missing", "empty":
		return filepath.Join(x.directory, c[field])
	}
	return ""
}

// entries returns the combination in client-go's types.
func (x *comparison) entries(c combination) (clientcmdapi.Cluster, clientcmdapi.AuthInfo) {
	data := func(field string) []byte { return []byte(x.texts[field][c[field]]) }
	user := clientcmdapi.AuthInfo{
		ClientCertificateData: data("cert"), ClientCertificate: x.file(c, "cert"),
		ClientKeyData: data("key"), ClientKey: x.file(c, "key"),
		Token: c["token"], TokenFile: x.file(c, "tokenFile"), Username: c["username"], Password: c["password"],
		Impersonate: c["as"], ImpersonateUID: c["as-uid"], ImpersonateGroups: strings.Fields(c["as-groups"]),
	}
	if c.has("exec") {
		user.Exec = x.plugin.DeepCopy()
	}
	return clientcmdapi.Cluster{
		Server: x.server.URL + c["suffix"], InsecureSkipTLSVerify: c.has("insecure"),
		CertificateAuthorityData: data("ca"), CertificateAuthority: x.file(c, "ca"),
	}, user
}

// write returns the path of a kubeconfig. The source "no user" leaves out the context's user.
func (x *comparison) write(t *testing.T, c combination) string {
	t.Helper()
	cluster, user := x.entries(c)
	config := clientcmdapi.Config{
		CurrentContext: "c", Contexts: map[string]*clientcmdapi.Context{"c": {Cluster: "k", AuthInfo: "u"}},
		Clusters: map[string]*clientcmdapi.Cluster{"k": &cluster},
	}
	if c["source"] != "no user" {
		config.AuthInfos = map[string]*clientcmdapi.AuthInfo{"u": &user}
	}
	file, err := os.CreateTemp(x.directory, "config")
	if err != nil {
		t.Fatal(err)
	}
	if err := cmp.Or(file.Close(), clientcmd.WriteToFile(config, file.Name())); err != nil {
		t.Fatal(err)
	}
	return file.Name()
}

// kubeconfigsBelow are the files that arguments override.
var kubeconfigsBelow = map[string]combination{
	"token":       {"ca": "data", "token": "below", "as": "boss"},
	"certificate": {"ca": "data", "cert": "file", "key": "file"},
	"plugin":      {"ca": "file", "exec": "yes"},
	"no user":     {"ca": "data", "source": "no user"},
	"no CA file":  {"ca": "missing"},
}

// compare sends one request with the provider's client and one with client-go's. Arguments and
// variables become clientcmd overrides, as in hashicorp/kubernetes.
func (x *comparison) compare(t *testing.T, c combination) (ours, theirs identity, ourErr error) {
	t.Helper()
	cluster, user := x.entries(c)
	overrides := &clientcmd.ConfigOverrides{ClusterInfo: cluster, AuthInfo: user}
	k, env := kubeconfig.Settings{}, connecttest.Variables{}
	switch c["source"] {
	case "kubeconfig":
		k.ConfigPath, overrides = x.write(t, c), &clientcmd.ConfigOverrides{}
	case "environment":
		env = connecttest.Variables{
			"KUBE_HOST": cluster.Server, "KUBE_INSECURE": c["insecure"], "KUBE_TOKEN": user.Token,
			"KUBE_USER": user.Username, "KUBE_PASSWORD": user.Password,
			"KUBE_CLUSTER_CA_CERT_DATA": string(cluster.CertificateAuthorityData),
			"KUBE_CLIENT_CERT_DATA":     string(user.ClientCertificateData),
			"KUBE_CLIENT_KEY_DATA":      string(user.ClientKeyData),
		}
	case "arguments":
		k = kubeconfig.Settings{
			Host: cluster.Server, Insecure: &cluster.InsecureSkipTLSVerify, Token: setting.NewSecret(user.Token),
			Username: user.Username, Password: setting.NewSecret(user.Password),
			ClusterCACertificate: string(cluster.CertificateAuthorityData),
			ClientCertificate:    string(user.ClientCertificateData),
			ClientKey:            setting.NewSecret(string(user.ClientKeyData)),
		}
		if plugin := user.Exec; plugin != nil {
			k.Exec = &kubeconfig.Exec{APIVersion: plugin.APIVersion, Command: plugin.Command, Args: plugin.Args}
		}
		if c.has("below") {
			k.Host, k.ConfigPath = "", x.write(t, kubeconfigsBelow[c["below"]])
		}
	}
	ours = x.observe(func() {
		var client *Cluster
		if client, ourErr = openerIn(env).open(k); ourErr == nil {
			_, ourErr = get(t, client)
			client.rest.Client.CloseIdleConnections()
		}
	})
	return ours, x.observe(func() { getWithClientGo(t, k.ConfigPath, overrides) }), ourErr
}

// getWithClientGo reports no error, because a failure shows as a request that did not arrive.
func getWithClientGo(t *testing.T, path string, overrides *clientcmd.ConfigOverrides) {
	t.Helper()
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(
		&clientcmd.ClientConfigLoadingRules{ExplicitPath: path}, overrides).ClientConfig()
	if err != nil {
		return
	}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return
	}
	defer utilnet.CloseIdleConnectionsFor(client.Transport)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, config.Host, nil)
	if err != nil {
		t.Fatal(err)
	}
	if response, err := client.Do(request); err == nil {
		_ = response.Body.Close()
	}
}

func (x *comparison) observe(send func()) identity {
	send()
	x.server.mu.Lock()
	defer x.server.mu.Unlock()
	if len(x.server.calls) == 0 {
		return identity{}
	}
	last := x.server.calls[len(x.server.calls)-1]
	x.server.calls = nil
	return identity{true, last.peer, last.header.Get("Authorization"), fmt.Sprint(
		last.header["Impersonate-User"], last.header["Impersonate-Uid"], last.header["Impersonate-Group"])}
}

func TestCredentials_GiveTheSameIdentityAsClientGo(t *testing.T) {
	x := newComparison(t)
	optional := func(forms ...string) []string { return append(forms, "") }
	every := func(field string, more ...string) []string {
		return append(slices.Sorted(maps.Keys(x.texts[field])), more...)
	}
	data, file, all := []string{"data"}, []string{"kubeconfig"}, []string{"kubeconfig", "arguments", "environment"}
	token, name, password, exec := optional("inline"), optional("ada"), optional("sesame"), optional("yes")
	used := map[string]int{}
	for _, forms := range []map[string][]string{
		{"source": file, "ca": data, "cert": optional("data", "file"), "key": optional("data", "file", "missing"),
			"token": token, "tokenFile": optional("file", "missing", "empty"),
			"username": name, "password": password, "exec": exec},
		{"source": {"arguments"}, "ca": data, "cert": optional("data"), "key": optional("data", "junk"),
			"token": token, "username": name, "password": password, "exec": exec},
		{"source": {"environment"}, "ca": data, "cert": optional("data"), "key": optional("data", "junk"),
			"token": token, "username": name, "password": password},
		{"source": all, "ca": data, "cert": every("cert"), "key": every("key")},
		{"source": file, "ca": data, "cert": {"missing", "empty"}, "key": {"file"}},
		{"source": all, "ca": every("ca"), "insecure": optional("true"), "token": {"inline"}},
		{"source": file, "ca": optional("file", "missing"), "insecure": optional("true"), "token": {"inline"}},
		{"source": all, "ca": data, "token": {"two words", "Bearer x", "naïve", "two\nlines"}},
		{"source": all, "ca": data, "token": {"inline"}, "suffix": {"/", "/prefix?a=b", "?a=b", "#top"}},
		{"source": file, "ca": data, "token": token, "exec": exec,
			"as": optional("boss"), "as-uid": optional("7"), "as-groups": optional("g h")},
		{"source": {"arguments"}, "ca": optional("data"), "token": {"inline"},
			"below": slices.Sorted(maps.Keys(kubeconfigsBelow))},
	} {
		for _, c := range combinations(forms) {
			ours, theirs, err := x.compare(t, c)
			if ours == theirs {
				used[fmt.Sprint("the same, arrived ", ours.arrived)]++
				continue
			}
			i := slices.IndexFunc(differences, func(d difference) bool { return d.applies(c, ours, theirs) })
			if i < 0 {
				t.Errorf("%v:\n provider  %+v (%v)\n client-go %+v", c, ours, err, theirs)
				continue
			}
			used[differences[i].documented]++
		}
	}
	t.Log(used)
	page := manual.Guide(t, "connections").Text
	for _, d := range differences {
		if stated := strings.Contains(page, d.documented); !stated || used[d.documented] == 0 {
			t.Errorf("%q: documented %t, seen %d times", d.documented, stated, used[d.documented])
		}
	}
}
