package report

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/sent"
)

// W7: "nothing was written" is made from what was sent, and from nothing else.
func TestSentence_claims_that_nothing_was_written_only_where_that_is_known(t *testing.T) {
	const next = "The next plan shows it."
	for want, record := range map[string]sent.Record{
		"Nothing was written.": nil,
		"The update of x failed and had no effect.": {
			{What: "update of x", State: sent.Refused}, {What: "update of x", State: sent.Refused}},
		"The create of x succeeded.": {{What: "create of x", State: sent.Written}},
		"It is not known whether the update of x succeeded. " + next: {
			{What: "update of x", State: sent.Refused}, {What: "update of x", State: sent.Unknown}},
		"It is not known whether the stage of x succeeded. The create of x succeeded. " + next: {
			{What: "create of x", State: sent.Written}, {What: "stage of x", State: sent.Unknown}},
		"The create of x succeeded. The stage of x failed and had no effect.": {
			{What: "create of x", State: sent.Written}, {What: "stage of x", State: sent.Refused}},
	} {
		if got := Sentence(record, next); got != want {
			t.Errorf("%v: %q, want %q", record, got, want)
		}
	}
}
