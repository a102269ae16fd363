package authority

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

func TestGolden_DamagedHostRemediesAreUnchanged(t *testing.T) {
	host, _, _ := exampleStates()
	old, oldErr := wirecerttest.NewPair(wirecerttest.Options{})
	next, nextErr := wirecerttest.NewPair(wirecerttest.Options{})
	if err := errors.Join(oldErr, nextErr); err != nil {
		t.Fatal(err)
	}
	var (
		empty   wirecert.Info
		before  = wirecert.Info{Fingerprint: old.Fingerprint}
		overlap = wirecert.Info{Fingerprint: next.Fingerprint, PreviousFingerprint: old.Fingerprint}
		retired = wirecert.Info{Fingerprint: next.Fingerprint}
		ahead   = wirecert.Info{Fingerprint: otherPrint, PreviousFingerprint: next.Fingerprint}
		behind  = wirecert.Info{Fingerprint: old.Fingerprint, PreviousFingerprint: otherPrint}
		diags   []diag.Diagnostic
	)
	truncate := func(path string) error { return os.Truncate(path, 0) }
	for _, c := range []struct {
		previous *wirecerttest.Pair
		damage   func(path string) error
		files    []string
		stores   []wirecert.Info
	}{
		{nil, truncate, []string{wirecert.CertificateName}, []wirecert.Info{retired, before, empty, overlap, ahead}},
		{nil, truncate, []string{wirecert.CertificateName, wirecert.KeyName}, []wirecert.Info{overlap}},
		{&old, os.Remove, []string{wirecert.MarkerName}, []wirecert.Info{overlap, behind, empty, retired}},
		{&old, os.Remove, []string{wirecert.CertificateName}, []wirecert.Info{before, retired, empty}},
		{&old, os.Remove, []string{wirecert.PreviousKeyName}, []wirecert.Info{behind}},
		{&old, os.Remove, []string{wirecert.CertificateName, wirecert.KeyName}, []wirecert.Info{retired}},
	} {
		dir := t.TempDir()
		err := wirecerttest.Write(dir, wirecerttest.Files(wirecerttest.Deployment, next, c.previous))
		for _, name := range c.files {
			err = errors.Join(err, c.damage(wirecert.Path(dir, name)))
		}
		if err != nil {
			t.Fatal(err)
		}
		_, err = wirecert.Read(dir, wirecerttest.Deployment)
		damaged, ok := errors.AsType[*wirecert.DamageError](err)
		if !ok {
			t.Fatalf("got %v, want a DamageError", err)
		}
		stable := strings.NewReplacer(dir, host.dir(), next.Fingerprint, newPrint, old.Fingerprint, oldPrint).Replace
		for _, published := range c.stores {
			cause := damaged.WithEmptyStore()
			if published != empty {
				cause = damaged.WithPublished(published)
			}
			diags = append(diags, operationFailed(host, host, &wireshare.Refusal{Err: wireshare.ErrLocalUnreadable,
				Cause: errors.New(stable(cause.Error())), Published: stable(published.Fingerprint),
				PublishedPrevious: stable(published.PreviousFingerprint)}))
		}
	}
	golden.Check(t, "authority_damaged_host", diags)
}
