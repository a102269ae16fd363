package life

import "github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"

// checkStoreOnly applies the rules for a resource without state_dir.
func (w *world) checkStoreOnly(r *run) *Failure {
	blocks := r.wanted(authorityType)
	if len(blocks) == 0 || argument(blocks[0], "state_dir") != "" || r.intruded != nil {
		return nil
	}
	block := &blocks[0] // a person has at most one authority block
	for _, host := range hostNames {
		if r.seen.below(host) != r.left.below(host) {
			return broken(RuleStoreOnly, "host %s changed", host)
		}
	}
	place := placeOf(block.Values["store"])
	before, after := r.seen.published[place], r.left.published[place]
	if before.fingerprint != "" && before != after {
		return broken(RuleStoreOnly, "%s at %s became %q", before.fingerprint, place, after.fingerprint)
	}
	if !r.applies {
		return checkDriftIsPlanned(r, after)
	}
	for _, o := range recall(r.before, authorityType) {
		if o.text("fingerprint") != "" && before != after && !r.untold(o, block) &&
			!r.toldAfterwards(block) {
			return broken(RuleSecond, "%s was minted, and the state knew of %s", after.fingerprint,
				o.text("fingerprint"))
		}
	}
	return w.checkAccepted(r, block, after)
}

// checkDriftIsPlanned finds an empty plan although the store lacks the accepted authority.
func checkDriftIsPlanned(r *run, published authoritySight) *Failure {
	if !r.reportsNoDrift() {
		return nil
	}
	for _, o := range recall(r.before, authorityType) {
		if o.text("trust_bundle_pem") != published.bundle {
			return broken(RuleSilent, "accepted is %s, published is %q and retires %q, and the plan "+
				"is empty", o.text("fingerprint"), published.fingerprint, published.previous)
		}
	}
	return nil
}

// checkAccepted finds an apply that accepted a foreign authority without consent.
func (w *world) checkAccepted(r *run, block *terraform.Resource, published authoritySight) *Failure {
	current := r.after.Instances[block.Address].Current
	if current == nil || r.diags.HasErrors() {
		return nil
	}
	now, was := textOf(opened(current.Value)["fingerprint"]), ""
	consent := argument(*block, "allow_replacing_local")
	for _, o := range recall(r.before, authorityType) {
		was = o.text("fingerprint")
		isSuccessor := now == published.fingerprint &&
			(was == published.previous || was == published.replaces)
		if was == now || isSuccessor || r.untold(o, block) {
			return nil
		}
		if names(consent, was) {
			return w.spend(r, block, "allow_replacing_local", consent)
		}
	}
	if was == "" {
		return nil
	}
	return broken(RuleAuthority, "%s was accepted in place of %s without consent", now, was)
}
