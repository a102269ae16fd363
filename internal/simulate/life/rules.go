package life

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// The rules that every run must satisfy. Each value is the name that a Failure reports.
const (
	RulePlanWrites       = "plan writes nothing"
	RuleProviderBug      = "no provider bug by Terraform's own rules"
	RuleKeyLeak          = "no key is shown"
	RuleClaim            = "nothing was written is said only where it is true"
	RuleKeyReplaced      = "a primary key changes only by rotation or consent"
	RuleKeyDeleted       = "only what was accepted is deleted, and never what is kept"
	RuleConsentTwice     = "a consent is spent by one step"
	RuleOrigin           = "what this resource created it remembers as created"
	RuleAuthority        = "an authority changes only by consent"
	RuleAuthorityLost    = "nothing on a host is lost"
	RuleSecondAuthority  = "no second authority is made"
	RulePublishedDeleted = "only the accepted authority is withdrawn, and never one that is kept"
	RuleRetired          = "a previous authority is dropped only where it was seen to be retired"
	RuleDriftReported    = "every disagreement is planned or refused"
	RuleRace             = "an overwritten authority is an error"
	RuleTimeLimit        = "every run ends in time"
	RulePanic            = "nothing panics"
	RuleLiveness         = "what the messages ask for ends in an empty plan"
	RulePlanPredicts     = "what apply refuses the plan refuses"
	RuleWarned           = "every replacement is warned of in the plan"
	RuleIdentity         = "an object is replaced only by another one"
	RuleState            = "the state tells what is there"
	RuleDestroyCompletes = "a destroy comes to its end"
	RuleGoroutineLeak    = "a provider leaves nothing running"
	RuleStoreOnly        = "without state_dir no host changes and nothing is overwritten"
	RuleStays            = "an apply never changes a key that its plan said would stay"
	RuleTerminating      = "nothing is written into a Secret that is being deleted"
	RuleRecordedKey      = "a lost key is the last key that the state recorded"
	RuleRefreshed        = "a refresh shows the live values, or none"
	RuleFailedRefresh    = "a failed refresh is drift until an apply clears it"
	RuleNothingForgotten = "a failed refresh changes no later decision"
	RuleMetadataOnly     = "under metadata_only no value is read or changed"
	RuleVersionConfirmed = "under metadata_only an unchanged secret is confirmed"
)

// Failure is the violation of a rule.
type Failure struct {
	Rule string
	// Detail never contains key material.
	Detail string
	// Step is the index of the step at which the violation was detected.
	Step int
}

func (f *Failure) Error() string { return fmt.Sprintf("%s: %s", f.Rule, f.Detail) }

func violation(rule, format string, args ...any) *Failure {
	return &Failure{Rule: rule, Detail: fmt.Sprintf(format, args...)}
}

func (env *environment) checkPlan(r *run) *Failure {
	if r.applies {
		return nil
	}
	if len(r.secretWrites)+len(r.awsWrites) > 0 {
		return violation(RulePlanWrites, "%d writes to clusters, %d to AWS", len(r.secretWrites), len(r.awsWrites))
	}
	if path, same := r.start.sameDisk(r.end, true); !same && r.afterRace == nil {
		return violation(RulePlanWrites, "the plan changed %s", path)
	}
	return nil
}

func (env *environment) checkProviderBugs(r *run) *Failure {
	if found := r.diags.ProviderBugs(); len(found) > 0 && !r.isStalePlan(found) && !r.matchesTooLate(found) {
		return violation(RuleProviderBug, "%s", found)
	}
	return nil
}

// isStalePlan reports whether every diagnostic concerns a change that was planned from the plan's
// own read, with unknown values or before an external change. That is a create, a replacement, a
// store change, or an update of a Secret that the refresh did not read. Terraform does not pass
// that plan to the provider at apply. Terraform therefore detects the difference itself and blames
// the provider, before any write is sent.
func (r *run) isStalePlan(found terraform.Diagnostics) bool {
	if !r.applies || r.undisturbed() && !r.hasUnknowns() {
		return false
	}
	return !slices.ContainsFunc(found, func(d terraform.Diagnostic) bool {
		return !r.creates(d.Address) && !r.replaces(d.Address) && !r.relocates(d.Address) &&
			!r.readsInPlan(d.Address) && (r.undisturbed() || !r.readsInSecondPlan(d.Address))
	})
}

// logNoise matches request IDs and JSON escapes in a log, which often share six characters with a
// key by chance.
var logNoise = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\\u00[0-9a-f]{2}`)

// checkKeyLeak searches the diagnostics, state, log and plan for every key that has existed.
func (env *environment) checkKeyLeak(r *run) *Failure {
	texts := map[string]string{"a diagnostic": r.diags.String(), "the state": stateText(r.after),
		"the log": logNoise.ReplaceAllString(r.log.String(), "")}
	if r.plan != nil && !r.applies {
		texts["the plan"] = planText(r.plan)
	}
	for where, text := range texts {
		if env.history.redactor.Holds(text) {
			return violation(RuleKeyLeak, "%s: %s", where, env.history.redactor.Clean(text))
		}
	}
	return nil
}

func stateText(s terraform.State) string {
	var text strings.Builder
	for _, instance := range s.Instances {
		for _, one := range objects(instance) {
			text.WriteString(valueText(one.Value))
			text.Write(one.Private)
		}
	}
	return text.String()
}

func planText(p *terraform.Plan) string {
	var text strings.Builder
	for _, change := range p.Changes {
		text.WriteString(valueText(change.After))
		text.Write(change.Private)
	}
	return text.String()
}

// valueText returns every string in a value, one per line.
func valueText(v tftypes.Value) string {
	var text strings.Builder
	_ = tftypes.Walk(v, func(_ *tftypes.AttributePath, one tftypes.Value) (bool, error) {
		if found := textOf(one); found != "" {
			text.WriteString(found + "\n")
		}
		return true, nil
	})
	return text.String()
}

func textOf(v tftypes.Value) string {
	var s string
	if v.IsKnown() && !v.IsNull() && v.Type() != nil && v.Type().Is(tftypes.String) {
		_ = v.As(&s)
	}
	return s
}

func objects(instance terraform.Instance) []*terraform.Object {
	var all []*terraform.Object
	if instance.Current != nil {
		all = append(all, instance.Current)
	}
	for _, one := range instance.Deposed {
		all = append(all, one)
	}
	return all
}

func (env *environment) checkTime(r *run) *Failure {
	if r.took >= requestTimeLimit {
		return violation(RuleTimeLimit, "it took %s", r.took)
	}
	return nil
}
