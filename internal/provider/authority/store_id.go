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

// storeID identifies a store regardless of spelling: paths are resolved, an ARN is reduced to its
// name, and the region and account are filled in.
type storeID struct{ kind, name, region, account, secretID string }

// resolveStoreID returns the zero ID while the store's location is unknown.
func resolveStoreID(ctx context.Context, c *connection.Connections, s store) storeID {
	if !s.locationKnown || s.kind == inFile {
		return s.idIn(awsScope{})
	}
	return s.idIn(providerScope(ctx, c, s))
}

// idIn is resolveStoreID for a provider with the given region and account.
func (s store) idIn(provider awsScope) storeID {
	switch {
	case !s.locationKnown:
		return storeID{}
	case s.kind == inFile:
		return storeID{kind: s.kind, name: wireshare.ResolvePath(s.place)}
	}
	at := s.appliedScope.orCurrent(provider)
	region, account := at.Region, at.Account
	if s.region != "" {
		region = s.region
	}
	if s.kind == ssmParameter {
		return storeID{s.kind, parameterstore.Place(s.place, region), region, account, ""}
	}
	if own := secretsmanagerstore.AccountOf(s.place); own != "" {
		account = own
	}
	if own := secretsmanagerstore.RegionOf(s.place); own != "" && s.region == "" {
		region = own
	}
	return storeID{s.kind, secretsmanagerstore.Place(s.place, region), region, account, s.place}
}

// providerScope returns the provider's region and account, where known. The region is returned even
// if STS fails, so that a store keeps one ID throughout a run. open reports the error.
func providerScope(ctx context.Context, c *connection.Connections, s store) awsScope {
	if c == nil || c.AWS == nil || len(c.AWS.Unknown()) > 0 {
		return awsScope{}
	}
	opened, _ := c.AWS.OpenFor(ctx, s.ownRegion())
	if opened == nil {
		return awsScope{}
	}
	return awsScope{opened.Region(), opened.ID()}
}

// same reports whether two IDs can name the same store. An unknown region or account matches.
func (id storeID) same(other storeID) bool {
	if id.region == "" || other.region == "" {
		id.name, other.name = strings.TrimPrefix(id.name, id.region), strings.TrimPrefix(other.name,
			other.region)
	}
	return id.kind != "" && id.kind == other.kind && id.name == other.name &&
		(id.account == "" || other.account == "" || id.account == other.account) &&
		!secretsmanagerstore.IsRecreated(id.secretID, other.secretID)
}

// String names the store with its region and account.
func (id storeID) String() string {
	text := id.kind + " " + cmp.Or(id.secretID, strings.TrimPrefix(id.name, id.region))
	if id.region != "" {
		text += " in region " + id.region
	}
	if id.account != "" {
		text += " of account " + id.account
	}
	return text
}

// sameDir reports whether two known paths name the same directory, following symbolic links.
func sameDir(a, b types.String) bool { return equalPaths(a, b, wireshare.ResolvePath) }

// equalPaths reports whether both paths are known and equal after normalization.
func equalPaths(a, b types.String, normalize func(string) string) bool {
	if a.IsNull() || a.IsUnknown() || b.IsNull() || b.IsUnknown() {
		return false
	}
	return normalize(attrs.ExpandHome(a.ValueString())) == normalize(attrs.ExpandHome(b.ValueString()))
}

// replaces reports whether a change replaces the resource. Adding or removing a value, an unknown
// value, and a new spelling of the same directory do not.
func replaces(state, plan types.String) bool {
	if state.IsNull() || plan.IsNull() || plan.IsUnknown() {
		return false
	}
	return state.ValueString() != plan.ValueString() && !sameDir(state, plan)
}

// ids returns the store's claim IDs. They omit the account, which may be unknown: a false conflict
// is safer than a missed conflict.
func (id storeID) ids() claims.IDs {
	if id.kind == "" {
		return nil
	}
	return claims.IDs{id.kind + " " + id.name}
}

// recordScope records the AWS account and region that the store inherited from the provider.
func (op *operation) recordScope(ctx context.Context, s store, opened wireshare.Deleter) {
	if s.kind == inFile {
		return
	}
	op.private.Home = providerScope(ctx, op.connections, s)
	if secret, ok := opened.(interface{ Account() string }); ok && op.private.Home.Account == "" &&
		secretsmanagerstore.AccountOf(s.place) == "" {
		op.private.Home.Account = secret.Account() // STS was skipped
	}
}
