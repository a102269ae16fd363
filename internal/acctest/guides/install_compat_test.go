package guides_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// sharedGoCaches returns the variables with which Go reuses this user's caches from any home directory.
func sharedGoCaches(t *testing.T) []string {
	t.Helper()
	variables := []string{"GOPROXY=off"}
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} {
		value, err := programs.Command(t, "go", "env", name).Output()
		failOn(t, err)
		variables = append(variables, name+"="+strings.TrimSpace(string(value)))
	}
	return variables
}

// Each machine has its own home directory and its own copy of the source. The machines share one
// configuration, and with it one lock file.
func TestAccCompatInstall_MachinesShareOneLockFile(t *testing.T) {
	if os.Getenv("BILLET_TEST_COMPAT") == "" {
		t.Skip("compiles every dependency again: run make test-compat")
	}
	programs.Require(t, "git", "make", "tar", "perl")
	repository, configuration := t.TempDir(), t.TempDir()
	author, colleague, runner := t.TempDir(), t.TempDir(), t.TempDir()
	connecttest.WriteFile(t, configuration, "main.tf", acctest.ExampleText(t, "ci/github-actions/main.tf"))
	commit := strings.TrimSpace(runBash(t, repository, 0, `set -e
		cp -R "$SOURCE"/{GNUmakefile,go.mod,go.sum,main.go,internal} .
		commit() { git -c user.name=test -c user.email=test@example.com commit -qam "$1"; }
		git init -q -b main; git add .; commit pinned; git rev-parse HEAD
		echo "does not compile" >main.go; commit later`, "SOURCE="+acctest.Root()))
	shared := slices.Concat(terraformOnPath(t), sharedGoCaches(t),
		[]string{"PROVIDER_REPOSITORY=file://" + repository, "PROVIDER_COMMIT=" + commit})
	run := func(home string, status int, script string) string {
		t.Helper()
		return runBash(t, configuration, status, "set -e\n"+script, slices.Concat(shared,
			[]string{"HOME=" + home, "RUNNER_TEMP=" + home, "TF_DATA_DIR=" + filepath.Join(home, "data")})...)
	}
	const useLockFile = "rm -rf ~/data; terraform init -lockfile=readonly; terraform validate"

	run(author, 0, `git clone -q "$PROVIDER_REPOSITORY" ~/clone; git -C ~/clone checkout -q "$PROVIDER_COMMIT"
		make -C ~/clone install; terraform init`)

	// The colleague has an archive with Windows line endings inside a Go workspace, no C compiler,
	// and personal Go settings.
	run(colleague, 0, `mkdir ~/"my source"; cd ~/"my source"
		git -C "${PROVIDER_REPOSITORY#file://}" archive "$PROVIDER_COMMIT" | tar -x
		perl -pi -e 's/\n/\r\n/' main.go
		echo "go 1.26.0" >../go.work
		go env -w GOFLAGS=-tags=personal
		CC=no-such-compiler GOAMD64=v3 GOARM64=v8.2 make install`)
	run(colleague, 0, useLockFile)

	install := workflowStep(t, "fleet", "check", installStep)
	for _, unpinned := range []string{"REPLACE-WITH-A-COMMIT", "main", commit[:8], ""} {
		harness.Wants(t, run(runner, 1, "PROVIDER_COMMIT="+unpinned+"\n"+install), "40 digits")
	}
	run(runner, 0, install+useLockFile)

	// An appended byte changes the checksum, as a different Go version does.
	run(colleague, 0, `for binary in ~/.terraform.d/plugins/*/billetdev/billet/*/*/*; do echo >>"$binary"; done`)
	harness.Wants(t, run(colleague, 1, useLockFile), "checksums")
	run(colleague, 0, guideRecipe(t, "install", "Share a lock file"))
	for _, home := range []string{author, colleague, runner} {
		run(home, 0, useLockFile)
	}
}
