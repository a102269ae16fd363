package setting

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/pathname"
)

// IsToken says that the text is a JSON Web Token, which begins so in base64, or one of OpenShift: no name
// does.
func IsToken(text string) bool {
	return strings.HasPrefix(text, "eyJ") || strings.HasPrefix(text, "sha256~")
}

// CheckPath says what keeps text from being a path; the empty text is no fault here. A kubeconfig, a
// key or a token in place of a path is called content, and nothing of it is ever shown.
func CheckPath(text string) Fault {
	if text == "" {
		return Fault{}
	}
	if IsToken(filepath.Base(text)) || strings.HasPrefix(strings.TrimSpace(text), "{") {
		return isContent
	}
	if found := pathname.Check(text); found != nil {
		return Fault{Problem: found.What, Cure: found.Cure, Content: found.Content}
	}
	return Fault{}
}

var isContent = Fault{
	Problem: "holds content where a path belongs", Cure: "Use the path of the file",
	Content: true,
}

// CheckPaths is CheckPath for each path of a list in a variable, which as a whole may be longer than any
// path. The marks of a kubeconfig are looked for in the whole, since the list is cut at its colons.
func CheckPaths(list string) Fault {
	if strings.Contains(list, "apiVersion") || strings.Contains(strings.TrimSpace(list), "\n") {
		return isContent
	}
	for _, path := range filepath.SplitList(list) {
		if found := CheckPath(path); found.Found() {
			return found
		}
	}
	return Fault{}
}

// ExpandHome replaces a leading "~" by the home directory that the environment names.
func ExpandHome(path string, env Environment) (string, Fault) {
	rest, tilde := strings.CutPrefix(path, "~")
	if !tilde || (rest != "" && !os.IsPathSeparator(rest[0])) {
		return path, Fault{}
	}
	variable := "HOME"
	if runtime.GOOS == "windows" {
		variable = "USERPROFILE"
	}
	home := env.Get(variable)
	if home == "" {
		return "", Wrong(`the path starts with "~" and `+variable+" is not set",
			"Use an absolute path")
	}
	return filepath.Join(home, rest), Fault{}
}
