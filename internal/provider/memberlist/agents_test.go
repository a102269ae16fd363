package memberlist

import (
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"github.com/mitchellh/go-wordwrap"

	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

func requiringAgents(updateTimeout string) model {
	return model{RequireHealthyAgents: types.BoolValue(true), Timeouts: timeouts.Value{Object: types.ObjectValueMust(
		map[string]attr.Type{"update": types.StringType},
		map[string]attr.Value{"update": types.StringValue(updateTimeout)})}}
}

// The golden files have short names and fingerprints.
func TestAgentsDiagnostic_FitsOneScreenForLargeFleet(t *testing.T) {
	rotation := keys.PrimaryChange{Action: keys.Rotate,
		Before: "SHA256:" + strings.Repeat("a", 43), After: "SHA256:" + strings.Repeat("b", 43)}
	silent := &agents.SilentError{Agents: 5000, Silent: agents.Nodes{
		Count: 1200, Names: slices.Repeat([]string{"ip-10-120-130-140.eu-central-1.compute.internal"}, 5)}}
	discarded := sampleInstance()
	discarded.clusterDescription = `context "production" (https://kubernetes.production.example.com:6443)`
	discarded.config.PrimaryKeyFingerprint = types.StringValue(rotation.After)
	kept := discarded
	kept.plan.LiveKeyFingerprints = stringList([]string{rotation.After, rotation.Before})
	unconfirmed := &unconfirmedKeyChangeError{error: silent, change: rotation}
	for _, d := range slices.Concat(
		kept.errorDiagnostics(&agentCheckError{error: silent}), kept.errorDiagnostics(unconfirmed), discarded.errorDiagnostics(unconfirmed),
	) {
		screen := d.Summary() + "\n\n"
		for line := range strings.SplitSeq(paste.Tidy(d.Detail()), "\n") {
			if !strings.HasPrefix(line, paste.Indent) {
				line = wordwrap.WrapString(line, 77)
			}
			screen += line + "\n"
		}
		if lines := strings.Count(screen, "\n"); lines > 25 || !strings.Contains(screen, "1198") {
			t.Errorf("%d lines, want at most 25 that count the 1198 unnamed nodes:\n%s", lines, screen)
		}
	}
}

func TestWarnOfShortTimeout_WarnsOnlyIfHealthyAgentCanBeMissed(t *testing.T) {
	for timeout, want := range map[string]bool{
		"30s": true, "1m": true, "89s": true, "1m30s": false, "2m": false, "0s": false, "-1s": false, "soon": false,
	} {
		config := requiringAgents(timeout)
		if got := shortTimeoutWarning(t.Context(), config) != nil; got != want {
			t.Errorf("%s: warned: %t, want %t", timeout, got, want)
		}
		config.RequireHealthyAgents = types.BoolValue(false)
		if shortTimeoutWarning(t.Context(), config) != nil {
			t.Errorf("%s: warned without require_healthy_agents", timeout)
		}
	}
}
