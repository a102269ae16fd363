package wireshare_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// With state_dir one level too high, neither a plan nor an apply mints or adopts.
func TestPublish_RefusesParentOfRealStateDirectory(t *testing.T) {
	t.Parallel()
	for name, store := range map[string]*memory{
		"mint":  {},
		"adopt": {body: encode(t, newAuthority(t, wirecerttest.Options{}, nil))},
	} {
		dir := t.TempDir()
		realDir := filepath.Join(dir, "server")
		must(t, os.Mkdir(realDir, 0o700))
		must(t, os.WriteFile(filepath.Join(realDir, "deployment-id"), []byte(deployment), 0o600))
		before := tree(t, dir)
		o, err := wireshare.Observe(t.Context(), store, dir, deployment)
		must(t, err)
		if !o.Local.DeploymentIDMissing || o.Local.Elsewhere != realDir {
			t.Errorf("%s: observed %+v", name, o.Local)
		}
		_, err = wireshare.Decide(o, "", mintSettings(), time.Now())
		if !errors.Is(err, wirecert.ErrWrongDirectory) {
			t.Errorf("%s: planned: %v", name, err)
		}
		_, err = apply(t, store, dir, wireshare.Plan{Settings: mintSettings()})
		if !errors.Is(err, wirecert.ErrWrongDirectory) || store.puts != 0 {
			t.Errorf("%s: applied: %v, %d puts", name, err, store.puts)
		}
		sameTree(t, before, tree(t, dir))
	}
}

// A killed run can leave a state directory that root owns. The installation warns of it, and later
// applies do not.
func TestPublish_WarnsOnceOfRootOwnedStateDirectory(t *testing.T) {
	t.Parallel()
	programs.RequireRoot(t)
	applyAndCheckWarning := func(dir string, store *memory, prior string) (string, bool) {
		res, err := apply(t, store, dir, wireshare.Plan{Settings: mintSettings(), Accepted: prior})
		must(t, err)
		return res.Fingerprint, slices.ContainsFunc(res.Decision.Warnings, func(w wireshare.Warning) bool {
			return w.Kind == wireshare.WarnStateDirOfRoot && w.Names[0] == dir
		})
	}
	store := &memory{}
	for _, what := range []string{"minted", "adopted"} {
		dir := t.TempDir()
		accepted, first := applyAndCheckWarning(dir, store, "")
		if _, again := applyAndCheckWarning(dir, store, accepted); !first || again {
			t.Errorf("%s: said %v, and then %v", what, first, again)
		}
	}
	dir := t.TempDir()
	must(t, os.Chown(dir, 64321, 64321))
	if _, warned := applyAndCheckWarning(dir, store, ""); warned {
		t.Error("said of a directory of another user")
	}
}

func TestRootOwnerWarning_DoubtsADirectoryWithOtherFilesUnlessBilletHasStartedThere(t *testing.T) {
	for entries, want := range map[string]wireshare.WarningKind{
		"":                        wireshare.WarnStateDirOfRoot,
		"deployment-id billet.db": wireshare.WarnStateDirOfRoot,
		"lost+found ca ca.lock ca.installing ca.superseded-found":                            wireshare.WarnStateDirOfRoot,
		"authority-created authority-created.new authority-overlap deployment-id.installing": wireshare.WarnStateDirOfRoot,
		"deployment-id billet.lock notes":                                                    wireshare.WarnStateDirOfRoot,
		"deployment-id ca":                                                                   wireshare.WarnStateDirOfRoot,
		"deployment-id ca dpkg":                                                              wireshare.WarnStateDirUnrelated,
		"dpkg":                                                                               wireshare.WarnStateDirUnrelated,
		"ca ca.lock .ssh":                                                                    wireshare.WarnStateDirUnrelated,
		"ca-certificates":                                                                    wireshare.WarnStateDirUnrelated,
	} {
		dir := t.TempDir()
		for name := range strings.FieldsSeq(entries) {
			must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
		}
		if got := wireshare.RootOwnerWarning(dir, wirecert.ListEntries(dir)).Kind; got != want {
			t.Errorf("with %q: got %s, want %s", entries, got, want)
		}
	}
}

func TestPublish_DoubtsADirectoryOnceItHasWrittenThere(t *testing.T) {
	programs.RequireRoot(t)
	const root, billet = 0, 64321
	for _, test := range []struct {
		owner             int
		entry, failsAt    string
		doubts, namesKeys bool
	}{
		{owner: root, entry: "dpkg", doubts: true, namesKeys: true},
		{owner: root, entry: "dpkg", failsAt: "put", doubts: true},
		{owner: root, entry: "dpkg", failsAt: "name deployment-id"},
		{owner: root, entry: "billet.db", doubts: true, namesKeys: true},
		{owner: billet, entry: "server", doubts: true, namesKeys: true},
		{owner: billet, entry: "billet.db"},
		{owner: billet, entry: "billet.lock"},
		{owner: billet, entry: "lost+found"},
	} {
		dir := t.TempDir()
		must(t, errors.Join(os.Mkdir(filepath.Join(dir, test.entry), 0o700), os.Chown(dir, test.owner, test.owner)))
		ctx := safefile.WithStep(t.Context(), func(step string) error { return map[string]error{test.failsAt: os.ErrClosed}[step] })
		result, err := wireshare.Publish(ctx, &memory{}, dir, deployment, wireshare.Plan{Settings: mintSettings()})
		var text string
		for _, w := range result.Decision.Warnings {
			text += w.Command(dir)
			if w.Kind == wireshare.WarnStateDirUnrelated {
				text += w.UnrelatedDirectoryText()
			}
		}
		if (err != nil) != (test.failsAt != "") || (text != "") != test.doubts || strings.Contains(text, "chown") ||
			strings.Contains(text, "Private keys were written") != test.namesKeys {
			t.Errorf("%+v: got %v and the warning %q", test, err, text)
		}
	}
}

func TestDecide_TellsAMissingStateDirectoryFromAnEmptyDirectory(t *testing.T) {
	t.Parallel()
	for _, store := range []*memory{{}, {body: encode(t, newKeyring(t).authority(t, "OLD"))}} {
		for name, missing := range map[string]bool{".": false, "sever": true, "bilet/server": true} {
			o, err := wireshare.Observe(t.Context(), store, filepath.Join(t.TempDir(), name), deployment)
			must(t, err)
			d, err := wireshare.Decide(o, "", mintSettings(), now())
			must(t, err)
			if !slices.ContainsFunc(d.Warnings, func(w wireshare.Warning) bool {
				return w.Kind == wireshare.WarnFirstRun && w.DirMissing == missing
			}) {
				t.Errorf("%s in %s: the warnings are %+v", d.Action, name, d.Warnings)
			}
		}
	}
}

// A service that runs as a different user cannot read a directory that Terraform created as root.
func TestPublish_WarnsWhenItCreatesStateDirectory(t *testing.T) {
	t.Parallel()
	for _, exists := range []bool{false, true} {
		dir := filepath.Join(t.TempDir(), "state")
		if exists {
			must(t, os.Mkdir(dir, 0o700))
		}
		res, err := apply(t, &memory{}, dir, wireshare.Plan{Settings: mintSettings()})
		must(t, err)
		warned := false
		for _, w := range res.Decision.Warnings {
			warned = warned || w.Kind == wireshare.WarnStateDirCreated && w.Names[0] == dir
		}
		if warned == exists {
			t.Errorf("there %v, warned %v", exists, warned)
		}
	}
	dir := filepath.Join(t.TempDir(), "state")
	res, err := wireshare.Publish(interruptedBy{t.Context(), dir}, &memory{}, dir, deployment, wireshare.Plan{Settings: mintSettings()})
	if !errors.Is(err, context.Canceled) || len(failure.WritesOf(err)) != 1 || len(res.Decision.Warnings) != 1 {
		t.Errorf("sent %v, warned %v: %v", failure.WritesOf(err), res.Decision.Warnings, err)
	}
}

// interruptedBy is a context that is cancelled once the path exists.
type interruptedBy struct {
	context.Context
	path string
}

func (i interruptedBy) Err() error {
	if _, err := os.Stat(i.path); err == nil {
		return context.Canceled
	}
	return nil
}

func TestRegisterLocalKeys_RedactsBothKeysOfAnOverlap(t *testing.T) {
	keys, redactor := newKeyring(t), redact.New()
	wireshare.RegisterLocalKeys(install(t, keys.authority(t, overlap)), redactor)
	for name, pair := range keys {
		// Without its header, only a registered key can be recognized.
		quoted := strings.Split(string(pair.KeyPEM), "\n")[1][12:36]
		if shown := strings.Contains(redactor.CleanMessage("rejected "+quoted), quoted); shown != (name == "OTHER") {
			t.Errorf("a part of %s is shown: %v", name, shown)
		}
	}
}
