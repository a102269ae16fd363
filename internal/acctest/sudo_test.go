package acctest

import (
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// sudo-rs ignores a bare --preserve-env, and the original sudo logs the values of named variables.
func TestTakeOver_NamesTheCredentialsOnlyForSudoRs(t *testing.T) {
	programs.Require(t, "bash")
	const sudo = `sudo() { if [ "$1" = --version ]; then echo "$VERSION"; else echo "$1"; fi; }` + "\n"
	publish := manual.Guide(t, "take-over").CodeWith("--preserve-env", "shell")
	for version, want := range map[string]string{
		"Sudo version 1.9.13p3": "--preserve-env",
		"sudo-rs 0.2.15":        "--preserve-env=AWS_ACCESS_KEY_ID,AWS_SECRET_ACCESS_KEY,AWS_SESSION_TOKEN",
	} {
		shell := programs.Command(t, "bash", "-ec", sudo+publish)
		shell.Env = append(os.Environ(), "VERSION="+version)
		if got, err := shell.CombinedOutput(); err != nil || strings.TrimSpace(string(got)) != want {
			t.Errorf("%s got %q (%v), want %q", version, got, err, want)
		}
	}
}
