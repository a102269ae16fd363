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

// Wording is the part of a refusal's message that differs between Terraform and the host commands.
type Wording struct {
	// Finding opens the message.
	Finding string
	// Remedy is the action for a refusal that no consent overrides.
	Remedy string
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
	// OtherCases says what else the guide covers.
	OtherCases string
}

// Explain returns the finding, the fingerprints, one action, the consents and the guide's title.
func (r *Refusal) Explain(w Wording) string {
	otherCases := "For " + w.OtherCases + `, see the provider's guide "Repair billet's CA".`
	if r.isAny(ErrOtherDeployment) {
		return w.Finding + r.Fingerprints() + r.howToReclaimStore(w) + " " + otherCases
	}
	var action []string
	for _, used := range r.Used {
		action = append(action, fmt.Sprintf(
			"The consent in %s for %s is spent: it was used on %s, or superseded then.",
			used.Attribute, used.Fingerprint, used.Last.Format(time.DateOnly)))
	}
	for _, attribute := range r.Stray {
		name, _ := w.Spell(Consent{Attribute: attribute})
		action = append(action, name+" matches none of these fingerprints.")
	}
	// The detail of ErrLost describes an unfinished installation, and has its own remedy.
	if !errors.Is(r.Err, ErrLost) || r.Detail == "" {
		if len(r.Consents) == 0 && w.Remedy != "" {
			action = append(action, w.Remedy)
		}
		action = append(action, r.firstCommand(w))
	}
	return w.Finding + r.Fingerprints() + strings.TrimSpace(strings.Join(action, " ")) + "\n\n" +
		r.consentText(w) + otherCases
}

// firstCommand returns the command that precedes the consents, or "" if no controller can settle
// the refusal.
//
// People paste the first command of a refusal, whatever their situation. That command must
// therefore change nothing, or check its own precondition. Neither the state nor the store's
// history can tell an overwrite from a rotation, so the command asks the serving controller.
func (r *Refusal) firstCommand(w Wording) string {
	location, note := onController(w.Location)
	command := func(name string, flags ...string) string {
		return paste.Block(paste.Command(
			slices.Concat([]string{"terraform-provider-billet", name}, location, flags)...))
	}
	// A host that holds the accepted authority may have missed a rotation, and publish would succeed
	// there.
	held := []string{"", r.Local, r.LocalPrevious, r.Published, r.PublishedPrevious}
	compare := "To see what the nodes trust, run this on the controller that serves them:" + command("status")
	if w.FromStatus {
		compare = "The nodes trust the authority of the controller that serves them. To compare the store with " +
			"the accepted authority, run in the deployment's configuration:" + paste.Block("terraform plan")
	} else if w.Piped {
		compare = "To see what the nodes trust, pipe the same document into status on the controller " +
			"that serves them."
	}
	switch {
	case r.isAny(ErrPublishedForeign, ErrDiffer, ErrAcceptedGone) && r.Published != "" &&
		!slices.Contains(held, r.Accepted):
		return "Run this on " + ServingController + ", and on no other host. The command publishes " +
			"only the accepted authority or its successor:" + command("publish", slices.Concat(
			w.PublishFlags, []string{"--fingerprint", r.Accepted, "--allow-replacing-published", r.Published})...) + note
	case r.isAny(ErrPublishedMissing, ErrGone, ErrLost, ErrAcceptedGone) && r.Published == "" && r.Accepted != "":
		// status comes first, because publish would also fill a store whose name is wrong.
		return compare + "If that controller holds the accepted authority, run this there. The command " +
			"refuses any other authority:" +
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
func (r *Refusal) consentText(w Wording) string {
	consents := slices.Clone(r.Consents)
	if r.isAny(ErrDiffer) {
		slices.Reverse(consents) // adopting affects one host and keeps the old files
	}
	var conditions, lines []string
	var unavailable string
	for _, offered := range consents {
		switch _, line := w.Spell(offered); {
		case w.Piped && offered.Attribute == AllowReplacingPublished:
			unavailable = r.condition(offered) + ", leave this host as it is. If the store is out of date " +
				"too, run publish with the store itself in --store.\n\n"
		case line != "":
			conditions, lines = append(conditions, r.condition(offered)+", "+w.Verb), append(lines, line)
		}
	}
	switch len(lines) {
	case 0:
		return unavailable
	case 1:
		return unavailable + conditions[0] + ":" + paste.Block(lines...)
	}
	return conditions[0] + " the first line. " + conditions[1] + " the second line:" +
		paste.Block(lines...)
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
	return "Only if the nodes trust " + kept + " authority"
}

func (r *Refusal) isAny(reasons ...error) bool { return slices.Contains(reasons, r.Err) }
