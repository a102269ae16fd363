package memberlist

import (
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

// warnOfChange says what an update does to the keys, and which arguments have no effect.
func (op *operation) warnOfChange(c change) {
	a, config, state, warn := op.subject, op.config, op.state, op.diags.Append
	switch c.action {
	case keys.Replace:
		warn(newKeyWarning(a, c.terms.Accepted))
	case keys.Rotate:
		if c.terms.KeepPrevious && c.supply.primary() != c.terms.Accepted {
			warn(leftPromotion(a, config, op.private, c.terms.Accepted))
		}
		warn(rotationWarning(a, state, c.supply, false))
	case keys.Promote:
		warn(promotionWarning(a, c))
	case keys.Append, keys.Drop:
		warn(behindWarning(a, c))
	case keys.Provide, keys.Restore:
		if c.terms.Rotate {
			warn(notRotated(a, c.terms.Accepted, true))
		}
	case keys.Accept:
		warn(changedOutside(a, c.live, c.terms))
		warn(notPromoted(a, config, op.private, c.live)...)
	case keys.Keep:
		if consents(config, c.terms.Accepted, op.private) {
			warn(standingConsent(state))
		}
		if key, asks := promotion(config, op.private); !asks && key != "" && key != c.live.Primary() {
			warn(spentPromotion(a, config, key, c.live.Fingerprints))
		}
		if op.plan.KeepPreviousKey.IsUnknown() && len(op.private.KeptKeys) > 0 {
			warn(mayDrop(a, op.private.KeptKeys))
		}
	}
	if c.action.Writes() {
		return
	}
	if state.trigger() == "" && len(setIn(op.plan.RotateWhenChanged)) > 0 {
		warn(firstTrigger(c.live.Primary()))
	}
	if !op.plan.KeysWOVersion.Equal(state.KeysWOVersion) && c.supply.unlike(c.live.Fingerprints) {
		warn(keysNotUsed(a, c.live.Fingerprints, c.supply.fingerprints))
	}
}

// warnOfResult reports what an apply did that the plan may not have shown.
func (op *operation) warnOfResult(
	claim claims.Claim, prior priorRecord, terms keys.Terms, result keys.Result,
) {
	switch {
	case !prior.State.deletedKeys.Empty() && result.Made == keys.MadeSecret:
		op.diags.Append(putBack(op.subject, result))
	case claim.Intent == claims.Create && !result.Action.Writes():
		op.warnOfAdoption(prior, claim, result.Live)
	case result.Action == keys.Accept && terms.Planned == "":
		op.diags.Append(changedOutside(op.subject, result.Live.Seen, terms))
	}
	if result.Overruled {
		op.diags.Append(overruled(op.subject))
	}
}

func importedFromOwnCluster(a subject, live keys.Live) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Imported from the cluster of the resource", fmt.Sprintf(
		"An import or a move reads the provider's cluster. Secret %s is adopted from the resource's own "+
			"cluster instead, with primary key %s.%s", a.where(), live.Primary(), a.through()))
}

// changedOutside is for a key that no apply of this state accepted. A rotation that is asked for
// may be that of an apply which was cut off. Only the very Secret is said to be rotated.
func changedOutside(a subject, live keys.Seen, terms keys.Terms) diag.Diagnostic {
	identity := keys.Identity{AcceptedUID: terms.AcceptedUID, LiveUID: live.UID}
	sides := fmt.Sprintf("The primary key of the Secret %s is %s; the last accepted one is %s.",
		a.where(), live.Primary(), terms.Accepted)
	const partition = "Agents that still run with the accepted key and those that read this one " +
		"cannot hear each other until all of them have it."
	switch {
	case terms.Rotate && !identity.Anew():
		return diag.NewAttributeWarningDiagnostic(path.Root("rotate_when_changed"),
			"The key was rotated already", fmt.Sprintf(
				"rotate_when_changed changed. %s An apply that was cut off has written it, or somebody else. "+
					"Applying accepts it and writes no key: it is not rotated again.", sides))
	case terms.Promote == live.Primary() && !identity.Anew():
		return diag.NewAttributeWarningDiagnostic(path.Root(promoteAttribute),
			"The key was rotated already", fmt.Sprintf(
				"promote_key names the primary key. %s An apply that was cut off has promoted it, or "+
					"somebody else. Applying accepts it and writes no key.", sides))
	case identity.SameSecret():
		return diag.NewAttributeWarningDiagnostic(path.Root("primary_key_fingerprint"),
			"The key was rotated since the last apply", fmt.Sprintf(
				"%s Somebody else has written it, or an apply that was cut off. Applying accepts it and "+
					"writes no key. %s Pin primary_key_fingerprint to refuse such changes.", sides, partition))
	}
	return diag.NewAttributeWarningDiagnostic(path.Root("primary_key_fingerprint"),
		"Another Secret has another key", fmt.Sprintf(
			"%s%s Applying accepts the key that is there and writes none. If this is the wrong cluster, "+
				"correct the connection and do not apply. If the Secret was made anew, this is what follows. "+
				"%s Pin primary_key_fingerprint to refuse such changes.", sides,
			a.other(identity), partition))
}

func standingConsent(state model) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root(consentAttribute),
		"A consent names the key in use", fmt.Sprintf(
			"allow_replacing_key names %s, the accepted key of the Secret %s. Remove it, or the next loss "+
				"of the Secret is answered with a new key without anybody being asked.",
			attrs.Fingerprint(state.PrimaryKeyFingerprint), state.ID.ValueString()))
}

// consentPerhaps is for a plan that could not look whether the key is still there.
func consentPerhaps(state model) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root(consentAttribute),
		"A new key may be written", fmt.Sprintf(
			"allow_replacing_key names %s, the accepted key of the Secret %s. Whether that is still there "+
				"shows only at apply: if it is gone, apply writes a new one. %s",
			attrs.Fingerprint(state.PrimaryKeyFingerprint), state.ID.ValueString(), partitioned))
}

// partitioned is who is cut off by another primary key, and until when.
const partitioned = "Agents take the new key as each of them sees the change. Until the last one " +
	"has it, agents with the new key and agents with the old one cannot hear each other: nodes look " +
	"failed, and an Egress IP can be on two nodes. Agents that do not watch the Secret have " +
	"to be restarted."

func newKeyWarning(a subject, lost string) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root(consentAttribute),
		"A new key will be written", fmt.Sprintf(
			"The key %s of the Secret %s is gone and allow_replacing_key consents to a new one. The old "+
				"key is kept nowhere: only agents that still run have it, until they read the new one.%s %s "+
				"The consent is spent by this apply.",
			lost, a.where(), a.through(), partitioned))
}

func destroyWarning(state model) diag.Diagnostic {
	where := state.ID.ValueString()
	if deletes(state) {
		return diag.NewWarningDiagnostic("The Secret will be deleted", fmt.Sprintf(
			"deletion_policy = %q, as last applied, deletes the Secret %s. A running antrea-controller "+
				"puts it back, and one that restarts makes a new key, which partitions the cluster. To keep "+
				"the Secret, first apply deletion_policy = %q, and nothing else.%s", policyDelete, where,
			lifecycle.PolicyRetain, " For a deposed object, use terraform state rm."))
	}
	// A create that failed before it looked leaves no list, and a look that found none an empty one.
	looked := !state.LiveKeyFingerprints.IsNull()
	if looked && state.UID.ValueString() == "" && state.livePrimary() == "" {
		return diag.NewWarningDiagnostic("The Secret is gone already", fmt.Sprintf(
			"Terraform forgets the Secret %s, which was gone when it was read last.", where))
	}
	why := ""
	if state.DeletionPolicy.ValueString() == policyDelete {
		why = fmt.Sprintf(" deletion_policy = %q does not apply: its origin is %s.",
			policyDelete, state.Origin.ValueString())
	}
	return diag.NewWarningDiagnostic("The Secret is not deleted", fmt.Sprintf(
		"Terraform forgets the Secret %s and deletes nothing.%s", where, why))
}

// anotherSecret warns of what a replacement does not take along.
func anotherSecret(plan, state model) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Another Secret has a key of its own", fmt.Sprintf(
		"The resource is replaced: it was the Secret %s, and is to be %s. The key is not taken along: "+
			"if the new Secret has none, a new one is made. Agents with different keys cannot hear each "+
			"other. To keep the key, copy the Secret to its new place before you apply.",
		state.ID.ValueString(), plan.id().ValueString()))
}

func checksMoveToApply(unknown []string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The cluster is not known yet", fmt.Sprintf(
		"Not known before apply: %s. The cluster is not dialled now; apply makes every check.",
		connection.SettingNames("kubernetes", unknown)))
}

// rebuildWarning says what apply does if an unknown connection leads to a rebuilt cluster.
func (op *operation) rebuildWarning() diag.Diagnostic {
	effect := "a new key needs allow_replacing_key. " + op.subject.ifRebuilt
	if op.mayChangeCluster() {
		effect = "allow_new_cluster creates or adopts the Secret there."
	}
	return diag.NewWarningDiagnostic("Cluster may be rebuilt", fmt.Sprintf(
		"The connection for Secret %s is unknown until apply. If it leads to a new cluster, %s",
		op.subject.where(), effect))
}

func (op *operation) newClusterWarning(live keys.Live) diag.Diagnostic {
	effect := "writes a first key"
	if live.Primary() != "" {
		effect = "adopts key " + live.Primary() + " and rotates nothing"
	}
	op.connections.Show(op.private.ClusterUID)
	return diag.NewAttributeWarningDiagnostic(path.Root("allow_new_cluster"), "New cluster detected",
		fmt.Sprintf("The cluster of Secret %s has UID %s, and the last apply recorded %s.%s Apply %s.",
			op.subject.where(), op.clusterUID, op.private.ClusterUID, op.subject.through(), effect))
}

// nobodyLooks is for -refresh=false: Terraform asks at apply only for what the plan was to change.
func nobodyLooks(unknown []string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The cluster is not known yet", fmt.Sprintf(
		"Not known before apply: %s. With -refresh=false apply may find nothing to do, and never look "+
			"at the cluster. Plan without it, or plan again after this apply.",
		connection.SettingNames("kubernetes", unknown)))
}

func stateKept(unknown []string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The Secret was not refreshed", fmt.Sprintf(
		"Not known before apply: %s. The cluster is not dialled now, and the state stays as it is; "+
			"apply makes every check.", connection.SettingNames("kubernetes", unknown)))
}

// lastApplied is said beside the failure of a refresh.
func lastApplied() diag.Diagnostic {
	return diag.NewWarningDiagnostic("The refresh uses the connection that was last applied",
		"If the configuration has a new connection, run:\n\n    terraform apply -refresh=false")
}

// notAsked is for a refresh that went by a connection which does not work here.
func notAsked(err error) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The Secret was not refreshed", fmt.Sprintf(
		"It could not be read by the connection that was last applied, and the state stays as it is. If "+
			"the resource is still in the configuration, the plan uses the connection given there."+
			"\n\nOriginal error: %s", err))
}

// notTaken are the offers that come to nothing, for a new resource adopts the keys that are there.
func notTaken(a subject, config model, private privateState, live keys.Live, offered supply) diag.Diagnostics {
	var diags diag.Diagnostics
	diags.Append(notPromoted(a, config, private, live.Seen)...)
	if offered.unlike(live.Fingerprints) {
		diags.Append(keysNotUsed(a, live.Fingerprints, offered.fingerprints))
	}
	return diags
}

// overruled is for labels that an apply sets, and that do not stay.
func overruled(a subject) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("labels"), "Labels or annotations do not stay",
		fmt.Sprintf("The API server has stored the Secret %s with others than those given here: an "+
			"admission policy or a webhook sets them. Every plan will show the difference. Give what it "+
			"sets, or leave those names to it.", a.where()))
}

// beingDeleted is for a Secret that is being deleted and is only read.
func beingDeleted(a subject, live keys.Seen) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The Secret is being deleted", fmt.Sprintf(
		"The Secret %s has been marked for deletion since %s, and waits for: %s. It is neither written "+
			"nor adopted; what is in it goes with it. %s", a.where(), stamp(live.Deleting), waitsFor(live),
		a.saveCopy()))
}

// ignoredCredentials goes with the failure of a look for which the credentials are missing that the
// Secret was last applied with.
func ignoredCredentials() diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("kubernetes"),
		"The credentials of this Secret are not given any more", "It was last applied with write-only "+
			"credentials of its own, and the configuration has none. If it does have them, "+
			"ignore_changes covers kubernetes: Terraform withholds them then. Leave kubernetes out of "+
			"ignore_changes.")
}

// endOf says what a deletion has come to, where that is not simply gone.
func endOf(a subject, deleted keys.Deleted) diag.Diagnostics {
	switch {
	case deleted.Successor != "":
		return report.One(successor(a, deleted))
	case deleted.End == keys.WasGone:
		return report.One(wasGone(a))
	case deleted.End == keys.Deleting:
		return report.One(staysForNow(a, deleted))
	}
	return nil
}

func wasGone(a subject) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The Secret was gone already", fmt.Sprintf(
		"There was no Secret %s to delete.%s Terraform forgets it.", a.where(), a.through()))
}

func staysForNow(a subject, deleted keys.Deleted) diag.Diagnostic {
	finalizers := "its finalizers"
	if len(deleted.Finalizers) > 0 {
		finalizers = "its finalizers " + strings.Join(deleted.Finalizers, ", ")
	}
	return diag.NewWarningDiagnostic("The Secret is being deleted, and is still there", fmt.Sprintf(
		"The Secret %s has been marked for deletion since %s, and stays until %s are done. Agents read "+
			"its key until then. Terraform forgets it.", a.where(), stamp(deleted.Since), finalizers))
}

func successor(a subject, deleted keys.Deleted) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Somebody has made the Secret anew", fmt.Sprintf(
		"The Secret %s was deleted, and another one with the UID %s is in its place, as "+
			"antrea-controller puts it back. It stays, and Terraform forgets "+
			"it.", a.where(), deleted.Successor))
}

// putBack is for a Secret that one address of a run has deleted and another one needs.
func putBack(a subject, result keys.Result) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The Secret was put back with the same keys", fmt.Sprintf(
		"Another address of this run has deleted the Secret %s, and this one holds it: it has the "+
			"primary key %s again, and the UID %s. Use a moved block for a renamed resource, and terraform "+
			"untaint for a tainted one.", a.where(), result.Live.Primary(), result.Live.UID))
}
