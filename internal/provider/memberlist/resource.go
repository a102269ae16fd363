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
	_ resource.ResourceWithConfigure      = (*secret)(nil)
	_ resource.ResourceWithValidateConfig = (*secret)(nil)
	_ resource.ResourceWithModifyPlan     = (*secret)(nil)
	_ resource.ResourceWithImportState    = (*secret)(nil)
	_ resource.ResourceWithIdentity       = (*secret)(nil)
	_ resource.ResourceWithMoveState      = (*secret)(nil)
)

// NewResource returns billet_memberlist_secret.
func NewResource() resource.Resource { return &secret{} }

// ProviderData is what the resource needs from the configured provider.
type ProviderData interface {
	Connections() *connection.Connections
	SecretClaims() *claims.Registry[PriorState]
}

type secret struct {
	connections *connection.Connections
	claims      *claims.Registry[PriorState]
}

// operation is one framework call on one resource instance. Its methods send the requests and
// register the claims, and replace the instance as they go. They return errors, which finish turns
// into diagnostics, and add warnings to diags.
type operation struct {
	*secret
	instance
	diags *diag.Diagnostics
}

func (r *secret) Metadata(
	_ context.Context, req resource.MetadataRequest, resp *resource.MetadataResponse,
) {
	resp.TypeName = req.ProviderTypeName + "_memberlist_secret"
}

func (r *secret) Schema(
	ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse,
) {
	resp.Schema = resourceSchema(ctx)
}

func (r *secret) Configure(
	_ context.Context, req resource.ConfigureRequest, _ *resource.ConfigureResponse,
) {
	if data, ok := req.ProviderData.(ProviderData); ok {
		r.connections, r.claims = data.Connections(), data.SecretClaims()
	} else {
		r.claims = claims.NewRegistry[PriorState]()
	}
}

// ValidateConfig checks the supplied keys, the update timeout and the resource's own connection.
func (r *secret) ValidateConfig(
	ctx context.Context, req resource.ValidateConfigRequest, resp *resource.ValidateConfigResponse,
) {
	var config model
	resp.Diagnostics.Append(attrs.Get(ctx, req.Config, &config)...)
	if _, _, err := parseSupplied(config.KeysWO); err != nil {
		resp.Diagnostics.Append(badKeys(err))
	}
	resp.Diagnostics.Append(source{Kubernetes: config.Kubernetes}.validate()...)
	resp.Diagnostics.Append(warnOfShortTimeout(ctx, config))
}

// ModifyPlan shows what apply would do, or refuses. It never writes. Terraform calls ModifyPlan
// again during apply, without the result of the first call.
func (r *secret) ModifyPlan(
	ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse,
) {
	op := r.load(ctx, lifecycle.Request{
		Config: req.Config, Plan: req.Plan, State: req.State, Private: req.Private}, &resp.Diagnostics)
	if resp.Diagnostics.HasError() {
		return
	}
	ctx, cancel := attrs.WithReadTimeout(ctx, op.plan.Timeouts)
	defer cancel()
	op.steps().BeginPlan(req.State)
	proposed := op.plan
	if !req.Plan.Raw.IsNull() {
		// The plan always clears refresh_failed_at. After a failed refresh the plan therefore
		// differs from the state, so Terraform runs an update, which reads the Secret and records
		// the result.
		op.plan.RefreshFailedAt = types.StringNull()
	}
	err := op.uncorrectedFailure()
	switch {
	case err != nil:
	case req.Plan.Raw.IsNull():
		err = op.planDestroy()
	case req.State.Raw.IsNull():
		err = op.planCreate(ctx)
	case op.identityChange() != nil:
		err = op.planReplacement(ctx)
	default:
		err = op.planUpdate(ctx)
	}
	op.finish(ctx, err, resp.Private)
	resp.Diagnostics.Append(attrs.Set(ctx, &resp.Plan, proposed, op.plan)...)
}

// Create creates or adopts the Secret, and repeats every check of the plan.
func (r *secret) Create(
	ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse,
) {
	op := r.load(ctx, lifecycle.Request{
		Config: req.Config, Plan: req.Plan, Private: resp.Private}, &resp.Diagnostics)
	timeout, diags := attrs.Timeout(ctx, op.plan.Timeouts.Create)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	op.claims.BeginCall(claims.Creating, op.private.Run)
	err := op.create(ctx, timeout)
	if prior := op.prior(); err == nil || prior.Destroyed {
		if err != nil {
			op.instance = op.afterFailedCreate(prior, op.configIDs())
		}
		// Terraform lets the state differ from the plan only after an error. The old value in state
		// makes the next update rotate.
		if prior.Destroyed && !prior.State.private.Replacement.IsZero() &&
			skipsRotation(prior, op.plan, op.plan.accepted()) {
			op.plan.RotateWhenChanged = prior.State.model.RotateWhenChanged
			err = cmp.Or[error](err, refusal{rotationPending})
		}
		resp.Diagnostics.Append(resp.State.Set(ctx, attrs.Whole(ctx, op.plan))...)
		resp.Diagnostics.Append(lifecycle.Identify(ctx, resp.Identity, op.plan.identity())...)
	}
	op.private.Run = op.claims.EndApply()
	op.finish(ctx, err, resp.Private)
}

// Read records the live keys. A missing Secret stays in state, because removing the resource
// would plan a new key for a running cluster.
func (r *secret) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	op := r.load(ctx, lifecycle.Request{State: req.State, Private: req.Private}, &resp.Diagnostics)
	if resp.Diagnostics.HasError() {
		return
	}
	ctx, cancel := attrs.WithReadTimeout(ctx, op.state.Timeouts)
	defer cancel()
	resp.Diagnostics.Append(lifecycle.Identify(ctx, resp.Identity, op.state.identity())...)
	stored := op.state.withoutLastRead()
	op.claims.BeginCall(claims.Reading, op.private.Run)
	err := op.read(ctx)
	if errors.Is(err, errNotFound) {
		resp.State.RemoveResource(ctx)
		return
	}
	op.finish(ctx, err, resp.Private)
	resp.Diagnostics.Append(attrs.Set(ctx, &resp.State, stored, op.state.withoutLastRead())...)
}

// Update does what the plan showed, or stops if the Secret has changed since.
func (r *secret) Update(
	ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse,
) {
	op := r.load(ctx, lifecycle.Request{
		Config: req.Config, Plan: req.Plan, State: req.State, Private: req.Private}, &resp.Diagnostics)
	timeout, diags := attrs.Timeout(ctx, op.plan.Timeouts.Update)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	err := op.update(ctx, timeout)
	op.private.Run = op.claims.EndApply()
	op.finish(ctx, err, resp.Private)
	if _, written := errors.AsType[*unconfirmedError](err); written || !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(resp.State.Set(ctx, attrs.Whole(ctx, op.plan))...)
		resp.Diagnostics.Append(lifecycle.Identify(ctx, resp.Identity, op.plan.identity())...)
	}
}

// Delete removes the resource from state. Under deletion_policy = "delete" it also deletes a
// Secret that this resource created and that still holds the accepted key.
func (r *secret) Delete(
	ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse,
) {
	op := r.load(ctx, lifecycle.Request{State: req.State, Private: req.Private}, &resp.Diagnostics)
	timeout, diags := attrs.Timeout(ctx, op.state.Timeouts.Delete)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	stored := op.state.withoutLastRead()
	op.finish(ctx, op.delete(ctx, timeout), resp.Private)
	op.claims.EndApply()
	resp.Diagnostics.Append(attrs.Set(ctx, &resp.State, stored, op.state.withoutLastRead())...)
}

func (r *secret) load(
	ctx context.Context, req lifecycle.Request, diags *diag.Diagnostics,
) *operation {
	op := &operation{secret: r, diags: diags}
	diags.Append(lifecycle.LoadModels(ctx, req, &op.config, &op.plan, &op.state)...)
	diags.Append(op.private.Load(ctx, req.Private)...)
	op.state = op.state.withLastRead(op.private.LastRead)
	offered, _, err := parseSupplied(op.config.KeysWO)
	if err != nil {
		diags.Append(badKeys(err))
	}
	r.connections.RegisterKeys(offered) // before any request whose response could quote the keys
	diags.Append(op.plan.rejectStoredKeys(offered)...)
	op.address = op.connections.Address(op.config.Kubernetes)
	op.target = r.connections.Target(op.config.Kubernetes)
	namespace, name := op.where()
	r.connections.Show(namespace, name, op.state.accepted()) // a data entry may quote the fingerprint
	return op
}

// finish reports the error and saves private state. A failed call may have spent a consent.
func (op *operation) finish(ctx context.Context, err error, private lifecycle.PrivateData) {
	op.diags.Append(op.explain(err)...)
	op.diags.Append(op.private.Save(ctx, private)...)
}

func (op *operation) steps() lifecycle.Steps[PriorState] {
	return lifecycle.Steps[PriorState]{
		Claims: op.claims, Private: &op.private.Private, Diags: op.diags}
}
