package authority

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/diag"
)

// replicatedStore is a store whose replication can prevent a deletion.
type replicatedStore interface {
	CheckReplication(ctx context.Context) error
}

// checkReplication refuses a planned deletion that Secrets Manager would reject during apply, when
// the resources that depend on the authority are already destroyed.
func (r *authority) checkReplication(ctx context.Context, state model) diag.Diagnostics {
	if store, ok := open(ctx, r.Connections, state.in(), state.dir()).(replicatedStore); ok {
		if err := store.CheckReplication(ctx); err != nil {
			return notDeleted(state, false, err)
		}
	}
	return nil
}
