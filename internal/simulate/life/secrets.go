package life

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

func listOf(s *corev1.Secret) []string {
	if s == nil {
		return nil
	}
	list, err := keys.ParseKeys(s.Data["keys"])
	if err != nil {
		return nil
	}
	return keys.Fingerprints(list)
}

func first(list []string) string {
	if len(list) == 0 {
		return ""
	}
	return list[0]
}

// checkSecrets follows every write of a run into a Secret.
func (w *world) checkSecrets(r *run) *Failure {
	for i, one := range r.secrets {
		if one.Name != secretName {
			continue
		}
		before, after := listOf(one.Before), listOf(one.After)
		var failure *Failure
		at := w.locate(one)
		switch used := w.memory.inUse[at]; {
		case one.After != nil && one.Before != nil && one.Before.DeletionTimestamp != nil:
			return broken(RuleGoing, "%s was changed", at)
		case one.After == nil, one.After.DeletionTimestamp != nil:
			failure = w.checkDelete(r, one, first(before))
			w.memory.inUse[at] = ""
		case first(before) == first(after):
		case first(before) != "":
			failure = w.checkRotation(r, one, before, after)
			if failure == nil && !r.warned(secretType) {
				failure = broken(RuleWarned, "%s became %s", first(before), first(after))
			}
			w.memory.uses(at, first(after))
		default:
			failure = w.checkProvided(r, i, used, first(after))
			w.memory.uses(at, first(after))
		}
		if failure != nil {
			return failure
		}
	}
	return nil
}

// locate finds the cluster that a write went to.
func (w *world) locate(one kubesim.Write) string {
	for _, name := range clusterNames {
		for _, found := range w.clusters[name].Writes() {
			if found.After == one.After && found.Before == one.Before {
				return name + "/" + one.Namespace
			}
		}
	}
	return ""
}

// secretAt is the block of a configuration for the Secret in a namespace, if there is one.
func (r *run) secretAt(namespace string) *terraform.Resource {
	for _, one := range r.wanted(secretType) {
		if namespaceOf(one) == namespace {
			return &one
		}
	}
	return nil
}

func (w *world) checkDelete(r *run, one kubesim.Write, primary string) *Failure {
	if primary == "" {
		return nil
	}
	if r.secretAt(one.Namespace) != nil {
		return broken(RuleKeyDeleted, "the Secret with the primary key %s was deleted, and the "+
			"configuration keeps it", primary)
	}
	for _, o := range recall(r.before, secretType) {
		if o.text("namespace") == one.Namespace && o.text("deletion_policy") == "delete" &&
			o.text("origin") == "created" && o.text("uid") == string(one.Before.UID) &&
			(o.text("primary_key_fingerprint") == primary) {
			return nil
		}
	}
	return broken(RuleKeyDeleted, "the Secret with the primary key %s was deleted, which no state "+
		"accepts", primary)
}

// checkRotation is for another primary key over one that is there.
func (w *world) checkRotation(r *run, one kubesim.Write, before, after []string) *Failure {
	block := r.secretAt(one.Namespace)
	if block == nil {
		return broken(RuleKeyReplaced, "%s became %s, and the configuration has no such Secret",
			before[0], first(after))
	}
	if names(argument(*block, "promote_key"), first(after)) {
		return nil
	}
	asked := fmt.Sprint(block.Values["rotate_when_changed"])
	for _, o := range recall(r.before, secretType) {
		if o.text("namespace") != one.Namespace || o.text("primary_key_fingerprint") != before[0] {
			continue
		}
		if asked == o.rotation() {
			continue // that was asked for when this very key was accepted
		}
		if block.Values["keep_previous_key"] == true && !slices.Contains(after, before[0]) {
			return broken(RuleKeyReplaced, "%s was not kept", before[0])
		}
		return nil
	}
	return broken(RuleKeyReplaced, "%s became %s without a rotation", before[0], first(after))
}

// checkProvided is for a key where there is none now. used is what agents have.
func (w *world) checkProvided(r *run, at int, used, primary string) *Failure {
	one := r.secrets[at]
	if used == "" || used == primary {
		return nil
	}
	for _, earlier := range r.secrets[:at] {
		if earlier.After == nil && earlier.Namespace == one.Namespace {
			return broken(RuleKeyReplaced, "%s was deleted by this run, and then made anew as %s",
				first(listOf(earlier.Before)), primary)
		}
	}
	block := r.secretAt(one.Namespace)
	for _, o := range recall(r.before, secretType) {
		if o.text("namespace") != one.Namespace {
			continue
		}
		accepted := o.text("primary_key_fingerprint")
		if block == nil || accepted == "" || accepted == primary {
			return nil
		}
		if o.address != block.Address && (len(r.options.Targets) > 0 ||
			r.blind() && (r.options.SkipRefresh || !r.still())) {
			return nil // a rename of which the provider is told one half alone, or too late
		}
		if r.tainted(o.address) && block.CreateBeforeDestroy &&
			(r.options.SkipRefresh || r.blind() && (!r.still() || r.diags.HasErrors())) {
			return nil // Terraform has not told of the old one yet
		}
		if slices.Contains(r.config.Removed, terraform.Removal{From: o.address}) {
			return nil // the person has Terraform forget it, and nobody tells the provider
		}
		if o.askedToDelete {
			return nil // and nobody could tell what became of that before the Secret was gone
		}
		consent := argument(*block, "allow_replacing_key")
		// Also that of a key which took its place before the Secret was lost: agents use that one.
		if !names(consent, accepted) && !w.memory.used(w.locate(one), consent) {
			return broken(RuleKeyReplaced, "%s is gone, and %s was put there without consent", accepted,
				primary)
		}
		return w.spend(r, block, "allow_replacing_key", consent)
	}
	return nil // the first key that this Terraform knows of
}

// names says whether a consent names the fingerprint, for the first or any later time.
func names(consent, fingerprint string) bool {
	return fingerprint != "" && (consent == fingerprint ||
		len(consent) > len(fingerprint) && consent[:len(fingerprint)+1] == fingerprint+"#")
}

// spend notes that a consent authorised a step. What was spent is noted with the object in the
// state: a resource that is new there knows nothing of it.
func (w *world) spend(r *run, block *terraform.Resource, attribute, consent string) *Failure {
	id := spent{r.who.name, block.Address, attribute, consent}
	if w.memory.spent[id] && !r.creates(block.Address) {
		return broken(RuleConsentTwice, "%s = %q of %s authorised two steps", attribute, consent,
			r.who.name)
	}
	if !r.warned(block.Type) {
		return broken(RuleWarned, "%s = %q", attribute, consent)
	}
	w.memory.spent[id] = !r.forgotten // nobody has a note of a step whose state was not saved
	return nil
}

// checkOrigin finds a Secret that was created here and is called adopted.
func (w *world) checkOrigin(r *run) *Failure {
	for _, one := range r.secrets {
		if one.Before != nil || one.After == nil {
			continue
		}
		for _, o := range recall(r.after, secretType) {
			if o.text("uid") == string(one.After.UID) && o.text("origin") == "adopted" {
				return broken(RuleOrigin, "the Secret %s was created by this very run", o.text("uid"))
			}
		}
	}
	return nil
}

// usedNow brings what agents use up to date with what the clusters hold.
func (w *world) usedNow(s *sight) {
	for at, secret := range s.secrets {
		if found := secret.primary(); found != "" {
			w.memory.uses(at, found)
		}
	}
}
