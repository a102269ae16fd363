package memberlist

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"
	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

// errNotFound tells Read to remove the instance from state.
var errNotFound = errors.New("the Secret does not exist")

// Refusals that this package decides itself. Package keys decides the other refusals.
var (
	errImportedKeyMissing    = errors.New("the resource's cluster lacks the imported key")
	errNothingToImport       = errors.New("the resource's cluster has no key to import")
	errNoCredentialsToDelete = errors.New("a destroy does not receive write-only credentials")
	errNoConnectionToDelete  = errors.New("the connection in state is unusable")
	errKeyNotAccepted        = errors.New("the live key is not the accepted key")
	errClusterUnidentified   = errors.New("allow_new_cluster cannot identify the cluster")
)

// A replacement adopts the key, so it cannot carry out a change of rotate_when_changed. Each error
// belongs to the first step that can tell.
var (
	errRotationInReplacement = errors.New("the plan replaces the resource and requests a rotation")
	errRotationPending       = errors.New("the replacement kept the key and the old trigger")
	errRotationLost          = errors.New("the replacement kept the key and recorded the new trigger")
)

// explain turns the error of an operation into diagnostics.
func (op *operation) explain(err error) diag.Diagnostics {
	switch shared := lifecycle.Diagnostic(err); {
	case err == nil:
		return nil
	case shared != nil:
		return report.One(shared)
	case op.agentsDiagnostic(err) != nil:
		return report.One(op.agentsDiagnostic(err))
	case errors.Is(err, errImportedKeyMissing):
		return report.One(importedKeyMissing(op.subject))
	case errors.Is(err, errNothingToImport):
		return report.One(nothingToImport(op.subject))
	case errors.Is(err, errNoCredentialsToDelete):
		return report.One(noCredentialsToDelete(op.state))
	case errors.Is(err, errNoConnectionToDelete):
		return report.One(noConnectionToDelete(op.state))
	case errors.Is(err, errRotationInReplacement):
		return report.One(rotationInReplacement(op.subject))
	case errors.Is(err, errRotationPending):
		return report.One(rotationPending(op.subject))
	case errors.Is(err, errRotationLost):
		return report.One(rotationLost(op.subject))
	case errors.Is(err, errKeyNotAccepted):
		return report.One(changedBeforeDestroy(op.state, op.state.livePrimary(), keys.Identity{}))
	}
	diags := diagnostics(op.subject, err)
	switch last := len(diags) - 1; {
	case diags[last].Summary() == invalidKeysSummary && !op.state.Name.IsNull():
		diags[last] = withParagraph(diags[last], howToForget)
	case op.subject.accepted != "" && isUnreadable(err):
		diags[last] = withParagraph(diags[last], howToTearDown(op.state))
	}
	return diags
}

// isUnreadable reports whether err could mean that the cluster was removed: its address does not
// respond or belongs to a different server, or the credential or the kubeconfig was removed too.
func isUnreadable(err error) bool {
	request, failed := errors.AsType[*kube.RequestError](err)
	readFailed := failed && request.Verb == "get" && failure.CauseOf(err) != failure.Unauthorised &&
		failure.CauseOf(err) != failure.Cancelled
	return failure.WritesOf(err).Outcome() == failure.NotSent &&
		(connection.IsSettingsError(err) || readFailed)
}

func identityDenied(a subject, request *kube.RequestError) diag.Diagnostic {
	return errorAt("allow_new_cluster", "Cluster identity cannot be read",
		"For %s, allow_new_cluster needs the UID of the namespace kube-system. %s\n\nRemove the "+
			"argument, or grant this role:%s%s\n\nCause: %s",
		a, failure.NothingWritten, request.Role(), report.SameApplyGrant, request)
}

// subject is the context that diagnostics about one Secret need.
type subject struct {
	namespace, name string
	// own is the resource's own connection, or null if the provider's connection is used.
	own types.Object
	// target says how the cluster is reached; "" when that is not known.
	target string
	// needs lists the RBAC verbs on Secrets that the configuration requires.
	needs []string
	// consents are the spent consents, and consent is the configured allow_replacing_key.
	consents lifecycle.Consents
	consent  string
	// keeps is keep_previous_key.
	keeps bool
	// accepted is the primary key that the state has accepted; "" without one.
	accepted string
	// inUse is the key that agents use as far as the state knows, or else the pinned key, or "".
	inUse string
	// uid identifies the Secret as last read; "" if the Secret was missing.
	uid ktypes.UID
	// ifRebuilt explains why allow_new_cluster does not cover a missing key.
	ifRebuilt string
	// triggerChange says that rotate_when_changed changed, and in which entries.
	triggerChange triggerChange
	// controller is keys.Observation.Controller as of this run's last read.
	controller string
}

func (op *operation) newSubject() subject {
	plan, _ := op.plan.withKnownName(op.state)
	prior, pinned := op.priorInput(), attrs.Fingerprint(op.config.PrimaryKeyFingerprint)
	a := subject{
		namespace: plan.Namespace.ValueString(), name: plan.Name.ValueString(),
		own: op.config.Kubernetes, target: op.connections.Target(op.config.Kubernetes),
		needs: []string{"get", "create", "update"}, keeps: plan.KeepPreviousKey.ValueBool(),
		consents: op.private.Consents, consent: plan.AllowReplacingKey.ValueString(),
		accepted: attrs.Fingerprint(op.state.PrimaryKeyFingerprint), ifRebuilt: op.rebuildAdvice(),
		triggerChange: compareEntries(plan, op.state), uid: ktypes.UID(op.state.UID.ValueString()),
		inUse: cmp.Or(prior.LastSeen, prior.Accepted, pinned),
	}
	op.connections.Show(a.namespace, a.name, a.accepted) // a data entry may quote the fingerprint
	if plan.DeletionPolicy.ValueString() == policyDelete {
		a.needs = append(a.needs, "delete")
	}
	if holdDuration(plan.HoldFor) > 0 {
		a.needs = append(a.needs, "list", "watch")
	}
	return a
}

func (a subject) String() string { return "Secret " + a.where() }

// inCluster names the Secret and the connection in effect, for messages that announce a write or
// that a wrong cluster could cause. Terraform drops a misspelt key of the kubernetes argument.
func (a subject) inCluster() string {
	if a.target == "" {
		return a.String()
	}
	return fmt.Sprintf("%s (reached through %s)", a, a.target)
}

func (a subject) where() string { return a.namespace + "/" + a.name }

// role grants every verb that the configuration needs. If the denied request was for the cluster
// UID, role also covers the Secret, which is requested next.
func (a subject) role(denied *kube.RequestError) string {
	text := denied.Role(a.needs...)
	if denied.Namespace == "" {
		next := &kube.RequestError{Verb: "get", Resource: "secrets", Namespace: a.namespace,
			Name: a.name}
		text += next.Role(a.needs...)
	}
	return text
}

// diagnostics explains an error about the Secret.
func diagnostics(a subject, err error) diag.Diagnostics {
	var deleting *keys.DeletingError
	var immutable *keys.ImmutableError
	var doubt *keys.InDoubtError
	var request *kube.RequestError
	if diags := connection.Diagnostics(a.own, err); diags != nil {
		return diags
	}
	if refusal := refusalDiagnostic(a, err); refusal != nil {
		return report.One(refusal)
	}
	switch {
	case errors.As(err, &doubt):
		return report.One(doubtDiagnostic(a, err, doubt))
	case errors.As(err, &deleting):
		return report.One(deletingDiagnostic(a, err, deleting))
	case errors.As(err, &immutable) && immutable.Live != "":
		return report.One(immutableDiagnostic(a, err, immutable))
	case errors.Is(err, keys.ErrInvalidSecret):
		return report.One(invalidDiagnostic(a, err))
	case errors.Is(err, keys.ErrNamespaceMissing), errors.Is(err, keys.ErrNamespaceTerminating):
		return report.One(namespaceDiagnostic(a, err))
	case errors.As(err, &request) && failure.CauseOf(err) == failure.Unauthorised:
		if errors.Is(err, errClusterUnidentified) && connection.IdentityRemedy(request) == "" {
			return report.One(identityDenied(a, request))
		}
		return report.One(connection.Denied(request, outcome(err), a.role(request)))
	case errors.As(err, &request):
		return report.One(requestFailed(a, err, request))
	case errors.Is(err, errWaiting):
		return report.One(errorf("Wait for the Secret was interrupted",
			"%s: %s. Run Terraform again.", a, err))
	case errors.Is(err, keys.ErrRace):
		return report.One(errorf("Secret keeps changing",
			"Another writer changed %s during every attempt. %s\n\nStop that writer, then plan "+
				"again.\n\nCause: %s", a, outcome(err), err))
	}
	return report.One(errorf("Secret operation failed",
		"The operation on %s did not complete. %s Plan again.\n\nCause: %s", a, outcome(err), err))
}

func errorf(summary, format string, values ...any) diag.Diagnostic {
	return diag.NewErrorDiagnostic(summary, fmt.Sprintf(format, values...))
}

func errorAt(argument, summary, format string, values ...any) diag.Diagnostic {
	return diag.WithPath(path.Root(argument), errorf(summary, format, values...))
}

func withParagraph(refusal diag.Diagnostic, paragraph string) diag.Diagnostic {
	detail := refusal.Detail() + "\n\n" + paragraph
	if at, ok := refusal.(diag.DiagnosticWithPath); ok {
		return diag.NewAttributeErrorDiagnostic(at.Path(), refusal.Summary(), detail)
	}
	return diag.NewErrorDiagnostic(refusal.Summary(), detail)
}

// refusalDiagnostic explains a refusal of the decision table. It returns nil for other errors.
func refusalDiagnostic(a subject, err error) diag.Diagnostic {
	var pinned *keys.PinnedError
	var gone *keys.GoneError
	var changed *keys.ChangedError
	var same *keys.SameKeysError
	var promote *keys.PromoteError
	var notAccepted *keys.NotAcceptedError
	var unseen *keys.NeverReadError
	switch {
	case errors.As(err, &unseen):
		return unseenDiagnostic(a, err)
	case errors.As(err, &pinned):
		return pinnedDiagnostic(a, err, pinned)
	case errors.As(err, &gone):
		return goneDiagnostic(a, err, gone)
	case errors.As(err, &changed):
		return changedDiagnostic(a, err, changed)
	case errors.As(err, &same):
		return sameKeysDiagnostic(a, err, same)
	case errors.As(err, &promote):
		return promoteDiagnostic(a, err, promote)
	case errors.As(err, &notAccepted):
		return notAcceptedDiagnostic(a, err, notAccepted)
	}
	return nil
}

// requestRemedy returns the remedy for a failed request, after a space. grant is the remedy only
// where RBAC denied the request, because no Role changes a proxy, a quota or a webhook.
func requestRemedy(err error, request *kube.RequestError, grant string) string {
	if failure.CauseOf(err) != failure.Unauthorised {
		return report.Cause(err, "the API server")
	}
	return " " + cmp.Or(connection.IdentityRemedy(request), grant)
}

const stateUnchanged = "The state is unchanged."

func requestFailed(a subject, err error, request *kube.RequestError) diag.Diagnostic {
	next := stateUnchanged
	switch {
	case failure.CauseOf(err) == failure.Rejected:
		next = ""
	case request.Verb != "get":
		next = "Retrying is safe, because apply reads the Secret first."
	}
	return errorf("Kubernetes API request failed", "A request for %s failed.%s %s %s\n\nCause: %s",
		a, report.Cause(err, "the API server"), outcome(err), next, request)
}

func doubtDiagnostic(a subject, err error, doubt *keys.InDoubtError) diag.Diagnostic {
	summary := "Secret may have been written"
	remedy := "Plan before you consent or rotate again. A new primary key is not written twice. " +
		"A staged key can be, so check live_key_fingerprints."
	request, ok := errors.AsType[*keys.RequestError](doubt.WriteErr)
	if ok && request.Verb == "delete" {
		summary = "Secret may have been deleted"
		remedy = fmt.Sprintf("Run the destroy again. It also succeeds if %s is already deleted.", a)
	}
	return errorf(summary, "%s\n\n%s\n\nCause: %s\n\nThe follow-up read failed: %s",
		outcome(err), remedy, doubt.WriteErr, doubt.ReadErr)
}

func deletingDiagnostic(a subject, err error, deleting *keys.DeletingError) diag.Diagnostic {
	return errorf("Secret is being deleted", "%s %s. %s\n\n%s", a.inCluster(),
		pendingDeletion(deleting.Since, deleting.Finalizers), outcome(err),
		a.howToSurviveDeletion(deleting.UID, deleting.Live))
}

func pendingDeletion(since time.Time, finalizers []string) string {
	return fmt.Sprintf("was marked for deletion at %s (finalizers: %s)", timestamp(since),
		cmp.Or(strings.Join(finalizers, ", "), "none"))
}

func immutableDiagnostic(a subject, err error, immutable *keys.ImmutableError) diag.Diagnostic {
	return errorf("Secret is immutable",
		"%s is immutable, so its primary key stays %s. %s\n\nRevert the change, or point kubectl "+
			"at this cluster and recreate the Secret as mutable with the same keys:%sOn success, "+
			"delete %s and plan again.",
		a.inCluster(), immutable.Live, outcome(err), a.howToMakeMutable(immutable.UID), backupFile)
}

const invalidKeysSummary = "Secret has invalid keys"

func invalidDiagnostic(a subject, err error) diag.Diagnostic {
	var uid ktypes.UID // stays empty for an immutable Secret without keys
	if invalid, ok := errors.AsType[*keys.InvalidError](err); ok {
		uid = invalid.UID
	}
	// A garbled Secret may hold the only copy of a key, so the command checks the backup first.
	return errorf(invalidKeysSummary,
		"Cannot use %s: %s. %s\n\n%s\n\nIf the Secret is immutable, delete it only after the command "+
			`has failed with "field is immutable", and run the command again.`,
		a.inCluster(), strings.TrimPrefix(err.Error(), keys.ErrInvalidSecret.Error()+": "),
		outcome(err), a.at(uid).howToRestoreKnown())
}

func namespaceDiagnostic(a subject, err error) diag.Diagnostic {
	state, remedy := "does not exist", "Create the namespace, and make this resource depend on it."
	if errors.Is(err, keys.ErrNamespaceTerminating) {
		state, remedy = "is being terminated", "Wait until the namespace is gone, then recreate it."
	}
	return errorAt("namespace", "Namespace "+state, "Cannot create %s: namespace %s %s. %s\n\n%s",
		a.inCluster(), a.namespace, state, outcome(err), remedy)
}

// aboutThePlan limits a refusal's claims to the plan, because Terraform repeats warnings after an
// apply that may have written.
var aboutThePlan = strings.NewReplacer(
	failure.NothingWritten, "The plan wrote nothing.", " "+stateUnchanged, "")

func asWarnings(refusals diag.Diagnostics) (diags diag.Diagnostics) {
	for _, refusal := range refusals {
		diags.AddWarning(refusal.Summary(), aboutThePlan.Replace(refusal.Detail()))
	}
	return diags
}
