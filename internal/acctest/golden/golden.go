// Package golden compares rendered diagnostics with the files in
// internal/provider/testdata/diagnostics, where a reviewer can read them together.
package golden

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/mitchellh/go-wordwrap"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// screen is the most lines that a diagnostic may have. Rare remedies belong in a guide.
const screen = 25

// maxWords is the most words that an error may have, without its facts and its lines to paste.
const maxWords = 90

// CheckRefusals is Check, and also checks the shape of each error.
func CheckRefusals(t *testing.T, name string, diags []diag.Diagnostic) {
	t.Helper()
	for _, d := range diag.Diagnostics(diags).Errors() {
		CheckShape(t, d.Detail())
	}
	Check(t, name, diags)
}

// CheckShape requires a refusal to be short, to offer at most two lines to paste, and to end with a link.
func CheckShape(t testing.TB, detail string) {
	t.Helper()
	checkLength(t, detail)
	switch refusal := printed.Parse(detail); {
	case strings.Count(strings.Join(refusal.Lines, "\n"), "\n") > 1:
		t.Errorf("the refusal has more than two lines to paste:\n%s", detail)
	case !strings.HasSuffix(strings.TrimSpace(detail), refusal.Link.String()):
		t.Errorf("the refusal does not end with a link:\n%s", detail)
	}
}

func checkLength(t testing.TB, detail string) {
	t.Helper()
	if words := printed.Parse(detail).Words; words > maxWords {
		t.Errorf("the error has %d words, want at most %d:\n%s", words, maxWords, detail)
	}
}

// Check compares the diagnostics, as Terraform prints them, with NAME.txt. With UPDATE_GOLDEN set,
// Check writes the file instead.
func Check(t *testing.T, name string, diags []diag.Diagnostic) {
	t.Helper()
	var text strings.Builder
	for _, d := range diags {
		if d.Severity() == diag.SeverityError {
			checkLength(t, d.Detail())
		}
		start := text.Len()
		fmt.Fprintf(&text, "%s: %s\n\n", d.Severity(), d.Summary())
		for line := range strings.SplitSeq(paste.Tidy(d.Detail()), "\n") {
			if !strings.HasPrefix(line, " ") {
				line = wordwrap.WrapString(line, 77)
			}
			text.WriteString(line + "\n")
		}
		if lines := strings.Count(text.String()[start:], "\n"); lines > screen {
			t.Errorf("%q has %d lines, and a screen has %d", d.Summary(), lines, screen)
		}
		text.WriteString(strings.Repeat("-", 77) + "\n")
	}
	_, source, _, _ := runtime.Caller(0)
	path := filepath.Join(filepath.Dir(source), "../../provider/testdata/diagnostics", name+".txt")
	if os.Getenv("UPDATE_GOLDEN") != "" {
		if err := os.WriteFile(path, []byte(text.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(path); err != nil || string(want) != text.String() {
		t.Errorf("%s is out of date (%v). Run this test with UPDATE_GOLDEN=1 and review the diff.", path, err)
	}
}
