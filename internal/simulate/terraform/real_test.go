package terraform

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// step is one command of a scenario. do is "apply", "plan" (saved), "apply saved", "taint",
// "untaint" or "state rm".
type step struct {
	do      string
	config  Config
	options Options
	address string
	fails   bool
	// deposed is true if the step involves a deposed object.
	deposed bool
}

// both runs one scenario with both the CLI and a Core.
type both struct {
	t         *testing.T
	directory string
	env       []string
	core      *Core
	// asked and simulated record one step's provider requests from the CLI and from the Core.
	asked, simulated requests
	state            State
	saved            *Plan
}

func cliPath() string { return cmp.Or(os.Getenv("TF_ACC_TERRAFORM_PATH"), "terraform") }

func cliEnv() []string {
	return append(os.Environ(), "TF_CLI_CONFIG_FILE=/dev/null", "CHECKPOINT_DISABLE=1")
}

// orphanOrderOfCLI returns the order that the CLI's version uses. It skips the test for a CLI that
// the Core does not simulate.
func orphanOrderOfCLI(t *testing.T) OrphanOrder {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	command := exec.Command(cliPath(), "version")
	command.Env = cliEnv()
	output, err := command.Output()
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	var product string
	var minor int
	if _, err := fmt.Sscanf(string(output), "%s v1.%d", &product, &minor); err != nil {
		t.Fatalf("%s printed %q: %v", command, output, err)
	}
	if product != "Terraform" || minor < 11 {
		programs.Missing(t, "Terraform 1.11 or later, which the core simulates, not %s 1.%d", product, minor)
	}
	if minor == 11 {
		return PlanThenRefresh
	}
	return RefreshThenPlan
}

func newBoth(t *testing.T, order OrphanOrder) *both {
	t.Helper()
	b := &both{t: t, directory: t.TempDir()}
	b.env = append(cliEnv(), "TF_REATTACH_PROVIDERS="+attach(t, b.asked.newProvider))
	b.core = &Core{Source: probeSource, NewProvider: b.simulated.newProvider, OrphanOrder: order}
	return b
}

func (b *both) write(file, content string) {
	b.t.Helper()
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		b.t.Fatal(err)
	}
}

func (b *both) cli(s step) (string, bool) {
	args := map[string][]string{
		"apply": {"apply", "-auto-approve", "-input=false"}, "plan": {"plan", "-out=saved", "-input=false"},
		"apply saved": {"apply", "-input=false"}, "taint": {"taint", s.address}, "untaint": {"untaint", s.address},
		"state rm": {"state", "rm", s.address},
	}[s.do]
	if s.do == "apply" || s.do == "plan" {
		args = append(args, "-parallelism=1")
		args = append(args, flags(s.options)...)
	}
	if s.do == "apply saved" {
		args = append(args, "-parallelism=1", "saved")
	}
	if s.config.Resources != nil || s.config.Removed != nil || s.config.Providers != nil {
		b.write(filepath.Join(b.directory, "main.tf"), hcl(s.config))
	}
	run := exec.Command(cliPath(), append(args, "-no-color")...)
	if !strings.HasPrefix(s.do, "apply") && s.do != "plan" {
		run = exec.Command(cliPath(), args...)
	}
	run.Dir, run.Env = b.directory, b.env
	output, err := run.CombinedOutput()
	return string(output), err != nil
}

func flags(o Options) []string {
	var all []string
	for flag, on := range map[string]bool{"-refresh=false": o.SkipRefresh, "-refresh-only": o.RefreshOnly, "-destroy": o.Destroy} {
		if on {
			all = append(all, flag)
		}
	}
	for _, target := range o.Targets {
		all = append(all, "-target="+target)
	}
	for _, address := range o.Replace {
		all = append(all, "-replace="+address)
	}
	return all
}

func (b *both) simulate(s step) Diagnostics {
	ctx := context.Background()
	var diags Diagnostics
	switch s.do {
	case "apply":
		b.state, diags = b.core.Run(ctx, s.config, b.state, s.options)
	case "plan":
		b.saved, diags = b.core.Plan(ctx, s.config, b.state, s.options)
	case "apply saved":
		b.state, diags = b.core.Apply(ctx, b.saved, b.state)
	case "taint":
		b.state = b.state.Taint(s.address)
	case "untaint":
		b.state = b.state.Untaint(s.address)
	case "state rm":
		b.state = b.state.Forget(s.address)
	}
	return diags
}

func (b *both) run(steps []step) {
	b.t.Helper()
	// The order of requests is deterministic only for a single object.
	ordered, addresses := true, map[string]bool{}
	for _, s := range steps {
		ordered = ordered && !s.deposed
		for _, r := range s.config.Resources {
			addresses[r.Address] = true
		}
	}
	ordered = ordered && len(addresses) <= 1
	var transcript strings.Builder
	for i, s := range steps {
		output, failed := b.cli(s)
		fmt.Fprintf(&transcript, "%s\n", output)
		want := b.asked.take(ordered)
		diags := b.simulate(s)
		got := b.simulated.take(ordered)
		if failed != s.fails || diags.HasErrors() != s.fails {
			b.t.Fatalf("step %d, %s: the CLI failed %t, the core failed %t, expected %t\n%s\n%s",
				i, s.do, failed, diags.HasErrors(), s.fails, output, diags)
		}
		if w, g := strings.Join(want, "\n--\n"), strings.Join(got, "\n--\n"); w != g {
			b.t.Fatalf("step %d, %s: the CLI asked\n%s\n\nthe core asked\n%s\n%s", i, s.do, w, g, output)
		}
	}
}
