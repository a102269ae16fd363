package secretsmanagerstore

import (
	"os"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
)

func TestMain(m *testing.M) { os.Exit(moto.Main(m)) }

const region = storetest.Region

var (
	document = storetest.Document
	publish  = storetest.Publish
	errorOf  = storetest.ErrorOf
)

type bench struct {
	*storetest.Bench[secretsmanager.Client]
}

func newBench(t testing.TB) *bench {
	t.Helper()
	return &bench{storetest.NewBench(t, secretsmanager.NewFromConfig)}
}

func (b *bench) store(change ...func(*Config)) *Store { return b.open(b.Client, change...) }

// opened returns a store with a unique secret name.
func opened(t testing.TB, change ...func(*Config)) storetest.Opened {
	t.Helper()
	b := newBench(t)
	return b.Opened(b.store(change...))
}

// other is another writer's store, which bypasses the proxy.
func (b *bench) other() *Store { return b.open(b.Direct) }

// open returns a store whose waits use the fake clock.
func (b *bench) open(client API, change ...func(*Config)) *Store {
	config := Config{SecretID: b.Place, Region: storetest.Region}
	for _, apply := range change {
		apply(&config)
	}
	s := New(client, config)
	s.sleep = b.Clock.Sleep
	return s
}

// versions returns the stages of each version, and bypasses the proxy.
func (b *bench) versions(t testing.TB) map[string][]string {
	t.Helper()
	output, err := b.Direct.DescribeSecret(t.Context(),
		&secretsmanager.DescribeSecretInput{SecretId: &b.Place})
	if err != nil {
		t.Fatalf("DescribeSecret: %v", err)
	}
	return output.VersionIdsToStages
}

// holder returns the version that has the stage, or "". It fails the test if two versions have the
// stage.
func (b *bench) holder(t testing.TB, stage string) string {
	t.Helper()
	holder := ""
	for version, stages := range b.versions(t) {
		for _, carried := range stages {
			if carried != stage {
				continue
			}
			if holder != "" {
				t.Fatalf("%s is on two versions", stage)
			}
			holder = version
		}
	}
	return holder
}

func (b *bench) current(t testing.TB) string {
	t.Helper()
	stage := currentStage
	output, err := b.Direct.GetSecretValue(t.Context(), &secretsmanager.GetSecretValueInput{
		SecretId: &b.Place, VersionStage: &stage,
	})
	if err != nil {
		t.Fatalf("GetSecretValue: %v", err)
	}
	return aws.ToString(output.SecretString)
}

func emptySecret(t testing.TB, b *bench) {
	t.Helper()
	if _, err := b.Direct.CreateSecret(t.Context(),
		&secretsmanager.CreateSecretInput{Name: &b.Place}); err != nil {
		t.Fatalf("CreateSecret: %v", err)
	}
}
