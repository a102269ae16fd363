package authority

import (
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// computedAttribute is a computed attribute of the resource, with an accessor for its field in the
// model.
type computedAttribute struct {
	name, description string
	modelField        func(*model) *types.String
}

// liveAttributeDoc ends the description of each attribute that reports the last refresh.
const liveAttributeDoc = " One of the " + attrs.LiveAttributes + "."

// computedAttributes lists the attributes about the authority. The schema, the plan and the apply
// use this list.
var computedAttributes = []computedAttribute{
	{"id", "`deployment:state_dir`, or `deployment` alone without `state_dir`.",
		func(m *model) *types.String { return &m.ID }},
	{"fingerprint", "Fingerprint of the accepted authority: `SHA256:` and the unpadded base64 of " +
		"SHA-256 over its public key. Dependent resources and outputs should use this attribute.",
		func(m *model) *types.String { return &m.Fingerprint }},
	{"local_fingerprint", "Fingerprint of the host's authority, or null." + liveAttributeDoc,
		func(m *model) *types.String { return &m.LocalFingerprint }},
	{"local_previous_fingerprint", "Fingerprint of the host's previous authority during a " +
		"rotation." + liveAttributeDoc,
		func(m *model) *types.String { return &m.LocalPreviousFingerprint }},
	{"published_fingerprint", "Fingerprint of the published authority, or null." + liveAttributeDoc,
		func(m *model) *types.String { return &m.PublishedFingerprint }},
	{"published_previous_fingerprint", "Fingerprint of the published previous authority during a " +
		"rotation." + liveAttributeDoc,
		func(m *model) *types.String { return &m.PublishedPreviousFingerprint }},
	{"outcome", "Result of the last change: `minted`, `published`, `adopted` or `already_held`.",
		func(m *model) *types.String { return &m.Outcome }},
	{"replaced_fingerprint", "Fingerprint that the last change replaced, or null.",
		func(m *model) *types.String { return &m.ReplacedFingerprint }},
	{"certificate_pem", "CA certificate.",
		func(m *model) *types.String { return &m.CertificatePEM }},
	{"trust_bundle_pem", "Current and, during a rotation, previous CA certificates.",
		func(m *model) *types.String { return &m.TrustBundlePEM }},
	{"not_after", "Expiry time (RFC 3339, UTC).",
		func(m *model) *types.String { return &m.NotAfter }},
	{"published_at", "Time of the last publish (RFC 3339, UTC)." + liveAttributeDoc,
		func(m *model) *types.String { return &m.PublishedAt }},
}

func computedAttributeSchemas() map[string]schema.Attribute {
	all := map[string]schema.Attribute{}
	for _, attribute := range computedAttributes {
		all[attribute.name] = attrs.ComputedText(attribute.description)
	}
	return all
}

func (m *model) copyComputed(from model) {
	for _, attribute := range computedAttributes {
		*attribute.modelField(m) = *attribute.modelField(&from)
	}
}

// markComputedUnknown leaves every computed attribute to apply, except the id.
func (m *model) markComputedUnknown() {
	for _, attribute := range computedAttributes {
		if value := attribute.modelField(m); value != &m.ID {
			*value = types.StringUnknown()
		}
	}
}

func (m *model) markPublishedUnknown() {
	m.PublishedFingerprint, m.PublishedAt = types.StringUnknown(), types.StringUnknown()
	m.PublishedPreviousFingerprint = types.StringUnknown()
}

func (m *model) fillUnknownFrom(from model) {
	for _, attribute := range computedAttributes {
		attrs.SetIfUnknown(attribute.modelField(m), *attribute.modelField(&from))
	}
}

// setComputedFromDecisions sets what all possible decisions agree on, and marks the rest unknown.
func (m *model) setComputedFromDecisions(
	resolved resolvedConfig, observed wireshare.Observation, decisions []wireshare.Decision,
) {
	before := *m
	m.setComputedFromDecision(resolved, observed, decisions[0])
	for _, decision := range decisions[1:] {
		other := before
		other.setComputedFromDecision(resolved, observed, decision)
		for _, attribute := range computedAttributes {
			if !attribute.modelField(m).Equal(*attribute.modelField(&other)) {
				*attribute.modelField(m) = types.StringUnknown()
			}
		}
	}
	// The second plan reads these stores again, and a different host may have published by then.
	if resolved.storeChanged {
		m.markPublishedUnknown()
	} else if resolved.isCreate {
		m.PublishedAt = types.StringUnknown()
	}
}

// setComputedFromDecision sets the computed attributes that one decision determines.
func (m *model) setComputedFromDecision(
	resolved resolvedConfig, observed wireshare.Observation, decision wireshare.Decision,
) {
	if decision.Action == wireshare.ActionMint {
		m.markComputedUnknown()
		return
	}
	m.setFromObservation(observed)
	accepted := types.StringValue(decision.Fingerprint)
	changed := resolved.storeChanged || !accepted.Equal(m.Fingerprint)
	m.Fingerprint = accepted
	m.setCertificates(observed.Source(decision.Action))
	switch {
	case observed.Local.State == wireshare.NoHost:
		changed = changed || decision.Action == wireshare.ActionAdopt
	case decision.Action == wireshare.ActionPublish:
		m.PublishedFingerprint = m.LocalFingerprint
		m.PublishedPreviousFingerprint = m.LocalPreviousFingerprint
		m.PublishedAt = types.StringUnknown()
		changed = true
	case decision.Action == wireshare.ActionAdopt:
		m.LocalFingerprint = m.PublishedFingerprint
		m.LocalPreviousFingerprint = m.PublishedPreviousFingerprint
		changed = true
	}
	if changed {
		m.Outcome = types.StringUnknown()
		m.ReplacedFingerprint = replacedFingerprint(decision)
	}
}

// replacedFingerprint returns the fingerprint that the decision replaces, or null. Create receives
// only the planned values, so this value stops a consent from replacing an authority that appeared
// after the plan.
func replacedFingerprint(d wireshare.Decision) types.String {
	switch {
	case d.ReplacesLocal != "":
		return types.StringValue(d.ReplacesLocal)
	case d.ReplacesPublished != "":
		return types.StringValue(d.ReplacesPublished)
	}
	return types.StringNull()
}

// copyPredecessorValues plans a create that will fail. The values repeat the destroyed instance, as
// the reviewed plan did, so that Terraform accepts the plan and calls Create.
func (m *model) copyPredecessorValues(prior model, accepted string) {
	m.markComputedUnknown()
	if !prior.Fingerprint.IsNull() {
		m.copyComputed(prior)
		m.ID, m.Outcome, m.PublishedAt = m.id(), types.StringUnknown(), types.StringUnknown()
		m.ReplacedFingerprint = types.StringNull()
	}
	m.Fingerprint = types.StringValue(accepted)
}

// setAppliedValues sets the attributes that the plan left unknown.
func (m *model) setAppliedValues(result wireshare.Result) {
	actual := model{ID: m.id(), Fingerprint: types.StringValue(result.Fingerprint),
		Outcome:             types.StringValue(string(result.Outcome)),
		ReplacedFingerprint: replacedFingerprint(result.Decision)}
	actual.setFromObservation(result.Observation)
	m.fillUnknownFrom(actual)
}
