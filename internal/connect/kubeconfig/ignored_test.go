package kubeconfig

import (
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

func TestResolve_RegistersIgnoredCredentialsForRedaction(t *testing.T) {
	ca, dir := connecttest.NewAuthority(t), t.TempDir()
	cert, key := ca.Issue(t, time.Now().Add(time.Hour), "ada")
	_, ignoredKey := ca.Issue(t, time.Now().Add(time.Hour), "bob")
	const ignored = "Zq81xTk4Lw09PvRm"
	keyLine := strings.Split(ignoredKey, "\n")[2]
	for name, text := range map[string]string{
		"key": key, "leftover": ignoredKey, "bundle": ca.PEM + ignoredKey, "both": cert + ignoredKey,
		"token": "t",
	} {
		connecttest.WriteFile(t, dir, name, text)
	}
	file := func(cluster, user string) Settings {
		return Settings{ConfigPath: connecttest.WriteFile(t, t.TempDir(), "config", strings.ReplaceAll(
			"current-context: c\ncontexts: [{name: c, context: {cluster: k, user: u}}]\n"+
				"clusters: [{name: k, cluster: {server: 'https://h', "+cluster+"}}]\n"+
				"users: [{name: u, user: {"+user+"}}]\n", "DIR", dir))}
	}
	secret := setting.NewSecret
	for name, test := range map[string]struct {
		k      Settings
		secret string
	}{
		"key argument": {Settings{Host: "h", Token: secret("t"), ClientKey: secret(ignoredKey)}, keyLine},
		"password argument": {Settings{Host: "h", ClientCertificate: cert, ClientKey: secret(key),
			Password: secret(ignored)}, ignored},
		"plugin variable": {Settings{Host: "h", Token: secret("t"), Exec: &Exec{APIVersion: execGroup + "v1",
			Command: "login", Env: map[string]setting.Secret{"API_TOKEN": secret(ignored)}}}, ignored},
		"token after a prefix":      {Settings{Host: "h", Token: secret("Bearer " + ignored)}, ignored},
		"key file":                  {file("", "token: t, client-key: DIR/leftover"), keyLine},
		"key in the CA file":        {file("certificate-authority: DIR/bundle", "token: t"), keyLine},
		"key beside a certificate":  {file("", "client-certificate: DIR/both, client-key: DIR/key"), keyLine},
		"password beside tokenFile": {file("", "tokenFile: DIR/token, password: "+ignored), ignored},
	} {
		m := machineIn(nil)
		m.Redactor = redact.New()
		if _, _, err := test.k.Resolve(m); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if leaktest.Shows(m.Redactor.Clean("found "+test.secret), test.secret) {
			t.Errorf("%s is not redacted", name)
		}
	}
}
