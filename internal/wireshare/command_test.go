package wireshare_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

func runPublish(t *testing.T, store *memory, dir string) error {
	_, err := wireshare.Publish(t.Context(), store, dir, deployment, wireshare.Command{})
	return err
}

// runAdopt runs the adopt command. With replace, it consents to replacing the host's authority.
func runAdopt(t *testing.T, store *memory, dir string, replace bool) (wireshare.Outcome, error) {
	var command wireshare.Command
	if replace {
		side, err := wireshare.ObserveLocal(t.Context(), dir, deployment)
		must(t, err)
		command.Consent = side.Info.Fingerprint
	}
	result, err := wireshare.Adopt(t.Context(), store, dir, deployment, command)
	return result.Outcome, err
}

func TestAdopt_InstallsPublishedRotationOnEmptyHost(t *testing.T) {
	old := newPair(t, wirecerttest.Options{})
	a := newAuthority(t, wirecerttest.Options{Replaces: old.Fingerprint}, &old)
	store, dir := &memory{}, t.TempDir()
	must(t, runPublish(t, store, install(t, a)))
	got, err := runAdopt(t, store, dir, false)
	if err != nil || got != wireshare.OutcomeAdopted {
		t.Fatalf("%s, %v", got, err)
	}
	if !local(t, dir).Files().Equal(a.Files()) {
		t.Error("the files changed on the way")
	}
	before := tree(t, dir)
	got, err = runAdopt(t, store, dir, true)
	if err != nil || got != wireshare.OutcomeAlreadyHeld {
		t.Errorf("again: %s, %v", got, err)
	}
	sameTree(t, before, tree(t, dir))
	must(t, os.Remove(filepath.Join(dir, "deployment-id")))
	_, err = runAdopt(t, store, dir, false)
	if id, _ := os.ReadFile(filepath.Join(dir, "deployment-id")); err != nil || string(id) != deployment+"\n" {
		t.Errorf("after the loss of deployment-id, the file holds %q: %v", id, err)
	}
}

func TestPublish_WithoutConsentReplacesOnlyProvenPredecessor(t *testing.T) {
	old, unclaimed := newPair(t, wirecerttest.Options{}), newPair(t, wirecerttest.Options{})
	next := newPair(t, wirecerttest.Options{Replaces: old.Fingerprint})
	first, rotated, retired := whole(t, old, nil), whole(t, next, &old), whole(t, next, nil)
	other := whole(t, unclaimed, nil)
	for name, c := range map[string]struct {
		local *wirecert.Authority
		body  []byte
		want  error
	}{
		"empty store":         {first, nil, nil},
		"rotation":            {rotated, encode(t, first), nil},
		"retirement":          {retired, encode(t, rotated), nil},
		"unproven retirement": {other, encode(t, whole(t, unclaimed, &old)), wireshare.ErrPublishedPresents},
		"both steps at once":  {retired, encode(t, first), wireshare.ErrLocalAhead},
		"missed rotation":     {first, encode(t, rotated), wireshare.ErrLocalBehind},
		"missed retirement":   {rotated, encode(t, retired), wireshare.ErrRetiredElsewhere},
		"foreign":             {first, encode(t, other), wireshare.ErrDiffer},
		"text":                {first, []byte("text"), wireshare.ErrDocument},
	} {
		store := &memory{body: c.body}
		err := runPublish(t, store, install(t, c.local))
		if !errors.Is(err, c.want) || bytes.Equal(store.body, c.body) != (c.want != nil) {
			t.Errorf("%s: %v after %d writes, want %v", name, err, store.puts, c.want)
		}
	}
}

// Publishing the same authority again must not create a second version.
func TestPublish_SkipsAlreadyPublishedAuthority(t *testing.T) {
	a := newAuthority(t, wirecerttest.Options{}, nil)
	store := &memory{body: encode(t, a)}
	must(t, runPublish(t, store, install(t, a)))
	if store.puts != 0 {
		t.Error("published again")
	}
}

func TestPublish_RefusesIncompleteOrExpiredAuthority(t *testing.T) {
	old := newPair(t, wirecerttest.Options{})
	a := newAuthority(t, wirecerttest.Options{Replaces: old.Fingerprint}, &old)
	expired := newAuthority(t, wirecerttest.Options{
		NotBefore: time.Now().Add(-2 * time.Hour), NotAfter: time.Now().Add(-time.Hour),
	}, nil)
	without := func(name string) wirecert.Files {
		files := a.Files()
		delete(files, name)
		return files
	}
	for name, c := range map[string]struct {
		files wirecert.Files
		want  error
	}{
		"nothing":                 {nil, wireshare.ErrNothingToPublish},
		"no key":                  {without(wirecert.KeyName), wirecert.ErrIncomplete},
		"no previous key":         {without(wirecert.PreviousKeyName), wirecert.ErrIncomplete},
		"no previous certificate": {without(wirecert.PreviousCertificateName), wirecert.ErrIncomplete},
		"no marker":               {without(wirecert.MarkerName), wirecert.ErrNoMarker},
		"expired":                 {expired.Files(), wireshare.ErrExpired},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			must(t, wirecerttest.Write(dir, c.files))
			before := tree(t, dir)
			store := &memory{}
			err := runPublish(t, store, dir)
			if !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
			sameTree(t, before, tree(t, dir))
			if store.puts != 0 {
				t.Error("something was published")
			}
		})
	}
}

func TestPublish_ReportsUnknownOutcomeAfterLostResponse(t *testing.T) {
	store := &memory{swap: func(*memory, []byte) error { return errUnreachable }}
	a := newAuthority(t, wirecerttest.Options{}, nil)
	err := runPublish(t, store, install(t, a))
	if !errors.Is(err, wireshare.ErrPublishUnknown) || !errors.Is(err, errUnreachable) {
		t.Errorf("error %v", err)
	}
}

func TestAdopt_WritesOnlyWhenItInstallsAnAuthority(t *testing.T) {
	old := newPair(t, wirecerttest.Options{})
	a, b := whole(t, old, nil), newAuthority(t, wirecerttest.Options{}, nil)
	next := newPair(t, wirecerttest.Options{Replaces: old.Fingerprint})
	rotated, retired := whole(t, next, &old), whole(t, next, nil)
	again := newAuthority(t, wirecerttest.Options{Key: old.Key}, nil)
	expired := newAuthority(t, wirecerttest.Options{
		NotBefore: time.Now().Add(-2 * time.Hour), NotAfter: time.Now().Add(-time.Hour),
	}, nil)
	other := newPair(t, wirecerttest.Options{})
	half := a.Files()
	delete(half, wirecert.KeyName)
	const nothing, held = wireshare.Outcome(""), wireshare.OutcomeAlreadyHeld
	doc := func(a *wirecert.Authority) []byte { return encode(t, a) }
	late, behind, reissued := wireshare.ErrExpired, wireshare.ErrLocalBehind, wireshare.ErrReissued
	for name, c := range map[string]struct {
		local   wirecert.Files
		body    []byte
		replace bool
		want    wireshare.Outcome
		err     error
	}{
		"nothing is published":              {nil, nil, false, wireshare.OutcomeNothingPublished, nil},
		"nothing is published, replace":     {a.Files(), nil, true, wireshare.OutcomeNothingPublished, nil},
		"a different one":                   {a.Files(), doc(b), false, nothing, wireshare.ErrDiffer},
		"a rotation":                        {a.Files(), doc(rotated), false, nothing, behind},
		"a re-issued one":                   {a.Files(), doc(again), false, nothing, reissued},
		"the same and more":                 {rotated.Files(), doc(retired), true, nothing, wireshare.ErrRetiredElsewhere},
		"the same and less":                 {retired.Files(), doc(rotated), true, nothing, wireshare.ErrPublishedPresents},
		"a rotation back":                   {rotated.Files(), doc(a), true, nothing, wireshare.ErrLocalAhead},
		"another previous authority":        {rotated.Files(), doc(whole(t, next, &other)), true, nothing, wireshare.ErrPreviousDiffer},
		"half of the published one":         {half, doc(a), true, nothing, wirecert.ErrIncomplete},
		"text":                              {nil, []byte("text"), true, nothing, wireshare.ErrDocument},
		"an expired one":                    {nil, doc(expired), true, nothing, late},
		"an expired one over a different":   {a.Files(), doc(expired), true, nothing, late},
		"the same, expired, with no action": {expired.Files(), doc(expired), false, held, nil},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if c.local != nil {
				must(t, wirecerttest.Write(dir, c.local))
			}
			if c.want == held { // adopt would restore a missing deployment-id
				must(t, wirecert.NewWriter(dir, deployment).Identify())
			}
			before := tree(t, dir)
			store := &memory{body: c.body}
			got, err := runAdopt(t, store, dir, c.replace)
			if got != c.want || !errors.Is(err, c.err) || (err == nil) != (c.err == nil) {
				t.Errorf("%s, %v; want %s, %v", got, err, c.want, c.err)
			}
			sameTree(t, before, tree(t, dir))
			if _, err := os.Lstat(wirecert.LockPath(dir)); err == nil && c.want != held {
				t.Error("a command with nothing to do left a lock file")
			}
			if store.puts != 0 || !bytes.Equal(store.body, c.body) {
				t.Error("the store was written")
			}
		})
	}
}

func TestAdopt_RefusalNamesBothFingerprints(t *testing.T) {
	a, b := newAuthority(t, wirecerttest.Options{}, nil), newAuthority(t,
		wirecerttest.Options{}, nil)
	store := &memory{body: encode(t, b)}
	_, err := runAdopt(t, store, install(t, a), false)
	refusal(t, err, wireshare.ErrDiffer, a, b)
}

func TestAdopt_WithConsentKeepsReplacedKeys(t *testing.T) {
	old := newPair(t, wirecerttest.Options{})
	mine := whole(t, old, nil)
	next := newPair(t, wirecerttest.Options{Replaces: old.Fingerprint})
	again := newPair(t, wirecerttest.Options{Key: old.Key})
	for name, c := range map[string]struct{ local, published *wirecert.Authority }{
		"a stranger":      {mine, newAuthority(t, wirecerttest.Options{}, nil)},
		"a rotation":      {mine, whole(t, next, &old)},
		"a re-issued one": {mine, whole(t, again, nil)},
	} {
		t.Run(name, func(t *testing.T) {
			dir := install(t, c.local)
			keys := privateKeys(t, dir)
			store := &memory{body: encode(t, c.published)}
			got, err := runAdopt(t, store, dir, true)
			if err != nil || got != wireshare.OutcomeAdopted {
				t.Fatalf("%s, %v", got, err)
			}
			if !local(t, dir).Files().Equal(c.published.Files()) {
				t.Errorf("holds %s", local(t, dir))
			}
			keysKept(t, dir, keys, "after replacing")
		})
	}
}
