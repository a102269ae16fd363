package memberlist

import (
	"errors"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// unknownInputs names the arguments that can make apply do something other than the change.
//
// A known keys_wo is not among them, although a write-only value may differ at apply: the plan
// shows the resulting fingerprint, and Terraform holds apply to it. Each argument named here
// leaves that fingerprint unknown, and so lifts that check.
func (op *operation) unknownInputs(c change) (unknown []string) {
	// Accepting another writer's key never rotates.
	if compareTriggers(op.plan, op.state) == triggerUnknown && c.action != keys.Accept {
		unknown = append(unknown, rotateAttribute)
	}
	if op.config.PromoteKey.IsUnknown() {
		unknown = append(unknown, promoteAttribute)
	}
	if c.action == keys.Replace && op.config.AllowReplacingKey.IsUnknown() {
		unknown = append(unknown, consentAttribute)
	}
	if c.action != keys.Rotate && c.action != keys.Replace && c.action != keys.Restore {
		return unknown
	}
	if !c.supply.known {
		unknown = append(unknown, "keys_wo")
	}
	if !op.config.KeysWO.IsNull() && op.config.PrimaryKeyFingerprint.IsUnknown() {
		unknown = append(unknown, "primary_key_fingerprint")
	}
	return unknown
}

// warnOfPossibleRefusal reports a refusal that holds for only one value of an unknown trigger.
func (op *operation) warnOfPossibleRefusal(refusal error) {
	// A copy of another Secret reads the old keys during plan, and the new keys during apply.
	if _, same := errors.AsType[*keys.SameKeysError](refusal); same && !op.config.KeysWO.IsNull() {
		return
	}
	for _, warning := range asWarnings(op.explain(refusal)) {
		op.diags.Append(lifecycle.Conditional(warning, rotateAttribute))
	}
}
