package wireshare_test

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// The warning tells the user whether nodes are cut off. During a rotation the old authority is
// kept, so no node is.
func TestWarnReplaces_SaysWhetherOldAuthorityIsKept(t *testing.T) {
	ahead := holds("N", replaced("O"), previous("O"))
	for name, test := range map[string]struct {
		local, published side
		settings         settings
		carried          bool
	}{
		"a rotation that is published": {ahead, holds("O"), allowPublished("O"), true},
		"a rotation that is adopted":   {holds("O"), ahead, allowLocal("O"), true},
		"a rotation that is over":      {holds("O"), holds("N", replaced("O")), allowLocal("O"), false},
		"a stranger":                   {holds("X"), holds("Y"), allowLocal("X"), false},
	} {
		t.Run(name, func(t *testing.T) {
			d, err := wireshare.Decide(wireshare.Observation{Deployment: deployment, Local: test.local,
				Published: test.published}, "", test.settings, now())
			i := slices.IndexFunc(d.Warnings, func(w wireshare.Warning) bool {
				return w.Kind == wireshare.WarnReplaces
			})
			if err != nil || i < 0 || d.Warnings[i].Carried != test.carried {
				t.Errorf("the warnings are %+v, %v", d.Warnings, err)
			}
		})
	}
}

// If a second rotation starts before the first is retired, the replaced side's previous authority
// is dropped.
func TestWarnReplaces_NamesDroppedPreviousAuthority(t *testing.T) {
	next, inRotation := holds("M", replaced("N"), previous("N")), holds("N", previous("O"))
	for name, test := range map[string]struct {
		local, published side
		settings         settings
		along            string
	}{
		"adopted":             {inRotation, next, allowLocal("N"), fp("O")},
		"published":           {next, inRotation, allowPublished("N"), fp("O")},
		"published by itself": {next, inRotation, settings{PublishRotations: true, PriorLocalPrevious: fp("O")}, fp("O")},
		"a stranger":          {inRotation, holds("X"), allowLocal("N"), fp("O")},
		"back to the old one": {inRotation, holds("O", previous("N")), allowLocal("N"), ""},
		"both retire it":      {inRotation, holds("X", previous("O")), allowLocal("N"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			d, err := wireshare.Decide(wireshare.Observation{Deployment: deployment, Local: test.local,
				Published: test.published}, "", test.settings, now())
			i := slices.IndexFunc(d.Warnings, func(w wireshare.Warning) bool {
				return w.Kind == wireshare.WarnReplaces
			})
			if err != nil || i < 0 || d.Warnings[i].Along != test.along {
				t.Errorf("the warnings are %+v, %v", d.Warnings, err)
			}
		})
	}
}

// inOverlap returns a side that is rotating, with each key's name in place of its certificate.
func inOverlap(current, old string, change ...func(*wirecert.Info)) side {
	s := holds(current, append(change, previous(old))...)
	s.Info.CertificatePEM, s.Info.TrustBundlePEM = current, current+old
	return s
}

// named returns the fingerprints that the warnings of one kind name.
func named(d wireshare.Decision, kind wireshare.WarningKind) (fingerprints string) {
	for _, w := range d.Warnings {
		if w.Kind == kind {
			fingerprints += w.Fingerprint + w.Other
		}
	}
	return fingerprints
}

func TestDecide_NamesPreviousAuthorityThatReturnsToHost(t *testing.T) {
	back := inOverlap("N", "O")
	retired := func(s settings) settings {
		s.Remembers, s.PriorTrustBundlePEM = true, cmp.Or(s.PriorTrustBundlePEM, "N")
		return s
	}
	for name, test := range map[string]struct {
		local, published side
		prior            string
		settings         settings
		want             string
	}{
		"the store has it too":     {back, back, "N", retired(settings{}), "O"},
		"the store is empty":       {back, absent(), "N", retired(settings{}), "O"},
		"the store is overwritten": {back, holds("X"), "N", retired(allowPublished("X")), "O"},
		"a different one was recorded": {back, back, "N",
			retired(settings{PriorLocalPrevious: fp("X"), PriorTrustBundlePEM: "NX"}), "O"},
		"a reissued certificate is adopted": {back, inOverlap("N", "O", reissuedAs("another")), "N",
			retired(allowLocal("N")), "O"},

		"the last apply recorded it": {back, back, "N", retired(settings{PriorLocalPrevious: fp("O")}), ""},
		"the trust bundle holds it":  {back, back, "N", retired(settings{PriorTrustBundlePEM: "NO"}), ""},
		"a replacement":              {back, back, "N", settings{}, ""},
		"an ordinary rotation":       {back, back, "O", retired(settings{}), ""},
		"the apply drops it":         {back, holds("N"), "N", retired(allowLocal("O")), ""},
		"the apply rotates":          {back, inOverlap("M", "O"), "N", retired(allowLocal("N")), ""},
		"no previous authority":      {holds("N"), holds("N"), "N", retired(settings{}), ""},
		"a foreign host is repaired": {inOverlap("X", "O"), back, "N", retired(allowLocal("X")), "O"},
	} {
		t.Run(name, func(t *testing.T) {
			o := wireshare.Observation{Deployment: deployment, Local: test.local, Published: test.published}
			d, err := wireshare.Decide(o, fp(test.prior), test.settings, now())
			want := ""
			if test.want != "" {
				want = fp(test.prior) + fp(test.want)
			}
			if got := named(d, wireshare.WarnPreviousBack); err != nil || got != want {
				t.Errorf("the warning names %q, want %q: %v", got, want, err)
			}
		})
	}
}

func TestPreview_NamesPreviousAuthorityThatHostLacks(t *testing.T) {
	rotating := inOverlap("N", "O")
	for name, test := range map[string]struct {
		local, published side
		plan             wireshare.Plan
		want             string
	}{
		"a new host":           {absent(), rotating, wireshare.Plan{}, "O"},
		"lost files":           {marked(), rotating, wireshare.Plan{Accepted: fp("N")}, "O"},
		"two missed rotations": {holds("X"), rotating, wireshare.Plan{Accepted: fp("X"), Settings: allowLocal("X")}, "O"},

		"one missed rotation":   {holds("O"), rotating, wireshare.Plan{Accepted: fp("O"), Settings: allowLocal("O")}, ""},
		"the same previous":     {inOverlap("X", "O"), rotating, wireshare.Plan{Settings: allowLocal("X")}, ""},
		"a publication":         {holds("X"), rotating, wireshare.Plan{Settings: allowPublished("N")}, ""},
		"no previous authority": {absent(), holds("N"), wireshare.Plan{}, ""},
		"no host":               {side{State: wireshare.NoHost}, rotating, wireshare.Plan{}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			o := wireshare.Observation{Deployment: deployment, Local: test.local, Published: test.published}
			d, err := test.plan.Preview(o, now())
			if got := named(d, wireshare.WarnPreviousUnchecked); err != nil || got != fp(test.want) {
				t.Errorf("the warning names %q, want %q: %v", got, fp(test.want), err)
			}
		})
	}
}

// Both certificates have the same fingerprint, so the message tells them apart by date.
func TestDecide_NamesDatesOfReissuedCertificates(t *testing.T) {
	_, err := wireshare.Decide(wireshare.Observation{Deployment: deployment, Local: holds("F"),
		Published: holds("F", reissuedAs("another"), from(-48*time.Hour))}, "", settings{}, now())
	refusal, ok := errors.AsType[*wireshare.Refusal](err)
	if !ok || !strings.Contains(refusal.Detail, "this host's certificate is valid from 2026-11-30T11:00:00Z") ||
		!strings.Contains(refusal.Detail, "published certificate from 2026-11-28T12:00:00Z") {
		t.Errorf("%v", err)
	}
}
