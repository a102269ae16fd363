//go:build unix

package hostcmd_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

const billetID = 4711

func TestStatus_ExitsWith2IfBilletCannotUseAFile(t *testing.T) {
	programs.RequireRoot(t)
	f, dir := harness.NewFleet(t), filepath.Join(t.TempDir(), "it's billet's")
	f.Publisher()
	must(t, os.Mkdir(dir, 0o700))
	must(t, os.Chown(dir, billetID, billetID))
	h := &hosts{t: t, store: "file=" + f.Store}
	h.run(changed, "adopt", dir)
	for _, test := range []struct{ damage, repair string }{
		{"chown 0:0 ca/ca.key", "chown"},
		{"chown -R 0:0 ca", "chown"},
		{"chown 4712:4712 deployment-id && chmod 600 deployment-id", "chown"},
		{"chmod 000 ca/ca.key", "chmod"},
		{"chmod 600 ca", "chmod"},
	} {
		must(t, exec.Command("sh", "-ec", "cd "+paste.Quote(dir)+"; "+test.damage).Run())
		harness.Wants(t, h.run(differs, "status", dir), `"inaccessible":{"paths":["`+dir)
		harness.Wants(t, h.run(unchanged, "adopt", dir), `"warnings":["billet runs as`, `"inaccessible"`)
		text, _ := h.command("status", dir).Output()
		must(t, exec.Command("sh", "-ec", harness.Pasted(t, string(text), test.repair)).Run())
		harness.WantsNot(t, h.run(unchanged, "status", dir), "inaccessible")
	}

	// billet's user cannot read the key at all, and must get the same result as root.
	must(t, os.Chown(wirecert.Path(dir, wirecert.KeyName), 0, 0))
	cmd, public := h.command("status", dir, "--store=file=-"), filepath.Dir(dir)
	must(t, exec.Command("install", "-m", "755", cmd.Path, filepath.Join(public, "provider")).Run())
	must(t, exec.Command("chmod", "755", public, filepath.Dir(public)).Run())
	cmd.Path, cmd.Stdin = filepath.Join(public, "provider"), bytes.NewReader(document(t, f))
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: billetID, Gid: billetID}}
	harness.Wants(t, exitsWith(t, 2, cmd), "chown --reference")

	// Without --deployment, an unreadable deployment-id is an error and does not count as missing.
	must(t, exec.Command("sh", "-ec", "cd "+paste.Quote(dir)+"; chown 0:0 deployment-id; chmod 600 deployment-id").Run())
	defaulted := h.bare("status", "--state-dir", dir, "--store", h.store)
	defaulted.Path, defaulted.SysProcAttr = cmd.Path, cmd.SysProcAttr
	harness.Wants(t, exitsWith(t, 1, defaulted), "the ID cannot be read", "permission denied")
}

func TestStatus_MendsExposedKeysOfAnyOwnerInOneRound(t *testing.T) {
	programs.RequireRoot(t)
	h, _, dir := rotatingHost(t)
	for _, damage := range []string{
		"chown -R 0:0 *; chmod -R u=rwX,go=rX *",
		"chown 0 ca/*.key; chmod 640 ca/*.key",
		"chown 4712 ca/ca-previous.key; chmod 644 ca/ca-previous.key",
		"chown 0 ca/ca-previous.key; chmod 666 ca/ca.key",
	} {
		shellIn(t, dir, "chown -R 4711:4711 .; "+damage)
		output := exitsWith(t, 1, h.command("status", dir))
		harness.Wants(t, output, "repeat the check before billet starts")
		shellIn(t, t.TempDir(), harness.Pasted(t, output, "chown ")+harness.Pasted(t, output, "chmod 600"))
		h.run(unchanged, "status", dir)
	}
}

// chmod would change the link's target.
func TestStatus_PrintsNoChmodForALinkedKey(t *testing.T) {
	h, _, dir := rotatingHost(t)
	shellIn(t, dir, "chmod 644 ca/ca.key; ln -sf ca.crt ca/ca-previous.key")
	harness.WantsNot(t, harness.Pasted(t, exitsWith(t, 1, h.command("status", dir)), "chmod 600"), "ca-previous.key")
}

func TestAdopt_HeadlineNamesADirectoryThatItCannotWrite(t *testing.T) {
	programs.RequireRoot(t)
	f, public := harness.NewFleet(t), t.TempDir()
	f.Publisher()
	h := &hosts{t: t, store: "file=-", stdin: document(t, f)}
	cmd := h.command("adopt", public)
	shellIn(t, public, "install -m 755 "+paste.Quote(cmd.Path)+" provider; chmod 755 . ..")
	cmd.Path = filepath.Join(public, "provider")
	cmd.Env = append(cmd.Env, wirecert.HostRootVariable+"="+public)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: billetID, Gid: billetID}}
	harness.Wants(t, exitsWith(t, 1, cmd),
		"Error: "+public+": the directory is not writable: permission denied: run as the user who owns it")
}
