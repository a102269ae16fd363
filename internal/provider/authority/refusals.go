package authority

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// Commands that remove an instance from state check nothing, so no message sets them apart for
// pasting.
const (
	stateRmAdvice = "remove only this instance from the configuration, and then from the state " +
		"with terraform state rm."
	keepStoreAdvice = "To leave the store unchanged, " + stateRmAdvice
)

// refusalContext compares the planned inputs with the state, which is zero for a new resource.
func refusalContext(planned, state model) situation.Run {
	store, newID, oldID := planned.store(), planned.storeID(), state.storeID()
	run := situation.Run{
		Spelling:   situation.Terraform,
		Deployment: planned.Deployment.ValueString(),
		StateDir:   planned.expandedStateDir(),
		Store:      store.kind + "=" + store.name,
		StoreName:  store.String(),
		KMSKeyID:   store.kmsKeyID,
		Expected:   attrs.Fingerprint(state.Fingerprint),
	}
	certificate := []byte(state.CertificatePEM.ValueString())
	run.ExpectedReplaces = wirecert.NamedPredecessor(certificate, run.Expected)
	// The import of an unpublished rotation accepts the host's previous authority.
	previous := state.previousAuthorityAtApply
	if previous != nil && run.Expected != "" && *previous != run.Expected {
		run.ExpectedPrevious = cmp.Or(*previous, state.previousFingerprintInBundle())
	}
	if store.kind != kindFile && store.locationKnown {
		run.Medium, run.StoreName = situation.AWS, newID.String()
		run.Region = cmp.Or(store.explicitRegion(), store.appliedAWSScope.Region)
	}
	if changeRequiresReplace(state.StateDir, planned.StateDir) {
		run.LastStateDir = state.expandedStateDir()
	}
	switch {
	case run.Expected == "":
	case store.locationKnown && !newID.mayBeSameStore(oldID):
		run.History, run.LastStoreName = situation.Changed, oldID.String()
	case slices.Contains([]string{newID.region, newID.account, oldID.region, oldID.account}, ""):
		run.History = situation.SameName
	default:
		run.History = situation.Confirmed
	}
	return run
}

// previousFingerprintInBundle returns the fingerprint of the trust bundle's previous authority, or
// "". An earlier release recorded a restored overlap only in the bundle.
func (m *model) previousFingerprintInBundle() string {
	previous := strings.TrimPrefix(m.TrustBundlePEM.ValueString(), m.CertificatePEM.ValueString())
	fingerprint, _ := wirecert.CertificateFingerprint([]byte(previous)) // "" without a certificate
	if fingerprint == attrs.Fingerprint(m.Fingerprint) {
		return "" // the refresh has seen a rotation
	}
	return fingerprint
}

var planWithRefreshAdvice = advice.Option{Text: "Plan without -refresh=false or -minimal-refresh."}

// neverRefreshedDiagnostic refuses -refresh=false for a state that a killed provider left
// incomplete.
func neverRefreshedDiagnostic(m model) diag.Diagnostic {
	return report.Refusal("Interrupted apply requires a refreshed plan", advice.Message{
		Finding: "The run that wrote this state was interrupted. " + failure.NothingWritten,
		Facts:   refusalContext(m, m).Facts(), First: planWithRefreshAdvice, Section: situation.PlanAgain,
	})
}

func unknownSettingsNeedRefreshDiagnostic(m model, unknown []string) diag.Diagnostic {
	return report.Refusal("Unknown AWS settings require a refreshed plan", advice.Message{
		Finding: "Unknown until apply: " + connection.SettingNames("aws", unknown) + ". Without a " +
			"refresh, apply cannot detect that these settings select a different store. " +
			failure.NothingWritten,
		Facts: refusalContext(m, m).Facts(), First: planWithRefreshAdvice, Section: situation.PlanAgain,
	})
}

func storeInsideStateDirDiagnostic(err error) diag.Diagnostic {
	return report.Refusal("The store is inside the state directory", advice.Message{
		Finding: "The store's file is inside state_dir: " + err.Error() + report.Remedy(err) + ". " +
			failure.NothingWritten,
		Section: "stores.md#file",
	})
}

const deleteUnacceptedAuthoritySummary = "Refusing to delete an authority that was not accepted"

func deleteUnacceptedAuthorityDiagnostic(state model) diag.Diagnostic {
	return diag.NewAttributeErrorDiagnostic(path.Root("deletion_policy"),
		deleteUnacceptedAuthoritySummary,
		deleteUnacceptedAuthorityDetail(state, failure.NothingWritten,
			attrs.Fingerprint(state.PublishedFingerprint)))
}

func deleteUnacceptedAuthorityDetail(state model, outcome, published string) string {
	return advice.Message{
		Finding: "The store no longer holds the accepted authority. " + outcome,
		Facts: append(refusalContext(state, state).Facts(),
			advice.Fact{Label: "Accepted", Value: attrs.Fingerprint(state.Fingerprint)},
			advice.Fact{Label: "Published", Value: published}),
		First:  advice.Option{Text: "To delete what the store holds now, accept it with an apply first."},
		Second: advice.Option{Text: keepStoreAdvice}, Section: situation.Destroy,
	}.String()
}

// accountChangedDiagnostic refuses a store that differs only because the credentials differ.
func accountChangedDiagnostic(oldID, newID storeID) diag.Diagnostic {
	return report.Refusal("AWS account changed since the last apply", advice.Message{
		Finding: "The current credentials select a different store. " + failure.NothingWritten,
		Facts:   situation.Run{StoreName: newID.String(), LastStoreName: oldID.String()}.Facts(),
		First:   advice.Option{Text: "Use credentials for account " + oldID.account + "."},
		Second: advice.Option{
			Text: "To change accounts on purpose, use a new store name or the secret's ARN."},
		Section: "stores.md#move-to-a-different-store",
	})
}

func spentConsentDiagnostic(argument string) diag.Diagnostic {
	return report.Refusal("Replacement would reuse a spent consent", advice.Message{
		Finding: argument + " was used before, and this replacement cannot inherit that record. " +
			failure.NothingWritten,
		First: advice.Option{Text: "Remove the consent from the configuration, and plan without " +
			"-refresh=false or -minimal-refresh."},
		Section: situation.PlanAgain,
	})
}
