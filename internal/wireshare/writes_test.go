package wireshare_test

import (
	"context"
	"errors"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// failing is a store whose conditional put fails.
type failing struct {
	wireshare.Store
	err error
}

func (f failing) SwapAuthority(context.Context, []byte, wireshare.Version) error { return f.err }

var errDenied = afterWrite(errors.New("denied"), failure.Refused)

// Diagnostics describe the writes from this record, so each outcome must be exact.
func TestPublish_ReportsWriteOutcomes(t *testing.T) {
	mint := settings{MintIfAbsent: true}
	for name, c := range map[string]struct {
		fails error
		want  failure.Outcome
	}{
		"carried out":                  {nil, failure.Written},
		"the answer was lost":          {errUnreachable, failure.Unknown},
		"refused before, id written":   {errDenied, failure.Written},
		"somebody else published here": {afterWrite(wireshare.ErrOverwritten, failure.Written), failure.Written},
	} {
		dir := t.TempDir()
		var store wireshare.Store = &memory{}
		if c.fails != nil {
			store = failing{store, c.fails}
		}
		res, err := wireshare.Publish(t.Context(), store, dir, deployment, wireshare.Plan{Settings: mint})
		record := failure.WritesOf(err)
		if err == nil {
			record = res.Writes
		}
		if record.Outcome() != c.want {
			t.Errorf("%s: %v, %v", name, record, err)
		}
	}
}

// An adoption that fails before it has replaced the authority leaves the consent unspent.
func TestPublish_SpendsLocalConsentOnlyIfAuthorityWasReplaced(t *testing.T) {
	old, next := newAuthority(t, wirecerttest.Options{}, nil), newAuthority(t, wirecerttest.Options{}, nil)
	// macOS and some file systems cannot exchange two names, so ca/ is absent between two renames.
	for mode, exchangeErr := range map[string]error{"exchange": nil, "renames": errors.ErrUnsupported} {
		t.Run(mode, func(t *testing.T) {
			spent := map[bool]int{}
			for at := 1; ; at++ {
				dir, count := install(t, old), 0
				ctx := safefile.WithStep(t.Context(), func(step string) error {
					if count++; count >= at {
						return errors.New("the disk is full")
					}
					if step == "exchange ca" {
						return exchangeErr
					}
					return nil
				})
				res, err := wireshare.Publish(ctx, &memory{body: encode(t, next)}, dir, deployment,
					wireshare.Plan{Settings: settings{AllowReplacingLocal: old.Info().Fingerprint}})
				held := local(t, dir)
				replaced := held != nil && held.Info().Fingerprint != old.Info().Fingerprint
				if (res.Spent != nil) != replaced {
					t.Errorf("step %d: replaced %v, spent %v", at, replaced, res.Spent)
				}
				spent[replaced]++
				if err == nil {
					break
				}
			}
			if spent[true] < 2 || spent[false] < 5 {
				t.Errorf("%v: not every case was tried", spent)
			}
		})
	}
}

func TestPublish_SpendsConsentIfStoreMayHaveChanged(t *testing.T) {
	old, next := newAuthority(t, wirecerttest.Options{}, nil), newAuthority(t, wirecerttest.Options{}, nil)
	for name, c := range map[string]struct {
		fails error
		spent bool
	}{
		"published":       {nil, true},
		"response lost":   {errUnreachable, true},
		"not confirmed":   {afterWrite(wireshare.ErrNotConfirmed, failure.Written), true},
		"denied":          {errDenied, false},
		"lost every race": {afterWrite(wireshare.ErrChanged, failure.Refused), false},
		"only staged":     {afterWrite(wireshare.ErrNotPublished, failure.Written), false},
	} {
		store := failing{&memory{body: encode(t, old)}, c.fails}
		res, err := wireshare.Publish(t.Context(), store, install(t, next), deployment,
			wireshare.Plan{Settings: settings{AllowReplacingPublished: old.Info().Fingerprint}})
		if !errors.Is(err, c.fails) || (res.Spent != nil) != c.spent {
			t.Errorf("%s: spent %v, %v", name, res.Spent, err)
		}
	}
}

func TestPublish_RefusalReportsNoWrites(t *testing.T) {
	_, err := wireshare.Publish(t.Context(), &memory{}, t.TempDir(), deployment, wireshare.Plan{})
	if !errors.Is(err, wireshare.ErrNothingToAdopt) || failure.WritesOf(err).Outcome() != failure.NotSent {
		t.Errorf("%v, %v", failure.WritesOf(err), err)
	}
}

// A create receives no private state, so apply compares only the planned attributes.
func TestReview_RefusesUnplannedPreviousPairOrCertificate(t *testing.T) {
	dir := install(t, newAuthority(t, wirecerttest.Options{}, nil))
	shown := local(t, dir).Info()
	for name, after := range map[string]wireshare.After{
		"a previous pair":    {Previous: "SHA256:x", CertificatePEM: shown.CertificatePEM},
		"a certificate anew": {CertificatePEM: "another"},
	} {
		store := &memory{}
		_, err := wireshare.Publish(t.Context(), store, dir, deployment, wireshare.Plan{
			Reviewed: &wireshare.Reviewed{Fingerprint: shown.Fingerprint, After: &after},
		})
		if !errors.Is(err, wireshare.ErrPlanChanged) || failure.WritesOf(err).Outcome() != failure.NotSent {
			t.Errorf("%s: %v", name, err)
		}
	}
	after := wireshare.After{CertificatePEM: shown.CertificatePEM}
	_, err := wireshare.Publish(t.Context(), &memory{}, dir, deployment, wireshare.Plan{
		Reviewed: &wireshare.Reviewed{Fingerprint: shown.Fingerprint, After: &after},
	})
	if err != nil {
		t.Errorf("what the plan showed was refused: %v", err)
	}
}

// The store was empty at plan time, so apply must not overwrite an authority published since.
func TestReview_RefusesUnplannedReplacement(t *testing.T) {
	dir, store := install(t, newAuthority(t, wirecerttest.Options{}, nil)), &memory{}
	if err := runPublish(t, store, dir); err != nil {
		t.Fatal(err)
	}
	old, _, err := wirecerttest.Rotate(t.Context(), dir, deployment)
	if err != nil {
		t.Fatal(err)
	}
	shown := local(t, dir).Info()
	for _, replaced := range []string{"", old} { // the second case writes, so it must come last
		var want error
		if replaced == "" {
			want = wireshare.ErrPlanChanged
		}
		_, err := wireshare.Publish(t.Context(), store, dir, deployment, wireshare.Plan{
			Settings: wireshare.Settings{PublishRotations: true},
			Reviewed: &wireshare.Reviewed{Fingerprint: shown.Fingerprint, After: &wireshare.After{
				Previous: old, CertificatePEM: shown.CertificatePEM, Replaced: replaced}},
		})
		if !errors.Is(err, want) {
			t.Errorf("planned to replace %q: %v", replaced, err)
		}
	}
}
