//go:build unix

package filestore_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

var noonUTC = time.Date(2031, 3, 1, 13, 0, 0, 0, time.FixedZone("CET", 3600))

// supersede replaces whatever the store holds, and returns the copy's path.
func supersede(ctx context.Context, store *filestore.Store, body string) (string, error) {
	_, version, err := store.ReadAuthority(ctx)
	if err != nil {
		return "", err
	}
	return store.SwapKeepingCopy(ctx, []byte(body), version, noonUTC)
}

func TestCopies_OfOneSecondSurviveLaterPublishesAndTheDeletion(t *testing.T) {
	linked := filepath.Join(t.TempDir(), "link")
	must(t, os.Symlink(t.TempDir(), linked))
	longest := strings.Repeat("n", 255-len(".billet-0123456789abcdef.tmp"))
	for _, name := range []string{"ca", "ca.json", "c[a]*", longest} {
		path := filepath.Join(linked, name)
		store := filestore.New(path)
		must(t, store.PutAuthority(t.Context(), []byte("first")))
		for _, body := range []string{"second", "third"} {
			_, err := supersede(t.Context(), store, body)
			must(t, err)
		}
		must(t, store.PutAuthority(t.Context(), []byte("fourth")))
		_, version, err := store.ReadAuthority(t.Context())
		must(t, err)
		_, err = store.Delete(t.Context(), version)
		must(t, err)

		want := []string{path + ".superseded-20310301T120000Z", path + ".superseded-20310301T120001Z"}
		if got, err := store.Copies(t.Context()); !slices.Equal(got, want) {
			t.Fatalf("%v, %v; want %v", got, err, want)
		}
		if read(t, want[0]) != "first" || read(t, want[1]) != "second" || len(store.Leftovers(t.Context())) > 0 {
			t.Errorf("%s: a copy has the wrong content, or counts as a leftover", name)
		}
	}
}

func TestCopy_OfAnExposedFileIsPrivate(t *testing.T) {
	store, path := newStore(t)
	must(t, store.PutAuthority(t.Context(), []byte("old")))
	must(t, os.Chmod(path, 0o644))
	kept, err := supersede(t.Context(), store, "new")
	must(t, err)
	if info, err := os.Stat(kept); err != nil || info.Mode() != 0o600 {
		t.Error(info, err)
	}
}

func TestCopy_ByRootBelongsToTheDirectorysOwner(t *testing.T) {
	programs.RequireRoot(t)
	store, path := newStore(t)
	must(t, os.Chown(filepath.Dir(path), 1234, 5678))
	must(t, store.PutAuthority(t.Context(), []byte("old")))
	kept, err := supersede(t.Context(), store, "new")
	must(t, err)
	if uid, gid, err := safefile.Owner(kept); uid != 1234 || gid != 5678 {
		t.Error(uid, gid, err)
	}
}

func TestCopy_IsNotMadeAfterALostRace(t *testing.T) {
	store, path := newStore(t)
	must(t, store.PutAuthority(t.Context(), []byte("the winner's")))
	before := names(t, filepath.Dir(path))
	kept, err := store.SwapKeepingCopy(t.Context(), []byte("new"), "an earlier version", noonUTC)
	if !errors.Is(err, wireshare.ErrChanged) || kept != "" || names(t, filepath.Dir(path)) != before {
		t.Error(kept, err)
	}
}

func TestCopy_StaysIfAFailedRenameMayHaveLostTheFile(t *testing.T) {
	for name, afterRemoval := range map[string]func(path string) error{
		"the file is gone":       func(string) error { return syscall.EIO },
		"the outcome is unknown": func(path string) error { return os.Mkdir(path, 0o700) },
	} {
		store, path := newStore(t)
		must(t, store.PutAuthority(t.Context(), []byte("old")))
		kept, err := supersede(safefile.WithStep(t.Context(), func(step string) error {
			if step != "rename" {
				return nil
			}
			must(t, os.Remove(path))
			return afterRemoval(path)
		}), store, "new")
		if err == nil || read(t, kept) != "old" {
			t.Errorf("%s: %v", name, err)
		}
	}
}
