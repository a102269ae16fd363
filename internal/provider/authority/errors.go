package authority

import (
	"errors"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// errNotFound tells Read to remove the instance from state.
var errNotFound = errors.New("there is no authority to import")

type (
	// refusalError is a refusal that this package decides itself.
	refusalError struct{ diag.Diagnostic }
	deleteError  struct{ error }
)

func (e refusalError) Error() string { return e.Summary() }

// errorDiagnostics turns the error of an operation into diagnostics.
func (op *operation) errorDiagnostics(err error) diag.Diagnostics {
	if err == nil {
		return nil
	}
	if e, ok := errors.AsType[refusalError](err); ok {
		return report.One(e.Diagnostic)
	}
	if _, ok := errors.AsType[*filestore.InsideError](err); ok {
		return report.One(storeInsideStateDirDiagnostic(err))
	}
	if e, ok := errors.AsType[*deleteError](err); ok {
		return report.One(deleteFailedDiagnostic(op.state, e))
	}
	if e, ok := errors.AsType[*storeSettingsError](err); ok {
		return report.One(settingsFailedDiagnostic(op.plan.store(), e))
	}
	if shared := lifecycle.ErrorDiagnostic(err); shared != nil {
		return report.One(shared)
	}
	if op.assumedPlan.Store.IsNull() { // a read or a delete has no plan
		op.assumedPlan = op.state
	}
	// A printed command must name the planned region.
	op.assumedPlan.appliedAWSScope = op.plannedAWSScope
	state := op.state
	if state.Store.IsNull() { // a tainted instance is planned as a create
		state = op.findPredecessor().ResourceData.model
	}
	if state.Store.IsNull() && op.isCreateOfReplacement {
		// The replaced instance had a different state_dir.
		state = op.claims.Predecessor(op.plan.deploymentLookupKey()).ResourceData.model
	}
	return report.One(operationFailedDiagnostic(op.assumedPlan, state,
		op.private.ReadFailure.attachToRefusal(err)))
}

// errorSummaries are the constant first lines of refusals.
var errorSummaries = []struct {
	reason  error
	summary string
}{
	{wireshare.ErrLost, "Refusing to mint: this host lost its authority"},
	{wireshare.ErrGone, "Refusing to mint: the accepted authority is gone"},
	{wireshare.ErrPublishedMissing, "Published authority is missing"},
	{wireshare.ErrPublishedForeign, "Published authority is not the accepted authority"},
	{wireshare.ErrOtherDeployment, "Store holds another deployment's authority"},
	{wirecert.ErrFixedMode, "File system would expose the private key"},
	{wireshare.ErrNothingToAdopt, "There is no authority to adopt"},
	{wireshare.ErrLocalAhead, "Refusing to replace the published authority"},
	{wireshare.ErrLocalBehind, "Refusing to replace the local authority"},
	{wireshare.ErrDiffer, "Refusing to choose between two authorities"},
	{wireshare.ErrReissued, "Host and store hold different certificates for the same key"},
	{wireshare.ErrPreviousDiffer, "Refusing to choose between two previous authorities"},
	{wireshare.ErrRetiredElsewhere, "Host still presents a retired authority"},
	{wireshare.ErrPublishedPresents, "Refusing to drop a published previous authority"},
	{wireshare.ErrOlderCopy, "Refusing to bring back a retired authority"},
	{wireshare.ErrAcceptedGone, "Accepted authority is missing from this host"},
	{wireshare.ErrOvertaken, "Refusing to publish a replaced authority"},
	{wireshare.ErrConsent, "A consent is not a fingerprint"},
	{wirecert.ErrRetired, "This controller is retired"},
	{secretsmanagerstore.ErrReplicated, "Refusing to delete a replicated secret"},
	{wirecert.ErrWrongDirectory, "This is not billet's state directory"},
	{wirecert.ErrObstacle, "Authority cannot be installed in the state directory"},
	{wireshare.ErrExpired, "Refusing to copy an expired authority"},
	{wireshare.ErrContradiction, "The consents contradict each other"},
	{wireshare.ErrLocalUnreadable, "The local authority cannot be read"},
	{wireshare.ErrPublishedUnreadable, "The published authority cannot be read"},
	{wireshare.ErrPlanChanged, "The authority changed since the plan"},
	{wireshare.ErrChanged, "The published authority changed since the plan"},
	{wireshare.ErrOverwritten, "Another writer may have published at the same moment"},
	{wireshare.ErrStoreNotFound, "The store does not exist"},
	{wireshare.ErrNotPublished, "The authority was not published"},
	{wireshare.ErrPublishUnknown, "The authority may not have been published"},
	{wireshare.ErrNotConfirmed, "Published authority is not visible yet"},
	{wirecert.ErrLockBusy, "Authority is locked by another process"},
	{wirecert.ErrLock, "Authority cannot be locked"},
}

// fallbackErrorSummary is for errors without a summary of their own.
const fallbackErrorSummary = "Authority operation failed"

// summaryOf prefers the store's own error, which is more specific than the resulting refusal.
func summaryOf(err error) string {
	var recorded *readFailure
	switch {
	case errors.As(err, &recorded):
		return recorded.Summary
	case errors.Is(err, errSecretValueNeeded):
		return "aws.metadata_only forbids reading the authority"
	case errors.Is(err, errNoRecordedVersion):
		return "No secret version is recorded in state"
	case errors.As(err, new(*versionChangedError)):
		return "Secret version changed since the authority was last read"
	case awscall.KeyStateOf(err) == awscall.KeyPendingDeletion:
		return "KMS key is pending deletion"
	case awscall.KeyStateOf(err) == awscall.KeyDisabled:
		return "KMS key is disabled"
	case errors.As(err, new(*awssettings.KeyError)):
		return "Refusing to publish under a different KMS key"
	case errors.As(err, new(*setting.Error)):
		return "Invalid connection setting"
	case errors.As(err, new(*awsclient.AccountError)):
		return "Refusing this AWS account"
	case errors.As(err, new(*awsclient.CredentialsError)):
		if found := failure.CauseOf(err); found == failure.Anonymous || found == failure.Unauthenticated {
			return "No usable AWS credentials"
		}
		return "AWS credentials could not be verified"
	case errors.As(err, new(*awsclient.EndpointError)):
		return "AWS service endpoint is not set"
	case errors.As(err, new(*secretsmanagerstore.ScheduledError)):
		return "The secret is scheduled for deletion"
	case errors.As(err, new(*secretsmanagerstore.BinaryError)):
		return "The secret is stored as binary"
	case errors.As(err, new(*secretsmanagerstore.ReplicaError)):
		return "Refusing to publish to a replica"
	case errors.As(err, new(*awscall.SizeError)): // from the store's CheckPublish
		return "Authority exceeds the store's size limit"
	}
	for _, entry := range errorSummaries {
		if errors.Is(err, entry.reason) {
			return entry.summary
		}
	}
	return fallbackErrorSummary
}

// operationFailedDiagnostic explains an error from a plan, create or update.
func operationFailedDiagnostic(planned, state model, err error) diag.Diagnostic {
	summary, run := summaryOf(err), refusalContext(planned, state)
	run.Written = report.Sentence(failure.WritesOf(err), unknownWriteOutcomeAdvice)
	refusal, refused := errors.AsType[*wireshare.Refusal](err)
	if !refused {
		run.Remedy = explainCause(err) + remedyOf(err)
		return report.Refusal(summary, run.Failure(causeParagraph(err), err))
	}
	run.Remedy = explainCause(refusal.Cause)
	if remedy := report.Remedy(refusal); remedy != "" {
		run.Remedy = strings.TrimLeft(remedy, ".; ") + "."
	}
	message := situation.Explain(refusal, run)
	for _, offered := range refusal.Consents {
		if strings.Contains(message.First.Line+message.Second.Line, offered.Attribute) {
			return diag.NewAttributeErrorDiagnostic(path.Root(offered.Attribute), summary, message.String())
		}
	}
	return diag.NewErrorDiagnostic(summary, message.String())
}

// causeParagraph returns, as a paragraph, the part of an error that the summary does not repeat.
func causeParagraph(err error) string {
	text := err.Error()
	for _, entry := range errorSummaries {
		if text == entry.reason.Error() {
			return ""
		}
		text = strings.TrimPrefix(text, entry.reason.Error()+": ")
	}
	return "Cause: " + strings.TrimSpace(text+report.Remedy(err)) + "\n\n"
}

// explainCause explains a failed request. A timeout while waiting for a lock is not a slow store.
func explainCause(err error) string {
	if recorded, ok := errors.AsType[*readFailure](err); ok {
		return recorded.Advice
	}
	if errors.Is(err, wirecert.ErrLockBusy) {
		return " billet or another run holds the lock. Wait, then try again."
	}
	cause := report.Cause(err, "the store")
	if awscall.KeyStateOf(err) == awscall.KeyDenied &&
		strings.HasSuffix(cause, report.SameApplyGrant) {
		return " " + report.SameApplyGrant // the error names the permission
	}
	if awscall.KeyStateOf(err) != awscall.KeyUsable || awscall.RejectsTags(err) ||
		errors.As(err, new(*credproc.Error)) {
		return "" // the error has the remedy
	}
	return cause
}

// remedyOf returns the remedy for errors whose text has no remedy.
func remedyOf(err error) string {
	switch {
	case errors.As(err, new(*wireshare.PathError)) &&
		failure.WritesOf(err).Outcome() == failure.Written:
		return " Fix the cause, and apply again before starting billet."
	case errors.As(err, new(*wireshare.HalfMinted)):
		return " Apply again before starting billet, or billet mints a different authority."
	case errors.Is(err, wireshare.ErrOverwritten):
		return " Plan again. If the plan is refused, it says how to find the authority that the " +
			"nodes trust."
	case failure.RemedyOf(err) == failure.AwaitStore:
		return " The store accepted the authority. In a moment, plan and apply again to update the state."
	case errors.Is(err, wireshare.ErrChanged):
		return " Plan again and review the new plan."
	}
	return ""
}

// unknownWriteOutcomeAdvice is the text for the remedy failure.InspectStore. It is printed after
// every write whose outcome is unknown.
const unknownWriteOutcomeAdvice = "The next plan shows what the store holds. " +
	"Read that plan before consenting."

func deleteFailedDiagnostic(state model, failed *deleteError) diag.Diagnostic {
	err, record := failed.error, failure.WritesOf(failed.error)
	if errors.Is(err, wireshare.ErrChanged) {
		finding := causeParagraph(err) + report.Sentence(record, "")
		return diag.NewErrorDiagnostic(deleteUnacceptedAuthoritySummary,
			deleteUnacceptedAuthorityDetail(state, finding, ""))
	}
	if errors.Is(err, wireshare.ErrOtherDeployment) {
		return operationFailedDiagnostic(state, state, err)
	}
	summary := summaryOf(err)
	remedy := "If the store is gone for good, " + stateRmAdvice
	switch {
	case errors.As(err, new(*secretsmanagerstore.ReplicaError)):
		summary, remedy = "Refusing to delete a replica", keepStoreAdvice
	case errors.Is(err, secretsmanagerstore.ErrReplicated):
		remedy = ""
	case errors.Is(err, wirecert.ErrLockBusy), errors.Is(err, wirecert.ErrLock), // a file store's lock
		summary == fallbackErrorSummary &&
			(len(record) == 0 || record[len(record)-1].Outcome == failure.Refused):
		summary = "The published authority was not deleted"
	case summary == fallbackErrorSummary:
		summary, remedy = "The published authority may not have been deleted", ""
	}
	run := refusalContext(state, state)
	run.Written = report.Sentence(record, "Run the destroy again: repeating the deletion is safe.")
	return diag.NewErrorDiagnostic(summary, advice.Message{
		Finding: causeParagraph(err) + run.Written, Facts: run.Facts(),
		First:   advice.Option{Text: strings.TrimSpace(explainCause(err))},
		Second:  advice.Option{Text: remedy},
		Section: situation.Destroy,
	}.String())
}
