package setting

import (
	"encoding/json"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/billetdev/terraform-provider-billet/internal/mask"
)

// maxOutput bounds what is learned of an output that is no credential, in bytes.
const maxOutput = 16 << 10

// LearnOutput adds what a program printed in place of a credential, since nobody knows which part of
// it is the secret: the long texts of a JSON value, else the long words.
func LearnOutput(known *mask.Mask, printed []byte) {
	known = known.Suspected()
	printed = printed[:min(len(printed), maxOutput)]
	var value any
	if json.Unmarshal(printed, &value) == nil {
		learnTexts(known, value)
		return
	}
	for _, word := range words(string(printed)) {
		learnEncoded(known, strings.Trim(word, "{}[],:"))
	}
}

// named is a name and its value, as in a header, an address, a JSON or XML text, or what Python prints.
var named = regexp.MustCompile(
	`([A-Za-z][A-Za-z0-9_-]*)["']?\s*[:=>]\s*(?:b?["'])?(?:(?i:bearer|basic|token)\s+)?([^\s"',;&?]+)`)

// webToken is a JSON Web Token, which needs no name to be known.
var webToken = regexp.MustCompile(`eyJ[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)+`)

// LearnTrace adds what a shell with "set -x" shows of its commands, and curl of its headers: tokens
// that a program has fetched itself. Other lines are sentences, whose words messages need, but for what
// looks like a key and stands behind the name of a credential.
func LearnTrace(known *mask.Mask, text string) {
	if pemMark.MatchString(text) {
		LearnPEM(known, text)
	}
	known.Add(webToken.FindAllString(text, -1)...)
	learnPasswords(known, text)
	learnLikelySecrets(known.Suspected(), text)
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "+") || strings.HasPrefix(line, ">") {
			LearnScript(known, strings.TrimSpace(strings.TrimLeft(line, "+>")))
			continue
		}
		for found := named.FindStringSubmatchIndex(line); found != nil; found = named.FindStringSubmatchIndex(line) {
			value, _, _ := strings.Cut(line[found[4]:found[5]], "</")
			if CredentialName(line[found[2]:found[3]]) && opaque(value) {
				known.Add(value)
			}
			line = line[found[4]:] // the value may be a name with another one
		}
	}
}

var (
	// assigned matches name=value, "name": "value" and --name value. Unlike in "token: expired", the
	// value is not part of a sentence.
	assigned = regexp.MustCompile(`(?:([\w-]+)(?:=|["']:\s*)|--([\w-]+)["',\s]+)["']?([^\s"',;&]+)`)
	// unbroken is longer than the parts of names and paths. Nearly every random key has such a run.
	unbroken = regexp.MustCompile(`[A-Za-z0-9+]{12}`)
)

// shortestToken is the length of 15 bytes in base64.
const shortestToken = 20

// learnLikelySecrets registers the credentials that a plugin obtained by itself, as far as their
// names or shapes reveal them.
func learnLikelySecrets(suspected *mask.Mask, text string) {
	for rest := text; ; {
		at := assigned.FindStringSubmatchIndex(rest)
		if at == nil {
			break
		}
		name := string(assigned.ExpandString(nil, "$1$2", rest, at))
		if value := rest[at[6]:at[7]]; CredentialName(name) && !isFile(value) {
			learnCredential(suspected, name, value)
		}
		rest = rest[at[6]:] // the value may be the next flag
	}
	for _, word := range words(text) {
		for _, part := range side.FindAllString(strings.Trim(word, "{}[],:."), -1) {
			if len(part) >= shortestToken && opaque(part) && unbroken.MatchString(part) &&
				!strings.ContainsAny(part, "<>") && !isFile(part) {
				suspected.Add(part)
			}
		}
	}
}

// LearnText adds what is secret in a text that somebody wrote for a purpose of their own: PEM bodies,
// fields with telling names, and words that look like keys. It may be a sentence, whose words messages
// need. Bytes that are no text are added whole.
func LearnText(known *mask.Mask, text string) {
	var value any
	switch {
	case !utf8.ValidString(text):
		known.Add(text)
	case pemMark.MatchString(text):
		LearnPEM(known, text)
	case json.Unmarshal([]byte(text), &value) == nil && LearnFields(known, value):
	default:
		learnPasswords(known, text)
		learnOpaque(known, text)
	}
}
