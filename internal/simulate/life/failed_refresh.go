package life

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

func (o stateObject) refreshFailed() bool { return o.text("refresh_failed_at") != "" }

// refreshed returns the configured instances of one type as a plan's refresh left them.
func (r *run) refreshed(kind string) []stateObject {
	if r.applies || r.plan == nil || r.options.SkipRefresh || len(r.options.Targets) > 0 {
		return nil
	}
	var all []stateObject
	for _, block := range r.configured(kind) {
		if current := r.plan.Refreshed.Instances[block.Address].Current; current != nil {
			all = append(all, stateObject{address: block.Address, values: attributesOf(current.Value)})
		}
	}
	return all
}

// checkRefreshed fails if a refresh shows a value that is not the live value. Only a refresh that
// sets refresh_failed_at may show null in place of a live value.
func (env *environment) checkRefreshed(r *run) *Failure {
	if r.afterRace != nil {
		return nil
	}
	for _, o := range r.refreshed(secretType) {
		live := r.start.secrets[r.location(o)]
		switch {
		case o.usesToken(): // a documented limit: the state keeps the values of the last apply
		case !o.refreshFailed():
			if o.text("uid") != live.uid || !slices.Equal(o.liveKeys(), live.keys) {
				return violation(RuleRefreshed, "%s shows %q, and the Secret has %q", o.address, o.liveKeys(), live.keys)
			}
		case !r.failureInjected && !r.providerUnknown:
			return violation(RuleRefreshed, "the cluster answered, and the refresh of %s counts as failed", o.address)
		case !o.values["uid"].IsNull(), !o.values["live_key_fingerprints"].IsNull(),
			!o.values["primary_key_bits"].IsNull():
			return violation(RuleRefreshed, "%s shows live values after a failed refresh", o.address)
		}
	}
	for _, o := range r.refreshed(authorityType) {
		published := r.start.published[o.storePlace()]
		live := map[string]string{
			"published_fingerprint": published.fingerprint, "published_previous_fingerprint": published.previous,
		}
		if host := r.start.hosts[filepath.Base(o.text("state_dir"))]; o.text("state_dir") != "" &&
			host.Kind == hostsim.Whole {
			live["local_fingerprint"], live["local_previous_fingerprint"] = host.Fingerprint, host.Previous
		}
		for name, want := range live {
			if shown := o.text(name); shown != want && (shown != "" || !o.refreshFailed()) {
				return violation(RuleRefreshed, "%s of %s is %q, and not %q", name, o.address, shown, want)
			}
		}
	}
	return nil
}

// checkFailedRefreshIsDrift fails if a plan shows no change although its refresh failed, or if a
// complete apply leaves the failure in the state.
func (env *environment) checkFailedRefreshIsDrift(r *run) *Failure {
	for _, kind := range []string{secretType, authorityType} {
		for _, o := range r.refreshed(kind) {
			before := r.before.Instances[o.address].Current
			// Terraform reports drift for a changed attribute, and not for changed private state.
			unchanged := before != nil && before.Value.Equal(r.plan.Refreshed.Instances[o.address].Current.Value)
			if o.refreshFailed() && (r.plan.Empty() || unchanged) {
				return violation(RuleFailedRefresh, "the refresh of %s failed, and shows no drift", o.address)
			}
		}
		if r.applies && !r.diags.HasErrors() && !r.options.RefreshOnly && len(r.options.Targets) == 0 &&
			slices.ContainsFunc(stateObjects(r.after, kind), stateObject.refreshFailed) {
			return violation(RuleFailedRefresh, "the apply succeeded, and %s keeps refresh_failed_at", kind)
		}
	}
	return nil
}

// recordFailedRefreshes keeps the object that a saved failed refresh replaced, for as long as the
// state has only failed refreshes of that instance since, and none of them has recorded a change.
// The saved state counts, because Terraform saves a state after a provider crash too.
func (p *person) recordFailedRefreshes(r *run) {
	if p.state.Serial == r.before.Serial {
		return
	}
	earlier := p.beforeFailedRefresh
	p.beforeFailedRefresh = map[string]*terraform.Object{}
	for address, instance := range r.after.Instances {
		before := r.before.Instances[address].Current
		var control *terraform.Object
		switch {
		case !r.options.RefreshOnly, before == nil, !showsFailedRefresh(instance.Current):
		case !showsFailedRefresh(before):
			control = before
		default:
			control = earlier[address]
		}
		if control != nil && !learnedFromOtherSide(control, instance.Current) {
			p.beforeFailedRefresh[address] = control
		}
	}
}

func showsFailedRefresh(o *terraform.Object) bool {
	return o != nil && stateObject{values: attributesOf(o.Value)}.refreshFailed()
}

// learnedFromOtherSide reports whether a refresh that could not read the host or the store recorded a
// change of the side that it could read. Later plans rightly use that change.
func learnedFromOtherSide(earlier, current *terraform.Object) bool {
	was, is := stateObject{values: attributesOf(earlier.Value)}, stateObject{values: attributesOf(current.Value)}
	return slices.ContainsFunc([]string{"local", "published"}, func(side string) bool {
		authority, previous := side+"_fingerprint", side+"_previous_fingerprint"
		return is.text(authority) != "" &&
			(is.text(authority) != was.text(authority) || is.text(previous) != was.text(previous))
	})
}

// checkNothingForgotten repeats a plan from the state as it was before a failed refresh. A refresh
// that read nothing must not change what a later refresh and plan decide.
func (env *environment) checkNothingForgotten(r *run) *Failure {
	if r.applies || r.failureInjected || r.options.SkipRefresh || r.options.RefreshOnly || r.providerUnknown {
		return nil
	}
	control, differs := r.before, false
	control.Instances = maps.Clone(control.Instances)
	for address, instance := range r.before.Instances {
		earlier := r.who.beforeFailedRefresh[address]
		if earlier == nil || instance.Current == nil {
			continue
		}
		if !slices.ContainsFunc(r.config.Resources, func(b terraform.Resource) bool { return b.Address == address }) {
			return nil // Terraform may plan this destroy before the refresh, or without a refresh
		}
		object := *instance.Current // the object may have been tainted since
		object.Value, object.Private = earlier.Value, earlier.Private
		instance.Current, differs = &object, true
		control.Instances[address] = instance
	}
	if !differs {
		return nil
	}
	env.running = r
	plan, diags := r.who.core.Plan(env.ctx, r.config, control, r.options)
	env.running = nil
	if got, want := decisions(r.plan, r.diags), decisions(plan, diags); !slices.Equal(got, want) {
		return violation(RuleNothingForgotten, "the plan decides %q, but without the failed refresh %q", got, want)
	}
	return nil
}

// decisions lists a plan's errors with the consents that they ask for, and the keys and authorities
// that the plan accepts.
func decisions(plan *terraform.Plan, diags terraform.Diagnostics) []string {
	var all []string
	for _, one := range diags {
		if one.Severity == tfprotov6.DiagnosticSeverityError {
			all = append(all, fmt.Sprint(one.Summary, consent.FindAllString(one.Detail, -1)))
		}
	}
	if plan != nil {
		for _, change := range plan.Changes {
			after := attributesOf(change.After)
			all = append(all, change.Address+" "+textOf(after["primary_key_fingerprint"])+textOf(after["fingerprint"]))
		}
	}
	slices.Sort(all)
	return all
}
