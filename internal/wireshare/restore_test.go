package wireshare_test

import (
	"cmp"
	"crypto/x509"
	"encoding/json"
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
)

func TestRestore_BringsEveryHostAndStoreToEveryTargetWhoseKeysExist(t *testing.T) {
	t.Parallel()
	keys, contents := newKeyring(t), []string{emptySide, damagedSide, "OLD", overlap, "NEW", "OTHER"}
	targets := []string{"OLD", "NEW", "OTHER", overlap, "OTHER+OLD", "OTHER+NEW", "OLD+NEW"}
	for _, host := range contents {
		for _, store := range contents {
			// The damaged host still has OLD's pair, and the damaged store has no pair.
			available := strings.Split(strings.Replace(host, damagedSide, "OLD", 1)+"+"+store, "+")
			isMissing := func(name string) bool { return !slices.Contains(available, name) }
			for _, target := range targets {
				t.Run(fmt.Sprintf("host %s/store %s/target %s", host, store, target), func(t *testing.T) {
					o := newOutage(t, keys, host, store, target)
					switch {
					case slices.ContainsFunc(strings.Split(target, "+"), isMissing):
						o.refuses(wireshare.ErrPairMissing)
					case target == "OLD+NEW":
						o.refuses(wireshare.ErrSwapped)
					default:
						o.checkConsents(host, store, target)
						o.checkWrites(host, store, target)
					}
				})
			}
		}
	}
}

// checkConsents requires a consent for exactly the sides that change and are not empty, and gives them.
func (o *outage) checkConsents(host, store, target string) {
	var wanted []wireshare.Consent
	if store != target && store != emptySide {
		value := o.keys.target(store).Current
		if store == damagedSide {
			value = o.refuses(wireshare.ErrConsentNeeded).Consents[0].Value
		}
		wanted = append(wanted, wireshare.Consent{Attribute: wireshare.AllowReplacingPublished, Value: value})
	}
	if host != target && host != emptySide {
		wanted = append(wanted, wireshare.Consent{Attribute: wireshare.AllowReplacingLocal,
			Value: cmp.Or(o.keys.target(host).Current, o.keys["NEW"].Fingerprint)})
	}
	wantAsked := func(consents ...wireshare.Consent) {
		if got := o.refuses(wireshare.ErrConsentNeeded).Consents; !slices.Equal(got, consents) {
			o.t.Errorf("the refusal asks for %v, want %v", got, consents)
		}
	}
	if len(wanted) > 0 {
		wantAsked(wanted...)
	}
	o.give(wanted...)
	for _, consent := range wanted {
		o.give(wireshare.Consent{Attribute: consent.Attribute, Value: fp("Z")})
		wantAsked(consent)
		o.give(consent)
	}
}

// checkWrites requires that only a side that differs is written, and that the result names what it kept.
func (o *outage) checkWrites(host, store, target string) {
	t, before := o.t, o.contents()
	hostBefore, storeBefore := tree(t, o.dir()), tree(t, o.root)[o.path("ca.json")]
	result := o.succeeds()
	after := o.contents()
	if (result.Outcome == wireshare.OutcomeAlreadyHeld) != (host == target && store == target) {
		t.Errorf("the outcome is %s", result.Outcome)
	}
	if slices.ContainsFunc(result.Decision.Warnings, func(w wireshare.Warning) bool {
		return w.Kind == wireshare.WarnStoreEmpty
	}) != (store == emptySide) {
		t.Errorf("the warnings are %v", result.Decision.Warnings)
	}
	switch {
	case host == target:
		sameTree(t, hostBefore, tree(t, o.dir()))
	case host == emptySide:
	case len(result.MovedAside) != 1 || after[filepath.Join(result.MovedAside[0], "ca.key")] != before[o.path("state/ca/ca.key")]:
		t.Errorf("%v does not name the host's former files", result.MovedAside)
	}
	switch {
	case store == target && tree(t, o.root)[o.path("ca.json")] != storeBefore:
		t.Error("the store held the target, and was written")
	case store != target && after[result.Kept.Copy] != before[o.path("ca.json")]:
		t.Errorf("%q does not hold the store's former value", result.Kept.Copy)
	}
	if again, err := o.restore(t.Context()); err != nil || again.Outcome != wireshare.OutcomeAlreadyHeld || len(again.Writes) > 0 {
		t.Errorf("a second run: %s, %v, %v", again.Outcome, again.Writes, err)
	}
}

// The store missed the rotation, so NEW's pair is only on the damaged host and in the backup.
func TestRestore_MendsEachDamagedFileOfAHost(t *testing.T) {
	t.Parallel()
	keys := newKeyring(t)
	for damage, do := range map[string]func(*outage, string){
		"missing": (*outage).remove, "cut": (*outage).cut,
		"empty": func(o *outage, name string) { o.write(name, nil) },
		"a different pair's": func(o *outage, name string) {
			o.write(name, keys.authority(o.t, "OTHER").Files()["ca"+filepath.Ext(name)])
		},
	} {
		for _, files := range []string{"ca.key", "ca.crt", "ca.key ca.crt", "ca-previous.key", "ca-previous.crt"} {
			t.Run(damage+" "+files, func(t *testing.T) {
				o := newOutage(t, keys, overlap, "OLD", overlap)
				for _, name := range strings.Fields(files) {
					do(o, "state/ca/"+name)
				}
				if !strings.Contains(files, "previous") {
					o.refuses(wireshare.ErrPairMissing)
					o.request.Backup = keys.authority(t, "NEW")
				}
				o.consent()
				o.succeeds()
			})
		}
	}
}

func TestRestore_MendsAHostThatAWriterLeftHalfDone(t *testing.T) {
	t.Parallel()
	keys := newKeyring(t)
	for name, damage := range map[string]func(*outage){
		"no marker": func(o *outage) { o.remove("state/authority-created") },
		"only a key, and neither a marker nor an ID": func(o *outage) {
			o.request.Backup = keys.authority(o.t, "NEW")
			for _, name := range []string{"authority-created", "deployment-id", "ca/ca.crt"} {
				o.remove("state/" + name)
			}
		},
		"the previous pair repeats the current pair": func(o *outage) {
			o.write("state/ca/ca-previous.key", keys["NEW"].KeyPEM)
			o.write("state/ca/ca-previous.crt", keys["NEW"].CertificatePEM)
		},
		"the only pair is staged beside a damaged ca": func(o *outage) {
			o.writePair("state/ca.installing", keys["NEW"])
			o.cut("state/ca/ca.key")
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOutage(t, keys, "NEW", "OLD", overlap)
			damage(o)
			o.consent()
			o.succeeds()
		})
	}
}

// OLD2 and NEW2 are further certificates of the keys of OLD and NEW.
func TestRestore_KeepsADamagedHostsValidCertificate(t *testing.T) {
	keys := newKeyring(t)
	for _, name := range []string{"OLD", "NEW"} {
		keys[name+"2"] = newPair(t, wirecerttest.Options{Key: keys[name].Key, NotBefore: keys[name].Certificate.NotBefore})
	}
	keys["EXPIRED"] = newPair(t, wirecerttest.Options{Key: keys["OLD"].Key, NotAfter: time.Now().Add(-time.Minute)})
	keys["FUTURE"] = newPair(t, wirecerttest.Options{Key: keys["OLD"].Key, NotBefore: time.Now().AddDate(0, 0, 1)})
	for _, test := range []struct{ host, lost, store, wantHost, wantStore, warnsOf string }{
		{"OLD", "authority-created", "OLD2", "OLD", "OLD2", "the store"},
		{"OLD", "ca/ca.key", "OLD2", "OLD", "OLD2", "the store"},
		{"OLD", "ca/ca.key", "OLD", "OLD", "OLD", ""},
		{"OLD", "ca/ca.key", emptySide, "OLD", "OLD", "the backup"},
		{"OLD", "ca/ca.key", "NEW+OLD2", overlap, "NEW+OLD2", "the store"},
		{"OLD", "ca/ca.crt", "OLD2", "OLD2", "OLD2", ""},
		{overlap, "ca/ca-previous.key", "NEW2+OLD2", overlap, "NEW2+OLD2", "the store, the store"},
		{overlap, "ca/ca.crt", "NEW2+OLD2", "NEW2+OLD", "NEW2+OLD2", "the store"},
		{overlap, "ca/ca.key", "OLD2", overlap, "NEW+OLD2", "the backup, the store"},
		{overlap, "ca/ca-previous.key", "NEW2+OLD2", "OLD", "OLD2", "the store"},
		{"EXPIRED", "ca/ca.key", "OLD", "OLD", "OLD", ""},
		{"FUTURE", "ca/ca.key", "OLD", "OLD", "OLD", ""},
	} {
		t.Run(fmt.Sprintf("%+v", test), func(t *testing.T) {
			o := newOutage(t, keys, test.host, test.store, test.wantHost)
			o.remove("state/" + test.lost)
			o.request.Backup = keys.authority(t, "NEW2+OLD2")
			o.consent()
			result, err := o.restore(t.Context())
			must(t, err)
			found, err := wireshare.Observe(t.Context(), o.store(), o.dir(), deployment)
			must(t, err)
			if found.Local.Info != keys.authority(t, test.wantHost).Info() {
				t.Error("the host has different certificates")
			}
			if found.Published.Info != keys.authority(t, test.wantStore).Info() {
				t.Error("the store has different certificates")
			}
			var places []string
			for _, w := range result.Decision.Warnings {
				if w.Kind == wireshare.WarnCertificateKept {
					places = append(places, w.Other)
				}
			}
			if strings.Join(places, ", ") != test.warnsOf {
				t.Errorf("the warnings are %v", result.Decision.Warnings)
			}
		})
	}
}

// billet's trust bundle is ca.crt and ca-previous.crt, joined byte for byte.
func TestRestore_WritesAnOverlapThatBilletCanJoin(t *testing.T) {
	keys, want := newKeyring(t), x509.NewCertPool()
	want.AddCert(keys["OLD"].Certificate)
	want.AddCert(keys["NEW"].Certificate)
	for _, ending := range []string{"", " ", "\n\t", "\r\n"} {
		edited := keys["NEW"]
		edited.CertificatePEM = []byte(strings.TrimSpace(string(edited.CertificatePEM)) + ending)
		keys["EDITED"] = edited
		for _, test := range []struct{ host, lost, store string }{
			{"EDITED+OLD", "ca.key", overlap},
			{"EDITED+OLD", "ca-previous.key", "OLD"},
			{"EDITED", "", "OLD"},
			{"EDITED", "", overlap},
			{"OLD", "", "EDITED"},
		} {
			t.Run(fmt.Sprintf("%q %+v", ending, test), func(t *testing.T) {
				o := newOutage(t, keys, test.host, test.store, overlap)
				if test.lost != "" {
					o.write("state/ca/ca.crt", edited.CertificatePEM)
					o.remove("state/ca/" + test.lost)
				}
				o.consent()
				o.succeeds()
				// Read and DecodeDocument would add a missing newline themselves.
				var stored struct{ Files wirecert.Files }
				must(t, json.Unmarshal([]byte(o.contents()[o.path("ca.json")]), &stored))
				installed, err := wirecert.ReadKeyDirectory(o.path("state/ca"))
				must(t, err)
				for side, files := range map[string]wirecert.Files{"host": installed, "store": stored.Files} {
					got := x509.NewCertPool()
					got.AppendCertsFromPEM(slices.Concat(files[wirecert.CertificateName], files[wirecert.PreviousCertificateName]))
					if !got.Equal(want) {
						t.Errorf("Go does not load both certificates of the %s", side)
					}
				}
				o.checkWrites(overlap, overlap, overlap)
			})
		}
		newOutage(t, keys, "EDITED", "EDITED", "NEW").checkWrites("NEW", "NEW", "NEW")
	}
}

func TestRestore_NeedsNoConsentForAHostWithoutALegibleFingerprint(t *testing.T) {
	o := newOutage(t, newKeyring(t), "OTHER", "OLD", "OLD")
	o.cut("state/ca/ca.key")
	o.cut("state/ca/ca.crt")
	o.succeeds()
}

func TestRestore_TakesEachPairFromTheFirstPlaceThatHasIt(t *testing.T) {
	keys := newKeyring(t)
	places := []string{"state/ca", "state/ca.installing", "state/ca.superseded-20260301T000000Z-2",
		"state/ca.superseded-20260301T000000Z", "ca.json.superseded-20260201T000000Z",
		"state/ca.superseded-20260101T000000Z", "state/ca.superseded-found", wireshare.PlaceBackup}
	for first, want := range places {
		t.Run(want, func(t *testing.T) {
			o := newOutage(t, keys, "OTHER", "NEW", overlap)
			var wanted wirecerttest.Pair
			for _, place := range places[first:] { // each place has its own certificate of OLD's key
				pair := newPair(t, wirecerttest.Options{Key: keys["OLD"].Key, NotBefore: keys["OLD"].Certificate.NotBefore})
				if place == want {
					wanted = pair
				}
				switch {
				case place == wireshare.PlaceBackup:
					o.request.Backup = whole(t, pair, nil)
				case strings.HasPrefix(place, "state/"):
					o.writePair(place, pair)
				default:
					o.write(place, encode(t, whole(t, pair, nil)))
				}
			}
			o.consent()
			place := want
			if want != wireshare.PlaceBackup {
				place = o.path(want)
			}
			origins := []wireshare.Origin{
				{Fingerprint: keys["NEW"].Fingerprint, Place: wireshare.PlaceStore}, {Fingerprint: wanted.Fingerprint, Place: place}}
			if got := o.succeeds().Origins; !slices.Equal(got, origins) {
				t.Errorf("got %v, want %v", got, origins)
			}
			if o.contents()[wirecert.Path(o.dir(), wirecert.PreviousCertificateName)] != string(wanted.CertificatePEM) {
				t.Error("the certificate is from a different place")
			}
		})
	}
}

func TestRestore_ListsWhatItFoundIfAPairIsMissing(t *testing.T) {
	keys := newKeyring(t)
	o := newOutage(t, keys, "OLD", "OTHER", overlap)
	o.writePair("state/ca.superseded-found", keys["OTHER"])
	o.write("state/ca.installing/ca.key", keys["NEW"].KeyPEM) // half a pair
	o.request.Backup = keys.authority(t, "OLD")
	old, other := keys["OLD"].Fingerprint, keys["OTHER"].Fingerprint
	want := []wireshare.Origin{{Fingerprint: old, Place: o.path("state/ca")}, {Fingerprint: other, Place: wireshare.PlaceStore},
		{Fingerprint: other, Place: o.path("state/ca.superseded-found")}, {Fingerprint: old, Place: wireshare.PlaceBackup}}
	if got := o.refuses(wireshare.ErrPairMissing); !slices.Equal(got.Found, want) ||
		!slices.Equal(got.Missing, []string{keys["NEW"].Fingerprint}) {
		t.Errorf("found %v and not %v, want %v and not NEW", got.Found, got.Missing, want)
	}
}

func TestRestore_SkipsAnUnreadableCopyWithAWarning(t *testing.T) {
	keys := newKeyring(t)
	o := newOutage(t, keys, "NEW", "NEW", "OLD")
	skipped := []string{"state/ca.superseded-20260301T000000Z", "ca.json.superseded-20260201T000000Z"}
	must(t, os.MkdirAll(o.path(skipped[0]+"/ca.key"), 0o700))
	o.write(skipped[1], []byte("{"))
	o.writePair("state/ca.superseded-20260101T000000Z", keys["OLD"])
	o.consent()
	warnings := o.succeeds().Decision.Warnings
	for _, name := range skipped {
		if !slices.ContainsFunc(warnings, func(w wireshare.Warning) bool {
			return w.Kind == wireshare.WarnCopySkipped && strings.Contains(w.Other, o.path(name))
		}) {
			t.Errorf("no warning names %s: %v", name, warnings)
		}
	}
	if warnings := o.succeeds().Decision.Warnings; len(warnings) > 0 {
		t.Errorf("a run that needs no copy warns of %v", warnings)
	}
}

// The value may be someone's password, and the refusal prints the consent.
func TestRestore_DerivesTheConsentForAValueFromTheStoresNameAndTime(t *testing.T) {
	o := newOutage(t, newKeyring(t), "OLD", emptySide, "OLD")
	consentFor := func(name, value string, modified time.Time) string {
		o.write("ca.json", []byte(value))
		must(t, os.Chtimes(o.path("ca.json"), modified, modified))
		o.request.StoreName = name
		return o.refuses(wireshare.ErrConsentNeeded).Consents[0].Value
	}
	o.request.AllowReplacingPublished = fp("Z")
	first := consentFor("a", "hunter2", now())
	if _, err := wirecert.ParseFingerprint(first); err != nil {
		t.Errorf("the flag would refuse the consent: %v", err)
	}
	if consentFor("a", "a different password", now()) != first || consentFor("a", "", now()) != first {
		t.Error("the consent depends on the content")
	}
	if consentFor("b", "hunter2", now()) == first || consentFor("a", "hunter2", now().Add(time.Second)) == first {
		t.Error("the consent also fits a different store, or a later value")
	}
}
