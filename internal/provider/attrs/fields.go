// Package attrs declares, validates and reads attributes in every kind of framework schema.
package attrs

import (
	"fmt"
	"maps"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	dschema "github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	eschema "github.com/hashicorp/terraform-plugin-framework/ephemeral/schema"
	pschema "github.com/hashicorp/terraform-plugin-framework/provider/schema"
	rschema "github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// Some arguments appear in several kinds of schema: the provider, a resource, a data source and an
// ephemeral resource all take a cluster connection. The framework has separate attribute types for
// each kind of schema, so an argument is described once as a Field and built for each kind.

// Kind is the type of a field's value.
type Kind int

// The kinds of field. Building a schema with a kind that the schema does not support panics.
const (
	Text    Kind = iota // a string
	Flag                // a bool
	Number              // an int64
	Texts               // a list of strings
	TextSet             // a set of strings
	TextMap             // a map of strings
	Object              // a nested object
	Objects             // a list of nested objects
)

// Field describes one attribute, which is optional unless it is Required or Computed. Only data
// sources and ephemeral resources support Computed fields.
type Field struct {
	Kind        Kind
	Description string
	Required    bool
	Computed    bool
	Defaulted   bool             // a read fills in the default if the argument is omitted
	Sensitive   bool             // kept out of plan and state where the schema allows
	Fields      map[string]Field // nested fields, for Object and Objects

	Checks       []validator.String // for Text
	ObjectChecks []validator.Object // for Object
	MapChecks    []validator.Map    // for TextMap
}

// Computed returns a computed string field for a data source or an ephemeral resource.
func Computed(description string) Field {
	return Field{Computed: true, Description: description}
}

// With returns a copy of base with more fields added.
func With(base, more map[string]Field) map[string]Field {
	all := maps.Clone(base)
	maps.Copy(all, more)
	return all
}

// AttrType returns the framework type of the field's value.
func (f Field) AttrType() attr.Type {
	switch f.Kind {
	case Flag:
		return types.BoolType
	case Number:
		return types.Int64Type
	case Texts:
		return types.ListType{ElemType: types.StringType}
	case TextSet:
		return types.SetType{ElemType: types.StringType}
	case TextMap:
		return types.MapType{ElemType: types.StringType}
	case Object:
		return types.ObjectType{AttrTypes: AttrTypes(f.Fields)}
	case Objects:
		return types.ListType{ElemType: types.ObjectType{AttrTypes: AttrTypes(f.Fields)}}
	case Text:
		return types.StringType
	}
	panic(f.unsupported("value"))
}

// unsupported returns the panic message for a field that a schema cannot hold. A panic is better
// than an attribute of the wrong type, and cannot go unnoticed: Terraform's first call builds every
// schema, and so does a test.
func (f Field) unsupported(where string) string {
	if f.Computed {
		return fmt.Sprintf("a %s has no computed fields: %s", where, f.Description)
	}
	return fmt.Sprintf("a %s cannot have a field of kind %d: %s", where, f.Kind, f.Description)
}

// AttrTypes returns the framework type of each field.
func AttrTypes(fields map[string]Field) map[string]attr.Type {
	all := map[string]attr.Type{}
	for name, f := range fields {
		all[name] = f.AttrType()
	}
	return all
}

// Build converts the fields to the attributes of one kind of schema.
func Build[A any](fields map[string]Field, one func(Field) A) map[string]A {
	all := map[string]A{}
	for name, f := range fields {
		all[name] = one(f)
	}
	return all
}

// ProviderAttribute converts a field for the provider's schema.
func ProviderAttribute(f Field) pschema.Attribute {
	optional := !f.Required
	if f.Computed {
		panic(f.unsupported("provider"))
	}
	switch f.Kind {
	case Flag:
		return pschema.BoolAttribute{Required: f.Required, Optional: optional,
			MarkdownDescription: f.Description}
	case Number:
		return pschema.Int64Attribute{Required: f.Required, Optional: optional,
			MarkdownDescription: f.Description}
	case Texts:
		return pschema.ListAttribute{Required: f.Required, Optional: optional, Sensitive: f.Sensitive,
			ElementType: types.StringType, MarkdownDescription: f.Description}
	case TextSet:
		return pschema.SetAttribute{Required: f.Required, Optional: optional, Sensitive: f.Sensitive,
			ElementType: types.StringType, MarkdownDescription: f.Description}
	case TextMap:
		return pschema.MapAttribute{Required: f.Required, Optional: optional, Sensitive: f.Sensitive,
			Validators: f.MapChecks, ElementType: types.StringType,
			MarkdownDescription: f.Description}
	case Object:
		return pschema.SingleNestedAttribute{Required: f.Required, Optional: optional,
			Validators:          f.ObjectChecks,
			MarkdownDescription: f.Description, Attributes: Build(f.Fields, ProviderAttribute)}
	case Objects:
		return pschema.ListNestedAttribute{Required: f.Required, Optional: optional,
			MarkdownDescription: f.Description,
			NestedObject: pschema.NestedAttributeObject{Attributes: Build(f.Fields,
				ProviderAttribute)}}
	case Text:
		return pschema.StringAttribute{Required: f.Required, Optional: optional, Sensitive: f.Sensitive,
			Validators: f.Checks, MarkdownDescription: f.Description}
	}
	panic(f.unsupported("provider"))
}

// ResourceAttribute converts a field for a resource's schema. A sensitive field becomes write-only,
// which keeps its value out of plan and state. Terraform and OpenTofu before 1.11 refuse only those
// arguments.
func ResourceAttribute(f Field) rschema.Attribute {
	optional := !f.Required
	if f.Computed {
		panic(f.unsupported("resource"))
	}
	switch f.Kind {
	case Flag:
		return rschema.BoolAttribute{Required: f.Required, Optional: optional,
			MarkdownDescription: f.Description}
	case Texts:
		return rschema.ListAttribute{Required: f.Required, Optional: optional, WriteOnly: f.Sensitive,
			ElementType: types.StringType, MarkdownDescription: f.Description}
	case TextSet:
		return rschema.SetAttribute{Required: f.Required, Optional: optional,
			ElementType: types.StringType, MarkdownDescription: f.Description}
	case TextMap:
		return rschema.MapAttribute{Required: f.Required, Optional: optional, WriteOnly: f.Sensitive,
			Validators: f.MapChecks, ElementType: types.StringType,
			MarkdownDescription: f.Description}
	case Object:
		return rschema.SingleNestedAttribute{Required: f.Required, Optional: optional,
			Validators:          f.ObjectChecks,
			MarkdownDescription: f.Description, Attributes: Build(f.Fields, ResourceAttribute)}
	case Text:
		return rschema.StringAttribute{Required: f.Required, Optional: optional, WriteOnly: f.Sensitive,
			Validators: f.Checks, MarkdownDescription: f.Description}
	}
	panic(f.unsupported("resource"))
}

// DataSourceAttribute converts a field for a data source's schema. Data sources have no write-only
// arguments, so Read must remove sensitive values before it sets the state.
func DataSourceAttribute(f Field) dschema.Attribute {
	optional := !f.Required && !f.Computed
	switch f.Kind {
	case Flag:
		return dschema.BoolAttribute{Required: f.Required, Optional: optional, Computed: f.Computed,
			MarkdownDescription: f.Description}
	case Number:
		return dschema.Int64Attribute{Required: f.Required, Optional: optional, Computed: f.Computed,
			MarkdownDescription: f.Description}
	case Texts:
		return dschema.ListAttribute{Required: f.Required, Optional: optional, Computed: f.Computed,
			Sensitive: f.Sensitive, ElementType: types.StringType,
			MarkdownDescription: f.Description}
	case TextSet:
		return dschema.SetAttribute{Required: f.Required, Optional: optional, Computed: f.Computed,
			Sensitive: f.Sensitive, ElementType: types.StringType,
			MarkdownDescription: f.Description}
	case TextMap:
		return dschema.MapAttribute{Required: f.Required, Optional: optional, Computed: f.Computed,
			Sensitive: f.Sensitive, Validators: f.MapChecks, ElementType: types.StringType,
			MarkdownDescription: f.Description}
	case Object:
		return dschema.SingleNestedAttribute{Required: f.Required, Optional: optional,
			Computed: f.Computed, Validators: f.ObjectChecks,
			MarkdownDescription: f.Description, Attributes: Build(f.Fields, DataSourceAttribute)}
	case Text:
		return dschema.StringAttribute{Required: f.Required, Optional: optional,
			Computed: f.Computed || f.Defaulted, Sensitive: f.Sensitive, Validators: f.Checks,
			MarkdownDescription: f.Description}
	}
	panic(f.unsupported("data source"))
}

// EphemeralAttribute converts a field for an ephemeral resource's schema. The attribute types have
// the same struct fields as those of a data source.
func EphemeralAttribute(f Field) eschema.Attribute {
	switch a := DataSourceAttribute(f).(type) {
	case dschema.BoolAttribute:
		return eschema.BoolAttribute(a)
	case dschema.Int64Attribute:
		return eschema.Int64Attribute(a)
	case dschema.ListAttribute:
		return eschema.ListAttribute(a)
	case dschema.SetAttribute:
		return eschema.SetAttribute(a)
	case dschema.MapAttribute:
		return eschema.MapAttribute(a)
	case dschema.SingleNestedAttribute:
		return eschema.SingleNestedAttribute{Required: a.Required, Optional: a.Optional,
			Computed: a.Computed, Validators: a.Validators,
			MarkdownDescription: a.MarkdownDescription, Attributes: Build(f.Fields, EphemeralAttribute)}
	case dschema.StringAttribute:
		return eschema.StringAttribute(a)
	}
	panic(f.unsupported("ephemeral resource"))
}

// ComputedText returns a computed string attribute for a resource.
func ComputedText(description string) rschema.StringAttribute {
	return rschema.StringAttribute{Computed: true, MarkdownDescription: description}
}

// LiveAttributes links a description to the one place that says how to use such attributes.
const LiveAttributes = "[live attributes](https://github.com/billetdev/terraform-provider-billet/" +
	"blob/main/docs/guides/ci.md#with-refresh-only-plans)"
