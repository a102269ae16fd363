package authority_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// placeResource returns terraform_data.place, whose output is value. A new trigger replaces the
// resource, which makes the output unknown in the plan.
func placeResource(trigger, value string) string {
	return fmt.Sprintf("resource \"terraform_data\" \"place\" {\n  triggers_replace = %q\n  input = %q\n}\n",
		trigger, value)
}

// withPlace replaces a string literal in the configuration by the output of terraform_data.place.
func withPlace(config, text string) string {
	return strings.Replace(config, fmt.Sprintf("%q", text), "terraform_data.place.output", 1)
}

// The unknown value turns out to be unchanged, so nothing is replaced, deleted or created.
func TestAccWireAuthority_UnknownLocationCausesNoReplacement(t *testing.T) {
	t.Parallel()
	for _, argument := range []string{"deployment", "state_dir", "path"} {
		t.Run(argument, func(t *testing.T) {
			f := harness.NewFleet(t)
			dir := f.Host()
			text := map[string]string{"deployment": wirecerttest.Deployment, "state_dir": dir,
				"path": f.Store}[argument]
			config := withPlace(f.Config(dir, `deletion_policy = "delete_published"`), text)
			s := harness.NewSession(t, placeResource("one", text)+config)
			s.Apply(0)
			untouched := harness.Untouched(t, dir, filepath.Dir(f.Store))
			s.Configure(placeResource("two", text) + config)
			harness.Wants(t, s.Plan(harness.Changes), "Plan: 1 to add, 1 to change, 1 to destroy",
				"The plan assumes")
			s.ApplySaved(0)
			untouched()
			s.Plan(harness.Empty)
		})
	}
}

// An apply that finds a different state directory stops, and the next plan shows the replacement.
func TestAccWireAuthority_ApplyStopsIfUnknownStateDirDiffers(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, other := f.Host(), f.Host()
	config := withPlace(f.Config(dir, ""), dir)
	s := harness.NewSession(t, placeResource("one", dir)+config)
	s.Apply(0)
	untouched := harness.Untouched(t, dir, filepath.Dir(f.Store), other)
	s.Configure(placeResource("two", other) + config)
	harness.Wants(t, s.Apply(harness.Refused), "Replacement requires a refreshed plan",
		"Nothing was written.")
	untouched()
	harness.Wants(t, s.Plan(harness.Changes), "must be replaced")
}

// A rename or a new for_each without a moved block destroys one instance and creates a second
// instance.
func TestAccWireAuthority_RenameWithoutMovedBlockDeletesNothing(t *testing.T) {
	t.Parallel()
	const policy = `deletion_policy = "delete_published"`
	for name, change := range map[string]func(config string) string{
		"a rename to a later name": func(c string) string {
			return strings.Replace(c, `"test"`, `"zest"`, 1)
		},
		"a rename to an earlier name": func(c string) string {
			return strings.Replace(c, `"test"`, `"best"`, 1)
		},
		"for_each": func(c string) string {
			return strings.Replace(c, "deployment =", "for_each = toset([\"a\"])\n  deployment =", 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, f, dir := harness.Published(t, policy)
			untouched := harness.Untouched(t, dir, filepath.Dir(f.Store))
			s.Configure(change(f.Config(dir, policy)))
			harness.Wants(t, s.Plan(harness.Refused), "Plan deletes an object that is still in use", "moved block")
			untouched()
		})
	}
}

// A failed provisioner taints the resource. A refreshed plan refuses the replacement. A plan
// without a refresh cannot detect the conflict, so the apply skips the deletion and the new
// instance keeps the published copy.
func TestAccWireAuthority_TaintKeepsAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	config := f.Config(dir, `deletion_policy = "delete_published"`)
	s := harness.NewSession(t, config)
	s.Apply(0)
	fingerprint := f.Local(dir)
	s.Run(0, "taint", harness.Authority)
	harness.Wants(t, s.Plan(harness.Refused), "Plan deletes an object that is still in use", "untaint")
	out := s.Run(0, "apply", "-auto-approve", "-refresh=false")
	harness.Wants(t, out, "Deletion skipped", "the replacement adopts it")
	if f.Local(dir) != fingerprint {
		t.Error("another authority was made")
	}
	s.Plan(harness.Empty)
	if now := s.Attributes(harness.Authority)["published_fingerprint"]; now != fingerprint {
		t.Errorf("published is %v", now)
	}
}

// The host has lost its state directory, so the replacement must adopt the published authority.
func TestAccWireAuthority_TaintOnWipedHostAdoptsInsteadOfMinting(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, `deletion_policy = "delete_published"`)
	fingerprint := f.Local(dir)
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	s.Run(0, "taint", harness.Authority)
	s.Run(0, "apply", "-auto-approve", "-refresh=false")
	if now := f.Local(dir); now != fingerprint {
		t.Errorf("the host holds %s, not %s", now, fingerprint)
	}
}

// A new state_dir replaces the resource. The new path names the same store, so the run would delete
// the copy that the replacement needs.
func TestAccWireAuthority_EquivalentFilePathsAreOneStore(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, other := f.Host(), f.Host()
	config := f.Config(dir, `deletion_policy = "delete_published"`)
	s := harness.NewSession(t, config)
	s.Apply(0)
	untouched := harness.Untouched(t, dir, filepath.Dir(f.Store), other)
	respelt := filepath.Dir(f.Store) + "/.//" + filepath.Base(f.Store)
	link := filepath.Join(filepath.Dir(other), "link")
	if err := os.Symlink(filepath.Dir(f.Store), link); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{respelt, filepath.Join(link, filepath.Base(f.Store))} {
		s.Configure(strings.Replace(strings.Replace(config, f.Store, path, 1), dir, other, 1))
		harness.Wants(t, s.Plan(harness.Refused), "Plan deletes an object that is still in use")
	}
	untouched()
}

// A symbolic link and its target are the same directory. The change is an update, so that the state
// stores the new path and the link can be removed.
func TestAccWireAuthority_SymlinkToStateDirCausesNoReplacement(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	link := dir + "-link"
	if err := os.Symlink(dir, link); err != nil {
		t.Fatal(err)
	}
	f.Mint(dir, wirecerttest.Options{})
	s := harness.NewSession(t, f.Config(link, `deletion_policy = "delete_published"`))
	s.Apply(0)
	s.Configure(f.Config(dir, `deletion_policy = "delete_published"`))
	harness.Wants(t, s.Apply(0), "0 added, 1 changed, 0 destroyed")
	if err := os.Remove(link); err != nil {
		t.Fatal(err)
	}
	s.Plan(harness.Empty)
}

// Host A's consent stays in the configuration, but has no effect after host B publishes its
// authority again.
func TestAccWireAuthority_ConsentWorksOnlyOnce(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	a, b := f.Host(), f.Host()
	mine, other := f.Mint(a, wirecerttest.Options{}), f.Mint(b, wirecerttest.Options{})
	f.Publish(b)
	consent := fmt.Sprintf("allow_replacing_published = %q", other)
	s := harness.NewSession(t, f.Config(a, consent))
	harness.Wants(t, s.Apply(0), "Authority will be replaced", other)
	s.Plan(harness.Empty)
	f.Publish(b)
	harness.Wants(t, s.Plan(harness.Refused), "Refusing to choose between two authorities",
		"Spent consent:", other+"#2")
	s.Configure(f.Config(a, fmt.Sprintf("allow_replacing_published = %q", other+"#2")))
	s.Apply(0)
	if now := f.Local(a); now != mine {
		t.Errorf("the host holds %s", now)
	}
	s.Plan(harness.Empty)
}

func TestAccWireAuthority_ValidateRefusesStoreInsideStateDir(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	for _, name := range []string{"deployment-id", "ca/ca.key", "ca/x.json"} {
		f.Store = filepath.Join(dir, name)
		s := harness.NewSession(t, f.Config(dir, ""))
		harness.Wants(t, s.Run(harness.Refused, "validate"), "The store is inside the state directory")
	}
}

// The error must not quote the value, which may be a pasted key.
func TestAccWireAuthority_ValidateRefusesInvalidStateDir(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	for _, dir := range []string{"/", "relative", "/x\n", "/x\u200by", "-----BEGIN EC PRIVATE KEY-----\nMHcCAQEE"} {
		s := harness.NewSession(t, f.Config(dir, ""))
		said := s.Run(harness.Refused, "validate")
		harness.Wants(t, said, "with "+harness.Authority, "state_dir") // not a syntax error
		harness.WantsNot(t, said, "MHcCAQEE")
	}
}

// Publishing the same authority again changes only the time, so the saved plan is still valid.
func TestAccWireAuthority_SavedCreateSurvivesRepublishOfSameAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, b := f.Host(), f.Host()
	f.Mint(b, wirecerttest.Options{})
	f.Publish(b)
	s := harness.NewSession(t, f.Config(dir, ""))
	s.Plan(harness.Changes)
	if err := os.Remove(f.Store); err != nil {
		t.Fatal(err)
	}
	f.Publish(b)
	s.ApplySaved(0)
	if f.Local(dir) != f.Local(b) {
		t.Error("something else was adopted")
	}
}

func TestAccWireAuthority_ImportPlansEmptyForEquivalentSpellings(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	respelt := filepath.Dir(dir) + "/./" + filepath.Base(dir)
	for name, config := range map[string]string{
		"as imported": f.Config(dir, ""),
		"timeouts":    f.Config(dir, "timeouts = {}"),
		"respelt":     strings.Replace(f.Config(respelt, ""), f.Store, filepath.Dir(f.Store)+"//"+filepath.Base(f.Store), 1),
	} {
		t.Run(name, func(t *testing.T) {
			imported(t, config, fmt.Sprintf("deployment=%s,state_dir=%s,file=%s", wirecerttest.Deployment, dir, f.Store))
		})
	}
}

// A different host's authority is never deleted. Both the plan and the apply of a destroy refuse.
func TestAccWireAuthority_DestroyRefusesToDeleteUnacceptedAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, b := f.Host(), f.Host()
	config := f.Config(dir, `deletion_policy = "delete_published"`)
	s := harness.NewSession(t, config)
	s.Apply(0)
	f.Mint(b, wirecerttest.Options{})
	f.Publish(b)
	before := harness.Tree(t, dir, filepath.Dir(f.Store))
	// Terraform 1.11 plans a removed resource from the state before the refresh, so only the apply
	// refuses. Other versions plan from the refreshed state, and refuse during the plan.
	s.Configure("")
	harness.Wants(t, s.Apply(harness.Refused), "Refusing to delete an authority that was not accepted", "Nothing was written.")
	s.Configure(config)
	s.Apply(0, "-refresh-only")
	s.Configure("")
	harness.Wants(t, s.Plan(harness.Refused), "Refusing to delete an authority that was not accepted", "terraform state rm")
	if harness.Tree(t, dir, filepath.Dir(f.Store)) != before {
		t.Error("something was written")
	}
}

// If only one side has retired the previous authority, the plan refuses and shows the remedy and
// the consent.
func TestAccWireAuthority_RefusesRetirementOnOneSideOnly(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, b := f.Host(), f.Host()
	s := harness.NewSession(t, f.Config(dir, ""))
	s.Apply(0)
	old, now := f.Rotate(dir)
	s.Configure(f.Config(dir, "publish_rotations = true"))
	s.Apply(0)
	// A second host adopts both authorities, retires the old authority and publishes. The first host
	// still presents the old authority.
	other := harness.NewSession(t, f.Config(b, ""))
	other.Apply(0)
	f.Retire(b)
	other.Apply(0)
	other.Plan(harness.Empty)
	harness.Wants(t, s.Plan(harness.Refused), "Host still presents a retired authority",
		"Only if no node still uses the retired authority", "allow_replacing_local")
	// A resource whose state never recorded the previous authority must not drop that authority from
	// the store.
	f.Publish(dir)
	fresh := harness.NewSession(t, f.Config(b, ""))
	harness.Wants(t, fresh.Plan(harness.Refused), "Refusing to drop a published previous authority", old)
	f.Retire(dir)
	s.Apply(0)
	s.Plan(harness.Empty)
	if f.Local(dir) != now {
		t.Error("another authority")
	}
}
