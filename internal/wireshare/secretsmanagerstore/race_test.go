package secretsmanagerstore

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

func TestSwapAuthority_OneConcurrentWriterWinsEachRound(t *testing.T) {
	const writers, rounds = 8, 30
	b := newBench(t)
	storetest.Atomic(b.Proxy, "CreateSecret", "UpdateSecretVersionStage")
	stores := make([]wireshare.Store, writers)
	for i := range stores {
		stores[i] = b.store()
	}
	seen := map[wireshare.Version]bool{}
	read := wireshare.Version("")
	for round := range rounds {
		winner := storetest.Race(t, stores, read, round)
		body, version, err := stores[0].ReadAuthority(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if string(body) != string(storetest.RaceDocument(round, winner)) || seen[version] {
			t.Fatalf("round %d: another document than writer %d's is published", round, winner)
		}
		if b.holder(t, pendingStage) != "" {
			t.Fatalf("round %d: the pending stage stays", round)
		}
		seen[version] = true
		read = version
	}
	// Every version that won a round must still exist.
	versions := b.versions(t)
	for version := range seen {
		if _, kept := versions[string(version)]; !kept {
			t.Errorf("version %s is gone", version)
		}
	}
}

func TestSwapAuthority_OneConcurrentWriterWinsEmptySecret(t *testing.T) {
	for round := range 5 {
		b := newBench(t)
		emptySecret(t, b)
		storetest.Atomic(b.Proxy, "PutSecretValue", "UpdateSecretVersionStage")
		stores := make([]wireshare.Store, 8)
		for i := range stores {
			stores[i] = b.store()
		}
		winner := storetest.Race(t, stores, "", round)
		if b.current(t) != string(storetest.RaceDocument(round, winner)) ||
			b.holder(t, pendingStage) != "" {
			t.Errorf("round %d: %v", round, b.versions(t))
		}
	}
}

// The response is lost and another writer then publishes. Whether this publish took effect first is
// unknown, so it is not repeated and the error claims neither outcome.
func TestSwapAuthority_DoesNotRetryIfAnotherWriterMayHaveReplacedItsVersion(t *testing.T) {
	for _, carried := range []bool{true, false} {
		b := newBench(t)
		store := b.store()
		read := publish(t, store, document("A"))
		b.Proxy.Inject(moto.Fault{Operation: "UpdateSecretVersionStage", Times: 1, Act: func(x *moto.Exchange) moto.Response {
			if carried {
				x.Forward()
			}
			publish(t, b.other(), document("W"))
			x.Lose()
			return moto.Response{}
		}})
		err := store.SwapAuthority(t.Context(), document("B"), read)
		if !errors.Is(err, wireshare.ErrPublishUnknown) || errors.Is(err, wireshare.ErrChanged) ||
			failure.WritesOf(err).Outcome() != failure.Unknown || b.current(t) != string(document("W")) {
			t.Errorf("carried out %v: %v, %v", carried, failure.WritesOf(err), err)
		}
	}
}

// The move succeeds, another user undoes it, and the move's response is lost.
func TestSwapAuthority_DoesNotRetryStageMoveThatAnotherUserReverted(t *testing.T) {
	b := newBench(t)
	store := b.store()
	read := publish(t, store, document("A"))
	b.Proxy.Inject(moto.Fault{Operation: "UpdateSecretVersionStage", Times: 1, Act: func(x *moto.Exchange) moto.Response {
		x.Forward()
		stage, from, to := currentStage, b.holder(t, currentStage), string(read)
		if _, err := b.Direct.UpdateSecretVersionStage(t.Context(), &secretsmanager.UpdateSecretVersionStageInput{
			SecretId: &b.Place, VersionStage: &stage, RemoveFromVersionId: &from, MoveToVersionId: &to,
		}); err != nil {
			t.Error(err)
		}
		x.Lose()
		return moto.Response{}
	}})
	err := store.SwapAuthority(t.Context(), document("B"), read)
	if !errors.Is(err, wireshare.ErrPublishUnknown) || failure.WritesOf(err).Outcome() != failure.Unknown ||
		b.current(t) != string(document("A")) {
		t.Errorf("%v, %v", failure.WritesOf(err), err)
	}
}

// After a deletion without a recovery window the service frees the name only a moment later.
func TestCreate_WaitsForNameOfForceDeletedSecret(t *testing.T) {
	b := newBench(t)
	b.Proxy.Inject(moto.Fault{Operation: "CreateSecret", Times: 2, Act: func(*moto.Exchange) moto.Response {
		return moto.Refusal(http.StatusBadRequest, "InvalidRequestException", moto.AlreadyScheduled)
	}})
	if err := b.store().SwapAuthority(t.Context(), document("A"), ""); err != nil || b.current(t) != string(document("A")) {
		t.Error(err)
	}
}

func TestCreate_HandlesConcurrentlyCreatedSecret(t *testing.T) {
	for _, empty := range []bool{true, false} {
		b := newBench(t)
		store := b.store()
		b.Proxy.Inject(moto.Before("CreateSecret", func() {
			if empty {
				emptySecret(t, b)
			} else {
				publish(t, b.other(), document("W"))
			}
		}))
		err := store.SwapAuthority(t.Context(), document("L"), "")
		want := "W"
		if empty {
			want = "L"
		}
		if empty != (err == nil) || !empty && !errors.Is(err, wireshare.ErrChanged) ||
			b.current(t) != string(document(want)) {
			t.Errorf("empty %v: %v", empty, err)
		}
	}
}

// The interrupt arrives while the server is processing the write.
func TestSwapAuthority_ReturnsOnInterruptAndNextRunSucceeds(t *testing.T) {
	for _, operation := range []string{
		"CreateSecret", "PutSecretValue", "UpdateSecretVersionStage",
	} {
		t.Run(operation, func(t *testing.T) {
			b := newBench(t)
			store := b.store()
			read := wireshare.Version("")
			if operation != "CreateSecret" {
				read = publish(t, store, document("A"))
			}
			storetest.Interrupt(t, store, b.Proxy, operation, document("B"), read)()
			storetest.WaitFor(t, func() bool {
				described, err := b.Direct.DescribeSecret(t.Context(),
					&secretsmanager.DescribeSecretInput{SecretId: &b.Place})
				return err == nil && len(described.VersionIdsToStages) > 0 &&
					(read == "" || len(described.VersionIdsToStages) == 2)
			})
			publish(t, store, document("C"))
			if b.current(t) != string(document("C")) || b.holder(t, pendingStage) != "" {
				t.Errorf("stages: %v", b.versions(t))
			}
		})
	}
}

// The move succeeds and the interrupt only hides its response. The error must say that the publish
// is written but unconfirmed, never that nothing was written.
func TestSwapAuthority_ReportsWriteWhenInterruptedAfterMove(t *testing.T) {
	b := newBench(t)
	store := b.store()
	read := publish(t, store, document("A"))
	ctx, cancel := context.WithCancel(t.Context())
	b.Proxy.Inject(moto.Fault{Operation: "UpdateSecretVersionStage", Times: 1,
		Act: func(x *moto.Exchange) moto.Response {
			response := x.Forward()
			cancel()
			<-x.Context.Done()
			return response
		}})
	err := store.SwapAuthority(ctx, document("B"), read)
	if !errors.Is(err, wireshare.ErrNotConfirmed) || failure.WritesOf(err).Outcome() != failure.Written {
		t.Errorf("got %v, %v", err, failure.WritesOf(err))
	}
	if b.current(t) != string(document("B")) || b.holder(t, pendingStage) != "" {
		t.Errorf("stages: %v", b.versions(t))
	}
}

// serviceStages fills a gap in moto. Like AWS, it accepts a move of AWSCURRENT without a source
// version if no version has that stage.
type serviceStages struct {
	API
	moved atomic.Int64
	input *secretsmanager.UpdateSecretVersionStageInput
}

func (s *serviceStages) UpdateSecretVersionStage(ctx context.Context,
	input *secretsmanager.UpdateSecretVersionStageInput, options ...func(*secretsmanager.Options),
) (*secretsmanager.UpdateSecretVersionStageOutput, error) {
	if *input.VersionStage != currentStage {
		return s.API.UpdateSecretVersionStage(ctx, input, options...)
	}
	s.input = input
	s.moved.Add(1)
	return &secretsmanager.UpdateSecretVersionStageOutput{}, nil
}

func (s *serviceStages) GetSecretValue(ctx context.Context,
	input *secretsmanager.GetSecretValueInput, options ...func(*secretsmanager.Options),
) (*secretsmanager.GetSecretValueOutput, error) {
	if s.moved.Load() == 0 {
		return s.API.GetSecretValue(ctx, input, options...)
	}
	return s.API.GetSecretValue(ctx, &secretsmanager.GetSecretValueInput{
		SecretId: input.SecretId, VersionId: s.input.MoveToVersionId,
	}, options...)
}

// The AWSPENDING version belongs to someone else's rotation.
func TestSwapAuthority_KeepsAWSPendingVersion(t *testing.T) {
	b := newBench(t)
	pending := pendingOnly(t, b)
	api := &serviceStages{API: b.Client}
	store := b.open(api)
	if err := store.SwapAuthority(t.Context(), document("B"), ""); err != nil {
		t.Fatal(err)
	}
	if api.moved.Load() != 1 || api.input.RemoveFromVersionId != nil {
		t.Errorf("moves %d, from %v", api.moved.Load(), api.input.RemoveFromVersionId)
	}
	if b.holder(t, "AWSPENDING") != pending || b.holder(t, pendingStage) != "" {
		t.Errorf("stages: %v", b.versions(t))
	}
	storetest.WantCalls(t, b.Proxy, "DescribeSecret", "PutSecretValue", "UpdateSecretVersionStage",
		"GetSecretValue")
}
