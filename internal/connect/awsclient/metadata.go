package awsclient

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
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
)

// errNoMetadataToken says that the service refused a request for lack of a session token. The SDK
// sends such a request only after its request for the token has failed.
var errNoMetadataToken = errors.New("the EC2 instance metadata service requires a session token, " +
	"and no token arrived")

const hopLimitRemedy = "In a container, the instance's hop limit drops that token. Use the host's " +
	`network, or raise the hop limit to 2 with "aws ec2 modify-instance-metadata-options ` +
	`--http-put-response-hop-limit 2 --instance-id ID"`

// metadataClient returns the client of the EC2 instance metadata service.
func (o *opening) metadataClient(cfg aws.Config) *imds.Client {
	return imds.NewFromConfig(cfg, func(m *imds.Options) {
		// Each retry of a failed connection would delay a machine without the service.
		m.Retryer = retry.NewStandard(func(s *retry.StandardOptions) {
			s.Retryables = []retry.IsErrorRetryable{
				retry.NoRetryCanceledError{},
				retry.RetryableHTTPStatusCode{Codes: retry.DefaultRetryableHTTPStatusCodes},
			}
		})
		m.ClientEnableState = choose(o.settings.SkipMetadataAPICheck, m.ClientEnableState,
			imds.ClientDisabled, imds.ClientEnabled)
		m.APIOptions = append(m.APIOptions, markMissingToken)
		if client, ok := m.HTTPClient.(*awshttp.BuildableClient); ok {
			// Freeze keeps the SDK from replacing these limits with its own.
			m.HTTPClient = client.
				WithDialerOptions(func(d *net.Dialer) { d.Timeout = metadataConnectWait }).
				WithTransportOptions(func(t *http.Transport) {
					t.ResponseHeaderTimeout = metadataResponseWait
				}).Freeze()
		}
	})
}

// markMissingToken looks at the response, because the SDK's error for a 401 hides the status.
func markMissingToken(stack *middleware.Stack) error {
	return stack.Deserialize.Add(middleware.DeserializeMiddlewareFunc("BilletMissingToken", func(
		ctx context.Context, in middleware.DeserializeInput, next middleware.DeserializeHandler,
	) (middleware.DeserializeOutput, middleware.Metadata, error) {
		out, metadata, err := next.HandleDeserialize(ctx, in)
		response, responded := out.RawResponse.(*smithyhttp.Response)
		if err != nil && responded && response.StatusCode == http.StatusUnauthorized {
			err = fmt.Errorf("%w: %w", errNoMetadataToken, err)
		}
		return out, metadata, err
	}), middleware.Before)
}
