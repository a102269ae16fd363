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

// storeArgument is the store argument as plain Go values. name is the secret's ID, the parameter's
// prefix or the file's path.
type storeArgument struct {
	kind, name, region string
	kmsKeyID           string
	description        string
	tags               map[string]string
	// locationKnown means that kind, name and region are known.
	locationKnown bool
	// These fields mark the settings that are unknown until apply. An unknown text is empty above.
	kmsKeyUnknown, descriptionUnknown, tagsUnknown bool
	// instanceID identifies the instance, which must recognize a deletion that it scheduled itself.
	instanceID string
	// appliedAWSScope is set only for the store in state.
	appliedAWSScope awsScope
}

// awsScope is an AWS region and account. Private state records the last applied scope, so that a
// change of provider settings does not silently move the store. Older states lack the record.
type awsScope struct{ Region, Account string }

// withDefaultsFrom takes a missing region or account from the current scope. If the current region
// is unknown, the result's region is unknown too.
func (applied awsScope) withDefaultsFrom(now awsScope) awsScope {
	if now.Region != "" {
		now.Region = cmp.Or(applied.Region, now.Region)
	}
	now.Account = cmp.Or(applied.Account, now.Account)
	return now
}

func parseStoreArgument(value types.Object) storeArgument {
	var unknown []string
	for kind, place := range nameAttributeByStoreKind {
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
		s := storeArgument{
			kind: kind, name: text(place), region: text("region"), kmsKeyID: text("kms_key_id"),
			description: text("description"),
		}
		where, _ := nested.Attributes()[place].(types.String)
		region, _ := nested.Attributes()["region"].(types.String)
		s.locationKnown = !where.IsUnknown() && !region.IsUnknown()
		key, _ := nested.Attributes()["kms_key_id"].(types.String)
		description, _ := nested.Attributes()["description"].(types.String)
		s.kmsKeyUnknown, s.descriptionUnknown = key.IsUnknown(), description.IsUnknown()
		if tags, ok := nested.Attributes()["tags"].(types.Map); ok {
			s.tags, s.tagsUnknown = attrs.TextsOf(tags), !attrs.Known(tags)
		}
		if kind == kindFile {
			s.name = attrs.ExpandHome(s.name)
		}
		return s
	}
	if len(unknown) == 1 {
		return storeArgument{kind: unknown[0]}
	}
	return storeArgument{}
}

// hasSameLocationText reports whether both stores are configured with the same text.
func (s storeArgument) hasSameLocationText(other storeArgument) bool {
	return s.kind == other.kind && s.name == other.name && s.region == other.region
}

// explicitRegion is the region in the store's region argument or ARN, or empty.
func (s storeArgument) explicitRegion() string {
	return stores.Config{Place: s.name, Region: s.region}.OwnRegion()
}

// config describes the store to package stores.
func (s storeArgument) config(defaultTags map[string]string) stores.Config {
	return stores.Config{
		Kind: s.kind, Place: s.name, Region: s.region, KMSKeyID: s.kmsKeyID,
		Description: s.description, Tags: s.tags, DefaultTags: defaultTags, Owner: s.instanceID,
	}
}

// String names the store in messages.
func (s storeArgument) String() string { return s.kind + " " + s.name }

// unknownAWSSettings names the unknown provider settings that the store needs.
func unknownAWSSettings(connections *connection.Connections, s storeArgument) []string {
	if connections == nil || s.kind == kindFile {
		return nil
	}
	return connections.AWS.Unknown()
}

// openStore returns the store. If opening fails, every call returns that error, so that the store
// is never mistaken for empty. openStore also registers the private keys in dir for redaction,
// because a service may quote the same keys before any document has been read.
func openStore(
	ctx context.Context, connections *connection.Connections, s storeArgument, dir string,
) wireshare.Deleter {
	if isMetadataOnly(connections, s) {
		return unopenableStore{errSecretValueNeeded}
	}
	return openStoreIgnoringMetadataOnly(ctx, connections, s, dir)
}

// asSecretsManagerStore returns the Secrets Manager store, for calls that do not ask for the value.
func asSecretsManagerStore(store wireshare.Deleter) (*secretsmanagerstore.Store, error) {
	switch opened := store.(type) {
	case *secretsmanagerstore.Store:
		return opened, nil
	case unopenableStore:
		return nil, opened.err
	}
	return nil, errSecretValueNeeded
}

// openStoreIgnoringMetadataOnly is openStore without the guard of aws.metadata_only.
func openStoreIgnoringMetadataOnly(
	ctx context.Context, connections *connection.Connections, s storeArgument, dir string,
) wireshare.Deleter {
	var redactor *redact.Redactor
	if connections != nil {
		redactor = connections.Redactor
	}
	if dir != "" {
		wireshare.RegisterLocalKeys(dir, redactor)
	}
	config := s.config(nil)
	if s.kind == kindFile {
		return config.Open(nil, redactor)
	}
	if connections == nil {
		return unopenableStore{connection.ErrNotConfigured}
	}
	account, err := connections.AWS.OpenFor(ctx, s.explicitRegion())
	if err != nil {
		var invalid *setting.Error
		if errors.As(err, &invalid) && invalid.Attribute != "" {
			err = fmt.Errorf("provider attribute aws.%w", err)
		}
		return unopenableStore{err}
	}
	if owner := secretsmanagerstore.AccountOf(s.name); account.Forbids(owner) {
		return unopenableStore{
			fmt.Errorf("%s is in AWS account %s, which is one of forbidden_account_ids", s, owner)}
	}
	scope := s.appliedAWSScope.withDefaultsFrom(awsScope{account.Region(), account.ID()})
	own := account.ID()
	if own != "" && scope.Account != own && secretsmanagerstore.AccountOf(s.name) == "" {
		return unopenableStore{
			fmt.Errorf("%s is in AWS account %s, but the credentials belong to account "+
				"%s; use credentials for the store's account", s, scope.Account, account.ID())}
	}
	config.Region = cmp.Or(config.OwnRegion(), scope.Region)
	config.DefaultTags = connections.AWS.DefaultTags()
	return config.Open(account, redactor)
}

// publishChecker is a store that can say, before anything is written, why it would refuse a
// document of size bytes.
type publishChecker interface {
	CheckPublish(ctx context.Context, size int) error
}

// unopenableStore is a store that cannot be opened.
type unopenableStore struct{ err error }

func (u unopenableStore) ReadAuthority(context.Context) ([]byte, wireshare.Version, error) {
	return nil, "", u.err
}

func (u unopenableStore) SwapAuthority(context.Context, []byte, wireshare.Version) error {
	return u.err
}

func (u unopenableStore) Delete(context.Context, wireshare.Version) (wireshare.Deleted, error) {
	return wireshare.Deleted{}, u.err
}

// replicatedStore is a store whose replication can prevent a deletion.
type replicatedStore interface {
	CheckReplication(ctx context.Context) error
}

var storeAttributeTypes = attrs.AttrTypes(storeSchemaField("").Fields)

// newStoreObject builds a store argument with only its location set.
func newStoreObject(kind, place string, region types.String) types.Object {
	values := map[string]attr.Value{}
	for name, attrType := range storeAttributeTypes {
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
		inner[nameAttributeByStoreKind[kind]] = types.StringValue(place)
		values[name] = types.ObjectValueMust(nested.AttrTypes, inner)
	}
	return types.ObjectValueMust(storeAttributeTypes, values)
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
	return types.ObjectValueMust(storeAttributeTypes, values)
}
