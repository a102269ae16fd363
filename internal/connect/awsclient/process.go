package awsclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials/processcreds"

	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// replaceProcess replaces the SDK's credential_process provider, and returns any other unchanged.
// The SDK would put secrets into logs and diagnostics: it passes the program's standard error to
// Terraform unredacted, and quotes output that it cannot parse.
func (o *opening) replaceProcess(provider aws.CredentialsProvider) aws.CredentialsProvider {
	if !aws.IsCredentialsProvider(provider, (*processcreds.Provider)(nil)) {
		return provider
	}
	source := o.sourceProfile()
	restore := restoreQuotes
	if runtime.GOOS == "windows" {
		restore = restoreCmdQuotes
	}
	return aws.NewCredentialsCache(&process{
		o: o, command: restore(source.CredentialProcess), profile: source.Profile,
	})
}

var errOutputTooLarge = &setting.TooLargeError{Limit: credproc.MaxReply}

// outputLimit fails once the output is too large, which stops the SDK's unlimited copy of it.
type outputLimit struct{ output *credproc.Output }

func (l outputLimit) Write(p []byte) (int, error) {
	if _, over := l.output.Printed(); over {
		return 0, errOutputTooLarge
	}
	return len(p), nil
}

// process is the credential provider for a profile's credential_process.
type process struct {
	o                *opening
	command, profile string
}

// Retrieve implements aws.CredentialsProvider. Its errors are *credproc.Error.
func (p *process) Retrieve(ctx context.Context) (aws.Credentials, error) {
	return p.o.processWait.run(ctx, p.run)
}

func (p *process) run(ctx context.Context) (aws.Credentials, error) {
	output := new(credproc.Output)
	found, err := processcreds.NewProviderCommand(processcreds.NewCommandBuilderFunc(
		func(ctx context.Context) (*exec.Cmd, error) {
			cmd, err := processcreds.DefaultNewCommandBuilder{Args: []string{p.command}}.NewCommand(ctx)
			if err != nil {
				return nil, err
			}
			credproc.SetCommandLine(cmd, cmdLine(p.command))
			output = credproc.Prepare(cmd)
			cmd.Stdout = io.MultiWriter(cmd.Stdout, outputLimit{output})
			return cmd, nil
		})).Retrieve(ctx)
	p.registerSecrets(output)
	if err == nil {
		return found, nil
	}
	failure := p.failed(ctx, err, output)
	if failure.Problem == "" {
		printed, _ := output.Printed()
		if found, err = parseReply(printed); err == nil {
			return found, nil
		}
		failure.Problem = err.Error()
	}
	return aws.Credentials{}, failure
}

// registerSecrets registers the program's input and output for redaction.
func (p *process) registerSecrets(output *credproc.Output) {
	p.o.redactor.AddScript(p.command)
	p.o.redactor.AddVariables(os.Environ())
	printed, _ := output.Printed()
	var reply struct{ SecretAccessKey, SessionToken string }
	if json.Unmarshal(printed, &reply) == nil && reply.SecretAccessKey != "" {
		p.o.redactor.Add(reply.SecretAccessKey, reply.SessionToken)
		return
	}
	p.o.redactor.AddOutput(printed)
}

// failed describes the failure without the SDK's error text, which quotes the output. Problem is
// empty if the program exited normally.
func (p *process) failed(ctx context.Context, err error, output *credproc.Output) *credproc.Error {
	failure := &credproc.Error{Plugin: fmt.Sprintf("the credential_process of profile %q failed", p.profile)}
	var exit *exec.ExitError
	switch _, over := output.Printed(); {
	case over:
		failure.Problem = "standard output " + errOutputTooLarge.Error()
	case ctx.Err() != nil:
		failure.Problem, failure.Err = stoppedProblem(context.Cause(ctx)), ctx.Err()
	case errors.As(err, &exit) && exit.ExitCode() < 0:
		failure.Problem = "killed by a signal, or timed out after " + processcreds.DefaultTimeout.String()
	case errors.As(err, &exit) && (exit.ExitCode() == 2 || exit.ExitCode() == 127): // as sh exits
		failure.Problem = exit.ProcessState.String() + ". Check the command's path and quoting: it " +
			`must be one line of shell syntax, and " ;" or " #" ends it`
	case errors.As(err, &exit):
		failure.Problem = exit.ProcessState.String()
	case errors.Is(err, exec.ErrNotFound):
		failure.Problem = "the shell that runs the command is not on PATH"
	}
	failure.Stderr = output.Stderr(p.o.redactor)
	return failure
}

// stoppedProblem says why the callers stopped waiting for the program.
func stoppedProblem(cause error) string {
	if timeout, ok := errors.AsType[*WaitError](cause); ok {
		return "no reply within " + timeout.After.String()
	}
	if errors.Is(cause, context.DeadlineExceeded) {
		return "no reply before the operation timed out"
	}
	return "stopped because the run was cancelled"
}
