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
)

// BuiltProvider is the mirror with the provider of this tree, built once. The build outlives the test
// that asked for it first.
var BuiltProvider = sync.OnceValues(func() (string, error) {
	return acctest.BuildProvider(context.Background())
})

// Session runs the real CLI directly, in one directory, with the provider as a separate process.
// Prefer Run. Session is for what terraform-plugin-testing cannot express: signals, saved plans,
// the text of warnings, exit codes, CLI flags, the requests of a single command, and environment
// variables in a parallel test.
type Session struct {
	// T is the test, or the subtest, that goes on with the session. What is started for it ends with
	// the one that began it.
	T, began *testing.T
	// variables are the environment of the next command.
	variables []string
	terraform *acctest.Terraform
	plans     int
	// stop ends the provider, if it is served for the whole session; nil if Terraform starts it.
	stop func() error
	// served says that it was at any time: the end of the test ends it then.
	served bool
}

// Exit codes of terraform plan -detailed-exitcode.
const (
	Empty   = 0
	Refused = 1
	Changes = 2
)

// NewSession initialises Terraform with the configuration. The variables are as for around.
func NewSession(t *testing.T, config string, variables ...string) *Session {
	t.Helper()
	s := &Session{T: t, began: t, variables: variables, terraform: &acctest.Terraform{Directory: t.TempDir()}}
	s.start()
	s.Configure(config)
	if s.stop == nil { // a provider that is served needs no installation; others do
		s.Run(0, "init")
	}
	return s
}

// Terraform returns the CLI runner, for commands that a test interrupts or runs concurrently.
func (s *Session) Terraform() *acctest.Terraform { return s.terraform }

// Logged makes Terraform log everything into its directory.
var Logged = []string{"TF_LOG=TRACE", "TF_LOG_PATH=trace.log"}

// Traced is a session that is logged.
func Traced(t *testing.T, config string, variables ...string) *Session {
	t.Helper()
	return NewSession(t, config, slices.Concat(Logged, variables)...)
}

// Around replaces the variables, as NAME=value, that are all that Terraform sees of KUBE*, AWS_* and
// TF_*.
func (s *Session) Around(variables ...string) {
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

// StartedByTerraform, among the variables of a session, has Terraform start the provider itself, anew
// for each walk, and pass on its log.
const StartedByTerraform = "TF_REATTACH_PROVIDERS="

// serve starts the provider for all commands to come, unless Terraform is to do that, as it has to
// under OpenTofu.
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
		if s.served { // it was served before, and never installed
			s.Run(0, "init")
		}
		return
	}
	stop, err := s.terraform.Serve(mirror)
	if err != nil {
		s.T.Fatal(err)
	}
	if s.stop = stop; !s.served {
		s.served = true
		s.began.Cleanup(end)
	}
}

// Configure replaces the configuration. Where the provider comes from is added if it does not say so.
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
		origin = "" // a whole configuration
	}
	s.Write("main.tf", origin+config)
}

// Write leaves a file executable that Terraform may have to run.
func (s *Session) Write(name, content string) {
	s.T.Helper()
	if err := os.WriteFile(s.Path(name), []byte(content), 0o700); err != nil {
		s.T.Fatal(err)
	}
}

func (s *Session) Path(name string) string { return filepath.Join(s.terraform.Directory, name) }

// Run holds the command to the exit code and returns what it printed, which printed.log keeps, too.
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

// Plan saves the plan for applySaved, beside the ones before it, so that leaksNothing reads all.
func (s *Session) Plan(exitCode int, more ...string) string {
	s.T.Helper()
	s.plans++
	return s.Run(exitCode, append([]string{"plan", "-detailed-exitcode", "-out=" + s.saved()}, more...)...)
}

// saved is the name of the last plan.
func (s *Session) saved() string { return fmt.Sprintf("%d.tfplan", s.plans) }

func (s *Session) ApplySaved(exitCode int, more ...string) string {
	s.T.Helper()
	return s.Run(exitCode, append(append([]string{"apply"}, more...), s.saved())...)
}

func (s *Session) Apply(exitCode int, more ...string) string {
	s.T.Helper()
	return s.Run(exitCode, append([]string{"apply", "-auto-approve"}, more...)...)
}
