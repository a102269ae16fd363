package kube

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/rest"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// Open builds a client from the settings and the process environment. Open reads the configured
// files but makes no network connection. Invalid settings are reported as *setting.Error, and
// errors.As finds the first. If no cluster is selected, the error wraps
// kubeconfig.ErrNotConfigured.
func Open(k kubeconfig.Settings, process setting.Process) (*Cluster, error) {
	o := opener{
		machine: kubeconfig.Machine{
			Env: process.Env, Redactor: process.Redactor,
			PodDirectory: cmp.Or(process.PodDirectory, kubeconfig.PodDirectory),
		},
		userAgent: process.UserAgent, execTimeout: ExecTimeout,
		now: time.Now, sleep: sleepBeforeDeadline, trace: process.Trace, network: process.Transport,
	}
	return o.open(k)
}

// opener holds the dependencies of Open that tests replace.
type opener struct {
	machine     kubeconfig.Machine
	userAgent   string
	execTimeout time.Duration
	now         func() time.Time // the clock for the expiry of plugin credentials
	sleep       func(context.Context, time.Duration) error
	// trace, if not nil, is called after each attempt.
	trace func(context.Context, setting.Event)
	// network, if not nil, replaces the real connections.
	network http.RoundTripper
}

func (o opener) open(k kubeconfig.Settings) (*Cluster, error) {
	Silence()
	if o.machine.Redactor == nil {
		o.machine.Redactor = redact.New() // errors are redacted even without a shared redactor
	}
	e, credential, err := k.Resolve(o.machine)
	if err != nil {
		return nil, err
	}
	return newCluster(k, e, credential, o)
}

func newCluster(
	k kubeconfig.Settings, e *kubeconfig.Endpoint, c *kubeconfig.Credential, o opener,
) (*Cluster, error) {
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(corev1.SchemeGroupVersion,
		&corev1.Secret{}, &corev1.SecretList{}, &corev1.Namespace{})
	metav1.AddToGroupVersion(scheme, corev1.SchemeGroupVersion)
	codecs := serializer.NewCodecFactory(scheme).WithoutConversion()
	client, err := rest.NewRESTClient(e.Server, "/api/v1", rest.ClientContentConfig{
		ContentType: runtime.ContentTypeJSON, AcceptContentTypes: runtime.ContentTypeJSON,
		GroupVersion: corev1.SchemeGroupVersion,
		Negotiator:   runtime.NewClientNegotiator(codecs, corev1.SchemeGroupVersion),
		// There is no client-side rate limiter, because only the server knows how many concurrent
		// requests are too many. A limiter's timeouts would also hide the real errors.
	}, nil, &http.Client{
		Transport: newAuthTransport(e, c, o.userAgent, o.network),
		// Following a redirect would send the credential to an address that the response chooses.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	})
	if err != nil {
		return nil, err
	}
	cluster := &Cluster{
		rest: client, params: runtime.NewParameterCodec(scheme),
		source: newCredentialSource(c, e, o.machine.Redactor, o.execTimeout, o.now),
		target: e.Target, address: e.Server.Redacted() + " " + e.ServerName,
		identity: c.Describe, remedy: c.Remedy, usesExec: c.Exec != nil, usesSystemCAs: e.CA == nil,
		timeout: k.RequestTimeout, sleep: o.sleep,
		redactor: o.machine.Redactor, trace: o.trace,
	}
	cluster.guard.allowed = slices.Clone(k.AllowedClusterUIDs)
	if e.Via != nil {
		cluster.proxy = e.Via.Host
		cluster.address += " through " + e.Via.Host
	}
	if len(k.AllowedClusterUIDs) > 0 { // one proxy serves many clusters, and the credential chooses
		cluster.address += " to " + strings.Join(slices.Sorted(slices.Values(k.AllowedClusterUIDs)), " ")
	}
	if cluster.timeout == 0 {
		cluster.timeout = kubeconfig.DefaultRequestTimeout
	}
	return cluster, nil
}
