package awsclient

import (
	"os"
	"os/user"
	"runtime"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

func TestOpen_ExpandsTheSharedFileVariables(t *testing.T) {
	for _, prefix := range []string{"~", "$HOME", "${HOME}"} {
		home := isolateEnvironment(t)
		sharedFile(t, home, "ci-config", "[default]\nregion = eu-north-1\n")
		sharedFile(t, home, "ci-keys", profiles("default"))
		t.Setenv("AWS_CONFIG_FILE", prefix+"/.aws/ci-config")
		t.Setenv("AWS_SHARED_CREDENTIALS_FILE", prefix+"/.aws/ci-keys")
		account, _ := mustOpenAWS(t, Settings{SkipCredentialsValidation: true})
		keys, err := account.config.Credentials.Retrieve(t.Context())
		if err != nil || keys.AccessKeyID != "AKIDDEFAULT" || account.Region() != "eu-north-1" {
			t.Errorf("%s: key %s in region %s: %v", prefix, keys.AccessKeyID, account.Region(), err)
		}

		os.Unsetenv("HOME")
		settings := static("")
		settings.SkipCredentialsValidation = true
		mustOpenAWS(t, settings)
	}
}

// The AWS CLI passes the path to these two Python functions, in botocore's raw_config_parse.
func TestExpand_AgreesWithPython(t *testing.T) {
	const script = `import importlib, os, sys
paths = importlib.import_module(sys.argv[1])
os.environ.clear()
os.environ.update(pair.split("=") for pair in sys.argv[2].split())
for path in sys.argv[3:]: print(paths.expanduser(paths.expandvars(path)))`
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no user database for posixpath")
	}
	programs.Require(t, "python3")
	self, err := user.Current()
	if err != nil {
		programs.Missing(t, "a named user: %v", err)
	}
	unix := []string{"~/c", "$HOME/c", "${HOME}c", "$HOMEc", "$UNSET/c", "${UNSET}/c", "$EMPTY/c", "$TILDE/c",
		"$NESTED/c", "/a/~/c", "~" + self.Username + "/c", "~no-such-user/c", "${HOME", "${}", "$$HOME", "c$",
		"${HOME:-/x}/c", "%HOME%/c", "~/../c", "${{HOME}}", ""}
	for _, c := range []struct {
		module, home string
		syntax       pathSyntax
		paths        []string
	}{
		{"posixpath", "HOME=/home/a", unixPaths, unix},
		{"posixpath", "HOME=/", unixPaths, unix},
		{"posixpath", "HOME=", unixPaths, unix},
		{"posixpath", "", unixPaths, unix},
		{"ntpath", `USERPROFILE=C:\Users\a`, windowsPaths,
			[]string{`~\c`, "~/c", `%USERPROFILE%\c`, `$USERPROFILE\c`, `%UNSET%\c`, `\\host\c$\c`, `C:\RUNNER~1\c`}},
	} {
		pairs, env := c.home+" EMPTY= TILDE=~ NESTED=$HOME", connecttest.Variables{}
		for pair := range strings.FieldsSeq(pairs) {
			name, value, _ := strings.Cut(pair, "=")
			env[name] = value
		}
		output, err := programs.Command(t, "python3", append([]string{"-c", script, c.module, pairs}, c.paths...)...).Output()
		if err != nil {
			t.Fatal(err)
		}
		want := strings.Split(string(output), "\n")
		for i, path := range c.paths {
			if got := c.syntax.expand(path, env.Lookup); got != want[i] {
				t.Errorf("%s with %q: got %q, want %q", path, c.home, got, want[i])
			}
		}
	}
}
