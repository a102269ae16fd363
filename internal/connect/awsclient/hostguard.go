package awsclient

import (
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// EndpointError reports a request to a host that is not a configured endpoint. The request was
// blocked before any DNS lookup.
type EndpointError struct {
	Host    string
	Allowed []string

	sources string // where the custom endpoints are set
	profile string
}

// Error names the blocked host, the allowed hosts and the remedy.
func (e *EndpointError) Error() string {
	remedy := "Set this service's endpoint too, in AWS_ENDPOINT_URL_<SERVICE> or, in Terraform, " +
		"aws.endpoints"
	switch service, _, _ := strings.Cut(e.Host, "."); {
	case strings.HasPrefix(e.Host, imdsAddress):
		remedy = "To use the EC2 instance role, run:" +
			paste.Block("export AWS_EC2_METADATA_SERVICE_ENDPOINT=http://"+imdsAddress)
	case slices.Contains([]string{"portal", "oidc", "signin"}, service): // not in aws.endpoints
		remedy = exportRemedy(e.profile)
	}
	allowed := strings.Join(e.Allowed, ", ")
	if e.sources != "" {
		allowed += " (set in " + e.sources + ")"
	}
	return fmt.Sprintf("the request to %s was blocked because custom endpoints allow only %s. %s",
		e.Host, allowed, remedy)
}

// imdsAddress is the EC2 instance metadata service, which supplies the instance role's credentials.
const imdsAddress = "169.254.169.254"

// RetryableError tells the SDK not to send the request again.
func (e *EndpointError) RetryableError() bool { return false }

// hostGuard blocks requests to hosts outside its allow list. An empty list allows every host.
type hostGuard struct {
	profile string   // for the remedy
	sources []string // where the custom endpoints are set

	mu    sync.Mutex
	hosts map[string]bool
}

// allow adds the host of an address.
func (g *hostGuard) allow(address string) {
	parsed, err := url.Parse(address)
	if err != nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.hosts == nil {
		g.hosts = map[string]bool{}
	}
	g.hosts[hostPort(parsed)] = true
}

// active reports whether the guard limits anything.
func (g *hostGuard) active() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.hosts != nil
}

func (g *hostGuard) check(request *http.Request) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.hosts == nil || g.hosts[hostPort(request.URL)] {
		return nil
	}
	return &EndpointError{
		Host: request.URL.Host, Allowed: slices.Sorted(maps.Keys(g.hosts)), profile: g.profile,
		sources: strings.Join(g.sources, ", "),
	}
}

func hostPort(address *url.URL) string {
	port := address.Port()
	switch {
	case port != "":
	case address.Scheme == "https":
		port = "443"
	default:
		port = "80"
	}
	return net.JoinHostPort(strings.ToLower(address.Hostname()), port)
}
