package kubeconfig

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// files are the kubeconfigs to read and the setting that names them.
type files struct {
	paths []string
	at    place
	// skipMissing is true only for KUBECONFIG, whose missing files kubectl also skips. A path set
	// specifically for this provider must exist.
	skipMissing bool
	inConfig    bool // named by the configuration and not by the environment
}

// kubeconfigs returns the files to read, or nil if no setting names any. There is no default, not
// even ~/.kube/config.
func (k Settings) kubeconfigs(env setting.Environment) *files {
	list := func(variable string) []string {
		var paths []string
		for _, path := range filepath.SplitList(env.Get(variable)) {
			if path != "" {
				paths = append(paths, path)
			}
		}
		return paths
	}
	one := env.Get("KUBE_CONFIG_PATH")
	many, kubectls := list("KUBE_CONFIG_PATHS"), list("KUBECONFIG")
	switch {
	case k.ConfigPath != "":
		return &files{paths: []string{k.ConfigPath}, at: place{attribute: attrPath}, inConfig: true}
	case len(k.ConfigPaths) > 0:
		return &files{paths: k.ConfigPaths, at: place{attribute: attrPaths}, inConfig: true}
	case one != "":
		return &files{
			paths: []string{one}, at: place{attribute: attrPath, variable: "KUBE_CONFIG_PATH"},
		}
	case len(many) > 0:
		return &files{
			paths: many, at: place{attribute: attrPaths, variable: "KUBE_CONFIG_PATHS"},
		}
	case len(kubectls) > 0 && (env.Get("KUBE_HOST") == "" || k.namesContext()):
		// KUBECONFIG is meant for kubectl and KUBE_HOST for this provider. Combining them would send the
		// kubeconfig's credential to an unrelated host.
		return &files{
			paths: kubectls, at: place{attribute: attrPaths, variable: "KUBECONFIG"},
			skipMissing: true,
		}
	}
	return nil
}

// namesContext reports whether the configuration selects a kubeconfig context, cluster or user. The
// environment cannot override such a selection.
func (k Settings) namesContext() bool {
	return k.ConfigContext != "" || k.ConfigContextCluster != "" || k.ConfigContextAuthInfo != ""
}

// load merges the files; the first file that has an entry wins. clientcmd parses each file and
// resolves its relative paths. Its loader takes only paths, so the loader would read without a size
// limit, parse again for every context, skip missing files, and quote credentials in errors.
func (f *files) load(env setting.Environment) (*clientcmdapi.Config, *setting.Error) {
	var configs []*clientcmdapi.Config
	var missing []string
	// Check the unsplit variable first, because a pasted kubeconfig was split at its colons.
	if f.at.variable != "" {
		if content := setting.CheckPaths(env.Get(f.at.variable)); content.Found() {
			return nil, f.at.err(content)
		}
	}
	for _, path := range f.paths {
		if violation := setting.CheckPath(path); violation.Found() {
			return nil, f.at.err(violation)
		}
		path, violation := setting.ExpandHome(path, env)
		if violation.Found() {
			return nil, f.at.err(violation)
		}
		one, err := readKubeconfig(path)
		if err != nil {
			if f.skipMissing && errors.Is(err, fs.ErrNotExist) {
				missing = append(missing, absolute(path))
				continue
			}
			return nil, fileError(f.at, "the kubeconfig "+absolute(path), err)
		}
		configs = append(configs, one)
	}
	if len(configs) == 0 {
		return nil, f.at.err(setting.Invalid(
			"none of these files exists: "+strings.Join(missing, ", "), "Correct the paths"))
	}
	merged := clientcmdapi.NewConfig()
	for _, config := range slices.Backward(configs) {
		merged.CurrentContext = cmp.Or(config.CurrentContext, merged.CurrentContext)
		maps.Copy(merged.Clusters, config.Clusters)
		maps.Copy(merged.AuthInfos, config.AuthInfos)
		maps.Copy(merged.Contexts, config.Contexts)
	}
	return merged, nil
}

func parseKubeconfig(path string, data []byte) (*clientcmdapi.Config, error) {
	one, err := clientcmd.Load(data)
	if err != nil {
		return nil, whyUnparsable(data)
	}
	for _, cluster := range one.Clusters {
		cluster.LocationOfOrigin = path
	}
	for _, user := range one.AuthInfos {
		user.LocationOfOrigin = path
	}
	for _, context := range one.Contexts {
		context.LocationOfOrigin = path
	}
	return one, clientcmd.ResolveLocalPaths(one)
}

// absolute returns the absolute path, because -chdir and modules make relative paths ambiguous.
func absolute(path string) string {
	if whole, err := filepath.Abs(path); err == nil {
		return whole
	}
	return path
}
