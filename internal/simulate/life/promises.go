package life

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// noWriteClaims are the phrases with which a diagnostic says that nothing was written.
var noWriteClaims = []string{"nothing was written", "left untouched", "left byte for byte"}

// reportsSuccess matches the report of a completed write, and reportsUnknown matches the report of
// a write with an unknown outcome.
var (
	reportsSuccess = regexp.MustCompile(`(?:^|[.:;] )the [^.]* succeeded\.`)
	reportsUnknown = regexp.MustCompile(`it is not known whether`)
)

// checkClaims compares what errors say about writes with what the services and the disk recorded.
func (env *environment) checkClaims(r *run) *Failure {
	if !r.applies {
		return nil
	}
	path, same := r.start.withoutLeftovers(r.end).sameDisk(r.end, false)
	for _, one := range r.diags {
		if one.Core || one.Severity != tfprotov6.DiagnosticSeverityError || r.changes(one.Address) > 1 {
			continue // with two objects, a recorded write cannot be attributed to one diagnostic
		}
		text := strings.ToLower(one.Summary + " " + one.Detail)
		writes := len(r.secretWrites)
		if !strings.HasPrefix(one.Address, secretType) {
			writes = len(r.awsWrites)
			if !same && r.afterRace == nil {
				writes++
			}
		}
		switch {
		case writes > 0 && containsAny(text, noWriteClaims):
			return violation(RuleClaim, "%d writes were carried out, %q changed, and yet: %s", writes, path,
				text)
		case writes > 0 && strings.Contains(text, "failed and had no effect") &&
			!strings.Contains(text, " succeeded."):
			return violation(RuleClaim, "%d writes took effect, but only a failure is reported: %s", writes, text)
		case writes == 0 && r.afterRace == nil && !r.diskFull && reportsSuccess.MatchString(text):
			return violation(RuleClaim, "no write was carried out, and yet: %s", text)
		case !r.failureInjected && r.afterRace == nil && reportsUnknown.MatchString(text):
			return violation(RuleClaim, "every request was answered, and yet: %s", text)
		}
	}
	return nil
}

// changes counts the objects of the address's resource type that the plan changes.
func (r *run) changes(address string) int {
	n := 0
	for _, change := range r.plan.Changes {
		if change.Action != terraform.NoOp && strings.HasPrefix(address, change.Type+".") {
			n++
		}
		if change.Action.Replaces() && change.Address == address {
			n++ // a replacement involves two objects
		}
	}
	return n
}

func containsAny(text string, parts []string) bool {
	for _, part := range parts {
		if strings.Contains(text, part) {
			return true
		}
	}
	return false
}

// checkPlanPredictsRefusal fails if only the apply refuses, although nothing changed since the
// plan. A plan that cannot refuse must warn with the same summary.
func (env *environment) checkPlanPredictsRefusal(r *run) *Failure {
	if !r.applies || !r.undisturbed() || env.obstructed || r.options.SkipRefresh || r.hasUnknowns() ||
		r.metadataOnly != r.from.metadataOnly ||
		r.options.Destroy && len(r.config.Removed) > 0 { // Terraform does not refresh removed resources in a destroy
		return nil
	}
	for _, one := range r.diags {
		if !one.Core && one.Severity == tfprotov6.DiagnosticSeverityError && !r.tainted(one.Address) &&
			!r.replacesAndChangesMode(one.Address) && !r.deletesWithoutValue(one.Address) &&
			!slices.ContainsFunc(r.from.diags, func(planned terraform.Diagnostic) bool {
				return planned.Summary == one.Summary
			}) {
			return violation(RulePlanPredicts, "%s: %s", one.Summary, one.Detail)
		}
	}
	return nil
}

// replacesAndChangesMode reports whether the plan replaces the authority at the address and also
// adds or removes state_dir. This case is a documented limit: the plan of the create cannot find
// the old instance, so only the apply compares the old and the new authority.
func (r *run) replacesAndChangesMode(address string) bool {
	for _, change := range r.plan.Changes {
		if change.Address == address && change.Type == authorityType && change.Action.Replaces() {
			return attributesOf(change.Before)["state_dir"].IsNull() != attributesOf(change.After)["state_dir"].IsNull()
		}
	}
	return false
}

// tainted reports whether the instance at the address, or the instance that this run moves there,
// is tainted. The provider cannot refuse at plan time to destroy a tainted instance.
func (r *run) tainted(address string) bool {
	held := r.before.Instances[address]
	for _, move := range r.config.Moved {
		if move.To == address && held.Current == nil { // a completed move stays in the configuration
			held = r.before.Instances[move.From]
		}
	}
	return held.Current != nil && held.Current.Tainted
}

// hasUnknowns reports whether any argument was unknown at plan time.
func (r *run) hasUnknowns() bool {
	for _, one := range r.config.Resources {
		for _, value := range one.Values {
			if _, unknown := value.(terraform.Unknown); unknown {
				return true
			}
		}
	}
	return r.providerUnknown
}

// warned reports whether the run's plan had a warning for the resource type.
func (r *run) warned(kind string) bool {
	for _, one := range r.from.diags {
		if one.Severity == tfprotov6.DiagnosticSeverityWarning && strings.HasPrefix(one.Address, kind) &&
			one.Summary != targetSummary && one.Summary != replacementSummary {
			return true
		}
	}
	return false
}

// identities lists the arguments that identify the object which a resource manages.
var identities = map[string][]string{
	secretType:    {"namespace", "name"},
	authorityType: {"deployment", "state_dir"},
}

// checkIdentity fails if a plan replaces an instance whose identity is unchanged or still unknown.
func (env *environment) checkIdentity(r *run) *Failure {
	if r.applies || r.plan == nil {
		return nil
	}
	for _, change := range r.plan.Changes {
		current := r.plan.Refreshed.Instances[change.Address].Current
		if !change.Action.Replaces() || current == nil || current.Tainted || len(r.options.Replace) > 0 {
			continue
		}
		before, after := attributesOf(change.Before), attributesOf(change.After)
		other := false
		for _, name := range identities[change.Type] {
			is := after[name]
			if is.IsNull() || before[name].IsNull() {
				continue // adding or removing state_dir is an update
			}
			other = other || is.IsKnown() && normalize(name, textOf(is)) != normalize(name, textOf(before[name]))
		}
		if !other {
			return violation(RuleIdentity, "%s is to be replaced, and means the same object", change.Address)
		}
	}
	return nil
}

func normalize(name, text string) string {
	if name == "state_dir" {
		return filepath.Clean(text)
	}
	return text
}

// checkState compares the state after a successful apply with the clusters, hosts and stores.
func (env *environment) checkState(r *run) *Failure {
	if !r.undisturbed() || r.diags.HasErrors() || r.options.SkipRefresh || r.options.RefreshOnly ||
		len(r.options.Targets) > 0 {
		return nil
	}
	for _, o := range stateObjects(r.after, secretType) {
		live, is := r.end.secrets[r.location(o)]
		// With write-only credentials no refresh reads, so the UID is that of the last update.
		if accepted := o.text("primary_key_fingerprint"); !is || live.primary() != accepted ||
			!o.usesToken() && live.uid != o.text("uid") {
			return violation(RuleState, "the state of %s has the key %s, and the Secret %q", o.address,
				accepted, live.primary())
		}
	}
	for _, o := range stateObjects(r.after, authorityType) {
		host := r.end.hosts[filepath.Base(filepath.Clean(o.text("state_dir")))]
		published := r.end.published[o.storePlace()]
		if o.storePlace() == "sm" && o.text("deletion_policy") == "delete_published" &&
			o.text("outcome") != "adopted" && env.history.deletionScheduled(env.account.Writes()) {
			continue // an interrupted destroy scheduled the deletion; a warning reports that until the next destroy
		}
		if accepted := o.text("fingerprint"); published.fingerprint != accepted ||
			o.text("state_dir") != "" && host.Fingerprint != accepted {
			return violation(RuleState, "the state of %s has %s, the host %s, and the store %s", o.address,
				accepted, host.Fingerprint, published.fingerprint)
		}
	}
	return nil
}
