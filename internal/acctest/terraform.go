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
	// program and host are those of Terraform; make test-cli sets the variables beside them.
	program         = "terraform"
	programVariable = "TF_ACC_TERRAFORM_PATH"
	host            = "registry.terraform.io"
	hostVariable    = "TF_ACC_PROVIDER_HOST"
	// interruptGrace is how long Terraform may take to end after an interrupt.
	interruptGrace = 30 * time.Second
)

// This provider in the mirror. The address has no host.
const (
	providerAddress = "billetdev/billet"
	providerVersion = "0.1.0"
)

// BuildProvider builds the provider of this tree into a file-system mirror and returns the mirror's
// directory, for NewTerraform. The second build takes a second.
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
	// Under a name of its own and renamed, for another run may be starting the program.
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
	// What is up to date is not linked anew, which is three quarters of a build without a change.
	if former, err := os.ReadFile(installed); err == nil {
		if err := os.WriteFile(built, former, 0o755); err != nil {
			return err
		}
	}
	build := exec.CommandContext(ctx, "go", "build",
		"-ldflags", "-s -w -X main.version="+providerVersion, "-o", built, ".")
	build.Dir = Root()
	if output, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("building %s: %w\n%s", address, err, output)
	}
	return os.Rename(built, installed)
}

// fromEnvironment is the variable that terraform-plugin-testing reads, too, so that one setting chooses
// what all tests run.
func fromEnvironment(variable, otherwise string) string {
	if value := os.Getenv(variable); value != "" {
		return value
	}
	return otherwise
}

// UnderOpenTofu says that the tests run OpenTofu, which differs from Terraform in places.
func UnderOpenTofu() bool { return fromEnvironment(hostVariable, host) == "registry.opentofu.org" }

// Terraform runs the terraform on PATH, or TF_ACC_TERRAFORM_PATH, in one directory, with the
// provider from the mirror and nothing of the user's: no CLI configuration, home directory,
// kubeconfig or credentials.
type Terraform struct {
	// Directory holds the configuration and, beside it, the state.
	Directory string

	environment []string
}

// NewTerraform prepares the directory. The extra variables, as NAME=value, are all that Terraform
// sees of KUBE*, AWS_* and TF_*. The EC2 instance metadata service is disabled, so that a test on
// an instance cannot pick up its role or region.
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
	environment := append(foreignFree(os.Environ()), "HOME="+private, "CHECKPOINT_DISABLE=1",
		"TF_CLI_CONFIG_FILE="+config, "TF_IN_AUTOMATION=1", "TF_INPUT=0",
		"AWS_EC2_METADATA_DISABLED=true")
	return &Terraform{Directory: directory, environment: append(environment, extra...)}, nil
}

// foreignFree leaves out what would make a run depend on who runs it.
func foreignFree(environment []string) []string {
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

// Run is how one run of Terraform ended.
type Run struct {
	ExitCode       int
	Stdout, Stderr []byte
}

// Run runs Terraform. An exit code is no error; only not being able to run it, or the end of ctx,
// is. When ctx ends Terraform is interrupted, so that it can store its state and release its lock.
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
