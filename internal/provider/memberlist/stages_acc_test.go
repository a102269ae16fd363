package memberlist_test

import (
	"fmt"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// applyStages applies each pair of arguments and expected keys, and checks that the next plan is
// empty. It returns the output of the last apply.
func applyStages(t *testing.T, stages ...[2]string) (output string) {
	t.Helper()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(keepPrevious+rotateAt("1")))
	s.Apply(0)
	for _, stage := range stages {
		s.Configure(w.Config(stage[0]))
		output = s.Apply(0)
		if err := w.HoldsKeys(stage[1])(nil); err != nil {
			t.Errorf("%v after\n%s\n%s", err, stage[0], output)
		}
		s.Plan(harness.Empty)
	}
	return output
}

func TestAccMemberlistSecret_KeepsPlannedSecondaryKeys(t *testing.T) {
	t.Parallel()
	rotated := [2]string{keepPrevious + keysWO("b") + rotateAt("2"), "ba"}
	output := applyStages(t, rotated, [2]string{keepPrevious + promoteKey("a") + rotateAt("2"), "ab"},
		[2]string{promoteKey("b") + rotateAt("2"), "ba"})
	harness.Wants(t, output, "stays as a secondary key")
	applyStages(t, rotated, [2]string{keysWO("ca") + rotateAt("3"), "ca"})
}

// A promote_key value works only once, and the first rotation has used it. With the same value, the
// second rotation makes the new key primary at once instead of adding it as a secondary key. The
// warning gives a new promote_key value, with which the rotation is staged.
func TestAccMemberlistSecret_SecondStagedRotationNeedsNewPromoteKey(t *testing.T) {
	t.Parallel()
	year := [][2]string{{keepPrevious + promoteKey("a") + keysWO("b") + rotateAt("2"), "ab"},
		{keepPrevious + promoteKey("b") + rotateAt("2"), "ba"}, {rotateAt("2"), "b"}, {keepPrevious + promoteKey("b") + rotateAt("2"), "b"}}
	again := harness.Fingerprint("b") + "#2"
	harness.Wants(t, applyStages(t, append(year, [2]string{keepPrevious + promoteKey("b") + keysWO("c") + rotateAt("3"), "cb"})...),
		"does not stage this rotation", again)
	applyStages(t, append(year, [2]string{
		keepPrevious + fmt.Sprintf("promote_key = %q\n", again) + keysWO("c") + rotateAt("3"), "bc"})...)
}

// Another client has rotated, and the promote_key that undoes the rotation is unknown until apply.
func TestAccMemberlistSecret_UnknownPromoteKeyUndoesExternalRotation(t *testing.T) {
	t.Parallel()
	i := newIncident(t, "")
	i.env.Put(harness.KeyLine("b") + harness.KeyLine("a"))
	i.Write("unknown.tf", harness.UnknownUntilApply(fmt.Sprintf("%q", harness.Fingerprint("a"))))
	i.apply("promote_key = " + harness.Unknown)
	i.endsWith("ab")
}

func TestAccMemberlistSecret_UnknownKeepPreviousKeyWarnsOfRemoval(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(keepPrevious+rotateAt("1")))
	s.Apply(0)
	s.Configure(w.Config(keepPrevious + keysWO("b") + rotateAt("2")))
	s.Apply(0)
	s.Configure(w.Config("keep_previous_key = terraform_data.keep.output == \"yes\"\n"+rotateAt("2")) + `
resource "terraform_data" "keep" {
  input = "no"
}`)
	harness.Wants(t, s.Plan(harness.Changes), "may be removed", harness.Fingerprint("a"))
}

// Terraform does not send write-only credentials that ignore_changes covers.
func TestAccMemberlistSecret_ExplainsCredentialsHiddenByIgnoreChanges(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	account, recorder := w.Cluster.Account(t, w.Namespace, "tf", acctest.AnySecret), w.Cluster.RecordingProxy(t)
	s := harness.NewSession(t, "provider \"billet\" {}\n"+w.TestResource(fmt.Sprintf(
		"kubernetes = {\n host = %q\n cluster_ca_certificate = %q\n token = %q\n }\n"+
			"lifecycle { ignore_changes = [kubernetes] }", recorder.URL, recorder.CA, account.Token)))
	s.Apply(0)
	harness.Wants(t, s.Plan(harness.Refused), "ignore_changes covers kubernetes")
}
