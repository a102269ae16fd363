package memberlist

import (
	"cmp"
	"encoding/base64"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
)

// situation is the input of a plan. Each letter names a key, and a list begins with its primary key.
type situation struct {
	pin, live, backup, promote  string
	accepted, previous, sighted string
	promoteAge                  promoteAge
	rotate, keep, consent       bool
	owned                       bool
	recreated, renamed          bool
}

type promoteAge int

const (
	justSet promoteAge = iota
	leftOver
	alreadySpent
)

func keysOf(letters string) (list [][]byte) {
	for _, letter := range letters {
		list = append(list, []byte(strings.Repeat(string(letter), 32)))
	}
	return list
}

func fingerprintOf(letter string) string { return keys.Primary(keys.Fingerprints(keysOf(letter))) }

func backupOf(letters string) types.List {
	if letters == "" {
		return types.ListNull(types.StringType)
	}
	var lines []string
	for _, key := range keysOf(letters) {
		lines = append(lines, base64.StdEncoding.EncodeToString(key))
	}
	return stringList(lines)
}

func triggerOf(value string) types.Map {
	return types.MapValueMust(types.StringType, map[string]attr.Value{"at": types.StringValue(value)})
}

// follower plans and applies with the resource's own inputs, consents and messages.
type follower struct {
	instance
	t     *testing.T
	start situation
	live  keys.Observation
}

func (s situation) follower(t *testing.T) *follower {
	f := &follower{instance: sampleInstance(), t: t, start: s}
	f.live = keys.Observation{UID: "UID-1", Fingerprints: keys.Fingerprints(keysOf(s.live))}
	if s.recreated {
		f.live.UID = "UID-2"
	}
	f.state.Kubernetes, f.state.RotateWhenChanged = types.ObjectNull(nil), triggerOf("1")
	f.state.Labels, f.state.Annotations = types.MapNull(types.StringType), types.MapNull(types.StringType)
	f.config = f.state
	f.state.PrimaryKeyFingerprint = attrs.OrNull(fingerprintOf(s.accepted))
	f.state.setLive(f.live)
	f.private.History = keys.History{
		AcceptedUID: "UID-1", Previous: fingerprintOf(s.previous), Sighted: fingerprintOf(s.sighted)}
	f.config.PrimaryKeyFingerprint, f.config.KeysWO = attrs.OrNull(fingerprintOf(s.pin)), backupOf(s.backup)
	f.config.PromoteKey, f.config.KeepPreviousKey = attrs.OrNull(fingerprintOf(s.promote)), types.BoolValue(s.keep)
	if s.rotate {
		f.config.RotateWhenChanged = triggerOf("2")
	}
	if s.consent {
		f.config.AllowReplacingKey = attrs.OrNull(fingerprintOf(cmp.Or(s.sighted, s.accepted)))
	}
	if s.promoteAge != justSet {
		f.state.PromoteKey = f.config.PromoteKey
	}
	if s.promoteAge == alreadySpent {
		f.private.Consents = f.promoteKey().Spend()
	}
	if s.accepted == "" {
		f.state, f.private = model{}, privateState{}
	}
	if s.renamed {
		f.otherSecret = "antrea/antrea-memberlist-keys"
	}
	return f
}

func (f *follower) require(holds bool, problem string) {
	if !holds {
		f.t.Fatalf("%+v: %s", f.start, problem)
	}
}

func (f *follower) decide() (change, error) {
	f.plan = f.config
	return new(secret).decide(f.t.Context(), f.instance, f.live, f.input())
}

func (f *follower) apply(c change) {
	f.live.Fingerprints = nil
	for _, key := range c.after() {
		f.live.Fingerprints = append(f.live.Fingerprints, cmp.Or(key, fingerprintOf("n")))
	}
	f.instance = f.afterApply(keys.Request{Input: c.input}, keys.Result{Action: c.action, Observation: f.live}, f.state, nil)
	f.state, f.config.KeysWO = f.plan, backupOf("")
	f.state.PrimaryKeyFingerprint = types.StringValue(f.live.Primary())
	f.state.setLive(f.live)
	f.otherSecret = ""
}

// settle follows first remedies, and applies, until the plan is empty.
func (f *follower) settle() {
	for range 8 {
		switch c, err := f.decide(); {
		case err != nil:
			f.follow(keys.RemedyOf(err).First, err)
		case c.action == keys.Keep:
			return
		default:
			f.apply(c)
		}
	}
	f.require(false, "the remedies do not end in an empty plan")
}

// follow takes the step. Every value comes from the message, which must ask for every edit.
func (f *follower) follow(step keys.Step, err error) {
	message, config, remedy := f.explain(err)[0].Detail(), &f.config, keys.RemedyOf(err)
	says := func(text string) { f.require(strings.Contains(message, text), "no "+text+" in: "+message) }
	printed := func(argument string) types.String {
		says(paste.Indent + argument)
		_, rest, _ := strings.Cut(message, paste.Indent+argument+` = "`)
		value, _, _ := strings.Cut(rest, `"`)
		return types.StringValue(value)
	}
	decrypt := func(fingerprint string) {
		if config.KeysWO.IsNull() {
			says(supplyBackup)
		} else {
			says("give keys_wo")
			f.require(!strings.Contains(message, supplyBackup), "advises the line that is already there")
		}
		at := slices.Index(keys.Fingerprints(keysOf("abc")), fingerprint)
		f.require(at >= 0, "asks for the backup of an unknown key")
		config.KeysWO = backupOf("abc"[at : at+1])
	}
	says(howToFinishDestroy)
	if step != keys.NoStep && strings.Contains(message, "keep_previous_key = true") {
		config.KeepPreviousKey = types.BoolValue(true)
	}
	if strings.Contains(message, "remove primary_key_fingerprint") {
		says(pinAgain)
		f.require(f.live.Primary() == "" || f.live.Primary() == config.accepted(), "offers to unpin a key that is not live")
	}
	if strings.Contains(message, "keys_wo does not contain") {
		f.require(!slices.Contains(supplyOf(*config).fingerprints, remedy.InUse), "blames a backup that has the key")
	}
	switch step {
	case keys.SupplyNewKey:
		config.KeysWO = backupOf("n")
	case keys.RotateUnpinned:
		says("remove primary_key_fingerprint")
		config.PrimaryKeyFingerprint = types.StringNull()
	case keys.UndoByPromotion:
		says("Undo a rotation")
		config.RotateWhenChanged, config.PromoteKey = f.state.RotateWhenChanged, types.StringValue(remedy.Pinned)
	case keys.UndoFromBackup:
		says("Undo a rotation")
		config.KeepPreviousKey, config.KeysWO = types.BoolValue(true), backupOf(f.start.pin)
		config.PromoteKey = types.StringNull()
	case keys.WithdrawRotation:
		says(revertTrigger)
		config.RotateWhenChanged, config.PrimaryKeyFingerprint = f.state.RotateWhenChanged, printed("primary_key_fingerprint")
	case keys.MovePin:
		says("pin the new Secret's key")
		config.PrimaryKeyFingerprint = types.StringValue(remedy.InUse)
	case keys.MoveKey:
		says("give keys_wo a backup of the pinned key")
		config.KeysWO = backupOf(f.start.pin)
	case keys.PromotePinned, keys.RenewPromotion:
		config.PromoteKey = printed(promoteAttribute)
	case keys.PinPromoted, keys.KeepLive, keys.AcceptLive, keys.AcceptPrevious, keys.AdoptLive, keys.PinLost:
		config.PrimaryKeyFingerprint = printed("primary_key_fingerprint")
	case keys.PromoteAfterAccepting:
		config.PrimaryKeyFingerprint = printed("primary_key_fingerprint")
		f.settle()
		says("Undo a rotation")
		config.PrimaryKeyFingerprint, config.PromoteKey = types.StringValue(remedy.Pinned), types.StringValue(remedy.Pinned)
	case keys.IdentifyCluster: // of the three causes, only a loss puts a key at risk
		decrypt(remedy.Pinned)
	case keys.RestoreLost:
		decrypt(remedy.InUse)
	case keys.RestorePinned:
		decrypt(remedy.Pinned)
		if config.AllowReplacingKey.IsNull() {
			config.AllowReplacingKey = printed(consentAttribute)
		}
	default:
		promotion, ok := errors.AsType[*keys.PromoteError](err)
		f.require(ok, "no safe remedy in: "+message)
		if promotion.Rotation {
			says("revert rotate_when_changed")
			config.RotateWhenChanged = f.state.RotateWhenChanged
		} else {
			says("Remove promote_key")
			config.PromoteKey = types.StringNull()
		}
	}
}

// vary returns each situation with each of the values.
func vary[V comparable](before []situation, field func(*situation) *V, values ...V) (after []situation) {
	for _, s := range before {
		for _, value := range values {
			*field(&s) = value
			after = append(after, s)
		}
	}
	return after
}

func allSituations() []situation {
	all := []situation{{}, {accepted: "b"}, {accepted: "b", previous: "a"}, {accepted: "b", sighted: "c"}}
	all = vary(all, func(s *situation) *string { return &s.pin }, "", "a", "b", "c")
	all = vary(all, func(s *situation) *string { return &s.live }, "", "a", "b", "ab", "ba", "cb", "bac")
	all = vary(all, func(s *situation) *string { return &s.backup }, "", "a", "b", "c", "ab", "ba", "cb")
	all = vary(all, func(s *situation) *string { return &s.promote }, "", "a", "b", "c")
	all = vary(all, func(s *situation) *promoteAge { return &s.promoteAge }, justSet, leftOver, alreadySpent)
	all = vary(all, func(s *situation) *bool { return &s.rotate }, false, true)
	all = vary(all, func(s *situation) *bool { return &s.keep }, false, true)
	all = vary(all, func(s *situation) *bool { return &s.consent }, false, true)
	all = vary(all, func(s *situation) *bool { return &s.recreated }, false, true)
	all = vary(all, func(s *situation) *bool { return &s.renamed }, false, true)
	return slices.DeleteFunc(all, func(s situation) bool {
		if s.renamed && s.accepted != "" || s.recreated && (s.accepted == "" || s.keep || s.backup != "") {
			return true // only a create has a new name, and keep and backup do not depend on the UID
		}
		needsLoss, needsState := s.sighted != "" || s.consent, s.promoteAge != justSet || s.rotate || s.consent
		return needsLoss && s.live != "" || needsState && s.accepted == "" || s.promote == "" && s.promoteAge != justSet
	})
}

func TestFirstRemedy_EndsInEmptyPlanAndLosesNoKey(t *testing.T) {
	t.Parallel()
	reached := map[keys.Step]bool{}
	for _, s := range allSituations() {
		f := s.follower(t)
		_, err := f.decide()
		if err == nil {
			continue
		}
		remedy, before, pinned := keys.RemedyOf(err), f.live, fingerprintOf(s.pin)
		reached[remedy.First], reached[remedy.Otherwise] = true, true
		mayBeInUse := []string{before.Primary(), pinned, fingerprintOf(cmp.Or(s.sighted, s.accepted))}
		if remedy.Suspect != keys.NoSuspect {
			message := f.explain(err)[0].Detail()
			f.require(strings.Contains(message, "the workspace"), "does not ask about the workspace")
			f.require(!strings.Contains(message, "restore-key.sh") && !strings.Contains(message, paste.Indent+promoteAttribute),
				"prints a change of the primary key although an input is suspect")
		}
		f.settle()
		for _, removed := range keys.Without(before.Fingerprints, f.live.Fingerprints) {
			f.require(!slices.Contains(mayBeInUse, removed), "a key that may be in use was destroyed")
		}
		switch {
		case s.live == "" && !s.consent:
			f.require(slices.Contains(mayBeInUse, f.live.Primary()), "the lost key was replaced")
		case s.live == "", s.promote != "" && s.promoteAge != alreadySpent: // the configuration asks for more
		case remedy.Suspect == keys.SuspectPin:
			f.require(f.live.Primary() == before.Primary(), "a wrong pin changed the primary key")
		case before.Primary() != fingerprintOf(s.accepted):
			f.require(f.live.Primary() == before.Primary(), "a different writer's change was undone")
		case slices.Index(before.Fingerprints, pinned) > 0 && !s.rotate:
			f.require(f.live.Primary() == pinned, "the pinned secondary key was not promoted")
		}
		undoes := []keys.Step{keys.PromotePinned, keys.PromoteAfterAccepting, keys.UndoByPromotion, keys.UndoFromBackup}
		if slices.Contains(undoes, remedy.Otherwise) {
			f = s.follower(t)
			_, err = f.decide()
			f.follow(remedy.Otherwise, err)
			f.settle()
			f.require(f.live.Primary() == pinned, "the second remedy does not return to the pinned key")
		}
	}
	for step := keys.NoStep; step <= keys.RestorePinned; step++ {
		if !reached[step] {
			t.Errorf("step %d is never reached", step)
		}
	}
}

// A recreated Secret and a wrong backup give the longest form of each message.
func TestPinRemedies_MatchGoldenFile(t *testing.T) {
	short := strings.NewReplacer(fingerprintOf("a"), oldKey, fingerprintOf("b"), newKey, fingerprintOf("c"), "SHA256:OTHER")
	var diags diag.Diagnostics
	for _, s := range []situation{
		{accepted: "a", live: "a", backup: "a", rotate: true},
		{pin: "a", accepted: "a", live: "a", rotate: true},
		{pin: "a", accepted: "b", live: "ba", rotate: true},
		{pin: "a", accepted: "b", live: "b", backup: "c", rotate: true},
		{pin: "a", accepted: "b", live: "b", backup: "b", rotate: true},
		{pin: "a", accepted: "a", live: "ab", promote: "b"},
		{pin: "a", accepted: "b", live: "ba", promote: "a", promoteAge: alreadySpent},
		{pin: "a", accepted: "a", live: "ba"},
		{pin: "a", accepted: "a", live: "b", recreated: true},
		{pin: "b", accepted: "b", previous: "a", live: "a", recreated: true},
		{pin: "a", live: "ba"},
		{pin: "a", backup: "c"},
		{pin: "a", accepted: "a", backup: "c", recreated: true},
		{pin: "a", accepted: "a", consent: true},
		{pin: "a", accepted: "a", sighted: "b", backup: "b"},
		{pin: "b", accepted: "a", backup: "ba", recreated: true},
		{pin: "b", accepted: "a", backup: "a", recreated: true},
		{pin: "a", accepted: "a", live: "b", owned: true},
		{pin: "a", accepted: "a", owned: true},
		{pin: "a", accepted: "b", live: "b", owned: true},
		{pin: "a", accepted: "b", live: "ba"},
		{pin: "a", live: "b", renamed: true},
		{pin: "a", renamed: true},
	} {
		f := s.follower(t)
		if s.owned {
			f.live.UID, f.live.Controller = f.state.uid(), "ExternalSecret/gossip"
		}
		_, err := f.decide()
		f.require(err != nil, "the plan is not refused")
		message := f.explain(err)[0]
		diags = append(diags, diag.NewErrorDiagnostic(message.Summary(), short.Replace(message.Detail())))
	}
	golden.Check(t, "memberlist_pin", diags)
}
