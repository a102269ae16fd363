package awsclient

import (
	"context"
	"errors"
	"reflect"
	"strings"

	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"github.com/aws/smithy-go"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// addRedaction puts a step before all others of a call and, where calls are repeated, one into each
// attempt: what is sent is known before any answer can quote it, and no error leaves with it.
func (o *opening) addRedaction(stack *middleware.Stack) error {
	whole := middleware.InitializeMiddlewareFunc("BilletLearn", func(
		ctx context.Context, in middleware.InitializeInput, next middleware.InitializeHandler,
	) (middleware.InitializeOutput, middleware.Metadata, error) {
		o.registerInput(in.Parameters)
		out, metadata, err := next.HandleInitialize(ctx, in)
		o.registerOutput(out.Result)
		return out, metadata, o.clean(err)
	})
	if err := stack.Initialize.Add(whole, middleware.Before); err != nil {
		return err
	}
	return stack.Deserialize.Add(middleware.DeserializeMiddlewareFunc("BilletClean", func(
		ctx context.Context, in middleware.DeserializeInput, next middleware.DeserializeHandler,
	) (middleware.DeserializeOutput, middleware.Metadata, error) {
		// The credentials that a profile's role is taken with pass nobody else here, and an answer to a
		// signature that does not match quotes their token.
		if request, ok := in.Request.(*smithyhttp.Request); ok {
			o.redactor.AddAWSCredentials(request.Header.Get("X-Amz-Security-Token"),
				request.Header.Get("X-Amz-Sso_bearer_token"))
			// An endpoint of a container takes a token from a file, which nobody else has read here.
			if sent := request.Header.Get("Authorization"); !strings.HasPrefix(sent, "AWS4-") {
				o.redactor.AddAWSCredentials(sent, sent[strings.LastIndex(sent, " ")+1:])
			} else {
				o.redactor.AddAccessKeyID(signer(sent))
			}
		}
		out, metadata, err := next.HandleDeserialize(ctx, in)
		return out, metadata, o.clean(err)
	}), middleware.Before)
}

// clean withholds what is known in the answers of services, which stay what they are for errors.As,
// and in any other error of the chain.
func (o *opening) clean(err error) error {
	var answer smithy.APIError
	if errors.As(err, &answer) {
		o.redactor.AddQuotedPrivateKeys(answer.ErrorMessage())
		if o.redactor.Holds(answer.Error()) {
			o.cleanMessage(answer)
		}
	}
	// It is random, has six digits in common with a token now and then, and would take the type from err.
	if response, ok := errors.AsType[*awshttp.ResponseError](err); ok {
		response.RequestID = o.redactor.Clean(response.RequestID)
	}
	if _, own := errors.AsType[*CredentialsError](err); own {
		return setting.CleanMessage(err, o.redactor)
	}
	return setting.Clean(err, o.redactor)
}

// cleanMessage cleans the text of an answer in place. Each service has types of its own for its
// answers, more than anybody would list, and all of them keep the text in the same field.
func (o *opening) cleanMessage(answer smithy.APIError) {
	value := reflect.ValueOf(answer)
	if value.Kind() != reflect.Pointer || value.Elem().Kind() != reflect.Struct {
		return
	}
	field := value.Elem().FieldByName("Message")
	if field.Kind() == reflect.Pointer && !field.IsNil() {
		field = field.Elem()
	}
	if field.Kind() == reflect.String && field.CanSet() {
		field.SetString(o.redactor.Clean(field.String()))
	}
}

// signer is the access key in a signature: what stands before date, region, service and aws4_request.
func signer(authorization string) string {
	_, rest, _ := strings.Cut(authorization, "Credential=")
	scope, _, _ := strings.Cut(rest, ",")
	parts := strings.Split(scope, "/")
	return strings.Join(parts[:max(0, len(parts)-4)], "/")
}
