package authority

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsaccount"
	"github.com/billetdev/terraform-provider-billet/internal/connect/cause"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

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
	written := tf.Sentence(sent.Of(err), nextShows)
	if !errors.As(err, &refusal) {
		return tf.One(diag.NewErrorDiagnostic(summary, fmt.Sprintf(
			"%s.%s %s%s\n\nOriginal error: %s", model.whole(), why(err), written, cureOf(err), err)))
	}
	detail := refusalDetail(model, refusal, written)
	if len(refusal.Consents) > 0 {
		return tf.One(diag.NewAttributeErrorDiagnostic(path.Root(refusal.Consents[0].Attribute), summary,
			detail))
	}
	return tf.One(diag.NewErrorDiagnostic(summary, detail))
}

// warnings says aloud what a plan goes on with.
func warnings(model model, at place, warnings []wireshare.Warning) diag.Diagnostics {
	var diags diag.Diagnostics
	for _, warning := range warnings {
		summary, detail := warningText(model, at, warning)
		diags.AddWarning(summary, detail)
	}
	return diags
}

func warningText(model model, at place, w wireshare.Warning) (summary, detail string) {
	where := model.StateDir.ValueString()
	switch w.Kind {
	case wireshare.WarnRotated:
		return "Published authority was rotated", fmt.Sprintf("%s is the successor of the accepted "+
			"authority %s. Applying accepts the successor and writes nothing.", w.Fingerprint, w.Other)
	case wireshare.WarnPreviousRetired:
		return "Previous authority was retired", fmt.Sprintf("%s is now published without its "+
			"predecessor %s. Applying updates the trust bundle and writes nothing.", w.Fingerprint, w.Other)
	case wireshare.WarnPreviousBack:
		return "Retired authority is published again", fmt.Sprintf("%s is published with its retired "+
			"predecessor %s again, probably by a controller that missed the retirement. Applying "+
			"updates the trust bundle and writes nothing.", w.Fingerprint, w.Other) + howToRetire
	case wireshare.WarnMint:
		if model.storeOnly() {
			return "A new authority will be made", fmt.Sprintf("Nothing is published at %s. If a "+
				"controller of deployment %s already has an authority, do not apply: run "+
				"terraform-provider-billet publish on that controller first.%s", at,
				model.Deployment.ValueString(), mountFirst(model))
		}
		return "A new authority will be made", fmt.Sprintf(
			"%s holds no authority, and none is published at %s. If deployment %s has one on another host, "+
				"at another place or in a backup, do not apply: its nodes would drop off. Bring that one "+
				"here, or publish it.%s", where, at, model.Deployment.ValueString(), mountFirst(model))
	case wireshare.WarnCopyGone:
		return "The published copy is missing", fmt.Sprintf(
			"There is nothing in the %s. Applying publishes %s there.%s", storeOf(model.Store),
			w.Fingerprint, mountFirst(model))
	case wireshare.WarnReplaces:
		if w.Drops {
			return "A previous authority goes", replacesText(where, w)
		}
		return "An authority is replaced", replacesText(where, w)
	case wireshare.WarnDirectoryGone:
		return "The directory of the authority is gone", fmt.Sprintf(
			"%s held %s and holds it no longer; it is adopted again. If a disk is not mounted here, "+
				"mount it, and do not apply.", where, w.Fingerprint)
	case wireshare.WarnFirstRun:
		return "billet has not run on this host yet", fmt.Sprintf(
			"%s has no deployment-id. It is written first, so that billet takes that identity.", where)
	case wireshare.WarnNoIdentity:
		file := filepath.Join(where, "deployment-id")
		return "billet would not take this authority", fmt.Sprintf("%s is missing. When billet starts "+
			"it makes up an id of its own there, and refuses an authority of any other. Write it before "+
			"billet starts: echo %s > '%s'", file, model.Deployment.ValueString(), file)
	case wireshare.WarnStateDirMade, wireshare.WarnStateDirOfRoot:
		return ownerText(w)
	case wireshare.WarnAcceptedChanged:
		return "Another authority is accepted", fmt.Sprintf("%s was accepted before; now %s.", w.Other,
			w.Fingerprint)
	case wireshare.WarnExpired:
		detail := fmt.Sprintf("%s expired on %s.", w.Fingerprint, timestamp(w.Time))
		if w.Other != "" {
			detail = fmt.Sprintf("%s, which %s retires, expired on %s. What it still signs is refused by "+
				"nodes.", w.Fingerprint, w.Other, timestamp(w.Time)) + howToRetire
		}
		return "The authority has expired", detail
	case wireshare.WarnExpiresSoon:
		return "The authority expires soon", fmt.Sprintf(
			"%s expires on %s; nothing renews it. Rotate it with billet.", w.Fingerprint, timestamp(w.Time))
	case wireshare.WarnNotYetValid:
		return "The authority is not valid yet", fmt.Sprintf("%s is valid from %s, and nodes refuse it "+
			"until then. Check the clock of this host. If it is right, that of the host which made the "+
			"authority was wrong.", w.Fingerprint, timestamp(w.Time))
	case wireshare.WarnMisowned:
		return "billet cannot read its authority", fmt.Sprintf("%s belong to another user than %s: "+
			"chown --reference='%s' '%s'", strings.Join(w.Names, " and "), where, where,
			strings.Join(w.Names, "' '"))
	case wireshare.WarnLeftovers:
		return "Leftovers beside the authority", fmt.Sprintf(
			"They never travel. Look at each before you remove it, for it may hold the only copy of a "+
				"private key: %s", strings.Join(w.Names, ", "))
	case wireshare.WarnStandingConsent:
		return "A consent names the authority in use", fmt.Sprintf(
			"%s still names %s. Remove it, or the next change goes through without anybody being asked.",
			w.Other, w.Fingerprint)
	case wireshare.WarnStoreExposed:
		return "Others may read the published authority", "It holds private keys: chmod 600 " +
			strings.Join(w.Names, " ")
	}
	return "Look at the authority", string(w.Kind)
}

// mountFirst is for a file that is not there, and may be on a share.
func mountFirst(model model) string {
	if store := storeOf(model.Store); store.kind == inFile {
		return " If " + store.place + " is on a disk or a share, see first that it is mounted."
	}
	return ""
}

func notRefreshed(model model, seen wireshare.Observation) diag.Diagnostics {
	var diags diag.Diagnostics
	for _, side := range []wireshare.Side{seen.Local, seen.Published} {
		if side.State == wireshare.Unreadable {
			diags.AddWarning("The authority was not refreshed", fmt.Sprintf(
				"%s. The state keeps what it said of this side.%s\n\nOriginal error: %s", model.whole(),
				cause.Why(side.Err(), theStore), side.Reason))
		}
	}
	return diags
}

// destroyed says what a destroy leaves behind.
func destroyed(state model) diag.Diagnostic {
	deployment, dir := state.Deployment.ValueString(), state.StateDir.ValueString()
	if state.withdraws() && !state.PublishedFingerprint.IsNull() {
		rest := dir + " stays as it is."
		if state.storeOnly() {
			rest = "The published copy may be the only copy of the authority."
		}
		return diag.NewWarningDiagnostic("The published authority will be deleted", fmt.Sprintf(
			"deletion_policy = %q deletes the published copy of deployment %s if it still is %s. A host "+
				"that has no authority of its own then finds none to adopt. %s",
			policyDeletePublished, deployment, tf.Fingerprint(state.Fingerprint), rest))
	}
	why := ""
	switch {
	case state.withdraws():
		why = fmt.Sprintf(" None was published when it was last looked at: if %s is there again by "+
			"then, deletion_policy = %q deletes "+
			"that.", tf.Fingerprint(state.Fingerprint), policyDeletePublished) + mountFirst(state)
	case state.DeletionPolicy.ValueString() == policyDeletePublished:
		why = fmt.Sprintf(" deletion_policy = %q does not apply: the last outcome is %s.",
			policyDeletePublished, state.Outcome.ValueString())
	}
	return diag.NewWarningDiagnostic("The authority is not deleted", fmt.Sprintf(
		"Terraform forgets the authority of deployment %s and deletes nothing.%s", deployment, why))
}

// onlyCopyAtStake warns that a store may be replaced while no host can publish to the new store.
func onlyCopyAtStake(state model) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The only copy of the authority may be at stake", fmt.Sprintf(
		"The store is not known until apply, and %s may hold the only copy of authority %s. Without "+
			"state_dir, Terraform cannot copy the authority and refuses an empty store.\n\nIf this plan "+
			"replaces the store, do not apply. Create the new store beside the old store, run "+
			"terraform-provider-billet publish on a controller, and then change the store argument.",
		storeOf(state.Store), tf.Fingerprint(state.Fingerprint)))
}

// nothingThere is for a destroy that was to delete a file, and found none: its keys may still be on
// a share.
func nothingThere(state model) diag.Diagnostics {
	mounted := mountFirst(state)
	if mounted == "" {
		return nil
	}
	return tf.One(diag.NewWarningDiagnostic("There was nothing to delete", fmt.Sprintf(
		"Terraform forgets the authority of deployment %s, and the published copy was not there.%s It "+
			"has private keys, and nothing will delete it any more.", state.Deployment.ValueString(),
		mounted)))
}

func stateKept(unknown []string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The authority was not refreshed", fmt.Sprintf(
		"Not known before apply: %s. Nothing of AWS is asked now, and the state stays as it is; apply "+
			"makes every check.", connection.SettingNames("aws", unknown)))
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
