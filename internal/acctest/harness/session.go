package harness

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// BuiltProvider builds the provider once per test binary, and returns the mirror. The build uses no
// test's context, because later tests share the result.
var BuiltProvider = sync.OnceValues(func() (string, error) {
	return acctest.BuildProvider(context.Background())
})

// Session runs the real CLI directly, in one directory, with the provider as a separate process.
// Prefer Session to Run, which costs about ten commands for each step, and is for lifecycles and imports.
type Session struct {
	// T is the test or subtest that currently uses the session. creator is the test that created
	// the session, and its cleanup stops the session's processes.
	T, creator *testing.T
	// variables are the environment of the next command.
	variables []string
	terraform *acctest.Terraform
	plans     int
	// stop stops the provider process that Serve started. It is nil if Terraform starts the
	// provider.
	stop func() error
	// served is true once Serve has been called, which means that the cleanup is registered.
	served bool
}

// Exit codes of terraform plan -detailed-exitcode.
const (
	Empty   = 0
	Refused = 1
	Changes = 2
)

// NewSession initialises Terraform with the configuration. SetEnv describes the variables.
func NewSession(t *testing.T, config string, variables ...string) *Session {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	s := &Session{T: t, creator: t, variables: variables, terraform: &acctest.Terraform{Directory: t.TempDir()}}
	s.start()
	s.Configure(config)
	if s.stop == nil { // a provider that is already running needs no installation
		s.Run(0, "init")
	}
	return s
}

// Terraform returns the CLI runner, for commands that a test interrupts or runs concurrently.
func (s *Session) Terraform() *acctest.Terraform { return s.terraform }

// Logged holds the variables that make Terraform write a TRACE log into its directory.
var Logged = []string{"TF_LOG=TRACE", "TF_LOG_PATH=trace.log"}

// Traced is NewSession with the variables in Logged.
func Traced(t *testing.T, config string, variables ...string) *Session {
	t.Helper()
	return NewSession(t, config, slices.Concat(Logged, variables)...)
}

// SetEnv replaces the session's environment variables, given as NAME=value. Terraform sees no other
// KUBE*, AWS_* or TF_* variables.
func (s *Session) SetEnv(variables ...string) {
	s.T.Helper()
	s.variables = variables
	s.start()
}

// start prepares the CLI and the provider with the session's current variables.
func (s *Session) start() {
	s.T.Helper()
	mirror, err := BuiltProvider()
	if err != nil {
		s.T.Fatal(err)
	}
	s.terraform, err = acctest.NewTerraform(s.terraform.Directory, mirror, s.variables...)
	if err != nil {
		s.T.Fatal(err)
	}
	s.serve(mirror)
}

// StartedByTerraform is a session variable that makes Terraform start the provider itself, once for
// each graph walk, and forward the provider's log.
const StartedByTerraform = "TF_REATTACH_PROVIDERS="

// serve starts one provider process for all later commands. With StartedByTerraform, and always
// under OpenTofu, the CLI starts the provider instead.
func (s *Session) serve(mirror string) {
	s.T.Helper()
	end := func() {
		if s.stop != nil {
			if err := s.stop(); err != nil {
				s.T.Error(err)
			}
		}
		s.stop = nil
	}
	end()
	if slices.Contains(s.variables, StartedByTerraform) || acctest.UnderOpenTofu() {
		if s.served { // the provider was served until now, so it was never installed
			s.Run(0, "init")
		}
		return
	}
	stop, err := s.terraform.Serve(mirror)
	if err != nil {
		s.T.Fatal(err)
	}
	s.stop = stop
	if !s.served {
		s.served = true
		s.creator.Cleanup(end)
	}
}

// Configure replaces the configuration, and adds required_providers if the configuration has none.
func (s *Session) Configure(config string) {
	s.T.Helper()
	origin := `
terraform {
  required_providers {
    billet = { source = "billetdev/billet" }
  }
}
`
	if strings.Contains(config, "required_providers") {
		origin = "" // the configuration is complete
	}
	s.Write("main.tf", origin+config)
}

// Write writes a file into the session's directory. The file is executable, because Terraform may
// have to run it.
func (s *Session) Write(name, content string) {
	s.T.Helper()
	if err := os.WriteFile(s.Path(name), []byte(content), 0o700); err != nil {
		s.T.Fatal(err)
	}
}

func (s *Session) Path(name string) string { return filepath.Join(s.terraform.Directory, name) }

// Run runs a command, checks its exit code and returns its output. The output is also appended to
// printed.log.
func (s *Session) Run(exitCode int, arguments ...string) string {
	s.T.Helper()
	run, err := s.terraform.RunRecorded(s.T.Context(), append(arguments, "-no-color")...)
	if err != nil {
		s.T.Fatal(err)
	}
	printed, code := run.Output(), run.ExitCode
	if code != exitCode {
		s.T.Fatalf("terraform %v ended with exit code %d, not %d:\n%s", arguments, code, exitCode, printed)
	}
	return printed
}

// Plan saves a plan for ApplySaved. Each plan has its own file, so that LeaksNothing searches all
// plans.
func (s *Session) Plan(exitCode int, more ...string) string {
	s.T.Helper()
	s.plans++
	return s.Run(exitCode, append([]string{"plan", "-detailed-exitcode", "-out=" + s.saved()}, more...)...)
}

// saved returns the file name of the latest plan.
func (s *Session) saved() string { return fmt.Sprintf("%d.tfplan", s.plans) }

func (s *Session) ApplySaved(exitCode int, more ...string) string {
	s.T.Helper()
	return s.Run(exitCode, append(append([]string{"apply"}, more...), s.saved())...)
}

func (s *Session) Apply(exitCode int, more ...string) string {
	s.T.Helper()
	return s.Run(exitCode, append([]string{"apply", "-auto-approve"}, more...)...)
}
