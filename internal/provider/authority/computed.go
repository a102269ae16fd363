package authority

import (
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
)

// attribute is one that the resource computes, and where the model has it.
type attribute struct {
	name, description string
	in                func(*model) *types.String
}

// computed is the one list of what the resource computes: the schema, what a plan carries over or
// leaves unknown, and what an apply fills in are made from it.
var computed = []attribute{
	{"id", "`deployment:state_dir`, or `deployment` alone without `state_dir`.",
		func(m *model) *types.String { return &m.ID }},
	{"fingerprint", "Fingerprint of the accepted authority: `SHA256:` and the unpadded base64 of " +
		"SHA-256 over its public key.", func(m *model) *types.String { return &m.Fingerprint }},
	{"local_fingerprint", "Fingerprint of this host's authority as last read; null when it has none.",
		func(m *model) *types.String { return &m.LocalFingerprint }},
	{"local_previous_fingerprint", "Fingerprint of the authority that this host is retiring; null " +
		"outside a rotation.", func(m *model) *types.String { return &m.LocalPreviousFingerprint }},
	{"published_fingerprint", "Fingerprint of the published authority as last read; null when there " +
		"is none.", func(m *model) *types.String { return &m.PublishedFingerprint }},
	{"published_previous_fingerprint", "Fingerprint of the authority that the published one is " +
		"retiring.", func(m *model) *types.String { return &m.PublishedPreviousFingerprint }},
	{"outcome", "What the last apply that changed something did: `minted`, `published`, `adopted` " +
		"or `already_held`.", func(m *model) *types.String { return &m.Outcome }},
	{"replaced_fingerprint", "Fingerprint of what the last apply that changed something " +
		"replaced, on this host or in the store; null if it replaced nothing.",
		func(m *model) *types.String { return &m.ReplacedFingerprint }},
	{"certificate_pem", "The authority's certificate (public).",
		func(m *model) *types.String { return &m.CertificatePEM }},
	{"trust_bundle_pem", "The certificates to trust: this one and, during a rotation, the previous " +
		"one (public).", func(m *model) *types.String { return &m.TrustBundlePEM }},
	{"not_after", "When the authority expires, RFC 3339 in UTC.",
		func(m *model) *types.String { return &m.NotAfter }},
	{"published_at", "When the published copy was written, RFC 3339 in UTC. Nothing is decided from " +
		"it.", func(m *model) *types.String { return &m.PublishedAt }},
}

func computedAttributes() map[string]schema.Attribute {
	all := map[string]schema.Attribute{}
	for _, a := range computed {
		all[a.name] = tf.ComputedText(a.description)
	}
	return all
}

// carry keeps every computed value; foresee then changes those that the write can change.
func (m *model) carry(state model) {
	for _, a := range computed {
		*a.in(m) = *a.in(&state)
	}
}

// unknown leaves everything to apply but the id, which is made of arguments.
func (m *model) unknown() {
	for _, a := range computed {
		if value := a.in(m); value != &m.ID {
			*value = types.StringUnknown()
		}
	}
}

// fill gives every unknown attribute its value. What was known in the plan was reviewed, and is
// what the engine found.
func (m *model) fill(actual model) {
	for _, a := range computed {
		if value := a.in(m); value.IsUnknown() {
			*value = *a.in(&actual)
		}
	}
}

// blur leaves unknown what two plans do not agree on.
func (m *model) blur(other model) {
	for _, a := range computed {
		if value := a.in(m); !value.Equal(*a.in(&other)) {
			*value = types.StringUnknown()
		}
	}
}
