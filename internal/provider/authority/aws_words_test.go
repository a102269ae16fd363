package authority

import (
	"fmt"
	"testing"

	"github.com/aws/smithy-go"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

func TestGolden_AdviceForTheWordsOfAWSIsUnchanged(t *testing.T) {
	_, storeOnly, _ := exampleStates()
	const (
		denied  = "AccessDeniedException"
		trailer = " (Service: AWSKMS; Status Code: 400; Error Code: %s; Request ID: " +
			"00000000-0000-4000-8000-000000000000; Proxy: null)"
	)
	site := awscall.Site{Subject: `secret "billet/ca" in region eu-west-1`,
		SuspectTags: []string{"cost", "owners", "team", "users", "zones"},
		Needs: map[string]string{
			"CreateSecret": "secretsmanager:CreateSecret, and kms:GenerateDataKey and kms:Decrypt",
			"GetSecretValue": "secretsmanager:GetSecretValue on the secret, and kms:Decrypt on a customer " +
				"managed key",
		}}
	response := func(call string, cause failure.Cause, code, message string) error {
		return site.Fail(call, &failure.Error{Cause: cause, Outcome: failure.Refused,
			Err: &smithy.GenericAPIError{Code: code, Message: message}})
	}
	write := func(err error) diag.Diagnostic {
		return operationFailedDiagnostic(storeOnly, storeOnly, fmt.Errorf("%w: %w", wireshare.ErrNotPublished, err))
	}
	diags := []diag.Diagnostic{
		tagsMayBeRejectedWarning(storeID{kind: kindSecretsManager, name: "billet/ca", region: "eu-west-1"}, []string{"team"}),
		write(response("CreateSecret", failure.Rejected, "InvalidRequestException", "Request rejected by the "+
			"downstream tagging service. Please check that you're only using allowed characters.")),
		write(response("CreateSecret", failure.Unauthorised, denied, "Access to KMS is not allowed")),
		operationFailedDiagnostic(storeOnly, storeOnly, &wireshare.Refusal{Err: wireshare.ErrPublishedUnreadable,
			Cause: response("GetSecretValue", failure.Unauthorised, denied, "The ciphertext refers to a "+
				"customer master key that does not exist, does not exist in this region, or you are not "+
				"allowed to access."+fmt.Sprintf(trailer, denied))}),
	}
	site.Subject = `parameter "/billet/node-wire-authority" in region eu-west-1`
	storeOnly.Store = newStoreObject(kindSSMParameter, "/billet", types.StringNull())
	unknownAlias := response("PutParameter", failure.Rejected, "InvalidKeyId",
		"Alias arn:aws:kms:eu-west-1:123456789012:alias/bilet is not found."+fmt.Sprintf(trailer, "NotFoundException"))
	golden.Check(t, "authority_aws_words", append(diags, write(unknownAlias),
		settingsFailedDiagnostic(storeOnly.store(), &kmsKeyChangeError{unknownAlias, "alias/old"})))
}
