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
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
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

func storeInside(err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The store is inside the state directory", fmt.Sprintf(
		"store.file.path would lie among billet's own files. %s\n\nOriginal error: %s", sent.Unwritten,
		err))
}

// howToForget leaves what is published, whoever published it.
const howToForget = "To forget the resource and leave what is published, use terraform state rm " +
	"ADDRESS: that deletes nothing, and takes out what has replaced the object as well, if " +
	"Terraform calls it deposed. Then take the resource out of the configuration, and apply."

// publishedSince says who may have published what was never accepted, and how this host accepts it.
const publishedSince = "somebody else has published it since the last apply, or an apply that " +
	"was cut off. If this host has it, apply once more before the destroy: that accepts it."

// notTheAccepted refuses to delete what was published since.
func notTheAccepted(state model) diag.Diagnostic {
	return diag.NewAttributeErrorDiagnostic(path.Root("deletion_policy"),
		"Refusing to delete another authority", fmt.Sprintf(
			"deletion_policy = %q deletes only what was accepted, %s. Published is %s at %s: "+
				publishedSince+" %s %s", policyDeletePublished, attrs.Fingerprint(state.Fingerprint),
			attrs.Fingerprint(state.PublishedFingerprint), storeOf(state.Store), sent.Unwritten, howToForget))
}

// otherAccount refuses a store that moves only because somebody else's credentials are in the
// environment.
func otherAccount(was, now place) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Refusing this AWS account", fmt.Sprintf(
		"The store is named as before. It was %s, and with the present credentials it is %s: applying "+
			"would publish the private keys there. %s\n\nUse credentials of account %s. To move the "+
			"store on purpose, name it otherwise: by another name, or a secret by its ARN.", was, now,
		sent.Unwritten, was.account))
}

func spentConsent(argument string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("A spent consent would count again", fmt.Sprintf(
		"%s was used before, and this replacement cannot inherit that record. %s\n\nRemove the consent "+
			"from the configuration, and plan without -refresh=false.", argument, sent.Unwritten))
}
