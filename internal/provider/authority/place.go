package authority

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/run"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// place is where a store publishes, by what it means: a path cleaned, a name for its ARN, and the
// region of the provider where none is set. Two spellings of one place are one.
type place struct{ kind, name, region, account, secretID string }

// placeOf is the place of the store; the zero place while it is not known.
func placeOf(ctx context.Context, c *connection.Connections, s store) place {
	switch {
	case !s.placed:
		return place{}
	case s.kind == inFile:
		return place{kind: s.kind, name: wireshare.ResolvePath(s.place)}
	}
	at := s.home.from(inherited(ctx, c, s))
	region, account := at.Region, at.Account
	if s.region != "" {
		region = s.region
	}
	if s.kind == ssmParameter {
		return place{s.kind, parameterstore.Place(s.place, region), region, account, ""}
	}
	if own := secretsmanagerstore.AccountOf(s.place); own != "" {
		account = own
	}
	if own := secretsmanagerstore.RegionOf(s.place); own != "" && s.region == "" {
		region = own
	}
	return place{s.kind, secretsmanagerstore.Place(s.place, region), region, account, s.place}
}

// inherited are the region and the account of the provider, as far as they are known: the region
// also while STS is silent, for one place must not have two names in one run. Whoever reaches for
// the store gets the error.
func inherited(ctx context.Context, c *connection.Connections, s store) home {
	if c == nil || c.AWS == nil || len(c.AWS.Unknown()) > 0 {
		return home{}
	}
	opened, _ := c.AWS.OpenFor(ctx, s.ownRegion())
	if opened == nil {
		return home{}
	}
	return home{opened.Region(), opened.ID()}
}

// same says that both are one place. A region or an account that is not known tells nothing.
func (p place) same(q place) bool {
	if p.region == "" || q.region == "" {
		p.name, q.name = strings.TrimPrefix(p.name, p.region), strings.TrimPrefix(q.name, q.region)
	}
	return p.kind != "" && p.kind == q.kind && p.name == q.name &&
		(p.account == "" || q.account == "" || p.account == q.account) &&
		!secretsmanagerstore.Anew(p.secretID, q.secretID)
}

// String names the place with what it has inherited.
func (p place) String() string {
	text := p.kind + " " + cmp.Or(p.secretID, p.name)
	if p.region != "" {
		text += " in region " + p.region
	}
	if p.account != "" {
		text += " of account " + p.account
	}
	return text
}

// names are what the run knows the place by. The account is left out: two places too few are better
// than one that is deleted while it is kept.
func (p place) names() run.Names {
	if p.kind == "" {
		return nil
	}
	return run.Of(p.kind + " " + p.name)
}

// own are the names of the place with its account: what is gone in one account is there in another.
func (p place) own() run.Names {
	if p.kind == "" {
		return nil
	}
	return run.Of(p.kind + " " + p.name + " of account " + p.account)
}

// sameDir says that both name one directory, also through links. It is false while one of them is
// not known.
func sameDir(a, b types.String) bool { return bothAre(a, b, wireshare.ResolvePath) }

// bothAre says that both paths are known, and one text in the form.
func bothAre(a, b types.String, form func(string) string) bool {
	if a.IsNull() || a.IsUnknown() || b.IsNull() || b.IsUnknown() {
		return false
	}
	return form(tf.ExpandHome(a.ValueString())) == form(tf.ExpandHome(b.ValueString()))
}

// replaces says whether the change is a replacement. Adding or removing a value is none, what is
// not known yet is none, and neither is another spelling of the same directory.
func replaces(state, plan types.String) bool {
	if state.IsNull() || plan.IsNull() || plan.IsUnknown() {
		return false
	}
	return state.ValueString() != plan.ValueString() && !sameDir(state, plan)
}

func replacesIfOther(
	_ context.Context, req planmodifier.StringRequest,
	resp *stringplanmodifier.RequiresReplaceIfFuncResponse,
) {
	resp.RequiresReplace = replaces(req.StateValue, req.PlanValue)
}

// hostOf is the directory of the host, as a place where an authority may be.
func hostOf(m model) run.Names {
	if m.storeOnly() {
		return nil
	}
	return run.Of("host " + wireshare.ResolvePath(m.dir()))
}

// deploymentOf is what all authorities of a deployment are known by: there may be one, wherever it
// is held and published.
func deploymentOf(deployment string) run.Names { return run.Of("deployment " + deployment) }

// itself is one object of this resource, wherever it publishes; nil while that is not known.
func (m *model) itself() run.Names {
	if m.Deployment.ValueString() == "" || m.StateDir.IsUnknown() {
		return nil
	}
	if m.storeOnly() {
		return run.Of("deployment " + m.Deployment.ValueString() + " in a store")
	}
	return run.Of("deployment " + m.Deployment.ValueString() + " in " + wireshare.ResolvePath(m.dir()))
}

// isOther says that the new object is for another deployment, whose first day may be today.
func (m *model) isOther(replacement run.Replacement) bool {
	of := "deployment " + m.Deployment.ValueString() + " in "
	return len(replacement.Object) > 0 && !slices.ContainsFunc(replacement.Object,
		func(name string) bool { return strings.HasPrefix(name, of) })
}

// unnamed is an object of this resource whatever its deployment is.
func (m *model) unnamed() run.Names {
	if m.dir() == "" {
		return nil
	}
	return run.Of("an authority in " + wireshare.ResolvePath(m.dir()))
}

func ofDeployment(state model) string {
	return "An authority of deployment " + state.Deployment.ValueString()
}

func madeAnew(state model) diag.Diagnostic {
	return run.MakesAnew(ofDeployment(state), "authority",
		" If it is another host of the deployment, name the store of the first one in it.")
}
