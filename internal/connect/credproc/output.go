package credproc

import (
	"bytes"
	"io"
	"os/exec"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

const (
	// MaxReply bounds what is kept of the standard output, in bytes.
	MaxReply = 1 << 20
	// maxStderr limits the captured standard error, and maxShown limits the part that a message shows.
	// More is captured than shown, so that truncation cannot leave half a credential unredacted.
	maxStderr = 64 << 10
	maxShown  = 4 << 10
	// grace is how long a program's descendants may hold its output open after the program exits.
	grace = 2 * time.Second
	// cancelGrace replaces grace after a cancellation, because a cancelled caller waits only a second
	// for the error, and a descendant in a different process group survives the kill.
	cancelGrace = 250 * time.Millisecond
)

// Output captures a program's standard output and standard error, within size limits.
type Output struct {
	stdout capped
	stderr tail
}

// Prepare captures the output of cmd, and removes its standard input and terminal. Cancellation
// also kills the program's children. cmd must come from exec.CommandContext.
func Prepare(cmd *exec.Cmd) *Output {
	o := &Output{stdout: capped{limit: MaxReply}, stderr: tail{limit: maxStderr}}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = nil, &o.stdout, &o.stderr
	cmd.WaitDelay = grace
	detach(cmd)
	o.stdout.kill = cmd.Cancel
	cmd.Cancel = func() error {
		cmd.WaitDelay = cancelGrace // os/exec starts that timer after Cancel has returned
		return o.stdout.kill()
	}
	return o
}

// Printed returns the standard output, which holds credentials and must not appear in a message.
// over reports whether the output exceeded MaxReply.
func (o *Output) Printed() (text []byte, over bool) { return o.stdout.kept.Bytes(), o.stdout.over }

// Stderr returns the end of the standard error, redacted and fit for a terminal. values are redacted
// too, but only here.
func (o *Output) Stderr(redactor *redact.Redactor, values ...string) string {
	text := redactor.CleanStderr(strings.TrimSpace(Printable(o.stderr.String())), values)
	if over := len(text) - maxShown; over > 0 {
		text = "... " + strings.ToValidUTF8(text[over:], "")
	}
	return text
}

// capped keeps the first bytes and kills a program that prints more. The buffer is not embedded,
// because io.Copy would then call the buffer's ReadFrom and bypass the limit.
type capped struct {
	kept  bytes.Buffer
	limit int
	over  bool
	kill  func() error
}

func (c *capped) Write(p []byte) (int, error) {
	if c.over || c.kept.Len()+len(p) > c.limit {
		c.over = true
		_ = c.kill() // the program may have exited already
		return 0, io.ErrShortWrite
	}
	return c.kept.Write(p)
}

// tail keeps the last bytes, because a program usually prints the reason for a failure last.
type tail struct {
	kept  []byte
	limit int
}

func (t *tail) Write(p []byte) (int, error) {
	t.kept = append(t.kept, p...)
	if over := len(t.kept) - t.limit; over > 0 {
		t.kept = append([]byte(nil), t.kept[over:]...)
	}
	return len(p), nil
}

func (t *tail) String() string {
	return strings.ToValidUTF8(string(t.kept), "")
}

// Printable removes terminal control characters, except newlines and tabs.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if r != '\n' && r != '\t' && (r < ' ' || (r >= 0x7f && r < 0xa0)) {
			return -1
		}
		return r
	}, text)
}
