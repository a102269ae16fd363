package wireshare_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// plan observes and decides like a Terraform plan, and returns the request for apply.
func plan(
	t *testing.T, store wireshare.Store, dir, prior string, s settings,
) wireshare.Plan {
	t.Helper()
	o, err := wireshare.Observe(t.Context(), store, dir, deployment)
	must(t, err)
	d, err := wireshare.Decide(o, prior, s, time.Now())
	must(t, err)
	return wireshare.Plan{Accepted: prior, Settings: s, Reviewed: &wireshare.Reviewed{
		Action: d.Action, Fingerprint: d.Fingerprint, Observation: &o,
	}}
}

// entryPoint chooses between Publish and Adopt as the resource does.
func entryPoint(
	plan wireshare.Plan,
) func(context.Context, wireshare.Store, string, string, wireshare.Request) (wireshare.Result, error) {
	if r := plan.Reviewed; r != nil && (r.Action == wireshare.ActionAdopt || r.Action == wireshare.ActionHold) {
		return wireshare.Adopt
	}
	return wireshare.Publish
}

func TestAdopt_NeverWritesToTheStore(t *testing.T) {
	held := newAuthority(t, wirecerttest.Options{}, nil)
	foreign := newAuthority(t, wirecerttest.Options{}, nil)
	for name, c := range map[string]struct {
		local *wirecert.Authority
		body  []byte
	}{"mint": {}, "publish": {local: held}, "replace": {held, encode(t, foreign)}} {
		store := &memory{body: c.body}
		result, err := wireshare.Adopt(t.Context(), store, install(t, c.local), deployment, wireshare.Plan{
			Settings: settings{MintIfAbsent: true, AllowReplacingPublished: foreign.Info().Fingerprint},
		})
		if !errors.Is(err, wireshare.ErrPlanChanged) || store.puts != 0 || result.Outcome != "" ||
			result.Spent != nil {
			t.Errorf("%s: %+v, %v after %d writes", name, result, err, store.puts)
		}
	}
}

func apply(
	t *testing.T, store wireshare.Store, dir string, r wireshare.Plan,
) (wireshare.Result, error) {
	t.Helper()
	res, err := entryPoint(r)(t.Context(), store, dir, deployment, r)
	lockFree(t, dir)
	return res, err
}

func lockFree(t *testing.T, dir string) {
	t.Helper()
	lock, err := wirecert.Lock(context.Background(), dir, 0)
	if err != nil {
		t.Fatalf("the lock is not free: %v", err)
	}
	must(t, lock.Release())
}

// local returns the authority of a directory, or nil.
func local(t *testing.T, dir string) *wirecert.Authority {
	t.Helper()
	state, err := wirecert.Read(dir, deployment)
	must(t, err)
	return state.Authority
}

// tree returns the mode, modification time and content of each path in a directory, except the
// lock.
func tree(t *testing.T, dir string) map[string]string {
	t.Helper()
	found := map[string]string{}
	must(t, filepath.WalkDir(dir, func(p string, e fs.DirEntry, err error) error {
		if err != nil || p == dir || e.Name() == "ca.lock" {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		text := info.Mode().String() + info.ModTime().String()
		if info.Mode().IsRegular() {
			data, err := os.ReadFile(p)
			if err != nil {
				return err
			}
			text += string(data)
		}
		found[p] = text
		return nil
	}))
	return found
}

func sameTree(t *testing.T, before, after map[string]string) {
	t.Helper()
	for p := range before {
		if after[p] != before[p] {
			t.Errorf("%s changed", filepath.Base(p))
		}
	}
	for p := range after {
		if _, ok := before[p]; !ok {
			t.Errorf("%s was created", filepath.Base(p))
		}
	}
}

// refusal fails unless err is a *Refusal that has the reason and names both fingerprints.
func refusal(t *testing.T, err, reason error, local, published *wirecert.Authority) {
	t.Helper()
	r, ok := errors.AsType[*wireshare.Refusal](err)
	if !ok || !errors.Is(err, reason) {
		t.Fatalf("got %v, want %v", err, reason)
	}
	for found, want := range map[string]*wirecert.Authority{r.Local: local, r.Published: published} {
		if want != nil && found != want.Info().Fingerprint {
			t.Errorf("the refusal names %q, want %s", found, want)
		}
	}
}

func mintSettings() settings { return settings{MintIfAbsent: true} }

func TestMint_PublishesBeforeInstalling(t *testing.T) {
	dir := t.TempDir()
	store := &memory{}
	store.beforeSwap = func(*memory, int) {
		if local(t, dir) != nil {
			t.Error("installed before it was published")
		}
	}
	res, err := apply(t, store, dir, plan(t, store, dir, "", mintSettings()))
	must(t, err)
	doc, err := wireshare.DecodeDocument(store.body, deployment)
	must(t, err)
	if !local(t, dir).Files().Equal(doc.Authority.Files()) {
		t.Error("the two sides differ")
	}
	if res.Outcome != wireshare.OutcomeMinted || store.puts != 1 ||
		res.Fingerprint != doc.Authority.Info().Fingerprint {
		t.Errorf("outcome %s of %s with %d puts", res.Outcome, res.Fingerprint, store.puts)
	}
	if o := res.Observation; o.Local.Info != o.Published.Info || o.Published.PublishedAt.IsZero() {
		t.Errorf("the result does not show both sides: %+v", o)
	}
	noContent(t, res.Observation.Local.Info.TrustBundlePEM, doc.Authority)
}

func TestMint_AdoptsWinnerOfRace(t *testing.T) {
	winner := newAuthority(t, wirecerttest.Options{}, nil)
	dir, store := t.TempDir(), &memory{}
	request := plan(t, store, dir, "", mintSettings())
	store.beforeSwap = func(m *memory, n int) {
		if n == 1 {
			m.set(encode(t, winner))
		}
	}
	res, err := apply(t, store, dir, request)
	must(t, err)
	if res.Outcome != wireshare.OutcomeAdopted || !local(t, dir).Files().Equal(winner.Files()) {
		t.Errorf("outcome %s, holds %s, want %s", res.Outcome, local(t, dir), winner)
	}
	if store.puts != 1 {
		t.Errorf("%d puts, want the winner's alone", store.puts)
	}
}

// The winner's authority must pass the same checks as any published authority.
func TestMint_RefusesExpiredOrMalformedWinnerOfRace(t *testing.T) {
	expired := newAuthority(t, wirecerttest.Options{
		NotBefore: time.Now().Add(-2 * time.Hour), NotAfter: time.Now().Add(-time.Hour),
	}, nil)
	for name, c := range map[string]struct {
		body []byte
		want error
	}{
		"expired":   {encode(t, expired), wireshare.ErrExpired},
		"malformed": {[]byte("plain text"), wireshare.ErrPublishedUnreadable},
	} {
		t.Run(name, func(t *testing.T) {
			dir, store := t.TempDir(), &memory{}
			request := plan(t, store, dir, "", mintSettings())
			store.body = c.body
			_, err := apply(t, store, dir, request)
			refusal(t, err, c.want, nil, nil)
			sameTree(t, nil, tree(t, dir))
			if store.puts != 0 || !bytes.Equal(store.body, c.body) {
				t.Error("the store was written")
			}
		})
	}
}

// After a lost response the outcome is unknown. The next run reads the store and writes only if
// needed.
func TestPublish_NextRunConvergesAfterLostResponse(t *testing.T) {
	for name, committed := range map[string]bool{"committed": true, "not committed": false} {
		t.Run(name, func(t *testing.T) {
			a := newAuthority(t, wirecerttest.Options{}, nil)
			dir, store := install(t, a), &memory{}
			before := tree(t, dir)
			store.swap = func(m *memory, body []byte) error {
				if committed {
					m.set(body)
					m.puts--
				}
				return errUnreachable
			}
			request := plan(t, store, dir, "", settings{})
			res, err := apply(t, store, dir, request)
			if !errors.Is(err, wireshare.ErrPublishUnknown) || !errors.Is(err, errUnreachable) ||
				res.Outcome != "" {
				t.Fatalf("outcome %q, error %v", res.Outcome, err)
			}
			sameTree(t, before, tree(t, dir))
			store.swap, store.puts = nil, 0
			want, puts := wireshare.OutcomePublished, 1
			if committed {
				want, puts = wireshare.OutcomeAlreadyHeld, 0
			}
			// Applying the saved plan again succeeds, and a new plan then finds nothing to change.
			res, err = apply(t, store, dir, request)
			must(t, err)
			if res.Outcome != want || store.puts != puts {
				t.Errorf("the next apply: %s with %d puts", res.Outcome, store.puts)
			}
			if r := plan(t, store, dir, "", settings{}); r.Reviewed.Action != wireshare.ActionHold {
				t.Errorf("the next plan: %s", r.Reviewed.Action)
			}
		})
	}
}

// After a lost response, the minted authority is in the store or nowhere, never only on this host.
func TestMint_InstallsNothingAfterLostResponse(t *testing.T) {
	dir, store := t.TempDir(), &memory{}
	store.swap = func(m *memory, body []byte) error {
		m.set(body)
		return errUnreachable
	}
	request := plan(t, store, dir, "", mintSettings())
	_, err := apply(t, store, dir, request)
	if !errors.Is(err, wireshare.ErrPublishUnknown) {
		t.Fatal(err)
	}
	// Only deployment-id was written before the request.
	must(t, os.Remove(filepath.Join(dir, "deployment-id")))
	sameTree(t, nil, tree(t, dir))
	store.swap = nil
	res, err := apply(t, store, dir, request)
	must(t, err)
	if res.Outcome != wireshare.OutcomeAdopted {
		t.Errorf("the next apply: %s", res.Outcome)
	}
}

// A stale read after an accepted write is not a failed publish.
func TestPublish_ReportsAcceptedWriteAsUnconfirmed(t *testing.T) {
	dir, store := install(t, newAuthority(t, wirecerttest.Options{}, nil)), &memory{}
	store.swap = func(m *memory, body []byte) error {
		m.set(body)
		return fmt.Errorf("%w: not shown", wireshare.ErrNotConfirmed)
	}
	_, err := apply(t, store, dir, plan(t, store, dir, "", settings{}))
	if !errors.Is(err, wireshare.ErrNotConfirmed) || errors.Is(err, wireshare.ErrPublishUnknown) {
		t.Errorf("error %v", err)
	}
}

// Stores bill and throttle by the call, and each store reads back its own writes.
func TestPublish_ReadsStoreOnce(t *testing.T) {
	dir, store := install(t, newAuthority(t, wirecerttest.Options{}, nil)), &memory{}
	request := plan(t, store, dir, "", settings{})
	store.reads = 0
	res, err := apply(t, store, dir, request)
	must(t, err)
	if store.reads != 1 || store.puts != 1 {
		t.Errorf("%d reads, %d puts", store.reads, store.puts)
	}
	side, err := wireshare.ObservePublished(t.Context(), store, deployment)
	must(t, err)
	if got := res.Observation.Published; !reflect.DeepEqual(got, side) {
		t.Errorf("the result says %+v of the store, which holds %+v", got, side)
	}
}

// A writer that publishes between the read and the write wins, and is not overwritten.
func TestPublish_DecidesAgainAfterLosingRace(t *testing.T) {
	a, stranger := newAuthority(t, wirecerttest.Options{}, nil), newAuthority(t,
		wirecerttest.Options{}, nil)
	for name, c := range map[string]struct {
		other *wirecert.Authority
		want  error
	}{"to a stranger": {stranger, wireshare.ErrDiffer}, "to the same": {a, nil}} {
		for _, reviewed := range []bool{true, false} {
			t.Run(name, func(t *testing.T) {
				dir, store := install(t, a), &memory{}
				before := tree(t, dir)
				request := plan(t, store, dir, "", settings{})
				if !reviewed {
					request.Reviewed = nil
				}
				store.beforeSwap = func(m *memory, _ int) { m.set(encode(t, c.other)) }
				res, err := apply(t, store, dir, request)
				sameTree(t, before, tree(t, dir))
				if c.want != nil {
					refusal(t, err, c.want, a, stranger)
				} else if err != nil || res.Outcome != wireshare.OutcomeAlreadyHeld {
					t.Errorf("outcome %q, error %v", res.Outcome, err)
				}
				if store.puts != 1 || !bytes.Equal(store.body, encode(t, c.other)) {
					t.Error("the other writer's document was replaced")
				}
			})
		}
	}
}

// The replaced authority is moved aside with its private keys.
func TestPublish_MovesReplacedLocalAuthorityAside(t *testing.T) {
	old := newPair(t, wirecerttest.Options{})
	mine := whole(t, old, nil)
	theirs := newAuthority(t, wirecerttest.Options{Replaces: old.Fingerprint}, &old)
	dir, store := install(t, mine), &memory{body: encode(t, theirs)}
	must(t, os.WriteFile(filepath.Join(dir, "ca", "notes.txt"), []byte("mine"), 0o600))
	request := plan(t, store, dir, "", settings{AllowReplacingLocal: old.Fingerprint})
	clock := time.Date(2026, 11, 30, 23, 59, 58, 0, time.FixedZone("east", 3600))
	res, err := wireshare.PublishWith(t.Context(), store, dir, deployment, request,
		func() time.Time { return clock }, wirecert.DefaultLockWait)
	must(t, err)
	if res.Outcome != wireshare.OutcomeAdopted || !local(t, dir).Files().Equal(theirs.Files()) {
		t.Errorf("outcome %s, holds %s", res.Outcome, local(t, dir))
	}
	if res.Installed != theirs.Info().Fingerprint {
		t.Errorf("the result names %q as installed", res.Installed)
	}
	aside := filepath.Join(dir, "ca.superseded-20261130T225958Z")
	marker := filepath.Join(dir, "authority-created")
	if len(res.MovedAside) != 1 || res.MovedAside[0] != aside {
		t.Errorf("moved to %v", res.MovedAside)
	}
	for path, want := range map[string][]byte{
		filepath.Join(aside, "ca.key"):    mine.Files()[wirecert.KeyName],
		filepath.Join(aside, "ca.crt"):    mine.Files()[wirecert.CertificateName],
		filepath.Join(aside, "notes.txt"): []byte("mine"),
		marker:                            []byte(deployment + "\n"),
	} {
		if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: %v", path, err)
		}
	}
	if store.puts != 0 {
		t.Error("the store was written")
	}
}

// An incomplete local authority is never completed from the store.
func TestPublish_LeavesIncompleteAuthorityUntouched(t *testing.T) {
	a := newAuthority(t, wirecerttest.Options{}, nil)
	for _, missing := range []string{
		wirecert.KeyName, wirecert.CertificateName, wirecert.MarkerName,
	} {
		files := a.Files()
		delete(files, missing)
		dir := t.TempDir()
		must(t, wirecerttest.Write(dir, files))
		before := tree(t, dir)
		store := &memory{body: encode(t, a)}
		_, err := apply(t, store, dir, wireshare.Plan{Settings: settings{
			MintIfAbsent: true, AllowReplacingLocal: a.Info().Fingerprint,
			AllowReplacingPublished: a.Info().Fingerprint,
		}})
		refusal(t, err, wireshare.ErrLocalUnreadable, nil, a)
		sameTree(t, before, tree(t, dir))
		if store.puts != 0 {
			t.Errorf("without %s the store was written", missing)
		}
	}
}

func TestAdopt_PreservesLineEndingsAndIgnoresThemInComparison(t *testing.T) {
	a := newAuthority(t, wirecerttest.Options{}, nil)
	files := a.Files()
	for name, data := range files {
		files[name] = bytes.ReplaceAll(data, []byte("\n"), []byte("\r\n"))
	}
	crlf, err := wirecert.CheckFiles(files, deployment, func(n string) string { return n })
	must(t, err)
	for _, pair := range [][2]*wirecert.Authority{{a, crlf}, {crlf, a}} {
		dir, store := install(t, pair[0]), &memory{body: encode(t, pair[1])}
		if r := plan(t, store, dir, "", settings{}); r.Reviewed.Action != wireshare.ActionHold {
			t.Errorf("the plan is %s", r.Reviewed.Action)
		}
	}
	dir, store := t.TempDir(), &memory{body: encode(t, crlf)}
	_, err = apply(t, store, dir, plan(t, store, dir, "", settings{}))
	must(t, err)
	if !local(t, dir).Files().Equal(files) {
		t.Error("the line endings changed on the way")
	}
}

func TestPublish_TimesOutWaitingForLock(t *testing.T) {
	dir, store := t.TempDir(), &memory{}
	request := plan(t, store, dir, "", mintSettings())
	lock, err := wirecert.Lock(t.Context(), dir, 0)
	must(t, err)
	_, err = wireshare.PublishWith(t.Context(), store, dir, deployment, request, time.Now,
		30*time.Millisecond)
	if !errors.Is(err, wirecert.ErrLockBusy) || store.puts != 0 {
		t.Errorf("error %v, %d puts", err, store.puts)
	}
	must(t, lock.Release())
	_, err = apply(t, store, dir, request)
	must(t, err)
}

// An interrupt leaves the lock free and nothing half done.
func TestPublish_ReleasesLockWhenInterrupted(t *testing.T) {
	a := newAuthority(t, wirecerttest.Options{}, nil)
	for name, at := range map[string]func(m *memory, cancel context.CancelFunc){
		"while it reads": func(m *memory, cancel context.CancelFunc) {
			m.beforeRead = func(*memory, int) { cancel() }
		},
		"while it publishes": func(m *memory, cancel context.CancelFunc) {
			m.swap = func(m *memory, body []byte) error {
				m.set(body)
				cancel()
				return context.Canceled
			}
		},
		"after it published": func(m *memory, cancel context.CancelFunc) {
			m.beforeRead = func(m *memory, _ int) {
				if m.puts > 0 {
					cancel()
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir, store := install(t, a), &memory{}
			before := tree(t, dir)
			request := plan(t, store, dir, "", settings{})
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			at(store, cancel)
			res, err := wireshare.Publish(ctx, store, dir, deployment, request)
			if res.Outcome == "" && !errors.Is(err, context.Canceled) {
				t.Errorf("error %v", err)
			}
			lockFree(t, dir)
			sameTree(t, before, tree(t, dir))
			store.beforeRead, store.swap = nil, nil
			_, err = apply(t, store, dir, plan(t, store, dir, "", settings{}))
			must(t, err)
			if store.revision != 1 {
				t.Errorf("published %d times", store.revision)
			}
		})
	}
}

func TestRepublish_WritesOnlyTheNamedAuthorityByteForByte(t *testing.T) {
	keys := newKeyring(t)
	for name, c := range map[string]struct {
		body []byte
		want error
	}{
		"the named authority":   {encode(t, keys.authority(t, "OLD")), nil},
		"a different authority": {encode(t, keys.authority(t, "OTHER")), wireshare.ErrChanged},
		"an empty store":        {nil, wireshare.ErrChanged},
	} {
		store := &memory{body: c.body}
		err := wireshare.Republish(t.Context(), store, deployment, keys["OLD"].Fingerprint)
		if !errors.Is(err, c.want) || (store.puts == 1) != (c.want == nil) || !bytes.Equal(store.body, c.body) {
			t.Errorf("%s: %v after %d writes, want %v", name, err, store.puts, c.want)
		}
	}
}
