package acctest

import (
	"errors"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

func TestAccLeaks_FindsPieceOfKeyInStatePlanAndTraceLog(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	directory := t.TempDir()
	terraform, err := NewTerraform(directory, t.TempDir(), "TF_LOG=TRACE", "TF_LOG_PATH=trace.log")
	if err != nil {
		t.Fatal(err)
	}
	// An instance's key reaches all three files.
	write(t, filepath.Join(directory, "main.tf"),
		fmt.Appendf(nil, `resource "terraform_data" "leak" { for_each = toset([%q]) }`, b64(binaryKey)[5:23]))
	for _, arguments := range [][]string{{"plan", "-out=1.tfplan"}, {"apply", "1.tfplan"}} {
		if run, err := terraform.Run(t.Context(), arguments...); err != nil || run.ExitCode != 0 {
			t.Fatalf("terraform %v: %v\n%s", arguments, err, run.Output())
		}
	}
	for _, name := range []string{"terraform.tfstate", "1.tfplan", "trace.log"} {
		path := filepath.Join(directory, name)
		if _, err := Leaks(path, [][]byte{[]byte(binaryKey)}); !errors.Is(err, errKeyMaterial) {
			t.Errorf("%s: the piece was not found: %v", name, err)
		}
		if _, err := Leaks(path, [][]byte{[]byte(binaryKey[16:])}); err != nil {
			t.Errorf("the key's second half was not quoted: %v", err)
		}
	}
}
