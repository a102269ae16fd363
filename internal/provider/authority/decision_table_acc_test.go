package authority_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccWireAuthority_FirstHostMintsAndSecondHostAdopts(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	first, second := f.Host(), f.Host()
	s := harness.NewSession(t, "")
	harness.Wants(t, converge(s, f.Config(first, "")), "+ fingerprint = (known after apply)", createsOnly)
	minted := f.Local(first)
	wantAccepted(s, "minted", minted)
	s = harness.NewSession(t, "")
	harness.Wants(t, converge(s, f.Config(second, "mint_if_absent = false")), fmt.Sprintf("+ fingerprint = %q", minted), createsOnly)
	wantAccepted(s, "adopted", minted)
	wantState(s, "local_fingerprint", minted)
	if f.Local(second) != minted {
		t.Error("the second host holds another authority")
	}
}

func TestAccWireAuthority_RefusesEmptyStoreIfMintingIsDisabled(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	f.Refuses(f.Host(), "mint_if_absent = false", "There is no authority to adopt")
}

func TestAccWireAuthority_NeverMintsAfterAcceptedAuthorityIsLost(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "")
	prepare(t, os.RemoveAll(dir), os.Remove(f.Store))
	harness.Wants(t, s.Plan(harness.Refused), "Refusing to mint: the accepted authority is gone", "SHA256:")
}

func TestAccWireAuthority_RefusesToMintIfMarkerFileRemains(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	f.Mint(dir, wirecerttest.Options{})
	if err := os.RemoveAll(filepath.Join(dir, "ca")); err != nil {
		t.Fatal(err)
	}
	f.Refuses(dir, "", "Refusing to mint: this host lost its authority")
}

func TestAccWireAuthority_AdoptsIfOnlyMarkerFileRemains(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	_, want := f.Publisher()
	dir := f.Host()
	f.Mint(dir, wirecerttest.Options{})
	removeTree(t, filepath.Join(dir, "ca"))
	wantAccepted(converged(t, f.Config(dir, "")), "adopted", want)
}

func TestAccWireAuthority_PublishesLocalAuthorityWheneverStoreIsEmpty(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	want := f.Mint(dir, wirecerttest.Options{})
	s := harness.NewSession(t, "")
	harness.Wants(t, converge(s, f.Config(dir, "")),
		"+ published_at = (known after apply)", fmt.Sprintf("+ published_fingerprint = %q", want), createsOnly)
	wantAccepted(s, "published", want)
	removeTree(t, f.Store)
	output := converge(s, f.Config(dir, ""))
	harness.Wants(t, output, updatesInPlace)
	harness.WantsNot(t, output, "~ fingerprint")
	harness.WantsNot(t, output, "~ certificate_pem")
	if info, err := os.Stat(f.Store); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the published file: %v, %v", info, err)
	}
}

func TestAccWireAuthority_RotationNeedsConsentOrPublishRotations(t *testing.T) {
	t.Parallel()
	for name, consent := range map[string]func(old string) string{
		"consent":           func(old string) string { return fmt.Sprintf("allow_replacing_published = %q", old) },
		"publish_rotations": func(string) string { return "publish_rotations = true" },
	} {
		t.Run(name, func(t *testing.T) {
			f := harness.NewFleet(t)
			dir, old := f.Publisher()
			_, new := f.Rotate(dir)
			f.Refuses(dir, "", "Refusing to replace the published authority", new, old, "allow_replacing_published", old, "publish_rotations = true")
			s := converged(t, f.Config(dir, consent(old)))
			wantState(s, "fingerprint", new)
			wantState(s, "published_previous_fingerprint", old)
			// The state recorded the previous authority on this host, so publishing the retirement
			// needs no consent.
			f.Retire(dir)
			converge(s, f.Config(dir, ""))
			harness.Wants(t, s.State(), `"published_previous_fingerprint": null`)
		})
	}
}

func TestAccWireAuthority_OutdatedHostAdoptsWithConsentAndKeepsOldFiles(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, behind := f.Host(), f.Host()
	old := f.Mint(dir, wirecerttest.Options{})
	f.Publish(dir)
	harness.NewSession(t, f.Config(behind, "")).Apply(0)
	_, new := f.Rotate(dir)
	f.Publish(dir)
	f.Refuses(behind, "", "Refusing to replace the local authority", old, new, "allow_replacing_local", old)
	f.Refuses(behind, fmt.Sprintf("allow_replacing_published = %q", new), "Refusing to replace the local authority")
	wantAccepted(converged(t, f.Config(behind, fmt.Sprintf("allow_replacing_local = %q", old))), "adopted", new)
	aside, err := filepath.Glob(filepath.Join(behind, "ca.superseded-*", "ca.key"))
	if err != nil || len(aside) != 1 || f.Local(behind) != new {
		t.Errorf("moved aside: %v (%v); the host holds %s", aside, err, f.Local(behind))
	}
}

func TestAccWireAuthority_RefusesHostThatPresentsRetiredAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, other := f.Host(), f.Host()
	f.Mint(dir, wirecerttest.Options{})
	old := f.Local(dir)
	f.Rotate(dir)
	f.Publish(dir)
	harness.NewSession(t, f.Config(other, "")).Apply(0) // other has the previous pair, too
	f.Retire(dir)
	f.Publish(dir)
	f.Refuses(other, "", "still presents a retired authority",
		"Only if no node still uses the retired authority", "allow_replacing_local", old)
	wantState(converged(t, f.Config(other, fmt.Sprintf("allow_replacing_local = %q", old))), "outcome", "adopted")
}

func TestAccWireAuthority_UnrelatedAuthoritiesNeedConsentInEitherDirection(t *testing.T) {
	t.Parallel()
	for _, attribute := range []string{"allow_replacing_published", "allow_replacing_local"} {
		t.Run(attribute, func(t *testing.T) {
			f := harness.NewFleet(t)
			dir, other := f.Host(), f.Host()
			x := f.Mint(dir, wirecerttest.Options{})
			y := f.Mint(other, wirecerttest.Options{})
			f.Publish(other)
			goes, stays, outcome := y, x, "published"
			if attribute == "allow_replacing_local" {
				goes, stays, outcome = x, y, "adopted"
			}
			f.Refuses(dir, "", "Refusing to choose between two authorities", x, y)
			f.Refuses(dir, fmt.Sprintf("%s = %q", attribute, stays), "Refusing to choose between two authorities", x, y)
			wantAccepted(converged(t, f.Config(dir, fmt.Sprintf("%s = %q", attribute, goes))), outcome, stays)
			if f.Local(dir) != stays {
				t.Errorf("the host holds %s", f.Local(dir))
			}
		})
	}
}

func TestAccWireAuthority_NeverOverwritesUnreadableAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	if err := os.Chmod(filepath.Join(dir, "ca", "ca.key"), 0o644); err != nil {
		t.Fatal(err)
	}
	f.Refuses(dir, "", "The local authority cannot be read", "chmod 600")
	if err := os.Remove(filepath.Join(dir, "ca", "ca.key")); err != nil {
		t.Fatal(err)
	}
	f.Refuses(dir, "", "The local authority cannot be read", "ca.key")

	g := harness.NewFleet(t)
	host := g.Host()
	g.Mint(host, wirecerttest.Options{})
	if err := os.WriteFile(g.Store, []byte(`{"deployment":"x"} trailing`), 0o600); err != nil {
		t.Fatal(err)
	}
	g.Refuses(host, "", "The published authority cannot be read")
}

// The test covers a blocked installation, a wrong directory, a newly created directory, and files
// that are moved aside.
func TestAccWireAuthority_ReportsStateDirectoryProblems(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	f.Publisher()
	blocked, above := f.Host(), f.Host()
	living := filepath.Join(above, "server")
	if err := errors.Join(os.MkdirAll(filepath.Join(blocked, "authority-created.new"), 0o700), os.MkdirAll(living, 0o700),
		os.WriteFile(filepath.Join(living, "deployment-id"), []byte(wirecerttest.Deployment+"\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	f.Refuses(blocked, "", "Authority cannot be installed in the state directory")
	f.Refuses(above, "", "This is not billet's state directory", "server")
	s := harness.NewSession(t, f.Config(f.Host(), ""))
	harness.Wants(t, s.Apply(0), "did not exist, and now belongs to the user who ran Terraform")
	other := f.Host()
	own := f.Mint(other, wirecerttest.Options{})
	s = harness.NewSession(t, f.Config(other, fmt.Sprintf("allow_replacing_local = %q", own)))
	harness.Wants(t, s.Apply(0), "Old authority files were moved aside", "with its private keys")
}

func TestAccWireAuthority_RefusesDifferentPreviousAuthorities(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, other := f.Host(), f.Host()
	current, err := wirecerttest.NewPair(wirecerttest.Options{})
	if err != nil {
		t.Fatal(err)
	}
	previous := make([]string, 2)
	for i, host := range []string{dir, other} {
		old, err := wirecerttest.NewPair(wirecerttest.Options{})
		if err != nil {
			t.Fatal(err)
		}
		previous[i] = old.Fingerprint
		if err := wirecerttest.Write(host, wirecerttest.Files(wirecerttest.Deployment, current, &old)); err != nil {
			t.Fatal(err)
		}
	}
	f.Publish(other)
	f.Refuses(dir, "", "Refusing to choose between two previous authorities", previous[0], previous[1])
}

func TestAccWireAuthority_ReissuedCertificateNeedsConsent(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, want := f.Publisher()
	if err := wirecerttest.Reissue(context.Background(), dir, wirecerttest.Options{}); err != nil {
		t.Fatal(err)
	}
	f.Refuses(dir, "", "Host and store hold different certificates for the same key", want)
	wantAccepted(converged(t, f.Config(dir, fmt.Sprintf("allow_replacing_published = %q", want))), "published", want)
}
