// Command demo runs the provider from this checkout with real Terraform and a real Kubernetes API
// server, in a scratch directory. Each step describes itself and checks its result. The first
// failed step ends the demo with exit code 1. The demo stops its servers and removes its files,
// even after an interrupt.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
)

// exitInterrupted is the exit code that shells report after SIGINT.
const exitInterrupted = 130

// parts run in this order. Parts that need no cluster come first, so that they run while the
// control plane is being built.
var parts = []part{
	{"The authority of a fleet: billet_wire_authority", authority},
	{"The gossip keys of an Antrea cluster: billet_memberlist_secret", memberlist},
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := demo(ctx, os.Stdout)
	interrupted := ctx.Err() != nil
	stop()
	switch {
	case interrupted:
		fmt.Println("\nInterrupted. The demo's servers were stopped and its files removed.")
		os.Exit(exitInterrupted)
	case err != nil:
		fmt.Printf("\nThe demo failed: %s\n", err)
		os.Exit(1)
	}
	fmt.Println("\nAll steps passed.")
}

func demo(ctx context.Context, out io.Writer) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	scratch, err := os.MkdirTemp("", "billet-demo-")
	if err != nil {
		cancel()
		return err
	}
	background := startCluster(ctx, os.Stderr)
	defer func() {
		cancel()
		err = errors.Join(err, background.stop(), os.RemoveAll(scratch))
	}()
	fmt.Fprintf(out, "Compiling the provider, which takes a few minutes the first time. Terraform works in %s.\n", scratch)
	mirror, err := acctest.BuildProvider(ctx)
	if err != nil {
		return err
	}
	for i, part := range parts {
		fmt.Fprintf(out, "\n=== %s ===\n", part.title)
		s := &stage{ctx: ctx, out: out, mirror: mirror, cluster: background.wait,
			directory: filepath.Join(scratch, fmt.Sprintf("part-%d", i+1))}
		if err := os.Mkdir(s.directory, 0o700); err != nil {
			return err
		}
		if err := part.run(s); err != nil {
			return err
		}
	}
	return nil
}
