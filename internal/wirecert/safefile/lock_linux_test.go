package safefile

import (
	"errors"
	"os"
	"os/signal"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// holdLease takes a write lease on the file, as an NFS server does, and releases the lease when
// another open breaks it.
func holdLease(t *testing.T, path string) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	called := make(chan os.Signal, 1)
	signal.Notify(called, unix.SIGIO)
	if _, err := unix.FcntlInt(f.Fd(), unix.F_SETLEASE, unix.F_WRLCK); err != nil {
		programs.Missing(t, "a file system with leases: %v", err)
	}
	go func() {
		<-called
		signal.Stop(called)
		_ = f.Close()
	}()
}

func TestReadFile_RetriesWhileFileIsLeased(t *testing.T) {
	path := filepath.Join(t.TempDir(), "published")
	if err := os.WriteFile(path, []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	holdLease(t, path)
	if content, _, err := ReadFile(path); err != nil || string(content) != "x" {
		t.Errorf("%q, %v", content, err)
	}
	holdLease(t, path)
	if err := CheckLock(path); err != nil {
		t.Errorf("as a lock: %v", err)
	}
}

// NFS servers grant leases to their clients, and recall a lease when someone else opens the file.
func TestLockFile_TreatsLeasedFileAsBusy(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lock")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := unix.FcntlInt(f.Fd(), unix.F_SETLEASE, unix.F_WRLCK); err != nil {
		programs.Missing(t, "a file system with leases: %v", err)
	}
	if _, err := LockFile(t.Context(), path, 0); !errors.Is(err, ErrLockBusy) {
		t.Errorf("got %v", err)
	}
}
