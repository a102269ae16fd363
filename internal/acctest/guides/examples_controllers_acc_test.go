package guides_test

import (
	"fmt"
	"os/user"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccControllersExample_AdoptsIdempotentlyWithAnsible(t *testing.T) {
	t.Parallel()
	runner := ansible.New(t)
	c := harness.NewCloud(t)
	c.Name = "billet/" + wirecerttest.Deployment + "/node-wire-authority"
	s := controllersExample(t, wirecerttest.Deployment, motoEnvironment(c)...)
	s.Apply(0)
	if tags := c.Described().Tags; len(tags) != 1 || *tags[0].Value != "billet" {
		t.Errorf("the secret has %d tags, want only the default tag", len(tags))
	}
	s.Write("authority.json", terraformOutput(t, s, "-json", "ansible_vars"))

	account, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	group, err := user.LookupGroupId(account.Gid)
	if err != nil {
		t.Fatal(err)
	}
	// Each controller of the example's inventory is a directory on this machine.
	hosts := t.TempDir()
	local := ansible.WriteJSON(runner, "local.json", map[string]any{
		"ansible_connection":   "local",
		"ansible_become":       false,
		"billet_service_user":  account.Username,
		"billet_service_group": group.Name,
		"authority_binary":     harness.Binary(t),
		"authority_dir":        filepath.Join(hosts, "{{ inventory_hostname }}"),
	})
	runner.Environment = motoEnvironment(c)
	for run, changed := range []string{"[1-9]", "0"} {
		result := runner.Play("-v", "-i", s.Path("inventory.yaml"), "-e", "@"+s.Path("authority.json"),
			"-e", "@"+local, s.Path("playbook.yaml"))
		recap := regexp.MustCompile(`(?m)^controller-\S+ +: ok=\d+ +changed=` + changed)
		if result.Status != 0 || len(recap.FindAllString(result.Output, -1)) != 2 {
			t.Fatalf("run %d: exit status %d, want 0 and changed=%s on both controllers:\n%s",
				run, result.Status, changed, result.Output)
		}
		s.Write(fmt.Sprintf("ansible-%d.log", run), result.Output) // for LeaksNothing
	}
	fingerprint := acceptedFingerprint(s)
	dir := filepath.Join(hosts, "controller-a.example.com")
	for _, controller := range []string{dir, filepath.Join(hosts, "controller-b.example.com")} {
		if got := hostsim.Judge(controller); got.Fingerprint != fingerprint {
			t.Errorf("billet would load %+v from %s, want %s", got, controller, fingerprint)
		}
	}
	s.Plan(harness.Empty)
	s.LeaksNothing(harness.KeyOf(t, dir)...)
}

// motoEnvironment sends every AWS request to the test's proxy.
func motoEnvironment(c *harness.Cloud) []string {
	return []string{"AWS_ENDPOINT_URL=" + c.Proxy.URL, "AWS_EC2_METADATA_DISABLED=true",
		"AWS_ACCESS_KEY_ID=AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY=x"}
}

func terraformOutput(t *testing.T, s *harness.Session, format, name string) string {
	t.Helper()
	output, err := s.Terraform().Run(t.Context(), "output", format, name)
	if err != nil || output.ExitCode != 0 {
		t.Fatalf("terraform output: %v\n%s", err, output.Stderr)
	}
	return string(output.Stdout)
}
