package guides_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

type policyStatement struct {
	Effect           string
	Action, Resource []string
}

func controllerPolicy(t *testing.T, s *harness.Session) []policyStatement {
	t.Helper()
	var policy struct{ Statement []policyStatement }
	failOn(t, json.Unmarshal([]byte(terraformOutput(t, s, "-raw", "policy")), &policy))
	return policy.Statement
}

// moto does not enforce the policy, so the test compares the policy with the recorded requests.
func TestAccCompatControllersExample_PolicyMatchesHostCommandRequests(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	c := harness.NewCloud(t)
	// The other test of this example creates the same secret in the shared moto.
	c.Name += "/" + wirecerttest.Deployment + "/node-wire-authority"
	s := harness.Example(t, "controllers", "", nil, "../..", acctest.Root(), `"ID"`, `"`+wirecerttest.Deployment+`"`,
		`["ROLE"]`, "var.roles")
	setExampleStore(s, fmt.Sprintf("store = { secrets_manager = { secret_id = %q, region = %q } }", c.Name, harness.TestRegion))
	// Replacing the variables turns off the TRACE log, which is slow with hashicorp/aws.
	s.SetEnv(motoEnvironment(c)...)
	s.Write("role.tf", `
variable "roles" {
  type    = set(string)
  default = ["controller"]
}
resource "aws_iam_role" "controller" {
  name = "controller"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}
output "policy" { value = module.billet_access.policy }`)
	s.Run(0, "init")
	s.Apply(0, "-target=aws_iam_role.controller")
	s.Apply(0)
	s.Plan(harness.Empty)

	statements := controllerPolicy(t, s)
	if len(statements) != 1 || statements[0].Effect != "Allow" {
		t.Fatalf("the policy is %+v, want one statement that allows", statements)
	}
	statement := statements[0]
	secretARN := *c.Described().ARN
	for arn, want := range map[string]bool{
		secretARN: true,
		strings.Replace(secretARN, c.Name, c.Name+"-other", 1): false,
	} {
		covered := slices.ContainsFunc(statement.Resource, func(pattern string) bool {
			matched, err := path.Match(pattern, arn)
			return err == nil && matched
		})
		if covered != want {
			t.Errorf("%v covers %s: %t, want %t", statement.Resource, arn, covered, want)
		}
	}

	dir, hostRoot := t.TempDir(), t.TempDir()
	store := "secrets_manager=" + c.Name
	authority := func(arguments ...string) {
		t.Helper()
		command := exec.CommandContext(t.Context(), harness.Binary(t), append(arguments,
			"--deployment", wirecerttest.Deployment, "--state-dir", dir,
			"--store", store, "--region", harness.TestRegion)...)
		command.Env = append(motoEnvironment(c), "PATH="+os.Getenv("PATH"), "HOME="+hostRoot,
			wirecert.HostRootVariable+"="+hostRoot)
		if output, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", arguments[0], err, output)
		}
	}
	c.Proxy.Forget()
	// A new secret may not be visible yet. Only a read that finds nothing sends DescribeSecret.
	c.Proxy.Inject(moto.NotFound("GetSecretValue", 1))
	authority("adopt")
	old, _ := c.Rotate(dir)
	authority("publish")
	c.Retire(dir)
	authority("publish", "--allow-replacing-published", old)
	authority("status")

	wantRequests(t, c, "secretsmanager", statement.Action)

	// The policy follows the store.
	s.Apply(0, "-target=module.billet_authority") // accepts the rotation
	store = "ssm_parameter=" + c.Prefix
	authority("publish")
	setExampleStore(s, fmt.Sprintf("store = { ssm_parameter = { prefix = %q, region = %q } }", c.Prefix+"/", harness.TestRegion))
	s.Apply(0)
	c.Rotate(dir)
	c.Proxy.Forget()
	authority("publish")
	statements = controllerPolicy(t, s)
	wantRequests(t, c, "ssm", slices.Concat(statements[0].Action, statements[1].Action))
	parameterARN := "arn:aws:ssm:" + harness.TestRegion + ":123456789012:parameter" + c.Prefix + "/node-wire-authority"
	if got := statements[0].Resource; !slices.Equal(got, []string{parameterARN}) {
		t.Errorf("the policy covers %v, want only %s", got, parameterARN)
	}

	store = "secrets_manager=" + secretARN
	authority("publish")
	s.Apply(0, "-target=module.billet_authority")
	setExampleStore(s, fmt.Sprintf("store = { secrets_manager = { secret_id = %q } }", secretARN))
	s.Apply(0)
	if got := controllerPolicy(t, s)[0].Resource; !slices.Equal(got, []string{secretARN}) {
		t.Errorf("the policy covers %v, want only %s", got, secretARN)
	}

	c.Publish(dir)
	setExampleStore(s, fmt.Sprintf("store = { file = { path = %q } }", c.Store))
	harness.Wants(t, s.Plan(harness.Refused), "A file store needs no IAM policy")
	harness.Wants(t, s.Plan(harness.Changes, "-var=roles=[]"),
		`aws_iam_role_policy.authority["controller"] will be destroyed`)
}

// wantRequests checks that the recorded requests used exactly the allowed actions.
func wantRequests(t *testing.T, c *harness.Cloud, service string, allowed []string) {
	t.Helper()
	var sent []string
	for _, call := range c.Proxy.Calls() {
		sent = append(sent, service+":"+call)
	}
	slices.Sort(sent)
	if sent = slices.Compact(sent); !slices.Equal(sent, slices.Sorted(slices.Values(allowed))) {
		t.Errorf("the host commands sent %v, but the policy allows %v", sent, allowed)
	}
}
