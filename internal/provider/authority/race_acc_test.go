package authority_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// barrier holds the first two requests for the operation until both have arrived.
func barrier(operation string) moto.Fault {
	var both sync.WaitGroup
	both.Add(2)
	return moto.Fault{Operation: operation, Times: 2, Act: func(x *moto.Exchange) moto.Response {
		both.Done()
		both.Wait()
		return x.Forward()
	}}
}

// secondAfterMove holds two PutSecretValue requests until both have arrived. It then delays the
// second response until AWSCURRENT has moved to the first request's version.
func secondAfterMove() []moto.Fault {
	puts, moved := barrier("PutSecretValue"), make(chan struct{})
	put, arrived := puts.Act, new(atomic.Int64)
	puts.Act = func(x *moto.Exchange) moto.Response {
		second := arrived.Add(1) == 2
		response := put(x)
		if second {
			<-moved
		}
		return response
	}
	return []moto.Fault{puts, {
		Operation: "UpdateSecretVersionStage", Times: 1,
		When: func(x *moto.Exchange) bool { return x.Input("VersionStage") == "AWSCURRENT" },
		Act: func(x *moto.Exchange) moto.Response {
			defer close(moved)
			return x.Forward()
		},
	}}
}

// applyConcurrently applies in all sessions at once, and returns their output and exit codes.
func applyConcurrently(t *testing.T, sessions ...*harness.Session) (printed []string, codes []int) {
	t.Helper()
	printed, codes = make([]string, len(sessions)), make([]int, len(sessions))
	var running sync.WaitGroup
	for i, s := range sessions {
		running.Go(func() {
			run, err := s.Terraform().Run(t.Context(), "apply", "-auto-approve", "-no-color")
			if err != nil {
				t.Error(err)
			}
			printed[i], codes[i] = string(run.Stdout)+string(run.Stderr), run.ExitCode
		})
	}
	running.Wait()
	return printed, codes
}

// Both controllers mint at once, and the loser adopts the winner's authority.
func TestAccWireAuthority_RacingFirstControllersShareOneAuthority(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		one, two := c.Host(), c.Host()
		sessions := []*harness.Session{harness.NewSession(t, c.In(p, one, "")), harness.NewSession(t, c.In(p, two, ""))}
		c.Proxy.Inject(barrier(map[string]string{harness.InSecretsManager: "CreateSecret", harness.InParameterStore: "PutParameter"}[p.Kind]))
		printed, codes := applyConcurrently(t, sessions...)
		if codes[0] != 0 || codes[1] != 0 {
			t.Fatalf("exit codes %v: %s", codes, printed)
		}
		if c.Local(one) == "" || c.Local(one) != c.Local(two) || c.PublishedFingerprint(p) != c.Local(one) {
			t.Errorf("%s, %s, published %s", c.Local(one), c.Local(two), c.PublishedFingerprint(p))
		}
		minted := 0
		for _, s := range sessions {
			minted += strings.Count(s.State(), `"outcome": "minted"`)
			s.Plan(harness.Empty)
		}
		if minted != 1 || c.Versions(p) != 1 {
			t.Errorf("%d minted, %d versions", minted, c.Versions(p))
		}
	})
}

// Two hosts rotate and publish at once. Secrets Manager accepts one publish, and the loser's error
// names both fingerprints.
func TestAccWireAuthority_RefusesSecondOfTwoConcurrentPublishes(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p := c.Secret()
	one, two := c.Host(), c.Host()
	const arguments = "publish_rotations = true"
	sessions := []*harness.Session{harness.NewSession(t, c.In(p, one, arguments)), harness.NewSession(t, c.In(p, two, arguments))}
	for _, s := range sessions {
		s.Apply(0)
	}
	c.Rotate(one)
	c.Rotate(two)
	read := c.At("AWSCURRENT")
	var moves harness.RequestLog
	c.Proxy.Inject(harness.RecordBodies(&moves, "UpdateSecretVersionStage"))
	c.Proxy.Inject(secondAfterMove()...)
	printed, codes := applyConcurrently(t, sessions...)
	slices.Sort(codes)
	if !slices.Equal(codes, []int{0, 1}) {
		t.Fatalf("exit codes %v: %s", codes, printed)
	}
	winner := c.PublishedFingerprint(p)
	if winner != c.Local(one) && winner != c.Local(two) {
		t.Errorf("published is %s", winner)
	}
	loser, said := c.Local(one), printed[0]
	if winner == loser {
		loser, said = c.Local(two), printed[1]
	}
	harness.Wants(t, said, "Error:", loser, winner)
	// Both requests name the version that was read, which lets the service refuse the second request.
	for _, move := range moves.All() {
		if strings.Contains(move, `"AWSCURRENT"`) && !strings.Contains(move, `"RemoveFromVersionId":"`+read+`"`) {
			t.Errorf("a move is not from %s: %s", read, move)
		}
	}
	// The loser removes its BILLET_PENDING label.
	if c.At("BILLET_PENDING") != "" {
		t.Errorf("stages: %v", c.Described().VersionIdsToStages)
	}
}

// Terraform is interrupted while the service holds the write. Terraform must exit promptly, and the
// next run must find the write that completed later.
func TestAccWireAuthority_NextRunFinishesInterruptedPublish(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir := c.Host()
		s := harness.NewSession(t, c.In(p, dir, ""))
		reached, release := make(chan struct{}), make(chan struct{})
		done := make(chan struct{})
		hold := moto.HoldThenCommit(
			map[string]string{harness.InSecretsManager: "CreateSecret", harness.InParameterStore: "PutParameter"}[p.Kind], reached, release)
		commit := hold.Act
		hold.Act = func(x *moto.Exchange) moto.Response { defer close(done); return commit(x) }
		c.Proxy.Inject(hold)
		ctx, cancel := context.WithCancel(t.Context())
		go func() { <-reached; cancel() }()
		real := s.Terraform()
		began := time.Now()
		if _, err := real.Run(ctx, "apply", "-auto-approve", "-no-color"); !errors.Is(err, context.Canceled) {
			t.Fatalf("the apply was not interrupted: %v", err)
		}
		if took := time.Since(began); took > 20*time.Second {
			t.Errorf("it ended after %s", took)
		}
		if c.Local(dir) != "" {
			t.Error("an authority is installed that may not be published")
		}
		close(release)
		<-done
		s.Apply(0)
		s.Plan(harness.Empty)
		if c.Versions(p) != 1 || c.Local(dir) != c.PublishedFingerprint(p) {
			t.Errorf("%d versions, local %s", c.Versions(p), c.Local(dir))
		}
	})
}

// With an unknown store, the plan sends no request and the apply runs the usual checks.
func TestAccWireAuthority_SendsNoRequestWhileStoreIsUnknown(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir, other := c.Host(), c.Host()
		x, y := c.Mint(dir, wirecerttest.Options{}), c.Mint(other, wirecerttest.Options{})
		c.PublishTo(p, other)
		place := map[string]string{harness.InSecretsManager: c.Name, harness.InParameterStore: c.Prefix}[p.Kind]
		config := strings.Replace(c.In(p, dir, ""), `"`+place+`"`, "terraform_data.place.output", 1) +
			"\nresource \"terraform_data\" \"place\" { input = \"" + place + "\" }\n"
		before, published := harness.Tree(t, dir), c.PublishedDocument(p)
		s := harness.NewSession(t, config)
		s.Plan(harness.Changes)
		c.Asked()
		harness.Wants(t, s.ApplySaved(1), "Refusing to choose between two authorities", x, y)
		c.WroteNothing(p)
		if harness.Tree(t, dir) != before || c.PublishedDocument(p) != published {
			t.Error("the refused apply touched the host or the store")
		}
	})
}

// The credentials, role, account guard or region come from a resource in the same run.
func TestAccWireAuthority_SendsNoRequestWhileAWSSettingsAreUnknown(t *testing.T) {
	t.Parallel()
	for leaf, test := range map[string]struct{ value, argument string }{
		"access_key": {"AKIDMADE", "access_key = %s"},
		"assume_role[0].role_arn": {
			"arn:aws:iam::123456789012:role/made", "assume_role = [{ role_arn = %s }]",
		},
		"allowed_account_ids": {"123456789012", "allowed_account_ids = [%s]"},
		"region":              {harness.TestRegion, "region = %s"},
	} {
		t.Run(leaf, func(t *testing.T) {
			c := harness.NewCloud(t)
			p, dir, other := c.Secret(), c.Host(), c.Host()
			x := c.Mint(dir, wirecerttest.Options{})
			// In an HCL object the last of two equal keys wins, so the argument overrides a default.
			s := harness.NewSession(t, c.Provider(fmt.Sprintf(test.argument, harness.Unknown))+
				c.Authority(p, dir, "")+harness.UnknownUntilApply(fmt.Sprintf("%q", test.value)))
			const unknownAgain = "-replace=terraform_data.unknown"
			harness.Wants(t, s.Plan(harness.Changes), "AWS settings are unknown until apply", "aws."+leaf)
			c.Asked()
			printed := s.ApplySaved(0)
			if c.PublishedFingerprint(p) != x {
				t.Fatalf("nothing was published: %s", printed)
			}
			// Refresh keeps the state while the value is unknown.
			c.Proxy.Forget()
			printed = s.Plan(harness.Changes, unknownAgain)
			harness.Wants(t, printed, "Authority was not refreshed", "aws."+leaf)
			harness.Wants(t, printed, harness.Authority+" will be updated in-place")
			c.Asked()
			harness.Wants(t, s.State(), x)
			s.ApplySaved(0)
			harness.Wants(t, s.State(), x)
			if c.Versions(p) != 1 {
				t.Error("the authority was published again")
			}
			s.Plan(harness.Empty)
			// The deferred apply still compares the host with the store.
			s.Plan(harness.Changes, unknownAgain)
			y := c.Mint(other, wirecerttest.Options{})
			c.PublishTo(p, other)
			const refusal = "Refusing to choose between two authorities"
			harness.Wants(t, s.ApplySaved(harness.Refused), refusal, x, y)
			if c.Local(dir) != x || c.PublishedFingerprint(p) != y {
				t.Error("the refusal replaced something")
			}
			harness.Wants(t, s.Plan(harness.Refused), refusal, x, y)
		})
	}
}
