// Package programs provides the external programs that the tests, the demo and the make targets
// run. It prefers the user's own copy, then conda-forge, then the program's usual download or build.
//
// The package imports only the standard library, so that make can run it without a long compile.
package programs

import (
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	goversion "go/version"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
)

// program is one row of the table.
type program struct {
	version string
	// goRelease, such as go1.26, is the release of Go that must have built the program, or "" for any.
	goRelease string
	// path is the program's file or directory, relative to its installation prefix.
	path string
	// own returns the user's copy of the program, or "". The field is nil if the user cannot supply
	// a copy.
	own func(ctx context.Context, p program) string
	// routes are tried in order.
	routes []route
	// remedy is what the user can do, other than install a conda client, if every route fails.
	remedy string
}

// Provide returns the path of a program in the table, and installs the program under
// .cache/programs if necessary. NAME@VERSION overrides the pinned version.
func Provide(ctx context.Context, name string, progress io.Writer) (string, error) {
	name, version, _ := strings.Cut(name, "@")
	p, ok := table[name]
	if !ok {
		return "", fmt.Errorf("%q is not in internal/acctest/programs/table.go", name)
	}
	if version != "" {
		p.version = version
	}
	return p.provide(ctx, p.prefix(name), progress)
}

// prefix returns the directory in which the program is installed.
func (p program) prefix(name string) string {
	directory := name + "-" + p.version
	if p.goRelease != "" {
		directory += "-" + p.goRelease
	}
	return filepath.Join(Root(), ".cache", "programs", directory)
}

// provide installs in place and writes a marker last, because conda and Python environments
// cannot be renamed. The lock lets parallel test binaries share one installation.
func (p program) provide(ctx context.Context, prefix string, progress io.Writer) (string, error) {
	if p.own != nil {
		if path := p.own(ctx, p); path != "" {
			return path, nil
		}
	}
	if err := os.MkdirAll(filepath.Dir(prefix), 0o755); err != nil {
		return "", err
	}
	unlock, err := lock(prefix + ".lock")
	if err != nil {
		return "", err
	}
	defer unlock()
	path, marker := filepath.Join(prefix, p.path), filepath.Join(prefix, ".complete")
	if _, err := os.Stat(marker); err == nil {
		return path, nil
	}
	var failures []error
	for _, r := range p.routes {
		if err := os.RemoveAll(prefix); err != nil {
			return "", err
		}
		fmt.Fprintf(progress, "%s: trying %s\n", filepath.Base(prefix), r.name)
		err := r.install(ctx, p.version, prefix)
		if ctx.Err() != nil {
			return "", context.Cause(ctx)
		}
		if err == nil {
			_, err = os.Stat(path)
		}
		if err == nil {
			return path, os.WriteFile(marker, nil, 0o644)
		}
		fmt.Fprintf(progress, "%s: %v\n", filepath.Base(prefix), err)
		failures = append(failures, fmt.Errorf("%s: %w", r.name, err))
	}
	failed, remedy := errors.Join(failures...), p.remedy
	if errors.Is(failed, errNoConda) {
		remedy = "put micromamba, mamba or conda on PATH, or " + remedy
	}
	return "", fmt.Errorf("%s is unavailable: %s\n%w", filepath.Base(prefix), remedy, failed)
}

// anyOnPath accepts whichever version is on PATH.
func anyOnPath(_ context.Context, p program) string {
	path, err := exec.LookPath(filepath.Base(p.path))
	if err != nil {
		return ""
	}
	return path
}

// pinnedOnPath accepts only the pinned version, for programs whose results depend on the version.
func pinnedOnPath(ctx context.Context, p program) string {
	path := anyOnPath(ctx, p)
	if path == "" {
		return ""
	}
	command := exec.CommandContext(ctx, path, "--version")
	// An outdated Terraform would otherwise print the newest version too.
	command.Env = append(os.Environ(), "CHECKPOINT_DISABLE=1")
	output, err := command.Output()
	if err != nil {
		return ""
	}
	for word := range strings.FieldsSeq(string(output)) {
		if strings.TrimPrefix(word, "v") == p.version {
			return path
		}
	}
	return ""
}

// pinnedBuildOnPath accepts the pinned version only if the program's release of Go has built it.
func pinnedBuildOnPath(ctx context.Context, p program) string {
	path := pinnedOnPath(ctx, p)
	if build, err := buildinfo.ReadFile(path); err != nil || goversion.Lang(build.GoVersion) != p.goRelease {
		return ""
	}
	return path
}

// Root is the top directory of the project.
func Root() string {
	_, file, _, _ := runtime.Caller(0)
	root, _, _ := strings.Cut(filepath.ToSlash(file), "/internal/acctest/")
	return root
}
