package authority_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// A source has no state directory, so the first plan is an update that changes only the state.
func TestAccWireAuthority_MoveFromCapturedAWSStateWritesNothing(t *testing.T) {
	t.Parallel()
	for _, source := range awsSources {
		t.Run(source.name, func(t *testing.T) {
			m := newAWSMove(t, source)
			m.publish()
			untouched := m.untouched(t)
			s := m.movedSession(t, m.dir)
			plan := s.Plan(harness.Changes)
			harness.Wants(t, plan, m.fingerprint, "0 to add, 1 to change, 0 to destroy")
			harness.WantsNot(t, plan, "Warning")
			if strings.Contains(s.Shown(), `"fingerprint":true`) {
				t.Error("the planned fingerprint is unknown")
			}
			s.ApplySaved(0)
			m.checkState(t, s, harness.Authority)
			s.Plan(harness.Empty)
			untouched()
			s.LeaksNothing(m.privateKeys(t)...)
		})
	}
}

// The plan after a move follows the same decision table as any other plan, and never mints.
func TestAccWireAuthority_PlanAfterMoveFollowsDecisionTable(t *testing.T) {
	t.Parallel()
	for _, source := range awsSourcesNamed("secret_by_arn", "parameter_write_only") {
		t.Run(source.name, func(t *testing.T) {
			m := newAWSMove(t, source)
			c := m.cloud
			empty, other := c.Host(), c.Host()
			otherFingerprint := c.Mint(other, wirecerttest.Options{})
			untouched := harness.Untouched(t, empty, other)
			s := m.movedSession(t, empty)
			refusal := "Refusing to mint: the accepted authority is gone"
			if m.writeOnly() {
				refusal = "There is no authority to adopt"
			}
			harness.Wants(t, s.Apply(harness.Refused), refusal)

			m.publish()
			s.Configure(c.In(m.store, other, ""))
			harness.Wants(t, s.Apply(harness.Refused),
				"Refusing to choose between two authorities", otherFingerprint, m.fingerprint)
			untouched()

			s.Configure(c.In(m.store, empty, ""))
			harness.Wants(t, s.Apply(0), "0 added, 1 changed, 0 destroyed")
			got := s.Attributes(harness.Authority)
			if got["outcome"] != "adopted" || got["local_fingerprint"] != m.fingerprint ||
				c.Local(empty) != m.fingerprint {
				t.Errorf("the empty host did not adopt the authority: %v", got)
			}
			s.Plan(harness.Empty)
			c.WroteNothing(m.store)
		})
	}
}

func TestMoveState_RefusesMalformedDocument(t *testing.T) {
	t.Parallel()
	for _, source := range awsSources {
		if source.writeOnly() {
			continue
		}
		m := newAWSMove(t, source)
		m.document = strings.Replace(m.document, `"files"`, `"more"`, 1)
		diags := m.moveCaptured(t).Diagnostics
		if len(diags) != 1 {
			t.Fatalf("%s: %d diagnostics, want 1", m.name, len(diags))
		}
		harness.Wants(t, diags[0].Summary, "The moved resource holds no published authority")
		harness.Wants(t, diags[0].Detail, "removed block", "a new secret")
	}
}
