package wireshare_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

func fileWith(t *testing.T, a *wirecert.Authority) (*filestore.Store, string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "published")
	must(t, os.WriteFile(path, encode(t, a), 0o600))
	return filestore.New(path), path
}

func fileHolds(t *testing.T, path string, a *wirecert.Authority) bool {
	t.Helper()
	body, err := os.ReadFile(path)
	must(t, err)
	return bytes.Equal(body, encode(t, a))
}

func TestPublish_CopiesOnlyADocumentWhoseCurrentKeyIsNotCarried(t *testing.T) {
	t.Parallel()
	first, other := newPair(t, wirecerttest.Options{}), newPair(t, wirecerttest.Options{})
	second := newPair(t, wirecerttest.Options{Replaces: first.Fingerprint})
	third := newPair(t, wirecerttest.Options{Replaces: second.Fingerprint})
	steady, overlap, retired := whole(t, first, nil), whole(t, second, &first), whole(t, second, nil)
	for name, test := range map[string]struct {
		published, local *wirecert.Authority
		copied           bool
	}{
		"no change":                     {published: steady, local: steady},
		"rotation":                      {published: steady, local: overlap},
		"retirement":                    {published: overlap, local: retired},
		"rotation over an overlap":      {published: overlap, local: whole(t, third, &second)},
		"rotation and retirement":       {published: steady, local: retired, copied: true},
		"unrelated key":                 {published: steady, local: whole(t, other, nil), copied: true},
		"unrelated key over an overlap": {published: overlap, local: whole(t, other, nil), copied: true},
		"competing rotation":            {published: overlap, local: whole(t, other, &first), copied: true},
	} {
		t.Run(name, func(t *testing.T) {
			store, _ := fileWith(t, test.published)
			old := test.published.Info().Fingerprint
			result, err := wireshare.Publish(t.Context(), store, install(t, test.local), deployment, wireshare.Command{Consent: old})
			must(t, err)
			copies, err := store.Copies(t.Context())
			must(t, err)
			switch got := result.Replaced; {
			case !test.copied && (got != wireshare.Replaced{} || len(copies) > 0):
				t.Errorf("%+v and the copies %v, want none", got, copies)
			case test.copied && (got.Fingerprint != old || !slices.Equal(copies, []string{got.Copy}) || !fileHolds(t, got.Copy, test.published)):
				t.Errorf("%+v and the copies %v, want one copy of %s", got, copies, old)
			}
		})
	}
}

func TestPublish_FailureLeavesACopyAndSpendsTheConsentOnlyAfterTheReplacement(t *testing.T) {
	t.Parallel()
	old, dir := newAuthority(t, wirecerttest.Options{}, nil), install(t, newAuthority(t, wirecerttest.Options{}, nil))
	seen := map[bool]bool{}
	for at := 1; ; at++ {
		store, path := fileWith(t, old)
		count := 0
		ctx := safefile.WithStep(t.Context(), func(name string) error {
			if count++; count == at {
				return errors.New(name + " failed")
			}
			return nil
		})
		result, failed := wireshare.Publish(ctx, store, dir, deployment, wireshare.Command{Consent: old.Info().Fingerprint})
		if count < at {
			break
		}
		left, err := filepath.Glob(path + ".*-*")
		must(t, err)
		replaced := !fileHolds(t, path, old)
		seen[replaced] = true
		signs := []bool{len(left) > 0, result.Spent != nil, result.Replaced.Copy != "", result.Writes.MayHaveWritten()}
		if failed == nil || slices.Contains(signs, !replaced) {
			t.Errorf("%v: replaced is %t, but files left, consent spent, copy named and written are %v", failed, replaced, signs)
		}
	}
	if len(seen) != 2 {
		t.Error("the failures did not fall on both sides of the replacement")
	}
}

type versioned struct{ *memory }

func (versioned) VersionID(read wireshare.Version) string { return string(read) }

func TestPublish_FailureNamesTheVersionOnlyIfItMayBeReplaced(t *testing.T) {
	t.Parallel()
	old, dir := newAuthority(t, wirecerttest.Options{}, nil), install(t, newAuthority(t, wirecerttest.Options{}, nil))
	for outcome, want := range map[failure.Outcome]wireshare.Replaced{
		failure.Refused: {},
		failure.Unknown: {Fingerprint: old.Info().Fingerprint, Version: "7"},
	} {
		store := versioned{&memory{body: encode(t, old), revision: 7,
			swap: func(*memory, []byte) error { return afterWrite(errors.New("failed"), outcome) }}}
		result, err := wireshare.Publish(t.Context(), store, dir, deployment, wireshare.Command{Consent: old.Info().Fingerprint})
		if err == nil || result.Replaced != want {
			t.Errorf("%v: %+v, %v; want %+v", outcome, result.Replaced, err, want)
		}
	}
}
