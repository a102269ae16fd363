package wireshare

import (
	"cmp"
	"fmt"
)

// Reviewed is what a person saw before they said yes, as far as the caller still knows it. Empty
// fields are not compared; a Plan without Reviewed decides afresh.
type Reviewed struct {
	// Action that was planned.
	Action Action
	// Fingerprint that was planned to be accepted; empty for Mint.
	Fingerprint string
	// Observation the plan was decided from.
	Observation *Observation
	// After is what the plan of a create showed of the authority that both sides will hold; nil for
	// what it could not know. Such a plan keeps nothing else: Terraform hands none of it to apply.
	After *After
}

// After is an authority as a plan shows it.
type After struct {
	// Previous is the fingerprint of its previous pair; empty without one.
	Previous string
	// CertificatePEM is the certificate itself: one that was issued anew has the same fingerprint.
	CertificatePEM string
	// Replaced is the fingerprint of what it goes over, on either side; empty if that is nothing.
	Replaced string
}

// isAfter says that the decision leads to what the plan showed.
func (r *Reviewed) isAfter(o Observation, d Decision) bool {
	if r.After == nil || d.Action == ActionMint {
		return true
	}
	if over := cmp.Or(d.ReplacesLocal, d.ReplacesPublished); over != "" && over != r.After.Replaced {
		return false
	}
	info := moved(o, d).Info
	return info.PreviousFingerprint == r.After.Previous && info.CertificatePEM == r.After.CertificatePEM
}

// review stops everything that is not what was reviewed, with four exceptions that write nothing
// new, or only what was reviewed:
//
//   - a planned Mint may become Adopt: another host published first, and two first controllers
//     must converge on one authority;
//   - a planned step may become Hold when both sides already are what the step would have made
//     them: an earlier run did it and its answer was lost;
//   - a planned Adopt over a local authority may find none: an earlier run was interrupted after
//     it had moved the old one aside;
//   - the marker beside a directory without an authority may have appeared, when one is published:
//     an installation writes it before ca/.
func review(r *Reviewed, o Observation, d Decision) error {
	if r == nil {
		return nil
	}
	if !r.isAfter(o, d) {
		return planChanged(r, o)
	}
	if r.Action != ActionHold && d.Action == ActionHold && reached(r, o) {
		return nil
	}
	if r.Action == ActionMint && d.Action == ActionAdopt && o.Local.State != Whole {
		return nil
	}
	switch {
	case r.Action != "" && r.Action != d.Action,
		r.Fingerprint != "" && r.Fingerprint != d.Fingerprint,
		r.Observation != nil && !sameView(r, o):
		return planChanged(r, o)
	}
	return nil
}

// reached says that both sides agree on what was planned, whole and with the same previous pair.
func reached(r *Reviewed, o Observation) bool {
	if view(o.Local) != view(o.Published) {
		return false
	}
	if r.Fingerprint != "" && r.Fingerprint != o.Local.Info.Fingerprint {
		return false
	}
	if r.Observation == nil || r.Action == ActionMint {
		return true
	}
	return view(moved(*r.Observation, Decision{Action: r.Action})) == view(o.Local)
}

// sameView compares what decisions are made from, and neither leftovers nor published_at.
func sameView(r *Reviewed, o Observation) bool {
	was := r.Observation
	if view(was.Published) != view(o.Published) {
		return false
	}
	if o.Local.State == Absent && o.Published.State == Whole &&
		(was.Local.State == Absent || r.Action == ActionAdopt) {
		return true
	}
	return view(was.Local) == view(o.Local) && was.Local.Marker == o.Local.Marker &&
		was.Local.Interrupted == o.Local.Interrupted
}

// Still returns a *Refusal unless a later observation found on both sides what was seen here.
func (o Observation) Still(later Observation) error {
	if view(o.Local) == view(later.Local) && view(o.Published) == view(later.Published) {
		return nil
	}
	return planChanged(&Reviewed{Action: "a replacement", Observation: &o}, later)
}

func planChanged(r *Reviewed, found Observation) error {
	_, err := refuse(found, &Refusal{Err: ErrPlanChanged, Detail: describePlan(r)})
	return err
}

// facts are what two observations of one side are compared by.
type facts struct {
	state                         SideState
	fingerprint, previous, claims string
	certificate, oldCertificate   string
}

func view(s Side) facts {
	if s.State != Whole {
		return facts{state: s.State}
	}
	i := s.Info
	return facts{
		state: Whole, fingerprint: i.Fingerprint, previous: i.PreviousFingerprint,
		claims: i.Replaces, certificate: i.CertificateSHA256,
		oldCertificate: i.PreviousCertificateSHA256,
	}
}

func describePlan(r *Reviewed) string {
	text := "the plan showed " + cmp.Or(string(r.Action), "a change")
	if r.Fingerprint != "" {
		text += " for " + r.Fingerprint
	}
	switch was := r.Observation; {
	case was == nil:
		return text
	case was.Local.State == NoHost:
		return fmt.Sprintf("%s (published: %s)", text, sideText(was.Published))
	default:
		return fmt.Sprintf("%s (this host: %s, published: %s)", text, sideText(was.Local),
			sideText(was.Published))
	}
}

func sideText(s Side) string {
	if s.State == Whole {
		return s.Info.Fingerprint
	}
	return string(s.State)
}

// Agree reports whether both sides hold the same certificates, including the previous certificate.
func (o Observation) Agree() bool {
	return o.Local.State == Whole && view(o.Local) == view(o.Published)
}

// Settled says that both sides hold one authority, and no previous one beside it.
func (o Observation) Settled() bool {
	return o.Agree() && o.Local.Info.PreviousFingerprint == ""
}

// since adds to an observation what the plan had found, in the same store.
func (r *Reviewed) since(now Observation) Observation {
	if r == nil || r.Observation == nil {
		return now
	}
	if now.Published.State == Whole {
		now.Earlier = r.Observation.Earlier
		return now
	}
	return now.Since(*r.Observation, false)
}
