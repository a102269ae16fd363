package authority

import (
	"cmp"
	"errors"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// People paste the first command of a refusal, whatever their situation. That command must
// therefore change nothing, or check its own precondition. Neither the state nor the store's
// history can tell an overwrite from a rotation, so the command asks the serving controller.

// defaultStateDir is billet's default, for commands that run on a different host.
const defaultStateDir = "/var/lib/billet/server"

// firstCommand returns the paragraphs that precede the consents, or "" if no controller can settle
// the refusal. accepted is the fingerprint in state.
func firstCommand(planned model, accepted string, refusal *wireshare.Refusal) string {
	const controller = "the controller that the nodes are connected to"
	// A host that holds the accepted authority may have missed a rotation, and publish would succeed
	// there.
	held := []string{
		refusal.Local, refusal.LocalPrevious, refusal.Published, refusal.PublishedPrevious,
	}
	switch {
	case meetsUnrelated(refusal) && accepted != "" && refusal.Published != "" &&
		!slices.Contains(held, accepted):
		return "\n\nRun this on " + controller + ", and on no other host. The command publishes " +
			"that controller's authority only if it is the accepted authority or its successor:" +
			hostCommand("publish", planned, "--fingerprint", accepted,
				"--allow-replacing-published", refusal.Published)
	case len(refusal.Consents) > 0, findsEmptyStore(refusal):
		return "\n\nTo see which authority the nodes trust, run this on " + controller + ":" +
			hostCommand("status", planned)
	}
	return ""
}

// meetsUnrelated reports whether err is a refusal that the user could override with a consent, and
// thereby accept an unrelated authority.
func meetsUnrelated(err error) bool {
	return errors.Is(err, wireshare.ErrPublishedForeign) || errors.Is(err, wireshare.ErrDiffer) ||
		errors.Is(err, wireshare.ErrAcceptedGone)
}

// findsEmptyStore reports whether err says that an authority existed, and that no copy was found.
func findsEmptyStore(err error) bool {
	return errors.Is(err, wireshare.ErrPublishedMissing) || errors.Is(err, wireshare.ErrGone) ||
		errors.Is(err, wireshare.ErrLost)
}

// hostCommand returns a host command for the planned store, ready to paste.
func hostCommand(name string, planned model, flags ...string) string {
	store := planned.store()
	words := []string{"terraform-provider-billet", name,
		"--deployment", planned.Deployment.ValueString(),
		"--state-dir", cmp.Or(planned.dir(), defaultStateDir), "--store", store.kind + "=" + store.place}
	region := cmp.Or(store.ownRegion(), store.appliedScope.Region)
	if region != "" && store.kind != inFile {
		words = append(words, "--region", region)
	}
	if name == "publish" && store.kmsKeyID != "" {
		words = append(words, "--kms-key-id", store.kmsKeyID)
	}
	return paste.Block(paste.Command(append(words, flags...)...))
}

// unrelatedDetail is refusalDetail for two unrelated authorities.
func unrelatedDetail(
	planned model, accepted string, refusal *wireshare.Refusal, written string,
) string {
	text := planned.heading() + ".\n\nThe store holds " +
		describeSide(refusal.Published, refusal.PublishedPrevious)
	if !planned.storeOnly() {
		text += ", and this host holds " + describeSide(refusal.Local, refusal.LocalPrevious)
	}
	if accepted != "" {
		text += ". The accepted authority is " + accepted
	}
	text += ". " + written + consentNotes(refusal) + " " + remedies[refusal.Err] +
		firstCommand(planned, accepted, refusal)
	// Adopting comes first, because it affects one host and keeps the old files.
	for _, consent := range slices.Backward(refusal.Consents) {
		kept := refusal.Published
		if consent.Attribute == wireshare.AllowReplacingPublished {
			kept = refusal.Local
		}
		effect, assignment := describeConsent(consent)
		text += "\n\nOnly if the nodes trust " + kept + ", " + effect + " by setting:" + assignment
	}
	return text
}

func describeSide(fingerprint, previous string) string {
	if previous != "" {
		return fingerprint + " (previous: " + previous + ")"
	}
	return cmp.Or(fingerprint, "no authority")
}
