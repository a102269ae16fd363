package life

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// The rules, as a failure names them.
const (
	RulePlanWrites    = "plan writes nothing"
	RuleFault         = "no provider bug by Terraform's own rules"
	RuleShown         = "no key is shown"
	RuleClaim         = "nothing was written is said only where it is true"
	RuleKeyReplaced   = "a primary key changes only by rotation or consent"
	RuleKeyDeleted    = "only what was accepted is deleted, and never what is kept"
	RuleConsentTwice  = "a consent is spent by one step"
	RuleOrigin        = "what this resource created it remembers as created"
	RuleAuthority     = "an authority changes only by consent"
	RuleAuthorityLost = "nothing on a host is lost"
	RuleSecond        = "no second authority is made"
	RuleWithdrawn     = "only the accepted authority is withdrawn, and never one that is kept"
	RuleRetired       = "a previous authority is dropped only where it was seen to be retired"
	RuleSilent        = "every disagreement is planned or refused"
	RuleRace          = "an overwritten authority is an error"
	RuleEnds          = "every run ends in time"
	RulePanic         = "nothing panics"
	RuleLiveness      = "what the messages ask for ends in an empty plan"
	RuleForeseen      = "what apply refuses the plan refuses"
	RuleWarned        = "every replacement is warned of in the plan"
	RuleIdentity      = "an object is replaced only by another one"
	RuleState         = "the state tells what is there"
	RuleEnd           = "a destroy comes to its end"
	RuleLeft          = "a provider leaves nothing running"
	RuleStoreOnly     = "without state_dir no host changes and nothing is overwritten"
	RuleStays         = "an apply never changes a key that its plan said would stay"
	RuleGoing         = "nothing is written into a Secret that is being deleted"
)

// Failure is a rule that did not hold.
type Failure struct {
	Rule string
	// Detail holds no key.
	Detail string
	// Step is the index of the step at which it was seen.
	Step int
}

func (f *Failure) Error() string { return fmt.Sprintf("%s: %s", f.Rule, f.Detail) }

func broken(rule, format string, args ...any) *Failure {
	return &Failure{Rule: rule, Detail: fmt.Sprintf(format, args...)}
}

func (w *world) checkPlan(r *run) *Failure {
	if r.applies {
		return nil
	}
	if len(r.secrets)+len(r.calls) > 0 {
		return broken(RulePlanWrites, "%d writes to clusters, %d to AWS", len(r.secrets), len(r.calls))
	}
	if path, same := r.seen.sameDisk(r.left, true); !same && r.intruded == nil {
		return broken(RulePlanWrites, "the plan changed %s", path)
	}
	return nil
}

func (w *world) checkFaults(r *run) *Failure {
	if found := r.diags.Faults(); len(found) > 0 && !r.outdated(found) {
		return broken(RuleFault, "%s", found)
	}
	return nil
}

// outdated says that all it is about are objects in new places that were planned in another world, or
// without all of the configuration. The plan of a create, or of a move to another store, shows what
// was found there, and at apply Terraform hands the provider nothing of it. So it is Terraform that
// notices, in its own words, which blame the provider; nothing was sent by then.
func (r *run) outdated(found terraform.Diagnostics) bool {
	if !r.applies || r.still() && !r.blind() {
		return false
	}
	return !slices.ContainsFunc(found, func(d terraform.Diagnostic) bool {
		return !r.creates(d.Address) && !r.replaces(d.Address) && !r.moves(d.Address)
	})
}

// random are the identifiers of requests in a log, and the escapes of JSON there, which have six
// characters in common with many a key.
var random = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\\u00[0-9a-f]{2}`)

// checkShown looks for every key that ever was in everything that Terraform says or keeps.
func (w *world) checkShown(r *run) *Failure {
	texts := map[string]string{"a diagnostic": r.diags.String(), "the state": stateText(r.after),
		"the log": random.ReplaceAllString(r.log.String(), "")}
	if r.plan != nil && !r.applies {
		texts["the plan"] = planText(r.plan)
	}
	for where, text := range texts {
		if w.memory.known.Holds(text) {
			return broken(RuleShown, "%s: %s", where, w.memory.known.Clean(text))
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

// valueText is every text in a value, each on a line of its own.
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

func (w *world) checkTime(r *run) *Failure {
	if r.took >= patience {
		return broken(RuleEnds, "it took %s", r.took)
	}
	return nil
}
