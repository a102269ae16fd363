package redact

import (
	"regexp"
	"slices"
	"strings"
)

// family is a group of encodings that share an alphabet. A family is indexed only when a text could
// hold one of its forms. Most messages hold no hexadecimal, base32, list or escape, and those forms
// are three quarters of a key's index.
type family struct {
	eachForm func(secret string, do func(form))
	// A text can match only if it has at least run consecutive characters from alphabet.
	alphabet string
	run      int
}

var families = [...]family{
	{eachForm: eachPlainForm},
	{eachForm: eachHexForm, alphabet: hexDigits, run: matchBits / 4},
	{eachForm: eachBase32Form, alphabet: "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567=", run: matchBits / 5},
	{eachForm: eachDecimalForm, alphabet: "0123456789, ", run: listMatch},
	{eachForm: eachEscapedForm, alphabet: `\%+`, run: 1},
}

const hexDigits = "0123456789abcdefABCDEF"

func (f family) mayMatch(text string) bool {
	run := 0
	for i := 0; i < len(text) && run < f.run; i++ {
		run++
		if strings.IndexByte(f.alphabet, text[i]) < 0 {
			run = 0
		}
	}
	return run == f.run && text != ""
}

// index holds the forms of one family.
type index struct {
	grams   grams
	lengths []int // the match lengths of the forms
	secrets int   // how many of the Redactor's secrets are indexed
}

func (x *index) add(f form) {
	if !slices.Contains(x.lengths, f.match) {
		x.lengths = append(x.lengths, f.match)
	}
	eachGram(f.text, f.match, func(hash gram, end int) {
		if !f.escaped || !isEscapeDigits(f.text, end-f.match, end) {
			x.grams.add(hash)
		}
	})
}

// openEscape matches a text that ends before the last digit of an escape.
var openEscape = regexp.MustCompile(`(\\u[[:xdigit:]]{0,3}|(\\x|%)[[:xdigit:]]?)$`)

// isEscapeDigits reports whether a run begins among the digits of an escape and could be part of a
// quoted UID, like the "002b3f" of `\u002b3f`. Such a run says little about the secret.
func isEscapeDigits(text string, from, to int) bool {
	return strings.Trim(text[from:to], hexDigits+`\"`) == "" &&
		openEscape.MatchString(text[max(0, from-len(`\u000`)):from])
}

// find marks each long enough substring of the view that also occurs in an encoding of a secret.
func (x *index) find(v view, mark func(from, to int)) {
	for _, length := range x.lengths {
		needed := max(length, v.shortest)
		run := 0 // how many grams in a row have matched
		eachGram(v.text, length, func(hash gram, end int) {
			if !x.grams.has(hash) {
				run = 0
			} else if run++; run > needed-length {
				mark(v.span(end-needed, end))
			}
		})
	}
}
