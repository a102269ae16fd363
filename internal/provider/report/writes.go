package report

import (
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/sent"
)

// Sentence says what became of the requests of one call that write, in the only words for it. next
// is what a person does when that is not known, as a sentence or as nothing.
func Sentence(record sent.Record, next string) string {
	switch record.State() {
	case sent.Refused:
		return upper(names(record, sent.Refused)) + " refused."
	case sent.Written:
		text := upper(names(record, sent.Written)) + " carried out."
		if refused := names(record, sent.Refused); refused != "" {
			text += " " + upper(refused) + " refused."
		}
		return text
	case sent.Unknown:
		text := "Whether " + names(record, sent.Unknown) + " carried out is not known."
		if done := names(record, sent.Written); done != "" {
			text += " " + upper(done) + " carried out."
		}
		return strings.TrimSpace(text + " " + next)
	}
	return sent.Unwritten
}

// names are the requests with the outcome, each of them once, and the verb that follows them.
func names(record sent.Record, state sent.State) string {
	var what []string
	seen := map[string]bool{}
	for _, request := range record.With(state) {
		if !seen[request.What] {
			seen[request.What] = true
			what = append(what, "the "+request.What)
		}
	}
	switch last := len(what) - 1; last {
	case -1:
		return ""
	case 0:
		return what[0] + " was"
	default:
		return strings.Join(what[:last], ", ") + " and " + what[last] + " were"
	}
}

func upper(text string) string { return strings.ToUpper(text[:1]) + text[1:] }
