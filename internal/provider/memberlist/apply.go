package memberlist

import (
	"context"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

// create applies a new instance, which inherits from an instance that this apply has destroyed.
func (op *operation) create(ctx context.Context, timeout time.Duration) error {
	defer op.claims.Lock(op.configIDs())()
	if err := op.identifyCluster(ctx); err != nil {
		return err
	}
	prior := op.prior()
	op.instance = op.inheriting(prior)
	input := op.reviewedInput()
	input.Prior.Drop = nil // the next plan shows the drop first
	if !prior.Destroyed {
		// A second resource for the Secret must not inherit origin "created", which permits deletion.
		prior = priorRecord{}
	} else if input.Reviewed.Primary == "" || input.Reviewed.Primary == prior.Accepted {
		input.Prior = keys.Prior{Accepted: prior.Accepted, AcceptedUID: prior.State.model.uid()}
		input.Reviewed.NewKey = false
	}
	return op.ensure(ctx, timeout, claims.Create, input, prior)
}

func (op *operation) update(ctx context.Context, timeout time.Duration) error {
	if change := op.identityChange(); change != nil {
		return change
	}
	op.config = op.plannedConfig()
	op.address = op.connections.Address(op.config.Kubernetes)
	op.target = op.connections.Target(op.config.Kubernetes)
	if err := op.identifyCluster(ctx); err != nil {
		return err
	}
	if op.inNewCluster() {
		return op.applyNewCluster(ctx, timeout)
	}
	defer op.claims.Lock(op.configIDs())()
	return op.ensure(ctx, timeout, claims.Keep, op.reviewedInput(), op.asPrior())
}

// plannedConfig resets ignored arguments to their planned values. Terraform applies ignore_changes
// to the plan, but passes the whole configuration to Update.
func (in instance) plannedConfig() model {
	config, plan := in.config, in.plan
	if !in.private.PlannedKeys {
		config.KeysWO = types.ListNull(types.StringType)
	}
	config.PromoteKey, config.AllowReplacingKey = plan.PromoteKey, plan.AllowReplacingKey
	if !config.PrimaryKeyFingerprint.IsNull() {
		config.PrimaryKeyFingerprint = plan.PrimaryKeyFingerprint
	}
	switch field := connection.KubernetesField(""); {
	case attrs.WithoutSecrets(field, config.Kubernetes).Equal(plan.Kubernetes):
	case in.private.PlannedCredentials:
		config.Kubernetes = attrs.WithSecrets(field, plan.Kubernetes, config.Kubernetes).(types.Object)
	default:
		config.Kubernetes = plan.Kubernetes
	}
	return config
}

// ensure builds the request, writes, records the result, waits for the agents, and holds.
func (op *operation) ensure(
	ctx context.Context, timeout time.Duration, intent claims.Intent, input keys.Input,
	prior priorRecord,
) error {
	planned := op.instance
	bounded, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	provisioner, err := op.provisioner(planned)
	if err != nil {
		return err
	}
	request := op.request(bounded, planned, input)

	result, err := provisioner.EnsureSecret(bounded, request)
	op.logDecision(ctx, connection.InApply, planned,
		change{action: result.Action, live: result.Observation, input: request.Input}, err)
	if err != nil {
		op.instance = planned.afterFailedApply(request, err)
		op.diags.Append(report.TimedOut(bounded, timeout)...)
		if request.Input.Reviewed.Primary != input.Reviewed.Primary {
			return secondWriterError{err}
		}
		return err
	}

	claim := op.appliedClaim(intent, result)
	op.claims.RecordApplied(claim)
	op.instance = planned.afterApply(request, result, prior.State.model, op.configIDs())
	op.diags.Append(resultWarnings(planned.subject(), claim, prior, request, result)...)

	if err := op.awaitAgents(bounded, planned, keys.Completed(request.Input, result)); err != nil {
		return err // hold_for must not delay the news of a partition
	}

	recreated, warnings := hold(ctx, provisioner, result, planned)
	op.diags.Append(warnings...)
	if recreated != "" && planned.plan.UID.IsUnknown() {
		op.instance = op.afterRecreation(recreated)
	}
	return nil
}

func (r *secret) provisioner(in instance) (*keys.Provisioner, error) {
	cluster, err := r.connections.Cluster(in.config.Kubernetes)
	if err != nil {
		return nil, err
	}
	var m keys.Metadata
	m.Labels, m.RemoveLabels = managed(in.plan.Labels, in.state.Labels)
	m.Annotations, m.RemoveAnnotations = managed(in.plan.Annotations, in.state.Annotations)
	namespace, name := in.where()
	return keys.NewProvisioner(
		cluster.Secrets(namespace), namespace, keys.Options{Name: name, Metadata: m}), nil
}

// managed returns the labels or annotations to set, and the names that left the configuration.
func managed(plan, state types.Map) (want map[string]string, remove []string) {
	want = attrs.TextsOf(plan)
	for name := range state.Elements() {
		if _, ok := want[name]; !ok {
			remove = append(remove, name)
		}
	}
	return want, remove
}

// request adds the keys to the input, and what other resources did to the Secret in this apply.
func (op *operation) request(ctx context.Context, in instance, input keys.Input) keys.Request {
	for _, other := range op.claims.Applied(op.configClaim(claims.Keep, keys.Observation{})) {
		if input.Reviewed.NewKey && other.Planned != input.Prior.Accepted {
			// The other resource has already written the new key, so this resource expects that key.
			input.Reviewed.NewKey, input.Reviewed.Primary = false, other.Planned
		}
	}
	offered, _, _ := parseSupplied(in.config.KeysWO) // load has reported invalid keys
	return keys.Request{
		Input: input, Supplied: keys.NewKeyring(offered), Deleted: op.prior().State.deletedKeys,
		BeforeWrite: func(c keys.PrimaryChange) error { return op.checkAgents(ctx, in, op.diags, c) },
	}
}
