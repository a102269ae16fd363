package authority

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// refusalRecord collects the refusals of Terraform and of the host commands for one golden file, so
// that rewording a situation changes only that file.
type refusalRecord struct {
	t     *testing.T
	diags diag.Diagnostics
	seen  [situation.Count]bool
}

func (r *refusalRecord) expect(want situation.Situation, err error, run situation.Run) *wireshare.Refusal {
	r.t.Helper()
	refusal, refused := errors.AsType[*wireshare.Refusal](err)
	if !refused {
		r.t.Fatalf("got %v, want a refusal", err)
	}
	r.seen[want] = true
	if situation.Of(refusal, run) != want {
		r.t.Errorf("wrong situation:\n%s", situation.Explain(refusal, run))
	}
	return refusal
}

// change is a planned resource and its state.
type change struct{ planned, state model }

func (r *refusalRecord) terraform(want situation.Situation, c change, err error) {
	r.t.Helper()
	r.expect(want, err, refusalContext(c.planned, c.state))
	r.diags = append(r.diags, operationFailedDiagnostic(c.planned, c.state, err))
}

func (r *refusalRecord) plan(want situation.Situation, c change, host, store wireshare.Side) {
	r.t.Helper()
	r.terraform(want, c, refusalOf(observing(host, store), c.state.Fingerprint.ValueString(), wireshare.Settings{Remembers: true}))
}

func (r *refusalRecord) command(want situation.Situation, run situation.Run, err error) {
	r.t.Helper()
	refusal := r.expect(want, err, run)
	r.diags.AddError("(host command) "+refusal.Err.Error(), situation.Explain(refusal, run).String())
}

func observing(host, store wireshare.Side) wireshare.Observation {
	return wireshare.Observation{Local: host, Published: store}
}

func refusalOf(o wireshare.Observation, accepted string, settings wireshare.Settings) error {
	_, err := wireshare.Decide(o, accepted, settings, exampleTime)
	return err
}

func sideWith(current, previous string) wireshare.Side {
	return wireshare.Side{State: wireshare.Whole, Info: wirecert.Info{Fingerprint: current, PreviousFingerprint: previous,
		NotBefore: exampleTime.AddDate(-1, 0, 0), NotAfter: exampleTime.AddDate(9, 0, 0)}}
}

var (
	sideAbsent, sideNoHost    = wireshare.Side{State: wireshare.Absent}, wireshare.Side{State: wireshare.NoHost}
	sideOld, sideOther        = sideWith(oldPrint, ""), sideWith(otherPrint, "")
	sideRotating, sideRetired = sideWith(newPrint, oldPrint), sideWith(newPrint, "")
	sideForeign               = wireshare.Side{State: wireshare.Unreadable,
		Other: wireshare.OtherAuthority{Deployment: "ffffffffffffffffffffffffffffffff", Fingerprint: otherPrint}}
	sideInvalid = wireshare.Side{State: wireshare.Unreadable, Invalid: true,
		Reason: "the published document is malformed: it is not valid JSON"}
)

func TestGolden_EverySituationIsRecorded(t *testing.T) {
	r := &refusalRecord{t: t}
	r.recordStoreOnly()
	r.recordWithHost()
	r.recordDamage()
	r.recordCommands()
	if missing := slices.Index(r.seen[:], false); missing >= 0 {
		t.Errorf("situation %d is not recorded", missing)
	}
	golden.CheckRefusals(t, "authority_refusals", r.diags)
}

func (r *refusalRecord) recordStoreOnly() {
	_, unconfirmed, _ := exampleStates()
	state := unconfirmed
	state.appliedAWSScope = awsScope{Region: "eu-west-1", Account: "111111111111"}
	same, moved, created := change{state, state}, change{state, state}, change{planned: state}
	moved.planned.Store = newStoreObject(kindSecretsManager, "staging/ca", types.StringNull())

	r.plan(situation.AcceptedReplaced, same, sideNoHost, sideOther)
	r.plan(situation.AcceptedReplaced, change{unconfirmed, unconfirmed}, sideNoHost, sideOther)
	overlap := state
	overlap.Fingerprint, overlap.previousAuthorityAtApply = types.StringValue(newPrint), new(oldPrint)
	r.plan(situation.StoreRolledBack, change{overlap, overlap}, sideNoHost, sideOld)
	r.plan(situation.AcceptedReplaced, change{overlap, overlap}, sideNoHost, sideOther)
	r.plan(situation.StoreLost, change{overlap, overlap}, sideNoHost, sideAbsent)
	r.plan(situation.OtherStore, moved, sideNoHost, sideOther)
	r.plan(situation.StoreLost, same, sideNoHost, sideAbsent)
	r.plan(situation.NewStoreEmpty, moved, sideNoHost, sideAbsent)
	r.plan(situation.NothingPublished, created, sideNoHost, sideAbsent)
	r.plan(situation.OverwrittenByOtherDeployment, same, sideNoHost, sideForeign)
	r.plan(situation.StoreOfOtherDeployment, moved, sideNoHost, sideForeign)
	r.plan(situation.StoreDamaged, same, sideNoHost, sideInvalid)
	r.plan(situation.StoreInvalid, created, sideNoHost, sideInvalid)
	r.plan(situation.Failed, same, sideNoHost, wireshare.UnreadableSide(errors.New("input/output error")))
	r.plan(situation.Failed, same, sideNoHost, wireshare.UnreadableSide(&secretsmanagerstore.ScheduledError{
		Subject: `secret "billet/ca"`, SecretID: "billet/ca", Region: "eu-west-1", Date: exampleTime}))
	planned := observing(sideNoHost, sideOld)
	r.terraform(situation.PlanChanged, same, planned.CheckUnchanged(observing(sideNoHost, sideOther)))
	r.terraform(situation.PlannedAuthorityGone, created, planned.CheckUnchanged(observing(sideNoHost, sideAbsent)))
}

func (r *refusalRecord) recordWithHost() {
	state, _, _ := exampleStates()
	same, moved := change{state, state}, change{state, state}
	moved.planned.Store = newStoreObject(kindFile, "/mnt/new/ca.json", types.StringNull())
	reissued, expired, successor, lost := sideOld, sideOld, sideRetired, sideAbsent
	reissued.Info.CertificateSHA256, reissued.Info.NotBefore = "reissued", exampleTime
	expired.Info.NotAfter, successor.Info.Replaces, lost.Marker = exampleTime.AddDate(0, -1, 0), oldPrint, true

	r.plan(situation.NothingPublished, change{planned: state}, sideAbsent, sideAbsent)
	r.plan(situation.HostDiffers, same, sideOther, sideOld)
	r.plan(situation.StoreOverwritten, same, sideOld, sideOther)
	r.plan(situation.HostAhead, same, sideRotating, sideOld)
	r.plan(situation.HostAheadAndRetired, same, successor, sideOld)
	r.plan(situation.StoreAheadAndRetired, same, sideOld, successor)
	r.plan(situation.StoreAhead, moved, sideOld, sideRotating)
	r.plan(situation.StoreAhead, same, sideAbsent, sideRotating)
	r.plan(situation.RetirementUnpublished, same, sideOld, sideWith(oldPrint, otherPrint))
	r.plan(situation.RetirementMissed, same, sideRotating, sideRetired)
	r.plan(situation.RetiredIsBack, same, sideAbsent, sideWith(oldPrint, otherPrint))
	r.plan(situation.PreviousDiffer, same, sideRotating, sideWith(newPrint, otherPrint))
	r.plan(situation.Reissued, same, sideOld, reissued)
	original, renamed := r.withRenamedCertificates(sideOld, reissued)
	r.plan(situation.Reissued, same, original, renamed)
	r.plan(situation.UnacceptedOnlyOnHost, same, sideOther, sideAbsent)
	r.plan(situation.BothLost, same, sideAbsent, sideAbsent)
	r.plan(situation.BothLostInNewStore, moved, lost, sideAbsent)
	r.plan(situation.HostDamaged, same,
		wireshare.Side{State: wireshare.Absent, Interrupted: true, Staging: state.expandedStateDir() + "/ca.installing"}, sideAbsent)
	r.plan(situation.Expired, same, expired, sideAbsent)
	r.terraform(situation.Contradiction, same, refusalOf(observing(sideOld, sideOther), oldPrint,
		wireshare.Settings{AllowReplacingLocal: oldPrint, AllowReplacingPublished: otherPrint}))
	spent := consent.Ledger{}.Spend(consent.Use{Attribute: wireshare.AllowReplacingPublished,
		Consent: consent.Consent{Fingerprint: newPrint, Number: 1}}, exampleTime)
	r.terraform(situation.Overtaken, moved, refusalOf(
		wireshare.Observation{Local: sideOld, Published: sideAbsent, Earlier: successor.Info}, oldPrint,
		wireshare.Settings{AllowReplacingPublished: newPrint, Used: spent}))
}

// withRenamedCertificates gives the sides two certificates of one key, with different subjects.
func (r *refusalRecord) withRenamedCertificates(a, b wireshare.Side) (_, _ wireshare.Side) {
	first, err := wirecerttest.NewPair(wirecerttest.Options{NotBefore: a.Info.NotBefore})
	second, secondErr := wirecerttest.NewPair(wirecerttest.Options{NotBefore: b.Info.NotBefore, Key: first.Key, Units: []string{"ops"}})
	if err := errors.Join(err, secondErr); err != nil {
		r.t.Fatal(err)
	}
	a.Info.TrustBundlePEM, b.Info.TrustBundlePEM = string(first.CertificatePEM), string(second.CertificatePEM)
	return a, b
}

func (r *refusalRecord) recordDamage() {
	state, _, _ := exampleStates()
	same := change{state, state}
	damaged := func(repair wirecert.Step, finding string, previous ...string) wireshare.Side {
		return wireshare.Side{State: wireshare.Unreadable, Reason: state.expandedStateDir() + "/" + finding,
			Damage: &wirecert.Damage{Current: []string{newPrint}, Previous: previous, Repair: repair}}
	}
	r.plan(situation.HostDamaged, same, damaged(wirecert.NoStep, "ca/ca.key: "+wirecert.ErrIncomplete.Error(), oldPrint), sideRotating)
	// An earlier release's state may name a step that no longer exists.
	r.plan(situation.HostDamaged, same, damaged("restore_marker", "authority-created: "+wirecert.ErrNoMarker.Error()), sideAbsent)
	r.plan(situation.KeyNeedsConversion, same, damaged(wirecert.ConvertKey, "ca/ca.key: "+wirecert.ErrKeyFormat.Error()), sideAbsent)
	r.plan(situation.OwnCA, change{planned: state}, damaged(wirecert.RemoveOwnCA, "ca/ca.crt: "+wirecert.ErrOwnCA.Error()), sideAbsent)
}

func (r *refusalRecord) recordCommands() {
	plain := situation.Run{Spelling: situation.Commands, Deployment: "0123456789abcdef0123456789abcdef",
		StateDir: "/srv/billet state", StoreName: "secrets_manager=billet/ca in region eu-west-1", Medium: situation.AWS,
		Store: "secrets_manager=billet/ca", Region: "eu-west-1", Written: failure.NothingWritten}
	pinned, withoutID, piped := plain, plain, plain
	pinned.Expected, withoutID.IDFromHost = oldPrint, true
	piped.Medium, piped.StoreName = situation.Pipe, "file=-"
	status := func(host, store wireshare.Side) error {
		return refusalOf(observing(host, store), "", wireshare.Settings{})
	}

	r.command(situation.HostDiffers, pinned, status(sideOther, sideOld))
	r.command(situation.StoreDiffers, pinned, observing(sideOld, sideOther).Refuse(wireshare.ErrUnexpected))
	r.command(situation.Undecided, plain, refusalOf(observing(sideOld, sideOther), "", wireshare.Settings{AllowReplacingLocal: newPrint}))
	r.command(situation.FingerprintDiffers, pinned, observing(sideOther, sideOther).Refuse(wireshare.ErrUnexpected))
	r.command(situation.HostAhead, plain, status(sideRotating, sideOld))
	r.command(situation.StoreAhead, pinned, observing(sideOld, sideRotating).Refuse(wireshare.ErrUnexpected))
	r.command(situation.FingerprintBehind, pinned, observing(sideAbsent, sideRotating).Refuse(wireshare.ErrUnexpected))
	successor := sideRetired
	successor.Info.Replaces = oldPrint
	r.command(situation.FingerprintRetired, pinned, observing(sideAbsent, successor).Refuse(wireshare.ErrUnexpected))
	r.command(situation.RetirementUnpublished, plain, status(sideRetired, sideRotating))
	r.command(situation.UnacceptedOnlyOnHost, pinned, observing(sideOther, sideAbsent).Refuse(wireshare.ErrUnexpected))
	r.command(situation.PipeBehind, piped, status(sideRotating, sideOld))
	r.command(situation.PipeInvalid, piped, status(sideOld, sideInvalid))
	r.command(situation.ExpectedNotPublished, pinned, observing(sideAbsent, sideAbsent).Refuse(wireshare.ErrNoAuthority))
	r.command(situation.OnlyOnHost, plain, observing(sideOld, sideAbsent).Refuse(wireshare.ErrNoAuthority))
	r.command(situation.OnlyOnHost, pinned, observing(sideRotating, sideAbsent).Refuse(wireshare.ErrPredecessorMissing))
	r.command(situation.HostEmpty, plain, observing(sideAbsent, sideOld).Refuse(wireshare.ErrNothingToPublish))
	r.command(situation.HostEmptyInOverlap, plain, observing(sideAbsent, sideRotating).Refuse(wireshare.ErrNothingToPublish))
	r.command(situation.WrongID, plain, status(sideForeign, sideForeign))
	r.command(situation.IDFromHost, withoutID, status(sideOld, sideForeign))
	r.command(situation.IDUnconfirmed, withoutID, observing(sideOld, sideAbsent).Refuse(wireshare.ErrDeploymentUnconfirmed))
	r.command(situation.HostOfOtherDeployment, plain, status(sideForeign, sideOld))
	r.command(situation.HostOrIDOfOtherDeployment, plain, status(sideForeign, sideAbsent))
}

// An earlier release's refresh put a restored overlap into the bundle, and no update recorded the overlap.
func TestRefusalContext_TakesAnUnrecordedPreviousAuthorityFromTheBundle(t *testing.T) {
	old, err := wirecerttest.NewPair(wirecerttest.Options{})
	latest, latestErr := wirecerttest.NewPair(wirecerttest.Options{})
	if err := errors.Join(err, latestErr); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		accepted, want string
		previous       []byte
	}{
		"a restored overlap":         {latest.Fingerprint, old.Fingerprint, old.CertificatePEM},
		"an applied retirement":      {latest.Fingerprint, "", nil},
		"a rotation, only refreshed": {old.Fingerprint, "", old.CertificatePEM},
	} {
		state, _, _ := exampleStates()
		state.Fingerprint, state.previousAuthorityAtApply = types.StringValue(test.accepted), new("")
		state.CertificatePEM = types.StringValue(string(latest.CertificatePEM))
		state.TrustBundlePEM = types.StringValue(string(latest.CertificatePEM) + string(test.previous))
		if got := refusalContext(state, state).ExpectedPrevious; got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// An earlier release stored the remedy inside the reason, and stored neither the damage nor a link.
func TestRefusal_QuotesTheReasonThatAnEarlierReleaseStored(t *testing.T) {
	const reason = "ca.key is missing. To repair the host, adopt."
	state, _, _ := exampleStates()
	recorded := &readFailure{Summary: "The local authority cannot be read", Message: reason}
	err := observing(wireshare.Side{State: wireshare.Unreadable, Reason: reason}, sideOld).CheckReadable(oldPrint)
	got := operationFailedDiagnostic(state, state, recorded.attachToRefusal(err))
	golden.CheckShape(t, got.Detail())
	if got.Summary() != recorded.Summary || !strings.Contains(got.Detail(), reason) {
		t.Errorf("got %v", got)
	}
}
