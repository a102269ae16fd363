package authority

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// A store's settings are kms_key_id, description and tags. A refresh does not read them, so that it
// stays one request. They are sent when the configuration changes.

// settingsRecord is what the last apply did about the settings.
type settingsRecord struct {
	// Applied lags behind the state after a failure, so that the next update sends the change again.
	Applied secretsmanagerstore.Settings `json:"applied"`
	// DefaultTags are the provider's default_tags as of that apply, which the state does not show.
	DefaultTags map[string]string `json:"default_tags,omitempty"`
	// Retry makes the next plan an update. A denial does not set it, because a role that lacks the
	// permission on purpose would never see an empty plan.
	Retry bool `json:"retry,omitempty"`
}

// settingsError says that an update succeeded except for the settings, so its state must be saved.
type settingsError struct{ error }

func (op *operation) defaultTags(s store) map[string]string {
	if op.connections == nil || s.kind != secretsManager {
		return nil
	}
	return op.connections.AWS.DefaultTags()
}

// configuredSettings is the record of a store that has all its configured settings.
func (op *operation) configuredSettings(s store) *settingsRecord {
	config := secretsmanagerstore.Config{
		KMSKeyID: s.kmsKeyID, Description: s.description, Tags: s.tags, DefaultTags: op.defaultTags(s),
	}
	return &settingsRecord{Applied: config.Settings(), DefaultTags: config.DefaultTags}
}

// recordInitialSettings gives an import, or an earlier release's state, the default_tags against
// which later plans detect a change.
func (op *operation) recordInitialSettings() {
	if s := op.state.store(); op.private.Settings == nil && s.kind == secretsManager &&
		op.connections != nil && !op.connections.AWSOptions.DefaultTagsUnknown {
		op.private.Settings = op.configuredSettings(s)
	}
}

// appliedSettings returns the settings to change from. The key of a store that is new to this
// resource counts as unchanged: nobody has reviewed a change of that key.
func (op *operation) appliedSettings(t target) secretsmanagerstore.Settings {
	switch {
	case t.creates || t.newStore:
		return secretsmanagerstore.Settings{KMSKeyID: t.store.kmsKeyID}
	case op.private.Settings != nil:
		return op.private.Settings.Applied
	}
	return op.configuredSettings(op.state.store()).Applied
}

// openTarget opens the planned store, and lets a publish apply a changed kms_key_id first.
func (op *operation) openTarget(ctx context.Context, t target) wireshare.Withdrawer {
	opened := open(ctx, op.connections, t.store, t.dir)
	if secret, ok := opened.(*secretsmanagerstore.Store); ok && op.changesKey(t) {
		secret.AllowKeyChange()
	}
	return opened
}

func (op *operation) changesKey(t target) bool {
	return op.appliedSettings(t).KMSKeyID != t.store.kmsKeyID
}

// planSettings turns a change that no argument of the resource shows into an update. Terraform
// calls Update only for a visible difference, so published_at is planned as unknown.
func (op *operation) planSettings(t target) {
	record := op.private.Settings
	if record == nil || t.newStore || op.connections == nil {
		return
	}
	switch {
	case record.Retry:
		op.diags.Append(lifecycle.Conditional(settingsRetried(t.store), op.assumedArguments()...))
	case t.store.kind != secretsManager:
		return
	case op.connections.AWSOptions.DefaultTagsUnknown:
		// Unknown is not different. An update is planned again at apply, where the tags may differ.
		if op.plansNoChange() {
			return
		}
	case maps.Equal(record.DefaultTags, op.defaultTags(t.store)):
		return
	default:
		warning := defaultTagsChanged(t.store, record.DefaultTags, op.defaultTags(t.store))
		op.diags.Append(lifecycle.Conditional(warning, op.assumedArguments()...))
	}
	op.plan.PublishedAt = types.StringUnknown()
}

// applySettings sends the changed settings after the authority is in place.
func (op *operation) applySettings(
	ctx context.Context, t target, opened wireshare.Withdrawer, before secretsmanagerstore.Settings,
	outcome wireshare.Outcome,
) error {
	if t.store.kind == inFile {
		return nil
	}
	record := op.configuredSettings(t.store)
	published := outcome == wireshare.OutcomeMinted || outcome == wireshare.OutcomePublished
	var failures []error
	switch secret, isSecret := opened.(*secretsmanagerstore.Store); {
	case isSecret:
		// default_tags alone do not make an adoption write to someone else's secret.
		onlyAdopts := (t.creates || t.newStore) && !published && t.store.description == "" &&
			len(t.store.tags) == 0
		if !onlyAdopts {
			record.Applied, failures = secret.UpdateSettings(ctx, before)
		}
		if record.Applied.KMSKeyID == t.store.kmsKeyID {
			op.diags.Append(keyWarning(t.store, secret.CheckKey(ctx))...)
		}
	case !published && t.store.kmsKeyID != before.KMSKeyID && t.store.kmsKeyID != "":
		// A parameter gets a new key only with a new version.
		accepted := attrs.Fingerprint(op.plan.Fingerprint)
		if err := wireshare.Republish(ctx, opened, t.deployment, accepted); err != nil {
			record.Applied, failures = before, []error{err}
		}
	}
	op.private.Settings = record
	if len(failures) == 0 {
		return nil
	}
	record.Retry = slices.ContainsFunc(failures, func(err error) bool { return !isDenial(err) })
	switch err := errors.Join(failures...); {
	case !record.Retry:
		op.diags.Append(settingsDenied(t.store, err))
	case t.creates: // an error would taint the new instance
		op.diags.Append(report.AsWarning(settingsFailed(t.store, err)))
	default:
		return &settingsError{err}
	}
	return nil
}

// postponeSettings leaves a change of settings to the next apply.
func (op *operation) postponeSettings(t target) {
	record, before := op.configuredSettings(t.store), op.appliedSettings(t)
	if !record.Applied.Equal(before) {
		record.Applied, record.Retry = before, true
		op.private.Settings = record
	}
}

// isDenial reports whether trying again cannot help this role. Nobody may change a replica.
func isDenial(err error) bool {
	if _, isReplica := errors.AsType[*secretsmanagerstore.ReplicaError](err); isReplica {
		return true
	}
	return awscall.IsDenied(err)
}

// warnOfKey says at plan time what apply will leave undone about kms_key_id. A plan without a
// change sends no request.
func (op *operation) warnOfKey(
	ctx context.Context, t target, opened wireshare.Withdrawer, decisions []wireshare.Decision,
) {
	secret, isSecret := opened.(*secretsmanagerstore.Store)
	switch {
	case len(decisions) == 0:
	case isSecret && !op.changesKey(t) &&
		(t.creates || t.newStore || slices.ContainsFunc(decisions, publishes)):
		op.diags.Append(keyWarning(t.store, secret.CheckKey(ctx))...)
	case t.store.kind == ssmParameter && op.changesKey(t) && t.store.kmsKeyID == "" &&
		len(attrs.UnknownLeaves("", op.plan.Store)) == 0:
		op.diags.Append(parameterKeepsKey(t.store))
	}
}

// keyWarning explains the result of CheckKey.
func keyWarning(s store, err error) diag.Diagnostics {
	if err == nil {
		return nil
	}
	summary, detail := "KMS key of the secret was not verified",
		fmt.Sprintf("The key of %s cannot be looked up.\n\nCause: %s", s, err)
	if mismatch, ok := errors.AsType[*secretsmanagerstore.KeyError](err); ok {
		detail = "The " + mismatch.Error()
		if mismatch.Comparison == secretsmanagerstore.DifferentKey {
			summary = "Secret uses a different KMS key"
			detail += "Until the keys match, every publish is refused."
		}
	}
	return report.One(diag.NewAttributeWarningDiagnostic(path.Root("store"), summary, detail))
}

func parameterKeepsKey(s store) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("store"), "Parameter keeps its KMS key",
		fmt.Sprintf("Removing kms_key_id does not re-encrypt %s, so keep the old key enabled. To use "+
			`the default key, set kms_key_id = "alias/aws/ssm".`, s))
}

func defaultTagsChanged(s store, before, now map[string]string) diag.Diagnostic {
	var keys []string
	for key, value := range now {
		if old, had := before[key]; !had || old != value {
			keys = append(keys, key)
		}
	}
	for key := range before {
		if _, kept := now[key]; !kept {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return diag.NewWarningDiagnostic("Tags of the secret will change", fmt.Sprintf("These "+
		"default_tags changed: %s. Applying updates the tags of %s.", strings.Join(keys, ", "), s))
}

func settingsRetried(s store) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Store settings will be applied again", fmt.Sprintf("The last "+
		"apply did not change the KMS key, description or tags of %s. Applying tries again.", s))
}

func settingsDenied(s store, err error) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("store"),
		"No permission to change the store's settings", fmt.Sprintf("The state records the new "+
			"settings, but the denied changes were not made to %s. Make them with the AWS CLI, or grant "+
			"the permission: the next update of this resource sends them again.\n\nCause: %s", s, err))
}

func settingsFailed(s store, err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Store settings were not applied", fmt.Sprintf("Changing the KMS "+
		"key, description or tags of %s failed, possibly in part. The rest of this resource was "+
		"applied. Fix the cause and apply again.\n\nCause: %s", s, err))
}
