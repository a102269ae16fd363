// Package pathname validates paths and tests whether a directory contains a path. It examines only
// the text, and never accesses the file system.
package pathname

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// maxPathLength is the longest path that any supported system accepts, in bytes.
const maxPathLength = 4096

// Problem describes why a text is not a valid path. No field quotes the text.
type Problem struct {
	// What describes the problem. It is printed after the name of the setting, as in "state_dir has
	// white space around it".
	What string
	// Remedy is a sentence without its full stop.
	Remedy string
	// Content says that the text looks like a file's content. Callers must not print any of the text,
	// because it may be a kubeconfig or a key.
	Content bool
}

// Check returns the first problem with the text, or nil for a valid path. The usual mistake is to
// pass the result of file(...). Its trailing newline would name a different directory, where a
// second authority would be minted.
func Check(text string) *Problem {
	switch {
	case text == "":
		return &Problem{What: "is empty", Remedy: "Give a path, or leave the setting out"}
	case isContent(text):
		return &Problem{What: "holds content where a path belongs", Content: true,
			Remedy: `Give the path of the file itself, without file(...)`}
	case strings.TrimSpace(text) != text:
		return &Problem{What: "has white space around it",
			Remedy: "Remove the white space, for example with trimspace(...)"}
	}
	for i, r := range text {
		// A zero-width space copied from a web page, for example, would name a different directory.
		if !unicode.IsPrint(r) || r == unicode.ReplacementChar {
			return &Problem{What: fmt.Sprintf("has a non-printable character at byte %d", i),
				Remedy: "Give a path of printable characters"}
		}
	}
	return nil
}

// maxNameLength is the longest name of a file or a directory, in bytes.
const maxNameLength = 255

// contentMarkers are the beginnings of a PEM block and of a kubeconfig, in plain text and base64.
var contentMarkers = []string{"-----BEGIN", "LS0tLS1CRUdJTi", "apiVersion:", "YXBpVmVyc2lvbj"}

// isContent reports whether the text has a content marker or several lines, or is too long for a
// path.
func isContent(text string) bool {
	return len(text) > maxPathLength || strings.Contains(strings.TrimSpace(text), "\n") ||
		slices.ContainsFunc(contentMarkers, func(marker string) bool { return strings.Contains(text, marker) }) ||
		slices.ContainsFunc(strings.Split(filepath.ToSlash(text), "/"),
			func(name string) bool { return len(name) > maxNameLength })
}

// windowsStart matches a drive letter, or a backslash after at most two dots. The drive letter needs
// no separator, because a POSIX shell removes the backslashes from an unquoted path.
var windowsStart = regexp.MustCompile(`^([A-Za-z]:|\.{0,2}\\)`)

// IsWindows reports whether the text begins like a Windows path, whatever this system is.
func IsWindows(text string) bool { return windowsStart.MatchString(text) }

// Inside reports whether path is the directory itself or lies below it.
func Inside(directory, path string) bool {
	relative, err := filepath.Rel(filepath.Clean(directory), filepath.Clean(path))
	return err == nil && relative != ".." &&
		!strings.HasPrefix(relative, ".."+string(filepath.Separator))
}
