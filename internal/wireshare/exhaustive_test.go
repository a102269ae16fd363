package wireshare_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// sides yields every state of one side: unreadable, absent with and without traces of an authority,
// and each of keys in every variant of certificate, previous pair, predecessor and expiry.
func sides(keys ...string) iter.Seq[side] {
	return func(yield func(side) bool) {
		bare := []side{
			unreadable(), absent(), marked(), {State: wireshare.Absent, Interrupted: true},
			{State: wireshare.Absent, Marker: true, Interrupted: true},
		}
		for _, s := range bare {
			if !yield(s) {
				return
			}
		}
		for _, key := range keys {
			for _, change := range variants() {
				if !yield(holds(key, change...)) {
					return
				}
			}
		}
	}
}

func variants() [][]func(*wirecert.Info) {
	same := func(*wirecert.Info) {}
	certificates := []func(*wirecert.Info){same, reissuedAs("another")}
	pairs := []func(*wirecert.Info){same, previous("A"), previous("B"), previous("C"),
		func(i *wirecert.Info) { previous("C")(i); i.PreviousCertificateSHA256 = "another" }}
	claims := []func(*wirecert.Info){same, replaced("A"), replaced("B"), replaced("C")}
	ends := []func(*wirecert.Info){same, until(-time.Hour)}
	var list [][]func(*wirecert.Info)
	for _, c := range certificates {
		for _, p := range pairs {
			for _, r := range claims {
				for _, e := range ends {
					list = append(list, []func(*wirecert.Info){c, p, r, e})
				}
			}
		}
	}
	return list
}

// allSettings combines every consent, including consents to absent authorities, with every other
// setting of the configuration.
func allSettings() []settings {
	var list []settings
	for bits := range 4 {
		for _, p := range []string{"", "A", "B"} {
			for _, l := range []string{"", "A", "B"} {
				list = append(list, settings{
					MintIfAbsent: bits&1 != 0, PublishRotations: bits&2 != 0,
					AllowReplacingPublished: fp(p), AllowReplacingLocal: fp(l),
				})
			}
		}
	}
	return list
}

// withSampledHistory draws the settings that come from the prior state, because testing every
// combination would take too long. Counters would fall into step with the list of settings.
func withSampledHistory(s settings, random *rand.Rand, fingerprints []string) settings {
	s.NewStore = random.IntN(2) == 0
	s.Remembers = random.IntN(2) == 0
	s.Moved = random.IntN(2) == 0
	s.PriorLocalPrevious = fingerprints[random.IntN(len(fingerprints))]
	s.PriorReplaced = fingerprints[random.IntN(len(fingerprints))]
	return s
}

// Every combination of sides and configured settings, each with one sample of the prior state, gives
// exactly one action or one refusal, and no action replaces an authority without consent.
func TestDecide_NeverReplacesWithoutConsentWithSampledHistory(t *testing.T) {
	t.Parallel()
	all, count := allSettings(), 0
	fingerprints := []string{"", fp("A"), fp("C"), fp("B")}
	random := rand.New(rand.NewPCG(1, 2)) // a fixed seed, so that a failure repeats
	for local := range sides("A") {
		for published := range sides("A", "B") {
			if published.Marker || published.Interrupted {
				continue // a store has no marker
			}
			o := wireshare.Observation{Deployment: deployment, Local: local, Published: published}
			for i, s := range all {
				// The accepted fingerprint shifts with each observation, so every setting meets every value.
				prior := fingerprints[(i+count/len(all))%len(fingerprints)]
				s = withSampledHistory(s, random, fingerprints)
				count++
				if problem := judge(o, prior, s); problem != "" {
					text, _ := json.Marshal([]any{o, prior, s})
					t.Fatalf("%s\n%s", problem, text)
				}
			}
		}
	}
	t.Logf("%d combinations", count)
}

// judge decides one combination and returns what is wrong with the decision. Its rules state the
// preconditions of each action, independently of the implementation.
func judge(o wireshare.Observation, prior string, s settings) string {
	d, err := wireshare.Decide(o, prior, s, now())
	refusal, refused := errors.AsType[*wireshare.Refusal](err)
	switch {
	case err != nil && !refused:
		return "an error that is no refusal: " + err.Error()
	case refused && (d.Action != "" || d.ReplacesLocal != "" || d.ReplacesPublished != ""):
		return "a refusal with an action"
	case refused:
		return judgeRefusal(o, prior, s, refusal)
	case d.ReplacesLocal != "" && d.ReplacesPublished != "":
		return "both sides go"
	case o.Local.State == wireshare.Unreadable || o.Published.State == wireshare.Unreadable:
		return "an action over what cannot be read"
	}
	return judgeAction(o, prior, s, d)
}

func judgeAction(o wireshare.Observation, prior string, s settings, d wireshare.Decision) string {
	here, there := o.Local.State == wireshare.Whole, o.Published.State == wireshare.Whole
	local, published := o.Local.Info, o.Published.Info
	switch d.Action {
	case wireshare.ActionMint:
		if here || there || o.Local.Marker || o.Local.Interrupted || prior != "" ||
			!s.MintIfAbsent || d.ReplacesLocal+d.ReplacesPublished != "" {
			return "a mint where there is, was or may be an authority"
		}
		return ""
	case wireshare.ActionAdopt:
		switch {
		case !there || now().After(published.NotAfter) || d.Fingerprint != published.Fingerprint:
			return "an adoption of nothing, or of what expired"
		case here && (d.ReplacesLocal != local.Fingerprint ||
			s.AllowReplacingLocal != lostKey(local, published)):
			return "a local authority goes without consent"
		case !here && prior != "" && prior != published.Fingerprint && s.AllowReplacingLocal != prior:
			return "another authority comes where the accepted one is gone"
		case !here && d.ReplacesLocal != "":
			return "what is not there goes"
		}
	case wireshare.ActionPublish:
		return judgePublish(o, prior, s, d)
	case wireshare.ActionHold:
		if !here || !there || local.Fingerprint != published.Fingerprint ||
			local.CertificateSHA256 != published.CertificateSHA256 ||
			published.PreviousFingerprint != local.PreviousFingerprint ||
			published.PreviousCertificateSHA256 != local.PreviousCertificateSHA256 {
			return "two sides that differ are called the same"
		}
	default:
		return fmt.Sprintf("no action: %q", d.Action)
	}
	return judgeAfter(o, s, d)
}

// retired reports whether b is a without its previous pair.
func retired(a, b wirecert.Info) bool {
	return a.Fingerprint == b.Fingerprint && a.PreviousFingerprint != "" && b.PreviousFingerprint == ""
}

// lostKey returns the fingerprint that a consent must name when second replaces first: the
// authority whose private key is lost, or first if no key is lost.
func lostKey(first, second wirecert.Info) string {
	if retired(first, second) {
		return first.PreviousFingerprint
	}
	return first.Fingerprint
}

func judgePublish(
	o wireshare.Observation, prior string, s settings, d wireshare.Decision,
) string {
	local, published := o.Local.Info, o.Published.Info
	proven := local.PreviousFingerprint == published.Fingerprint &&
		(local.Replaces == "" || local.Replaces == published.Fingerprint)
	accepted := prior == published.PreviousFingerprint && prior != local.Fingerprint
	knownRetired := retired(published, local) &&
		(accepted || s.PriorLocalPrevious == published.PreviousFingerprint)
	named := s.AllowReplacingPublished == lostKey(published, local) ||
		knownRetired && s.AllowReplacingPublished == published.Fingerprint
	succeeds := local.Replaces == prior || local.Replaces == "" && local.PreviousFingerprint == prior
	switch {
	case o.Local.State != wireshare.Whole || now().After(local.NotAfter) ||
		d.Fingerprint != local.Fingerprint:
		return "a publish of nothing, or of what expired"
	case o.Published.State != wireshare.Whole && d.ReplacesPublished != "":
		return "what is not there goes"
	case o.Published.State == wireshare.Whole && d.ReplacesPublished == "" &&
		(!knownRetired || published.CertificateSHA256 != local.CertificateSHA256):
		return "a published authority goes unnamed"
	case o.Published.State == wireshare.Absent && prior != "" && prior != local.Fingerprint &&
		!succeeds && s.AllowReplacingPublished != prior:
		return "another than the accepted authority is published"
	case d.ReplacesPublished != "" && (d.ReplacesPublished != published.Fingerprint ||
		!named && !(s.PublishRotations && proven)):
		return "a published authority goes without consent"
	}
	return judgeAfter(o, s, d)
}

// judgeAfter simulates the decision. The next plan with the same configuration must choose
// ActionHold, which shows that a consent left in the configuration has no effect.
func judgeAfter(o wireshare.Observation, s settings, d wireshare.Decision) string {
	switch d.Action {
	case wireshare.ActionPublish:
		o.Published = side{State: wireshare.Whole, Info: o.Local.Info}
	case wireshare.ActionAdopt:
		o.Local = side{State: wireshare.Whole, Info: o.Published.Info, Marker: true}
	}
	if d.Spends != nil {
		s.Used = s.Used.Spend(*d.Spends, now())
	}
	next, err := wireshare.Decide(o, d.Fingerprint, s, now())
	if err != nil || next.Action != wireshare.ActionHold {
		return fmt.Sprintf("after %s the next plan is %q, %v", d.Action, next.Action, err)
	}
	return ""
}

// judgeRefusal tries each consent that the refusal offers. The consent must allow an action that
// replaces exactly the named authority.
func judgeRefusal(
	o wireshare.Observation, prior string, s settings, refusal *wireshare.Refusal,
) string {
	if refusal.Local != o.Local.Info.Fingerprint ||
		refusal.Published != o.Published.Info.Fingerprint {
		return "a refusal that does not carry both fingerprints"
	}
	for _, c := range refusal.Consents {
		with := s
		with.AllowReplacingPublished, with.AllowReplacingLocal, with.PublishRotations = "", "", false
		switch c.Attribute {
		case wireshare.AllowReplacingPublished:
			with.AllowReplacingPublished = c.Value
		case wireshare.AllowReplacingLocal:
			with.AllowReplacingLocal = c.Value
		case wireshare.PublishRotations:
			with.PublishRotations = true
		}
		d, err := wireshare.Decide(o, prior, with, now())
		if errors.Is(err, wireshare.ErrExpired) {
			continue
		}
		gone := d.ReplacesLocal + d.ReplacesPublished
		// If both sides have the same key, or one side is empty, the consent names the previous or the
		// accepted authority.
		other := c.Value == prior || c.Value == o.Local.Info.PreviousFingerprint ||
			c.Value == o.Published.Info.PreviousFingerprint
		if err != nil || d.Action == "" || c.Value != gone && c.Value != "true" && !other {
			return fmt.Sprintf("the offered consent %v leads to %q and %v", c, d.Action, err)
		}
	}
	return ""
}

// The provider keeps the observation in private state as JSON, and decides from that copy at apply.
func TestDecide_IsUnchangedByJSONRoundTripOfObservation(t *testing.T) {
	for local := range sides("A") {
		for published := range sides("A", "B") {
			o := wireshare.Observation{Deployment: deployment, Local: local, Published: published}
			text, err := json.Marshal(o)
			must(t, err)
			var back wireshare.Observation
			must(t, json.Unmarshal(text, &back))
			s := settings{MintIfAbsent: true, PublishRotations: true}
			d, err := wireshare.Decide(o, "", s, now())
			again, errAgain := wireshare.Decide(back, "", s, now())
			if d.Action != again.Action || d.ReplacesPublished != again.ReplacesPublished ||
				fmt.Sprint(err) != fmt.Sprint(errAgain) {
				t.Fatalf("%s: %v, %v became %v, %v", text, d, err, again, errAgain)
			}
		}
	}
}
