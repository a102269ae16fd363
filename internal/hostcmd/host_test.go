package hostcmd_test

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// hosts runs the real binary against one store.
type hosts struct {
	t       *testing.T
	store   string
	env     []string
	flags   []string // passed to every command
	stdin   []byte
	printed bytes.Buffer
	// omitDeployment leaves --deployment out of every command.
	omitDeployment bool
}

func awsHosts(t *testing.T, c *harness.Cloud, kind string) *hosts {
	place := c.Name
	if kind == harness.InParameterStore {
		place = c.Prefix
	}
	return &hosts{t: t, store: kind + "=" + place, env: []string{"AWS_ENDPOINT_URL=" + c.Proxy.URL,
		"AWS_ACCESS_KEY_ID=AKIDHOST", "AWS_SECRET_ACCESS_KEY=" + harness.TestSecretKey}}
}

func (h *hosts) command(name, dir string, flags ...string) *exec.Cmd {
	arguments := []string{name, "--state-dir", dir, "--store", h.store, "--region", harness.TestRegion}
	if !h.omitDeployment {
		arguments = append(arguments, "--deployment", wirecerttest.Deployment)
	}
	return h.bare(slices.Concat(arguments, h.flags, flags)...)
}

// bare returns the binary with exactly these arguments.
func (h *hosts) bare(arguments ...string) *exec.Cmd {
	programs.SkipUnlessAcceptance(h.t)
	mirror, err := harness.BuiltProvider()
	must(h.t, err)
	cmd := exec.CommandContext(h.t.Context(), acctest.ProviderBinary(mirror), arguments...)
	cmd.Env = append([]string{"HOME=" + h.t.TempDir(), "AWS_EC2_METADATA_DISABLED=true",
		wirecert.HostRootVariable + "=" + h.t.TempDir()}, h.env...)
	if h.stdin != nil {
		cmd.Stdin = bytes.NewReader(h.stdin)
	}
	return cmd
}

// exitsWith checks a command's exit status and returns both of its outputs.
func exitsWith(t *testing.T, status int, cmd *exec.Cmd) string {
	t.Helper()
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != status {
		t.Errorf("%v, want exit status %d:\n%s", err, status, output)
	}
	return string(output)
}

// ending is a command's expected exit status and "changed" field.
type ending struct {
	status  int
	changed bool
}

var changed, unchanged, failed, differs = ending{0, true}, ending{}, ending{status: 1}, ending{status: 2}

// run runs a command with --json and returns its standard output.
func (h *hosts) run(want ending, name, dir string, flags ...string) string {
	h.t.Helper()
	cmd := h.command(name, dir, append(flags, "--json")...)
	cmd.Stderr = &h.printed
	out, err := cmd.Output()
	h.printed.Write(out)
	var report struct{ Changed *bool }
	if json.Unmarshal(out, &report) != nil || report.Changed == nil ||
		(ending{cmd.ProcessState.ExitCode(), *report.Changed}) != want {
		h.t.Fatalf("%s %v: %v, want %+v:\n%s", name, flags, err, want, out)
	}
	return string(out)
}
