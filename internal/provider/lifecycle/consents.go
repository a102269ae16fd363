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
