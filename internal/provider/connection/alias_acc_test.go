package connection_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const (
	isEmpty   = "provider configuration is empty"
	passAlias = "providers = { billet = billet.ALIAS }"
	passed    = "providers = { billet = billet.prod }"
)

// aliasedModule puts the resources in a module. The result configures the root module with the
// arguments of its only provider block, which has an alias, and those of its module block.
func aliasedModule(s *harness.Session, resources string) func(provider, module string) {
	s.T.Helper()
	if err := os.Mkdir(s.Path("child"), 0o700); err != nil {
		s.T.Fatal(err)
	}
	s.Write("child/main.tf", `terraform {
  required_providers {
    billet = { source = "billetdev/billet" }
  }
}
`+resources)
	return func(provider, module string) {
		s.T.Helper()
		s.Configure(fmt.Sprintf(`provider "billet" {
  alias = "prod"
  %s
}
module "child" {
  source = "./child"
  %s
}
`, provider, module))
		s.Run(0, "get")
	}
}

func TestAccAlias_KubernetesMessagesSayThatConfigurationIsEmpty(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, "")
	configure := aliasedModule(s, w.TestResource(""))
	guarded := fmt.Sprintf(`kubernetes = { config_path = %q, allowed_cluster_uids = ["other"] }`, w.Kubeconfig)
	configure(guarded, "")
	harness.Wants(t, s.Plan(harness.Refused), "No cluster is configured", isEmpty, passAlias, "config_path")
	configure(`kubernetes = { token = "a-token-without-host" }`, passed)
	output := s.Plan(harness.Refused)
	harness.Wants(t, output, "No cluster is configured")
	harness.WantsNot(t, output, isEmpty)

	s.SetEnv("KUBECONFIG=" + w.Kubeconfig)
	configure(guarded, passed)
	harness.Wants(t, s.Plan(harness.Refused), "Cluster is not in allowed_cluster_uids")
	configure(`kubernetes = { request_timeout = "20s" }`, passed)
	harness.WantsNot(t, s.Plan(harness.Changes), isEmpty)
	configure(guarded, "")
	harness.Wants(t, s.Plan(harness.Changes), "Check the target cluster", isEmpty, "No allowed_cluster_uids", passAlias)
	s.ApplySaved(0)
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")

	// A resource that is already in state finds no Secret if the environment selects the wrong cluster.
	w.Remove()
	harness.Wants(t, s.Plan(harness.Refused), "Memberlist Secret is missing", isEmpty)
}

func TestAccAlias_ResourceWithOwnConnectionNeedsNoProviderConfiguration(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.TestResource(fmt.Sprintf("kubernetes = { config_path = %q }", w.Kubeconfig)))
	output := s.Plan(harness.Changes)
	harness.Wants(t, output, "Check the target cluster")
	harness.WantsNot(t, output, isEmpty)
}

func TestAccAlias_AWSErrorsSayThatConfigurationIsEmpty(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	env := []string{"AWS_ENDPOINT_URL=" + c.Proxy.URL, "AWS_EC2_METADATA_DISABLED=true"}
	s := harness.NewSession(t, "", env...)
	configure := aliasedModule(s, c.Authority(c.Secret(), c.Host(), ""))
	region := fmt.Sprintf("aws = { region = %q }", harness.TestRegion)
	configure(region, "")
	harness.Wants(t, s.Plan(harness.Refused), "no region is configured", isEmpty, passAlias)
	s.SetEnv(append(env, "AWS_REGION="+harness.TestRegion)...)
	harness.Wants(t, s.Plan(harness.Refused), "No usable AWS credentials", isEmpty, passAlias)

	configure(region, passed)
	output := s.Plan(harness.Refused)
	harness.Wants(t, output, "No usable AWS credentials")
	harness.WantsNot(t, output, isEmpty)
}
