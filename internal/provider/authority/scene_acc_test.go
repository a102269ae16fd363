//go:build linux

package authority_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// firstPasted returns the first line to paste in an error, or "".
func firstPasted(output string) string {
	if _, failure, found := strings.Cut(output, "Error:"); found {
		output = failure
	}
	if lines := printed.Parse(output).Lines; len(lines) > 0 {
		return lines[0]
	}
	return ""
}

// noAWS is the endpoint for a script that uses only a file store.
const noAWS = ""

// runPasted runs a script whose AWS requests all go to endpoint, and returns the output. The exit
// status is ignored, because the tests check the effect.
func runPasted(t *testing.T, endpoint, script string) string {
	t.Helper()
	if strings.Contains(script, "aws ") {
		programs.Require(t, "aws")
	}
	mirror, err := harness.BuiltProvider()
	prepare(t, err)
	// Older versions of the AWS CLI ignore AWS_ENDPOINT_URL.
	shell := programs.Command(t, "bash", "-c", programs.UserUmask+fmt.Sprintf(`
terraform-provider-billet() { %s "$@"; }
aws() { command aws --endpoint-url "$AWS_ENDPOINT_URL" "$@"; }
%s`, paste.Quote(acctest.ProviderBinary(mirror)), script))
	shell.Dir = t.TempDir()
	shell.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + shell.Dir, wirecert.HostRootVariable + "=" + shell.Dir,
		"AWS_ENDPOINT_URL=" + endpoint, "AWS_EC2_METADATA_DISABLED=true", "AWS_DEFAULT_REGION=" + harness.TestRegion,
		"AWS_ACCESS_KEY_ID=AKIDHOST", "AWS_SECRET_ACCESS_KEY=" + harness.TestSecretKey}
	output, err := shell.CombinedOutput()
	if shell.ProcessState == nil {
		t.Fatal(err)
	}
	return string(output)
}

// authorities holds key pairs by name. As in billet v0.3.24, no certificate names its predecessor.
type authorities map[string]wirecerttest.Pair

func newAuthorities(t *testing.T) authorities {
	t.Helper()
	all := authorities{}
	for _, name := range []string{"OLD", "NEW", "OTHER", "REISSUED"} {
		var options wirecerttest.Options
		if name == "REISSUED" {
			options.Key = all["OLD"].Key
		}
		pair, err := wirecerttest.NewPair(options)
		prepare(t, err)
		all[name] = pair
	}
	return all
}

// Contents of a state directory that has no authority.
const (
	wiped = "nothing"
	lost  = "only the marker"
)

// install gives a state directory the content CURRENT or CURRENT+PREVIOUS, and returns the directory.
func (a authorities) install(t *testing.T, dir, content string) string {
	t.Helper()
	prepare(t, os.RemoveAll(dir), os.MkdirAll(dir, 0o700))
	switch current, previous, rotating := strings.Cut(content, "+"); {
	case content == wiped:
	case content == lost:
		prepare(t, os.RemoveAll(filepath.Join(a.install(t, dir, "OLD"), "ca")))
	case rotating:
		prepare(t, wirecerttest.Write(dir, wirecerttest.Files(wirecerttest.Deployment, a[current], new(a[previous]))))
	default:
		prepare(t, wirecerttest.Write(dir, wirecerttest.Files(wirecerttest.Deployment, a[current], nil)))
	}
	prepare(t, os.WriteFile(filepath.Join(dir, "deployment-id"), []byte(wirecerttest.Deployment+"\n"), 0o600))
	return dir
}

// situation is a deployment after something has happened outside Terraform.
type situation struct {
	// accepted is the content of every host and of the store at the last apply. The default is OLD.
	accepted string
	// serving is the content of the controller that the nodes are connected to. standby is the content
	// of the resource's state_dir, or "" if the resource has none.
	serving, standby, store string
}

// scene is a situation that has been set up, with a file store.
type scene struct {
	*harness.Session
	fleet            *harness.Fleet
	pairs            authorities
	serving, standby string
}

func newScene(t *testing.T, given situation) scene {
	t.Helper()
	f, standby := awkwardFleet(t)
	s := scene{fleet: f, pairs: newAuthorities(t), serving: f.Host(), standby: standby}
	accepted := cmp.Or(given.accepted, "OLD")
	s.arrange(t, situation{serving: accepted, standby: accepted, store: accepted})
	if given.standby == "" {
		standby = ""
	}
	s.Session = harness.NewSession(t, omitStateDir(f.Config(standby, "")))
	s.Apply(0)
	s.arrange(t, given)
	return s
}

func (s scene) arrange(t *testing.T, given situation) {
	t.Helper()
	s.pairs.install(t, s.serving, given.serving)
	s.pairs.install(t, s.standby, cmp.Or(given.standby, wiped))
	prepare(t, os.RemoveAll(s.fleet.Store))
	if given.store != wiped {
		s.fleet.Publish(s.pairs.install(t, s.fleet.Host(), given.store))
	}
}
