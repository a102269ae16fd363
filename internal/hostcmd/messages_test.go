package hostcmd

import (
	"context"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag" //nolint:depguard // golden.Check renders diagnostics

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

func TestGoldenMessages(t *testing.T) {
	const old, next, dir = "SHA256:OLD", "SHA256:NEW", "/srv/billet state"
	local := wireshare.Consent{Attribute: wireshare.AllowReplacingLocal, Value: old}
	published := wireshare.Consent{Attribute: wireshare.AllowReplacingPublished, Value: next}
	var diags diag.Diagnostics
	for _, refusal := range []*wireshare.Refusal{
		{Err: wireshare.ErrNoAuthority},
		{Err: wireshare.ErrNothingToPublish, Published: old},
		{Err: wireshare.ErrUnexpected, Detail: old, Published: next},
		{Err: wireshare.ErrDiffer, Local: old, Published: next, Stray: []string{local.Attribute},
			Consents: []wireshare.Consent{published, local}},
		{Err: wireshare.ErrLocalAhead, Local: next, LocalPrevious: old, Published: old},
		{Err: wireshare.ErrPublishedPresents, Local: next, Published: next, PublishedPrevious: old},
		{Err: wireshare.ErrRetiredElsewhere, Local: next, LocalPrevious: old, Published: next,
			Consents: []wireshare.Consent{local}},
		{Err: wireshare.ErrPreviousDiffer, Local: next, LocalPrevious: old, Published: next,
			PublishedPrevious: "SHA256:OTHER"},
		{Err: wireshare.ErrExpired, Published: old},
		{Err: wireshare.ErrPublishedUnreadable, Cause: context.DeadlineExceeded},
	} {
		diags.AddError("(host command)", errorText(refusal))
	}
	for _, w := range []wireshare.Warning{
		{Kind: wireshare.WarnExpired}, {Kind: wireshare.WarnExpiresSoon},
		{Kind: wireshare.WarnNotYetValid}, {Kind: wireshare.WarnStandingConsent},
		{Kind: wireshare.WarnLeftovers, Names: []string{"ca.crt.new"}},
		{Kind: wireshare.WarnMisowned, Names: []string{dir + "/ca/ca.key"}},
		{Kind: wireshare.WarnStateDirOfRoot, Names: []string{dir}},
		{Kind: wireshare.WarnStoreExposed, Names: []string{"/mnt/share/ca.json"}},
	} {
		w.Fingerprint, w.Time = old, time.Date(2031, 3, 1, 12, 0, 0, 0, time.UTC)
		diags.AddWarning("(host command)", warningText(w, dir))
	}
	golden.Check(t, "host_commands", diags)
}
