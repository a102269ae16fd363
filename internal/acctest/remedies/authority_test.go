package remedies_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// authorityCase is a wrong input, or something that has happened to production since the last apply.
type authorityCase struct {
	name   string
	setups []authoritySetup

	// slip makes one input wrong, and returns the wrong value, which each message must show. A slip is
	// tried in a plan with and without the state, and in each host command.
	slip func(w *authorityWorld, in *authorityInputs) string
	// mayAdopt allows the consent that replaces a host's files, whose condition is false in this case.
	mayAdopt bool

	// accepted is what everything held at the last apply. host is what the host of the run holds now, and
	// store what the store holds. The default of each is what everything held before.
	accepted, host, store content
	// then changes the world further.
	then func(w *authorityWorld)
	// want is what everything must hold in the end. The node's certificate is from its oldest authority.
	// A second controller holds the same, unless peer says otherwise.
	want, peer content
	// command is the host command that meets the refusal. The default is terraform plan.
	command string
	summary string
	// steps has the reader's step for each message in turn.
	steps []authorityStep
}

const (
	notAccepted   = "Published authority is not the accepted authority"
	storeMissing  = "Published authority is missing"
	twoSides      = "Refusing to choose between two authorities"
	notOnHost     = "Accepted authority is missing from this host"
	hostAhead     = "Refusing to replace the published authority"
	hostBehind    = "Refusing to replace the local authority"
	hostDamaged   = "The local authority cannot be read"
	nothingThere  = "There is no authority to adopt"
	acceptedGone  = "Refusing to mint: the accepted authority is gone"
	hostLostFiles = "Refusing to mint: this host lost its authority"
)

var (
	// everyPair has each combination of any two of the three choices: staging's ID, state_dir and the pin.
	everyPair = slices.DeleteFunc(slices.Concat(healthySetups(stagingID), healthySetups(productionID)),
		func(s authoritySetup) bool { return (s.onController == s.pinned) == (s.stagingID == stagingID) })
	inCI        = []authoritySetup{{kind: "file", stagingID: stagingID, pinned: true}}
	onHost      = []authoritySetup{{kind: "file", stagingID: stagingID, pinned: true, onController: true}}
	inSecret    = []authoritySetup{{kind: harness.InSecretsManager, stagingID: stagingID, pinned: true}}
	inParameter = []authoritySetup{{kind: harness.InParameterStore, stagingID: stagingID}}
	unpinned    = []authoritySetup{{kind: harness.InSecretsManager, stagingID: stagingID}}
	inAWS       = slices.Concat(inSecret, inParameter, unpinned)
	everyStore  = slices.Concat(inCI, inSecret, inParameter)
)

func healthySetups(id string) (setups []authoritySetup) {
	for bits := range 4 {
		setups = append(setups, authoritySetup{kind: harness.InSecretsManager, stagingID: id,
			onController: bits&1 != 0, pinned: bits&2 != 0})
	}
	return setups
}

func steps(all ...authorityStep) []authorityStep { return all }

func mistake(input *string, value string) string {
	*input = value
	return value
}

var authorityCases = []authorityCase{
	// One input is wrong.
	{name: "staging's ID", setups: healthySetups(stagingID),
		slip: func(w *authorityWorld, in *authorityInputs) string { return mistake(&in.id, w.staging.id) }},
	{name: "mistyped ID", setups: everyPair,
		slip: func(_ *authorityWorld, in *authorityInputs) string { return mistake(&in.id, mistypedID) }},
	{name: "mistyped ID in the store's name too", setups: everyPair,
		slip: func(_ *authorityWorld, in *authorityInputs) string {
			in.place += mistypedID
			return mistake(&in.id, mistypedID)
		}},
	{name: "staging's store", setups: everyPair,
		slip: func(w *authorityWorld, in *authorityInputs) string { return mistake(&in.place, w.staging.place) }},
	{name: "mistyped store", setups: everyPair,
		slip: func(_ *authorityWorld, in *authorityInputs) string { return mistake(&in.place, in.place+"x") }},
	{name: "staging's region", setups: everyPair,
		slip: func(_ *authorityWorld, in *authorityInputs) string { return mistake(&in.region, stagingRegion) }},
	{name: "empty region", setups: everyPair,
		slip: func(_ *authorityWorld, in *authorityInputs) string { return mistake(&in.region, emptyRegion) }},
	{name: "staging's state directory", setups: healthySetups(stagingID),
		slip: func(w *authorityWorld, in *authorityInputs) string { return mistake(&in.stateDir, w.staging.stateDir) }},
	{name: "staging's state directory", setups: healthySetups(productionID), mayAdopt: true,
		slip: func(w *authorityWorld, in *authorityInputs) string { return mistake(&in.stateDir, w.staging.stateDir) }},
	{name: "empty state directory", setups: everyPair,
		slip: func(w *authorityWorld, in *authorityInputs) string { return mistake(&in.stateDir, w.t.TempDir()) }},
	{name: "staging's fingerprint", setups: everyPair,
		slip: func(w *authorityWorld, in *authorityInputs) string {
			return mistake(&in.fingerprint, w.staging.fingerprint)
		}},
	{name: "staging's variables", setups: everyPair,
		slip: func(w *authorityWorld, in *authorityInputs) string {
			in.id, in.stateDir = w.staging.id, w.staging.stateDir
			return mistake(&in.place, w.staging.place)
		}},
	{name: "staging's state", setups: everyPair,
		slip: func(w *authorityWorld, in *authorityInputs) string {
			in.state = w.staging.state
			return w.staging.place
		}},

	// The store has changed under a resource without state_dir.
	{name: "store overwritten", setups: everyStore, store: "OTHER", want: "OLD", summary: notAccepted, steps: steps(publishesOnPeer)},
	{name: "store overwritten during a rotation", setups: inCI, host: "NEW+OLD", store: "OTHER", want: "NEW+OLD",
		summary: notAccepted, steps: steps(publishesOnPeer)},
	{name: "store rolled back", setups: inCI, accepted: "NEW", store: "OLD", want: "NEW", summary: notAccepted, steps: steps(publishesOnPeer)},
	{name: "rotated and retired", setups: everyStore, host: "NEW", store: "NEW", want: "NEW", summary: notAccepted, steps: steps(keepsStore)},
	{name: "rotated twice", setups: inCI, host: "OTHER+NEW", store: "OTHER+NEW", want: "OTHER+NEW", summary: notAccepted, steps: steps(keepsStore)},
	{name: "rotation undone", setups: inCI, accepted: "NEW+OLD", host: "OLD", store: "OLD", want: "OLD", summary: notAccepted, steps: steps(keepsStore)},
	{name: "store deleted", setups: slices.Concat(inCI, inSecret), store: wiped, want: "OLD", summary: storeMissing, steps: steps(publishesOnPeer)},
	{name: "store deleted after a retirement", setups: inCI, host: "NEW", store: wiped, want: "NEW", summary: storeMissing,
		steps: steps(fillsBySection, keepsStore)},
	{name: "store deleted during an overlap", setups: inCI, host: "NEW+OLD", store: wiped, want: "NEW+OLD", summary: storeMissing,
		steps: steps(fillsBySection)},
	{name: "store and state lost", setups: inCI, store: wiped, then: losesState, want: "OLD", summary: nothingThere, steps: steps(fillsBySection)},
	// Terraform plans a create again without its saved plan, so the provider can only warn beside Terraform's error.
	{name: "store vanishes before a saved adoption", setups: unpinned, then: losesStoreAfterPlan, want: "OLD", command: savedPlan,
		summary: "Provider produced inconsistent final plan", steps: steps(fillsBySection)},
	{name: "store vanishes while an apply adopts", setups: unpinned, then: losesStoreDuringApply, want: "OLD", command: savedPlan,
		summary: "The authority changed since the plan", steps: steps(first(fillsBySection, "^terraform plan$"))},

	// The store is moved on purpose.
	{name: "move to an empty region", setups: inAWS, then: movesTo("eu-west-2", wiped), want: "OLD", summary: storeMissing, steps: steps(publishesOnPeer)},
	{name: "move onto an unused authority", setups: inAWS, then: movesTo("eu-west-3", "OTHER"), want: "OLD", summary: notAccepted,
		steps: steps(asksNode)},
	{name: "move with an outdated state", setups: inCI, host: "NEW", then: movesTo("outdated", "NEW"), want: "NEW", summary: notAccepted,
		steps: steps(asksNode)},
	{name: "a peer rotates and moves the store", setups: onHost, then: movesTo("rotated", "NEW+OLD"), want: "NEW+OLD", summary: hostBehind,
		steps: steps(keepsStore)},
	{name: "files and store lost, and the store's path changed", setups: onHost, host: lost, peer: wiped, store: wiped,
		then: movesTo("new disk", wiped), want: "OLD", summary: hostLostFiles, steps: steps(restoresBackup)},

	// The host of a resource with state_dir differs from the store.
	{name: "store overwritten", setups: onHost, store: "OTHER", want: "OLD", summary: twoSides, steps: steps(first(keepsHost, replacePublished))},
	{name: "host overwritten", setups: onHost, host: "OTHER", want: "OLD", summary: twoSides, steps: steps(first(keepsStore, replaceLocal))},
	{name: "host missed a finished rotation", setups: onHost, store: "NEW", want: "NEW", summary: twoSides, steps: steps(keepsStore)},
	{name: "host missed a finished rotation, and has no state", setups: onHost, store: "NEW", then: losesState, want: "NEW", summary: twoSides,
		steps: steps(asksNode)},
	{name: "both overwritten", setups: onHost, host: "NEW", store: "OTHER", want: "OLD", summary: twoSides, steps: steps(publishesOnPeer, keepsStore)},
	{name: "host wiped, store overwritten", setups: onHost, host: wiped, store: "OTHER", want: "OLD", summary: notOnHost, steps: steps(publishesOnPeer)},
	{name: "host wiped, rotation finished", setups: onHost, host: wiped, store: "NEW", want: "NEW", summary: notOnHost, steps: steps(keepsStore)},
	{name: "host minted, store deleted", setups: onHost, host: "OTHER", store: wiped, want: "OLD", summary: notOnHost,
		steps: steps(publishesOnPeer, keepsStore)},
	{name: "host and store wiped", setups: onHost, host: wiped, store: wiped, want: "OLD", summary: acceptedGone, steps: steps(publishesOnPeer)},
	{name: "files and store deleted", setups: onHost, host: lost, store: wiped, want: "OLD", summary: hostLostFiles, steps: steps(publishesOnPeer)},

	// A rotation has reached only one side.
	{name: "rotation not published", setups: onHost, host: "NEW+OLD", want: "NEW+OLD", summary: hostAhead, steps: steps(keepsHost)},
	{name: "rotation undone except on this host", setups: onHost, accepted: "NEW+OLD", store: "OLD", want: "OLD", summary: hostAhead,
		steps: steps(restores)},
	{name: "rotation not adopted", setups: onHost, store: "NEW+OLD", want: "NEW+OLD", summary: hostBehind, steps: steps(keepsStore)},
	{name: "store deleted after a rotation that this host missed", setups: onHost, store: "NEW+OLD", then: refreshesAndLosesStore, want: "NEW+OLD",
		summary: "Refusing to publish a replaced authority", steps: steps(fillsBySection)},
	{name: "store deleted after an undone rotation", setups: onHost, store: "NEW+OLD", then: refreshesAndLosesStore, want: "OLD",
		summary: "Refusing to publish a replaced authority", steps: steps(keepsHost)},
	{name: "certificate reissued elsewhere", setups: onHost, store: "REISSUED", want: "REISSUED",
		summary: "Host and store hold different certificates", steps: steps(keepsStore)},
	{name: "certificate reissued here", setups: onHost, host: "REISSUED", want: "REISSUED",
		summary: "Host and store hold different certificates", steps: steps(keepsHost)},
	{name: "retirement missed", setups: onHost, accepted: "NEW+OLD", store: "NEW", want: "NEW",
		summary: "Host still presents a retired authority", steps: steps(keepsStore)},
	{name: "retired in the store before the node renewed", setups: onHost, accepted: "NEW+OLD", store: "NEW", want: "NEW", then: nodeHasNotRenewed,
		summary: "Host still presents a retired authority", steps: steps(renewsNode, keepsStore)},
	{name: "store rolled back to the overlap", setups: onHost, accepted: "NEW", store: "NEW+OLD", want: "NEW",
		summary: "Refusing to drop a published previous authority", steps: steps(keepsHost)},
	{name: "retired here before the node renewed", setups: onHost, accepted: "NEW", store: "NEW+OLD", want: "NEW", then: nodeHasNotRenewed,
		summary: "Refusing to drop a published previous authority", steps: steps(renewsNode, keepsHost)},
	{name: "host wiped, and the node needs the previous authority", setups: onHost, accepted: "NEW", host: wiped, store: "NEW+OLD", want: "NEW+OLD",
		summary: "Refusing to bring back a retired authority", steps: steps(keepsStore)},
	{name: "host wiped, store rolled back to the overlap", setups: onHost, accepted: "NEW", host: wiped, store: "NEW+OLD", want: "NEW",
		summary: "Refusing to bring back a retired authority", steps: steps(restores)},
	{name: "early retirement published and accepted", setups: slices.Concat(inCI, onHost), accepted: "NEW", host: "OLD", want: "NEW+OLD",
		command: "status", steps: steps(restores)},
	{name: "previous authorities differ", setups: onHost, accepted: "NEW+OLD", store: "NEW+OTHER",
		summary: "Refusing to choose between two previous authorities", steps: steps(restores)},

	// A file is damaged.
	{name: "damaged after a missed retirement", setups: onHost, accepted: "NEW+OLD", store: "NEW", then: empties(wirecert.CertificateName),
		want: "NEW", summary: hostDamaged, steps: steps(restores)},
	{name: "damaged with the only copy of a rotation", setups: onHost, host: "NEW+OLD", peer: "OLD", then: empties(wirecert.CertificateName),
		want: "NEW+OLD", summary: hostDamaged, steps: steps(restoresCertificate, restores)},
	{name: "the only key is in PKCS#8", setups: inCI, host: "NEW+OLD", peer: "OLD", then: rewritesKeyAsPKCS8, want: "NEW+OLD",
		command: "status", summary: "PKCS#8", steps: steps(convertsKey, restores)},

	// A host command meets the damage.
	{name: "only controller restored from a snapshot", setups: inCI, accepted: "NEW", host: "OLD", peer: wiped, want: "NEW",
		command: "adopt --fingerprint NEW", steps: steps(first(keepsStore, replaceLocal))},
	{name: "only controller restored from a snapshot, no fingerprint", setups: inCI, accepted: "NEW", host: "OLD", peer: wiped, want: "NEW",
		command: "publish", steps: steps(asksNode)},
	{name: "only controller minted its own authority", setups: inCI, host: "OTHER", peer: wiped, want: "OLD",
		command: "adopt --fingerprint OLD", steps: steps(first(keepsStore, replaceLocal))},
	{name: "only controller minted its own authority, no fingerprint", setups: inCI, host: "OTHER", peer: wiped, want: "OLD",
		command: "status", steps: steps(asksNode)},
	{name: "standby missed a finished rotation", setups: inCI, accepted: "NEW", host: "OLD", want: "NEW",
		command: "status --fingerprint NEW", steps: steps(keepsStore)},
	{name: "standby and its fingerprint missed a finished rotation", setups: inCI, accepted: "NEW", host: "OLD", want: "NEW",
		command: "status --fingerprint OLD", steps: steps(asksNode)},
	{name: "status finds the store overwritten", setups: everyStore, store: "OTHER", want: "OLD", command: "status --fingerprint OLD", steps: steps(asksNode)},
	{name: "billet started before adopt", setups: inCI, then: startsEarly, want: "OLD", command: statusWithoutID, steps: steps(clearsEarlyStart)},
	{name: "adopt waits for a deleted store", setups: inCI, host: wiped, store: wiped, want: "OLD",
		command: "adopt --wait --timeout 1s --fingerprint OLD", steps: steps(publishesOnPeer, repeats)},
	{name: "status finds an unpublished rotation", setups: inCI, host: "NEW+OLD", want: "NEW+OLD", command: "status",
		steps: steps(consents("^publish$"))},
	{name: "publish into an empty store, with the fingerprint from before a rotation", setups: inCI, host: "NEW+OLD", store: wiped, want: "NEW+OLD",
		command: "publish --fingerprint OLD", steps: steps(consents("^publish --fingerprint"))},
}

func losesState(w *authorityWorld) { w.production.state = "" }

func nodeHasNotRenewed(w *authorityWorld) { w.issue("OLD") }

func refreshesAndLosesStore(w *authorityWorld) {
	w.apply("", "-refresh-only")
	w.put(wiped)
}

func losesStoreAfterPlan(w *authorityWorld) {
	losesState(w)
	w.terraform(w.production, "", "plan", "-out=saved")
	w.put(wiped)
}

// losesStoreDuringApply deletes the secret after the plan that Terraform repeats during the apply.
func losesStoreDuringApply(w *authorityWorld) {
	losesState(w)
	w.terraform(w.production, "", "plan", "-out=saved")
	w.cloud.Proxy.Inject(moto.Fault{Operation: "GetSecretValue", Skip: 1, Times: 1, Act: func(x *moto.Exchange) moto.Response {
		w.deleteSecret(w.production)
		return x.Forward()
	}})
}

// movesTo changes the region of an AWS store, or the name of a file.
func movesTo(where string, held content) func(*authorityWorld) {
	return func(w *authorityWorld) {
		if w.kind == "file" {
			w.production.place += where
		} else {
			w.production.region = where
		}
		if held != wiped {
			w.mustRun(w.production.on(w.install(w.t.TempDir(), held)), "authority publish")
		}
	}
}

func empties(name string) func(*authorityWorld) {
	return func(w *authorityWorld) { w.must(os.Truncate(wirecert.Path(w.production.stateDir, name), 0)) }
}

func rewritesKeyAsPKCS8(w *authorityWorld) {
	w.mustRun(w.production, w.fill(`cd /var/lib/billet/server/ca && key=$(openssl pkey -in ca.key) && echo "$key" >ca.key`))
}

func startsEarly(w *authorityWorld) {
	w.must(os.RemoveAll(filepath.Join(w.production.stateDir, "ca")))
	w.mint(w.production.stateDir, mistypedID)
}

func bySetup(cases []authorityCase) map[authoritySetup][]authorityCase {
	grouped := map[authoritySetup][]authorityCase{}
	for _, c := range cases {
		for _, setup := range c.setups {
			grouped[setup] = append(grouped[setup], c)
		}
	}
	return grouped
}

func testAuthorityCases(t *testing.T) {
	t.Parallel()
	for setup, cases := range bySetup(authorityCases) {
		t.Run(fmt.Sprintf("%+v", setup), func(t *testing.T) {
			t.Parallel()
			healthy := newAuthorityWorld(t, setup)
			for _, c := range cases {
				t.Run(c.name, func(t *testing.T) {
					w := healthy.arrange(t, c)
					staging := w.keysOf(w.others...)
					if c.slip != nil {
						w.trySlip()
					} else {
						w.repair()
					}
					w.checkHealth()
					if w.keysOf(w.others...) != staging {
						t.Error("staging has changed")
					}
				})
			}
		})
	}
}
