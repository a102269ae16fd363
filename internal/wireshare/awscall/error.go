package awscall

import (
	"errors"
	"fmt"
	"strings"

	"github.com/aws/smithy-go"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// CheckLocation precedes every repair of a store, because a wrong input is more common than damage.
const CheckLocation = "Check the store's name, region and account"

// Error is one failed call.
type Error struct {
	// Call is the operation, such as "GetSecretValue".
	Call string
	// Subject names what the call was about, such as `secret "billet/ca"`.
	Subject string
	// Code and Message are the service's last response. Without a response, Code is empty and Message
	// is the transport's.
	Code, Message string
	// Attempts is how often the call was made, 0 if not known.
	Attempts int
	// Needs names the permissions that this call requires, and All names the permissions that a whole
	// publish requires. The message shows them if granting a permission may help, and shows All only
	// for the call that publishes.
	Needs, All string
	// SuspectTags are the keys of the tags to name if the service rejects the call's tags.
	SuspectTags []string

	endpointPrefix string
	key            Key
	err            error
}

// endpointResponse is a response that may have come from a custom endpoint.
type endpointResponse interface {
	error
	// EndpointPrefix names a custom endpoint and ends with a colon and a space, or is empty.
	EndpointPrefix() string
}

// Error names the call, the subject, the service's last response, the attempts, and the permission
// that may be missing or the remedy for an unusable KMS key, rejected tags or lag.
func (e *Error) Error() string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s on %s: %s", e.Call, e.Subject, e.endpointPrefix)
	if e.Code != "" {
		text.WriteString(e.Code + ": ")
	}
	text.WriteString(e.Message)
	if e.Attempts > 1 {
		fmt.Fprintf(&text, " (after %d attempts)", e.Attempts)
	}
	switch remedy := e.keyRemedy(); {
	case IsDenied(e) && IsExplicitDeny(e.Message):
		text.WriteString(". No grant overrides an explicit deny: use credentials that the policy " +
			"allows, or ask the policy's owner")
	case remedy != "":
		text.WriteString(remedy)
	case RejectsTags(e):
		text.WriteString("\n\n" + TagRemedy(e.SuspectTags))
	case MayBeLag(e):
		return strings.TrimSuffix(text.String(), ".") + ". " + LagAdvice
	case e.Needs != "" && (IsDenied(e) || e.namesKMSKey()):
		text.WriteString(". The call needs " + e.Needs)
		if e.All != "" && strings.HasPrefix(e.Call, "Put") {
			text.WriteString(". A publish needs " + e.All)
		}
	}
	return text.String()
}

// Unwrap returns the client's error.
func (e *Error) Unwrap() error { return e.err }

// namesKMSKey reports whether the service could not use the KMS key, perhaps for lack of a permission.
func (e *Error) namesKMSKey() bool {
	return e.Code == "DecryptionFailure" || e.Code == "EncryptionFailure" || e.Code == "InvalidKeyId" ||
		strings.HasPrefix(e.Code, "KMS")
}

// Site holds what the errors of one store have in common.
type Site struct {
	// Subject names the secret or parameter in messages.
	Subject string
	// Needs maps a call to the permissions that it requires.
	Needs map[string]string
	// All lists the permissions of a publish.
	All string
	// SuspectTags are the keys of the configured tags that the service is likely to reject.
	SuspectTags []string
	// Key is the configured KMS key, for a refusal that does not name its key.
	Key Key
}

// Fail returns an *Error for a call that ended with err. A nil err stays nil.
func (s Site) Fail(call string, err error) error {
	if err == nil {
		return nil
	}
	failed := &Error{
		Call: call, Subject: s.Subject, Needs: s.Needs[call], All: s.All, Message: err.Error(), err: err,
		SuspectTags: s.SuspectTags, key: s.Key,
	}
	if response, ok := errors.AsType[smithy.APIError](err); ok &&
		(response.ErrorCode() != "" || response.ErrorMessage() != "") {
		failed.Code, failed.Message = response.ErrorCode(), response.ErrorMessage()
		if custom, ok := errors.AsType[endpointResponse](err); ok {
			failed.endpointPrefix = custom.EndpointPrefix()
		}
	}
	if classified, ok := errors.AsType[*failure.Error](err); ok {
		failed.Attempts = classified.Attempts
	}
	return failed
}

// Code returns the service's error code, or "" if the service did not respond.
func Code(err error) string {
	if failed, ok := errors.AsType[*Error](err); ok {
		return failed.Code
	}
	if response, ok := errors.AsType[smithy.APIError](err); ok {
		return response.ErrorCode()
	}
	return ""
}

// IsDenied reports whether the service itself denied the call. failure.Unauthorised is wider: it also
// covers a gateway's 403 and a role that could not be renewed, neither of which is about this call.
func IsDenied(err error) bool { return strings.HasPrefix(Code(err), "AccessDenied") }

// IsValueDenied reports whether Secrets Manager denied the read of a secret's value.
func IsValueDenied(err error) bool {
	failed, ok := errors.AsType[*Error](err)
	return ok && failed.Call == "GetSecretValue" && IsDenied(err)
}

// IsExplicitDeny reports whether a denial's message blames a Deny statement. AWS uses the same error
// code as for a missing permission.
func IsExplicitDeny(message string) bool { return strings.Contains(message, "explicit deny") }

// Undetermined is the error for a failed write whose effect could not be read back.
func Undetermined(write, read error) error {
	if !failure.OutcomeOf(write).MayHaveWritten() {
		return fmt.Errorf("%w; the read after that call failed too: %w", write, read)
	}
	return fmt.Errorf("%w; could not determine whether the write took effect: %w", write, read)
}
