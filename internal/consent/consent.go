// Package consent parses and tracks the values with which an operator allows a key or an authority
// to be replaced. A consent is a fingerprint and a sequence number. The step that a consent
// authorises spends it, so a consent left in the configuration has no effect if the same
// fingerprint returns and is lost again.
package consent

import (
	"errors"
	"strconv"
	"strings"
)

// ErrNumber says that the text after "#" is not a positive integer.
var ErrNumber = errors.New("# must be followed by a positive integer without leading zeros")

// Consent is a parsed consent. The zero value allows nothing.
type Consent struct {
	// Fingerprint is the text before "#". The caller validates its format.
	Fingerprint string
	// Number counts the consents for this fingerprint, starting at 1.
	Number int
}

// Parse reads FINGERPRINT or FINGERPRINT#N, and ignores surrounding white space. Blank text gives
// the zero Consent. The only error is ErrNumber.
func Parse(text string) (Consent, error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return Consent{}, nil
	}
	fingerprint, suffix, numbered := strings.Cut(text, "#")
	if !numbered {
		return Consent{Fingerprint: text, Number: 1}, nil
	}
	number, err := strconv.Atoi(suffix)
	if err != nil || number < 1 || strconv.Itoa(number) != suffix {
		return Consent{}, ErrNumber
	}
	return Consent{Fingerprint: strings.TrimSpace(fingerprint), Number: number}, nil
}

// Names says whether the consent is for exactly this fingerprint.
func (c Consent) Names(fingerprint string) bool {
	return c.Fingerprint != "" && c.Fingerprint == fingerprint
}

// Effective reports whether the consent allows replacing the fingerprint. A consent's number counts
// the consents for one fingerprint: FINGERPRINT is the first, and FINGERPRINT#2 is the second. used
// is the number of the last spent consent, or 0.
//
// Any higher number is effective, and not only the next number. The apply of a create may have no
// record of the spent consents that its plan saw, and must still accept FINGERPRINT#2.
func (c Consent) Effective(fingerprint string, used int) bool {
	return c.Names(fingerprint) && c.Number > used
}

// Next returns the text of the next unspent consent for the fingerprint, ready to paste.
func Next(fingerprint string, used int) string {
	return Consent{Fingerprint: fingerprint, Number: used + 1}.String()
}

// String returns the value as Parse reads it, without "#1".
func (c Consent) String() string {
	if c.Number <= 1 {
		return c.Fingerprint
	}
	return c.Fingerprint + "#" + strconv.Itoa(c.Number)
}
