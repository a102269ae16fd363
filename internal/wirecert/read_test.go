//go:build !windows

package wirecert_test

import (
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func observe(t *testing.T, dir string) (wirecert.State, error) {
	t.Helper()
	return wirecert.Observe(t.Context(), dir, deployment)
}

func TestObserve_ReportsAbsentAuthorityWithoutWriting(t *testing.T) {
	for name, prepare := range map[string]func(dir string) error{
		"missing":   os.Remove,
		"empty":     func(string) error { return nil },
		"empty ca":  func(d string) error { return os.Mkdir(d+"/ca", 0o755) },
		"lock only": func(d string) error { return os.WriteFile(d+"/ca.lock", nil, 0o600) },
		"an id": func(d string) error {
			return os.WriteFile(d+"/deployment-id", []byte(deployment+"\n"), 0o644)
		},
	} {
		t.Run(name, func(t *testing.T) {
			parent := t.TempDir()
			dir := filepath.Join(parent, "D")
			must(t, os.Mkdir(dir, 0o700))
			must(t, prepare(dir))
			before := tree(t, parent)
			state, err := observe(t, dir)
			must(t, err)
			if state.Authority != nil || state.Marker || state.Interrupted {
				t.Errorf("found %+v", state)
			}
			same(t, before, tree(t, parent))
		})
	}
}

func same(t *testing.T, before, after map[string]string) {
	t.Helper()
	for p, text := range before {
		if after[p] != text {
			t.Errorf("%s changed", p)
		}
	}
	for p := range after {
		if _, ok := before[p]; !ok {
			t.Errorf("%s was created", p)
		}
	}
}

func TestObserve_ReportsMarkerWithoutAuthority(t *testing.T) {
	dir := t.TempDir()
	must(t, os.WriteFile(dir+"/authority-created", []byte(deployment+"\n"), 0o644))
	state, err := observe(t, dir)
	must(t, err)
	if state.Authority != nil || !state.Marker {
		t.Errorf("found %+v", state)
	}
}

func TestObserve_ListsLeftoverFiles(t *testing.T) {
	dir, p := minted(t)
	for _, name := range []string{"ca.key.new", ".billet-tmp123", "notes.txt"} {
		must(t, os.WriteFile(filepath.Join(dir, "ca", name), []byte("x"), 0o644))
	}
	state, err := observe(t, dir)
	must(t, err)
	want := []string{".billet-tmp123", "ca.key.new", "notes.txt"}
	if !slices.Equal(state.Leftovers, want) {
		t.Errorf("leftovers %q, want %q", state.Leftovers, want)
	}
	if !state.Authority.Files().Equal(wirecerttest.Files(deployment, p, nil)) {
		t.Error("something else than the allowlist is carried")
	}
}

func TestObserve_ReportsKeyMismatch(t *testing.T) {
	dir, _ := minted(t)
	must(t, os.WriteFile(dir+"/ca/ca.key", pair(t, wirecerttest.Options{}).KeyPEM, 0o600))
	_, err := observe(t, dir)
	if !errors.Is(err, wirecert.ErrKeyMismatch) || !strings.Contains(err.Error(), dir+"/ca/ca.key") {
		t.Errorf("got %v", err)
	}
}

// After an interrupted rotation, the previous pair holds the authority that the nodes trust.
func TestObserve_NamesThePreviousAuthorityOfAnInterruptedRotation(t *testing.T) {
	names := func(err error, previous ...string) bool {
		damaged, ok := errors.AsType[*wirecert.DamageError](err)
		return ok && slices.Equal(damaged.Damage.Previous, previous)
	}
	path := func(dir, name string) string { return filepath.Join(dir, "ca", name) }
	for name, cut := range map[string]func(dir string) error{
		"before the new key":         func(d string) error { return os.Remove(path(d, "ca.key")) },
		"before the new certificate": func(string) error { return nil },
		"before the old certificate went": func(d string) error {
			old, err := os.ReadFile(path(d, "ca-previous.crt"))
			return errors.Join(err, os.WriteFile(path(d, "ca.crt"), old, 0o644))
		},
	} {
		dir, _ := minted(t)
		if _, err := observe(t, dir); err != nil {
			t.Fatal(err)
		}
		old, _, err := wirecerttest.Rotate(t.Context(), dir, deployment)
		must(t, err)
		must(t, os.Remove(path(dir, "ca.crt")))
		must(t, cut(dir))
		if _, err := observe(t, dir); !names(err, old) {
			t.Errorf("%s: %v", name, err)
		}
		for _, suffix := range []string{".key", ".crt"} {
			must(t, os.Rename(path(dir, "ca-previous"+suffix), path(dir, "ca"+suffix)))
		}
		if state, err := observe(t, dir); err != nil || state.Authority.Info().Fingerprint != old {
			t.Errorf("%s: not undone: %v", name, err)
		}
	}
	dir, _ := minted(t)
	must(t, os.Remove(path(dir, "ca.crt")))
	if _, err := observe(t, dir); !errors.Is(err, wirecert.ErrIncomplete) || !names(err) {
		t.Errorf("without a previous pair: %v", err)
	}
}

func TestObserve_RefusesDamagedAuthorityWithoutWriting(t *testing.T) {
	rm := func(name string) func(string) error {
		return func(d string) error { return os.Remove(filepath.Join(d, name)) }
	}
	chmod := func(mode fs.FileMode) func(string) error {
		return func(d string) error { return os.Chmod(d+"/ca/ca.key", mode) }
	}
	for name, c := range map[string]struct {
		prepare func(dir string) error
		want    error
		names   string
	}{
		"only the key":         {rm("ca/ca.crt"), wirecert.ErrIncomplete, "/ca/ca.crt"},
		"only the certificate": {rm("ca/ca.key"), wirecert.ErrIncomplete, "/ca/ca.key"},
		"zero-byte key": {func(d string) error { return os.Truncate(d+"/ca/ca.key", 0) },
			wirecert.ErrPEM, "/ca/ca.key"},
		"half a previous pair": {rm("ca/ca-previous.key"), wirecert.ErrIncomplete,
			"/ca/ca-previous.key"},
		"no marker":      {rm("authority-created"), wirecert.ErrNoMarker, "/authority-created"},
		"group readable": {chmod(0o640), wirecert.ErrKeyExposed, "chmod 600 "},
		"world readable": {chmod(0o644), wirecert.ErrKeyExposed, "chmod 600 "},
		"another id": {func(d string) error {
			return os.WriteFile(d+"/deployment-id", []byte(strings.Repeat("e", 32)+"\n"), 0o644)
		}, wirecert.ErrDeployment, strings.Repeat("e", 32)},
		"marker of another": {func(d string) error {
			return os.WriteFile(d+"/authority-created", []byte(strings.Repeat("e", 32)), 0o644)
		}, wirecert.ErrDeployment, deployment},
		"ca is a link": {func(d string) error {
			return errors.Join(os.Rename(d+"/ca", d+"/real"), os.Symlink("real", d+"/ca"))
		}, wirecert.ErrSymlink, "/ca"},
		"ca is a file": {func(d string) error {
			return errors.Join(os.RemoveAll(d+"/ca"), os.WriteFile(d+"/ca", nil, 0o600))
		}, wirecert.ErrNotDirectory, "/ca"},
		"the lock is a link": {func(d string) error {
			return os.Symlink("elsewhere", d+"/ca.lock")
		}, wirecert.ErrSymlink, "/ca.lock"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			rotated(t, dir)
			must(t, c.prepare(dir))
			before := tree(t, dir)
			_, err := observe(t, dir)
			if !errors.Is(err, c.want) || !strings.Contains(err.Error(), c.names) {
				t.Errorf("got %v, want %v naming %s", err, c.want, c.names)
			}
			same(t, before, tree(t, dir))
		})
	}
}

// rotated writes an authority in the middle of a rotation, without a lock file.
func rotated(t *testing.T, dir string) {
	t.Helper()
	old := pair(t, wirecerttest.Options{})
	next := pair(t, wirecerttest.Options{Replaces: old.Fingerprint})
	must(t, wirecerttest.Write(dir, wirecerttest.Files(deployment, next, &old)))
}

// Each file in turn is replaced by a special file, which must be refused without being opened. A
// hard link counts as a regular file.
func TestObserve_ReadsOnlyRegularFiles(t *testing.T) {
	kinds := map[string]struct {
		make func(path string) error
		want error
	}{
		"FIFO": {func(p string) error { return syscall.Mkfifo(p, 0o600) }, wirecert.ErrNotRegular},
		"socket": {func(p string) error {
			// Bind to a relative name, because the full path may exceed the limit for socket addresses.
			l, err := net.ListenUnix("unix", &net.UnixAddr{Name: filepath.Base(p)})
			if err != nil {
				return err
			}
			l.SetUnlinkOnClose(false)
			return errors.Join(l.Close(), os.Rename(filepath.Base(p), p))
		}, wirecert.ErrNotRegular},
		"directory": {func(p string) error { return os.Mkdir(p, 0o700) }, wirecert.ErrNotRegular},
		"symlink": {func(p string) error { return os.Symlink(p+".kept", p) },
			wirecert.ErrSymlink},
		"dangling symlink": {func(p string) error { return os.Symlink("nowhere", p) },
			wirecert.ErrSymlink},
		"1 MiB and 1": {func(p string) error {
			return os.WriteFile(p, make([]byte, 1<<20+1), 0o600)
		}, wirecert.ErrTooLarge},
		"hard link": {func(p string) error { return os.Link(p+".kept", p) }, nil},
	}
	t.Chdir(t.TempDir())
	for kind, c := range kinds {
		for _, name := range append(wirecert.Names(), "ca.lock") {
			if name == "ca.lock" && kind == "1 MiB and 1" {
				continue // it is never read
			}
			t.Run(kind+" at "+name, func(t *testing.T) {
				dir := t.TempDir()
				rotated(t, dir)
				path := wirecert.Path(dir, name)
				if name == "ca.lock" {
					path = wirecert.LockPath(dir)
					must(t, os.WriteFile(path, nil, 0o600))
				}
				must(t, os.Rename(path, path+".kept"))
				must(t, c.make(path))
				before := statTree(t, dir)
				state, err := observe(t, dir)
				if !errors.Is(err, c.want) {
					t.Fatalf("got %v, want %v", err, c.want)
				}
				if err != nil && !strings.Contains(err.Error(), path) {
					t.Errorf("%v does not name %s", err, path)
				}
				if err == nil && state.Authority == nil {
					t.Error("the authority was not read")
				}
				if after := statTree(t, dir); !slices.Equal(before, after) {
					t.Error("the directory changed")
				}
			})
		}
	}
}

func statTree(t *testing.T, dir string) []string {
	t.Helper()
	var list []string
	must(t, filepath.WalkDir(dir, func(p string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		list = append(list, p+info.Mode().String()+info.ModTime().String())
		return nil
	}))
	return list
}

func TestObserve_FollowsStateDirLinkUnlessDangling(t *testing.T) {
	dir, p := minted(t)
	links := t.TempDir()
	must(t, os.Symlink(dir, links+"/D"))
	must(t, os.Symlink(links+"/unmounted", links+"/gone"))
	state, err := observe(t, links+"/D")
	must(t, err)
	if state.Authority.Info().Fingerprint != p.Fingerprint {
		t.Error("read something else")
	}
	for _, d := range []string{links + "/gone", links + "/gone/below"} {
		if _, err := observe(t, d); !errors.Is(err, wirecert.ErrNotDirectory) {
			t.Errorf("%s: got %v", d, err)
		}
	}
}

// Root can read every file, so the read runs as an unprivileged user.
func TestObserve_ReportsPermissionErrorInsteadOfAbsence(t *testing.T) {
	for name, prepare := range map[string]func(dir string) error{
		"key 0000":        func(d string) error { return os.Chmod(d+"/ca/ca.key", 0) },
		"certificate 000": func(d string) error { return os.Chmod(d+"/ca/ca.crt", 0) },
		"marker 0000":     func(d string) error { return os.Chmod(d+"/authority-created", 0) },
		"ca not searchable": func(d string) error {
			return os.Chmod(d+"/ca", 0o600)
		},
		"ca not readable": func(d string) error { return os.Chmod(d+"/ca", 0o300) },
		"D not searchable": func(d string) error {
			return os.Chmod(d, 0o600)
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(openDir(t), "D")
			_, err := wirecerttest.Mint(dir, wirecerttest.Options{})
			must(t, err)
			as := nobody(t, dir)
			must(t, prepare(dir))
			t.Cleanup(func() {
				_ = os.Chmod(dir, 0o700)
				_ = os.Chmod(dir+"/ca", 0o700)
			})
			out, err := runChild(t, "observe", dir, nil, as)
			if err == nil || !strings.Contains(out, "permission denied") ||
				!strings.Contains(out, dir) {
				t.Errorf("said %q, %v", out, err)
			}
		})
	}
}

func TestObserve_NeedsNoWriteAccess(t *testing.T) {
	dir := filepath.Join(openDir(t), "D")
	p, err := wirecerttest.Mint(dir, wirecerttest.Options{})
	must(t, err)
	as := nobody(t, dir)
	must(t, os.Chmod(dir+"/ca", 0o500))
	must(t, os.Chmod(dir, 0o500))
	t.Cleanup(func() {
		_ = os.Chmod(dir, 0o700)
		_ = os.Chmod(dir+"/ca", 0o700)
	})
	before := tree(t, dir)
	out, err := runChild(t, "observe", dir, nil, as)
	if err != nil || strings.TrimSpace(out) != p.Fingerprint {
		t.Errorf("said %q, %v", out, err)
	}
	same(t, before, tree(t, dir))
}

func TestObserve_RereadsAfterConcurrentChange(t *testing.T) {
	dir, _ := minted(t)
	next := pair(t, wirecerttest.Options{})
	once := sync.OnceFunc(func() {
		must(t, os.WriteFile(dir+"/ca/ca.key", next.KeyPEM, 0o600))
		must(t, os.WriteFile(dir+"/ca/ca.crt", next.CertificatePEM, 0o644))
	})
	state, err := wirecert.ObserveBetween(t.Context(), dir, deployment, once)
	must(t, err)
	if got := state.Authority.Info().Fingerprint; got != next.Fingerprint {
		t.Errorf("read %s, want the next generation %s", got, next.Fingerprint)
	}
}

func TestObserve_ReturnsErrChangingIfReadsNeverAgree(t *testing.T) {
	dir, p := minted(t)
	pairs := []wirecerttest.Pair{p, pair(t, wirecerttest.Options{})}
	i := 0
	_, err := wirecert.ObserveBetween(t.Context(), dir, deployment, func() {
		i++
		must(t, os.WriteFile(dir+"/ca/ca.key", pairs[i%2].KeyPEM, 0o600))
	})
	if !errors.Is(err, wirecert.ErrChanging) || errors.Is(err, wirecert.ErrKeyMismatch) {
		t.Errorf("got %v", err)
	}
}

// Between a writer's two renames, the key briefly does not match the certificate.
func TestObserve_WaitsOutBriefKeyMismatch(t *testing.T) {
	dir, _ := minted(t)
	next := pair(t, wirecerttest.Options{})
	must(t, os.WriteFile(dir+"/ca/ca.key", next.KeyPEM, 0o600))
	reads := 0
	state, err := wirecert.ObserveBetween(t.Context(), dir, deployment, func() {
		if reads++; reads == 8 {
			must(t, os.WriteFile(dir+"/ca/ca.crt", next.CertificatePEM, 0o644))
		}
	})
	must(t, err)
	if state.Authority.Info().Fingerprint != next.Fingerprint {
		t.Error("read something else")
	}
}

// If the lock file exists, a writer may be about to rename a new authority into place.
func TestObserve_RereadsIfAuthorityIsBrieflyMissing(t *testing.T) {
	dir, p := minted(t)
	must(t, os.WriteFile(dir+"/ca.lock", nil, 0o600))
	for _, name := range []string{"ca", "authority-created"} {
		must(t, os.Rename(filepath.Join(dir, name), filepath.Join(dir, name+".aside")))
	}
	reads := 0
	state, err := wirecert.ObserveBetween(t.Context(), dir, deployment, func() {
		if reads++; reads == 8 {
			for _, name := range []string{"authority-created", "ca"} {
				must(t, os.Rename(filepath.Join(dir, name+".aside"), filepath.Join(dir, name)))
			}
		}
	})
	must(t, err)
	if state.Authority == nil || state.Authority.Info().Fingerprint != p.Fingerprint {
		t.Errorf("found %+v", state)
	}
}

func TestObserve_IsConsistentDuringConcurrentRotations(t *testing.T) {
	wirecerttest.ObserveDuringRotations(t, func(dir string) (wirecert.Info, error) {
		state, err := observe(t, dir)
		if state.Authority == nil {
			return wirecert.Info{}, err
		}
		return state.Authority.Info(), err
	})
}
