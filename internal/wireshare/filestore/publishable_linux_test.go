package filestore_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

// A file that is itself a mount point, as is common in containers, cannot be replaced.
func TestMountedFile_IsNamedByEveryWrite(t *testing.T) {
	path, source := filepath.Join(t.TempDir(), "published.json"), filepath.Join(t.TempDir(), "source")
	must(t, os.WriteFile(path, nil, 0o600))
	must(t, os.WriteFile(source, nil, 0o600))
	store, dir := filestore.New(path), filepath.Dir(path)
	must(t, store.CheckPublish(t.Context(), 1))
	if err := syscall.Mount(dir, dir, "", syscall.MS_BIND, ""); err != nil {
		programs.Missing(t, "permission to mount: %v", err)
	}
	t.Cleanup(func() { must(t, syscall.Unmount(dir, syscall.MNT_DETACH)) })
	must(t, syscall.Mount(source, path, "", syscall.MS_BIND, ""))
	_, _, err := store.ReadAuthority(t.Context())
	if empty, ok := errors.AsType[*filestore.EmptyError](err); !ok || !empty.Mounted {
		t.Errorf("read of the empty file: %v", err)
	}

	must(t, os.WriteFile(source, []byte("old"), 0o600))
	_, version, err := store.ReadAuthority(t.Context())
	must(t, err)
	for _, flag := range []uintptr{syscall.MS_RDONLY, 0} { // a container's root is often read-only
		must(t, syscall.Mount("", dir, "", syscall.MS_REMOUNT|syscall.MS_BIND|flag, ""))
		_, copyErr := supersede(t.Context(), store, "new")
		_, deleteErr := store.Delete(t.Context(), version)
		for call, err := range map[string]error{"plan": store.CheckPublish(t.Context(), 1), "copy": copyErr,
			"delete": deleteErr, "swap": store.SwapAuthority(t.Context(), []byte("new"), version)} {
			if !errors.Is(err, filestore.ErrMountPoint) || failure.WritesOf(err).MayHaveWritten() {
				t.Errorf("%s with mount flag %d: %v", call, flag, err)
			}
		}
	}
	if left := names(t, dir); left != "published.json published.json.lock" || read(t, path) != "old" {
		t.Errorf("the file changed, or files were left: %s", left)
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
