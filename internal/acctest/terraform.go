package acctest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"
)

const (
	// program and host are the defaults for Terraform. make test-cli overrides them with the two
	// variables.
	program         = "terraform"
	programVariable = "TF_ACC_TERRAFORM_PATH"
	host            = "registry.terraform.io"
	hostVariable    = "TF_ACC_PROVIDER_HOST"
	// interruptGrace is how long Terraform may take to end after an interrupt.
	interruptGrace = 30 * time.Second
)

// This provider's address, without the registry host, and its version in the mirror.
const (
	providerAddress = "billetdev/billet"
	providerVersion = "0.1.0"
)

// BuildProvider builds the provider from this checkout into a filesystem mirror, and returns the
// mirror's directory for NewTerraform. A rebuild without changes takes about a second.
func BuildProvider(ctx context.Context) (mirror string, err error) {
	mirror = mirrorDirectory()
	return mirror, buildProvider(ctx, mirror)
}

func buildProvider(ctx context.Context, mirror string) (err error) {
	address := fromEnvironment(hostVariable, host) + "/" + providerAddress
	directory := filepath.Join(mirror, filepath.FromSlash(address), providerVersion,
		runtime.GOOS+"_"+runtime.GOARCH)
	if err := os.MkdirAll(directory, 0o755); err != nil {
		return err
	}
	// Build in a scratch directory and rename, because another test binary may be starting the
	// provider.
	scratch, err := os.MkdirTemp(filepath.Dir(mirror), "build-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	name := "terraform-provider-billet_v" + providerVersion
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	built, installed := filepath.Join(scratch, name), filepath.Join(directory, name)
	// With a copy of the previous binary in place, go build skips linking if nothing changed.
	// Linking takes three quarters of the time of such a build.
	if former, err := os.ReadFile(installed); err == nil {
		if err := os.WriteFile(built, former, 0o755); err != nil {
			return err
		}
	}
	// Test packages share the binary. With git's stamp, a commit or a new file would change its
	// checksum, and fail every running test that has a lock file.
	build := exec.CommandContext(ctx, "go", "build", "-buildvcs=false",
		"-ldflags", "-s -w -X main.version="+providerVersion, "-o", built, ".")
	build.Dir = Root()
	if output, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("building %s: %w\n%s", address, err, output)
	}
	return os.Rename(built, installed)
}

// fromEnvironment returns the variable's value, or a default. terraform-plugin-testing reads the
// same variables, so one setting selects the CLI for all tests.
func fromEnvironment(variable, otherwise string) string {
	if value := os.Getenv(variable); value != "" {
		return value
	}
	return otherwise
}

// UnderOpenTofu reports whether the CLI under test is OpenTofu, which sometimes behaves differently
// from Terraform.
func UnderOpenTofu() bool { return fromEnvironment(hostVariable, host) == "registry.opentofu.org" }

// Terraform runs the CLI from PATH or TF_ACC_TERRAFORM_PATH in one directory, with the provider
// from the mirror. The CLI sees none of the user's CLI configuration, home directory, kubeconfig or
// credentials.
type Terraform struct {
	// Directory holds the configuration and the state.
	Directory string

	environment []string
}

// NewTerraform prepares the directory. extra holds variables as NAME=value, and Terraform inherits
// no KUBE*, AWS_* or TF_* variables. The EC2 instance metadata service is disabled, so that a test
// on an instance cannot pick up the instance's role or region.
func NewTerraform(directory, mirror string, extra ...string) (*Terraform, error) {
	private := filepath.Join(directory, ".terraform-cli")
	if err := os.MkdirAll(private, 0o700); err != nil {
		return nil, err
	}
	config := filepath.Join(private, "terraformrc")
	text := fmt.Sprintf("provider_installation {\n  filesystem_mirror {\n    path = %q\n  }\n}\n", mirror)
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		return nil, err
	}
	environment := append(withoutUserSettings(os.Environ()), "HOME="+private, "CHECKPOINT_DISABLE=1",
		"TF_CLI_CONFIG_FILE="+config, "TF_IN_AUTOMATION=1", "TF_INPUT=0",
		"AWS_EC2_METADATA_DISABLED=true")
	return &Terraform{Directory: directory, environment: append(environment, extra...)}, nil
}

// withoutUserSettings removes the variables that would make a run depend on the user.
func withoutUserSettings(environment []string) []string {
	var kept []string
	for _, variable := range environment {
		switch {
		case strings.HasPrefix(variable, "TF_"), strings.HasPrefix(variable, "KUBE"),
			strings.HasPrefix(variable, "AWS_"), strings.HasPrefix(variable, "HOME="),
			strings.HasPrefix(variable, "BILLET_AWS_"):
		default:
			kept = append(kept, variable)
		}
	}
	return kept
}

// Run is the result of one Terraform command.
type Run struct {
	ExitCode       int
	Stdout, Stderr []byte
}

// Run runs a Terraform command. It returns an error only if the command cannot run or ctx is
// cancelled, not for a non-zero exit code. Cancellation sends an interrupt, so that Terraform can
// save its state and release its lock.
func (t *Terraform) Run(ctx context.Context, arguments ...string) (Run, error) {
	var stdout, stderr bytes.Buffer
	command := exec.CommandContext(ctx, fromEnvironment(programVariable, program), arguments...)
	command.Dir, command.Env = t.Directory, t.environment
	command.Stdout, command.Stderr = &stdout, &stderr
	command.Cancel = func() error { return command.Process.Signal(os.Interrupt) }
	command.WaitDelay = interruptGrace
	ownGroup(command)
	err := command.Run()
	run := Run{ExitCode: command.ProcessState.ExitCode(), Stdout: stdout.Bytes(), Stderr: stderr.Bytes()}
	var exit *exec.ExitError
	if ctx.Err() != nil {
		return run, context.Cause(ctx)
	}
	if err != nil && !errors.As(err, &exit) {
		return run, fmt.Errorf("running terraform: %w", err)
	}
	return run, nil
}
