package memberlist

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

var (
	// errNotFound tells Read to remove the instance from state.
	errNotFound            = errors.New("the Secret does not exist")
	errClusterUnidentified = errors.New("allow_new_cluster cannot identify the cluster")
)

// refusal is an error that this package decides itself, and so words where it arises. Package keys
// decides the other refusals.
type refusal struct{ diag.Diagnostic }

func (r refusal) Error() string { return r.Summary() }

// secondWriterError is the failure of a resource that expected the key which a different resource
// wrote or accepted at the same address earlier in this apply.
type secondWriterError struct{ error }

func (e secondWriterError) Unwrap() error { return e.error }

// explain turns the error of an operation into diagnostics.
func (in instance) explain(err error) diag.Diagnostics {
	if err == nil {
		return nil
	}
	own, _ := errors.AsType[refusal](err)
	known := cmp.Or(own.Diagnostic, lifecycle.Diagnostic(err), in.agentsDiagnostic(err))
	if known != nil {
		return report.One(known)
	}
	diags := diagnostics(in.subject(), err)
	if last := len(diags) - 1; in.state.accepted() != "" && isUnreadable(err) {
		diags[last] = withParagraph(diags[last], howToTearDown(in.state))
	}
	return diags
}

// isUnreadable reports whether err could mean that the cluster was removed: its address does not
// respond or belongs to a different server, or its tunnel, the credential's source or the
// kubeconfig was removed too.
func isUnreadable(err error) bool {
	request, failed := errors.AsType[*kube.RequestError](err)
	mayBeGone := failed && request.ProxyGone || slices.Contains([]failure.Cause{
		failure.Other, failure.Unreachable, failure.Intercepted, failure.Untrusted,
		failure.Anonymous, failure.Slow,
	}, failure.CauseOf(err))
	return failure.WritesOf(err).Outcome() == failure.NotSent &&
		(connection.IsSettingsError(err) || failed && request.Verb == "get" && mayBeGone)
}

func identityDenied(a subject, request *kube.RequestError) diag.Diagnostic {
	return errorAt("allow_new_cluster", "Cluster identity cannot be read",
		"For %s, allow_new_cluster needs the UID of the namespace kube-system. %s\n\nRemove the "+
			"argument, or grant this role:%s%s %s\n\nCause: %s",
		a, failure.NothingWritten, request.Role(), report.SameApplyGrant, connection.NewClusterRemedy,
		request)
}

// diagnostics explains an error about the Secret.
func diagnostics(a subject, err error) diag.Diagnostics {
	if diags := connection.Diagnostics(a.own, err); diags != nil {
		return diags
	}
	return report.One(cmp.Or(
		ifType(a, err, unseenDiagnostic), ifType(a, err, pinnedDiagnostic),
		ifType(a, err, goneDiagnostic), ifType(a, err, changedDiagnostic),
		ifType(a, err, sameKeysDiagnostic), ifType(a, err, promoteDiagnostic),
		ifType(a, err, notAcceptedDiagnostic), ifType(a, err, doubtDiagnostic),
		ifType(a, err, deletingDiagnostic), ifType(a, err, immutableDiagnostic),
		ifType(a, err, garbledDiagnostic), otherDiagnostic(a, err)))
}

// ifType calls explain if err holds the type of error that explain takes, or returns nil.
func ifType[E error](
	a subject, err error, explain func(subject, error, E) diag.Diagnostic,
) diag.Diagnostic {
	if typed, ok := errors.AsType[E](err); ok {
		return explain(a, err, typed)
	}
	return nil
}

func otherDiagnostic(a subject, err error) diag.Diagnostic {
	switch request, requested := errors.AsType[*kube.RequestError](err); {
	case errors.Is(err, keys.ErrNamespaceMissing), errors.Is(err, keys.ErrNamespaceTerminating):
		return namespaceDiagnostic(a, err)
	case requested && failure.CauseOf(err) == failure.Unauthorised:
		if errors.Is(err, errClusterUnidentified) && connection.IdentityRemedy(request) == "" {
			return identityDenied(a, request)
		}
		return connection.Denied(request, outcome(err), a.role(request))
	case requested:
		return requestFailed(a, err, request)
	case errors.Is(err, errWaiting):
		return errorf("Wait for the Secret was interrupted", "%s: %s. Run Terraform again.", a, err)
	case errors.Is(err, keys.ErrRace):
		return errorf("Secret keeps changing",
			"Another writer changed %s during every attempt. %s\n\nStop that writer, then plan "+
				"again.\n\nCause: %s", a, outcome(err), err)
	}
	return errorf("Secret operation failed",
		"The operation on %s did not complete. %s Plan again.\n\nCause: %s", a, outcome(err), err)
}

func errorf(summary, format string, values ...any) diag.Diagnostic {
	return diag.NewErrorDiagnostic(summary, fmt.Sprintf(format, values...))
}

func errorAt(argument, summary, format string, values ...any) diag.Diagnostic {
	return diag.WithPath(path.Root(argument), errorf(summary, format, values...))
}

func withParagraph(d diag.Diagnostic, paragraph string) diag.Diagnostic {
	longer := errorf(d.Summary(), "%s\n\n%s", d.Detail(), paragraph)
	if at, ok := d.(diag.DiagnosticWithPath); ok {
		return diag.WithPath(at.Path(), longer)
	}
	return longer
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
		a, report.Cause(err, "the API server")+connection.IfNewCluster(err), outcome(err), next, request)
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
	if immutable.Live == "" {
		return invalidDiagnostic(a, err, immutable.UID)
	}
	return errorf("Secret is immutable",
		"%s is immutable, so its primary key stays %s. %s\n\nCheck the workspace and the "+
			"variables, and revert the change. %s, the Secret must become mutable. To save the keys to "+
			"%s and recreate the Secret, %s%s",
		a.inCluster(), immutable.Live, outcome(err), ifIntended, backupFile,
		a.restoreCommand(immutable.Live, immutable.UID), restoreDetails)
}

func garbledDiagnostic(a subject, err error, invalid *keys.InvalidError) diag.Diagnostic {
	return invalidDiagnostic(a.ownedBy(invalid.Controller), err, invalid.UID)
}

// invalidDiagnostic also serves a mistyped name, which can select a different program's Secret.
func invalidDiagnostic(a subject, err error, uid ktypes.UID) diag.Diagnostic {
	suspect := keys.SuspectIn(keys.Observation{UID: uid}, a.input)
	repair := a.howToRestore("Only if Antrea's agents read this Secret", uid)
	if suspect == keys.SuspectName {
		repair = ""
	}
	return errorf("Secret has invalid keys", "Cannot use %s: %s. %s\n\n%s%sFor the script, or for a "+
		"destroy, %s", a.inCluster(), strings.TrimPrefix(err.Error(), keys.ErrInvalidSecret.Error()+": "),
		outcome(err), a.beforeRepair(suspect), repair, seeRestoreGuide)
}

func namespaceDiagnostic(a subject, err error) diag.Diagnostic {
	state, remedy := "does not exist", "Check the namespace and the context. "+ifIntended+
		", create the namespace, and make this resource depend on it."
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
	for _, one := range refusals {
		diags.AddWarning(one.Summary(), aboutThePlan.Replace(one.Detail()))
	}
	return diags
}
