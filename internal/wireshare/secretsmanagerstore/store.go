// Package secretsmanagerstore publishes to a secret of AWS Secrets Manager.
//
// What is published is the version that carries the stage AWSCURRENT, always asked for by that
// name: a remembered version id goes stale when somebody moves the stage. A publish puts the new
// version under a stage of this package's own and then moves AWSCURRENT, naming the version it
// must be taken from; the service refuses that when another writer was faster.
//
// Two limits. The first version put into a secret without one gets AWSCURRENT by itself, so two
// writers that find the same empty secret are told apart only after their puts. And the service
// promises eventual consistency, not linearizability: the store reads each write back.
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
)

// SizeLimit is how long a document can be, in bytes. The service takes no longer value.
const SizeLimit = 65_536

const (
	// currentStage is the service's name for the version that counts.
	currentStage = "AWSCURRENT"
	// previousStage is put by the service on the version that AWSCURRENT was taken from last.
	previousStage = "AWSPREVIOUS"
	// pendingStage holds the version of a publish under way. One name for all writers, because a
	// secret carries 20 stages at most. Losing it to another writer does no harm: AWSCURRENT is
	// moved by version id.
	pendingStage = "BILLET_PENDING"
)

// API are the calls the store makes. *secretsmanager.Client has them.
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

// Store is one secret. It implements wireshare.Withdrawer; its Versions are version ids.
type Store struct {
	client API
	config Config
	site   awscall.Site
	// sleep waits between reads; tests have it take no time.
	sleep func(context.Context, time.Duration) error
	// described is the last answer of DescribeSecret, nil if none was asked for since a publish.
	described atomic.Pointer[state]
	// owner is the account that the service has named for a secret that is named without it.
	owner atomic.Value
	// lastRead is the version of the last value that was read.
	lastRead atomic.Pointer[SecretVersion]
	// mayChangeKey is set by AllowKeyChange.
	mayChangeKey bool
	// created and keyChanged record this store's own writes, which DescribeSecret may not show yet.
	created, keyChanged atomic.Bool
}

// Account is where the secret was found, "" as long as nothing was.
func (s *Store) Account() string {
	account, _ := s.owner.Load().(string)
	return account
}

var (
	_ wireshare.Withdrawer       = (*Store)(nil)
	_ wireshare.LeftoverReporter = (*Store)(nil)
)

// state is what DescribeSecret says about the secret.
type state struct {
	exists    bool
	scheduled *ScheduledError // nil unless in its recovery window
	replica   *ReplicaError   // nil unless a replica
	current   string          // the version at AWSCURRENT, "" if none is
	versions  map[string][]string

	replicaRegions []string

	arn, kmsKeyID, description string
	tags                       map[string]string
}

// New returns the store. It makes no call; a fault of config is what every operation answers.
func New(client API, config Config) *Store {
	return &Store{client: client, config: config, sleep: wait.Sleep, site: awscall.Site{
		Subject: subject(config), Needs: permissions, All: allPermissions,
	}}
}
