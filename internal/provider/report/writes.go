package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// Sentence reports the outcome of a call's writes. next is the remedy for an unknown outcome, as a
// sentence or "".
func Sentence(record failure.Writes, next string) string {
	succeeded := describe(record, failure.Written, "The %s succeeded. ")
	switch record.Outcome() {
	case failure.NotSent:
		return failure.NothingWritten
	case failure.Unknown:
		return strings.TrimSpace(
			describe(record, failure.Unknown, "It is not known whether the %s succeeded. ") +
				succeeded + next)
	}
	return strings.TrimSpace(
		succeeded + describe(record, failure.Refused, "The %s failed and had no effect."))
}

// describe formats the distinct writes that have the outcome, or returns "" if there are none.
func describe(record failure.Writes, outcome failure.Outcome, format string) string {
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
