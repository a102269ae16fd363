package provider_test

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// A killed Terraform cannot tell the provider to stop. A shell plays Terraform here, and the test
// detects the provider's exit by EOF on its standard output.
func TestProvider_ExitsWhenTerraformIsKilled(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	mirror, err := harness.BuiltProvider()
	if err != nil {
		t.Fatal(err)
	}
	found, err := filepath.Glob(filepath.Join(mirror, "*", "*", "*", "*", "*", "terraform-provider-billet*"))
	if err != nil || len(found) == 0 {
		t.Fatalf("no provider in %s: %v", mirror, err)
	}
	terraform := exec.CommandContext(t.Context(), "sh", "-c", `"$0" & wait`, found[0])
	terraform.Env = append(os.Environ(), "PLUGIN_PROTOCOL_VERSIONS=6", "TF_PLUGIN_MAGIC_COOKIE="+
		"d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2")
	output, err := terraform.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := terraform.Start(); err != nil {
		t.Fatal(err)
	}
	reader := bufio.NewReader(output)
	if line, err := reader.ReadString('\n'); err != nil || !strings.HasPrefix(line, "1|6|") {
		t.Fatalf("it serves nobody: %q, %v", line, err)
	}
	if err := terraform.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_, _ = io.Copy(io.Discard, reader)
	}()
	select {
	case <-ended:
	case <-time.After(20 * time.Second):
		t.Error("it goes on")
	}
	_ = terraform.Wait()
}
