package harness

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// Pasted returns the first block to paste that contains the marker, exactly as printed.
func Pasted(t *testing.T, output, marker string) string {
	t.Helper()
	return strings.Trim(paste.Block(printed.Parse(output).Line(t, marker)), "\n") + "\n"
}
