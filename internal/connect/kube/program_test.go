//go:build unix

package kube

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// testGroup is the API group of ExecCredential.
const testGroup = "client.authentication.k8s.io/"

// program scripts the test binary's behaviour as a credential plugin. Each run appends a programRun
// to the file Log.
type program struct {
	Reply  string // %N% is the number of the run
	Stderr string
	Exit   int
	Sleep  time.Duration
	Child  bool // leave a child behind that holds the output open for Sleep
	Log    string
}

type programRun struct {
	Info     string
	Stdin    string
	Terminal bool
	Leads    bool // the plugin leads its process group, as a session leader does
	Args     []string
}

func runTestProgram(script string) int {
	var p program
	if err := json.Unmarshal([]byte(script), &p); err != nil {
		return 99
	}
	run := programRun{Info: os.Getenv("KUBERNETES_EXEC_INFO"), Args: os.Args[1:]}
	stdin, _ := io.ReadAll(os.Stdin)
	run.Stdin = string(stdin)
	if terminal, err := os.OpenFile("/dev/tty", os.O_RDWR, 0); err == nil {
		run.Terminal = true
		_ = terminal.Close()
	}
	run.Leads = syscall.Getpgrp() == os.Getpid()
	if p.Child && p.leaveChild() != nil {
		return 97
	}
	log, err := os.OpenFile(p.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return 98
	}
	_ = json.NewEncoder(log).Encode(run)
	_ = log.Close()
	_, _ = io.WriteString(os.Stderr, p.Stderr)
	if !p.Child {
		time.Sleep(p.Sleep)
	}
	_, _ = io.WriteString(os.Stdout, strings.ReplaceAll(p.Reply, "%N%", fmt.Sprint(len(p.runs()))))
	return p.Exit
}

func (p program) leaveChild() error {
	child := exec.Command("sleep", fmt.Sprint(p.Sleep.Seconds()))
	child.Stdout, child.Stderr = os.Stdout, os.Stderr
	return child.Start()
}

func (p program) runs() []programRun {
	data, _ := os.ReadFile(p.Log)
	var runs []programRun
	for line := range strings.Lines(string(data)) {
		var run programRun
		_ = json.Unmarshal([]byte(line), &run)
		runs = append(runs, run)
	}
	return runs
}

// exec is the exec object that runs p.
func (p *program) exec(t testing.TB, version string) *kubeconfig.Exec {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	if p.Log == "" {
		p.Log = filepath.Join(t.TempDir(), "runs")
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	script, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	return &kubeconfig.Exec{
		APIVersion: testGroup + version, Command: self, Args: []string{"get-token"},
		Env: map[string]setting.Secret{
			"BILLET_TEST_PROGRAM": setting.NewSecret(string(script)),
			"GORACE":              setting.NewSecret("atexit_sleep_ms=0"),
		},
	}
}

// tokenReply is a reply with a token, and an expiry unless it is the zero time.
func tokenReply(version, token string, expires time.Time) string {
	expiry := ""
	if !expires.IsZero() {
		expiry = fmt.Sprintf(`,"expirationTimestamp":%q`, expires.UTC().Format(time.RFC3339))
	}
	return fmt.Sprintf(`{"kind":"ExecCredential","apiVersion":%q,"status":{"token":%q%s}}`,
		testGroup+version, token, expiry)
}

func (s *apiServer) execSettings(e *kubeconfig.Exec) kubeconfig.Settings {
	return kubeconfig.Settings{Host: s.URL, ClusterCACertificate: s.ca.PEM, Exec: e}
}
