package hostcmd_test

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestBinary_PrintsUsageAndVersion(t *testing.T) {
	bare := (&hosts{t: t}).bare
	harness.Wants(t, exitsWith(t, 1, bare()), "Usage: terraform-provider-billet COMMAND")
	harness.Wants(t, exitsWith(t, 0, bare("help", "adopt")), "Usage:")
	if command, flag := exitsWith(t, 0, bare("version")), exitsWith(t, 0, bare("--version")); command != flag {
		t.Errorf("version printed %q, and --version %q", command, flag)
	}

	harness.WantsNot(t, exitsWith(t, 1, bare("-----BEGIN\ncanary")), "canary")

	debug := bare("-debug")
	stdout, err := debug.StdoutPipe()
	must(t, err)
	must(t, debug.Start())
	line, _ := bufio.NewReader(stdout).ReadString('\n')
	harness.Wants(t, line, "Provider started")
	must(t, debug.Process.Signal(os.Interrupt))
	io.Copy(io.Discard, stdout)
	debug.Wait()
}

func TestFlags_AcceptQuotedAndPaddedValues(t *testing.T) {
	f, dir := harness.NewFleet(t), t.TempDir()
	f.Publisher()
	h := &hosts{t: t, store: "file=" + f.Store}
	h.run(changed, "adopt", dir)
	for _, format := range []string{`"%s"`, "%s\n", "'%s'\r\n", "\"%s\"\n", "\ufeff%s", " “%s” "} {
		decorate := func(value string) string { return fmt.Sprintf(format, value) }
		for _, store := range []string{decorate(h.store), "file=" + decorate(f.Store)} {
			h.run(unchanged, "status", decorate(dir), "--deployment", decorate(wirecerttest.Deployment), "--store", store,
				"--fingerprint", decorate(f.Local(dir)), "--region", decorate(harness.TestRegion), "--timeout", decorate("30"))
		}
	}
}

func TestFlags_ExplainMistakeWithoutQuotingValue(t *testing.T) {
	h, dir := &hosts{t: t, store: "file=" + filepath.Join(t.TempDir(), "store")}, t.TempDir()
	for _, test := range []struct{ command, flags, says string }{
		{"publish", "--allow-replacing-local=canary", "belongs to adopt and restore"},
		{"adopt", "--allow-replacing-published=canary", "belongs to publish and restore"},
		{"status", "--kms-key-id=canary", "belongs to publish and restore"},
		{"status", "--wait", "belongs to adopt."},
		{"publish", "--previous=canary", "belongs to restore."},
		{"adopt", "--wait 5m", "take no value"},
		{"adopt", "--timeout=5canary", "such as 30s"},
		{"adopt", "--timeout=-30", "such as 30s"},
		{"adopt", "--timeout=NaN", "such as 30s"},
		{"adopt", `--fingerprint=""`, "it is empty"},
		{"adopt", "--fingerprint --wait", "the value is missing"},
		{"adopt", "--store=file=/canary\nWarning", "several lines"},
		{"adopt", "--store=ssm_parameter=canary", "--store: it does not begin with a slash"},
		{"adopt", "-----BEGIN\ncanary", "not a valid flag"},
		{"adopt", "--wait=canary", "not a valid flag"},
	} {
		harness.Wants(t, h.run(failed, test.command, dir, strings.Split(test.flags, " ")...), test.says)
	}
	harness.WantsNot(t, h.printed.String(), "canary")
}
