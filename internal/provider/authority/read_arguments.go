package authority

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

const (
	sourceLocal     = "local"
	sourcePublished = "published"
)

// readArguments holds the arguments with which the data source and the ephemeral resource select a
// copy of the authority.
type readArguments struct {
	Deployment types.String `tfsdk:"deployment"`
	Source     types.String `tfsdk:"source"`
	StateDir   types.String `tfsdk:"state_dir"`
	Store      types.Object `tfsdk:"store"`
}

// Descriptions that the data source and the ephemeral resource share.
const (
	fingerprintDescription         = "Fingerprint of the authority's public key."
	previousFingerprintDescription = "Fingerprint of the previous authority during a rotation."
)

// readArgumentFields returns the arguments that the data source and the ephemeral resource share.
func readArgumentFields() map[string]attrs.Field {
	store := storeSchemaField(
		"The store to read, required with `published` only. Set exactly one kind. " +
			"Arguments for publishing are ignored.")
	store.Required = false
	return map[string]attrs.Field{
		"deployment": {Required: true, Checks: []validator.String{deploymentValidator()},
			Description: deploymentDescription},
		"source": {Required: true, Checks: []validator.String{
			attrs.OneOf(sourceLocal, sourcePublished)},
			Description: "`local` reads `state_dir`; `published` reads `store`."},
		"state_dir": {Checks: []validator.String{attrs.AbsolutePath()},
			Description: "billet's state directory, absolute or starting with `~/`. Required with " +
				"`local` only."},
		"store": store,
	}
}

// validate requires state_dir for the local source and store for the published source, and refuses
// the other argument. Terraform validates unknown values again once they are known.
func (args readArguments) validate() diag.Diagnostics {
	if args.Source.IsUnknown() {
		return nil
	}
	var diags diag.Diagnostics
	local := args.Source.ValueString() == sourceLocal
	for _, place := range []struct {
		attribute string
		value     attr.Value
		needed    bool
	}{{"state_dir", args.StateDir, local}, {"store", args.Store, !local}} {
		switch {
		case place.value.IsUnknown():
		case place.needed && place.value.IsNull():
			diags.Append(sourceArgumentMissingDiagnostic(place.attribute, args.Source.ValueString()))
		case !place.needed && !place.value.IsNull():
			diags.Append(sourceArgumentUnusedDiagnostic(place.attribute, args.Source.ValueString()))
		}
	}
	return diags
}

// describeLocation says where the copy is, for messages.
func (args readArguments) describeLocation() string {
	if args.Source.ValueString() == sourceLocal {
		return "state directory " + args.StateDir.ValueString()
	}
	return parseStoreArgument(args.Store).String()
}

// unknownAWSSettingsForRead names the unknown provider settings that prevent reading the copy.
func unknownAWSSettingsForRead(connections *connection.Connections, args readArguments) []string {
	if args.Source.ValueString() == sourceLocal {
		return nil
	}
	return unknownAWSSettings(connections, parseStoreArgument(args.Store))
}

// readAuthorityWithoutKeys reads the public facts of the copy. It takes no lock and creates
// nothing.
func readAuthorityWithoutKeys(
	ctx context.Context, connections *connection.Connections, args readArguments,
) (wireshare.Side, error) {
	ctx, cancel := context.WithTimeout(ctx, attrs.DefaultTimeout)
	defer cancel()
	connections.Show(args.Deployment.ValueString())
	var side wireshare.Side
	var err error
	if args.Source.ValueString() == sourceLocal {
		side, err = wireshare.ObserveLocal(ctx, attrs.ExpandHome(args.StateDir.ValueString()),
			args.Deployment.ValueString())
	} else {
		side, err = wireshare.ObservePublished(ctx,
			openStore(ctx, connections, parseStoreArgument(args.Store), ""), args.Deployment.ValueString())
	}
	if err == nil {
		err = side.Err()
	}
	return side, args.wrapAsUnreadable(err)
}

// readAuthorityWithKeys reads the copy with its private keys. It returns nil if no authority
// exists.
func readAuthorityWithKeys(
	ctx context.Context, connections *connection.Connections, args readArguments,
) (*wirecert.Authority, error) {
	ctx, cancel := context.WithTimeout(ctx, attrs.DefaultTimeout)
	defer cancel()
	deployment := args.Deployment.ValueString()
	connections.Show(deployment)
	if args.Source.ValueString() == sourceLocal {
		held, err := wireshare.ReadLocal(ctx, attrs.ExpandHome(args.StateDir.ValueString()), deployment)
		return held, args.wrapAsUnreadable(err)
	}
	body, _, err := openStore(ctx, connections, parseStoreArgument(args.Store), "").ReadAuthority(ctx)
	if errors.Is(err, wireshare.ErrNoAuthority) {
		return nil, nil
	}
	if err != nil {
		return nil, args.wrapAsUnreadable(err)
	}
	document, err := wireshare.DecodeDocument(body, deployment)
	if err != nil {
		return nil, args.wrapAsUnreadable(err)
	}
	return document.Authority, nil
}

func (args readArguments) wrapAsUnreadable(err error) error {
	if err == nil {
		return nil
	}
	if args.Source.ValueString() == sourceLocal {
		return fmt.Errorf("%w: %w", wireshare.ErrLocalUnreadable, err)
	}
	return fmt.Errorf("%w: %w", wireshare.ErrPublishedUnreadable, err)
}

func sourceArgumentMissingDiagnostic(attribute, source string) diag.Diagnostic {
	return diag.NewAttributeErrorDiagnostic(path.Root(attribute), "Missing argument for this source",
		fmt.Sprintf("source = %q reads %s: set it.", source, attribute))
}

func sourceArgumentUnusedDiagnostic(attribute, source string) diag.Diagnostic {
	return diag.NewAttributeErrorDiagnostic(path.Root(attribute), "Argument does not apply to this "+
		"source",
		fmt.Sprintf("source = %q does not read %s: remove it.", source, attribute))
}

func authorityExpiredDiagnostic(args readArguments, info wirecert.Info) diag.Diagnostic {
	return diag.NewErrorDiagnostic(summaryOf(wireshare.ErrExpired), fmt.Sprintf(
		"Authority %s in %s expired on %s. Rotate the authority with billet on the host that has it."+
			"\n\nSteps: %s", info.Fingerprint, args.describeLocation(), formatTimestamp(info.NotAfter),
		situation.StartOver))
}

func readFailedDiagnostic(args readArguments, err error) diag.Diagnostic {
	// The medium matters only for a deleted secret.
	run := situation.Run{Spelling: situation.Terraform, Medium: situation.AWS,
		Written: failure.NothingWritten, Remedy: explainCause(err)}
	if errors.Is(err, wirecert.ErrDeployment) {
		run.Remedy = "Check the deployment ID, and the place that is read. " +
			lifecycle.CheckWorkspaceAdvice
	}
	message := run.Failure(causeParagraph(err), err)
	message.Facts = []advice.Fact{{Label: "Deployment", Value: args.Deployment.ValueString()},
		{Label: "Source", Value: args.describeLocation()}}
	return diag.NewErrorDiagnostic(summaryOf(err), message.String())
}

func noAuthorityDiagnostic(args readArguments) diag.Diagnostic {
	return diag.NewErrorDiagnostic("There is no authority to read", fmt.Sprintf(
		"Deployment %s: %s holds no authority, and an ephemeral resource never mints. %s",
		args.Deployment.ValueString(), args.describeLocation(), report.SameRunHint("outcome of the "+
			"billet_wire_authority")))
}
