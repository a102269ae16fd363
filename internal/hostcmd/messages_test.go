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
	const old, next, dir = "SHA256:OLD", "SHA256:NEW", "/srv/billet state"
	local := wireshare.Consent{Attribute: wireshare.AllowReplacingLocal, Value: old}
	published := wireshare.Consent{Attribute: wireshare.AllowReplacingPublished, Value: next}
	ownAuthority := []wireshare.Consent{{Attribute: wireshare.ExpectedFingerprint, Value: next}}
	command := invocation{region: "eu-west-1", options: options{deployment: "0123456789abcdef0123456789abcdef",
		stateDir: dir, store: stores.Config{Kind: stores.SecretsManager, Place: "billet/ca"}}}
	var diags diag.Diagnostics
	for _, refusal := range []*wireshare.Refusal{
		{Err: wireshare.ErrNoAuthority},
		{Err: wireshare.ErrNothingToPublish, Published: old},
		{Err: wireshare.ErrUnexpected, Detail: old, Published: next},
		{Err: wireshare.ErrDiffer, Local: old, Published: next, Stray: []string{local.Attribute},
			Consents: []wireshare.Consent{published, local}},
		{Err: wireshare.ErrLocalAhead, Local: next, LocalPrevious: old, Published: old,
			Consents: []wireshare.Consent{{Attribute: published.Attribute, Value: old}}},
		{Err: wireshare.ErrPublishedPresents, Local: next, Published: next, PublishedPrevious: old,
			Consents: []wireshare.Consent{{Attribute: published.Attribute, Value: old}}},
		{Err: wireshare.ErrRetiredElsewhere, Local: next, LocalPrevious: old, Published: next,
			Consents: []wireshare.Consent{local}},
		{Err: wireshare.ErrPreviousDiffer, Local: next, LocalPrevious: old, Published: next,
			PublishedPrevious: "SHA256:OTHER"},
		{Err: wireshare.ErrPredecessorMissing, Detail: old, Local: next, LocalPrevious: old,
			Consents: ownAuthority},
		{Err: wireshare.ErrUnexpected, Detail: old + ", and the store is empty", Local: next,
			Consents: ownAuthority},
		{Err: wireshare.ErrExpired, Published: old},
		{Err: wireshare.ErrPublishedUnreadable, Cause: context.DeadlineExceeded},
	} {
		diags.AddError("(host command)", command.errorText(refusal))
	}
	piped := invocation{options: options{store: stores.Config{Kind: stores.File, Place: stdinPlace}}}
	diags.AddError("(host command)", piped.errorText(&wireshare.Refusal{Err: wireshare.ErrDiffer, Local: old,
		Published: next, Consents: []wireshare.Consent{published, local}}))
	for _, slip := range slips(old, next) {
		expecting := command
		expecting.fingerprint = slip.expected
		diags.AddError("(host command)", expecting.errorText(slip.refusal))
	}
	for _, w := range []wireshare.Warning{
		{Kind: wireshare.WarnExpired}, {Kind: wireshare.WarnExpiresSoon},
		{Kind: wireshare.WarnNotYetValid}, {Kind: wireshare.WarnStandingConsent},
		{Kind: wireshare.WarnLeftovers, Names: []string{"ca.crt.new"}},
		{Kind: wireshare.WarnStateDirOfRoot, Names: []string{dir}},
		{Kind: wireshare.WarnStoreExposed, Names: []string{"/mnt/share/ca.json"}},
	} {
		w.Fingerprint, w.Time = old, time.Date(2031, 3, 1, 12, 0, 0, 0, time.UTC)
		diags.AddWarning("(host command)", warningText(w, dir))
	}
	noAuthority := &wireshare.Refusal{Err: wireshare.ErrNoAuthority}
	for _, err := range []error{errStdinEmpty, errStdinTerminal, errStdinNoDocument,
		&waitError{missing: missingPrerequisite(noAuthority), last: noAuthority, ended: context.DeadlineExceeded},
	} {
		diags.AddError("(host command)", errorText(err))
	}
	for _, flag := range []string{"--wait", "--timeout=5min", "--region=a\nb", "--fingerprint=--json",
		"--store=file=-", "--store=-", "--store=file=/dev/stdin", "--store=file={}", "extra", "---"} {
		_, err := parse([]string{publish, flag})
		diags.AddError("(host command)", errorText(err))
	}
	access := wirecert.Inaccessible{Misowned: []string{dir + "/ca/ca.key"}, Unreadable: []string{dir + "/ca"}}
	for _, text := range []string{newInaccessible(access, dir).Remedy, messageStoreCreated, warningDefaultKey} {
		diags.AddWarning("(host command)", text)
	}
	golden.Check(t, "host_commands", diags)
}

// slip is a refusal that a wrong input causes, with the value of --fingerprint.
type slip struct {
	expected string
	refusal  error
}

func slips(own, other string) []slip {
	const otherID = "ffffffffffffffffffffffffffffffff"
	observe := func(local, published wireshare.Side) wireshare.Observation {
		return wireshare.Observation{Deployment: "0123456789abcdef0123456789abcdef", Local: local, Published: published}
	}
	holds := func(fingerprint string) wireshare.Side {
		return wireshare.Side{State: wireshare.Whole, Info: wirecert.Info{Fingerprint: fingerprint}}
	}
	foreign := wireshare.Side{State: wireshare.Unreadable, Reason: "wrong deployment",
		Other: wireshare.OtherAuthority{Deployment: otherID, Fingerprint: other}}
	empty := wireshare.Side{State: wireshare.Absent}
	_, differ := wireshare.Decide(observe(holds(own), holds(other)), "", wireshare.Settings{}, time.Time{})
	return []slip{
		{own, differ}, {other, differ}, {other, observe(holds(own), holds(own)).Unexpected(other)},
		{"", observe(foreign, foreign).CheckReadable("")}, {"", observe(foreign, holds(own)).CheckReadable("")},
		{"", observe(holds(own), foreign).CheckReadable("")}, {"", observe(empty, foreign).CheckReadable("")},
		{"", observe(holds(own), empty).NothingPublished()},
	}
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
