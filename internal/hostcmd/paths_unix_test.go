//go:build unix

package hostcmd_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

func TestPublish_CreatesNoFileNamedAfterAWindowsPath(t *testing.T) {
	for _, name := range []string{
		`C:\share\ca.json`, `\\server\share\ca.json`, `.\ca.json`, "d:shareca.json", `share\ca.json`, `%APPDATA%\ca.json`,
	} {
		f, work := harness.NewFleet(t), t.TempDir()
		dir, _ := f.Publisher()
		h := &hosts{t: t, store: "file=" + name}
		run := func(status int, command string, flags ...string) string {
			cmd := h.command(command, dir, flags...)
			cmd.Dir = work
			return exitsWith(t, status, cmd)
		}
		harness.Wants(t, run(1, "publish"), "is a Windows path", "Nothing was written")
		if left, err := os.ReadDir(work); err != nil || len(left) > 0 {
			t.Fatalf("%s: publish left %v: %v", name, left, err)
		}

		// A file that an earlier release created stays in use.
		must(t, os.Rename(f.Store, filepath.Join(work, name)))
		run(0, "adopt")
		run(0, "status")
		_, rotated := f.Rotate(dir)
		harness.Wants(t, run(0, "publish"), "Published: "+rotated)
	}
}

func TestPublish_CreatesUnusualNameInAChosenDirectory(t *testing.T) {
	for _, name := range []string{"a:prod.json", `a\b.json`} {
		f := harness.NewFleet(t)
		dir, fingerprint := f.Publisher()
		h := &hosts{t: t, store: "file=" + filepath.Join(filepath.Dir(f.Store), name)}
		harness.Wants(t, exitsWith(t, 0, h.command("publish", dir)), "Published: "+fingerprint)
	}
}

func TestAdopt_PrintedFlagReadsAMountedKubernetesSecret(t *testing.T) {
	f, volume, dir := harness.NewFleet(t), filepath.Join(t.TempDir(), "it's mounted"), t.TempDir()
	_, want := f.Publisher()
	// The kubelet links each key through ..data to a directory that it replaces at each update.
	must(t, os.MkdirAll(filepath.Join(volume, "..2031_03_01"), 0o755))
	must(t, os.Rename(f.Store, filepath.Join(volume, "..2031_03_01", "ca.json")))
	must(t, os.Symlink("..2031_03_01", filepath.Join(volume, "..data")))
	must(t, os.Symlink("..data/ca.json", filepath.Join(volume, "ca.json")))
	must(t, os.Chmod(volume, os.ModeSticky|0o777))
	h := &hosts{t: t, store: "file=" + filepath.Join(volume, "ca.json")}
	for _, command := range []string{"adopt", "status"} {
		refused := h.command(command, dir)
		output := exitsWith(t, 1, refused)
		harness.WantsNot(t, output, "replace the link")
		harness.WantsNot(t, output, "chmod")
		again := exec.Command("sh", "-ec", paste.Command(refused.Args...)+harness.Pasted(t, output, "--store file=-"))
		again.Env = refused.Env
		harness.Wants(t, exitsWith(t, 0, again), "This host: "+want)
	}
}

func TestPrintedChown_FollowsALinkedStateDirectory(t *testing.T) {
	programs.RequireRoot(t)
	for _, command := range []string{"adopt", "status"} {
		f, link := harness.NewFleet(t), filepath.Join(t.TempDir(), "it's linked")
		f.Publisher()
		must(t, os.Symlink(t.TempDir(), link))
		h := &hosts{t: t, store: "file=" + f.Store}
		output := exitsWith(t, 0, h.command("adopt", link))
		if command == "status" {
			harness.WantsNot(t, exitsWith(t, 0, h.command("status", link)), "chown")
			must(t, exec.Command("chown", "-R", "4711", link).Run()) // changes only the link
			output = exitsWith(t, 0, h.command("status", link))
		}
		// The test machine has no user billet.
		repair := strings.Replace(harness.Pasted(t, output, "chown -R"), "billet:", "4711", 1)
		must(t, exec.Command("sh", "-ec", repair).Run())
		for _, path := range []string{link, wirecert.Path(link, wirecert.KeyName)} {
			if uid, _, err := safefile.Owner(path); err != nil || uid != billetID {
				t.Errorf("after the chown that %s printed, %s belongs to %d: %v", command, path, uid, err)
			}
		}
		harness.WantsNot(t, exitsWith(t, 0, h.command("status", link)), "chown")

		must(t, os.Chown(wirecert.Path(link, wirecert.KeyName), 0, 0))
		output = exitsWith(t, 2, h.command("status", link))
		must(t, exec.Command("sh", "-ec", harness.Pasted(t, output, "chown --reference")).Run())
		exitsWith(t, 0, h.command("status", link))
	}
}

func TestMistypedStateDirectory_GetsNoChown(t *testing.T) {
	programs.RequireRoot(t)
	f := harness.NewFleet(t)
	_, published := f.Publisher()
	h := &hosts{t: t, store: "file=" + f.Store}
	for command, flags := range map[string][]string{"adopt": nil, "restore": target(published, "none")} {
		varLib, link := t.TempDir(), filepath.Join(t.TempDir(), "link")
		right := filepath.Join(varLib, "billet", "server")
		must(t, errors.Join(os.MkdirAll(right, 0o700), os.Symlink(varLib, link), os.Lchown(link, billetID, billetID)))
		before := exitsWith(t, 2, h.command("status", link))
		harness.Wants(t, before, "server.state_dir?")
		harness.WantsNot(t, before, "Private keys were written")

		output := exitsWith(t, 0, h.command(command, varLib, flags...))
		harness.Wants(t, output, "Is "+varLib+" billet's server.state_dir?", "Private keys were written there")
		harness.WantsNot(t, before+output, "chown")

		undo := manual.Guide(t, "permissions").CodeWith("ca.superseded-mistyped", "shell")
		shellIn(t, varLib, strings.Replace(undo, "WRONG_DIRECTORY", varLib, 1))
		harness.Wants(t, exitsWith(t, 0, h.command(command, right, flags...)), "chown -R billet: "+right+"/")
	}
}
