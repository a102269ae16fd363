package wireshare_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// Short names for the tables below, in which each letter stands for a key.
type (
	side     = wireshare.Side
	settings = wireshare.Settings
	kinds    = []wireshare.WarningKind
)

// now is the time of every decision here.
func now() time.Time { return time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC) }

// fp is a valid fingerprint for a letter.
func fp(letter string) string {
	if letter == "" {
		return ""
	}
	return "SHA256:" + strings.Repeat(letter, 42) + "A"
}

// holds returns a side with an authority that is valid for five years.
func holds(key string, change ...func(*wirecert.Info)) side {
	info := wirecert.Info{
		Fingerprint: fp(key), CertificateSHA256: "certificate of " + key,
		NotBefore: now().Add(-time.Hour), NotAfter: now().Add(5 * 365 * 24 * time.Hour),
	}
	for _, c := range change {
		c(&info)
	}
	return side{State: wireshare.Whole, Info: info}
}

func previous(key string) func(*wirecert.Info) {
	return func(i *wirecert.Info) {
		i.PreviousFingerprint = fp(key)
		i.PreviousCertificateSHA256 = "certificate of " + key
	}
}

func previousUntil(left time.Duration) func(*wirecert.Info) {
	return func(i *wirecert.Info) { i.PreviousNotAfter = now().Add(left) }
}

func replaced(key string) func(*wirecert.Info) {
	return func(i *wirecert.Info) { i.Replaces = fp(key) }
}

func reissuedAs(text string) func(*wirecert.Info) {
	return func(i *wirecert.Info) { i.CertificateSHA256 = text }
}

func until(d time.Duration) func(*wirecert.Info) {
	return func(i *wirecert.Info) { i.NotAfter = now().Add(d) }
}

func from(d time.Duration) func(*wirecert.Info) {
	return func(i *wirecert.Info) { i.NotBefore = now().Add(d) }
}

func absent() side { return side{State: wireshare.Absent} }

func marked() side { return side{State: wireshare.Absent, Marker: true} }

func unreadable() side { return side{State: wireshare.Unreadable, Reason: "a reason"} }

// row is a row of the decision table, with or without a consent.
type row struct {
	local, published side
	prior            string
	settings         settings
	// A row expects either an action and the replaced key, or a refusal and its offered consents.
	action   wireshare.Action
	gone     string
	refusal  error
	offers   []string
	warnings kinds
}

func allowPublished(key string) settings { return settings{AllowReplacingPublished: fp(key)} }

func allowLocal(key string) settings { return settings{AllowReplacingLocal: fp(key)} }

// rows returns the expected decision table.
func rows() map[string]row {
	mint := settings{MintIfAbsent: true}
	const hold, publish, adopt = wireshare.ActionHold, wireshare.ActionPublish,
		wireshare.ActionAdopt
	ahead := holds("N", replaced("O"), previous("O"))
	return map[string]row{
		"nothing anywhere mints": {local: absent(), published: absent(), settings: mint,
			action: wireshare.ActionMint, warnings: kinds{wireshare.WarnMint}},
		"nothing anywhere with prior state never mints": {local: absent(), published: absent(),
			settings: mint, prior: "F", refusal: wireshare.ErrGone},
		"nothing anywhere without mint_if_absent": {local: absent(), published: absent(),
			refusal: wireshare.ErrNothingToAdopt},
		"a marker without an authority never mints": {local: marked(), published: absent(),
			settings: mint, refusal: wireshare.ErrLost},
		"an unfinished installation never mints": {
			local:     side{State: wireshare.Absent, Interrupted: true},
			published: absent(), settings: mint, refusal: wireshare.ErrLost},
		"an empty host adopts": {local: absent(), published: holds("F"), action: adopt},
		"an empty host with a marker adopts": {local: marked(), published: holds("F"),
			action: adopt},
		"an empty host with prior state adopts": {local: absent(), published: holds("F"),
			prior: "F", action: adopt, warnings: kinds{wireshare.WarnDirectoryGone}},
		"an empty host does not go back into a rotation": {local: absent(), prior: "F", settings: settings{Remembers: true},
			published: holds("F", previous("O")), refusal: wireshare.ErrOlderCopy, offers: []string{"local O"}},
		"an empty host goes back into a rotation by consent": {local: absent(), prior: "F", settings: settings{Remembers: true, AllowReplacingLocal: fp("O")},
			published: holds("F", previous("O")), action: adopt, warnings: kinds{wireshare.WarnDirectoryGone}},
		"an empty host comes back in the middle of a rotation": {local: absent(), prior: "F",
			settings: settings{Remembers: true, PriorLocalPrevious: fp("O")}, published: holds("F", previous("O")),
			action: adopt, warnings: kinds{wireshare.WarnDirectoryGone}},
		"an authority that was taken back goes to no empty store": {prior: "O", published: absent(), local: ahead,
			settings: settings{PriorReplaced: fp("N")}, refusal: wireshare.ErrAcceptedGone, offers: []string{"published O"}},
		"a rotation that was taken back is not published again": {prior: "O", published: holds("O"), local: ahead,
			settings: settings{PriorReplaced: fp("N"), PublishRotations: true}, refusal: wireshare.ErrLocalAhead,
			offers: []string{"published O"}},
		"a replacement knows nothing of a rotation that is over": {local: absent(), prior: "F",
			published: holds("F", previous("O")), action: adopt, warnings: kinds{wireshare.WarnDirectoryGone}},
		"a host that comes with a move has lost nothing": {
			local: side{State: wireshare.Absent, DeploymentIDMissing: true}, published: holds("F"),
			prior: "F", settings: settings{Moved: true}, action: adopt,
			warnings: kinds{wireshare.WarnFirstRun}},
		"a host that comes with a move has retired nothing": {local: holds("N"),
			published: holds("N", previous("O")), prior: "O", settings: settings{Moved: true},
			refusal: wireshare.ErrPublishedPresents, offers: []string{"published O"}},
		"an empty host with prior state adopts no other": {local: absent(),
			published: holds("G"), prior: "F", refusal: wireshare.ErrAcceptedGone,
			offers: []string{"local F"}},
		"an empty host with prior state adopts no successor unasked": {local: absent(),
			published: holds("N", replaced("F"), previous("F")), prior: "F",
			refusal: wireshare.ErrAcceptedGone, offers: []string{"local F"}},
		"an empty host with prior state adopts another by consent": {local: absent(),
			published: holds("G"), prior: "F", settings: allowLocal("F"), action: adopt,
			warnings: kinds{wireshare.WarnAcceptedChanged}},
		"an empty store gets no stranger": {local: holds("X"), published: absent(), prior: "F",
			refusal: wireshare.ErrAcceptedGone, offers: []string{"published F"},
			warnings: kinds{}},
		"an empty store gets a stranger by consent": {local: holds("X"), published: absent(),
			prior: "F", settings: allowPublished("F"), action: publish,
			warnings: kinds{wireshare.WarnCopyGone, wireshare.WarnAcceptedChanged}},
		"an empty store gets what replaced the accepted one": {prior: "F", published: absent(),
			local: holds("N", replaced("F"), previous("F")), action: publish,
			warnings: kinds{wireshare.WarnCopyGone, wireshare.WarnAcceptedChanged}},
		"an empty store gets the first copy": {local: holds("F"), published: absent(),
			action: publish},
		"a copy that was gone is published again, with a warning": {local: holds("F"),
			published: absent(), prior: "F", action: publish,
			warnings: kinds{wireshare.WarnCopyGone}},
		"a new store gets its first copy": {local: holds("F"), published: absent(), prior: "F",
			settings: settings{NewStore: true}, action: publish},
		"both the same": {local: holds("F"), published: holds("F"), prior: "F", action: hold},
		"both the same and mid-rotation": {local: holds("F", previous("O")),
			published: holds("F", previous("O")), prior: "F", action: hold},
		"both the same and not what was accepted": {local: holds("G"), published: holds("G"),
			prior: "F", action: hold, warnings: kinds{wireshare.WarnAcceptedChanged}},
		"a re-issued certificate": {local: holds("F", reissuedAs("x")), published: holds("F"),
			refusal: wireshare.ErrReissued, offers: []string{"published F", "local F"}},
		"a re-issued certificate, published by consent": {settings: allowPublished("F"),
			local: holds("F", reissuedAs("x")), published: holds("F"), action: publish, gone: "F"},
		"a re-issued certificate, adopted by consent": {settings: allowLocal("F"),
			local: holds("F", reissuedAs("x")), published: holds("F"), action: adopt, gone: "F"},
		"a re-issued previous certificate": {local: holds("F", previous("O")),
			published: holds("F", previous("O"), func(i *wirecert.Info) {
				i.PreviousCertificateSHA256 = "x"
			}), refusal: wireshare.ErrReissued, offers: []string{"published F", "local F"}},
		"the host retired": {local: holds("F"), published: holds("F", previous("O")),
			settings: settings{PriorLocalPrevious: fp("O")}, action: publish,
			warnings: []wireshare.WarningKind{wireshare.WarnReplaces}},
		"the host retired the accepted one": {local: holds("F"), published: holds("F", previous("O")), prior: "O",
			action: publish, warnings: []wireshare.WarningKind{wireshare.WarnReplaces, wireshare.WarnAcceptedChanged}},
		"the host retired another": {local: holds("F"), published: holds("F", previous("O")),
			settings: settings{PriorLocalPrevious: fp("P")},
			refusal:  wireshare.ErrPublishedPresents, offers: []string{"published O"}},
		"the host never had what the published copy retires": {local: holds("F"),
			published: holds("F", previous("O")), refusal: wireshare.ErrPublishedPresents,
			offers: []string{"published O"}},
		"the published pair is dropped by consent": {local: holds("F"), settings: allowPublished("O"),
			published: holds("F", previous("O")), action: publish, gone: "F"},
		"the host has yet to retire": {local: holds("F", previous("O")), published: holds("F"),
			refusal: wireshare.ErrRetiredElsewhere, offers: []string{"local O"}},
		"the host's pair goes aside by consent": {local: holds("F", previous("O")),
			published: holds("F"), settings: allowLocal("O"), action: adopt, gone: "F"},
		"two previous pairs": {local: holds("F", previous("O")), settings: allowPublished("F"),
			published: holds("F", previous("P")), refusal: wireshare.ErrPreviousDiffer},
		"the host rotated": {local: ahead, published: holds("O"), prior: "O",
			refusal: wireshare.ErrLocalAhead, offers: []string{"published O", "rotations"}},
		"the host rotated, with consent": {local: ahead, published: holds("O"),
			settings: allowPublished("O"), action: publish, gone: "O"},
		"the host rotated, with publish_rotations": {local: ahead, published: holds("O"),
			settings: settings{PublishRotations: true}, action: publish, gone: "O"},
		"publish_rotations drops no authority that the host never held": {local: ahead, prior: "O",
			published: holds("O", previous("P")), settings: settings{PublishRotations: true},
			refusal: wireshare.ErrLocalAhead, offers: []string{"published O"}},
		"publish_rotations drops an authority that the host has retired": {local: ahead,
			published: holds("O", previous("P")), settings: settings{PublishRotations: true, PriorLocalPrevious: fp("P")},
			action: publish, gone: "O"},
		"an obstacle to an installation stops no publication": {published: absent(), action: publish,
			local: side{State: wireshare.Whole, Info: holds("F").Info, Obstacle: "in the way"}},
		"the host rotated as billet did before it wrote claims": {
			local: holds("N", previous("O")), published: holds("O"),
			settings: settings{PublishRotations: true}, action: publish, gone: "O"},
		"a claim without the previous pair proves nothing": {
			local: holds("N", replaced("O")), published: holds("O"),
			settings: settings{PublishRotations: true}, refusal: wireshare.ErrLocalAhead,
			offers: []string{"published O"}},
		"a claim without the previous pair, adopted by consent": {
			local: holds("N", replaced("O")), published: holds("O"),
			settings: allowLocal("N"), action: adopt, gone: "N"},
		"a claim of another proves nothing": {
			local: holds("N", replaced("P"), previous("O")), published: holds("O"),
			settings: settings{PublishRotations: true}, refusal: wireshare.ErrDiffer,
			offers: []string{"published O", "local N"}},
		"the host is behind": {local: holds("O"), published: ahead,
			settings: settings{PublishRotations: true}, refusal: wireshare.ErrLocalBehind,
			offers: []string{"local O"}},
		"the host is behind, with consent": {local: holds("O"), published: ahead,
			settings: allowLocal("O"), action: adopt, gone: "O"},
		"the host is behind a rotation that is over": {local: holds("O"),
			published: holds("N", replaced("O")), settings: allowLocal("O"), action: adopt,
			gone: "O"},
		"a host that is behind does not roll the fleet back": {local: holds("O"),
			published: ahead, settings: allowPublished("N"), refusal: wireshare.ErrLocalBehind,
			offers: []string{"local O"}},
		"strangers": {local: holds("X"), published: holds("Y"),
			settings: settings{PublishRotations: true}, refusal: wireshare.ErrDiffer,
			offers: []string{"published Y", "local X"}},
		"strangers, published by consent": {local: holds("X"), published: holds("Y"),
			settings: allowPublished("Y"), action: publish, gone: "Y"},
		"strangers, adopted by consent": {local: holds("X"), published: holds("Y"),
			settings: allowLocal("X"), action: adopt, gone: "X"},
		"strangers, consent for what is not there": {local: holds("X"), published: holds("Y"),
			settings: allowPublished("X"), refusal: wireshare.ErrDiffer,
			offers: []string{"published Y", "local X"}},
		"strangers, both consents": {local: holds("X"), published: holds("Y"),
			settings: settings{AllowReplacingPublished: fp("Y"), AllowReplacingLocal: fp("X")},
			refusal:  wireshare.ErrContradiction},
		"a rotation to publish, and consent to take it back": {local: ahead, published: holds("O"),
			settings: settings{PublishRotations: true, AllowReplacingLocal: fp("N")},
			refusal:  wireshare.ErrContradiction},
		"a rotation, and consents to both sides": {local: ahead, published: holds("O"),
			settings: settings{AllowReplacingPublished: fp("O"), AllowReplacingLocal: fp("N")},
			refusal:  wireshare.ErrContradiction},
		"a host that cannot be read": {local: unreadable(), published: holds("F"),
			settings: allowLocal("F"), refusal: wireshare.ErrLocalUnreadable},
		"a host that cannot be read and nothing published": {local: unreadable(),
			published: absent(), settings: mint, refusal: wireshare.ErrLocalUnreadable},
		"a store that cannot be read": {local: holds("F"), published: unreadable(),
			settings: allowPublished("F"), refusal: wireshare.ErrPublishedUnreadable},
		"a store that cannot be read and an empty host": {local: absent(),
			published: unreadable(), settings: mint, refusal: wireshare.ErrPublishedUnreadable},
	}
}

func TestDecide_MatchesDecisionTable(t *testing.T) {
	for name, r := range rows() {
		t.Run(name, func(t *testing.T) { r.check(t) })
	}
}

func (r row) check(t *testing.T) {
	t.Helper()
	o := wireshare.Observation{Deployment: deployment, Local: r.local, Published: r.published}
	d, err := wireshare.Decide(o, fp(r.prior), r.settings, now())
	if !errors.Is(err, r.refusal) || (err == nil) != (r.refusal == nil) {
		t.Fatalf("refusal %v, want %v", err, r.refusal)
	}
	if d.Action != r.action {
		t.Errorf("action %q, want %q", d.Action, r.action)
	}
	if gone := d.ReplacesLocal + d.ReplacesPublished; gone != fp(r.gone) {
		t.Errorf("%q goes, want %q", gone, fp(r.gone))
	}
	if refusal, ok := errors.AsType[*wireshare.Refusal](err); ok {
		checkRefusal(t, refusal, r)
	}
	// Every replacement causes a warning, even with consent.
	if r.gone != "" && r.refusal == nil {
		r.warnings = append(slices.Clone(r.warnings), wireshare.WarnReplaces)
	}
	var got kinds
	for _, w := range d.Warnings {
		got = append(got, w.Kind)
	}
	if !slices.Equal(got, r.warnings) {
		t.Errorf("warnings %v, want %v", got, r.warnings)
	}
}

// checkRefusal checks that a refusal gives the user both fingerprints and the consents to set.
func checkRefusal(t *testing.T, refusal *wireshare.Refusal, r row) {
	t.Helper()
	if refusal.Local != r.local.Info.Fingerprint ||
		refusal.Published != r.published.Info.Fingerprint ||
		refusal.LocalPrevious != r.local.Info.PreviousFingerprint ||
		refusal.PublishedPrevious != r.published.Info.PreviousFingerprint {
		t.Errorf("it does not carry what was found: %+v", refusal)
	}
	for _, f := range []string{
		refusal.Local, refusal.Published, refusal.LocalPrevious, refusal.PublishedPrevious,
	} {
		if !strings.Contains(explained(refusal), f) {
			t.Errorf("%s is not in %q", f, explained(refusal))
		}
	}
	names := map[string]string{
		"published": wireshare.AllowReplacingPublished, "local": wireshare.AllowReplacingLocal,
	}
	var want []wireshare.Consent
	for _, offer := range r.offers {
		who, key, ok := strings.Cut(offer, " ")
		if !ok {
			want = append(want, wireshare.Consent{
				Attribute: wireshare.PublishRotations, Value: "true",
			})
			continue
		}
		want = append(want, wireshare.Consent{Attribute: names[who], Value: fp(key)})
	}
	if !slices.Equal(refusal.Consents, want) {
		t.Errorf("it offers %v, want %v", refusal.Consents, want)
	}
}

// An expired authority is neither published nor adopted. If both sides already hold it, Decide only
// warns.
func TestDecide_RefusesToTransferExpiredAuthority(t *testing.T) {
	const day = 24 * time.Hour
	for name, r := range map[string]row{
		"expired, to be published": {local: holds("F", until(-time.Second)), published: absent(),
			refusal: wireshare.ErrExpired, warnings: kinds{wireshare.WarnExpired}},
		"expired, to be adopted": {local: absent(), published: holds("F", until(-time.Second)),
			refusal: wireshare.ErrExpired, warnings: kinds{wireshare.WarnExpired}},
		"expired, to be published by consent": {local: holds("X", until(-day)),
			published: holds("Y"), settings: allowPublished("Y"), refusal: wireshare.ErrExpired,
			warnings: kinds{wireshare.WarnExpired}},
		"expired, to be replaced by consent": {local: holds("X", until(-day)),
			published: holds("Y"), settings: allowLocal("X"), action: wireshare.ActionAdopt,
			gone: "X"},
		"expired and accepted": {local: holds("F", until(-day)),
			published: holds("F", until(-day)), prior: "F", action: wireshare.ActionHold,
			warnings: kinds{wireshare.WarnExpired}},
		"an expired one is still retired": {local: absent(), action: wireshare.ActionAdopt,
			published: holds("F", previous("O"), previousUntil(-day)),
			warnings:  kinds{wireshare.WarnExpired}},
		"the previous authority has just under 365 days left": {local: absent(), action: wireshare.ActionAdopt,
			published: holds("F", previous("O"), previousUntil(365*day-1)), warnings: kinds{wireshare.WarnExpiresSoon}},
		"the previous authority has 365 days left": {local: absent(), action: wireshare.ActionAdopt,
			published: holds("F", previous("O"), previousUntil(365*day))},
		"a warning about the current authority hides no expiry": {local: absent(), action: wireshare.ActionAdopt,
			published: holds("F", until(5*day), previous("O"), previousUntil(-day)),
			warnings:  kinds{wireshare.WarnExpiresSoon, wireshare.WarnExpired}},
		"five days left": {local: holds("F", until(5*day)), published: absent(),
			action: wireshare.ActionPublish, warnings: kinds{wireshare.WarnExpiresSoon}},
		"just under 365 days left": {local: absent(), published: holds("F", until(365*day-1)),
			action: wireshare.ActionAdopt, warnings: kinds{wireshare.WarnExpiresSoon}},
		"365 days left": {local: absent(), published: holds("F", until(365*day)),
			action: wireshare.ActionAdopt},
		"valid in half an hour": {local: absent(), published: holds("F", from(30*time.Minute)),
			action: wireshare.ActionAdopt},
		"valid in two days": {local: absent(), published: holds("F", from(2*day)),
			action: wireshare.ActionAdopt, warnings: kinds{wireshare.WarnNotYetValid}},
	} {
		t.Run(name, func(t *testing.T) { r.check(t) })
	}
}

func TestDecide_RefusesMalformedConsent(t *testing.T) {
	o := wireshare.Observation{Local: holds("X"), Published: holds("Y")}
	for _, text := range []string{strings.TrimPrefix(fp("Y"), "SHA256:"), "yes",
		strings.Repeat("ab", 32), fp("Y") + "=", " "} {
		for _, s := range []settings{{AllowReplacingPublished: text}, {AllowReplacingLocal: text}} {
			_, err := wireshare.Decide(o, "", s, now())
			if !errors.Is(err, wireshare.ErrConsent) || !errors.Is(err, wirecert.ErrFingerprint) {
				t.Errorf("%+v: %v", s, err)
			}
		}
	}
	s := settings{AllowReplacingPublished: "\t" + fp("Y") + "\n"}
	if d, err := wireshare.Decide(o, "", s, now()); d.Action != wireshare.ActionPublish {
		t.Errorf("white space around a consent is not trimmed: %v", err)
	}
}

func TestDecide_WarnsOfLeftoversAndExposedStore(t *testing.T) {
	local, published := holds("F"), holds("F")
	local.Leftovers = []string{"ca.key.new", "notes.txt"}
	published.Exposed = "/share/authority.json"
	o := wireshare.Observation{Local: local, Published: published}
	d, err := wireshare.Decide(o, fp("F"), settings{AllowReplacingPublished: fp("F")}, now())
	must(t, err)
	want := []wireshare.Warning{
		{Kind: wireshare.WarnLeftovers, Names: local.Leftovers},
		{Kind: wireshare.WarnStoreExposed, Names: []string{published.Exposed}},
		{Kind: wireshare.WarnStandingConsent, Fingerprint: fp("F"),
			Other: wireshare.AllowReplacingPublished},
	}
	got, err := json.Marshal(d.Warnings)
	must(t, err)
	expected, err := json.Marshal(want)
	must(t, err)
	if string(got) != string(expected) {
		t.Errorf("warnings %s\nwant %s", got, expected)
	}
}

// A consent meant for the outdated host may be set on both hosts. On the rotated host, it would
// remove the previous authority that the host still presents.
func TestDecide_WarnsOfConsentToPreviousAuthority(t *testing.T) {
	side := holds("N", previous("O"))
	d, err := wireshare.Decide(wireshare.Observation{Local: side, Published: side}, fp("N"),
		settings{AllowReplacingLocal: fp("O")}, now())
	must(t, err)
	if !slices.ContainsFunc(d.Warnings, func(w wireshare.Warning) bool {
		return w.Kind == wireshare.WarnStandingConsent && w.Fingerprint == fp("O")
	}) {
		t.Errorf("warned of %v", d.Warnings)
	}
}

func TestDecide_RefusesSpentConsentAndOffersNextNumber(t *testing.T) {
	o := wireshare.Observation{Deployment: deployment, Local: holds("X"), Published: holds("Y")}
	day := time.Date(2026, 11, 1, 2, 3, 4, 0, time.UTC)
	used := consent.Ledger{}.Spend(consent.Use{Attribute: wireshare.AllowReplacingPublished,
		Consent: consent.Consent{Fingerprint: fp("Y"), Number: 1}}, day)
	for text, allowed := range map[string]bool{
		fp("Y"): false, fp("Y") + "#1": false, fp("Y") + "#2": true, fp("Y") + "#3": true,
		" " + fp("Y") + "#2\n": true,
	} {
		s := settings{AllowReplacingPublished: text, Used: used}
		if (s.UsedUp() == "") != allowed || (len(s.Standing()) == 1) != allowed {
			t.Errorf("%q: %q is spent, and %v is not", text, s.UsedUp(), s.Standing())
		}
		d, err := wireshare.Decide(o, "", s, now())
		if (err == nil) != allowed {
			t.Errorf("%q: %v", text, err)
			continue
		}
		if allowed {
			if d.Spends == nil || d.Spends.Attribute != wireshare.AllowReplacingPublished ||
				d.Spends.Fingerprint != fp("Y") {
				t.Errorf("%q spends %v", text, d.Spends)
			}
			continue
		}
		refusal, _ := errors.AsType[*wireshare.Refusal](err)
		if refusal.Consents[0].Value != fp("Y")+"#2" || len(refusal.Used) != 1 ||
			!strings.Contains(explained(refusal), "2026-11-01") {
			t.Errorf("%q: %v", text, err)
		}
	}
	// Each attribute has its own count of spent consents.
	s := settings{AllowReplacingLocal: fp("X"), Used: used}
	if d, err := wireshare.Decide(o, "", s, now()); d.Action != wireshare.ActionAdopt {
		t.Errorf("the other side: %v", err)
	}
}

func TestDecide_ReportsConsentThatMatchesNeitherHostNorStore(t *testing.T) {
	o := wireshare.Observation{Deployment: deployment, Local: holds("X"), Published: holds("Y")}
	_, err := wireshare.Decide(o, "", settings{AllowReplacingLocal: fp("Q")}, now())
	refusal, _ := errors.AsType[*wireshare.Refusal](err)
	if refusal == nil || !slices.Equal(refusal.Stray, []string{wireshare.AllowReplacingLocal}) ||
		!strings.Contains(explained(refusal), "allow_replacing_local matches none") {
		t.Errorf("got %v", err)
	}
	_, err = wireshare.Decide(o, "", settings{AllowReplacingLocal: fp("Y")}, now())
	if refusal, _ := errors.AsType[*wireshare.Refusal](err); len(refusal.Stray) != 0 {
		t.Errorf("a consent for the other side is no stray one: %v", err)
	}
}

// The plan refuses an installation that the apply would refuse.
func TestDecide_RefusesObstructedOrWrongDirectory(t *testing.T) {
	for name, c := range map[string]struct {
		local side
		want  error
	}{
		"an obstacle":         {side{State: wireshare.Absent, Obstacle: "in the way"}, wirecert.ErrObstacle},
		"the wrong directory": {side{State: wireshare.Absent, Elsewhere: "/d"}, wirecert.ErrWrongDirectory},
	} {
		o := wireshare.Observation{Deployment: deployment, Local: c.local, Published: holds("F")}
		if _, err := wireshare.Decide(o, "", settings{}, now()); !errors.Is(err, c.want) {
			t.Errorf("%s, adopt: %v", name, err)
		}
		o.Published = absent()
		if _, err := wireshare.Decide(o, "", settings{MintIfAbsent: true}, now()); !errors.Is(err, c.want) {
			t.Errorf("%s, mint: %v", name, err)
		}
	}
}

// A consent to replace the certificate of N is not a consent to drop the previous authority O.
func TestDecide_ReissuedCertificateNeedsConsentToDropPreviousAuthority(t *testing.T) {
	reissued := holds("N", reissuedAs("x"))
	for name, c := range map[string]struct {
		o             wireshare.Observation
		common, loses settings
	}{
		"publishing": {o: wireshare.Observation{Deployment: deployment, Local: reissued,
			Published: holds("N", previous("O"))},
			common: settings{AllowReplacingPublished: fp("N")}, loses: settings{AllowReplacingPublished: fp("O")}},
		"adopting": {o: wireshare.Observation{Deployment: deployment, Published: reissued,
			Local: holds("N", previous("O"))},
			common: settings{AllowReplacingLocal: fp("N")}, loses: settings{AllowReplacingLocal: fp("O")}},
	} {
		if _, err := wireshare.Decide(c.o, "N", c.common, now()); !errors.Is(err, wireshare.ErrReissued) {
			t.Errorf("%s with consent to N: %v", name, err)
		}
		if _, err := wireshare.Decide(c.o, "N", c.loses, now()); err != nil {
			t.Errorf("%s with consent to O: %v", name, err)
		}
	}
}

// The wrong directory is the cause, so it is reported instead of ErrNothingToAdopt.
func TestDecide_ReportsWrongDirectoryWhenMintingIsOff(t *testing.T) {
	o := wireshare.Observation{Deployment: deployment, Published: absent(),
		Local: side{State: wireshare.Absent, Elsewhere: "/d"}}
	if _, err := wireshare.Decide(o, "", settings{}, now()); !errors.Is(err, wirecert.ErrWrongDirectory) {
		t.Errorf("got %v", err)
	}
}

// A read-only file system without a lock file stops every apply. A plan without changes needs no
// apply and succeeds.
func TestDecide_RefusesUnlockableDirectoryUnlessNothingChanges(t *testing.T) {
	local := holds("F")
	local.Unlockable = "/s: read-only file system"
	for name, c := range map[string]struct {
		published side
		prior     string
		want      error
	}{
		"publish": {absent(), "F", wirecert.ErrLock}, "take into the state": {holds("F"), "", wirecert.ErrLock},
		"no change": {holds("F"), "F", nil},
	} {
		o := wireshare.Observation{Deployment: deployment, Local: local, Published: c.published}
		if _, err := wireshare.Decide(o, fp(c.prior), settings{}, now()); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// billet generates a deployment ID if none exists, and then refuses the authority in the directory.
func TestDecide_WarnsOfMissingDeploymentID(t *testing.T) {
	bare := func(s side) side { s.DeploymentIDMissing = true; return s }
	for name, r := range map[string]row{
		"taken into the state": {local: bare(holds("F")), published: holds("F"),
			action: wireshare.ActionHold, warnings: kinds{wireshare.WarnNoIdentity}},
		"published": {local: bare(holds("F")), published: absent(),
			action: wireshare.ActionPublish, warnings: kinds{wireshare.WarnNoIdentity}},
		"adopted, which writes it": {local: bare(absent()), published: holds("F"),
			action: wireshare.ActionAdopt, warnings: kinds{wireshare.WarnFirstRun}},
		"no change": {local: bare(holds("F")), published: holds("F"), prior: "F",
			action: wireshare.ActionHold, warnings: kinds{wireshare.WarnNoIdentity}},
	} {
		t.Run(name, func(t *testing.T) { r.check(t) })
	}
}

// explained returns the refusal's message in Terraform.
func explained(refusal *wireshare.Refusal) string {
	return situation.Explain(refusal, situation.Run{Spelling: situation.Terraform}).String()
}
