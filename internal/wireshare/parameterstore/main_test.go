package parameterstore

import (
	"os"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/ssm/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
)

func TestMain(m *testing.M) { os.Exit(moto.Main(m)) }

var (
	document = storetest.Document
	publish  = storetest.Publish
	errorOf  = storetest.ErrorOf
)

type bench struct{ *storetest.Bench[ssm.Client] }

func newBench(t testing.TB) *bench {
	t.Helper()
	b := &bench{storetest.NewBench(t, ssm.NewFromConfig)}
	b.Place = "/" + b.Place
	return b
}

func (b *bench) store(change ...func(*Config)) *Store { return b.open(b.Client, change) }

// opened returns a store with a unique parameter name.
func opened(t testing.TB, change ...func(*Config)) storetest.Opened {
	t.Helper()
	b := newBench(t)
	return b.Opened(b.store(change...))
}

// other is another writer's store, which bypasses the proxy.
func (b *bench) other() *Store { return b.open(b.Direct, nil) }

// open returns a store whose waits use the fake clock.
func (b *bench) open(client API, change []func(*Config)) *Store {
	config := Config{Prefix: b.Place, Region: storetest.Region}
	for _, apply := range change {
		apply(&config)
	}
	s := New(client, config)
	s.sleep = b.Clock.Sleep
	return s
}

// history returns the value of each version, oldest first, and bypasses the proxy.
func (b *bench) history(t testing.TB) []string {
	t.Helper()
	name, decrypt := b.Place+Leaf, true
	output, err := b.Direct.GetParameterHistory(t.Context(),
		&ssm.GetParameterHistoryInput{Name: &name, WithDecryption: &decrypt})
	if err != nil {
		return nil
	}
	values := []string{}
	for _, version := range output.Parameters {
		values = append(values, aws.ToString(version.Value))
	}
	return values
}

func wantHistory(t testing.TB, b *bench, want ...[]byte) {
	t.Helper()
	got := b.history(t)
	if len(got) != len(want) {
		t.Errorf("%d versions, want %d", len(got), len(want))
		return
	}
	for i := range want {
		if got[i] != string(want[i]) {
			t.Errorf("version %d holds another document", i+1)
		}
	}
}

func plainParameter(t testing.TB, b *bench, value string) {
	t.Helper()
	name := b.Place + Leaf
	if _, err := b.Direct.PutParameter(t.Context(), &ssm.PutParameterInput{
		Name: &name, Value: &value, Type: types.ParameterTypeString,
	}); err != nil {
		t.Fatal(err)
	}
}
