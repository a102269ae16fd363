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

// source holds the arguments with which the data source and the ephemeral resource select a copy of
// the authority.
type source struct {
	Deployment types.String `tfsdk:"deployment"`
	Source     types.String `tfsdk:"source"`
	StateDir   types.String `tfsdk:"state_dir"`
	Store      types.Object `tfsdk:"store"`
}

// Descriptions that the data source and the ephemeral resource share.
const (
	fingerprintOfAuthority = "Fingerprint of the authority's public key."
	fingerprintOfPrevious  = "Fingerprint of the previous authority during a rotation."
)

// sourceFields returns the arguments that the data source and the ephemeral resource share.
func sourceFields() map[string]attrs.Field {
	store := storeField("The store to read, required with `published` only. Set exactly one kind. " +
		"Arguments for publishing are ignored.")
	store.Required = false
	return map[string]attrs.Field{
		"deployment": {Required: true, Checks: []validator.String{isDeployment()},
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
func (s source) validate() diag.Diagnostics {
	if s.Source.IsUnknown() {
		return nil
	}
	var diags diag.Diagnostics
	local := s.Source.ValueString() == sourceLocal
	for _, place := range []struct {
		attribute string
		value     attr.Value
		needed    bool
	}{{"state_dir", s.StateDir, local}, {"store", s.Store, !local}} {
		switch {
		case place.value.IsUnknown():
		case place.needed && place.value.IsNull():
			diags.Append(sourceArgumentMissing(place.attribute, s.Source.ValueString()))
		case !place.needed && !place.value.IsNull():
			diags.Append(sourceArgumentUnused(place.attribute, s.Source.ValueString()))
		}
	}
	return diags
}

// place says where the copy is, for messages.
func (s source) place() string {
	if s.Source.ValueString() == sourceLocal {
		return "state directory " + s.StateDir.ValueString()
	}
	return storeOf(s.Store).String()
}

// unknownSource names the unknown provider settings that prevent reading the copy.
func unknownSource(c *connection.Connections, s source) []string {
	if s.Source.ValueString() == sourceLocal {
		return nil
	}
	return unknownSettings(c, storeOf(s.Store))
}

// sideOf reads the public facts of the copy. It takes no lock and creates nothing.
func sideOf(
	ctx context.Context, c *connection.Connections, s source,
) (wireshare.Side, error) {
	ctx, cancel := context.WithTimeout(ctx, attrs.DefaultTimeout)
	defer cancel()
	c.Show(s.Deployment.ValueString())
	var side wireshare.Side
	var err error
	if s.Source.ValueString() == sourceLocal {
		side, err = wireshare.ObserveLocal(ctx, attrs.ExpandHome(s.StateDir.ValueString()),
			s.Deployment.ValueString())
	} else {
		side, err = wireshare.ObservePublished(ctx, open(ctx, c, storeOf(s.Store), ""),
			s.Deployment.ValueString())
	}
	if err == nil {
		err = side.Err()
	}
	return side, s.unreadable(err)
}

// readAuthority reads the copy with its private keys. It returns nil if no authority exists.
func readAuthority(
	ctx context.Context, c *connection.Connections, s source,
) (*wirecert.Authority, error) {
	ctx, cancel := context.WithTimeout(ctx, attrs.DefaultTimeout)
	defer cancel()
	deployment := s.Deployment.ValueString()
	c.Show(deployment)
	if s.Source.ValueString() == sourceLocal {
		held, err := wireshare.ReadLocal(ctx, attrs.ExpandHome(s.StateDir.ValueString()), deployment)
		return held, s.unreadable(err)
	}
	body, _, err := open(ctx, c, storeOf(s.Store), "").ReadAuthority(ctx)
	if errors.Is(err, wireshare.ErrNoAuthority) {
		return nil, nil
	}
	if err != nil {
		return nil, s.unreadable(err)
	}
	document, err := wireshare.DecodeDocument(body, deployment)
	if err != nil {
		return nil, s.unreadable(err)
	}
	return document.Authority, nil
}

func (s source) unreadable(err error) error {
	if err == nil {
		return nil
	}
	if s.Source.ValueString() == sourceLocal {
		return fmt.Errorf("%w: %w", wireshare.ErrLocalUnreadable, err)
	}
	return fmt.Errorf("%w: %w", wireshare.ErrPublishedUnreadable, err)
}

func sourceArgumentMissing(attribute, source string) diag.Diagnostic {
	return diag.NewAttributeErrorDiagnostic(path.Root(attribute), "Missing argument for this source",
		fmt.Sprintf("source = %q reads %s: set it.", source, attribute))
}

func sourceArgumentUnused(attribute, source string) diag.Diagnostic {
	return diag.NewAttributeErrorDiagnostic(path.Root(attribute), "Argument does not apply to this "+
		"source",
		fmt.Sprintf("source = %q does not read %s: remove it.", source, attribute))
}

func sourceExpired(source source, info wirecert.Info) diag.Diagnostic {
	return diag.NewErrorDiagnostic(summaryOf(wireshare.ErrExpired), fmt.Sprintf(
		"Authority %s in %s expired on %s. Rotate the authority with billet on the host that has it."+
			"\n\nSteps: %s", info.Fingerprint, source.place(), timestamp(info.NotAfter),
		situation.StartOver))
}

func readFailed(source source, err error) diag.Diagnostic {
	// The medium matters only for a deleted secret.
	run := situation.Run{Spelling: situation.Terraform, Medium: situation.AWS,
		Written: failure.NothingWritten, Remedy: causeOf(err)}
	if errors.Is(err, wirecert.ErrDeployment) {
		run.Remedy = "Check the deployment ID, and the place that is read. " + lifecycle.AskAboutWorkspace
	}
	message := run.Failure(quote(err), err)
	message.Facts = []advice.Fact{{Label: "Deployment", Value: source.Deployment.ValueString()},
		{Label: "Source", Value: source.place()}}
	return diag.NewErrorDiagnostic(summaryOf(err), message.String())
}

func noAuthority(source source) diag.Diagnostic {
	return diag.NewErrorDiagnostic("There is no authority to read", fmt.Sprintf(
		"Deployment %s: %s holds no authority, and an ephemeral resource never mints. %s",
		source.Deployment.ValueString(), source.place(), report.SameRunHint("outcome of the "+
			"billet_wire_authority")))
}
