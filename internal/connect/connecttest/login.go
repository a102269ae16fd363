package connecttest

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// LoginPrompt is what a Login prints on its standard error.
const LoginPrompt = "Enter the code:"

// loginLimit ends the wait of a failing test. The limit is below the minute that a credential program gets.
const loginLimit = 45 * time.Second

// Login is a credential program that prompts, and then waits in a child process. The program and its
// child hold a FIFO open, so a test sees both the prompt and the end as events.
type Login struct {
	// Script is the path of the program, for sh.
	Script string

	t    testing.TB
	fifo string
}

// NewLogin returns a program that prints detail after LoginPrompt. Call NewLogin only in an acceptance test.
func NewLogin(t testing.TB, detail string) *Login {
	t.Helper()
	dir := t.TempDir()
	l := &Login{t: t, fifo: filepath.Join(dir, "fifo")}
	if output, err := exec.CommandContext(t.Context(), "mkfifo", l.fifo).CombinedOutput(); err != nil {
		t.Fatalf("mkfifo: %v: %s", err, output)
	}
	l.Script = WriteFile(t, dir, "login", paste.Command("echo", LoginPrompt, detail)+" >&2\n"+
		"exec 3>"+paste.Quote(l.fifo)+"\nsleep 120 &\necho >&3\nwait\n")
	return l
}

// AwaitPrompt waits until a run of the program has prompted and started its child. The returned
// function fails the test unless both processes end.
func (l *Login) AwaitPrompt() (wantEnded func()) {
	l.t.Helper()
	prompted, ended := make(chan error, 1), make(chan error, 1)
	go func() {
		fifo, err := os.Open(l.fifo)
		if err != nil {
			prompted <- err
			return
		}
		defer fifo.Close()
		_, err = fifo.Read(make([]byte, 1))
		prompted <- err
		_, err = io.ReadAll(fifo)
		ended <- err
	}()
	l.await(prompted, "prompt")
	return func() {
		l.t.Helper()
		l.await(ended, "end")
	}
}

func (l *Login) await(event <-chan error, name string) {
	l.t.Helper()
	select {
	case err := <-event:
		if err != nil {
			l.t.Fatalf("waiting for the credential program to %s: %v", name, err)
		}
	case <-time.After(loginLimit):
		l.t.Fatalf("the credential program did not %s", name)
	}
}
