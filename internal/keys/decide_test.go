package keys

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"
)

func TestDecide_MatchesTheDecisionTable(t *testing.T) {
	const f, g, s = "SHA256:F", "SHA256:G", "SHA256:S"
	for name, test := range map[string]struct {
		live, supplied string
		input          Input
		action         Action
		refusal        error
	}{
		"nothing there is provided":             {"", "", Input{}, Provide, nil},
		"valid keys are adopted":                {f, "", Input{}, Adopt, nil},
		"supplied keys never replace others":    {f, s, Input{}, Adopt, nil},
		"the accepted key stays":                {f, "", Input{Prior: Prior{Accepted: f}}, Keep, nil},
		"a rotation outside is accepted":        {g, "", Input{Prior: Prior{Accepted: f}}, Accept, nil},
		"a pinned rotation is refused":          {g, "", Input{Prior: Prior{Accepted: f}, Settings: Settings{Pinned: f}}, 0, &PinnedError{Pinned: f}},
		"a pin moved to the live key accepts":   {g, "", Input{Prior: Prior{Accepted: f}, Settings: Settings{Pinned: g}}, Accept, nil},
		"adopting another than pinned":          {g, "", Input{Settings: Settings{Pinned: f}}, 0, &PinnedError{Pinned: f}},
		"a pin without a key to put":            {"", "", Input{Settings: Settings{Pinned: f}}, 0, &PinnedError{Pinned: f}},
		"a pin with that key at hand":           {"", f, Input{Settings: Settings{Pinned: f}}, Provide, nil},
		"gone is refused":                       {"", "", Input{Prior: Prior{Accepted: f}}, 0, &GoneError{Accepted: f}},
		"gone, and pinned":                      {"", "", Input{Prior: Prior{Accepted: f}, Settings: Settings{Pinned: f}}, 0, &GoneError{Accepted: f}},
		"gone, and another at hand is pinned":   {"", s, Input{Prior: Prior{Accepted: f}, Settings: Settings{Pinned: s}}, 0, &GoneError{Accepted: f}},
		"gone with other keys at hand":          {"", s, Input{Prior: Prior{Accepted: f}}, 0, &GoneError{Accepted: f}},
		"gone with that key at hand":            {"", f, Input{Prior: Prior{Accepted: f}}, Restore, nil},
		"gone with consent":                     {"", "", Input{Prior: Prior{Accepted: f}, Settings: Settings{AllowReplacing: f}}, Replace, nil},
		"gone with consent for another":         {"", "", Input{Prior: Prior{Accepted: f}, Settings: Settings{AllowReplacing: g}}, 0, &GoneError{Accepted: f}},
		"consent is inert while the key exists": {f, "", Input{Prior: Prior{Accepted: f}, Settings: Settings{AllowReplacing: f}}, Keep, nil},
		"consent against the pin":               {"", "", Input{Prior: Prior{Accepted: f}, Settings: Settings{Pinned: f, AllowReplacing: f}}, 0, &PinnedError{Pinned: f}},
		"planned to adopt, gone since":          {"", "", Input{Reviewed: Reviewed{Primary: f}}, 0, &ChangedError{Planned: f, Live: ""}},
		"planned to adopt, another since":       {g, "", Input{Reviewed: Reviewed{Primary: f}}, 0, &ChangedError{Planned: f, Live: g}},
		"planned to keep, rotated since":        {g, "", Input{Prior: Prior{Accepted: f}, Reviewed: Reviewed{Primary: f}}, 0, &ChangedError{Planned: f, Live: g}},
		"planned to accept, rotated again":      {s, "", Input{Prior: Prior{Accepted: f}, Reviewed: Reviewed{Primary: g}}, 0, &ChangedError{Planned: g, Live: s}},
		"planned to restore, back since":        {f, f, Input{Prior: Prior{Accepted: f}, Reviewed: Reviewed{Primary: f}}, Keep, nil},
		"a rotation to a new key":               {f, "", Input{Prior: Prior{Accepted: f}, Settings: Settings{Rotate: true}}, Rotate, nil},
		"a rotation to supplied keys":           {f, s, Input{Prior: Prior{Accepted: f}, Settings: Settings{Rotate: true}, Reviewed: Reviewed{Primary: s}}, Rotate, nil},
		"a rotation to the keys in use":         {f, f, Input{Prior: Prior{Accepted: f}, Settings: Settings{Rotate: true}}, 0, &SameKeysError{}},
		"a rotation against the pin":            {f, "", Input{Prior: Prior{Accepted: f}, Settings: Settings{Pinned: f, Rotate: true}}, 0, &PinnedError{Pinned: f, Rotation: true}},
		"a rotation to the pinned key":          {f, s, Input{Prior: Prior{Accepted: f}, Settings: Settings{Pinned: s, Rotate: true}}, Rotate, nil},
		"a rotation of a key rotated already":   {g, "", Input{Prior: Prior{Accepted: f}, Settings: Settings{Rotate: true}}, Accept, nil},
		"a rotation of a key that is gone":      {"", s, Input{Prior: Prior{Accepted: f}, Settings: Settings{Rotate: true}}, 0, &GoneError{Accepted: f}},
		"a rotation before there was a key":     {f, "", Input{Settings: Settings{Rotate: true}}, Adopt, nil},
		"planned to rotate, rotated since":      {g, "", Input{Prior: Prior{Accepted: f}, Settings: Settings{Rotate: true}, Reviewed: Reviewed{NewKey: true}}, 0, &ChangedError{Planned: "", Live: g}},
		"planned to replace, another since":     {g, "", Input{Prior: Prior{Accepted: f}, Settings: Settings{AllowReplacing: f}, Reviewed: Reviewed{NewKey: true}}, 0, &ChangedError{Planned: "", Live: g}},
		"planned to replace, back since":        {f, "", Input{Prior: Prior{Accepted: f}, Settings: Settings{AllowReplacing: f}, Reviewed: Reviewed{NewKey: true}}, Keep, nil},
	} {
		t.Run(name, func(t *testing.T) {
			action, err := Decide(Observation{Fingerprints: list(test.live)}, list(test.supplied), test.input)
			if !reflect.DeepEqual(refusalOf(t, err), test.refusal) || (err == nil && action != test.action) {
				t.Errorf("action %d, error %v; want %d, %v", action, err, test.action, test.refusal)
			}
		})
	}
}

func TestDecide_KeepsPromotesAndDropsKeys(t *testing.T) {
	const f, g, h, s = "SHA256:F", "SHA256:G", "SHA256:H", "SHA256:S"
	keep := Input{Prior: Prior{Accepted: f}, Settings: Settings{Rotate: true, KeepPrevious: true}}
	with := func(input Input, promote, pinned string) Input {
		input.Settings.Promote, input.Settings.Pinned = promote, pinned
		return input
	}
	for name, test := range map[string]struct {
		live, supplied []string
		input          Input
		action         Action
		after          []string
		refusal        error
	}{
		"a rotation keeps the old key":      {[]string{f}, nil, keep, Rotate, []string{"", f}, nil},
		"and none of those behind it":       {[]string{f, g}, nil, keep, Rotate, []string{"", f}, nil},
		"supplied keys come before it":      {[]string{f}, []string{s, g}, keep, Rotate, []string{s, g, f}, nil},
		"supplied keys that hold it":        {[]string{f}, []string{s, f}, keep, Rotate, []string{s, f}, nil},
		"the supplied key is there already": {[]string{f, g}, []string{g}, keep, Rotate, []string{g, f}, nil},
		"a rotation to the key in use":      {[]string{f}, []string{f}, keep, 0, nil, &SameKeysError{}},
		"the same keys, and a kept one":     {[]string{f, g}, []string{f}, keep, 0, nil, &SameKeysError{}},
		"append: the old key is named":      {[]string{f, g}, nil, with(keep, f, f), Append, []string{f, g, ""}, nil},
		"append of a key that is there":     {[]string{f, g}, []string{g}, with(keep, f, ""), 0, nil, &SameKeysError{}},
		"the rotated key is the named one":  {[]string{f}, []string{s}, with(keep, s, s), Rotate, []string{s, f}, nil},
		"a named key that stays, not kept": {[]string{f}, nil, Input{Prior: Prior{Accepted: f}, Settings: Settings{Rotate: true, Promote: f}}, 0, nil,
			&PromoteError{Promote: f, Rotation: true}},
		"a rotation and another key at once": {[]string{f, g}, nil, with(keep, g, ""), 0, nil,
			&PromoteError{Promote: g, Rotation: true}},
		"a key behind is promoted": {[]string{f, g, h}, nil, Input{Prior: Prior{Accepted: f}, Settings: Settings{Promote: h}}, Promote, []string{h, f, g}, nil},
		"what comes twice stays":   {[]string{f, g, g}, nil, Input{Prior: Prior{Accepted: f}, Settings: Settings{Promote: g}}, Promote, []string{g, f, g}, nil},
		"promoted already":         {[]string{f, g}, nil, Input{Prior: Prior{Accepted: f}, Settings: Settings{Promote: f}}, Keep, []string{f, g}, nil},
		"the answer was lost":      {[]string{g, f}, nil, Input{Prior: Prior{Accepted: f}, Settings: Settings{Promote: g}}, Accept, []string{g, f}, nil},
		"rotated by somebody else": {[]string{h, g}, nil, Input{Prior: Prior{Accepted: f}, Settings: Settings{Promote: g}}, Accept, []string{h, g}, nil},
		"not accepted yet":         {[]string{f, g}, nil, Input{Settings: Settings{Promote: g}}, Adopt, []string{f, g}, nil},
		"not there, and nothing accepted": {[]string{f}, nil, Input{Settings: Settings{Promote: g}}, 0, nil,
			&PromoteError{Promote: g}},
		"not there": {[]string{f, g}, nil, Input{Prior: Prior{Accepted: f}, Settings: Settings{Promote: h}}, 0, nil,
			&PromoteError{Promote: h}},
		"no key at all":                   {nil, nil, Input{Settings: Settings{Promote: h}}, 0, nil, &PromoteError{Promote: h}},
		"gone comes first":                {nil, nil, Input{Prior: Prior{Accepted: f}, Settings: Settings{Promote: h}}, 0, nil, &GoneError{Accepted: f}},
		"the accepted one, which is gone": {nil, nil, Input{Prior: Prior{Accepted: f}, Settings: Settings{AllowReplacing: f, Promote: f}}, Replace, []string{""}, nil},
		"the supplied key":                {nil, []string{s}, Input{Settings: Settings{Promote: s}}, Provide, []string{s}, nil},
		"against the pin":                 {[]string{f, g}, nil, Input{Prior: Prior{Accepted: f}, Settings: Settings{Promote: g, Pinned: f}}, 0, nil, &PinnedError{Pinned: f, Promote: g}},
		"with the pin":                    {[]string{f, g}, nil, Input{Prior: Prior{Accepted: f}, Settings: Settings{Promote: g, Pinned: g}}, Promote, []string{g, f}, nil},
		"a kept key is dropped":           {[]string{f, g, h}, nil, Input{Prior: Prior{Accepted: f, Drop: []string{g}}}, Drop, []string{f, h}, nil},
		"dropped already":                 {[]string{f, h}, nil, Input{Prior: Prior{Accepted: f, Drop: []string{g}}}, Keep, []string{f, h}, nil},
		"never the primary":               {[]string{f, h}, nil, Input{Prior: Prior{Accepted: f, Drop: []string{f, h}}}, Drop, []string{f}, nil},
		"not of another's key":            {[]string{g, f}, nil, Input{Prior: Prior{Accepted: f, Drop: []string{f}}}, Accept, []string{g, f}, nil},
		"a key that no plan has shown is not taken out": {[]string{f, g, h}, nil,
			Input{Prior: Prior{Accepted: f}, Settings: Settings{Rotate: true}, Reviewed: Reviewed{Found: []string{f, g}}}, 0, nil, &ChangedError{Live: f, Added: []string{h}}},
		"nor does it hinder what leaves it there": {[]string{f, g, h}, nil,
			Input{Prior: Prior{Accepted: f}, Settings: Settings{Promote: g}, Reviewed: Reviewed{Found: []string{f, g}}}, Promote, []string{g, f, h}, nil},
		"a rotation drops anyway": {[]string{f, g}, nil, Input{Prior: Prior{Accepted: f, Drop: []string{g}}, Settings: Settings{Rotate: true}}, Rotate, []string{""}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			action, err := Decide(Observation{Fingerprints: test.live}, test.supplied, test.input)
			if !reflect.DeepEqual(refusalOf(t, err), test.refusal) || (err == nil && action != test.action) {
				t.Fatalf("action %d, error %v; want %d, %v", action, err, test.action, test.refusal)
			}
			after := Arrange(action, test.live, test.supplied, test.input)
			if err == nil && !slices.Equal(after, test.after) {
				t.Errorf("leaves %q, want %q", after, test.after)
			}
		})
	}
}

// A plan must not refuse a pin that the supplied keys, which are unknown until apply, may satisfy.
func TestRequiredKeys_SatisfyThePin(t *testing.T) {
	input := Input{Settings: Settings{Pinned: "SHA256:F"}}
	if action, err := Decide(Observation{}, input.RequiredKeys(), input); action != Provide || err != nil {
		t.Errorf("action %d, %v", action, err)
	}
}

// list returns a list with the fingerprint, or nil for "".
func list(fingerprint string) []string {
	if fingerprint == "" {
		return nil
	}
	return []string{fingerprint}
}

// Secondary keys decide whether a rotation writes, but not whether the keys are accepted.
func TestDecide_RotatesWhenOnlySecondaryKeysDiffer(t *testing.T) {
	f, g := "SHA256:F", "SHA256:G"
	input := Input{Prior: Prior{Accepted: f}, Settings: Settings{Rotate: true}, Reviewed: Reviewed{Primary: f}}
	if action, err := Decide(Observation{Fingerprints: []string{f}}, []string{f, g}, input); action != Rotate || err != nil {
		t.Errorf("one more key: action %d, %v", action, err)
	}
	var same *SameKeysError
	if _, err := Decide(Observation{Fingerprints: []string{f, g}}, []string{f, g}, input); !errors.As(err, &same) {
		t.Errorf("the same list: %v", err)
	}
	if action, err := Decide(Observation{Fingerprints: []string{f, g}}, []string{f}, Input{Prior: Prior{Accepted: f}}); action != Keep || err != nil {
		t.Errorf("without a rotation: action %d, %v", action, err)
	}
}

// This test checks every combination of inputs against the promises, and not against the table's rows.
func TestDecide_NeverReplacesWithoutConsent(t *testing.T) {
	values := []string{"", "SHA256:A", "SHA256:B", "SHA256:C"}
	lists := [][]string{nil, {"SHA256:A"}, {"SHA256:B"}, {"SHA256:A", "SHA256:B"}, {"SHA256:B", "SHA256:C", "SHA256:A"}}
	reached := map[Action]int{}
	for _, live := range lists {
		for _, supplied := range lists[:4] {
			for choice := range 1 << 10 {
				pick := func(shift int) string { return values[choice>>shift&3] }
				for flags := range 1 << 6 {
					flag := func(bit int) bool { return flags>>bit&1 != 0 }
					input := Input{
						Prior:    Prior{Accepted: pick(0)},
						Settings: Settings{Pinned: pick(2), AllowReplacing: pick(4), Promote: pick(8), Rotate: flag(0), KeepPrevious: flag(2)},
						Reviewed: Reviewed{Primary: pick(6), NewKey: flag(1)},
					}
					if flag(3) {
						input.Prior.Drop = []string{"SHA256:A", "SHA256:B"}
					}
					seen := Observation{Fingerprints: live, Immutable: flag(4) && live != nil}
					if flag(5) && live != nil {
						seen.Deleting = time.Unix(1, 0)
					}
					reached[checkPromises(t, seen, supplied, input)]++
				}
			}
		}
	}
	for action := Keep; action <= Drop; action++ {
		if reached[action] == 0 {
			t.Errorf("action %d is never reached", action)
		}
	}
}

func checkPromises(t *testing.T, seen Observation, supplied []string, input Input) Action {
	action, err := Decide(seen, supplied, input)
	if err != nil {
		return -1
	}
	found, list := seen.Primary(), Arrange(action, seen.Fingerprints, supplied, input)
	after := Primary(list)
	wrong := func(what string) {
		t.Helper()
		t.Errorf("%+v, supplied %q, %+v: action %d: %s", seen, supplied, input, action, what)
	}
	asked := input.Prior.Accepted == found && (input.Settings.Rotate || input.Settings.Promote == after)
	switch {
	case found != "" && after != found && !asked:
		wrong("puts another primary key over one")
	case found != "" && action.Writes() && slices.Equal(seen.Fingerprints, list):
		wrong("writes what is there")
	case !action.Writes() && !slices.Equal(seen.Fingerprints, list):
		wrong("arranges what it does not write")
	case found == "" && !action.Writes():
		wrong("leaves no key")
	case found == "" && input.Prior.Accepted != "" && after != input.Prior.Accepted && input.Settings.AllowReplacing != input.Prior.Accepted:
		wrong("replaced without consent")
	case input.Settings.Pinned != "" && after != input.Settings.Pinned:
		wrong("not the pinned key")
	case input.Reviewed.Primary != "" && after != input.Reviewed.Primary:
		wrong("not the planned key")
	case input.Reviewed.NewKey && !action.Writes() && input.Prior.Accepted != "" && after != input.Prior.Accepted:
		wrong("accepts a key that nobody reviewed")
	case seen.Immutable && action.Writes():
		wrong("writes what cannot be changed")
	case !seen.Deleting.IsZero() && action != Keep:
		wrong("relies on what is being deleted")
	case action == Promote && !sameKeys(list, seen.Fingerprints):
		wrong("loses or doubles a key")
	case action == Rotate && input.Settings.KeepPrevious && !slices.Contains(list, found):
		wrong("loses the previous key")
	case action == Append && (after != found || !input.Settings.KeepPrevious):
		wrong("appends and changes the primary key")
	case action == Drop && len(Without(Without(seen.Fingerprints, list), input.Prior.Drop)) > 0:
		wrong("drops a key that was not named")
	}
	return action
}

func sameKeys(one, other []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(one)), slices.Sorted(slices.Values(other)))
}

// refusalOf strips the remedy, which a refusal by the pin must carry.
func refusalOf(t *testing.T, err error) error {
	t.Helper()
	observed, ok := errors.AsType[*ObservedError](err)
	if !ok {
		if err != nil {
			t.Errorf("the refusal does not say what was found: %v", err)
		}
		return err
	}
	return observed.Err
}
