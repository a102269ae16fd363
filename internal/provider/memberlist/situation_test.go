package memberlist

import (
	"cmp"
	"encoding/base64"
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
)

// planCase is the input of a plan. Each letter names a key, and a list begins with its primary key.
type planCase struct {
	pin, live, backup, promote  string
	accepted, previous, sighted string
	promoteAge                  promoteAge
	rotate, keep, consent       bool
	owned, garbled, missing     bool
	recreated, renamed, moved   bool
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
	start planCase
	live  keys.Observation
}

func (s planCase) follower(t *testing.T) *follower {
	f := &follower{instance: sampleInstance(), t: t, start: s}
	f.live = keys.Observation{UID: "UID-1", Fingerprints: keys.Fingerprints(keysOf(s.live))}
	if s.recreated {
		f.live.UID = "UID-2"
	}
	if s.missing {
		f.live.UID = ""
	}
	if s.owned {
		f.live.Controller = "ExternalSecret/gossip"
	}
	if s.moved {
		f.live.UID, f.clusterAddress = "UID-2", "https://staging.test "
		f.clusterDescription = `context "staging" (https://staging.test)`
	}
	f.state.Kubernetes, f.state.RotateWhenChanged = types.ObjectNull(nil), triggerOf("1")
	f.state.Labels, f.state.Annotations = types.MapNull(types.StringType), types.MapNull(types.StringType)
	f.config = f.state
	f.state.PrimaryKeyFingerprint = attrs.OrNull(fingerprintOf(s.accepted))
	f.state.setLiveAttributes(f.live)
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
		f.replacedSecretName = "antrea/antrea-memberlist-keys"
	}
	return f
}

func (f *follower) require(holds bool, problem string) {
	if !holds {
		f.t.Fatalf("%+v: %s", f.start, problem)
	}
}

func (f *follower) decide() (keyDecision, error) {
	f.plan = f.config
	if f.start.garbled {
		return keyDecision{}, &keys.ObservedError{Found: f.live, Err: &keys.InvalidError{
			Namespace: keys.DefaultNamespace, Name: keys.DefaultName, Err: &keys.KeyError{Length: 20}}}
	}
	return new(secretResource).decideKeyAction(f.t.Context(), f.instance, f.live, f.decisionInput())
}

func (f *follower) apply(decision keyDecision) {
	f.live.Fingerprints = nil
	for _, key := range decision.fingerprintsAfter() {
		f.live.Fingerprints = append(f.live.Fingerprints, cmp.Or(key, fingerprintOf("n")))
	}
	f.instance = f.afterApply(keys.Request{Input: decision.input}, keys.Result{Action: decision.action, Observation: f.live}, f.state, nil)
	f.state, f.config.KeysWO = f.plan, backupOf("")
	f.state.PrimaryKeyFingerprint = types.StringValue(f.live.Primary())
	f.state.setLiveAttributes(f.live)
	f.replacedSecretName = ""
}

// settle follows first remedies, and applies, until the plan is empty.
func (f *follower) settle() {
	for range 8 {
		switch decision, err := f.decide(); {
		case err != nil:
			f.follow(err)
		case decision.action == keys.Keep:
			return
		default:
			f.apply(decision)
		}
	}
	f.require(false, "the remedies do not end in an empty plan")
}

// follow takes the first step that a message or its section offers to a reader whose inputs are right.
func (f *follower) follow(err error) {
	config, message := &f.config, printed.Parse(f.errorDiagnostics(err)[0].Detail())
	decrypt := func(label string) {
		at := slices.Index(keys.Fingerprints(keysOf("abc")), message.Fact(f.t, label))
		config.KeysWO = backupOf("abc"[at : at+1])
	}
	switch situationOf(collectRefusalFacts(f.messageContext(), err)) {
	case secretMissing, otherClusterHasNoKey, secretEmptied, backupLacksLostKey:
		decrypt("State's key")
	case backupLacksPinnedKey, pinRefusesNewKey, pinnedKeyMissingWithoutState, otherSecretHasNoKey:
		decrypt("Pin")
	case pinNewerThanState:
		decrypt("Pin")
		config.AllowReplacingKey = f.pasted(message, allowReplacingAttribute)
	case pinOlderThanState:
		decrypt("State's key")
		config.PrimaryKeyFingerprint = f.pasted(message, pinAttribute)
	case otherSecretHasData, otherClusterHasData:
		primary, _, _ := strings.Cut(message.Fact(f.t, "Live keys"), ",")
		config.PrimaryKeyFingerprint, config.PromoteKey = types.StringValue(primary), types.StringNull()
	case pinRefusesRotation, pinRefusesSuppliedKey:
		config.KeepPreviousKey, config.PrimaryKeyFingerprint = types.BoolValue(true), types.StringNull()
	case rotationHasNoNewKey:
		config.KeepPreviousKey, config.KeysWO = types.BoolValue(true), backupOf("n")
	case triggerRevertDropsPinnedKey, rotationNotToPinnedKey:
		config.RotateWhenChanged, config.PrimaryKeyFingerprint = f.state.RotateWhenChanged, f.pasted(message, pinAttribute)
	case rotationWithPromotion:
		config.RotateWhenChanged = f.state.RotateWhenChanged
	case promotedKeyAbsent:
		config.PromoteKey = types.StringNull()
	default:
		config.PrimaryKeyFingerprint = f.pasted(message, pinAttribute)
	}
}

const pinAttribute = "primary_key_fingerprint"

func (f *follower) pasted(message printed.Advice, argument string) types.String {
	return types.StringValue(strings.Split(message.Line(f.t, argument), `"`)[1])
}

// vary returns each planCase with each of the values.
func vary[V comparable](before []planCase, field func(*planCase) *V, values ...V) (after []planCase) {
	for _, s := range before {
		for _, value := range values {
			*field(&s) = value
			after = append(after, s)
		}
	}
	return after
}

func allPlanCases() []planCase {
	all := []planCase{{}, {accepted: "b"}, {accepted: "b", previous: "a"}, {accepted: "b", sighted: "c"}}
	all = vary(all, func(s *planCase) *string { return &s.pin }, "", "a", "b", "c")
	all = vary(all, func(s *planCase) *string { return &s.live }, "", "a", "b", "ab", "ba", "cb", "bac")
	all = vary(all, func(s *planCase) *string { return &s.backup }, "", "a", "b", "c", "ab", "ba", "cb")
	all = vary(all, func(s *planCase) *string { return &s.promote }, "", "a", "b", "c")
	all = vary(all, func(s *planCase) *promoteAge { return &s.promoteAge }, justSet, leftOver, alreadySpent)
	all = vary(all, func(s *planCase) *bool { return &s.rotate }, false, true)
	all = vary(all, func(s *planCase) *bool { return &s.keep }, false, true)
	all = vary(all, func(s *planCase) *bool { return &s.consent }, false, true)
	all = vary(all, func(s *planCase) *bool { return &s.recreated }, false, true)
	all = vary(all, func(s *planCase) *bool { return &s.renamed }, false, true)
	all = slices.DeleteFunc(all, func(s planCase) bool {
		if s.renamed && s.accepted != "" || s.recreated && (s.accepted == "" || s.keep || s.backup != "") {
			return true // only a create has a new name, and keep and backup do not depend on the UID
		}
		needsLoss, needsState := s.sighted != "" || s.consent, s.promoteAge != justSet || s.rotate || s.consent
		return needsLoss && s.live != "" || needsState && s.accepted == "" || s.promote == "" && s.promoteAge != justSet
	})
	all = vary(all, func(s *planCase) *bool { return &s.moved }, false, true)
	all = vary(all, func(s *planCase) *bool { return &s.missing }, false, true)
	all = vary(all, func(s *planCase) *bool { return &s.garbled }, false, true)
	return slices.DeleteFunc(all, func(s planCase) bool {
		return s.moved && !s.recreated || s.missing && (s.live != "" || s.recreated || s.keep) ||
			s.garbled && (s.live != "" || s.missing || s.promote != "")
	})
}

// refusedPlans yields every case that the plan refuses.
func refusedPlans(t *testing.T) iter.Seq2[*follower, error] {
	return func(yield func(*follower, error) bool) {
		for _, s := range allPlanCases() {
			f := s.follower(t)
			if _, err := f.decide(); err != nil && !yield(f, err) {
				return
			}
		}
	}
}

func TestFirstRemedy_EndsInEmptyPlanAndLosesNoKey(t *testing.T) {
	t.Parallel()
	for f := range refusedPlans(t) {
		s, before := f.start, f.live
		if s.garbled {
			continue // only the script repairs invalid keys
		}
		mayBeInUse := []string{before.Primary(), fingerprintOf(s.pin), fingerprintOf(cmp.Or(s.sighted, s.accepted))}
		f.settle()
		for _, removed := range keys.Without(before.Fingerprints, f.live.Fingerprints) {
			f.require(!slices.Contains(mayBeInUse, removed), "a key that may be in use was destroyed")
		}
		switch {
		case s.live == "" && !s.consent:
			f.require(slices.Contains(mayBeInUse, f.live.Primary()), "the lost key was replaced")
		case s.live == "", s.promote != "" && s.promoteAge != alreadySpent: // the configuration asks for more
		case s.pin != "" && s.pin != s.live[:1]:
			f.require(f.live.Primary() == before.Primary(), "a wrong pin changed the primary key")
		}
	}
}

func TestRefusals_PrintOnlyTheStepsThatTheFactsAllow(t *testing.T) {
	t.Parallel()
	for f, err := range refusedPlans(t) {
		s, detail := f.start, f.errorDiagnostics(err)[0].Detail()
		message := printed.Parse(detail)
		require := func(holds bool, rule string) { f.require(holds, rule+":\n"+detail) }
		prints := func(line string) bool { return message.Find(line) != "" }
		golden.CheckShape(t, f.errorDiagnostics(afterUnknownWrite(err))[0].Detail())

		holdsAccepted := s.live != "" && s.live[:1] == s.accepted
		if elsewhere := s.renamed || s.moved && !holdsAccepted; elsewhere && (s.live != "" || s.garbled) {
			require(len(message.Lines) == 0, "a different place that holds data gets no line to paste")
			require(message.Fact(t, "UID") == string(f.live.UID), "the linked steps need the UID")
			continue
		}
		require(!prints("restore-key.sh") || s.garbled, "no line overwrites a live key")
		require(!prints("restore-key.sh") || s.pin == "" || s.pin == s.accepted || prints(fingerprintOf(s.pin)),
			"the script restores no key that a moved pin refuses")
		require(!prints("keys_wo") && !prints(allowReplacingAttribute) || s.live == "", "only an empty place is filled")
		require(!prints("keys_wo") || strings.Contains(detail, "for this instance only"), "a backup goes to one instance")
		require(!prints("keys_wo") || strings.Contains(detail, "under for_each: https://"), "the link serves for_each")
		require(!strings.Contains(detail, "-refresh=false") || s.missing, "a destroy hint needs a missing Secret")
		if s.accepted != "" && !s.recreated && !s.missing {
			require(!strings.Contains(detail, "the context"), "a matching UID confirms the cluster")
		} else if !holdsAccepted && !s.renamed && !prints(pinHCL(fingerprintOf(s.promote))) {
			require(strings.Contains(detail, "the context"), "an unconfirmed cluster needs a check")
		}
		if hasErrorType[*keys.GoneError](err) {
			require(prints(allowReplacingAttribute), "a lost key can always be given up")
			require(strings.Contains(detail, "keys_wo"), "a lost key can always be restored")
		}
		pinned := errorAs[*keys.PinnedError](err)
		if pinned == nil || s.live == "" || s.pin == s.live[:1] || pinned.Promote != "" {
			continue
		}
		require(prints(pinHCL(f.live.Primary())), "the live key can always be accepted")
		alreadySet := s.promote == s.pin && s.promoteAge != alreadySpent
		promotes := strings.Index(s.live, s.pin) > 0 && s.accepted != "" && !s.rotate && !alreadySet
		require(prints(promoteAttribute) == promotes, "a promotion needs the pin, a state and an unchanged trigger")
		if promotes {
			require(message.Lines[0] == pinHCL(f.live.Primary()), "accepting comes before promoting")
			f.config.PromoteKey = f.pasted(message, promoteAttribute)
			decision, err := f.decide()
			require(err == nil && keys.Primary(decision.fingerprintsAfter()) == fingerprintOf(s.pin), "the printed promotion works")
		}
	}
}

// afterUnknownWrite gives a refusal the longest sentence about its writes.
func afterUnknownWrite(err error) error {
	return failure.AppendWrites(err, failure.Writes{{What: "request to update Secret a/b", Outcome: failure.Unknown}})
}

func TestPlace_IsConfirmedOnlyByUID(t *testing.T) {
	for _, test := range []struct {
		last, now, lastUID, uid string
		want                    locationMatch
	}{
		{"", "https://a ", "", "", locationUnconfirmed},
		{"https://a ", "", "", "", locationUnconfirmed},
		{"https://a ", "https://a ", "", "", locationUnconfirmed},
		{"https://a ", "https://a name through proxy to U", "", "", locationUnconfirmed},
		{"https://a  to U V", "https://a  to U V", "", "", locationUnconfirmed},
		{"https://a ", "https://b ", "", "", locationOtherCluster},
		{"https://a  to U", "https://a  to V", "", "", locationOtherCluster},
		{"https://a ", "https://a ", "U", "V", locationOtherCluster},
		{"https://a  to U", "https://b  to U", "", "", locationSame},
		{"https://a ", "https://b ", "U", "U", locationSame},
	} {
		inst := instance{clusterAddress: test.now, clusterUID: test.uid,
			private: privateState{ClusterUID: test.lastUID, AppliedSecretIDs: claims.ObjectIDs{test.last + " Secret a/b"}}}
		if got, _ := inst.compareLocationWithLastApply(); got != test.want {
			t.Errorf("%+v: got %d", test, got)
		}
	}
}

// sampleRefusals has one refusal for each situation.
func sampleRefusals(t *testing.T) map[refusalSituation]refusalFacts {
	plan := func(s planCase) refusalFacts {
		f := s.follower(t)
		_, err := f.decide()
		return collectRefusalFacts(f.messageContext(), err)
	}
	inst := sampleInstance()
	stateless := instance{plan: inst.plan, clusterDescription: inst.clusterDescription}.messageContext()
	finds := func(err error, live ...string) refusalFacts {
		return collectRefusalFacts(inst.messageContext(), &keys.ObservedError{Err: err, Found: keys.Observation{
			UID: "UID-1", Fingerprints: live, Deleting: sampleTime, Finalizers: finalizers}})
	}
	fails := func(err error) refusalFacts { return collectRefusalFacts(inst.messageContext(), err) }
	silent := &agents.SilentError{Agents: 40, Silent: sampleNodes}
	_, misnamed := keys.Decide(keys.Observation{UID: "UID-2", OtherEntries: []string{"gossip.key"}}, nil, inst.decisionInput())
	samples := map[refusalSituation]refusalFacts{
		otherSecretHasData:            plan(planCase{pin: "a", live: "b", renamed: true}),
		otherClusterHasData:           plan(planCase{pin: "a", accepted: "a", live: "c", moved: true}),
		secretMissing:                 plan(planCase{pin: "a", accepted: "a", missing: true}),
		secretEmptied:                 fails(misnamed),
		backupLacksLostKey:            plan(planCase{accepted: "a", backup: "c", missing: true}),
		backupLacksPinnedKey:          plan(planCase{pin: "a", backup: "c", missing: true}),
		pinRefusesNewKey:              plan(planCase{pin: "a", accepted: "a", consent: true}),
		pinNewerThanState:             plan(planCase{pin: "b", accepted: "a", missing: true}),
		pinOlderThanState:             plan(planCase{pin: "a", accepted: "a", sighted: "b", missing: true}),
		pinnedKeyMissingWithoutState:  plan(planCase{pin: "a", missing: true}),
		otherSecretHasNoKey:           plan(planCase{pin: "a", renamed: true, missing: true}),
		keyLostWithoutFingerprint:     collectRefusalFacts(stateless, &keys.NeverReadError{}),
		keyChangedSinceApply:          plan(planCase{pin: "a", accepted: "a", live: "b", owned: true}),
		previousKeyIsBack:             plan(planCase{pin: "b", accepted: "b", previous: "a", live: "a", recreated: true}),
		pinnedKeyIsSecondary:          plan(planCase{pin: "a", accepted: "b", live: "ba", promote: "a", promoteAge: alreadySpent}),
		otherClusterHasNoKey:          plan(planCase{pin: "a", accepted: "a", moved: true}),
		pinNamesPreviousKey:           plan(planCase{pin: "a", accepted: "b", previous: "a", live: "b"}),
		pinNamesUnknownKey:            plan(planCase{pin: "c", accepted: "a", live: "a"}),
		pinMismatchWithoutState:       plan(planCase{pin: "a", live: "b"}),
		pinRefusesRotation:            plan(planCase{pin: "a", accepted: "a", live: "a", rotate: true}),
		pinRefusesSuppliedKey:         plan(planCase{pin: "a", accepted: "a", live: "a", backup: "c", rotate: true}),
		pinRefusesPromotion:           plan(planCase{pin: "a", accepted: "a", live: "ab", promote: "b"}),
		triggerRevertDropsPinnedKey:   plan(planCase{pin: "a", accepted: "b", live: "ba", rotate: true}),
		rotationNotToPinnedKey:        plan(planCase{pin: "a", accepted: "b", live: "b", backup: "c", rotate: true}),
		rotationHasNoNewKey:           plan(planCase{accepted: "a", live: "a", backup: "a", rotate: true}),
		promotedKeyAbsent:             plan(planCase{accepted: "a", live: "a", promote: "b"}),
		rotationWithPromotion:         plan(planCase{accepted: "a", live: "ab", promote: "b", rotate: true}),
		agentsSilentBeforeChange:      fails(&agentCheckError{silent}),
		agentsStaleOldKeyKept:         fails(&unconfirmedKeyChangeError{error: silent, change: sampleRotation, keptOldKey: true, whyWaitEnded: "timeouts.update ran out"}),
		agentsStaleOldKeyDiscarded:    fails(&unconfirmedKeyChangeError{error: silent, change: sampleRotation, whyWaitEnded: "the apply was interrupted"}),
		invalidKeysWithAcceptedKey:    plan(planCase{accepted: "a", garbled: true}),
		invalidKeysWithPin:            plan(planCase{pin: "a", garbled: true}),
		invalidKeysWithoutFingerprint: plan(planCase{garbled: true}),
		invalidKeysAndPinDiffers:      plan(planCase{pin: "b", accepted: "a", garbled: true}),
		secretImmutable:               finds(&keys.ImmutableError{Live: oldKey}, oldKey),
		secretTerminatingWithKey:      finds(&keys.DeletingError{}, oldKey),
		secretTerminatingWithoutKey:   finds(&keys.DeletingError{}),
		namespaceMissing:              fails(keys.ErrNamespaceMissing),
		namespaceTerminating:          fails(keys.ErrNamespaceTerminating),
		changedSincePlan:              finds(&keys.ChangedError{Live: oldKey, Added: []string{newKey}}, oldKey, newKey),
		keyChangedSincePlan:           finds(&keys.ChangedError{Planned: oldKey, Live: newKey}, newKey),
		keyLostBeforeAdoption:         collectRefusalFacts(stateless, &keys.ChangedError{Planned: oldKey}),
		otherResourceWroteKey:         fails(otherResourceWroteKeyError{&keys.ChangedError{Planned: newKey}}),
		deleteFindsOtherKey:           finds(&keys.NotAcceptedError{Accepted: oldKey, Live: newKey, By: "kubectl-edit", At: sampleTime}, newKey),
		deleteFindsNoKey:              fails(changedBeforeDestroyError(inst.state, keys.Observation{UID: "UID-1"})),
		deleteFindsRecreatedSecret:    fails(changedBeforeDestroyError(inst.state, keys.Observation{UID: "UID-2", Fingerprints: []string{newKey}})),
	}
	for _, own := range []refusalSituation{importedSecretIsEmpty, importedKeyLost, rotationInReplacement, rotationPendingAfterReplacement, triggerRecordedWithoutRotation,
		deleteLacksConnection, deleteLacksCredentials} {
		samples[own] = fails(refusalError{own})
	}
	return samples
}

func TestRefusals_MatchGoldenFile(t *testing.T) {
	short := strings.NewReplacer(fingerprintOf("a"), oldKey, fingerprintOf("b"), newKey, fingerprintOf("c"), "SHA256:OTHER")
	samples := sampleRefusals(t)
	var diags []diag.Diagnostic
	var words []int
	for want := notARefusal + 1; want < situationCount; want++ {
		f := samples[want]
		if got := situationOf(f); got != want {
			t.Fatalf("the sample for situation %d has situation %d: %v", want, got, f.err)
		}
		message := f.diagnosticForSituation()
		diags = append(diags, diag.NewErrorDiagnostic(message.Summary(), short.Replace(message.Detail())))
		words = append(words, printed.Parse(message.Detail()).Words)
		f.err, f.locationMatch = afterUnknownWrite(f.err), locationUnconfirmed
		golden.CheckShape(t, f.diagnosticForSituation().Detail())
	}
	slices.Sort(words)
	median := words[len(words)/2]
	t.Logf("%d refusals, with a median of %d words and at most %d", len(words), median, slices.Max(words))
	if median > 55 {
		t.Error("the median is over 55 words")
	}
	golden.CheckRefusals(t, "memberlist_refusals", append(diags, invalidKeysWODiagnostic(&keys.KeyError{Kind: keys.ByteOrderMark}),
		invalidKeysWODiagnostic(backupFormatError{&keys.KeyError{}, emptyBackup}), invalidKeysWODiagnostic(backupFormatError{&keys.KeyError{Kind: keys.NotBase64}, manifestBackup}),
		invalidKeysWODiagnostic(backupFormatError{&keys.KeyError{Kind: keys.NotBase64}, stringDataBackup}),
		invalidKeysWODiagnostic(backupFormatError{&keys.KeyError{Length: 45}, base64Backup}),
		invalidKeysWODiagnostic(backupFormatError{&keys.KeyError{Kind: keys.NotBase64}, encryptedBackup})))
}
