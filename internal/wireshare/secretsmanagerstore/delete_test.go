package secretsmanagerstore

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// schedule simulates another user who schedules the secret's deletion.
func schedule(t testing.TB, b *bench, days int64) {
	t.Helper()
	if _, err := b.Direct.DeleteSecret(t.Context(), &secretsmanager.DeleteSecretInput{
		SecretId: &b.Place, RecoveryWindowInDays: &days,
	}); err != nil {
		t.Fatal(err)
	}
}

// Another user schedules the deletion after the read. Delete must not report that as its own
// success.
func TestDelete_FailsIfAnotherUserScheduledDeletion(t *testing.T) {
	b := newBench(t)
	store := b.store()
	version := publish(t, store, document("A"))
	schedule(t, b, 7)
	b.Proxy.Forget()
	done, err := store.Delete(t.Context(), version)
	var scheduled *ScheduledError
	if !errors.As(err, &scheduled) || done.Sent != nil || !done.Due.IsZero() {
		t.Errorf("%v, %v", done, err)
	}
	storetest.WantCalls(t, b.Proxy, "DescribeSecret")
}

// The secret is scheduled for deletion, but its current version is not the version that the caller
// read.
func TestDelete_FailsIfDifferentVersionWasScheduled(t *testing.T) {
	b := newBench(t)
	store := b.store()
	version := publish(t, store, document("A"))
	b.Proxy.Inject(moto.Fault{Operation: "DeleteSecret", Times: 1,
		Act: func(x *moto.Exchange) moto.Response {
			publish(t, b.other(), document("B"))
			x.Forward()
			return moto.Refusal(400, codeInvalidRequest, "already scheduled")
		}})
	if done, err := store.Delete(t.Context(), version); err == nil || !strings.Contains(err.Error(), codeInvalidRequest) {
		t.Errorf("%v, %v", done, err)
	}
}

// A version published between the last read and the deletion is deleted too, so the error says how
// to restore the secret.
func TestDelete_ReportsConcurrentlyPublishedVersion(t *testing.T) {
	b := newBench(t)
	store := b.store()
	version := publish(t, store, document("A"))
	b.Proxy.Inject(moto.Before("DeleteSecret", func() {
		publish(t, b.other(), document("B"))
	}))
	_, err := store.Delete(t.Context(), version)
	if !errors.Is(err, wireshare.ErrOverwritten) || !strings.Contains(err.Error(), "restore-secret") ||
		failure.WritesOf(err).Outcome() != failure.Written {
		t.Errorf("%v", err)
	}
}

// After Delete was denied, a deletion by another user must not be mistaken for this store's own
// deletion.
func TestDelete_RemovesDeletionStageIfAccessIsDenied(t *testing.T) {
	b := newBench(t)
	store := b.store()
	version := publish(t, store, document("A"))
	b.Proxy.Inject(moto.Deny("DeleteSecret"))
	if _, err := store.Delete(t.Context(), version); err == nil || !strings.Contains(err.Error(), "AccessDenied") {
		t.Fatalf("it was not denied: %v", err)
	}
	b.Proxy.Heal()
	schedule(t, b, 7)
	if _, err := store.Delete(t.Context(), version); err == nil || !strings.Contains(err.Error(), "scheduled for deletion") || wireshare.IsOwnDeletion(err) {
		t.Errorf("it is taken for this one's: %v", err)
	}
}

func TestDelete_RecognizesItsOwnEarlierDeletion(t *testing.T) {
	b := newBench(t)
	store := b.store()
	a, err := wirecert.Mint(wirecerttest.Deployment, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	body, err := wireshare.EncodeDocument(a, wirecerttest.Deployment, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	publish(t, store, body)
	// The deletion succeeds, but its response is lost and every read-back fails.
	b.Proxy.Inject(storetest.DenyReadsAfter("DescribeSecret", moto.LoseResponse("DeleteSecret", 0))...)
	destroy := func() (wireshare.DeleteResult, error) {
		return wireshare.DeletePublished(t.Context(), store, wirecerttest.Deployment, a.Info().Fingerprint)
	}
	first, err := destroy()
	if err == nil || first.Sent.Outcome() != failure.Unknown {
		t.Fatalf("%v, %v", first, err)
	}
	b.Proxy.Heal()
	again, err := destroy()
	if err != nil || again.Scheduled.IsZero() || again.Gone {
		t.Errorf("the next destroy: %v, %v", again, err)
	}
	// After a restore and a new publish, a further deletion belongs to another user.
	if _, err := b.Direct.RestoreSecret(t.Context(), &secretsmanager.RestoreSecretInput{
		SecretId: &b.Place}); err != nil {
		t.Fatal(err)
	}
	publish(t, b.other(), document("B"))
	schedule(t, b, 30)
	var scheduled *ScheduledError
	if _, err := destroy(); !errors.As(err, &scheduled) {
		t.Errorf("of somebody else: %v", err)
	}
}

// The first destroy stops after it has marked the version. AWS refuses to mark a version twice.
func TestDelete_ResumesWithoutMarkingVersionAgain(t *testing.T) {
	b := newBench(t)
	store := b.store()
	version := publish(t, store, document("A"))
	b.Proxy.Inject(storetest.DenyReadsAfter("DescribeSecret", moto.LoseRequest("DeleteSecret", 0))...)
	if _, err := store.Delete(t.Context(), version); failure.WritesOf(err).Outcome() != failure.Unknown {
		t.Fatalf("the deletion is not in doubt: %v", err)
	}
	b.Proxy.Heal()
	b.Proxy.Forget()
	if _, err := store.Delete(t.Context(), version); err != nil {
		t.Error(err)
	}
	if got := b.Proxy.Count("UpdateSecretVersionStage"); got != 0 {
		t.Errorf("%d times marked again", got)
	}
}
