package authority

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// If the publish of a minted authority is unconfirmed, the host holds no authority yet. billet must
// not start there, because billet would mint a different authority.
func TestRemedyOf_AsksToApplyAgainAfterUnfinishedMint(t *testing.T) {
	for _, reason := range []error{
		wireshare.ErrPublishUnknown, wireshare.ErrNotConfirmed, wireshare.ErrOverwritten,
	} {
		err := failure.SetWrites(&wireshare.HalfMinted{Err: fmt.Errorf("%w: reset", reason)},
			failure.Writes{{What: "publication", Outcome: failure.Unknown}})
		text := remedyOf(err) + report.Sentence(failure.WritesOf(err), unknownWriteOutcomeAdvice)
		if !strings.Contains(text, "pply again before starting billet") ||
			strings.Contains(text, "this host holds") {
			t.Errorf("%v: %s", reason, text)
		}
		if text := remedyOf(errors.Unwrap(errors.Unwrap(err))); strings.Contains(text, "started") {
			t.Errorf("a publish, %v: %s", reason, text)
		}
	}
}
