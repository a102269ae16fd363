package authority

import (
	"cmp"
	"context"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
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

// sameDir says that both name one directory, also through links. It is false while one of them is
// not known.
func sameDir(a, b types.String) bool { return bothAre(a, b, wireshare.ResolvePath) }

// bothAre says that both paths are known, and one text in the form.
func bothAre(a, b types.String, form func(string) string) bool {
	if a.IsNull() || a.IsUnknown() || b.IsNull() || b.IsUnknown() {
		return false
	}
	return form(attrs.ExpandHome(a.ValueString())) == form(attrs.ExpandHome(b.ValueString()))
}

// replaces says whether the change is a replacement. Adding or removing a value is none, what is
// not known yet is none, and neither is another spelling of the same directory.
func replaces(state, plan types.String) bool {
	if state.IsNull() || plan.IsNull() || plan.IsUnknown() {
		return false
	}
	return state.ValueString() != plan.ValueString() && !sameDir(state, plan)
}

// ids omit the account, which may be unknown: a false conflict is safer than a missed conflict.
func (p place) ids() claims.IDs {
	if p.kind == "" {
		return nil
	}
	return claims.IDs{p.kind + " " + p.name}
}

// recordHome records the AWS account and region that the store has inherited from the provider.
func (op *operation) recordHome(ctx context.Context, s store, opened wireshare.Withdrawer) {
	if s.kind == inFile {
		return
	}
	op.private.Home = inherited(ctx, op.connections, s)
	if secret, ok := opened.(interface{ Account() string }); ok && op.private.Home.Account == "" &&
		secretsmanagerstore.AccountOf(s.place) == "" {
		op.private.Home.Account = secret.Account() // STS was skipped
	}
}
