package wireshare

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/pathname"
)

// ServingController names the only host whose authority the nodes are known to trust. Any other
// host may have missed a rotation.
const ServingController = "the controller that serves the nodes"

// DefaultStateDir is billet's default, for commands that run on a different host.
const DefaultStateDir = "/var/lib/billet/server"

// ifIntended is the condition of a step that fills an empty place, although an input may be wrong.
const ifIntended = "If this change is intended"

// Wording is the part of a refusal's message that differs between Terraform and the host commands.
type Wording struct {
	// Finding opens the message.
	Finding string
	// Expected selects the Suspect, and Names words the suspect.
	Expected Expectation
	Names    InputNames
	// Remedy is the action for a refusal that no consent overrides.
	Remedy string
	// Lag is the advice for a store whose service may answer with an outdated value, or "".
	Lag string
	// Location holds the flags that select the deployment, the directory and the store in a host
	// command. PublishFlags holds the flags that only publish takes.
	Location, PublishFlags []string
	// Piped says that the store is a document on standard input. A printed command would lack that
	// input, and publish refuses such a store.
	Piped bool
	// FromStatus says that the status command prints the message, which therefore must not advise status.
	FromStatus bool
	// Verb tells the reader what to do with a consent's line.
	Verb string
	// Spell returns a consent's name and its line, or no line if the caller has no such setting.
	Spell func(Consent) (name, line string)
	// AfterConsents is a sentence that follows the consents' lines, or "".
	AfterConsents string
	// OtherCases says what else the guide covers.
	OtherCases string
}

// Explain returns the finding, the fingerprints, the suspect, one action, the consents and the guide's title.
func (r *Refusal) Explain(w Wording) string {
	suspect := r.Suspect(w.Expected)
	opening := w.Finding + r.Fingerprints() + join(r.suspicion(suspect, w.Names), r.uselessConsents(w))
	otherCases := "For " + w.OtherCases + `, see the provider's guide "Repair billet's CA".`
	if advice := r.otherDeploymentAdvice(suspect, w); advice != "" {
		return join(opening, advice, otherCases)
	}
	// The steps for an empty store and for ErrUnexpected replace nothing, so they may follow any suspect.
	if suspect.PointsToInput() && r.Published != "" && !r.isAny(ErrUnexpected) {
		return join(opening, "Replace neither authority, because a different environment may use either.") +
			"\n\nIf every input is right, or for " + w.OtherCases +
			`, see "Resolve a refusal" in the provider's guide "Repair billet's CA".`
	}
	var lag, remedy, command string
	if w.Lag != "" && r.isAny(ErrPublishedMissing, ErrNothingToAdopt, ErrNoAuthority, ErrUnexpected, ErrLocalAhead,
		ErrPublishedPresents, ErrPlanChanged) {
		lag = "If the store was just written, " + w.Lag + "."
	}
	// The detail of ErrLost describes an unfinished installation, and has its own remedy.
	if !errors.Is(r.Err, ErrLost) || r.Detail == "" {
		if command = r.firstCommand(suspect, w); len(r.Consents) == 0 && suspect != SuspectNewStore {
			remedy = w.Remedy
		}
	}
	return strings.TrimSpace(join(opening, lag, remedy, command)) + "\n\n" + join(r.consentText(suspect, w), otherCases)
}

// join puts a space between sentences, except where a paragraph ends. It skips empty sentences.
func join(sentences ...string) string {
	var text string
	for _, sentence := range sentences {
		if text != "" && sentence != "" && !strings.HasSuffix(text, "\n") {
			text += " "
		}
		text += sentence
	}
	return text
}

// uselessConsents names the configured consents that are spent, or that name neither side.
func (r *Refusal) uselessConsents(w Wording) string {
	var sentences []string
	for _, used := range r.Used {
		sentences = append(sentences, fmt.Sprintf(
			"The consent in %s for %s is spent: it was used on %s, or superseded then.",
			used.Attribute, used.Fingerprint, used.Last.Format(time.DateOnly)))
	}
	for _, attribute := range r.Stray {
		name, _ := w.Spell(Consent{Attribute: attribute})
		sentences = append(sentences, name+" matches none of these fingerprints.")
	}
	return join(sentences...)
}

// firstCommand returns the command that precedes the consents, or "" if no controller can settle
// the refusal.
//
// People paste the first command of a refusal, whatever their situation. That command must
// therefore change nothing, or check its own precondition. Neither the state nor the store's
// history can tell an overwrite from a rotation, so the command asks the serving controller.
func (r *Refusal) firstCommand(suspect Suspect, w Wording) string {
	location, note := onController(w.Location)
	command := func(name string, flags ...string) string {
		return paste.Block(paste.Command(
			slices.Concat([]string{"terraform-provider-billet", name}, location, flags)...))
	}
	// A host that holds the accepted authority may have missed a rotation, and publish would succeed
	// there.
	acceptedIsGone := r.Accepted != "" && !r.holds(r.Accepted) && !r.publishes(r.Accepted)
	compare := "To see what the nodes trust, run this on the controller that serves them:" + command("status")
	if w.FromStatus {
		compare = "The nodes trust the authority of the controller that serves them. To compare the store with " +
			"the accepted authority, run in the deployment's configuration:" + paste.Block("terraform plan")
	} else if w.Piped {
		compare = "To see what the nodes trust, pipe the same document into status on the controller " +
			"that serves them."
	}
	switch {
	case r.isAny(ErrPublishedForeign, ErrDiffer, ErrAcceptedGone) && r.Published != "" && acceptedIsGone:
		return "If the store was overwritten, run this only on " + ServingController + ". " +
			"The command publishes only the accepted authority or its successor:" + command("publish", slices.Concat(
			w.PublishFlags, []string{"--fingerprint", r.Accepted, "--allow-replacing-published", r.Published})...) + note
	case r.isAny(ErrPublishedMissing, ErrGone, ErrLost, ErrAcceptedGone) && r.Published == "" && r.Accepted != "":
		// status comes first, because publish would also fill a store whose name is wrong.
		condition := "If that controller holds the accepted authority"
		if suspect.PointsToInput() {
			if condition = ifIntended; len(r.Consents) > 0 { // the consent fills the store
				return compare + note
			}
		}
		return compare + condition + ", run this there. The command refuses any other authority:" +
			command("publish", slices.Concat(w.PublishFlags, []string{"--fingerprint", r.Accepted})...) + note
	case r.isAny(ErrDiffer):
		return "Keeping the wrong authority disconnects every node. " + compare + note
	case len(r.Consents) > 0, r.isAny(ErrPublishedMissing, ErrGone, ErrLost, ErrNothingToAdopt):
		return compare + note
	}
	return ""
}

// onController replaces the Windows paths among the flags, because billet does not run on Windows.
// The note explains the placeholder for a file store. The placeholder's directory does not exist, so
// a command that is pasted unchanged writes nothing.
func onController(flags []string) (replaced []string, note string) {
	const placeholder = "/PATH/TO/STORE"
	replaced = slices.Clone(flags)
	for i, value := range flags {
		switch path, isStore := strings.CutPrefix(value, "file="); {
		case !pathname.IsWindows(path):
		case isStore:
			replaced[i] = "file=" + placeholder
			note = placeholder + " stands for the controller's path to the store's file."
		default:
			replaced[i] = DefaultStateDir
		}
	}
	return replaced, note
}

// consentText gives each consent with its condition, because the wrong consent disconnects every
// node. Two opposite consents that are pasted together are refused.
func (r *Refusal) consentText(suspect Suspect, w Wording) string {
	consents := slices.Clone(r.Consents)
	if r.isAny(ErrDiffer) {
		slices.Reverse(consents) // adopting affects one host and keeps the old files
	}
	var conditions, lines []string
	var unavailable string
	for _, offered := range consents {
		switch _, line := w.Spell(offered); {
		case w.Piped && offered.Attribute == AllowReplacingPublished:
			unavailable = "If the piped document is out of date, leave this host as it is. If the store is out of " +
				"date too, run publish with the store itself in --store.\n\n"
		case line != "":
			conditions, lines = append(conditions, r.condition(offered)+", "+w.Verb), append(lines, line)
		}
	}
	if len(lines) == 0 {
		return unavailable
	}
	if suspect.PointsToInput() {
		conditions[0] = ifIntended + ", and " + strings.ToLower(conditions[0][:1]) + conditions[0][1:]
	}
	if len(lines) == 1 {
		return unavailable + conditions[0] + ":" + paste.Block(lines...) + w.AfterConsents
	}
	return conditions[0] + " the first line. " + conditions[1] + " the second line:" +
		paste.Block(lines...) + w.AfterConsents
}

// condition says when the consent is right.
func (r *Refusal) condition(offered Consent) string {
	kept := "this host's"
	if offered.Attribute == AllowReplacingLocal {
		kept = "the published"
	}
	switch {
	case offered.Attribute == PublishRotations:
		return "To publish every rotation of this host"
	case offered.Attribute == ExpectedFingerprint:
		return "Only if --store and --region are right, and this host is " + ServingController
	case r.isAny(ErrLocalAhead):
		return "To undo the rotation, do not publish. To keep the rotation"
	case r.isAny(ErrLocalBehind):
		return "To follow the rotation"
	case r.isAny(ErrReissued):
		return "To keep " + kept + " certificate"
	case r.isAny(ErrPublishedPresents, ErrRetiredElsewhere):
		return "Only if no node needs the previous authority"
	case r.isAny(ErrOlderCopy):
		return "Only if no other host has retired the previous authority"
	}
	// The condition is about the authority that is lost. Some nodes trust the other authority even if
	// an input is wrong.
	return "Only if no node in any environment needs " + r.displaced(offered)
}

// displaced names the authority that a consent gives up.
func (r *Refusal) displaced(offered Consent) string {
	switch {
	case r.isAny(ErrOvertaken):
		return "the store's last authority"
	case !r.isAny(ErrDiffer):
		return "the accepted authority"
	case offered.Attribute == AllowReplacingLocal:
		return "this host's authority"
	}
	return "the published authority"
}

func (r *Refusal) isAny(reasons ...error) bool { return slices.Contains(reasons, r.Err) }
