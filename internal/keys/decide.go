package keys

import (
	"slices"
)

// Decide is the decision table of the memberlist Secret. supplied holds the fingerprints of the keys
// that are available to write, the primary key first, and may be empty.
//
// Only AllowReplacing, Rotate and Promote can change an accepted primary key. Decide also refuses
// what the API server would refuse, so that the plan fails and not the apply.
func Decide(observed Observation, supplied []string, in Input) (Action, error) {
	action, err := chooseAction(observed, supplied, in)
	if err != nil {
		return Keep, &ObservedError{Err: err, Found: observed, Input: new(in)}
	}
	return action, nil
}

func chooseAction(observed Observation, supplied []string, in Input) (Action, error) {
	decide := decideExisting
	if observed.Primary() == "" {
		decide = decideMissing
	}
	action, err := decide(observed, supplied, in)
	switch {
	case err != nil:
		return Keep, err
	case observed.Terminating() && (action != Keep || in.Settings.Relabel):
		return Keep, deletingError(observed)
	case observed.Immutable && action.Writes():
		return Keep, &ImmutableError{Namespace: observed.Namespace, Name: observed.Name, Live: observed.Primary()}
	}
	return action, checkReviewed(observed, action, Arrange(action, observed.Fingerprints, supplied, in), in)
}

// checkReviewed fails if the action, which leaves the keys in after, is not what the plan showed.
func checkReviewed(observed Observation, action Action, after []string, in Input) error {
	reviewed := in.Reviewed
	if reviewed.Primary != "" && reviewed.Primary != Primary(after) || reviewed.NewKey && action == Accept {
		return &ChangedError{Planned: reviewed.Primary, Live: observed.Primary()}
	}
	removed := Without(observed.Fingerprints, after)
	if unreviewed := Without(removed, reviewed.Found); len(reviewed.Found) > 0 && len(unreviewed) > 0 {
		return &ChangedError{Live: observed.Primary(), Added: unreviewed}
	}
	return nil
}

// decideExisting decides for a Secret that holds keys.
func decideExisting(observed Observation, supplied []string, in Input) (Action, error) {
	found, accepted, settings := observed.Primary(), in.Prior.Accepted, in.Settings
	holdsPromoted := slices.Contains(observed.Fingerprints, settings.Promote)
	// An undo also demotes a key that was never accepted, as after a rotation whose response was lost.
	// If a reviewed plan promised a primary key, that plan must have shown the demoted key.
	demotionReviewed := in.Reviewed.Primary == "" || Primary(in.Reviewed.Found) == found
	undoes := settings.PromoteChanged && accepted != "" && holdsPromoted && demotionReviewed
	switch {
	case accepted == found && settings.Rotate:
		return decideRotation(observed, supplied, in)
	case (accepted == found || undoes) && settings.Promote != "" && settings.Promote != found:
		return decidePromotion(observed, in)
	case !settings.allowsPrimary(found):
		return Keep, &PinnedError{Pinned: settings.Pinned}
	case accepted == "" && settings.Promote != "" && !holdsPromoted:
		return Keep, &PromoteError{Promote: settings.Promote}
	case accepted == "":
		return Adopt, nil
	case accepted != found:
		return Accept, nil
	case !slices.Equal(Arrange(Drop, observed.Fingerprints, nil, in), observed.Fingerprints):
		return Drop, nil
	}
	return Keep, nil
}

// decideRotation decides on a request to rotate the accepted key. Promote may name the key that is
// the primary key afterwards: the first supplied key, or, with KeepPrevious, the current primary
// key. The second case is the first stage of a staged rotation; see Arrange.
func decideRotation(observed Observation, supplied []string, in Input) (Action, error) {
	found, offered, settings := observed.Primary(), Primary(supplied), in.Settings
	var action Action
	switch {
	case settings.Promote == "" || settings.Promote == offered && offered != found:
		action = Rotate
	case settings.Promote == found && settings.KeepPrevious:
		action = Append
	default:
		return Keep, &PromoteError{Promote: settings.Promote, Rotation: true}
	}
	after := Arrange(action, observed.Fingerprints, supplied, in)
	// Such a rotation would only remove the keys that KeepPrevious is meant to keep.
	bringsNoKey := action == Rotate && settings.KeepPrevious && offered == found &&
		len(Without(supplied, observed.Fingerprints)) == 0
	switch {
	case slices.Equal(observed.Fingerprints, after) || bringsNoKey:
		return Keep, &SameKeysError{}
	case !settings.allowsPrimary(Primary(after)):
		return Keep, &PinnedError{Pinned: settings.Pinned, Rotation: true}
	}
	return action, nil
}

func decidePromotion(observed Observation, in Input) (Action, error) {
	settings := in.Settings
	switch {
	case !slices.Contains(observed.Fingerprints, settings.Promote):
		return Keep, &PromoteError{Promote: settings.Promote}
	case !settings.allowsPrimary(settings.Promote):
		return Keep, &PinnedError{Pinned: settings.Pinned, Promote: settings.Promote}
	}
	return Promote, nil
}

// decideMissing decides for a Secret that does not exist or holds no key.
func decideMissing(observed Observation, supplied []string, in Input) (Action, error) {
	lost, settings := in.Prior.InUse(), in.Settings
	offered := Primary(supplied)
	if slices.Contains(supplied, lost) && settings.allowsPrimary(lost) {
		offered = lost // Arrange moves the lost key to the front.
	}
	var action Action
	switch {
	case in.Prior.NeverRead:
		return Keep, &NeverReadError{}
	case lost == "":
		action = Provide
	case lost == offered:
		action = Restore
	case lost == settings.AllowReplacing:
		action = Replace
	default:
		return Keep, &GoneError{Accepted: lost}
	}
	// Promote may name the key that is written, or be left over from before the key was lost.
	promotesOther := settings.Promote != "" && settings.Promote != offered && settings.Promote != lost
	switch {
	case !settings.allowsPrimary(offered):
		return Keep, &PinnedError{Pinned: settings.Pinned}
	case action != Restore && promotesOther:
		return Keep, &PromoteError{Promote: settings.Promote}
	}
	return action, nil
}
