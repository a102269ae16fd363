package authority

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// theStore is the subject of the sentences that report.Cause builds.
const theStore = "the store"

// Commands that end an instance check nothing, so no message sets them apart for pasting.
const (
	forgetResource = "remove the resource from the configuration, and then from the state with " +
		"terraform state rm."
	howToForget = "To leave the store unchanged, " + forgetResource
)

const (
	howToRestore = "Check state_dir, mounts, and the store's name, region and account. " +
		"Otherwise restore ca/, authority-created and deployment-id from a backup or another host."
	howToFillStore = "If the inputs are right, publish from " + wireshare.ServingController +
		", and from no other host."
	// howToRestoreAdopted is for a create that planned to adopt. No state remembers that authority.
	howToRestoreAdopted = "The authority that the plan found is gone, as after a rename without a " +
		"moved block. Restore the authority before applying again, or the next apply mints a new " +
		"authority: see " +
		`"Restore the authority" in the provider's guide "Troubleshooting".`
	// Terraform replaces an ignored argument with its value in state, so the provider
	// cannot detect this case.
	ignoredConsents = "ignore_changes, including all, hides such a setting."
)

// remedies are the actions for the refusals that no consent overrides.
var remedies = map[error]string{
	wireshare.ErrLost:             howToRestore,
	wireshare.ErrGone:             howToRestore,
	wireshare.ErrNothingToAdopt:   howToFillStore + " " + wireshare.HowToFillWithoutController,
	wireshare.ErrPublishedMissing: howToFillStore,
	wireshare.ErrPlanChanged:      "Plan again and review the new plan.",
	wireshare.ErrExpired:          "Rotate the authority with billet on the host that has it.",
	wireshare.ErrContradiction: "Remove allow_replacing_local, allow_replacing_published and " +
		"publish_rotations, and plan again. That plan says which input to check, and when each " +
		"setting is right.",
	wireshare.ErrPreviousDiffer: "Finish the rotation on the host whose previous authority the " +
		"nodes trust. Then move ca/ aside on the other host and apply there.",
}

// refusalWording words a refusal for Terraform. written says whether anything was written.
func refusalWording(
	planned, state model, refusal *wireshare.Refusal, written string,
) wireshare.Wording {
	found := " " + sentence(refusal.Finding()+report.Remedy(refusal)) + " "
	if refusal.Cause != nil { // the finding would only repeat the summary
		found = finding(refusal.Cause)
	}
	store := planned.store()
	wording := wireshare.Wording{
		Finding: planned.heading() + "." + found + written + causeOf(refusal.Cause),
		Remedy:  remedies[refusal.Err], OtherCases: "a destroy or other cases",
		Expected: expectation(planned, state), Names: inputNames(planned, state),
		Verb: "set", Spell: spellConsent, AfterConsents: ignoredConsents,
		Location: []string{"--deployment", planned.Deployment.ValueString(),
			"--state-dir", cmp.Or(planned.dir(), wireshare.DefaultStateDir),
			"--store", store.kind + "=" + store.place},
	}
	if store.kind != inFile {
		wording.Lag = awscall.LagAdvice
	}
	if errors.Is(refusal, wireshare.ErrPlanChanged) && refusal.Local == "" && refusal.Published == "" {
		wording.Remedy = howToRestoreAdopted
	}
	region := cmp.Or(store.ownRegion(), store.appliedScope.Region)
	if region != "" && store.kind != inFile {
		wording.Location = append(wording.Location, "--region", region)
	}
	if store.kmsKeyID != "" {
		wording.PublishFlags = []string{"--kms-key-id", store.kmsKeyID}
	}
	return wording
}

// expectation compares the planned host and store with the state, which is zero for a new resource.
func expectation(planned, state model) wireshare.Expectation {
	expected := wireshare.Expectation{Fingerprint: attrs.Fingerprint(state.Fingerprint)}
	if expected.Fingerprint == "" {
		return expected
	}
	expected.Store = wireshare.Changed
	if planned.storeID().same(state.storeID()) {
		expected.Store = wireshare.Unchanged
	}
	switch {
	case state.storeOnly():
	case replaces(state.StateDir, planned.StateDir):
		expected.Host = wireshare.Changed
	default:
		expected.Host = wireshare.Unchanged
	}
	return expected
}

func inputNames(planned, state model) wireshare.InputNames {
	names := wireshare.InputNames{
		ID: "the deployment ID", Host: "the host and state_dir", Sources: lifecycle.AskAboutWorkspace,
		Store: "the store's name, region and account", StoreRoute: "AWS account and region",
		StateStore: state.storeID().String(), NewStore: planned.storeID().String(),
	}
	if planned.store().kind == inFile {
		names.Store, names.StoreRoute = "the store's path", "mount"
	}
	return names
}

// sentence capitalizes and ends an error string, which may already end with a paste.Block.
func sentence(text string) string {
	if !strings.HasSuffix(text, "\n") {
		text += "."
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

func spellConsent(consent wireshare.Consent) (name, line string) {
	if consent.Attribute != wireshare.PublishRotations {
		consent.Value = strconv.Quote(consent.Value)
	}
	return consent.Attribute, consent.Attribute + " = " + consent.Value
}

// neverRefreshed refuses -refresh=false for a state that a killed provider left incomplete.
func neverRefreshed(m model) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Interrupted apply requires a refreshed plan", fmt.Sprintf(
		"%s. The run that wrote this state was interrupted. %s Plan without "+
			"-refresh=false or -minimal-refresh.",
		m.heading(), failure.NothingWritten))
}

func unknownSettingsNeedRefresh(m model, unknown []string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Unknown AWS settings require a refreshed plan", fmt.Sprintf(
		"%s. Unknown until apply: %s. Without a refresh, apply cannot detect that these settings "+
			"select a different store. %s Plan without -refresh=false or -minimal-refresh.",
		m.heading(), connection.SettingNames("aws", unknown), failure.NothingWritten))
}

func storeInside(err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The store is inside the state directory",
		"The store's file is inside state_dir: "+err.Error()+report.Remedy(err)+". "+
			failure.NothingWritten)
}

const summaryNotAccepted = "Refusing to delete an authority that was not accepted"

const howToDeleteUnaccepted = "To delete what the store holds now, accept it with an apply " +
	"first. " + howToForget

func deletesUnaccepted(state model) diag.Diagnostic {
	found := wireshare.Refusal{Accepted: attrs.Fingerprint(state.Fingerprint),
		Published: attrs.Fingerprint(state.PublishedFingerprint)}
	return diag.NewAttributeErrorDiagnostic(path.Root("deletion_policy"), summaryNotAccepted,
		fmt.Sprintf("A different authority was published at %s since the last apply.%s%s %s",
			state.store(), found.Fingerprints(), failure.NothingWritten, howToDeleteUnaccepted))
}

// accountChanged refuses a store that differs only because the credentials differ.
func accountChanged(was, now storeID) diag.Diagnostic {
	return diag.NewErrorDiagnostic("AWS account changed since the last apply", fmt.Sprintf(
		"The store was %s. The current credentials select %s. %s\n\nUse credentials for account %s. "+
			"To change accounts on purpose, use a new store name or the secret's ARN.", was, now,
		failure.NothingWritten, was.account))
}

func spentConsent(argument string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Replacement would reuse a spent consent", fmt.Sprintf(
		"%s was used before, and this replacement cannot inherit that record. %s\n\nRemove the "+
			"consent from the configuration, and plan without -refresh=false or -minimal-refresh.",
		argument, failure.NothingWritten))
}
