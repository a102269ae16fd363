package awsclient

import (
	"os/user"
	"regexp"
	"runtime"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// pathSyntax is how the AWS CLI reads the path of a shared file on one operating system.
type pathSyntax struct {
	variable, tilde *regexp.Regexp
	homeVariable    string
}

var (
	unixPaths = pathSyntax{
		variable: regexp.MustCompile(`\$\w+|\$\{\w+\}`), tilde: regexp.MustCompile(`^~[^/]*`),
		homeVariable: "HOME",
	}
	windowsPaths = pathSyntax{
		variable: regexp.MustCompile(`\$[\w-]+|\$\{\w+\}|%[^%]+%`), tilde: regexp.MustCompile(`^~[^/\\]*`),
		homeVariable: "USERPROFILE",
	}
)

// sharedFile returns the path that a variable names, or else the default. Like the AWS CLI, it expands
// variables and then a leading "~", which YAML and env files pass on unexpanded. The SDK would skip
// the file, and so could reach a different account.
func (o *opening) sharedFile(named, defaultPath string) string {
	switch {
	case named == "":
		return defaultPath
	case runtime.GOOS == "windows":
		return windowsPaths.expand(named, o.env)
	}
	return unixPaths.expand(named, o.env)
}

// expand keeps an unknown variable or user as written, whereas os.Expand would drop the variable.
func (s pathSyntax) expand(path string, env setting.Environment) string {
	path = s.variable.ReplaceAllStringFunc(path, func(reference string) string {
		if value, set := env(strings.Trim(reference, "${}%")); set {
			return value
		}
		return reference
	})
	return s.tilde.ReplaceAllStringFunc(path, func(tilde string) string {
		home, set := env(s.homeVariable)
		if tilde != "~" || !set {
			account, err := lookUpUser(tilde[1:])
			if err != nil {
				return tilde
			}
			home = account.HomeDir
		}
		return strings.TrimRight(home, "/")
	})
}

// lookUpUser returns this process's user if the name is empty.
func lookUpUser(name string) (*user.User, error) {
	if name == "" {
		return user.Current()
	}
	return user.Lookup(name)
}
