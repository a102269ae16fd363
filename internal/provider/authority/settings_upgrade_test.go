package authority

import (
	"context"
	"reflect"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
)

// storedEntries is private state as Terraform stores it.
type storedEntries map[string]string

func (s storedEntries) GetKey(_ context.Context, key string) ([]byte, diag.Diagnostics) {
	return []byte(s[key]), nil
}

func (s storedEntries) SetKey(_ context.Context, key string, value []byte) diag.Diagnostics {
	s[key] = string(value)
	return nil
}

// The earlier release had tagged an adopted secret. Its refresh then found someone else's description, and
// someone else's values of one default tag and of one former tag.
func TestEarlierSettings_KeepWrittenAndForeignValuesApart(t *testing.T) {
	stored := storedEntries{"store_settings": `{
		"applied": {"kms_key_id": "alias/own", "description": "theirs", "tags": {"team": "ci", "cost": "9", "owner": "them"}},
		"default_tags": {"team": "ci", "cost": "9"},
		"tags_written": true,
		"foreign": {"description": "theirs", "tags": {"cost": "9", "owner": "them"}}}`}
	var private privateState
	if diags := private.Load(t.Context(), stored); diags.HasError() || private.LegacySettings == nil {
		t.Fatalf("the record was not loaded: %v", diags)
	}
	_, state, _ := exampleStates()
	state.Outcome = types.StringValue("adopted") // only tags_written shows that the tags were written
	got := private.LegacySettings.upgrade(state, map[string]string{"team": "ci", "cost": "1"})
	want := settingsRecord{
		LastKnown: awssettings.Settings{KMSKeyID: "alias/own", Description: "theirs",
			Tags: map[string]string{"team": "ci", "cost": "9", "owner": "them"}},
		LastWritten:       awssettings.Settings{KMSKeyID: "alias/own", Tags: map[string]string{"team": "ci", "cost": "1"}},
		DeniedDefaultTags: map[string]string{},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
