package kubeconfig

import (
	"os"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// Snapshot is the metadata of kubeconfig files by path, nil for a missing file. Comparing content
// on every use would take time quadratic in the number of clusters that share a file.
type Snapshot map[string]os.FileInfo

// Snapshot records the kubeconfig files that Resolve would read.
func (k Settings) Snapshot(env setting.Environment) Snapshot {
	named := k.kubeconfigs(env)
	if named == nil || k.Host != "" || k.InCluster {
		return nil
	}
	snapshot := Snapshot{}
	for _, path := range named.paths {
		path, _ = setting.ExpandHome(path, env) // Resolve reports both errors
		snapshot[path], _ = os.Stat(path)
	}
	return snapshot
}

// Rewritten reports whether a file was created, replaced or modified since the snapshot. A deleted
// file does not count, because a destroy can remove the kubeconfig while a client is still in use.
func (s Snapshot) Rewritten() bool {
	for path, before := range s {
		now, err := os.Stat(path)
		if err == nil && now.Mode().IsRegular() && (!os.SameFile(before, now) ||
			now.Size() != before.Size() || !now.ModTime().Equal(before.ModTime())) {
			return true
		}
	}
	return false
}
