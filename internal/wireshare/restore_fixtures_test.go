package wireshare_test

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

// A side's content is CURRENT, CURRENT+PREVIOUS or one of these constants.
const (
	emptySide = "empty"
	// damagedSide is the overlap, with half of NEW's key on a host, and half of the document in a store.
	damagedSide = "damaged"
	overlap     = "NEW+OLD"
)

// keyring holds key pairs by name. As in billet v0.3.24, no certificate names its predecessor.
type keyring map[string]wirecerttest.Pair

// oldestFirst names the pairs of a new keyring.
var oldestFirst = []string{"OLD", "NEW", "OTHER"}

func newKeyring(t *testing.T) keyring {
	keys := keyring{}
	for i, name := range oldestFirst {
		keys[name] = newPair(t, wirecerttest.Options{NotBefore: time.Now().AddDate(0, 0, i-len(oldestFirst))})
	}
	return keys
}

func (k keyring) authority(t *testing.T, content string) *wirecert.Authority {
	current, previous, rotating := strings.Cut(content, "+")
	if rotating {
		return whole(t, k[current], new(k[previous]))
	}
	return whole(t, k[current], nil)
}

func (k keyring) target(content string) wireshare.Target {
	current, previous, _ := strings.Cut(content, "+")
	return wireshare.Target{Current: k[current].Fingerprint, Previous: k[previous].Fingerprint}
}

// outage is a host and a file store below one directory, and the request that repairs them.
type outage struct {
	t       *testing.T
	keys    keyring
	root    string
	request wireshare.Restoration
}

func newOutage(t *testing.T, keys keyring, host, store, target string) *outage {
	o := &outage{t, keys, t.TempDir(), wireshare.Restoration{Target: keys.target(target), StoreName: "file=ca.json"}}
	must(t, os.Chmod(o.root, 0o700))
	must(t, os.Mkdir(o.dir(), 0o700))
	if host != emptySide {
		must(t, wirecerttest.Write(o.dir(), keys.authority(t, strings.Replace(host, damagedSide, overlap, 1)).Files()))
		o.write("state/deployment-id", []byte(deployment+"\n"))
	}
	if store != emptySide {
		o.write("ca.json", encode(t, keys.authority(t, strings.Replace(store, damagedSide, overlap, 1))))
	}
	if host == damagedSide {
		o.cut("state/ca/ca.key")
	}
	if store == damagedSide {
		o.cut("ca.json")
	}
	return o
}

func (o *outage) path(name string) string { return filepath.Join(o.root, name) }
func (o *outage) dir() string             { return o.path("state") }
func (o *outage) store() *filestore.Store { return filestore.New(o.path("ca.json")) }

func (o *outage) write(name string, data []byte) {
	must(o.t, os.MkdirAll(filepath.Dir(o.path(name)), 0o700))
	must(o.t, os.WriteFile(o.path(name), data, 0o600))
}

// writePair writes a directory with the layout of ca/.
func (o *outage) writePair(dir string, pair wirecerttest.Pair) {
	o.write(dir+"/ca.key", pair.KeyPEM)
	o.write(dir+"/ca.crt", pair.CertificatePEM)
}

func (o *outage) cut(name string) {
	info, err := os.Stat(o.path(name))
	must(o.t, err)
	must(o.t, os.Truncate(o.path(name), info.Size()/2))
}

func (o *outage) remove(name string) { must(o.t, os.RemoveAll(o.path(name))) }

func (o *outage) restore(ctx context.Context) (wireshare.Result, error) {
	return wireshare.Restore(ctx, o.store(), o.dir(), deployment, o.request)
}

// refuses requires that Restore fails for the reason, and writes nothing.
func (o *outage) refuses(reason error) *wireshare.RestoreRefusal {
	o.t.Helper()
	before := tree(o.t, o.root)
	_, err := o.restore(o.t.Context())
	if !errors.Is(err, reason) || failure.WritesOf(err).MayHaveWritten() {
		o.t.Fatalf("got %v, want %v and no write", err, reason)
	}
	sameTree(o.t, before, tree(o.t, o.root))
	refusal, _ := errors.AsType[*wireshare.RestoreRefusal](err)
	return refusal
}

func (o *outage) give(consents ...wireshare.Consent) {
	for _, consent := range consents {
		if consent.Attribute == wireshare.AllowReplacingLocal {
			o.request.AllowReplacingLocal = consent.Value
		} else {
			o.request.AllowReplacingPublished = consent.Value
		}
	}
}

// consent gives the consents for which Restore asks.
func (o *outage) consent() {
	o.t.Helper()
	o.give(o.refuses(wireshare.ErrConsentNeeded).Consents...)
}

// succeeds requires that Restore brings both sides to the target, and keeps every file's content.
func (o *outage) succeeds() wireshare.Result {
	o.t.Helper()
	before := o.contents()
	result, err := o.restore(o.t.Context())
	if err != nil {
		o.t.Fatalf("restore: %v", err)
	}
	o.wantKept(before)
	found, err := wireshare.Observe(o.t.Context(), o.store(), o.dir(), deployment)
	must(o.t, err)
	if !found.Agree() || found.Local.DeploymentIDMissing ||
		!slices.Equal(found.Local.Fingerprints(), o.request.Target.Fingerprints()) {
		o.t.Errorf("the host holds %v and the store %v, want %v", found.Local.Fingerprints(),
			found.Published.Fingerprints(), o.request.Target)
	}
	return result
}

// contents returns each file's content by its path, except the locks and the temporary files of a kill.
func (o *outage) contents() map[string]string {
	found := map[string]string{}
	must(o.t, filepath.WalkDir(o.root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || slices.Contains([]string{".lock", ".tmp", ".new", ".installing"}, filepath.Ext(path)) {
			return err
		}
		data, err := os.ReadFile(path)
		found[path] = string(data)
		return err
	}))
	return found
}

// wantKept requires that each earlier content still exists, under any name.
func (o *outage) wantKept(before map[string]string) {
	o.t.Helper()
	now := slices.Collect(maps.Values(o.contents()))
	for path, content := range before {
		if !slices.Contains(now, content) {
			o.t.Errorf("the content of %s is lost", path)
		}
	}
}
