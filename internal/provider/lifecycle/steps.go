// Package lifecycle holds what both resources do in the same way: loading a request and private
// state, the checks around a create, a replacement and a destroy, and building the state of an
// import or a move.
//
// "The Terraform layer" in DESIGN.md defines the terms that this package uses.
package lifecycle

import (
	"cmp"
	"context"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
)

// DeletionPolicyRetain is the default deletion_policy: destroy only removes the instance from
// state.
const DeletionPolicyRetain = "retain"

// Request holds the parts of a framework request. A part that the call lacks stays zero.
type Request struct {
	Config  tfsdk.Config
	Plan    tfsdk.Plan
	State   tfsdk.State
	Private PrivateData
}

// LoadModels decodes a request. A read or a destroy has neither configuration nor plan, so the
// state stands in for both. A create has the zero state.
func LoadModels[M any](ctx context.Context, req Request, config, plan, state *M) diag.Diagnostics {
	var diags diag.Diagnostics
	if !req.State.Raw.IsNull() {
		diags = attrs.Get(ctx, req.State, state)
	}
	if req.Plan.Raw.IsNull() {
		*config, *plan = *state, *state
		return diags
	}
	return slices.Concat(diags, attrs.Get(ctx, req.Config, config), attrs.Get(ctx, req.Plan, plan))
}

// SharedSteps are the shared lifecycle steps for one framework call on one resource instance.
// Errors are returned, for ErrorDiagnostic to explain. Warnings go to Diags.
type SharedSteps[S any] struct {
	Claims  *claims.Registry[S]
	Private *SharedPrivateState
	Diags   *diag.Diagnostics
}

// BeginPlan lets the registry see whether this plan belongs to a new run.
func (s SharedSteps[S]) BeginPlan(state tfsdk.State) {
	call := claims.CallPlanExisting
	if state.Raw.IsNull() {
		call = claims.CallPlanCreate
	}
	s.Claims.BeginCall(call, s.Private.LastApplyRunID)
}

// RegisterRefresh registers a refreshed instance. Terraform 1.9 to 1.11 plan a destroy before the
// refresh, so a destroy that is already planned is registered again if the key turns out to be
// missing.
func (s SharedSteps[S]) RegisterRefresh(claim claims.Claim) error {
	if destroy, planned := s.FindPlannedDestroy(claim); planned && claim.AcceptedKeyMissing {
		destroy.AcceptedKeyMissing = true
		return cmp.Or(s.Claims.Register(claim), s.Claims.Register(destroy))
	}
	return s.Claims.Register(claim)
}

// FindPlannedDestroy returns the destroy of the instance, if Terraform has already planned a
// destroy.
func (s SharedSteps[S]) FindPlannedDestroy(
	claim claims.Claim,
) (destroy claims.Claim, planned bool) {
	for _, other := range s.Claims.PlannedChanges(claim) {
		if other.IsDestroy() && other.StateDir == claim.StateDir {
			return other, true
		}
	}
	return claims.Claim{}, false
}

// RegisterCreate registers a new instance and leaves a PlannedReplacement for the delete that may
// come with the create. locationText is the text of the arguments that select the remote object.
func (s SharedSteps[S]) RegisterCreate(
	claim claims.Claim, locationText string, policy types.String,
) error {
	first := s.Private.PlannedLocationText
	s.Private.PlannedLocationText, claim.PartOfReplacement = "", first != ""
	s.Private.Replacement = PlannedReplacement{
		ObjectIDs:          claim.ObjectIDs,
		ObjectUnknown:      claim.ObjectUnknown,
		SecretOrDeployment: claim.SecretOrDeployment,
		StateDir:           claim.StateDir,
		MayRetainOnDestroy: mayRetainOnDestroy(policy),
		PrimaryKeyAtPlan:   claim.PlannedFingerprint,
	}
	switch {
	case claim.PartOfReplacement && first != locationText:
		// ignore_changes applies to the first plan of a replacement, but not to its create.
		return &LocationIgnoredError{
			"The replacement would manage a different object than the plan compared"}
	case claim.PartOfReplacement && claim.SecretOrDeployment == "" && !s.Claims.AnyInstanceRefreshed():
		return ErrReplacementNeedsRefresh
	}
	return s.Claims.Register(claim)
}

// CheckReplacementPlan checks the first half of a replacement that a changed argument causes.
func (s SharedSteps[S]) CheckReplacementPlan(
	claim claims.Claim, change *LocationChangedError, policy types.String,
) error {
	switch {
	case !s.Claims.AnyInstanceRefreshed(): // this may be an apply whose plan showed an update
		return change
	case claim.InstanceIDIfDestroyDeletes != "" && mayRetainOnDestroy(policy):
		return &RetainPolicyNotAppliedError{claim.DisplayName, change.Argument}
	}
	return nil
}

// RegisterDestroy registers that an instance leaves the state. With create_before_destroy,
// Terraform plans the destroy again during apply, after the create. The create's result is then
// checked instead.
func (s SharedSteps[S]) RegisterDestroy(claim claims.Claim) error {
	s.Private.Replacement = PlannedReplacement{}
	if applied := s.Claims.AppliedChanges(claim); len(applied) > 0 {
		return s.checkAppliedReplacements(claim, applied)
	}
	claim.Intent = claims.IntentForget
	if claim.InstanceIDIfDestroyDeletes != "" {
		claim.Intent = claims.IntentDelete
	}
	return s.Claims.Register(claim)
}

// RecordApply records a successful create or update, and clears what only the plan needed.
func (s SharedSteps[S]) RecordApply(claim claims.Claim) {
	s.Claims.RecordApplied(claim)
	s.Private.RefreshStatus, s.Private.Replacement = Refreshed, PlannedReplacement{}
}

// CheckBeforeDelete refuses to drop the state's last record of an accepted key.
//
// A create may run at the same time as the delete, so the caller must first record the deleted
// instance with RecordPredecessor. A create registers its claim before it looks for that record.
// Either the create then finds the record, or this check finds the create's claim.
//
// isMissing reads the remote object, and is called only if a create has begun without finishing.
func (s SharedSteps[S]) CheckBeforeDelete(claim claims.Claim, isMissing func() bool) error {
	claim.Intent = claims.IntentForget
	claim.InstanceIDIfDestroyDeletes = ""
	claim.AcceptedKeyMissing = false
	// Later creates must see this claim. A conflict is ignored, because earlier creates are checked
	// below by their results.
	_ = s.Claims.Register(claim)
	if applied := s.Claims.AppliedChanges(claim); len(applied) > 0 {
		return s.checkAppliedReplacements(claim, applied)
	}
	creates := func(other claims.Claim) bool { // count an authority's create only if it mints
		return other.Intent == claims.IntentCreate &&
			(other.Kind == claims.KindGossipKey || other.KeySource == claims.KeyIsNew)
	}
	if claim.AcceptedFingerprint != "" &&
		slices.ContainsFunc(s.Claims.PlannedChanges(claim), creates) && isMissing() {
		return WouldRegenerateKeyError(claim)
	}
	return nil
}

// SkipsDeletion reports whether the remote object must stay for a different instance, and if so
// adds a warning.
func (s SharedSteps[S]) SkipsDeletion(claim claims.Claim) bool {
	next := s.Private.Replacement
	// An update that changes an authority's store keeps the old copy, so a replacement does the same.
	continues := func(name, stateDir string) bool {
		return claim.Kind == claims.KindAuthority && name == claim.SecretOrDeployment &&
			stateDir == claim.StateDir
	}
	var reason deletionSkipReason
	for _, applied := range s.Claims.AppliedChanges(claim) {
		if applied.ObjectIDs.Overlap(claim.ObjectIDs) {
			reason = usedByOtherResource
		} else if applied.Intent == claims.IntentCreate &&
			continues(applied.SecretOrDeployment, applied.StateDir) {
			reason = cmp.Or(reason, replacedByOtherObject)
		}
	}
	switch {
	case next.ObjectUnknown:
		reason = mayBeUsedByReplacement
	case next.ObjectIDs.Overlap(claim.ObjectIDs):
		reason = usedByReplacement
	case next.MayRetainOnDestroy, continues(next.SecretOrDeployment, next.StateDir):
		reason = replacedByOtherObject
	case reason == "":
		return false
	}
	s.Diags.Append(deletionSkippedWarning(claim.DisplayName, reason))
	return true
}

// checkAppliedReplacements compares an instance that is being destroyed with the creates that ran
// before Terraform's first call about that instance.
func (s SharedSteps[S]) checkAppliedReplacements(old claims.Claim, applied []claims.Claim) error {
	for _, next := range applied {
		switch {
		case next.Intent != claims.IntentCreate, !old.MustShareKey(&next), old.AcceptedFingerprint == "",
			old.AcceptedFingerprint == next.PlannedFingerprint,
			slices.Contains(next.ReplaceableKeys, old.AcceptedFingerprint):
		case next.KeySource == claims.KeyIsNew,
			old.Kind == claims.KindAuthority && next.ReplaceableKeys != nil:
			return &KeyReplacedError{old, next.PlannedFingerprint}
		case old.Kind == claims.KindGossipKey:
			s.Diags.Append(otherKeyAdoptedWarning(old, next.PlannedFingerprint))
		}
	}
	return nil
}

func mayRetainOnDestroy(policy types.String) bool {
	return policy.IsUnknown() || policy.ValueString() == DeletionPolicyRetain
}
