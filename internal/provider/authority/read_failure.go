package authority

import (
	"errors"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// readFailure classifies the error of a refresh for the plan that reports the error. The recorded
// observation keeps only the error's text, from which no summary or remedy can be derived.
type readFailure struct {
	Summary, Message, Advice string
	// Link is "" in a state from an earlier release.
	Link advice.Section `json:",omitempty"`
}

func (f *readFailure) Error() string { return f.Message }

// Section returns the section of the manual for the original error.
func (f *readFailure) Section() advice.Section { return f.Link }

// readFailureOf returns nil if both sides were read.
func readFailureOf(observed wireshare.Observation) *readFailure {
	_, err := wireshare.Decide(observed, "", wireshare.Settings{}, time.Now())
	refusal, refused := errors.AsType[*wireshare.Refusal](err)
	if !refused || refusal.Cause == nil {
		return nil
	}
	return &readFailure{
		Summary: summaryOf(refusal), Message: refusal.Cause.Error(), Advice: explainCause(refusal.Cause),
		Link: situation.SectionOf(refusal),
	}
}

// attachToRefusal puts the classification back into a refusal that was decided from the record.
func (f *readFailure) attachToRefusal(err error) error {
	refusal, refused := errors.AsType[*wireshare.Refusal](err)
	if f != nil && refused && refusal.Cause != nil && refusal.Cause.Error() == f.Message {
		refusal.Cause = f
	}
	return err
}
