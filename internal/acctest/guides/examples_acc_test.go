package guides_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// Users run their own copies of check.sh, so the script of c1ea69a must keep working too.
func TestAccDriftCheckExample_AlarmsOnDriftWithReadOnlyAccess(t *testing.T) {
	t.Parallel()
	for version, script := range map[string]string{
		"current":  "examples/nightly-drift-check/check.sh",
		"released": "internal/acctest/guides/testdata/released/check.sh",
	} {
		t.Run(version, func(t *testing.T) {
			w := harness.NewEnvironment(t)
			before := w.Put(harness.KeyLine("a"))
			user := w.Reader("get") // as access.yaml grants
			s := harness.Example(t, "nightly-drift-check/antrea", "", nil)
			check := func(status int) string {
				t.Helper()
				return runBash(t, s.Path(""), status, `sh "$SCRIPT"`,
					"SCRIPT="+filepath.Join(acctest.Root(), script),
					"TERRAFORM="+os.Getenv("TF_ACC_TERRAFORM_PATH"), "CHECKPOINT_DISABLE=1",
					"TF_CLI_CONFIG_FILE="+s.Path(".terraform-cli/terraformrc"),
					"TF_VAR_kubeconfig="+w.Kubeconfig, "TF_VAR_namespace="+w.Namespace,
					"TF_VAR_primary_key="+harness.Fingerprint("a"), "TF_VAR_cluster=production")
			}
			harness.Wants(t, check(0), "no drift")
			w.Unchanged(before)
			want := []string{"get /secrets/" + keys.DefaultName}
			if got := w.Asked(user); !slices.Equal(got, want) {
				t.Errorf("asked %v, want %v", got, want)
			}
			w.Put(harness.KeyLine("b") + harness.KeyLine("a"))
			rotated := check(1)
			harness.Wants(t, rotated, "in production", "the primary key is not "+harness.Fingerprint("a"),
				"The live primary key is "+harness.Fingerprint("b"), "#restore-the-gossip-key", "ALARM")
			w.Put("AAAA")
			harness.Wants(t, check(1), "in production", "index 0", "#restore-the-gossip-key", "ALARM")
			w.Remove()
			harness.Wants(t, check(1), "in production", "the Secret does not exist", "#restore-the-gossip-key", "ALARM")
			if version == "current" {
				t.Run("prints no JSON", func(t *testing.T) {
					programs.Require(t, "jq")
					harness.WantsNot(t, rotated, `"@level"`)
				})
			}
		})
	}
}

func TestAccDriftCheckExample_AlarmsOnPlannedChange(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(""), harness.StartedByTerraform)
	s.Apply(0)
	check := func(status int, config string) string {
		t.Helper()
		s.Configure(config)
		return runBash(t, s.Path(""), status, `sh "$SCRIPT"`,
			"SCRIPT="+filepath.Join(acctest.Root(), "examples/nightly-drift-check/check.sh"),
			"TERRAFORM="+os.Getenv("TF_ACC_TERRAFORM_PATH"), "CHECKPOINT_DISABLE=1",
			"TF_CLI_CONFIG_FILE="+s.Path(".terraform-cli/terraformrc"))
	}
	harness.Wants(t, check(0, w.Config("")+"\noutput \"new\" { value = 1 }"), "no drift")
	for address, config := range map[string]string{
		harness.SecretAddress: w.Config(`labels = { team = "network" }`),
		"terraform_data.new":  w.Config("") + "\nresource \"terraform_data\" \"new\" {}",
	} {
		harness.Wants(t, check(1, config), address, "ALARM: the plan changes a resource")
	}
}

// The backup holds every file, and is taken again only when the authority changes.
func TestAccBackupExample_SavesAllFilesAndRepeatsAfterRotation(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	f.Mint(dir, wirecerttest.Options{})
	f.Rotate(dir)
	f.Publish(dir)
	s := harness.Example(t, "backup", "", []string{
		"TF_VAR_deployment=" + wirecerttest.Deployment, "TF_VAR_published=" + f.Store, "TF_VAR_encrypt=cat >backup",
	})
	s.Apply(0)
	kept := func() string {
		t.Helper()
		text, err := os.ReadFile(s.Path("backup"))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	first := kept()
	restored := t.TempDir()
	harness.AdoptFromFile(t, restored, s.Path("backup"))
	for _, name := range []string{
		"ca/ca.key", "ca/ca.crt", "ca/ca-previous.key", "ca/ca-previous.crt", "authority-created",
	} {
		want, wantErr := os.ReadFile(filepath.Join(dir, name))
		got, err := os.ReadFile(filepath.Join(restored, name))
		if wantErr != nil || err != nil || !slices.Equal(got, want) {
			t.Errorf("%s was not restored: %v, %v", name, wantErr, err)
		}
	}
	s.Plan(harness.Empty)
	f.Rotate(dir)
	f.Publish(dir)
	s.Apply(0)
	if kept() == first {
		t.Error("the new authority is in no backup")
	}
	if err := os.Remove(s.Path("backup")); err != nil {
		t.Fatal(err)
	}
	s.LeaksNothing(harness.KeyOf(t, dir)...)
}

func TestAccBackupExample_TakesTheStoreFromItsComment(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir, restored := c.Host(), t.TempDir()
	fingerprint := c.Mint(dir, wirecerttest.Options{})
	c.PublishTo(c.Secret(), dir)
	s := harness.Example(t, "backup", "",
		append(motoEnvironment(c), "TF_VAR_deployment="+wirecerttest.Deployment, "TF_VAR_encrypt=cat >backup"),
		"  store = { file", "  # { file", "#   { secrets_manager", "store = { secrets_manager",
		"billet/${var.deployment}/node-wire-authority", c.Name)
	s.Apply(0)
	harness.AdoptFromFile(t, restored, s.Path("backup"))
	if c.Local(restored) != fingerprint {
		t.Errorf("the backup holds %s, want %s", c.Local(restored), fingerprint)
	}
}

func TestAccDriftCheckExample_RunsAsItsReadmePrints(t *testing.T) {
	t.Parallel()
	programs.Require(t, "kubectl")
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.Example(t, "nightly-drift-check/antrea", "", nil, "kube-system", w.Namespace)
	script := strings.NewReplacer("cd examples/nightly-drift-check/antrea", "", "kube-system", w.Namespace,
		"SHA256:...", harness.Fingerprint("a"), "CONTEXT", "test",
		"../check.sh", paste.Quote(filepath.Join(acctest.Root(), "examples/nightly-drift-check/check.sh")),
	).Replace(manual.Read(t, "examples/nightly-drift-check/README.md").CodeWith("check.sh"))
	harness.Wants(t, runInSession(s, 0, script, "KUBECONFIG="+w.Kubeconfig), "no drift")
}

// The test applies the reference pages' examples, with the test's own namespace, paths and store.
func TestAccReferenceExamples_ApplyCleanly(t *testing.T) {
	t.Parallel()
	w, c := harness.NewEnvironment(t), harness.NewCloud(t)
	w.Put(harness.KeyLine("a"))
	dir := c.Host()
	c.Mint(dir, wirecerttest.Options{})
	c.Publish(dir)
	c.PublishTo(c.Secret(), dir)
	certificate, err := os.ReadFile(filepath.Join(dir, "ca", "ca.crt"))
	if err != nil {
		t.Fatal(err)
	}
	both := strings.Replace(c.Provider("skip_credentials_validation = true"), "aws = {",
		fmt.Sprintf("kubernetes = { config_path = %q }\n  aws = {", w.Kubeconfig), 1)
	variables := []string{"TF_VAR_gossip_keys=" + harness.KeyLine("a"), "TF_VAR_expected= " + harness.Fingerprint("a"), "TF_VAR_certificate=" + string(certificate)}
	for name, want := range map[string]string{
		"data-sources/billet_memberlist_secret":      "",
		"data-sources/billet_wire_authority":         "",
		"ephemeral-resources/billet_memberlist_keys": "keys.gpg",
		"functions/memberlist_key_fingerprints":      harness.Fingerprint("a"),
		"functions/ca_fingerprint":                   c.Local(dir),
		"functions/same_fingerprint":                 "true",
	} {
		t.Run(name, func(t *testing.T) {
			s := harness.Example(t, name, both, variables,
				"kube-system", w.Namespace, `"antrea" {}`, fmt.Sprintf("\"antrea\" {\n  namespace = %q\n}", w.Namespace),
				"billet/${local.deployment}/node-wire-authority", c.Name,
				"/var/lib/billet/server", dir, "/mnt/shared/billet/node-wire-authority.json", c.Store,
				"gpg --batch --yes --encrypt --recipient-file ops.asc --output", "cat >")
			said := s.Apply(harness.Empty)
			// The plan of every create warns which cluster it uses, so that warning is expected.
			harness.WantsNot(t, strings.ReplaceAll(said, "Warning: Check the target cluster", ""), "Warning")
			switch kind, _, _ := strings.Cut(name, "/"); kind {
			case "functions":
				harness.Wants(t, said, want)
			case "ephemeral-resources":
				if info, err := os.Stat(s.Path(want)); err != nil || info.Size() < 40 {
					t.Errorf("%s: %v", want, err)
				}
			}
		})
	}
}
