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

// The same argument stands in several kinds of schema: how to reach a cluster is set for the
// provider, and for one resource, data source or ephemeral resource. The framework has a type of
// its own for each kind, so the argument is described once as a field and built from it.

// Kind is the type of a field's value.
type Kind int

// The kinds. A schema that cannot hold one of them panics when it is built.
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

// Field is one attribute. It is an argument, and optional, unless it is required or computed; only
// what is read, by a data source or an ephemeral resource, can be computed.
type Field struct {
	Kind        Kind
	Description string
	Required    bool
	Computed    bool
	Defaulted   bool             // what is read has the default where the argument is left out
	Sensitive   bool             // kept out of plan and state, as far as the kind of schema can
	Fields      map[string]Field // of an Object or of each of the Objects

	Checks       []validator.String // of a Text
	ObjectChecks []validator.Object // of an Object
	MapChecks    []validator.Map    // of a TextMap
}

// Computed is a text that is read.
func Computed(description string) Field {
	return Field{Computed: true, Description: description}
}

// With adds fields to a table that others begin with as well.
func With(base, more map[string]Field) map[string]Field {
	all := maps.Clone(base)
	maps.Copy(all, more)
	return all
}

// AttrType is the type that a value of the field has.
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

// unsupported is what a schema panics with rather than take a field for something else. Every
// schema is built when Terraform asks for it first, and by a test.
func (f Field) unsupported(where string) string {
	if f.Computed {
		return fmt.Sprintf("a %s has no computed fields: %s", where, f.Description)
	}
	return fmt.Sprintf("a %s cannot have a field of kind %d: %s", where, f.Kind, f.Description)
}

// AttrTypes are the types of the values of the fields.
func AttrTypes(fields map[string]Field) map[string]attr.Type {
	all := map[string]attr.Type{}
	for name, f := range fields {
		all[name] = f.AttrType()
	}
	return all
}

// Build makes the attributes of one kind of schema.
func Build[A any](fields map[string]Field, one func(Field) A) map[string]A {
	all := map[string]A{}
	for name, f := range fields {
		all[name] = one(f)
	}
	return all
}

// ProviderAttribute is the field in the schema of the provider itself.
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

// ResourceAttribute keeps what is sensitive out of plan and state: it is write-only, so that
// Terraform before 1.11 and OpenTofu before 1.11 refuse those arguments, and take all others.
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

// DataSourceAttribute has nothing write-only to offer: whoever reads the data takes the sensitive
// values out of it before they reach the state.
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

// EphemeralAttribute is the attribute of a data source in the types of an ephemeral resource, which
// have the same fields.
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

// ComputedText is a text that a resource computes.
func ComputedText(description string) rschema.StringAttribute {
	return rschema.StringAttribute{Computed: true, MarkdownDescription: description}
}
