package awscall

import (
	"context"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Get is GetAuthority of a store by its ReadAuthority.
func Get(ctx context.Context, store wireshare.ConditionalStore) ([]byte, error) {
	body, _, err := store.ReadAuthority(ctx)
	return body, err
}
