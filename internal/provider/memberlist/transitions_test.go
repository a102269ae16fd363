package memberlist

import (
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// Every apply leaves the keys a and b. recorded is the accepted key in state, and prior is the key
// that the decision protected. They differ after the loss of a key that no apply accepted.
func TestAfterApply_SpendsPromoteKeyUnlessPending(t *testing.T) {
	leavePrimary := []keys.Action{
		keys.Keep, keys.Adopt, keys.Accept, keys.Provide, keys.Restore, keys.Replace, keys.Rotate, keys.Drop,
	}
	pending := map[string][]keys.Action{ // named, recorded, prior
		"a--": leavePrimary, "aa-": leavePrimary, "ab-": leavePrimary, "ac-": leavePrimary,
		"a-a": leavePrimary, "aaa": leavePrimary, "aba": leavePrimary, "aca": leavePrimary,
		// A restore of the accepted key a cannot have protected a different key.
		"ba-": {keys.Restore}, "baa": {keys.Restore}, "bab": {keys.Restore}, "bac": {keys.Restore},
	}
	key := func(letter rune) string { return strings.Trim(string(letter), "-") }
	for _, named := range "abc" {
		for _, recorded := range "-abc" {
			for _, prior := range "-abc" {
				for action := keys.Keep; action <= keys.Drop; action++ {
					inst, row := sampleInstance(), string([]rune{named, recorded, prior})
					inst.config.PromoteKey = types.StringValue(key(named))
					inst.state.PrimaryKeyFingerprint = types.StringValue(key(recorded))
					request := keys.Request{Input: keys.Input{Prior: keys.Prior{Accepted: key(prior)}}}
					result := keys.Result{Action: action, Observation: keys.Observation{Fingerprints: []string{"a", "b"}}}
					got := inst.afterApply(request, result, inst.state, nil).promoteKey().FingerprintIfUnspent() != ""
					if want := slices.Contains(pending[row], action); got != want {
						t.Errorf("%s, %s: pending is %t, want %t", row, action, got, want)
					}
				}
			}
		}
	}
}

func TestChangedOutside_NamesOneCause(t *testing.T) {
	const back, recreated = "Previous key is back", "Secret was recreated with a different key"
	const rotated, promoted = "Key was already rotated", "Key was already promoted"
	for _, test := range []struct {
		settings keys.Settings
		// The same Secret and a recreated Secret, with an unknown key and then with the previous key.
		want [4]string
	}{
		{keys.Settings{}, [4]string{"Key was rotated since the last apply", recreated, back, back}},
		{keys.Settings{Rotate: true}, [4]string{rotated, recreated, back, back}},
		{keys.Settings{Promote: newKey}, [4]string{promoted, recreated, promoted, back}},
		{keys.Settings{Promote: newKey, Rotate: true}, [4]string{rotated, recreated, rotated, back}},
	} {
		var got []string
		for _, previous := range []string{"", newKey} {
			for _, live := range []keys.Observation{{UID: "UID-1"}, {UID: "UID-2"}} {
				live.Fingerprints = []string{newKey}
				input := keys.Input{Prior: keys.Prior{Accepted: oldKey, AcceptedUID: "UID-1"}, Settings: test.settings}
				got = append(got, externalKeyChangeWarning(messageContext{history: keys.History{Previous: previous}}, live, input).Summary())
			}
		}
		if !slices.Equal(got, test.want[:]) {
			t.Errorf("%+v: got %q, want %q", test.settings, got, test.want)
		}
	}
}
