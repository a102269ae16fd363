package secretsmanagerstore

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

func TestReadAuthority_SendsOneRequest(t *testing.T) {
	b := newBench(t)
	store := b.store()
	version := publish(t, store, document("A"))
	b.Proxy.Forget()
	body, again, err := store.ReadAuthority(t.Context())
	if err != nil || string(body) != string(document("A")) || again != version {
		t.Errorf("read %d bytes at %q, %v", len(body), again, err)
	}
	storetest.WantCalls(t, b.Proxy, "GetSecretValue")
}

func TestReadAuthority_ReturnsErrNoAuthorityWithoutCurrentValue(t *testing.T) {
	for _, test := range []struct {
		name    string
		arrange func(*testing.T, *bench)
	}{
		{"an absent secret", func(*testing.T, *bench) {}},
		{"a secret without a value", func(t *testing.T, b *bench) { emptySecret(t, b) }},
		{"a pending version only", func(t *testing.T, b *bench) { pendingOnly(t, b) }},
	} {
		t.Run(test.name, func(t *testing.T) {
			b := newBench(t)
			test.arrange(t, b)
			body, version, err := b.store().ReadAuthority(t.Context())
			if !errors.Is(err, wireshare.ErrNoAuthority) || body != nil || version != "" {
				t.Errorf("got %d bytes, %q, %v", len(body), version, err)
			}
			storetest.WantCalls(t, b.Proxy, "GetSecretValue", "DescribeSecret")
			if _, _, err := b.store().ReadAuthority(t.Context()); !errors.Is(err,
				wireshare.ErrNoAuthority) {
				t.Errorf("ReadAuthority: %v", err)
			}
		})
	}
}

// pendingOnly leaves one version that carries AWSPENDING and not AWSCURRENT.
func pendingOnly(t testing.TB, b *bench) string {
	t.Helper()
	emptySecret(t, b)
	value, current := "pending", currentStage
	put, err := b.Direct.PutSecretValue(t.Context(), &secretsmanager.PutSecretValueInput{
		SecretId: &b.Place, SecretString: &value, VersionStages: []string{"AWSPENDING"},
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := b.Direct.UpdateSecretVersionStage(t.Context(),
		&secretsmanager.UpdateSecretVersionStageInput{
			SecretId: &b.Place, VersionStage: &current, RemoveFromVersionId: put.VersionId,
		}); err != nil {
		t.Fatal(err)
	}
	return *put.VersionId
}

func TestStore_RetriesBriefThrottling(t *testing.T) {
	b := newBench(t)
	store := b.store()
	b.Proxy.Inject(moto.Throttle("GetSecretValue", 3), moto.Throttle("DescribeSecret", 3),
		moto.Throttle("CreateSecret", 3), moto.Unavailable("GetSecretValue", 2))
	publish(t, store, document("A"))
	b.Proxy.Inject(moto.Throttle("PutSecretValue", 3),
		moto.Throttle("UpdateSecretVersionStage", 3))
	publish(t, store, document("B"))
	if got := b.current(t); got != string(document("B")) || len(b.versions(t)) != 2 {
		t.Errorf("%d versions, or another document", len(b.versions(t)))
	}
}

// The service has two wordings for a secret that is scheduled for deletion.
func TestStore_RefusesSecretInRecoveryWindow(t *testing.T) {
	date := time.Date(2031, 2, 3, 4, 5, 6, 0, time.UTC)
	for _, wording := range []string{moto.MarkedDeleted, moto.AlreadyScheduled} {
		for _, exists := range []bool{true, false} {
			b := newBench(t)
			store := b.store()
			read := wireshare.Version("")
			if exists {
				read = publish(t, store, document("A"))
			} else {
				emptySecret(t, b)
			}
			b.Proxy.Inject(moto.ScheduledForDeletion(date, wording)...)
			_, _, readErr := store.ReadAuthority(t.Context())
			for call, err := range map[string]error{
				"ReadAuthority": readErr,
				"SwapAuthority": store.SwapAuthority(t.Context(), document("B"), read),
				"CheckPublish":  store.CheckPublish(t.Context(), 1),
			} {
				var scheduled *ScheduledError
				if !errors.As(err, &scheduled) || !scheduled.Date.Equal(date) {
					t.Errorf("%s: %v", call, err)
					continue
				}
				for _, part := range []string{"2031-02-03T04:05:06Z", b.Place, "restore-secret"} {
					if !strings.Contains(err.Error(), part) {
						t.Errorf("%s: %q lacks %q", call, err, part)
					}
				}
			}
			if got := b.Proxy.Count("CreateSecret") + b.Proxy.Count("RestoreSecret"); got > 1 {
				t.Errorf("%d calls that create or restore", got)
			}
			b.Proxy.Heal()
			if exists && b.current(t) != string(document("A")) {
				t.Error("the value changed")
			}
		}
	}
}

func TestStore_RefusesSecretAfterDelete(t *testing.T) {
	b := newBench(t)
	store := b.store()
	version := publish(t, store, document("A"))
	if err := errorOf(store.Delete(t.Context(), version)); err != nil {
		t.Fatal(err)
	}
	var scheduled *ScheduledError
	if _, _, err := store.ReadAuthority(t.Context()); !errors.As(err, &scheduled) {
		t.Errorf("read: %v", err)
	}
	if err := store.SwapAuthority(t.Context(), document("B"), ""); !errors.As(err, &scheduled) {
		t.Errorf("publish: %v", err)
	}
}

func TestStore_RefusesAndKeepsBinaryValue(t *testing.T) {
	for _, value := range [][]byte{document("A"), {0, 255, 1, 254}} {
		b := newBench(t)
		if _, err := b.Direct.CreateSecret(t.Context(), &secretsmanager.CreateSecretInput{
			Name: &b.Place, SecretBinary: value,
		}); err != nil {
			t.Fatal(err)
		}
		store := b.store()
		var binary *BinaryError
		if _, _, err := store.ReadAuthority(t.Context()); !errors.As(err, &binary) {
			t.Errorf("read: %v", err)
		}
		if err := storetest.Overwrite(t, store, document("B")); !errors.As(err, &binary) {
			t.Errorf("publish: %v", err)
		}
		if err := store.SwapAuthority(t.Context(), document("B"), ""); !errors.Is(err,
			wireshare.ErrChanged) {
			t.Errorf("publish over it: %v", err)
		}
		if len(b.versions(t)) != 1 {
			t.Error("a version was written")
		}
	}
}

func TestStore_FollowsManuallyMovedStage(t *testing.T) {
	b := newBench(t)
	store := b.store()
	one := publish(t, store, document("A"))
	two := publish(t, store, document("B"))
	moveCurrent(t, b, string(two), string(one))
	body, version, err := store.ReadAuthority(t.Context())
	if err != nil || version != one || string(body) != string(document("A")) {
		t.Errorf("after moving back: %q, %v", version, err)
	}
	// The version of B already exists, so the service ignores the put.
	if err := store.SwapAuthority(t.Context(), document("B"), one); err != nil {
		t.Fatal(err)
	}
	if len(b.versions(t)) != 2 || b.holder(t, currentStage) != string(two) ||
		b.holder(t, pendingStage) != "" {
		t.Errorf("stages: %v", b.versions(t))
	}
}

// moveCurrent simulates another writer who moves AWSCURRENT.
func moveCurrent(t testing.TB, b *bench, from, to string) {
	t.Helper()
	stage := currentStage
	if _, err := b.Direct.UpdateSecretVersionStage(t.Context(),
		&secretsmanager.UpdateSecretVersionStageInput{
			SecretId: &b.Place, VersionStage: &stage,
			RemoveFromVersionId: &from, MoveToVersionId: &to,
		}); err != nil {
		t.Fatal(err)
	}
}

func TestReadAuthority_WaitsUntilNewValueIsVisible(t *testing.T) {
	b := newBench(t)
	store := b.store()
	publish(t, store, document("A"))
	b.Proxy.Inject(moto.NotFound("GetSecretValue", 2))
	if _, _, err := store.ReadAuthority(t.Context()); err != nil {
		t.Error(err)
	}
	b.Proxy.Heal()
	b.Proxy.Inject(moto.NotFound("GetSecretValue", 0))
	if _, _, err := store.ReadAuthority(t.Context()); err == nil || !strings.Contains(err.Error(), "ResourceNotFoundException") ||
		errors.Is(err, wireshare.ErrNoAuthority) {
		t.Errorf("a value that DescribeSecret shows was called %v", err)
	}
}

func TestReadAuthority_FailsIfDescribeSecretIsDenied(t *testing.T) {
	b := newBench(t)
	b.Proxy.Inject(moto.Deny("DescribeSecret"))
	_, _, err := b.store().ReadAuthority(t.Context())
	if err == nil || errors.Is(err, wireshare.ErrNoAuthority) ||
		!strings.Contains(err.Error(), "secretsmanager:DescribeSecret") {
		t.Errorf("got %v", err)
	}
}

// The secret's name ends like an ARN suffix, so its partial ARN looks complete.
func TestReadAuthority_RefusesPartialARNThatLooksComplete(t *testing.T) {
	b := newBench(t)
	b.Place += "-abcdef"
	if _, err := b.Direct.CreateSecret(t.Context(), &secretsmanager.CreateSecretInput{Name: &b.Place}); err != nil {
		t.Fatal(err)
	}
	partial := "arn:aws:secretsmanager:" + region + ":123456789012:secret:" + b.Place
	for _, what := range []string{"without a value", "published"} {
		byARN := b.store(func(c *Config) { c.SecretID = partial })
		var invalid *awscall.ConfigError
		if _, _, err := byARN.ReadAuthority(t.Context()); !errors.As(err, &invalid) ||
			invalid.Attribute != "secret_id" {
			t.Errorf("%s: got %v", what, err)
		}
		if what == "without a value" {
			publish(t, b.store(), document("A"))
		}
	}
	described, err := b.Direct.DescribeSecret(t.Context(),
		&secretsmanager.DescribeSecretInput{SecretId: &b.Place})
	if err != nil {
		t.Fatal(err)
	}
	full := b.store(func(c *Config) { c.SecretID = *described.ARN })
	publish(t, full, document("B"))
	if b.current(t) != string(document("B")) {
		t.Error("publishing by full ARN did not arrive")
	}
}
