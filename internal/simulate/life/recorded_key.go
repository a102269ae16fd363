package life

import (
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// recordedKey is the last live primary key that a person's saved state showed. The simulation
// tracks that key itself, so that the rule does not depend on the provider's private state.
type recordedKey struct {
	// at is the Secret's cluster/namespace, and index is the key's position in history.primaries.
	at    string
	index int
}

// recordLiveKey updates the person's recordedKey from the state that an apply saved. A state that
// shows no key, because the Secret is missing or the refresh failed, leaves the record as it is.
func (p *person) recordLiveKey(r *run) {
	objects := stateObjects(p.state, secretType)
	if len(objects) != 1 || r.creates(objects[0].address) || r.replaces(objects[0].address) ||
		r.location(objects[0]) != p.recorded.at || r.erasedPrivateState() {
		p.recorded = recordedKey{}
	}
	if len(objects) != 1 || len(objects[0].liveKeys()) == 0 {
		return
	}
	at, from := r.location(objects[0]), p.recorded.index
	p.recorded = recordedKey{}
	if found := slices.Index(p.env.history.primaries[at][from:], objects[0].liveKeys()[0]); found >= 0 {
		p.recorded = recordedKey{at, from + found}
	}
}

// checkRecordedKey fails if an update fills a Secret that lost its key, and neither restores the
// recorded key nor has consent for that key. The accepted key is not enough, because agents no
// longer use it. A later primary key is enough, because an apply that fails may have seen that key.
func (env *environment) checkRecordedKey(r *run) *Failure {
	recorded := r.who.recorded
	for _, write := range r.secretWrites {
		written, block := first(fingerprintsOf(write.After)), r.secretAt(write.Namespace)
		if written == "" || len(fingerprintsOf(write.Before)) > 0 || env.locate(write) != recorded.at ||
			block == nil || !r.plans(terraform.Update, block.Address) {
			continue
		}
		// A documented limit: unless the refresh has seen the loss, the recorded key may be that of a
		// different cluster.
		if r.changesConnection(block.Address) && (r.options.SkipRefresh || r.from.afterRace != nil) {
			continue
		}
		protected := env.history.primaries[recorded.at][recorded.index:]
		if !slices.ContainsFunc(protected, func(key string) bool {
			return key == written || consentNames(argument(*block, "allow_replacing_key"), key)
		}) {
			return violation(RuleRecordedKey, "the state recorded %s, and %s was written", protected[0], written)
		}
	}
	return nil
}
