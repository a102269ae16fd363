package authority

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/connect/cause"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// warnOfDecision reports the decision's own warnings, leftovers, and arguments without effect.
func (op *operation) warnOfDecision(
	ctx context.Context, t target, store wireshare.Withdrawer, seen wireshare.Observation,
	choices []choice,
) {
	op.diags.Append(warnings(op.assumed, t.place, choices[0].decision.Warnings)...)
	mayPublish := slices.ContainsFunc(allowed(choices), publishes)
	if reporter, ok := store.(wireshare.LeftoverReporter); ok && mayPublish {
		if names := reporter.Leftovers(ctx); len(names) > 0 {
			op.diags.Append(leftByPublish(names))
		}
	}
	before, now := op.state.in(), t.store
	changed := now.kmsKeyID != before.kmsKeyID || now.description != before.description ||
		!maps.Equal(now.tags, before.tags)
	takesEffect := mayPublish && (now.kind == ssmParameter || seen.Published.State == wireshare.Absent)
	if changed && !takesEffect && !t.creates && !t.newStore && choices[0].err == nil {
		op.diags.Append(otherArguments(now))
	}
}

// warnOfUnknown says what an update assumes for its unknown arguments.
func (op *operation) warnOfUnknown(t target, unknown []string) {
	isStore := func(argument string) bool { return argument == "store" }
	if rest := slices.DeleteFunc(slices.Clone(unknown), isStore); len(rest) > 0 {
		op.diags.Append(lifecycle.IdentityUnknown(op.state.subject(), rest...))
	}
	switch {
	case !slices.ContainsFunc(unknown, isStore):
	case op.plan.storeOnly():
		op.diags.Append(onlyCopyAtStake(op.state))
	case !t.newStore:
		op.diags.AddWarning("The store is not known yet", fmt.Sprintf("The plan assumes %s. If apply "+
			"finds a different store, it publishes this host's authority there. If the plan is refused "+
			"because the old store is gone, first create the new store with -target.", op.state.in()))
	}
}

func (op *operation) warnOfStandingConsents(t target) {
	for _, argument := range t.settings.Standing() {
		op.diags.Append(replacesPerhaps(op.assumed, argument[0], argument[1]))
	}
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
	if state.deletesPublished() && !state.PublishedFingerprint.IsNull() {
		rest := dir + " stays as it is."
		if state.storeOnly() {
			rest = "The published copy may be the only copy of the authority."
		}
		return diag.NewWarningDiagnostic("The published authority will be deleted", fmt.Sprintf(
			"deletion_policy = %q deletes the published copy of deployment %s if it still is %s. A host "+
				"that has no authority of its own then finds none to adopt. %s",
			policyDeletePublished, deployment, attrs.Fingerprint(state.Fingerprint), rest))
	}
	why := ""
	switch {
	case state.deletesPublished():
		why = fmt.Sprintf(" None was published when it was last looked at: if %s is there again by "+
			"then, deletion_policy = %q deletes "+
			"that.", attrs.Fingerprint(state.Fingerprint), policyDeletePublished) + mountFirst(state)
	case state.DeletionPolicy.ValueString() == policyDeletePublished:
		why = fmt.Sprintf(" deletion_policy = %q does not apply: the last outcome is %s.",
			policyDeletePublished, state.Outcome.ValueString())
	}
	if !state.storeOnly() {
		why = " The private keys stay in " + dir + "." + why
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
		storeOf(state.Store), attrs.Fingerprint(state.Fingerprint)))
}

// nothingThere is for a destroy that was to delete a file, and found none: its keys may still be on
// a share.
func nothingThere(state model) diag.Diagnostics {
	mounted := mountFirst(state)
	if mounted == "" {
		return nil
	}
	return report.One(diag.NewWarningDiagnostic("There was nothing to delete", fmt.Sprintf(
		"Terraform forgets the authority of deployment %s, and the published copy was not there.%s It "+
			"has private keys, and nothing will delete it any more.", state.Deployment.ValueString(),
		mounted)))
}

func stateKept(unknown []string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The authority was not refreshed", fmt.Sprintf(
		"Not known before apply: %s. Nothing of AWS is asked now, and the state stays as it is; apply "+
			"makes every check.", connection.SettingNames("aws", unknown)))
}

// replacesText says what goes, where it stays, and who is cut off until when.
func replacesText(where string, w wireshare.Warning) string {
	local := len(w.Names) == 1 && w.Names[0] == "local"
	stays := fmt.Sprintf("In the store %s takes the place of %s.", w.Fingerprint, w.Other)
	if local {
		stays = fmt.Sprintf("On this host %s takes the place of %s. The old directory is moved aside to "+
			"ca.superseded-TIME in %s, with its private keys.", w.Fingerprint, w.Other, where)
	}
	cutOff := fmt.Sprintf("The old one stays on hosts that have it, and in old versions of the store "+
		"if it keeps any. A host that adopts from now on is not trusted by nodes that trust only %s, "+
		"until they trust the new one.", w.Other)
	switch {
	case w.Drops:
		side := "the store"
		if local {
			side = where + " (the old directory is moved aside, with its private keys)"
		}
		stays = fmt.Sprintf("%s stays in use, and the previous authority %s goes from %s.", w.Fingerprint,
			w.Other, side)
		cutOff = "Nodes that trust only that one are cut off. A host that still presents it has to " +
			"retire it as well." + howToRetire + "\n"
	case w.Other == w.Fingerprint:
		cutOff = "Both are certificates of one key: no node is cut off."
	case w.Carried && w.Along != "":
		cutOff = "The old one stays beside it, and signs what the control plane presents until it is " +
			"retired."
	case w.Carried:
		cutOff = "No node is cut off: the old one stays beside it, and signs what the control plane " +
			"presents until it is retired."
	case local:
		cutOff = fmt.Sprintf("Nodes that trust only %s are cut off from this host, from the restart of "+
			"billet-server until they trust the new one.", w.Other)
	}
	if w.Along != "" {
		cutOff += fmt.Sprintf(" The previous authority %s goes as well: nodes that trust only that one "+
			"are cut off. If there are any, do not apply before they have renewed.", w.Along)
	}
	return stays + " " + cutOff
}

// ownerText is for a state directory whose owner need not be billet's user.
func ownerText(w wireshare.Warning) (summary, detail string) {
	dir := strings.Join(w.Names, " ")
	summary, detail = "The state directory was made",
		dir+" did not exist, and belongs to whoever ran Terraform."
	if w.Kind == wireshare.WarnStateDirOfRoot {
		summary, detail = "The state directory belongs to root",
			dir+" is root's, and keys were written there."
	}
	return summary, fmt.Sprintf("%s If billet runs as another user, it can read nothing there: give "+
		"that user the directory, with all that is in it, before billet starts: chown -R USER: "+
		"'%s'", detail, dir)
}

// decidedAtApply names the arguments that the plan hangs on.
func decidedAtApply(m model, undecided []string, choices []choice) diag.Diagnostic {
	detail := fmt.Sprintf("Not known before apply: %s. Deployment %s, state directory %s: what is "+
		"done hangs on that, so apply decides, and refuses what is not consented to then.",
		strings.Join(undecided, ", "), m.Deployment.ValueString(), m.StateDir.ValueString())
	for _, one := range choices {
		if one.err == nil && one.decision.Action == wireshare.ActionMint {
			detail += " It may make a new authority: nodes that trust another one would drop off."
			break
		}
	}
	return diag.NewAttributeWarningDiagnostic(path.Root(undecided[0]),
		"What is done is decided at apply", detail)
}

// remarksOf shows what an apply warns of, and what it moved aside, also when it failed after that.
func remarksOf(model model, result wireshare.Result, err error) diag.Diagnostics {
	var diags diag.Diagnostics
	for _, warning := range result.Decision.Warnings {
		if warning.Kind == wireshare.WarnStateDirMade || warning.Kind == wireshare.WarnStateDirOfRoot {
			diags.Append(warnings(model, place{}, []wireshare.Warning{warning})...)
		}
	}
	if !model.storeOnly() &&
		(result.Outcome == wireshare.OutcomeMinted || result.Outcome == wireshare.OutcomeAdopted) {
		diags.AddWarning("Restart billet-server", fmt.Sprintf("Authority %s was installed in %s. A "+
			"running server keeps its old authority until you run:\n\n    sudo systemctl restart "+
			"billet-server", result.Fingerprint, model.dir()))
	}
	if len(result.MovedAside) == 0 {
		return diags
	}
	how := "An authority there is whole, with its private keys: keep it until the fleet is well."
	if err != nil {
		how = "What failed afterwards is the error beside this. To go back to what was there, move it " +
			"back."
	}
	diags.AddWarning("Something was moved aside", fmt.Sprintf("%s. %s",
		strings.Join(result.MovedAside, ", "), how))
	return diags
}

func leftByPublish(names []string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("An earlier publish left something in the store", fmt.Sprintf(
		"It may hold private keys, and nobody adopts it: %s. This publish removes the files and the "+
			"stage of a publish that did not end. Secrets Manager keeps the last 100 versions "+
			"readable, with or without a stage.", strings.Join(names, ", ")))
}

// otherArguments is for arguments that change nothing by themselves. The KMS key of a parameter is
// sent with a publish alone; a secret gets its key, description and tags when it is created.
func otherArguments(s store) diag.Diagnostic {
	if s.kind == secretsManager {
		return diag.NewAttributeWarningDiagnostic(path.Root("store"), "The secret stays as it is",
			fmt.Sprintf("kms_key_id, description and tags apply only when the secret is created here, and "+
				"%s exists. Change them where it is managed, or with aws secretsmanager update-secret.", s))
	}
	return diag.NewAttributeWarningDiagnostic(path.Root("store"),
		"The KMS key is that of the next publish", fmt.Sprintf(
			"Nothing is published now, so what is at %s stays under the key that it has. Keep that key, or "+
				"nobody can read the authority there. To change it at once, name another store.", s))
}

// replacesPerhaps is for a consent beside a plan that could not look.
func replacesPerhaps(model model, attribute, value string) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root(attribute), "An authority may be replaced",
		fmt.Sprintf("%s names %s, and what there is of %s shows only at apply: if it is that one, apply "+
			"replaces it, and nodes that trust no other are cut off.", attribute, value,
			"deployment "+model.Deployment.ValueString()))
}

// deletionGoesOn is for a plan between a destroy that was cut off and the one that ends it.
// Terraform makes an ordinary plan before that of a destroy, so that this one cannot refuse what
// apply will.
func deletionGoesOn(state model) diag.Diagnostic {
	return diag.NewWarningDiagnostic(summaryOf(wireshare.ErrPublishedUnreadable), fmt.Sprintf(
		"The secret at %s is scheduled for deletion: a destroy of this resource asked for that and "+
			"was cut off. It counts as deleted, and the next destroy ends it. To keep the authority, "+
			"restore it with aws secretsmanager restore-secret, and plan again. Until then every apply "+
			"stops here.",
		storeOf(state.Store)))
}

// storeNotKnown is for a plan that can compare nothing; unknown are the provider's attributes at
// fault.
func storeNotKnown(unknown []string) diag.Diagnostics {
	if len(unknown) == 0 {
		return nil // Terraform shows which argument is unknown
	}
	return report.One(diag.NewWarningDiagnostic("The store is not known yet", fmt.Sprintf(
		"Not known before apply: %s. Nothing of AWS is asked now; apply makes every check.",
		connection.SettingNames("aws", unknown))))
}

// otherStore is for a store that changes in place.
func otherStore(was, now place) diag.Diagnostic {
	at := now.String()
	if now.kind == "" {
		at = "not known before apply"
	}
	return diag.NewWarningDiagnostic("The store is another one", fmt.Sprintf("It is %s, and was %s: "+
		"what is published there stays, with its private keys.", at, was))
}

// comesAfter is for a new object that finds nothing, while another one brings an authority: found,
// if that exists already.
func comesAfter(model model, found string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The authority of another resource is taken", fmt.Sprintf(
		"Nothing is there yet for %s, and another new resource of deployment %s brings an authority%s. "+
			"Applying takes that one, and makes none. Let this resource come after the other one, with "+
			"depends_on: before it, the apply stops.", model.StateDir.ValueString(),
		model.Deployment.ValueString(), strings.TrimRight(": "+found, ": ")))
}
