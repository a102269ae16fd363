package authority

import (
	"os"
	"slices"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

func TestGolden_WarningsAboutWrittenFilesAreUnchanged(t *testing.T) {
	host, storeOnly, _ := exampleStates()
	kept := host.store().name + ".superseded-20310301T120000Z"
	replaced, retired := wireshare.Dropped{Current: oldPrint}, wireshare.Dropped{Previous: oldPrint}
	inMissingDir := func(action wireshare.Action, others ...wireshare.Warning) []possibleDecision {
		return []possibleDecision{{decision: wireshare.Decision{Action: action, Fingerprint: newPrint,
			Warnings: append(others, wireshare.Warning{Kind: wireshare.WarnFirstRun, DirMissing: true})}}}
	}
	file := publishDestination{storeID: storeID{kind: kindFile, name: host.store().name}}
	golden.Check(t, "authority_written_files", slices.Concat(
		applyWarnings(host, wireshare.Result{Kept: wireshare.Kept{Dropped: replaced, Copy: kept}}, nil),
		applyWarnings(storeOnly, wireshare.Result{Kept: wireshare.Kept{Dropped: replaced, Version: "7"}},
			wireshare.ErrPublishUnknown),
		applyWarnings(host, wireshare.Result{Kept: wireshare.Kept{Dropped: retired, Copy: kept}}, nil),
		applyWarnings(host, wireshare.Result{Spent: &consent.Use{Attribute: wireshare.AllowReplacingLocal}}, nil),
		undeletedCopiesWarning([]string{kept}, nil), undeletedCopiesWarning(nil, os.ErrPermission), undeletedCopiesWarning(nil, nil),
		diag.Diagnostics{diag.NewWarningDiagnostic(warningText(host, publishDestination{}, wireshare.Warning{Kind: wireshare.WarnFirstRun}))},
		billetHasNotRunWarning(host, inMissingDir(wireshare.ActionAdopt), nil),
		existingAuthorityWarnings(host, file, "", inMissingDir(wireshare.ActionAdopt), nil),
		decisionWarnings(host, file, inMissingDir(wireshare.ActionMint, wireshare.Warning{Kind: wireshare.WarnMint}), nil),
	))
}
