package acctest

import (
	"context"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// Account is a service account of the cluster.
type Account struct {
	// Token is a bearer token that is valid for an hour.
	Token string
	// User is the account's user name in the API server.
	User string

	cluster         *Cluster
	namespace, name string
}

// AnySecret allows every verb on the Secrets of a namespace.
var AnySecret = rbacv1.PolicyRule{
	APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"*"},
}

// Account creates a service account in the namespace, with a Role that has the given rules.
func (c *Cluster) Account(t testing.TB, namespace, name string, rules ...rbacv1.PolicyRule) *Account {
	t.Helper()
	ctx := context.Background()
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: name}}
	if _, err := c.Admin.ServiceAccounts(namespace).Create(ctx, account, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	role := &rbacv1.Role{ObjectMeta: metav1.ObjectMeta{Name: name}, Rules: rules}
	if _, err := c.Admin.Roles(namespace).Create(ctx, role, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	a := &Account{
		cluster: c, namespace: namespace, name: name,
		User: "system:serviceaccount:" + namespace + ":" + name,
	}
	a.Bind(t, name)
	a.Token = a.NewToken(t)
	return a
}

// Bind binds the account to a role of its namespace.
func (a *Account) Bind(t testing.TB, role string) {
	t.Helper()
	binding := &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{GenerateName: a.name + "-"},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: role},
		Subjects:   []rbacv1.Subject{{Kind: "ServiceAccount", Namespace: a.namespace, Name: a.name}},
	}
	if _, err := a.cluster.Admin.RoleBindings(a.namespace).Create(
		context.Background(), binding, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
}

// AllowClusterIDRead lets the account get the namespace kube-system, whose UID identifies the
// cluster.
func (a *Account) AllowClusterIDRead(t testing.TB) {
	t.Helper()
	a.GrantClusterWide(t, rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"namespaces"},
		ResourceNames: []string{metav1.NamespaceSystem}, Verbs: []string{"get"},
	})
}

// GrantClusterWide grants the rule to the account in all namespaces. It can be called only once per
// account.
func (a *Account) GrantClusterWide(t testing.TB, rule rbacv1.PolicyRule) {
	t.Helper()
	ctx := context.Background()
	name := a.namespace + "-" + a.name
	role := &rbacv1.ClusterRole{
		ObjectMeta: metav1.ObjectMeta{Name: name}, Rules: []rbacv1.PolicyRule{rule},
	}
	if _, err := a.cluster.Admin.ClusterRoles().Create(ctx, role, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: name},
		Subjects:   []rbacv1.Subject{{Kind: "ServiceAccount", Namespace: a.namespace, Name: a.name}},
	}
	if _, err := a.cluster.Admin.ClusterRoleBindings().Create(ctx, binding, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
}

// PasteRole applies the Role that a message prints, and returns it.
func (c *Cluster) PasteRole(t testing.TB, message string) *rbacv1.Role {
	t.Helper()
	role := &rbacv1.Role{}
	err := yaml.UnmarshalStrict([]byte(paste.Block(printed.Parse(message).Line(t, "# Apply "))), role)
	if err != nil || role.Kind != "Role" {
		t.Fatalf("there is no Role in the message: %v\n%s", err, message)
	}
	ctx, roles := context.Background(), c.Admin.Roles(role.Namespace)
	_, err = roles.Create(ctx, role, metav1.CreateOptions{})
	if apierrors.IsAlreadyExists(err) {
		_, err = roles.Update(ctx, role, metav1.UpdateOptions{})
	}
	if err != nil {
		t.Fatal(err)
	}
	return role
}

// NewToken requests a new token for the account.
func (a *Account) NewToken(t testing.TB) string {
	t.Helper()
	var request authenticationv1.TokenRequest
	err := a.cluster.Admin.Core.Post().Namespace(a.namespace).Resource("serviceaccounts").Name(a.name).
		SubResource("token").Body(&request).Do(context.Background()).Into(&request)
	if err != nil {
		t.Fatal(err)
	}
	return request.Status.Token
}

// Delete deletes the account. The API server then rejects the account's tokens, except tokens that
// it has cached in the last ten seconds.
func (a *Account) Delete(t testing.TB) {
	t.Helper()
	if err := a.cluster.Admin.ServiceAccounts(a.namespace).Delete(
		context.Background(), a.name, metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
}
