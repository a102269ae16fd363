//go:build linux

package authority_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// awkwardFleet has paths that need quoting and are longer than a terminal line.
func awkwardFleet(t *testing.T) (f *harness.Fleet, dir string) {
	t.Helper()
	root := filepath.Join(t.TempDir(), "it's $HOME & a name that Terraform would wrap")
	prepare(t, os.Mkdir(root, 0o700))
	f = harness.NewFleet(t)
	f.Store = filepath.Join(root, "published copy.json")
	return f, filepath.Join(root, "two words")
}

func runInShell(t *testing.T, script string) {
	t.Helper()
	shell := exec.CommandContext(t.Context(), "sh", "-ec", script)
	shell.Dir = t.TempDir()
	if output, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, output)
	}
}

func TestAccPastedRemedy_RepairsHost(t *testing.T) {
	t.Parallel()
	f, dir := awkwardFleet(t)
	s := harness.NewSession(t, f.Config("~/two words", ""), "HOME="+filepath.Dir(dir))
	s.Apply(0)

	prepare(t, os.Chmod(filepath.Join(dir, "ca", "ca.key"), 0o644))
	runInShell(t, harness.Pasted(t, s.Plan(harness.Refused), "chmod 600"))

	prepare(t, os.Remove(filepath.Join(dir, "deployment-id")), os.Chmod(f.Store, 0o644))
	output := s.Plan(harness.Empty)
	runInShell(t, harness.Pasted(t, output, "echo ")+harness.Pasted(t, output, "chmod 600"))
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
}

func TestAccPastedRemedy_ChownFixesOwnership(t *testing.T) {
	programs.RequireRoot(t)
	t.Parallel()
	f, dir := awkwardFleet(t)
	key := filepath.Join(dir, "ca", "ca.key")
	s := harness.NewSession(t, f.Config(dir, ""))
	// The test machine has no user billet.
	runInShell(t, strings.Replace(harness.Pasted(t, s.Apply(0), "chown -R"), "billet:", "nobody:", 1))
	if uid, _, err := safefile.Owner(key); err != nil || uid == 0 {
		t.Fatalf("root still owns the key: %v", err)
	}
	prepare(t, os.Chown(key, 0, 0))
	runInShell(t, harness.Pasted(t, s.Plan(harness.Empty), "chown --reference"))
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")

	prepare(t, os.Chown(key, 0, 0), os.Chmod(key, 0o644))
	refusal := s.Plan(harness.Refused)
	runInShell(t, harness.Pasted(t, refusal, "chown --reference")+harness.Pasted(t, refusal, "chmod 600"))
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
}

func TestAccPastedRemedy_ConsentSelectsAuthority(t *testing.T) {
	t.Parallel()
	for _, argument := range []string{"allow_replacing_local", "allow_replacing_published"} {
		t.Run(argument, func(t *testing.T) {
			f, dir := awkwardFleet(t)
			local := f.Mint(dir, wirecerttest.Options{})
			s := harness.NewSession(t, f.Config(dir, ""))
			s.Apply(0)
			_, want := f.Publisher()
			refusal := s.Plan(harness.Refused)
			harness.Wants(t, refusal, "This host: "+local, "Published: "+want)
			offered := printed.Parse(refusal)
			s.Configure(f.Config(dir, strings.Join(offered.Lines, "\n")))
			harness.Wants(t, s.Plan(harness.Refused), "The consents contradict each other")
			s.Configure(f.Config(dir, offered.Line(t, argument)))
			s.Apply(0)
			if argument == "allow_replacing_published" {
				want = local
			}
			if got := s.Attributes(harness.Authority)["fingerprint"]; got != want {
				t.Errorf("accepted %v, want %s", got, want)
			}
		})
	}
}

func TestAccTeardownAdvice_EmptiesState(t *testing.T) {
	t.Parallel()
	guide := manual.Guide(t, "ca-repair").Text
	corrupt := func(path string) error { return os.WriteFile(path, []byte("{"), 0o600) }
	for name, c := range map[string]struct {
		policy, command string
		storeOnly       bool
		damage          func(store, dir string) error
	}{
		"unreadable host": {policy: "retain", command: "terraform destroy -refresh=false",
			damage: func(_, dir string) error { return corrupt(filepath.Join(dir, "ca", "ca.crt")) }},
		"unreadable store": {policy: "delete_published", command: "terraform state rm", storeOnly: true,
			damage: func(store, _ string) error { return corrupt(store) }},
		"host and store gone": {policy: "delete_published", command: "terraform destroy -refresh=false",
			damage: func(store, dir string) error {
				return errors.Join(os.Remove(store), os.RemoveAll(dir))
			}},
	} {
		t.Run(name, func(t *testing.T) {
			f, dir := awkwardFleet(t)
			stateDir := dir
			if c.storeOnly {
				stateDir = ""
			}
			s := harness.NewSession(t,
				omitStateDir(f.Config(stateDir, fmt.Sprintf("deletion_policy = %q", c.policy))))
			s.Apply(0)
			prepare(t, c.damage(f.Store, dir))
			wantDestroyAdvice(t, s.Run(harness.Refused, "destroy", "-auto-approve"))
			harness.Wants(t, guide, c.command)
			fill := strings.NewReplacer("state rm", "state rm "+harness.Authority, "destroy", "destroy -auto-approve")
			s.Run(0, strings.Fields(fill.Replace(c.command))[1:]...)
			if s.Attributes(harness.Authority) != nil {
				t.Error("the resource is still in state")
			}
		})
	}
}

func TestAccConsent_SaysThatIgnoreChangesHidesIt(t *testing.T) {
	t.Parallel()
	harness.Wants(t, manual.Guide(t, "ca-repair").At("update-terraform").Text, "ignore_changes")
	const ignoreAll = "\nlifecycle {\n ignore_changes = all\n}"
	for consent, given := range map[string]situation{
		"allow_replacing_local":     {serving: "NEW", store: "NEW"},
		"allow_replacing_published": {serving: "NEW+OLD", standby: "NEW+OLD", store: "OLD"},
		"publish_rotations":         {serving: "NEW+OLD", standby: "NEW+OLD", store: "OLD"},
	} {
		t.Run(consent, func(t *testing.T) {
			t.Parallel()
			s := newScene(t, given)
			configure := func(arguments string) {
				if given.standby == "" {
					s.Configure(omitStateDir(s.fleet.Config("", arguments)))
				} else {
					s.Configure(s.fleet.Config(s.standby, arguments))
				}
			}
			line := printed.Parse(s.Plan(harness.Refused)).Line(t, consent)
			configure(line + ignoreAll)
			harness.Wants(t, printed.Parse(s.Plan(harness.Refused)).Section(t).Text, "(#update-terraform)")
			configure(line)
			s.Apply(0)
			configure(ignoreAll)
			s.Plan(harness.Empty)
		})
	}
}
