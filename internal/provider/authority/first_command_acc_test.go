//go:build linux

package authority_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

var fingerprintRow = regexp.MustCompile(`^ +(Accepted|This host|Published): `)

// firstPasted returns the first indented paragraph of a message that is neither Terraform's source
// excerpt nor a table of fingerprints, or "".
func firstPasted(output string) string {
	if _, failure, found := strings.Cut(output, "Error:"); found {
		output = failure
	}
	for paragraph := range strings.SplitSeq(output, "\n\n") {
		if strings.HasPrefix(paragraph, paste.Indent) && !fingerprintRow.MatchString(paragraph) {
			return strings.TrimSpace(paragraph)
		}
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
	shell := programs.Command(t, "bash", "-c", fmt.Sprintf(`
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
	name string
	// accepted is the content of every host and of the store at the last apply. The default is OLD.
	accepted string
	// serving is the content of the controller that the nodes are connected to. standby is the content
	// of the resource's state_dir, or "" if the resource has none.
	serving, standby, store string
	// restores means that the first command publishes the serving controller's authority. Otherwise
	// the command must change nothing.
	restores bool
}

var situations = map[string][]situation{
	"Published authority is not the accepted authority": {
		{name: "overwritten", serving: "OLD", store: "OTHER", restores: true},
		{name: "overwritten during a rotation", serving: "NEW+OLD", store: "OTHER", restores: true},
		{name: "rolled back by mistake", accepted: "NEW", serving: "NEW", store: "OLD", restores: true},
		{name: "rotated and retired", serving: "NEW", store: "NEW"},
		{name: "rotated twice", serving: "OTHER+NEW", store: "OTHER+NEW"},
		{name: "rotation undone", accepted: "NEW+OLD", serving: "OLD", store: "OLD"},
	},
	"Published authority is missing": {
		{name: "deleted", serving: "OLD", store: wiped},
		{name: "deleted after a rotation", serving: "NEW", store: wiped},
	},
	"Refusing to choose between two authorities": {
		{name: "store overwritten", serving: "OLD", standby: "OLD", store: "OTHER"},
		{name: "standby overwritten", serving: "OLD", standby: "OTHER", store: "OLD"},
		{name: "standby missed a rotation", serving: "NEW", standby: "OLD", store: "NEW"},
		{name: "both overwritten", serving: "OLD", standby: "NEW", store: "OTHER", restores: true},
	},
	"Accepted authority is missing from this host": {
		{name: "store overwritten", serving: "OLD", standby: wiped, store: "OTHER", restores: true},
		{name: "rotated and retired", serving: "NEW", standby: wiped, store: "NEW"},
		{name: "standby minted", serving: "OLD", standby: "OTHER", store: wiped},
	},
	"Refusing to replace the published authority": {
		{name: "rotation not published", serving: "NEW+OLD", standby: "NEW+OLD", store: "OLD"},
		{name: "rotation undone elsewhere", accepted: "NEW+OLD", serving: "OLD", standby: "NEW+OLD", store: "OLD"},
	},
	"Refusing to replace the local authority": {
		{name: "rotated", serving: "NEW+OLD", standby: "OLD", store: "NEW+OLD"},
		{name: "undone except in the store", serving: "OLD", standby: "OLD", store: "NEW+OLD"},
	},
	"Host and store hold different certificates": {
		{name: "reissued", serving: "REISSUED", standby: "OLD", store: "REISSUED"},
		{name: "store is stale", serving: "REISSUED", standby: "REISSUED", store: "OLD"},
	},
	"Host still presents a retired authority": {
		{name: "retired", accepted: "NEW+OLD", serving: "NEW", standby: "NEW+OLD", store: "NEW"},
		{name: "retired only in the store", accepted: "NEW+OLD", serving: "NEW+OLD", standby: "NEW+OLD", store: "NEW"},
	},
	"Refusing to drop a published previous authority": {
		{name: "nodes need it", accepted: "NEW", serving: "NEW+OLD", standby: "NEW", store: "NEW+OLD"},
		{name: "store rolled back", accepted: "NEW", serving: "NEW", standby: "NEW", store: "NEW+OLD"},
	},
	"Refusing to bring back a retired authority": {
		{name: "nodes need it", accepted: "NEW", serving: "NEW+OLD", standby: wiped, store: "NEW+OLD"},
		{name: "store rolled back", accepted: "NEW", serving: "NEW", standby: wiped, store: "NEW+OLD"},
	},
	"Refusing to mint: the accepted authority is gone": {
		{name: "disks not mounted", serving: "OLD", standby: wiped, store: wiped},
	},
	"Refusing to mint: this host lost its authority": {
		{name: "files deleted", serving: "OLD", standby: lost, store: wiped},
	},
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
	if prepare(t, os.RemoveAll(s.fleet.Store)); given.store != wiped {
		s.fleet.Publish(s.pairs.install(t, s.fleet.Host(), given.store))
	}
}

// follow pastes the first command of a message where the message appeared, and then on the serving
// controller. The hosts' keys never change, and the store's keys only if restores is set.
func (s scene) follow(t *testing.T, message string, restores bool) {
	t.Helper()
	defer harness.Untouched(t, filepath.Join(s.serving, "ca"), filepath.Join(s.standby, "ca"))()
	storeUntouched := harness.Untouched(t, s.fleet.Store)
	command := firstPasted(message)
	switch {
	case command == "terraform plan":
		_, err := s.Terraform().RunRecorded(t.Context(), "plan")
		prepare(t, err)
	case strings.HasPrefix(command, "terraform-provider-billet "):
		on := func(dir string) string {
			return runPasted(t, noAWS, strings.NewReplacer("/var/lib/billet/server", paste.Quote(dir),
				paste.Quote(s.standby), paste.Quote(dir)).Replace(command))
		}
		on(s.standby)
		storeUntouched()
		harness.Wants(t, on(s.serving), s.fleet.Local(s.serving))
	default:
		t.Fatalf("the first command is %q in:\n%s", command, message)
	}
	if !restores {
		storeUntouched()
	} else if document, err := os.ReadFile(s.fleet.Store); !strings.Contains(string(document), s.fleet.Local(s.serving)) {
		t.Errorf("the store lacks the serving controller's authority (%v) after %s", err, command)
	}
}

// Each situation is met by the host commands and then by a plan.
func TestAccRefusal_FirstCommandKeepsTheAuthorityInUse(t *testing.T) {
	t.Parallel()
	for refusal, all := range situations {
		for _, given := range all {
			t.Run(refusal+"/"+given.name, func(t *testing.T) {
				t.Parallel()
				s := newScene(t, given)
				accepted := s.Attributes(harness.Authority)["fingerprint"]
				for _, name := range []string{"status", fmt.Sprint("status --fingerprint ", accepted)} {
					message := runPasted(t, noAWS, "terraform-provider-billet "+name+" "+paste.Command(
						"--deployment", wirecerttest.Deployment, "--state-dir", s.standby, "--store", "file="+s.fleet.Store))
					if given.standby != "" && firstPasted(message) != "" {
						s.follow(t, message, false)
					}
				}
				message := s.Plan(harness.Refused)
				harness.Wants(t, message, "Error: "+refusal)
				s.follow(t, message, given.restores)
			})
		}
	}
}

func TestAccRefusal_FirstCommandOfOtherRefusalsChangesNothing(t *testing.T) {
	t.Parallel()
	s := newScene(t, situation{serving: "NEW+OLD", standby: "NEW+OLD", store: wiped})
	host := func(arguments string) string {
		return runPasted(t, noAWS, "terraform-provider-billet "+arguments+" "+paste.Command(
			"--deployment", wirecerttest.Deployment, "--state-dir", s.standby, "--store", "file="+s.fleet.Store))
	}
	s.follow(t, host("publish --fingerprint "+s.pairs["OLD"].Fingerprint), false)

	s.arrange(t, situation{serving: "NEW", standby: "OLD", store: "NEW"})
	for _, arguments := range []string{"adopt", "publish", "adopt --fingerprint " + s.pairs["OLD"].Fingerprint} {
		s.follow(t, host(arguments), false)
	}
	s.follow(t, harness.NewSession(t, s.fleet.Config(s.standby, "")).Plan(harness.Refused), false)

	s.arrange(t, situation{serving: "NEW+OLD", standby: "OLD", store: "NEW+OLD"})
	s.Apply(0, "-refresh-only")
	for _, serving := range []string{"NEW+OLD", "OLD"} { // the store's last rotation stands, or was undone
		s.arrange(t, situation{serving: serving, standby: "OLD", store: wiped})
		message := s.Plan(harness.Refused)
		harness.Wants(t, message, "Refusing to publish a replaced authority")
		s.follow(t, message, false)
	}
}

func TestAccRefusal_HistoryOfAnAWSStoreIsNoRemedy(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		pairs, serving := newAuthorities(t), c.Host()
		c.PublishTo(p, pairs.install(t, serving, "OLD"))
		s := harness.NewSession(t, storeOnlyIn(c, p, ""))
		s.Apply(0)
		pasteKeeps := func(name string) {
			t.Helper()
			command := firstPasted(s.Plan(harness.Refused))
			printed := runPasted(t, c.Proxy.URL, strings.Replace(command, "/var/lib/billet/server", paste.Quote(serving), 1))
			if c.PublishedFingerprint(p) != pairs[name].Fingerprint {
				t.Errorf("the store does not hold %s after %s:\n%s", name, command, printed)
			}
		}
		c.PublishTo(p, pairs.install(t, c.Host(), "OTHER"))
		pasteKeeps("OLD")
		c.PublishTo(p, pairs.install(t, serving, "NEW+OLD"))
		c.PublishTo(p, pairs.install(t, serving, "NEW"))
		pasteKeeps("NEW")
	})
}

const standbyRegion = "us-east-2"

// moveToStandbyRegion accepts NEW, and then changes only the region that the store inherits from the
// provider. It returns the serving controller's state directory too.
func moveToStandbyRegion(t *testing.T, c *harness.Cloud, p harness.Place, pairs authorities) (*harness.Session, string) {
	t.Helper()
	serving := c.Host()
	c.PublishTo(p, pairs.install(t, serving, "NEW"))
	s := harness.NewSession(t, storeOnlyIn(c, p, ""))
	s.Apply(0)
	s.Configure(strings.Replace(storeOnlyIn(c, p, ""), harness.TestRegion, standbyRegion, 1))
	return s, serving
}

func TestAccRefusal_PublishCommandNamesThePlannedRegion(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		pairs := newAuthorities(t)
		s, serving := moveToStandbyRegion(t, c, p, pairs)
		command := harness.Pasted(t, errorOf(s.Plan(harness.Refused)), " publish ")
		harness.Wants(t, command, "--region "+standbyRegion)
		runPasted(t, c.Proxy.URL, strings.Replace(command, "/var/lib/billet/server", paste.Quote(serving), 1))
		s.Apply(0)
		if got := s.Attributes(harness.Authority)["published_fingerprint"]; got != pairs["NEW"].Fingerprint {
			t.Errorf("the new region holds %v, not the accepted authority", got)
		}
	})
}

// The other region may belong to a healthy environment, so only the guide offers to overwrite its store.
func TestAccRefusal_OtherRegionsAuthorityIsReplacedOnlyThroughTheGuide(t *testing.T) {
	t.Parallel()
	repair := manual.Guide(t, "ca-repair").Section("If every input is right").CodeWith("authority publish")
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		pairs := newAuthorities(t)
		s, serving := moveToStandbyRegion(t, c, p, pairs)
		place := map[string]string{harness.InSecretsManager: c.Name, harness.InParameterStore: c.Prefix}[p.Kind]
		runOn := func(stateDir, script string) {
			runPasted(t, c.Proxy.URL, `authority() { terraform-provider-billet "$@" `+paste.Command(
				"--region", standbyRegion, "--deployment", wirecerttest.Deployment, "--store", p.Kind+"="+place,
				"--state-dir", stateDir)+"; }\n"+script)
		}
		runOn(pairs.install(t, c.Host(), "OLD"), "authority publish")

		wantAdvice(t, []string{errorOf(s.Plan(harness.Refused))},
			[]string{harness.TestRegion, standbyRegion, "right workspace", `see "Resolve a refusal"`},
			"allow-replacing-published", "allow_replacing_local")
		runOn(serving, strings.NewReplacer("KEPT", pairs["NEW"].Fingerprint, "UNUSED", pairs["OLD"].Fingerprint).
			Replace(repair))
		s.Apply(0)
		s.Plan(harness.Empty)
		if got := s.Attributes(harness.Authority)["published_fingerprint"]; got != pairs["NEW"].Fingerprint {
			t.Errorf("the new region holds %v, not the accepted authority", got)
		}
	})
}

// Someone may have deleted the secret because its authority was retired.
func TestAccRefusal_RestoredSecretIsCheckedBeforeUse(t *testing.T) {
	t.Parallel()
	r, c, _ := adoptedSecret(t)
	deleteSecret(t, c, secretsmanager.DeleteSecretInput{})
	runPasted(t, c.Proxy.URL, firstPasted(r.Plan(harness.Refused)))
	r.Plan(harness.Empty)

	c.PublishTo(c.Secret(), newAuthorities(t).install(t, c.Host(), "OTHER"))
	deleteSecret(t, c, secretsmanager.DeleteSecretInput{})
	runPasted(t, c.Proxy.URL, firstPasted(r.Plan(harness.Refused)))
	harness.Wants(t, r.Plan(harness.Refused), publishedForeign)
}

func TestAccRefusal_FinishedInstallationIsCheckedBeforeUse(t *testing.T) {
	t.Parallel()
	s := newScene(t, situation{serving: "OLD", standby: "OTHER", store: wiped})
	prepare(t, os.Rename(filepath.Join(s.standby, "ca"), filepath.Join(s.standby, wirecert.StagingName)))
	defer harness.Untouched(t, s.fleet.Store)()
	runPasted(t, noAWS, firstPasted(s.Plan(harness.Refused)))
	harness.Wants(t, s.Apply(harness.Refused), "Accepted authority is missing", s.pairs["OTHER"].Fingerprint)
}

// A standby that missed the rotation could fill the store with the retired authority.
func TestAccRefusal_LostStoreIsFilledFromServingControllerAfterUnappliedRotation(t *testing.T) {
	t.Parallel()
	for _, serving := range []string{"NEW", "NEW+OLD"} {
		t.Run(serving, func(t *testing.T) {
			t.Parallel()
			s := newScene(t, situation{serving: serving, store: wiped})
			old, current := s.pairs["OLD"].Fingerprint, s.pairs["NEW"].Fingerprint
			onServing := func(arguments string) string {
				return runPasted(t, noAWS, "terraform-provider-billet "+arguments+" "+paste.Command(
					"--deployment", wirecerttest.Deployment, "--state-dir", s.serving, "--store", "file="+s.fleet.Store))
			}
			harness.Wants(t, s.Plan(harness.Refused), "publish from the controller that serves the nodes, and from no other host")
			harness.Wants(t, onServing("status"), "run publish on the controller that serves the nodes")
			refusal := onServing("publish --fingerprint " + old)
			harness.Wants(t, refusal, "the store is empty", "this host is the controller that serves the nodes")
			harness.WantsNot(t, refusal, "terraform plan")
			s.follow(t, refusal, false)
			harness.Wants(t, onServing(strings.TrimSpace(harness.Pasted(t, refusal, "publish --fingerprint"))), "Published: "+current)

			if serving == "NEW" { // nothing proves any more that NEW succeeded OLD
				consent := harness.Pasted(t, s.Plan(harness.Refused), "allow_replacing_local")
				s.Configure(omitStateDir(s.fleet.Config("", consent)))
			}
			s.Apply(0)
			if got := s.Attributes(harness.Authority)["fingerprint"]; got != current {
				t.Errorf("accepted %v, want %s", got, current)
			}
		})
	}
}

func TestAccRefusal_UnreadableStoreIsNotOfferedTheHostsAuthority(t *testing.T) {
	t.Parallel()
	s := newScene(t, situation{serving: "NEW", store: wiped})
	prepare(t, os.WriteFile(s.fleet.Store, []byte("{"), 0o600))
	refusal := runPasted(t, noAWS, paste.Command("terraform-provider-billet", "publish", "--state-dir", s.serving,
		"--deployment", wirecerttest.Deployment, "--store", "file="+s.fleet.Store, "--fingerprint", s.pairs["OLD"].Fingerprint))
	harness.Wants(t, refusal, "does not match the expected fingerprint")
	harness.WantsNot(t, refusal, "the store is empty")
	harness.WantsNot(t, refusal, "publish --fingerprint")
}
