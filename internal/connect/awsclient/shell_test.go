package awsclient

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/aws/aws-sdk-go-v2/config"

	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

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
		`login.exe --profile "two words"`,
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
