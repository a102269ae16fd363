package memberlist

import (
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// parseKeysWO decodes keys_wo. known is false if the value is unknown until apply. The error
// gives the position of a bad key, never its content.
func parseKeysWO(value types.List) (found [][]byte, known bool, err error) {
	if value.IsNull() {
		return nil, true, nil
	}
	if !attrs.Known(value) {
		return nil, false, nil
	}
	var texts []string
	for _, element := range value.Elements() {
		text, _ := element.(types.String) // a null counts as an empty key
		texts = append(texts, text.ValueString())
	}
	if found, err = keys.ParseEach(texts); err != nil {
		return nil, true, withBackupFormat(err, texts)
	}
	return found, true, nil
}

// rejectKeysInStoredArguments refuses a supplied key in an argument that Terraform stores. The
// error has no attribute path, because Terraform would print the source line.
func (m *model) rejectKeysInStoredArguments(offered [][]byte) (diags diag.Diagnostics) {
	for name, values := range map[string]types.Map{
		"rotate_when_changed": m.RotateWhenChanged, "labels": m.Labels, "annotations": m.Annotations,
	} {
		for element, value := range values.Elements() {
			text, _ := value.(types.String)
			if redact.QuotesGossipKeys(element, offered) ||
				redact.QuotesGossipKeys(text.ValueString(), offered) {
				diags.AddError("Key would be stored in state", fmt.Sprintf(
					"%s holds a key from keys_wo, and Terraform stores that argument in state and plans. %s\n\n"+
						"Remove the key from that argument. To rotate, put a version number in "+
						"rotate_when_changed and increase the number with each new key."+
						"\n\nIf the key was exposed: %s",
					name, failure.NothingWritten, rotateGuideSection))
				break
			}
		}
	}
	return diags
}

// suppliedKeys describes keys_wo without key material.
type suppliedKeys struct {
	fingerprints   []string
	primaryKeyBits int64
	known          bool
}

// generatedKeyPlaceholder stands in for the fingerprint of a key that apply will generate.
const generatedKeyPlaceholder = "a generated key"

// primaryFingerprint returns the primary key of a new Secret, or "" if keys_wo is unknown.
func (s suppliedKeys) primaryFingerprint() string {
	switch {
	case !s.known:
		return ""
	case len(s.fingerprints) == 0:
		return generatedKeyPlaceholder
	}
	return s.fingerprints[0]
}

// decide calls keys.Decide. While keys_wo is unknown, decide assumes the keys that the input
// requires, and apply checks that assumption.
func (s suppliedKeys) decide(live keys.Observation, input keys.Input) (keys.Action, error) {
	if !s.known {
		return keys.Decide(live, input.RequiredKeys(), input)
	}
	return keys.Decide(live, s.fingerprints, input)
}

// invalidKeysWODiagnostic explains why keys_wo cannot be parsed. The error has no attribute path,
// because Terraform would print the source line and its key.
func invalidKeysWODiagnostic(err error) diag.Diagnostic {
	message := advice.Message{
		Finding: "keys_wo takes one key per line, in base64 with padding, of 16, 24 or 32 bytes.",
		Facts:   []advice.Fact{factRow("Problem", err.Error())},
		First:   errorAs[backupFormatError](err).format.remedy(),
		Section: "key-repair.md#if-the-keys-are-invalid"}
	if message.First.Line != "" {
		message.More = forEachStepsLinkText
	}
	return report.Refusal("Invalid keys_wo", message)
}

// suppliedKeysOf describes keys_wo. Invalid keys were reported when the request was loaded.
func suppliedKeysOf(config model) suppliedKeys {
	found, known, _ := parseKeysWO(config.KeysWO)
	supplied := suppliedKeys{known: known, fingerprints: keys.Fingerprints(found)}
	if len(found) > 0 {
		supplied.primaryKeyBits = int64(8 * len(found[0]))
	}
	return supplied
}
