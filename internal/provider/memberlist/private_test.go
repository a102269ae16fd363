package memberlist

import (
	"context"
	"maps"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// storedEntries is private state as Terraform stores it.
type storedEntries map[string]string

func (s storedEntries) GetKey(_ context.Context, key string) ([]byte, diag.Diagnostics) {
	return []byte(s[key]), nil
}

func (s storedEntries) SetKey(_ context.Context, key string, value []byte) diag.Diagnostics {
	s[key] = string(value)
	if len(value) == 0 {
		delete(s, key)
	}
	return nil
}

func TestPrivateState_StoresRefreshUnderReleasedNames(t *testing.T) {
	for want, stored := range map[lifecycle.RefreshStatus]storedEntries{
		lifecycle.Refreshed:            {},
		lifecycle.ConnectionUnusable:   {"unasked": "true"},
		lifecycle.ConnectionFailed:     {"unasked": "true", "failed_refresh": `"ID"`},
		lifecycle.ConnectionUnknown:    {"unread": "true"},
		lifecycle.WriteOnlyCredentials: {"credentials_write_only": "true"},
	} {
		var private privateState
		saved := storedEntries{}
		diags := append(private.Load(t.Context(), stored), private.Save(t.Context(), saved)...)
		if len(diags) > 0 || private.RefreshStatus != want || !maps.Equal(saved, stored) {
			t.Errorf("%v loads as %d, want %d, and is saved as %v: %v", stored, private.RefreshStatus, want, saved, diags)
		}
	}
}

// Releases set "unread" without clearing what an earlier failed refresh had stored.
func TestPrivateState_UnknownConnectionOutranksEarlierFailure(t *testing.T) {
	var private privateState
	diags := private.Load(t.Context(), storedEntries{"unread": "true", "unasked": "true", "failed_refresh": `"ID"`})
	if len(diags) > 0 || private.RefreshStatus != lifecycle.ConnectionUnknown {
		t.Errorf("got %d: %v", private.RefreshStatus, diags)
	}
}
