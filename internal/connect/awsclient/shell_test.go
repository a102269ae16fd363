package awsclient

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/aws/aws-sdk-go-v2/config"

	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

func TestRestoreQuotes_RestoresOnlyQuotesAroundAProgram(t *testing.T) {
	program := filepath.Join(t.TempDir(), "log in")
	if err := os.WriteFile(program, nil, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, value := range []string{`"` + program + `" -p"a b"`, `'` + program + `' /profile:'a b'`} {
		if got := restoreQuotes(value[1 : len(value)-1]); got != value {
			t.Errorf("got %s, want %s", got, value)
		}
	}
	const unquoted = `cut -d" " -f1 "$FILE" | login`
	if got := restoreQuotes(unquoted); got != unquoted {
		t.Errorf("got %s, want %s", got, unquoted)
	}
}

func TestCmdLine_PassesTheProfilesValueAsWritten(t *testing.T) {
	program := filepath.Join(t.TempDir(), "login (x86).exe")
	if err := os.WriteFile(program, nil, 0o700); err != nil {
		t.Fatal(err)
	}
	lineFor := func(value string) string {
		file := connecttest.WriteFile(t, t.TempDir(), "config", "[default]\ncredential_process = "+value)
		profile, err := config.LoadSharedConfigProfile(t.Context(), "default", func(o *config.LoadSharedConfigOptions) {
			o.ConfigFiles, o.CredentialsFiles = []string{file}, []string{}
		})
		if err != nil {
			t.Fatal(err)
		}
		return cmdLine(restoreCmdQuotes(profile.CredentialProcess))
	}
	for _, value := range []string{
		`"C:\Program Files\Tool\login.exe" argument`,
		`"C:\Program Files\Tool\login.exe" plain "two words"`,
		`"C:\Users\O'Brien\login.exe" --role="a & b"`,
		`"C:\Program Files\T\login.exe" /profile:"a b"`,
		`"%ProgramFiles%\T\login.exe" -p"a b"`,
		`"C:\Program Files\T\login.exe" /a:"x" /b:C:\"y z"`,
		`"C:\Program Files\T\login.exe" ""`,
		`login.exe --profile "two words"`,
		`login.exe /profile:"a b" /quiet`,
		`login.exe /separator:" " /name:"a b" /quiet`,
		`"` + program + `"`,
	} {
		if got, want := lineFor(value), `cmd.exe /S /C "`+value+`"`; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	for _, value := range []string{`login.exe argument`, `"login.exe argument"`} {
		if got := lineFor(value); got != "" {
			t.Errorf("%s: got %s, want Go's own command line", value, got)
		}
	}
}
