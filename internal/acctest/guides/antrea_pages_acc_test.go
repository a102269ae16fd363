package guides_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

var (
	antreaResource = regexp.MustCompile(`(?m)^resource .*\n`)
	pinLine        = regexp.MustCompile(`(?m)^ *primary_key_fingerprint += .*\n`)
	promoteLine    = regexp.MustCompile(`(?m)^ *promote_key += .*\n`)
	generationLine = regexp.MustCompile(`(?m)^ *rotate_when_changed += .*\n`)
)

// printedSteps hands out a guide's code blocks in the order of the page, so that a test can neither
// leave a block out nor take a block from a different page.
type printedSteps struct {
	t      *testing.T
	blocks []manual.Block
}

// readSteps returns the blocks under the headings, with their subsections.
func readSteps(t *testing.T, guide string, headings ...string) *printedSteps {
	t.Helper()
	steps := &printedSteps{t: t}
	for _, heading := range headings {
		steps.blocks = append(steps.blocks, manual.Guide(t, guide).Chapter(heading).Blocks()...)
	}
	t.Cleanup(func() {
		if len(steps.blocks) > 0 && !t.Failed() && !t.Skipped() {
			t.Errorf("%s: the test did not follow these blocks: %v", guide, steps.blocks)
		}
	})
	return steps
}

// next returns the code of the next block, which must contain text.
func (s *printedSteps) next(text string) string {
	s.t.Helper()
	if len(s.blocks) == 0 || !strings.Contains(s.blocks[0].Code, text) {
		s.t.Fatalf("the next block does not contain %q. These blocks remain: %v", text, s.blocks)
	}
	code := s.blocks[0].Code
	s.blocks = s.blocks[1:]
	return code
}

// edit replaces the only match in main.tf.
func (j antreaJourney) edit(old *regexp.Regexp, text string) {
	j.T.Helper()
	config := j.shell(0, "cat main.tf")
	if matches := old.FindAllString(config, -1); len(matches) != 1 {
		j.T.Fatalf("main.tf has %d matches for %s, want 1:\n%s", len(matches), old, config)
	}
	j.Write("main.tf", old.ReplaceAllLiteralString(config, text))
}

// addArguments adds lines to the resource in main.tf.
func (j antreaJourney) addArguments(lines string) {
	j.T.Helper()
	j.edit(antreaResource, antreaResource.FindString(j.shell(0, "cat main.tf"))+lines)
}

// rotate follows "Rotate" as a reader who arrives by a link, with the set-up guide's configuration. It
// returns the new key's fingerprint.
func (j antreaJourney) rotate(old string) string {
	t := j.T
	t.Helper()
	guide := manual.Guide(t, "key-rotation")
	precondition := guide.At(guide.Section("Rotate").Find(`\A.*\n\n.*rotate_when_changed.*?\]\(#(.*?)\)`))
	steps := readSteps(t, "key-rotation", precondition.Find(`\A#+ (.*)`), "Rotate")
	before := j.env.Secret()
	j.Write("main.tf", strings.Replace(steps.next("required_providers"), "FINGERPRINT", old, 1))
	j.shell(0, steps.next("terraform apply"))
	j.env.Unchanged(before)
	j.Write("agents.yaml", steps.next("kind: ClusterRole"))
	j.shell(0, steps.next("clusterrolebinding"))

	harness.Wants(t, j.shell(harness.Empty, steps.next("terraform plan")), "No changes")
	j.edit(pinLine, "")
	j.edit(generationLine, steps.next("generation"))
	printed := j.shell(0, steps.next("terraform apply"))
	_, held := gossipKeys(t, j.env)
	if len(held) != 2 || held[0] == old || held[1] != old {
		t.Fatalf("the Secret holds %v, want a new key and then %s", held, old)
	}
	steps.next("Key will be rotated")
	j.wantShown(printed, "key-rotation", "Rotate", held[0])
	harness.Wants(t, printed, old)
	j.addArguments(strings.Replace(steps.next("primary_key_fingerprint"), "FINGERPRINT", held[0], 1))
	steps.next("antctl") // The test's cluster has no kubelet, and so no agent to ask.
	return held[0]
}

// requestUndo takes the first step of the undo.
func (j antreaJourney) requestUndo(old string) {
	j.T.Helper()
	j.edit(pinLine, strings.ReplaceAll(readSteps(j.T, "key-rotation", "Undo a rotation").next("promote_key"), "FINGERPRINT", old))
}

func (j antreaJourney) undo(old string) {
	j.T.Helper()
	j.requestUndo(old)
	j.shell(0, "terraform apply")
	j.edit(promoteLine, "")
	j.shell(0, "terraform apply")
}

func TestAccJourney_SetsUpAntreaFromItsPageAlone(t *testing.T) {
	t.Parallel()
	programs.SkipUnlessAcceptance(t)
	steps := readSteps(t, "antrea", "Create the Secret", "Install Antrea", "Pin the key", "Check for drift")
	j := antreaJourney{Session: harness.NewSession(t, "", harness.StartedByTerraform)}
	cluster, err := acctest.StartCluster()
	failOn(t, err)
	t.Cleanup(func() { failOn(t, cluster.Stop()) })
	antreaAddContext(t, j.Path(antreaTerraformKubeconfig), "prod", cluster.Kubeconfig(t))
	j.env = harness.EnvironmentAt(t, cluster, "kube-system")
	// The session has already run init, which the page must do by itself.
	j.shell(0, "rm -r .terraform .terraform.lock.hcl")

	j.Write("main.tf", steps.next("required_providers"))
	created := j.shell(0, steps.next("terraform apply"))
	secrets, held := gossipKeys(t, j.env)
	steps.next("Apply complete")
	j.wantShown(created, "antrea", "Create the Secret", held...)
	steps.next("helm install") // The chart's repository is on the internet, and the cluster runs no pods.
	fingerprint := j.shell(0, steps.next("terraform output"))
	j.edit(antreaResource, strings.Replace(steps.next("FINGERPRINT"), "FINGERPRINT", fingerprint, 1))
	drift := steps.next("terraform plan")
	harness.Wants(t, j.shell(harness.Empty, drift), steps.next("No changes"))
	j.LeaksNothing(secrets...)

	j.loseState()
	j.env.Remove()
	harness.Wants(t, j.shell(harness.Refused, drift), pinRefusal, held[0])
}

func TestAccJourney_RotatesGossipKeyFromItsPageAlone(t *testing.T) {
	t.Parallel()
	j := followAntreaGuide(t)
	_, held := gossipKeys(t, j.env)
	old := held[0]
	rotated := j.rotate(old)
	j.paste(harness.Empty, "key-rotation", "Rotate", "terraform plan")
	prod, pinned := j.env.Secret(), j.shell(0, "cat main.tf")

	// The new cluster becomes the current context, so the guide's steps reach the wrong, healthy cluster.
	staging := j.addCluster("staging")
	other := staging.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	for _, workspace := range []string{"mistaken", "default"} {
		j.shell(0, "terraform workspace select -or-create "+workspace)
		harness.Wants(t, j.paste(harness.Refused, "key-rotation", "Rotate", "terraform plan"), pinRefusal)
		j.requestUndo(old)
		j.shell(harness.Refused, "terraform apply")
		j.Write("main.tf", pinned)
	}
	staging.Unchanged(other)
	j.env.Unchanged(prod)

	j.shell(0, "kubectl --kubeconfig "+antreaTerraformKubeconfig+" config use-context prod")
	j.undo(old)
	j.paste(harness.Empty, "key-rotation", "Rotate", "terraform plan")
	if _, held := gossipKeys(t, j.env); !slices.Equal(held, []string{old, rotated}) {
		t.Errorf("after the undo, the Secret holds %v, want %s and %s", held, old, rotated)
	}
}

// The rotation guide's file replaces the set-up guide's file, so the files may differ only in the resource.
func TestRotateExample_ExtendsTheSetUpExample(t *testing.T) {
	t.Parallel()
	arguments := regexp.MustCompile(`(?s)"antrea" \{\n.*?\n\}`)
	got := arguments.ReplaceAllLiteralString(acctest.ExampleText(t, "rotate/main.tf"), `"antrea" {}`)
	if want := acctest.ExampleText(t, "antrea/main.tf"); got != want {
		t.Errorf("without its arguments, examples/rotate/main.tf is:\n%s\nwant:\n%s", got, want)
	}
}
