package awsclient

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	awsmiddleware "github.com/aws/aws-sdk-go-v2/aws/middleware"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// customEndpointError is a failed request to a custom endpoint. An endpoint that was set for a
// different program, such as AWS_ENDPOINT_URL for an S3-compatible backend, receives these requests
// too, and its responses do not reveal that mistake.
type customEndpointError struct {
	endpoint string // names the host, and where the endpoint is set
	err      error
}

func (e *customEndpointError) Error() string { return e.endpoint + ": " + e.err.Error() }
func (e *customEndpointError) Unwrap() error { return e.err }

// endpointPrefix returns the text that names the custom endpoint of a failed request, or "". It
// precedes a message that quotes only a part of err.
func endpointPrefix(err error) string {
	if custom, ok := errors.AsType[*customEndpointError](err); ok {
		return custom.endpoint + ": "
	}
	return ""
}

// addEndpointSource names the custom endpoint in the error of each attempt, including the SDK's own
// calls for credentials.
func (o *opening) addEndpointSource(stack *middleware.Stack) error {
	return stack.Deserialize.Add(middleware.DeserializeMiddlewareFunc("BilletEndpointSource", func(
		ctx context.Context, in middleware.DeserializeInput, next middleware.DeserializeHandler,
	) (middleware.DeserializeOutput, middleware.Metadata, error) {
		out, metadata, err := next.HandleDeserialize(ctx, in)
		if request, ok := in.Request.(*smithyhttp.Request); ok && err != nil {
			if source := o.endpointSource(awsmiddleware.GetServiceID(ctx), request.URL); source != "" {
				err = &customEndpointError{fmt.Sprintf("endpoint %s (set in %s)", request.URL.Host, source), err}
			}
		}
		return out, metadata, err
	}), middleware.Before)
}

// endpointSource names the setting that points a service at the host of address, or returns "" for
// a default endpoint. The SDK does not say where it found an endpoint, so the settings are compared
// in their order of precedence.
func (o *opening) endpointSource(serviceID string, address *url.URL) string {
	selects := func(setting string) bool {
		parsed, err := url.Parse(setting)
		return setting != "" && err == nil && hostPort(parsed) == hostPort(address)
	}
	for _, service := range services {
		if service.id == serviceID && selects(service.attribute(o.settings.Endpoints)) {
			return "aws.endpoints." + service.name
		}
	}
	variable := "AWS_ENDPOINT_URL_" + strings.ToUpper(strings.ReplaceAll(serviceID, " ", "_"))
	inServices, _, _ := o.shared.GetServiceBaseEndpoint(context.Background(), serviceID) // only reads a map
	switch {
	case selects(o.env.Get(variable)):
		return variable
	case selects(o.env.Get("AWS_ENDPOINT_URL")):
		return "AWS_ENDPOINT_URL"
	case selects(inServices):
		return fmt.Sprintf("the services section of profile %q", o.profile())
	case selects(o.shared.BaseEndpoint):
		return fmt.Sprintf("endpoint_url of profile %q", o.profile())
	}
	return ""
}
