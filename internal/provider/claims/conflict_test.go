package claims

import (
	"errors"
	"testing"
)

// enumerate returns every combination of the fields that Conflict reads, as resources set them.
func enumerate(kind Kind) []Claim {
	all := []Claim{{Kind: kind}}
	vary := func(changes ...func(*Claim)) {
		for _, claim := range all {
			for _, change := range changes {
				changed := claim
				change(&changed)
				all = append(all, changed)
			}
		}
	}
	vary(func(c *Claim) { c.Intent = Keep }, func(c *Claim) { c.Intent, c.Owner = Keep, "owner" },
		func(c *Claim) { c.Intent = Create }, func(c *Claim) { c.Intent, c.Unknown = Create, true },
		func(c *Claim) { c.Intent = Forget }, func(c *Claim) { c.Intent, c.Owner = Delete, "owner" })
	vary(func(c *Claim) { c.IDs, c.Name = IDs{"a"}, "n" }, func(c *Claim) { c.IDs, c.Name = IDs{"b"}, "n" },
		func(c *Claim) { c.IDs, c.Name = IDs{"c"}, "m" })
	vary(func(c *Claim) { c.Accepted = "F" }, func(c *Claim) { c.Accepted, c.Missing = "F", true },
		func(c *Claim) { c.Source = Generate }, func(c *Claim) { c.Source = MayGenerate },
		func(c *Claim) { c.Source, c.Succeeds = Remote, []string{"G"} },
		func(c *Claim) { c.Source, c.Succeeds = Host, []string{"F"} },
		func(c *Claim) { c.Contents = []Content{{"x", "1"}} }, func(c *Claim) { c.Contents = []Content{{"x", "2"}} })
	vary(func(c *Claim) { c.Replacement = true })
	vary(func(c *Claim) { c.StateDir = "/host" })
	return all
}

func reasonOf(a, b *Claim) Reason {
	if conflict := Conflict(a, b); conflict != nil {
		return conflict.Reason
	}
	return 0
}

func TestConflict_InvariantsHoldForAllClaimPairs(t *testing.T) {
	reached := map[Reason]bool{}
	for _, kind := range []Kind{GossipKey, Authority} {
		all := enumerate(kind)
		for i := range all {
			for j := range all {
				a, b := &all[i], &all[j]
				got, same := reasonOf(a, b), a.IDs.Overlap(b.IDs)
				reached[got] = true
				var broken string
				switch {
				case got != reasonOf(b, a):
					broken = "the result depends on the order"
				case got != 0 && !a.changes() && !b.changes():
					broken = "claims that the registry never compares conflict"
				case got != 0 && a.Name == "n" && b.Name == "m" && !a.Unknown && !b.Unknown && a.Contents == nil:
					broken = "unrelated objects conflict"
				case got == 0 && a.Intent == Delete && (b.Unknown || same && (b.Intent == Keep || b.Intent == Create)):
					broken = "an object in use may be deleted"
				case got == 0 && same && a.Accepted != "" && b.Source == Generate:
					broken = "an accepted key is regenerated"
				}
				if broken != "" {
					t.Fatalf("%s:\n%+v\n%+v", broken, *a, *b)
				}
			}
		}
	}
	if len(reached) != int(TwoAuthorities)+1 {
		t.Errorf("only these reasons occur: %v", reached)
	}
}

func TestConflict_GivesTheReasonForEachPairOnOneSecret(t *testing.T) {
	const none Reason = 0
	object := IDs{"object"}
	// The second instance keeps, adopts, generates, or is created at an unknown Secret.
	seconds := [4]Claim{{Intent: Keep, IDs: object, Accepted: "F"}, {Intent: Create, IDs: object},
		{Intent: Create, IDs: object, Source: Generate}, {Intent: Create, Unknown: true}}
	for _, row := range []struct {
		first Claim
		want  [4]Reason
	}{
		{Claim{Intent: Keep}, [4]Reason{none, none, Regenerates, none}},
		{Claim{Intent: Forget}, [4]Reason{none, none, Regenerates, none}},
		{Claim{Intent: Forget, Missing: true}, [4]Reason{none, none, Regenerates, MayRegenerate}},
		{Claim{Intent: Delete, Owner: "owner"}, [4]Reason{DeletesKept, DeletesKept, DeletesKept, MayDeleteKept}},
	} {
		first := row.first
		first.Kind, first.IDs, first.Accepted = GossipKey, object, "F"
		for i, second := range seconds {
			second.Kind = GossipKey
			if got := reasonOf(&first, &second); got != row.want[i] {
				t.Errorf("got reason %d, want %d:\n%+v\n%+v", got, row.want[i], first, second)
			}
		}
	}
}

func TestRegistry_FindsConflictInEitherOrder(t *testing.T) {
	keep := Claim{Intent: Keep, IDs: IDs{"second address", "uid"}}
	remove := Claim{Intent: Delete, IDs: IDs{"address", "uid"}, Owner: "uid"}
	for _, order := range [][2]Claim{{keep, remove}, {remove, keep}} {
		registry := NewRegistry[struct{}]()
		if err := registry.Register(order[0]); err != nil {
			t.Fatal(err)
		}
		conflict, ok := errors.AsType[*ConflictError](registry.Register(order[1]))
		if !ok || conflict.Reason != DeletesKept {
			t.Errorf("intent %d first: %v", order[0].Intent, conflict)
		}
	}
}
