package terraform

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/terraform-plugin-framework/providerserver"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

const probeSource = "registry.terraform.io/example/probe"

var errCrashed = errors.New("the provider crashed")

// typeNames matches type names, which the comparison omits because both sides use the same schema.
var typeNames = regexp.MustCompile(`tftypes\.(Object\[([^\[\]]|\[[^\]]*\])*\]|[A-Z][a-z]+)`)

// recorder wraps the probe provider and records every request that carries data.
type recorder struct {
	tfprotov6.ProviderServer
	kinds map[string]tftypes.Type
	note  func(string)
}

func newRecorder(note func(string)) *recorder {
	inner := providerserver.NewProtocol6(probe{})()
	r := &recorder{ProviderServer: inner, kinds: map[string]tftypes.Type{}, note: note}
	s, err := inner.GetProviderSchema(context.Background(), &tfprotov6.GetProviderSchemaRequest{})
	must(err)
	for name, one := range s.ResourceSchemas {
		r.kinds[name] = one.ValueType()
	}
	r.kinds[""] = s.Provider.ValueType()
	return r
}

func (r *recorder) dynamic(kind string, v *tfprotov6.DynamicValue) string {
	return typeNames.ReplaceAllString(decode(r.kinds[kind], v).String(), "")
}

func raw(s *tfprotov6.RawState) string {
	var v any
	d := json.NewDecoder(bytes.NewReader(s.JSON))
	d.UseNumber()
	must(d.Decode(&v))
	out, err := json.Marshal(v)
	must(err)
	return string(out)
}

func (r *recorder) say(parts ...any) {
	line := fmt.Sprintln(parts...)
	r.note(strings.TrimSpace(strings.ReplaceAll(line, "\n", "")))
}

func (r *recorder) ValidateProviderConfig(ctx context.Context, q *tfprotov6.ValidateProviderConfigRequest) (*tfprotov6.ValidateProviderConfigResponse, error) {
	r.say("validate provider", r.dynamic("", q.Config))
	return r.ProviderServer.ValidateProviderConfig(ctx, q)
}

func (r *recorder) ConfigureProvider(ctx context.Context, q *tfprotov6.ConfigureProviderRequest) (*tfprotov6.ConfigureProviderResponse, error) {
	r.say("configure", r.dynamic("", q.Config))
	return r.ProviderServer.ConfigureProvider(ctx, q)
}

func (r *recorder) ValidateResourceConfig(ctx context.Context, q *tfprotov6.ValidateResourceConfigRequest) (*tfprotov6.ValidateResourceConfigResponse, error) {
	r.say("validate", q.TypeName, r.dynamic(q.TypeName, q.Config), q.ClientCapabilities.WriteOnlyAttributesAllowed)
	return r.ProviderServer.ValidateResourceConfig(ctx, q)
}

func (r *recorder) UpgradeResourceState(ctx context.Context, q *tfprotov6.UpgradeResourceStateRequest) (*tfprotov6.UpgradeResourceStateResponse, error) {
	r.say("upgrade", q.TypeName, q.Version, raw(q.RawState))
	return r.ProviderServer.UpgradeResourceState(ctx, q)
}

func (r *recorder) ReadResource(ctx context.Context, q *tfprotov6.ReadResourceRequest) (*tfprotov6.ReadResourceResponse, error) {
	r.say("read", q.TypeName, r.dynamic(q.TypeName, q.CurrentState), string(q.Private))
	return r.ProviderServer.ReadResource(ctx, q)
}

func (r *recorder) PlanResourceChange(ctx context.Context, q *tfprotov6.PlanResourceChangeRequest) (*tfprotov6.PlanResourceChangeResponse, error) {
	r.say("plan", q.TypeName, "prior", r.dynamic(q.TypeName, q.PriorState), "config", r.dynamic(q.TypeName, q.Config),
		"proposed", r.dynamic(q.TypeName, q.ProposedNewState), string(q.PriorPrivate))
	return r.ProviderServer.PlanResourceChange(ctx, q)
}

func (r *recorder) ApplyResourceChange(ctx context.Context, q *tfprotov6.ApplyResourceChangeRequest) (*tfprotov6.ApplyResourceChangeResponse, error) {
	r.say("apply", q.TypeName, "prior", r.dynamic(q.TypeName, q.PriorState), "config", r.dynamic(q.TypeName, q.Config),
		"planned", r.dynamic(q.TypeName, q.PlannedState), string(q.PlannedPrivate))
	// The CLI sees a crashed provider only as a call that fails.
	if strings.Contains(r.dynamic(q.TypeName, q.PlannedState), `"crash"`) {
		return nil, errCrashed
	}
	return r.ProviderServer.ApplyResourceChange(ctx, q)
}

func (r *recorder) ImportResourceState(ctx context.Context, q *tfprotov6.ImportResourceStateRequest) (*tfprotov6.ImportResourceStateResponse, error) {
	r.say("import", q.TypeName, q.ID)
	return r.ProviderServer.ImportResourceState(ctx, q)
}

func (r *recorder) MoveResourceState(ctx context.Context, q *tfprotov6.MoveResourceStateRequest) (*tfprotov6.MoveResourceStateResponse, error) {
	r.say("move", q.SourceProviderAddress, q.SourceTypeName, q.SourceSchemaVersion, q.TargetTypeName,
		raw(q.SourceState), string(q.SourcePrivate))
	return r.ProviderServer.MoveResourceState(ctx, q)
}

// requests records the requests to each provider instance, in order.
type requests struct {
	mu        sync.Mutex
	providers []*[]string
}

func (r *requests) newProvider() tfprotov6.ProviderServer {
	r.mu.Lock()
	defer r.mu.Unlock()
	lines := new([]string)
	r.providers = append(r.providers, lines)
	return newRecorder(func(line string) {
		r.mu.Lock()
		defer r.mu.Unlock()
		*lines = append(*lines, line)
	})
}

// take returns and clears the recorded requests, omitting providers that only returned their
// schema. If ordered is false, each provider's requests are sorted.
func (r *requests) take(ordered bool) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var all []string
	for _, lines := range r.providers {
		if len(*lines) == 0 {
			continue
		}
		if !ordered {
			slices.Sort(*lines)
		}
		all = append(all, strings.Join(*lines, "\n"))
	}
	r.providers = nil
	slices.Sort(all)
	return all
}
