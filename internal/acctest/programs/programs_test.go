//go:build unix

package programs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

func writeFile(path, text string) error {
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o755))
}

func countedRoute(calls *atomic.Int32, result error) route {
	return route{"test", func(_ context.Context, _, prefix string) error {
		calls.Add(1)
		if err := os.Mkdir(prefix, 0o755); err != nil {
			return err
		}
		return errors.Join(writeFile(filepath.Join(prefix, "bin", "example"), ""), result)
	}}
}

func TestProvide_UsesCopyOnPathOnlyAtPinnedVersion(t *testing.T) {
	SkipUnlessAcceptance(t)
	own := filepath.Join(t.TempDir(), "example")
	t.Setenv("PATH", filepath.Dir(own))
	if err := writeFile(own, "#!/bin/sh\necho Example v1.2.30\n"); err != nil {
		t.Fatal(err)
	}
	prefix := filepath.Join(t.TempDir(), "prefix")
	for version, want := range map[string]string{"1.2.30": own, "1.2.3": prefix + "/bin/example"} {
		p := tool("example", version, countedRoute(new(atomic.Int32), nil))
		if got, err := p.provide(t.Context(), prefix, io.Discard); err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", version, got, err, want)
		}
	}
}

func TestProvide_UsesGoSourceToolOnlyIfThisReleaseOfGoBuiltIt(t *testing.T) {
	SkipUnlessAcceptance(t)
	source, own := filepath.Join(t.TempDir(), "main.go"), filepath.Join(t.TempDir(), "example")
	if err := errors.Join(
		writeFile(source, "package main\nimport \"os\"\nfunc main() { os.Stdout.WriteString(\"1.2.3\") }"),
		run(t.Context(), nil, "go", "build", "-o", own, source),
	); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", filepath.Dir(own))
	current := goSourceTool("example", "1.2.3", "example.com/example")
	current.routes = []route{countedRoute(new(atomic.Int32), nil)}
	next := current
	next.goRelease = "go1.999"
	prefix := filepath.Join(t.TempDir(), "prefix")
	for want, p := range map[string]program{own: current, prefix + "/bin/example": next} {
		if got, err := p.provide(t.Context(), prefix, io.Discard); err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", p.goRelease, got, err, want)
		}
	}
	if current.prefix("example") == next.prefix("example") {
		t.Errorf("two releases of Go share %s", next.prefix("example"))
	}
}

func TestProvide_NamesCondaOnlyIfCondaCouldHelp(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for want, r := range map[bool]route{true: conda("example"), false: countedRoute(new(atomic.Int32), io.EOF)} {
		_, err := tool("example", "1", r).provide(t.Context(), filepath.Join(t.TempDir(), "prefix"), io.Discard)
		if err == nil || strings.Contains(err.Error(), "put micromamba") != want {
			t.Errorf("%s: got %v", r.name, err)
		}
	}
}

func TestProvide_InstallsOnceForParallelCallers(t *testing.T) {
	var failing, working, unused atomic.Int32
	p := tool("example", "1", countedRoute(&failing, io.ErrUnexpectedEOF),
		countedRoute(&working, nil), countedRoute(&unused, nil))
	prefix := filepath.Join(t.TempDir(), "prefix")
	var callers sync.WaitGroup
	for range 8 {
		callers.Go(func() {
			if _, err := p.provide(t.Context(), prefix, io.Discard); err != nil {
				t.Error(err)
			}
		})
	}
	callers.Wait()
	if got := [3]int32{failing.Load(), working.Load(), unused.Load()}; got != [3]int32{1, 1, 0} {
		t.Errorf("the routes ran %v times", got)
	}
}

func TestProvide_FailedInstallationNamesRemedyAndIsNotReused(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	p := tool("example", "1", conda("example"), countedRoute(new(atomic.Int32), io.ErrUnexpectedEOF))
	prefix := filepath.Join(t.TempDir(), "prefix")
	for range 2 {
		_, err := p.provide(t.Context(), prefix, io.Discard)
		if !errors.Is(err, errNoConda) || !errors.Is(err, io.ErrUnexpectedEOF) ||
			!strings.Contains(err.Error(), p.remedy) {
			t.Errorf("got %v", err)
		}
	}
}

func TestAccTerraformInit_InstallsProviderFromUsersMirror(t *testing.T) {
	SkipUnlessAcceptance(t)
	mirror, config := t.TempDir(), filepath.Join(t.TempDir(), "terraformrc")
	file := "hashicorp/example/1.0.0/" + runtime.GOOS + "_" + runtime.GOARCH +
		"/terraform-provider-example_v1.0.0_x5"
	t.Setenv("TF_CLI_CONFIG_FILE", config)
	if err := errors.Join(
		writeFile(filepath.Join(mirror, "registry.terraform.io", file), ""),
		writeFile(filepath.Join(mirror, "registry.opentofu.org", file), ""),
		writeFile(config, fmt.Sprintf("provider_installation {\nfilesystem_mirror { path = %q }\n}", mirror)),
	); err != nil {
		t.Fatal(err)
	}
	p := peer("example", "1.0.0")
	p.routes = []route{terraformInit("example")}
	path, err := p.provide(t.Context(), filepath.Join(t.TempDir(), "prefix"), io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	if found, err := filepath.Glob(filepath.Join(path, "*", file)); err != nil || len(found) != 1 {
		t.Errorf("installed %v, %v", found, err)
	}
}
