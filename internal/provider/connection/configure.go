package connection

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/ephemeral"
)

// What every kind of object gets from the provider. The framework has a Configure of its own for
// each kind, and calls it also before the provider was configured, during validation: connections
// stay nil then.

type DataSource struct{ Connections *Connections }

func (c *DataSource) Configure(
	_ context.Context, req datasource.ConfigureRequest, _ *datasource.ConfigureResponse,
) {
	c.Connections, _ = req.ProviderData.(*Connections)
}

type Ephemeral struct{ Connections *Connections }

func (c *Ephemeral) Configure(
	_ context.Context, req ephemeral.ConfigureRequest, _ *ephemeral.ConfigureResponse,
) {
	c.Connections, _ = req.ProviderData.(*Connections)
}
