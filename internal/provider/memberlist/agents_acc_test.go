package memberlist_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

const (
	requireAgents = "require_healthy_agents = true\n"
	guarded       = requireAgents + keepPrevious
	shortWait     = "timeouts = { update = \"8s\" }\n"
)

func rotationToB() string { return guarded + keysWO("b") + rotateAt("2") }

// The cases run in turn, because Nodes and AntreaAgentInfos are cluster-scoped.
func TestAccRequireHealthyAgents_GuardsKeyChanges(t *testing.T) {
	t.Parallel()
	t.Run("PassesWithoutAntrea", passesWithoutAntrea)
	installAgentInfoCRD(t)
	t.Run("RefusesRotationWhileAgentIsSilent", refusesRotationWhileAgentIsSilent)
	t.Run("ChecksUnknownValuesAtApply", checksUnknownValuesAtApply)
	t.Run("WaitsOnlyForGossipingAgents", waitsOnlyForGossipingAgents)
	t.Run("CountsReadyNodeDespiteTaint", countsReadyNodeDespiteTaint)
	t.Run("FailedWaitKeepsKeyAndPrintsUndo", failedWaitKeepsKeyAndPrintsUndo)
	t.Run("WaitsAfterRotationThatIsAlreadyWritten", waitsAfterRotationThatIsAlreadyWritten)
	t.Run("InterruptedWaitKeepsKey", interruptedWaitKeepsKey)
	t.Run("AcceptsUndoFromBackup", acceptsUndoFromBackup)
	t.Run("ChecksOnlyPromotionOfStagedRotation", checksOnlyPromotionOfStagedRotation)
	t.Run("SendsNoRequestForOtherChanges", sendsNoRequestForOtherChanges)
	t.Run("UnreadHeartbeatsAreAnError", unreadHeartbeatsAreAnError)
	t.Run("PrintedCommandsAffectOnlySilentAgents", printedCommandsAffectOnlySilentAgents)
	t.Run("PostponedChangeHappensLater", postponedChangeHappensLater)
	t.Run("PostponedScheduledRotationHappensLater", postponedScheduledRotationHappensLater)
}

func passesWithoutAntrea(t *testing.T) {
	f := newAgentFleet(t)
	f.set(rotationToB())
	f.Apply(0)
	f.holds("ba")
}

func refusesRotationWhileAgentIsSilent(t *testing.T) {
	f := newAgentFleet(t)
	for _, node := range []string{"healthy", "cut-off"} {
		f.join(node, "linux")
		f.beat(node)
	}
	before := f.env.Secret()
	f.set(rotationToB() + shortWait) // so that the test fails soon if the check is skipped
	harness.Wants(t, f.Plan(harness.Changes), "timeouts.update is too short")
	f.silence("cut-off")
	f.taint("cut-off", corev1.TaintNodeUnreachable)
	refusal := []string{"Antrea agents are silent", "Nothing was written", "1 of 2 gossiping agents: cut-off"}
	harness.Wants(t, f.ApplySaved(harness.Refused), refusal...)
	harness.Wants(t, f.Plan(harness.Refused), refusal...)
	f.env.Unchanged(before)

	// The rotation is still pending, and succeeds once the agent is back.
	f.beat("cut-off")
	f.duringWait(func(int) { f.beat("healthy"); f.beat("cut-off") })
	f.set(rotationToB())
	f.Apply(0)
	f.holds("ba")
	f.Plan(harness.Empty)
}

func checksUnknownValuesAtApply(t *testing.T) {
	f := newAgentFleet(t)
	f.join("cut-off", "linux")
	f.silence("cut-off")
	before := f.env.Secret()
	for value, arguments := range map[string]string{
		`"2"`:  requireAgents + "rotate_when_changed = { at = " + harness.Unknown + " }",
		"true": rotateAt("2") + "require_healthy_agents = " + harness.Unknown,
	} {
		f.Configure(f.config(shortWait+arguments) + harness.UnknownUntilApply(value))
		f.Plan(harness.Changes)
		harness.Wants(t, f.ApplySaved(harness.Refused), "Antrea agents are silent", "cut-off")
	}

	// The agent falls silent after both plans, when Update reads the Secret.
	f.beat("cut-off")
	f.set(rotationToB() + shortWait)
	f.Plan(harness.Changes)
	f.proxy.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		if strings.Contains(r.URL.Path, "/secrets/") {
			f.silence("cut-off")
		}
		return false
	})
	harness.Wants(t, f.ApplySaved(harness.Refused), "Modifying...", "Antrea agents are silent", "Nothing was written")
	f.env.Unchanged(before)
}

// The machine is back, and nobody has removed its taint.
func countsReadyNodeDespiteTaint(t *testing.T) {
	f := newAgentFleet(t)
	f.join("back", "linux")
	f.silence("back")
	_, err := f.env.Cluster.Admin.Nodes().Patch(t.Context(), "back", types.StrategicMergePatchType,
		[]byte(`{"status":{"conditions":[{"type":"Ready","status":"True"}]}}`), metav1.PatchOptions{}, "status")
	must(t, err)
	f.set(rotationToB())
	for _, taint := range []string{corev1.TaintNodeOutOfService, "node.cloudprovider.kubernetes.io/shutdown"} {
		f.taint("back", taint)
		harness.Wants(t, f.Plan(harness.Refused), "Antrea agents are silent", ": back")
	}
}

func waitsOnlyForGossipingAgents(t *testing.T) {
	f := newAgentFleet(t)
	f.join("no-agent-yet", "linux")
	f.join("windows", "windows")
	f.silence("windows")
	f.join("external", "")
	f.silence("external")
	f.join("off", "linux")
	f.silence("off")
	f.taint("off", corev1.TaintNodeOutOfService)
	f.join("unmonitored", "linux")
	must(t, f.api.Delete().AbsPath(agentInfoPath, "unmonitored").Do(t.Context()).Error())
	for _, node := range []string{"healthy", "scaled-down"} {
		f.join(node, "linux")
		f.beat(node)
	}
	f.duringWait(func(read int) {
		f.beat("healthy")
		if read == 2 {
			f.deleteNode("scaled-down")
			f.join("scaled-up", "linux")
		}
	})
	f.set(rotationToB())
	output := f.Plan(harness.Changes)
	harness.Wants(t, output, "Nodes have no AntreaAgentInfo", ": unmonitored.")
	harness.Wants(t, output, "Nodes are skipped as switched off", ": off.")
	f.ApplySaved(0)
	f.holds("ba")
}

// The Secret is as an apply leaves it whose write was stored, but whose response was lost.
func waitsAfterRotationThatIsAlreadyWritten(t *testing.T) {
	f := newAgentFleet(t)
	f.join("cut-off", "linux")
	f.silence("cut-off")
	f.env.Put(harness.KeyLine("b") + harness.KeyLine("a"))
	f.set(rotationToB() + shortWait)
	harness.Wants(t, f.Apply(harness.Refused), "did not report after the key change", "cut-off", "promote_key")
	f.holds("ba")
}

func failedWaitKeepsKeyAndPrintsUndo(t *testing.T) {
	f := newAgentFleet(t)
	for _, node := range []string{"healthy", "cut-off"} {
		f.join(node, "linux")
		f.beat(node)
	}
	f.duringWait(func(read int) {
		f.beat("healthy")
		if read == 1 {
			f.beat("cut-off") // sent before the write, and stored after the write
		}
		f.patch("cut-off", "backup", fmt.Sprintf(`{"metadata":{"labels":{"backup":"%d"}}}`, read))
	})
	f.set(rotationToB() + shortWait + fmt.Sprintf("primary_key_fingerprint = %q", harness.Fingerprint("b")))
	output := f.Apply(harness.Refused)
	harness.Wants(t, output, "did not report after the key change", "1 of 2 gossiping agents: cut-off",
		"timeouts.update ran out", harness.Fingerprint("b"), "promote_key")
	f.holds("ba")
	f.proxy.Intercept(nil)
	f.Plan(harness.Empty, "-refresh=false")
	for _, letter := range []string{"a", "b"} { // saved plans are left out, because they copy main.tf
		leaktest.WantNone(t, f.State()+output, harness.KeyLine(letter))
	}

	f.silence("cut-off")
	f.appliesUnchecked(rotationToB()+pin("a")+harness.Pasted(t, output, "promote_key"), "ab")
	// Returning to the newer key is a rotation, not an undo of the undo.
	f.set(rotationToB() + promoteKey("b"))
	harness.Wants(t, f.Plan(harness.Refused), "Antrea agents are silent")
}

func interruptedWaitKeepsKey(t *testing.T) {
	f := newAgentFleet(t)
	f.join("cut-off", "linux")
	f.beat("cut-off")
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	f.duringWait(func(read int) {
		if read == 2 {
			interrupt()
		}
	})
	f.set(requireAgents + rotateAt("2"))
	run, err := f.Terraform().Run(ctx, "apply", "-auto-approve", "-no-color")
	if !errors.Is(err, context.Canceled) || run.ExitCode != harness.Refused {
		t.Fatalf("exit code %d, %v:\n%s", run.ExitCode, err, run.Output())
	}
	harness.Wants(t, run.Output(), "cut-off", "the apply was interrupted", harness.Fingerprint("a"), "an undo needs a backup")
	f.Plan(harness.Empty)
	// The backup comes back through keys_wo, which is an undo too.
	pin := fmt.Sprintf("primary_key_fingerprint = %q\n", harness.Fingerprint("a"))
	f.appliesUnchecked(requireAgents+pin+keysWO("a")+rotateAt("3"), "a")
}

func acceptsUndoFromBackup(t *testing.T) {
	f := newAgentFleet(t)
	o := operatorOf(f.Session, f.env)
	f.join("cut-off", "linux")
	f.beat("cut-off")
	f.set(requireAgents + keysWO("b") + rotateAt("2") + "timeouts = { update = \"4s\" }")
	output := f.Apply(harness.Refused)
	harness.Wants(t, output, harness.Fingerprint("a"), "#recover-from-a-stale-agent")
	o.changesNothing("silent agent", firstCommand(t, output, "Antrea agents did not report"))
	f.env.Put(harness.KeyLine("a"))
	output = f.Plan(harness.Changes)
	harness.Wants(t, output, "Apply accepts the live key")
	harness.WantsNot(t, output, "kubectl")
	f.ApplySaved(0)
	f.holds("a")
}

func checksOnlyPromotionOfStagedRotation(t *testing.T) {
	f := newAgentFleet(t)
	f.join("cut-off", "linux")
	f.silence("cut-off")
	f.appliesUnchecked(rotationToB()+promoteKey("a"), "ab")
	f.set(rotationToB() + promoteKey("b") + shortWait)
	harness.Wants(t, f.Plan(harness.Refused), "Antrea agents are silent", "cut-off")

	f.beat("cut-off")
	output := f.Apply(harness.Refused)
	harness.Wants(t, output, "did not report after the key change", harness.Fingerprint("a")+"#2")
	f.holds("ba")
	f.silence("cut-off")
	f.appliesUnchecked(rotationToB()+pin("a")+harness.Pasted(t, output, "promote_key"), "ab")
	f.appliesUnchecked(requireAgents+rotateAt("2"), "a")
}

func sendsNoRequestForOtherChanges(t *testing.T) {
	f := newUnauthorizedFleet(t)
	f.Plan(harness.Empty)
	f.requestedOnlySecret() // in the create, and in the plan without a change
	f.join("cut-off", "linux")
	f.silence("cut-off")
	f.env.Remove()
	f.appliesUnchecked(requireAgents+keysWO("a")+rotateAt("1"), "a")
	f.appliesUnchecked(requireAgents+keysWO("ab")+rotateAt("2"), "ab")
	// Another client has rotated, and promote_key returns to the accepted key.
	f.env.Put(harness.KeyLine("b") + harness.KeyLine("a"))
	f.appliesUnchecked(requireAgents+promoteKey("a")+rotateAt("2"), "ab")
	// A rotation without the argument is not checked, and its undo is still recognised.
	f.appliesUnchecked(keepPrevious+keysWO("c")+rotateAt("3"), "ca")
	f.appliesUnchecked(guarded+rotateAt("3")+fmt.Sprintf("promote_key = %q", harness.Fingerprint("a")+"#2"), "ac")
}

func unreadHeartbeatsAreAnError(t *testing.T) {
	f := newUnauthorizedFleet(t)
	before := f.env.Secret()
	f.set(rotationToB() + "timeouts = { update = \"3s\" }")
	output := f.Apply(harness.Refused)
	harness.Wants(t, output, "Antrea agents cannot be checked", "Nothing was written", "kind: ClusterRole")
	f.grant(harness.Pasted(t, output, "kind: ClusterRole"))

	// This proxy's 404 is the same text as the API server's 404 without the CRD.
	f.proxy.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		blocked := r.URL.Path == agentInfoPath
		if blocked {
			http.NotFound(w, r)
		}
		return blocked
	})
	harness.Wants(t, f.Apply(harness.Refused), "Antrea agents cannot be checked", "cannot list antreaagentinfos", "404")
	f.env.Unchanged(before)

	f.proxy.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		blocked := r.URL.Path == agentInfoPath && f.env.Secret().ResourceVersion != before.ResourceVersion
		if blocked {
			http.NotFound(w, r)
		}
		return blocked
	})
	harness.Wants(t, f.Apply(harness.Refused), "were not checked after the key change", harness.Fingerprint("a"), "404", "#undo-a-rotation")
	f.holds("ba")
	f.Plan(harness.Empty)
}

// fromRotationGuide returns the guide's code block that contains the marker.
func fromRotationGuide(t *testing.T, marker string) string {
	t.Helper()
	return manual.Guide(t, "key-rotation").CodeWith(marker)
}

func printedCommandsAffectOnlySilentAgents(t *testing.T) {
	programs.Require(t, "kubectl")
	f := newAgentFleet(t)
	pods := f.env.Cluster.Admin.Pods(f.env.Namespace)
	for _, node := range []string{"healthy", "broken", "cut-off"} {
		f.join(node, "linux")
		f.beat(node)
		_, err := pods.Create(t.Context(), &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: node, Labels: map[string]string{"component": "antrea-agent"}},
			Spec:       corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "agent", Image: "agent"}}},
		}, metav1.CreateOptions{})
		must(t, err)
	}
	f.silence("broken")
	f.silence("cut-off")
	before, user := f.env.Secret(), operator{f.Session, f.env}
	f.set(rotationToB() + shortWait)
	followGuide := func(marker, node string) {
		t.Helper()
		command := strings.NewReplacer("NODE", node, "kube-system", f.env.Namespace, "CONTEXT", "test").
			Replace(fromRotationGuide(t, marker))
		if printed, status := user.shell(command); status != 0 {
			t.Fatalf("%s\nexit status %d\n%s", command, status, printed)
		}
	}

	// The first command only reads, so both agents still count.
	harness.Wants(t, user.paste(0, f.Plan(harness.Refused), "kubectl"), "node/broken", "/cut-off")
	output := f.Plan(harness.Refused)
	harness.Wants(t, output, "2 of 3 gossiping agents: broken, cut-off")
	followGuide("patch antreaagentinfo", "broken")
	harness.Wants(t, f.Apply(harness.Refused), "1 of 2 gossiping agents: cut-off")
	f.env.Unchanged(before)

	// An agent that has reported again counts again.
	f.silence("broken")
	f.beat("cut-off")
	output = f.Plan(harness.Refused)
	harness.Wants(t, output, "1 of 3 gossiping agents: broken")
	followGuide("patch antreaagentinfo", "broken")

	f.duringWait(func(int) { f.beat("healthy") })
	output = f.Apply(harness.Refused)
	harness.Wants(t, user.paste(0, output, ""), "node/cut-off")
	followGuide("delete pod", "cut-off")
	f.holds("ba")
	for node, want := range map[string]bool{"healthy": false, "broken": false, "cut-off": true} {
		pod, err := pods.Get(t.Context(), node, metav1.GetOptions{})
		must(t, err)
		if (pod.DeletionTimestamp != nil) != want {
			t.Errorf("the agent on %s has the deletion time %v", node, pod.DeletionTimestamp)
		}
	}
}

// postpone applies a label with the guide's lifecycle block, while the agent is silent. It then
// lets the agent return, and applies the arguments again without that block.
func (f *agentFleet) postpone(configure func(more string), refusal, pending string) {
	f.T.Helper()
	const label = "\nlabels = { repaired = \"yes\" }\n"
	before := f.env.Secret()
	harness.Wants(f.T, refusal, "#if-an-agent-is-silent")
	configure(label + fromRotationGuide(f.T, "ignore_changes"))
	f.Apply(0)
	f.Plan(harness.Empty)
	if after := f.env.Secret(); after.Labels["repaired"] != "yes" || !bytes.Equal(after.Data["keys"], before.Data["keys"]) {
		f.T.Fatal("the postponed apply changed the keys, or did not apply the label")
	}
	configure(label)
	harness.Wants(f.T, f.Plan(harness.Refused), "Antrea agents are silent")
	f.deleteNode("cut-off") // spares the test the wait for a heartbeat
	harness.Wants(f.T, f.Plan(harness.Changes), pending)
	f.ApplySaved(0)
	f.Plan(harness.Empty)
}

func postponedChangeHappensLater(t *testing.T) {
	pin := fmt.Sprintf("\nprimary_key_fingerprint = %q\n", harness.Fingerprint("b"))
	for name, c := range map[string]struct{ applied, change, pending string }{
		"pinned rotation": {change: rotationToB() + pin, pending: "Key will be rotated"},
		"promotion":       {applied: rotationToB() + promoteKey("a"), change: rotationToB() + promoteKey("b"), pending: "promote"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newAgentFleet(t)
			f.join("cut-off", "linux")
			f.silence("cut-off")
			if c.applied != "" {
				f.appliesUnchecked(c.applied, "ab")
			}
			f.set(c.change)
			f.postpone(func(more string) { f.set(c.change + more) }, f.Plan(harness.Refused), c.pending)
			f.holds("ba")
		})
	}
}

// The refused apply has already started the next period, so only the Secret's state still shows
// that a rotation is due.
func postponedScheduledRotationHappensLater(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerTime)
	f := newAgentFleet(t)
	configure := func(more string) {
		f.Configure(`resource "time_rotating" "yearly" { rotation_years = 1 }` + "\n" +
			f.config(guarded+"rotate_when_changed = { at = time_rotating.yearly.id }\n"+more) +
			`output "next" { value = time_rotating.yearly.rotation_rfc3339 }`)
	}
	f.set(guarded) // a first trigger value rotates nothing
	f.Apply(0)
	configure("")
	f.Run(0, "init")
	f.Apply(0)
	f.holds("a")
	f.join("cut-off", "linux")
	f.silence("cut-off")
	f.BackdateRotation("2002-01-01T00:00:00Z")
	f.postpone(configure, f.Apply(harness.Refused), "Key will be rotated")
	if lines := strings.Fields(string(f.env.Secret().Data["keys"])); len(lines) != 2 || lines[1]+"\n" != harness.KeyLine("a") {
		t.Errorf("the Secret holds %d keys, want a new key and the previous key", len(lines))
	}
}
