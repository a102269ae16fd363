package memberlist_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// This uses the protocol, so that listing is also tested where the CLI has no query command.
func TestMemberlistSecret_ListFiltersByNameAndOmitsKeys(t *testing.T) {
	t.Parallel()
	w, other := harness.NewEnvironment(t), harness.NewEnvironment(t)
	before, others := w.Put(harness.KeyLine("a")), other.Put(harness.KeyLine("b"))
	if _, err := w.Cluster.Admin.Secrets(w.Namespace).Create(context.Background(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Name: "another"}, Data: map[string][]byte{"keys": []byte(harness.KeyLine("c"))},
	}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	p := w.Protocol()
	here, there := w.Namespace+"/"+keys.DefaultName, other.Namespace+"/"+keys.DefaultName
	// Without a config block Terraform sends null.
	if all := p.Names("null", 0); !slices.Contains(all, here) || !slices.Contains(all, there) {
		t.Errorf("listed %v", all)
	}
	if got := p.Names("", 1); len(got) != 1 {
		t.Errorf("listed %v, limit 1", got)
	}
	in := fmt.Sprintf(`{"namespace":%q}`, w.Namespace)
	if got := p.Names(in, 0); !slices.Equal(got, []string{here}) {
		t.Errorf("listed %v in %s", got, w.Namespace)
	}
	named := fmt.Sprintf(`{"namespace":%q,"name":"another"}`, w.Namespace)
	if got := p.Names(named, 0); !slices.Equal(got, []string{w.Namespace + "/another"}) {
		t.Errorf("listed %v", got)
	}
	results := p.List(harness.SecretResource, in, 0, true)
	if len(results) != 1 {
		t.Fatalf("%d results", len(results))
	}
	p.RequireNoErrors(results[0].Diagnostics)
	state := p.Texts(p.StateType(harness.SecretResource), results[0].Resource)
	if state["id"] != here || state["uid"] != string(before.UID) || state["deletion_policy"] != "retain" ||
		state["primary_key_fingerprint"] != "" {
		t.Errorf("listed %v", state)
	}
	// A listed Secret can be imported by its listed identity.
	one := p.Read(harness.SecretResource, results[0].Resource, results[0].Identity, nil)
	if state := p.Texts(p.StateType(harness.SecretResource), one.NewState); state["uid"] != string(before.UID) {
		t.Errorf("read %v", state)
	}
	w.Unchanged(before)
	other.Unchanged(others)
}

// The role is limited by resourceNames, and the audit log shows the only request.
func TestMemberlistSecret_ListNeedsPermissionOnOneName(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	user := "lister-" + w.Namespace
	w.Kubeconfig = w.Cluster.Limited(t, user, w.Namespace, rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"secrets"},
		ResourceNames: []string{keys.DefaultName}, Verbs: []string{"list"},
	})
	p := w.Protocol()
	if got := p.Names(fmt.Sprintf(`{"namespace":%q}`, w.Namespace), 0); len(got) != 1 {
		t.Errorf("listed %v", got)
	}
	for _, request := range w.Cluster.Requests(t, user) {
		if request.Verb != "list" ||
			!strings.Contains(request.RequestURI, "fieldSelector=metadata.name%3Dantrea-memberlist-keys") {
			t.Errorf("%s %s", request.Verb, request.RequestURI)
		}
	}
	refused := p.List(harness.SecretResource, "", 0, false)
	if len(refused) != 1 || len(refused[0].Diagnostics) != 1 {
		t.Fatalf("%d results", len(refused))
	}
	one := refused[0].Diagnostics[0]
	if one.Summary != "Secrets could not be listed" || !harness.Says("all namespaces", "set namespace", "kind: ClusterRole",
		`resourceNames: ["antrea-memberlist-keys"]`, "list", "forbidden").MatchString(one.Detail) {
		t.Errorf("%s: %s", one.Summary, one.Detail)
	}
}

// Full Secrets and proxy pages are both rejected.
func TestMemberlistSecret_ListRejectsNonMetadataResponse(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ kind, response, want string }{
		"whole Secrets": {"application/json", `{"kind":"SecretList","apiVersion":"v1",
"items":[{"metadata":{"namespace":"a","name":"b"},"data":{"keys":"x"}}]}`, "another kind of object"},
		"a page": {"text/html", `<html>please log in</html>`, "not a JSON object"},
	} {
		t.Run(name, func(t *testing.T) {
			api := newFakeAPI(t)
			var accepted string
			api.respondWith(func(w http.ResponseWriter, r *http.Request) {
				accepted = r.Header.Get("Accept")
				harness.Body(http.StatusOK, test.kind, test.response)(w, r)
			})
			p := harness.NewProtocol(t, fmt.Sprintf(`{"kubernetes":{"host":%q,"token":"t"}}`, api.URL))
			results := p.List(harness.SecretResource, "", 0, false)
			if len(results) != 1 || len(results[0].Diagnostics) != 1 ||
				!strings.Contains(results[0].Diagnostics[0].Detail, test.want) {
				t.Fatalf("%d results", len(results))
			}
			if !strings.Contains(accepted, "as=PartialObjectMetadataList") {
				t.Errorf("asked for %s", accepted)
			}
		})
	}
}

// Pagination continues to the last page or to the limit.
func TestMemberlistSecret_ListFollowsPagination(t *testing.T) {
	t.Parallel()
	api := newFakeAPI(t)
	api.respondWith(func(w http.ResponseWriter, r *http.Request) {
		page, next := "1", "more"
		if r.URL.Query().Get("continue") == "more" {
			page, next = "2", ""
		}
		harness.Body(http.StatusOK, "application/json", fmt.Sprintf(`{
"kind":"PartialObjectMetadataList","apiVersion":"meta.k8s.io/v1","metadata":{"continue":%q},"items":[{"metadata":{"namespace":"n%s","name":"s"}}]}`, next, page))(w, r)
	})
	p := harness.NewProtocol(t, fmt.Sprintf(`{"kubernetes":{"host":%q,"token":"t"}}`, api.URL))
	if got := p.Names("", 0); !slices.Equal(got, []string{"n1/s", "n2/s"}) {
		t.Errorf("listed %v", got)
	}
	if got := p.Names("", 1); !slices.Equal(got, []string{"n1/s"}) || len(api.received()) != 3 {
		t.Errorf("listed %v with %d requests in all", got, len(api.received()))
	}
}
