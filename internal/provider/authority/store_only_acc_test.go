package authority_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const (
	publishedMissing = "Published authority is missing"
	publishedForeign = "Published authority is not the accepted authority"
	restartWarning   = "Restart billet-server"
)

// omitStateDir removes an empty state_dir from a configuration.
func omitStateDir(config string) string { return strings.Replace(config, `state_dir  = ""`, "", 1) }

func acceptedAs(outcome, fingerprint string) []statecheck.StateCheck {
	return []statecheck.StateCheck{
		harness.Holds("outcome", outcome), harness.Holds("fingerprint", fingerprint),
		harness.Holds("published_fingerprint", fingerprint),
	}
}

func removeTree(t *testing.T, path string) {
	t.Helper()
	if err := os.RemoveAll(path); err != nil {
		t.Fatal(err)
	}
}

func TestAccStoreOnly_MintsOnlyOnce(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	config := omitStateDir(f.Config("", ""))
	s := harness.NewSession(t, "")
	planFails(s, omitStateDir(f.Config("", "mint_if_absent = false")), "There is no authority to adopt")
	converge(s, config)
	wantState(s, "outcome", "minted")
	wantState(s, "id", wirecerttest.Deployment)
	prepare(t, os.WriteFile(f.Store, []byte("damaged"), 0o600))
	planFails(s, config, "The published authority cannot be read")
	removeTree(t, f.Store)
	planFails(s, config, publishedMissing)
}

func TestAccStoreOnly_AcceptsWinnerOfRace(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir, winner := c.Publisher()
		c.Proxy.Inject(moto.Before(p.Writes[0], func() { c.PublishTo(p, dir) }))
		wantAccepted(converged(t, storeOnlyIn(c, p, "")), "adopted", winner)
	})
}

func TestAccStoreOnly_IgnoresNewVersionAndRefusesForeignAuthority(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p := c.Secret()
	dir, accepted := c.Publisher()
	other := c.Host()
	foreign := c.Mint(other, wirecerttest.Options{})
	document := c.DocumentOf(dir)
	c.Empty()
	c.Put(document, "AWSCURRENT")
	config := omitStateDir(c.In(p, "", ""))
	s := converged(t, config)
	wantAccepted(s, "adopted", accepted)
	c.Put(publishedYear.ReplaceAllString(document, `"published_at":"2001`), "AWSCURRENT")
	harness.Wants(t, s.Apply(0), "0 added, 0 changed, 0 destroyed")
	harness.Wants(t, s.State(), `"published_at": "2001`)
	c.Put(c.DocumentOf(other), "AWSCURRENT")
	planFails(s, config, publishedForeign, accepted, foreign)
	converge(s, storeOnlyIn(c, p, fmt.Sprintf("allow_replacing_local = %q", accepted)))
	wantAccepted(s, "adopted", foreign)
	c.WroteNothing(p)
}

var publishedYear = regexp.MustCompile(`"published_at":\s*"\d{4}`)

func TestAccStoreOnly_NamesEachStageOfRotation(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.Empty()
	c.Put(c.DocumentOf(dir), "AWSCURRENT")
	s := harness.NewSession(t, omitStateDir(c.In(c.Secret(), "", "")))
	s.Apply(0)
	old, next := c.Rotate(dir)
	rotating := c.DocumentOf(dir)
	c.Retire(dir)
	for _, stage := range []struct {
		document, warning string
		certificates      int
	}{
		{rotating, "Published authority was rotated", 2},
		{c.DocumentOf(dir), "Previous authority was retired", 1},
		{rotating, "Retired authority is published again", 2},
	} {
		c.Put(stage.document, "AWSCURRENT")
		harness.Wants(t, s.Plan(harness.Changes), stage.warning, next, old)
		harness.WantsNot(t, s.ApplySaved(0), restartWarning)
		got := s.Attributes(harness.Authority)
		if got["fingerprint"] != next ||
			strings.Count(fmt.Sprint(got["trust_bundle_pem"]), "BEGIN") != stage.certificates {
			t.Errorf("after %q: %v", stage.warning, got)
		}
		s.Plan(harness.Empty)
	}
	c.WroteNothing(c.Secret())
}

func TestAccStoreOnly_IsCreatedAndImportedDuringRotation(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	_, next := f.Rotate(dir)
	f.Publish(dir)
	create := resource.TestStep{
		Config: omitStateDir(f.Config("", "")), ConfigStateChecks: acceptedAs("adopted", next),
	}
	t.Run("by ID", func(t *testing.T) {
		harness.Run(t, create, resource.TestStep{
			ResourceName: harness.Authority, ImportState: true, ImportStateVerify: true,
			ImportStateId:           "deployment=" + wirecerttest.Deployment + ",file=" + f.Store,
			ImportStateVerifyIgnore: []string{"outcome"}, // describes the last apply
		})
	})
	t.Run("by identity", func(t *testing.T) {
		harness.RunWithIdentity(t, resource.TestStep{
			Config: create.Config + fmt.Sprintf(
				"\nimport {\nto = %s\nidentity = { deployment = %q, file = %q }\n}",
				harness.Authority, wirecerttest.Deployment, f.Store),
			ConfigPlanChecks:  expects(plancheck.ResourceActionNoop),
			ConfigStateChecks: acceptedAs("already_held", next),
		})
	})
}

func TestAccStoreOnly_MovesFromCapturedAWSState(t *testing.T) {
	t.Parallel()
	for _, source := range awsSourcesNamed("secret_write_only", "parameter") {
		t.Run(source.name, func(t *testing.T) {
			m := newAWSMove(t, source)
			s := m.movedSession(t, m.dir)
			s.Configure(omitStateDir(m.cloud.Provider("") + m.cloud.Authority(m.store, "", "")))
			refusal := publishedMissing
			if m.writeOnly() {
				refusal = "There is no authority to adopt"
			}
			harness.Wants(t, s.Apply(harness.Refused), refusal)
			m.publish()
			defer m.untouched(t)()
			harness.Wants(t, s.Apply(0), "0 added, 1 changed, 0 destroyed")
			if got := s.Attributes(harness.Authority)["fingerprint"]; got != m.fingerprint {
				t.Errorf("accepted %v, want %s", got, m.fingerprint)
			}
			s.Plan(harness.Empty)
			s.LeaksNothing(m.privateKeys(t)...)
		})
	}
}

func TestAccStoreOnly_AddingAndRemovingStateDirKeepsAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	controller, accepted := f.Publisher()
	dir := f.Host()
	withHost, withoutHost := f.Config(dir, ""), omitStateDir(f.Config("", ""))
	s := converged(t, withoutHost)
	update := func(config, local string) {
		t.Helper()
		harness.Wants(t, converge(s, config), updatesInPlace)
		wantAccepted(s, "adopted", accepted)
		harness.Wants(t, s.State(), `"local_fingerprint": `+local)
	}
	update(withHost, `"`+accepted)
	update(withoutHost, "null")
	update(withHost, `"`+accepted)
	removeTree(t, f.Store)
	planFails(s, withoutHost, publishedMissing)

	// A runner has no state directory.
	f.Publish(controller)
	removeTree(t, dir)
	update(withoutHost, "null")
	removeTree(t, f.Store)
	planFails(s, withHost, "Refusing to mint")
	if _, err := os.Stat(dir); err == nil {
		t.Error("the state directory was created on the runner")
	}
}

func TestAccStoreOnly_ReplacementNeverMints(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	config := omitStateDir(f.Config("", ""))
	s := harness.NewSession(t, config)
	s.Apply(0)
	accepted := s.Attributes(harness.Authority)["fingerprint"]
	s.Apply(0, "-replace="+harness.Authority)
	removeTree(t, f.Store)
	harness.Wants(t, s.Apply(harness.Refused, "-replace="+harness.Authority), publishedMissing)
	s.Configure(strings.Replace(config, `"test"`, `"renamed"`, 1))
	// The error depends on which address Terraform plans first.
	harness.WantsOneOf(t, s.Apply(harness.Refused), publishedMissing, "Key in state would be regenerated")
	s.Configure(config)
	s.Run(0, "taint", harness.Authority)
	harness.Wants(t, s.Apply(harness.Refused), publishedMissing)
	harness.Wants(t, s.Apply(harness.Refused, "-refresh=false"), "Key in state would be regenerated")
	got := s.Attributes(harness.Authority)["fingerprint"]
	if got != accepted || harness.Tree(t, f.Store) != "" {
		t.Errorf("accepted %v, want %v and an empty store", got, accepted)
	}
}

func TestAccStoreOnly_WarnsBeforeDeletingOnlyCopy(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	s := harness.NewSession(t, omitStateDir(f.Config("", `deletion_policy = "delete_published"`)))
	harness.WantsNot(t, s.Apply(0), restartWarning)
	harness.Wants(t, s.Plan(harness.Changes, "-destroy"), "may be the only copy")
	s.ApplySaved(0)
	if harness.Tree(t, f.Store) != "" {
		t.Error("the published copy was not deleted")
	}
}

func TestAccStoreOnly_MintsWithUnknownDeploymentAndARN(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	deployment := fmt.Sprintf("%q", wirecerttest.Deployment)
	config := withPlace(omitStateDir(c.In(c.Secret(), "", "")), c.Name)
	wantState(converged(t, placeResource("one", createEmptySecret(t, c))+strings.Replace(config, deployment, harness.Unknown, 1)+
		harness.UnknownUntilApply(deployment)), "outcome", "minted")
	if c.PublishedFingerprint(c.Secret()) == "" {
		t.Error("nothing was published")
	}
}

func TestAccWireAuthority_AsksForRestartOnlyAfterChangingHost(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	s := harness.NewSession(t, f.Config(dir, ""))
	harness.WantsNot(t, s.Apply(0), restartWarning) // mints where billet has not run
	removeTree(t, f.Store)
	harness.WantsNot(t, s.Apply(0), restartWarning) // publishes
	removeTree(t, dir)
	harness.Wants(t, s.Apply(0), restartWarning) // adopts
}

func TestAccStoreOnly_WarnsOfUnusedConsentAndOfDestroyingStore(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	_, accepted := f.Publisher()
	s := harness.NewSession(t,
		omitStateDir(f.Config("", fmt.Sprintf("allow_replacing_published = %q", accepted))))
	s.Apply(0)
	printed := s.Plan(harness.Empty)
	harness.Wants(t, printed, "allow_replacing_published needs state_dir")
	if strings.Count(printed, "Warning:") != 1 {
		t.Errorf("want one warning:\n%s", printed)
	}
	harness.Wants(t, s.Plan(harness.Changes, "-destroy"), "may hold the only copy", "also destroys the store")
}

func TestAccStoreOnly_RenameByImportAcceptsNoForeignAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	controller, accepted := f.Publisher()
	other := f.Host()
	f.Mint(other, wirecerttest.Options{})
	config := omitStateDir(f.Config("", ""))
	renamed := strings.Replace(config, `"test"`, `"renamed"`, 1) + fmt.Sprintf(
		"\nimport {\nto = billet_wire_authority.renamed\nid = %q\n}",
		"deployment="+wirecerttest.Deployment+",file="+f.Store)
	s := converged(t, config)
	f.Publish(other)
	planFails(s, renamed, "New resource would use a different authority", accepted)
	f.Publish(controller)
	converge(s, renamed)
	harness.Wants(t, s.State(), `"name": "renamed"`, `"fingerprint": "`+accepted)
}
