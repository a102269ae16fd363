package memberlist

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/billetdev/terraform-provider-billet/internal/connect/cause"
	"github.com/billetdev/terraform-provider-billet/internal/connect/cluster"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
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

// explain turns the error of an operation into diagnostics.
func (op *operation) explain(err error) diag.Diagnostics {
	switch shared := lifecycle.Diagnostic(err); {
	case err == nil:
		return nil
	case shared != nil:
		return report.One(shared)
	case errors.Is(err, errImportedKeyMissing):
		return report.One(importedKeyMissing(op.subject))
	case errors.Is(err, errNothingToImport):
		return report.One(nothingToImport(op.subject))
	case errors.Is(err, errNoCredentialsToDelete), errors.Is(err, errNoConnectionToDelete):
		return report.One(cannotDelete(op.state, errors.Is(err, errNoConnectionToDelete)))
	case errors.Is(err, errKeyNotAccepted):
		return report.One(keyChangedBeforeDestroy(op.state, op.state.livePrimary(), false))
	}
	diags := diagnostics(op.subject, err)
	if op.subject.accepted != "" && isUnreadable(err) {
		last := len(diags) - 1
		diags[last] = withParagraph(diags[last], howToTearDown(op.state))
	}
	return diags
}

// isUnreadable covers the ways in which a removed cluster fails: the address is dead or reused, or
// the credential or the kubeconfig went with the cluster.
func isUnreadable(err error) bool {
	request, failed := errors.AsType[*cluster.RequestError](err)
	return sent.Of(err).State() == sent.Nothing && (connection.IsUnasked(err) || failed &&
		request.Verb == "get" && !apierrors.IsForbidden(err) && cause.Of(request) != cause.Cancelled)
}

func howToTearDown(state model) string {
	if deletes(state) {
		return "If the cluster is gone for good, the Secret cannot be deleted. Remove the resource " +
			"from the configuration and run:\n\n    terraform state rm ADDRESS"
	}
	return "If the cluster is gone for good, remove the resource from the configuration and run:" +
		"\n\n    terraform apply -refresh=false\n\n" + howToDestroy
}

func identityDenied(a subject, request *cluster.RequestError) diag.Diagnostic {
	return diag.NewAttributeErrorDiagnostic(path.Root("allow_new_cluster"),
		"Cluster identity cannot be read", fmt.Sprintf("allow_new_cluster needs the UID of the "+
			"namespace kube-system, and the API server denied the request.%s %s\n\nRemove the "+
			"argument, or grant this role:\n\n    %s\nOriginal error: %s", a.through(), sent.Unwritten,
			strings.ReplaceAll(request.Role(), "\n", "\n    "), request))
}

// subject is the context that diagnostics about one Secret need.
type subject struct {
	namespace, name string
	// own is the object's own way to the cluster; null for that of the provider.
	own types.Object
	// target says how the cluster is reached; "" when that is not known.
	target string
	// needs are the verbs on Secrets that the configured object takes.
	needs []string
	// consents are those that were used, and consent is the value that is configured.
	consents lifecycle.Consents
	consent  string
	// keeps says that a rotation keeps the old key.
	keeps bool
	// accepted is the primary key that the state has accepted; "" without one.
	accepted string
	// ifRebuilt explains why allow_new_cluster does not cover a missing key.
	ifRebuilt string
}

func (op *operation) newSubject() subject {
	plan, _ := op.plan.withKnownName(op.state)
	a := subject{
		namespace: plan.Namespace.ValueString(), name: plan.Name.ValueString(),
		own: op.config.Kubernetes, target: op.connections.Target(op.config.Kubernetes),
		needs: []string{"get", "create", "update"}, keeps: plan.KeepPreviousKey.ValueBool(),
		consents: op.private.Consents, consent: plan.AllowReplacingKey.ValueString(),
		accepted: attrs.Fingerprint(op.state.PrimaryKeyFingerprint), ifRebuilt: op.rebuildAdvice(),
	}
	op.connections.Show(a.namespace, a.name, a.accepted)
	if plan.DeletionPolicy.ValueString() == policyDelete {
		a.needs = append(a.needs, "delete")
	}
	if holds(plan.HoldFor) > 0 {
		a.needs = append(a.needs, "list", "watch")
	}
	return a
}

// putBack says which key a Secret that lost it has to hold again.
func (a subject) putBack() string {
	if a.accepted == "" {
		return "If agents run, they use a key: put exactly that one back, from a backup."
	}
	return "The last accepted primary key is " + a.accepted + ". If agents run, they use it: put " +
		"exactly that key back, from a backup."
}

func (a subject) where() string { return a.namespace + "/" + a.name }

// role grants all that the object needs. Who may not look at the namespace of the guard is asked
// for the Secret right after that.
func (a subject) role(denied *cluster.RequestError) string {
	text := denied.Role(a.needs...)
	if denied.Namespace == "" {
		next := &cluster.RequestError{Verb: "get", Resource: "secrets", Namespace: a.namespace,
			Name: a.name}
		text += "---\n" + next.Role(a.needs...)
	}
	return text
}

// diagnostics explains an error about the Secret.
func diagnostics(a subject, err error) diag.Diagnostics {
	var deleting *keys.DeletingError
	var immutable *keys.ImmutableError
	var doubt *keys.InDoubtError
	var request *cluster.RequestError
	if diags := connection.Diagnostics(a.own, err); diags != nil {
		return diags
	}
	if refusal := refusalDiagnostic(a, err); refusal != nil {
		return report.One(withError(refusal, err))
	}
	switch {
	case errors.As(err, &doubt):
		return report.One(doubtDiagnostic(a, err, doubt))
	case errors.As(err, &deleting):
		return report.One(withError(deletingDiagnostic(a, err, deleting), err))
	case errors.As(err, &immutable) && immutable.Live != "":
		return report.One(withError(immutableDiagnostic(a, err, immutable), err))
	case errors.Is(err, keys.ErrInvalidSecret):
		return report.One(invalidDiagnostic(a, err))
	case errors.Is(err, keys.ErrNamespaceMissing), errors.Is(err, keys.ErrNamespaceTerminating):
		return report.One(namespaceDiagnostic(a, err))
	case errors.As(err, &request) && apierrors.IsForbidden(err) &&
		cause.Of(request) == cause.Unauthorised: // no Role changes a quota, a webhook or a login page
		if errors.Is(err, errClusterUnidentified) && request.Identity != kubeconfig.Anonymous {
			return report.One(identityDenied(a, request))
		}
		return report.One(connection.Denied(request, wrote(err), a.role(request)))
	case errors.As(err, &request):
		return report.One(diag.NewErrorDiagnostic("The request to the API server failed",
			requestDetail(a, err, request)))
	}
	if errors.Is(err, errWaiting) {
		return report.One(diag.NewErrorDiagnostic("There are no keys to read", fmt.Sprintf(
			"Secret %s: %s. Run it again.", a.where(), err)))
	}
	return report.One(diag.NewErrorDiagnostic("The Secret could not be ensured", fmt.Sprintf(
		"Secret %s. %s Original error: %s", a.where(), wrote(err), err)))
}

// withError ends a refusal as every other error ends.
func withError(refusal diag.Diagnostic, err error) diag.Diagnostic {
	return withParagraph(refusal, "Original error: "+err.Error())
}

func withParagraph(refusal diag.Diagnostic, paragraph string) diag.Diagnostic {
	detail := refusal.Detail() + "\n\n" + paragraph
	if at, ok := refusal.(diag.DiagnosticWithPath); ok {
		return diag.NewAttributeErrorDiagnostic(at.Path(), refusal.Summary(), detail)
	}
	return diag.NewErrorDiagnostic(refusal.Summary(), detail)
}

// refusalDiagnostic is for what was decided, and nil for what failed.
func refusalDiagnostic(a subject, err error) diag.Diagnostic {
	var pinned *keys.PinnedError
	var gone *keys.GoneError
	var changed *keys.ChangedError
	var same *keys.SameKeysError
	var promote *keys.PromoteError
	var notAccepted *keys.NotAcceptedError
	var unseen *keys.UnseenError
	switch {
	case errors.As(err, &unseen):
		return unseenDiagnostic(a, err)
	case errors.As(err, &pinned):
		return pinnedDiagnostic(a, err, pinned)
	case errors.As(err, &gone):
		return goneDiagnostic(a, err, gone)
	case errors.As(err, &changed):
		return diag.NewErrorDiagnostic("The Secret changed since the plan", fmt.Sprintf(
			"Secret %s: %s.%s %s Make a new plan, without -refresh=false, and review it.%s",
			a.where(), changed, a.other(changed.Identity), wrote(err), withoutWithReadTimeout(changed)))
	case errors.As(err, &same):
		return sameKeysDiagnostic(a, err, same)
	case errors.As(err, &promote):
		return promoteDiagnostic(a, err, promote)
	case errors.As(err, &notAccepted):
		return notAcceptedDiagnostic(a, err, notAccepted)
	}
	return nil
}

// withoutLooking is the way to accept a key where every plan is made before its cluster is known.
func withoutWithReadTimeout(changed *keys.ChangedError) string {
	if changed.Live == "" || len(changed.Added) > 0 {
		return ""
	}
	return fmt.Sprintf(" If every plan says that the cluster is not known yet, accept the key that "+
		"is there with primary_key_fingerprint = %q.", changed.Live)
}

// requestDetail says why a request failed, what to do about it, and what it leaves behind.
func requestDetail(a subject, err error, request *cluster.RequestError) string {
	after := "A failure to read is not an absence: the state stays as it was."
	switch {
	case cause.Of(request) == cause.Refused:
		after = ""
	case request.Verb != "get":
		after = "Running it again is safe: it reads the Secret first, and what that holds decides."
	}
	return fmt.Sprintf("Secret %s.%s %s %s\n\nOriginal error: %s", a.where(),
		cause.Why(request, "the API server"), wrote(err), after, request)
}

func doubtDiagnostic(a subject, err error, doubt *keys.InDoubtError) diag.Diagnostic {
	var request *keys.RequestError
	if errors.As(doubt.Lost, &request) && request.Verb == "delete" {
		return diag.NewErrorDiagnostic("It is not known whether the Secret was deleted", fmt.Sprintf(
			"Secret %s. %s Run the destroy again: it ends well where this one has deleted the Secret."+
				"\n\nOriginal error: %s", a.where(), wrote(err), err))
	}
	return diag.NewErrorDiagnostic("It is not known whether the Secret was written", fmt.Sprintf(
		"Secret %s. %s A primary key that was written shows there as one to accept, and is not "+
			"written again; one that was to go behind it is, so look first whether it is there. Do not "+
			"give a consent, and do not rotate again, before that plan.\n\nOriginal error: %s",
		a.where(), wrote(err), err))
}

func deletingDiagnostic(a subject, err error, deleting *keys.DeletingError) diag.Diagnostic {
	then := "Plan again then."
	if a.accepted == "" {
		then = "Plan again only then: a plan that finds none makes a new key, which partitions the " +
			"cluster."
	}
	return diag.NewErrorDiagnostic("The Secret is being deleted", fmt.Sprintf(
		"%s What is in it goes with it, so it is neither written nor adopted. %s\n\n%s It is gone as "+
			"soon as whoever set its finalizers has taken them away. Then antrea-controller puts it back "+
			"with the same key as long as it keeps running; if not, put your copy back. %s%s",
		upper(deleting.Error())+".", wrote(err), a.saveCopy(), then, a.through()))
}

func upper(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

func immutableDiagnostic(a subject, err error, immutable *keys.ImmutableError) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The Secret is immutable", fmt.Sprintf(
		"The Secret %s is immutable, and the API server refuses every change of its keys. Its primary "+
			"key stays %s. %s\n\nTo keep that key, take back what asks for another one. To rotate it, "+
			"whoever may do so replaces the Secret by one that is not immutable and holds the same keys, "+
			"as with kubectl replace --force; plan again then.", a.where(), immutable.Live, wrote(err)))
}

func invalidDiagnostic(a subject, err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The Secret needs a person to fix it", fmt.Sprintf(
		"The Secret %s does not hold what Antrea's agents can read. %s\n\n%s Another one partitions the "+
			"cluster. The data entry `keys` takes one key per line, in base64 with padding, of 16, 24 or "+
			"32 bytes. An immutable Secret has to be replaced. If no agent uses the old key any more, "+
			"delete the Secret and plan again: that shows the way to a new one. %s\n\nOriginal error: "+
			"%s", a.where(), wrote(err), a.putBack(), howToForget, err))
}

func namespaceDiagnostic(a subject, err error) diag.Diagnostic {
	state, cure := "does not exist", "Create it first, and let this resource depend on it."
	if errors.Is(err, keys.ErrNamespaceTerminating) {
		state, cure = "is being terminated", "Wait until it is gone, and create it again."
	}
	return diag.NewAttributeErrorDiagnostic(path.Root("namespace"),
		"The namespace cannot hold the "+
			"Secret", fmt.Sprintf("The namespace %s %s. %s %s%s\n\nOriginal error: %s",
			a.namespace, state, wrote(err), cure, a.through(), err))
}

// saveCopy is for a Secret that still can be read, and soon not any more.
func (a subject) saveCopy() string {
	return fmt.Sprintf("If agents use its key, save a copy now, where only you can read it: "+
		"kubectl get secret -n %s %s -o yaml. Take metadata.finalizers out of the copy.", a.namespace,
		a.name)
}

func asWarnings(refusals diag.Diagnostics) (diags diag.Diagnostics) {
	for _, refusal := range refusals {
		diags.Append(report.AsWarning(refusal))
	}
	return diags
}

// unreadableKeys is invalidDiagnostic where nothing is managed: to delete the Secret would be no
// way to anything.
func unreadableKeys(a subject, err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("There are no keys to read", fmt.Sprintf(
		"The Secret %s does not hold what Antrea's agents can read. Put its keys back from a backup: "+
			"one per line, in base64 with padding, of 16, 24 or 32 bytes.\n\nOriginal error: %s",
		a.where(), err))
}
