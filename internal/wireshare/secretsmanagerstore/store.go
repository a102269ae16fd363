// Package secretsmanagerstore publishes to a secret of AWS Secrets Manager.
//
// The published document is the version with the stage AWSCURRENT. Reads always ask for that stage,
// because a remembered version ID goes stale when someone moves the stage. A publish puts the new
// version under a private stage, and then moves AWSCURRENT from the version that it read. The
// service refuses the move if another writer was faster.
//
// There are two limits. The first version of an empty secret gets AWSCURRENT automatically, so a
// race for an empty secret is detected only after both puts. And the service is only eventually
// consistent, so the store reads each write back.
//
// The version of a writer that lost stays in the secret without a stage. Secrets Manager keeps the
// last 100 versions, so losing and replaced documents, private keys included, stay readable by
// version id unless the reader's IAM policy is limited to AWSCURRENT.
package secretsmanagerstore

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/wait"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
)

// SizeLimit is the largest document in bytes, which is the service's limit for a value.
const SizeLimit = 65_536

const (
	// currentStage marks the published version.
	currentStage = "AWSCURRENT"
	// previousStage is set by the service on the version that last lost AWSCURRENT.
	previousStage = "AWSPREVIOUS"
	// pendingStage marks the version of a running publish. All writers share the name, because a
	// secret has at most 20 stages. Losing the stage to another writer is harmless, because
	// AWSCURRENT is moved by version ID.
	pendingStage = "BILLET_PENDING"
)

// API is the part of *secretsmanager.Client that the store uses.
type API interface {
	GetSecretValue(context.Context, *secretsmanager.GetSecretValueInput,
		...func(*secretsmanager.Options)) (*secretsmanager.GetSecretValueOutput, error)
	DescribeSecret(context.Context, *secretsmanager.DescribeSecretInput,
		...func(*secretsmanager.Options)) (*secretsmanager.DescribeSecretOutput, error)
	CreateSecret(context.Context, *secretsmanager.CreateSecretInput,
		...func(*secretsmanager.Options)) (*secretsmanager.CreateSecretOutput, error)
	PutSecretValue(context.Context, *secretsmanager.PutSecretValueInput,
		...func(*secretsmanager.Options)) (*secretsmanager.PutSecretValueOutput, error)
	UpdateSecretVersionStage(context.Context, *secretsmanager.UpdateSecretVersionStageInput,
		...func(*secretsmanager.Options)) (*secretsmanager.UpdateSecretVersionStageOutput, error)
	UpdateSecret(context.Context, *secretsmanager.UpdateSecretInput,
		...func(*secretsmanager.Options)) (*secretsmanager.UpdateSecretOutput, error)
	TagResource(context.Context, *secretsmanager.TagResourceInput,
		...func(*secretsmanager.Options)) (*secretsmanager.TagResourceOutput, error)
	UntagResource(context.Context, *secretsmanager.UntagResourceInput,
		...func(*secretsmanager.Options)) (*secretsmanager.UntagResourceOutput, error)
	DeleteSecret(context.Context, *secretsmanager.DeleteSecretInput,
		...func(*secretsmanager.Options)) (*secretsmanager.DeleteSecretOutput, error)
}

// Store implements wireshare.Deleter with one secret. Its Versions are the secret's version IDs.
type Store struct {
	client API
	config Config
	site   awscall.Site
	// sleep waits between reads. Tests replace it.
	sleep func(context.Context, time.Duration) error
	// described caches the last DescribeSecret response. A publish clears it.
	described atomic.Pointer[state]
	// owner is the account in the ARN of the last value that was read.
	owner atomic.Value
	// lastRead is the version of the last value that was read.
	lastRead atomic.Pointer[SecretVersion]
	// valueFound records whether the last GetSecretValue succeeded.
	valueFound atomic.Bool
	// rotates records whether the last DescribeSecret showed automatic rotation.
	rotates atomic.Bool
	// mayChangeKey is set by AllowKeyChange.
	mayChangeKey bool
	// created and keyChanged record this store's own writes, which DescribeSecret may not show yet.
	created, keyChanged atomic.Bool
}

// Account returns the account that owns the secret, or "" before a value was read.
func (s *Store) Account() string {
	account, _ := s.owner.Load().(string)
	return account
}

var (
	_ wireshare.VersionKeeper    = (*Store)(nil)
	_ awssettings.Store          = (*Store)(nil)
	_ wireshare.RotationReporter = (*Store)(nil)
	_ wireshare.LeftoverReporter = (*Store)(nil)
)

// state is what DescribeSecret says about the secret.
type state struct {
	exists    bool
	scheduled *ScheduledError // nil unless in its recovery window
	replica   *ReplicaError   // nil unless a replica
	current   string          // the version at AWSCURRENT, "" if none is
	versions  map[string][]string

	replicas replicas

	arn, kmsKeyID, description string
	tags                       map[string]string
}

// New returns the store without contacting AWS. If config is invalid, every operation returns that
// error.
func New(client API, config Config) *Store {
	return &Store{client: client, config: config, sleep: wait.Sleep, site: awscall.Site{
		Subject: subject(config), Needs: permissions, All: allPermissions,
		SuspectTags: awstags.Suspects(nil, config.tags()),
		Key:         awscall.Key{Name: config.KMSKeyID, Region: config.Region},
	}}
}
