package filestore_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newStore(t *testing.T) (*filestore.Store, string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "authority with spaces.json")
	return filestore.New(path), path
}

func names(t *testing.T, dir string) string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	must(t, err)
	var list []string
	for _, e := range entries {
		list = append(list, e.Name())
	}
	return strings.Join(list, " ")
}

func read(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	must(t, err)
	return string(data)
}

func TestReadAuthority_CreatesNothingForMissingFile(t *testing.T) {
	store, path := newStore(t)
	body, version, err := store.ReadAuthority(t.Context())
	if !errors.Is(err, wireshare.ErrNoAuthority) || body != nil || version != "" {
		t.Errorf("%q, %q, %v", body, version, err)
	}
	if got := names(t, filepath.Dir(path)); got != "" {
		t.Errorf("reading made %s", got)
	}
}

func TestSwapAuthority_ReplacesOnlyVersionRead(t *testing.T) {
	store, path := newStore(t)
	must(t, store.SwapAuthority(t.Context(), []byte("one"), ""))
	if err := store.SwapAuthority(t.Context(), []byte("two"), ""); !errors.Is(err,
		wireshare.ErrChanged) {
		t.Errorf("a second first publish: %v", err)
	}
	body, version, err := store.ReadAuthority(t.Context())
	if err != nil || string(body) != "one" || version == "" {
		t.Fatalf("%q, %q, %v", body, version, err)
	}
	must(t, store.SwapAuthority(t.Context(), []byte("two"), version))
	if err := store.SwapAuthority(t.Context(), []byte("three"), version); !errors.Is(err,
		wireshare.ErrChanged) {
		t.Errorf("a swap of what is no longer there: %v", err)
	}
	if got := read(t, path); got != "two" {
		t.Errorf("it holds %q", got)
	}
	if got := names(t, filepath.Dir(path)); got != filepath.Base(path)+" "+
		filepath.Base(path)+".lock" {
		t.Errorf("the directory holds %s", got)
	}
}

// On a shared file system, the lock may be local to one host and a read may be seconds old.
func TestSwapAuthority_FirstPublishNeverOverwrites(t *testing.T) {
	store, path := newStore(t)
	ctx := safefile.WithStep(t.Context(), func(step string) error {
		if step == "rename" {
			must(t, os.WriteFile(path, []byte("theirs"), 0o600))
		}
		return nil
	})
	if err := store.SwapAuthority(ctx, []byte("ours"), ""); !errors.Is(err, wireshare.ErrChanged) {
		t.Errorf("got %v", err)
	}
	if got := read(t, path); got != "theirs" {
		t.Errorf("it holds %q", got)
	}
	if left := names(t, filepath.Dir(path)); strings.Contains(left, ".new") {
		t.Errorf("it leaves %s", left)
	}
}

// If the file cannot be read after a failed rename, as on a lost share, the outcome is unknown.
func TestPublish_ReportsUnknownOutcomeIfRenameCannotBeReadBack(t *testing.T) {
	store, path := newStore(t)
	ctx := safefile.WithStep(t.Context(), func(step string) error {
		if step == "rename" {
			must(t, os.Mkdir(path, 0o700)) // a directory can be neither replaced nor read
		}
		return nil
	})
	err := store.PutAuthority(ctx, []byte("ours"))
	if err == nil || failure.WritesOf(err).Outcome() != failure.Unknown {
		t.Errorf("told: %v, %v", failure.WritesOf(err), err)
	}
}

// A blocked step simulates a network share whose server is gone.
func TestPublish_AbandonsHungFileSystemWhenCancelled(t *testing.T) {
	store, path := newStore(t)
	gone, back := make(chan struct{}), make(chan struct{})
	ctx, cancel := context.WithCancel(safefile.WithStep(t.Context(), func(step string) error {
		if step == "rename" {
			close(gone)
			<-back
		}
		return nil
	}))
	defer cancel()
	go func() {
		<-gone
		cancel()
	}()
	err := store.PutAuthority(ctx, []byte("ours"))
	if !errors.Is(err, filestore.ErrNotResponding) || !errors.Is(err, context.Canceled) || failure.WritesOf(err).Outcome() != failure.Unknown {
		t.Errorf("told: %v, %v", failure.WritesOf(err), err)
	}
	// The abandoned call must not write when it resumes.
	close(back)
	must(t, store.PutAuthority(t.Context(), []byte("theirs"))) // waits for the abandoned call's lock
	if got := read(t, path); got != "theirs" {
		t.Errorf("it holds %q", got)
	}
}

func TestPublish_ReplacesExistingFile(t *testing.T) {
	store, path := newStore(t)
	for _, body := range []string{"one", "two", "two"} {
		must(t, store.PutAuthority(t.Context(), []byte(body)))
		if got := read(t, path); got != body {
			t.Errorf("it holds %q, want %q", got, body)
		}
	}
}

func TestSwapAuthority_OneConcurrentWriterWins(t *testing.T) {
	store, path := newStore(t)
	must(t, store.PutAuthority(t.Context(), []byte("start")))
	_, version, err := store.ReadAuthority(t.Context())
	must(t, err)
	wins := make(chan string, 20)
	var all sync.WaitGroup
	for i := range cap(wins) {
		all.Go(func() {
			body := strings.Repeat("x", i+1)
			err := filestore.New(path).SwapAuthority(t.Context(), []byte(body), version)
			if err == nil {
				wins <- body
			} else if !errors.Is(err, wireshare.ErrChanged) {
				t.Error(err)
			}
		})
	}
	all.Wait()
	close(wins)
	if len(wins) != 1 {
		t.Fatalf("%d writers won", len(wins))
	}
	if winner := <-wins; read(t, path) != winner {
		t.Error("the file is not the winner's")
	}
}

// A concurrent reader gets one of the two complete documents, and never an error.
func TestReadAuthority_NeverReturnsPartialFile(t *testing.T) {
	if testing.Short() {
		t.Skip("is a stress test: run without -short")
	}
	store, _ := newStore(t)
	bodies := []string{strings.Repeat("a", 20_000), strings.Repeat("b", 10_000)}
	must(t, store.PutAuthority(t.Context(), []byte(bodies[0])))
	ctx, cancel := context.WithCancel(t.Context())
	var writer sync.WaitGroup
	writer.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			if err := store.PutAuthority(context.Background(), []byte(bodies[i%2])); err != nil {
				t.Error(err)
				return
			}
		}
	})
	for range 5000 {
		body, _, err := store.ReadAuthority(t.Context())
		must(t, err)
		if string(body) != bodies[0] && string(body) != bodies[1] {
			t.Fatalf("a part of a file: %d bytes", len(body))
		}
	}
	cancel()
	writer.Wait()
}

func TestDelete_RemovesOnlyVersionReadAndKeepsLockFile(t *testing.T) {
	store, path := newStore(t)
	must(t, store.PutAuthority(t.Context(), []byte("one")))
	_, version, err := store.ReadAuthority(t.Context())
	must(t, err)
	must(t, store.PutAuthority(t.Context(), []byte("two")))
	if err := errorOf(store.Delete(t.Context(), version)); !errors.Is(err, wireshare.ErrChanged) {
		t.Errorf("deleting what is no longer there: %v", err)
	}
	_, version, err = store.ReadAuthority(t.Context())
	must(t, err)
	for range 2 { // the second time it is gone already
		must(t, errorOf(store.Delete(t.Context(), version)))
		if got := names(t, filepath.Dir(path)); got != filepath.Base(path)+".lock" {
			t.Errorf("the directory holds %s", got)
		}
	}
}

// A missing directory may be a disk that is not mounted, so it does not mean "nothing published".
func TestStore_FailsForMissingDirectoryWithoutCreatingIt(t *testing.T) {
	root := t.TempDir()
	must(t, os.WriteFile(filepath.Join(root, "file"), nil, 0o600))
	for _, path := range []string{
		filepath.Join(root, "missing", "a"), filepath.Join(root, "file", "a"),
	} {
		store := filestore.New(path)
		_, _, err := store.ReadAuthority(t.Context())
		errSwap := store.SwapAuthority(t.Context(), []byte("x"), "")
		errPut := store.PutAuthority(t.Context(), []byte("x"))
		errDelete := errorOf(store.Delete(t.Context(), ""))
		for _, err := range []error{err, errSwap, errPut, errDelete} {
			if err == nil || !strings.Contains(err.Error(), " directory") || errors.Is(err, wireshare.ErrNoAuthority) {
				t.Errorf("%s: %v", path, err)
			}
		}
	}
	_, _, err := filestore.New(filepath.Join(root, "missing", "a")).ReadAuthority(t.Context())
	if !errors.Is(err, filestore.ErrNoParent) || !strings.Contains(err.Error(), "mode 0700") {
		t.Errorf("error %v", err)
	}
	if got := names(t, root); got != "file" {
		t.Errorf("the directory holds %s", got)
	}
}

func TestStore_RefusesFileOverOneMiB(t *testing.T) {
	store, path := newStore(t)
	limit := bytes.Repeat([]byte("x"), safefile.MaxSize)
	must(t, store.PutAuthority(t.Context(), limit))
	_, _, err := store.ReadAuthority(t.Context())
	must(t, err)
	if err := store.PutAuthority(t.Context(), append(limit, 'x')); !errors.Is(err,
		safefile.ErrTooLarge) {
		t.Errorf("written: %v", err)
	}
	if got := read(t, path); got != string(limit) {
		t.Errorf("the refused document replaced the old one: %d bytes", len(got))
	}
	must(t, os.WriteFile(path, append(limit, 'x'), 0o600))
	if _, _, err := store.ReadAuthority(t.Context()); !errors.Is(err, safefile.ErrTooLarge) {
		t.Errorf("read: %v", err)
	}
}

func TestPublish_TimesOutWaitingForLock(t *testing.T) {
	store, path := newStore(t)
	store.WithLockWait(30 * time.Millisecond)
	lock, err := safefile.LockFile(t.Context(), path+".lock", 0)
	must(t, err)
	if err := store.PutAuthority(t.Context(), []byte("x")); !errors.Is(err, safefile.ErrLockBusy) {
		t.Errorf("error %v", err)
	}
	if _, _, err := store.ReadAuthority(t.Context()); !errors.Is(err, wireshare.ErrNoAuthority) {
		t.Errorf("a reader waits for the lock: %v", err)
	}
	must(t, lock.Release())
	must(t, store.PutAuthority(t.Context(), []byte("x")))
}

func TestStore_WritesNothingWhenCancelled(t *testing.T) {
	store, path := newStore(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, _, err := store.ReadAuthority(ctx)
	for _, err := range []error{err, store.PutAuthority(ctx, []byte("x")),
		store.SwapAuthority(ctx, []byte("x"), ""), errorOf(store.Delete(ctx, ""))} {
		if !errors.Is(err, context.Canceled) {
			t.Errorf("error %v", err)
		}
	}
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		t.Error("the file was written")
	}
}

// After a failed step, the file holds the old or the new document, and the next publish succeeds.
func TestPublish_LeavesCompleteFileAfterFailureAtAnyStep(t *testing.T) {
	failed := errors.New("no space left")
	for at := 1; ; at++ {
		count := 0
		store, path := newStore(t)
		must(t, os.WriteFile(path, []byte("old"), 0o600))
		ctx := safefile.WithStep(t.Context(), func(string) error {
			if count++; count == at {
				return failed
			}
			return nil
		})
		err := store.PutAuthority(ctx, []byte("new"))
		if err == nil {
			if at < 4 {
				t.Errorf("only %d steps", at-1)
			}
			return
		}
		state := map[string]failure.Outcome{"old": failure.NotSent, "new": failure.Written}[read(t, path)]
		if record := failure.WritesOf(err); record.Outcome() != state {
			t.Errorf("step %d: it holds %s, told: %v", at, read(t, path), record)
		}
		left, globErr := filepath.Glob(path + ".billet-*")
		must(t, globErr)
		for _, name := range append(left, path) {
			if info, err := os.Lstat(name); err != nil || info.Mode().Perm()&0o077 != 0 {
				t.Errorf("step %d: others may read %s", at, name)
			}
		}
		if got := read(t, path); !errors.Is(err, failed) || got != "old" && got != "new" {
			t.Errorf("step %d: %v, it holds %q", at, err, got)
		}
		must(t, filestore.New(path).PutAuthority(t.Context(), []byte("next")))
		if got := names(t, filepath.Dir(path)); strings.Contains(got, ".new") {
			t.Errorf("step %d leaves %s", at, got)
		}
	}
}

// errorOf is the error of a deletion.
func errorOf(_ wireshare.Deleted, err error) error { return err }

func TestReadAuthority_BlankFileIsNamedAndIsNotAnEmptyStore(t *testing.T) {
	store, path := newStore(t)
	for _, content := range []string{"", "\n", " \r\n", "\uFEFF\r\n"} {
		must(t, os.WriteFile(path, []byte(content), 0o600))
		_, _, err := store.ReadAuthority(t.Context())
		if empty, ok := errors.AsType[*filestore.EmptyError](err); !ok || empty.Mounted || errors.Is(err, wireshare.ErrNoAuthority) {
			t.Errorf("%q: %v", content, err)
		}
	}
}
