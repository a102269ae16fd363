// Command bench compares the provider with hashicorp/kubernetes and hashicorp/aws, under real
// Terraform and against a real API server and moto. It prints a Markdown table of medians.
// In parentheses are the median and the range of the ratios to the row above, paired by run.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

const (
	smallFleet     = 20
	authorityCount = 100
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() (err error) {
	if path := os.Getenv(realEnv); path != "" {
		return launch(path)
	}
	sizes := flag.String("sizes", "1,200", "numbers of Secrets, separated by commas")
	runs := flag.Int("runs", 4, "how often each command runs; an even number balances the order")
	bin := flag.String("bin", ".cache/bin", "directory of the built provider")
	withAWS := flag.Bool("aws", false, "also compare with hashicorp/aws, which takes 1.3 GB")
	peersOnly := flag.Bool("peers-only", false, "skip the measurements of many clusters and authorities")
	flag.Parse()
	if *runs < 1 {
		return errors.New("-runs must be at least 1")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	billet := plugin{"billetdev/billet", filepath.Join(*bin, "terraform-provider-billet")}
	groups, err := comparisons(ctx, *sizes, billet)
	if err != nil {
		return err
	}
	if !*peersOnly {
		groups = append(groups, scaling(billet)...)
	}
	if *withAWS {
		aws, err := startEmulator(ctx)
		if err != nil {
			return err
		}
		defer aws.close()
		peer, err := peerPlugin(ctx, "aws")
		if err != nil {
			return err
		}
		groups = append(groups, []subject{
			{name: "secret, " + peer.source, plugin: peer, config: peerSecretInAWS, count: 1, aws: aws},
			{name: "authority in Secrets Manager", plugin: billet, config: authorityInAWS, count: 1, aws: aws},
		})
	}
	cluster, err := acctest.StartCluster()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.Stop()) }()
	fmt.Println("| command | resources | CPU s | wall s | peak MB | requests |")
	fmt.Println("| --- | --- | --- | --- | --- | --- |")
	for _, group := range groups {
		if err := compare(ctx, cluster, group, *runs); err != nil {
			return err
		}
	}
	return nil
}

// comparisons returns groups of subjects. The first subject of a group is its baseline.
func comparisons(ctx context.Context, sizes string, billet plugin) (groups [][]subject, err error) {
	peer, err := peerPlugin(ctx, "kubernetes")
	if err != nil {
		return nil, err
	}
	for size := range strings.SplitSeq(sizes, ",") {
		count, err := strconv.Atoi(size)
		if err != nil || count < 1 {
			return nil, fmt.Errorf("-sizes: %q is not a positive number", size)
		}
		groups = append(groups, []subject{
			{name: "Secrets, " + peer.source, plugin: peer, config: peerSecrets, count: count},
			{name: "Secrets", plugin: billet, config: secrets, count: count},
		})
	}
	return groups, nil
}

// scaling returns the groups of subjects that measure only this provider, with no hashicorp
// provider to compare against.
func scaling(billet plugin) [][]subject {
	clusters := func(count int) subject {
		return subject{name: "clusters", plugin: billet, config: fleet, count: count, contexts: count}
	}
	return [][]subject{
		{clusters(smallFleet), clusters(10 * smallFleet)},
		{{name: "authorities in files", plugin: billet, config: authorities, count: authorityCount}},
	}
}

// peerPlugin returns a hashicorp provider: the executable in PEER_NAME, or the pinned version.
func peerPlugin(ctx context.Context, name string) (plugin, error) {
	if path := os.Getenv("PEER_" + strings.ToUpper(name)); path != "" {
		return plugin{"hashicorp/" + name, path}, nil
	}
	mirror, err := programs.Provide(ctx, "terraform-provider-"+name, os.Stderr)
	if err != nil {
		return plugin{}, err
	}
	// HOST/NAMESPACE/TYPE/VERSION/PLATFORM/EXECUTABLE
	found, err := fs.Glob(os.DirFS(mirror), "*/*/*/*/*/terraform-provider-*")
	if err != nil {
		return plugin{}, err
	}
	if len(found) == 0 {
		return plugin{}, fmt.Errorf("no provider found: delete %s and try again", filepath.Dir(mirror))
	}
	return plugin{"hashicorp/" + name, filepath.Join(mirror, found[0])}, nil
}
