package awscall

import (
	"strings"
	"testing"

	"github.com/aws/smithy-go"
)

func TestKeyStateOf_ReadsTheMessageOfKMS(t *testing.T) {
	const key = "arn:aws-us-gov:kms:us-gov-west-1:123456789012:key/mrk-12ab"
	const cancel = "aws kms cancel-key-deletion --key-id mrk-12ab --region us-gov-west-1\n"
	const deleted = "same response for a deleted key"
	site := Site{Subject: `secret "x"`, Needs: map[string]string{"Get": "kms:Decrypt"}}
	for _, test := range []struct {
		code, message string
		want          KeyState
		advice        string
	}{
		{"InvalidKeyId", key + " is pending deletion. (Service: AWSKMS)", KeyPendingDeletion, cancel},
		{"DecryptionFailure", "Secrets Manager can't decrypt the secret value: " + key + " is pending deletion.",
			KeyPendingDeletion, cancel},
		{"PreconditionNotMetException", key + " is pending deletion.", KeyPendingDeletion, cancel},
		{"KMSInvalidStateException", "the key is pending deletion", KeyPendingDeletion, "--key-id KEY_ID\n"},
		{"InvalidKeyId", key + " is disabled.", KeyDisabled, "aws kms enable-key --key-id mrk-12ab"},
		{"InvalidKeyId", "Key '" + key + "' does not exist", KeyNotFound, "publish to a new store"},
		{"AccessDeniedException", "not authorized to perform kms:Decrypt on " + key, KeyUsable, "needs kms:Decrypt"},
		{"InvalidKeyId", "Alias arn:aws:kms:eu-west-1:123456789012:alias/a/b is not found.", KeyNotFound, "Check the name"},
		{"InvalidParameterException", "The operation failed because of an invalid KMS key: Invalid keyId",
			KeyNotFound, "Check the name"},
		{"AccessDeniedException", "Access to KMS is not allowed", KeyDenied, deleted},
		{"DecryptionFailure", "The ciphertext refers to a KMS key that does not exist", KeyDenied, deleted},
		{"AccessDeniedException", "ci is not authorized to perform: kms:Decrypt on the resource associated with " +
			"this ciphertext because the resource does not exist in this Region", KeyDenied, deleted},
		{"AccessDeniedException", "ci is not authorized to perform: kms:Decrypt with an explicit deny",
			KeyDenied, "No grant overrides"},
		{"InvalidRequestException", "the secret is pending deletion", KeyUsable, ""},
	} {
		err := site.Fail("Get", &smithy.GenericAPIError{Code: test.code, Message: test.message})
		if got := KeyStateOf(err); got != test.want || !strings.Contains(err.Error(), test.advice) ||
			got != KeyUsable && got != KeyDenied && strings.Contains(err.Error(), "kms:Decrypt") {
			t.Errorf("state %d, want %d and %q in: %v", got, test.want, test.advice, err)
		}
	}
}
