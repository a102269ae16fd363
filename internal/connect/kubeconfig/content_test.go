package kubeconfig

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

func TestResolve_RejectsContentAsPathWithoutQuotingIt(t *testing.T) {
	const secret = "Zk3vQ8mTx1Wp9rLc2yHd"
	content := "apiVersion: v1\nkind: Config\nusers: [{name: u, user: {token: " + secret + "}}]\n"
	entry := func(user, cluster string) Settings {
		text := "apiVersion: v1\nkind: Config\ncurrent-context: c\ncontexts: [{name: c, context: {cluster: " +
			"c, user: u}}]\nclusters:\n- name: c\n  cluster: {server: 'https://x.test'" + cluster +
			"}\nusers:\n- name: u\n  user: {" + user + "}\n"
		return Settings{ConfigPath: connecttest.WriteFile(t, t.TempDir(), "config", text)}
	}
	asJSON := `{"kind":"Config","apiVersion":"v1","users":[{"name":"u","user":{"token":"` + secret + `"}}]}`
	long := asJSON + strings.Repeat(" ", 5000)
	quoted := `"-----BEGIN X-----\n` + secret + `\n"`
	for name, c := range map[string]struct {
		settings Settings
		env      connecttest.Variables
	}{
		"config_path":       {settings: Settings{ConfigPath: content}},
		"config_paths":      {settings: Settings{ConfigPaths: []string{"/x", content}}},
		"KUBE_CONFIG_PATH":  {env: connecttest.Variables{"KUBE_CONFIG_PATH": content}},
		"KUBE_CONFIG_PATHS": {env: connecttest.Variables{"KUBE_CONFIG_PATHS": content}},
		"KUBECONFIG":        {env: connecttest.Variables{"KUBECONFIG": content}},
		"a short JSON":      {settings: Settings{ConfigPath: asJSON}},
		"JSON, a variable":  {env: connecttest.Variables{"KUBECONFIG": asJSON}},
		"a long JSON":       {env: connecttest.Variables{"KUBECONFIG": long}},
		"a long YAML":       {env: connecttest.Variables{"KUBECONFIG": content + long}},
		"a long base64":     {env: connecttest.Variables{"KUBECONFIG": strings.Repeat(secret, 300)}},
		"tokenFile":         {settings: entry("tokenFile: "+quoted, "")},
		"tokenFile, a JWT":  {settings: entry("tokenFile: eyJ"+secret, "")},
		"client-key":        {settings: entry("client-certificate-data: YWJj, client-key: "+quoted, "")},
		"authority":         {settings: entry("token: t", ", certificate-authority: "+quoted)},
		"exec":              {settings: entry("exec: {apiVersion: client.authentication.k8s.io/v1, command: "+quoted+"}", "")},
		"exec.command": {settings: Settings{Host: "x.test", Exec: &Exec{
			APIVersion: "client.authentication.k8s.io/v1", Command: content,
		}}},
	} {
		_, _, err := c.settings.Resolve(Machine{Env: setting.Environment(c.env.Lookup)})
		if err == nil || !strings.Contains(err.Error(), "content where a path belongs") ||
			leaktest.Shows(err.Error(), secret) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestResolve_RejectsPathWithTrailingNewline(t *testing.T) {
	path := filepath.Join(t.TempDir(), "config") + "\n"
	_, _, err := Settings{ConfigPath: path}.Resolve(Machine{Env: connecttest.Variables{}.Lookup})
	if err == nil || !strings.Contains(err.Error(), "white space around it") {
		t.Errorf("got %v", err)
	}
}
