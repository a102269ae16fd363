// Package kubeclient is client-go's typed client for the few kinds that the tests use. The clientset
// would compile every API group, which doubles the number of packages in a first test run.
package kubeclient

import (
	"cmp"
	"errors"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/gentype"
	"k8s.io/client-go/rest"
)

// Client reaches one API server, independently of the provider's own client.
type Client struct {
	// Core also sends requests to absolute paths.
	Core            rest.Interface
	rbac, admission rest.Interface
	parameters      runtime.ParameterCodec
}

// New returns a client without a rate limit.
func New(config *rest.Config) (*Client, error) {
	scheme := runtime.NewScheme()
	err := errors.Join(corev1.AddToScheme(scheme), rbacv1.AddToScheme(scheme),
		admissionv1.AddToScheme(scheme), authenticationv1.AddToScheme(scheme))
	open := func(path string, version schema.GroupVersion) rest.Interface {
		group := rest.CopyConfig(config)
		group.APIPath, group.GroupVersion, group.QPS = path, &version, -1
		group.UserAgent = cmp.Or(config.UserAgent, rest.DefaultKubernetesUserAgent())
		group.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
		client, failed := rest.RESTClientFor(group)
		err = errors.Join(err, failed)
		return client
	}
	client := &Client{
		Core: open("/api", corev1.SchemeGroupVersion), rbac: open("/apis", rbacv1.SchemeGroupVersion),
		admission: open("/apis", admissionv1.SchemeGroupVersion), parameters: runtime.NewParameterCodec(scheme),
	}
	return client, err
}

// Secrets is the client for the Secrets of one namespace.
type Secrets = *gentype.ClientWithList[*corev1.Secret, *corev1.SecretList]

func (c *Client) Secrets(namespace string) Secrets {
	return gentype.NewClientWithList("secrets", c.Core, c.parameters, namespace,
		func() *corev1.Secret { return new(corev1.Secret) },
		func() *corev1.SecretList { return new(corev1.SecretList) })
}

func (c *Client) Namespaces() *gentype.Client[*corev1.Namespace] {
	return typed[corev1.Namespace](c, c.Core, "namespaces", "")
}

func (c *Client) Nodes() *gentype.Client[*corev1.Node] {
	return typed[corev1.Node](c, c.Core, "nodes", "")
}

func (c *Client) Pods(namespace string) *gentype.Client[*corev1.Pod] {
	return typed[corev1.Pod](c, c.Core, "pods", namespace)
}

func (c *Client) ConfigMaps(namespace string) *gentype.Client[*corev1.ConfigMap] {
	return typed[corev1.ConfigMap](c, c.Core, "configmaps", namespace)
}

func (c *Client) ServiceAccounts(namespace string) *gentype.Client[*corev1.ServiceAccount] {
	return typed[corev1.ServiceAccount](c, c.Core, "serviceaccounts", namespace)
}

func (c *Client) Roles(namespace string) *gentype.Client[*rbacv1.Role] {
	return typed[rbacv1.Role](c, c.rbac, "roles", namespace)
}

func (c *Client) RoleBindings(namespace string) *gentype.Client[*rbacv1.RoleBinding] {
	return typed[rbacv1.RoleBinding](c, c.rbac, "rolebindings", namespace)
}

func (c *Client) ClusterRoles() *gentype.Client[*rbacv1.ClusterRole] {
	return typed[rbacv1.ClusterRole](c, c.rbac, "clusterroles", "")
}

func (c *Client) ClusterRoleBindings() *gentype.Client[*rbacv1.ClusterRoleBinding] {
	return typed[rbacv1.ClusterRoleBinding](c, c.rbac, "clusterrolebindings", "")
}

func (c *Client) MutatingWebhookConfigurations() *gentype.Client[*admissionv1.MutatingWebhookConfiguration] {
	return typed[admissionv1.MutatingWebhookConfiguration](c, c.admission, "mutatingwebhookconfigurations", "")
}

func (c *Client) ValidatingAdmissionPolicies() *gentype.Client[*admissionv1.ValidatingAdmissionPolicy] {
	return typed[admissionv1.ValidatingAdmissionPolicy](c, c.admission, "validatingadmissionpolicies", "")
}

func (c *Client) ValidatingAdmissionPolicyBindings() *gentype.Client[*admissionv1.ValidatingAdmissionPolicyBinding] {
	return typed[admissionv1.ValidatingAdmissionPolicyBinding](c, c.admission, "validatingadmissionpolicybindings", "")
}

// object is a pointer to the struct T of a Kubernetes kind.
type object[T any] interface {
	*T
	runtime.Object
	metav1.Object
}

func typed[T any, P object[T]](c *Client, group rest.Interface, resource, namespace string) *gentype.Client[P] {
	return gentype.NewClient(resource, group, c.parameters, namespace, func() P { return new(T) })
}
