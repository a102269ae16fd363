package awsclient

import (
	"context"
	"net/http"
	"time"

	"github.com/aws/aws-sdk-go-v2/config"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// opening is the state of an Open call in progress.
type opening struct {
	fallbackRegion regionSource // may be nil

	// Set by readFiles.
	sdkEnv                        config.EnvConfig
	shared                        config.SharedConfig // zero if the profile does not exist
	configFiles, credentialsFiles []string

	transport http.RoundTripper // replaces the network in tests
	settings  Settings
	env       setting.Environment
	userAgent string
	guard     *hostGuard
	endpoints map[string]string // custom endpoints by service name
	tokenFile string            // expanded path of the web identity token
	redactor  *redact.Redactor  // removes secrets from messages
	trace     func(context.Context, setting.Event)
	// ssoProfile is the profile that supplies SSO credentials, or "".
	ssoProfile string
	// inheritedRole is the role that the profile or the environment names, "" if neither does.
	inheritedRole string
	processWait   processWait
	waits         waits
	tune          func(*http.Transport) // for tests
}

// waits holds the timeouts for each phase of an attempt. Without them, an endpoint or proxy that
// accepts a connection and never responds would hang the run, because net/http's timeouts do not
// cover the SOCKS handshake.
type waits struct {
	connect  time.Duration // DNS, TCP, proxy and TLS together
	response time.Duration // from connecting until the response header arrives
	whole    time.Duration // for the credentials, or for one call that Open makes
}

var productionWaits = waits{connect: 15 * time.Second, response: 25 * time.Second, whole: time.Minute}
