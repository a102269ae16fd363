package remedies_test

import (
	"fmt"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// rotationCases have a node for each wanted authority, and a NEW that names OLD as its predecessor. Package
// situation judges the advice in every such state, so these cases check that the real tools print it.
var rotationCases = []authorityCase{
	{name: "store rolled back during the overlap", setups: everyStore, accepted: "NEW+OLD", store: "OLD",
		summary: notAccepted, steps: steps(first(publishesOverlap, "^"+wholeCommand))},
	{name: "store rolled back, and the resource is tainted", setups: inParameter, accepted: "NEW+OLD", store: "OLD", then: taints,
		summary: notAccepted, steps: steps(publishesOverlap)},
	{name: "store rolled back, and a refresh is saved", setups: onHost, accepted: "NEW+OLD", host: wiped, store: "OLD",
		then: savesRefresh, summary: notOnHost, steps: steps(publishesOverlap)},
	{name: "store overwritten during the overlap", setups: inCI, accepted: "NEW+OLD", store: "OTHER",
		summary: notAccepted, steps: steps(showsOld("Accepted previous", publishesOnPeer))},
	{name: "store rolled back after the retirement", setups: inCI, accepted: "NEW", store: "OLD",
		summary: notAccepted, steps: steps(showsOld("Retired", publishesOnPeer))},

	{name: "retired too early", setups: inCI, accepted: "NEW+OLD", host: "NEW", command: "status --fingerprint NEW",
		steps: steps(showsOld("Retired", restores))},
	{name: "retired too early, and accepted", setups: onHost, accepted: "NEW", store: "NEW+OLD", want: "NEW+OLD",
		summary: "Refusing to drop a published previous authority", steps: steps(restores)},

	{name: "rotated and retired here, and every node has renewed", setups: onHost, host: "NEW", want: "NEW",
		summary: hostAhead, steps: steps(showsOld("Retired", keepsHost))},
	{name: "rotated and retired elsewhere, and every node has renewed", setups: inCI, store: "NEW", want: "NEW",
		command: "adopt --fingerprint OLD", steps: steps(showsOld("Retired", keepsStore))},
}

func TestAccRotation_RepairsLeaveEveryNodeConnected(t *testing.T) {
	t.Parallel()
	for setup, cases := range bySetup(rotationCases) {
		t.Run(fmt.Sprintf("%+v", setup), func(t *testing.T) {
			t.Parallel()
			healthy := newAuthorityWorld(t, setup)
			healthy.pairs["NEW"] = healthy.newPair(wirecerttest.Options{Replaces: healthy.pairs["OLD"].Fingerprint})
			for _, c := range cases {
				t.Run(c.name, func(t *testing.T) {
					w := healthy.arrange(t, c)
					w.repair()
					for _, signer := range w.given.want.names() {
						w.issue(signer)
						w.checkHealth()
					}
				})
			}
		})
	}
}

func taints(w *authorityWorld) {
	w.configure(w.production, "")
	w.session.Run(0, "taint", "billet_wire_authority.test")
	w.production.state = w.session.State()
}

func savesRefresh(w *authorityWorld) { w.apply("", "-refresh-only") }

// showsOld requires the message to name OLD in a row, so that the reader can compare a node's signer.
func showsOld(label string, step authorityStep) authorityStep {
	return func(w *authorityWorld, message printed.Advice) {
		harness.Wants(w.t, message.Fact(w.t, label), w.pairs["OLD"].Fingerprint)
		step(w, message)
	}
}

// publishesOverlap first tries the line on a controller that has retired OLD.
func publishesOverlap(w *authorityWorld, message printed.Advice) {
	w.pasteHarmless(message, w.install(w.t.TempDir(), "NEW"))
	showsOld("Accepted previous", publishesOnPeer)(w, message)
}
