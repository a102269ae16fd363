package wirecerttest

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// stablePeriod is how long wirecert.Observe waits for a writer before it reports damage.
const stablePeriod = 600 * time.Millisecond

// ObserveDuringRotations calls observe while a writer rotates and retires a new authority, and fails
// the test if an observation shows the writer's unfinished work. observe returns the zero Info if it
// finds no authority.
func ObserveDuringRotations(t *testing.T, observe func(stateDir string) (wirecert.Info, error)) {
	t.Helper()
	const observations, generations = 200, 3
	stateDir := t.TempDir()
	if _, err := Mint(stateDir, Options{}); err != nil {
		t.Fatal(err)
	}
	var writer sync.WaitGroup
	t.Cleanup(writer.Wait)
	writer.Go(func() {
		if err := rotateUntilCancelled(t.Context(), stateDir); !errors.Is(err, context.Canceled) {
			t.Errorf("the writer failed: %v", err)
		}
	})
	seen, deadline := map[string]bool{}, time.Now().Add(time.Minute)
	for n := 0; n < observations || len(seen) < generations; n++ {
		began := time.Now()
		if len(seen) < generations && began.After(deadline) {
			t.Fatalf("%d observations found only %d generations", n, len(seen))
		}
		info, err := observe(stateDir)
		took := time.Since(began)
		switch {
		case errors.Is(err, wirecert.ErrChanging):
		case isUnfinishedWrite(err) && took >= stablePeriod:
			// A stalled machine can stop the writer between two renames for that long.
		case err != nil:
			t.Fatalf("after %s, a writer at work reads as: %v", took, err)
		case info.Fingerprint == "":
			t.Fatal("an authority in rotation was taken for none")
		case info.PreviousFingerprint != "" && info.PreviousFingerprint != info.Replaces:
			t.Fatalf("mixed generations: replaces %s, previous %s", info.Replaces, info.PreviousFingerprint)
		default:
			seen[info.Fingerprint] = true
		}
	}
}

// rotateUntilCancelled returns ctx's error, or the first failure.
func rotateUntilCancelled(ctx context.Context, stateDir string) error {
	for {
		if _, _, err := Rotate(ctx, stateDir, Deployment); err != nil {
			return err
		}
		if err := Retire(ctx, stateDir); err != nil {
			return err
		}
		time.Sleep(time.Millisecond) // a reader needs two reads without a change between them
	}
}

// isUnfinishedWrite reports whether a writer that stops halfway can cause the error.
func isUnfinishedWrite(err error) bool {
	return errors.As(err, new(*wirecert.DamageError)) || safefile.Transient(err)
}
