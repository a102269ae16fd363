package authority

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/stores"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// store is a configured store in plain values.
type store struct {
	kind, place, region string
	kmsKeyID            string
	description         string
	tags                map[string]string
	// placed is false while kind, place or region is not known, and known while anything of the above
	// is not.
	placed, known bool
	// owner is the object whose destroy may have asked for the deletion of what is there.
	owner string
	// home is for a store of the state.
	home home
}

// home is where the provider published when the state was applied: a store that names no region, or
// no account, stays there when the provider's change. It is empty in a state of an earlier version.
type home struct{ Region, Account string }

// from is home if there is one, unless that of the provider is not known now.
func (h home) from(now home) home {
	if now.Region != "" {
		now.Region = cmp.Or(h.Region, now.Region)
	}
	now.Account = cmp.Or(h.Account, now.Account)
	return now
}

func storeOf(value types.Object) store {
	var unknown []string
	for kind, place := range storePlaces {
		one, ok := value.Attributes()[kind].(types.Object)
		if !ok || one.IsNull() {
			continue
		}
		if one.IsUnknown() { // it may come out null
			unknown = append(unknown, kind)
			continue
		}
		text := func(name string) string {
			value, _ := one.Attributes()[name].(types.String)
			return value.ValueString()
		}
		s := store{
			kind: kind, place: text(place), region: text("region"), kmsKeyID: text("kms_key_id"),
			description: text("description"), known: attrs.Known(value),
		}
		where, _ := one.Attributes()[place].(types.String)
		region, _ := one.Attributes()["region"].(types.String)
		s.placed = !where.IsUnknown() && !region.IsUnknown()
		if tags, ok := one.Attributes()["tags"].(types.Map); ok {
			s.tags = attrs.TextsOf(tags)
		}
		if kind == inFile {
			s.place = attrs.ExpandHome(s.place)
		}
		return s
	}
	if len(unknown) == 1 {
		return store{kind: unknown[0]}
	}
	return store{}
}

// named says that both are named in the same words, whatever those have come to mean.
func (s store) named(other store) bool {
	return s.kind == other.kind && s.place == other.place && s.region == other.region
}

// ownRegion is the region in the store's region argument or ARN, or empty.
func (s store) ownRegion() string {
	return stores.Config{Place: s.place, Region: s.region}.OwnRegion()
}

// String names the store, for messages and to tell one from another.
func (s store) String() string { return s.kind + " " + s.place }

// unknownFor names the provider's attributes that keep the store from being reached for now.
func unknownFor(c *connection.Connections, s store) []string {
	if c == nil || s.kind == inFile {
		return nil
	}
	return c.AWS.Unknown()
}

// open returns the store, for the state directory dir if there is one. One that cannot be reached
// answers every call with the reason: nothing ever takes that for an empty one.
//
// It makes known which private keys are in the files of the host: a service that holds the same may
// quote them before anything was read from it.
func open(
	ctx context.Context, c *connection.Connections, s store, dir string,
) wireshare.Withdrawer {
	if dir != "" {
		wireshare.RegisterLocalKeys(dir, c.HideDocument)
	}
	config := stores.Config{
		Kind: s.kind, Place: s.place, Region: s.region, KMSKeyID: s.kmsKeyID,
		Description: s.description, Tags: s.tags, Owner: s.owner,
	}
	if s.kind == inFile {
		return config.Open(nil, c.HideDocument)
	}
	if c == nil {
		return unreachable{connection.ErrNotConfigured}
	}
	account, err := c.AWS.OpenFor(ctx, s.ownRegion())
	if err != nil {
		var fault *setting.Error
		if errors.As(err, &fault) && fault.Attribute != "" {
			err = fmt.Errorf("provider attribute aws.%w", err)
		}
		return unreachable{err}
	}
	if owner := secretsmanagerstore.AccountOf(s.place); account.Forbids(owner) {
		return unreachable{fmt.Errorf("%s is in AWS account %s, which is one of forbidden_account_ids", s,
			owner)}
	}
	at, own := s.home.from(home{account.Region(), account.ID()}), account.ID()
	if own != "" && at.Account != own && secretsmanagerstore.AccountOf(s.place) == "" {
		return unreachable{fmt.Errorf("%s is in AWS account %s, and the credentials are of account %s; "+
			"use credentials of the former", s, at.Account, account.ID())}
	}
	config.Region, config.DefaultTags = cmp.Or(config.OwnRegion(), at.Region), c.AWS.DefaultTags()
	return config.Open(account, c.HideDocument)
}

// publishChecker is a store that can say, before anything is written, why it would refuse a
// document of size bytes.
type publishChecker interface {
	CheckPublish(ctx context.Context, size int) error
}

// unreachable is a store that cannot be opened.
type unreachable struct{ err error }

func (u unreachable) GetAuthority(context.Context) ([]byte, error) { return nil, u.err }

func (u unreachable) ReadAuthority(context.Context) ([]byte, wireshare.Version, error) {
	return nil, "", u.err
}

func (u unreachable) SwapAuthority(
	context.Context, []byte, wireshare.Version,
) error {
	return u.err
}

func (u unreachable) Delete(context.Context, wireshare.Version) (wireshare.Deleted, error) {
	return wireshare.Deleted{}, u.err
}

// replicatedStore is a store whose replication can prevent a deletion.
type replicatedStore interface {
	CheckReplication(ctx context.Context) error
}

var storeTypes = attrs.AttrTypes(storeField("").Fields)

// storeAt is the store of the kind with nothing but its place set, and the region if there is one.
func storeAt(kind, place string, region types.String) types.Object {
	values := map[string]attr.Value{}
	for name, attrType := range storeTypes {
		one := attrType.(types.ObjectType)
		if name != kind {
			values[name] = types.ObjectNull(one.AttrTypes)
			continue
		}
		inner := map[string]attr.Value{}
		for attribute, textType := range one.AttrTypes {
			inner[attribute] = types.StringNull()
			if m, ok := textType.(types.MapType); ok {
				inner[attribute] = types.MapNull(m.ElemType)
			}
		}
		if _, ok := inner["region"]; ok {
			inner["region"] = region
		}
		inner[storePlaces[kind]] = types.StringValue(place)
		values[name] = types.ObjectValueMust(one.AttrTypes, inner)
	}
	return types.ObjectValueMust(storeTypes, values)
}

// storeWith is the store with a KMS key, if there is one.
func storeWith(store types.Object, kind, kmsKeyID string) types.Object {
	if kmsKeyID == "" {
		return store
	}
	values := store.Attributes() // a copy
	one, _ := values[kind].(types.Object)
	inner := one.Attributes()
	inner["kms_key_id"] = types.StringValue(kmsKeyID)
	values[kind] = types.ObjectValueMust(one.AttributeTypes(context.Background()), inner)
	return types.ObjectValueMust(storeTypes, values)
}
