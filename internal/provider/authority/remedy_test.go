package authority

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// After a mint that nobody answered this host holds nothing, and billet must not be started on it.
func TestAHalfMintedAuthorityIsToBeAppliedBeforeBilletStarts(t *testing.T) {
	for _, reason := range []error{
		wireshare.ErrPublishUnknown, wireshare.ErrNotConfirmed, wireshare.ErrOverwritten,
	} {
		err := sent.Whole(&wireshare.HalfMinted{Err: fmt.Errorf("%w: reset", reason)},
			sent.Record{{What: "publication", State: sent.Unknown}})
		text := remedyOf(err) + report.Sentence(sent.Of(err), howToCheckWrite)
		if !strings.Contains(text, "pply again before starting billet") ||
			strings.Contains(text, "this host holds") {
			t.Errorf("%v: %s", reason, text)
		}
		if text := remedyOf(errors.Unwrap(errors.Unwrap(err))); strings.Contains(text, "started") {
			t.Errorf("a publish, %v: %s", reason, text)
		}
	}
}
