package main

import (
	"strings"
	"testing"
)

func TestQuote_WrapsProseAndKeepsIndentedLines(t *testing.T) {
	var out strings.Builder
	word := strings.Repeat("x", 60)
	(&stage{out: &out}).quote(strings.ReplaceAll("X X\n    Row:  X X", "X", word))
	if got := strings.ReplaceAll(out.String(), word, "X"); got != "   | X\n   | X\n   |     Row:  X X\n" {
		t.Errorf("got:\n%s", got)
	}
}
