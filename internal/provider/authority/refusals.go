package authority

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// theStore is the subject of the sentences that report.Cause builds.
const theStore = "the store"

// Commands that end an instance check nothing, so no message sets them apart for pasting.
const (
	forgetResource = "remove the resource from the configuration, and then from the state with " +
		"terraform state rm."
	howToForget    = "To leave the store unchanged, " + forgetResource
	howToStartOver = ` To start over and enroll every node again, see "Restore the authority" in ` +
		`the provider's guide "Troubleshooting", which uses terraform state rm.`
)

const howToRestore = "Check state_dir, mounts, and the store's name, region and account. " +
	"Otherwise restore ca/, authority-created and deployment-id from a backup or another host."

// remedies are printed before the consents, because a remedy often replaces no authority.
var remedies = map[error]string{
	wireshare.ErrLost: howToRestore + howToStartOver,
	wireshare.ErrGone: howToRestore + howToStartOver,
	wireshare.ErrNothingToAdopt: "Check the store's name, region and account, or publish first " +
		"from a host that has the authority.",
	wireshare.ErrDiffer: "Keeping the wrong authority disconnects every node.",
	wireshare.ErrLocalAhead: "To undo the rotation, do not publish: stop billet-server, move ca/ " +
		"aside, and plan again. That disconnects the nodes that hold a certificate from the new " +
		"authority. To keep the rotation, publish it.",
	wireshare.ErrPublishedMissing: "Nodes may still trust that authority. Check the store's name, " +
		"region and account. If they are right, restore the copy with terraform-provider-billet " +
		"publish on a controller, and give the accepted authority as --fingerprint.",
	wireshare.ErrPublishedForeign: "Someone may have overwritten the store. A rotation that was " +
		"finished or undone since the last apply looks the same.",
	wireshare.ErrPlanChanged: "Plan again and review the new plan.",
	wireshare.ErrExpired:     "Rotate the authority with billet on the host that has it.",
	wireshare.ErrContradiction: "If the nodes trust this host's authority, remove " +
		"allow_replacing_local. Otherwise remove allow_replacing_published and publish_rotations.",
	wireshare.ErrPreviousDiffer: "Finish the rotation on the host whose previous authority the " +
		"nodes trust. Then move ca/ aside on the other host and apply there.",
	wireshare.ErrRetiredElsewhere: "Retire that authority on this host too. " + wireshare.HowToRetire,
	wireshare.ErrAcceptedGone: "If you are adding state_dir, first apply without it. Otherwise, if " +
		"the nodes trust the accepted authority, restore it from a backup instead of consenting.",
	wireshare.ErrOvertaken: "If the nodes trust the authority that was last published, " +
		"publish it from a host that has it instead of consenting.",
	wireshare.ErrPublishedPresents: "Consent only if no node needs the previous authority. " +
		"Otherwise finish the rotation. " + wireshare.HowToRetire,
	wireshare.ErrOlderCopy: "The store may have been rolled back. Publish from a host that " +
		"has retired the previous authority. Consent only if no such host exists.",
}

// refusalDetail gives the finding, the fingerprints, what was written, and the remedies.
func refusalDetail(m model, accepted string, refusal *wireshare.Refusal, written string) string {
	text := m.heading() + "."
	if refusal.Cause == nil { // with a cause, the finding only repeats the summary
		text += "\n\n" + sentence(refusal.Finding()+report.Remedy(refusal)) + refusal.Fingerprints()
	} else { // the cause may end with a command, which must not run into the fingerprints
		text += refusal.Fingerprints() + finding(refusal.Cause)
	}
	text += written + causeOf(refusal.Cause) + consentNotes(refusal)
	// The detail of ErrLost describes an unfinished installation, and has its own remedy.
	if !errors.Is(refusal.Err, wireshare.ErrLost) || refusal.Detail == "" {
		text += " " + remedies[refusal.Err] + firstCommand(m, accepted, refusal)
	}
	for _, consent := range refusal.Consents {
		effect, assignment := describeConsent(consent)
		text += "\n\nTo " + effect + ", set:" + assignment
	}
	return text
}

// consentNotes says why the configured consents have no effect.
func consentNotes(refusal *wireshare.Refusal) (text string) {
	for _, used := range refusal.Used {
		text += fmt.Sprintf(" The consent in %s for %s is spent: it was used on %s, or superseded then.",
			used.Attribute, used.Fingerprint, used.Last.Format(time.DateOnly))
	}
	for _, attribute := range refusal.Stray {
		text += " " + attribute + " matches none of these fingerprints."
	}
	return text
}

// sentence capitalizes and ends an error string, which may already end with a paste.Block.
func sentence(text string) string {
	if !strings.HasSuffix(text, "\n") {
		text += "."
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// describeConsent names the consent's effect, because the wrong consent disconnects every node.
func describeConsent(consent wireshare.Consent) (effect, assignment string) {
	effect, value := "publish every rotation of this host", consent.Value
	switch consent.Attribute {
	case wireshare.AllowReplacingPublished:
		effect, value = "publish this host's authority", strconv.Quote(value)
	case wireshare.AllowReplacingLocal:
		effect, value = "adopt the published authority", strconv.Quote(value)
	}
	return effect, paste.Block(consent.Attribute + " = " + value)
}

// howToTearDown says how to end an instance despite the refusal. The advice never
// deletes a published copy: the deletion could fail, and other hosts may need the copy.
func howToTearDown(state model, refusal *wireshare.Refusal) string {
	empty := findsEmptyStore(refusal)
	const ifDestroy = "If this run was a destroy, "
	var condition string
	switch {
	case state.ID.IsNull(), failure.CauseOf(refusal.Cause) == failure.Cancelled:
		return ""
	case errors.Is(refusal, wireshare.ErrLocalUnreadable):
		condition = "If the host is gone for good, "
	case errors.Is(refusal, wireshare.ErrPublishedUnreadable):
		condition = "If the store is gone for good, "
	case empty, len(refusal.Consents) > 0:
		condition = ifDestroy
	default:
		return ""
	}
	// The empty store may be a new store, while the store in state still holds a copy.
	if state.deletesPublished() && (!empty || !state.PublishedFingerprint.IsNull()) {
		return "\n\n" + condition + forgetResource
	}
	// A destroy with a refresh begins with an ordinary plan, which would be refused again.
	return "\n\n" + ifDestroy + "repeat it as terraform destroy -refresh=false."
}

// neverRefreshed refuses -refresh=false for a state that a killed provider left incomplete.
func neverRefreshed(m model) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Interrupted apply requires a refreshed plan", fmt.Sprintf(
		"%s. The run that wrote this state was interrupted. %s Plan without -refresh=false.",
		m.heading(), failure.NothingWritten))
}

func unknownSettingsNeedRefresh(m model, unknown []string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Unknown AWS settings require a refreshed plan", fmt.Sprintf(
		"%s. Unknown until apply: %s. Without a refresh, apply cannot detect that these settings "+
			"select a different store. %s Plan without -refresh=false.",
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
			"consent from the configuration, and plan without -refresh=false.",
		argument, failure.NothingWritten))
}
