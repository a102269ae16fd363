package authority

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/connect/cause"
	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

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

func storeInside(err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The store is inside the state directory", fmt.Sprintf(
		"store.file.path would lie among billet's own files. %s\n\nOriginal error: %s", sent.Unwritten,
		err))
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
			ofDeployment(model)))
}

// howToForget leaves what is published, whoever published it.
const howToForget = "To forget the resource and leave what is published, use terraform state rm " +
	"ADDRESS: that deletes nothing, and takes out what has replaced the object as well, if " +
	"Terraform calls it deposed. Then take the resource out of the configuration, and apply."

// publishedSince says who may have published what was never accepted, and how this host accepts it.
const publishedSince = "somebody else has published it since the last apply, or an apply that " +
	"was cut off. If this host has it, apply once more before the destroy: that accepts it."

// notTheAccepted refuses to delete what was published since.
func notTheAccepted(state model) diag.Diagnostic {
	return diag.NewAttributeErrorDiagnostic(path.Root("deletion_policy"),
		"Refusing to delete another authority", fmt.Sprintf(
			"deletion_policy = %q deletes only what was accepted, %s. Published is %s at %s: "+
				publishedSince+" %s %s", policyDeletePublished, tf.Fingerprint(state.Fingerprint),
			tf.Fingerprint(state.PublishedFingerprint), storeOf(state.Store), sent.Unwritten, howToForget))
}

// notDeleted explains a deletion that failed; asked says that the store was asked to delete.
func notDeleted(state model, asked bool, err error) diag.Diagnostics {
	if errors.Is(err, wireshare.ErrChanged) {
		return tf.One(diag.NewErrorDiagnostic("Refusing to delete another authority", fmt.Sprintf(
			"What is published at %s is no longer the accepted %s: "+publishedSince+
				" %s %s\n\nOriginal error: %s", storeOf(state.Store), tf.Fingerprint(state.Fingerprint),
			tf.Sentence(sent.Of(err), ""), howToForget, err)))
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
	return tf.One(diag.NewErrorDiagnostic(summary, fmt.Sprintf(
		"Deployment %s.%s%s %s\n\nOriginal error: %s", state.Deployment.ValueString(),
		cause.Why(err, theStore), cure,
		tf.Sentence(record, "What is published may be there still, or gone, or in its recovery window. "+
			"Run the destroy again: it recognises what it has deleted itself."), err)))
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

func wasPutBack(m model) diag.Diagnostic {
	return diag.NewWarningDiagnostic("The published authority was put back", fmt.Sprintf(
		"This run had deleted what is published at %s, as the first half of a replacement, and the "+
			"other half needs it. The same authority is published again, and none was made.",
		storeOf(m.Store)))
}

func notPutBack(m model, err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The published authority could not be put back", fmt.Sprintf(
		"This run had deleted what is published at %s and could not publish the same again. %s A "+
			"host that still holds it publishes it with another apply. No authority was made.\n\nOriginal "+
			"error: %s",
		storeOf(m.Store), tf.Sentence(sent.Of(err), nextShows), err))
}

// countedAnew refuses to replace an object whose consent is spent while the store is not known.
// used is the argument as the configuration has it.
func countedAnew(used string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("A spent consent would count again", fmt.Sprintf(
		"This plan replaces the object while its store is not known yet, and Terraform hands the new "+
			"one no count of the consents that were used. %s is one of them: take it out of the "+
			"configuration. %s", used, sent.Unwritten))
}

// spentBefore keeps a tainted object, whose replacement would use its consent a second time.
func spentBefore(use consent.Use) diag.Diagnostic {
	return diag.NewErrorDiagnostic("A spent consent would count again", fmt.Sprintf(
		"This plan replaces a tainted object without a refresh, and so without its count of the "+
			"consents that were used. %s = %q is in the state beside the replacement of that very "+
			"authority. %s\n\nPlan again without -refresh=false: that plan says whether the consent still "+
			"counts, and what to do.", use.Attribute, use.Consent, sent.Unwritten))
}

// notKnownYet warns of a plan under the terms of the prior state. A store may change in place: then
// nothing is replaced, and apply decides as for any other store.
func notKnownYet(state, plan model, unknown []string) diag.Diagnostics {
	if len(unknown) > 0 && state.Deployment.IsNull() {
		return tf.One(tf.PlaceUnknown(unknown...)) // a new one
	}
	var diags diag.Diagnostics
	if rest := slices.DeleteFunc(slices.Clone(unknown), isStore); len(rest) > 0 {
		diags.Append(tf.IdentityUnknown(state.subject(), rest...))
	}
	switch {
	case !slices.ContainsFunc(unknown, isStore):
	case plan.storeOnly():
		diags.Append(onlyCopyAtStake(state))
	default:
		diags.AddWarning("The store is not known yet", fmt.Sprintf("The plan assumes %s. If apply "+
			"finds a different store, it publishes this host's authority there. If the plan is refused "+
			"because the old store is gone, first create the new store with -target.",
			storeOf(state.Store)))
	}
	return diags
}

// storeNotKnown is for a plan that can compare nothing; unknown are the provider's attributes at
// fault.
func storeNotKnown(unknown []string) diag.Diagnostics {
	if len(unknown) == 0 {
		return nil // Terraform shows which argument is unknown
	}
	return tf.One(diag.NewWarningDiagnostic("The store is not known yet", fmt.Sprintf(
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

// otherAccount refuses a store that moves only because somebody else's credentials are in the
// environment.
func otherAccount(was, now place) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Refusing this AWS account", fmt.Sprintf(
		"The store is named as before. It was %s, and with the present credentials it is %s: applying "+
			"would publish the private keys there. %s\n\nUse credentials of account %s. To move the "+
			"store on purpose, name it otherwise: by another name, or a secret by its ARN.", was, now,
		sent.Unwritten, was.account))
}

func isStore(name string) bool { return name == "store" }
