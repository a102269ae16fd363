package hostcmd

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag" //nolint:depguard // golden.Check renders diagnostics

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/stores"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

func TestMessages_MatchGoldenFile(t *testing.T) {
	const old, dir = "SHA256:OLD", "/srv/billet state"
	var diags diag.Diagnostics
	for _, w := range []wireshare.Warning{
		{Kind: wireshare.WarnExpired}, {Kind: wireshare.WarnExpiresSoon},
		{Kind: wireshare.WarnNotYetValid}, {Kind: wireshare.WarnStandingConsent}, {Kind: wireshare.WarnPreviousUnchecked},
		{Kind: wireshare.WarnCertificateKept, Other: wireshare.PlaceStore},
		{Kind: wireshare.WarnCertificateKept, Other: wireshare.PlaceBackup},
		{Kind: wireshare.WarnLeftovers, Names: []string{"ca.crt.new"}},
		{Kind: wireshare.WarnStateDirOfRoot, Names: []string{dir}},
		{Kind: wireshare.WarnStateDirUnrelated, Names: []string{"/var/lib"}},
		{Kind: wireshare.WarnStoreExposed, Names: []string{"/mnt/share/ca.json"}},
		{Kind: wireshare.WarnCopySkipped, Other: "/mnt/share/ca.json.superseded-20310301T120000Z: the file is empty"},
	} {
		w.Fingerprint, w.Time = old, time.Date(2031, 3, 1, 12, 0, 0, 0, time.UTC)
		diags.AddWarning("(host command)", warningText(w, dir))
	}
	noAuthority := &wireshare.Refusal{Err: wireshare.ErrNoAuthority}
	for _, err := range []error{errStdinEmpty, errStdinTerminal, errStdinNoDocument, errSameAuthority,
		&wireshare.Refusal{Err: wireshare.ErrPublishedUnreadable, Cause: context.DeadlineExceeded},
		&waitError{missing: missingPrerequisite(noAuthority), last: noAuthority, ended: context.DeadlineExceeded},
	} {
		diags.AddError("(host command)", errorText(err))
	}
	for _, flag := range []string{"--wait", "--timeout=5min", "--region=a\nb", "--fingerprint=--json",
		"--store=file=-", "--store=-", "--store=file=/dev/stdin", "--store=file={}", "extra", "---"} {
		_, err := parse([]string{publish, flag})
		diags.AddError("(host command)", errorText(err))
	}
	for _, err := range []*wireshare.HostStepError{{Err: wirecert.ErrReadBack},
		{Err: wirecert.ErrChangedSinceCheck, StoreWritten: true},
	} {
		r := report{Outcome: outcomeFailed, Changed: true}
		if err.StoreWritten {
			r.keptReport = newKeptReport(wireshare.Kept{Version: "3", Dropped: wireshare.Dropped{Current: old}})
		}
		new(invocation).explain(&r, err)
		diags.AddError("(host command)", r.Error+"\n\n"+r.effect()+"\n"+r.keptLines())
	}
	access := wirecert.Inaccessible{Misowned: []string{dir + "/ca/ca.key"}, Unreadable: []string{dir + "/ca"}}
	for _, text := range []string{newInaccessible(access, wireshare.Side{Unjoined: true}, dir).Remedy, messageStoreCreated,
		messageStoreCreated + messageCreatedInAWS, messagePublished, restoredMessage(wireshare.Result{Installed: "NEW", MovedAside: []string{"ca"}}), warningDefaultKey} {
		diags.AddWarning("(host command)", text)
	}
	golden.Check(t, "host_commands", diags)
}

func TestGolden_RefusalsOfRestoreAreUnchanged(t *testing.T) {
	const old, latest, other, dir = "SHA256:OLD", "SHA256:NEW", "SHA256:OTHER", "/var/lib/billet/server"
	holding := func(current, previous string) wireshare.Side {
		return wireshare.Side{State: wireshare.Whole, Info: wirecert.Info{Fingerprint: current, PreviousFingerprint: previous}}
	}
	both := func(published, local string) []wireshare.Consent {
		return []wireshare.Consent{{Attribute: wireshare.AllowReplacingPublished, Value: published},
			{Attribute: wireshare.AllowReplacingLocal, Value: local}}
	}
	overlap, undo := wireshare.Target{Current: latest, Previous: old}, wireshare.Target{Current: old}
	empty := wireshare.Side{State: wireshare.Absent}
	foreign := wireshare.Side{State: wireshare.Unreadable,
		Other: wireshare.OtherAuthority{Deployment: strings.Repeat("f", 32), Fingerprint: other}}
	c := &invocation{region: "eu-west-1", options: options{command: restore, stateDir: dir,
		deployment: "0123456789abcdef0123456789abcdef", store: stores.Config{Kind: "secrets_manager", Place: "billet/ca"}}}
	var diags diag.Diagnostics
	for _, refusal := range []*wireshare.RestoreRefusal{
		{Err: wireshare.ErrConsentNeeded, Target: undo, Consents: both(latest, latest),
			Observed: wireshare.Observation{Local: holding(latest, old), Published: holding(latest, old)}},
		{Err: wireshare.ErrConsentNeeded, Target: overlap, Consents: both(latest, latest),
			Observed: wireshare.Observation{Local: holding(latest, ""), Published: holding(latest, "")}},
		{Err: wireshare.ErrConsentNeeded, Target: undo, Consents: both("SHA256:VERSION", "")[:1],
			Observed: wireshare.Observation{Local: holding(old, ""), Published: wireshare.Side{State: wireshare.Unreadable, Invalid: true}}},
		{Err: wireshare.ErrConsentNeeded, Target: undo, Consents: both("", latest)[1:],
			Observed: wireshare.Observation{Local: holding(latest, old), Published: foreign}},
		{Err: wireshare.ErrConsentNeeded, Target: undo, Consents: both("", latest)[1:],
			Observed: wireshare.Observation{Local: holding(latest, old), Published: empty}},
		{Err: wireshare.ErrOtherDeployment, Target: undo, Observed: wireshare.Observation{Published: foreign}},
		{Err: wireshare.ErrPairMissing, Target: overlap, Missing: []string{latest, old},
			Observed: wireshare.Observation{Local: wireshare.Side{State: wireshare.Unreadable, Damage: &wirecert.Damage{}}, Published: empty}},
		{Err: wireshare.ErrPairMissing, Target: overlap, Missing: []string{old},
			Found: []wireshare.Origin{{Fingerprint: latest, Place: dir + "/ca"}, {Fingerprint: other, Place: wireshare.PlaceStore}}},
		{Err: wireshare.ErrSwapped, Target: wireshare.Target{Current: old, Previous: latest}},
		{Err: wireshare.ErrTargetExpired, Target: overlap,
			Detail: old + " expired on 2031-02-01T12:00:00Z, and this host's clock reads 2031-03-01T12:00:00Z"},
	} {
		var r report
		c.explain(&r, refusal)
		summary, detail, _ := strings.Cut(r.Error, "\n\n")
		diags.AddError("(host command) "+summary, detail)
	}
	golden.CheckRefusals(t, "restore_refusals", diags)
}

func TestErrorText_NamesFlagsInsteadOfTerraformArguments(t *testing.T) {
	for want, err := range map[string]error{
		"reset. Run status to see":  fmt.Errorf("%w: reset", wireshare.ErrPublishUnknown),
		"has caught up, run status": wireshare.ErrNotConfirmed,
		"/a/b. If billet uses":      &wirecert.WrongDirectoryError{StateDir: "/a", Found: "/a/b"},
		"set --state-dir to it":     &wireshare.Refusal{Err: wirecert.ErrWrongDirectory},
		"path outside --state-dir,": filestore.CheckPlaces("/a", "/a/ca.json"),
	} {
		text := errorText(err)
		if !strings.Contains(text, want) || strings.Contains(text, "state_dir") || strings.Contains(text, "plan") {
			t.Errorf("got %q, want %q and none of Terraform's words", text, want)
		}
	}
}
