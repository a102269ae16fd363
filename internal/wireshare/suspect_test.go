package wireshare_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// suspectSides are the contents of a host or a store, by name. X belongs to a different deployment.
func suspectSides() map[string]wireshare.Side {
	sides := map[string]wireshare.Side{
		"empty": {State: wireshare.Absent},
		"X": {State: wireshare.Unreadable, Reason: "wrong deployment",
			Other: wireshare.OtherAuthority{Deployment: strings.Repeat("f", 32), Fingerprint: "X"}},
		"no host": {State: wireshare.NoHost},
	}
	for _, name := range []string{"A", "B", "C", "B+A", "B+C", "C+B"} {
		current, previous, _ := strings.Cut(name, "+")
		sides[name] = wireshare.Side{State: wireshare.Whole, Info: wirecert.Info{
			Fingerprint: current, PreviousFingerprint: previous, NotAfter: time.Now().AddDate(9, 0, 0)}}
	}
	return sides
}

// refusalOf returns nil if the decision is allowed. Only a state records an input, and accepts a fingerprint.
func refusalOf(host, store string, e wireshare.Expectation) *wireshare.Refusal {
	sides, accepted := suspectSides(), e.Fingerprint
	if e.Store == wireshare.Unrecorded {
		accepted = ""
	}
	_, err := wireshare.Decide(wireshare.Observation{Local: sides[host], Published: sides[store]}, accepted,
		wireshare.Settings{Remembers: accepted != "", NewStore: e.Store == wireshare.Changed}, time.Now())
	refusal, _ := errors.AsType[*wireshare.Refusal](err)
	return refusal
}

func TestSuspect_IsTheInputThatDisagreesWithTheOthers(t *testing.T) {
	type expects = wireshare.Expectation
	var (
		nothing   = expects{}
		command   = expects{Fingerprint: "A"}
		applied   = expects{Fingerprint: "A", Host: wireshare.Unchanged, Store: wireshare.Unchanged}
		newStore  = expects{Fingerprint: "A", Host: wireshare.Unchanged, Store: wireshare.Changed}
		newHost   = expects{Fingerprint: "A", Host: wireshare.Changed, Store: wireshare.Unchanged}
		addedHost = expects{Fingerprint: "A", Store: wireshare.Unchanged}
	)
	for _, test := range []struct {
		host, store string
		expected    expects
		want        wireshare.Suspect
	}{
		{"X", "X", nothing, wireshare.SuspectID},
		{"empty", "X", expects{Fingerprint: "X"}, wireshare.SuspectID},
		{"X", "A", command, wireshare.SuspectIDOrHost},
		{"X", "empty", applied, wireshare.SuspectIDOrHost},
		{"empty", "X", nothing, wireshare.SuspectIDOrStore},
		{"no host", "empty", nothing, wireshare.SuspectIDOrStore},
		{"A", "X", nothing, wireshare.SuspectStore},
		{"A", "B", command, wireshare.SuspectStore},
		{"B", "A", command, wireshare.SuspectHost},
		{"A", "X", expects{Fingerprint: "X"}, wireshare.SuspectIDOrHost},
		{"B", "A", newHost, wireshare.SuspectHost},
		{"B", "A", addedHost, wireshare.SuspectHost},
		{"A", "B", newStore, wireshare.SuspectNewStore},
		{"A", "X", newStore, wireshare.SuspectNewStore},
		{"A", "B+A", newStore, wireshare.SuspectNewStore},
		{"no host", "B", newStore, wireshare.SuspectNewStore},
		{"no host", "empty", newStore, wireshare.SuspectNewStore},
		{"A", "B", nothing, wireshare.SuspectEitherOrDamage},
		{"B", "C", applied, wireshare.SuspectEitherOrDamage},
		{"B", "A", applied, wireshare.SuspectHostOrDamage},
		{"A", "B", applied, wireshare.SuspectStoreOrDamage},
		{"A", "X", applied, wireshare.SuspectStoreOrDamage},
		{"no host", "B", applied, wireshare.SuspectStoreOrDamage},
		{"A", "B+A", applied, wireshare.NoSuspect},
		{"B+A", "A", command, wireshare.NoSuspect},
	} {
		if got := refusalOf(test.host, test.store, test.expected).Suspect(test.expected); got != test.want {
			t.Errorf("%+v: got suspect %d", test, got)
		}
	}
}

func TestSuspect_OfAnUnexpectedFingerprintNeedsTwoInputsThatAgree(t *testing.T) {
	sides, expected := suspectSides(), wireshare.Expectation{Fingerprint: "A"}
	for _, test := range []struct {
		host, store string
		want        wireshare.Suspect
	}{
		{"B", "B", wireshare.SuspectFingerprint}, {"A", "B", wireshare.SuspectStore}, {"B", "A", wireshare.SuspectHost},
		{"B", "C", wireshare.NoSuspect}, {"empty", "B", wireshare.NoSuspect}, {"A", "B+A", wireshare.NoSuspect},
	} {
		err := wireshare.Observation{Local: sides[test.host], Published: sides[test.store]}.Unexpected("A")
		if refusal, _ := errors.AsType[*wireshare.Refusal](err); refusal.Suspect(expected) != test.want {
			t.Errorf("%+v: got suspect %d", test, refusal.Suspect(expected))
		}
	}
}

func TestExplain_OffersNoReplacementForASuspectInput(t *testing.T) {
	expectations := []wireshare.Expectation{{}, {Fingerprint: "A"}, {Fingerprint: "B"}}
	for _, accepted := range []string{"A", "B"} {
		for _, host := range []wireshare.History{wireshare.Unrecorded, wireshare.Unchanged, wireshare.Changed} {
			for _, store := range []wireshare.History{wireshare.Unchanged, wireshare.Changed} {
				expectations = append(expectations, wireshare.Expectation{Fingerprint: accepted, Host: host, Store: store})
			}
		}
	}
	for host := range suspectSides() {
		for store := range suspectSides() {
			for _, expected := range expectations {
				if refusal := refusalOf(host, store, expected); refusal != nil && store != "no host" {
					checkAdvice(t, fmt.Sprintf("host %s, store %s, %+v", host, store, expected), refusal, expected)
				}
			}
		}
	}
}

func checkAdvice(t *testing.T, name string, refusal *wireshare.Refusal, expected wireshare.Expectation) {
	t.Helper()
	text := refusal.Explain(wireshare.Wording{Expected: expected, Remedy: "REMEDY",
		Spell: func(c wireshare.Consent) (name, line string) { return c.Attribute, c.Attribute + " = " + c.Value }})
	pointsToInput, consents := refusal.Suspect(expected).PointsToInput(), strings.Contains(text, "allow_replacing")
	overwrites := strings.Contains(text, "--allow-replacing")
	switch empty := refusal.Published == ""; {
	case expected.Store == wireshare.Changed && !pointsToInput:
		t.Errorf("%s: the changed store is not suspected:\n%s", name, text)
	case overwrites && (pointsToInput || expected.Store != wireshare.Unchanged):
		t.Errorf("%s: a command overwrites a store that the state does not name:\n%s", name, text)
	case pointsToInput && !empty && (consents || strings.Contains(text, "REMEDY")):
		t.Errorf("%s: a repair follows a suspect input:\n%s", name, text)
	case pointsToInput && (consents || strings.Contains(text, "billet publish")) &&
		!strings.Contains(text, "If this change is intended"):
		t.Errorf("%s: the empty store is filled unconditionally:\n%s", name, text)
	case !pointsToInput && len(refusal.Consents) > 0 && !consents:
		t.Errorf("%s: the repair is withheld without a suspect:\n%s", name, text)
	case strings.Contains(text, "if the nodes trust"):
		t.Errorf("%s: the condition is true of a healthy system:\n%s", name, text)
	}
}
