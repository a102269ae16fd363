package awsclient

import (
	"errors"
	"os/exec"
	"regexp"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// These patterns match a command whose first quote closes a word and whose last quote opens a word.
// cmd.exe has only double quotes, so an apostrophe is an ordinary character there.
var (
	strippedQuotes = regexp.MustCompile(`^[^"']*[^\s"'=\\](?:(")\s(?:.*[\s=])?"[^"]*|` +
		`(')\s(?:.*[\s=])?'[^']*)$`)
	strippedCmdQuotes = regexp.MustCompile(`^[^"]*[^\s"=:\\]"\s(?:(?:.*[\s=])?"[^"]*|.*"[^"]+)$`)
)

// restoreQuotes undoes the SDK's removal of a value's outer quotes where sh needs them, as in
// "tool" "argument" and "/path with spaces/tool". The AWS CLI runs both.
func restoreQuotes(command string) string {
	if match := strippedQuotes.FindStringSubmatch(command); match != nil {
		quote := match[1] + match[2]
		return quote + command + quote
	}
	if _, err := exec.LookPath(command); err == nil {
		return paste.Quote(command)
	}
	// The last quote may open in the middle of a word, as in "tool" -p"a b". Quotes such as those of
	// cut -d" " look the same, so the first quote must follow the name of a program.
	for _, quote := range []string{`"`, `'`} {
		program, arguments, found := strings.Cut(command, quote+" ")
		if _, err := exec.LookPath(program); err == nil && found && strings.Contains(arguments, quote) {
			return quote + command + quote
		}
	}
	return command
}

// restoreCmdQuotes is restoreQuotes for cmd.exe, which also runs programs in the working directory.
func restoreCmdQuotes(command string) string {
	_, err := exec.LookPath(command)
	if err == nil || errors.Is(err, exec.ErrDot) || strippedCmdQuotes.MatchString(command) {
		return `"` + command + `"`
	}
	return command
}

// cmdLine returns the Windows command line that runs the command. Go would escape each quote with a
// backslash, which cmd.exe does not understand. With /S, cmd.exe removes the first and the last quote
// of the line, and runs the rest as written.
//
// The result is empty for a command without quotes, for which Go's own command line is right.
func cmdLine(command string) string {
	if !strings.Contains(command, `"`) {
		return ""
	}
	return `cmd.exe /S /C "` + command + `"`
}
