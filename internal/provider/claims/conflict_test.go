package claims

import (
	"errors"
	"testing"
)

// enumerate returns every combination of the fields that FindConflict reads, as resources set them.
func enumerate(kind KeyKind) []Claim {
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
	vary(func(c *Claim) { c.Intent = IntentKeep }, func(c *Claim) { c.Intent, c.InstanceIDIfDestroyDeletes = IntentKeep, "owner" },
		func(c *Claim) { c.Intent = IntentCreate }, func(c *Claim) { c.Intent, c.ObjectUnknown = IntentCreate, true },
		func(c *Claim) { c.Intent = IntentForget }, func(c *Claim) { c.Intent, c.InstanceIDIfDestroyDeletes = IntentDelete, "owner" })
	vary(func(c *Claim) { c.ObjectIDs, c.SecretOrDeployment = ObjectIDs{"a"}, "n" }, func(c *Claim) { c.ObjectIDs, c.SecretOrDeployment = ObjectIDs{"b"}, "n" },
		func(c *Claim) { c.ObjectIDs, c.SecretOrDeployment = ObjectIDs{"c"}, "m" })
	vary(func(c *Claim) { c.AcceptedFingerprint = "F" }, func(c *Claim) { c.AcceptedFingerprint, c.AcceptedKeyMissing = "F", true },
		func(c *Claim) { c.KeySource = KeyIsNew }, func(c *Claim) { c.KeySource = KeyMayBeNew },
		func(c *Claim) { c.KeySource, c.ReplaceableKeys = KeyFromRemoteObject, []string{"G"} },
		func(c *Claim) { c.KeySource, c.ReplaceableKeys = KeyFromHost, []string{"F"} },
		func(c *Claim) { c.RequiredValues = []RequiredValue{{"x", "1"}} }, func(c *Claim) { c.RequiredValues = []RequiredValue{{"x", "2"}} })
	vary(func(c *Claim) { c.PartOfReplacement = true })
	vary(func(c *Claim) { c.StateDir = "/host" })
	return all
}

func reasonOf(a, b *Claim) ConflictReason {
	if conflict := FindConflict(a, b); conflict != nil {
		return conflict.Reason
	}
	return 0
}

func TestConflict_InvariantsHoldForAllClaimPairs(t *testing.T) {
	reached := map[ConflictReason]bool{}
	for _, kind := range []KeyKind{KindGossipKey, KindAuthority} {
		all := enumerate(kind)
		for i := range all {
			for j := range all {
				a, b := &all[i], &all[j]
				got, same := reasonOf(a, b), a.ObjectIDs.Overlap(b.ObjectIDs)
				reached[got] = true
				var broken string
				switch {
				case got != reasonOf(b, a):
					broken = "the result depends on the order"
				case got != 0 && !a.plansChange() && !b.plansChange():
					broken = "claims that the registry never compares conflict"
				case got != 0 && a.SecretOrDeployment == "n" && b.SecretOrDeployment == "m" && !a.ObjectUnknown && !b.ObjectUnknown && a.RequiredValues == nil:
					broken = "unrelated objects conflict"
				case got == 0 && a.Intent == IntentDelete && (b.ObjectUnknown || same && (b.Intent == IntentKeep || b.Intent == IntentCreate)):
					broken = "an object in use may be deleted"
				case got == 0 && same && a.AcceptedFingerprint != "" && b.KeySource == KeyIsNew:
					broken = "an accepted key is regenerated"
				}
				if broken != "" {
					t.Fatalf("%s:\n%+v\n%+v", broken, *a, *b)
				}
			}
		}
	}
	if len(reached) != int(MayCreateTwoAuthorities)+1 {
		t.Errorf("only these reasons occur: %v", reached)
	}
}

func TestConflict_GivesTheReasonForEachPairOnOneSecret(t *testing.T) {
	const none ConflictReason = 0
	object := ObjectIDs{"object"}
	// The second instance keeps, adopts, generates, or is created at an unknown Secret.
	seconds := [4]Claim{{Intent: IntentKeep, ObjectIDs: object, AcceptedFingerprint: "F"}, {Intent: IntentCreate, ObjectIDs: object},
		{Intent: IntentCreate, ObjectIDs: object, KeySource: KeyIsNew}, {Intent: IntentCreate, ObjectUnknown: true}}
	for _, row := range []struct {
		first Claim
		want  [4]ConflictReason
	}{
		{Claim{Intent: IntentKeep}, [4]ConflictReason{none, none, RegeneratesAcceptedKey, none}},
		{Claim{Intent: IntentForget}, [4]ConflictReason{none, none, RegeneratesAcceptedKey, none}},
		{Claim{Intent: IntentForget, AcceptedKeyMissing: true}, [4]ConflictReason{none, none, RegeneratesAcceptedKey, MayRegenerateAcceptedKey}},
		{Claim{Intent: IntentDelete, InstanceIDIfDestroyDeletes: "owner"}, [4]ConflictReason{DeletesObjectInUse, DeletesObjectInUse, DeletesObjectInUse, MayDeleteObjectInUse}},
	} {
		first := row.first
		first.Kind, first.ObjectIDs, first.AcceptedFingerprint = KindGossipKey, object, "F"
		for i, second := range seconds {
			second.Kind = KindGossipKey
			if got := reasonOf(&first, &second); got != row.want[i] {
				t.Errorf("got reason %d, want %d:\n%+v\n%+v", got, row.want[i], first, second)
			}
		}
	}
}

func TestRegistry_FindsConflictInEitherOrder(t *testing.T) {
	keep := Claim{Intent: IntentKeep, ObjectIDs: ObjectIDs{"second address", "uid"}}
	remove := Claim{Intent: IntentDelete, ObjectIDs: ObjectIDs{"address", "uid"}, InstanceIDIfDestroyDeletes: "uid"}
	for _, order := range [][2]Claim{{keep, remove}, {remove, keep}} {
		registry := NewRegistry[struct{}]()
		if err := registry.Register(order[0]); err != nil {
			t.Fatal(err)
		}
		conflict, ok := errors.AsType[*ConflictError](registry.Register(order[1]))
		if !ok || conflict.Reason != DeletesObjectInUse {
			t.Errorf("intent %d first: %v", order[0].Intent, conflict)
		}
	}
}
