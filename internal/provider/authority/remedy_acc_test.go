//go:build linux

package authority_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

const neverMint = "mint_if_absent = false"

// newGuardedScene is newScene with the configuration that the guides end with.
func newGuardedScene(t *testing.T, given situation) scene {
	t.Helper()
	s := newScene(t, given)
	if given.standby == "" {
		s.Configure(omitStateDir(s.fleet.Config("", neverMint)))
	} else {
		s.Configure(s.fleet.Config(s.standby, neverMint))
	}
	return s
}

// repairByGuide runs the block for a damaged host that contains text, and leaves adopting to Terraform.
func (s scene) repairByGuide(t *testing.T, text string) {
	t.Helper()
	block := manual.Guide(t, "ca-repair").Section("Repair a damaged host").CodeWith(text)
	runPasted(t, noAWS, strings.NewReplacer(wireshare.DefaultStateDir, paste.Quote(s.standby),
		"DEPLOYMENT_ID", wirecerttest.Deployment, "authority adopt", "true").Replace(block))
}

// wantSteady applies, and checks that the plan is then empty and trusts only the named authority.
func (s scene) wantSteady(t *testing.T, name string) {
	t.Helper()
	s.Apply(0)
	s.Plan(harness.Empty)
	if s.Attributes(harness.Authority)["trust_bundle_pem"] != string(s.pairs[name].CertificatePEM) {
		t.Errorf("the trust bundle is not the certificate of %s alone", name)
	}
}

func TestAccRemedy_EmptyStoreWithoutStateHasThreeWaysOut(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"publish from the controller", "restore a backup", "mint_if_absent = true"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			f := harness.NewFleet(t)
			guarded := omitStateDir(f.Config("", neverMint))
			s := scene{Session: harness.NewSession(t, guarded), pairs: newAuthorities(t)}
			message, dir := s.Plan(harness.Refused), s.pairs.install(t, f.Host(), wiped)
			harness.Wants(t, message, way)
			status := strings.Replace(firstPasted(message), wireshare.DefaultStateDir, paste.Quote(dir), 1)
			harness.Wants(t, runPasted(t, noAWS, status), "run publish", "restore a backup", "mint_if_absent = true")
			switch way {
			case "mint_if_absent = true":
				s.Configure(omitStateDir(f.Config("", way)))
				s.Apply(0)
				s.Configure(guarded)
				s.Apply(0)
				s.Plan(harness.Empty)
				return
			case "restore a backup":
				backup := harness.NewFleet(t)
				backup.Publish(s.pairs.install(t, f.Host(), "OLD"))
				runPasted(t, noAWS, paste.Command("terraform-provider-billet", "adopt", "--state-dir", dir,
					"--deployment", wirecerttest.Deployment, "--store", "file=-")+" <"+paste.Quote(backup.Store))
			default:
				s.pairs.install(t, dir, "OLD")
			}
			runPasted(t, noAWS, strings.Replace(status, " status ", " publish ", 1))
			s.wantSteady(t, "OLD")
		})
	}
}

func TestAccRemedy_LostStoreIsFilledOnlyWithTheAcceptedAuthority(t *testing.T) {
	t.Parallel()
	for name, standby := range map[string]string{"no state_dir": "", "wiped host": wiped, "lost ca": lost} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newGuardedScene(t, situation{serving: "OLD", standby: standby, store: wiped})
			command := harness.Pasted(t, s.Plan(harness.Refused), "terraform-provider-billet publish")
			publishOn := func(dir string) string {
				return runPasted(t, noAWS, strings.NewReplacer(wireshare.DefaultStateDir, paste.Quote(dir),
					paste.Quote(s.standby), paste.Quote(dir)).Replace(command))
			}
			harness.Wants(t, publishOn(s.pairs.install(t, s.fleet.Host(), "OTHER")), "does not match the expected fingerprint")
			publishOn(s.serving)
			s.wantSteady(t, "OLD")
		})
	}
}

func TestAccRemedy_UnpublishedKeySurvivesTheRepair(t *testing.T) {
	t.Parallel()
	s := newGuardedScene(t, situation{serving: "OLD", standby: "NEW+OLD", store: "OLD"})
	certificate := wirecert.Path(s.standby, wirecert.CertificateName)
	prepare(t, os.Remove(certificate))
	harness.Wants(t, s.Plan(harness.Refused), "To keep this host's authority, first save a copy", "restore only the damaged file")
	s.repairByGuide(t, "cp -a")
	copies, err := filepath.Glob(filepath.Join(s.standby, "ca.superseded-*", wirecert.KeyName))
	if err != nil || len(copies) != 1 {
		t.Fatalf("copies of the key: %v, %v", copies, err)
	}
	if key, err := os.ReadFile(copies[0]); !bytes.Equal(key, s.pairs["NEW"].KeyPEM) {
		t.Errorf("the copy is not the new key: %v", err)
	}
	prepare(t, os.WriteFile(certificate, s.pairs["NEW"].CertificatePEM, 0o644))
	consent := harness.Pasted(t, s.Plan(harness.Refused), "allow_replacing_published")
	s.Configure(s.fleet.Config(s.standby, neverMint+"\n"+consent))
	s.Apply(0)
	s.fleet.Retire(s.standby)
	s.wantSteady(t, "NEW")
}

func TestAccRemedy_DamagedStandbyThatMissedTheRetirementAdopts(t *testing.T) {
	t.Parallel()
	s := newGuardedScene(t, situation{accepted: "NEW+OLD", serving: "NEW", standby: "NEW+OLD", store: "NEW"})
	prepare(t, os.Remove(wirecert.Path(s.standby, wirecert.CertificateName)))
	message := s.Plan(harness.Refused)
	harness.Wants(t, message, "missed retirement. To repair the host, stop billet")
	harness.WantsNot(t, message, "rename")
	s.repairByGuide(t, "authority adopt")
	s.wantSteady(t, "NEW")
}

func TestAccRemedy_UnpublishedRetirementIsRepeatedAfterAdopting(t *testing.T) {
	t.Parallel()
	s := newGuardedScene(t, situation{accepted: "NEW+OLD", serving: "NEW", standby: "NEW", store: "NEW+OLD"})
	prepare(t, os.Truncate(wirecert.Path(s.standby, wirecert.KeyName), 0))
	harness.Wants(t, s.Plan(harness.Refused), "To repair the host", "retire it again")
	s.repairByGuide(t, "authority adopt")
	s.Apply(0)
	s.fleet.Retire(s.standby)
	s.wantSteady(t, "NEW")
}
