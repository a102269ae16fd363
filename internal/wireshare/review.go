package wireshare

import (
	"cmp"
	"fmt"
)

// Reviewed is the plan that the user approved, as far as the caller still knows it. Empty fields
// are not compared. For a Plan without Reviewed, any decision is accepted.
type Reviewed struct {
	// Action is the planned action.
	Action Action
	// Fingerprint is the authority that the plan would accept, or "" for ActionMint.
	Fingerprint string
	// Observation is the input of the plan's decision.
	Observation *Observation
	// After is the resulting authority as the plan of a create showed it, or nil if it was unknown. A
	// create has no Observation, because Terraform passes no private state to Create.
	After *After
}

// After is an authority as a plan shows it.
type After struct {
	// Previous is the fingerprint of the previous pair, or "".
	Previous string
	// CertificatePEM is compared because a reissued certificate has the same fingerprint.
	CertificatePEM string
	// Replaced is the fingerprint that is replaced on either side, or "".
	Replaced string
}

// matchesAfter reports whether the decision leads to the authority that the plan showed.
func (r *Reviewed) matchesAfter(o Observation, d Decision) bool {
	if r.After == nil || d.Action == ActionMint {
		return true
	}
	if over := cmp.Or(d.ReplacesLocal, d.ReplacesPublished); over != "" && over != r.After.Replaced {
		return false
	}
	info := o.Source(d.Action).Info
	return info.PreviousFingerprint == r.After.Previous && info.CertificatePEM == r.After.CertificatePEM
}

// review refuses a decision that differs from the reviewed plan. Four differences are allowed,
// because they write nothing that was not reviewed:
//
//   - A planned mint becomes an adoption if another host published first, because two new
//     controllers must converge on one authority.
//   - A planned write becomes a hold if both sides already have the planned result. An earlier run
//     wrote it and lost the response.
//   - A planned adoption finds no local authority to replace. An earlier run was interrupted after
//     it had moved the old authority aside.
//   - The marker file has appeared in a directory without an authority, while the store has an
//     authority. An installation writes the marker before ca/.
func review(r *Reviewed, o Observation, d Decision) error {
	if r == nil {
		return nil
	}
	if !r.matchesAfter(o, d) {
		return planChanged(r, o)
	}
	if r.Action != ActionHold && d.Action == ActionHold && alreadyDone(r, o) {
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

// alreadyDone reports whether both sides hold the planned authority, with the same previous pair.
func alreadyDone(r *Reviewed, o Observation) bool {
	if view(o.Local) != view(o.Published) {
		return false
	}
	if r.Fingerprint != "" && r.Fingerprint != o.Local.Info.Fingerprint {
		return false
	}
	if r.Observation == nil || r.Action == ActionMint {
		return true
	}
	return view(r.Observation.Source(r.Action)) == view(o.Local)
}

// restedOnStaleRead reports whether the previous round decided from an outdated read: that read showed the
// old authority, and the store now shows the rotation from the old authority to the authority being published.
func (r *Reviewed) restedOnStaleRead(o Observation) bool {
	now := o.Published.Info
	return r != nil && now.Fingerprint == r.Fingerprint && now.PreviousFingerprint != "" &&
		now.PreviousFingerprint == r.Observation.Published.Info.Fingerprint
}

// sameView compares the inputs of a decision. It ignores leftovers and published_at.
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

// CheckUnchanged returns a *Refusal if either side differs in the later observation. A side that
// has become unreadable is not known to have changed, so the refusal gives the failed read.
func (o Observation) CheckUnchanged(later Observation) error {
	if view(o.Local) == view(later.Local) && view(o.Published) == view(later.Published) {
		return nil
	}
	return cmp.Or(later.CheckReadable(o.InUse().Info.Fingerprint),
		planChanged(&Reviewed{Action: "a replacement", Observation: &o}, later))
}

func planChanged(r *Reviewed, found Observation) error {
	_, err := refuse(found, &Refusal{Err: ErrPlanChanged, Detail: describePlan(r)})
	return err
}

// facts are the fields by which two observations of one side are compared.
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

// AgreeWithoutPrevious reports whether both sides hold the same authority and no previous
// authority.
func (o Observation) AgreeWithoutPrevious() bool {
	return o.Agree() && o.Local.Info.PreviousFingerprint == ""
}

// since sets now.Earlier from the plan's observation of the same store.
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
