package situation_test

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// content has a letter for each authority, the current authority first. K is the old authority, N its
// successor, and X is unrelated. M is the successor of N, and R is a rival successor of K.
type content string

var predecessors = map[content]content{"N": "K", "M": "N", "R": "K"}

func (c content) current() content  { return c[:min(1, len(c))] }
func (c content) previous() content { return c[min(1, len(c)):] }

func (c content) hasAny(other content) bool { return strings.ContainsAny(string(c), string(other)) }
func (c content) hasAll(other content) bool { return other.without(c) == "" }

func (c content) without(other content) content {
	return content(slices.DeleteFunc([]rune(c), func(r rune) bool { return other.hasAny(content(r)) }))
}

func (c content) fingerprint() string { return fingerprint(string(c.current())) }

// contentOf is the inverse of fingerprint, for a list with commas.
func contentOf(fingerprints string) (c content) {
	for _, rest := range strings.Split(fingerprints, "SHA256:")[1:] {
		c += content(rest[:1])
	}
	return c
}

type tool string

const (
	status, adopt, publish tool = "status", "adopt", "publish"
	planInCI, planOnHost   tool = "Terraform without state_dir", "Terraform with state_dir"
)

// system is everything that the product can see.
type system struct {
	tool        tool
	host, store content
	// expected is the accepted state or --fingerprint. earlier is what a refresh last found in a store
	// that is empty now.
	expected, earlier content
	// named says that a successor's certificate names its predecessor, unlike in billet v0.3.24.
	named bool
}

func (s system) isTerraform() bool { return s.tool == planInCI || s.tool == planOnHost }

func (s system) side(held content) wireshare.Side {
	if held == "" {
		return wireshare.Side{State: wireshare.Absent}
	}
	info := wirecert.Info{Fingerprint: held.fingerprint(), PreviousFingerprint: held.previous().fingerprint()}
	if s.named {
		info.Replaces = predecessors[held.current()].fingerprint()
	}
	return wireshare.Side{State: wireshare.Whole, Info: info}
}

func (s system) describe() situation.Run {
	run := situation.Run{Spelling: situation.Commands, Expected: s.expected.fingerprint()}
	if s.isTerraform() {
		run.Spelling, run.ExpectedPrevious = situation.Terraform, s.expected.previous().fingerprint()
		if s.expected != "" {
			run.History = situation.SameName
		}
	}
	if s.tool == planInCI { // with state_dir, a refresh puts the host's certificate into the state
		run.ExpectedReplaces = s.side(s.expected).Info.Replaces
	}
	return run
}

// run runs the tool with the consents, and returns the system afterwards, or the refusal.
func (s system) run(consents wireshare.Settings) (system, *wireshare.Refusal) {
	decision, err := s.decide(consents)
	if refusal, refused := errors.AsType[*wireshare.Refusal](err); refused {
		return s, refusal
	}
	if decision.Action == wireshare.ActionPublish {
		s.store, s.earlier = s.host, ""
	} else if decision.Action == wireshare.ActionAdopt && s.tool != planInCI {
		s.host = s.store
	}
	if s.isTerraform() {
		s.expected = s.store
	}
	return s, nil
}

func (s system) decide(consents wireshare.Settings) (wireshare.Decision, error) {
	o := wireshare.Observation{Local: s.side(s.host), Published: s.side(s.store), Earlier: s.side(s.earlier).Info}
	if s.tool == planInCI {
		o.Local.State = wireshare.NoHost
	}
	command := wireshare.Command{Expected: s.expected.fingerprint(),
		Consent: cmp.Or(consents.AllowReplacingLocal, consents.AllowReplacingPublished)}
	switch {
	case s.isTerraform():
		consents.Remembers, consents.PriorLocalPrevious = s.expected != "", s.expected.previous().fingerprint()
		return wireshare.Decide(o, s.expected.fingerprint(), consents, time.Time{})
	case s.tool == status, s.tool == adopt && s.store == "":
		return wireshare.Decision{}, command.Compare(o, time.Time{})
	default:
		return command.Decide(wireshare.Action(s.tool), o, time.Time{})
	}
}

// shows reports whether the run can see that the authority has replaced its predecessor.
func (s system) shows(successor content) bool {
	reveals := func(held content) bool { return held.current() == successor && (s.named || held.previous() != "") }
	return slices.ContainsFunc([]content{s.host, s.store, s.earlier}, reveals) ||
		reveals(s.expected) && (s.tool == planInCI || s.expected.previous() != "")
}

// showsRetirement reports whether the run can see that some place has retired K.
func (s system) showsRetirement() bool {
	places := []content{s.host, s.store, s.earlier}
	if s.isTerraform() {
		places = append(places, s.expected)
	}
	return s.shows("N") && slices.ContainsFunc(places, func(held content) bool { return held.hasAny("N") && !held.hasAny("K") })
}

func systems(yield func(system) bool) {
	contents := []content{"", "K", "NK", "N", "X", "MN", "RK"}
	var s system
	for _, s.tool = range []tool{status, adopt, publish, planInCI, planOnHost} {
		for _, s.named = range []bool{true, false} {
			for _, s.host = range contents {
				for _, s.store = range contents {
					for _, s.expected = range contents {
						for _, s.earlier = range contents {
							if s.isPossible() && !yield(s) {
								return
							}
						}
					}
				}
			}
		}
	}
}

func (s system) isPossible() bool {
	remembersStore := s.isTerraform() && s.expected != "" && s.store == ""
	return (s.tool != planInCI || s.host == "") && (s.isTerraform() || s.expected.previous() == "") &&
		(remembersStore || s.earlier == "")
}

// mustBeRefused reports whether a run without a consent would hide a difference, or replace an authority.
func (s system) mustBeRefused() bool {
	switch s.tool {
	case status:
		return s.host != s.store || s.store == ""
	case planInCI:
		return s.expected != "" && (s.store == "" || (s.store == "X") != (s.expected == "X"))
	default:
		return s.host != "" && s.store != "" && !s.host.hasAny(s.store)
	}
}

// truth is what only the reader knows.
type truth struct {
	// signers have signed the nodes' certificates. sample is what a reader learns from a few nodes.
	signers, sample content
	leaked          content
	undoing         bool
	// controller, if set, is what every other controller holds, whichever controller a message asks for.
	controller content
}

// truths returns what may be true of the system. If the run cannot see a rotation, its authorities are
// unrelated as far as any message can tell. The linked section then has the reader ask every node, and
// keep no leaked authority.
func (s system) truths() (all []truth) {
	for _, signers := range []content{"K", "N", "X", "M", "R", "NK", "MN", "RK"} {
		samples := []content{signers}
		if signers.previous() != "" && s.shows(signers.current()) {
			samples = []content{signers.current(), signers.previous()}
		}
		for _, sample := range samples {
			all = append(all, truth{signers: signers, sample: sample}, truth{signers: signers, sample: sample, undoing: true})
			if s.showsRetirement() {
				all = append(all, truth{signers: signers, sample: sample, leaked: "K"})
			}
		}
	}
	// Terraform last saw the overlap, and K was then retired properly.
	if s.expected == "NK" || s.expected == "K" && s.earlier == "NK" {
		all = append(all, truth{signers: "N", sample: "N", controller: "N"})
	}
	return all
}
