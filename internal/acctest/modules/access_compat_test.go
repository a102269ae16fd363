package modules_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// existingRepository has its own AWS provider, and names that the modules use too.
const existingRepository = `
terraform {
  required_providers {
    aws    = { source = "hashicorp/aws", version = "~> 6.0" }
    billet = { source = "billetdev/billet" }
  }
}
provider "aws" { region = local.region }
data "aws_partition" "current" {}
locals {
  region = "us-east-2"
  trust = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}
`

func iam(t *testing.T, c *harness.Cloud, arguments ...string) string {
	t.Helper()
	programs.Require(t, "aws")
	command := programs.Command(t, "aws", append([]string{"--endpoint-url", c.Proxy.URL, "--region", harness.TestRegion,
		"--output", "json", "iam"}, arguments...)...)
	command.Env = append(motoEnvironment(c), "PATH="+os.Getenv("PATH"), "HOME="+t.TempDir())
	printed, err := command.Output()
	must(t, err)
	return string(printed)
}

// reaches reports whether an inline policy of the role names the ARN. moto enforces no policy.
func reaches(t *testing.T, c *harness.Cloud, role, arn string) bool {
	t.Helper()
	var listed struct{ PolicyNames []string }
	must(t, json.Unmarshal([]byte(iam(t, c, "list-role-policies", "--role-name", role)), &listed))
	for _, name := range listed.PolicyNames {
		var patterns []string
		must(t, json.Unmarshal([]byte(iam(t, c, "get-role-policy", "--role-name", role, "--policy-name", name,
			"--query", "PolicyDocument.Statement[].Resource[]")), &patterns))
		for _, pattern := range patterns {
			wildcards := strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(pattern))
			if regexp.MustCompile("^" + wildcards + "$").MatchString(arn) {
				return true
			}
		}
	}
	return false
}

func TestAccCompatModules_KeepTwoDeploymentsApartUnderForEach(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	c, repository := harness.NewCloud(t), gitRepository(t)
	ids := map[string]string{"production": strings.Repeat("a", 32), "staging": strings.Repeat("b", 32)}
	s := harness.NewSession(t, existingRepository+fmt.Sprintf(`
variable "pins" { default = {} }
locals { deployments = { production = %q, staging = %q } }
resource "aws_iam_role" "named" {
  for_each           = toset(["production", "staging", "shared"])
  name               = each.key
  assume_role_policy = local.trust
}
resource "aws_iam_role" "controller" {
  name_prefix        = "generated"
  assume_role_policy = local.trust
}
output "generated" { value = aws_iam_role.controller.name }
output "fingerprints" { value = { for name, authority in module.billet_authority : name => authority.fingerprint } }
`, ids["production"], ids["staging"])+
		fromGit(t, "authority", repository,
			`"ID"`, "each.value\nfor_each = local.deployments", `"FINGERPRINT"`, "try(var.pins[each.key], null)")+
		fromGit(t, "controller-access", repository, "module.billet_authority", "each.value\nfor_each = module.billet_authority",
			`"ROLE"`, `aws_iam_role.named[each.key].name, aws_iam_role.named["shared"].name`)+
		strings.Replace(manual.Read(t, "modules/controller-access/README.md").CodeWith("aws_iam_role_policy"),
			"billet_access", `billet_access["staging"]`, 1),
		append(motoEnvironment(c), harness.StartedByTerraform)...)
	harness.WantsNot(t, s.Apply(0), "Two resources will share one authority")

	fingerprints := output[map[string]string](s, "fingerprints")
	if fingerprints["production"] == fingerprints["staging"] {
		t.Fatalf("the deployments share an authority: %v", fingerprints)
	}
	generated := output[string](s, "generated")
	for deployment, id := range ids {
		c.Name = "billet/" + id + "/node-wire-authority"
		for role, want := range map[string]bool{
			"production": deployment == "production", "staging": deployment == "staging",
			"shared": true, generated: deployment == "staging",
		} {
			if got := reaches(t, c, role, *c.Described().ARN); got != want {
				t.Errorf("role %s reaches the store of %s: %t, want %t", role, deployment, got, want)
			}
		}
	}

	pinStagingTo := func(deployment string) {
		s.Write("terraform.tfvars", fmt.Sprintf("pins = { production = %q, staging = %q }",
			fingerprints["production"], fingerprints[deployment]))
	}
	pinStagingTo("production")
	harness.Wants(t, s.Plan(harness.Refused), pinRefusal, ids["staging"])
	pinStagingTo("staging")
	harness.Wants(t, s.Apply(0), "0 added, 2 changed, 0 destroyed")
	s.Plan(harness.Empty)
}

func TestAccCompatAccess_PolicyOutputSurvivesWhatRoleNamesDoesNot(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	c, repository, id := harness.NewCloud(t), gitRepository(t), strings.Repeat("d", 32)
	c.Name = "billet/" + id + "/node-wire-authority"
	role := func(name string, blocks ...string) string {
		return fmt.Sprintf("resource \"aws_iam_role\" %[1]q {\nname = %[1]q\nassume_role_policy = local.trust\n%s}\n",
			name, strings.Join(blocks, ""))
	}
	const ownPolicy = `inline_policy {
  name   = "own"
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "s3:ListBucket", Resource = ["arn:aws:s3:::own"] }] })
}
`
	s := harness.NewSession(t, existingRepository+role("controller")+role("by_name")+role("inline_by_name", ownPolicy)+
		role("inline", ownPolicy, "inline_policy {\nname = \"billet\"\npolicy = module.billet_access.policy\n}\n")+
		fromGit(t, "authority", repository, "ID", id, `"FINGERPRINT"`, "null")+
		fromGit(t, "controller-access", repository, `"ROLE"`, "aws_iam_role.by_name.name, aws_iam_role.inline_by_name.name")+
		manual.Read(t, "modules/controller-access/README.md").CodeWith("aws_iam_role_policy"),
		append(motoEnvironment(c), harness.StartedByTerraform)...)
	wantAccess := func(roles map[string]bool) {
		t.Helper()
		for name, want := range roles {
			if got := reaches(t, c, name, *c.Described().ARN); got != want {
				t.Errorf("role %s reaches the store: %t, want %t", name, got, want)
			}
		}
	}
	s.Apply(0)
	s.Apply(0, "-replace=aws_iam_role.controller", "-replace=aws_iam_role.by_name")
	wantAccess(map[string]bool{"controller": true, "inline": true, "by_name": false, "inline_by_name": false})
	s.Apply(0)
	wantAccess(map[string]bool{"by_name": true, "inline_by_name": true})
}

func TestAccCompatAccess_OutputsPolicyInProvidersPartition(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	s := harness.NewSession(t, fmt.Sprintf(`
provider "aws" { region = "cn-north-1" }
module "access" {
  source    = %q
  for_each  = { ssm_parameter = "cn-northwest-1", file = null }
  authority = { deployment = "id", location = { kind = each.key, place = "/billet/", region = each.value } }
}
output "policies" { value = { for kind, access in module.access : kind => access.policy } }
`, inCheckout("controller-access")), append(motoEnvironment(harness.NewCloud(t)), harness.StartedByTerraform)...)
	s.Apply(0)
	policies := output[map[string]string](s, "policies")
	harness.Wants(t, policies["ssm_parameter"], `"arn:aws-cn:ssm:cn-northwest-1:123456789012:parameter/billet/node-wire-authority"`)
	if policies["file"] != "" {
		t.Errorf("a file store has the policy %s", policies["file"])
	}
}

func TestAccCompatAccess_RefusesWhatIsNoRoleName(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	s := harness.NewSession(t, fmt.Sprintf(`
provider "aws" { region = "eu-west-1" }
variable "role" { type = string }
module "access" {
  source     = %q
  authority  = { deployment = "id", location = { kind = "ssm_parameter", place = "/billet", region = "eu-west-1" } }
  role_names = [var.role]
}
`, inCheckout("controller-access")), append(motoEnvironment(harness.NewCloud(t)), harness.StartedByTerraform)...)
	s.Plan(harness.Changes, "-var=role=billet-controller_1@eu")
	for _, role := range []string{"arn:aws:iam::123456789012:role/controller", "billet/controller", ""} {
		harness.Wants(t, s.Plan(harness.Refused, "-var=role="+role), "Invalid value for variable")
	}
}
