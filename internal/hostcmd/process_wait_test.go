package hostcmd_test

import (
	"bufio"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// loginRun is a command whose credentials come from a program that waits for a login.
type loginRun struct {
	*connecttest.Login
	t      *testing.T
	cmd    *exec.Cmd
	stderr *bufio.Reader
}

// startWithLogin starts the command twice: with the program's own profile, and with a role whose
// source that profile is. The commands mostly wait, so they run side by side.
func startWithLogin(t *testing.T, command string, flags ...string) (runs []*loginRun) {
	programs.SkipUnlessAcceptance(t)
	for _, profile := range []string{"login", "role"} {
		login := connecttest.NewLogin(t, "token="+harness.TestSessionToken)
		h := faultyStore(t, http.NotFound)
		h.env = append(h.env, "AWS_ACCESS_KEY_ID=", "AWS_SECRET_ACCESS_KEY=", "PATH="+os.Getenv("PATH"),
			"AWS_PROFILE="+profile, "AWS_CONFIG_FILE="+connecttest.WriteFile(t, t.TempDir(), "config",
				"[profile role]\nrole_arn = arn:aws:iam::222222222222:role/r\nsource_profile = login\n"+
					"[profile login]\ncredential_process = "+paste.Command("sh", login.Script)))
		cmd := h.command(command, t.TempDir(), flags...)
		stderr, err := cmd.StderrPipe()
		must(t, err)
		must(t, cmd.Start())
		runs = append(runs, &loginRun{Login: login, t: t, cmd: cmd, stderr: bufio.NewReader(stderr)})
	}
	return runs
}

// wantBlame checks that the output leads the reader to the program, and nowhere else.
func (r *loginRun) wantBlame(output string, wanted ...string) {
	r.t.Helper()
	harness.Wants(r.t, output, `credential_process of profile "login"`, connecttest.LoginPrompt, redact.Placeholder,
		"needs a login")
	harness.Wants(r.t, output, wanted...)
	leaktest.WantNone(r.t, output, harness.TestSessionToken)
	if strings.Contains(output, "network") || strings.Contains(output, "no AWS credentials") {
		r.t.Errorf("the error names a different cause:\n%s", output)
	}
}

// wantFailure waits for the command's end.
func (r *loginRun) wantFailure(wanted ...string) {
	r.t.Helper()
	output, err := io.ReadAll(r.stderr)
	must(r.t, err)
	if err := r.cmd.Wait(); r.cmd.ProcessState.ExitCode() != 1 {
		r.t.Errorf("got %v, want exit status 1", err)
	}
	r.wantBlame(string(output), wanted...)
}

func TestStatus_SignalEndsAndNamesWaitingCredentialProcess(t *testing.T) {
	t.Parallel()
	for _, signal := range []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP} {
		for _, r := range startWithLogin(t, "status") {
			wantEnded := r.AwaitPrompt()
			must(t, r.cmd.Process.Signal(signal))
			r.wantFailure("interrupted: ", "the run was cancelled")
			wantEnded()
		}
	}
}

func TestStatus_TimeoutEndsAndNamesWaitingCredentialProcess(t *testing.T) {
	t.Parallel()
	// The timeout leaves a busy machine enough time to reach the prompt.
	runs := startWithLogin(t, "status", "--timeout", "20s")
	ends := []func(){runs[0].AwaitPrompt(), runs[1].AwaitPrompt()}
	for i, r := range runs {
		r.wantFailure("timed out (see --timeout): ", "no reply before the operation timed out")
		ends[i]()
	}
}

func TestAdopt_WaitNamesAndRetriesCredentialProcessAfterItsMinute(t *testing.T) {
	t.Parallel()
	// Until a test awaits the prompt, the program waits at its FIFO.
	for _, r := range startWithLogin(t, "adopt", "--wait", "--timeout", "10m") {
		var progress string
		for !strings.Contains(progress, "needs a login") && !strings.Contains(progress, "network") {
			line, err := r.stderr.ReadString('\n')
			must(t, err)
			progress += line
		}
		r.wantBlame(progress, "Waiting for AWS credentials: ", "1m0s")
		if strings.Contains(progress, "interrupted") || strings.Contains(progress, "--timeout") {
			t.Errorf("the program's own limit is taken for the command's end:\n%s", progress)
		}

		wantEnded := r.AwaitPrompt()
		must(t, r.cmd.Process.Signal(syscall.SIGTERM))
		r.wantFailure("interrupted: still waiting for AWS credentials")
		wantEnded()
	}
}
