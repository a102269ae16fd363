package awsclient

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

func createSecret(ctx context.Context, account *Account) error {
	_, err := account.SecretsManager("").CreateSecret(ctx,
		&secretsmanager.CreateSecretInput{Name: new("n"), SecretString: new("text")})
	return err
}

// A write that may have happened uses up the user's consent to a replacement, so a request that was
// never sent must not be reported as a possible write.
func TestCall_ReportsNotSentWhenEveryConnectionIsRefused(t *testing.T) {
	isolateEnvironment(t)
	closed := httptest.NewServer(http.NotFoundHandler())
	closed.Close()
	settings := static(closed.URL)
	settings.SkipCredentialsValidation, settings.MaxRetries = true, new(1)
	account, dials := mustOpenAWS(t, settings)
	err := createSecret(t.Context(), account)
	if len(dials.addresses) != 2 || failure.OutcomeOf(err) != failure.NotSent ||
		failure.CauseOf(err) != failure.Unreachable {
		t.Errorf("%d dials, %s, %s: %v", len(dials.addresses), failure.OutcomeOf(err), failure.CauseOf(err), err)
	}
}

func TestCall_AdvisesLongerTimeoutOnlyWhenCallersDeadlineExpired(t *testing.T) {
	isolateEnvironment(t)
	synctest.Test(t, func(t *testing.T) {
		account := silentAccount(t, static("http://"+pipeAddress))
		for timeout, want := range map[time.Duration]failure.Cause{
			shortWaits.response / 2: failure.Slow, time.Hour: failure.Unreachable,
		} {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			cause := failure.CauseOf(createSecret(ctx, account))
			cancel()
			if cause != want { // only the remedy for Slow is to raise the timeout
				t.Errorf("with a timeout of %s: %q", timeout, cause)
			}
		}
	})
}

func TestCauseOf_PrefersTheErrorCodeToTheStatus(t *testing.T) {
	for _, test := range []struct {
		status int
		code   string // "" for a response that the SDK cannot read
		want   failure.Cause
	}{
		{503, "ServiceUnavailable", failure.Failing},
		{500, "InternalServerError", failure.Failing},
		{503, "UnknownError", failure.Unreachable},
		{400, "ThrottlingException", failure.Busy},
		{400, "TooManyUpdates", failure.Busy},
		{429, "SomethingElse", failure.Busy},
		{400, "AccessDeniedException", failure.Unauthorised},
		{403, "ExpiredTokenException", failure.Unauthenticated},
		{400, "UnrecognizedClientException", failure.Unauthenticated},
		{400, "ResourceNotFoundException", failure.Other},
		{400, "ParameterNotFound", failure.Other},
		{400, "UnlistedException", failure.Rejected},
		{400, "KMSDisabledException", failure.Rejected},
		{429, "", failure.Busy},
		{502, "", failure.Unreachable},
		{200, "", failure.Intercepted},
		{403, "", failure.Intercepted},
		{404, "", failure.Intercepted},
	} {
		var inner error = &smithy.DeserializationError{Err: errors.New("not JSON")}
		if test.code != "" {
			inner = &smithy.GenericAPIError{Code: test.code, Message: "access denied, throttled, not found"}
		}
		err := &smithyhttp.ResponseError{
			Response: &smithyhttp.Response{Response: &http.Response{StatusCode: test.status}}, Err: inner,
		}
		if got := causeOf(t.Context(), err); got != test.want {
			t.Errorf("%d %s: %s, want %s", test.status, test.code, got, test.want)
		}
	}
}

func TestRedactError_KeepsTypesAndLeavesNoSecretInTheChain(t *testing.T) {
	const secret = "Zk3vQ8mTx1Wp9rLc2yHd"
	err := redactError(redact.New(secret), fmt.Errorf("sending %s: %w", secret, errors.Join(
		context.Canceled, errors.New(secret), &smithy.GenericAPIError{Code: "X", Message: secret},
		&EndpointError{Host: secret, Allowed: []string{secret}, sources: secret},
		&customEndpointError{secret, &WaitError{For: secret}},
		setting.Errors{{Problem: secret, Cause: errors.New(secret)}})))
	var check func(error)
	check = func(err error) {
		for ; err != nil; err = errors.Unwrap(err) {
			if leaktest.Shows(err.Error(), secret) {
				t.Errorf("%T shows the secret: %v", err, err)
			}
			if joined, ok := err.(interface{ Unwrap() []error }); ok {
				for _, inner := range joined.Unwrap() {
					check(inner)
				}
			}
		}
	}
	check(err)
	if !errors.Is(err, context.Canceled) || !hasErrorCode(err, "X") || !errors.As(err, new(*EndpointError)) ||
		!errors.As(err, new(*WaitError)) || !errors.As(err, new(setting.Errors)) {
		t.Errorf("a type is lost: %v", err)
	}
}
