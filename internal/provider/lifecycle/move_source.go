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

// MoveSource is what a moved block may come from. provider is the end of the provider's address:
// the host is a mirror's, or the default of Terraform or of OpenTofu.
type MoveSource struct {
	Provider string
	Types    []string
}

func (s MoveSource) matches(req resource.MoveStateRequest) bool {
	// OpenTofu 1.11.5 sends only the provider's name, such as "aws", instead of its address.
	nameOnly := req.SourceProviderAddress == path.Base(s.Provider)
	return req.SourceRawState != nil && slices.Contains(s.Types, req.SourceTypeName) &&
		(nameOnly || strings.HasSuffix("/"+req.SourceProviderAddress, "/"+s.Provider))
}

// Movable reads the state of a source as a model that fills the new state.
type Movable[M filler] struct {
	MoveSource
	Read func(RawObject) M
}

type filler interface {
	Into(ctx context.Context, source string, resp *resource.MoveStateResponse) diag.Diagnostics
}

func Movers[M filler](sources ...Movable[M]) []resource.StateMover {
	all := make([]resource.StateMover, 0, len(sources))
	for _, source := range sources {
		all = append(all, resource.StateMover{StateMover: func(
			ctx context.Context, req resource.MoveStateRequest, resp *resource.MoveStateResponse,
		) {
			if source.matches(req) {
				moved := source.Read(ObjectIn(req.SourceRawState.JSON))
				resp.Diagnostics.Append(moved.Into(ctx, req.SourceTypeName, resp)...)
			}
		}})
	}
	return all
}

// RawObject is the state of a source, whatever the version of its schema. It holds secrets: never
// format it. What is not as expected counts as not there, for an error of the decoder may quote.
type RawObject map[string]json.RawMessage

func ObjectIn(raw json.RawMessage) RawObject {
	var object RawObject
	if json.Unmarshal(raw, &object) != nil {
		return nil
	}
	return object
}

// Block is a nested block: an object, or a list with one.
func (o RawObject) Block(name string) RawObject {
	var list []json.RawMessage
	if json.Unmarshal(o[name], &list) == nil && len(list) > 0 {
		return ObjectIn(list[0])
	}
	return ObjectIn(o[name])
}

func (o RawObject) Text(name string) string { return TextIn(o[name]) }

func TextIn(raw json.RawMessage) string {
	var text string
	if json.Unmarshal(raw, &text) != nil {
		return ""
	}
	return text
}
