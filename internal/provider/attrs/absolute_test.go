package attrs

import (
	"strings"
	"testing"
)

func TestNotAbsolute_NamesTheDriveLetterOnlyOnWindows(t *testing.T) {
	for goos, want := range map[string]bool{"windows": true, "linux": false, "darwin": false} {
		if text := notAbsolute(goos); strings.Contains(text, "drive letter") != want {
			t.Errorf("%s: %s", goos, text)
		}
	}
}
