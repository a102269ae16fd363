package lifecycle

import (
	"fmt"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
)

// Consents are those that were used, as private state keeps them.
type Consents struct{ consent.Ledger }

// Allows says whether the value of the attribute consents to the replacing of the fingerprint now.
// A value that is no consent, which validation refuses, allows nothing.
func (c Consents) Allows(attribute, value, fingerprint string) bool {
	given, err := consent.Parse(value)
	return err == nil && fingerprint != "" &&
		given.Effective(fingerprint, c.Of(attribute, fingerprint).Count)
}

// Spend returns them with the one that the value of the attribute gives spent now.
func (c Consents) Spend(attribute, value string) Consents {
	given, _ := consent.Parse(value) // validation refuses what is none
	return Consents{c.Ledger.Spend(consent.Use{Attribute: attribute, Consent: given}, time.Now())}
}

// HowToConsent ends a refusal: the value that consents, ready to paste, and why the one that is
// there does not. gone is the fingerprint whose replacing takes a consent.
func (c Consents) HowToConsent(attribute, value, gone string) string {
	spent := c.Of(attribute, gone)
	text := fmt.Sprintf("%s = %q", attribute, consent.Next(gone, spent.Count))
	given, err := consent.Parse(value)
	switch {
	case err != nil || given.Fingerprint == "":
		return text
	case given.Names(gone) && spent.Last.IsZero():
		return fmt.Sprintf("%s = %q (which is there, but no plan has shown what it allows: plan again)",
			attribute, strings.TrimSpace(value))
	case given.Names(gone):
		return fmt.Sprintf("%s (the consent that is there, %q, was used on %s, or overtaken by "+
			"another change then, and is spent)",
			text, strings.TrimSpace(value), spent.Last.Format(time.RFC3339))
	}
	return text + " (the consent that is there names something else)"
}
