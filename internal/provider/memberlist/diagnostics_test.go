package memberlist

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

const oldKey, newKey = "SHA256:OLD", "SHA256:NEW"

var (
	sampleTime = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	finalizers = []string{"example.com/backup"}
)

func sampleOperation(t *testing.T) *operation {
	text := types.StringValue
	op := &operation{state: model{
		Namespace: text(keys.DefaultNamespace), Name: text(keys.DefaultName), UID: text("UID-1"),
		PrimaryKeyFingerprint: text(oldKey), Origin: text(originCreated),
	}}
	op.state.ID = op.state.id()
	op.state.LiveKeyFingerprints, _ = types.ListValueFrom(t.Context(), types.StringType, []string{oldKey})
	op.subject = subject{
		namespace: keys.DefaultNamespace, name: keys.DefaultName, target: `context "prod"`,
		accepted: oldKey, needs: []string{"get", "create", "update"}, ifRebuilt: op.rebuildAdvice(),
	}
	return op
}

func sampleRequest(verb string, err error) *kube.RequestError {
	return &kube.RequestError{
		Verb: verb, Resource: "secrets", Namespace: keys.DefaultNamespace, Name: keys.DefaultName,
		Target: `context "prod"`, Identity: `user "ci"`, Err: err, Message: err.Error(),
	}
}

func sampleDenial(verb string) *kube.RequestError {
	return sampleRequest(verb,
		apierrors.NewForbidden(corev1.Resource("secrets"), keys.DefaultName, errors.New("no access")))
}

func TestGoldenErrors(t *testing.T) {
	op := sampleOperation(t)
	a, recreated := op.subject, keys.Identity{AcceptedUID: "UID-1", LiveUID: "UID-2"}
	inDoubt := func(verb string) error {
		lost := &keys.RequestError{Verb: verb, Namespace: a.namespace, Name: a.name, Err: errors.New("EOF")}
		return failure.AppendWrites(&keys.InDoubtError{Lost: lost, Reread: errors.New("connection refused")},
			failure.Writes{{What: "request to " + verb + " " + a.String(), Outcome: failure.Unknown}})
	}
	errTimeout := &failure.Error{Cause: failure.Slow, Err: sampleRequest("get", context.DeadlineExceeded)}
	var diags []diag.Diagnostic
	for _, err := range []error{
		&keys.GoneError{Accepted: oldKey}, &keys.GoneError{Accepted: oldKey, Identity: recreated},
		&keys.PinnedError{Pinned: oldKey, Live: newKey}, &keys.PinnedError{Pinned: oldKey},
		&keys.PinnedError{Pinned: oldKey, Rotation: true}, &keys.PinnedError{Pinned: oldKey, Promote: newKey},
		&keys.ChangedError{Planned: oldKey, Live: newKey}, &keys.SameKeysError{Live: oldKey},
		&keys.PromoteError{Promote: newKey, Live: []string{oldKey}},
		&keys.PromoteError{Promote: newKey, Live: []string{oldKey, newKey}, Rotation: true},
		&keys.NotAcceptedError{Accepted: oldKey, Live: newKey, By: "kubectl-edit", At: sampleTime},
		&keys.NotAcceptedError{Accepted: oldKey, Live: oldKey, Identity: recreated},
		&keys.UnseenError{}, &keys.ImmutableError{Live: oldKey},
		&keys.DeletingError{Since: sampleTime, Finalizers: finalizers},
		fmt.Errorf("%w: %w", keys.ErrInvalidSecret, &keys.KeyError{Length: 20}),
		keys.ErrNamespaceMissing, keys.ErrNamespaceTerminating, keys.ErrRace, context.Canceled,
		inDoubt("update"), inDoubt("delete"), errTimeout, errWaiting,
		errImportedKeyMissing, errNothingToImport, errNoCredentialsToDelete, errNoConnectionToDelete,
	} {
		diags = append(diags, op.explain(err)...)
	}
	namespace := sampleDenial("get")
	namespace.Resource, namespace.Namespace, namespace.Name = "namespaces", "", "kube-system"
	namespace.Message = `namespaces "kube-system" is forbidden: no access`
	key, problems := "0123456789abcdef", []string{"must not contain dots"}
	op.plan.Labels, _ = types.MapValueFrom(t.Context(), types.StringType, map[string]string{"key": key})
	golden.Check(t, "memberlist_errors", slices.Concat(diags, []diag.Diagnostic{
		identityDenied(a, namespace), noKeys(a, keys.Live{}), badKeys(&keys.KeyError{Length: -2}),
		badImportID(problems), badImportIdentity(problems), notMovable("terraform_data", problems),
		notManaged("annotations"),
	}, op.plan.rejectStoredKeys([][]byte{[]byte(key)}), listDiagnostics(op.state,
		&failure.Error{Cause: failure.Unauthorised, Err: sampleDenial("list")})))
}

func TestGoldenWarnings(t *testing.T) {
	op := sampleOperation(t)
	a, state, unknown := op.subject, op.state, []string{"host"}
	both := keys.Seen{UID: "UID-1", Fingerprints: []string{oldKey, newKey}}
	rotated := keys.Seen{UID: "UID-1", Fingerprints: []string{newKey}}
	deleting, renamed, promotes := state, state, model{PromoteKey: types.StringValue(newKey)}
	deleting.DeletionPolicy, renamed.Namespace = types.StringValue(policyDelete), types.StringValue("antrea")
	op.private.Consents.Ledger = op.private.Consents.Ledger.Spend(consent.Use{
		Attribute: promoteAttribute, Consent: consent.Consent{Fingerprint: newKey, Number: 1}}, sampleTime)
	a.consents = op.private.Consents
	supplied := *op
	supplied.config.KeysWO = types.ListUnknown(types.StringType)
	supplied.state.RotateWhenChanged, _ = types.MapValueFrom(t.Context(), types.StringType, map[string]string{"at": "1"})
	supplied.plan.RotateWhenChanged, _ = types.MapValueFrom(t.Context(), types.StringType, map[string]string{"at": "2"})
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	golden.Check(t, "memberlist_warnings", slices.Concat(diag.Diagnostics{
		changedOutside(a, rotated, keys.Terms{Accepted: oldKey, AcceptedUID: "UID-1"}),
		changedOutside(a, rotated, keys.Terms{Accepted: oldKey, AcceptedUID: "UID-0"}),
		changedOutside(a, rotated, keys.Terms{Accepted: oldKey, Rotate: true}),
		changedOutside(a, rotated, keys.Terms{Accepted: oldKey, Promote: newKey}),
		standingConsent(state), mayReplaceKey(state), newKeyWarning(a, oldKey),
		op.rotationWarning(supply{}), op.possibleRotation(rotateAttribute), supplied.possibleRotation("keys_wo"),
		op.rotationWarning(supply{fingerprints: both.Fingerprints}), targetWarning(a.String(), a.target),
		lifecycle.Conditional(newKeyWarning(a, oldKey), consentAttribute),
		rotationSkippedByRestore(a, oldKey), rotationSkippedByReplacement(a, oldKey), firstTrigger(oldKey),
		promotionWarning(a, change{live: both, terms: keys.Terms{Promote: newKey}}), mayPromoteKey(a, state),
		spentPromotion(a, promotes, newKey, both.Fingerprints), rotationNotStaged(a, promotes, op.private, newKey),
		secondaryKeysWarning(a, change{action: keys.Append, live: both}), mayDrop(a, []string{newKey}),
		secondaryKeysWarning(a, change{action: keys.Drop, live: both, terms: keys.Terms{Drop: []string{newKey}}}),
		keysNotUsed(a, []string{oldKey}, []string{newKey}), keysNotUsed(a, []string{oldKey}, both.Fingerprints),
		clusterUnknown(unknown), checksMayBeSkipped(unknown), refreshDeferred(unknown),
		refreshFailed(a, errors.New("tls: failed to verify certificate")),
		refreshSkipped(errors.New("open /home/ci/kubeconfig: no such file or directory")), ignoredCredentials(),
		op.rebuildWarning(), newClusterWarning(a, "UID-1", "UID-2", ""), metadataOverridden(a),
		importedFromOwnCluster(a, keys.Live{Seen: both}), notToImport(a),
		heldWarning(a, &keys.RestoredError{Namespace: a.namespace, Name: a.name, Fingerprint: oldKey, Deleted: true}),
		heldWarning(subject{namespace: a.namespace, name: a.name, needs: []string{"get", "list", "watch"}},
			sampleDenial("watch")),
		heldWarning(a, errors.New("connection refused")), waitExpired(a.where(), "2m", problemOf(keys.Live{}, nil)),
		destroyWarning(state), destroyWarning(deleting), keyNotCopied(renamed, state),
		beingDeleted(a, keys.Seen{Deleting: sampleTime, Finalizers: finalizers}),
		restoredAfterDelete(a, keys.Result{Live: keys.Live{Seen: both}}),
	},
		deletionWarnings(a, keys.Deleted{Successor: "UID-2"}), deletionWarnings(a, keys.Deleted{End: keys.WasGone}),
		deletionWarnings(a, keys.Deleted{End: keys.Deleting, Since: sampleTime, Finalizers: finalizers}),
		notPromoted(a, promotes, privateState{}, both),
		nothingToPromote(a, promotes, privateState{}, supply{known: true}), report.TimeIsOver(expired, time.Minute),
	))
}
