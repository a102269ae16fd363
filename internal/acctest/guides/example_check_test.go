package guides_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// A check that cannot run must raise the alarm too.
func TestDriftCheckExample_PassesOnlyAfterCompleteCleanPlan(t *testing.T) {
	t.Parallel()
	const (
		end     = `echo '{"@level":"info","type":"change_summary"}'`
		warning = `echo '{"@level":"warn","type":"diagnostic"}'`
		failure = `echo '{"@level":"error","type":"diagnostic"}'`
	)
	planned := func(action string) string {
		return `echo '{"@level":"info","change":{"action":"` + action + `"},"type":"planned_change"}'; `
	}
	script := acctest.ExampleText(t, "nightly-drift-check/check.sh")
	for what, test := range map[string]struct {
		plan string
		want string // part of the alarm, or empty for no alarm
	}{
		"nothing drifted":                  {end, ""},
		"a data source is read later":      {planned("read") + end, ""},
		"a resource is deleted":            {planned("read") + planned("delete") + end, "changes a resource"},
		"a resource is imported":           {planned("import") + end, "changes a resource"},
		"a check failed":                   {end + "; " + warning, "a warning or an error"},
		"something could not be read":      {end + "; " + failure, "a warning or an error"},
		"the plan failed":                  {end + "; exit 1", "plan exited with status 1"},
		"it was killed":                    {end + "; kill -9 $$", "plan exited with status 137"},
		"it stopped in the middle":         {`echo '{"@level":"info","type":"version"}'`, "did not finish"},
		"it said nothing":                  {":", "did not finish"},
		"its arguments printed the help":   {"echo 'Usage: terraform plan'", "did not finish"},
		"its arguments were not known":     {"echo 'Error: flag provided but not defined' >&2; exit 1", "plan exited with status 1"},
		"init failed":                      {"exit 3", "plan exited with status 3"},
		"it is there, but cannot be run":   {"-", "init exited with status 126"},
		"it is not there":                  {"", "init exited with status 127"},
		"a change was planned, and warned": {warning + "; " + end + "; exit 2", "plan exited with status 2"},
	} {
		t.Run(what, func(t *testing.T) {
			terraform := filepath.Join(t.TempDir(), "terraform")
			mode := os.FileMode(0o755)
			if test.plan == "-" {
				mode = 0o644
			}
			if test.plan != "" {
				program := "#!/bin/sh\n[ \"$1\" = plan ] || exit 0\n" + test.plan + "\n"
				if err := os.WriteFile(terraform, []byte(program), mode); err != nil {
					t.Fatal(err)
				}
			}
			check := programs.Command(t, "sh", "-c", programs.UserUmask+script)
			check.Dir = t.TempDir()
			check.Env = append(os.Environ(), "TERRAFORM="+terraform)
			said, err := check.CombinedOutput()
			if test.want == "" {
				if err != nil {
					t.Fatalf("%v\n%s", err, said)
				}
				return
			}
			if check.ProcessState.ExitCode() != 1 || !strings.Contains(string(said), "ALARM: ") ||
				!strings.Contains(string(said), test.want) {
				t.Errorf("%v\n%s", err, said)
			}
		})
	}
}
