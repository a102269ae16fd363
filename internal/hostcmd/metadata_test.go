package hostcmd_test

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// instance is an EC2 instance with a role, whose metadata service requires session tokens.
type instance struct {
	// silent withholds every response.
	silent bool
	// fault handles the requests with the method faultyMethod, while faultsLeft is positive.
	fault        http.HandlerFunc
	faultyMethod string
	faultsLeft   atomic.Int64
}

// loseResponse is what a hop limit that is too low for a container does to a token.
func loseResponse(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func closeConnection(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func respondWith(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }
}

func (i *instance) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == i.faultyMethod && i.faultsLeft.Add(-1) >= 0 {
		i.fault(w, r)
		return
	}
	switch {
	case i.silent:
		loseResponse(w, r)
	case r.Method == http.MethodPut:
		w.Header().Set("X-Aws-Ec2-Metadata-Token-Ttl-Seconds", "60")
		fmt.Fprint(w, "token")
	case r.Header.Get("X-Aws-Ec2-Metadata-Token") == "":
		w.WriteHeader(http.StatusUnauthorized)
	case strings.HasSuffix(r.URL.Path, "/security-credentials/"):
		fmt.Fprint(w, "controller")
	default: // one object serves as the identity document and as the credentials
		fmt.Fprintf(w, `{"region":%q,"Code":"Success","AccessKeyId":"AKIDINSTANCE","SecretAccessKey":%q,"Token":%q,"Expiration":%q}`,
			harness.TestRegion, harness.TestSecretKey, harness.TestSessionToken, time.Now().Add(time.Hour).Format(time.RFC3339))
	}
}

// hostsOn returns hosts that have no credentials but those of the instance, and a published authority.
func hostsOn(t *testing.T, i *instance) *hosts {
	metadata := httptest.NewServer(i)
	t.Cleanup(metadata.Close)
	c := harness.NewCloud(t)
	source, _ := c.Publisher()
	c.PublishTo(c.Parameter(), source)
	h := awsHosts(t, c, harness.InParameterStore)
	h.env = []string{"AWS_ENDPOINT_URL=" + c.Proxy.URL,
		"AWS_EC2_METADATA_SERVICE_ENDPOINT=" + metadata.URL, "AWS_EC2_METADATA_DISABLED=false"}
	return h
}

func TestAdopt_DoesNotBlameTimeoutFlagForSilentMetadataService(t *testing.T) {
	t.Parallel()
	h := hostsOn(t, &instance{silent: true})
	output := h.run(failed, "adopt", t.TempDir())
	harness.Wants(t, output, "no AWS credentials", "AWS_PROFILE")
	harness.WantsNot(t, output, "--timeout")
	harness.WantsNot(t, h.run(failed, "adopt", t.TempDir(), "--region="), "--timeout")
	harness.Wants(t, h.run(failed, "adopt", t.TempDir(), "--timeout=1"), "--timeout")
}

func TestAdopt_NamesHopLimitIfNoTokenArrives(t *testing.T) {
	t.Parallel()
	container, dir := &instance{faultyMethod: http.MethodPut, fault: loseResponse}, t.TempDir()
	container.faultsLeft.Store(math.MaxInt64)
	h := hostsOn(t, container)
	for _, region := range []string{harness.TestRegion, ""} {
		output := h.run(failed, "adopt", dir, "--region="+region)
		harness.Wants(t, output, "hop limit", "--http-put-response-hop-limit 2")
		harness.WantsNot(t, output, "attach an IAM role")
	}
	container.faultsLeft.Store(0)
	h.run(changed, "adopt", dir, "--region=")
}

func TestAdopt_RetriesOneFailedMetadataRequest(t *testing.T) {
	t.Parallel()
	for name, service := range map[string]*instance{
		"lost token":        {faultyMethod: http.MethodPut, fault: loseResponse},
		"closed connection": {faultyMethod: http.MethodPut, fault: closeConnection},
		"throttled token":   {faultyMethod: http.MethodPut, fault: respondWith(http.StatusTooManyRequests)},
		"unavailable token": {faultyMethod: http.MethodPut, fault: respondWith(http.StatusServiceUnavailable)},
		"throttled read":    {faultyMethod: http.MethodGet, fault: respondWith(http.StatusTooManyRequests)},
		"expired token":     {faultyMethod: http.MethodGet, fault: respondWith(http.StatusUnauthorized)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := hostsOn(t, service)
			// The first request is for the credentials or, without a region, for the region.
			for _, region := range []string{harness.TestRegion, ""} {
				service.faultsLeft.Store(1)
				h.run(changed, "adopt", t.TempDir(), "--region="+region)
				if service.faultsLeft.Load() > 0 {
					t.Error("no request failed")
				}
			}
		})
	}
}

func TestAdopt_DoesNotBlameHopLimitIfTokenIsRefused(t *testing.T) {
	t.Parallel()
	for status, region := range map[int]string{http.StatusTooManyRequests: harness.TestRegion, http.StatusForbidden: ""} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			t.Parallel()
			service := &instance{faultyMethod: http.MethodPut, fault: respondWith(status)}
			service.faultsLeft.Store(math.MaxInt64)
			output := hostsOn(t, service).run(failed, "adopt", t.TempDir(), "--region="+region)
			harness.Wants(t, output, "session token", http.StatusText(status))
			harness.WantsNot(t, output, "hop limit")
		})
	}
}

func TestAdopt_NamesTimeoutFlagIfItEndsTheRetriesOfAnUnreachableStore(t *testing.T) {
	t.Parallel()
	closed := httptest.NewServer(http.NotFoundHandler())
	closed.Close()
	h := &hosts{t: t, store: "ssm_parameter=/billet", env: []string{
		"AWS_ENDPOINT_URL=" + closed.URL, "AWS_EC2_METADATA_DISABLED=true", "AWS_MAX_ATTEMPTS=1000",
		"AWS_ACCESS_KEY_ID=AKIDHOST", "AWS_SECRET_ACCESS_KEY=" + harness.TestSecretKey,
	}}
	output := h.run(failed, "adopt", t.TempDir(), "--region="+harness.TestRegion, "--timeout=1")
	harness.Wants(t, output, "timed out (see --timeout)")
}
