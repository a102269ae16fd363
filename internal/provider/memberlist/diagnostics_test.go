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
		state: state, plan: model{Namespace: state.Namespace, Name: state.Name}, target: `context "prod"`,
		private: privateState{History: keys.History{AcceptedUID: "UID-1"}, IDs: claims.IDs{"https://prod.test  Secret a/b"}},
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
	return &agentsRefusal{error: err}
}

func TestErrors_MatchGoldenFile(t *testing.T) {
	in := sampleInstance()
	a := in.subject()
	updateInDoubt, deletionInDoubt := writesInDoubt(t)
	_, unread := agents.Check(t.Context(), sampleCluster(t, unauthorized))
	var diags diag.Diagnostics
	for _, err := range []error{
		keys.ErrRace, context.Canceled,
		updateInDoubt, deletionInDoubt, failedRead(t, unauthorized), failedRead(t, proxyDenial), errWaiting,
		uncheckedAgents(t, deny("list", "nodes")), uncheckedAgents(t, proxyDenial),
		&unconfirmedError{error: unread, change: sampleRotation, ending: "timeouts.update ran out"},
	} {
		diags = append(diags, in.explain(err)...)
	}
	_, err := sampleCluster(t, deny("get", "namespaces")).UID(t.Context())
	namespace, _ := errors.AsType[*kube.RequestError](err)
	key, problems := "0123456789abcdef", []string{"must not contain dots"}
	in.plan.Labels, _ = types.MapValueFrom(t.Context(), types.StringType, map[string]string{"key": key})
	golden.Check(t, "memberlist_errors", slices.Concat(diags, []diag.Diagnostic{
		identityDenied(a, namespace), noKeys(a, keys.Observation{}),
		badImportID(problems), badImportIdentity(problems), notMovable("terraform_data", problems),
		notManaged("annotations"),
	}, in.plan.rejectStoredKeys([][]byte{[]byte(key)}),
		listDiagnostics(in.state, failedList(t, deny("list", "secrets"))),
		listDiagnostics(in.state, failedList(t, proxyDenial))))
}

func TestWarnings_MatchGoldenFile(t *testing.T) {
	in := sampleInstance()
	a, state, unknown := in.subject(), in.state, []string{"host"}
	both := keys.Observation{UID: "UID-1", Fingerprints: []string{oldKey, newKey}}
	rotated := keys.Observation{UID: "UID-1", Fingerprints: []string{newKey}}
	deleting, renamed, promotes := state, state, in
	promotes.config.PromoteKey = types.StringValue(newKey)
	deleting.DeletionPolicy, renamed.Namespace = types.StringValue(policyDelete), types.StringValue("antrea")
	moves := in
	moves.plan = renamed
	movesAndDeletes := moves
	movesAndDeletes.state = deleting
	pinsLive := in
	pinsLive.config.PrimaryKeyFingerprint = types.StringValue(newKey)
	movesPinned := pinsLive
	movesPinned.plan = renamed
	mayIgnorePin := movesPinned
	mayIgnorePin.config.PrimaryKeyFingerprint = in.state.PrimaryKeyFingerprint
	spent := promotes
	spent.private.Consents.Ledger = spent.private.Consents.Ledger.Spend(consent.Use{
		Attribute: promoteAttribute, Consent: consent.Consent{Fingerprint: newKey, Number: 1}}, sampleTime)
	rotates := in
	rotates.state.RotateWhenChanged, _ = types.MapValueFrom(t.Context(), types.StringType, map[string]string{"at": "1"})
	rotates.plan.RotateWhenChanged, _ = types.MapValueFrom(t.Context(), types.StringType, map[string]string{"at": "2"})
	supplied := rotates
	supplied.config.KeysWO = types.ListUnknown(types.StringType)
	restores := func(backup ...string) change {
		return change{action: keys.Restore, input: in.input(), supply: supply{known: backup != nil, fingerprints: backup}}
	}
	generates := change{supply: supply{known: true}}
	returned := in
	returned.private.History.Previous = oldKey
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	golden.Check(t, "memberlist_warnings", slices.Concat(diag.Diagnostics{
		changedOutside(a, rotated, keys.Input{Prior: keys.Prior{Accepted: oldKey, AcceptedUID: "UID-1"}}),
		changedOutside(a, rotated, keys.Input{Prior: keys.Prior{Accepted: oldKey, AcceptedUID: "UID-0"}}),
		changedOutside(a, rotated, keys.Input{Prior: keys.Prior{Accepted: oldKey}, Settings: keys.Settings{Rotate: true}}),
		changedOutside(a, rotated, keys.Input{Prior: keys.Prior{Accepted: oldKey}, Settings: keys.Settings{Promote: newKey}}),
		changedOutside(pinsLive.subject(), rotated, keys.Input{Prior: keys.Prior{Accepted: oldKey, AcceptedUID: "UID-0"}}),
		standingConsent(a, oldKey), mayReplaceKey(a, oldKey, generates.supply), newKeyWarning(a, oldKey, generates),
		newKeyWarning(a, oldKey, restores(newKey)), newKeyWarning(a, oldKey, restores(newKey, oldKey)),
		rotationWarning(rotates.subject(), generates.supply), possibleRotation(a, rotateAttribute), possibleRotation(supplied.subject(), "keys_wo"),
		rotationWarning(rotates.subject(), supply{fingerprints: both.Fingerprints}),
		controllerWarning(a, "SealedSecret/gossip"), keyOutlivesReplacement(a, oldKey),
		lifecycle.Conditional(newKeyWarning(a, oldKey, generates), consentAttribute),
		rotationSkippedByRestore(a, oldKey), rotationSkippedByReplacement(a, oldKey), firstTrigger(oldKey),
		promotionWarning(a, change{live: both, input: keys.Input{Settings: keys.Settings{Promote: newKey}}}), mayPromoteKey(a),
		promotionWarning(a, change{live: rotated, input: keys.Input{Settings: keys.Settings{Promote: oldKey}}}),
		spentPromotion(spent.subject(), both), rotationNotStaged(spent.subject(), newKey),
		secondaryKeysWarning(a, change{action: keys.Append, live: both}), mayDrop(a, []string{newKey}),
		secondaryKeysWarning(a, change{action: keys.Drop, live: both, input: keys.Input{Prior: keys.Prior{Drop: []string{newKey}}}}),
		keysNotUsed(a, []string{oldKey}, supply{fingerprints: []string{newKey}}), keysNotUsed(a, []string{oldKey}, supply{fingerprints: both.Fingerprints}),
		clusterUnknown(unknown), checksMayBeSkipped(unknown), refreshDeferred(unknown),
		refreshFailed(a, failedRead(t, unauthorized)),
		refreshSkipped(errors.New("open /home/ci/kubeconfig: no such file or directory")), ignoredCredentials(),
		in.rebuildWarning(), newClusterWarning(a, "UID-1", "UID-2", generates), metadataOverridden(a),
		importedFromOwnCluster(a, both), notToImport(a),
		heldWarning(a, &keys.RestoredError{Namespace: a.namespace, Name: a.name, Fingerprint: oldKey, Deleted: true}),
		heldWarning(subject{namespace: a.namespace, name: a.name, needs: []string{"get", "list", "watch"}},
			failedWatch(t, deny("list", "secrets"))),
		heldWarning(a, failedWatch(t, proxyDenial)),
		heldWarning(a, failedRead(t, unauthorized)), waitExpired(a.where(), "2m", problemOf(keys.Observation{}, nil), keys.Observation{}),
		destroyWarning(state, a.target), destroyWarning(deleting, a.target),
		moves.secretChanges(destination{read: &readResult{live: rotated}}, a.target),
		movesAndDeletes.secretChanges(destination{read: &readResult{}}, a.target), moves.secretChanges(destination{}, a.target),
		movesPinned.secretChanges(destination{read: &readResult{}}, a.target),
		mayIgnorePin.secretChanges(destination{read: &readResult{}}, a.target),
		rotationWarning(supplied.subject(), supply{known: true, fingerprints: []string{newKey}}),
		restoredAfterDelete(a, keys.Result{Observation: both}),
		agentsOff(a, sampleNodes), agentsUnmonitored(a, sampleNodes), warnOfShortTimeout(t.Context(), requiringAgents("30s")),
	},
		deletionWarnings(a, keys.Deleted{Successor: "UID-2"}), deletionWarnings(a, keys.Deleted{Outcome: keys.WasGone}),
		deletionWarnings(a, keys.Deleted{Outcome: keys.Deleting, Since: sampleTime, Finalizers: finalizers}),
		diag.Diagnostics{notPromoted(promotes.subject(), both), nothingToPromote(promotes.subject(), supply{known: true})},
		in.targetWarnings(nil), in.targetWarnings(&change{live: both}),
		in.targetWarnings(&change{supply: supply{known: true}}), in.targetWarnings(&change{action: keys.Provide,
			live: keys.Observation{UID: "UID-1", OtherEntries: []string{"gossip.key"}}}),
		diag.Diagnostics{
			restoredUnplanned(a, oldKey),
			backupMayBeNewer(a, restores(newKey, oldKey)),
			promotionSkippedByRestore(promotes.subject(), restores(oldKey, newKey)),
			promotionSkippedByRestore(promotes.subject(), restores(oldKey)),
			promotionSkippedByRestore(promotes.subject(), restores()),
			changedOutside(returned.subject(), keys.Observation{UID: "UID-2", Fingerprints: []string{oldKey}},
				keys.Input{Prior: keys.Prior{Accepted: newKey, AcceptedUID: "UID-1"}}),
			changedOutside(returned.subject(), keys.Observation{UID: "UID-2", Fingerprints: []string{oldKey}},
				keys.Input{Prior: keys.Prior{Accepted: newKey, AcceptedUID: "UID-1"}, Settings: keys.Settings{Rotate: true}}),
			changedOutside(a, rotated,
				keys.Input{Prior: keys.Prior{Accepted: oldKey, AcceptedUID: "UID-0"}, Settings: keys.Settings{Rotate: true}}),
		},
		report.TimedOut(expired, time.Minute),
	))
}

func TestFailedRead_OffersATeardownOnlyIfTheClusterMayBeGone(t *testing.T) {
	for cause := failure.Other; cause <= failure.Cancelled; cause++ {
		says := sampleInstance().explain(&failure.Error{Cause: cause, Outcome: failure.NotSent,
			Err: &kube.RequestError{Verb: "get", Resource: "secrets", Namespace: "kube-system"}})[0].Detail()
		answered := slices.Contains([]failure.Cause{failure.Unauthenticated, failure.Unauthorised, failure.Rejected,
			failure.Changed, failure.Busy, failure.Failing}, cause)
		local := cause == failure.ProxyUnusable || cause == failure.Exhausted || cause == failure.Cancelled
		if strings.Contains(says, "gone for good") == (answered || local) {
			t.Errorf("%s: %s", cause, says)
		}
	}
}
