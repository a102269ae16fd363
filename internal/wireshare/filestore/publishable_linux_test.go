package filestore_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

// A file that is itself a mount point, as is common in containers, cannot be replaced.
func TestCheckPublish_RefusesMountedFile(t *testing.T) {
	path, source := filepath.Join(t.TempDir(), "published.json"), filepath.Join(t.TempDir(), "source")
	must(t, os.WriteFile(path, nil, 0o600))
	must(t, os.WriteFile(source, nil, 0o600))
	store := filestore.New(path)
	must(t, store.CheckPublish(t.Context(), 1))
	if err := syscall.Mount(source, path, "", syscall.MS_BIND, ""); err != nil {
		programs.Missing(t, "permission to mount: %v", err)
	}
	err := store.CheckPublish(t.Context(), 1)
	must(t, syscall.Unmount(path, 0))
	if err == nil || !strings.Contains(err.Error(), "mount its directory instead") {
		t.Error(err)
	}
}

func TestCheckPublish_RefusesOtherUsersLockFile(t *testing.T) {
	programs.RequireRoot(t)
	dir := ordinaryDir(t)
	must(t, os.WriteFile(filepath.Join(dir, "published.lock"), nil, 0o600))
	out, err := child(t, "TestChildProcess_ChecksOtherUsersLockFile",
		"BILLET_TEST_FOREIGN_LOCK="+filepath.Join(dir, "published"))
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestChildProcess_ChecksOtherUsersLockFile(t *testing.T) {
	path := os.Getenv("BILLET_TEST_FOREIGN_LOCK")
	if path == "" {
		t.Skip("runs only as a child process")
	}
	err := filestore.New(path).CheckPublish(t.Context(), 1)
	if err == nil || !strings.Contains(err.Error(), "chown 65534:65534 "+path+".lock\n") {
		t.Error(err)
	}
}
