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
func resolveStoreID(
	ctx context.Context, connections *connection.Connections, s storeArgument,
) storeID {
	if !s.locationKnown || s.kind == kindFile {
		return s.idInAWSScope(awsScope{})
	}
	return s.idInAWSScope(providerAWSScope(ctx, connections, s))
}

// idInAWSScope is resolveStoreID for a provider with the given region and account.
func (s storeArgument) idInAWSScope(provider awsScope) storeID {
	switch {
	case !s.locationKnown:
		return storeID{}
	case s.kind == kindFile:
		return storeID{kind: s.kind, name: wireshare.ResolvePath(s.name)}
	}
	scope := s.appliedAWSScope.withDefaultsFrom(provider)
	region, account := scope.Region, scope.Account
	if s.region != "" {
		region = s.region
	}
	if s.kind == kindSSMParameter {
		return storeID{s.kind, parameterstore.Place(s.name, region), region, account, ""}
	}
	if own := secretsmanagerstore.AccountOf(s.name); own != "" {
		account = own
	}
	if own := secretsmanagerstore.RegionOf(s.name); own != "" && s.region == "" {
		region = own
	}
	return storeID{s.kind, secretsmanagerstore.Place(s.name, region), region, account, s.name}
}

// providerAWSScope returns the provider's region and account, where known. The region is returned
// even if STS fails, so that a store keeps one ID throughout a run. openStore reports the error.
func providerAWSScope(
	ctx context.Context, connections *connection.Connections, s storeArgument,
) awsScope {
	if connections == nil || connections.AWS == nil || len(connections.AWS.Unknown()) > 0 {
		return awsScope{}
	}
	opened, _ := connections.AWS.OpenFor(ctx, s.explicitRegion())
	if opened == nil {
		return awsScope{}
	}
	return awsScope{opened.Region(), opened.ID()}
}

// mayBeSameStore reports whether two IDs can name the same store. An unknown region or account
// matches.
func (id storeID) mayBeSameStore(other storeID) bool {
	if id.region == "" || other.region == "" {
		id.name = strings.TrimPrefix(id.name, id.region)
		other.name = strings.TrimPrefix(other.name, other.region)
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

// changeRequiresReplace reports whether a change replaces the resource. Adding or removing a value,
// an unknown value, and a new spelling of the same directory do not.
func changeRequiresReplace(state, plan types.String) bool {
	if state.IsNull() || plan.IsNull() || plan.IsUnknown() {
		return false
	}
	return state.ValueString() != plan.ValueString() && !sameDir(state, plan)
}

// objectIDs returns the store's claim IDs. They omit the account, which may be unknown: a false
// conflict is safer than a missed conflict.
func (id storeID) objectIDs() claims.ObjectIDs {
	if id.kind == "" {
		return nil
	}
	return claims.ObjectIDs{id.kind + " " + id.name}
}

// recordAWSScope records the AWS account and region that the store inherited from the provider.
func (op *operation) recordAWSScope(
	ctx context.Context, s storeArgument, opened wireshare.Deleter,
) {
	if s.kind == kindFile {
		return
	}
	op.private.AppliedAWSScope = providerAWSScope(ctx, op.connections, s)
	secret, ok := opened.(interface{ Account() string })
	if ok && op.private.AppliedAWSScope.Account == "" &&
		secretsmanagerstore.AccountOf(s.name) == "" {
		op.private.AppliedAWSScope.Account = secret.Account() // STS was skipped
	}
}
