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
	awsSecretVersion = lifecycle.MoveSource{Provider: "hashicorp/aws",
		Types: []string{"aws_secretsmanager_secret_version"}}
	awsParameter = lifecycle.MoveSource{Provider: "hashicorp/aws",
		Types: []string{"aws_ssm_parameter"}}
)

// movedAuthority is the published authority as the state of a moved block's source describes it.
type movedAuthority struct {
	kind, place string
	// region is null if place is an ARN. The source's provider may have used a different region than
	// this provider.
	region types.String
	// account owns the store. Without this record, credentials for a different account would publish
	// a second copy there.
	account string
	// document holds private keys. It is empty if the source used a write-only argument.
	document string
	// kmsKeyID is a parameter's KMS key, or empty for the account's default key. The move keeps the
	// key so that the plan shows if the configuration omits it.
	kmsKeyID string
}

// MoveState takes over a published authority from a hashicorp/aws resource. The source's state has
// no state directory, and no deployment if the document was write-only. Those arguments stay null.
// The first plan takes them from the configuration, compares the host with the store, and changes
// only the state.
func (r *authority) MoveState(context.Context) []resource.StateMover {
	return lifecycle.Movers(
		lifecycle.Movable[movedAuthority]{MoveSource: awsSecretVersion, Read: authorityOfSecret},
		lifecycle.Movable[movedAuthority]{MoveSource: awsParameter, Read: authorityOfParameter},
	)
}

func authorityOfSecret(state lifecycle.RawObject) movedAuthority {
	place, region := state.Text("secret_id"), regionOf(state)
	if arn.IsARN(place) {
		region = types.StringNull()
	}
	return movedAuthority{kind: secretsManager, place: place, region: region,
		account: sourceOf(state).AccountID, document: state.Text("secret_string")}
}

func authorityOfParameter(state lifecycle.RawObject) movedAuthority {
	prefix, ok := strings.CutSuffix(state.Text("name"), parameterstore.Leaf)
	if !ok {
		prefix = ""
	}
	return movedAuthority{kind: ssmParameter, place: prefix, region: regionOf(state),
		account: sourceOf(state).AccountID, document: state.Text("value"),
		kmsKeyID: strings.TrimPrefix(state.Text("key_id"), "alias/aws/ssm")}
}

func regionOf(state lifecycle.RawObject) types.String {
	return attrs.OrNull(sourceOf(state).Region)
}

// sourceOf returns the ARN of the source resource, or the zero ARN if it is missing or malformed.
func sourceOf(state lifecycle.RawObject) arn.ARN {
	parsed, _ := arn.Parse(state.Text("arn"))
	return parsed
}

func (m movedAuthority) Into(
	ctx context.Context, source string, resp *resource.MoveStateResponse,
) diag.Diagnostics {
	var found validator.StringResponse
	isStorePlace(m.kind).ValidateString(ctx, validator.StringRequest{
		ConfigValue: types.StringValue(m.place),
	}, &found)
	if found.Diagnostics.HasError() {
		return report.One(storeNotMovable(source))
	}
	side, deployment, err := m.published()
	if err != nil {
		return report.One(documentNotMovable(source, err))
	}
	diags := lifecycle.TakeOver(ctx, &resp.TargetState, map[string]any{
		"store": withKMSKey(storeValue(m.kind, m.place, m.region), m.kind, m.kmsKeyID)})
	private := privateState{Home: awsScope{Account: m.account}}
	var state model
	diags.Append(attrs.Get(ctx, resp.TargetState, &state)...)
	state.Outcome = types.StringValue(string(wireshare.OutcomeAlreadyHeld))
	if side.State == wireshare.Whole {
		state.Deployment = types.StringValue(deployment)
		state.Fingerprint = types.StringValue(side.Info.Fingerprint)
		private.AppliedPrevious = &side.Info.PreviousFingerprint
		state.observe(wireshare.Observation{Published: side})
	}
	diags.Append(resp.TargetState.Set(ctx, attrs.Whole(ctx, state))...)
	diags.Append(lifecycle.Identify(ctx, resp.TargetIdentity, state.identity())...)
	return append(diags, private.Save(ctx, resp.TargetPrivate)...)
}

// published decodes the document from the source's state. Without a document, the results are zero.
func (m movedAuthority) published() (side wireshare.Side, deployment string, err error) {
	if m.document == "" {
		return side, "", nil
	}
	if deployment, err = wireshare.DeploymentOf([]byte(m.document)); err != nil {
		return side, "", err
	}
	document, err := wireshare.DecodeDocument([]byte(m.document), deployment)
	if err != nil {
		return side, "", err
	}
	return wireshare.Side{
		State: wireshare.Whole, Info: document.Authority.Info(), PublishedAt: document.PublishedAt,
	}, deployment, nil
}

func storeNotMovable(source string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The state of the moved resource names no store", fmt.Sprintf(
		"The %s has no usable store name: a secret version needs secret_id, and a parameter must be "+
			"named PREFIX%s. Nothing was written.\n\nReplace the moved block with a removed block "+
			"(destroy = false), and import the authority.", source, parameterstore.Leaf))
}

func documentNotMovable(source string, err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The moved resource holds no published authority", fmt.Sprintf(
		"The value of the %s is not a billet authority document, and the provider never overwrites "+
			"other formats. Nothing was written.\n\nReplace the moved block with a removed block "+
			"(destroy = false), and set store to a new secret or parameter. Before applying, publish the "+
			"existing authority there with terraform-provider-billet publish on a "+
			"controller.\n\nCause: %s", source, err))
}
