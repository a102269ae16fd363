package authority

import (
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsaccount"
	"github.com/billetdev/terraform-provider-billet/internal/connect/cause"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// errNotFound tells Read to remove the instance from state.
var errNotFound = errors.New("there is no authority to import")

// Refusals that this package decides itself. Package wireshare decides the other refusals.
var (
	errNeverRefreshed = errors.New("the state holds no observation")
	errStoreUnguarded = errors.New("unknown AWS settings require a refresh")
)

type (
	accountChangedError struct{ was, now place }
	notAcceptedError    struct{ state model }
	spentConsentError   struct{ argument string }
	storeInsideError    struct{ error }
	deleteError         struct {
		error
		sent sent.Record
	}
)

func (e *accountChangedError) Error() string { return "the AWS account is now " + e.now.account }
func (e *notAcceptedError) Error() string    { return "the published authority was never accepted" }
func (e *spentConsentError) Error() string   { return e.argument + " is spent" }

// explain turns the error of an operation into diagnostics.
func (op *operation) explain(err error) diag.Diagnostics {
	if e, ok := errors.AsType[*accountChangedError](err); ok {
		return report.One(otherAccount(e.was, e.now))
	}
	if e, ok := errors.AsType[*notAcceptedError](err); ok {
		return report.One(notTheAccepted(e.state))
	}
	if e, ok := errors.AsType[*spentConsentError](err); ok {
		return report.One(spentConsent(e.argument))
	}
	if e, ok := errors.AsType[*storeInsideError](err); ok {
		return report.One(storeInside(e))
	}
	if e, ok := errors.AsType[*deleteError](err); ok {
		return notDeleted(op.state, len(e.sent) > 0, e.error)
	}
	switch shared := lifecycle.Diagnostic(err); {
	case err == nil:
		return nil
	case shared != nil:
		return report.One(shared)
	case errors.Is(err, errNeverRefreshed):
		return report.One(neverRefreshed(op.assumed))
	case errors.Is(err, errStoreUnguarded):
		return report.One(unguarded(op.assumed, unknownFor(op.connections, op.state.in())))
	}
	return diagnostics(op.assumed, err)
}

// summaries are the constant first lines of refusals.
var summaries = []struct {
	reason  error
	summary string
}{
	{wireshare.ErrLost, "Refusing to mint: this host lost its authority"},
	{wireshare.ErrGone, "Refusing to mint: the accepted authority is gone"},
	{wireshare.ErrPublishedMissing, "Published authority is missing"},
	{wireshare.ErrPublishedForeign, "Published authority is not the accepted authority"},
	{wireshare.ErrNothingToAdopt, "There is no authority to adopt"},
	{wireshare.ErrLocalAhead, "Refusing to replace the published authority"},
	{wireshare.ErrLocalBehind, "Refusing to replace the local authority"},
	{wireshare.ErrDiffer, "Refusing to choose between two authorities"},
	{wireshare.ErrReissued, "Refusing to choose between two certificates of one key"},
	{wireshare.ErrPreviousDiffer, "Refusing to choose between two previous authorities"},
	{wireshare.ErrRetiredElsewhere, "Refusing: this host still presents a retired authority"},
	{wireshare.ErrPublishedPresents, "Refusing to drop a published previous authority"},
	{wireshare.ErrOlderCopy, "Refusing to bring back a retired authority"},
	{wireshare.ErrAcceptedGone, "Refusing to take another authority for the accepted one"},
	{wireshare.ErrOvertaken, "Refusing to publish a replaced authority"},
	{wireshare.ErrConsent, "A consent is not a fingerprint"},
	{wirecert.ErrRetired, "This controller is retired"},
	{secretsmanagerstore.ErrReplicated, "Refusing to delete a replicated secret"},
	{wirecert.ErrWrongDirectory, "This is not billet's state directory"},
	{wirecert.ErrObstacle, "Something is in the way in the state directory"},
	{wireshare.ErrExpired, "Refusing to move an expired authority"},
	{wireshare.ErrContradiction, "The consents contradict each other"},
	{wireshare.ErrLocalUnreadable, "The authority of this host cannot be read"},
	{wireshare.ErrPublishedUnreadable, "The published authority cannot be read"},
	{wireshare.ErrPlanChanged, "The authority changed since the plan"},
	{wireshare.ErrChanged, "The published authority changed since the plan"},
	{wireshare.ErrOverwritten, "Two writers published at the same moment"},
	{wireshare.ErrNoPlace, "The store does not exist under this identity"},
	{wireshare.ErrNotPublished, "The authority was not published"},
	{wireshare.ErrPublishUnknown, "The authority may not have been published"},
	{wireshare.ErrNotConfirmed, "The store does not show the authority yet"},
	{wirecert.ErrLockBusy, "The state directory is locked"},
	{wirecert.ErrLock, "The state directory cannot be locked"},
}

// notShared is the first line about a failure that no other one fits.
const notShared = "The authority could not be shared"

// summaryOf is the constant first line. What the store itself says is nearer to the cure than the
// decision that was made from it.
func summaryOf(err error) string {
	var (
		fault     *setting.Error
		account   *awsaccount.AccountError
		who       *awsaccount.CredentialsError
		address   *awsaccount.EndpointError
		scheduled *secretsmanagerstore.ScheduledError
		binary    *secretsmanagerstore.BinaryError
		replica   *secretsmanagerstore.ReplicaError
		tooLarge  *awscall.SizeError
	)
	switch {
	case errors.As(err, &fault):
		return "Invalid connection setting"
	case errors.As(err, &account):
		return "Refusing this AWS account"
	case errors.As(err, &who):
		if found := cause.Of(err); found == cause.Anonymous || found == cause.Unauthenticated {
			return "No usable AWS credentials"
		}
		return "AWS cannot be used"
	case errors.As(err, &address):
		return "No address is set for this service of AWS"
	case errors.As(err, &scheduled):
		return "The secret is scheduled for deletion"
	case errors.As(err, &binary):
		return "The secret is stored as binary"
	case errors.As(err, &replica):
		return "Refusing to publish to a replica"
	case errors.As(err, &tooLarge): // decided by CheckPublish of the store, which has the limit
		return "The authority does not fit the store"
	}
	for _, known := range summaries {
		if errors.Is(err, known.reason) {
			return known.summary
		}
	}
	return notShared
}

// diagnostics explains an error about the authority of the model.
func diagnostics(model model, err error) diag.Diagnostics {
	summary := summaryOf(err)
	var refusal *wireshare.Refusal
	written := report.Sentence(sent.Of(err), nextShows)
	if !errors.As(err, &refusal) {
		return report.One(diag.NewErrorDiagnostic(summary, fmt.Sprintf(
			"%s.%s %s%s\n\nOriginal error: %s", model.whole(), why(err), written, cureOf(err), err)))
	}
	detail := refusalDetail(model, refusal, written)
	if len(refusal.Consents) > 0 {
		return report.One(diag.NewAttributeErrorDiagnostic(path.Root(refusal.Consents[0].Attribute), summary,
			detail))
	}
	return report.One(diag.NewErrorDiagnostic(summary, detail))
}

// why says what kept the store from its answer, unless it was never asked.
func why(err error) string {
	if errors.Is(err, wirecert.ErrLockBusy) {
		return " billet, or another run, holds its lock. Wait until that is done, then run it again."
	}
	return cause.Why(err, theStore)
}

// cureOf is the way on after a failure that says none itself.
func cureOf(err error) string {
	var (
		file *wireshare.PathError
		half *wireshare.HalfMinted
	)
	switch {
	case errors.As(err, &file) && sent.Of(err).State() == sent.Written:
		return " Remove the cause, and apply again before billet is started here: that finishes what " +
			"was begun."
	case errors.As(err, &half):
		return " Apply again before billet is started here: without the new authority it would make " +
			"another one."
	case errors.Is(err, wireshare.ErrOverwritten):
		return " Find out which of the two the nodes use. If it is the lost one, put it back, and plan " +
			"again: that shows how to choose between it and what this host holds."
	}
	return ""
}

// nextShows ends a sentence about a request whose outcome is not known.
const nextShows = "The store may hold what it held before, or what this run sent. The next " +
	"plan reads both sides and shows which; give no consent before."

// notDeleted explains a deletion that failed; asked says that the store was asked to delete.
func notDeleted(state model, asked bool, err error) diag.Diagnostics {
	if errors.Is(err, wireshare.ErrChanged) {
		return report.One(diag.NewErrorDiagnostic("Refusing to delete another authority", fmt.Sprintf(
			"What is published at %s is no longer the accepted %s: "+publishedSince+
				" %s %s\n\nOriginal error: %s", storeOf(state.Store), attrs.Fingerprint(state.Fingerprint),
			report.Sentence(sent.Of(err), ""), howToForget, err)))
	}
	record := sent.Of(err)
	if asked && record == nil {
		record = sent.Record{{What: "deletion of what is published at " + storeOf(state.Store).String(),
			State: sent.StateOf(err)}}
	}
	summary, cure := summaryOf(err), ""
	var replica *secretsmanagerstore.ReplicaError
	switch {
	case errors.As(err, &replica):
		summary, cure = "Refusing to delete a replica", " "+howToForget
	case errors.Is(err, wirecert.ErrLockBusy), errors.Is(err, wirecert.ErrLock): // a file store's
		summary = "The published authority was not deleted"
	case summary == notShared && (len(record) == 0 || record[len(record)-1].State == sent.Refused):
		summary = "The published authority was not deleted"
	case summary == notShared:
		summary = "The published authority may not have been deleted"
	}
	return report.One(diag.NewErrorDiagnostic(summary, fmt.Sprintf(
		"Deployment %s.%s%s %s\n\nOriginal error: %s", state.Deployment.ValueString(),
		cause.Why(err, theStore), cure,
		report.Sentence(record, "What is published may be there still, or gone, or in its recovery window. "+
			"Run the destroy again: it recognises what it has deleted itself."), err)))
}
