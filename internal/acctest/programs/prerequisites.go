package programs

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// skipPolicy says what happens to a test whose prerequisite is missing.
type skipPolicy struct {
	// acceptance is true if TF_ACC is set.
	acceptance bool
	// requireAll turns the skip into a failure.
	requireAll bool
	// log is the file that make test summarizes at its end, because go test hides skips. Each line
	// holds a reason, a tab and a test's name.
	log string
}

// policy is read at start-up, because some tests clear the environment.
var policy = skipPolicy{
	acceptance: os.Getenv("TF_ACC") != "",
	requireAll: os.Getenv("BILLET_TEST_REQUIRE_ALL") != "",
	log:        os.Getenv("BILLET_TEST_SKIP_LOG"),
}

// Require calls Missing unless all the programs are on PATH.
func Require(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			Missing(t, "%s on PATH", name)
		}
	}
}

// RequireOpenSSL calls Missing unless openssl is OpenSSL. A Mac's openssl is LibreSSL, which lacks some options.
func RequireOpenSSL(t testing.TB) {
	t.Helper()
	Require(t, "openssl")
	version, err := Command(t, "openssl", "version").Output()
	if err != nil {
		t.Fatalf("openssl version: %v", err)
	}
	if !strings.HasPrefix(string(version), "OpenSSL ") {
		Missing(t, "OpenSSL as the openssl on PATH, not %s", version)
	}
}

// RequireRoot calls Missing unless the test runs as root.
func RequireRoot(t testing.TB) {
	t.Helper()
	if os.Geteuid() != 0 {
		Missing(t, "root")
	}
}

// Missing ends a test that this machine cannot run. The message names the prerequisite, and follows
// the word "needs". The test skips and is listed by make test, or fails under BILLET_TEST_REQUIRE_ALL.
func Missing(t testing.TB, format string, arguments ...any) {
	t.Helper()
	reason := "needs " + strings.Join(strings.Fields(fmt.Sprintf(format, arguments...)), " ")
	if policy.requireAll {
		t.Fatalf("BILLET_TEST_REQUIRE_ALL is set, and this test %s", reason)
	}
	if err := policy.record(reason, t.Name()); err != nil {
		t.Fatalf("could not record that this test %s: %v", reason, err)
	}
	t.Skip(reason)
}

// record appends the line in one write, so that parallel test binaries can share the log.
func (p skipPolicy) record(reason, test string) error {
	if p.log == "" {
		return nil
	}
	file, err := os.OpenFile(p.log, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = file.WriteString(reason + "\t" + test + "\n")
	return errors.Join(err, file.Close())
}
