package wirecerttest

import (
	"crypto/rand"
	"os"
	"path/filepath"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// Tests and their child processes must not take the lock or read the status of a billet that is
// installed on the machine, so importing this package selects a host root that does not exist.
func init() { //nolint:gochecknoinits // no test package can forget this isolation
	if os.Getenv(wirecert.HostRootVariable) != "" {
		return
	}
	absent := filepath.Join(os.TempDir(), "billet-host-"+rand.Text())
	if err := os.Setenv(wirecert.HostRootVariable, absent); err != nil {
		panic(err)
	}
}
