package kube

import (
	"context"
	"fmt"
	"io"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// Cluster is a client for one cluster, and is safe for concurrent use. Cluster supports only
// Secrets, the kube-system namespace and lists of a Collection, and needs no discovery to build a
// request. client-go's clientset registers every API group, and would cost 18 MB of binary and 10
// MB of memory.
type Cluster struct {
	rest     *rest.RESTClient
	params   runtime.ParameterCodec
	source   credentialSource
	target   string
	address  string
	proxy    string // host and port of the effective proxy, or ""
	identity string
	remedy   string // for a 401; may be empty
	usesExec bool
	// usesSystemCAs says that no CA certificate is configured.
	usesSystemCAs bool
	timeout       time.Duration
	sleep         func(context.Context, time.Duration) error
	redactor      *redact.Redactor // removes secrets from messages
	guard         guard
	trace         func(context.Context, setting.Event)
}

// Format implements fmt.Formatter. A Cluster holds credentials, so only the target is printed.
func (c *Cluster) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, c.target) }

// Target describes the cluster for messages: the context, its kubeconfig and the address. The text
// holds no credential.
func (c *Cluster) Target() string { return c.target }

// Address identifies the API server independently of kubeconfig and context names. The text holds
// no credential.
func (c *Cluster) Address() string { return c.address }

// Identity describes the configured credential for messages. Only the server knows the user name,
// which appears in its 403 responses.
func (c *Cluster) Identity() string { return c.identity }
