//go:build unix

package acctest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

func TestMakeInstall_NeverWritesIntoTheInstalledBinary(t *testing.T) {
	dir := t.TempDir()
	built, plugins, held := filepath.Join(dir, "built"), filepath.Join(dir, "my plugins"), filepath.Join(dir, "held")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	install := func() error {
		return programs.Command(t, "make", "-C", Root(), "--old-file=build", "install",
			"PROVIDER="+built, "PLUGINS="+plugins).Run()
	}
	holds := func(path, want string) {
		t.Helper()
		if got, err := os.ReadFile(path); err != nil || string(got) != want {
			t.Errorf("%s holds %q, want %q: %v", path, got, want, err)
		}
	}
	installed := func(want string) []string {
		t.Helper()
		files, err := filepath.Glob(plugins + "/*/billetdev/billet/*/*/*")
		if err != nil || len(files) != 2 {
			t.Fatalf("want one file for each registry, got %v: %v", files, err)
		}
		for _, file := range files {
			holds(file, want)
			if info, err := os.Stat(file); err != nil || info.Mode()&0o100 == 0 {
				t.Errorf("%s is not executable: %v", file, err)
			}
		}
		return files
	}
	check(os.WriteFile(built, []byte("first"), 0o700))
	check(install())
	check(os.Link(installed("first")[0], held))
	check(os.WriteFile(built, []byte("second"), 0o700))
	check(install())
	installed("second")
	holds(held, "first")

	check(os.Remove(built))
	if install() == nil {
		t.Error("make succeeded although the copy failed")
	}
	installed("second")
}
