package hostcmd_test

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// adoptWaiting runs adopt --wait. Whenever adopt reports a missing prerequisite, adoptWaiting runs
// the step of that name.
func (h *hosts) adoptWaiting(dir string, steps map[string]func()) {
	h.t.Helper()
	cmd := h.command("adopt", dir, "--wait", "--timeout=60")
	stderr, err := cmd.StderrPipe()
	must(h.t, err)
	must(h.t, cmd.Start())
	for lines := bufio.NewScanner(io.TeeReader(stderr, &h.printed)); lines.Scan(); {
		progress, _, _ := strings.Cut(lines.Text(), ":")
		missing := strings.TrimPrefix(progress, "Waiting for ")
		if step := steps[missing]; step != nil {
			step()
			delete(steps, missing)
		}
	}
	if err := cmd.Wait(); err != nil || len(steps) > 0 {
		h.t.Fatalf("%v, with %d steps left:\n%s", err, len(steps), &h.printed)
	}
}

func TestAdoptWait_WaitsForCredentialsNetworkAndAuthority(t *testing.T) {
	t.Parallel()
	c, home := harness.NewCloud(t), t.TempDir()
	source, _ := c.Publisher()
	h := awsHosts(t, c, harness.InParameterStore)
	h.env = append(h.env, "AWS_ACCESS_KEY_ID=", "AWS_SECRET_ACCESS_KEY=", "AWS_MAX_ATTEMPTS=1",
		"AWS_SHARED_CREDENTIALS_FILE="+filepath.Join(home, "credentials"))
	c.Proxy.Inject(moto.LoseRequest("GetParameter", 0))
	h.adoptWaiting(t.TempDir(), map[string]func(){
		"AWS credentials": func() {
			connecttest.WriteFile(t, home, "credentials",
				"[default]\naws_access_key_id = AKIDHOST\naws_secret_access_key = "+harness.TestSecretKey)
		},
		"the network":                   func() { c.Proxy.Heal(); c.Proxy.Inject(moto.Deny("GetParameter")) },
		"permission to read the store":  c.Proxy.Heal,
		"the authority to be published": func() { c.PublishTo(c.Parameter(), source) },
	})
}

func TestAdoptWait_WaitsForInstanceMetadata(t *testing.T) {
	t.Parallel()
	var up atomic.Bool
	metadata := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !up.Load() {
			panic(http.ErrAbortHandler)
		}
		w.Header().Set("X-Aws-Ec2-Metadata-Token-Ttl-Seconds", "60")
		fmt.Fprintf(w, `{"region":%q}`, harness.TestRegion)
	}))
	defer metadata.Close()
	c := harness.NewCloud(t)
	source, _ := c.Publisher()
	c.PublishTo(c.Parameter(), source)
	h := awsHosts(t, c, harness.InParameterStore)
	h.env = append(h.env, "AWS_EC2_METADATA_SERVICE_ENDPOINT="+metadata.URL, "AWS_EC2_METADATA_DISABLED=false")
	h.flags = []string{"--region="}
	h.adoptWaiting(t.TempDir(), map[string]func(){"the network": func() { up.Store(true) }})
}

func TestAdoptWait_WaitsForShareToBeMounted(t *testing.T) {
	t.Parallel()
	f, share := harness.NewFleet(t), filepath.Join(t.TempDir(), "share")
	f.Publisher()
	h := &hosts{t: t, store: "file=" + filepath.Join(share, filepath.Base(f.Store))}
	h.adoptWaiting(t.TempDir(), map[string]func(){
		"the store's directory": func() { must(t, os.Rename(filepath.Dir(f.Store), share)) },
	})
}

func TestAdoptWait_EndsAtTheTimeoutOrARefusal(t *testing.T) {
	f, dir, foreign, misnamed := harness.NewFleet(t), t.TempDir(), t.TempDir(), t.TempDir()
	h := &hosts{t: t, store: "file=" + f.Store}
	untouched := harness.Untouched(t, dir)
	harness.Wants(t, h.run(failed, "adopt", dir, "--wait", "--timeout=1"),
		"timed out", "still waiting for the authority", "Check --deployment and --state-dir, then --store")
	untouched()

	h.printed.Reset()
	h.flags = []string{"--wait", "--timeout=20"}
	connecttest.WriteFile(t, misnamed, "deployment-id", strings.Repeat("ab", 16))
	harness.Wants(t, h.run(failed, "adopt", misnamed), "Host's ID:")
	harness.Wants(t, h.run(failed, "adopt", dir, "--store=ssm_parameter=/billet", "--region="), "no region")
	f.Publisher()
	f.Mint(foreign, wirecerttest.Options{})
	harness.Wants(t, h.run(failed, "adopt", foreign), "different authorities")
	harness.Wants(t, h.run(failed, "adopt", dir, "--fingerprint", f.Local(foreign)), "expected fingerprint")
	must(t, os.WriteFile(f.Store, []byte("damaged"), 0o600))
	harness.Wants(t, h.run(failed, "adopt", dir), "cannot be read")
	harness.WantsNot(t, h.printed.String(), "Waiting for")
}
