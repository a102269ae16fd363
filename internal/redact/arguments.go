package redact

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
)

// AddArguments registers the credentials in a command's arguments: "--token VALUE",
// "--token=VALUE", "NAME=VALUE", a header, "--user NAME:PASSWORD" and the password in a URL. An
// argument may itself be a script.
func (r *Redactor) AddArguments(arguments []string) {
	r.addPairs(arguments)
	for _, argument := range arguments {
		r.AddScript(argument)
	}
}

// AddScript is AddArguments for a text that a shell would take apart.
func (r *Redactor) AddScript(script string) {
	var value any
	if strings.ContainsAny(script, "{[") && json.Unmarshal([]byte(script), &value) == nil {
		r.AddFields(value) // the body of a request
		return
	}
	r.addPairs(words(script)) // whatever the quotes mean
	if parts := shellWords(script); len(parts) > 1 || len(parts) == 1 && parts[0] != script {
		r.AddArguments(parts)
	}
}

// addPairs goes through names and values that follow each other.
func (r *Redactor) addPairs(all []string) {
	for i, word := range all {
		r.addPasswords(word)
		next := all[i+1:]
		if userFlag.MatchString(word) && len(next) > 0 {
			r.addUser(next[0])
			continue
		}
		if user := joinedUser.FindString(word); user != "" {
			r.addUser(word[len(user):])
		}
		if (word == "-p" || word == "-w") && len(next) > 0 && opaque(next[0]) {
			r.Add(next[0])
			continue
		}
		name, text := pair(word)
		if name == "" && len(next) > 0 && next[0] == ":" {
			name = word
		}
		if !CredentialName(name) {
			continue
		}
		found := valueOf(text, next)
		if joinsCommands.MatchString(found) && !strings.Contains(found, "-----BEGIN ") {
			continue // a script that begins with an assignment: its words are looked at one by one
		}
		r.addCredential(name, found)
	}
}

var (
	joinsCommands = regexp.MustCompile(`[;|&]\s|\n`)
	// userFlag is that of curl and others, also after other flags of one letter: "-sSu".
	userFlag   = regexp.MustCompile(`^(-[A-Za-z]*[uU]|--(proxy-)?user)$`)
	joinedUser = regexp.MustCompile(`^(-[uU]|--(proxy-)?user=)`)
)

// pair finds the name of a credential in "NAME", "NAME=VALUE" or "NAME: VALUE", which another name may
// stand before: "--header=PRIVATE-TOKEN: VALUE". Without a sign behind it, only a flag is a name.
func pair(word string) (name, text string) {
	if strings.HasPrefix(word, "{") || strings.HasPrefix(word, "[") {
		return "", "" // of its fields, only some are secret
	}
	for {
		at := strings.IndexAny(word, "=:")
		if at < 0 {
			if strings.HasPrefix(word, "-") {
				name = strings.TrimLeft(word, "-")
			}
			return name, ""
		}
		name = strings.TrimLeft(strings.TrimPrefix(word[:at], "-H"), "-")
		if CredentialName(name) {
			return name, word[at+1:]
		}
		if word[at] == ':' { // an address, an ARN: what follows are no names
			return "", ""
		}
		word = word[at+1:]
	}
}

// schemes stand before the credential in a header.
var schemes = []string{"bearer", "basic", "token", "apikey", "digest", "negotiate"}

// valueOf is the text behind a name, or else the next word that is more than a sign or a scheme.
func valueOf(text string, next []string) string {
	for _, part := range append([]string{text}, next[:min(len(next), 3)]...) {
		part = strings.TrimSpace(part)
		scheme, rest, _ := strings.Cut(part, " ")
		if slices.Contains(schemes, strings.ToLower(scheme)) {
			part = strings.TrimSpace(rest)
		}
		switch {
		case strings.HasPrefix(part, "--"): // the next flag: this one has no value
			return ""
		case strings.Trim(part, ":={[,") != "":
			return part
		}
	}
	return ""
}

// shellWords are the words of a script as a shell cuts it: what is in quotes stays together.
func shellWords(script string) []string {
	var parts []string
	var word strings.Builder
	var quote rune
	end := func() {
		if word.Len() > 0 {
			parts = append(parts, word.String())
			word.Reset()
		}
	}
	escaped := false
	for _, r := range script {
		switch {
		case escaped:
			escaped = false
			word.WriteRune(r)
		case r == '\\' && quote != '\'':
			escaped = true
		case r == quote:
			quote = 0
		case quote == 0 && (r == '\'' || r == '"'):
			quote = r
		case quote == 0 && strings.ContainsRune(" \t\r\n;&|()`", r):
			end()
		default:
			word.WriteRune(r)
		}
	}
	end()
	return parts
}
