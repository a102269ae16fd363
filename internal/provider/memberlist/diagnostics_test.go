package memberlist

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

const oldKey, newKey = "SHA256:OLD", "SHA256:NEW"

var (
	sampleTime = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	finalizers = []string{"example.com/backup"}
)

func sampleInstance() instance {
	text := types.StringValue
	state := model{
		Namespace: text(keys.DefaultNamespace), Name: text(keys.DefaultName), UID: text("UID-1"),
		PrimaryKeyFingerprint: text(oldKey), Origin: text(originCreated),
		LiveKeyFingerprints: stringList([]string{oldKey}),
	}
	state.ID = state.id()
	return instance{
		state: state, plan: model{Namespace: state.Namespace, Name: state.Name}, clusterDescription: `context "prod"`,
		private: privateState{History: keys.History{AcceptedUID: "UID-1"}, AppliedSecretIDs: claims.ObjectIDs{"https://prod.test  Secret a/b"}},
	}
}

// cannedServer responds without a network.
type cannedServer http.HandlerFunc

func (c cannedServer) RoundTrip(r *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	c(recorder, r)
	return recorder.Result(), nil
}

// sampleCluster is the real client, so that the golden files show what every layer adds to an error.
// It receives the responses in order, and the last response from then on.
func sampleCluster(t *testing.T, responses ...http.HandlerFunc) *kube.Cluster {
	t.Helper()
	cluster, err := kube.Open(
		kubeconfig.Settings{Host: "https://prod.test", Token: setting.NewSecret("my-credential-7Qx")},
		setting.Process{Env: connecttest.Variables{}.Lookup,
			Transport: cannedServer(func(w http.ResponseWriter, r *http.Request) {
				responses[0](w, r)
				if len(responses) > 1 {
					responses = responses[1:]
				}
			})})
	if err != nil {
		t.Fatal(err)
	}
	return cluster
}

func respond(code int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(code)
		_, _ = w.Write([]byte(body))
	}
}

func respondStatus(code int, message string) http.HandlerFunc {
	return respond(code, fmt.Sprintf(
		`{"kind":"Status","apiVersion":"v1","status":"Failure","code":%d,"message":%q}`, code, message))
}

func deny(verb, resource string) http.HandlerFunc {
	return respondStatus(http.StatusForbidden, fmt.Sprintf(`User "ci" cannot %s resource %q`, verb, resource))
}

var (
	proxyDenial  = respond(http.StatusForbidden, "blocked")
	unauthorized = respondStatus(http.StatusUnauthorized, "Unauthorized")
)

func failedRead(t *testing.T, response http.HandlerFunc) error {
	secrets := sampleCluster(t, response).Secrets(keys.DefaultNamespace)
	_, _, err := keys.Reveal(t.Context(), secrets, keys.DefaultNamespace, keys.DefaultName)
	return err
}

func failedList(t *testing.T, response http.HandlerFunc) error {
	_, err := sampleCluster(t, response).SecretsNamed(t.Context(), keys.DefaultNamespace, keys.DefaultName, 0)
	return err
}

func failedWatch(t *testing.T, response http.HandlerFunc) error {
	secrets := sampleCluster(t, response).Secrets(keys.DefaultNamespace)
	return keys.Await(t.Context(), secrets, keys.DefaultNamespace, keys.DefaultName)
}

// writesInDoubt returns the errors of a rotation and a deletion whose read-back fails as well.
func writesInDoubt(t *testing.T) (update, deletion error) {
	key := [][]byte{[]byte("0123456789abcdef")}
	secrets := func() *kube.Secrets {
		stored := respond(http.StatusOK, fmt.Sprintf(`{"kind":"Secret","apiVersion":"v1","data":{"keys":%q},
"metadata":{"namespace":%q,"name":%q,"uid":"UID-1"}}`,
			base64.StdEncoding.EncodeToString(keys.FormatKeys(key)), keys.DefaultNamespace, keys.DefaultName))
		return sampleCluster(t, stored, respond(http.StatusBadGateway, "reset"), unauthorized).
			Secrets(keys.DefaultNamespace)
	}
	accepted := keys.Fingerprints(key)[0]
	_, update = keys.NewProvisioner(secrets(), keys.DefaultNamespace, keys.Options{}).
		EnsureSecret(t.Context(), keys.Request{Input: keys.Input{
			Prior: keys.Prior{Accepted: accepted}, Settings: keys.Settings{Rotate: true},
		}})
	_, deletion = keys.DeleteAccepted(t.Context(), secrets(), keys.DefaultNamespace, keys.DefaultName,
		keys.Deletion{UID: "UID-1", Accepted: accepted})
	return update, deletion
}

var sampleRotation = keys.PrimaryChange{Action: keys.Rotate, Before: oldKey, After: newKey}

var sampleNodes = agents.Nodes{Count: 3, Names: []string{"node-1", "node-2"}}

func uncheckedAgents(t *testing.T, response http.HandlerFunc) error {
	_, err := agents.Check(t.Context(), sampleCluster(t, response))
	return &agentCheckError{error: err}
}

func TestErrors_MatchGoldenFile(t *testing.T) {
	inst := sampleInstance()
	msgCtx := inst.messageContext()
	updateInDoubt, deletionInDoubt := writesInDoubt(t)
	_, unread := agents.Check(t.Context(), sampleCluster(t, unauthorized))
	var diags diag.Diagnostics
	for _, err := range []error{
		keys.ErrRace, context.Canceled,
		updateInDoubt, deletionInDoubt, failedRead(t, unauthorized), failedRead(t, proxyDenial), errWaitInterrupted,
		uncheckedAgents(t, deny("list", "nodes")), uncheckedAgents(t, proxyDenial),
		&unconfirmedKeyChangeError{error: unread, change: sampleRotation, whyWaitEnded: "timeouts.update ran out"},
	} {
		diags = append(diags, inst.errorDiagnostics(err)...)
	}
	_, err := sampleCluster(t, deny("get", "namespaces")).UID(t.Context())
	namespace, _ := errors.AsType[*kube.RequestError](err)
	key, problems := "0123456789abcdef", []string{"must not contain dots"}
	inst.plan.Labels, _ = types.MapValueFrom(t.Context(), types.StringType, map[string]string{"key": key})
	golden.Check(t, "memberlist_errors", slices.Concat(diags, []diag.Diagnostic{
		clusterUIDDeniedDiagnostic(msgCtx, namespace), noKeysDiagnostic(msgCtx, keys.Observation{}),
		badImportIDDiagnostic(problems), badImportIdentityDiagnostic(problems), notMovableDiagnostic("terraform_data", problems),
		lastAppliedAnnotationDiagnostic("annotations"),
	}, inst.plan.rejectKeysInStoredArguments([][]byte{[]byte(key)}),
		listFailedDiagnostics(inst.state, failedList(t, deny("list", "secrets"))),
		listFailedDiagnostics(inst.state, failedList(t, proxyDenial))))
}

func TestWarnings_MatchGoldenFile(t *testing.T) {
	inst := sampleInstance()
	msgCtx, state, unknown := inst.messageContext(), inst.state, []string{"host"}
	both := keys.Observation{UID: "UID-1", Fingerprints: []string{oldKey, newKey}}
	rotated := keys.Observation{UID: "UID-1", Fingerprints: []string{newKey}}
	deleting, renamed, promotes := state, state, inst
	promotes.config.PromoteKey = types.StringValue(newKey)
	deleting.DeletionPolicy, renamed.Namespace = types.StringValue(deletionPolicyDelete), types.StringValue("antrea")
	misdirected := msgCtx
	misdirected.lastAppliedServer = "https://staging.example:6443"
	moves := inst
	moves.plan = renamed
	movesAndDeletes := moves
	movesAndDeletes.state = deleting
	pinsLive := inst
	pinsLive.config.PrimaryKeyFingerprint = types.StringValue(newKey)
	movesPinned := pinsLive
	movesPinned.plan = renamed
	mayIgnorePin := movesPinned
	mayIgnorePin.config.PrimaryKeyFingerprint = inst.state.PrimaryKeyFingerprint
	spent := promotes
	spent.private.Consents.Ledger = spent.private.Consents.Ledger.Spend(consent.Use{
		Attribute: promoteAttribute, Consent: consent.Consent{Fingerprint: newKey, Number: 1}}, sampleTime)
	rotates := inst
	rotates.state.RotateWhenChanged, _ = types.MapValueFrom(t.Context(), types.StringType, map[string]string{"at": "1"})
	rotates.plan.RotateWhenChanged, _ = types.MapValueFrom(t.Context(), types.StringType, map[string]string{"at": "2"})
	supplied := rotates
	supplied.config.KeysWO = types.ListUnknown(types.StringType)
	restores := func(backup ...string) keyDecision {
		return keyDecision{action: keys.Restore, input: inst.decisionInput(), supplied: suppliedKeys{known: backup != nil, fingerprints: backup}}
	}
	generates := keyDecision{supplied: suppliedKeys{known: true}}
	returned := inst
	returned.private.History.Previous = oldKey
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	golden.Check(t, "memberlist_warnings", slices.Concat(diag.Diagnostics{
		externalKeyChangeWarning(msgCtx, rotated, keys.Input{Prior: keys.Prior{Accepted: oldKey, AcceptedUID: "UID-1"}}),
		externalKeyChangeWarning(msgCtx, rotated, keys.Input{Prior: keys.Prior{Accepted: oldKey, AcceptedUID: "UID-0"}}),
		externalKeyChangeWarning(msgCtx, rotated, keys.Input{Prior: keys.Prior{Accepted: oldKey}, Settings: keys.Settings{Rotate: true}}),
		externalKeyChangeWarning(msgCtx, rotated, keys.Input{Prior: keys.Prior{Accepted: oldKey}, Settings: keys.Settings{Promote: newKey}}),
		externalKeyChangeWarning(pinsLive.messageContext(), rotated, keys.Input{Prior: keys.Prior{Accepted: oldKey, AcceptedUID: "UID-0"}}),
		unspentConsentWarning(msgCtx, oldKey), possibleNewKeyWarning(msgCtx, oldKey, generates.supplied), newKeyWarning(msgCtx, oldKey, generates),
		newKeyWarning(msgCtx, oldKey, restores(newKey)), newKeyWarning(msgCtx, oldKey, restores(newKey, oldKey)),
		rotationWarning(rotates.messageContext(), generates.supplied), possibleRotationWarning(msgCtx, rotateAttribute), possibleRotationWarning(supplied.messageContext(), "keys_wo"),
		rotationWarning(rotates.messageContext(), suppliedKeys{fingerprints: both.Fingerprints}),
		controllerOwnerWarning(msgCtx, "SealedSecret/gossip"), replacementKeepsKeyWarning(msgCtx, oldKey),
		lifecycle.RewordWillAsMay(newKeyWarning(msgCtx, oldKey, generates), allowReplacingAttribute),
		rotationSkippedByRestoreWarning(msgCtx, oldKey), rotationSkippedByReplacementWarning(msgCtx, oldKey), firstTriggerValueWarning(oldKey),
		promotionWarning(msgCtx, keyDecision{live: both, input: keys.Input{Settings: keys.Settings{Promote: newKey}}}), possiblePromotionWarning(msgCtx),
		promotionWarning(msgCtx, keyDecision{live: rotated, input: keys.Input{Settings: keys.Settings{Promote: oldKey}}}),
		spentPromoteKeyWarning(spent.messageContext(), both), rotationNotStagedWarning(spent.messageContext(), newKey),
		secondaryKeysChangeWarning(msgCtx, keyDecision{action: keys.Append, live: both}), possibleKeyRemovalWarning(msgCtx, []string{newKey}),
		secondaryKeysChangeWarning(msgCtx, keyDecision{action: keys.Drop, live: both, input: keys.Input{Prior: keys.Prior{Drop: []string{newKey}}}}),
		unusedKeysWOWarning(msgCtx, []string{oldKey}, suppliedKeys{fingerprints: []string{newKey}}), unusedKeysWOWarning(msgCtx, []string{oldKey}, suppliedKeys{fingerprints: both.Fingerprints}),
		clusterUnknownWarning(unknown), checksMayBeSkippedWarning(unknown), refreshDeferredWarning(unknown),
		refreshFailedWarning(msgCtx, failedRead(t, unauthorized)),
		unusableConnectionWarning(errors.New("open /home/ci/kubeconfig: no such file or directory")), missingCredentialsWarning(),
		inst.clusterMayBeRebuiltWarning(), newClusterWarning(msgCtx, "UID-1", "UID-2", generates), metadataOverriddenWarning(msgCtx),
		importUsesResourceClusterWarning(msgCtx, both), nothingToImportWarning(msgCtx),
		eventDuringHoldWarning(msgCtx, &keys.RestoredError{Namespace: msgCtx.namespace, Name: msgCtx.name, Fingerprint: oldKey, Deleted: true}),
		eventDuringHoldWarning(messageContext{namespace: msgCtx.namespace, name: msgCtx.name, requiredVerbs: []string{"get", "list", "watch"}},
			failedWatch(t, deny("list", "secrets"))),
		eventDuringHoldWarning(msgCtx, failedWatch(t, proxyDenial)),
		eventDuringHoldWarning(msgCtx, failedRead(t, unauthorized)), waitExpiredWarning(msgCtx.namespacedName(), "2m", whySecretIsInvalid(keys.Observation{}, nil), keys.Observation{}),
		destroyWarning(msgCtx, state), destroyWarning(msgCtx, deleting),
		destroyWarning(misdirected, state), alreadyDeletedWarning(misdirected),
		moves.replacementWarning(replacementTarget{newSecretRead: &secretReadResult{live: rotated}}, msgCtx.clusterDescription),
		movesAndDeletes.replacementWarning(replacementTarget{newSecretRead: &secretReadResult{}}, msgCtx.clusterDescription), moves.replacementWarning(replacementTarget{}, msgCtx.clusterDescription),
		movesPinned.replacementWarning(replacementTarget{newSecretRead: &secretReadResult{}}, msgCtx.clusterDescription),
		mayIgnorePin.replacementWarning(replacementTarget{newSecretRead: &secretReadResult{}}, msgCtx.clusterDescription),
		rotationWarning(supplied.messageContext(), suppliedKeys{known: true, fingerprints: []string{newKey}}),
		restoredAfterDeleteWarning(msgCtx, keys.Result{Observation: both}),
		nodesSwitchedOffWarning(msgCtx, sampleNodes), missingAgentInfoWarning(msgCtx, sampleNodes), shortTimeoutWarning(t.Context(), requiringAgents("30s")),
	},
		deletionWarnings(msgCtx, keys.Deleted{Successor: "UID-2"}), deletionWarnings(msgCtx, keys.Deleted{Outcome: keys.WasGone}),
		deletionWarnings(msgCtx, keys.Deleted{Outcome: keys.Deleting, Since: sampleTime, Finalizers: finalizers}),
		diag.Diagnostics{promotionSkippedByAdoptionWarning(promotes.messageContext(), both), nothingToPromoteWarning(promotes.messageContext(), suppliedKeys{known: true})},
		inst.targetClusterWarnings(nil), inst.targetClusterWarnings(&keyDecision{live: both}),
		inst.targetClusterWarnings(&keyDecision{supplied: suppliedKeys{known: true}}), inst.targetClusterWarnings(&keyDecision{action: keys.Provide,
			live: keys.Observation{UID: "UID-1", OtherEntries: []string{"gossip.key"}}}),
		diag.Diagnostics{
			unplannedRestoreWarning(msgCtx, oldKey),
			backupMayBeNewerWarning(msgCtx, restores(newKey, oldKey)),
			promotionSkippedByRestoreWarning(promotes.messageContext(), restores(oldKey, newKey)),
			promotionSkippedByRestoreWarning(promotes.messageContext(), restores(oldKey)),
			promotionSkippedByRestoreWarning(promotes.messageContext(), restores()),
			externalKeyChangeWarning(returned.messageContext(), keys.Observation{UID: "UID-2", Fingerprints: []string{oldKey}},
				keys.Input{Prior: keys.Prior{Accepted: newKey, AcceptedUID: "UID-1"}}),
			externalKeyChangeWarning(returned.messageContext(), keys.Observation{UID: "UID-2", Fingerprints: []string{oldKey}},
				keys.Input{Prior: keys.Prior{Accepted: newKey, AcceptedUID: "UID-1"}, Settings: keys.Settings{Rotate: true}}),
			externalKeyChangeWarning(msgCtx, rotated,
				keys.Input{Prior: keys.Prior{Accepted: oldKey, AcceptedUID: "UID-0"}, Settings: keys.Settings{Rotate: true}}),
		},
		report.TimedOut(expired, time.Minute),
	))
}

func TestFailedRead_OffersATeardownOnlyIfTheClusterMayBeGone(t *testing.T) {
	for cause := failure.Other; cause <= failure.Cancelled; cause++ {
		says := sampleInstance().errorDiagnostics(&failure.Error{Cause: cause, Outcome: failure.NotSent,
			Err: &kube.RequestError{Verb: "get", Resource: "secrets", Namespace: "kube-system"}})[0].Detail()
		answered := slices.Contains([]failure.Cause{failure.Unauthenticated, failure.Unauthorised, failure.Rejected,
			failure.Changed, failure.Busy, failure.Failing}, cause)
		local := cause == failure.ProxyUnusable || cause == failure.Exhausted || cause == failure.Cancelled
		if strings.Contains(says, "gone for good") == (answered || local) {
			t.Errorf("%s: %s", cause, says)
		}
	}
}
