package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/kms"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/terraform"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// settle is the Check of each step that writes. It runs before the plans that must be empty.
func settle(*terraform.State) error {
	tested.settle()
	return nil
}

func TestAWS_StoreMeetsContract(t *testing.T) {
	inBoth(t, func(t *testing.T, kind string) {
		limit := parameterstore.SizeLimit
		if kind == harness.InSecretsManager {
			limit = secretsmanagerstore.SizeLimit
		}
		storetest.RulesWithoutFaults(t, limit, func(t *testing.T) storetest.Store {
			t.Parallel()
			return newPlace(t, kind).store(tested.config)
		})
	})
}

func TestAWS_PublisherMintsImportsRotatesAndDestroys(t *testing.T) {
	inBoth(t, func(t *testing.T, kind string) {
		p := newPlace(t, kind)
		granted, deletion := p.publisherPolicy(t), "ssm:DeleteParameter"
		if p.isSecret() {
			deletion = "secretsmanager:DeleteSecret"
		}
		_, store := granted.storeGrant(t)
		provider := providerAs(t, assumeRole(t, p, granted.with(store, deletion)), "")
		harness.RunLifecycle(t, harness.NewFleet(t), harness.LifecycleStore{
			Config: func(dir, arguments string) string {
				return provider + p.resource("", fmt.Sprintf("state_dir = %q\n%s", dir, arguments))
			},
			ImportID:   kind + "=" + p.name,
			AfterApply: settle,
			IsEmpty: func() bool {
				tested.settle()
				_, _, err := p.store(tested.config).ReadAuthority(t.Context())
				return storetest.IsDeleted(err)
			},
		})
	})
}

func testKeys() (oldKey, newKey string) {
	oldKey, newKey, _ = strings.Cut(os.Getenv(keysVariable), " ")
	return oldKey, newKey
}

// spreadTime is how long the stores guide waits after disabling a key.
const spreadTime = 5 * time.Minute

// The test follows the stores guide's procedure up to the check with the old key disabled.
func TestAWS_PublisherChangesKMSKeyAndTags(t *testing.T) {
	onAWS(t)
	oldKey, newKey := testKeys()
	changed, leftBehind := map[string]place{}, map[string]place{}
	for _, kind := range []string{harness.InSecretsManager, harness.InParameterStore} {
		changed[kind], leftBehind[kind] = newPlace(t, kind), newPlace(t, kind)
	}
	// Both stores use the old key, so both changes must end before the key is disabled.
	if !t.Run("change", func(t *testing.T) {
		forEachKind(t, func(t *testing.T, kind string) {
			storetest.Publish(t, leftBehind[kind].storeUnder(tested.config, oldKey), storetest.Document("A"))
			changed[kind].changeKeyAndTags(t, oldKey, newKey)
		})
	}) {
		return
	}
	_, err := kms.NewFromConfig(tested.config).DisableKey(t.Context(),
		&kms.DisableKeyInput{KeyId: new(path.Base(oldKey))}) // moto does not accept the ARN here
	must(t, err)
	t.Run("old key disabled", func(t *testing.T) {
		forEachKind(t, func(t *testing.T, kind string) {
			// A read proves nothing until the service refuses a store that still needs the old key.
			must(t, tested.within(t.Context(), spreadTime, func() error {
				_, _, err := leftBehind[kind].store(tested.config).ReadAuthority(t.Context())
				if awscall.KeyStateOf(err) != awscall.KeyDisabled {
					return errors.Join(errors.New("a store under the old key does not report the key as disabled"), err)
				}
				return nil
			}))
			tested.settle()
			if _, _, err := changed[kind].store(tested.config).ReadAuthority(t.Context()); err != nil {
				t.Errorf("the authority cannot be read without the old key: %v", err)
			}
		})
	})
}

// A denied change of tags only warns, but stays in the next plan, which fails the step.
func (p place) changeKeyAndTags(t *testing.T, oldKey, newKey string) {
	t.Helper()
	both, onlyNew := fmt.Appendf(nil, "[%q, %q]", oldKey, newKey), fmt.Appendf(nil, "%q", newKey)
	publisher := p.publisherPolicy(t).with(both, "kms:Decrypt", "kms:GenerateDataKey")
	_, store := publisher.storeGrant(t)
	reader := policy{}.with(store, "ssm:GetParameter")
	if p.isSecret() {
		publisher, reader = publisher.with(onlyNew, "kms:Encrypt"), guidePolicies(t, p)[adoptOnlyPolicy]
	} else {
		publisher = publisher.with(both, "kms:Encrypt").with(store,
			"ssm:AddTagsToResource", "ssm:ListTagsForResource", "ssm:RemoveTagsFromResource")
	}
	asPublisher := providerAs(t, assumeRole(t, p, publisher), "")
	asReader := providerAs(t, assumeRole(t, p, reader.with(onlyNew, "kms:Decrypt")), "")
	before := p.resource(fmt.Sprintf(`kms_key_id = %q, tags = { old = "1" }`, oldKey), "")
	after := p.resource(fmt.Sprintf(`kms_key_id = %q, tags = { new = "1" }`, newKey), "")
	harness.Run(t,
		resource.TestStep{Config: asPublisher + before, Check: p.usesKey(t, oldKey)},
		resource.TestStep{Config: asPublisher + after, Check: p.usesKey(t, newKey)},
		// The reader may use only the new key, so the authority must have been encrypted again.
		resource.TestStep{Config: asReader + after, PlanOnly: true})
}

// usesKey is settle, followed by a check of the store's KMS key.
func (p place) usesKey(t *testing.T, want string) resource.TestCheckFunc {
	return func(*terraform.State) error {
		tested.settle()
		var got *string
		if p.isSecret() {
			secret, err := secretsmanager.NewFromConfig(tested.config).DescribeSecret(t.Context(),
				&secretsmanager.DescribeSecretInput{SecretId: &p.name})
			must(t, err)
			got = secret.KmsKeyId
		} else {
			history, err := ssm.NewFromConfig(tested.config).GetParameterHistory(t.Context(),
				&ssm.GetParameterHistoryInput{Name: new(p.parameter())})
			must(t, err)
			for _, version := range history.Parameters { // oldest first
				got = version.KeyId
			}
		}
		if aws.ToString(got) != want {
			return fmt.Errorf("the store uses the key %q, want %s", aws.ToString(got), want)
		}
		return nil
	}
}

func TestAWS_MetadataOnlyRolePlansButCannotRead(t *testing.T) {
	onAWS(t)
	p := newPlace(t, harness.InSecretsManager)
	asPublisher := providerAs(t, assumeRole(t, p, p.publisherPolicy(t)), "")
	role := assumeRole(t, p, guidePolicies(t, p)[metadataOnlyPolicy])
	harness.Run(t,
		resource.TestStep{Config: asPublisher + p.resource("", ""), Check: settle},
		resource.TestStep{Config: providerAs(t, role, "metadata_only = true") + p.resource("", ""), PlanOnly: true})
	wantReadDenied(t, role, secretsmanager.GetSecretValueInput{SecretId: &p.name, VersionStage: new("AWSCURRENT")})
}

func TestAWS_AdopterAdoptsAndControllerPublishes(t *testing.T) {
	onAWS(t)
	p, fleet := newPlace(t, harness.InSecretsManager), harness.NewFleet(t)
	actions, store := p.publisherPolicy(t).storeGrant(t)
	controller := assumeRole(t, p, policy{}.with(store, actions[:4]...)) // the guide's "first four actions"
	adopter := assumeRole(t, p, guidePolicies(t, p)[adoptOnlyPolicy])
	minter, _ := fleet.Publisher()
	first := storetest.Publish(t, p.store(tested.config), []byte(fleet.DocumentOf(minter)))
	dir := fleet.Host()
	host := p.resource("", fmt.Sprintf("state_dir = %q\nmint_if_absent = false\npublish_rotations = true", dir))
	harness.Run(t, resource.TestStep{
		Config:            providerAs(t, adopter, "") + host,
		ConfigStateChecks: []statecheck.StateCheck{harness.Holds("outcome", "adopted")},
	}, resource.TestStep{
		PreConfig: func() { fleet.Rotate(dir) },
		Config:    providerAs(t, controller, "") + host, Check: settle,
		ConfigStateChecks: []statecheck.StateCheck{harness.Holds("outcome", "published")},
	})
	wantReadDenied(t, adopter, secretsmanager.GetSecretValueInput{SecretId: &p.name, VersionStage: new("AWSPREVIOUS")})
	wantReadDenied(t, adopter, secretsmanager.GetSecretValueInput{SecretId: &p.name, VersionId: new(string(first))})
}

func wantReadDenied(t *testing.T, role aws.Config, read secretsmanager.GetSecretValueInput) {
	t.Helper()
	t.Run("is denied "+aws.ToString(cmp.Or(read.VersionStage, new("a version by ID"))), func(t *testing.T) {
		_, err := secretsmanager.NewFromConfig(role).GetSecretValue(t.Context(), &read)
		if err == nil && tested.emulated() {
			t.Skip("the emulator does not enforce this policy")
		}
		if !awscall.IsDenied(err) {
			t.Errorf("want a denial, got %v", err)
		}
	})
}
