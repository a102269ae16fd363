package harness

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	legacy "github.com/hashicorp/terraform-plugin-testing/terraform"
	"github.com/hashicorp/terraform-plugin-testing/tfversion"
	corev1 "k8s.io/api/core/v1"
)

// Moves runs the steps with the providers that resources are moved from beside this one.
func Moves(t *testing.T, steps ...resource.TestStep) {
	t.Helper()
	all := factories()
	all["kubernetes"], all["aws"] = kubernetesProvider().factory(), awsProvider().factory()
	resource.Test(t, resource.TestCase{
		ProtoV6ProviderFactories: all, Steps: steps,
		// Terraform hands a moved resource to another provider from 1.8 on.
		TerraformVersionChecks: []tfversion.TerraformVersionCheck{tfversion.SkipBelow(tfversion.Version1_8_0)},
	})
}

// KubernetesState is a Secret as the kubernetes provider has it in its state.
func (w *World) KubernetesState(kind, data string, secret *corev1.Secret) string {
	return fmt.Sprintf(`
resource %q "test" {
  id        = "%s/antrea-memberlist-keys"
  type      = "Opaque"
  immutable = false
  wait_for_service_account_token = true
  %s
  metadata {
    name             = "antrea-memberlist-keys"
    namespace        = %q
    uid              = %q
    generate_name    = ""
    generation       = 0
    resource_version = %q
    labels           = { app = "antrea" }
    annotations      = {}
  }
}`, kind, w.Namespace, data, w.Namespace, secret.UID, secret.ResourceVersion)
}

func (w *World) Moved(kind, arguments string) string {
	return w.Config(arguments) + fmt.Sprintf("\nmoved {\n  from = %s.test\n  to   = %s\n}\n", kind, SecretAddress)
}

// SecretFree fails the plan, and the state, if any text is in it.
type SecretFree []string

func (s SecretFree) Plan() plancheck.PlanCheck {
	return PlanHook(func(req plancheck.CheckPlanRequest) error {
		text, err := json.Marshal(req.Plan)
		if err != nil {
			return err
		}
		return s.in("the plan", string(text))
	})
}

func (s SecretFree) State(state *legacy.State) error { return s.in("the state", state.String()) }

func (s SecretFree) in(where, text string) error {
	for _, secret := range s {
		if strings.Contains(text, secret) {
			return fmt.Errorf("there is key material in %s", where)
		}
	}
	return nil
}

// Logged makes Terraform and the providers trace into files, which emptied clears and check searches.
func (s SecretFree) Logged(t *testing.T) (emptied func(), check func()) {
	directory := t.TempDir()
	t.Setenv("TF_LOG", "TRACE")
	t.Setenv("TF_ACC_LOG_PATH", filepath.Join(directory, "acc.log"))
	t.Setenv("TF_LOG_PATH_MASK", filepath.Join(directory, "%s.log"))
	each := func(do func(path string) error) {
		t.Helper()
		paths, err := filepath.Glob(filepath.Join(directory, "*.log"))
		if err != nil || len(paths) == 0 {
			t.Errorf("no logs: %v", err)
		}
		for _, path := range paths {
			if err := do(path); err != nil {
				t.Error(err)
			}
		}
	}
	emptied = func() { each(func(path string) error { return os.Truncate(path, 0) }) }
	check = func() {
		size := 0
		each(func(path string) error {
			text, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			size += len(text)
			return s.in(filepath.Base(path), string(text))
		})
		if size < 1000 {
			t.Errorf("the logs have %d bytes", size)
		}
	}
	return emptied, check
}

// AwsState is a published authority as the aws provider has it in its state; "" for a document that
// was write-only.
func (c *Cloud) AwsState(p Place, document string) string {
	if p.Kind == InParameterStore {
		value := "has_value_wo = true\n  value_wo_version = 1"
		if document != "" {
			value = fmt.Sprintf("value = %q", document)
		}
		return fmt.Sprintf(`
resource "aws_ssm_parameter" "test" {
  id        = "%[1]s/node-wire-authority"
  name      = "%[1]s/node-wire-authority"
  arn       = "arn:aws:ssm:eu-west-1:123456789012:parameter%[1]s/node-wire-authority"
  type      = "SecureString"
  data_type = "text"
  key_id    = "alias/aws/ssm"
  tier      = "Intelligent-Tiering"
  version   = 1
  tags_all  = {}
  %[2]s
}`, c.Prefix, value)
	}
	value := "has_secret_string_wo = true\n  secret_string_wo_version = 1"
	if document != "" {
		value = fmt.Sprintf("secret_string = %q", document)
	}
	return fmt.Sprintf(`
resource "aws_secretsmanager_secret_version" "test" {
  id             = "%[1]s|11111111-2222-3333-4444-090909090909"
  arn            = "arn:aws:secretsmanager:eu-west-1:123456789012:secret:%[1]s-AbCdEf"
  secret_id      = %[1]q
  version_id     = "11111111-2222-3333-4444-090909090909"
  version_stages = ["AWSCURRENT"]
  %[2]s
}`, c.Name, value)
}
