package parameterstore

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

func TestValidate_ChecksPrefix(t *testing.T) {
	for _, test := range []struct {
		prefix string
		ok     bool
	}{
		{"/billet", true},
		{"/billet/prod_1/a.b-c", true},
		{"/my/aws", true},
		{"/" + strings.Repeat("a", 1011-1-len(Leaf)), true},
		{strings.Repeat("/l", 14), true},
		{"", false},
		{"billet", false},
		{"/", false},
		{"/billet/", true},
		{"/billet//", false},
		{"/billet/node-wire-authority/", false},
		{"/billet//prod", false},
		{"/billet/node-wire-authority", false},
		{"/with space", false},
		{"/billet\n", false},
		{"/ümlaut", false},
		{"/aws/billet", false},
		{"/AWSbillet", false},
		{"/ssm", false},
		{"arn:aws:ssm:eu-west-1:123456789012:parameter/billet", false},
		{"/" + strings.Repeat("a", 1011-len(Leaf)), false},
		{strings.Repeat("/l", 15), false},
	} {
		err := Config{Prefix: test.prefix}.Validate()
		var invalid *awscall.ConfigError
		if test.ok != (err == nil) || !test.ok && (!errors.As(err, &invalid) ||
			invalid.Attribute != "prefix" || invalid.Remedy == "") {
			t.Errorf("%q: %v", test.prefix, err)
		}
	}
}

// The error must not quote the prefix: a suggestion built from an invalid prefix may be invalid
// too, and the prefix may be a secret that was pasted by mistake.
func TestValidate_GivesRemedyWithoutQuotingPrefix(t *testing.T) {
	for prefix, remedy := range map[string]string{
		"x y": "ASCII letters", "pasted/value": "leading slash", "aws/x": "different prefix",
	} {
		text := Config{Prefix: prefix}.Validate().Error()
		if !strings.Contains(text, remedy) || strings.Contains(text, prefix) {
			t.Errorf("%q: %s", prefix, text)
		}
	}
}

func FuzzPrefixes(f *testing.F) {
	f.Add("/billet/prod")
	f.Add("//")
	f.Fuzz(func(t *testing.T, prefix string) {
		config := Config{Prefix: prefix}
		if config.Validate() == nil && (strings.Contains(config.Name(), "//") ||
			!strings.HasPrefix(config.Name(), "/") || len(config.Name()) > 1011) {
			t.Errorf("%q was taken", prefix)
		}
	})
}

func TestTagErrors_DoNotQuoteAKeyThatWasPastedAsAName(t *testing.T) {
	const key = "q83vEjRWeJq83vEjRWeJqw=="
	check := func(name, value string) string {
		return fmt.Sprint(Config{Tags: map[string]string{name: value}}.CheckTags(nil))
	}
	for _, text := range []string{
		check(key, "R&D"), check(key, strings.Repeat("x", 257)), check("aws:"+key, ""), awscall.TagRemedy([]string{key}),
	} {
		if !strings.Contains(text, `the tag "(redacted)"`) || strings.Contains(text, key) {
			t.Error(text)
		}
	}
}
