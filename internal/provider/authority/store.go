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
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/stores"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// store is the store argument as plain Go values.
type store struct {
	kind, place, region string
	kmsKeyID            string
	description         string
	tags                map[string]string
	// locationKnown means that kind, place and region are known.
	locationKnown bool
	// These fields mark the settings that are unknown until apply. An unknown text is empty above.
	keyUnknown, descriptionUnknown, tagsUnknown bool
	// owner identifies the instance, which must recognize a deletion that it scheduled itself.
	owner string
	// appliedScope is set only for the store in state.
	appliedScope awsScope
}

// awsScope is an AWS region and account. Private state records the last applied scope, so that a
// change of provider settings does not silently move the store. Older states lack the record.
type awsScope struct{ Region, Account string }

// orCurrent takes a missing region or account from the current scope. If the current region is
// unknown, the result's region is unknown too.
func (applied awsScope) orCurrent(now awsScope) awsScope {
	if now.Region != "" {
		now.Region = cmp.Or(applied.Region, now.Region)
	}
	now.Account = cmp.Or(applied.Account, now.Account)
	return now
}

func storeOf(value types.Object) store {
	var unknown []string
	for kind, place := range storePlaces {
		nested, ok := value.Attributes()[kind].(types.Object)
		if !ok || nested.IsNull() {
			continue
		}
		if nested.IsUnknown() { // it may come out null
			unknown = append(unknown, kind)
			continue
		}
		text := func(name string) string {
			value, _ := nested.Attributes()[name].(types.String)
			return value.ValueString()
		}
		s := store{
			kind: kind, place: text(place), region: text("region"), kmsKeyID: text("kms_key_id"),
			description: text("description"),
		}
		where, _ := nested.Attributes()[place].(types.String)
		region, _ := nested.Attributes()["region"].(types.String)
		s.locationKnown = !where.IsUnknown() && !region.IsUnknown()
		key, _ := nested.Attributes()["kms_key_id"].(types.String)
		description, _ := nested.Attributes()["description"].(types.String)
		s.keyUnknown, s.descriptionUnknown = key.IsUnknown(), description.IsUnknown()
		if tags, ok := nested.Attributes()["tags"].(types.Map); ok {
			s.tags, s.tagsUnknown = attrs.TextsOf(tags), !attrs.Known(tags)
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

// sameSpelling reports whether both stores are configured with the same text.
func (s store) sameSpelling(other store) bool {
	return s.kind == other.kind && s.place == other.place && s.region == other.region
}

// ownRegion is the region in the store's region argument or ARN, or empty.
func (s store) ownRegion() string {
	return stores.Config{Place: s.place, Region: s.region}.OwnRegion()
}

// config describes the store to package stores.
func (s store) config(defaultTags map[string]string) stores.Config {
	return stores.Config{
		Kind: s.kind, Place: s.place, Region: s.region, KMSKeyID: s.kmsKeyID,
		Description: s.description, Tags: s.tags, DefaultTags: defaultTags, Owner: s.owner,
	}
}

// String names the store in messages.
func (s store) String() string { return s.kind + " " + s.place }

// unknownSettings names the unknown provider settings that the store needs.
func unknownSettings(c *connection.Connections, s store) []string {
	if c == nil || s.kind == inFile {
		return nil
	}
	return c.AWS.Unknown()
}

// open returns the store. If opening fails, every call returns that error, so that the store is
// never mistaken for empty. open also registers the private keys in dir for redaction, because a
// service may quote the same keys before any document has been read.
func open(
	ctx context.Context, c *connection.Connections, s store, dir string,
) wireshare.Deleter {
	if metadataOnly(c, s) {
		return unreachable{errValueNeeded}
	}
	return connect(ctx, c, s, dir)
}

// asSecret returns the Secrets Manager store, for calls that do not ask for the value.
func asSecret(store wireshare.Deleter) (*secretsmanagerstore.Store, error) {
	switch opened := store.(type) {
	case *secretsmanagerstore.Store:
		return opened, nil
	case unreachable:
		return nil, opened.err
	}
	return nil, errValueNeeded
}

// connect is open without the guard of aws.metadata_only.
func connect(
	ctx context.Context, c *connection.Connections, s store, dir string,
) wireshare.Deleter {
	var redactor *redact.Redactor
	if c != nil {
		redactor = c.Redactor
	}
	if dir != "" {
		wireshare.RegisterLocalKeys(dir, redactor)
	}
	config := s.config(nil)
	if s.kind == inFile {
		return config.Open(nil, redactor)
	}
	if c == nil {
		return unreachable{connection.ErrNotConfigured}
	}
	account, err := c.AWS.OpenFor(ctx, s.ownRegion())
	if err != nil {
		var invalid *setting.Error
		if errors.As(err, &invalid) && invalid.Attribute != "" {
			err = fmt.Errorf("provider attribute aws.%w", err)
		}
		return unreachable{err}
	}
	if owner := secretsmanagerstore.AccountOf(s.place); account.Forbids(owner) {
		return unreachable{fmt.Errorf("%s is in AWS account %s, which is one of forbidden_account_ids", s,
			owner)}
	}
	at, own := s.appliedScope.orCurrent(awsScope{account.Region(), account.ID()}), account.ID()
	if own != "" && at.Account != own && secretsmanagerstore.AccountOf(s.place) == "" {
		return unreachable{fmt.Errorf("%s is in AWS account %s, but the credentials belong to account "+
			"%s; use credentials for the store's account", s, at.Account, account.ID())}
	}
	config.Region, config.DefaultTags = cmp.Or(config.OwnRegion(), at.Region), c.AWS.DefaultTags()
	return config.Open(account, redactor)
}

// publishChecker is a store that can say, before anything is written, why it would refuse a
// document of size bytes.
type publishChecker interface {
	CheckPublish(ctx context.Context, size int) error
}

// unreachable is a store that cannot be opened.
type unreachable struct{ err error }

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

// storeValue builds a store argument with only its location set.
func storeValue(kind, place string, region types.String) types.Object {
	values := map[string]attr.Value{}
	for name, attrType := range storeTypes {
		nested := attrType.(types.ObjectType)
		if name != kind {
			values[name] = types.ObjectNull(nested.AttrTypes)
			continue
		}
		inner := map[string]attr.Value{}
		for attribute, textType := range nested.AttrTypes {
			inner[attribute] = types.StringNull()
			if m, ok := textType.(types.MapType); ok {
				inner[attribute] = types.MapNull(m.ElemType)
			}
		}
		if _, ok := inner["region"]; ok {
			inner["region"] = region
		}
		inner[storePlaces[kind]] = types.StringValue(place)
		values[name] = types.ObjectValueMust(nested.AttrTypes, inner)
	}
	return types.ObjectValueMust(storeTypes, values)
}

// withKMSKey sets kms_key_id, unless kmsKeyID is empty.
func withKMSKey(store types.Object, kind, kmsKeyID string) types.Object {
	if kmsKeyID == "" {
		return store
	}
	values := store.Attributes() // a copy
	nested, _ := values[kind].(types.Object)
	inner := nested.Attributes()
	inner["kms_key_id"] = types.StringValue(kmsKeyID)
	values[kind] = types.ObjectValueMust(nested.AttributeTypes(context.Background()), inner)
	return types.ObjectValueMust(storeTypes, values)
}
