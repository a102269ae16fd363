//go:build unix

package kube

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

func TestExecPlugin_GetsConfiguredVersionAndNoTerminal(t *testing.T) {
	for _, version := range []string{"v1", "v1beta1"} {
		t.Run(version, func(t *testing.T) {
			server := newServer(t, serveSecret)
			p := &program{Reply: tokenReply(version, "token-%N%", time.Time{})}
			c := mustOpen(t, server.execSettings(p.exec(t, version)), openerIn(connecttest.Variables{}))
			for range 2 {
				if _, err := get(t, c); err != nil {
					t.Fatal(err)
				}
			}
			if got := authorizations(server.requests()); got != "token-1 token-1" {
				t.Errorf("tokens sent: %s", got)
			}
			runs := p.runs()
			if len(runs) != 1 {
				t.Fatalf("%d runs", len(runs))
			}
			var info struct {
				Kind, APIVersion string
				Spec             map[string]any
			}
			if err := json.Unmarshal([]byte(runs[0].Info), &info); err != nil {
				t.Fatal(err)
			}
			if info.Kind != "ExecCredential" || info.APIVersion != testGroup+version ||
				info.Spec["interactive"] != false || info.Spec["cluster"] != nil {
				t.Errorf("KUBERNETES_EXEC_INFO is %s", runs[0].Info)
			}
			if runs[0].Stdin != "" || runs[0].Terminal || !runs[0].Leads ||
				runs[0].Args[0] != "get-token" {
				t.Errorf("the program got %+v", runs[0])
			}
		})
	}
}

// A token that has expired is not sent.
func TestExecPlugin_RunsAgainAfterExpiry(t *testing.T) {
	server := newServer(t, serveSecret)
	now, o := time.Now(), openerIn(connecttest.Variables{})
	p := &program{Reply: tokenReply("v1", "token-%N%", now.Add(time.Second))}
	o.now = func() time.Time { return now }
	c := mustOpen(t, server.execSettings(p.exec(t, "v1")), o)
	for _, at := range []time.Duration{0, 0, 2 * time.Second} {
		now = now.Add(at)
		if _, err := get(t, c); err != nil {
			t.Fatal(err)
		}
	}
	if got := authorizations(server.requests()); got != "token-1 token-1 token-2" {
		t.Errorf("tokens sent: %s", got)
	}
}

// A credential may expire in the middle of an apply.
func TestExecPlugin_RenewsAfter401AndResendsWholeWrite(t *testing.T) {
	server := newServer(t, func(w http.ResponseWriter, r *http.Request, nth int) {
		if r.Header.Get("Authorization") != "Bearer token-2" {
			connecttest.WriteJSON(w, 401, status(401, metav1.StatusReasonUnauthorized, "Unauthorized"))
			return
		}
		serveSecret(w, r, nth)
	})
	p := &program{Reply: tokenReply("v1", "token-%N%", time.Time{})}
	c := mustOpen(t, server.execSettings(p.exec(t, "v1")), openerIn(connecttest.Variables{}))
	secrets := c.Secrets(testNamespace)
	if _, err := secrets.Create(t.Context(), theSecret(), metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	calls := server.requests()
	if len(calls) != 2 || calls[0].body != calls[1].body ||
		!strings.Contains(calls[1].body, connecttest.Base64(testKeys)) {
		t.Errorf("%d requests; the bodies differ: %t", len(calls), calls[0].body != calls[1].body)
	}
	if len(p.runs()) != 2 {
		t.Errorf("%d runs", len(p.runs()))
	}
}

// A 401 must never be read as a missing Secret.
func TestExecPlugin_SecondRejectionReportsExpiredCredential(t *testing.T) {
	server := newServer(t, func(w http.ResponseWriter, _ *http.Request, _ int) {
		connecttest.WriteJSON(w, 401, status(401, metav1.StatusReasonUnauthorized, "Unauthorized"))
	})
	p := &program{Reply: tokenReply("v1", "token-%N%", time.Time{})}
	c := mustOpen(t, server.execSettings(p.exec(t, "v1")), openerIn(connecttest.Variables{}))
	_, err := get(t, c)
	var request *RequestError
	if !errors.As(err, &request) || attemptsOf(err) != 2 ||
		!strings.Contains(request.Note, "expired") {
		t.Errorf("error: %v", err)
	}
	if len(p.runs()) != 2 || len(server.requests()) != 2 {
		t.Errorf("%d runs, %d requests", len(p.runs()), len(server.requests()))
	}
}

func TestExecPlugin_ConcurrentRequestsShareOneRun(t *testing.T) {
	server := newServer(t, func(w http.ResponseWriter, r *http.Request, nth int) {
		if r.Header.Get("Authorization") != "Bearer token-2" {
			connecttest.WriteJSON(w, 401, status(401, metav1.StatusReasonUnauthorized, "Unauthorized"))
			return
		}
		serveSecret(w, r, nth)
	})
	p := &program{
		Reply: tokenReply("v1", "token-%N%", time.Time{}), Sleep: 100 * time.Millisecond,
	}
	c := mustOpen(t, server.execSettings(p.exec(t, "v1")), openerIn(connecttest.Variables{}))
	var group sync.WaitGroup
	for range 30 {
		group.Go(func() {
			if _, err := get(t, c); err != nil {
				t.Error(err)
			}
		})
	}
	group.Wait()
	if n := len(p.runs()); n != 2 {
		t.Errorf("%d runs for 30 requests that were refused once each", n)
	}
}

func TestExecPlugin_ErrorsShowStderrButNotStdout(t *testing.T) {
	const token, note = "Zk3vQ8mTx1Wp9rLc2yHd", "please log in again"
	cert, key := connecttest.NewAuthority(t).Issue(t, time.Now().Add(time.Hour), "ada")
	reply := func(version, rest string) string {
		return fmt.Sprintf(`{"kind":"ExecCredential","apiVersion":%q%s}`, testGroup+version, rest)
	}
	for name, test := range map[string]struct {
		p    program
		want string
	}{
		"exit status":     {program{Exit: 3, Reply: token, Stderr: note}, "exit status 3"},
		"nothing printed": {program{Stderr: note}, "printed nothing"},
		"not JSON":        {program{Reply: token, Stderr: note}, "must be one JSON ExecCredential"},
		"another version": {program{Reply: tokenReply("v1beta1", token, time.Time{}), Stderr: note},
			"v1beta1"},
		"another kind":    {program{Reply: `{"kind":"` + token + `"}`, Stderr: note}, "kind"},
		"no status":       {program{Reply: reply("v1", ""), Stderr: note}, "no status"},
		"an empty status": {program{Reply: reply("v1", `,"status":{}`), Stderr: note}, "neither"},
		"half a pair": {program{Reply: reply("v1", `,"status":{"clientKeyData":"`+token+`"}`),
			Stderr: note}, "only one of"},
		"broken pair": {program{Reply: reply("v1",
			fmt.Sprintf(`,"status":{"clientCertificateData":%q,"clientKeyData":%q}`, cert, key[:70])),
			Stderr: note}, "client key"},
		"a token in pieces": {program{Reply: tokenReply("v1", token+"\n"+token, time.Time{}),
			Stderr: note}, "character"},
	} {
		t.Run(name, func(t *testing.T) {
			server := newServer(t, serveSecret)
			c := mustOpen(t, server.execSettings(test.p.exec(t, "v1")), openerIn(connecttest.Variables{}))
			_, err := get(t, c)
			var failure *credproc.Error
			if !errors.As(err, &failure) || !strings.Contains(failure.Problem, test.want) {
				t.Fatalf("error: %v", err)
			}
			if failure.Stderr != note || !strings.Contains(err.Error(), note) {
				t.Errorf("standard error is %q in: %v", failure.Stderr, err)
			}
			if leaktest.Shows(err.Error(), token) {
				t.Errorf("standard output is in the error: %v", err)
			}
			if len(server.requests()) != 0 {
				t.Error("a request was sent without its credential")
			}
		})
	}
}

func TestExecPlugin_RejectsOversizedOutput(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	server := newServer(t, serveSecret)
	reply := strings.Repeat(" ", 1<<20) + tokenReply("v1", "t", time.Time{})
	e := &kubeconfig.Exec{
		APIVersion: testGroup + "v1", Command: "cat",
		Args: []string{connecttest.WriteFile(t, t.TempDir(), "reply", reply)},
	}
	_, err := get(t, mustOpen(t, server.execSettings(e), openerIn(connecttest.Variables{})))
	var failure *credproc.Error
	if !errors.As(err, &failure) || !strings.Contains(failure.Problem, "larger") {
		t.Errorf("error: %v", err)
	}
}

func TestStderr_IsBoundedPrintableAndRedacted(t *testing.T) {
	const canary = "value-of-a-variable"
	p := &program{
		Exit: 1,
		Stderr: strings.Repeat("noise ", 2000) + canary + " " + connecttest.Base64(canary) +
			"\x1b[31m red \x00 the end",
	}
	e := p.exec(t, "v1")
	e.Env["SECRET"] = setting.NewSecret(canary)
	server := newServer(t, serveSecret)
	_, err := get(t, mustOpen(t, server.execSettings(e), openerIn(connecttest.Variables{})))
	var failure *credproc.Error
	if !errors.As(err, &failure) {
		t.Fatal(err)
	}
	switch s := failure.Stderr; {
	case len(s) > 4<<10+10:
		t.Errorf("%d bytes of standard error", len(s))
	case leaktest.Shows(s, canary):
		t.Error("a value of env is shown")
	case strings.ContainsAny(s, "\x1b\x00"), !strings.HasSuffix(s, "the end"):
		t.Errorf("standard error: %q", s[max(0, len(s)-40):])
	}
}

// stopLogin gives request a Cluster whose plugin prompts for a login and waits for a child. stopLogin
// calls stop once the child runs, checks that the child is killed, and returns the plugin's error.
//
// Call stopLogin inside synctest.Test. The clock of synctest stands still while the plugin runs, so
// a stalled machine cannot use up the time that a stopped plugin has to deliver its standard error.
func stopLogin(t *testing.T, stop func(), request func(*Cluster) error) *credproc.Error {
	t.Helper()
	fifo := filepath.Join(t.TempDir(), "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	// The test's own writer lets the reader open at once, and finish even if the child never starts.
	writer, writerErr := os.OpenFile(fifo, os.O_RDWR, 0)
	reader, readerErr := os.Open(fifo)
	if err := errors.Join(writerErr, readerErr); err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	var stopping sync.WaitGroup
	stopping.Go(func() {
		_, _ = reader.Read(make([]byte, 1))
		stop()
	})
	const script = `echo 'Enter the code:' >&2; (echo; sleep 30; echo survived) >"$0" & wait`
	e := &kubeconfig.Exec{APIVersion: testGroup + "v1", Command: "sh", Args: []string{"-c", script, fifo}}
	started := time.Now()
	err := request(openOverPipes(t, kubeconfig.Settings{Exec: e}, connecttest.DialSilent(t)))
	if took := time.Since(started); took > 2*time.Second {
		t.Errorf("the request took %s", took)
	}
	_ = writer.Close()
	stopping.Wait()
	if rest, _ := io.ReadAll(reader); len(rest) > 0 { // the FIFO ends when the child has exited
		t.Error("the child outlives the plugin")
	}
	failed, ok := errors.AsType[*credproc.Error](err)
	if !ok || failed.Stderr != "Enter the code:" || !strings.Contains(err.Error(), failed.Stderr) {
		t.Fatalf("the error lacks the plugin's standard error: %v", err)
	}
	return failed
}

// endingContext ends with err when done is closed. A real deadline could pass before the plugin starts.
type endingContext struct {
	context.Context
	done chan struct{}
	err  error
}

func (c endingContext) Done() <-chan struct{} { return c.done }

func (c endingContext) Err() error {
	select {
	case <-c.done:
		return c.err
	default:
		return nil
	}
}

func TestExecPlugin_ShowsStderrAfterTimeoutOrCancellation(t *testing.T) {
	for name, test := range map[string]struct {
		cause   error
		problem string
	}{
		"time":      {context.DeadlineExceeded, "no reply before the operation timed out"},
		"interrupt": {context.Canceled, "the run was cancelled"},
	} {
		t.Run(name, func(t *testing.T) {
			programs.SkipUnlessAcceptance(t)
			synctest.Test(t, func(t *testing.T) {
				ctx := endingContext{context.Background(), make(chan struct{}), test.cause}
				failed := stopLogin(t, func() { close(ctx.done) }, func(c *Cluster) error {
					_, err := c.Secrets(testNamespace).Get(ctx, testName, metav1.GetOptions{})
					return err
				})
				if !strings.Contains(failed.Problem, test.problem) || !errors.Is(failed, test.cause) {
					t.Errorf("error: %v", failed)
				}
			})
		})
	}
}

// The test ends the run with the cause that the time limit uses, because a real limit could pass
// before the child starts. TestExecPlugin_StopsAtItsTimeLimit covers the limit itself.
func TestExecPlugin_TimeoutKillsChildren(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancelCause(t.Context())
		failed := stopLogin(t, func() { cancel(errExecTimeout) }, func(c *Cluster) error {
			_, err := c.source.(*execSource).run(ctx)
			return err
		})
		if !strings.Contains(failed.Problem, "no reply within") || !errors.Is(failed, context.DeadlineExceeded) {
			t.Errorf("error: %v", failed)
		}
	})
}

// Without the limit, the plugin would reply and the request would succeed.
func TestExecPlugin_StopsAtItsTimeLimit(t *testing.T) {
	server := newServer(t, serveSecret)
	p := &program{Sleep: 30 * time.Second, Reply: tokenReply("v1", "t", time.Time{})}
	o := openerIn(connecttest.Variables{})
	o.execTimeout = 100 * time.Millisecond
	_, err := get(t, mustOpen(t, server.execSettings(p.exec(t, "v1")), o))
	if !errors.As(err, new(*credproc.Error)) || !errors.Is(err, context.DeadlineExceeded) ||
		!strings.Contains(err.Error(), "no reply within 100ms") {
		t.Errorf("error: %v", err)
	}
}

func TestExecPlugin_DoesNotCountTowardsRequestTimeout(t *testing.T) {
	p := &program{Reply: tokenReply("v1", "t", time.Time{})}
	k := kubeconfig.Settings{Exec: p.exec(t, "v1"), RequestTimeout: 2 * time.Second}
	synctest.Test(t, func(t *testing.T) {
		c := openOverPipes(t, k, connecttest.DialHandler(t, (&apiServer{handler: serveSecret}).serve))
		// A sleep inside the plugin's process would not advance the clock of synctest.
		source := c.source.(*execSource)
		run := source.run
		source.run = func(ctx context.Context) (*credential, error) {
			time.Sleep(k.RequestTimeout * 3 / 2)
			return run(ctx)
		}
		if _, err := get(t, c); err != nil {
			t.Error(err)
		}
	})
}

func TestExecPlugin_StopsOnCancellation(t *testing.T) {
	server := newServer(t, serveSecret)
	p := &program{Sleep: time.Minute}
	c := mustOpen(t, server.execSettings(p.exec(t, "v1")), openerIn(connecttest.Variables{}))
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	started := time.Now()
	_, err := c.Secrets(testNamespace).Get(ctx, testName, metav1.GetOptions{})
	if !errors.Is(err, context.DeadlineExceeded) || time.Since(started) > 5*time.Second {
		t.Errorf("after %s: %v", time.Since(started), err)
	}
}

func TestExecPlugin_SucceedsWhenChildHoldsOutputOpen(t *testing.T) {
	t.Parallel()
	server := newServer(t, serveSecret)
	started := time.Now()
	p := &program{
		Child: true, Sleep: 12 * time.Second, Reply: tokenReply("v1", "t", time.Time{}),
	}
	if _, err := get(t, mustOpen(t, server.execSettings(p.exec(t, "v1")),
		openerIn(connecttest.Variables{}))); err != nil || time.Since(started) > 10*time.Second {
		t.Errorf("after %s: %v", time.Since(started), err)
	}
}

func TestExecPlugin_ErrorNamesMissingExecutable(t *testing.T) {
	server := newServer(t, serveSecret)
	for _, command := range []string{"no-such-program-here", "/no/such/program"} {
		e := &kubeconfig.Exec{APIVersion: testGroup + "v1", Command: command}
		_, err := get(t, mustOpen(t, server.execSettings(e), openerIn(connecttest.Variables{})))
		var failure *credproc.Error
		if !errors.As(err, &failure) || !strings.Contains(failure.Problem, "executable not found") ||
			!strings.Contains(failure.Plugin, command) {
			t.Errorf("error: %v", err)
		}
	}
}

// A TLS connection stays authenticated as the certificate that opened it.
func TestExecPlugin_RenewsClientCertificate(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	server := newServer(t, serveSecret)
	directory := t.TempDir()
	var replies []string
	for _, name := range []string{"ada", "bob"} {
		cert, key := server.ca.Issue(t, time.Now().Add(time.Hour), name)
		replies = append(replies, fmt.Sprintf(`{"kind":"ExecCredential","apiVersion":%q,"status":{`+
			`"clientCertificateData":%q,"clientKeyData":%q}}`, testGroup+"v1", cert, key))
	}
	reply := connecttest.WriteFile(t, directory, "reply", replies[0])
	e := &kubeconfig.Exec{APIVersion: testGroup + "v1", Command: "cat", Args: []string{reply}}
	now, o := time.Now(), openerIn(connecttest.Variables{})
	o.now = func() time.Time { return now }
	c := mustOpen(t, server.execSettings(e), o)
	if _, err := get(t, c); err != nil {
		t.Fatal(err)
	}
	connecttest.WriteFile(t, directory, "reply", replies[1])
	now = now.Add(2 * time.Hour)
	if _, err := get(t, c); err != nil {
		t.Fatal(err)
	}
	if calls := server.requests(); calls[0].peer != "ada" || calls[1].peer != "bob" {
		t.Errorf("certificates of %q and %q", calls[0].peer, calls[1].peer)
	}
}

// Covers a relative command, provideClusterInfo and installHint.
func TestExecPlugin_RunsFromKubeconfigEntry(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	server := newServer(t, serveSecret)
	directory := t.TempDir()
	info := filepath.Join(directory, "info")
	script := connecttest.WriteFile(t, directory, "login",
		"#!/bin/sh\nprintf %s \"$KUBERNETES_EXEC_INFO\" > "+
			info+"\nprintf '%s' '"+tokenReply("v1beta1", "from-kubeconfig", time.Time{})+"'\n")
	if err := os.Chmod(script, 0o700); err != nil {
		t.Fatal(err)
	}
	write := func(exec string) string {
		return connecttest.WriteFile(t, directory, "config", fmt.Sprintf(`apiVersion: v1
kind: Config
current-context: c
clusters: [{name: c, cluster: {server: %q, certificate-authority-data: %q, extensions: [
  {name: client.authentication.k8s.io/exec, extension: {audience: "abc"}}]}}]
contexts: [{name: c, context: {cluster: c, user: u}}]
users: [{name: u, user: {exec: {%s}}}]
`, server.URL, connecttest.Base64(server.ca.PEM), exec))
	}
	const version = "apiVersion: client.authentication.k8s.io/v1beta1, "
	k := kubeconfig.Settings{ConfigPath: write(version + `command: ./login, provideClusterInfo: true`)}
	if _, err := get(t, mustOpen(t, k, openerIn(connecttest.Variables{}))); err != nil {
		t.Fatal(err)
	}
	if got := authorizations(server.requests()); got != "from-kubeconfig" {
		t.Errorf("token: %s", got)
	}
	var told struct {
		Spec struct {
			Cluster struct {
				Server string         `json:"server"`
				CA     []byte         `json:"certificate-authority-data"`
				Config map[string]any `json:"config"`
			} `json:"cluster"`
		} `json:"spec"`
	}
	data, _ := os.ReadFile(info)
	if err := json.Unmarshal(data, &told); err != nil {
		t.Fatal(err)
	}
	if c := told.Spec.Cluster; c.Server != server.URL || string(c.CA) != server.ca.PEM ||
		c.Config["audience"] != "abc" {
		t.Errorf("cluster information: %s", data)
	}

	k.ConfigPath = write(version + `command: no-such-program, installHint: "get it \u001b[1mhere"`)
	_, err := get(t, mustOpen(t, k, openerIn(connecttest.Variables{})))
	if err == nil || !strings.Contains(err.Error(), "get it [1mhere") {
		t.Errorf("install hint: %v", err)
	}
	for _, bad := range []string{
		version + `command: ./login, interactiveMode: Always`,
		`apiVersion: client.authentication.k8s.io/v1alpha1, command: ./login`,
		`apiVersion: v1, command: ./login`, `command: ./login`, version,
	} {
		k.ConfigPath = write(bad)
		_, err := openerIn(connecttest.Variables{}).open(k)
		var invalid *setting.Error
		if !errors.As(err, &invalid) || invalid.Attribute != "config_path" {
			t.Errorf("%s: %v", bad, err)
		}
	}
}
