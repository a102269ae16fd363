package kube

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// errExecTimeout is the cancellation cause when a plugin exceeds its own time limit.
var errExecTimeout = errors.New("the credential plugin timed out")

// run starts the plugin once and reads its reply. client-go's runner would pass the standard error
// to Terraform's log unredacted, and would wait for the plugin without a limit.
func (p execPlugin) run(
	ctx context.Context, e *kubeconfig.Endpoint, timeout time.Duration,
) (*credential, error) {
	info, err := p.info(e)
	if err != nil {
		return nil, p.newError("its "+execInfoName+" cannot be written", err)
	}
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, errExecTimeout)
	defer cancel()
	p.registerInput()
	cmd := exec.CommandContext(ctx, p.Command, p.Args...)
	cmd.Env = os.Environ()
	for _, variable := range p.Env {
		cmd.Env = append(cmd.Env, variable.Name+"="+variable.Value)
	}
	cmd.Env = append(cmd.Env, execInfoName+"="+info)
	output := credproc.Prepare(cmd)
	err = cmd.Run()
	printed, over := output.Printed()
	if over { // the standard error may repeat discarded output, which cannot be redacted
		err := &setting.TooLargeError{Limit: credproc.MaxReply}
		return nil, p.newError("its standard output "+err.Error(), nil)
	}
	p.registerOutput(printed)
	// ErrWaitDelay means that the plugin succeeded, but left a child that holds its output open.
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return nil, p.failed(ctx, err, timeout, output)
	}
	found, problem := parseReply(printed, p.APIVersion)
	if problem != "" {
		failed := p.newError(problem, nil)
		failed.Stderr = p.stderr(output)
		return nil, failed
	}
	return found, nil
}

func (p execPlugin) failed(
	ctx context.Context, err error, timeout time.Duration, output *credproc.Output,
) *credproc.Error {
	failed := p.newError("", withoutCommand(err))
	failed.Stderr = p.stderr(output)
	var exit *exec.ExitError
	switch {
	case errors.Is(context.Cause(ctx), errExecTimeout):
		failed.Problem = "no reply within " + timeout.String()
		failed.Err = context.DeadlineExceeded
	case errors.Is(context.Cause(ctx), context.DeadlineExceeded):
		failed.Problem = "no reply before the operation timed out"
		failed.Err = context.DeadlineExceeded
	case ctx.Err() != nil:
		failed.Problem, failed.Err = "stopped because the run was cancelled", ctx.Err()
	case errors.As(err, &exit):
		failed.Problem = exit.ProcessState.String()
	case lacksInterpreter(err):
		failed.Problem = "the file exists, but its interpreter is missing. For a script, install the program " +
			"that the #! line names, and use LF line endings. For a binary, use a build for this system's C library"
	case errors.Is(err, exec.ErrNotFound), errors.Is(err, os.ErrNotExist):
		failed.Problem = "executable not found in PATH or at the given path"
		failed.Hint = p.redactor.CleanMessage(credproc.Printable(p.InstallHint))
	default:
		failed.Problem = "it cannot be started: " + failed.Err.Error()
	}
	return failed
}

// lacksInterpreter reports whether a program that exists failed to start with ENOENT, which the kernel
// also returns for a missing #! interpreter or ELF loader.
func lacksInterpreter(err error) bool {
	start, ok := errors.AsType[*os.PathError](err)
	if !ok || !errors.Is(err, os.ErrNotExist) {
		return false
	}
	_, err = os.Stat(start.Path)
	return err == nil
}

// newError redacts the command, which may be a whole command line with a credential in it.
func (p execPlugin) newError(problem string, err error) *credproc.Error {
	return &credproc.Error{
		Plugin:  p.redactor.CleanMessage(fmt.Sprintf("credential plugin %q", p.Command)),
		Problem: p.redactor.CleanMessage(problem), Err: err,
	}
}

// withoutCommand returns the system's error for a failed start, without the path.
func withoutCommand(err error) error {
	if lookup, ok := errors.AsType[*exec.Error](err); ok {
		err = lookup.Err
	}
	if path, ok := errors.AsType[*os.PathError](err); ok {
		err = path.Err
	}
	return err
}

// stderr also redacts every value of exec.env, because a plugin in debug mode prints its environment.
func (p execPlugin) stderr(output *credproc.Output) string {
	var values []string
	for _, variable := range p.Env {
		values = append(values, variable.Value)
	}
	return output.Stderr(p.redactor, values...)
}
