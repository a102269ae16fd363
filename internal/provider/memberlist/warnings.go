package memberlist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

// changeWarnings say what an update does to the keys, what unknown arguments may add to that, and
// which arguments have no effect. ifRotated is the change if an unknown trigger has changed.
func (in instance) changeWarnings(c, ifRotated change) (warnings diag.Diagnostics) {
	a, accepted, unknown := in.subject(), c.input.Prior.Accepted, in.unknownInputs(c)
	warn := warnings.Append
	predict := func(outcome diag.Diagnostic) { warn(lifecycle.Conditional(outcome, unknown...)) }
	switch c.action {
	case keys.Replace:
		predict(newKeyWarning(a, accepted, c))
	case keys.Rotate:
		if c.input.Settings.KeepPrevious && c.supply.primary() != accepted {
			predict(rotationNotStaged(a, accepted))
		}
		if len(unknown) > 0 {
			warn(possibleRotation(a, unknown...))
		} else {
			warn(rotationWarning(a, c.supply))
		}
	case keys.Promote:
		predict(promotionWarning(a, c))
	case keys.Append, keys.Drop:
		if c.action == keys.Drop && len(unknown) > 0 { // the primary key may change as well
			warn(mayDrop(a, keys.Without(c.live.Fingerprints, c.after())))
		} else {
			warn(secondaryKeysWarning(a, c))
		}
	case keys.Provide, keys.Restore:
		if c.input.Settings.Rotate {
			predict(rotationSkippedByRestore(a, accepted))
		}
		if c.action == keys.Restore {
			warn(backupMayBeNewer(a, c), promotionSkippedByRestore(a, c))
		}
	case keys.Accept:
		predict(changedOutside(a, c.live, c.input))
		warn(notPromoted(a, c.live))
	case keys.Keep:
		if a.allow.Allows(accepted) {
			warn(standingConsent(a, accepted))
		}
		warn(spentPromotion(a, c.live))
		if kept := a.history.Kept; a.keep.IsUnknown() && len(kept) > 0 {
			warn(mayDrop(a, kept))
		}
	}
	if !c.action.Writes() && in.state.trigger() == "" && len(nonNull(in.plan.RotateWhenChanged)) > 0 {
		warn(firstTrigger(c.live.Primary()))
	}
	// Terraform shows no change of keys_wo, so a new version or a new live key prompts the comparison.
	newVersion := !in.plan.KeysWOVersion.Equal(in.state.KeysWOVersion)
	if c.action == keys.Accept || !c.action.Writes() && newVersion {
		warn(keysNotUsed(a, c.live.Fingerprints, c.supply))
	}
	if in.config.PromoteKey.IsUnknown() {
		warn(mayPromoteKey(a))
	}
	switch {
	case !in.mayDoMore(c), compareTriggers(in.plan, in.state) != triggerUnknown:
	case ifRotated.action == keys.Append:
		warn(lifecycle.Conditional(secondaryKeysWarning(a, ifRotated), rotateAttribute))
	default:
		warn(possibleRotation(a, rotateAttribute))
	}
	return warnings
}

// resultWarnings report what an apply did that the plan may not have shown.
func resultWarnings(
	a subject, claim claims.Claim, prior priorRecord, request keys.Request, result keys.Result,
) (warnings diag.Diagnostics) {
	switch {
	case !request.Deleted.Empty() && result.Change == keys.CreatedSecret:
		warnings.Append(restoredAfterDelete(a, result))
	case result.Action == keys.Restore && a.unread:
		warnings.Append(restoredUnplanned(a, result.Observation.Primary()))
	case claim.Intent == claims.Create && !result.Action.Writes():
		warnings = adoptionWarnings(a, prior, claim, result.Observation)
	case result.Action == keys.Accept && request.Reviewed.Primary == "":
		offered := supply{known: true, fingerprints: request.Supplied.Fingerprints()}
		warnings.Append(changedOutside(a, result.Observation, request.Input),
			keysNotUsed(a, result.Observation.Fingerprints, offered))
	}
	if result.Action.Writes() { // a plan without a refresh has not seen the owner
		warnings.Append(controllerWarning(a, result.Observation.Controller))
	}
	if result.MetadataAltered {
		warnings.Append(metadataOverridden(a))
	}
	return warnings
}

// adoptionWarnings say what becomes of the key that the prior instance accepted, and of a requested
// rotation. They come from the create's plan or from the refresh, whichever Terraform calls later.
// Under -replace and replace_triggered_by only apply shows them, because Terraform drops the
// warnings of the create's plan.
func adoptionWarnings(
	a subject, prior priorRecord, create claims.Claim, live keys.Observation,
) (warnings diag.Diagnostics) {
	if prior.Accepted != "" && live.Primary() != prior.Accepted {
		warnings.Append(changedOutside(a, live, keys.Input{Prior: keys.Prior{
			Accepted: prior.Accepted, AcceptedUID: prior.State.private.History.AcceptedUID}}))
	}
	if triggersDiffer(prior.State.model, create) {
		warnings.Append(rotationSkippedByReplacement(a, live.Primary()))
	} else if live.Primary() == prior.Accepted {
		warnings.Append(keyOutlivesReplacement(a, prior.Accepted))
	}
	return warnings
}

func warningf(summary, format string, values ...any) diag.Diagnostic {
	return diag.NewWarningDiagnostic(summary, fmt.Sprintf(format, values...))
}

func warningAt(argument, summary, format string, values ...any) diag.Diagnostic {
	return diag.WithPath(path.Root(argument), warningf(summary, format, values...))
}

func importedFromOwnCluster(a subject, live keys.Observation) diag.Diagnostic {
	return warningf("Secret is imported from the resource's cluster",
		"An import or move reads the provider's cluster, but this resource has its own connection. "+
			"Apply adopts %s, with primary key %s.", a.inCluster(), live.Primary())
}

// changedOutside reports a primary key that the state has not accepted. The warning offers no
// restore command, because the change may be a rotation away from a leaked key, or an undo.
func changedOutside(a subject, live keys.Observation, input keys.Input) diag.Diagnostic {
	recreated := live.UID != "" && input.Prior.AcceptedUID != "" && live.UID != input.Prior.AcceptedUID
	found := fmt.Sprintf(
		"%s has primary key %s in place of %s. Apply accepts the live key and writes no key. "+
			"Once that key is accepted, back it up.",
		a.inCluster(), live.Primary(), input.Prior.Accepted)
	const (
		writer      = "An interrupted apply or another writer changed the key"
		howToRefuse = "To refuse such changes, set primary_key_fingerprint. The refusal says how to " +
			"find the writer, and how to restore the pinned key."
		accepting = "Agents follow the Secret, so accepting is right after a rotation or an undo. "
	)
	promoted := input.Settings.Promote == live.Primary() && !recreated
	if recreated {
		found += fmt.Sprintf("\n\nThis is another cluster, or the Secret was recreated "+
			"(UID %s, not %s). First check the context, the workspace and the variables.",
			live.UID, input.Prior.AcceptedUID)
	}
	if a.lastServer != "" {
		found += " The last apply reached " + a.lastServer + " instead."
	}
	next := howToRefuse
	switch {
	case input.Settings.Rotate:
		next = "The requested rotation does not happen: " + noRotationSection.String()
	case a.input.Settings.Pinned != "":
		next = ""
	}
	switch {
	case live.Primary() == a.history.Previous && !promoted:
		// The UID does not tell the causes apart: etcd restores the UID, and Velero does not.
		return warningAt("primary_key_fingerprint", "Previous key is back",
			"%s\n\nThis resource used the live key before its last key change. Someone undid that "+
				"change, or restored the cluster from a backup, as with etcd or Velero.\n\nAfter a "+
				"restore, restart the agents, which may still use the newer key. If the live key had "+
				"leaked, rotate again: this apply does not rotate, so change rotate_when_changed "+
				"afterwards.\n\n%s", found, next)
	case input.Settings.Rotate && !recreated:
		return warningAt(rotateAttribute, "Key was already rotated",
			"%s %s, or this state is out of date, so the key is not rotated again.\n\nIf the live key "+
				"must go, as after a leak, change rotate_when_changed again after this apply.",
			found, writer)
	case promoted:
		return warningAt(promoteAttribute, "Key was already promoted", "%s %s.", found, writer)
	case !recreated:
		return warningAt("primary_key_fingerprint", "Key was rotated since the last apply",
			"%s\n\n%s. %s", found, writer, accepting+next)
	}
	return warningAt("primary_key_fingerprint", "Secret was recreated with a different key",
		"%s\n\n%s", found, accepting+next)
}

// controllerWarning names the owner whose controller also writes the Secret. It returns nil for "".
func controllerWarning(a subject, owner string) diag.Diagnostic {
	if owner == "" {
		return nil
	}
	return warningf("Secret is controlled by another object",
		"%s has the controller owner %q. That owner may overwrite the key, which undoes a rotation, "+
			"and deleting the owner deletes the Secret.\n\nChange the key through the owner. Terraform can "+
			"change the key only once that control has ended: %s", a, owner,
		advice.Section("key-repair.md#if-a-controller-owns-the-secret"))
}

func standingConsent(a subject, accepted string) diag.Diagnostic {
	return warningAt(consentAttribute, "allow_replacing_key names the key in use",
		"%s is the accepted key of %s. Remove allow_replacing_key, or apply will write a "+
			"new key the next time the Secret is lost.", accepted, a)
}

const removeConsent = "Finally, remove allow_replacing_key, and apply again."

func mayReplaceKey(a subject, key string, offered supply) diag.Diagnostic {
	return warningAt(consentAttribute, "A new key may be written",
		"This plan cannot read %s. If apply finds key %s missing, allow_replacing_key permits a new "+
			"key, and apply %s.\n\n%s\n\n%s %s", a.inCluster(), key,
		offered.writes(offered.primary()), partitionRisk, offered.afterNewKey(), removeConsent)
}

func newKeyWarning(a subject, lost string, c change) diag.Diagnostic {
	effect := "The old key is not kept."
	if slices.Contains(c.supply.fingerprints, lost) {
		effect = "In keys_wo, the old key is a secondary key."
	}
	return warningAt(consentAttribute, "A new key will be written",
		"%s has lost key %s, and allow_replacing_key permits a new key. Apply %s. %s "+
			"This apply spends the consent.%s\n\n%s\n\n%s %s",
		a.inCluster(), lost, c.supply.writes(c.supply.primary()), effect, otherEntriesSentence(c.live),
		partitionRisk, c.supply.afterNewKey(), removeConsent)
}

// restoredUnplanned reports a restore that the plan could not announce.
func restoredUnplanned(a subject, primary string) diag.Diagnostic {
	return warningf("Key was restored from keys_wo",
		"Apply found no key in %s, and restored key %s.\n\n%s", a.inCluster(), primary, withdrawBackup)
}

// destroyWarning says what becomes of the Secret in state. target describes its cluster.
func destroyWarning(state model, target string) diag.Diagnostic {
	namespace, name := state.where()
	a := subject{namespace: namespace, name: name, target: target}
	if deletes(state) {
		return warningf("Secret will be deleted",
			"The last applied deletion_policy deletes %s. A running antrea-controller restores "+
				"the Secret, but a restarted controller generates a new key, which cuts off any agent "+
				"that misses the change.\n\nA destroy keeps the Secret only after an apply of "+
				"deletion_policy = \"retain\", or after terraform state rm. If this is a rename, add a "+
				"moved block.", a.inCluster())
	}
	if state.foundMissing() {
		return alreadyDeleted(a.String())
	}
	why := ""
	if state.DeletionPolicy.ValueString() == policyDelete {
		why = fmt.Sprintf(" deletion_policy = %q does not apply: its origin is %s.",
			policyDelete, state.Origin.ValueString())
	}
	return warningf("Secret is retained",
		"Terraform removes %s from state and deletes nothing.%s", a, why)
}

func clusterUnknown(unknown []string) diag.Diagnostic {
	return warningf("Cluster is unknown until apply",
		"Not known before apply: %s. Checks are deferred until apply.",
		connection.SettingNames("kubernetes", unknown))
}

// rebuildWarning says what apply does if an unknown connection leads to a rebuilt cluster.
func (in instance) rebuildWarning() diag.Diagnostic {
	effect := "a new key needs allow_replacing_key. Before future rebuilds, set allow_new_cluster " +
		"and apply."
	if in.mayChangeCluster() {
		effect = "allow_new_cluster creates or adopts the Secret there."
	}
	return warningf("Cluster may be rebuilt",
		"The connection for %s is unknown until apply. If it leads to a new cluster, %s",
		in.subject(), effect)
}

func newClusterWarning(a subject, oldUID, newUID string, c change) diag.Diagnostic {
	effect := c.supply.writes(c.supply.primary())
	if primary := c.live.Primary(); primary != "" {
		effect = "adopts key " + primary + " and rotates nothing"
	}
	return warningAt("allow_new_cluster", "New cluster detected",
		"The cluster of %s has UID %s in place of %s. Apply %s.\n\nIf no cluster was rebuilt, check "+
			"the context, the workspace and the variables.", a.inCluster(), newUID, oldUID, effect)
}

// checksMayBeSkipped is the warning for -refresh=false, where the deferred checks may never run:
// apply does not call a resource whose plan is empty.
func checksMayBeSkipped(unknown []string) diag.Diagnostic {
	return warningf("Cluster is unknown until apply and may go unchecked",
		"Not known before apply: %s. With -refresh=false or -minimal-refresh, apply may never "+
			"read the Secret. Plan without those flags, or plan again after this apply.",
		connection.SettingNames("kubernetes", unknown))
}

func refreshDeferred(unknown []string) diag.Diagnostic {
	return warningf("Secret was not refreshed: unknown connection",
		"Not known before apply: %s. The live attributes are null until the next read. Checks are "+
			"deferred until apply.",
		connection.SettingNames("kubernetes", unknown))
}

func refreshFailed(a subject, err error) diag.Diagnostic {
	return warningf("Secret was not refreshed: last applied connection failed",
		"%s could not be read, so the refresh did not check it for drift. If the kubernetes argument "+
			"has changed, the plan reads through the new connection. Otherwise the plan fails. "+
			"With -refresh-only, neither happens.\n\nCause: %s", a, err)
}

func refreshSkipped(err error) diag.Diagnostic {
	return warningf("Secret was not refreshed: unusable connection",
		"The refresh could not use the connection that it found in state. The live attributes are "+
			"null until the next read. If the resource is still configured, the plan uses its "+
			"configured connection.\n\nCause: %s", err)
}

func metadataOverridden(a subject) diag.Diagnostic {
	return warningAt("labels", "Labels or annotations were overridden",
		"An admission policy or webhook changed the configured labels or annotations of %s, so "+
			"every plan will show a difference. Configure the stored values, or remove those entries.", a)
}

func beingDeleted(a subject, live keys.Observation) diag.Diagnostic {
	return asWarnings(diagnostics(a, &keys.ObservedError{Err: &keys.DeletingError{}, Found: live}))[0]
}

func ignoredCredentials() diag.Diagnostic {
	return warningAt("kubernetes", "Write-only credentials are missing",
		"The last apply used write-only credentials, and this plan received none. If "+
			"ignore_changes covers kubernetes, Terraform omits them: remove kubernetes from "+
			"ignore_changes.")
}

// deletionWarnings reports every outcome of a delete other than a plain deletion.
func deletionWarnings(a subject, deleted keys.Deleted) diag.Diagnostics {
	switch {
	case deleted.Successor != "":
		return report.One(warningf("Secret was recreated after deletion",
			"%s was deleted, and another writer, such as antrea-controller, recreated it with UID %s. "+
				"Terraform does not manage the new Secret.", a, deleted.Successor))
	case deleted.Outcome == keys.WasGone:
		return report.One(alreadyDeleted(a.inCluster()))
	case deleted.Outcome == keys.Deleting:
		return report.One(warningf("Secret deletion is waiting for finalizers",
			"%s was marked for deletion at %s (finalizers: %s). Agents can still read its key. Terraform "+
				"removes it from state.",
			a, timestamp(deleted.Since), cmp.Or(strings.Join(deleted.Finalizers, ", "), "none")))
	}
	return nil
}

func alreadyDeleted(label string) diag.Diagnostic {
	return warningf("Secret was already deleted",
		"%s did not exist when last read. Terraform removes it from state.", label)
}

func restoredAfterDelete(a subject, result keys.Result) diag.Diagnostic {
	return warningf("Secret was deleted and restored in one apply",
		"Another resource deleted %s, and this resource restored it with the same primary key %s "+
			"and the new UID %s. Use a moved block for a renamed resource, and terraform untaint for "+
			"a tainted resource.",
		a.inCluster(), result.Observation.Primary(), result.Observation.UID)
}
