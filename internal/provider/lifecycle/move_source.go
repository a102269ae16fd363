package lifecycle

import (
	"context"
	"encoding/json"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
)

// MoveSource names the resource types that a moved block may come from. Provider is an address
// without the registry host, which differs between Terraform, OpenTofu and mirrors.
type MoveSource struct {
	Provider      string
	ResourceTypes []string
}

func (s MoveSource) matches(req resource.MoveStateRequest) bool {
	// OpenTofu 1.11.5 sends only the provider's name, such as "aws", instead of its address.
	nameOnly := req.SourceProviderAddress == path.Base(s.Provider)
	return req.SourceRawState != nil && slices.Contains(s.ResourceTypes, req.SourceTypeName) &&
		(nameOnly || strings.HasSuffix("/"+req.SourceProviderAddress, "/"+s.Provider))
}

// MoveDecoder pairs a source with the function that decodes the source's state. The decoded value
// fills the new state.
type MoveDecoder[M movedStateWriter] struct {
	MoveSource
	Decode func(RawObject) M
}

type movedStateWriter interface {
	WriteTargetState(
		ctx context.Context, source string, resp *resource.MoveStateResponse,
	) diag.Diagnostics
}

// StateMovers returns one mover for each source. A mover ignores a request from any other source.
func StateMovers[M movedStateWriter](sources ...MoveDecoder[M]) []resource.StateMover {
	all := make([]resource.StateMover, 0, len(sources))
	for _, source := range sources {
		all = append(all, resource.StateMover{StateMover: func(
			ctx context.Context, req resource.MoveStateRequest, resp *resource.MoveStateResponse,
		) {
			if source.matches(req) {
				moved := source.Decode(DecodeObject(req.SourceRawState.JSON))
				resp.Diagnostics.Append(moved.WriteTargetState(ctx, req.SourceTypeName, resp)...)
			}
		}})
	}
	return all
}

// RawObject is a source's state in any schema version. It holds secrets, so never format it. A
// malformed value counts as absent, because a decoding error could quote the value.
type RawObject map[string]json.RawMessage

// DecodeObject returns nil unless raw is a JSON object.
func DecodeObject(raw json.RawMessage) RawObject {
	var object RawObject
	if json.Unmarshal(raw, &object) != nil {
		return nil
	}
	return object
}

// NestedBlock returns a nested block, which is stored as an object or as a list of one object.
func (o RawObject) NestedBlock(name string) RawObject {
	var list []json.RawMessage
	if json.Unmarshal(o[name], &list) == nil && len(list) > 0 {
		return DecodeObject(list[0])
	}
	return DecodeObject(o[name])
}

func (o RawObject) StringAttribute(name string) string { return DecodeString(o[name]) }

// DecodeString returns "" unless raw is a JSON string.
func DecodeString(raw json.RawMessage) string {
	var text string
	if json.Unmarshal(raw, &text) != nil {
		return ""
	}
	return text
}
