package hostcmd_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func shellIn(t *testing.T, dir, script string) {
	t.Helper()
	shell := programs.Command(t, "sh", "-ec", script)
	shell.Dir = dir
	exitsWith(t, 0, shell)
}

func TestDamagedHost_IsRefusedUntilRestoreMendsIt(t *testing.T) {
	r := newRotation(t, "file")
	defer harness.Untouched(t, r.cloud.Store)()
	shellIn(t, r.dir, ": >ca/ca.crt")
	for _, command := range []string{"status", "adopt", "publish"} {
		harness.Wants(t, r.run(failed, command, r.dir), r.latest, r.old, "command restore", "#repair-the-authority")
	}
	flags, _ := r.withConsent(r.dir, target(r.latest, r.old)...)
	r.run(changed, "restore", r.dir, flags...)
	r.run(unchanged, "status", r.dir)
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
	harness.Wants(t, message, "#repair-the-authority")
	harness.WantsNot(t, message, "--store file=-")
	harness.WantsNot(t, message, "--allow-replacing")
	h.run(changed, "publish", dir, "--store=file="+f.Store)
}
