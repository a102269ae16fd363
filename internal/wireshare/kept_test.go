package wireshare_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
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

// A side is written as one letter for its current authority, and one for its previous authority. Four
// authorities give every way in which two sides can overlap.
func TestPublish_KeepsTheDocumentExactlyIfItDropsAnAuthority(t *testing.T) {
	t.Parallel()
	pairs, sides := map[rune]wirecerttest.Pair{}, map[string]*wirecert.Authority{}
	for _, name := range "ABCD" {
		pairs[name] = newPair(t, wirecerttest.Options{})
	}
	for name, current := range pairs {
		sides[string(name)] = whole(t, current, nil)
		for previousName, previous := range pairs {
			if previousName != name {
				sides[string(name)+string(previousName)] = whole(t, current, &previous)
			}
		}
	}
	// For each store, the hosts that no consent lets publish.
	for published, refused := range map[string][]string{"A": {"AB", "AC", "AD"}, "AB": {"AC", "AD", "B", "BC", "BD"}} {
		for local, authority := range sides {
			t.Run(local+" over "+published, func(t *testing.T) {
				var lost [2]string
				for role, name := range published {
					if !strings.ContainsRune(local, name) && !slices.Contains(refused, local) {
						lost[role] = pairs[name].Fingerprint
					}
				}
				store, _ := fileWith(t, sides[published])
				consent := pairs['A'].Fingerprint
				if local == "A" {
					consent = pairs['B'].Fingerprint
				}
				result, err := wireshare.Publish(t.Context(), store, install(t, authority), deployment, wireshare.Command{Consent: consent})
				if (err != nil) != slices.Contains(refused, local) {
					t.Fatalf("error %v, but the refused hosts are %v", err, refused)
				}
				copies, err := store.Copies(t.Context())
				must(t, err)
				switch got, want := result.Kept, (wireshare.Dropped{Current: lost[0], Previous: lost[1]}); {
				case want == wireshare.Dropped{}:
					if got != (wireshare.Kept{}) || len(copies) > 0 {
						t.Errorf("%+v and the copies %v, want none", got, copies)
					}
				case got.Dropped != want || !slices.Equal(copies, []string{got.Copy}) || !fileHolds(t, got.Copy, sides[published]):
					t.Errorf("%+v and the copies %v, want one copy for %+v", got, copies, want)
				}
			})
		}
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
		signs := []bool{len(left) > 0, result.Spent != nil, result.Kept.Copy != "", result.Writes.MayHaveWritten()}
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
	for outcome, want := range map[failure.Outcome]wireshare.Kept{
		failure.Refused: {},
		failure.Unknown: {Dropped: wireshare.Dropped{Current: old.Info().Fingerprint}, Version: "7"},
	} {
		store := versioned{&memory{body: encode(t, old), revision: 7,
			swap: func(*memory, []byte) error { return afterWrite(errors.New("failed"), outcome) }}}
		result, err := wireshare.Publish(t.Context(), store, dir, deployment, wireshare.Command{Consent: old.Info().Fingerprint})
		if err == nil || result.Kept != want {
			t.Errorf("%v: %+v, %v; want %+v", outcome, result.Kept, err, want)
		}
	}
}
