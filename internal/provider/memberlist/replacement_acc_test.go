package memberlist_test

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// The create half of a replacement plans to adopt the Secret. If the destroy half deleted the
// Secret, the next apply would generate a key without consent.
func TestAccMemberlistSecret_RefusesReplacementThatWouldDeleteSecretItAdopts(t *testing.T) {
	t.Parallel()
	for name, lifecycle := range map[string]string{
		"destroy first": "", "create first": "lifecycle { create_before_destroy = true }",
	} {
		t.Run(name, func(t *testing.T) {
			w := harness.NewEnvironment(t)
			s := harness.NewSession(t, w.Config("deletion_policy = \"delete\"\n"+lifecycle))
			s.Apply(0)
			before := w.Secret()
			harness.Wants(t, s.Run(harness.Refused, "apply", "-auto-approve", "-replace="+harness.SecretAddress),
				deleting, w.Namespace, "Nothing was written", "#add-a-moved-block")
			w.Unchanged(before)
			s.Plan(harness.Empty)
			// Follow the remedy in the error.
			s.Configure(w.Config("deletion_policy = \"retain\"\n" + lifecycle))
			s.Apply(0)
			s.Apply(0, "-replace="+harness.SecretAddress)
			w.Unchanged(before)
			s.Plan(harness.Empty)
		})
	}
}

// The replacement manages a different Secret, so deletion_policy applies to the old Secret.
func TestAccMemberlistSecret_NamespaceChangeDeletesOldSecret(t *testing.T) {
	t.Parallel()
	w, other := harness.NewEnvironment(t), harness.NewEnvironment(t)
	config := func(w *harness.Environment) string { return w.Config(`deletion_policy = "delete"`) }
	other.Kubeconfig = w.Kubeconfig
	s := harness.NewSession(t, config(w))
	s.Apply(0)
	s.Configure(config(other))
	harness.Wants(t, s.Apply(0), "Replacement changes the Secret, and deletes the old Secret")
	other.Secret()
	list, err := w.Cluster.Admin.Secrets(w.Namespace).List(t.Context(), metav1.ListOptions{})
	if err != nil || slices.ContainsFunc(list.Items, harness.IsTheSecret) {
		t.Errorf("the first Secret was not deleted: %v", err)
	}
}

func TestAccMemberlistSecret_NameChangeReadsEachSecretOnce(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	e.Put(harness.KeyLine("a"))
	e.PutNamed("other", harness.KeyLine("b"))
	s := harness.NewSession(t, e.TestResource(ownContext(e)))
	s.Apply(0)
	s.Configure(e.TestResource(ownContext(e) + "\nname = \"other\""))
	before := len(e.RecordingProxy.Requests())
	harness.Wants(t, s.Plan(harness.Changes), "Replacement changes the Secret", harness.Fingerprint("a"),
		harness.Fingerprint("b"), "deletes nothing")
	if sent := e.RecordingProxy.Requests()[before:]; len(sent) != 2 {
		t.Errorf("the plan sent %v, want the refresh and one read of the new Secret", sent)
	}
	s.ApplySaved(0)
	s.Plan(harness.Empty)
}

func TestAccMemberlistSecret_NameChangeSaysThatTheOldSecretIsMissing(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(`deletion_policy = "delete"`))
	s.Apply(0)
	w.Remove()
	s.Configure(w.Config("deletion_policy = \"delete\"\nname = \"other\""))
	output := s.Plan(harness.Changes)
	harness.Wants(t, output, "Replacement changes the Secret", "The old Secret did not exist when last read", "the context")
	harness.WantsNot(t, output, "deletes the old Secret")
}

// Terraform plans the new instance without prior state, before or after refreshing the old
// instance.
func TestAccMemberlistSecret_ReplacementWarnsOfExternalRotation(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(""))
	s.Apply(0)
	w.Put(harness.KeyLine("b"))
	warned := func() {
		t.Helper()
		harness.Wants(t, s.Plan(harness.Changes), "Key was rotated since the last apply", harness.Fingerprint("b"),
			harness.Fingerprint("a"))
	}
	s.Run(0, "taint", harness.SecretAddress)
	warned()
	s.Run(0, "untaint", harness.SecretAddress)
	s.Configure(strings.Replace(w.Config(""), `"test"`, `"renamed"`, 1))
	for range 3 { // in either order
		warned()
	}
	s.Apply(0)
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
}

// The plan cannot compare keys, and the provider sees the old instance only after the create.
func TestAccMemberlistSecret_ReplacementReportsAdoptingDifferentKey(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, withProvider(w, indirectNamespace("1", "%ns")))
	s.Apply(0)
	accepted := harness.Fingerprint("a")
	w.Put(harness.KeyLine("a"))
	s.Apply(0)
	s.Run(0, "taint", harness.SecretAddress)
	s.Configure(withProvider(w, strings.Replace(indirectNamespace("2", "%ns"), "  deletion_policy",
		"  lifecycle { create_before_destroy = true }\n  deletion_policy", 1)))
	s.Plan(harness.Changes)
	w.Put(harness.KeyLine("b"))
	harness.Wants(t, s.ApplySaved(0), "Replacement adopted a different key", accepted, harness.Fingerprint("b"))
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
}

// Without a refresh, the create cannot know that a key was lost, so apply must report the new key.
func TestAccMemberlistSecret_ReplacementReportsGeneratingNewKey(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config("lifecycle { create_before_destroy = true }"))
	s.Apply(0)
	accepted := s.Attributes(harness.SecretAddress)["primary_key_fingerprint"].(string)
	s.Run(0, "taint", harness.SecretAddress)
	w.Remove()
	out := s.Apply(harness.Refused, "-refresh=false")
	created := s.Attributes(harness.SecretAddress)["primary_key_fingerprint"].(string)
	harness.Wants(t, out, "Accepted key was replaced during apply", accepted, created)
	harness.WantsNot(t, out, "Nothing was written")
	s.Apply(0)
	s.Plan(harness.Empty)
}

// The delete half no longer has the old instance's private state, which holds the accepted UID.
func TestAccMemberlistSecret_ReplacementTellsRotationFromRecreation(t *testing.T) {
	t.Parallel()
	const rotated, recreated = "Key was rotated since the last apply", "Secret was recreated"
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(""))
	s.Apply(0)
	w.Put(harness.KeyLine("b"))
	output := s.Apply(0, "-replace="+harness.SecretAddress)
	harness.Wants(t, output, rotated)
	harness.WantsNot(t, output, recreated)

	w.Put(harness.KeyLine("c"))
	s.Run(0, "taint", harness.SecretAddress)
	output = s.Apply(0)
	harness.Wants(t, output, rotated)
	harness.WantsNot(t, output, recreated)

	w.Remove()
	w.Put(harness.KeyLine("d"))
	output = s.Apply(0, "-replace="+harness.SecretAddress)
	harness.Wants(t, output, recreated)
	harness.WantsNot(t, output, rotated)
}

func TestAccMemberlistSecret_TaintedResourceLeadsToRestore(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(""))
	s.Apply(0)
	s.Run(0, "taint", harness.SecretAddress)
	w.Remove()
	command := firstCommand(t, s.Plan(harness.Refused), "Key in state would be regenerated")
	s.Run(0, strings.Fields(strings.ReplaceAll(command, "'ADDRESS'", harness.SecretAddress))[1:]...)
	harness.Wants(t, s.Plan(harness.Refused), "Memberlist Secret is missing", "keys_wo")
}
