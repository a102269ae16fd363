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

// PredecessorData is what a create inherits from the instance that it replaces.
type PredecessorData struct {
	model    model
	settings settingsRecord
	// deletedForReplacement means that this apply has deleted the instance as the first half of a
	// replacement.
	deletedForReplacement bool
}

type predecessorRecord = claims.Predecessor[PredecessorData]

func newClaim(m model, id storeID, intent claims.Intent) claims.Claim {
	return claims.Claim{
		Kind:               claims.KindAuthority,
		Intent:             intent,
		ObjectIDs:          id.objectIDs(),
		DisplayName:        "the copy at " + m.store().String(),
		SecretOrDeployment: m.Deployment.ValueString(),
		StateDir:           m.resolvedStateDir(),
	}
}

// claimFromState describes the instance in state.
func (op *operation) claimFromState(ctx context.Context, intent claims.Intent) claims.Claim {
	state := op.state
	var id storeID
	if state.destroyDeletesPublished() || !op.private.Replacement.IsZero() {
		// resolveStoreID calls STS, which a plain destroy must not need.
		id = resolveStoreID(ctx, op.connections, state.store())
	}
	claim := newClaim(state, id, intent)
	claim.AcceptedFingerprint = attrs.Fingerprint(state.Fingerprint)
	claim.AcceptedKeyMissing = state.LocalFingerprint.IsNull() &&
		!state.PublishedFingerprint.Equal(state.Fingerprint)
	if state.destroyDeletesPublished() {
		claim.InstanceIDIfDestroyDeletes = op.private.InstanceID + state.ID.ValueString()
	}
	return claim
}

// claimFromDecision describes what a decision does to the host and the store.
func (op *operation) claimFromDecision(
	resolved resolvedConfig, observed wireshare.Observation, d wireshare.Decision,
) claims.Claim {
	claim := newClaim(op.assumedPlan, resolved.storeID, claims.IntentKeep)
	claim.PlannedFingerprint = d.Fingerprint
	if resolved.isCreate {
		claim.Intent = claims.IntentCreate
	}
	needs := func(what, where, value string) {
		if where != "" {
			claim.RequiredValues = append(claim.RequiredValues,
				claims.RequiredValue{Location: "the " + what + " in " + where, Value: value})
		}
	}
	needs("deployment", claim.StateDir, resolved.deployment)
	// A resource that was imported and never applied may be an existing resource under a new name,
	// just as a created resource may be.
	isNew := resolved.isCreate || op.private.InstanceID == ""
	unconsented := isNew && d.Spends == nil && d.ReplacesPublished == ""
	if isNew {
		claim.KeySource = claims.KeyFromRemoteObject
	}
	local := observed.Local.Info
	switch d.Action {
	case wireshare.ActionMint:
		claim.KeySource = claims.KeyIsNew
		needs("deployment", resolved.storeID.String(), resolved.deployment)
	case wireshare.ActionPublish:
		claim.KeySource = claims.KeyFromHost
		needs("deployment", resolved.storeID.String(), resolved.deployment)
		needs("authority", resolved.storeID.String(), describeAuthorityVersion(local))
		if unconsented {
			given, _ := consent.Parse(resolved.decisionSettings.AllowReplacingPublished)
			claim.ReplaceableKeys = []string{d.Fingerprint, wireshare.Predecessor(local), given.Fingerprint}
		}
	case wireshare.ActionAdopt:
		needs("authority", resolved.storeID.String(), describeAuthorityVersion(observed.Published.Info))
		if d.Spends == nil {
			needs("authority", claim.StateDir, d.Fingerprint)
		}
		if unconsented {
			claim.ReplaceableKeys = []string{d.Fingerprint}
		}
	}
	if unconsented && op.assumedPlan.managesStoreOnly() && d.Action != wireshare.ActionMint {
		claim.ReplaceableKeys = []string{d.Fingerprint, wireshare.Predecessor(observed.Published.Info)}
	}
	return claim
}

// warnOfSharedDeployment warns if a new instance has the deployment of a second instance, as when a
// module's default gives two environments one ID. Instances with state_dir are the hosts of one
// deployment, and share its authority on purpose. A refused plan warns too, because the refusal
// takes the new instance for a rename or a move, and does not name the ID.
func (op *operation) warnOfSharedDeployment() {
	deployment, intent := op.assumedPlan.Deployment.ValueString(), claims.IntentKeep
	// The first plan of a replacement has already counted the instance.
	if deployment == "" || !op.plan.managesStoreOnly() || op.isCreateOfReplacement {
		return
	}
	if op.state.Deployment.ValueString() != deployment { // a create, or a change of the ID
		intent = claims.IntentCreate
	}
	if op.deployments.AddInstance(deployment, intent) {
		op.diags.Append(sharedAuthorityWarning(deployment))
	}
}

func sharedAuthorityWarning(deployment string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Two resources will share one authority", advice.Message{
		Finding: fmt.Sprintf("A new resource and a second resource both have the deployment ID %s. "+
			"Resources with one ID must share one CA and its private key. If they are separate "+
			"environments, give the new environment its own ID before you follow any other advice.",
			deployment),
		Section: "controllers.md#add-a-second-deployment",
	}.String())
}

// describeAuthorityVersion names an authority with its certificate and its previous authority,
// because a reissue or a retirement leaves the fingerprint unchanged.
func describeAuthorityVersion(info wirecert.Info) string {
	text := fmt.Sprintf("%s (certificate %.8s)", info.Fingerprint, info.CertificateSHA256)
	if info.PreviousFingerprint != "" {
		text += " with previous " + info.PreviousFingerprint
	}
	return text
}

// instanceLookupKey is the key under which a create finds its predecessor in the registry. While
// the deployment is unknown, the key names only the directory.
func (m *model) instanceLookupKey() string {
	switch {
	case m.StateDir.IsUnknown(), m.Deployment.IsUnknown() && m.managesStoreOnly():
		return ""
	case m.Deployment.IsUnknown():
		return m.hostLookupKey()
	}
	return m.deploymentLookupKey() + " on " + m.hostLookupKey()
}

func (m *model) hostLookupKey() string       { return "host " + m.resolvedStateDir() }
func (m *model) deploymentLookupKey() string { return "deployment " + m.Deployment.ValueString() }

func (m *model) predecessorLookupKeys() claims.ObjectIDs {
	return claims.ObjectIDs{m.instanceLookupKey(), m.hostLookupKey(), m.deploymentLookupKey()}
}

// asPredecessor returns the record that a replacement of this instance inherits.
func (op *operation) asPredecessor() predecessorRecord {
	return predecessorRecord{
		AcceptedFingerprint: attrs.Fingerprint(op.state.Fingerprint),
		SpentConsents:       op.private.Consents.Ledger,
		ResourceData:        PredecessorData{model: op.state, settings: op.storeSettings},
	}
}

// findPredecessor returns the record of the instance on the same host, or the zero record. Its
// consents are those of the whole deployment, because a replacement may use a different directory.
func (op *operation) findPredecessor() predecessorRecord {
	predecessor := op.claims.Predecessor(op.plan.instanceLookupKey())
	predecessor.SpentConsents = predecessor.SpentConsents.With(
		op.claims.Predecessor(op.plan.deploymentLookupKey()).SpentConsents)
	return predecessor
}

// destroyedPredecessorFingerprint returns the authority of an instance of the deployment that this
// apply has destroyed.
func (op *operation) destroyedPredecessorFingerprint() (accepted string) {
	if predecessor := op.claims.Predecessor(op.plan.deploymentLookupKey()); predecessor.Destroyed {
		return predecessor.AcceptedFingerprint
	}
	return ""
}
