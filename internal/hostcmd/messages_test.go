package hostcmd

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag" //nolint:depguard // golden.Check renders diagnostics

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

func TestMessages_MatchGoldenFile(t *testing.T) {
	const old, dir = "SHA256:OLD", "/srv/billet state"
	var diags diag.Diagnostics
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
	access := wirecert.Inaccessible{Misowned: []string{dir + "/ca/ca.key"}, Unreadable: []string{dir + "/ca"}}
	for _, text := range []string{newInaccessible(access, dir).Remedy, messageStoreCreated,
		messageStoreCreated + messageCreatedInAWS, messagePublished, warningDefaultKey} {
		diags.AddWarning("(host command)", text)
	}
	golden.Check(t, "host_commands", diags)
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
