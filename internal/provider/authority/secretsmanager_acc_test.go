package authority_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccWireAuthority_RefusesSecretInRecoveryWindow(t *testing.T) {
	t.Parallel()
	for _, text := range []string{moto.MarkedDeleted, moto.AlreadyScheduled} {
		for _, held := range []bool{false, true} {
			c := harness.NewCloud(t)
			p, dir := c.Secret(), c.Host()
			if held {
				c.Mint(dir, wirecerttest.Options{})
			}
			c.Empty()
			date := time.Date(2031, 2, 3, 4, 5, 6, 0, time.UTC)
			c.Proxy.Inject(moto.ScheduledForDeletion(date, text)...)
			refusesIn(t, c, p, dir, "", "The secret is scheduled for deletion", c.Name, "2031-02-03T04:05:06Z",
				"aws secretsmanager restore-secret --secret-id "+c.Name+" --region")
		}
	}
}

// A missing copy would be published again, but a secret that is scheduled for deletion must be an
// error.
func TestAccWireAuthority_DeletedSecretIsNotRepublished(t *testing.T) {
	t.Parallel()
	s, c, _ := harness.PublishedSecret(t, "")
	deleteSecret(t, c, secretsmanager.DeleteSecretInput{})
	c.Proxy.Forget()
	harness.Wants(t, s.Plan(harness.Refused), "Error: The secret is scheduled for deletion", "restore-secret")
	c.WroteNothing(c.Secret())
}

// The destroy leaves the secret in its recovery window, where the name is still reserved.
func TestAccWireAuthority_DestroyedSecretIsNotRecreated(t *testing.T) {
	t.Parallel()
	s, c, dir := harness.PublishedSecret(t, deletesPublished)
	s.Apply(0, "-destroy")
	date := c.Described().DeletedDate
	if date == nil {
		t.Fatal("the secret was not deleted")
	}
	refusesIn(t, c, c.Secret(), dir, "", "The secret is scheduled for deletion", date.UTC().Format(time.RFC3339), "restore-secret")
}

func TestAccWireAuthority_EmptySecretCountsAsUnpublished(t *testing.T) {
	t.Parallel()
	for name, pending := range map[string]bool{"without a version": false, "with a pending version": true} {
		t.Run(name, func(t *testing.T) {
			c := harness.NewCloud(t)
			p, dir := c.Secret(), c.Host()
			c.Empty()
			var requests harness.RequestLog
			if pending {
				version := c.Put("somebody's rotation", "AWSPENDING")
				c.Move("AWSCURRENT", version, "")
				c.Proxy.Inject(harness.RecordBodies(&requests), c.FirstCurrent())
			}
			refusesIn(t, c, p, dir, "mint_if_absent = false", "There is no authority to adopt")
			want := c.Mint(dir, wirecerttest.Options{})
			wantAccepted(converged(t, c.In(p, dir, "")), "published", want)
			if c.Proxy.Count("CreateSecret") != 0 {
				t.Error("the secret was created again")
			}
			if c.PublishedFingerprint(p) != want || c.At("BILLET_PENDING") != "" {
				t.Errorf("stages: %v", c.Described().VersionIdsToStages)
			}
			if strings.Contains(strings.Join(requests.All(), ""), "AWSPENDING") {
				t.Error("somebody's stage was touched")
			}
		})
	}
}

func TestAccWireAuthority_RetriesStaleReadAfterWrite(t *testing.T) {
	t.Parallel()
	t.Run("not found yet", func(t *testing.T) {
		t.Parallel()
		c := harness.NewCloud(t)
		p, dir := c.Secret(), c.Host()
		c.Proxy.Inject(harness.After("CreateSecret", moto.NotFound("GetSecretValue", 2))...)
		converged(t, c.In(p, dir, ""))
		if got := len(c.Described().VersionIdsToStages); got != 1 || c.Proxy.Count("CreateSecret") != 1 {
			t.Errorf("%d versions", got)
		}
	})
	t.Run("the version before", func(t *testing.T) {
		t.Parallel()
		s, c, dir := harness.PublishedSecret(t, "publish_rotations = true")
		c.Rotate(dir)
		c.Proxy.Inject(harness.After("UpdateSecretVersionStage", moto.StaleRead("GetSecretValue", 1))...)
		harness.Wants(t, s.Apply(0), updatesInPlace)
		wantState(s, "outcome", "published")
		s.Plan(harness.Empty)
		if c.PublishedFingerprint(c.Secret()) != c.Local(dir) || len(c.Described().VersionIdsToStages) != 2 {
			t.Errorf("stages: %v", c.Described().VersionIdsToStages)
		}
	})
	t.Run("for longer than the bound", func(t *testing.T) {
		t.Parallel()
		c := harness.NewCloud(t)
		p, dir := c.Secret(), c.Host()
		want := c.Mint(dir, wirecerttest.Options{})
		c.Proxy.Inject(harness.After("CreateSecret", moto.NotFound("GetSecretValue", 0))...)
		s := harness.NewSession(t, c.In(p, dir, ""))
		harness.Wants(t, s.Apply(harness.Refused), "Published authority is not visible yet", "was written", "succeeded", "#plan-again")
		c.Proxy.Heal()
		c.Proxy.Forget()
		converge(s, c.In(p, dir, ""))
		wantAccepted(s, "already_held", want)
		c.WroteNothing(p)
	})
}

func TestAccWireAuthority_FollowsAWSCURRENTAndKeepsOtherStages(t *testing.T) {
	t.Parallel()
	s, c, dir := harness.PublishedSecret(t, "")
	other := c.Host()
	x, y := c.Local(dir), c.Mint(other, wirecerttest.Options{})
	ours := c.At("AWSCURRENT")
	theirs := c.Put(c.DocumentOf(other), "SOMEBODYS")
	c.Move("AWSCURRENT", ours, theirs)
	before := fmt.Sprint(c.Described().VersionIdsToStages)
	refusesIn(t, c, c.Secret(), dir, "", "Refusing to choose between two authorities", x, y)
	if got := fmt.Sprint(c.Described().VersionIdsToStages); got != before {
		t.Errorf("stages: %s, before %s", got, before)
	}
	c.Move("AWSCURRENT", theirs, ours)
	harness.Wants(t, s.Apply(0), "0 added, 0 changed, 0 destroyed")
	c.WroteNothing(c.Secret())
}

func TestAccWireAuthority_RefusesAndKeepsBinarySecret(t *testing.T) {
	t.Parallel()
	for _, valid := range []bool{true, false} {
		for _, held := range []bool{false, true} {
			c := harness.NewCloud(t)
			p, dir, other := c.Secret(), c.Host(), c.Host()
			c.Mint(other, wirecerttest.Options{})
			body := []byte{0, 1, 2, 0xff}
			if valid {
				body = []byte(c.DocumentOf(other))
			}
			if held {
				c.Mint(dir, wirecerttest.Options{})
			}
			if _, err := c.Secrets.CreateSecret(context.Background(), &secretsmanager.CreateSecretInput{
				Name: &c.Name, SecretBinary: body,
			}); err != nil {
				t.Fatal(err)
			}
			version := c.At("AWSCURRENT")
			refusesIn(t, c, p, dir, "", "The secret is stored as binary", c.Name)
			if c.At("AWSCURRENT") != version {
				t.Error("another version is current")
			}
		}
	}
}

func TestAccWireAuthority_AdoptsFromReplicaButNeverPublishesThere(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p, dir, other := c.Secret(), c.Host(), c.Host()
	c.Mint(other, wirecerttest.Options{})
	c.PublishTo(p, other)
	c.Proxy.Inject(moto.Replica("us-east-1")...)
	s := converged(t, c.In(p, dir, "publish_rotations = true"))
	wantState(s, "outcome", "adopted")
	c.Rotate(other)
	c.PublishTo(p, other)
	harness.Wants(t, s.Plan(harness.Refused), "Refusing to replace the local authority") // drift shows
	c.Rotate(dir)
	c = harness.NewCloud(t)
	p = c.Secret()
	c.Empty()
	c.Proxy.Inject(moto.Replica("us-east-1")...)
	refusesIn(t, c, p, dir, "", "Refusing to publish to a replica", c.Name, "us-east-1")
}

// The next publish's plan names the staging label that a killed publish left, and its apply removes
// the label.
func TestAccWireAuthority_NextPublishReportsAndRemovesLeftoverStage(t *testing.T) {
	t.Parallel()
	s, c, dir := harness.PublishedSecret(t, "publish_rotations = true")
	version := c.Put("killed", "BILLET_PENDING")
	harness.WantsNot(t, s.Plan(harness.Empty), version)
	c.Rotate(dir)
	harness.Wants(t, s.Plan(harness.Changes), "Interrupted publish left data", version, "BILLET_PENDING")
	s.ApplySaved(0)
	if c.At("BILLET_PENDING") != "" {
		t.Error("the stage is still there")
	}
}
