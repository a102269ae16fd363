package harness

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
)

// backgroundLimit is how long a test waits for a Background command's next step. Only a failing test
// waits that long.
const backgroundLimit = time.Minute

// WatchedHold is the hold_for of a test that lets the hold end by itself, and expects a request from
// the hold. The request is still sent if the machine stalls for a few seconds.
const WatchedHold = "6s"

// Background is a Terraform command that runs while the test changes the cluster.
type Background struct {
	session   *Session
	interrupt context.CancelFunc
	// ended is closed once run and err are set.
	ended chan struct{}
	run   acctest.Run
	err   error
}

// Start starts a command in the background. The end of the test interrupts the command.
func (s *Session) Start(arguments ...string) *Background {
	ctx, cancel := context.WithCancel(s.T.Context())
	b := &Background{session: s, interrupt: cancel, ended: make(chan struct{})}
	go func() {
		defer close(b.ended)
		b.run, b.err = s.terraform.Run(ctx, append(arguments, "-no-color")...)
	}()
	s.T.Cleanup(func() { <-b.ended })
	return b
}

// AwaitAnswers waits until the API server has answered requests with these verbs, in this order.
// Other requests may come between them.
func (b *Background) AwaitAnswers(proxy *acctest.RecordingProxy, verbs ...string) {
	t := b.session.T
	t.Helper()
	limit := time.After(backgroundLimit)
	for !containsInOrder(proxy.AnsweredVerbs(), verbs) {
		select {
		case <-time.After(10 * time.Millisecond):
			continue
		case <-b.ended:
		case <-limit:
			b.interrupt()
			<-b.ended
		}
		t.Fatalf("no answers to %v while terraform ran; the answered requests are %v (%v):\n%s",
			verbs, proxy.AnsweredVerbs(), b.err, b.run.Output())
	}
}

func containsInOrder(all, wanted []string) bool {
	for _, verb := range wanted {
		at := slices.Index(all, verb)
		if at < 0 {
			return false
		}
		all = all[at+1:]
	}
	return true
}

// Wait waits for the command to end by itself, checks its exit code and returns its output.
func (b *Background) Wait(exitCode int) string {
	b.session.T.Helper()
	defer time.AfterFunc(backgroundLimit, b.interrupt).Stop()
	<-b.ended
	if b.err != nil || b.run.ExitCode != exitCode {
		b.session.T.Fatalf("terraform did not end by itself with exit code %d (got %d, %v):\n%s",
			exitCode, b.run.ExitCode, b.err, b.run.Output())
	}
	return b.run.Output()
}

// Interrupt interrupts the command as Ctrl-C does, and returns its output. The command must still be
// running, and must end before it is killed.
func (b *Background) Interrupt() string {
	b.session.T.Helper()
	b.interrupt()
	<-b.ended
	if killed := b.run.ExitCode < 0; killed || !errors.Is(b.err, context.Canceled) {
		b.session.T.Fatalf("the interrupt did not end terraform (exit code %d, %v):\n%s",
			b.run.ExitCode, b.err, b.run.Output())
	}
	return b.run.Output()
}
