package storetest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Atomic has the operations reach moto one at a time: the service looks and writes in one step, and
// moto in two, between which another of its threads may come.
func Atomic(proxy *moto.Proxy, operations ...string) {
	var one sync.Mutex
	for _, operation := range operations {
		proxy.Inject(moto.Fault{Operation: operation, Act: func(x *moto.Exchange) moto.Answer {
			one.Lock()
			defer one.Unlock()
			return x.Forward()
		}})
	}
}

// Race lets the stores publish from one read at once, and returns the index of the one that won:
// exactly one does, and the others are told that somebody else did. Store i publishes RaceDocument.
func Race(
	t *testing.T, stores []wireshare.Store, read wireshare.Version, round int,
) int {
	t.Helper()
	var wait sync.WaitGroup
	start := make(chan struct{})
	results := make([]error, len(stores))
	for i, store := range stores {
		wait.Go(func() {
			<-start
			results[i] = store.SwapAuthority(t.Context(), RaceDocument(round, i), read)
		})
	}
	close(start)
	wait.Wait()
	winner := -1
	for i, err := range results {
		switch {
		case err == nil && winner >= 0:
			t.Fatalf("round %d: writers %d and %d both won", round, winner, i)
		case err == nil:
			winner = i
		case !errors.Is(err, wireshare.ErrChanged):
			t.Fatalf("round %d: writer %d: %v", round, i, err)
		}
	}
	if winner < 0 {
		t.Fatalf("round %d: nobody won", round)
	}
	return winner
}

// RaceDocument is what one writer publishes in one round of a Race.
func RaceDocument(round, writer int) []byte {
	return Document(fmt.Sprintf("%d-%d", round, writer))
}

// Interrupt publishes and is interrupted while the server holds the operation: it holds the
// publish to return soon, and with the interrupt. Until release is called the server does not carry
// the operation out.
func Interrupt(
	t *testing.T, store wireshare.Store, proxy *moto.Proxy, operation string,
	body []byte, read wireshare.Version,
) (release func()) {
	t.Helper()
	reached, held := make(chan struct{}), make(chan struct{})
	release = sync.OnceFunc(func() { close(held) })
	t.Cleanup(release) // the proxy does not close before it
	proxy.Inject(moto.HoldThenCommit(operation, reached, held))
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan error, 1)
	go func() { result <- store.SwapAuthority(ctx, body, read) }()
	<-reached
	cancel()
	select {
	case err := <-result:
		if !errors.Is(err, context.Canceled) {
			t.Errorf("%s: got %v", operation, err)
		}
	case <-time.After(10 * time.Second):
		t.Fatalf("%s: still running", operation)
	}
	return release
}

// WaitFor polls the server until it has done what a client does not hear of.
func WaitFor(t *testing.T, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Second); time.Now().Before(deadline); {
		if done() {
			return
		}
		time.Sleep(5 * time.Millisecond)
	}
	t.Fatal("it never happened")
}
