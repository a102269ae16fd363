package terraform

import (
	"context"
	"sync"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

// version is the Terraform version that is reported to the provider.
const version = "1.11.4"

// Core is Terraform with one provider. It may be used for any number of runs, one after another;
// only the schema is kept from one to the next.
type Core struct {
	// NewProvider starts a provider. It is called for every walk and alias.
	NewProvider func() tfprotov6.ProviderServer
	// Stopped is told of every provider whose walk is over; nil if nobody wants to know.
	Stopped func(tfprotov6.ProviderServer)
	// Pick chooses among n steps that may come next, 0 to n-1. Nil takes what has been ready longest,
	// since Terraform begins all that is ready at once, and of these the first in the order of the
	// configuration; a seeded one plays the accidents of a parallel walk.
	Pick func(n int) int
	// Source is the provider's address, as moves between types are told of it.
	Source string
	// OrphanOrder selects the call order for a resource that left the configuration.
	OrphanOrder OrphanOrder

	load   sync.Once
	schema *schemas
	// written are the provider blocks that were sent, by their arguments.
	written map[string]*tfprotov6.DynamicValue
	// lineages counts the states that were begun: one that is lost and made anew is another.
	lineages int
}

// schemas is the provider's schema, decoded once.
type schemas struct {
	provider                   *kind
	resources, data, ephemeral map[string]*kind
}

// kind is the schema of one type.
type kind struct {
	shape
	version int64
	of      tftypes.Object
}

func newKind(s *tfprotov6.Schema) *kind {
	if s == nil {
		return &kind{of: tftypes.Object{}}
	}
	of, ok := s.ValueType().(tftypes.Object)
	if !ok {
		panic("a schema that is no object")
	}
	return &kind{shape: blockShape(s.Block), version: s.Version, of: of}
}

func newKinds(all map[string]*tfprotov6.Schema) map[string]*kind {
	kinds := make(map[string]*kind, len(all))
	for name, s := range all {
		kinds[name] = newKind(s)
	}
	return kinds
}

// prepare asks a provider for its schema, once in the life of a Core.
func (c *Core) prepare(ctx context.Context) *schemas {
	c.load.Do(func() {
		server := c.NewProvider()
		defer c.end(server)
		r, err := server.GetProviderSchema(ctx, &tfprotov6.GetProviderSchemaRequest{})
		must(err)
		c.written = map[string]*tfprotov6.DynamicValue{}
		c.schema = &schemas{
			provider:  newKind(r.Provider),
			resources: newKinds(r.ResourceSchemas),
			data:      newKinds(r.DataSourceSchemas),
			ephemeral: newKinds(r.EphemeralResourceSchemas),
		}
	})
	return c.schema
}

func (c *Core) end(server tfprotov6.ProviderServer) {
	if c.Stopped != nil {
		c.Stopped(server)
	}
}

// kindOf finds the schema of a type, and ends the program for one that the provider has not.
func kindOf(kinds map[string]*kind, name string) *kind {
	if k, ok := kinds[name]; ok {
		return k
	}
	panic("the provider has no " + name)
}

// encode makes a value ready to be sent.
func encode(t tftypes.Type, v tftypes.Value) *tfprotov6.DynamicValue {
	dynamic, err := tfprotov6.NewDynamicValue(t, v)
	must(err)
	return &dynamic
}

// decode opens an answer. No answer is a null value.
func decode(t tftypes.Type, dynamic *tfprotov6.DynamicValue) tftypes.Value {
	if dynamic == nil {
		return null(t)
	}
	v, err := dynamic.Unmarshal(t)
	must(err)
	return v
}
