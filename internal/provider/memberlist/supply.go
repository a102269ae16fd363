package memberlist

import (
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
)

// supplied are the keys of keys_wo, nil when there are none. known is false when only apply will
// tell. The error names the element and never quotes it.
func supplied(value types.List) (found [][]byte, known bool, err error) {
	if value.IsNull() {
		return nil, true, nil
	}
	if !attrs.Known(value) {
		return nil, false, nil
	}
	var texts []string
	for _, element := range value.Elements() {
		text, _ := element.(types.String) // a null counts as an empty one
		texts = append(texts, text.ValueString())
	}
	found, err = keys.ParseEach(texts)
	return found, true, err
}

// storesNone refuses a key in an argument that Terraform keeps in its state, as in a
// rotate_when_changed that is to change with the key. It is not put on the argument, whose line
// Terraform would print.
func (m *model) storesNone(offered [][]byte) (diags diag.Diagnostics) {
	for name, values := range map[string]types.Map{
		"rotate_when_changed": m.RotateWhenChanged, "labels": m.Labels, "annotations": m.Annotations,
	} {
		for element, value := range values.Elements() {
			text, _ := value.(types.String)
			if connection.Quotes(element, offered) || connection.Quotes(text.ValueString(), offered) {
				diags.AddError("A key would be kept in the state", fmt.Sprintf("%s holds a key of keys_wo, "+
					"and Terraform writes it into the state and into plans. %s\n\nTo rotate when the key "+
					"changes, give sha256() of it.", name, sent.Unwritten))
				break
			}
		}
	}
	return diags
}

// supply is what a plan knows of the keys that the configuration offers: their names alone.
type supply struct {
	fingerprints []string
	bits         int64
	known        bool
}

// generated is in the place of a fingerprint that only apply will tell.
const generated = "a generated one"

// primary is the key that a new Secret gets; empty as long as only apply will tell.
func (s supply) primary() string {
	switch {
	case !s.known:
		return ""
	case len(s.fingerprints) == 0:
		return generated
	}
	return s.fingerprints[0]
}

// orTrusted are the fingerprints to decide with at plan. Keys that are not known yet are taken for
// those that are wanted: whether they are shows at apply.
func (s supply) orTrusted(terms keys.Terms) []string {
	switch {
	case s.known:
		return s.fingerprints
	case terms.Pinned != "":
		return []string{terms.Pinned}
	case terms.Rotate, terms.AllowReplacing == terms.Accepted: // also where nothing was accepted
		return nil
	}
	return []string{terms.Accepted}
}

// unlike says that the supplied keys are known, and that the Secret has another primary key or
// lacks one of them. What it has beside them, as after keep_previous_key, is no difference.
func (s supply) unlike(live []string) bool {
	return len(s.fingerprints) > 0 && len(live) > 0 &&
		(s.fingerprints[0] != live[0] || len(missing(s.fingerprints, live)) > 0)
}

// missing are those of the wanted keys that are not among the others.
func missing(wanted, others []string) []string {
	return slices.DeleteFunc(slices.Clone(wanted), func(one string) bool {
		return slices.Contains(others, one)
	})
}

// badKeys is not put on its attribute: Terraform would quote the line of the configuration, and a
// key that is written there, along with it.
func badKeys(err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Invalid keys", fmt.Sprintf(
		"keys_wo takes one key per line, in base64 with padding, of 16, 24 or 32 bytes: %s.", err))
}

// supplyOf describes keys_wo. Invalid keys were reported when the request was loaded.
func supplyOf(config model) supply {
	found, known, _ := supplied(config.KeysWO)
	offered := supply{known: known, fingerprints: keys.Fingerprints(found)}
	if len(found) > 0 {
		offered.bits = int64(8 * len(found[0]))
	}
	return offered
}
