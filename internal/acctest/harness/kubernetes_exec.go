package harness

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// Issuer is an exec credential plugin that issues short-lived tokens. At a recording proxy, Admit
// exchanges each valid token for the token of a real account.
type Issuer struct {
	t       *testing.T
	real    string
	Program string
	log     string

	mu       sync.Mutex
	lifetime time.Duration
	refuse   int // number of upcoming non-GET requests that get 401, whatever their token
	refused  int
}

const (
	ExecVersion = "client.authentication.k8s.io/v1"
	// ShortLived is the prefix of every token. It is long enough for a leak search of Terraform's
	// files.
	ShortLived = "short-lived-token-"
)

// NewIssuer writes a plugin whose tokens are valid for the given number of seconds. The plugin logs
// each run, and whether it had a terminal or data on standard input.
func NewIssuer(t *testing.T, real string, seconds int) *Issuer {
	t.Helper()
	directory := t.TempDir()
	i := &Issuer{
		t: t, real: real, lifetime: time.Duration(seconds) * time.Second,
		Program: filepath.Join(directory, "login"), log: filepath.Join(directory, "runs"),
	}
	script := fmt.Sprintf(`#!/bin/sh
now=$(date +%%s)
{
  printf 'run'
  if (: >/dev/tty) 2>/dev/null; then printf ' terminal'; fi
  if [ -n "$(cat)" ]; then printf ' input'; fi
  case $KUBERNETES_EXEC_INFO in *'"apiVersion":"%[1]s"'*'"interactive":false'*) ;; *) printf ' info' ;; esac
  printf '\n'
} >>'%[2]s'
end=$((now + %[3]d)) format=+%%Y-%%m-%%dT%%H:%%M:%%SZ
# BSD's date takes the seconds with -r, and GNU's date with -d.
expiry=$(date -u -r "$end" "$format" 2>/dev/null || date -u -d "@$end" "$format")
printf '{"kind":"ExecCredential","apiVersion":"%[1]s","status":{"token":"%[4]s%%s","expirationTimestamp":"%%s"}}' \
  "$now" "$expiry"
`, ExecVersion, i.log, seconds, ShortLived)
	if err := os.WriteFile(i.Program, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	return i
}

func (i *Issuer) Argument() string {
	return fmt.Sprintf("exec = { api_version = %q, command = %q }", ExecVersion, i.Program)
}

// Admit replaces a valid short-lived token with the real token, and otherwise responds with 401.
func (i *Issuer) Admit(w http.ResponseWriter, r *http.Request) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	var issued int64
	_, err := fmt.Sscanf(r.Header.Get("Authorization"), "Bearer "+ShortLived+"%d", &issued)
	expired := err != nil || time.Now().Unix() > issued+int64(i.lifetime/time.Second)
	if r.Method != http.MethodGet && i.refuse > 0 {
		i.refuse--
		expired = true
	}
	if expired {
		i.refused++
		Status(http.StatusUnauthorized, "Unauthorized", "")(w, r)
		return true
	}
	r.Header.Set("Authorization", "Bearer "+i.real)
	return false
}

// Refuses makes the given number of upcoming writes fail with 401.
func (i *Issuer) Refuses(writes int) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.refuse = writes
}

// Refusals returns the number of 401 responses.
func (i *Issuer) Refusals() int {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.refused
}

// Runs returns how often the plugin ran. It fails the test if a run had a terminal or standard
// input.
func (i *Issuer) Runs() int {
	i.t.Helper()
	notes, err := os.ReadFile(i.log)
	if err != nil && !os.IsNotExist(err) {
		i.t.Fatal(err)
	}
	for note := range strings.Lines(string(notes)) {
		if note != "run\n" {
			i.t.Errorf("the program found:%s", strings.TrimPrefix(note, "run"))
		}
	}
	return strings.Count(string(notes), "\n")
}
