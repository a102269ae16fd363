package wireshare_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// Following the first remedy of each refusal ends in a healthy plan, and loses no key.
func TestDamagedHost_FirstRemedyEndsInAHealthyPlanAndKeepsEveryKey(t *testing.T) {
	var options wirecerttest.Options // as in billet v0.3.24, no certificate names its predecessor
	a, b, c := newPair(t, options), newPair(t, options), newPair(t, options)
	// The stages of a deployment in order, each named CURRENT or CURRENT+PREVIOUS.
	names := []string{"empty", "A", "B+A", "B", "C+B"}
	stages := []*wirecert.Authority{nil, whole(t, a, nil), whole(t, b, &a), whole(t, b, nil), whole(t, c, &b)}
	for host := 1; host <= 3; host++ {
		for store := range stages {
			given := incident{host: stages[host], published: stages[store], trusted: stages[max(host, store)]}
			// The last apply came before the sides diverged.
			given.accepted = stages[min(host, store)]
			if given.published == nil {
				given.accepted = given.host
			}
			backups := map[string]*wirecert.Authority{"current": given.host, "none": nil}
			if host > 1 {
				backups["outdated"] = stages[1]
			}
			for _, given := range given.withEachDamage() {
				for age, backup := range backups {
					name := fmt.Sprintf("host %s/store %s/%s %s/backup %s", names[host], names[store], given.file, given.damage, age)
					t.Run(name, func(t *testing.T) {
						t.Parallel()
						newRecovery(t, given, backup).check()
					})
				}
			}
		}
	}
}

// incident is a host with one damaged file. trusted is the authority that the nodes use, and
// accepted is the authority in Terraform's state.
type incident struct {
	host, published, trusted, accepted *wirecert.Authority
	file, damage                       string
}

const deploymentIDFile = "deployment-id"

func (i incident) withEachDamage() (all []incident) {
	for _, i.file = range append(wirecert.Names(), deploymentIDFile) {
		if _, exists := i.host.Files()[i.file]; !exists && i.file != deploymentIDFile {
			continue
		}
		for _, i.damage = range []string{"missing", "empty", "cut"} {
			all = append(all, i)
		}
	}
	return all
}

// recovery is an operator who applies, and does what each refusal says.
type recovery struct {
	incident
	t      *testing.T
	dir    string
	store  *memory
	backup *wirecert.Authority
	plan   wireshare.Plan
	// retiresAgain means that a retirement is due after the next successful apply.
	retiresAgain bool
}

func newRecovery(t *testing.T, given incident, backup *wirecert.Authority) *recovery {
	r := &recovery{incident: given, t: t, dir: install(t, given.host), store: &memory{}, backup: backup}
	r.accept(given.accepted.Info())
	r.writeID(deploymentIDFile)
	if given.published != nil {
		r.store.set(encode(t, given.published))
	}
	switch path := r.path(given.file); given.damage {
	case "missing":
		must(t, os.Remove(path))
	case "empty":
		must(t, os.Truncate(path, 0))
	case "cut":
		info, err := os.Stat(path)
		must(t, err)
		must(t, os.Truncate(path, info.Size()/2))
	}
	return r
}

func (r *recovery) check() {
	defer keysKept(r.t, r.dir, privateKeys(r.t, r.dir), "after the remedy")
	const maxApplies = 6
	for range maxApplies {
		result, err := wireshare.Publish(r.t.Context(), r.store, r.dir, deployment, r.plan)
		switch {
		case err != nil:
			r.t.Log(err)
			if !r.follow(err) {
				return
			}
		case r.retiresAgain:
			r.accept(result.Observation.Local.Info)
			must(r.t, wirecerttest.Retire(r.t.Context(), r.dir))
			r.retiresAgain = false
		default:
			r.accept(result.Observation.Local.Info)
			r.wantHealthyPlan()
			return
		}
	}
	r.t.Error("the remedies lead to no successful apply")
}

func (r *recovery) wantHealthyPlan() {
	o, err := wireshare.Observe(r.t.Context(), r.store, r.dir, deployment)
	must(r.t, err)
	if d, err := wireshare.Decide(o, r.plan.Accepted, r.plan.Settings, time.Now()); err != nil || d.Action != wireshare.ActionHold {
		r.t.Errorf("the next plan would %s: %v", d.Action, err)
	}
	// No remedy brings back a file of which neither the backup nor the store has a copy.
	recoverable := r.backup == r.host || r.storeHolds(r.trusted)
	if got, want := o.Local.Info, r.trusted.Info(); recoverable && got.TrustBundlePEM != want.TrustBundlePEM {
		r.t.Errorf("the host holds %s and %q, but the nodes use %s and %q",
			got.Fingerprint, got.PreviousFingerprint, want.Fingerprint, want.PreviousFingerprint)
	}
}

// storeHolds reports whether the store had the authority's current key when the host was damaged.
func (i incident) storeHolds(a *wirecert.Authority) bool {
	if i.published == nil {
		return false
	}
	published := i.published.Info()
	return slices.Contains([]string{published.Fingerprint, published.PreviousFingerprint}, a.Info().Fingerprint)
}

// follow takes a refusal's first remedy. It returns false if no whole authority is left anywhere.
func (r *recovery) follow(err error) bool {
	refusal, _ := errors.AsType[*wireshare.Refusal](err)
	switch damage := refusal.Observed.Local.Damage; situation.Of(refusal, situation.Run{}) {
	case situation.DamagedWithCopy, situation.DamagedAfterRetirement, situation.DamagedBeforeRetirement,
		situation.DamagedBeforeRotation:
		r.adoptAgain(damage)
	case situation.DamagedWithoutCopy:
		return r.repairInPlace(damage)
	case situation.Failed:
		r.writeID(deploymentIDFile)
	default:
		r.consent(err)
	}
	return true
}

// adoptAgain leaves the adoption itself to the next apply.
func (r *recovery) adoptAgain(damage *wirecert.Damage) {
	must(r.t, os.Rename(filepath.Join(r.dir, "ca"), r.unusedPath("ca")))
	if damage.NoMarker {
		r.writeID(wirecert.MarkerName)
	}
	host, published := r.host.Info(), r.published.Info()
	r.retiresAgain = host.Fingerprint == published.Fingerprint && host.PreviousFingerprint == "" &&
		published.PreviousFingerprint != ""
}

// repairInPlace takes the message's step or, without a backup, the row of the guide's table that applies.
func (r *recovery) repairInPlace(damage *wirecert.Damage) bool {
	must(r.t, os.CopyFS(r.unusedPath("ca"), os.DirFS(filepath.Join(r.dir, "ca"))))
	switch pair := strings.TrimSuffix(r.file, filepath.Ext(r.file)); {
	case damage.Repair == wirecert.RestoreMarker:
		r.writeID(wirecert.MarkerName)
	case r.storeHolds(r.host):
		r.t.Fatal("the first remedy needs a backup, although the store holds the host's key")
	case r.backup != nil && damage.Repair == wirecert.RestoreFile:
		r.restore(r.file)
	case r.backup != nil && damage.Repair == wirecert.RestorePair:
		r.restore(pair + ".key")
		r.restore(pair + ".crt")
	case pair == "ca-previous", damage.Repair == wirecert.RestartRotation:
		paths, err := filepath.Glob(r.path("ca-previous.*"))
		must(r.t, err)
		for _, path := range paths {
			must(r.t, os.Rename(path, r.unusedPath(filepath.Base(path))))
		}
	case r.published != nil:
		r.adoptAgain(damage)
	case len(damage.Previous) > 0:
		must(r.t, os.Rename(r.path(wirecert.PreviousKeyName), r.path(wirecert.KeyName)))
		must(r.t, os.Rename(r.path(wirecert.PreviousCertificateName), r.path(wirecert.CertificateName)))
	default:
		return false
	}
	return true
}

// consent gives the offered consent that keeps the side that the nodes trust, or the only consent.
func (r *recovery) consent(err error) {
	refusal, refused := errors.AsType[*wireshare.Refusal](err)
	if !refused || len(refusal.Consents) == 0 {
		r.t.Fatalf("no way out: %v", err)
	}
	chosen := refusal.Consents[0]
	for _, offered := range refusal.Consents {
		if offered.Attribute == wireshare.AllowReplacingLocal && r.trusted == r.published {
			chosen = offered
		}
	}
	if chosen.Attribute == wireshare.AllowReplacingLocal {
		r.plan.Settings.AllowReplacingLocal = chosen.Value
	} else {
		r.plan.Settings.AllowReplacingPublished = chosen.Value
	}
}

// accept records an authority in the state, and removes the consents.
func (r *recovery) accept(info wirecert.Info) {
	r.plan = wireshare.Plan{Accepted: info.Fingerprint,
		Settings: wireshare.Settings{Remembers: true, PriorLocalPrevious: info.PreviousFingerprint}}
}

func (r *recovery) restore(name string) {
	content, found := r.backup.Files()[name]
	if !found { // before the rotation, the previous pair was the current pair
		content = r.backup.Files()["ca"+filepath.Ext(name)]
	}
	must(r.t, os.WriteFile(r.path(name), content, 0o600))
}

func (r *recovery) writeID(name string) {
	must(r.t, os.WriteFile(r.path(name), []byte(deployment+"\n"), 0o600))
}

func (r *recovery) path(name string) string {
	if name == deploymentIDFile {
		return filepath.Join(r.dir, name)
	}
	return wirecert.Path(r.dir, name)
}

func (r *recovery) unusedPath(name string) string {
	dir, err := os.MkdirTemp(r.dir, "ca.superseded-damaged-")
	must(r.t, err)
	return filepath.Join(dir, name)
}
