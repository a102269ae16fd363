package hostcmd_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAdopt_BadInputExitsWith1AndWritesNothing(t *testing.T) {
	f, dir := harness.NewFleet(t), t.TempDir()
	f.Publisher()
	h := &hosts{t: t, store: "file=" + f.Store}
	defer harness.Untouched(t, dir, f.Store)()
	for flag, says := range map[string]string{
		"--typo":                      "not defined",
		"extra":                       "flags only",
		"--deployment=":               "required",
		"--fingerprint=":              "--fingerprint:",
		"--allow-replacing-local=yes": "--allow-replacing-local:",
		"--deployment=" + strings.Repeat("ab", 16):     "check --deployment",
		"--store=file=" + f.Store + ".typo":            "Check --deployment and --state-dir, then --store",
		"--timeout=0":                                  "--timeout:",
		"--store=s3=bucket":                            "file=PATH",
		"--store=file=" + filepath.Join(dir, "store"):  "inside",
		"--state-dir=" + filepath.Join(dir, "missing"): "existing directory",
	} {
		harness.Wants(t, h.run(failed, "adopt", dir, flag), says)
	}
	harness.Wants(t, h.run(failed, "mint", dir), "unknown command")
}

func TestCommands_AdoptNeverWritesStoreAndPublishNeverWritesHost(t *testing.T) {
	f, dir, empty := harness.NewFleet(t), t.TempDir(), t.TempDir()
	h := &hosts{t: t, store: "file=" + f.Store}
	harness.Wants(t, h.run(failed, "adopt", empty), "no authority is published")
	harness.Wants(t, h.run(failed, "publish", empty), "no authority to publish")
	h.run(differs, "status", empty)
	f.Mint(dir, wirecerttest.Options{})
	must(t, os.RemoveAll(filepath.Join(dir, "deployment-id")))
	harness.Wants(t, h.run(failed, "adopt", dir), "no authority is published")
	h.run(changed, "publish", dir)
	harness.Wants(t, h.run(failed, "publish", empty), "no authority to publish")

	h.run(unchanged, "publish", dir)
	harness.Wants(t, h.run(differs, "status", dir), "deployment-id")
	h.run(changed, "adopt", dir)
	text, err := h.command("status", dir).Output()
	must(t, err)
	harness.Wants(t, string(text), "agree", "This host: "+f.Local(dir), "expires", "Published: ")

	must(t, os.WriteFile(f.Store, []byte("damaged"), 0o600))
	for _, command := range []string{"adopt", "publish", "status"} {
		harness.Wants(t, h.run(failed, command, dir), "cannot be read")
	}
}

// faultyStore returns hosts whose SSM endpoint is the handler.
func faultyStore(t *testing.T, handler http.HandlerFunc) *hosts {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return &hosts{t: t, store: "ssm_parameter=/billet", env: []string{"AWS_ENDPOINT_URL=" + server.URL,
		"AWS_ACCESS_KEY_ID=AKIDHOST", "AWS_SECRET_ACCESS_KEY=" + harness.TestSecretKey}}
}

func TestStatus_RedactsSecretsInStoreErrors(t *testing.T) {
	dir, _ := harness.NewFleet(t).Publisher()
	for _, secret := range []string{string(harness.KeyOf(t, dir)[1]), harness.TestSecretKey} {
		h := faultyStore(t, harness.Body(400, "application/json",
			fmt.Sprintf(`{"__type":"AccessDeniedException","message":%q}`, secret)))
		harness.Wants(t, h.run(failed, "status", dir), redact.Placeholder)
		leaktest.WantNone(t, h.printed.String(), secret)
	}
}

func TestStatus_FailedCallNamesTheCustomEndpoint(t *testing.T) {
	for _, body := range []string{"<Error><Code>BadRequest</Code></Error>", `{"__type":"AccessDeniedException"}`} {
		h := faultyStore(t, harness.Body(400, "application/json", body))
		host := strings.TrimPrefix(h.env[0], "AWS_ENDPOINT_URL=http://")
		harness.Wants(t, h.run(failed, "status", t.TempDir()), "endpoint "+host+" (set in AWS_ENDPOINT_URL)")
	}
}

func TestStatus_PlaceholderDoesNotHideTheDeploymentID(t *testing.T) {
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	store := filepath.Join(t.TempDir(), wirecerttest.Deployment+".json")
	must(t, os.WriteFile(store, []byte("placeholder for "+wirecerttest.Deployment), 0o600))
	h := &hosts{t: t, store: "file=" + store}
	harness.Wants(t, h.run(failed, "status", dir), store)
	harness.WantsNot(t, h.printed.String(), redact.Placeholder)
}

func TestAdopt_StopsAtSignalOrTimeoutAndReleasesLock(t *testing.T) {
	dir, started := t.TempDir(), make(chan *os.Process, 1)
	must(t, os.WriteFile(wirecert.LockPath(dir), nil, 0o600)) // so that adopt locks before it reads
	h := faultyStore(t, func(_ http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		(<-started).Signal(syscall.SIGTERM)
		<-r.Context().Done()
	})
	cmd := h.command("adopt", dir)
	cmd.Stderr = &h.printed
	must(t, cmd.Start())
	started <- cmd.Process
	err := cmd.Wait()
	if cmd.ProcessState.ExitCode() != 1 {
		t.Errorf("got %v, want exit status 1", err)
	}
	harness.Wants(t, h.printed.String(), "interrupted", "Nothing was written")
	lock, err := wirecert.Lock(t.Context(), dir, 0)
	must(t, err)
	defer lock.Release()
	harness.Wants(t, h.run(failed, "adopt", dir, "--timeout", "100ms"), "timed out")
}

func TestStatus_ExplainsMissingShellOrSlowCredentialProcess(t *testing.T) {
	h := faultyStore(t, http.NotFound)
	h.env = append(h.env, "AWS_ACCESS_KEY_ID=", "AWS_SECRET_ACCESS_KEY=", "AWS_CONFIG_FILE="+
		connecttest.WriteFile(t, t.TempDir(), "config", "[default]\ncredential_process = sleep 30"))
	harness.Wants(t, h.run(failed, "status", t.TempDir()), "not on PATH")
	h.env = append(h.env, "PATH="+os.Getenv("PATH"))
	harness.Wants(t, h.run(failed, "status", t.TempDir(), "--timeout", "500ms"), "see --timeout")
}

func TestAdopt_DefaultsToRegionFromInstanceMetadata(t *testing.T) {
	metadata := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("X-Aws-Ec2-Metadata-Token-Ttl-Seconds", "60")
		fmt.Fprintf(w, `{"region":%q}`, harness.TestRegion)
	}))
	defer metadata.Close()
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.PublishTo(c.Parameter(), dir)
	h := awsHosts(t, c, harness.InParameterStore)
	h.env = append(h.env, "AWS_EC2_METADATA_SERVICE_ENDPOINT="+metadata.URL,
		"AWS_EC2_METADATA_DISABLED=false")
	h.run(changed, "adopt", t.TempDir(), "--region=")
}

// A store that was rolled back looks the same as a store that has not received the rotation yet.
func TestCommands_ExplainHowToKeepOrUndoUnpublishedRotation(t *testing.T) {
	for _, direction := range []string{"keep", "undo"} {
		f := harness.NewFleet(t)
		dir, _ := f.Publisher()
		h := &hosts{t: t, store: "file=" + f.Store}
		h.run(changed, "adopt", dir) // installs deployment-id
		wanted := f.Local(dir)
		f.Rotate(dir)
		for command, status := range map[string]int{"adopt": 1, "status": 2} {
			if lines := printed.Parse(exitsWith(t, status, h.command(command, dir))).Lines; !slices.Equal(lines, []string{"publish"}) {
				t.Errorf("%s offers %q, want a publish without a consent", command, lines)
			}
		}
		if direction == "keep" {
			wanted = f.Local(dir)
			h.run(changed, "publish", dir)
		} else {
			flags, _ := h.withConsent(dir, target(wanted, "none")...)
			h.run(changed, "restore", dir, flags...)
		}
		h.run(unchanged, "status", dir, "--fingerprint", wanted)
	}
}
