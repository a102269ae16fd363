package wireshare_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

func TestExplain_GivesTheControllerNoWindowsPath(t *testing.T) {
	const replaced = "--state-dir /var/lib/billet/server --store file=/PATH/TO/STORE"
	for _, test := range []struct{ stateDir, store, want string }{
		{`C:\billet`, `file=C:\share\ca.json`, replaced},
		{"/var/lib/billet/server", `file=\\server\share\ca.json`, replaced},
		{"c:/billet", "file=Z:/ca.json", replaced},
		{`C:\billet`, "secrets_manager=ca", "--state-dir /var/lib/billet/server --store secrets_manager=ca"},
		{"/srv/billet", "file=/mnt/ca.json", "--state-dir /srv/billet --store file=/mnt/ca.json"},
	} {
		for _, refusal := range []*wireshare.Refusal{
			{Err: wireshare.ErrPublishedForeign, Accepted: "SHA256:OLD", Published: "SHA256:NEW"},
			{Err: wireshare.ErrPublishedMissing},
		} {
			text := refusal.Explain(wireshare.Wording{
				Location: []string{"--state-dir", test.stateDir, "--store", test.store},
			})
			if !strings.Contains(text, test.want) || strings.Contains(text, "stands for") != (test.want == replaced) {
				t.Errorf("want %s, and a note only for a placeholder, in:\n%s", test.want, text)
			}
		}
	}
}
