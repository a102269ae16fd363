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
	var diags []diag.Diagnostic
	for _, damage := range []func(dir string) error{
		func(dir string) error { return os.Truncate(wirecert.Path(dir, wirecert.CertificateName), 0) },
		func(dir string) error { return os.Remove(wirecert.Path(dir, wirecert.MarkerName)) },
	} {
		dir := t.TempDir()
		_, minted := wirecerttest.Mint(dir, wirecerttest.Options{})
		state, read := wirecert.Read(dir, wirecerttest.Deployment)
		if err := errors.Join(minted, read, damage(dir)); err != nil {
			t.Fatal(err)
		}
		_, err := wirecert.Read(dir, wirecerttest.Deployment)
		damaged, ok := errors.AsType[*wirecert.DamageError](err)
		if !ok {
			t.Fatalf("got %v, want a DamageError", err)
		}
		held := state.Authority.Info()
		stable := strings.NewReplacer(dir, host.dir(), held.Fingerprint, newPrint)
		for _, c := range []struct {
			cause     error
			published string
		}{
			{damaged.WithPublished(held), newPrint},
			{damaged.WithPublished(wirecert.Info{Fingerprint: oldPrint}), oldPrint},
			{damaged.WithEmptyStore(), ""},
		} {
			diags = append(diags, operationFailed(host, host, &wireshare.Refusal{Err: wireshare.ErrLocalUnreadable,
				Cause: errors.New(stable.Replace(c.cause.Error())), Published: c.published}))
		}
	}
	golden.Check(t, "authority_damaged_host", diags)
}
