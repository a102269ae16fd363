package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/sent"
)

// Sentence reports the outcome of a call's writes. next is the remedy for an unknown outcome, as a
// sentence or "".
func Sentence(record sent.Record, next string) string {
	succeeded := describe(record, sent.Written, "The %s succeeded. ")
	switch record.State() {
	case sent.Nothing:
		return sent.Unwritten
	case sent.Unknown:
		return strings.TrimSpace(
			describe(record, sent.Unknown, "It is not known whether the %s succeeded. ") + succeeded + next)
	}
	return strings.TrimSpace(
		succeeded + describe(record, sent.Refused, "The %s failed and had no effect."))
}

// describe formats the distinct writes that have the outcome, or returns "" if there are none.
func describe(record sent.Record, outcome sent.State, format string) string {
	var writes []string
	for _, request := range record.With(outcome) {
		if !slices.Contains(writes, request.What) {
			writes = append(writes, request.What)
		}
	}
	if len(writes) == 0 {
		return ""
	}
	return fmt.Sprintf(format, strings.Join(writes, " and the "))
}
