package keys

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// In these tests, each letter is a fingerprint, and a word lists a Secret's keys in order.

func holding(keys string) Observation {
	if keys == "" {
		return Observation{}
	}
	return Observation{Exists: true, UID: "uid", Fingerprints: strings.Split(keys, "")}
}

type event func(History) History

func readFinds(keys string) event {
	return func(h History) History { return h.AfterRead(holding(keys)) }
}

func applyLeaves(action Action, keys string, settings Settings) event {
	return func(h History) History {
		return h.AfterApply(Request{Input: Input{Prior: h.Prior(), Settings: settings}},
			Result{Action: action, Observation: holding(keys)}, nil)
	}
}

func applyFails(err error) event {
	return func(h History) History { return h.AfterApply(Request{Input: Input{Prior: h.Prior()}}, Result{}, err) }
}

func historyAfter(events ...event) History {
	h := applyLeaves(Provide, "A", Settings{})(History{})
	for _, next := range events {
		h = next(h)
	}
	return h
}

func TestHistory_TracksKeyInUse(t *testing.T) {
	lost, rotateToB := readFinds(""), applyLeaves(Rotate, "B", Settings{Rotate: true})
	stopsAtB := applyFails(&ChangedError{Live: "B"})
	for name, test := range map[string]struct {
		events                    []event
		inUse, accepted, previous string
	}{
		"nothing happens":                 {nil, "A", "A", ""},
		"deletion":                        {[]event{lost}, "A", "A", ""},
		"foreign rotation":                {[]event{readFinds("B")}, "B", "A", ""},
		"foreign rotation, deletion":      {[]event{readFinds("B"), lost, lost}, "B", "A", ""},
		"foreign rotation, foreign undo":  {[]event{readFinds("B"), lost, readFinds("A"), lost}, "A", "A", ""},
		"foreign rotation is accepted":    {[]event{readFinds("B"), applyLeaves(Accept, "B", Settings{})}, "B", "B", "A"},
		"rotation":                        {[]event{rotateToB}, "B", "B", "A"},
		"rotation, then no key change":    {[]event{rotateToB, applyLeaves(Keep, "B", Settings{})}, "B", "B", "A"},
		"undo by promotion":               {[]event{rotateToB, applyLeaves(Promote, "AB", Settings{})}, "A", "A", ""},
		"undo from a backup":              {[]event{rotateToB, readFinds("A")}, "A", "B", "A"},
		"undo from a backup, deletion":    {[]event{rotateToB, readFinds("A"), lost}, "A", "B", "A"},
		"apply stops at a key, deletion":  {[]event{stopsAtB, lost}, "B", "A", ""},
		"apply sees a later key":          {[]event{readFinds("C"), stopsAtB, lost}, "B", "A", ""},
		"apply sees the accepted key":     {[]event{readFinds("C"), applyFails(&ChangedError{Live: "A"}), lost}, "A", "A", ""},
		"apply fails without seeing keys": {[]event{readFinds("B"), applyFails(errors.New("denied"))}, "B", "A", ""},
		"other connection":                {[]event{readFinds("B"), History.ForOtherConnection, lost}, "A", "A", ""},
		"other connection after a loss":   {[]event{readFinds("B"), lost, History.ForOtherConnection}, "B", "A", ""},
	} {
		h := historyAfter(test.events...)
		if h.InUse() != test.inUse || h.Accepted != test.accepted || h.Previous != test.previous {
			t.Errorf("%s: %+v has %s in use, want %+v", name, h, h.InUse(), test)
		}
		_, err := Decide(Observation{}, nil, Input{Prior: h.Prior()})
		if gone, ok := errors.AsType[*GoneError](err); !ok || gone.Accepted != test.inUse {
			t.Errorf("%s: a missing Secret gives %v, want a refusal that names %s", name, err, test.inUse)
		}
	}
}

func TestHistory_PriorAcceptsAForeignKeyOnlyOnceItIsLost(t *testing.T) {
	rotated, lost := applyLeaves(Rotate, "B", Settings{Rotate: true}), readFinds("")
	for name, test := range map[string]struct {
		events                       []event
		accepted, previous, lastSeen string
	}{
		"accepted key is lost": {[]event{rotated, lost}, "B", "A", ""},
		"foreign key is found": {[]event{rotated, readFinds("C")}, "B", "A", "C"},
		"foreign key is lost":  {[]event{rotated, readFinds("C"), lost}, "C", "B", ""},
	} {
		got := historyAfter(test.events...).Prior()
		if got.Accepted != test.accepted || got.Previous != test.previous || got.LastSeen != test.lastSeen {
			t.Errorf("%s: got %+v, want %+v", name, got, test)
		}
	}
}

func TestHistory_ImportAcceptsFirstKeyFound(t *testing.T) {
	imported := History{NeverRead: true}
	if got := imported.AfterRead(Observation{}); !reflect.DeepEqual(got, imported) {
		t.Errorf("without a key: %+v", got)
	}
	if got, want := imported.AfterRead(holding("BA")), (History{Accepted: "B", AcceptedUID: "uid", Found: "B"}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestHistory_KeepsOnlyKeysThatKeepPreviousLeft(t *testing.T) {
	keep, rotateAndKeep := Settings{KeepPrevious: true}, Settings{KeepPrevious: true, Rotate: true}
	rotated := applyLeaves(Rotate, "BA", rotateAndKeep)
	for name, test := range map[string]struct {
		events []event
		kept   string
	}{
		"rotation":                     {[]event{rotated}, "A"},
		"second rotation":              {[]event{rotated, applyLeaves(Rotate, "CB", rotateAndKeep)}, "B"},
		"rotation whose reply is lost": {[]event{applyLeaves(Accept, "BA", rotateAndKeep)}, "A"},
		"foreign rotation":             {[]event{applyLeaves(Accept, "BA", keep)}, ""},
		"foreign secondary key":        {[]event{rotated, applyLeaves(Keep, "BAX", keep)}, "A"},
		"staged key":                   {[]event{applyLeaves(Append, "AXB", rotateAndKeep)}, "B"},
		"undo of an unaccepted key":    {[]event{applyLeaves(Promote, "AB", keep)}, "B"},
		"drop":                         {[]event{rotated, applyLeaves(Drop, "B", Settings{})}, ""},
		"kept key became primary":      {[]event{rotated, applyLeaves(Accept, "AB", Settings{})}, ""},
		"foreign undo while keeping":   {[]event{rotated, applyLeaves(Accept, "AB", keep)}, "A"},
		"old key is supplied again":    {[]event{rotated, applyLeaves(Rotate, "CA", Settings{Rotate: true})}, ""},
	} {
		if got := strings.Join(historyAfter(test.events...).Prior().Drop, ""); got != test.kept {
			t.Errorf("%s: kept %q, want %q", name, got, test.kept)
		}
	}
}

func TestHistory_KeepsEveryStagedKeyThatThePlanDidNotFind(t *testing.T) {
	supplied := NewKeyring([][]byte{[]byte("present"), []byte("second"), []byte("third")})
	live := append([]string{"A"}, supplied.Fingerprints()...)
	request := Request{Supplied: supplied, Input: Input{
		Settings: Settings{Rotate: true, KeepPrevious: true}, Reviewed: Reviewed{Found: live[:2]},
	}}
	h := historyAfter().AfterApply(request, Result{Action: Append, Observation: Observation{Fingerprints: live}}, nil)
	if !slices.Equal(h.Kept, live[2:]) {
		t.Errorf("kept %v, want %v", h.Kept, live[2:])
	}
}

func TestHistory_OnlyRotationToNewKeyNeedsEveryAgent(t *testing.T) {
	h := historyAfter(applyLeaves(Rotate, "B", Settings{Rotate: true}))
	for change, want := range map[PrimaryChange]bool{
		{Rotate, "B", ""}: true, {Rotate, "B", "C"}: true, {Promote, "B", "C"}: true,
		{Rotate, "B", "B"}: false, {Rotate, "B", "A"}: false, {Promote, "B", "A"}: false,
		{Promote, "X", "B"}: false, {Append, "B", "B"}: false, {Replace, "", "C"}: false, {Accept, "B", "C"}: false,
	} {
		if h.NeedsEveryAgent(change) != want {
			t.Errorf("%+v: want %t", change, want)
		}
	}
}

func TestCompleted_CountsWorkThatAnEarlierApplyDid(t *testing.T) {
	for name, test := range map[string]struct {
		action   Action
		settings Settings
		want     PrimaryChange
	}{
		"foreign rotation":  {Accept, Settings{}, PrimaryChange{Accept, "A", "B"}},
		"rotation is done":  {Accept, Settings{Rotate: true}, PrimaryChange{Rotate, "A", "B"}},
		"promotion is done": {Accept, Settings{Promote: "B"}, PrimaryChange{Rotate, "A", "B"}},
		"promotion":         {Promote, Settings{Promote: "B"}, PrimaryChange{Promote, "X", "B"}},
	} {
		in := Input{Prior: Prior{Accepted: "A"}, Settings: test.settings}
		if got := Completed(in, Result{Action: test.action, Observation: holding("BXA")}); got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
