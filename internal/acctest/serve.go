package acctest

import (
	"bufio"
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

// reattach is the variable that points Terraform at a running provider.
const reattach = "TF_REATTACH_PROVIDERS="

// errNotServing is worth a second attempt, because terraform-plugin-go gives the provider's start only
// two seconds, which a stalled machine can use up.
var errNotServing = errors.New("the provider does not say how to reach it")

// Serve starts one provider process for all later commands, until stop is called. Otherwise
// Terraform starts the provider about five times per command, which takes four fifths of the
// command's time. Each configuration still gets its own server (see package perconn). The provider
// has the same environment as Terraform, and writes to the same log file, if any.
func (t *Terraform) Serve(mirror string) (stop func() error, err error) {
	if stop, err = t.serveOnce(mirror); errors.Is(err, errNotServing) {
		return t.serveOnce(mirror)
	}
	return stop, err
}

func (t *Terraform) serveOnce(mirror string) (stop func() error, err error) {
	program := ProviderBinary(mirror)
	ctx, cancel := context.WithCancel(context.Background())
	command := exec.CommandContext(ctx, program, "-debug")
	command.Dir, command.Env = t.Directory, t.environment
	command.Cancel = func() error { return command.Process.Signal(os.Interrupt) }
	command.WaitDelay = time.Second
	ownGroup(command)
	log, err := t.log()
	if err != nil {
		cancel()
		return nil, err
	}
	defer func() { _ = log.Close() }() // the child process has its own descriptor
	command.Stderr = log
	stdout, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		cancel()
		return nil, fmt.Errorf("serving the provider: %w", err)
	}
	stop = func() error {
		cancel()
		var exit *exec.ExitError
		if err := command.Wait(); err != nil && !errors.As(err, &exit) && !errors.Is(err, context.Canceled) {
			return err
		}
		return nil
	}
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		if _, value, found := strings.Cut(lines.Text(), reattach); found {
			t.environment = append(t.environment, reattach+strings.Trim(value, "'"))
			return stop, nil
		}
	}
	return nil, errors.Join(errNotServing, stop())
}

// log opens the file in TF_LOG_PATH for appending. Terraform forwards a provider's log only if
// Terraform started the provider.
func (t *Terraform) log() (*os.File, error) {
	path := os.DevNull
	for _, variable := range t.environment {
		if name, value, _ := strings.Cut(variable, "="); name == "TF_LOG_PATH" {
			path = value
		}
	}
	if !filepath.IsAbs(path) {
		path = filepath.Join(t.Directory, path)
	}
	return os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
}

// ProviderBinary returns the path of the binary that BuildProvider put into the mirror.
func ProviderBinary(mirror string) string {
	return filepath.Join(mirror, filepath.FromSlash(fromEnvironment(hostVariable, host)+"/"+
		providerAddress), providerVersion, runtime.GOOS+"_"+runtime.GOARCH,
		"terraform-provider-billet_v"+providerVersion)
}
