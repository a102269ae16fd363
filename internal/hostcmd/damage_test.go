package hostcmd_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const (
	wholeCopy   = "The store holds a whole copy"
	writeMarker = "write " + wirecerttest.Deployment + " into authority-created"
)

func shellIn(t *testing.T, dir, script string) {
	t.Helper()
	shell := programs.Command(t, "sh", "-ec", script)
	shell.Dir = dir
	exitsWith(t, 0, shell)
}

// repairFromGuide runs the guide's commands for a damaged host, without the final adoption.
func repairFromGuide(t *testing.T, dir string) {
	t.Helper()
	script := manual.Guide(t, "ca-repair").Section("Repair a damaged host").CodeWith("authority adopt")
	shellIn(t, dir, strings.NewReplacer("/var/lib/billet/server", paste.Quote(dir),
		"DEPLOYMENT_ID", wirecerttest.Deployment, "authority adopt", "true").Replace(script))
}

func TestDamagedHost_AdoptsFromAWholeStore(t *testing.T) {
	for name, damage := range map[string]string{
		"empty certificate":            ": >ca/ca.crt",
		"empty key":                    ": >ca/ca.key",
		"empty current pair":           ": >ca/ca.crt; : >ca/ca.key",
		"missing current pair":         "rm ca/ca.crt ca/ca.key",
		"truncated previous key":       "truncate -s 40 ca/ca-previous.key",
		"missing previous certificate": "rm ca/ca-previous.crt",
		"adoption killed after a key":  "rm ca/ca.crt ca/ca-previous.* authority-created",
		"adoption killed after a pair": "rm ca/ca-previous.* authority-created",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := harness.NewFleet(t)
			dir, _ := f.Publisher()
			old, current := f.Rotate(dir)
			h := &hosts{t: t, store: "file=" + f.Store}
			h.run(changed, "publish", dir)
			defer harness.Untouched(t, f.Store)()
			shellIn(t, dir, damage)
			for _, command := range []string{"status", "adopt", "publish"} {
				message := h.run(failed, command, dir)
				harness.Wants(t, message, wholeCopy, current, "move "+filepath.Join(dir, "ca")+" aside")
				harness.WantsNot(t, message, "backup")
				harness.WantsNot(t, message, "belongs here")
				if strings.Contains(message, writeMarker) != strings.Contains(damage, "authority-created") {
					t.Errorf("only a missing marker must be written:\n%s", message)
				}
			}
			repairFromGuide(t, dir)
			if state, err := wirecert.Read(dir, wirecerttest.Deployment); err != nil || !state.Marker {
				t.Errorf("billet could mint before the adoption: %v", err)
			}
			h.run(failed, "publish", dir)
			h.run(changed, "adopt", dir)
			harness.Wants(t, h.run(unchanged, "status", dir), `"previous_fingerprint":"`+old)
			h.run(unchanged, "publish", dir)
		})
	}
}

func TestDamagedHost_KeepsAnAuthorityThatTheStoreLacks(t *testing.T) {
	for damage, finding := range map[string]string{
		": >ca/ca.crt":               "which may be newer",
		": >ca/ca.key":               "which may be newer",
		": >ca/ca.crt; : >ca/ca.key": "do not show whether",
		"rm authority-created":       writeMarker + " if the authority belongs here",
	} {
		t.Run(damage, func(t *testing.T) {
			t.Parallel()
			f := harness.NewFleet(t)
			dir, _ := f.Publisher()
			_, current := f.Rotate(dir)
			h, backup := &hosts{t: t, store: "file=" + f.Store}, paste.Quote(t.TempDir())
			shellIn(t, dir, "cp -p ca/* "+backup+"; "+damage)
			message := h.run(failed, "adopt", dir)
			harness.Wants(t, message, "To keep this host's authority", "Only if the nodes trust")
			harness.Wants(t, message, finding)
			harness.WantsNot(t, message, wholeCopy)

			empty := h.run(failed, "status", dir, "--store=file="+f.Store+".empty")
			harness.Wants(t, empty, "may hold the only copy")
			harness.WantsNot(t, empty, "aside")

			shellIn(t, dir, "cp "+backup+"/* ca; echo "+wirecerttest.Deployment+" >authority-created")
			harness.Wants(t, h.run(changed, "publish", dir), `"published":{"stage":"rotating","fingerprint":"`+current)
		})
	}
}

func TestDamagedHost_IsNotCalledNewerIfItMissedAStepOfTheRotation(t *testing.T) {
	f := harness.NewFleet(t)
	serving, _ := f.Publisher()
	h := &hosts{t: t, store: "file=" + f.Store}
	beforeRotation, beforeRetirement := t.TempDir(), t.TempDir()
	repair := func(dir, finding, condition string) {
		t.Helper()
		shellIn(t, dir, ": >ca/ca.crt")
		message := h.run(failed, "adopt", dir)
		harness.Wants(t, message, finding, condition)
		harness.WantsNot(t, message, "newer")
		repairFromGuide(t, dir)
		h.run(changed, "adopt", dir)
		h.run(unchanged, "status", dir)
	}
	h.run(changed, "adopt", beforeRotation)
	old, _ := f.Rotate(serving)
	h.run(changed, "publish", serving)
	repair(beforeRotation, "as after a missed rotation or an undo", "Only if the nodes trust")

	h.run(changed, "adopt", beforeRetirement)
	f.Retire(serving)
	h.run(changed, "publish", serving)
	repair(beforeRetirement, "but not this host's previous authority, "+old, "Only if a node still needs")
}

// consentFlags returns the command and the flags of a printed consent.
func consentFlags(t *testing.T, message string) (command string, flags []string) {
	t.Helper()
	words := strings.Fields(harness.Pasted(t, message, "--allow-replacing"))
	return words[0], words[1:]
}

func TestUnpublishedRetirement_OffersOnlyThePublication(t *testing.T) {
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	h := &hosts{t: t, store: "file=" + f.Store}
	h.run(changed, "adopt", dir) // writes deployment-id
	_, current := f.Rotate(dir)
	f.Retire(dir)
	var message string
	for command, status := range map[string]int{"status": 2, "adopt": 1, "publish": 1} {
		message = exitsWith(t, status, h.command(command, dir))
		harness.Wants(t, message, "was rotated", "certificate names that predecessor")
		harness.WantsNot(t, message, "--allow-replacing-local")
	}
	command, flags := consentFlags(t, message)
	h.run(changed, command, dir, flags...)
	harness.Wants(t, h.run(unchanged, "status", dir), current)
}

func TestStdin_RefusalOffersOnlyCommandsThatRun(t *testing.T) {
	f, dir := harness.NewFleet(t), t.TempDir()
	source, published := f.Publisher()
	f.Mint(dir, wirecerttest.Options{})
	h := &hosts{t: t, store: "file=-", stdin: document(t, f)}
	message := exitsWith(t, 1, h.command("adopt", dir))
	harness.Wants(t, message, "pipe the same document into status", "run publish with the store itself")
	harness.WantsNot(t, message, "--store file=-")
	harness.WantsNot(t, message, "--allow-replacing-published")
	harness.Wants(t, h.run(differs, "status", source), `"local":{"stage":"steady","fingerprint":"`+published)
	command, flags := consentFlags(t, message)
	h.run(changed, command, dir, flags...)
	harness.Wants(t, h.run(unchanged, "status", dir), published)

	f.Rotate(dir)
	message = exitsWith(t, 1, h.command("adopt", dir))
	harness.Wants(t, message, "run publish with the store itself")
	harness.WantsNot(t, message, "--store file=-")
	harness.WantsNot(t, message, "--allow-replacing")
	h.run(changed, "publish", dir, "--store=file="+f.Store)
}
