package situation_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

func TestExplain_TrueOptionsRepairEveryStageOfARotationWithoutHarm(t *testing.T) {
	var states, refused int
	reported := map[situation.Situation]bool{}
	for s := range systems {
		_, refusal := s.run(wireshare.Settings{})
		if refusal == nil && s.mustBeRefused() {
			t.Errorf("%+v is not refused", s)
		}
		for _, given := range s.truths() {
			states++
			if refusal == nil {
				continue
			}
			refused++
			if err, kind := given.follow(s, refusal, nil), situation.Of(refusal, s.describe()); err != nil && !reported[kind] {
				reported[kind] = true
				t.Errorf("%+v\n%v", given, err)
			}
		}
	}
	t.Logf("%d states, of which %d are refused", states, refused)
	if refused == 0 {
		t.Error("no message was followed")
	}
}

// follow takes every true option of the refusal, and of each refusal after that. met has the earlier messages.
func (given truth) follow(s system, refusal *wireshare.Refusal, met []string) error {
	message := situation.Explain(refusal, s.describe())
	text := message.String()
	if !s.shows(given.signers.current()) { // an earlier step has overwritten the only trace of the rotation
		given.sample = given.signers
	}
	attempts, err := reader{truth: given, message: message}.attempts(s)
	switch {
	case err != nil:
	case slices.Contains(met, text):
		err, attempts = errors.New("the reader meets this refusal twice"), nil
	case len(attempts) == 0:
		err = given.checkLink(s, message.Section)
	}
	for _, next := range attempts {
		err = cmp.Or(err, given.take(s, next, append(slices.Clip(met), text)))
	}
	if err != nil {
		return fmt.Errorf("%+v\n%s\n=> %w", s, text, err)
	}
	return nil
}

func (given truth) take(before system, next attempt, met []string) error {
	after, refusal := next.run(next.consents)
	if next.onPeer {
		// The line for a rolled-back store has no consent, so a controller that has retired K must ask first.
		if refusal != nil && given.controller != "" && before.store == "K" {
			return given.follow(next.system, refusal, met)
		}
		if refusal != nil {
			return fmt.Errorf("the controller refuses the step: %w", refusal)
		}
		published := after.store
		if before.store == "" && !published.hasAll(given.sample) {
			return fmt.Errorf("the store is filled with %s, which lacks a signer", published)
		}
		after = before
		after.store, after.earlier = published, ""
		after, refusal = after.run(wireshare.Settings{})
	}
	switch err := given.checkHarm(before, after); {
	case err != nil:
		return err
	case refusal != nil:
		return given.follow(after, refusal, met)
	case after.tool != planInCI && after.host != after.store:
		return fmt.Errorf("the repair ends without agreement: %+v", after)
	}
	return nil
}

// checkHarm compares each place before and after a step. An empty place is meant to hold what the run
// expects, and a host that is still empty is about to adopt.
func (given truth) checkHarm(before, after system) error {
	host := [2]content{cmp.Or(before.host, before.expected), cmp.Or(after.host, after.expected)}
	if after.host == "" && host[0] != host[1] {
		host[1] = after.store
	}
	store := [2]content{cmp.Or(before.store, before.expected), cmp.Or(after.store, before.expected)}
	for _, place := range [][2]content{host, store} {
		switch was, now := place[0], place[1]; {
		case was.without(now).hasAny(given.signers):
			return fmt.Errorf("replacing %s with %s drops a signer", was, now)
		case now.without(was).hasAny(given.leaked):
			return fmt.Errorf("replacing %s with %s brings back a leaked authority", was, now)
		}
	}
	return nil
}

// checkLink judges a message of which no option is true.
func (given truth) checkLink(s system, section advice.Section) error {
	kept := cmp.Or(s.host, s.expected)
	suffices := func(held content) bool { return held.hasAll(given.signers) && !held.hasAny(given.leaked) }
	switch {
	case !suffices(kept) && !suffices(s.store):
	case given.needsAnOption(s):
		return errors.New("no option is true, although the facts and the nodes decide")
	case !slices.Contains(sectionsFor(s), section):
		return fmt.Errorf("no option is true, and the link is not among %v", sectionsFor(s))
	}
	return nil
}

// needsAnOption reports whether the message itself must finish the repair. That is so if the store is the
// only side that differs from the accepted overlap, or if the store has an overlap that the run expects.
// Only restore undoes a host's early retirement.
func (given truth) needsAnOption(s system) bool {
	retiredEarly := s.host == "N" && given.signers.hasAny("K")
	if given.undoing || given.leaked != "" || !content("NK").hasAll(given.signers) || retiredEarly {
		return false
	}
	storeIsWrong := s.expected == "NK" && cmp.Or(s.host, "NK") == "NK" && cmp.Or(s.earlier, "NK") == "NK" &&
		slices.Contains([]content{"", "K", "X"}, s.store)
	storeIsRight := s.store == "NK" && s.expected != "" && s.store.hasAll(s.expected) && s.host != "MN"
	return storeIsWrong || storeIsRight
}

// sectionsFor returns the sections of the manual that cover the state.
func sectionsFor(s system) (sections []advice.Section) {
	add := func(applies bool, section advice.Section) {
		if applies {
			sections = append(sections, section)
		}
	}
	add(s.store == "", "ca-repair.md#a-lost-store")
	add(s.store == "" && s.host == "", "backup.md#restore-the-authority")
	for _, held := range []content{s.host, s.expected} {
		add(held != "" && s.store != "" && held != s.store, situation.Repair)
	}
	return sections
}
