package hostcmd_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/stores"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// wantSituation checks what the commands make of the host and the file store.
func wantSituation(t *testing.T, want situation.Situation, dir, store string) *wirecert.Damage {
	t.Helper()
	opened := stores.Config{Kind: stores.File, Place: store}.Open(nil, redact.New())
	observed, err := wireshare.Observe(t.Context(), opened, dir, wirecerttest.Deployment)
	must(t, err)
	refusal, run := observed.CheckReadable("").(*wireshare.Refusal), situation.Run{Spelling: situation.Commands}
	if situation.Of(refusal, run) != want {
		t.Errorf("wrong situation:\n%s", situation.Explain(refusal, run))
	}
	return observed.Local.Damage
}

func shellIn(t *testing.T, dir, script string) {
	t.Helper()
	shell := programs.Command(t, "sh", "-ec", script)
	shell.Dir = dir
	exitsWith(t, 0, shell)
}

// repairFromGuide runs the guide's commands for a damaged host, without the final adoption.
func repairFromGuide(t *testing.T, dir string) {
	t.Helper()
	script := manual.Guide(t, "ca-repair").Section("Adopt again").CodeWith("authority adopt")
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
				harness.Wants(t, h.run(failed, command, dir), current, "#repair-a-damaged-host")
			}
			want := situation.DamagedWithCopy
			if strings.Contains(damage, "ca-previous.*") { // a retirement removes the same files
				want = situation.DamagedAfterRetirement
			}
			if wantSituation(t, want, dir, f.Store).NoMarker != strings.Contains(damage, "authority-created") {
				t.Error("only a missing marker must be written")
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
	for damage, repair := range map[string]wirecert.Step{
		": >ca/ca.crt":               wirecert.RestoreFile,
		": >ca/ca.key":               wirecert.RestoreFile,
		": >ca/ca.crt; : >ca/ca.key": wirecert.RestorePair,
		"rm authority-created":       wirecert.RestoreMarker,
	} {
		t.Run(damage, func(t *testing.T) {
			t.Parallel()
			f := harness.NewFleet(t)
			dir, _ := f.Publisher()
			_, current := f.Rotate(dir)
			h, backup := &hosts{t: t, store: "file=" + f.Store}, paste.Quote(t.TempDir())
			shellIn(t, dir, "cp -p ca/* "+backup+"; "+damage)
			h.run(failed, "adopt", dir)
			for _, store := range []string{f.Store, f.Store + ".empty"} {
				if got := wantSituation(t, situation.DamagedWithoutCopy, dir, store).Repair; got != repair {
					t.Errorf("the repair is %s, want %s", got, repair)
				}
			}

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
	repair := func(dir string, want situation.Situation) {
		t.Helper()
		shellIn(t, dir, ": >ca/ca.crt")
		h.run(failed, "adopt", dir)
		wantSituation(t, want, dir, f.Store)
		repairFromGuide(t, dir)
		h.run(changed, "adopt", dir)
		h.run(unchanged, "status", dir)
	}
	h.run(changed, "adopt", beforeRotation)
	f.Rotate(serving)
	h.run(changed, "publish", serving)
	repair(beforeRotation, situation.DamagedBeforeRotation)

	h.run(changed, "adopt", beforeRetirement)
	f.Retire(serving)
	h.run(changed, "publish", serving)
	repair(beforeRetirement, situation.DamagedBeforeRetirement)
}

// consentFlags returns the command and the flags of a printed consent.
func consentFlags(t *testing.T, message string) (command string, flags []string) {
	t.Helper()
	words := strings.Fields(printed.Parse(message).Line(t, "--allow-replacing"))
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
		harness.Wants(t, message, "was rotated")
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
	message := exitsWith(t, 1, h.command("adopt", dir, "--fingerprint", published))
	harness.WantsNot(t, message, "--store file=-")
	harness.WantsNot(t, message, "--allow-replacing-published")
	harness.Wants(t, h.run(differs, "status", source), `"local":{"stage":"steady","fingerprint":"`+published)
	command, flags := consentFlags(t, message)
	h.run(changed, command, dir, flags...)
	harness.Wants(t, h.run(unchanged, "status", dir), published)

	f.Rotate(dir)
	message = exitsWith(t, 1, h.command("adopt", dir))
	harness.Wants(t, message, "#follow-a-rotation")
	harness.WantsNot(t, message, "--store file=-")
	harness.WantsNot(t, message, "--allow-replacing")
	h.run(changed, "publish", dir, "--store=file="+f.Store)
}
