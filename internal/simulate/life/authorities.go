package life

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// storeName returns the short name of the store in a resource's configuration.
func storeName(store any) string {
	for kind, arguments := range mapOf(plainValue(store)) {
		inner := mapOf(arguments)
		switch kind {
		case "file":
			path, _ := plainValue(inner["path"]).(string)
			if strings.HasSuffix(filepath.Clean(path), "h.json") {
				return "file-other"
			}
			return "file"
		case "secrets_manager":
			return "sm"
		case "ssm_parameter":
			return "ssm"
		}
	}
	return ""
}

func mapOf(value any) map[string]any {
	m, _ := value.(map[string]any)
	return m
}

// storePlace returns the short name of the store in the object's state.
func (o stateObject) storePlace() string {
	all := valueText(o.values["store"])
	switch {
	case strings.Contains(all, "h.json"):
		return "file-other"
	case strings.Contains(all, "g.json"):
		return "file"
	case strings.Contains(all, "/fleet"):
		return "ssm"
	case strings.Contains(all, "fleet"):
		return "sm"
	}
	return ""
}

// authorityAt returns the configured resource that manages the host's state directory, or nil.
func (env *environment) authorityAt(r *run, host string) *terraform.Resource {
	for _, one := range r.configured(authorityType) {
		if filepath.Clean(argument(one, "state_dir")) == env.host(host) {
			return &one
		}
	}
	return nil
}

// checkHosts compares the hosts' authorities before and after an apply.
func (env *environment) checkHosts(r *run) *Failure {
	if !r.applies {
		return nil
	}
	for fingerprint := range r.start.held {
		if !r.end.held[fingerprint] && !r.end.publishes(fingerprint) {
			return violation(RuleAuthorityLost, "the private key of %s was on a host and is gone", fingerprint)
		}
	}
	for _, host := range hostNames {
		before, after := r.start.hosts[host], r.end.hosts[host]
		if after.Previous != "" && !r.diags.HasErrors() {
			env.history.retiring[env.host(host)+" "+after.Previous] = true
		}
		block := env.authorityAt(r, host)
		var failure *Failure
		switch {
		case before.Kind == hostsim.Whole && after.Kind != hostsim.Whole:
			failure = violation(RuleAuthorityLost, "host %s held %s, and is %s now", host,
				before.Fingerprint, after.Kind)
		case before.Kind == hostsim.Whole && before.Fingerprint != after.Fingerprint:
			if block == nil || !consentNames(argument(*block, "allow_replacing_local"), before.Fingerprint) {
				return violation(RuleAuthority, "host %s held %s, and holds %s now", host, before.Fingerprint,
					after.Fingerprint)
			}
			failure = env.spend(r, block, "allow_replacing_local",
				argument(*block, "allow_replacing_local"))
		case before.Kind != hostsim.Whole && after.Kind == hostsim.Whole:
			failure = env.checkNewAuthority(r, host, before, after.Fingerprint, block)
		}
		if failure != nil {
			return failure
		}
	}
	return nil
}

// checkNewAuthority checks an authority that appeared on a host which had no authority.
func (env *environment) checkNewAuthority(
	r *run, host string, before hostsim.Verdict, gained string, block *terraform.Resource,
) *Failure {
	for _, one := range r.start.published {
		if one.fingerprint == gained {
			return env.checkAdopted(r, host, gained, block)
		}
	}
	if r.afterRace != nil || r.start.held[gained] {
		return nil
	}
	if before.Kind == hostsim.Refused {
		return violation(RuleSecondAuthority, "%s was made on host %s, where one was lost", gained, host)
	}
	for _, o := range stateObjects(r.before, authorityType) {
		if o.text("deployment") == deployment && o.text("fingerprint") != "" && !r.cannotLink(o, block) &&
			!r.revealedAfterCreate(block) && !r.mintsUnplanned(block) {
			return violation(RuleSecondAuthority, "%s was made, and the state knew of %s", gained, o.text("fingerprint"))
		}
	}
	if block != nil {
		if one, ok := r.start.published[storeName(block.Values["store"])]; ok && one.fingerprint != "" {
			return violation(RuleSecondAuthority, "%s was made, and %s was published", gained, one.fingerprint)
		}
	}
	return nil
}

// cannotLink reports whether the provider has no way to know that the resource block replaces the
// state object o. That can happen after a rename without a moved block, or with
// create_before_destroy. The main causes are that -target excludes the old address, or that the
// arguments which identify the block's authority are unknown and no later read reveals them.
func (r *run) cannotLink(o stateObject, block *terraform.Resource) bool {
	if block == nil || o.address == block.Address && !block.CreateBeforeDestroy {
		return false
	}
	if r.tainted(block.Address) && block.CreateBeforeDestroy &&
		(o.text("state_dir") == "") != (argument(*block, "state_dir") == "") {
		return true // a limit: a tainted create_before_destroy instance that changes mode looks like a new host
	}
	_, nameless := block.Values["deployment"].(terraform.Unknown)
	_, nowhere := block.Values["state_dir"].(terraform.Unknown)
	if nameless && r.tainted(block.Address) && block.CreateBeforeDestroy &&
		argument(*block, "state_dir") == "" {
		return true // a limit: neither a deployment nor a host links the block to the tainted instance
	}
	if slices.Contains(r.config.Removed, terraform.Removal{From: o.address}) {
		return true // a limit: Terraform does not show the provider an instance that it only forgets
	}
	return len(r.options.Targets) > 0 && o.address != block.Address ||
		(nameless || nowhere) && (r.options.SkipRefresh || !r.undisturbed())
}

// revealedAfterCreate reports whether Terraform showed the provider the old instance only after the
// create. That happens to a tainted instance with create_before_destroy and no refresh, and the run
// then ends with an error.
func (r *run) revealedAfterCreate(block *terraform.Resource) bool {
	return block != nil && block.CreateBeforeDestroy && r.options.SkipRefresh && r.tainted(block.Address) &&
		r.diags.HasErrors()
}

// mintsUnplanned reports whether a replacement under create_before_destroy has an unknown store and a
// consent. That is a documented limit: the consent keeps the plan from promising the accepted
// fingerprint, so the create may mint, and the run must then end with an error.
func (r *run) mintsUnplanned(block *terraform.Resource) bool {
	if block == nil || !block.CreateBeforeDestroy || !r.replaces(block.Address) {
		return false
	}
	_, unknownStore := block.Values["store"].(terraform.Unknown)
	return unknownStore && argument(*block, "allow_replacing_local") != "" && r.diags.HasErrors()
}

// checkAdopted fails if a host adopted, without consent, an authority other than the accepted
// authority in the state.
func (env *environment) checkAdopted(r *run, host, gained string, block *terraform.Resource) *Failure {
	if block != nil && slices.ContainsFunc(stateObjects(r.before, authorityType), func(o stateObject) bool {
		return o.address == block.Address && o.text("fingerprint") == gained
	}) {
		return nil // the resource restored its own accepted authority, whatever an old address holds
	}
	for _, o := range stateObjects(r.before, authorityType) {
		accepted := o.text("fingerprint")
		dir := o.text("state_dir")
		if dir != "" && filepath.Clean(dir) != env.host(host) || accepted == "" || accepted == gained ||
			r.cannotLink(o, block) || r.revealedAfterCreate(block) ||
			block != nil && consentNames(argument(*block, "allow_replacing_local"), accepted) {
			continue
		}
		return violation(RuleAuthority, "host %s held %s, and adopted %s without consent", host, accepted,
			gained)
	}
	return nil
}

// checkPlannedMint fails if a plan would mint an authority although the store already has one.
func (env *environment) checkPlannedMint(r *run) *Failure {
	if r.applies || r.plan == nil || r.hasUnknowns() || r.afterRace != nil {
		return nil
	}
	for _, change := range r.plan.Changes {
		block := r.publisherAt(change.Address)
		if block == nil || change.Action != terraform.Create ||
			attributesOf(change.After)["fingerprint"].IsKnown() {
			continue
		}
		if one := r.start.published[storeName(block.Values["store"])]; one.fingerprint != "" {
			return violation(RuleSecondAuthority, "one is planned, and %s is published", one.fingerprint)
		}
	}
	return nil
}

// publisherAt returns the configured authority resource with the address, or nil.
func (r *run) publisherAt(address string) *terraform.Resource {
	for _, one := range r.configured(authorityType) {
		if one.Address == address {
			return &one
		}
	}
	return nil
}

// checkPublished compares the stores' contents before and after an apply.
func (env *environment) checkPublished(r *run) *Failure {
	if !r.applies {
		return nil
	}
	baseline := r.start
	if r.afterRace != nil {
		if failure := env.checkRace(r); failure != nil {
			return failure
		}
		baseline = r.afterRace
	}
	for _, place := range places {
		before, was := baseline.published[place]
		after, is := r.end.published[place]
		var failure *Failure
		switch {
		case !was || before == after:
		case r.afterRace != nil && place == "ssm" && r.diags.HasErrors():
			// Parameter Store has no conditional overwrite, so a lost race is reported, not
			// prevented.
		case !is:
			failure = env.checkPublishedDeletion(r, place, before)
		case before.fingerprint != after.fingerprint:
			failure = env.checkOverwritten(r, place, before, after)
		case before.previous != after.previous:
			failure = env.checkRetired(r, place, before, after)
		}
		if failure != nil {
			return failure
		}
	}
	return nil
}

func (env *environment) checkPublishedDeletion(r *run, place string, before authoritySnapshot) *Failure {
	if r.afterRace != nil && (r.diags.HasErrors() || place == "ssm") {
		return nil // no service has a conditional delete; where a race leaves evidence, an error reports it
	}
	if one := r.publisher(place); one != nil {
		return violation(RulePublishedDeleted, "%s was deleted from %s, and the configuration keeps it",
			before.fingerprint, place)
	}
	for _, o := range stateObjects(r.before, authorityType) {
		if o.storePlace() == place && o.text("deletion_policy") == "delete_published" &&
			o.text("fingerprint") == before.fingerprint {
			return nil
		}
	}
	return violation(RulePublishedDeleted, "%s was deleted from %s, which no state accepts", before.fingerprint,
		place)
}

func (env *environment) checkOverwritten(r *run, place string, before, after authoritySnapshot) *Failure {
	block := r.publisher(place)
	if block == nil {
		return violation(RuleAuthority, "%s at %s became %s, and nobody publishes there",
			before.fingerprint, place, after.fingerprint)
	}
	if block.Values["publish_rotations"] == true && after.previous == before.fingerprint {
		return nil
	}
	consent := argument(*block, "allow_replacing_published")
	if !consentNames(consent, before.fingerprint) {
		return violation(RuleAuthority, "%s at %s became %s without consent", before.fingerprint, place,
			after.fingerprint)
	}
	return env.spend(r, block, "allow_replacing_published", consent)
}

func (env *environment) checkRetired(r *run, place string, before, after authoritySnapshot) *Failure {
	if before.previous == "" {
		return nil
	}
	block := r.publisher(place)
	if block != nil && (consentNames(argument(*block, "allow_replacing_published"), before.previous) ||
		env.history.retiring[filepath.Clean(argument(*block, "state_dir"))+" "+before.previous]) {
		return nil
	}
	for _, o := range stateObjects(r.before, authorityType) {
		if o.text("local_previous_fingerprint") == before.previous ||
			o.text("fingerprint") == before.previous {
			return nil
		}
	}
	return violation(RuleRetired, "%s was retired by %s at %s, and this host never had it: it is %q now",
		before.previous, before.fingerprint, place, after.previous)
}

// reportsNoDrift reports whether the run is a complete, refreshed and undisturbed plan that is empty.
func (r *run) reportsNoDrift() bool {
	o := r.options
	return !r.applies && r.plan != nil && r.plan.Empty() && !o.SkipRefresh && !o.RefreshOnly &&
		!o.Destroy && len(o.Targets) == 0 && !r.failureInjected && r.afterRace == nil
}

// checkDriftReported fails if a plan is empty although the host and the store disagree.
func (env *environment) checkDriftReported(r *run) *Failure {
	if !r.reportsNoDrift() {
		return nil
	}
	for _, host := range hostNames {
		block := env.authorityAt(r, host)
		if block == nil {
			continue
		}
		local, published := r.start.hosts[host], r.start.published[storeName(block.Values["store"])]
		if local.Kind == hostsim.Whole && published.fingerprint != "" &&
			(local.Fingerprint != published.fingerprint || local.Previous != published.previous) {
			return violation(RuleDriftReported, "host %s holds %s and retires %q, published is %s and retires %q, "+
				"and the plan is empty", host, local.Fingerprint, local.Previous, published.fingerprint,
				published.previous)
		}
	}
	return nil
}
