package life

import "github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"

// checkStoreOnly applies the rules for a resource without state_dir.
func (env *environment) checkStoreOnly(r *run) *Failure {
	blocks := r.configured(authorityType)
	if len(blocks) == 0 || argument(blocks[0], "state_dir") != "" || r.afterRace != nil {
		return nil
	}
	block := &blocks[0] // a person has at most one authority block
	for _, host := range hostNames {
		if r.start.filesUnder(host) != r.end.filesUnder(host) {
			return violation(RuleStoreOnly, "host %s changed", host)
		}
	}
	place := storeName(block.Values["store"])
	before, after := r.start.published[place], r.end.published[place]
	if before.fingerprint != "" && before != after {
		return violation(RuleStoreOnly, "%s at %s became %q", before.fingerprint, place, after.fingerprint)
	}
	if !r.applies {
		return checkDriftIsPlanned(r, after)
	}
	for _, o := range stateObjects(r.before, authorityType) {
		if o.text("fingerprint") != "" && before != after && !r.cannotLink(o, block) &&
			!r.revealedAfterCreate(block) && !r.mintsUnplanned(block) {
			return violation(RuleSecondAuthority, "%s was minted, and the state knew of %s", after.fingerprint,
				o.text("fingerprint"))
		}
	}
	return env.checkAccepted(r, block, after)
}

// checkDriftIsPlanned fails if a plan is empty although the store lacks the accepted authority.
func checkDriftIsPlanned(r *run, published authoritySnapshot) *Failure {
	if !r.reportsNoDrift() {
		return nil
	}
	for _, o := range stateObjects(r.before, authorityType) {
		if o.text("trust_bundle_pem") != published.bundle {
			return violation(RuleDriftReported, "accepted is %s, published is %q and retires %q, and the plan "+
				"is empty", o.text("fingerprint"), published.fingerprint, published.previous)
		}
	}
	return nil
}

// checkAccepted fails if an apply accepted a foreign authority without consent.
func (env *environment) checkAccepted(r *run, block *terraform.Resource, published authoritySnapshot) *Failure {
	current := r.after.Instances[block.Address].Current
	if current == nil || r.diags.HasErrors() {
		return nil
	}
	now, was := textOf(attributesOf(current.Value)["fingerprint"]), ""
	consent := argument(*block, "allow_replacing_local")
	for _, o := range stateObjects(r.before, authorityType) {
		was = o.text("fingerprint")
		isSuccessor := now == published.fingerprint &&
			(was == published.previous || was == published.replaces)
		if was == now || isSuccessor || r.cannotLink(o, block) {
			return nil
		}
		if consentNames(consent, was) {
			return env.spend(r, block, "allow_replacing_local", consent)
		}
	}
	if was == "" {
		return nil
	}
	return violation(RuleAuthority, "%s was accepted in place of %s without consent", now, was)
}
