//go:build unix

package acctest

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// makeStandIn replaces go and every program that go provides. The script prints its call, and fails
// only if that call is FAILING_CALL. The path of Terraform tells the rounds of test-compat apart.
const makeStandIn = `#!/bin/sh
case "$*" in
env*) exit ;;
*/provide\ terraform*|*/provide\ opentofu*) echo "$3"; exit ;;
*/provide\ *) ln -sf go "${0%/*}/$3"; echo "${0%/*}/$3"; exit ;;
list*) printf '%s\n' internal/keys internal/wait internal/acctest ;;
test*) printf 'ok  \tinternal/keys\t1.5s\n' ;;
esac
call="called: ${0##*/} $* with $TF_ACC_TERRAFORM_PATH"
echo "$call" >&2
[ "$call" != "$FAILING_CALL" ]
`

var (
	testTarget  = regexp.MustCompile(`(?m)^(test[a-z-]*|quick|simulate):`)
	standInCall = regexp.MustCompile(`called: .*`)
)

// GNU make 3.81, which macOS has, ignores .SHELLFLAGS and always gives the shell -c.
func TestMake_EachFailedCommandFailsTestTargetWithoutShellFlags(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	makefile, err := os.ReadFile(filepath.Join(Root(), "GNUmakefile"))
	if err != nil {
		t.Fatal(err)
	}
	goals := []string{"test RACED=internal/wait"}
	for _, match := range testTarget.FindAllStringSubmatch(string(makefile), -1) {
		goals = append(goals, match[1])
	}
	if !slices.Contains(goals, "test-all") {
		t.Fatalf("the targets were not found: %q", goals)
	}
	dir := standInCheckout(t, makefile)
	for _, goal := range goals {
		run := func(failingCall string) (string, error) {
			command := programs.Command(t, "make", append(strings.Fields(goal), ".SHELLFLAGS=-c", "BILLET=bin/go")...)
			command.Dir = dir
			command.Env = []string{"PATH=" + dir + "/bin:" + os.Getenv("PATH"), "CI=1", "FAILING_CALL=" + failingCall}
			output, err := command.CombinedOutput()
			return string(output), err
		}
		output, err := run("")
		calls := standInCall.FindAllString(output, -1)
		if err != nil || len(calls) == 0 {
			t.Fatalf("make %s must run a command and pass: %v\n%s", goal, err, output)
		}
		slices.Sort(calls)
		for _, call := range slices.Compact(calls) {
			if output, err := run(call); err == nil || !strings.Contains(output, call) {
				t.Errorf("make %s must fail at %q: %v\n%s", goal, call, err, output)
			}
		}
	}
}

// standInCheckout returns a directory with the makefile, and stand-ins for all that its test targets run.
func standInCheckout(t *testing.T, makefile []byte) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range map[string]string{
		"GNUmakefile": string(makefile),
		"bin/go":      makeStandIn, "bin/ansible-galaxy": makeStandIn, "tools/docs/generate.sh": makeStandIn,
		"tools/skipped.awk": "", "ansible/galaxy.yml": "", "internal/compat_test.go": "func TestAccCompat",
	} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o700)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(filepath.Join(dir, ".cache"), 0o700); err != nil {
		t.Fatal(err)
	}
	return dir
}
