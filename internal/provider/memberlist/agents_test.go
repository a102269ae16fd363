package memberlist

import (
	"testing"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

func requiringAgents(updateTimeout string) model {
	return model{RequireHealthyAgents: types.BoolValue(true), Timeouts: timeouts.Value{Object: types.ObjectValueMust(
		map[string]attr.Type{"update": types.StringType},
		map[string]attr.Value{"update": types.StringValue(updateTimeout)})}}
}

func TestWarnOfShortTimeout_WarnsOnlyIfHealthyAgentCanBeMissed(t *testing.T) {
	for timeout, want := range map[string]bool{
		"30s": true, "1m": true, "89s": true, "1m30s": false, "2m": false, "0s": false, "-1s": false, "soon": false,
	} {
		config := requiringAgents(timeout)
		if got := warnOfShortTimeout(t.Context(), config) != nil; got != want {
			t.Errorf("%s: warned: %t, want %t", timeout, got, want)
		}
		config.RequireHealthyAgents = types.BoolValue(false)
		if warnOfShortTimeout(t.Context(), config) != nil {
			t.Errorf("%s: warned without require_healthy_agents", timeout)
		}
	}
}
