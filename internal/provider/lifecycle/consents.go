package lifecycle

import (
	"fmt"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// SpentConsents records the spent consents in private state.
type SpentConsents struct{ consent.Ledger }

// Spend returns a copy in which the consent in value is spent.
func (c SpentConsents) Spend(attribute, value string) SpentConsents {
	given, _ := consent.Parse(value) // validation refuses malformed values
	return SpentConsents{c.Ledger.Spend(consent.Use{Attribute: attribute, Consent: given}, time.Now())}
}

// ConsentArgument is one consent argument as configured, with the record of what is spent.
type ConsentArgument struct {
	consent.Consent
	attribute, value string
	spent            SpentConsents
}

// Argument returns the argument with the value, which is "" if the argument is unset or unknown.
func (c SpentConsents) Argument(attribute, value string) ConsentArgument {
	given, _ := consent.Parse(value) // validation refuses malformed values
	return ConsentArgument{given, attribute, value, c}
}

// Allows reports whether the argument names the fingerprint and is unspent.
func (a ConsentArgument) Allows(fingerprint string) bool {
	return fingerprint != "" && a.Effective(fingerprint, a.spent.Of(a.attribute, fingerprint).Count)
}

// FingerprintIfUnspent returns the fingerprint that the argument names, or "" if the argument is
// unset or spent.
func (a ConsentArgument) FingerprintIfUnspent() string {
	if !a.Allows(a.Fingerprint) {
		return ""
	}
	return a.Fingerprint
}

// Spend returns the record in which the argument is spent.
func (a ConsentArgument) Spend() SpentConsents { return a.spent.Spend(a.attribute, a.value) }

// NextConsentHCL returns the HCL line that gives the next consent for the fingerprint.
func (a ConsentArgument) NextConsentHCL(fingerprint string) string {
	next := consent.Next(fingerprint, a.spent.Of(a.attribute, fingerprint).Count)
	return fmt.Sprintf("%s = %q", a.attribute, next)
}

// HowToConsent returns paragraphs with the line to paste and the reason why the configured value,
// if any, does not consent.
func (a ConsentArgument) HowToConsent(fingerprint string) string {
	spent, block := a.spent.Of(a.attribute, fingerprint), paste.Block(a.NextConsentHCL(fingerprint))
	switch {
	case a.Fingerprint == "":
		return block
	case !a.Names(fingerprint):
		return block + "The configured value names a different key.\n\n"
	case spent.Last.IsZero():
		return paste.Block(fmt.Sprintf("%s = %q", a.attribute, strings.TrimSpace(a.value))) +
			"This value is already set, but no plan has shown its effect. Plan again.\n\n"
	}
	return block + "The configured value was spent on " + spent.Last.Format(time.RFC3339) + ".\n\n"
}
