package awsclient

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"slices"

	"github.com/aws/smithy-go"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// errorCodes lists the error codes of AWS by cause. The HTTP status is 400 for most of them.
var errorCodes = map[failure.Cause][]string{
	failure.Unauthenticated: {
		"ExpiredToken", "ExpiredTokenException", "InvalidClientTokenId", "UnrecognizedClientException",
		"InvalidSignatureException", "SignatureDoesNotMatch", "MissingAuthenticationToken",
		"MissingAuthenticationTokenException", "IncompleteSignature", "RequestExpired",
		"InvalidIdentityToken", "InvalidAccessKeyId", "UnauthorizedException", "AuthFailure",
		// An SSO session that has expired.
		"InvalidGrantException", "InvalidClientException", "UnauthorizedClientException",
	},
	failure.Unauthorised: {
		"AccessDenied", "AccessDeniedException", "UnauthorizedOperation", "KMSAccessDeniedException",
	},
	failure.Busy: {
		"Throttling", "ThrottlingException", "ThrottledException", "TooManyRequestsException",
		"RequestLimitExceeded", "TooManyUpdates",
	},
	failure.Failing: {
		"InternalFailure", "InternalServerError", "InternalServiceError", "InternalServiceErrorException",
		"ServiceUnavailable", "ServiceUnavailableException",
	},
	// These codes mean "not found". They are listed so that their HTTP status 400 does not classify
	// them as Rejected, because only the store knows whether a missing object is a failure.
	failure.Other:   {"ResourceNotFoundException", "ParameterNotFound", "ParameterVersionNotFound", "InvalidResourceId"},
	failure.Slow:    {"RequestTimeout"},
	failure.Changed: {"ResourceExistsException", "ParameterAlreadyExists"},
	failure.Rejected: {
		"LimitExceededException", "ParameterLimitExceeded", "ValidationException",
		"MalformedPolicyDocumentException", "EncryptionFailure", "PackedPolicyTooLarge",
		"InvalidRequestException", "InvalidParameterException", "ParameterMaxVersionLimitExceeded",
	},
}

// causeOf classifies the SDK's error for a request that was made with ctx.
func causeOf(ctx context.Context, err error) failure.Cause {
	if classified, ok := errors.AsType[*failure.Error](err); ok {
		return classified.Cause
	}
	cause := failure.CauseOf(err)
	if _, timedOut := errors.AsType[*WaitError](err); timedOut || cause == failure.Slow {
		// Report Slow only if the caller's deadline expired. The remedy for Slow is to raise the
		// timeout, which does not affect this package's fixed time limits or the SDK's.
		if errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
			return failure.Slow
		}
		return failure.Unreachable
	}
	if cause == failure.Cancelled || cause == failure.Exhausted {
		return cause
	}
	if responded := responseCause(err); responded != failure.Other {
		return responded
	}
	return cause
}

// responseCause prefers the error code to the HTTP status. An error code proves that the service
// was reached, whereas a gateway could return the same status.
func responseCause(err error) failure.Cause {
	code := errorCode(err)
	for cause, codes := range errorCodes {
		if slices.Contains(codes, code) {
			return cause
		}
	}
	cause := failure.CauseOfStatus(httpStatus(err))
	// The SDK can parse every AWS error response, so an unparsable response came from an intermediary.
	if _, unreadable := errors.AsType[*smithy.DeserializationError](err); unreadable {
		switch cause {
		case failure.Other, failure.Rejected, failure.Unauthenticated, failure.Unauthorised:
			return failure.Intercepted
		default:
		}
	}
	return cause
}

// outcomeOf returns the outcome of one failed attempt. Only the lack of a connection proves that
// nothing was sent, and only a 4xx response of the service, or any 429, proves a refusal.
func outcomeOf(err error) failure.Outcome {
	switch status := httpStatus(err); {
	case neverSent(err):
		return failure.NotSent
	case status == http.StatusTooManyRequests,
		status >= http.StatusBadRequest && status < http.StatusInternalServerError && errorCode(err) != "":
		return failure.Refused
	}
	return failure.Unknown
}

func neverSent(err error) bool {
	var (
		credentials *CredentialsError
		blocked     *EndpointError
		proxy       *failure.ProxyError
		certificate *tls.CertificateVerificationError
		timeout     *WaitError
		network     *net.OpError
	)
	return errors.As(err, &credentials) || errors.As(err, &blocked) || errors.As(err, &proxy) ||
		errors.As(err, &certificate) || errors.As(err, &timeout) && !timeout.connected ||
		errors.As(err, &network) && (network.Op == "dial" || network.Op == "proxyconnect")
}

// errorCode returns "" if err holds no response of AWS.
func errorCode(err error) string {
	if response, ok := errors.AsType[smithy.APIError](err); ok {
		return response.ErrorCode()
	}
	return ""
}

// httpStatus returns 0 if err holds no response.
func httpStatus(err error) int {
	var response interface{ HTTPStatusCode() int }
	if errors.As(err, &response) {
		return response.HTTPStatusCode()
	}
	return 0
}
