package hostcmd_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestStatus_PrintedChmodRepairsFile(t *testing.T) {
	f := harness.NewFleet(t)
	f.Publisher()
	dir := f.Host()
	must(t, os.Mkdir(dir, 0o700))
	h := &hosts{t: t, store: "file=" + f.Store}
	h.run(changed, "adopt", dir)
	for path, want := range map[string]ending{
		filepath.Join(dir, "ca", "ca.key"): failed, f.Store: unchanged,
	} {
		must(t, os.Chmod(path, 0o644))
		h.printed.Reset()
		h.run(want, "status", dir)
		output := h.printed.String()
		if strings.Contains(output, "\n\n\n") {
			t.Errorf("surplus blank lines in:\n%s", output)
		}
		must(t, exec.CommandContext(t.Context(), "sh", "-ec", harness.Pasted(t, output, "chmod")).Run())
		harness.WantsNot(t, h.run(unchanged, "status", dir), "chmod")
	}
}
