package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestMain(m *testing.M) { os.Exit(acctest.Main(m)) }

// readmeConfiguration joins the README's configurations for a real set-up, as printed.
func readmeConfiguration(t *testing.T) string {
	t.Helper()
	var blocks []string
	for _, heading := range []string{"Set up", "Antrea", "billet"} {
		blocks = append(blocks, manual.Read(t, "README.md").Section(heading).Code("terraform")...)
	}
	return strings.Join(blocks, "")
}

func TestAccReadme_ConfigurationWorksAsPrinted(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	cluster := acctest.SharedCluster(t)
	home, directory := t.TempDir(), t.TempDir()
	if err := os.Mkdir(filepath.Join(home, ".kube"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := acctest.WriteKubeconfig(filepath.Join(home, ".kube", "config"), cluster.Config); err != nil {
		t.Fatal(err)
	}
	text := []byte(strings.Replace(readmeConfiguration(t), `"ID"`, `"`+wirecerttest.Deployment+`"`, 1))
	if err := os.WriteFile(filepath.Join(directory, "main.tf"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	mirror, err := acctest.BuildProvider(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cloud := harness.NewCloud(t)
	cloud.Name = "billet/" + wirecerttest.Deployment + "/node-wire-authority" // as in the controller guide
	terraform, err := acctest.NewTerraform(directory, mirror, "HOME="+home, "AWS_ENDPOINT_URL="+cloud.Proxy.URL,
		"AWS_EC2_METADATA_DISABLED=true", "AWS_ACCESS_KEY_ID=AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY=x")
	if err != nil {
		t.Fatal(err)
	}
	for _, arguments := range [][]string{
		{"init"}, {"apply", "-auto-approve"}, {"plan", "-detailed-exitcode"},
	} {
		run, err := terraform.Run(t.Context(), arguments...)
		if err != nil || run.ExitCode != 0 {
			t.Fatalf("terraform %v: exit code %d, %v\n%s%s",
				arguments, run.ExitCode, err, run.Stdout, run.Stderr)
		}
	}
	reader := &secretReader{admin: cluster.Admin}
	held, err := reader.read(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	run, err := terraform.Run(t.Context(), "output", "-raw", "primary_key")
	if err != nil || string(run.Stdout) != held.fingerprint {
		t.Errorf("the output is %q, the Secret holds %s, %v", run.Stdout, held.fingerprint, err)
	}
	run, err = terraform.Run(t.Context(), "output", "-raw", "fingerprint")
	if published := cloud.PublishedFingerprint(cloud.Secret()); err != nil || string(run.Stdout) != published {
		t.Errorf("the output is %q, the store holds %s, %v", run.Stdout, published, err)
	}
}
