package situation

import (
	"errors"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// ExplainRestore returns the message for a refusal of the command restore.
func ExplainRestore(r *wireshare.RestoreRefusal, run Run) advice.Message {
	shared := newIncident(&wireshare.Refusal{}, run)
	message, host, store := advice.Message{Finding: run.Written}, r.Observed.Local, r.Observed.Published
	add := func(label string, values ...string) {
		for _, value := range values {
			message.Facts = append(message.Facts, advice.Fact{Label: label, Value: value})
		}
	}
	message.Facts = run.Facts()
	add("Target", r.Target.Current)
	add("Target previous", r.Target.Previous)
	add("Missing", r.Missing...)
	add("This host", emptyOrDamaged(host))
	add("Published", emptyOrDamaged(store))
	switch {
	case errors.Is(r, wireshare.ErrOtherDeployment):
		add("Store's ID", store.Other.Deployment)
		add("Published", store.Other.Fingerprint)
		message.Finding += " Check --deployment." + run.storeCheckSentence()
		message.More, message.Section = "If this store was created for this deployment", reclaimStore
	case errors.Is(r, wireshare.ErrPairMissing) && host.Damage != nil && host.Damage.Repair == wirecert.ConvertKey:
		message.Finding = "A key on this host is in a format that billet cannot read. " + run.Written
		message.First = say("Convert the key as status advises, and then repeat this command.")
		message.Section = damagedFile
	case errors.Is(r, wireshare.ErrPairMissing):
		for _, found := range r.Found {
			add("Found", found.Fingerprint+" in "+found.Place)
		}
		message.Finding += shared.lagSentence()
		message.First = say("Check these inputs: both fingerprints, --deployment, --state-dir, " + run.stores[run.Medium] +
			". If they are right, begin on a controller that has the missing key, or give a backup or an earlier " +
			"version of the store in --from.")
		message.More, message.Section = "To find a key", FindKey
	case errors.Is(r, wireshare.ErrSwapped):
		message.First = step("If the fingerprints are swapped, repeat the command with these values instead:",
			"--fingerprint "+r.Target.Previous+" --previous "+r.Target.Current)
		message.Section = Repair
	case errors.Is(r, wireshare.ErrTargetExpired):
		message.Finding = "Authority " + r.Detail + ". " + run.Written
		message.First = say("If the clock is right, choose a target without that authority.")
		message.Section = Repair
	default:
		for _, side := range []struct {
			name string
			held []string
		}{{"store", store.Fingerprints()}, {"host", host.Fingerprints()}} {
			add("Leaves the "+side.name, without(side.held, r.Target.Fingerprints())...)
			add("Enters the "+side.name, without(r.Target.Fingerprints(), side.held)...)
		}
		switch emptyOrDamaged(store) {
		case sideEmpty:
			message.First = say("The store is empty, and will be filled." + run.storeCheckSentence())
		case sideDamaged:
			message.First = say("The store's value is damaged, or is someone else's secret." + run.storeCheckSentence())
		}
		var flags []string
		for _, consent := range r.Consents {
			flags = append(flags, flagOf(consent.Attribute), consent.Value)
		}
		condition := "If no authority of the target was dropped after a leak, "
		if len(without(host.Fingerprints(), r.Target.Fingerprints())) > 0 {
			condition = "A node whose signer leaves the host is cut off. If that is acceptable, and no authority " +
				"of the target was dropped after a leak, "
		}
		message.Second = step(condition+"add these flags, which name what is there now:", strings.Join(flags, " "))
		message.More, message.Section = "Whatever is replaced is kept. To check the target", Repair
	}
	return message
}

const sideEmpty, sideDamaged = "empty", "damaged"

// emptyOrDamaged returns "" for a side that holds an authority. A failed read never leads to a RestoreRefusal.
func emptyOrDamaged(side wireshare.Side) string {
	switch {
	case side.State == wireshare.Absent:
		return sideEmpty
	case side.State == wireshare.Unreadable && side.Other.Deployment == "":
		return sideDamaged
	}
	return ""
}

func without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(one string) bool { return slices.Contains(others, one) })
}
