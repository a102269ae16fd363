package awsclient

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/aws-sdk-go-v2/feature/ec2/imds"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

const (
	// metadataConnectWait is the SDK's limit. Outside EC2 nothing listens at the service's address, so
	// this limit decides how fast a machine without the service fails.
	metadataConnectWait = 250 * time.Millisecond
	// metadataResponseWait exceeds the AWS CLI's limit of one second, so that a service which is fast
	// enough for the CLI is fast enough here. The SDK waits only half a second.
	metadataResponseWait = 1250 * time.Millisecond
	// metadataRequestWait limits one request, including its response's body. The SDK applies the same
	// limit to all attempts together, and would replace the reason for their failure with a timeout.
	metadataRequestWait = 5 * time.Second
)

// metadataTokenError says that the service refused a request for lack of a session token. The SDK
// sends such a request only after its request for the token has failed.
type metadataTokenError struct {
	// status is the HTTP status of the response to the token request, or 0 if no response arrived.
	status int
}

// Error includes the remedy. Any response rules out the hop limit.
func (e *metadataTokenError) Error() string {
	const problem = "the EC2 instance metadata service requires a session token, and "
	if e.status == 0 {
		return problem + "no token arrived. In a container, the instance's hop limit drops that " +
			`token. Use the host's network, or raise the hop limit to 2 with "aws ec2 ` +
			`modify-instance-metadata-options --http-put-response-hop-limit 2 --instance-id ID --region REGION"`
	}
	return fmt.Sprintf(problem+"the request for that token failed with HTTP %d %s. Try again, and "+
		"check whether anything on this machine floods the service or blocks PUT requests to it",
		e.status, http.StatusText(e.status))
}

// metadataClient returns the client of the EC2 instance metadata service.
func (o *opening) metadataClient(cfg aws.Config) *imds.Client {
	return imds.NewFromConfig(cfg, func(m *imds.Options) {
		// Each retry of a failed connection would delay a machine without the service.
		m.Retryer = retry.NewStandard(func(s *retry.StandardOptions) {
			s.Retryables = []retry.IsErrorRetryable{
				retry.NoRetryCanceledError{},
				// The SDK marks a 401 as retryable, and requests a new token for the next attempt.
				retry.RetryableError{},
				retry.RetryableHTTPStatusCode{Codes: retry.DefaultRetryableHTTPStatusCodes},
				retry.RetryableHTTPStatusCode{Codes: map[int]struct{}{http.StatusTooManyRequests: {}}},
			}
		})
		m.ClientEnableState = choose(o.settings.SkipMetadataAPICheck, m.ClientEnableState,
			imds.ClientDisabled, imds.ClientEnabled)
		m.APIOptions = append(m.APIOptions, new(tokenWatcher).markMissingToken)
		if client, ok := m.HTTPClient.(*awshttp.BuildableClient); ok {
			m.DisableDefaultTimeout = true
			// Freeze keeps the SDK from replacing these limits with its own.
			m.HTTPClient = client.WithTimeout(metadataRequestWait).
				WithDialerOptions(func(d *net.Dialer) { d.Timeout = metadataConnectWait }).
				WithTransportOptions(func(t *http.Transport) {
					t.ResponseHeaderTimeout = metadataResponseWait
				}).Freeze()
		}
	})
}

// tokenWatcher remembers how a client's last token request ended, which the SDK discards.
type tokenWatcher struct{ status atomic.Int64 }

// markMissingToken looks at the response, because the SDK's error for a 401 hides the status.
func (w *tokenWatcher) markMissingToken(stack *middleware.Stack) error {
	return stack.Deserialize.Add(middleware.DeserializeMiddlewareFunc("BilletMissingToken", func(
		ctx context.Context, in middleware.DeserializeInput, next middleware.DeserializeHandler,
	) (middleware.DeserializeOutput, middleware.Metadata, error) {
		out, metadata, err := next.HandleDeserialize(ctx, in)
		var status int
		if response, ok := out.RawResponse.(*smithyhttp.Response); ok {
			status = response.StatusCode
		}
		if request, ok := in.Request.(*smithyhttp.Request); ok && request.Method == http.MethodPut {
			w.status.Store(int64(status))
			return out, metadata, err
		}
		tokenStatus := int(w.status.Load())
		if err != nil && status == http.StatusUnauthorized && tokenStatus != http.StatusOK {
			err = fmt.Errorf("%w: %w", &metadataTokenError{status: tokenStatus}, err)
		}
		return out, metadata, err
	}), middleware.Before)
}
