package acctest

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// OnTerminal runs Terraform on a pseudo-terminal of the given width, and returns what it printed.
func (t *Terraform) OnTerminal(test testing.TB, columns uint16, arguments ...string) string {
	test.Helper()
	check := func(err error) {
		test.Helper()
		if err != nil {
			test.Fatal(err)
		}
	}
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	check(err)
	defer func() { check(screen.Close()) }()
	fd := int(screen.Fd())
	check(unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	check(unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: columns}))
	number, err := unix.IoctlGetUint32(fd, unix.TIOCGPTN)
	check(err)
	terminal, err := os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	check(err)
	cli := exec.CommandContext(test.Context(), fromEnvironment(programVariable, program), arguments...)
	cli.Dir, cli.Env, cli.Stdout, cli.Stderr = t.Directory, t.environment, terminal, terminal
	check(errors.Join(cli.Start(), terminal.Close()))
	printed, err := io.ReadAll(screen)
	if !errors.Is(err, unix.EIO) { // how Linux reports that the other side has closed
		check(err)
	}
	err = cli.Wait()
	if cli.ProcessState.ExitCode() < 0 {
		check(err)
	}
	return strings.ReplaceAll(string(printed), "\r\n", "\n")
}
