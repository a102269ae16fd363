package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const checkTarget = "Check the target cluster"

// currentContext returns a provider block with more arguments, whose current context is "prod".
func currentContext(t *testing.T, e *harness.Endpoint, more string) string {
	t.Helper()
	path := e.Context("prod")
	config, err := clientcmd.LoadFromFile(path)
	if err != nil {
		t.Fatal(err)
	}
	config.CurrentContext = "prod"
	if err := clientcmd.WriteToFile(*config, path); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("provider \"billet\" {\n  kubernetes = {\n config_path = %q\n %s\n}\n}\n", path, more)
}

func TestAccTargetWarning_NamesContextInUseIfContextArgumentIsMisspelt(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	provider := currentContext(t, e, `context = "staging"`)
	s := harness.NewSession(t, "")
	plan := func(resources string, flags ...string) {
		t.Helper()
		s.Configure(provider + resources)
		harness.Wants(t, s.Plan(harness.Changes, flags...), checkTarget, `context "prod"`, e.RecordingProxy.URL)
	}
	plan(e.TestResource(""))
	plan(e.TestResource("name = "+harness.Unknown) + harness.UnknownUntilApply(`"later"`))
	e.Put(harness.KeyLine("a"))
	plan(e.TestResource(""))

	plan(e.TestResource("") + fmt.Sprintf("import {\n to = %s\n id = %q\n}\n", harness.SecretAddress, e.Namespace))
	s.ApplySaved(0)
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
	harness.WantsNot(t, s.Plan(harness.Empty, "-refresh=false"), "Warning")

	s.Configure(provider + e.TestResource(`name = "replacement"`))
	harness.Wants(t, s.Plan(harness.Changes), "Replacement changes the Secret", "/replacement", `context "prod"`, e.RecordingProxy.URL)
	s.Run(0, "taint", harness.SecretAddress)
	plan(e.TestResource(""))
	s.Run(0, "untaint", harness.SecretAddress)
	e.Remove()
	plan(e.TestResource(keysWO("a")))
}

func TestAccTargetWarning_NamesResourceClusterOnImport(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	e.Put(harness.KeyLine("a"))
	own := fmt.Sprintf("kubernetes = { config_path = %q, config_context = \"own\" }", e.Context("own"))
	s := harness.NewSession(t, e.Config(own)+"\n"+
		fmt.Sprintf("import {\n to = %s\n id = %q\n}\n", harness.SecretAddress, e.Namespace))
	harness.Wants(t, s.Plan(harness.Changes), checkTarget, `context "own"`, e.RecordingProxy.URL)
	s.ApplySaved(0)
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
}

func TestAccTargetWarning_IsFoldedForManyResources(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config("count = 5\nname = \"keys-${count.index}\""))
	output := s.Plan(harness.Changes)
	if strings.Count(output, "Warning:") != 2 {
		t.Errorf("want one warning for the clusters, and one for the keys:\n%s", output)
	}
	if !acctest.UnderOpenTofu() {
		harness.Wants(t, output, checkTarget, "and 4 more similar warnings")
	}
	if all := s.Plan(harness.Changes, "-json"); strings.Count(all, "This plan creates Secret") != 5 {
		t.Errorf("want five warnings:\n%s", all)
	}
}

// The safety guide tells users to test an allowlist with a value that cannot match. The plan then
// fails, unless the argument's name is misspelt and Terraform has dropped the argument.
func TestAccGuardCheck_OnlyCorrectlySpeltAllowlistFailsPlan(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	config := func(guard string) string {
		return fmt.Sprintf("provider \"billet\" {\n kubernetes = {\n config_path = %q\n %s\n}\n}\n",
			w.Kubeconfig, guard) + w.TestResource("")
	}
	const wrong = ` = ["00000000-0000-0000-0000-000000000000"]`
	s := harness.NewSession(t, config("allowed_cluster_uids"+wrong))
	harness.Wants(t, s.Plan(harness.Refused), "allowed_cluster_uids")
	s.Configure(config("allowed_cluster_uid" + wrong))
	harness.Wants(t, s.Apply(0), checkTarget)
	s.Plan(harness.Empty)
	s.Configure(config("allowed_cluster_uids" + wrong))
	harness.Wants(t, s.Plan(harness.Refused), "allowed_cluster_uids")
}

// Terraform prints one warning for each summary, and the order of the instances is not fixed.
func TestAccTargetWarning_AdoptionHidesNoWrite(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.PutNamed("adopted", harness.KeyLine("a"))
	s := harness.NewSession(t, w.Kube()+fmt.Sprintf(`
resource "billet_memberlist_secret" "test" {
  for_each  = toset(["adopted", "generated", "supplied"])
  namespace = %q
  name      = each.key
  keys_wo   = each.key == "supplied" ? [%q] : null
}`, w.Namespace, harness.KeyLine("b")))
	output := s.Plan(harness.Changes)
	harness.Wants(t, output, "Warning: A key will be generated", w.Namespace+"/generated")
	harness.Wants(t, output, "Warning: A key will be written from keys_wo", harness.Fingerprint("b"))
	if listed := strings.Count(s.Run(0, "plan", "-json"), `"summary":"`+checkTarget); listed != 3 {
		t.Errorf("the safety guide's command lists %d of 3 Secrets", listed)
	}
}

// Each alias is a separate process, so neither instance knows of the other instance.
func TestAccTargetWarning_AdoptionThroughOneAliasHidesNoWriteThroughAnother(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config("")+fmt.Sprintf(`
provider "billet" {
  alias      = "second"
  kubernetes = { config_path = %q }
}
resource "billet_memberlist_secret" "second" {
  provider   = billet.second
  namespace  = %q
  name       = "generated"
  depends_on = [%s]
}`, w.Kubeconfig, w.Namespace, harness.SecretAddress), harness.StartedByTerraform)
	harness.Wants(t, s.Plan(harness.Changes), "adopts the existing", "Warning: A key will be generated", w.Namespace+"/generated")
}
