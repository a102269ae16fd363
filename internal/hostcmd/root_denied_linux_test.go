package hostcmd_test

import (
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// Root without its capabilities is denied as on an NFS share that maps root to an anonymous user.
func TestCommands_SuggestTheOwnerIfRootIsDenied(t *testing.T) {
	programs.RequireRoot(t)
	setpriv, err := exec.LookPath("setpriv")
	if err != nil {
		programs.Missing(t, "setpriv on PATH")
	}
	for name, test := range map[string]struct{ command, closed string }{
		"store's directory":        {"adopt", "share"},
		"store's file":             {"status", "share/ca.json"},
		"state directory":          {"adopt", "host/server"},
		"state directory's parent": {"publish", "host"},
	} {
		t.Run(name, func(t *testing.T) {
			f, root := harness.NewFleet(t), t.TempDir()
			f.Publisher()
			h, dir := &hosts{t: t, store: "file=" + root + "/share/ca.json"}, root+"/host/server"
			shellIn(t, root, "mkdir -p share host/server; cp -p "+paste.Quote(f.Store)+" share/ca.json")
			h.run(changed, "adopt", dir)
			denied := h.command(test.command, dir)
			shellIn(t, root, "install -m 755 "+paste.Quote(denied.Path)+" provider; chmod 755 . ..; "+
				"chown 4711 "+test.closed+"; chmod go= "+test.closed)
			denied.Path, denied.Args = setpriv, append([]string{setpriv, "--bounding-set=-all", "--inh-caps=-all"},
				denied.Args...)
			harness.Wants(t, exitsWith(t, 1, denied), "permission denied", "run as the directory's owner")

			shellIn(t, root, "chown -R 4711:4711 share host")
			owner := h.command(test.command, dir)
			owner.Path = filepath.Join(root, "provider")
			owner.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: billetID, Gid: billetID}}
			exitsWith(t, 0, owner)
		})
	}
}
