package authority_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// If a replacement deleted the published copy, the nodes could be given a new authority.
func TestAccWireAuthority_ReplacementNeverDeletesPublishedCopy(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, `deletion_policy = "delete_published"`)
	want := f.Local(dir)
	untouched := harness.Untouched(t, dir, filepath.Dir(f.Store))
	harness.Wants(t, s.Run(harness.Refused, "apply", "-auto-approve", "-replace="+harness.Authority), "Plan deletes an object that is still in use",
		"Nothing was written")
	s.Configure(f.Config(f.Host(), `deletion_policy = "delete_published"`))
	harness.Wants(t, s.Plan(harness.Refused), "Plan deletes an object that is still in use",
		filepath.Base(f.Store)) // digits in the directory may match a key and be redacted
	untouched()
	// A different spelling of the directory is the same host.
	s.Configure(f.Config(dir+"/", `deletion_policy = "delete_published"`))
	s.Apply(0)
	s.Plan(harness.Empty)
	if f.Local(dir) != want {
		t.Error("the authority is another one")
	}
	s.Configure(f.Config(dir, ""))
	s.Apply(0)
	s.Apply(0, "-replace="+harness.Authority)
	s.Plan(harness.Empty)
	if f.Local(dir) != want {
		t.Error("the authority is another one after the replacement")
	}
}

// Terraform plans a replacement twice, and shows only the warnings of the first plan.
func TestAccWireAuthority_ReplacementPlanWarnsAboutItsCreate(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	s := harness.NewSession(t, f.Config(f.Host(), ""))
	s.Apply(0)
	s.Configure(f.Config(f.Host(), ""))
	harness.Wants(t, s.Plan(harness.Changes), "State directory was not found")
}

// Terraform plans a tainted resource as a create without prior state.
func TestAccWireAuthority_TaintNeedsConsentForDifferentAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, other := f.Host(), f.Host()
	s := harness.NewSession(t, f.Config(dir, ""))
	s.Apply(0)
	accepted := f.Local(dir)
	if err := errors.Join(os.RemoveAll(filepath.Join(dir, "ca")), os.Remove(f.Store)); err != nil {
		t.Fatal(err)
	}
	f.Mint(other, wirecerttest.Options{})
	f.Publish(other)
	s.Run(0, "taint", harness.Authority)
	harness.Wants(t, s.Plan(harness.Refused), "Accepted authority is missing from this host",
		f.Local(other), fmt.Sprintf("allow_replacing_local = %q", accepted))
	s.Configure(f.Config(dir, fmt.Sprintf("allow_replacing_local = %q", accepted)))
	s.Apply(0)
	if f.Local(dir) != f.Local(other) {
		t.Error("it was not adopted with consent")
	}
	// In the opposite direction, the host would publish a different authority.
	if err := errors.Join(os.RemoveAll(filepath.Join(dir, "ca")), os.Remove(f.Store)); err != nil {
		t.Fatal(err)
	}
	f.Mint(dir, wirecerttest.Options{})
	s.Run(0, "taint", harness.Authority)
	harness.Wants(t, s.Plan(harness.Refused), "Accepted authority is missing from this host",
		fmt.Sprintf("allow_replacing_published = %q", f.Local(other)))
}

// Without a refresh, the create cannot know about the accepted authority and mints. The apply must
// then report the new authority.
func TestAccWireAuthority_UnrefreshedReplacementReportsNewAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	s := harness.NewSession(t, f.Config(dir, "lifecycle { create_before_destroy = true }"))
	s.Apply(0)
	accepted := f.Local(dir)
	s.Run(0, "taint", harness.Authority)
	if err := errors.Join(os.RemoveAll(dir), os.Remove(f.Store)); err != nil {
		t.Fatal(err)
	}
	out := s.Apply(harness.Refused, "-refresh=false")
	harness.Wants(t, out, "Accepted key was replaced during apply", accepted, f.Local(dir))
	harness.WantsNot(t, out, "Nothing was written")
	s.Apply(0)
	s.Plan(harness.Empty)
}

// Neither resource finds an authority, so each resource would mint its own.
func TestAccWireAuthority_RefusesTwoMintsForOneDeployment(t *testing.T) {
	t.Parallel()
	f, other := harness.NewFleet(t), harness.NewFleet(t)
	two := strings.Replace(other.Config(other.Host(), ""), `"test"`, `"other"`, 1)
	harness.Wants(t, harness.NewSession(t, f.Config(f.Host(), "")+two).Plan(harness.Refused),
		"Plan may create two authorities for one deployment", "Nothing was written")
}

func TestAccWireAuthority_ReplacementReportsDeniedRead(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		read := map[string]string{harness.InSecretsManager: "GetSecretValue", harness.InParameterStore: "GetParameter"}[p.Kind]
		s := harness.NewSession(t, storeOnlyIn(c, p, ""))
		s.Apply(0)
		s.Plan(harness.Changes, "-replace="+harness.Authority)
		c.Proxy.Inject(moto.Deny(read))
		output := s.ApplySaved(harness.Refused)
		harness.Wants(t, output, "Error: The published authority cannot be read", "AccessDenied", read, "Nothing was written")
		harness.WantsNot(t, output, "changed since the plan")
		c.Proxy.Heal()
		s.Plan(harness.Empty)
	})
}

func TestAccWireAuthority_ReplacementReportsUnreadableHost(t *testing.T) {
	t.Parallel()
	s, _, dir := harness.Published(t, "")
	s.Plan(harness.Changes, "-replace="+harness.Authority)
	if err := os.WriteFile(filepath.Join(dir, "ca", "ca.crt"), []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	output := s.ApplySaved(harness.Refused)
	harness.Wants(t, output, "Error: The local authority cannot be read", "ca.crt")
	harness.WantsNot(t, output, "changed since the plan")
}

// Terraform folds warnings that have the same summary.
func TestAccWireAuthority_AdoptionDoesNotHideMintOfOtherInstance(t *testing.T) {
	t.Parallel()
	f, other := harness.NewFleet(t), harness.NewFleet(t)
	f.Publisher()
	mints := strings.NewReplacer(`"test"`, `"other"`, wirecerttest.Deployment, strings.Repeat("f", 32)).
		Replace(other.Config(other.Host(), ""))
	harness.Wants(t, harness.NewSession(t, f.Config(f.Host(), "")+mints).Plan(harness.Changes),
		"Warning: An existing authority will be adopted", "Warning: A new authority will be minted")
}
