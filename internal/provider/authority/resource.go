package authority

import (
	"context"
	"errors"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

var (
	_ resource.ResourceWithConfigure      = (*authorityResource)(nil)
	_ resource.ResourceWithValidateConfig = (*authorityResource)(nil)
	_ resource.ResourceWithModifyPlan     = (*authorityResource)(nil)
	_ resource.ResourceWithImportState    = (*authorityResource)(nil)
	_ resource.ResourceWithIdentity       = (*authorityResource)(nil)
	_ resource.ResourceWithMoveState      = (*authorityResource)(nil)
)

// NewResource returns billet_wire_authority.
func NewResource() resource.Resource { return &authorityResource{} }

// ProviderData is what the resource needs from the configured provider.
type ProviderData interface {
	Connections() *connection.Connections
	AuthorityClaims() *claims.Registry[PredecessorData]
	Deployments() *claims.DeploymentTracker
}

type authorityResource struct {
	connections *connection.Connections
	claims      *claims.Registry[PredecessorData]
	deployments *claims.DeploymentTracker
}

// operation is one framework call on one resource instance. Its methods return errors, which
// reportAndSavePrivate turns into diagnostics, and add warnings to diags.
type operation struct {
	*authorityResource
	config, plan, state model
	private             privateState
	// storeSettings is the record of the store's settings, in whichever form private state holds it.
	storeSettings settingsRecord
	// assumedPlan is the plan, with the values in state standing in for an unknown location.
	assumedPlan model
	// plannedAWSScope is the AWS region and account of the store that resolveConfig saw last.
	plannedAWSScope awsScope
	// isCreateOfReplacement means that this plan of a create follows the plan of the instance that it
	// replaces.
	isCreateOfReplacement bool
	diags                 *diag.Diagnostics
}

func (r *authorityResource) Metadata(
	_ context.Context, req resource.MetadataRequest, resp *resource.MetadataResponse,
) {
	resp.TypeName = req.ProviderTypeName + "_wire_authority"
	resp.ResourceBehavior.MutableIdentity = true // the store may change in place
}

func (r *authorityResource) Schema(
	ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse,
) {
	resp.Schema = resourceSchema(ctx)
}

func (r *authorityResource) Configure(
	_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse,
) {
	if data, ok := req.ProviderData.(ProviderData); ok {
		r.connections, r.claims = data.Connections(), data.AuthorityClaims()
		r.deployments = data.Deployments()
	} else {
		r.claims = claims.NewRegistry[PredecessorData]()
	}
}

// ValidateConfig refuses a file store inside state_dir.
func (r *authorityResource) ValidateConfig(
	ctx context.Context, req resource.ValidateConfigRequest, resp *resource.ValidateConfigResponse,
) {
	var config model
	resp.Diagnostics.Append(attrs.Get(ctx, req.Config, &config)...)
	if err := checkStoreOutsideStateDir(config.expandedStateDir(), config.store()); err != nil {
		resp.Diagnostics.Append(storeInsideStateDirDiagnostic(err))
	}
}

// ModifyPlan shows what apply would do, or refuses. It never writes. Terraform calls ModifyPlan
// again during apply, without the result of the first call.
func (r *authorityResource) ModifyPlan(
	ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse,
) {
	op := r.newOperation(ctx, lifecycle.Request{
		Config: req.Config, Plan: req.Plan, State: req.State, Private: req.Private}, &resp.Diagnostics)
	if resp.Diagnostics.HasError() {
		return
	}
	ctx, cancel := attrs.WithReadTimeout(ctx, op.plan.Timeouts)
	defer cancel()
	op.sharedSteps().BeginPlan(req.State)
	proposed := op.plan
	if !req.Plan.Raw.IsNull() { // first, because an unknown value would count as a change
		op.plan.RefreshFailedAt = types.StringNull()
	}
	var err error
	switch {
	case req.Plan.Raw.IsNull():
		err = op.planDestroy(ctx, op.claimFromState(ctx, claims.IntentForget))
	case op.config.checkRequiredArguments() != nil:
		err = op.config.checkRequiredArguments()
	case req.State.Raw.IsNull():
		err = op.planCreate(ctx)
	case op.deploymentOrStateDirChange() != nil:
		err = op.planReplacement(ctx)
	default:
		err = op.planUpdate(ctx)
	}
	if !req.Plan.Raw.IsNull() {
		op.warnOfSharedDeployment()
	}
	op.reportAndSavePrivate(ctx, err, resp.Private)
	resp.Diagnostics.Append(attrs.Set(ctx, &resp.Plan, proposed, op.plan)...)
}

// Create mints, publishes or adopts, and repeats every check of the plan.
func (r *authorityResource) Create(
	ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse,
) {
	op := r.newOperation(ctx, lifecycle.Request{
		Config: req.Config, Plan: req.Plan, Private: resp.Private}, &resp.Diagnostics)
	timeout, diags := attrs.Timeout(ctx, op.plan.Timeouts.Create)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	op.claims.BeginCall(claims.CallCreate, op.private.LastApplyRunID)
	err := op.create(ctx, timeout)
	if err == nil || !op.state.Fingerprint.IsNull() {
		op.plan.setTagsAllIfUnknown(op.storeSettings)
		resp.Diagnostics.Append(resp.State.Set(ctx, attrs.Whole(ctx, op.plan))...)
		resp.Diagnostics.Append(lifecycle.SetIdentity(ctx, resp.Identity, op.plan.identity())...)
	}
	op.private.LastApplyRunID = op.claims.RecordInstanceApplied()
	op.reportAndSavePrivate(ctx, err, resp.Private)
}

// Read records both sides, without a lock. An unreadable side is a warning here and an error in the
// plan. A missing authority stays in state, so that no plan mints a new authority.
func (r *authorityResource) Read(
	ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse,
) {
	op := r.newOperation(ctx,
		lifecycle.Request{State: req.State, Private: req.Private}, &resp.Diagnostics)
	if resp.Diagnostics.HasError() {
		return
	}
	ctx, cancel := attrs.WithReadTimeout(ctx, op.state.Timeouts)
	defer cancel()
	resp.Diagnostics.Append(op.state.refreshIdentity(ctx, resp.Identity)...)
	stored := op.state // after a failed refresh, at least refresh_failed_at changes
	op.copyLastKnownSettingsTo(ctx, &op.state)
	op.claims.BeginCall(claims.CallRead, op.private.LastApplyRunID)
	err := op.read(ctx)
	if errors.Is(err, errNotFound) {
		resp.State.RemoveResource(ctx)
		return
	}
	op.hideStaleLiveValues()
	op.reportAndSavePrivate(ctx, err, resp.Private)
	resp.Diagnostics.Append(attrs.Set(ctx, &resp.State, stored, op.state)...)
}

// Update does what the plan showed, or stops if either side has changed since.
func (r *authorityResource) Update(
	ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse,
) {
	op := r.newOperation(ctx, lifecycle.Request{
		Config: req.Config, Plan: req.Plan, State: req.State, Private: req.Private}, &resp.Diagnostics)
	timeout, diags := attrs.Timeout(ctx, op.plan.Timeouts.Update)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	op.copyLastKnownSettingsTo(ctx, &op.state) // -refresh=false has skipped Read
	err := op.update(ctx, timeout)
	op.private.LastApplyRunID = op.claims.RecordInstanceApplied()
	op.reportAndSavePrivate(ctx, err, resp.Private)
	if _, onlySettings := errors.AsType[*storeSettingsError](err); onlySettings ||
		!resp.Diagnostics.HasError() {
		op.plan.setTagsAllIfUnknown(op.storeSettings)
		if onlySettings {
			op.copyLastKnownSettingsTo(ctx, &op.plan)
		}
		resp.Diagnostics.Append(resp.State.Set(ctx, attrs.Whole(ctx, op.plan))...)
		resp.Diagnostics.Append(lifecycle.SetIdentity(ctx, resp.Identity, op.plan.identity())...)
	}
}

// Delete removes the resource from state. Under deletion_policy = "delete_published" it also
// deletes the accepted copy that this resource published. Delete never touches the host.
func (r *authorityResource) Delete(
	ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse,
) {
	op := r.newOperation(ctx,
		lifecycle.Request{State: req.State, Private: req.Private}, &resp.Diagnostics)
	timeout, diags := attrs.Timeout(ctx, op.state.Timeouts.Delete)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	op.reportAndSavePrivate(ctx, op.delete(ctx, timeout), resp.Private)
	op.claims.RecordInstanceApplied()
}

func (r *authorityResource) newOperation(
	ctx context.Context, req lifecycle.Request, diags *diag.Diagnostics,
) *operation {
	op := &operation{authorityResource: r, diags: diags}
	diags.Append(lifecycle.LoadModels(ctx, req, &op.config, &op.plan, &op.state)...)
	diags.Append(op.private.Load(ctx, req.Private)...)
	op.state.appliedAWSScope = op.private.AppliedAWSScope
	op.state.previousAuthorityAtApply = op.private.PreviousAuthorityAtApply
	op.state.restoreStaleLiveValues(op.private.StaleLiveValues)
	op.storeSettings = op.loadSettingsRecord()
	op.assumedPlan = op.plan
	// A placeholder in the store may quote the deployment ID.
	r.connections.Show(op.state.Deployment.ValueString(), op.plan.Deployment.ValueString())
	return op
}

// reportAndSavePrivate reports the error and saves private state. A failed call may have spent a
// consent.
func (op *operation) reportAndSavePrivate(
	ctx context.Context, err error, private lifecycle.PrivateData,
) {
	op.diags.Append(op.errorDiagnostics(err)...)
	op.diags.Append(op.private.Save(ctx, private)...)
}

func (op *operation) sharedSteps() lifecycle.SharedSteps[PredecessorData] {
	return lifecycle.SharedSteps[PredecessorData]{
		Claims: op.claims, Private: &op.private.SharedPrivateState, Diags: op.diags}
}
