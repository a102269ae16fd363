package livebillet

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// The tests in this file need no billet binary. They follow the repairs with a file store.

const earlyHeading = "An authority was retired too early"

// onlyCopy describes the only copy beside the file store, with the fingerprints that the reader expects.
func (o *operator) onlyCopy(current, previous string) manual.EarlierVersion {
	o.t.Helper()
	return manual.EarlierVersion{Kind: "file", Name: o.values["STORE_FILE"], Deployment: wirecerttest.Deployment,
		Version:     o.find(`\A(.+)\n\z`, o.run(host{}, "ls STORE_FILE.superseded-*")),
		Fingerprint: current, Previous: previous}
}

// pair is two controllers. Both start with OLD, and a has already rotated to NEW without publishing.
type pair struct {
	*operator
	a, b host
}

// forEachRotation runs the test with a successor that names its predecessor, and with one that does not.
func forEachRotation(t *testing.T, name string, test func(pair)) {
	for _, version := range []string{"v0.3.24", "v0.39"} {
		t.Run(name+"/"+version, func(t *testing.T) {
			t.Parallel()
			p := pair{newOperator(t, t.TempDir()), host{stateDir: t.TempDir()}, host{stateDir: t.TempDir()}}
			p.provision(p.a, p.b)
			rotate := hostsim.Rotate
			if version == "v0.3.24" {
				rotate = hostsim.RotateUnnamed
			}
			_, next, err := rotate(t.Context(), p.a.stateDir)
			must(t, err)
			p.values["NEW"], p.values["FINGERPRINT"] = next, next
			test(p)
		})
	}
}

func (p pair) retireOnA()  { must(p.t, hostsim.Retire(p.t.Context(), p.a.stateDir)) }
func (p pair) publishOnA() { p.run(p.a, guideBlock(p.t, "Catch up", "authority publish")) }
func (p pair) adoptOnB()   { p.run(p.b, guideBlock(p.t, "Catch up", "authority adopt")) }

func (p pair) restoreOverlap() { p.run(p.a, p.onlyCopy("NEW", "OLD").Restore(p.t)) }

func (p pair) publishFileAgainOnB() {
	p.run(p.b, blockOf(p.t, "stores", "Publish a file store again", "authority publish"))
}

// wantStage requires the store and both controllers to hold NEW at a stage, as status words it.
func (p pair) wantStage(stage string) {
	p.t.Helper()
	for _, h := range []host{p.a, p.b} {
		p.find("This host: .*"+stage, p.run(h, "authority status --fingerprint NEW"))
	}
}

func (p pair) take(steps ...func(pair)) {
	for _, step := range steps {
		step(p)
	}
}

func TestEarlyRetirement_RepairBringsBackTheOverlap(t *testing.T) {
	t.Parallel()
	published := []func(pair){pair.publishOnA, pair.adoptOnB, pair.retireOnA, pair.publishOnA}
	for name, test := range map[string]struct {
		history     []func(pair)
		repairStore func(pair)
	}{
		"not published":               {history: published[:3]},
		"the standby has the overlap": {published, pair.publishFileAgainOnB},
		"no controller has OLD":       {append(published, pair.adoptOnB), pair.restoreOverlap},
		"the standby has only OLD":    {[]func(pair){pair.publishOnA, pair.retireOnA, pair.publishOnA}, pair.restoreOverlap},
	} {
		forEachRotation(t, name, func(p pair) {
			p.take(test.history...)
			adopt := guideBlock(p.t, earlyHeading, "authority adopt")
			if test.repairStore != nil {
				untouched := harness.Untouched(p.t, p.b.stateDir)
				p.wantFailure(p.b, adopt) // the reader has skipped the store's repair
				untouched()
				test.repairStore(p)
			}
			p.find("Outcome: +adopted", p.run(p.b, adopt))
			p.run(p.a, adopt)
			p.wantStage("rotating")
		})
	}
}

func TestCatchUp_ReachesTheRetirementFromBeforeTheRotation(t *testing.T) {
	t.Parallel()
	forEachRotation(t, "store and standby", func(p pair) {
		p.take(pair.retireOnA, pair.publishOnA, pair.adoptOnB)
		p.wantStage("steady")
	})
}

func TestUndo_ReturnsFromTheRetirementToAnyCopyOfOld(t *testing.T) {
	t.Parallel()
	forEachRotation(t, "in the store", func(p pair) {
		p.retireOnA()
		p.undo(func() {}, p.a, p.b)
	})
	forEachRotation(t, "in an earlier version", func(p pair) {
		p.take(pair.retireOnA, pair.publishOnA)
		p.undo(func() { p.run(p.a, p.onlyCopy("OLD", "").Restore(p.t)) }, p.a)
	})
	forEachRotation(t, "in the retirement's copy", func(p pair) {
		p.take(pair.publishOnA, pair.retireOnA, pair.publishOnA, pair.restoreOverlap)
		p.run(p.a, guideBlock(p.t, earlyHeading, "authority adopt"))
		p.undo(func() { p.run(p.a, guideBlock(p.t, undoHeading, "STORE_FILE")) }, p.a)
	})
}

func TestRolledBackStore_IsRepairedOnlyFromTheOverlap(t *testing.T) {
	t.Parallel()
	const heading = "The store was rolled back"
	forEachRotation(t, "overlap", func(p pair) {
		p.wantFailure(p.b, guideBlock(p.t, heading, "authority publish"))
		p.find("Outcome: +published", p.run(p.a, guideBlock(p.t, heading, "authority publish")))
		p.run(p.b, guideBlock(p.t, heading, "authority adopt"))
		p.wantStage("rotating")
	})
	forEachRotation(t, "retired", func(p pair) {
		p.retireOnA()
		p.wantFailure(p.a, guideBlock(p.t, heading, "authority publish"))
		p.run(p.b, "authority status --fingerprint OLD")
	})
}

func TestDamagedStore_StatusShowsWhatToPublish(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]string{"empty": ": >STORE_FILE", "truncated": "truncate -s 900 STORE_FILE"} {
		forEachRotation(t, name, func(p pair) {
			p.take(pair.publishOnA, pair.adoptOnB)
			harness.Wants(p.t, p.wantFailure(p.b, damage+"; authority status"),
				"This host: "+p.values["NEW"], "Host previous: "+p.values["OLD"])
			p.publishFileAgainOnB()
			p.wantStage("rotating")
		})
	}
}

func TestReplacedAuthority_ComesBackFromItsSavedDirectory(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]string{"ca exists": "true", "ca is lost": "rm -r ca"} {
		forEachRotation(t, name, func(p pair) {
			p.take(pair.publishOnA, pair.adoptOnB)
			p.values["SAVED"] = p.find(`(ca\.superseded-.+)`, p.run(p.b, "cd /var/lib/billet/server && "+damage+" && ls"))
			p.run(p.b, guideBlock(p.t, "Get a replaced authority back", "SAVED"))
			harness.Wants(p.t, p.wantFailure(p.b, "authority status"), "This host: "+p.values["OLD"])
		})
	}
}

// "Adopt again" has the reader check the store from the damaged controller, before billet is stopped.
func TestDamagedHost_StatusShowsWhatTheStoreHolds(t *testing.T) {
	t.Parallel()
	for _, damage := range []string{"rm -r ca", "rm -r ./*", ": >ca/ca.key", "echo x >ca/ca.crt", "rm ca/ca-previous.key"} {
		forEachRotation(t, damage, func(p pair) {
			p.take(pair.publishOnA, pair.adoptOnB)
			p.run(p.b, "cd /var/lib/billet/server && "+damage)
			harness.Wants(p.t, p.wantFailure(p.b, "authority status"), "Published: "+p.values["NEW"], p.values["OLD"])
			harness.WantsNot(p.t, p.wantFailure(p.b, "rm STORE_FILE; authority status"), "Published: SHA256")
		})
	}
}

func TestEarlierVersion_IsRestoredOnlyWithBothFingerprints(t *testing.T) {
	t.Parallel()
	forEachRotation(t, "the retirement's copy", func(p pair) {
		t := p.t
		p.take(pair.publishOnA, pair.retireOnA, pair.publishOnA)
		right := p.onlyCopy("NEW", "OLD")
		shown := manual.Guide(t, "ca-repair").Section("Fetch an earlier version").CodeWith("current=", "text")
		harness.Wants(t, p.run(host{}, right.Inspect(t)),
			strings.NewReplacer("FINGERPRINT", p.values["NEW"], "PREVIOUS", p.values["OLD"]).Replace(shown))

		p.run(host{}, "head -c 900 STORE_FILE.superseded-* >truncated")
		untouched := harness.Untouched(t, right.Name)
		for _, mistake := range []func(*manual.EarlierVersion){
			func(v *manual.EarlierVersion) { v.Previous = "" },
			func(v *manual.EarlierVersion) { v.Fingerprint, v.Previous = "OLD", "" },
			func(v *manual.EarlierVersion) { v.Deployment = strings.Repeat("f", 32) },
			func(v *manual.EarlierVersion) { v.Version = "missing" },
			func(v *manual.EarlierVersion) { v.Version = "truncated" },
		} {
			wrong := right
			mistake(&wrong)
			output := p.wantFailure(host{}, wrong.Restore(t))
			harness.Wants(t, output, "Stop:")
			harness.WantsNot(t, output, "LS0tLS1") // the start of a PEM file in base64
		}
		untouched()

		p.run(host{}, "cp STORE_FILE before\n"+right.Restore(t)+"cmp before STORE_FILE.undo-*/replaced.json")
		p.run(host{}, "rm STORE_FILE\n"+right.Restore(t)+"cmp STORE_FILE STORE_FILE.superseded-*")
	})
}
