package redact

import (
	"regexp"
	"slices"
	"strings"
)

// longestName is in bytes. A longer name may be a pasted file.
const longestName = 63

var (
	// keyText matches the shortest gossip key, 16 bytes, as letters and digits, as base64 with its
	// padding, or as hexadecimal bytes with separators.
	keyText = regexp.MustCompile(`[A-Za-z0-9]{22}|[\w+/-]{22}=|([[:xdigit:]]{2}[: ]){15}`)
	// base64Run matches such a key without its padding, but also a name of several words.
	base64Run = regexp.MustCompile(`[\w+/-]{22,}`)
)

// Name returns the name of a tag, a label or a similar entry for a message, or Placeholder if the
// name is long or may be key material. A key that was pasted as a name has never been registered.
func Name(name string) string {
	mixedCase := func(run string) bool { return run != strings.ToLower(run) && run != strings.ToUpper(run) }
	if len(name) > longestName || keyText.MatchString(name) ||
		slices.ContainsFunc(base64Run.FindAllString(name, -1), mixedCase) {
		return Placeholder
	}
	return name
}
