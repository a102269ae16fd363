//go:build unix

package wireshare_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

func TestRestore_NoConsentOverridesAGuard(t *testing.T) {
	keys, otherID := newKeyring(t), strings.Repeat("f", 32)
	expired := func(name string, notBefore time.Time) func(*outage) {
		return func(o *outage) {
			pair := newPair(o.t, wirecerttest.Options{Key: keys[name].Key, NotBefore: notBefore, NotAfter: time.Now().Add(-time.Hour)})
			if name == "OLD" {
				o.writePair("state/ca", pair)
			} else {
				o.write("ca.json", encode(o.t, whole(o.t, pair, nil)))
			}
		}
	}
	// Without the change, the host holds OLD, the store holds NEW, and both take the overlap.
	for name, test := range map[string]struct {
		change func(*outage)
		reason error
	}{
		"the store cannot be read": {func(o *outage) { must(o.t, os.Chmod(o.path("ca.json"), 0o666)) }, filestore.ErrWritable},
		"the host cannot be read": {func(o *outage) {
			must(o.t, os.Symlink("ca.key", o.path("state/ca/ca-previous.key")))
		}, wirecert.ErrSymlink},
		"the host's failed read comes before the store's": {func(o *outage) {
			must(o.t, errors.Join(os.Chmod(o.path("ca.json"), 0o666), os.Mkdir(o.path("state/ca/ca-previous.key"), 0o700)))
		}, wireshare.ErrLocalUnreadable},
		"an exposed key":            {func(o *outage) { must(o.t, os.Chmod(o.path("state/ca/ca.key"), 0o644)) }, wirecert.ErrKeyExposed},
		"a malformed deployment-id": {func(o *outage) { o.cut("state/deployment-id") }, wirecert.ErrDeployment},
		"a different deployment's host": {func(o *outage) {
			_, err := wirecerttest.Mint(o.dir(), wirecerttest.Options{Deployment: otherID})
			must(o.t, err)
			o.write("state/deployment-id", []byte(otherID))
		}, wirecert.ErrDeployment},
		"a retired controller": {func(o *outage) {
			o.write("root/authority-status", []byte(`{"phase":"done"}`))
			o.t.Setenv(wirecert.HostRootVariable, o.path("root"))
		}, wirecert.ErrRetired},
		"a newer writer's document": {func(o *outage) {
			o.write("ca.json", bytes.Replace(encode(o.t, keys.authority(o.t, "NEW")), []byte(`"files":{`), []byte(`"files":{"ca.crl":"eA==",`), 1))
		}, wirecert.ErrUnknownFile},
		"an expired current authority":  {expired("NEW", keys["NEW"].Certificate.NotBefore), wireshare.ErrTargetExpired},
		"an expired previous authority": {expired("OLD", keys["OLD"].Certificate.NotBefore), wireshare.ErrTargetExpired},
		"two certificates of one key": {func(o *outage) {
			o.writePair("state/ca", newPair(o.t, wirecerttest.Options{Key: keys["NEW"].Key}))
		}, wireshare.ErrReissued},
		"an obstacle on the host": {func(o *outage) {
			must(o.t, os.Mkdir(o.path("state/authority-created.new"), 0o700))
		}, wirecert.ErrObstacle},
		"the parent of the state directory": {func(o *outage) {
			must(o.t, os.Rename(o.dir(), o.path("server")))
			must(o.t, os.Mkdir(o.dir(), 0o700))
			must(o.t, os.Rename(o.path("server"), o.path("state/server")))
		}, wirecert.ErrWrongDirectory},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOutage(t, keys, "OLD", "NEW", overlap)
			o.request.Backup = keys.authority(t, overlap)
			o.consent()
			test.change(o)
			o.refuses(test.reason)
			if _, err := os.Lstat(wirecert.LockPath(o.dir())); err == nil {
				t.Error("the refusal left a lock file")
			}
		})
	}
}

func TestRestore_OffersNoConsentForADifferentDeploymentsStoreAndKeepsItsValue(t *testing.T) {
	otherID := strings.Repeat("f", 32)
	theirs, err := wirecert.Mint(otherID, time.Now())
	must(t, err)
	document, err := wireshare.EncodeDocument(theirs, otherID, time.Now())
	must(t, err)
	o := newOutage(t, newKeyring(t), "OLD", emptySide, "OLD")
	o.write("ca.json", document)
	for _, o.request.AllowReplacingPublished = range []string{"", o.request.Target.Current} {
		if offered := o.refuses(wireshare.ErrOtherDeployment).Consents; len(offered) > 0 {
			t.Errorf("the refusal offers %v", offered)
		}
	}
	o.request.AllowReplacingPublished = theirs.Info().Fingerprint
	if kept := o.succeeds().Kept; o.contents()[kept.Copy] != string(document) {
		t.Errorf("%q does not hold the other deployment's document", kept.Copy)
	}
}

// The controller's clock was wrong when billet rotated from NEW to OLD.
func TestRestore_AcceptsANewerPreviousAuthorityOnlyInAnOverlapThatItFinds(t *testing.T) {
	keys := newKeyring(t)
	for name, provide := range map[string]func(*outage){
		"a backup": func(o *outage) { o.request.Backup = keys.authority(o.t, "OLD+NEW") },
		"a directory": func(o *outage) {
			o.writePair("state/ca.superseded-found", keys["OLD"])
			o.write("state/ca.superseded-found/ca-previous.key", keys["NEW"].KeyPEM)
			o.write("state/ca.superseded-found/ca-previous.crt", keys["NEW"].CertificatePEM)
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOutage(t, keys, "OLD", "NEW", "OLD+NEW")
			o.refuses(wireshare.ErrSwapped)
			provide(o)
			o.consent()
			o.succeeds()
		})
	}
	newOutage(t, keys, "OLD+NEW", emptySide, overlap).refuses(wireshare.ErrSwapped)
}

// LATE is a certificate of OLD's key that is newer than NEW, so the dates suggest the wrong order.
func TestRestore_TakesTheOrderFromADamagedHostUnlessItsFilesAreMixedUp(t *testing.T) {
	keys := newKeyring(t)
	keys["LATE"] = newPair(t, wirecerttest.Options{Key: keys["OLD"].Key})
	for _, test := range []struct{ host, lost, overwritten, store string }{
		{overlap, "ca-previous.key", "", "LATE"},
		{"NEW+LATE", "ca-previous.key", "", "OLD"},
		{"NEW+LATE", "ca-previous.key", "", "LATE"},
		{overlap, "", "ca-previous.key", "LATE"},
		{overlap, "ca-previous.crt", "", "LATE"},
		{overlap, "ca.key", "", "LATE"},
		{"NEW+LATE", "ca.crt", "", "NEW"},
		// A whole overlap outranks a damaged host.
		{"OLD+NEW", "ca-previous.key", "", overlap},
		// These hosts prove no order, so the dates decide.
		{"OLD+NEW", "ca.key ca-previous.key", "", "OLD"},
		{"OLD+NEW", "", "ca.key", "OLD"},
	} {
		t.Run(fmt.Sprintf("%+v", test), func(t *testing.T) {
			o := newOutage(t, keys, test.host, test.store, "OLD+NEW")
			o.request.Backup = keys.authority(t, "NEW")
			for _, name := range strings.Fields(test.lost) {
				o.remove("state/ca/" + name)
			}
			if test.overwritten != "" {
				o.write("state/ca/"+test.overwritten, keys["OTHER"].KeyPEM)
			}
			o.refuses(wireshare.ErrSwapped)
			o.request.Target = keys.target(overlap)
			o.consent()
			_, err := o.restore(t.Context())
			must(t, err)
		})
	}
}

func TestRestore_TrustsANamedPredecessorOverADamagedHostAndTheDates(t *testing.T) {
	keys := newKeyring(t)
	keys["NEW"] = newPair(t, wirecerttest.Options{
		Replaces: keys["OLD"].Fingerprint, NotBefore: keys["OLD"].Certificate.NotBefore.AddDate(0, 0, -1),
	})
	o := newOutage(t, keys, "OLD+NEW", "NEW", "OLD+NEW")
	o.remove("state/ca/ca-previous.key")
	o.refuses(wireshare.ErrSwapped)
	o.request.Target = keys.target(overlap)
	o.consent()
	o.succeeds()
}

func TestRestore_DropsAnAuthorityThatHasTwoCertificates(t *testing.T) {
	keys := newKeyring(t)
	o := newOutage(t, keys, overlap, overlap, "NEW")
	o.write("state/ca/ca-previous.crt", newPair(t, wirecerttest.Options{Key: keys["OLD"].Key}).CertificatePEM)
	o.consent()
	o.succeeds()
}

func TestRestore_WaitsForBilletsLock(t *testing.T) {
	o := newOutage(t, newKeyring(t), "OLD", emptySide, "OLD")
	lock, err := wirecert.Lock(t.Context(), o.dir(), 0)
	must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if result, err := o.restore(ctx); !errors.Is(err, context.DeadlineExceeded) || len(result.Writes) > 0 {
		t.Errorf("got %v after the writes %v", err, result.Writes)
	}
	must(t, lock.Release())
	o.succeeds()
}

func TestRestore_AsksAgainIfAnotherWriterChangesTheStore(t *testing.T) {
	keys := newKeyring(t)
	o := newOutage(t, keys, "OLD", "NEW", overlap)
	o.consent()
	theirs, before := encode(t, keys.authority(t, "OTHER+NEW")), tree(t, o.dir())
	store := &memory{body: encode(t, keys.authority(t, "NEW")), beforeSwap: func(m *memory, _ int) { m.set(theirs) }}
	_, err := wireshare.Restore(t.Context(), store, o.dir(), deployment, o.request)
	want := []wireshare.Consent{{Attribute: wireshare.AllowReplacingPublished, Value: keys["OTHER"].Fingerprint}}
	if refusal, ok := errors.AsType[*wireshare.RestoreRefusal](err); !ok || !slices.Equal(refusal.Consents, want) ||
		!bytes.Equal(store.body, theirs) {
		t.Errorf("got %v, want a refusal that leaves the other writer's document", err)
	}
	sameTree(t, before, tree(t, o.dir()))
}
