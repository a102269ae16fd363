package wireshare

import (
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// removable returns the leftovers that the user may inspect and remove. While the host has no
// authority, an unfinished installation is left out, because the next installation completes it or
// moves it aside.
func removable(local Side) []string {
	return slices.DeleteFunc(slices.Clone(local.Leftovers), func(name string) bool {
		return local.State != Whole && name == wirecert.StagingName
	})
}
