package authority_test

import (
	"regexp"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

var (
	documentedRow  = regexp.MustCompile(`(?m)^\| ([^|]+) \| ([^|]+) \| ([^|]+) \|$`)
	documentedCall = regexp.MustCompile("`([A-Za-z]+)`( twice)?")
)

// documentedRequests parses the table in DESIGN.md, and returns each step's calls for one
// kind of store, in order.
func documentedRequests(t *testing.T, kind string) map[string][]string {
	t.Helper()
	table := manual.Read(t, "DESIGN.md").Section("Requests").Text
	steps := map[string][]string{}
	for _, row := range documentedRow.FindAllStringSubmatch(table, -1) {
		column := row[2]
		if kind == harness.InParameterStore {
			column = row[3]
		}
		var calls []string
		for _, call := range documentedCall.FindAllStringSubmatch(column, -1) {
			calls = append(calls, call[1])
			if call[2] != "" {
				calls = append(calls, call[1])
			}
		}
		steps[row[1]] = calls
	}
	return steps
}

// Each step must send exactly the requests that DESIGN.md lists.
func TestAccWireAuthority_SendsDocumentedAWSRequests(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		t.Parallel()
		documented := documentedRequests(t, p.Kind)
		asked := func(step string, first ...string) {
			t.Helper()
			calls, ok := documented[step]
			if !ok {
				t.Errorf("%q is not documented", step)
			}
			t.Log(step)
			c.Asked(slices.Concat(first, calls)...)
			delete(documented, step)
		}
		const who = "GetCallerIdentity"
		active, passive := c.Host(), c.Host()
		c.Mint(active, wirecerttest.Options{})
		s := harness.NewSession(t, c.Provider("")+c.Authority(p, active, "publish_rotations = true"))
		s.Run(0, "validate")
		asked("validate")
		s.Plan(harness.Changes)
		asked("plan of a first publish", who)
		s.ApplySaved(0)
		asked("apply of a first publish", who)
		s.Plan(harness.Empty)
		asked("refresh, or plan without a change", who)
		c.Rotate(active)
		s.Plan(harness.Changes)
		asked("plan of a later publish", who)
		s.ApplySaved(0)
		asked("apply of a later publish", who)
		other := harness.NewSession(t, c.Provider("")+c.Authority(p, passive, ""))
		other.Plan(harness.Changes)
		asked("plan of an adoption", who)
		other.ApplySaved(0)
		asked("apply of an adoption", who)
		other.Run(0, "destroy", "-auto-approve", "-refresh=false")
		asked("destroy")
		s.Configure(c.Provider("") + c.Authority(p, active, `deletion_policy = "delete_published"`))
		s.Apply(0)
		c.Proxy.Forget()
		s.Run(0, "destroy", "-auto-approve", "-refresh=false")
		planned := []string{who}
		if p.Kind == harness.InSecretsManager {
			planned = append(planned, "DescribeSecret") // The plan checks for replicas.
		}
		asked("destroy with `delete_published`", append(planned, who)...)
		for step := range documented {
			if step != "step" && step != "---" {
				t.Errorf("%q was not tried", step)
			}
		}
	})
}
