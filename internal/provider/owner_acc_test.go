//go:build !windows

package provider_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// When root writes into a different user's state directory, that user must be able to read the
// files, and billet must accept them. The test covers a mint, an adoption and the adopt command.
func TestAccWireAuthority_RootWritesFilesThatDirectoryOwnerCanRead(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	uid := os.Getuid()
	if uid == 0 {
		uid = 65534
	}
	applied := func(dir string) {
		harness.Wants(t, harness.NewSession(t, f.Config(dir, "")).Apply(0), "billet has not run on this host yet")
	}
	first := ""
	for _, host := range []struct {
		what    string
		install func(dir string)
	}{
		{"minted", applied},
		{"adopted", applied},
		{"adopt command", func(dir string) { harness.AdoptFromFile(t, dir, f.Store) }},
	} {
		dir := f.Host()
		testRoot := filepath.Dir(filepath.Dir(dir)) // other users cannot enter the test's directory by default
		if err := errors.Join(os.Chmod(testRoot, 0o755), os.Mkdir(dir, 0o700), os.Chown(dir, uid, -1)); err != nil {
			t.Fatal(err)
		}
		host.install(dir)
		reader := exec.Command("cat", "ca/ca.key", "ca/ca.crt", "authority-created", "deployment-id")
		reader.Dir = dir
		reader.SysProcAttr = &syscall.SysProcAttr{}
		if os.Getuid() == 0 {
			reader.SysProcAttr.Credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(uid)}
		}
		read, err := reader.CombinedOutput()
		if err != nil || !strings.HasSuffix(string(read), wirecerttest.Deployment+"\n") {
			t.Errorf("%s: %v: %d bytes", host.what, err, len(read))
		}
		v := hostsim.Judge(dir)
		if first == "" {
			first = v.Fingerprint
		}
		if v.Fingerprint == "" || v.Fingerprint != first {
			t.Errorf("%s: billet would make of it: %+v, and the first host has %s", host.what, v, first)
		}
	}
}
