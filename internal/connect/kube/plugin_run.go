package kube

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// errOwnTime ends a program that takes longer than any program may.
var errOwnTime = errors.New("the credential plugin timed out")

// run starts the program once and reads its reply. The program gets no standard input and no
// terminal, and a limited time.
func (p execPlugin) run(
	ctx context.Context, e *kubeconfig.Endpoint, timeout time.Duration,
) (*credential, error) {
	info, err := p.info(e)
	if err != nil {
		return nil, &ExecError{Command: p.Command, Problem: "its " + execInfoName +
			" cannot be written", Err: err}
	}
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, errOwnTime)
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
		return nil, &ExecError{Command: p.Command, Problem: "its standard output " + err.Error()}
	}
	p.registerOutput(printed)
	// ErrWaitDelay: it ended well, and left a process behind that holds its output open.
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return nil, p.failed(ctx, err, timeout, output)
	}
	found, problem := parseReply(printed, p.APIVersion)
	if problem != "" {
		return nil, &ExecError{Command: p.Command, Problem: problem, Stderr: p.shown(output)}
	}
	return found, nil
}

func (p execPlugin) failed(
	ctx context.Context, err error, timeout time.Duration, output *credproc.Output,
) *ExecError {
	failure := &ExecError{Command: p.Command, Stderr: p.shown(output), Err: err}
	var exit *exec.ExitError
	switch {
	case errors.Is(context.Cause(ctx), errOwnTime):
		failure.Problem = "no reply within " + timeout.String()
		failure.Err = context.DeadlineExceeded
	case errors.Is(context.Cause(ctx), context.DeadlineExceeded):
		failure.Problem = "no reply before the operation timed out"
		failure.Err = context.DeadlineExceeded
	case ctx.Err() != nil:
		failure.Problem, failure.Err = "stopped because the run was cancelled", ctx.Err()
	case errors.As(err, &exit):
		failure.Problem = exit.ProcessState.String()
	case errors.Is(err, exec.ErrNotFound), errors.Is(err, os.ErrNotExist):
		failure.Problem = "executable not found in PATH or at the given path"
		failure.Hint = credproc.Printable(p.InstallHint)
	default:
		failure.Problem = "it cannot be started: " + startFailure(err)
	}
	return failure
}

// startFailure is the system's word for a failed start, without the path or the arguments.
func startFailure(err error) string {
	var ofExec *exec.Error
	if errors.As(err, &ofExec) {
		err = ofExec.Err
	}
	var ofPath *os.PathError
	if errors.As(err, &ofPath) {
		err = ofPath.Err
	}
	return err.Error()
}

// shown is the standard error fit for a message. A program in its debug mode prints its environment
// and what it was given, and "set -x" prints the reply as well.
func (p execPlugin) shown(output *credproc.Output) string {
	return output.Said(func(text string) string {
		p.redactor.AddTrace(text)
		return p.redactor.Clean(p.withoutValues(text))
	})
}
