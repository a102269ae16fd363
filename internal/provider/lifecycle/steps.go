// Package lifecycle holds what both resources do in the same way: loading a request and private
// state, the checks around a create, a replacement and a destroy, and taking over foreign state.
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

// PolicyRetain is the default deletion_policy: destroy only removes the instance from state.
const PolicyRetain = "retain"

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

// Steps are the shared lifecycle steps for one framework call on one resource instance. Errors
// are returned, for Diagnostic to explain. Warnings go to Diags.
type Steps[S any] struct {
	Claims  *claims.Registry[S]
	Private *Private
	Diags   *diag.Diagnostics
}

// BeginPlan lets the registry see whether this plan belongs to a new run.
func (s Steps[S]) BeginPlan(state tfsdk.State) {
	call := claims.PlanningExisting
	if state.Raw.IsNull() {
		call = claims.PlanningCreate
	}
	s.Claims.BeginCall(call, s.Private.Run)
}

// Refresh registers a refreshed instance. Terraform 1.9 to 1.11 plan a destroy before the refresh,
// so a destroy that is already planned is registered again if the key turns out to be missing.
func (s Steps[S]) Refresh(claim claims.Claim) error {
	if end, planned := s.PlannedEnd(claim); planned && claim.Missing {
		end.Missing = true
		return cmp.Or(s.Claims.Register(claim), s.Claims.Register(end))
	}
	return s.Claims.Register(claim)
}

// PlannedEnd returns the destroy of the instance, if Terraform has already planned a destroy.
func (s Steps[S]) PlannedEnd(claim claims.Claim) (end claims.Claim, planned bool) {
	for _, other := range s.Claims.Planned(claim) {
		if other.Ends() && other.StateDir == claim.StateDir {
			return other, true
		}
	}
	return claims.Claim{}, false
}

// PlanCreate registers a new instance and leaves a Replacement for the delete that may come with
// the create. location is the text of the arguments that select the remote object.
func (s Steps[S]) PlanCreate(claim claims.Claim, location string, policy types.String) error {
	first := s.Private.PlannedLocation
	s.Private.PlannedLocation, claim.Replacement = "", first != ""
	s.Private.Replacement = Replacement{
		IDs: claim.IDs, Unknown: claim.Unknown, Name: claim.Name, StateDir: claim.StateDir,
		Retains: retains(policy), Found: claim.Planned,
	}
	switch {
	case claim.Replacement && first != location:
		// ignore_changes applies to the first plan of a replacement, but not to its create.
		return &IgnoredError{"The replacement would manage a different object than the plan compared"}
	case claim.Replacement && claim.Name == "" && !s.Claims.Refreshed():
		return ErrReplacementUnread
	}
	return s.Claims.Register(claim)
}

// PlanReplacement checks the first half of a replacement that a changed argument causes.
func (s Steps[S]) PlanReplacement(
	claim claims.Claim, change *ChangedError, policy types.String,
) error {
	switch {
	case !s.Claims.Refreshed(): // this may be an apply whose plan showed an update
		return change
	case claim.Owner != "" && retains(policy):
		return &RetainsTooLateError{claim.Label, change.Argument}
	}
	return nil
}

// PlanDestroy registers the end of an instance. With create_before_destroy, Terraform plans the
// destroy again during apply, after the create. The create's result is then checked instead.
func (s Steps[S]) PlanDestroy(claim claims.Claim) error {
	s.Private.Replacement = Replacement{}
	if applied := s.Claims.Applied(claim); len(applied) > 0 {
		return s.checkSuccessors(claim, applied)
	}
	claim.Intent = claims.Forget
	if claim.Owner != "" {
		claim.Intent = claims.Delete
	}
	return s.Claims.Register(claim)
}

// AfterApply records a successful create or update, and clears what only the plan needed.
func (s Steps[S]) AfterApply(claim claims.Claim) {
	s.Claims.RecordApplied(claim)
	s.Private.Refresh, s.Private.Replacement = Refreshed, Replacement{}
}

// BeforeDelete refuses to drop the state's last record of an accepted key. A delete records its
// Prior before this check, and a create registers its claim before reading that Prior, so at least
// one of the two detects the other. isMissing reads the remote object, and is called only if a
// create has begun without finishing.
func (s Steps[S]) BeforeDelete(claim claims.Claim, isMissing func() bool) error {
	claim.Intent, claim.Owner, claim.Missing = claims.Forget, "", false
	// Later creates must see this claim. A conflict is ignored, because earlier creates are checked
	// below by their results.
	_ = s.Claims.Register(claim)
	if applied := s.Claims.Applied(claim); len(applied) > 0 {
		return s.checkSuccessors(claim, applied)
	}
	creates := func(other claims.Claim) bool { // count an authority's create only if it mints
		return other.Intent == claims.Create &&
			(other.Kind == claims.GossipKey || other.Source == claims.Generate)
	}
	if claim.Accepted != "" && slices.ContainsFunc(s.Claims.Planned(claim), creates) && isMissing() {
		return MissingKey(claim)
	}
	return nil
}

// SkipsDeletion reports whether the remote object must stay for a different instance, and if so
// adds a warning.
func (s Steps[S]) SkipsDeletion(claim claims.Claim) bool {
	next := s.Private.Replacement
	// An update that changes an authority's store keeps the old copy, so a replacement does the same.
	continues := func(name, stateDir string) bool {
		return claim.Kind == claims.Authority && name == claim.Name && stateDir == claim.StateDir
	}
	var reason skipReason
	for _, applied := range s.Claims.Applied(claim) {
		if applied.IDs.Overlap(claim.IDs) {
			reason = usedByOther
		} else if applied.Intent == claims.Create && continues(applied.Name, applied.StateDir) {
			reason = cmp.Or(reason, replacedElsewhere)
		}
	}
	switch {
	case next.Unknown:
		reason = replacementUnknown
	case next.IDs.Overlap(claim.IDs):
		reason = usedByReplacement
	case next.Retains, continues(next.Name, next.StateDir):
		reason = replacedElsewhere
	case reason == "":
		return false
	}
	s.Diags.Append(deletionSkipped(claim.Label, reason))
	return true
}

// checkSuccessors compares an instance that is being destroyed with the creates that ran before
// Terraform's first call about that instance.
func (s Steps[S]) checkSuccessors(old claims.Claim, applied []claims.Claim) error {
	for _, next := range applied {
		switch {
		case next.Intent != claims.Create, !old.SharesKey(&next), old.Accepted == "",
			old.Accepted == next.Planned, slices.Contains(next.Succeeds, old.Accepted):
		case next.Source == claims.Generate, old.Kind == claims.Authority && next.Succeeds != nil:
			return &SuccessorError{old, next.Planned}
		case old.Kind == claims.GossipKey:
			s.Diags.Append(successorAdoptedOtherKey(old, next.Planned))
		}
	}
	return nil
}

func retains(policy types.String) bool {
	return policy.IsUnknown() || policy.ValueString() == PolicyRetain
}
