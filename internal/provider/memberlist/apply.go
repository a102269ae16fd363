package memberlist

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
)

// Create makes or adopts the Secret. It repeats every check of the plan.
func (r *secret) Create(
	ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse,
) {
	var config, plan model
	resp.Diagnostics.Append(tf.Get(ctx, req.Config, &config)...)
	resp.Diagnostics.Append(tf.Get(ctx, req.Plan, &plan)...)
	timeout, diags := plan.Timeouts.Create(ctx, tf.DefaultTimeout)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	resp.Diagnostics.Append(r.apply(ctx, timeout, config, model{}, &plan, resp.Private)...)
	accepted := r.forgottenAt(r.place(config.Kubernetes, plan)).Accepted
	if resp.Diagnostics.HasError() && accepted != "" {
		plan.unmade(accepted) // without it the next run knows of no key, and makes one
		resp.Diagnostics.Append(r.noteUnmade(ctx, resp.Private, config, plan)...)
	} else if resp.Diagnostics.HasError() {
		return
	}
	resp.Diagnostics.Append(resp.State.Set(ctx, &plan)...)
	resp.Diagnostics.Append(tf.Identify(ctx, resp.Identity, plan.identity())...)
}

// noteUnmade is noteApplied for a create that failed: how the Secret is reached and named, and
// which keys were kept, is as it was.
func (r *secret) noteUnmade(
	ctx context.Context, private tf.PrivateWriter, config, plan model,
) diag.Diagnostics {
	place := r.place(config.Kubernetes, plan)
	diags := tf.NoteValue(ctx, private, placeNote, place)
	diags.Append(tf.NoteValue(ctx, private, keptNote, r.formerAt(place).kept)...)
	return append(diags, tf.Note(ctx, private, tf.CredentialsNote, hides(config))...)
}

// unmade is what the state keeps of a create that failed, where this run has forgotten the object
// that had accepted the key.
func (m *model) unmade(accepted string) {
	m.ID, m.PrimaryKeyFingerprint = m.id(), types.StringValue(accepted)
	m.Origin, m.UID = types.StringValue(originAdopted), types.StringNull()
	m.LiveKeyFingerprints, m.PrimaryKeyBits = types.ListNull(types.StringType), types.Int64Null()
}

// Update does what was reviewed, or stops with what it found instead.
func (r *secret) Update(
	ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse,
) {
	var config, plan, state model
	resp.Diagnostics.Append(tf.Get(ctx, req.Config, &config)...)
	resp.Diagnostics.Append(tf.Get(ctx, req.Plan, &plan)...)
	resp.Diagnostics.Append(tf.Get(ctx, req.State, &state)...)
	timeout, diags := plan.Timeouts.Update(ctx, tf.DefaultTimeout)
	resp.Diagnostics.Append(diags...)
	resp.Diagnostics.Append(config.asPlanned(ctx, plan, req.Private)...)
	if !resp.Diagnostics.HasError() && plan.other(state) {
		resp.Diagnostics.Append(knownNow(plan, state))
	}
	if resp.Diagnostics.HasError() {
		return
	}
	resp.Diagnostics.Append(r.apply(ctx, timeout, config, state, &plan, resp.Private)...)
	if !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(resp.State.Set(ctx, &plan)...)
		resp.Diagnostics.Append(tf.Identify(ctx, resp.Identity, plan.identity())...)
	}
}

// noteGiven notes for asPlanned which write-only arguments the plan has.
func noteGiven(ctx context.Context, private tf.PrivateWriter, config model) diag.Diagnostics {
	return append(tf.Note(ctx, private, suppliedNote, !config.KeysWO.IsNull()),
		tf.Note(ctx, private, connectedNote, hides(config))...)
}

// asPlanned takes out of a configuration what ignore_changes has kept from the plan: Terraform
// hands the whole of it to the apply.
func (m *model) asPlanned(
	ctx context.Context, plan model, private tf.PrivateReader,
) diag.Diagnostics {
	supplied, diags := tf.IsNoted(ctx, private, suppliedNote)
	connected, more := tf.IsNoted(ctx, private, connectedNote)
	if !supplied {
		m.KeysWO = types.ListNull(types.StringType)
	}
	m.PromoteKey, m.AllowReplacingKey = plan.PromoteKey, plan.AllowReplacingKey
	if !m.PrimaryKeyFingerprint.IsNull() {
		m.PrimaryKeyFingerprint = plan.PrimaryKeyFingerprint
	}
	field := connection.KubernetesField("")
	switch {
	case tf.WithoutSecrets(field, m.Kubernetes).Equal(plan.Kubernetes):
	case connected:
		m.Kubernetes = tf.WithSecrets(field, plan.Kubernetes, m.Kubernetes).(types.Object)
	default:
		m.Kubernetes = plan.Kubernetes
	}
	return append(diags, more...)
}

// private is that of one object: read, and written for the next call.
type private interface {
	tf.PrivateReader
	tf.PrivateWriter
}

// apply ensures the keys and the metadata, fills in what the plan left unknown, holds the Secret,
// and notes in private state what the next call has to know, also after a failure that may have
// written.
func (r *secret) apply(
	ctx context.Context, timeout time.Duration, config, state model, plan *model, private private,
) diag.Diagnostics {
	n, diags := notesIn(ctx, private)
	offered, _, err := supplied(config.KeysWO)
	if err != nil {
		return append(diags, badKeys(err))
	}
	r.Connections.Hide(offered)
	place := r.place(config.Kubernetes, *plan)
	if state.ID.IsNull() { // a new object: Terraform hands it no private state
		n.consents, n.kept = r.spent(place, tf.Consents{}), r.formerAt(place).kept
		diags.Append(tf.KeepConsents(ctx, private, n.consents.Ledger)...)
	}
	about := r.about(*plan, state, config.Kubernetes, n.consents)
	cluster, err := r.Connections.Cluster(config.Kubernetes)
	if err != nil || diags.HasError() {
		return append(diags, diagnosticsOf(about, err)...)
	}
	thisRun := r.Connections.ThisRun()
	defer thisRun.Turn(place)()
	gone, _ := thisRun.Gone(place).(*keys.Keyring)
	var reports holdReports
	provisioner := keys.NewProvisionerWith(cluster.Secrets(about.namespace), about.namespace,
		keys.Options{
			Name: about.name, Metadata: metadata(*plan, state), SuppliedKeys: offered, Restore: gone,
			FieldManager: setting.Product, Report: reports.add,
		})
	terms := reviewed(termsOf(config, *plan, state, n), n, *plan, state)
	if was := r.forgottenAt(place); state.ID.IsNull() && was.Accepted != "" &&
		(terms.Planned == "" || terms.Planned == was.Accepted) {
		terms.Accepted, terms.AcceptedUID = was.Accepted, was.AcceptedUID
		terms.PlannedWrite = terms.PlannedWrite && terms.Planned != "" // nobody has reviewed that
	}
	if state.ID.IsNull() {
		terms.Drop = nil // the next plan shows it first
	}
	held := thisRun.HeldAt(place)
	if terms.PlannedWrite && held != "" && held != terms.Accepted {
		terms.PlannedWrite, terms.Planned = false, held // another object of this run was to write it, too
	}
	ensuring, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	result, err := provisioner.EnsureSecret(ensuring, terms)
	r.decided(ctx, connection.InApply, about, result.Live.Seen, terms, result.Action, err)
	diags.Append(spend(ctx, private, config, n, terms, result, err)...)
	if err != nil {
		diags.Append(noteFound(ctx, private, terms.Accepted, err)...)
		diags.Append(diagnostics(about, err)...)
		return append(diags, tf.TimeIsOver(ensuring, timeout)...)
	}
	thisRun.Held(r.place(config.Kubernetes, *plan, string(result.Live.UID)), result.Live.Primary())
	r.allow(place, config)
	if gone != nil && result.Made == keys.MadeSecret {
		diags.Append(putBack(about, result))
	}
	before := state
	if was := r.formerAt(place).state; state.ID.IsNull() && !was.ID.IsNull() {
		before = was // which this create replaces
	}
	if state.ID.IsNull() && !result.Action.Writes() { // Terraform shows only one of the two plans
		was := former{rotation: before.RotateWhenChanged, asked: plan.RotateWhenChanged}
		diags.Append(was.rotates(about, result.Live)...)
	}
	uidKnown := !plan.UID.IsUnknown()
	diags.Append(plan.settle(ctx, result, before)...)
	if result.Overruled {
		diags.Append(overruled(about))
	}
	if result.Action == keys.Accept && terms.Planned == "" { // no plan has shown that key
		diags.Append(changedOutside(about, result.Live.Seen, terms))
	}
	if uid := hold(ctx, provisioner, plan.HoldFor, &reports); uid != "" && !uidKnown {
		plan.UID = types.StringValue(uid)
	}
	diags.Append(noteApplied(ctx, private, config, *plan, result.Live.Seen,
		keptAfter(n.kept, keys.Fingerprints(offered), terms, result), place)...)
	return append(diags, reports.warnings(about)...)
}

// reviewed adds to the terms what the plan has shown. Of the keys behind the primary one the state
// tells only where the refresh has read them.
func reviewed(terms keys.Terms, n notes, plan, state model) keys.Terms {
	if n.tell(plan, state) {
		terms.Reviewed = tf.KnownTexts(state.LiveKeyFingerprints.Elements())
	}
	terms.Planned = tf.Fingerprint(plan.PrimaryKeyFingerprint)
	terms.PlannedWrite = plan.PrimaryKeyFingerprint.IsUnknown() &&
		(terms.Rotate || terms.Accepted == "" || terms.AllowReplacing != "")
	return terms
}

// spend counts the consents that are over. The accepted key has gone, by whatever way; or another
// key is in place than the one that they name, as after a taint, -replace or the loss of the state,
// with which the count of those that were used has gone. One to a new key counts also when a write
// that it authorised may have been carried out. After a promotion whose answer was lost the next
// apply accepts what is there, and counts it then.
func spend(
	ctx context.Context, private tf.PrivateWriter, config model, n notes, terms keys.Terms,
	result keys.Result, err error,
) diag.Diagnostics {
	used, primary := n.consents, result.Live.Primary()
	changed := terms.Accepted != "" && terms.Accepted != primary
	maybe := err != nil && terms.Planned != terms.Accepted && sent.Of(err).State() >= sent.Written
	replaced, counts := standing(consentAttribute, config.AllowReplacingKey, n)
	if counts && (err == nil && replaced != primary || maybe && replaced == terms.AllowReplacing) {
		used = used.Spend(consentAttribute, config.AllowReplacingKey.ValueString())
	}
	promoted, counts := promotion(config, n)
	carried := result.Action == keys.Promote || result.Action == keys.Append
	if counts && err == nil && (changed || promoted != primary || carried) {
		used = used.Spend(promoteAttribute, config.PromoteKey.ValueString())
	}
	if slices.Equal(used.Ledger, n.consents.Ledger) {
		return nil
	}
	return tf.KeepConsents(ctx, private, used.Ledger)
}

// metadata is what the configuration names, and what it named before and names no longer.
func metadata(plan, state model) keys.Metadata {
	labels, noLabels := managed(plan.Labels, state.Labels)
	annotations, noAnnotations := managed(plan.Annotations, state.Annotations)
	return keys.Metadata{
		Labels: labels, RemoveLabels: noLabels,
		Annotations: annotations, RemoveAnnotations: noAnnotations,
	}
}

func managed(plan, state types.Map) (map[string]string, []string) {
	want := tf.TextsOf(plan)
	var remove []string
	for name := range state.Elements() {
		if _, ok := want[name]; !ok {
			remove = append(remove, name)
		}
	}
	return want, remove
}

// settle gives every unknown attribute its value. What was known in the plan stays: the next
// refresh tells what changed meanwhile.
func (m *model) settle(ctx context.Context, result keys.Result, state model) diag.Diagnostics {
	var actual model
	diags := actual.setLive(ctx, result.Live)
	if m.PrimaryKeyFingerprint.IsUnknown() {
		m.PrimaryKeyFingerprint = types.StringValue(result.Live.Primary())
	}
	if m.ID.IsUnknown() {
		m.ID = m.id()
	}
	// The very Secret that the state tells of keeps its origin.
	if m.Origin.IsUnknown() && actual.UID.Equal(state.UID) &&
		(result.Made != keys.MadeEntry || state.Origin.ValueString() == originCreated) {
		m.Origin = state.Origin
	}
	if m.UID.IsUnknown() {
		m.UID = actual.UID
	}
	if m.LiveKeyFingerprints.IsUnknown() {
		m.LiveKeyFingerprints = actual.LiveKeyFingerprints
	}
	if m.PrimaryKeyBits.IsUnknown() {
		m.PrimaryKeyBits = actual.PrimaryKeyBits
	}
	if m.Origin.IsUnknown() {
		m.Origin = types.StringValue(map[keys.Made]string{
			keys.MadeNothing: originAdopted, keys.MadeRotation: originAdopted,
			keys.MadeEntry: originFilled, keys.MadeSecret: originCreated,
		}[result.Made])
	}
	return diags
}
