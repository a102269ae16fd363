package setting

import (
	"context"
	"net/http"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// Product is the name of this program in user agents, and so the field manager under which an API
// server notes its writes, and the name of its sessions on AWS.
const Product = "terraform-provider-billet"

// Process is what a connection takes from the process that it runs in.
type Process struct {
	// Env is os.LookupEnv in production.
	Env Environment
	// PodDirectory is where a pod finds its account; "" is the place where every pod has it.
	PodDirectory string
	// UserAgent of every request.
	UserAgent string
	// Redactor learns each secret that the connection gets to know; nil learns nothing.
	Redactor *redact.Redactor
	// Trace, if not nil, gets each request after its end. It is called by many at the same time.
	Trace func(context.Context, Event)
	// Transport takes the place of the network. It is nil but in tests that run the provider against
	// a world in the same process.
	Transport http.RoundTripper
}

// Event is one request that was answered, or given up, for a log. It has no body, no header and no
// query.
type Event struct {
	// Where is the cluster, or the service and the region.
	Where redact.Text
	// Verb and Object say what was asked: "get" and "secrets kube-system/keys", "GetSecretValue" and
	// the name of the secret.
	Verb   string
	Object redact.Text
	// Status of HTTP; 0 if there was no answer.
	Status int
	Took   time.Duration
	// Attempt counts from 1.
	Attempt int
}
