package attrs

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// Fingerprint is the value without the white space that comes with a file; "" for null and unknown.
func Fingerprint(value types.String) string { return strings.TrimSpace(value.ValueString()) }

// KnownTexts are the elements that have a value; the others are among the unknown leaves.
func KnownTexts(elements []attr.Value) []string {
	var known []string
	for _, element := range elements {
		if text, ok := element.(types.String); ok && !text.IsUnknown() && !text.IsNull() {
			known = append(known, text.ValueString())
		}
	}
	return known
}

func TextsOf(values types.Map) map[string]string {
	known := map[string]string{}
	for name, value := range values.Elements() {
		if text, ok := value.(types.String); ok {
			known[name] = text.ValueString()
		}
	}
	return known
}

// UnknownLeaves names the attributes that are unknown or hold something unknown. The object can be
// known while a leaf in it is not.
func UnknownLeaves(prefix string, value types.Object) []string {
	var unknown []string
	attributes := value.Attributes()
	for _, name := range slices.Sorted(maps.Keys(attributes)) {
		unknown = append(unknown, unknownIn(prefix+name, attributes[name])...)
	}
	return unknown
}

func unknownIn(name string, value attr.Value) []string {
	switch nested := value.(type) {
	case types.Object:
		if !nested.IsUnknown() {
			return UnknownLeaves(name+".", nested)
		}
	case types.List:
		if _, ok := nested.ElementType(context.Background()).(types.ObjectType); ok &&
			!nested.IsUnknown() {
			var unknown []string
			for i, element := range nested.Elements() {
				unknown = append(unknown, unknownIn(fmt.Sprintf("%s[%d]", name, i), element)...)
			}
			return unknown
		}
	}
	if !Known(value) {
		return []string{name}
	}
	return nil
}

// Known says that the value is known, and so is all that it holds.
func Known(value attr.Value) bool {
	terraform, err := value.ToTerraformValue(context.Background())
	return err == nil && terraform.IsFullyKnown()
}

func OrNull(text string) types.String {
	if text == "" {
		return types.StringNull()
	}
	return types.StringValue(text)
}

// ExpandHome replaces a leading "~". Without a home directory the path stays, and validation has
// refused it.
func ExpandHome(path string) string {
	expanded, wrong := setting.ExpandHome(path, os.LookupEnv)
	if wrong.Found() {
		return path
	}
	return expanded
}

// SetIfUnknown sets an attribute that the plan left unknown. A planned value must not change.
func SetIfUnknown[V attr.Value](attribute *V, value V) {
	if (*attribute).IsUnknown() {
		*attribute = value
	}
}
