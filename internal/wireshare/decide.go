package wireshare

import (
	"fmt"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// Decide returns the action for an observation. Decide is pure, so plan and apply agree on the same
// input. prior is the accepted fingerprint, or "" without prior state. If the observation allows no
// action, the error is a *Refusal and the Decision carries only warnings.
func Decide(o Observation, prior string, s Settings, now time.Time) (Decision, error) {
	given, err := parseConsents(s)
	if err != nil {
		return Decision{}, err
	}
	if o.Local.State == NoHost {
		return decideStoreOnly(o, prior, s, given, now)
	}
	d, err := choose(o, prior, s, given)
	if err == nil {
		err = checkDirectory(o, d, prior)
	}
	if err == nil {
		err = refuseExpired(o, d, now)
	}
	facts := observationWarnings(o, d, now)
	if err != nil {
		return Decision{Warnings: facts}, err // drop the warnings about the refused action
	}
	d.Warnings = slices.Concat(d.Warnings, facts, actionWarnings(o, d, prior, s),
		replacementWarnings(o, d), returnedPreviousWarnings(o, d, prior, s), standingConsentWarnings(o, d, given))
	return d, nil
}

// checkDirectory refuses an installation into an obstructed or wrong directory. It also refuses
// every decision that needs an apply if the directory cannot be locked.
func checkDirectory(o Observation, d Decision, prior string) error {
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
	return &Refusal{Err: wirecert.ErrWrongDirectory, Detail: "the directory has no deployment-id, and " +
		"billet's files are in " + o.Local.Elsewhere}
}

// refuseExpired refuses to publish or adopt an expired authority. If both sides already hold the
// expired authority, Decide only warns.
func refuseExpired(o Observation, d Decision, now time.Time) error {
	side := o.Source(d.Action)
	if d.Action == ActionHold || side.State != Whole || !expired(side, now) {
		return nil
	}
	_, err := refuse(o, &Refusal{Err: ErrExpired, Detail: describeExpiry(side.Info, now)})
	return err
}

func describeExpiry(info wirecert.Info, now time.Time) string {
	return fmt.Sprintf("%s expired on %s, and this host's clock reads %s", info.Fingerprint,
		info.NotAfter.Format(time.RFC3339), now.UTC().Format(time.RFC3339))
}

// choose is the decision table. It checks the local side before the published side.
func choose(o Observation, prior string, s Settings, given consents) (Decision, error) {
	local, published := o.Local, o.Published
	switch err := o.CheckReadable(prior); {
	case err != nil:
		return Decision{}, err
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

// CheckReadable refuses an observation with an unreadable side. accepted is the fingerprint in state, if any.
func (o Observation) CheckReadable(accepted string) (err error) {
	switch {
	case o.Local.State == Unreadable:
		_, err = refuse(o, &Refusal{Err: ErrLocalUnreadable, Cause: o.Local.Err()})
	case o.Published.State == Unreadable:
		_, err = refusePublished(o, accepted)
	}
	return err
}

// chooseNothing decides when neither side has an authority. Minting after an authority was lost
// would cut off every node while the control plane looks healthy.
func chooseNothing(o Observation, prior string, s Settings) (Decision, error) {
	switch {
	case o.Local.Interrupted, o.Local.Marker:
		return refuse(o, &Refusal{Err: ErrLost})
	case prior != "":
		return refuse(o, &Refusal{Err: ErrGone, Accepted: prior})
	case !s.MintIfAbsent && o.Local.Elsewhere != "": // more helpful than "nothing to adopt"
		return refuse(o, wrongDirectory(o))
	case !s.MintIfAbsent:
		return refuse(o, &Refusal{Err: ErrNothingToAdopt})
	}
	d := Decision{Action: ActionMint}
	d.warn(Warning{Kind: WarnMint})
	return d, nil
}

// chooseAdoption decides when only the store has an authority. A host that lost the accepted
// authority adopts it again without consent. Adopting a different authority is a replacement.
func chooseAdoption(
	o Observation, prior string, s Settings, given consents,
) (Decision, error) {
	d := Decision{Action: ActionAdopt, Fingerprint: o.Published.Info.Fingerprint}
	switch prior {
	case "":
		return d, nil
	case d.Fingerprint:
		if s.Moved {
			return d, nil // this host never held the authority, so nothing was lost
		}
		d.warn(Warning{Kind: WarnDirectoryGone, Fingerprint: prior})
		// A copy that still carries a previous authority which this host had retired is out of date.
		if old := o.Published.Info.PreviousFingerprint; s.Remembers && old != "" &&
			!s.hostHeld("", old) {
			return given.decide(o, &Refusal{Err: ErrOlderCopy}, step{AllowReplacingLocal, old, d})
		}
		return d, nil
	}
	return given.decide(o, &Refusal{Err: ErrAcceptedGone, Accepted: prior},
		step{AllowReplacingLocal, prior, d})
}

// choosePublication decides when only the host has an authority. That authority must be the
// accepted authority or its proven successor.
func choosePublication(
	o Observation, prior string, s Settings, given consents,
) (Decision, error) {
	local := o.Local.Info
	d := Decision{Action: ActionPublish, Fingerprint: local.Fingerprint}
	if earlier := o.supersededBy(prior, s); earlier != "" {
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

// chooseSame decides when both sides have the same current key.
func chooseSame(o Observation, prior string, s Settings, given consents) (Decision, error) {
	local, published := o.Local.Info, o.Published.Info
	lp, pp := local.PreviousFingerprint, published.PreviousFingerprint
	if prior == local.Fingerprint {
		prior = "" // prior is the current authority, so it proves no retirement
	}
	switch {
	case lp != "" && pp != "" && lp != pp:
		return refuse(o, &Refusal{Err: ErrPreviousDiffer})
	case reissued(local, published):
		return chooseCertificate(o, prior, s, given)
	case lp == pp:
		return Decision{Action: ActionHold, Fingerprint: local.Fingerprint}, nil
	case lp == "":
		if s.hostHeld(prior, pp) {
			// This host has retired the previous authority, so publishing drops nothing in use here.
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

// chooseCertificate decides between two certificates of one key. Both have the same fingerprint, so the
// refusal tells them apart by date.
func chooseCertificate(o Observation, prior string, s Settings, given consents) (Decision, error) {
	reissue := o.Reissue()
	return given.decide(o, &Refusal{Err: ErrReissued, Detail: fmt.Sprintf(
		"this host's certificate is valid from %s, the published certificate from %s",
		reissue.Local.Format(time.RFC3339), reissue.Published.Format(time.RFC3339))},
		eitherCertificate(o, prior, s)...)
}

// chooseDifferent decides when the sides have different keys. Every replacement needs consent,
// except that publish_rotations publishes a proven successor. If one side provably replaced the
// other, consent works only in the forward direction, so that an outdated host cannot roll the
// fleet back.
func chooseDifferent(
	o Observation, prior string, s Settings, given consents,
) (Decision, error) {
	ahead, behind := isAhead(o), o.isBehind()
	steps := eitherWay(o)
	switch {
	case given.allows(steps[0]) && given.allows(steps[1]):
		return refuse(o, &Refusal{Err: ErrContradiction})
	case ahead && !behind:
		refusal := &Refusal{Err: ErrLocalAhead, Detail: s.rotationBlocker(o, prior)}
		d, err := given.decide(o, refusal, steps[0])
		if !s.PublishRotations && refusal.Detail == "" {
			refusal.Consents = append(refusal.Consents, Consent{PublishRotations, "true"})
		}
		if err == nil || !s.PublishRotations || refusal.Detail != "" {
			return d, err
		}
		if given.allows(steps[1]) {
			return refuse(o, &Refusal{Err: ErrContradiction}) // the consent asks for a rollback
		}
		return publication(o), nil
	case behind && !ahead:
		return given.decide(o, &Refusal{Err: ErrLocalBehind}, steps[1])
	case !behind && o.hasRetiredPublished():
		// The certificate alone is no proof, so both consents work. Only the publication is offered,
		// because adopting would reinstall a retired authority.
		refusal := &Refusal{Err: ErrLocalAhead,
			Detail: "this host has already retired the published authority"}
		d, err := given.decide(o, refusal, steps...)
		refusal.Consents = refusal.Consents[:1]
		return d, err
	}
	return given.decide(o, &Refusal{Err: ErrDiffer}, steps...)
}

// rotationBlocker returns why publish_rotations must not publish this host's rotation, or "".
func (s Settings) rotationBlocker(o Observation, prior string) string {
	previous := o.Published.Info.PreviousFingerprint
	switch {
	case prior == o.Local.Info.Fingerprint && !s.NewStore, s.wasRolledBack(o, prior),
		s.wasReplaced(o.Local.Info):
		return "this rotation was accepted before, so the store may have been rolled back on purpose"
	case previous != "" && previous != o.Local.Info.Fingerprint &&
		previous != o.Local.Info.PreviousFingerprint && !s.hostHeld(prior, previous):
		return "the published copy carries " + previous + ", which publishing would drop"
	}
	return ""
}

// wasReplaced reports whether the last change replaced the local authority. The host must then have
// been restored from a backup.
func (s Settings) wasReplaced(local wirecert.Info) bool {
	return s.PriorReplaced != "" && s.PriorReplaced == local.Fingerprint
}
