package authority

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// Terraform repeats a plan's warnings after the apply. A warning therefore says what the plan found
// and what applying does, and never what is true now.

const (
	storeUnknownTitle = "The store is unknown until apply"
	// Provider processes cannot see each other's claims, so a rename across provider instances
	// is not refused.
	movedBlockAdvice = "A rename needs a moved block, which prevents this deletion."
	// An old pin passes throughout the overlap, so nothing else asks for this step in time.
	updatePinAdvice = " If you intended this change, any pin and the playbooks' authority.json must " +
		"then name the new fingerprint."
)

// addDecisionWarnings reports the decision's own warnings, leftovers, and arguments without effect.
func (op *operation) addDecisionWarnings(
	ctx context.Context, resolved resolvedConfig, store wireshare.Deleter,
	observed wireshare.Observation, candidates []possibleDecision, undecided []string,
) {
	unknown := slices.Concat(op.unknownLocationArguments(), undecided)
	decisions := allowedDecisions(candidates)
	destination, keyDoubt := resolved.previewDestination(ctx, store, observed, decisions)
	op.diags.Append(decisionWarnings(op.assumedPlan, destination, candidates, unknown)...)
	publishing := slices.IndexFunc(decisions, writesStore)
	switch {
	case resolved.isCreate:
		op.diags.Append(existingAuthorityWarnings(op.assumedPlan, destination,
			resolved.acceptedFingerprint, candidates, unknown)...)
	case resolved.storeChanged && publishing >= 0:
		warning := publishFromHostWarning(op.assumedPlan, destination, decisions[publishing].Fingerprint)
		op.diags.Append(lifecycle.RewordWillAsMay(warning, unknown...))
	default:
		op.diags.Append(billetHasNotRunWarning(op.assumedPlan, candidates, unknown)...)
	}
	if op.plan.managesStoreOnly() && resolved.decisionSettings.AllowReplacingPublished != "" {
		op.diags.Append(consentNeedsStateDirWarning())
	}
	if reporter, ok := store.(wireshare.LeftoverReporter); ok && publishing >= 0 {
		if names := reporter.Leftovers(ctx); len(names) > 0 {
			op.diags.Append(lifecycle.RewordWillAsMay(storeLeftoversWarning(names), unknown...))
		}
	}
	op.diags.Append(kmsKeyCheckWarning(resolved.store, keyDoubt)...)
	op.diags.Append(kmsKeyRegionWarning(destination.storeID, destination.kmsKey)...)
}

// warnOfAutomaticRotation reports the automatic rotation that any request to the store has shown so
// far.
func (op *operation) warnOfAutomaticRotation(store wireshare.Store) {
	if reporter, ok := store.(wireshare.RotationReporter); ok && reporter.RotationWarning() != "" {
		op.diags.AddWarning("Automatic rotation would overwrite the authority",
			reporter.RotationWarning())
	}
}

// warnOfUnknownArguments says what an update assumes for its unknown arguments.
func (op *operation) warnOfUnknownArguments(resolved resolvedConfig, unknown []string) {
	isStore := func(argument string) bool { return argument == "store" }
	if rest := slices.DeleteFunc(slices.Clone(unknown), isStore); len(rest) > 0 {
		op.diags.Append(lifecycle.AssumedLocationWarning(op.state.displayName(), rest...))
	}
	switch {
	case !slices.ContainsFunc(unknown, isStore):
	case op.plan.managesStoreOnly():
		op.diags.Append(onlyCopyAtRiskWarning(op.state))
	case !resolved.storeChanged:
		op.diags.AddWarning(storeUnknownTitle, fmt.Sprintf("The plan assumes %s. If "+
			"apply finds a different store, it publishes this host's authority there. If the plan is "+
			"refused because the old store is gone, first create the new store with -target.",
			op.state.store()))
	}
}

func (op *operation) warnOfUnspentConsents(resolved resolvedConfig) {
	for _, argument := range resolved.decisionSettings.Standing() {
		op.diags.Append(authorityMayBeReplacedWarning(op.assumedPlan, argument[0], argument[1]))
	}
}

func warningText(
	m model, destination publishDestination, w wireshare.Warning,
) (summary, detail string) {
	dir, deployment := m.expandedStateDir(), m.Deployment.ValueString()
	switch w.Kind {
	case wireshare.WarnRotated:
		return "Published authority was rotated", fmt.Sprintf("%s is the successor of %s. Applying "+
			"accepts the successor and writes nothing.", w.Fingerprint, w.Other) + updatePinAdvice
	case wireshare.WarnPreviousRetired:
		return "Previous authority was retired", fmt.Sprintf("%s is now published without its "+
			"predecessor %s. Applying updates the trust bundle and writes nothing. If a node still "+
			"uses the predecessor: %s", w.Fingerprint, w.Other, situation.Repair)
	case wireshare.WarnPreviousBack:
		return "Retired authority is published again", previousBackDetail(m, w)
	case wireshare.WarnPreviousUnchecked:
		return "Previous authority will be installed", fmt.Sprintf("The plan did not find the previous "+
			"authority %s in %s. Applying installs that authority, which no pin covers and which billet "+
			"then trusts. No plan repeats this warning afterwards. Unless you rotated from that authority "+
			"and have not yet retired it, repair the authority before billet starts or restarts: %s",
			w.Fingerprint, dir, situation.Repair)
	case wireshare.WarnMint:
		if !m.managesStoreOnly() {
			detail = "in " + dir + " or "
		}
		return "A new authority will be minted", fmt.Sprintf("The plan found no authority %sat %s. "+
			"Applying mints an authority and publishes it there.%s Existing nodes of deployment %s do not "+
			"trust a new authority, so minting is safe only for a new deployment. If you expected an "+
			"authority, check the deployment ID and the store. %s%s If the authority was lost: %s",
			detail, destination, destination.kmsKeyAndAccountSentences(), deployment,
			lifecycle.CheckWorkspaceAdvice, unmountedShareHint(m), advice.Guides+"ca-repair.md#a-lost-store")
	case wireshare.WarnCopyGone:
		return "The published copy was missing", fmt.Sprintf("The plan found no authority at %s. "+
			"Applying publishes %s there.%s%s If this host has missed a rotation, that authority is out "+
			"of date, and the store needs a publish from %s.",
			destination, w.Fingerprint, destination.kmsKeyAndAccountSentences(), unmountedShareHint(m),
			wireshare.TrustedController)
	case wireshare.WarnReplaces:
		if w.Drops {
			return "Previous authority will be dropped", authorityReplacedDetail(dir, destination, w)
		}
		return "Authority will be replaced", authorityReplacedDetail(dir, destination, w)
	case wireshare.WarnDirectoryGone:
		return "Local authority was missing", fmt.Sprintf("The plan did not find %s in %s. Applying "+
			"adopts the published copy. Check that the directory's disk is mounted.", w.Fingerprint, dir)
	case wireshare.WarnFirstRun:
		if w.DirMissing {
			return "State directory was not found", stateDirMissingDetail(dir)
		}
		return "billet has not run on this host yet", fmt.Sprintf("The plan found no deployment-id in "+
			"%s. Applying writes that file, so that billet joins this deployment.", dir)
	case wireshare.WarnNoIdentity:
		file := paste.Quote(filepath.Join(dir, "deployment-id"))
		return "deployment-id is missing", "Without this file, billet generates a new deployment ID " +
			"and then rejects the authority. Before starting billet, run:" +
			paste.Block(paste.Command("echo", deployment)+" > "+file)
	case wireshare.WarnStateDirCreated:
		return "State directory was created", dir + " did not exist, and now belongs to the user who " +
			"ran Terraform. If billet runs as the user billet, run:" + w.Command(dir)
	case wireshare.WarnStateDirOfRoot:
		return "State directory belongs to root", "Only root can read the keys that were written to " +
			dir + ". If billet runs as the user billet, and only billet uses that directory, run:" +
			w.Command(dir)
	case wireshare.WarnStateDirUnrelated:
		return "State directory holds other files", w.UnrelatedDirectoryText()
	case wireshare.WarnAcceptedChanged:
		return "Accepted authority will change",
			fmt.Sprintf("Applying accepts %s in place of %s.", w.Fingerprint, w.Other) + updatePinAdvice +
				" Otherwise: " + situation.Repair.String()
	case wireshare.WarnExpired, wireshare.WarnExpiresSoon:
		return w.ExpiryText()
	case wireshare.WarnNotYetValid:
		return "The authority is not valid yet", fmt.Sprintf("Nodes reject %s until %s. Check the "+
			"clocks of this machine and of the machine that minted the authority.", w.Fingerprint,
			formatTimestamp(w.Time))
	case wireshare.WarnMisowned:
		return "billet cannot read its authority",
			"The plan found files that belong to a different user than the state directory. Run:" +
				w.Command(dir)
	case wireshare.WarnUnjoined:
		return "billet cannot load both certificates", "The plan found that ca.crt lacks its last " +
			"newline, which billet needs during a rotation. Before billet starts or restarts, run in a " +
			"root shell:" + w.Command(dir)
	case wireshare.WarnLeftovers:
		return "Leftover files in the state directory", fmt.Sprintf("The plan found files under %s "+
			"that are never published: %s. Check each file before deleting it: it may hold the only "+
			"copy of a private key.", dir, strings.Join(w.Names, ", "))
	case wireshare.WarnStandingConsent:
		return "A consent names the authority in use", fmt.Sprintf("%s still names %s. Remove the "+
			"argument, or a later apply may replace that authority.", w.Other, w.Fingerprint)
	case wireshare.WarnStoreExposed:
		return "Store file is accessible to other users",
			"The plan found that other users can access the file, which holds private keys. " +
				wirecert.BeforeChmod + w.Command(dir)
	}
	return "Unexpected authority warning", string(w.Kind)
}

// previousBackDetail says where the previous authority was found, and what applying adds to that.
func previousBackDetail(m model, w wireshare.Warning) string {
	if m.managesStoreOnly() {
		return fmt.Sprintf("%s is now published with the previous authority %s, which may be a "+
			"retired authority or an unrelated CA. Applying puts that authority in trust_bundle_pem, and "+
			"a controller that adopts trusts that authority. If someone else has its key, neither is "+
			"safe. Unless you published that authority on purpose, repair the store and the "+
			"controllers: %s", w.Fingerprint, w.Other, situation.Repair)
	}
	return fmt.Sprintf("The plan found that %s already has the previous authority %s, which may be "+
		"a retired authority or an unrelated CA. billet trusts that authority from any start with "+
		"those files. After an apply, the store and trust_bundle_pem hold that authority beside %s. "+
		"Unless you brought the previous authority back on purpose, repair the store and the "+
		"controllers: %s", m.expandedStateDir(), w.Other, w.Fingerprint, situation.Repair)
}

// unknownAccountHint follows the announcement of a write to an AWS store whose account is not
// known.
func unknownAccountHint(id storeID) string {
	if id.kind == kindFile || id.account != "" {
		return ""
	}
	return " The AWS account is not known, because the credentials were not validated."
}

// unmountedShareHint suggests checking the mount, because a missing store file may be on an
// unmounted share.
func unmountedShareHint(m model) string {
	if store := m.store(); store.kind == kindFile {
		return " If " + store.name + " is on a share, check that it is mounted."
	}
	return ""
}

// authorityReplacedDetail says what is replaced, where a copy remains, and which nodes lose access.
func authorityReplacedDetail(
	dir string, destination publishDestination, w wireshare.Warning,
) string {
	where := destination.String()
	copies := "Hosts keep their copies." + destination.kmsKeyAndAccountSentences()
	if slices.Contains(w.Names, "local") {
		where, copies = dir, "The old ca/ is kept as ca.superseded-TIME, with its private keys."
	} else if w.Along != "" || w.Renamed || !w.Carried && w.Other != w.Fingerprint {
		copies = oldAuthorityKeptSentence(destination.storeID) + " " + copies
	}
	if w.Drops {
		return fmt.Sprintf("%s stays in use, and the previous authority %s is dropped from %s. %s "+
			"Nodes that trust only the previous authority are cut off. Retire it on each host that still "+
			"presents it. ", w.Fingerprint, w.Other, where, copies) + wireshare.HowToRetire
	}
	text := fmt.Sprintf("%s replaces %s in %s. %s", w.Fingerprint, w.Other, where, copies)
	switch {
	case w.Other == w.Fingerprint:
		text += " Both certificates have the same key."
	case w.Carried:
		text += " The old authority signs the server's certificate until it is retired."
	default:
		text += " Nodes that trust only the old authority are cut off from each controller that " +
			"restarts with the new authority."
	}
	if w.Renamed {
		text += " A certificate's subject changes, which cuts off the nodes that were issued under " +
			"the replaced certificate."
	}
	if w.Along != "" {
		text += " The previous authority " + w.Along + " is dropped too, which cuts off any node " +
			"that trusts only that authority."
	} else if !w.Renamed && (w.Carried || w.Other == w.Fingerprint) {
		text += " No node is cut off."
	}
	return text
}

// oldAuthorityKeptSentence says where a replaced document stays. The apply names the exact place.
func oldAuthorityKeptSentence(id storeID) string {
	if id.kind == kindFile {
		return "The old file is kept beside the store, with the suffix .superseded-TIME."
	}
	return "The store keeps the old authority as an earlier version."
}

// notRefreshedWarnings warns of a failed refresh. The warning omits the cause, because a plan that
// needs the unreadable side gives the cause in its error. A plan that moves to a new store
// succeeds.
func notRefreshedWarnings(
	dir string, id storeID, observed wireshare.Observation,
) (diags diag.Diagnostics) {
	warn := func(summary, place, prefix string, side wireshare.Side) {
		if side.State == wireshare.Unreadable {
			diags.AddWarning(summary, fmt.Sprintf("The refresh could not read the authority of deployment "+
				"%s in %s, and set the %s attributes to null. A normal plan that still needs that copy "+
				"reports the cause.", observed.Deployment, place, prefix))
		}
	}
	warn("Local authority was not refreshed", dir, "local_", observed.Local)
	warn("Published authority was not refreshed", id.String(), "published_", observed.Published)
	return diags
}

// plannedDestroy describes the destroy of an instance. storeID is the instance's store, and host is
// what the plan found in the instance's state directory.
type plannedDestroy struct {
	state   model
	storeID storeID
	host    wireshare.Side
}

// hostKeepsKeys reports whether the host's current or previous authority is the accepted authority.
func (d plannedDestroy) hostKeepsKeys() bool {
	return d.host.State == wireshare.Whole &&
		slices.Contains(d.host.Fingerprints(), attrs.Fingerprint(d.state.Fingerprint))
}

func (d plannedDestroy) deletesPublished() bool {
	return d.state.destroyDeletesPublished() && !d.state.PublishedFingerprint.IsNull()
}

// describeEffect says what the destroy deletes, and what it leaves behind.
func (d plannedDestroy) describeEffect() string {
	state := d.state
	deployment, accepted := state.Deployment.ValueString(), attrs.Fingerprint(state.Fingerprint)
	var rest string
	if d.hostKeepsKeys() {
		rest = " The private keys stay in " + state.expandedStateDir() + "."
	}
	switch {
	case d.deletesPublished():
		return fmt.Sprintf("deletion_policy = %q deletes the published copy of deployment %s at %s "+
			"if it is still %s. New hosts then have no authority to adopt.%s",
			deletionPolicyDeletePublished, deployment, d.storeID, accepted,
			cmp.Or(rest, " The published copy may be the only copy of the authority."))
	case state.destroyDeletesPublished():
		rest += fmt.Sprintf(" The store was empty at the last refresh. If %s reappears before apply, "+
			"deletion_policy = %q deletes it.%s", accepted, deletionPolicyDeletePublished,
			unmountedShareHint(state))
	case state.DeletionPolicy.ValueString() == deletionPolicyDeletePublished:
		rest += fmt.Sprintf(" deletion_policy = %q does not apply, because outcome is %s.",
			deletionPolicyDeletePublished, state.Outcome.ValueString())
	}
	return fmt.Sprintf("The authority of deployment %s is only removed from state.%s%s",
		deployment, rest, d.retainedStoreSentence())
}

// retainedStoreSentence names the store that the destroy leaves, unless the last successful read
// found that store empty. The teardown's commands need the region and the account.
func (d plannedDestroy) retainedStoreSentence() string {
	switch state := d.state; {
	case state.destroyDeletesPublished(), state.PublishedFingerprint.IsNull():
		return ""
	case !d.hostKeepsKeys():
		return fmt.Sprintf(" The store %s may hold the only copy. If this plan also destroys the "+
			"store, that copy is deleted.", d.storeID)
	default:
		return fmt.Sprintf(" This resource also leaves any copy of the keys in the store %s.", d.storeID)
	}
}

func destroyWarning(destroy plannedDestroy) diag.Diagnostic {
	if destroy.deletesPublished() {
		return diag.NewWarningDiagnostic("The published authority will be deleted",
			destroy.describeEffect()+" "+movedBlockAdvice)
	}
	return diag.NewWarningDiagnostic("The authority is not deleted", destroy.describeEffect())
}

func consentNeedsStateDirWarning() diag.Diagnostic {
	return diag.NewWarningDiagnostic("allow_replacing_published needs state_dir",
		"Without state_dir, this resource has no authority to publish, so the consent has no effect. "+
			"Remove it. To overwrite the store, run terraform-provider-billet publish on "+
			wireshare.TrustedController+".")
}

// onlyCopyAtRiskWarning warns that a store may be replaced while no host can publish to the new
// store. A module's depends_on also makes a store unknown, so the plan may replace nothing.
func onlyCopyAtRiskWarning(state model) diag.Diagnostic {
	return diag.NewWarningDiagnostic(storeUnknownTitle, fmt.Sprintf(
		"The plan assumes %s. If the plan neither replaces nor destroys that store, no action is "+
			"needed.\n\nA plan that does replace the store may delete the only copy of authority %s. "+
			"Without state_dir, Terraform cannot copy the authority and refuses an empty store. To "+
			"replace a store safely, create the new store beside it, run terraform-provider-billet "+
			"publish on %s, and then change the store argument.",
		state.store(), attrs.Fingerprint(state.Fingerprint), wireshare.TrustedController))
}

// storeFileNotFoundWarning warns that the destroy found no store file, although the file may still
// exist.
func storeFileNotFoundWarning(state model) diag.Diagnostics {
	if state.store().kind != kindFile {
		return nil
	}
	return report.One(diag.NewWarningDiagnostic("Store file was not found for deletion", fmt.Sprintf(
		"The authority of deployment %s was removed from state.%s If the file still exists, delete it "+
			"yourself: it holds private keys.", state.Deployment.ValueString(), unmountedShareHint(state))))
}

func refreshDeferredWarning(unknown []string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Authority was not refreshed: AWS settings are unknown",
		"Unknown until apply: "+connection.SettingNames("aws", unknown)+
			". The refresh set the live attributes to null, and checks are deferred until apply.")
}

// decisionDeferredWarning names the unknown arguments that the decision depends on.
func decisionDeferredWarning(
	m model, undecided []string, candidates []possibleDecision,
) diag.Diagnostic {
	detail := fmt.Sprintf("%s. Unknown until apply: %s. Apply decides what to write, and still "+
		"replaces nothing without consent.", m.diagnosticHeading(), strings.Join(undecided, ", "))
	if anyMints(candidates) {
		detail += " Apply may mint a new authority, which existing nodes would not trust."
	}
	return diag.NewAttributeWarningDiagnostic(path.Root(undecided[0]),
		"Decision is deferred until apply", detail)
}

// applyWarnings reports what an apply installed and replaced, even if the apply then failed.
func applyWarnings(m model, result wireshare.Result, err error) (diags diag.Diagnostics) {
	for _, warning := range result.Decision.Warnings {
		switch warning.Kind {
		case wireshare.WarnStateDirCreated, wireshare.WarnStateDirOfRoot, wireshare.WarnStateDirUnrelated:
			diags.AddWarning(warningText(m, publishDestination{}, warning))
		}
	}
	if _, firstRun := findFirstRun(result.Decision); result.Installed != "" && !firstRun {
		diags.AddWarning("Restart billet-server", fmt.Sprintf("Authority %s was installed in %s. A "+
			"running server keeps its old authority until its next restart: %s",
			result.Installed, m.expandedStateDir(), wireshare.Restart))
	}
	if len(result.MovedAside) > 0 {
		remedy := "Keep these files until every node has reconnected."
		if err != nil {
			remedy = "The apply then failed. To undo the change, move these files back."
		}
		diags.AddWarning("Old authority files were moved aside", "The old files are now at:"+
			paste.Block(result.MovedAside...)+"An old authority is kept with its private keys. "+remedy)
	}
	if result.Kept != (wireshare.Kept{}) {
		diags.Append(oldAuthorityKeptWarning(m, result.Kept, err))
	}
	if result.Spent != nil && err == nil {
		diags.AddWarning("Remove the used consent",
			fmt.Sprintf("Remove %s, and apply again, so that the "+
				"next plan is empty. Only the state records that the consent is spent, so a lost state would "+
				"let the consent work again.", result.Spent.Attribute))
	}
	return diags
}

// oldAuthorityKeptWarning says where the store keeps the authorities that an apply has dropped.
func oldAuthorityKeptWarning(m model, kept wireshare.Kept, failed error) diag.Diagnostic {
	subject := "The apply"
	if failed != nil {
		subject = "The failed apply may have"
	}
	summary, message := "Replaced authority was kept", advice.Message{
		Finding: fmt.Sprintf("%s replaced the authority at %s. The old authority is kept with its "+
			"private keys.", subject, m.store()),
		Facts: []advice.Fact{
			{Label: "Replaced", Value: kept.Dropped.Current},
			{Label: "Dropped", Value: kept.Dropped.Previous},
			{Label: "Kept as", Value: kept.Place()},
		},
		More: "To undo the replacement", Section: wireshare.Repair,
	}
	if kept.Dropped.Current == "" {
		summary = "Previous authority was kept"
		message.More = "If a node still needs the dropped authority"
		message.Finding = fmt.Sprintf("%s dropped the previous authority from %s. The old document is "+
			"kept. It holds the dropped private key, and a private key that is still in use.",
			subject, m.store())
	}
	if kept.Copy != "" {
		message.First.Text = wireshare.WhenToDeleteCopy
	}
	return diag.NewWarningDiagnostic(summary, message.String())
}

// undeletedCopiesWarning names the copies of earlier documents, which a deletion leaves in place.
func undeletedCopiesWarning(paths []string, err error) diag.Diagnostics {
	detail := "These copies hold private keys, and the copy that a retirement leaves also holds the " +
		"key that stayed in use:" + paste.Block(paths...)
	if err != nil {
		detail = fmt.Sprintf("The copies, which hold private keys, could not be listed: %v. ", err)
	} else if len(paths) == 0 {
		return nil
	}
	return report.One(diag.NewWarningDiagnostic("Copies of replaced authorities are not deleted",
		detail+"When to delete them: "+advice.Guides+"ca-repair.md#delete-old-keys"))
}

func storeLeftoversWarning(names []string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Interrupted publish left data in the store", fmt.Sprintf(
		"The plan found leftovers that may hold private keys and are never adopted: %s. Applying "+
			"removes temporary files and staging labels. Secrets Manager keeps the last 100 versions "+
			"readable, even without a label.", strings.Join(names, ", ")))
}

// authorityMayBeReplacedWarning warns of a consent in a plan that could not read the authority.
func authorityMayBeReplacedWarning(m model, attribute, value string) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root(attribute), "An authority may be replaced",
		fmt.Sprintf("%s names %s, and the authority of deployment %s cannot be read until apply. If "+
			"apply replaces that authority, nodes that trust no other authority are cut off.",
			attribute, value, m.Deployment.ValueString()))
}

// deletionPendingWarning warns of the error that an update would return, under the same summary.
// The plan cannot refuse, because a destroy also begins with an ordinary plan.
func deletionPendingWarning(state model) diag.Diagnostic {
	return diag.NewWarningDiagnostic(summaryOf(&secretsmanagerstore.ScheduledError{}), fmt.Sprintf(
		"An interrupted destroy scheduled %s for deletion. A repeated destroy finishes, and any other "+
			"apply stops here. To keep the authority, restore the secret with aws secretsmanager "+
			"restore-secret.", state.store()))
}

// unknownAWSSettingsWarning names the unknown provider settings that keep a plan from reading the
// store.
func unknownAWSSettingsWarning(unknown []string) diag.Diagnostics {
	if len(unknown) == 0 {
		return nil // Terraform shows which argument is unknown
	}
	return report.One(diag.NewWarningDiagnostic("AWS settings are unknown until apply", fmt.Sprintf(
		"Unknown until apply: %s. Checks are deferred until apply.",
		connection.SettingNames("aws", unknown))))
}

func storeChangedWarning(oldID, newID storeID) diag.Diagnostic {
	at := newID.String()
	if newID.kind == "" {
		at = "unknown until apply"
	}
	return diag.NewWarningDiagnostic("Store will change", fmt.Sprintf(
		"The new store is %s. This resource leaves the private keys in the old store, %s. %s",
		at, oldID, lifecycle.CheckWorkspaceAdvice))
}

// adoptsFromOtherResourceWarning warns that a new instance will get its authority from a different
// new instance. The fingerprint is empty if that instance has yet to mint.
func adoptsFromOtherResourceWarning(m model, fingerprint string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Authority will come from another resource", fmt.Sprintf(
		"%s. The plan found nothing published, but another new resource provides %s, which this "+
			"resource adopts. This resource needs depends_on for that resource: the apply fails if this "+
			"resource runs first.",
		m.diagnosticHeading(), cmp.Or(fingerprint, "an authority")))
}
