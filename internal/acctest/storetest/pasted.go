package storetest

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// RunPrinted runs the message's AWS CLI command that contains marker against moto, and returns the
// output. The command gets no default region and none of the user's AWS configuration.
func RunPrinted(t *testing.T, server *moto.Server, message, marker string) string {
	t.Helper()
	cli, err := exec.LookPath("aws")
	if err != nil {
		programs.Missing(t, "aws on PATH")
	}
	// Older CLI versions ignore AWS_ENDPOINT_URL, so a shell function passes the flag.
	wrapper := "aws() { " + paste.Command(cli, "--endpoint-url", server.URL) + ` "$@"; }` + "\n"
	for line := range strings.Lines(printed.Parse(message).Line(t, marker)) {
		if !strings.Contains(line, marker) {
			continue
		}
		shell := exec.CommandContext(t.Context(), "sh", "-ec", wrapper+line)
		shell.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(),
			"AWS_ACCESS_KEY_ID=test", "AWS_SECRET_ACCESS_KEY=test", "AWS_EC2_METADATA_DISABLED=true"}
		out, err := shell.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v: %s", line, err, out)
		}
		return string(out)
	}
	t.Fatalf("no command contains %q: %s", marker, message)
	return ""
}
