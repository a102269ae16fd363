package authority

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/connect/cause"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// theStore is how messages call whatever holds the published authority.
const theStore = "the store"

// howToRetire follows any advice to retire. Without --force billet changes nothing and exits with
// status 0, and a running server keeps the previous authority until it restarts.
const howToRetire = "\nTo retire the previous authority on a host:\n" +
	"  sudo -u billet billet ca retire --force --config /etc/billet/billet.yaml\n" +
	"  sudo systemctl restart billet-server"

// advice is what comes before a consent: often there is a way that takes nothing from anybody.
var advice = map[error]string{
	wireshare.ErrDiffer: " Find out first which of the two the nodes trust, which is that of the " +
		"host that they are connected to now: the other one goes.",
	wireshare.ErrPublishedMissing: " No new authority is minted, because nodes may trust the " +
		"accepted authority. Check the store's name, region and account. To restore the published copy, " +
		"run terraform-provider-billet publish on a controller. To destroy the resource instead, run:" +
		"\n  terraform destroy -refresh=false",
	wireshare.ErrPublishedForeign: " Run terraform-provider-billet status on the active controller. " +
		"If the controller holds the accepted authority, publish from there.",
	wireshare.ErrPlanChanged: " Plan again, and review what it shows now.",
	wireshare.ErrContradiction: " Find out first which of the two the nodes trust. Leave only " +
		"allow_replacing_published if it is that of this host, and only allow_replacing_local if it is " +
		"the published one. An authority that has just replaced the published one goes only after " +
		"`billet ca retire` on this host, and not by a consent." + howToRetire,
	wireshare.ErrLocalAhead: " To take the published one back instead, run `billet ca retire` on " +
		"this host, and plan again: no consent does that. Going back cuts off every node that has " +
		"renewed since the rotation." + howToRetire,
	wireshare.ErrRetiredElsewhere: " Once every node trusts the new one, run `billet ca retire` on " +
		"this host. Consent only if this host may lose the previous authority at once." + howToRetire,
	wireshare.ErrAcceptedGone: " If the nodes trust the accepted one, restore it from a backup, or " +
		"from a host that has it, and plan again. Consent only if they trust the other one.",
	wireshare.ErrOvertaken: " If the nodes trust that one, publish it from a host that has it, or " +
		"restore the published copy, and plan again: that plan says how this host adopts it. Consent " +
		"only if they trust that of this host.",
	wireshare.ErrPublishedPresents: " If another host still presents the previous authority, finish " +
		"the rotation there: once every node trusts the new one, run `billet ca retire` on that host, " +
		"and apply there. Consent only if no node needs the previous one any more, as where the store " +
		"went back to an older copy." + howToRetire,
	wireshare.ErrOlderCopy: " The store may have gone back to an older copy. If a host has the " +
		"authority without the previous one, publish from there, and plan again. Consent only if none " +
		"has. If every node trusts the new one, run `billet ca retire` on this host after that, before " +
		"nodes connect to it." + howToRetire,
}

// refusalDetail says what was found, what was left untouched, and what to do.
func refusalDetail(model model, refusal *wireshare.Refusal, written string) string {
	var text strings.Builder
	text.WriteString(model.whole() + ".\n")
	for _, side := range []struct{ name, current, previous string }{
		{"Accepted is", refusal.Accepted, ""},
		{"This host holds", refusal.Local, refusal.LocalPrevious},
		{"Published is", refusal.Published, refusal.PublishedPrevious},
	} {
		if side.current == "" {
			continue
		}
		fmt.Fprintf(&text, "%s %s", side.name, side.current)
		if side.previous != "" {
			fmt.Fprintf(&text, "\n  and retires %s", side.previous)
		}
		text.WriteString("\n")
	}
	text.WriteString("\n" + written + cause.Why(refusal.Cause, theStore))
	for _, used := range refusal.Used {
		fmt.Fprintf(&text, " The consent in %s for %s was used on %s, or overtaken by another change "+
			"then, and is spent.", used.Attribute,
			used.Fingerprint, used.Last.Format(time.DateOnly))
	}
	for _, attribute := range refusal.Stray {
		fmt.Fprintf(&text, " %s names neither side.", attribute)
	}
	text.WriteString(advice[refusal.Err])
	for _, consent := range refusal.Consents {
		text.WriteString(consentText(consent))
	}
	// What passes by itself, or with a credential, is no reason to forget anything.
	unread := cause.Of(refusal.Cause) == cause.Other &&
		(errors.Is(refusal.Err, wireshare.ErrLocalUnreadable) ||
			errors.Is(refusal.Err, wireshare.ErrPublishedUnreadable))
	// A destroy is planned like an apply first, and refused like one.
	if len(refusal.Consents) > 0 || unread {
		text.WriteString("\nTo leave both sides as they are, take the resource out of the state if it " +
			"is in it, and then out of the configuration:\n  terraform state rm ADDRESS")
	}
	reason := refusal.Err.Error()
	if refusal.Detail != "" {
		reason += " (" + refusal.Detail + ")"
	}
	if refusal.Cause != nil {
		reason += ": " + refusal.Cause.Error()
	}
	fmt.Fprintf(&text, "\n\nOriginal error: %s", reason)
	return text.String()
}

// consentText says what a consent leads to, since the wrong one of two cuts off a fleet. Terraform
// does not break a line that begins with a space, so that it can be pasted.
func consentText(consent wireshare.Consent) string {
	what, value := "publish each rotation of this host", consent.Value
	switch consent.Attribute {
	case wireshare.AllowReplacingPublished:
		what, value = "publish what this host holds", strconv.Quote(value)
	case wireshare.AllowReplacingLocal:
		what, value = "adopt what is published", strconv.Quote(value)
	}
	return fmt.Sprintf("\nTo %s:\n  %s = %s", what, consent.Attribute, value)
}

// replacesText says what goes, where it stays, and who is cut off until when.
func replacesText(where string, w wireshare.Warning) string {
	local := len(w.Names) == 1 && w.Names[0] == "local"
	stays := fmt.Sprintf("In the store %s takes the place of %s.", w.Fingerprint, w.Other)
	if local {
		stays = fmt.Sprintf("On this host %s takes the place of %s. The old directory is moved aside to "+
			"ca.superseded-TIME in %s, with its private keys.", w.Fingerprint, w.Other, where)
	}
	cutOff := fmt.Sprintf("The old one stays on hosts that have it, and in old versions of the store "+
		"if it keeps any. A host that adopts from now on is not trusted by nodes that trust only %s, "+
		"until they trust the new one.", w.Other)
	switch {
	case w.Drops:
		side := "the store"
		if local {
			side = where + " (the old directory is moved aside, with its private keys)"
		}
		stays = fmt.Sprintf("%s stays in use, and the previous authority %s goes from %s.", w.Fingerprint,
			w.Other, side)
		cutOff = "Nodes that trust only that one are cut off. A host that still presents it has to " +
			"retire it as well." + howToRetire + "\n"
	case w.Other == w.Fingerprint:
		cutOff = "Both are certificates of one key: no node is cut off."
	case w.Carried && w.Along != "":
		cutOff = "The old one stays beside it, and signs what the control plane presents until it is " +
			"retired."
	case w.Carried:
		cutOff = "No node is cut off: the old one stays beside it, and signs what the control plane " +
			"presents until it is retired."
	case local:
		cutOff = fmt.Sprintf("Nodes that trust only %s are cut off from this host, from the restart of "+
			"billet-server until they trust the new one.", w.Other)
	}
	if w.Along != "" {
		cutOff += fmt.Sprintf(" The previous authority %s goes as well: nodes that trust only that one "+
			"are cut off. If there are any, do not apply before they have renewed.", w.Along)
	}
	return stays + " " + cutOff
}

// ownerText is for a state directory whose owner need not be billet's user.
func ownerText(w wireshare.Warning) (summary, detail string) {
	dir := strings.Join(w.Names, " ")
	summary, detail = "The state directory was made",
		dir+" did not exist, and belongs to whoever ran Terraform."
	if w.Kind == wireshare.WarnStateDirOfRoot {
		summary, detail = "The state directory belongs to root",
			dir+" is root's, and keys were written there."
	}
	return summary, fmt.Sprintf("%s If billet runs as another user, it can read nothing there: give "+
		"that user the directory, with all that is in it, before billet starts: chown -R USER: "+
		"'%s'", detail, dir)
}

// neverRefreshed is for a plan without a refresh, from a state without the memory of one: the
// provider was killed while it wrote that state.
func neverRefreshed(model model) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The authority has to be refreshed first", fmt.Sprintf(
		"%s. The run that wrote this state was cut off, and what it left is not known. Plan without "+
			"-refresh=false. %s", model.whole(), sent.Unwritten))
}

// unguarded is for -refresh=false where no plan can tell the store: a refresh notes that it could
// not look, and by that the apply stops at another one.
func unguarded(model model, unknown []string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The authority has to be refreshed first", fmt.Sprintf(
		"%s. Not known before apply: %s. With -refresh=false an apply would not notice if that leads "+
			"to another store. Plan without it. %s", model.whole(), connection.SettingNames("aws", unknown),
		sent.Unwritten))
}

// decidedAtApply names the arguments that the plan hangs on.
func decidedAtApply(m model, undecided []string, choices []choice) diag.Diagnostic {
	detail := fmt.Sprintf("Not known before apply: %s. Deployment %s, state directory %s: what is "+
		"done hangs on that, so apply decides, and refuses what is not consented to then.",
		strings.Join(undecided, ", "), m.Deployment.ValueString(), m.StateDir.ValueString())
	for _, one := range choices {
		if one.err == nil && one.decision.Action == wireshare.ActionMint {
			detail += " It may make a new authority: nodes that trust another one would drop off."
			break
		}
	}
	return diag.NewAttributeWarningDiagnostic(path.Root(undecided[0]),
		"What is done is decided at apply", detail)
}
