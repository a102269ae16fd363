package wireshare

import "github.com/billetdev/terraform-provider-billet/internal/wirecert"

// Since adds to an observation what an earlier one found. moved says that it found it in another store.
// A failed read, on whichever side, forgets nothing.
func (o Observation) Since(earlier Observation, moved bool) Observation {
	found := earlier.Published.Info
	switch {
	case !moved && o.Published.State == Whole:
	case earlier.Published.State == Whole:
		o.Earlier = wirecert.Info{Fingerprint: found.Fingerprint, Replaces: found.Replaces,
			PreviousFingerprint: found.PreviousFingerprint}
	default:
		o.Earlier = earlier.Earlier
	}
	return o
}

// overtaken is the authority that was published before, if the local one is older than it: to publish
// that would undo a rotation. In a new store any other one counts. In the same store somebody may have
// taken a wrong one out, so that only one counts that is known to have replaced the local one.
func (o Observation) overtaken(prior string, s Settings) string {
	was := Observation{Local: o.Local, Published: Side{State: Whole, Info: o.Earlier}}
	local, earlier := o.Local.Info, o.Earlier.Fingerprint
	switch {
	case earlier == "", earlier == local.Fingerprint:
	case s.takenBack(o, prior):
		return earlier
	case local.Replaces == earlier, isAhead(was):
	case s.NewStore || was.isBehind():
		return earlier
	}
	return ""
}

// takenBack says that this host had published its authority, and that the store which it comes from has
// another one by now.
func (s Settings) takenBack(o Observation, prior string) bool {
	return s.NewStore && prior == o.Local.Info.Fingerprint && o.Earlier.Fingerprint != "" &&
		o.Earlier.Fingerprint != prior
}
