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

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

var (
	// errNotFound tells Read to remove the instance from state.
	errNotFound            = errors.New("the Secret does not exist")
	errClusterUnidentified = errors.New("allow_new_cluster cannot identify the cluster")
)

// otherResourceWroteKeyError is the failure of a resource that expected the key which a different
// resource wrote or accepted at the same address earlier in this apply.
type otherResourceWroteKeyError struct{ error }

func (e otherResourceWroteKeyError) Unwrap() error { return e.error }

// errorDiagnostics turns the error of an operation into diagnostics.
func (inst instance) errorDiagnostics(err error) diag.Diagnostics {
	if err == nil {
		return nil
	}
	known := cmp.Or(lifecycle.ErrorDiagnostic(err), inst.unreadableHeartbeatsDiagnostic(err))
	if known != nil {
		return report.One(known)
	}
	diags := secretErrorDiagnostics(inst.messageContext(), err)
	if inst.state.acceptedFingerprint() != "" && clusterMayBeGone(err) {
		last := len(diags) - 1
		diags[last] = withParagraph(diags[last], clusterGoneAdvice(inst.state))
	}
	return diags
}

// clusterMayBeGone reports whether err could mean that the cluster was removed: its address does
// not respond or belongs to a different server, or its tunnel, the credential's source or the
// kubeconfig was removed too.
func clusterMayBeGone(err error) bool {
	request, failed := errors.AsType[*kube.RequestError](err)
	mayBeGone := failed && request.ProxyGone || slices.Contains([]failure.Cause{
		failure.Other, failure.Unreachable, failure.Intercepted, failure.Untrusted,
		failure.OutsideValidity, failure.Anonymous, failure.Slow,
	}, failure.CauseOf(err))
	return failure.WritesOf(err).Outcome() == failure.NotSent &&
		(connection.IsSettingsError(err) || failed && request.Verb == "get" && mayBeGone)
}

func clusterUIDDeniedDiagnostic(msgCtx messageContext, request *kube.RequestError) diag.Diagnostic {
	return errorDiagnosticAt("allow_new_cluster", "Cluster identity cannot be read",
		"For %s, allow_new_cluster needs the UID of the namespace kube-system. %s\n\nRemove the "+
			"argument, or grant this role:%s%s %s\n\nCause: %s\n\nSteps: %s",
		msgCtx, failure.NothingWritten, request.RoleManifest(), report.SameApplyGrant,
		connection.NewClusterRemedy, request, report.GrantSection)
}

// secretErrorDiagnostics explains an error about the Secret.
func secretErrorDiagnostics(msgCtx messageContext, err error) diag.Diagnostics {
	if diags := connection.Diagnostics(msgCtx.resourceConnection, err); diags != nil {
		return diags
	}
	return report.One(cmp.Or(collectRefusalFacts(msgCtx, err).diagnosticForSituation(),
		failureDiagnostic(msgCtx, err)))
}

// errorAs returns the error of type E that err holds, or the zero E.
func errorAs[E error](err error) E {
	typed, _ := errors.AsType[E](err)
	return typed
}

func hasErrorType[E error](err error) bool { return errors.As(err, new(E)) }

// failureDiagnostic explains an error that is not a refusal.
func failureDiagnostic(msgCtx messageContext, err error) diag.Diagnostic {
	switch request, requested := errors.AsType[*kube.RequestError](err); {
	case hasErrorType[*keys.InDoubtError](err):
		return unknownWriteOutcomeDiagnostic(msgCtx, err, errorAs[*keys.InDoubtError](err))
	case requested && failure.CauseOf(err) == failure.Unauthorised:
		if errors.Is(err, errClusterUnidentified) && connection.IdentityRemedy(request) == "" {
			return clusterUIDDeniedDiagnostic(msgCtx, request)
		}
		role := msgCtx.roleManifest(request)
		// A data source writes nothing, and needs its whole Role for a plan.
		if slices.Contains(msgCtx.requiredVerbs, "create") {
			role += connection.PlanNeedsOnlyGet
		}
		return connection.Denied(request, writeOutcomeSentence(err), role)
	case requested:
		return requestFailedDiagnostic(msgCtx, err, request)
	case errors.Is(err, errWaitInterrupted):
		return errorDiagnostic("Wait for the Secret was interrupted", "%s: %s. Run Terraform again.",
			msgCtx, err)
	case errors.Is(err, keys.ErrRace):
		return errorDiagnostic("Secret keeps changing",
			"Another writer changed %s during every attempt. %s\n\nStop that writer, then plan "+
				"again.\n\nCause: %s\n\nSteps: %s", msgCtx, writeOutcomeSentence(err), err,
			planAgainGuideSection)
	}
	return errorDiagnostic("Secret operation failed",
		"The operation on %s did not complete. %s Plan again.\n\nCause: %s\n\nSteps: %s",
		msgCtx, writeOutcomeSentence(err), err, planAgainGuideSection)
}

func errorDiagnostic(summary, format string, values ...any) diag.Diagnostic {
	return diag.NewErrorDiagnostic(summary, fmt.Sprintf(format, values...))
}

func errorDiagnosticAt(argument, summary, format string, values ...any) diag.Diagnostic {
	return diag.WithPath(path.Root(argument), errorDiagnostic(summary, format, values...))
}

// writeOutcomeSentence says whether the failed call wrote anything.
func writeOutcomeSentence(err error) string {
	return report.Sentence(failure.WritesOf(err), "The next plan shows what the Secret holds.")
}

func clusterGoneAdvice(state model) string {
	const removal = "If the cluster is gone for good, " + removeInstanceAdvice
	if destroyDeletesSecret(state) {
		return removal + paste.Block(stateRmCommand)
	}
	return removal + paste.Block("terraform apply -refresh=false") +
		"To destroy the whole configuration, use:" + paste.Block("terraform destroy -refresh=false")
}

func withParagraph(d diag.Diagnostic, paragraph string) diag.Diagnostic {
	longer := errorDiagnostic(d.Summary(), "%s\n\n%s", d.Detail(), paragraph)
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

const stateUnchangedSentence = "The state is unchanged."

func requestFailedDiagnostic(
	msgCtx messageContext, err error, request *kube.RequestError,
) diag.Diagnostic {
	next := stateUnchangedSentence
	switch {
	case failure.CauseOf(err) == failure.Rejected:
		next = ""
	case request.Verb != "get":
		next = "Retrying is safe, because apply reads the Secret first."
	}
	return errorDiagnostic("Kubernetes API request failed",
		"A request for %s failed.%s %s %s\n\nCause: %s%s",
		msgCtx, report.Cause(err, "the API server"), writeOutcomeSentence(err), next, request,
		connection.IfNewCluster(err))
}

func unknownWriteOutcomeDiagnostic(
	msgCtx messageContext, err error, doubt *keys.InDoubtError,
) diag.Diagnostic {
	summary := "Secret may have been written"
	remedy := "Plan before you consent or rotate again. A new primary key is not written twice. " +
		"A staged key can be, so check live_key_fingerprints."
	request := errorAs[*keys.RequestError](doubt.WriteErr)
	if request != nil && request.Verb == "delete" {
		summary = "Secret may have been deleted"
		remedy = fmt.Sprintf("Run the destroy again. It also succeeds if %s is already deleted.", msgCtx)
	}
	return report.Refusal(summary, advice.Message{
		Finding: writeOutcomeSentence(err),
		Facts: []advice.Fact{
			factRow("Cause", doubt.WriteErr.Error()),
			factRow("The follow-up read failed", doubt.ReadErr.Error())},
		First: advice.Option{Text: remedy}, Section: planAgainGuideSection})
}

func formatTimestamp(at time.Time) string { return at.UTC().Format(time.RFC3339) }

// refusalToWarningReplacer limits a refusal's claims to the plan, because Terraform repeats
// warnings after an apply that may have written.
var refusalToWarningReplacer = strings.NewReplacer(
	failure.NothingWritten, "The plan wrote nothing.", " "+stateUnchangedSentence, "")

func asWarnings(refusals diag.Diagnostics) (diags diag.Diagnostics) {
	for _, one := range refusals {
		diags.AddWarning(one.Summary(), refusalToWarningReplacer.Replace(one.Detail()))
	}
	return diags
}
