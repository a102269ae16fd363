package life

import (
	"errors"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// metadataSetting says how a person turns aws.metadata_only on. A saved plan carries the argument
// into its apply, but not the environment variable.
type metadataSetting string

const (
	readsValues metadataSetting = "off"
	byArgument  metadataSetting = "argument"
	byVariable  metadataSetting = "variable"
)

func (p *person) setMetadataOnly(how string) error {
	switch p.metadataOnly = metadataSetting(how); p.metadataOnly {
	case readsValues, byArgument, byVariable:
		return nil
	}
	return errors.New("metadata-only needs off, argument or variable")
}

// lookup is the provider's environment.
func (env *environment) lookup(name string) (string, bool) {
	if name == "BILLET_AWS_METADATA_ONLY" && env.running != nil && env.running.metadataOnly == byVariable {
		return "true", true
	}
	return "", false
}

// valueReads counts the provider's requests that return the value of an AWS store.
func valueReads(tally network.Tally) int {
	return tally.Requests["GetSecretValue"] + tally.Requests["GetParameter"] +
		tally.Requests["GetParameterHistory"]
}

// checkMetadataOnly fails if a run under aws.metadata_only requested or changed the value of an AWS
// store, or could not confirm a secret that is unchanged. The rules for drift and for refreshed
// values hold under aws.metadata_only too, so they catch a version that is wrongly confirmed.
func (env *environment) checkMetadataOnly(r *run) *Failure {
	if r.metadataOnly == readsValues {
		return nil
	}
	if r.valueReads > 0 {
		return violation(RuleMetadataOnly, "%d requests asked for a value", r.valueReads)
	}
	for _, place := range []string{"sm", "ssm"} {
		if r.afterRace == nil && r.start.published[place] != r.end.published[place] {
			return violation(RuleMetadataOnly, "the authority at %s changed", place)
		}
	}
	if r.failureInjected || r.providerUnknown || r.who.awsWritesSeen != len(env.account.Writes()) {
		return nil
	}
	for _, o := range r.refreshed(authorityType) {
		if o.storePlace() == "sm" && o.text("state_dir") == "" && o.refreshFailed() {
			return violation(RuleVersionConfirmed, "%s", r.diags)
		}
	}
	return nil
}

// deletesWithoutValue reports whether the run destroys the instance under aws.metadata_only. Only
// the apply can refuse, because a role that may read the value could apply the same plan.
func (r *run) deletesWithoutValue(address string) bool {
	return r.metadataOnly != readsValues && r.plans(terraform.Delete, address)
}

// recordValueSeen notes whether an apply has read and accepted the current content of the AWS
// account. Only then must the state know the secret's version.
func (p *person) recordValueSeen(r *run) {
	switch o := r.options; {
	case r.stateLost, r.diags.HasErrors(), !r.undisturbed(), o.SkipRefresh, len(o.Targets) > 0:
		p.awsWritesSeen = neverSeen
	case r.metadataOnly == readsValues && r.from.metadataOnly == readsValues && !o.RefreshOnly:
		p.awsWritesSeen = len(p.env.account.Writes())
	}
}

// neverSeen differs from every number of writes.
const neverSeen = -1
