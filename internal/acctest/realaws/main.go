// Command realaws runs this package's TestAWS tests against the AWS account that the environment
// names. Its arguments are flags for the tests, such as -test.run=Contract.
//
// The tests run in a child process, so that this process can clean up after a panic, a timeout or
// an interrupt.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// The variables that pass a run's settings to the tests.
const (
	// prefixVariable holds the start of every name. Without the variable, the tests skip.
	prefixVariable = programs.RealAWSVariable
	// inventoryVariable names the file in which the tests list what they create.
	inventoryVariable = "REALAWS_INVENTORY"
	// keysVariable holds the ARNs of two KMS keys, separated by a space.
	keysVariable = "REALAWS_KEYS"
)

const announcement = `Testing in account %s, region %s.
The run creates two KMS keys, and about twenty secrets, parameters and IAM roles.
Their names, or the keys' descriptions, start with %s.
They cost a few cents at most, and are deleted at the end, also after Ctrl-C.

`

func main() {
	// Ctrl-C also ends the reader of a pipe, such as tee. The next write must not end the cleanup.
	signal.Ignore(syscall.SIGPIPE)
	// The handler is never removed, so that a second signal does not end the cleanup either.
	ctx, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	if err := run(ctx, os.Stdout, compileTests, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

// compiler returns the path of this package's test binary. It may write to dir.
type compiler func(ctx context.Context, dir string) (string, error)

func compileTests(ctx context.Context, dir string) (string, error) {
	binary := filepath.Join(dir, "tests.exe")
	build := exec.CommandContext(ctx, "go", "test", "-c", "-vet=off", "-o", binary,
		"./internal/acctest/realaws")
	build.Dir = programs.Root()
	if output, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("compiling the tests: %w\n%s", err, output)
	}
	return binary, nil
}

func run(ctx context.Context, out io.Writer, compile compiler, flags []string) (err error) {
	a, err := openAccount(ctx)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "aws") // short, because it holds the provider's Unix socket
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	prefix := "billet-testacc-" + strings.ToLower(rand.Text()[:12])
	fmt.Fprintf(out, announcement, a.id, a.config.Region, prefix)
	binary, err := compile(ctx, scratch)
	if err != nil {
		return err
	}

	var keys []string
	created := inventory(filepath.Join(scratch, "inventory"))
	defer func() { err = errors.Join(err, a.cleanUp(ctx, out, keys, created)) }()
	for range 2 {
		key, err := a.createKey(ctx, prefix)
		if err != nil {
			return err
		}
		keys = append(keys, key)
	}
	// The provider runs inside the test binary, so killing the binary stops all requests.
	tests := exec.CommandContext(ctx, binary, append([]string{
		"-test.run=^TestAWS", "-test.v", "-test.parallel=8", "-test.timeout=20m"}, flags...)...)
	tests.Stdout, tests.Stderr = out, out
	tests.Env = append(os.Environ(), "TF_ACC=1", "TMPDIR="+scratch, prefixVariable+"="+prefix,
		inventoryVariable+"="+string(created), keysVariable+"="+strings.Join(keys, " "))
	if err := tests.Run(); err != nil {
		return errors.Join(context.Cause(ctx), fmt.Errorf("the tests did not pass: %w", err))
	}
	return nil
}
