package authority

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// PriorState is what a create inherits from the instance that it replaces.
type PriorState struct {
	model    model
	settings settingsRecord
	// replaced means that this apply has deleted the instance as the first half of a replacement.
	replaced bool
}

type priorRecord = claims.Prior[PriorState]

func claimOn(m model, at storeID, intent claims.Intent) claims.Claim {
	return claims.Claim{
		Kind: claims.Authority, Intent: intent, IDs: at.ids(), Label: "the copy at " + m.store().String(),
		Name: m.Deployment.ValueString(), StateDir: m.resolvedDir(),
	}
}

// stateClaim describes the instance in state.
func (op *operation) stateClaim(ctx context.Context, intent claims.Intent) claims.Claim {
	state := op.state
	var at storeID
	if state.deletesPublished() || !op.private.Replacement.IsZero() {
		// resolveStoreID calls STS, which a plain destroy must not need.
		at = resolveStoreID(ctx, op.connections, state.store())
	}
	claim := claimOn(state, at, intent)
	claim.Accepted = attrs.Fingerprint(state.Fingerprint)
	claim.Missing = state.LocalFingerprint.IsNull() &&
		!state.PublishedFingerprint.Equal(state.Fingerprint)
	if state.deletesPublished() {
		claim.Owner = op.private.Owner + state.ID.ValueString()
	}
	return claim
}

// decisionClaim describes what a decision does to the host and the store.
func (op *operation) decisionClaim(
	t target, observed wireshare.Observation, d wireshare.Decision,
) claims.Claim {
	claim := claimOn(op.assumed, t.storeID, claims.Keep)
	claim.Planned = d.Fingerprint
	if t.creates {
		claim.Intent = claims.Create
	}
	needs := func(what, where, value string) {
		if where != "" {
			claim.Contents = append(claim.Contents,
				claims.Content{Location: "the " + what + " in " + where, Value: value})
		}
	}
	needs("deployment", claim.StateDir, t.deployment)
	// A resource that was imported and never applied may be an existing resource under a new name,
	// just as a created resource may be.
	isNew := t.creates || op.private.Owner == ""
	unconsented := isNew && d.Spends == nil && d.ReplacesPublished == ""
	if isNew {
		claim.Source = claims.Remote
	}
	local := observed.Local.Info
	switch d.Action {
	case wireshare.ActionMint:
		claim.Source = claims.Generate
		needs("deployment", t.storeID.String(), t.deployment)
	case wireshare.ActionPublish:
		claim.Source = claims.Host
		needs("deployment", t.storeID.String(), t.deployment)
		needs("authority", t.storeID.String(), generation(local))
		if unconsented {
			given, _ := consent.Parse(t.settings.AllowReplacingPublished)
			claim.Succeeds = []string{d.Fingerprint, wireshare.Predecessor(local), given.Fingerprint}
		}
	case wireshare.ActionAdopt:
		needs("authority", t.storeID.String(), generation(observed.Published.Info))
		if d.Spends == nil {
			needs("authority", claim.StateDir, d.Fingerprint)
		}
		if unconsented {
			claim.Succeeds = []string{d.Fingerprint}
		}
	}
	if unconsented && op.assumed.storeOnly() && d.Action != wireshare.ActionMint {
		claim.Succeeds = []string{d.Fingerprint, wireshare.Predecessor(observed.Published.Info)}
	}
	return claim
}

// warnOfSharing warns if a new instance has the deployment of a second instance, as when a module's
// default gives two environments one ID. Instances with state_dir are the hosts of one deployment,
// and share its authority on purpose. A refused plan warns too, because the refusal takes the new
// instance for a rename or a move, and does not name the ID.
func (op *operation) warnOfSharing() {
	deployment, intent := op.assumed.Deployment.ValueString(), claims.Keep
	// The first plan of a replacement has already counted the instance.
	if deployment == "" || !op.plan.storeOnly() || op.replacing {
		return
	}
	if op.state.Deployment.ValueString() != deployment { // a create, or a change of the ID
		intent = claims.Create
	}
	if op.deployments.Add(deployment, intent) {
		op.diags.Append(sharedAuthority(deployment))
	}
}

func sharedAuthority(deployment string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Two resources will share one authority", advice.Message{
		Finding: fmt.Sprintf("A new resource and a second resource both have the deployment ID %s. "+
			"Resources with one ID must share one CA and its private key. If they are separate "+
			"environments, give the new environment its own ID before you follow any other advice.",
			deployment),
		Section: "controllers.md#add-a-second-deployment",
	}.String())
}

// generation distinguishes an authority from the same key before a reissue or a retirement.
func generation(info wirecert.Info) string {
	text := fmt.Sprintf("%s (certificate %.8s)", info.Fingerprint, info.CertificateSHA256)
	if info.PreviousFingerprint != "" {
		text += " with previous " + info.PreviousFingerprint
	}
	return text
}

// instanceID finds the instance that a create replaces. While the deployment is unknown, the
// directory alone finds that instance.
func (m *model) instanceID() string {
	switch {
	case m.StateDir.IsUnknown(), m.Deployment.IsUnknown() && m.storeOnly():
		return ""
	case m.Deployment.IsUnknown():
		return m.hostID()
	}
	return m.deploymentID() + " on " + m.hostID()
}

func (m *model) hostID() string       { return "host " + m.resolvedDir() }
func (m *model) deploymentID() string { return "deployment " + m.Deployment.ValueString() }

func (m *model) priorIDs() claims.IDs {
	return claims.IDs{m.instanceID(), m.hostID(), m.deploymentID()}
}

// asPrior returns the record that a replacement of this instance inherits.
func (op *operation) asPrior() priorRecord {
	return priorRecord{Accepted: attrs.Fingerprint(op.state.Fingerprint),
		Consents: op.private.Consents.Ledger, State: PriorState{model: op.state, settings: op.settings}}
}

// prior returns the record of the instance on the same host, or the zero record. Its consents are
// those of the whole deployment, because a replacement may use a different directory.
func (op *operation) prior() priorRecord {
	prior := op.claims.Prior(op.plan.instanceID())
	prior.Consents = prior.Consents.With(op.claims.Prior(op.plan.deploymentID()).Consents)
	return prior
}

// destroyed returns the authority of an instance of the deployment that this apply has destroyed.
func (op *operation) destroyed() (accepted string) {
	if prior := op.claims.Prior(op.plan.deploymentID()); prior.Destroyed {
		return prior.Accepted
	}
	return ""
}
