package secretsmanagerstore

import (
	"context"
	"fmt"
	"slices"
)

// Leftovers names the versions that a killed publish left under the stage of this package, and those
// without any stage, as far as the service shows them. It makes no call: it tells what the last
// DescribeSecret showed, such as that of CheckPublish, and nothing where there was none. The next
// publish takes the stage along; the version itself stays while it is among the last 100.
func (s *Store) Leftovers(context.Context) []string {
	found := s.described.Load()
	if found == nil {
		return nil
	}
	var names []string
	for version, stages := range found.versions {
		switch {
		case version == found.current:
		case slices.Contains(stages, pendingStage):
			names = append(names, fmt.Sprintf("version %s under the stage %s of %s",
				version, pendingStage, s.site.Subject))
		case len(stages) == 0:
			names = append(names, fmt.Sprintf("version %s without a stage of %s",
				version, s.site.Subject))
		}
	}
	slices.Sort(names)
	return names
}
