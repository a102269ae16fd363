package provider_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccExample_controllers_adopt_with_Ansible_and_change_only_once(t *testing.T) {
	t.Parallel()
	ansible, err := programs.Provide(t.Context(), "ansible-core", t.Output())
	if err != nil {
		if os.Getenv("CI") != "" {
			t.Fatal(err)
		}
		t.Skip(err)
	}
	c := harness.NewCloud(t)
	c.Name = "billet/" + wirecerttest.Deployment + "/node-wire-authority"
	aws := []string{"AWS_ENDPOINT_URL=" + c.Proxy.URL, "AWS_EC2_METADATA_DISABLED=true",
		"AWS_ACCESS_KEY_ID=AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY=x"}
	s := harness.Example(t, "controllers", "",
		append([]string{"TF_VAR_deployment=" + wirecerttest.Deployment}, aws...))
	s.Apply(0)
	if tags := c.Described().Tags; len(tags) != 1 || *tags[0].Value != "billet" {
		t.Errorf("the secret has %d tags, want only the default tag", len(tags))
	}
	output, err := s.Terraform().Run(t.Context(), "output", "-json", "ansible_vars")
	if err != nil || output.ExitCode != 0 {
		t.Fatalf("terraform output: %v\n%s", err, output.Stderr)
	}
	s.Write("authority.json", string(output.Stdout))

	home, dir := t.TempDir(), t.TempDir()
	connecttest.WriteFile(t, home, "playbook.yaml",
		acctest.ExampleText(t, "controllers/playbook.yaml"))
	connecttest.WriteFile(t, home, "inventory.yaml", fmt.Sprintf(`
controllers:
  hosts:
    localhost:
      ansible_connection: local
      ansible_become: false
      ansible_python_interpreter: "{{ ansible_playbook_python }}"
      billet_config: {server: {identity_dir: %q}}
`, dir))
	err = os.Symlink(providerBinary(t), filepath.Join(home, "terraform-provider-billet"))
	if err != nil {
		t.Fatal(err)
	}
	// The first run installs the binary and adopts.
	for run, recap := range []string{"ok=2 changed=2", "ok=2 changed=0"} {
		play := exec.CommandContext(t.Context(), ansible, "-v", "-i", "inventory.yaml",
			"-e", "@"+s.Path("authority.json"), "-e", "authority_binary="+home+"/installed",
			"--tags", "adopt", "playbook.yaml")
		play.Dir = home
		play.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, "LC_ALL=C.UTF-8",
			wirecert.HostRootVariable + "=" + home,
			"ANSIBLE_GATHERING=explicit", "ANSIBLE_REMOTE_TEMP=" + home}, aws...)
		log, err := play.CombinedOutput()
		if err != nil {
			t.Fatalf("ansible-playbook: %v\n%s", err, log)
		}
		harness.Wants(t, string(log), recap)
		s.Write(fmt.Sprintf("ansible-%d.log", run), string(log)) // for LeaksNothing
	}
	if got, want := hostsim.Judge(dir), c.PublishedPrint(c.Secret()); got.Fingerprint != want {
		t.Errorf("billet would load %+v, want %s", got, want)
	}
	s.Plan(harness.Empty)
	s.LeaksNothing(harness.KeyOf(t, dir)...)
}

func providerBinary(t *testing.T) string {
	t.Helper()
	mirror, err := harness.BuiltProvider()
	if err != nil {
		t.Fatal(err)
	}
	return acctest.ProviderBinary(mirror)
}

// adoptFromFile runs the adopt command against a file store.
func adoptFromFile(t *testing.T, dir, store string) {
	t.Helper()
	output, err := exec.CommandContext(t.Context(), providerBinary(t), "adopt", "--deployment",
		wirecerttest.Deployment, "--state-dir", dir, "--store", "file="+store).CombinedOutput()
	if err != nil {
		t.Fatalf("adopt: %v\n%s", err, output)
	}
}
