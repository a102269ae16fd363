package life

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

func fingerprintsOf(s *corev1.Secret) []string {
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

// checkSecrets checks each write that the run made to a memberlist Secret.
func (env *environment) checkSecrets(r *run) *Failure {
	for i, one := range r.secretWrites {
		if one.Name != secretName {
			continue
		}
		before, after := fingerprintsOf(one.Before), fingerprintsOf(one.After)
		var failure *Failure
		at := env.locate(one)
		used := env.history.inUse[at]
		switch {
		case one.After != nil && one.Before != nil && one.Before.DeletionTimestamp != nil:
			return violation(RuleTerminating, "%s was changed", at)
		case one.After == nil, one.After.DeletionTimestamp != nil:
			failure = env.checkDelete(r, one, first(before))
			env.history.inUse[at] = ""
		case first(before) == first(after):
		case first(before) != "":
			failure = env.checkRotation(r, one, before, after)
			if failure == nil && !r.warned(secretType) {
				failure = violation(RuleWarned, "%s became %s", first(before), first(after))
			}
			env.history.recordInUse(at, first(after))
		default:
			failure = env.checkProvided(r, i, used, first(after))
			env.history.recordInUse(at, first(after))
		}
		if failure != nil {
			return failure
		}
	}
	return nil
}

// locate returns the cluster/namespace that received a write.
func (env *environment) locate(one kubesim.Write) string {
	for _, name := range clusterNames {
		for _, found := range env.clusters[name].Writes() {
			if found.After == one.After && found.Before == one.Before {
				return name + "/" + one.Namespace
			}
		}
	}
	return ""
}

// secretAt returns the configured resource for the Secret in a namespace, or nil.
func (r *run) secretAt(namespace string) *terraform.Resource {
	for _, one := range r.configured(secretType) {
		if namespaceOf(one) == namespace {
			return &one
		}
	}
	return nil
}

func (env *environment) checkDelete(r *run, one kubesim.Write, primary string) *Failure {
	if primary == "" {
		return nil
	}
	if r.secretAt(one.Namespace) != nil && env.locate(one) == r.cluster+"/"+one.Namespace {
		return violation(RuleKeyDeleted, "the Secret with the primary key %s was deleted, and the "+
			"configuration keeps it", primary)
	}
	for _, o := range stateObjects(r.before, secretType) {
		// A failed refresh hides the UID in the state.
		sameSecret := o.text("uid") == string(one.Before.UID) || o.refreshFailed() && env.providerCreated(one.Before)
		if o.text("namespace") == one.Namespace && o.text("deletion_policy") == "delete" &&
			o.text("origin") == "created" && sameSecret && o.text("primary_key_fingerprint") == primary {
			return nil
		}
	}
	return violation(RuleKeyDeleted, "the Secret with the primary key %s was deleted, which no state "+
		"accepts", primary)
}

// providerCreated reports whether the provider created the Secret with this UID.
func (env *environment) providerCreated(secret *corev1.Secret) bool {
	return slices.ContainsFunc(clusterNames, func(name string) bool {
		return slices.ContainsFunc(env.clusters[name].Writes(), func(one kubesim.Write) bool {
			return one.User == providerUser && one.Before == nil && one.After != nil && one.After.UID == secret.UID
		})
	})
}

// checkRotation checks a write that replaced an existing primary key.
func (env *environment) checkRotation(r *run, one kubesim.Write, before, after []string) *Failure {
	block := r.secretAt(one.Namespace)
	if block == nil {
		return violation(RuleKeyReplaced, "%s became %s, and the configuration has no such Secret",
			before[0], first(after))
	}
	if consentNames(argument(*block, "promote_key"), first(after)) {
		return nil
	}
	asked := fmt.Sprint(block.Values["rotate_when_changed"])
	for _, o := range stateObjects(r.before, secretType) {
		if o.text("namespace") != one.Namespace || o.text("primary_key_fingerprint") != before[0] {
			continue
		}
		if asked == o.rotation() {
			continue // the trigger has not changed since this key was accepted
		}
		if block.Values["keep_previous_key"] == true && !slices.Contains(after, before[0]) {
			return violation(RuleKeyReplaced, "%s was not kept", before[0])
		}
		return nil
	}
	return violation(RuleKeyReplaced, "%s became %s without a rotation", before[0], first(after))
}

// checkProvided checks a key that was written where no key existed. used is the key that agents
// still use.
func (env *environment) checkProvided(r *run, at int, used, primary string) *Failure {
	one := r.secretWrites[at]
	if used == "" || used == primary {
		return nil
	}
	for _, earlier := range r.secretWrites[:at] {
		if earlier.After == nil && env.locate(earlier) == env.locate(one) {
			return violation(RuleKeyReplaced, "%s was deleted by this run, and then made anew as %s",
				first(fingerprintsOf(earlier.Before)), primary)
		}
	}
	block := r.secretAt(one.Namespace)
	// After a rename under -target, the state holds two addresses. The configured address may restore
	// its own accepted key, whatever the old address has accepted.
	if block != nil && slices.ContainsFunc(stateObjects(r.before, secretType), func(o stateObject) bool {
		return o.address == block.Address && o.text("namespace") == one.Namespace &&
			o.text("primary_key_fingerprint") == primary
	}) {
		return nil
	}
	for _, o := range stateObjects(r.before, secretType) {
		if o.text("namespace") != one.Namespace {
			continue
		}
		accepted := o.text("primary_key_fingerprint")
		if block == nil || accepted == "" || accepted == primary {
			return nil
		}
		if o.address != block.Address && (len(r.options.Targets) > 0 ||
			r.hasUnknowns() && (r.options.SkipRefresh || !r.undisturbed())) {
			return nil // the provider sees only one half of the rename, or sees the old instance too late
		}
		if o.address != block.Address && r.hasUnknowns() && o.usesToken() &&
			r.diags.HasError("Accepted key was replaced during apply") {
			return nil // a documented limit: no plan can read either half of the rename, so the apply must fail
		}
		if r.tainted(o.address) && block.CreateBeforeDestroy &&
			(r.options.SkipRefresh || r.hasUnknowns() && (!r.undisturbed() || r.diags.HasErrors())) {
			return nil // Terraform has not shown the provider the old instance yet
		}
		if slices.Contains(r.config.Removed, terraform.Removal{From: o.address}) {
			return nil // Terraform forgets the instance without telling the provider
		}
		if o.askedToDelete {
			return nil // the delete's outcome was still unknown when the Secret disappeared
		}
		consent := argument(*block, "allow_replacing_key")
		// The consent may also name a key that replaced the accepted key before the Secret was
		// lost, because agents use that newer key.
		if !consentNames(consent, accepted) && !env.history.wasPrimary(env.locate(one), consent) {
			return violation(RuleKeyReplaced, "%s is gone, and %s was put there without consent", accepted,
				primary)
		}
		return env.spend(r, block, "allow_replacing_key", consent)
	}
	return nil // the first key in this person's state
}

// consentNames reports whether a consent names the fingerprint, with or without a #N suffix.
func consentNames(consent, fingerprint string) bool {
	return fingerprint != "" && (consent == fingerprint ||
		len(consent) > len(fingerprint) && consent[:len(fingerprint)+1] == fingerprint+"#")
}

// spend records that a consent authorised a step, and fails on a second use. The provider records
// spent consents per instance, so a newly created instance may use the consent again.
func (env *environment) spend(r *run, block *terraform.Resource, attribute, consent string) *Failure {
	id := spent{r.who.name, block.Address, attribute, consent}
	if env.history.spent[id] && !r.creates(block.Address) {
		return violation(RuleConsentTwice, "%s = %q of %s authorised two steps", attribute, consent,
			r.who.name)
	}
	if !r.warned(block.Type) {
		return violation(RuleWarned, "%s = %q", attribute, consent)
	}
	env.history.spent[id] = !r.stateLost // without a saved state, the provider has no record of the use
	return nil
}

// checkOrigin fails if the state calls a Secret adopted although this run created the Secret.
func (env *environment) checkOrigin(r *run) *Failure {
	for _, one := range r.secretWrites {
		if one.Before != nil || one.After == nil {
			continue
		}
		for _, o := range stateObjects(r.after, secretType) {
			if o.text("uid") == string(one.After.UID) && o.text("origin") == "adopted" {
				return violation(RuleOrigin, "the Secret %s was created by this very run", o.text("uid"))
			}
		}
	}
	return nil
}

// recordKeysInUse records each Secret's current primary key as the key that agents use.
func (env *environment) recordKeysInUse(s *snapshot) {
	for at, secret := range s.secrets {
		if found := secret.primary(); found != "" {
			env.history.recordInUse(at, found)
		}
	}
}
