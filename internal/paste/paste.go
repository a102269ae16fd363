// Package paste renders the commands and configuration that a message asks its reader to paste.
package paste

import (
	"regexp"
	"strings"
)

// Indent begins each line of a Block. Terraform wraps every line that does not begin with a space.
const Indent = "    "

var needsNoQuotes = regexp.MustCompile(`^[\w@%+:,./-][\w@%+=:,./-]*$`)

// Quote returns the text as one word of a POSIX shell command.
func Quote(text string) string {
	if needsNoQuotes.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// Command returns a command line with each word quoted.
func Command(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = Quote(word)
	}
	return strings.Join(quoted, " ")
}

// Block sets lines apart as an indented paragraph. The result begins and ends with a blank line, so
// that text appended to an error cannot become part of a command.
func Block(lines ...string) string {
	text := strings.TrimRight(strings.Join(lines, "\n"), "\n")
	return "\n\n" + Indent + strings.ReplaceAll(text, "\n", "\n"+Indent) + "\n\n"
}

var extraBreaks = regexp.MustCompile(` *\n\n+(?:[.;:]? (\S))?`)

// Tidy removes the surplus blank lines and joining punctuation around the Blocks of a whole message.
func Tidy(message string) string {
	return strings.TrimRight(extraBreaks.ReplaceAllString(message, "\n\n$1"), "\n ")
}
