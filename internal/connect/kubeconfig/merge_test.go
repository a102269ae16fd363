package kubeconfig

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// A configured path is never skipped silently.
func TestResolve_ReportsUnusableFileOnItsSetting(t *testing.T) {
	directory := t.TempDir()
	good := connecttest.WriteFile(t, directory, "good",
		connecttest.Kubeconfig("prod", "https://good", connecttest.NewAuthority(t).PEM, "t"))
	loop := filepath.Join(directory, "loop")
	if err := os.Symlink(loop, loop); err != nil {
		t.Fatal(err)
	}
	missing := filepath.Join(directory, "missing")
	const canary = "canary7canary7canary7"
	broken := connecttest.WriteFile(t, directory, "broken",
		"clusters:\n- name: x\n  cluster: ["+canary+"\n")
	wrongType := connecttest.WriteFile(t, directory, "type", "kind: Config\nusers: "+canary+"\n")
	otherKind := connecttest.WriteFile(t, directory, "kind",
		"kind: Secret\napiVersion: v1\ndata: {k: "+canary+"}\n")
	empty := connecttest.WriteFile(t, directory, "empty", "")
	for name, test := range map[string]struct {
		k                         Settings
		env                       connecttest.Variables
		attribute, variable, says string
	}{
		"missing": {Settings{ConfigPath: missing},
			connecttest.Variables{"KUBECONFIG": good}, attrPath, "", missing},
		"directory":    {Settings{ConfigPath: directory}, nil, attrPath, "", "directory"},
		"not readable": {Settings{ConfigPath: loop}, nil, attrPath, "", "too many levels"},
		"missing in the list": {Settings{ConfigPaths: []string{missing, good}}, nil, attrPaths,
			"", missing},
		"missing in the variable": {Settings{}, connecttest.Variables{"KUBE_CONFIG_PATH": missing},
			attrPath, "KUBE_CONFIG_PATH", missing},
		"missing in KUBE_.._PATHS": {Settings{},
			connecttest.Variables{"KUBE_CONFIG_PATHS": missing + ":" + good}, attrPaths, "KUBE_CONFIG_PATHS",
			missing},
		"all of KUBECONFIG missing": {Settings{},
			connecttest.Variables{"KUBECONFIG": missing + ":" + missing}, attrPaths, "KUBECONFIG", "exists"},
		"KUBECONFIG has a directory": {Settings{},
			connecttest.Variables{"KUBECONFIG": directory + ":" + good}, attrPaths, "KUBECONFIG",
			"directory"},
		"no home":  {Settings{ConfigPath: "~/x"}, nil, attrPath, "", "HOME"},
		"not YAML": {Settings{ConfigPath: broken}, nil, attrPath, "", "line "},
		"wrong types": {Settings{ConfigPath: wrongType}, nil, attrPath, "",
			"not a kubeconfig"},
		"another kind": {Settings{ConfigPath: otherKind}, nil, attrPath, "",
			"not a kubeconfig"},
		"empty": {Settings{ConfigPath: empty}, nil, attrPath, "",
			"no current context"},
		"unknown context": {Settings{ConfigPath: good, ConfigContext: "x"}, nil, attrContext,
			"", "prod"},
		"unknown context of variable": {Settings{ConfigPath: good},
			connecttest.Variables{"KUBE_CTX": "x"}, attrContext, "KUBE_CTX", "prod"},
		"unknown cluster": {Settings{ConfigPath: good, ConfigContextCluster: "x"}, nil,
			attrCluster, "", "prod"},
		"unknown user": {Settings{ConfigPath: good, ConfigContextAuthInfo: "x"}, nil,
			attrAuthInfo, "", "prod"},
		"a file of an endless length": {Settings{ConfigPath: "/dev/zero"}, nil, attrPath, "", "larger"},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, err := test.k.Resolve(machineIn(test.env))
			var invalid *setting.Error
			if !errors.As(err, &invalid) || invalid.Attribute != test.attribute ||
				invalid.Variable != test.variable || !strings.Contains(err.Error(), test.says) {
				t.Errorf("error: %v", err)
			}
			if leaktest.Shows(err.Error(), canary) {
				t.Errorf("the error quotes the file: %v", err)
			}
		})
	}
	_, _, err := Settings{ConfigPath: missing}.Resolve(machineIn(connecttest.Variables{}))
	if !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the cause is not in the chain: %v", err)
	}
}

// Covers conflicts within a kubeconfig, and mistakes that client-go would ignore.
func TestResolve_RejectsInconsistentEntries(t *testing.T) {
	const head = "kind: Config\ncurrent-context: c\n" +
		"contexts: [{name: c, context: {cluster: k, user: u}}]\n"
	for name, body := range map[string]string{
		"no server": "clusters: [{name: k, cluster: {}}]\n" +
			"users: [{name: u, user: {token: t}}]",
		"no cluster": "users: [{name: u, user: {token: t}}]",
		"no user":    "clusters: [{name: k, cluster: {server: 'https://k'}}]",
		"auth-provider": "clusters: [{name: k, cluster: {server: 'https://k'}}]\n" +
			"users: [{name: u, user: {auth-provider: {name: gcp}}}]",
		"token and username": "clusters: [{name: k, cluster: {server: 'https://k'}}]\n" +
			"users: [{name: u, user: {token: t, username: a, password: b}}]",
		"password only": "clusters: [{name: k, cluster: {server: 'https://k'}}]\n" +
			"users: [{name: u, user: {password: a}}]",
		"missing CA file": "clusters: [{name: k, cluster: {server: 'https://k', certificate-authority: nope.crt}}]\n" +
			"users: [{name: u, user: {token: t}}]",
		"CA that is no PEM": "clusters: [{name: k, cluster: {server: 'https://k', certificate-authority-data: YWJj}}]\n" +
			"users: [{name: u, user: {token: t}}]",
		"insecure beside a CA": "clusters: [{name: k, cluster: {server: 'https://k', insecure-skip-tls-verify: true, certificate-authority-data: YWJj}}]\n" +
			"users: [{name: u, user: {token: t}}]",
		"missing key": "clusters: [{name: k, cluster: {server: 'https://k'}}]\n" +
			"users: [{name: u, user: {client-certificate-data: YWJj}}]",
		"groups without user": "clusters: [{name: k, cluster: {server: 'https://k'}}]\n" +
			"users: [{name: u, user: {token: t, as-groups: [x]}}]",
		"server with password": "clusters: [{name: k, cluster: {server: 'https://u:p@k'}}]\n" +
			"users: [{name: u, user: {token: t}}]",
	} {
		t.Run(name, func(t *testing.T) {
			path := connecttest.WriteFile(t, t.TempDir(), "config", head+body+"\n")
			_, _, err := Settings{ConfigPath: path}.Resolve(machineIn(connecttest.Variables{}))
			var invalid *setting.Error
			if !errors.As(err, &invalid) || invalid.Attribute != attrPath {
				t.Errorf("error: %v", err)
			}
		})
	}
}

func FuzzKubeconfigs(f *testing.F) {
	f.Add([]byte(connecttest.Kubeconfig("c", "https://c", "x", "t")))
	f.Add([]byte("clusters: [{}]\n" +
		"contexts: [null]\n" +
		"users: [{user: {exec: null}}]\ncurrent-context: ''"))
	f.Add([]byte("current-context: a\n" +
		"contexts: [{name: a, context: {cluster: b}}]\n" +
		"clusters: [{name: b}]"))
	f.Fuzz(func(t *testing.T, data []byte) {
		path := filepath.Join(t.TempDir(), "config")
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		e, _, err := Settings{ConfigPath: path}.Resolve(machineIn(connecttest.Variables{}))
		if (e == nil) == (err == nil) {
			t.Fatal("neither an endpoint nor an error")
		}
	})
}

func TestLoad_MergesLikeClientGo(t *testing.T) {
	one, two := t.TempDir(), t.TempDir()
	a := connecttest.WriteFile(t, one, "a", "kind: Config\ncurrent-context: c\ncontexts: "+
		"[{name: c, context: {cluster: k, user: u}}]\nusers: [{name: v, user: {token: of-a}}]\n")
	b := connecttest.WriteFile(t, two, "b", "kind: Config\ncurrent-context: d\n"+
		"users: [{name: u, user: {tokenFile: token}}, {name: v, user: {token: of-b}}]\n"+
		"contexts: [{name: c, context: {cluster: none, user: none}}]\n")
	missing := filepath.Join(one, "missing")
	rules := clientcmd.ClientConfigLoadingRules{Precedence: []string{missing, a, b, a}}
	theirs, err := rules.Load()
	if err != nil {
		t.Fatal(err)
	}
	ours, violation := (&files{paths: rules.Precedence,
		skipMissing: true}).load(connecttest.Variables{}.Lookup)
	if violation != nil {
		t.Fatal(violation)
	}
	if ours.CurrentContext != theirs.CurrentContext ||
		ours.AuthInfos["v"].Token != theirs.AuthInfos["v"].Token ||
		ours.Contexts["c"].Cluster != theirs.Contexts["c"].Cluster ||
		ours.AuthInfos["u"].TokenFile != theirs.AuthInfos["u"].TokenFile {
		t.Error("merged in another way than client-go does")
	}
}
