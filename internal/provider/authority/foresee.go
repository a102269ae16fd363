package authority

import (
	"cmp"
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/provider/run"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// foreseeAll fills in what all choices that are not refused agree on, and leaves the rest unknown.
// It says whether there is such a choice.
func (m *model) foreseeAll(seen wireshare.Observation, choices []choice, newStore bool) bool {
	before, found := *m, false
	for _, one := range choices {
		if one.err != nil {
			continue
		}
		foreseen := before
		foreseen.foresee(seen, one.decision, newStore)
		if found {
			m.blur(foreseen)
			continue
		}
		*m, found = foreseen, true
	}
	return found
}

// foresee fills in what is known of the outcome: all but the outcome itself and the time, for what
// is published or adopted has been read. Of a minted authority nothing is known.
func (m *model) foresee(
	seen wireshare.Observation, decision wireshare.Decision, newStore bool,
) {
	if decision.Action == wireshare.ActionMint {
		m.unknown()
		return
	}
	m.observe(seen)
	accepted := types.StringValue(decision.Fingerprint)
	changed := newStore || !accepted.Equal(m.Fingerprint)
	m.Fingerprint = accepted
	switch {
	case seen.Local.State == wireshare.NoHost:
		m.present(seen.Published)
		changed = changed || decision.Action == wireshare.ActionAdopt
	case decision.Action == wireshare.ActionPublish:
		m.PublishedFingerprint = m.LocalFingerprint
		m.PublishedPreviousFingerprint = m.LocalPreviousFingerprint
		m.PublishedAt = types.StringUnknown()
		changed = true
	case decision.Action == wireshare.ActionAdopt:
		m.LocalFingerprint = m.PublishedFingerprint
		m.LocalPreviousFingerprint = m.PublishedPreviousFingerprint
		m.present(seen.Published)
		changed = true
	}
	if changed {
		m.Outcome = types.StringUnknown()
		m.ReplacedFingerprint = replaced(decision)
	}
}

// replaced is what the decision lets go. A plan to create hands apply nothing but its values: this
// one keeps a consent from replacing what came after the plan.
func replaced(d wireshare.Decision) types.String {
	switch {
	case d.ReplacesLocal != "":
		return types.StringValue(d.ReplacesLocal)
	case d.ReplacesPublished != "":
		return types.StringValue(d.ReplacesPublished)
	}
	return types.StringNull()
}

// planPublish notes what a host is to hold, and what is to be published. It refuses a second
// deployment or authority at the same place, and to publish another authority than the one that an
// object had accepted which this run ends.
func (r *authority) planPublish(
	a aim, terms model, existing bool, first choice, seen wireshare.Observation,
) diag.Diagnostics {
	thisRun, deployment := r.Connections.ThisRun(), terms.Deployment.ValueString()
	local, at := seen.Local.Info, a.place.String() // with its account
	there := run.Of("the authority at " + at)
	if other := thisRun.PlanFor(hostOf(terms), deployment); other != "" {
		return tf.One(oneHostForTwo(terms, other))
	}
	one := first.decision
	if first.err == nil && one.Action == wireshare.ActionAdopt {
		if one.Spends == nil && !terms.storeOnly() {
			held := run.Of("the authority of host " + wireshare.ResolvePath(terms.dir()))
			if other := thisRun.PlanFor(held, one.Fingerprint); other != "" {
				return tf.One(adoptsTwo(terms, other, one.Fingerprint))
			}
		}
		found := generation(seen.Published.Info)
		if other := thisRun.PlanFor(there, found); other != "" {
			return tf.One(publishesTwo(terms, other, found))
		}
	}
	if first.err != nil || !publishes(first.decision) {
		return nil
	}
	published := first.decision.Fingerprint
	if other := thisRun.PlanFor(run.Of(at), deployment); other != "" {
		return tf.One(oneStoreForTwo(terms, other))
	}
	if published == "" { // it is made by apply
		return nil
	}
	if other := thisRun.PlanFor(there, generation(local)); other != "" {
		return tf.One(publishesTwo(terms, other, generation(local)))
	}
	if existing || first.decision.ReplacesPublished != "" || first.decision.Spends != nil {
		return nil
	}
	// At apply the create knows nothing of the object before it, and its consent spends nothing.
	ended := thisRun.PlanTake(deploymentOf(deployment), published, local.Replaces,
		local.PreviousFingerprint, a.settings.AllowReplacingPublished)
	if ended != "" {
		return tf.One(takesAnother(terms, ended, published, false))
	}
	return nil
}

// generation tells an authority from what it was before its certificate was issued anew, or its
// previous one retired.
func generation(i wirecert.Info) string {
	text := fmt.Sprintf("%s (certificate %.8s)", i.Fingerprint, i.CertificateSHA256)
	if i.PreviousFingerprint != "" {
		text += ", which retires " + i.PreviousFingerprint
	}
	return text
}

// takes is what a new object is planned to adopt without a consent, for the destroy of the object
// that it replaces: a plan without a refresh knows nothing of what that one has accepted.
type takes struct {
	Deployment, Fingerprint string
	// Instead lists the authorities that Fingerprint may replace. It is set when the authority comes
	// from the host, and in store-only mode.
	Instead []string
	// Spends is the consent that it needs, and all that there is then.
	Spends *consent.Use
}

// notePublished notes for the destroy of a tainted object what its replacement publishes, or the
// consent that it spends. Terraform plans that one as if there had never been any, unless it
// refreshes: then planPublish judges it.
func notePublished(
	ctx context.Context, private tf.PrivateWriter, a aim, one choice, local wirecert.Info,
) diag.Diagnostics {
	if one.err == nil && one.decision.Spends != nil {
		return tf.NoteValue(ctx, private, takesNote, takes{Spends: one.decision.Spends})
	}
	if one.err != nil || one.decision.Action != wireshare.ActionPublish ||
		one.decision.ReplacesPublished != "" {
		return nil
	}
	consented, _ := consent.Parse(a.settings.AllowReplacingPublished)
	replaced := cmp.Or(local.Replaces, local.PreviousFingerprint)
	return tf.NoteValue(ctx, private, takesNote, takes{
		Deployment: a.deployment, Fingerprint: local.Fingerprint,
		Instead: []string{local.Fingerprint, replaced, consented.Fingerprint}})
}
