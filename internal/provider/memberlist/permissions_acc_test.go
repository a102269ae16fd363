package memberlist_test

import (
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// Checked with the real API server's RBAC and audit log.
func TestAccMemberlistSecret_AdoptionNeedsOnlyGetOnOneSecret(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	user := "limited-" + w.Namespace
	w.Kubeconfig = w.Cluster.Limited(t, user, w.Namespace, rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"secrets"},
		ResourceNames: []string{keys.DefaultName}, Verbs: []string{"get", "update"},
	})
	s := harness.NewSession(t, w.Config(""))
	s.Apply(0)
	s.Apply(0, "-refresh-only")
	s.Plan(harness.Empty)
	harness.NewSession(t, w.Config("")+importOf(w.Namespace)).Apply(0)
	w.Unchanged(before)
	requests := w.Cluster.Requests(t, user)
	for _, request := range requests {
		if want := "/api/v1/namespaces/" + w.Namespace + "/secrets/" + keys.DefaultName; request.Verb != "get" ||
			request.RequestURI != want || request.ResponseStatus.Code != 200 {
			t.Errorf("%+v, want only GET of %s", request, want)
		}
	}
	if len(requests) < 5 {
		t.Errorf("only %d requests in the audit log", len(requests))
	}
}

func TestAccMemberlistSecret_NamesMissingPermission(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Kubeconfig = w.Cluster.Limited(t, "reader-"+w.Namespace, w.Namespace, rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"get"},
	})
	harness.Wants(t, harness.NewSession(t, w.Config("")).Apply(harness.Refused), "Kubernetes access denied",
		"may not create Secret "+w.Namespace, "cannot create resource", "kind: Role", `resourceNames: ["antrea-memberlist-keys"]`)
}

// The colleague starts like a user of Kubernetes' view role, which omits Secrets.
func TestAccMemberlistSecret_DeniedPlanSaysThatGetIsEnough(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(""))
	s.Apply(0)

	w.Kubeconfig = w.Cluster.Limited(t, "viewer-"+w.Namespace, w.Namespace, rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"configmaps", "pods"}, Verbs: []string{"get", "list", "watch"},
	})
	s.Configure(w.Config(""))
	harness.Wants(t, s.Plan(harness.Refused), "Kubernetes access denied", "may not get Secret "+w.Namespace,
		"verbs: [get, update]", "verbs: [create]", "A plan needs only get, which reveals the key", "If you trim the Role, rename it",
		"permissions.md#kubernetes")

	w.Kubeconfig = w.Cluster.Limited(t, "planner-"+w.Namespace, w.Namespace, rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"secrets"},
		ResourceNames: []string{keys.DefaultName}, Verbs: []string{"get"},
	})
	s.Configure(w.Config(""))
	s.Plan(harness.Empty)
}

func TestAccMemberlistSecret_NamesMissingNamespace(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Namespace = "missing-" + w.Namespace
	harness.Wants(t, harness.NewSession(t, w.Config("")).Apply(harness.Refused), "Namespace does not exist", w.Namespace, "does not exist")
}

func TestAccMemberlistSecret_ReportsOperationTimeout(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(`timeouts = { create = "1ns" }`))
	harness.Wants(t, s.Apply(harness.Refused), "Operation timed out", "1ns")
	s.Configure(w.Config(""))
	s.Apply(0)
}

// A denied delete also prints the create verb, because one Role must cover every operation.
func TestAccMemberlistSecret_PrintsOneRoleWithAllPermissions(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Kubeconfig = w.Cluster.Limited(t, "keeper-"+w.Namespace, w.Namespace, rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"get", "create", "update"},
	})
	s := harness.NewSession(t, w.Config(`deletion_policy = "delete"`))
	s.Apply(0)
	harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve"), "may not delete Secret "+w.Namespace, "failed and had no effect",
		"verbs: [get, update, delete]", "verbs: [create]")
	s.Configure(w.Config("hold_for = \"" + harness.WatchedHold + "\"\n  deletion_policy = \"delete\""))
	harness.Wants(t, s.Apply(0), "could not be watched", "verbs: [get, update, delete, list, watch]", "verbs: [create]")
}
