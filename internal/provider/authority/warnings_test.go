package authority

import (
	"os"
	"slices"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

func TestGolden_WarningsAboutWrittenFilesAreUnchanged(t *testing.T) {
	host, storeOnly, _ := exampleStates()
	kept := host.store().place + ".superseded-20310301T120000Z"
	golden.Check(t, "authority_written_files", slices.Concat(
		applyWarnings(host, wireshare.Result{Replaced: wireshare.Replaced{Fingerprint: oldPrint, Copy: kept}}, nil),
		applyWarnings(storeOnly, wireshare.Result{Replaced: wireshare.Replaced{Fingerprint: oldPrint, Version: "7"}},
			wireshare.ErrPublishUnknown),
		copiesLeft([]string{kept}, nil), copiesLeft(nil, os.ErrPermission), copiesLeft(nil, nil),
		diag.Diagnostics{diag.NewWarningDiagnostic(warningText(host, destination{}, wireshare.Warning{Kind: wireshare.WarnFirstRun}))},
	))
}
