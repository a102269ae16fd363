package secretsmanagerstore

import (
	"context"
	"fmt"
	"slices"
)

// Leftovers names the version that a killed publish left under pendingStage. It sends no request: it
// uses the last DescribeSecret response, such as that of CheckPublish, and returns nil if there is
// none. The next publish moves the stage away. The service then no longer describes the version, but
// keeps the version while it is among the last 100.
func (s *Store) Leftovers(context.Context) []string {
	found := s.described.Load()
	if found == nil {
		return nil
	}
	for version, stages := range found.versions {
		if version != found.current && slices.Contains(stages, pendingStage) {
			return []string{fmt.Sprintf("version %s under the stage %s of %s", version, pendingStage, s.site.Subject)}
		}
	}
	return nil
}
