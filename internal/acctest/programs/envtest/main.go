// Command envtest downloads envtest's control plane into PREFIX/bin. It is a separate command so
// that package programs does not import the Kubernetes libraries.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: envtest VERSION PREFIX")
		os.Exit(2)
	}
	if err := download(envtest.DefaultBinaryAssetsIndexURL, os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// download starts and stops the control plane, because envtest downloads only as part of Start.
func download(index, version, prefix string) error {
	log.SetLogger(logr.Discard())
	environment := &envtest.Environment{
		UseExistingCluster:           new(false),
		DownloadBinaryAssets:         true,
		DownloadBinaryAssetsIndexURL: index,
		DownloadBinaryAssetsVersion:  version,
		BinaryAssetsDirectory:        prefix,
		ControlPlaneStartTimeout:     2 * time.Minute,
		ControlPlaneStopTimeout:      2 * time.Minute,
	}
	if _, err := environment.Start(); err != nil {
		return err
	}
	if err := environment.Stop(); err != nil {
		return err
	}
	return os.Rename(filepath.Dir(environment.ControlPlane.Etcd.Path), filepath.Join(prefix, "bin"))
}
