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

// Cluster is the client of one cluster. It knows the Secrets and the one namespace of the guard,
// and nothing else of the API: client-go's clientset registers every group there is and makes the
// program half as large again. It is safe for concurrent use.
type Cluster struct {
	rest     *rest.RESTClient
	params   runtime.ParameterCodec
	source   credentialSource
	target   string
	address  string
	proxy    string // host and port of the one that is used; "" for none
	identity string
	remedy   string // for a 401; may be empty
	usesExec bool
	timeout  time.Duration
	sleep    func(context.Context, time.Duration) error
	redactor *redact.Redactor // what no message may repeat
	guard    guard
	trace    func(context.Context, setting.Event)
}

// Format implements fmt.Formatter: a client holds credentials, so printers show the target alone.
func (c *Cluster) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, c.target) }

// Target says which cluster this is, for messages: the context and its kubeconfig, and the
// address. It holds no credential.
func (c *Cluster) Target() string { return c.target }

// Address is where its API server is, whatever the kubeconfig and the context are called. It holds
// no credential.
func (c *Cluster) Address() string { return c.address }

// Identity says which configured credential is used, for messages. Who the user is only the server
// knows: its answer 403 names the user.
func (c *Cluster) Identity() string { return c.identity }
