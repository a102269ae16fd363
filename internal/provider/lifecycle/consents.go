package lifecycle

import (
	"fmt"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// Consents records the spent consents in private state.
type Consents struct{ consent.Ledger }

// Allows reports whether value is an unspent consent for the fingerprint. A malformed value allows
// nothing.
func (c Consents) Allows(attribute, value, fingerprint string) bool {
	given, err := consent.Parse(value)
	return err == nil && fingerprint != "" &&
		given.Effective(fingerprint, c.Of(attribute, fingerprint).Count)
}

// Spend returns a copy in which the consent in value is spent.
func (c Consents) Spend(attribute, value string) Consents {
	given, _ := consent.Parse(value) // validation refuses malformed values
	return Consents{c.Ledger.Spend(consent.Use{Attribute: attribute, Consent: given}, time.Now())}
}

// Assignment returns the HCL line that gives the next consent for the fingerprint.
func (c Consents) Assignment(attribute, fingerprint string) string {
	next := consent.Next(fingerprint, c.Of(attribute, fingerprint).Count)
	return fmt.Sprintf("%s = %q", attribute, next)
}

// HowToConsent returns paragraphs with the line to paste and the reason why the configured value,
// if any, does not consent.
func (c Consents) HowToConsent(attribute, value, fingerprint string) string {
	spent, block := c.Of(attribute, fingerprint), paste.Block(c.Assignment(attribute, fingerprint))
	switch given, err := consent.Parse(value); {
	case err != nil || given.Fingerprint == "":
		return block
	case !given.Names(fingerprint):
		return block + "The configured value names a different key.\n\n"
	case spent.Last.IsZero():
		return paste.Block(fmt.Sprintf("%s = %q", attribute, strings.TrimSpace(value))) +
			"This value is already set, but no plan has shown its effect. Plan again.\n\n"
	}
	return block + "The configured value was spent on " + spent.Last.Format(time.RFC3339) + ".\n\n"
}

// ConsentArgument is one consent argument as configured, with the record of what is spent.
type ConsentArgument struct {
	consent.Consent
	attribute, value string
	spent            Consents
}

// Argument returns the argument with the value, which is "" if the argument is unset or unknown.
func (c Consents) Argument(attribute, value string) ConsentArgument {
	given, _ := consent.Parse(value) // validation refuses malformed values
	return ConsentArgument{given, attribute, value, c}
}

// Allows reports whether the argument names the fingerprint and is unspent.
func (a ConsentArgument) Allows(fingerprint string) bool {
	return a.spent.Allows(a.attribute, a.value, fingerprint)
}

// Unspent returns the fingerprint that the argument names, or "" if the argument is unset or spent.
func (a ConsentArgument) Unspent() string {
	if !a.Allows(a.Fingerprint) {
		return ""
	}
	return a.Fingerprint
}

// Spend returns the record in which the argument is spent.
func (a ConsentArgument) Spend() Consents { return a.spent.Spend(a.attribute, a.value) }

// Assignment is Consents.Assignment for the argument.
func (a ConsentArgument) Assignment(fingerprint string) string {
	return a.spent.Assignment(a.attribute, fingerprint)
}

// HowToConsent is Consents.HowToConsent for the argument.
func (a ConsentArgument) HowToConsent(fingerprint string) string {
	return a.spent.HowToConsent(a.attribute, a.value, fingerprint)
}
