package kubeconfig

import (
	"bytes"
	"sync"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// parsedFiles holds the latest parse of each kubeconfig. A fleet selects every context of one file,
// so parsing per context would take time quadratic in the number of clusters.
var parsedFiles = struct {
	sync.Mutex
	byPath map[filePath]parsedFile
}{byPath: map[filePath]parsedFile{}}

// filePath has both forms of a path: messages quote the path as written, and the paths inside the
// file are resolved against the absolute path.
type filePath struct{ written, absolute string }

type parsedFile struct {
	content []byte
	config  *clientcmdapi.Config
}

// readKubeconfig returns a shared value, which callers must not modify. The file is read on every
// call, because an apply can rewrite a kubeconfig without changing its size or timestamp.
func readKubeconfig(path string) (*clientcmdapi.Config, error) {
	content, err := setting.ReadLimited(path, setting.MaxFileSize)
	if err != nil {
		return nil, err
	}
	key := filePath{path, absolute(path)}
	parsedFiles.Lock()
	defer parsedFiles.Unlock()
	if last, found := parsedFiles.byPath[key]; found && bytes.Equal(last.content, content) {
		return last.config, nil
	}
	config, err := parseKubeconfig(path, content)
	if err != nil {
		return nil, err
	}
	parsedFiles.byPath[key] = parsedFile{content, config}
	return config, nil
}
