package filestore

import (
	"context"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// PutAuthority is SwapAuthority without the comparison, so that tests reach the checks of the write
// even where a read would fail first.
func (s *Store) PutAuthority(ctx context.Context, body []byte) error {
	return s.publish(ctx, func(outcome *failure.Outcome) error { return s.replace(ctx, body, safefile.Replace, outcome) })
}
