package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const deleting = "Plan deletes an object that is still in use"

// withProvider prepends a provider block to text, and replaces %ns with the namespace.
func withProvider(w *harness.Environment, text string) string {
	return fmt.Sprintf("provider \"billet\" {\n  kubernetes = { config_path = %q }\n}\n", w.Kubeconfig) +
		strings.ReplaceAll(text, "%ns", w.Namespace)
}

func indirectNamespace(trigger, value string) string {
	return fmt.Sprintf(`
resource "terraform_data" "ns" {
  triggers_replace = %q
  input            = %q
}
resource "billet_memberlist_secret" "test" {
  namespace       = terraform_data.ns.output
  deletion_policy = "delete"
}`, trigger, value)
}

func TestAccMemberlistSecret_UnknownNamespaceDoesNotForceReplacement(t *testing.T) {
	t.Parallel()
	w, other := harness.NewEnvironment(t), harness.NewEnvironment(t)
	s := harness.NewSession(t, withProvider(w, indirectNamespace("1", "%ns")))
	s.Apply(0)
	before := w.Secret()
	s.Configure(withProvider(w, indirectNamespace("2", "%ns")))
	harness.Wants(t, s.Plan(harness.Changes), "Managed object is unknown until apply", "namespace")
	if got := s.Actions()[harness.SecretAddress]; got != "update" {
		t.Errorf("planned %s", got)
	}
	s.ApplySaved(0)
	w.Unchanged(before)
	s.Plan(harness.Empty)
	// The namespace does differ: apply fails, and the next plan shows the replacement.
	s.Configure(withProvider(w, indirectNamespace("3", other.Namespace)))
	harness.Wants(t, s.Apply(harness.Refused), "Replacement requires a refreshed plan", w.Namespace, other.Namespace,
		"Nothing was written")
	w.Unchanged(before)
	s.Plan(harness.Changes)
	if got := s.Actions()[harness.SecretAddress]; got != "delete,create" {
		t.Errorf("planned %s", got)
	}
}

// Covers a rename without a moved block in both planning orders, and a change from count to
// for_each.
func TestAccMemberlistSecret_RenameKeepsSecretAndKey(t *testing.T) {
	t.Parallel()
	const arguments = "{\n  namespace = \"%ns\"\n  deletion_policy = \"delete\"\n"
	for name, change := range map[string][2]string{
		"renamed":      {`resource "billet_memberlist_secret" "z" ` + arguments + "}", `resource "billet_memberlist_secret" "a" ` + arguments + "}"},
		"renamed back": {`resource "billet_memberlist_secret" "a" ` + arguments + "}", `resource "billet_memberlist_secret" "z" ` + arguments + "}"},
		"for_each": {`resource "billet_memberlist_secret" "a" ` + arguments + "  count = 1\n}",
			`resource "billet_memberlist_secret" "a" ` + arguments + "  for_each = toset([\"x\"])\n}"},
	} {
		t.Run(name, func(t *testing.T) {
			w := harness.NewEnvironment(t)
			s := harness.NewSession(t, withProvider(w, change[0]))
			s.Apply(0)
			before := w.Secret()
			s.Configure(withProvider(w, change[1]))
			harness.Wants(t, s.Apply(harness.Refused), deleting, "Nothing was written", "moved block")
			w.Unchanged(before)
			harness.Wants(t, s.Apply(harness.Refused, "-refresh=false"), deleting)
			w.Unchanged(before)
		})
	}
}

// A provisioner that fails at create leaves a tainted object.
func TestAccMemberlistSecret_TaintKeepsSecretAndKey(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	config := func(policy string) string {
		return withProvider(w, fmt.Sprintf(`
resource "billet_memberlist_secret" "test" {
  namespace       = "%%ns"
  deletion_policy = %q
  provisioner "local-exec" { command = "false" }
}`, policy))
	}
	s := harness.NewSession(t, config("delete"))
	harness.Wants(t, s.Apply(harness.Refused), "local-exec provisioner error")
	before := w.Secret()
	// A plan cannot tell a tainted resource from a second address, so apply skips the deletion. The
	// provisioner fails each time.
	for range 2 {
		s.Plan(harness.Changes)
		harness.Wants(t, s.ApplySaved(harness.Refused), "Deletion skipped")
		w.Unchanged(before)
	}
	s.Configure(config("retain"))
	harness.Wants(t, s.Apply(harness.Refused, "-refresh=false"), "Deletion skipped", "the replacement adopts it")
	w.Unchanged(before)
	s.Run(0, "untaint", harness.SecretAddress)
	s.Apply(0)
	w.Unchanged(before)
	s.Plan(harness.Empty)
	if origin := s.Attributes(harness.SecretAddress)["origin"]; origin != "created" {
		t.Errorf("what this resource made is called %v", origin)
	}
	// The replacement marker has been cleared, so an ordinary destroy deletes the Secret.
	s.Configure(config("delete"))
	s.Apply(0)
	s.Configure(withProvider(w, ""))
	s.Apply(0)
	if left := w.Secrets(); left != "" {
		t.Errorf("%s is left", left)
	}
}

// With create_before_destroy, Terraform replans the destroy during apply, after the create.
func TestAccMemberlistSecret_TaintWithCreateBeforeDestroyKeepsSecret(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	config := func(command string) string {
		return w.Config(fmt.Sprintf(`deletion_policy = "delete"
  lifecycle { create_before_destroy = true }
  provisioner "local-exec" { command = %q }`, command))
	}
	s := harness.NewSession(t, config("false"))
	harness.Wants(t, s.Apply(harness.Refused), "local-exec provisioner error")
	before := w.Secret()
	s.Configure(config("true"))
	harness.Wants(t, s.Apply(0, "-refresh=false"), "Deletion skipped", "another resource")
	w.Unchanged(before)
	s.Plan(harness.Empty)
}

// A rename with -target leaves the Secret in state twice, which a moved block can no longer fix.
func TestAccMemberlistSecret_StateRmResolvesDuplicateAddress(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	config := func(name string) string {
		return withProvider(w, fmt.Sprintf(`
resource "billet_memberlist_secret" %q {
  namespace       = "%%ns"
  deletion_policy = "delete"
}`, name))
	}
	s := harness.NewSession(t, config("old"))
	s.Apply(0)
	before := w.Secret()
	s.Configure(config("test"))
	s.Apply(0, "-target="+harness.SecretAddress)
	harness.Wants(t, s.Apply(harness.Refused), deleting, "terraform state rm")
	s.Run(0, "state", "rm", "billet_memberlist_secret.old")
	s.Apply(0)
	w.Unchanged(before)
	s.Plan(harness.Empty)
}

// After a rename or taint, the unknown namespace may refer to the Secret that would be deleted.
func TestAccMemberlistSecret_UnknownNamespacePreventsDeletion(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, withProvider(w, indirectNamespace("1", "%ns")))
	s.Apply(0)
	before := w.Secret()
	s.Configure(withProvider(w, strings.Replace(indirectNamespace("2", "%ns"), `"test"`, `"renamed"`, 1)))
	harness.Wants(t, s.Apply(harness.Refused), "Plan may delete an object that is still in use", "moved block")
	w.Unchanged(before)
	s.Configure(withProvider(w, indirectNamespace("2", "%ns")))
	s.Run(0, "taint", harness.SecretAddress)
	harness.Wants(t, s.Apply(0), "Deletion skipped", "may adopt it")
	w.Unchanged(before)
	s.Plan(harness.Empty)
}

// If the refusal removed the resource from state, the next apply would silently generate a key.
func TestAccMemberlistSecret_TaintKeepsLostKeyInState(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(""))
	s.Apply(0)
	s.Run(0, "taint", harness.SecretAddress)
	w.Remove()
	harness.Wants(t, s.Apply(harness.Refused, "-refresh=false"), "Key in state would be regenerated")
	harness.Wants(t, s.Apply(harness.Refused), "terraform untaint")
	s.Run(0, "untaint", harness.SecretAddress)
	harness.Wants(t, s.Plan(harness.Refused), "allow_replacing_key = ")
	if found := w.Secrets(); strings.Contains(found, "antrea-memberlist-keys") {
		t.Errorf("there is a Secret again: %s", found)
	}
}
