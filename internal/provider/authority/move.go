package authority

import (
	"context"
	"fmt"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
)

var (
	awsSecretVersionMoveSource = lifecycle.MoveSource{Provider: "hashicorp/aws",
		ResourceTypes: []string{"aws_secretsmanager_secret_version"}}
	awsParameterMoveSource = lifecycle.MoveSource{Provider: "hashicorp/aws",
		ResourceTypes: []string{"aws_ssm_parameter"}}
)

// movedAuthority is the published authority as the state of a moved block's source describes it.
type movedAuthority struct {
	storeKind, storeName string
	// region is null if storeName is an ARN. The source's provider may have used a different region
	// than this provider.
	region types.String
	// account owns the store. Without this record, credentials for a different account would publish
	// a second copy there.
	account string
	// publishedDocument holds private keys. It is empty if the source used a write-only argument.
	publishedDocument string
	// kmsKeyID is a parameter's KMS key, or empty for the account's default key. The move keeps the
	// key so that the plan shows if the configuration omits it.
	kmsKeyID string
}

// MoveState takes over a published authority from a hashicorp/aws resource. The source's state has
// no state directory, and no deployment if the document was write-only. Those arguments stay null.
// The first plan takes them from the configuration, compares the host with the store, and changes
// only the state.
func (r *authorityResource) MoveState(context.Context) []resource.StateMover {
	return lifecycle.StateMovers(
		lifecycle.MoveDecoder[movedAuthority]{
			MoveSource: awsSecretVersionMoveSource, Decode: decodeSecretVersionState,
		},
		lifecycle.MoveDecoder[movedAuthority]{
			MoveSource: awsParameterMoveSource, Decode: decodeParameterState,
		},
	)
}

func decodeSecretVersionState(state lifecycle.RawObject) movedAuthority {
	place, region := state.StringAttribute("secret_id"), regionOf(state)
	if arn.IsARN(place) {
		region = types.StringNull()
	}
	return movedAuthority{storeKind: kindSecretsManager, storeName: place, region: region,
		account: arnOf(state).AccountID, publishedDocument: state.StringAttribute("secret_string")}
}

func decodeParameterState(state lifecycle.RawObject) movedAuthority {
	prefix, ok := strings.CutSuffix(state.StringAttribute("name"), parameterstore.Leaf)
	if !ok {
		prefix = ""
	}
	return movedAuthority{storeKind: kindSSMParameter, storeName: prefix, region: regionOf(state),
		account: arnOf(state).AccountID, publishedDocument: state.StringAttribute("value"),
		kmsKeyID: strings.TrimPrefix(state.StringAttribute("key_id"), "alias/aws/ssm")}
}

func regionOf(state lifecycle.RawObject) types.String {
	return attrs.OrNull(arnOf(state).Region)
}

// arnOf returns the ARN of the source resource, or the zero ARN if it is missing or malformed.
func arnOf(state lifecycle.RawObject) arn.ARN {
	parsed, _ := arn.Parse(state.StringAttribute("arn"))
	return parsed
}

func (m movedAuthority) WriteTargetState(
	ctx context.Context, source string, resp *resource.MoveStateResponse,
) diag.Diagnostics {
	var found validator.StringResponse
	storeNameValidator(m.storeKind).ValidateString(ctx, validator.StringRequest{
		ConfigValue: types.StringValue(m.storeName),
	}, &found)
	if found.Diagnostics.HasError() {
		return report.One(storeNotMovableDiagnostic(source))
	}
	side, deployment, err := m.decodeDocument()
	if err != nil {
		return report.One(documentNotMovableDiagnostic(source, err))
	}
	diags := lifecycle.SetStateWithDefaults(ctx, &resp.TargetState, map[string]any{
		"store": withKMSKey(newStoreObject(m.storeKind, m.storeName, m.region), m.storeKind, m.kmsKeyID)})
	private := privateState{AppliedAWSScope: awsScope{Account: m.account}}
	var state model
	diags.Append(attrs.Get(ctx, resp.TargetState, &state)...)
	state.Outcome = types.StringValue(string(wireshare.OutcomeAlreadyHeld))
	if side.State == wireshare.Whole {
		state.Deployment = types.StringValue(deployment)
		state.Fingerprint = types.StringValue(side.Info.Fingerprint)
		private.PreviousAuthorityAtApply = &side.Info.PreviousFingerprint
		state.setFromObservation(wireshare.Observation{Published: side})
	}
	diags.Append(resp.TargetState.Set(ctx, attrs.Whole(ctx, state))...)
	diags.Append(lifecycle.SetIdentity(ctx, resp.TargetIdentity, state.identity())...)
	return append(diags, private.Save(ctx, resp.TargetPrivate)...)
}

// decodeDocument decodes the document from the source's state. Without a document, the results are
// zero.
func (m movedAuthority) decodeDocument() (side wireshare.Side, deployment string, err error) {
	if m.publishedDocument == "" {
		return side, "", nil
	}
	if deployment, err = wireshare.DeploymentOf([]byte(m.publishedDocument)); err != nil {
		return side, "", err
	}
	document, err := wireshare.DecodeDocument([]byte(m.publishedDocument), deployment)
	if err != nil {
		return side, "", err
	}
	return wireshare.Side{
		State: wireshare.Whole, Info: document.Authority.Info(), PublishedAt: document.PublishedAt,
	}, deployment, nil
}

func storeNotMovableDiagnostic(source string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The state of the moved resource names no store", fmt.Sprintf(
		"The %s has no usable store name: a secret version needs secret_id, and a parameter must be "+
			"named PREFIX%s. Nothing was written.\n\nReplace the moved block with a removed block "+
			"(destroy = false), and import the authority.", source, parameterstore.Leaf))
}

func documentNotMovableDiagnostic(source string, err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The moved resource holds no published authority", fmt.Sprintf(
		"The value of the %s is not a billet authority document, and the provider never overwrites "+
			"other formats. Nothing was written.\n\nReplace the moved block with a removed block "+
			"(destroy = false), and set store to a new secret or parameter. Before applying, publish the "+
			"existing authority there with terraform-provider-billet publish on a "+
			"controller.\n\nCause: %s", source, err))
}
