package memberlist

import (
	"cmp"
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
	_ resource.ResourceWithConfigure      = (*secretResource)(nil)
	_ resource.ResourceWithValidateConfig = (*secretResource)(nil)
	_ resource.ResourceWithModifyPlan     = (*secretResource)(nil)
	_ resource.ResourceWithImportState    = (*secretResource)(nil)
	_ resource.ResourceWithIdentity       = (*secretResource)(nil)
	_ resource.ResourceWithMoveState      = (*secretResource)(nil)
)

// NewResource returns billet_memberlist_secret.
func NewResource() resource.Resource { return &secretResource{} }

// ProviderData is what the resource needs from the configured provider.
type ProviderData interface {
	Connections() *connection.Connections
	SecretClaims() *claims.Registry[PredecessorData]
}

type secretResource struct {
	connections *connection.Connections
	claims      *claims.Registry[PredecessorData]
}

// operation is one framework call on one resource instance. Its methods send the requests and
// register the claims, and assign each step's result to the embedded instance. They return errors,
// which reportAndSavePrivate turns into diagnostics, and add warnings to diags.
type operation struct {
	*secretResource
	instance
	diags *diag.Diagnostics
}

func (r *secretResource) Metadata(
	_ context.Context, req resource.MetadataRequest, resp *resource.MetadataResponse,
) {
	resp.TypeName = req.ProviderTypeName + "_memberlist_secret"
}

func (r *secretResource) Schema(
	ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse,
) {
	resp.Schema = resourceSchema(ctx)
}

func (r *secretResource) Configure(
	_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse,
) {
	if data, ok := req.ProviderData.(ProviderData); ok {
		r.connections, r.claims = data.Connections(), data.SecretClaims()
	} else {
		r.claims = claims.NewRegistry[PredecessorData]()
	}
}

// ValidateConfig checks the supplied keys, the update timeout and the resource's own connection.
func (r *secretResource) ValidateConfig(
	ctx context.Context, req resource.ValidateConfigRequest, resp *resource.ValidateConfigResponse,
) {
	var config model
	resp.Diagnostics.Append(attrs.Get(ctx, req.Config, &config)...)
	if _, _, err := parseKeysWO(config.KeysWO); err != nil {
		resp.Diagnostics.Append(invalidKeysWODiagnostic(err))
	}
	resp.Diagnostics.Append(readArguments{Kubernetes: config.Kubernetes}.validate()...)
	resp.Diagnostics.Append(shortTimeoutWarning(ctx, config))
}

// ModifyPlan shows what apply would do, or refuses. It never writes. Terraform calls ModifyPlan
// again during apply, without the result of the first call.
func (r *secretResource) ModifyPlan(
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
	if !req.Plan.Raw.IsNull() {
		// The plan always clears refresh_failed_at. After a failed refresh the plan therefore
		// differs from the state, so Terraform runs an update, which reads the Secret and records
		// the result.
		op.plan.RefreshFailedAt = types.StringNull()
	}
	err := op.refreshErrorIfSameConnection()
	switch {
	case err != nil:
	case req.Plan.Raw.IsNull():
		err = op.planDestroy()
	case req.State.Raw.IsNull():
		err = op.planCreate(ctx)
	case op.namespaceOrNameChange() != nil:
		err = op.planReplacement(ctx)
	default:
		err = op.planUpdate(ctx)
	}
	op.reportAndSavePrivate(ctx, err, resp.Private)
	resp.Diagnostics.Append(attrs.Set(ctx, &resp.Plan, proposed, op.plan)...)
}

// Create creates or adopts the Secret, and repeats every check of the plan.
func (r *secretResource) Create(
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
	if predecessor := op.findPredecessor(); err == nil || predecessor.Destroyed {
		if err != nil {
			op.instance = op.afterFailedCreate(predecessor, op.configuredSecretIDs())
		}
		// Terraform lets the state differ from the plan only after an error. The old value in state
		// makes the next update rotate.
		if predecessor.Destroyed && !predecessor.ResourceData.private.Replacement.IsZero() &&
			replacementSkipsRotation(predecessor, op.plan, op.plan.acceptedFingerprint()) {
			op.plan.RotateWhenChanged = predecessor.ResourceData.model.RotateWhenChanged
			err = cmp.Or[error](err, refusalError{rotationPendingAfterReplacement})
		}
		resp.Diagnostics.Append(resp.State.Set(ctx, attrs.Whole(ctx, op.plan))...)
		resp.Diagnostics.Append(lifecycle.SetIdentity(ctx, resp.Identity, op.plan.identity())...)
	}
	op.private.LastApplyRunID = op.claims.RecordInstanceApplied()
	op.reportAndSavePrivate(ctx, err, resp.Private)
}

// Read records the live keys. A missing Secret stays in state, because removing the resource
// would plan a new key for a running cluster.
func (r *secretResource) Read(
	ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse,
) {
	op := r.newOperation(ctx,
		lifecycle.Request{State: req.State, Private: req.Private}, &resp.Diagnostics)
	if resp.Diagnostics.HasError() {
		return
	}
	ctx, cancel := attrs.WithReadTimeout(ctx, op.state.Timeouts)
	defer cancel()
	resp.Diagnostics.Append(lifecycle.SetIdentity(ctx, resp.Identity, op.state.identity())...)
	stored := op.state.withoutStaleLiveValues()
	op.claims.BeginCall(claims.CallRead, op.private.LastApplyRunID)
	err := op.read(ctx)
	if errors.Is(err, errNotFound) {
		resp.State.RemoveResource(ctx)
		return
	}
	op.reportAndSavePrivate(ctx, err, resp.Private)
	resp.Diagnostics.Append(attrs.Set(ctx, &resp.State, stored, op.state.withoutStaleLiveValues())...)
}

// Update does what the plan showed, or stops if the Secret has changed since.
func (r *secretResource) Update(
	ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse,
) {
	op := r.newOperation(ctx, lifecycle.Request{
		Config: req.Config, Plan: req.Plan, State: req.State, Private: req.Private}, &resp.Diagnostics)
	timeout, diags := attrs.Timeout(ctx, op.plan.Timeouts.Update)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	err := op.update(ctx, timeout)
	op.private.LastApplyRunID = op.claims.RecordInstanceApplied()
	op.reportAndSavePrivate(ctx, err, resp.Private)
	_, written := errors.AsType[*unconfirmedKeyChangeError](err)
	if written || !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(resp.State.Set(ctx, attrs.Whole(ctx, op.plan))...)
		resp.Diagnostics.Append(lifecycle.SetIdentity(ctx, resp.Identity, op.plan.identity())...)
	}
}

// Delete removes the resource from state. Under deletion_policy = "delete" it also deletes a
// Secret that this resource created and that still holds the accepted key.
func (r *secretResource) Delete(
	ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse,
) {
	op := r.newOperation(ctx,
		lifecycle.Request{State: req.State, Private: req.Private}, &resp.Diagnostics)
	timeout, diags := attrs.Timeout(ctx, op.state.Timeouts.Delete)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	stored := op.state.withoutStaleLiveValues()
	op.reportAndSavePrivate(ctx, op.delete(ctx, timeout), resp.Private)
	op.claims.RecordInstanceApplied()
	resp.Diagnostics.Append(attrs.Set(ctx, &resp.State, stored, op.state.withoutStaleLiveValues())...)
}

func (r *secretResource) newOperation(
	ctx context.Context, req lifecycle.Request, diags *diag.Diagnostics,
) *operation {
	op := &operation{secretResource: r, diags: diags}
	diags.Append(lifecycle.LoadModels(ctx, req, &op.config, &op.plan, &op.state)...)
	diags.Append(op.private.Load(ctx, req.Private)...)
	op.state = op.state.withStaleLiveValues(op.private.StaleLiveValues)
	offered, _, err := parseKeysWO(op.config.KeysWO)
	if err != nil {
		diags.Append(invalidKeysWODiagnostic(err))
	}
	r.connections.RegisterKeys(offered) // before any request whose response could quote the keys
	diags.Append(op.plan.rejectKeysInStoredArguments(offered)...)
	op.clusterAddress = op.connections.Address(op.config.Kubernetes)
	op.clusterDescription = r.connections.Target(op.config.Kubernetes)
	namespace, name := op.namespaceAndName()
	// A data entry may quote the fingerprint.
	r.connections.Show(namespace, name, op.state.acceptedFingerprint())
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
