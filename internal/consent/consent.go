// Package consent reads the one value by which a person allows the replacing of one key or authority:
// its fingerprint, and which time this is. A consent is spent by the step it authorised, so one that
// stays in the configuration does nothing when the same fingerprint comes back and is lost again.
package consent

import (
	"errors"
	"strconv"
	"strings"
)

// ErrNumber says that what follows "#" is not the number of a time, 1 or more.
var ErrNumber = errors.New("# must be followed by a positive integer without leading zeros")

// Consent is one value. The zero Consent is none.
type Consent struct {
	// Fingerprint is the text before "#". Whether it is a fingerprint is for the caller to check.
	Fingerprint string
	// Number says which time this is, counted from 1.
	Number int
}

// Parse reads FINGERPRINT or FINGERPRINT#N. White space around it does not matter; nothing but that
// is the zero Consent. An error is ErrNumber.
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

// Effective says whether the consent allows the replacing of the fingerprint, for which the one with
// the number used was the last that was spent. A number may be left out: a new object has no note of
// what was spent before it, and has to come to the answer that its plan gave.
func (c Consent) Effective(fingerprint string, used int) bool {
	return c.Names(fingerprint) && c.Number > used
}

// Next returns the value that allows one more time, ready to paste.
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
