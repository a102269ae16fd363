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
	defer op.claims.Lock(op.configuredSecretIDs())()
	if err := op.readClusterUID(ctx); err != nil {
		return err
	}
	predecessor := op.findPredecessor()
	op.instance = op.withInheritedPrivateState(predecessor)
	input := op.decisionInputForApply()
	input.Prior.Drop = nil // the next plan shows the drop first
	if !predecessor.Destroyed {
		// A second resource for the Secret must not inherit origin "created", which permits deletion.
		predecessor = predecessorRecord{}
	} else if input.Reviewed.Primary == "" ||
		input.Reviewed.Primary == predecessor.AcceptedFingerprint {
		input.Prior = keys.Prior{
			Accepted: predecessor.AcceptedFingerprint, AcceptedUID: predecessor.ResourceData.model.uid(),
		}
		input.Reviewed.NewKey = false
	}
	return op.ensureSecret(ctx, timeout, claims.IntentCreate, input, predecessor)
}

func (op *operation) update(ctx context.Context, timeout time.Duration) error {
	if change := op.namespaceOrNameChange(); change != nil {
		return change
	}
	op.config = op.configWithoutIgnoredChanges()
	op.clusterAddress = op.connections.Address(op.config.Kubernetes)
	op.clusterDescription = op.connections.Target(op.config.Kubernetes)
	if err := op.readClusterUID(ctx); err != nil {
		return err
	}
	if op.inNewCluster() {
		return op.applyInNewCluster(ctx, timeout)
	}
	defer op.claims.Lock(op.configuredSecretIDs())()
	return op.ensureSecret(ctx, timeout, claims.IntentKeep, op.decisionInputForApply(),
		op.asPredecessor())
}

// configWithoutIgnoredChanges resets ignored arguments to their planned values. Terraform applies
// ignore_changes to the plan, but passes the whole configuration to Update.
func (inst instance) configWithoutIgnoredChanges() model {
	config, plan := inst.config, inst.plan
	if !inst.private.PlanHadKeysWO {
		config.KeysWO = types.ListNull(types.StringType)
	}
	config.PromoteKey, config.AllowReplacingKey = plan.PromoteKey, plan.AllowReplacingKey
	if !config.PrimaryKeyFingerprint.IsNull() {
		config.PrimaryKeyFingerprint = plan.PrimaryKeyFingerprint
	}
	switch field := connection.KubernetesField(""); {
	case attrs.WithoutSecrets(field, config.Kubernetes).Equal(plan.Kubernetes):
	case inst.private.PlanHadCredentials:
		config.Kubernetes = attrs.WithSecrets(field, plan.Kubernetes, config.Kubernetes).(types.Object)
	default:
		config.Kubernetes = plan.Kubernetes
	}
	return config
}

// ensureSecret builds the request, writes, records the result, waits for the agents, and watches
// the Secret for hold_for.
func (op *operation) ensureSecret(
	ctx context.Context, timeout time.Duration, intent claims.Intent, input keys.Input,
	predecessor predecessorRecord,
) error {
	planned := op.instance
	bounded, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	provisioner, err := op.newProvisioner(planned)
	if err != nil {
		return err
	}
	request := op.newEnsureRequest(bounded, planned, input)

	result, err := provisioner.EnsureSecret(bounded, request)
	op.logDecision(ctx, connection.InApply, planned,
		keyDecision{action: result.Action, live: result.Observation, input: request.Input}, err)
	if err != nil {
		op.instance = planned.afterFailedApply(request, err)
		op.diags.Append(report.TimedOut(bounded, timeout)...)
		if request.Input.Reviewed.Primary != input.Reviewed.Primary {
			return otherResourceWroteKeyError{err}
		}
		return err
	}

	claim := op.claimFromResult(intent, result)
	op.claims.RecordApplied(claim)
	op.instance = planned.afterApply(request, result, predecessor.ResourceData.model,
		op.configuredSecretIDs())
	op.diags.Append(applyWarnings(planned.messageContext(), claim, predecessor, request, result)...)

	if err := op.awaitAgents(bounded, planned, keys.Completed(request.Input, result)); err != nil {
		return err // hold_for must not delay the news of a partition
	}

	recreated, warnings := watchAndRestoreSecret(ctx, provisioner, result, planned)
	op.diags.Append(warnings...)
	if recreated != "" && planned.plan.UID.IsUnknown() {
		op.instance = op.afterSecretRecreated(recreated)
	}
	return nil
}

func (r *secretResource) newProvisioner(inst instance) (*keys.Provisioner, error) {
	cluster, err := r.connections.Cluster(inst.config.Kubernetes)
	if err != nil {
		return nil, err
	}
	var m keys.Metadata
	m.Labels, m.RemoveLabels = metadataChanges(inst.plan.Labels, inst.state.Labels)
	m.Annotations, m.RemoveAnnotations = metadataChanges(inst.plan.Annotations, inst.state.Annotations)
	namespace, name := inst.namespaceAndName()
	return keys.NewProvisioner(
		cluster.Secrets(namespace), namespace, keys.Options{Name: name, Metadata: m}), nil
}

// metadataChanges returns the labels or annotations to set, and the names that left the
// configuration.
func metadataChanges(plan, state types.Map) (want map[string]string, remove []string) {
	want = attrs.TextsOf(plan)
	for name := range state.Elements() {
		if _, ok := want[name]; !ok {
			remove = append(remove, name)
		}
	}
	return want, remove
}

// newEnsureRequest adds the keys to the input, and what other resources did to the Secret in this
// apply.
func (op *operation) newEnsureRequest(
	ctx context.Context, inst instance, input keys.Input,
) keys.Request {
	claim := op.claimFromConfig(claims.IntentKeep, keys.Observation{})
	for _, other := range op.claims.AppliedChanges(claim) {
		if input.Reviewed.NewKey && other.PlannedFingerprint != input.Prior.Accepted {
			// The other resource has already written the new key, so this resource expects that key.
			input.Reviewed.NewKey, input.Reviewed.Primary = false, other.PlannedFingerprint
		}
	}
	offered, _, _ := parseKeysWO(inst.config.KeysWO) // newOperation has reported invalid keys
	return keys.Request{
		Input:    input,
		Supplied: keys.NewKeyring(offered),
		Deleted:  op.findPredecessor().ResourceData.deletedKeys,
		BeforeWrite: func(change keys.PrimaryChange) error {
			return op.checkAgents(ctx, inst, op.diags, change)
		},
	}
}
