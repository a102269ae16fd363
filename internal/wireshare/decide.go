package wireshare

import (
	"fmt"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// Decide returns the one action for what was observed. It is pure: plan and apply call it with the
// same values and get the same answer. prior is the accepted fingerprint, empty without prior
// state. A decision to do nothing because of what was found is a *Refusal; the returned Decision
// then carries only warnings.
func Decide(o Observation, prior string, s Settings, now time.Time) (Decision, error) {
	given, err := parse(s)
	if err != nil {
		return Decision{}, err
	}
	if o.Local.State == NoHost {
		return decideStoreOnly(o, prior, s, given, now)
	}
	d, err := choose(o, prior, s, given)
	if err == nil {
		err = refusePlace(o, d, prior)
	}
	if err == nil {
		err = refuseExpired(o, d, now)
	}
	facts := remarks(o, d, now)
	if err != nil {
		return Decision{Warnings: facts}, err // what would have been done is not done
	}
	d.Warnings = slices.Concat(d.Warnings, facts, announcements(o, d, prior, s),
		replacements(o, d), standing(o, d, given))
	return d, nil
}

// refusePlace stops an installation into a directory that cannot, or must not, take it, and everything
// that has to lock one that cannot be locked.
func refusePlace(o Observation, d Decision, prior string) error {
	installs := d.Action == ActionMint || d.Action == ActionAdopt
	var err error
	switch {
	case o.Local.Unlockable != "" && (d.Action != ActionHold || d.Fingerprint != prior):
		_, err = refuse(o, &Refusal{Err: wirecert.ErrLock, Detail: o.Local.Unlockable})
	case !installs:
	case o.Local.Elsewhere != "":
		_, err = refuse(o, wrongDirectory(o))
	case o.Local.Obstacle != "":
		_, err = refuse(o, &Refusal{Err: wirecert.ErrObstacle, Detail: o.Local.Obstacle})
	}
	return err
}

func wrongDirectory(o Observation) *Refusal {
	return &Refusal{Err: wirecert.ErrWrongDirectory, Detail: "it has no deployment-id, and " +
		"billet's files are in " + o.Local.Elsewhere}
}

// refuseExpired stops an expired authority from travelling. One that both sides hold only warns.
func refuseExpired(o Observation, d Decision, now time.Time) error {
	side := moved(o, d)
	if d.Action == ActionHold || side.State != Whole || !expired(side, now) {
		return nil
	}
	_, err := refuse(o, &Refusal{Err: ErrExpired, Detail: fmt.Sprintf(
		"%s expired on %s, and this host's clock reads %s", side.Info.Fingerprint,
		side.Info.NotAfter.Format(time.RFC3339), now.UTC().Format(time.RFC3339))})
	return err
}

// choose is the table, local before published.
func choose(o Observation, prior string, s Settings, given consents) (Decision, error) {
	local, published := o.Local, o.Published
	switch {
	case local.State == Unreadable:
		return refuse(o, &Refusal{Err: ErrLocalUnreadable, Cause: local.Err()})
	case published.State == Unreadable:
		return refuse(o, &Refusal{Err: ErrPublishedUnreadable, Cause: published.Err()})
	case local.State == Absent && published.State == Absent:
		return chooseNothing(o, prior, s)
	case local.State == Absent:
		return chooseAdoption(o, prior, s, given)
	case published.State == Absent:
		return choosePublication(o, prior, s, given)
	case local.Info.Fingerprint == published.Info.Fingerprint:
		return chooseSame(o, prior, s, given)
	}
	return chooseDifferent(o, prior, s, given)
}

// chooseNothing is the row without any authority. Minting where one was lost would cut off every
// node while the control plane looks healthy.
func chooseNothing(o Observation, prior string, s Settings) (Decision, error) {
	switch {
	case o.Local.Interrupted:
		return refuse(o, &Refusal{Err: ErrLost, Detail: unfinished(o.Local)})
	case o.Local.Marker:
		return refuse(o, &Refusal{Err: ErrLost})
	case prior != "":
		return refuse(o, &Refusal{Err: ErrGone, Accepted: prior})
	case !s.MintIfAbsent && o.Local.Elsewhere != "": // nearer to the cure than that nothing is here
		return refuse(o, wrongDirectory(o))
	case !s.MintIfAbsent:
		return refuse(o, &Refusal{Err: ErrNothingToAdopt})
	}
	d := Decision{Action: ActionMint}
	d.warn(Warning{Kind: WarnMint})
	return d, nil
}

// chooseAdoption is the rows of a host without an authority. One that this host held and that is gone
// comes back by itself; another one in its place would be a replacement.
func chooseAdoption(
	o Observation, prior string, s Settings, given consents,
) (Decision, error) {
	d := Decision{Action: ActionAdopt, Fingerprint: o.Published.Info.Fingerprint}
	switch prior {
	case "":
		return d, nil
	case d.Fingerprint:
		if s.Moved {
			return d, nil // it never was here
		}
		d.warn(Warning{Kind: WarnDirectoryGone, Fingerprint: prior})
		// What a rotation leaves behind goes in the end: a copy that has it is older than this host was.
		if old := o.Published.Info.PreviousFingerprint; s.Remembers && old != "" &&
			!s.hadHere("", old) {
			return given.decide(o, &Refusal{Err: ErrOlderCopy}, step{AllowReplacingLocal, old, d})
		}
		return d, nil
	}
	return given.decide(o, &Refusal{Err: ErrAcceptedGone, Accepted: prior},
		step{AllowReplacingLocal, prior, d})
}

// choosePublication is the rows of an empty store. What the host holds has to be what was accepted, or
// what provably replaced it.
func choosePublication(
	o Observation, prior string, s Settings, given consents,
) (Decision, error) {
	local := o.Local.Info
	d := Decision{Action: ActionPublish, Fingerprint: local.Fingerprint}
	if earlier := o.overtaken(prior, s); earlier != "" {
		return given.decide(o, &Refusal{Err: ErrOvertaken, Detail: earlier},
			step{AllowReplacingPublished, earlier, d})
	}
	if prior != "" && !s.NewStore {
		d.warn(Warning{Kind: WarnCopyGone, Fingerprint: d.Fingerprint})
	}
	succeeds := prior == Predecessor(local)
	if prior == "" || prior == local.Fingerprint || succeeds && !s.wasReplaced(local) {
		return d, nil
	}
	return given.decide(o, &Refusal{Err: ErrAcceptedGone, Accepted: prior},
		step{AllowReplacingPublished, prior, d})
}

// chooseSame is the rows with one key on both sides.
func chooseSame(o Observation, prior string, s Settings, given consents) (Decision, error) {
	local, published := o.Local.Info, o.Published.Info
	lp, pp := local.PreviousFingerprint, published.PreviousFingerprint
	if prior == local.Fingerprint {
		prior = "" // it is no former one
	}
	switch {
	case lp != "" && pp != "" && lp != pp:
		return refuse(o, &Refusal{Err: ErrPreviousDiffer})
	case reissued(local, published):
		// One fingerprint names both, so the dates have to tell them apart.
		return given.decide(o, &Refusal{Err: ErrReissued, Detail: fmt.Sprintf(
			"this host's certificate is valid from %s, the published certificate from %s",
			local.NotBefore.Format(time.RFC3339), published.NotBefore.Format(time.RFC3339))},
			eitherCertificate(o, prior, s)...)
	case lp == pp:
		return Decision{Action: ActionHold, Fingerprint: local.Fingerprint}, nil
	case lp == "":
		if s.hadHere(prior, pp) {
			// This host had it and has retired it. Publishing drops nothing that is in use here.
			d := Decision{Action: ActionPublish, Fingerprint: local.Fingerprint}
			d.warn(Warning{Kind: WarnReplaces, Fingerprint: d.Fingerprint, Other: pp,
				Names: []string{"published"}, Drops: true})
			return d, nil
		}
		return given.decide(o, &Refusal{Err: ErrPublishedPresents},
			step{AllowReplacingPublished, pp, publication(o)})
	}
	// This host has a previous authority, and the published copy has none.
	return given.decide(o, &Refusal{Err: ErrRetiredElsewhere},
		step{AllowReplacingLocal, lp, adoption(o)})
}

// chooseDifferent is the rows with two keys. Without consent nothing is replaced, except a
// published authority that the local one provably replaced, where the configuration says so.
// Where one side provably replaced the other, only the forward direction can be consented to: a
// host left behind must not roll the fleet back.
func chooseDifferent(
	o Observation, prior string, s Settings, given consents,
) (Decision, error) {
	ahead, behind := isAhead(o), o.isBehind()
	steps := eitherWay(o)
	switch {
	case given.allows(steps[0]) && given.allows(steps[1]):
		return refuse(o, &Refusal{Err: ErrContradiction})
	case ahead && !behind:
		refusal := &Refusal{Err: ErrLocalAhead, Detail: s.keepsBack(o, prior)}
		d, err := given.decide(o, refusal, steps[0])
		if !s.PublishRotations && refusal.Detail == "" {
			refusal.Consents = append(refusal.Consents, Consent{PublishRotations, "true"})
		}
		if err == nil || !s.PublishRotations || refusal.Detail != "" {
			return d, err
		}
		if given.allows(steps[1]) {
			return refuse(o, &Refusal{Err: ErrContradiction}) // somebody wants the old one back
		}
		return publication(o), nil
	case behind && !ahead:
		return given.decide(o, &Refusal{Err: ErrLocalBehind}, steps[1])
	}
	return given.decide(o, &Refusal{Err: ErrDiffer}, steps...)
}

// keepsBack is why publish_rotations does not publish a rotation of this host by itself; empty if it
// does.
func (s Settings) keepsBack(o Observation, prior string) string {
	previous := o.Published.Info.PreviousFingerprint
	switch {
	case prior == o.Local.Info.Fingerprint && !s.NewStore, s.takenBack(o, prior),
		s.wasReplaced(o.Local.Info):
		return "this rotation was accepted before, so the store may have been rolled back on purpose"
	case previous != "" && previous != o.Local.Info.Fingerprint &&
		previous != o.Local.Info.PreviousFingerprint && !s.hadHere(prior, previous):
		return "the published copy carries " + previous + ", which publishing would drop"
	}
	return ""
}

// wasReplaced says that the last apply that changed something has let this very authority go, so that it
// comes from a backup.
func (s Settings) wasReplaced(local wirecert.Info) bool {
	return s.PriorReplaced != "" && s.PriorReplaced == local.Fingerprint
}
