// Bench measures the provider against a bare framework provider, the floor: CPU and peak memory of
// the provider process, wall time and requests, for every walk of the real Terraform.
package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// subject is one provider under measure. Its configuration is a format of the server and the count.
type subject struct{ name, plugin, binary, config string }

const (
	own = `provider "billet" {
  kubernetes = { host = %q }
}
resource "billet_memberlist_secret" "x" {
  count     = %d
  namespace = "default"
  name      = "s${count.index}"
}
`
	authorities = `# %s
resource "billet_wire_authority" "x" {
  count      = %d
  deployment = format("%%032x", count.index)
  state_dir  = abspath("host/${count.index}")
  store      = { file = { path = abspath("${count.index}.json") } }
}
`
	bareConfig = `# %s
resource "floor_thing" "x" {
  count = %d
  name  = "s${count.index}"
}
`
	peerConfig = `provider "kubernetes" {
  host = %q
}
resource "kubernetes_secret" "x" {
  count = %d
  metadata {
    namespace = "default"
    name      = "s${count.index}"
  }
  data = { a = "b" }
}
`
)

// walks are what is measured, in the order in which they can follow one another.
var walks = []struct {
	name string
	args []string
}{
	{"apply", []string{"apply", "-auto-approve"}},
	{"plan", []string{"plan"}},
	{"refresh-only", []string{"plan", "-refresh-only"}},
	{"destroy", []string{"destroy", "-auto-approve"}},
}

func main() {
	if path := os.Getenv(realEnv); path != "" {
		if err := launch(path); err != nil {
			log.Fatal(err)
		}
		return
	}
	sizes := flag.String("sizes", "100,200,1000", "how many objects, separated by commas")
	runs := flag.Int("runs", 3, "how many runs of each")
	bin := flag.String("bin", ".cache/bin", "where the built providers are")
	flag.Parse()
	if err := table(*sizes, *runs, *bin); err != nil {
		log.Fatal(err)
	}
}

func table(sizes string, runs int, bin string) error {
	bin, err := filepath.Abs(bin)
	if err != nil {
		return err
	}
	subjects := []subject{
		{"floor", "floor", filepath.Join(bin, "bench-floor"), bareConfig},
		{"billet", "billet", filepath.Join(bin, "terraform-provider-billet"), own},
	}
	if peer := os.Getenv("PEER_KUBERNETES"); peer != "" {
		subjects = slices.Insert(subjects, 1, subject{"peer", "kubernetes", peer, peerConfig})
	}
	fmt.Printf("| objects | walk | provider | CPU s (min-max) | to floor | to peer | wall s |" +
		" RSS MB (to floor) | requests |\n")
	fmt.Printf("| --- | --- | --- | --- | --- | --- | --- | --- | --- |\n")
	for _, size := range strings.Split(sizes, ",") {
		count, err := strconv.Atoi(size)
		if err != nil {
			return err
		}
		if err := compare(subjects, count, runs); err != nil {
			return err
		}
	}
	return compare([]subject{subjects[0], {"billet, authorities on files", "billet", subjects[len(subjects)-1].binary,
		authorities}}, authorityCount, runs)
}

// authorityCount is how many authorities are measured, whatever the sizes are.
const authorityCount = 100

// compare takes the subjects in turn, so that what else the machine does meets all of them.
func compare(subjects []subject, count, runs int) error {
	got := map[string]map[string][]sample{}
	for _, s := range subjects {
		got[s.name] = map[string][]sample{}
	}
	for range runs {
		for _, s := range subjects {
			if err := measure(s, count, got[s.name]); err != nil {
				return err
			}
		}
	}
	base := map[string]map[string]sample{}
	for _, s := range subjects {
		base[s.name] = map[string]sample{}
		for _, w := range walks {
			base[s.name][w.name] = median(got[s.name][w.name])
			row(count, w.name, s.name, got[s.name][w.name], base)
		}
	}
	return nil
}

// row prints one line of the table.
func row(count int, walk, name string, got []sample, base map[string]map[string]sample) {
	mid, floor := median(got), base["floor"][walk]
	low := slices.MinFunc(got, byCPU)
	high := slices.MaxFunc(got, byCPU)
	toPeer := ""
	if peer, there := base["peer"]; there {
		toPeer = fmt.Sprintf("%.2f", mid.CPU/peer[walk].CPU)
	}
	fmt.Printf("| %d | %s | %s | %.2f (%.2f-%.2f) | %.2f | %s | %.1f | %d (%.2f) | %d |\n", count, walk, name,
		mid.CPU, low.CPU, high.CPU, mid.CPU/floor.CPU, toPeer, mid.wall, mid.RSS/1024,
		float64(mid.RSS)/float64(floor.RSS), mid.requests)
}

// sample is one walk: the provider processes' usage together, seconds of wall, and requests.
type sample struct {
	usage
	wall     float64
	requests int
}

func byCPU(a, b sample) int {
	if a.CPU < b.CPU {
		return -1
	}
	return 1
}

// median is the run in the middle by CPU, whole, so that its figures belong together.
func median(got []sample) sample {
	sorted := slices.SortedFunc(slices.Values(got), byCPU)
	return sorted[len(sorted)/2]
}

// measure makes all walks once, in a directory and against a server of its own.
func measure(s subject, count int, into map[string][]sample) error {
	dir, err := os.MkdirTemp("", "bench")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	api := &stub{secrets: map[string]*corev1.Secret{}}
	server := httptest.NewServer(api)
	defer server.Close()
	if err := prepare(dir, s, fmt.Sprintf(s.config, server.URL, count)); err != nil {
		return err
	}
	for _, w := range walks {
		before := api.count()
		got, err := walk(dir, s, w.args)
		if err != nil {
			return fmt.Errorf("%s of %d with %s: %w", w.name, count, s.name, err)
		}
		got.requests = api.count() - before
		into[w.name] = append(into[w.name], got)
	}
	return nil
}

// prepare writes the configuration, and puts the launcher to where Terraform looks for the provider.
func prepare(dir string, s subject, config string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	source := map[string]string{"kubernetes": "hashicorp/kubernetes"}[s.plugin]
	if source == "" {
		source = "bench/" + s.plugin
	}
	required := fmt.Sprintf("terraform {\n  required_providers {\n    %s = { source = %q }\n  }\n}\n",
		s.plugin, source)
	rc := fmt.Sprintf("provider_installation {\n  dev_overrides { %q = %q }\n  direct {}\n}\n", source, dir)
	return firstError(
		os.Symlink(self, filepath.Join(dir, "terraform-provider-"+s.plugin)),
		os.WriteFile(filepath.Join(dir, "main.tf"), []byte(required+config), 0o600),
		os.WriteFile(filepath.Join(dir, "rc"), []byte(rc), 0o600))
}

func firstError(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

func walk(dir string, s subject, args []string) (sample, error) {
	log := filepath.Join(dir, "usage")
	_ = os.Remove(log) // there is none before the first walk
	cli := cmp.Or(os.Getenv("TF_ACC_TERRAFORM_PATH"), "terraform")
	terraform := exec.Command(cli, append(args, "-parallelism=10", "-no-color", "-input=false")...)
	terraform.Dir = dir
	terraform.Env = append(os.Environ(), realEnv+"="+s.binary, usageEnv+"="+log,
		"TF_CLI_CONFIG_FILE="+filepath.Join(dir, "rc"))
	var said bytes.Buffer
	terraform.Stderr = &said
	start := time.Now()
	if err := terraform.Run(); err != nil {
		return sample{}, fmt.Errorf("%w: %s", err, said.String())
	}
	got := sample{wall: time.Since(start).Seconds()}
	lines, err := os.ReadFile(log)
	if err != nil {
		return sample{}, err
	}
	for decoder := json.NewDecoder(bytes.NewReader(lines)); decoder.More(); {
		var one usage
		if err := decoder.Decode(&one); err != nil {
			return sample{}, err
		}
		got.CPU += one.CPU
		got.RSS = max(got.RSS, one.RSS)
	}
	return got, nil
}
