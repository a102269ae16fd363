package wireshare_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// deletingStore is a memory store that also deletes, and counts the deletions.
type deletingStore struct {
	memory
	deletes int
	// before runs before a deletion.
	before func(m *memory)
	// says and err are the results of Delete.
	says wireshare.Deleted
	err  error
}

func (w *deletingStore) Delete(
	_ context.Context, read wireshare.Version,
) (wireshare.Deleted, error) {
	w.deletes++
	if w.before != nil {
		w.before(&w.memory)
	}
	if w.version() != read {
		return wireshare.Deleted{}, wireshare.ErrChanged
	}
	if w.err == nil {
		w.body = nil
	}
	return w.says, w.err
}

func TestDeletePublished_DeletesOnlyNamedAuthority(t *testing.T) {
	a, b := newAuthority(t, wirecerttest.Options{}, nil), newAuthority(t, wirecerttest.Options{}, nil)
	other := newPair(t, wirecerttest.Options{Deployment: strings.Repeat("f", 32)})
	for _, test := range []struct {
		name    string
		body    []byte
		before  func(*memory)
		want    error
		deletes int
		names   []string
	}{
		{name: "the one", body: encode(t, a), deletes: 1},
		{name: "nothing", deletes: 0},
		{name: "another one", body: encode(t, b), want: wireshare.ErrChanged,
			names: []string{a.Info().Fingerprint, b.Info().Fingerprint}},
		{name: "no document", body: []byte("{}"), want: wireshare.ErrPublishedUnreadable},
		{name: "of another deployment", want: wireshare.ErrPublishedUnreadable,
			body: []byte(strings.ReplaceAll(string(encode(t, a)), deployment, other.Certificate.Subject.Organization[0]))},
		{name: "changed after the look", body: encode(t, a), want: wireshare.ErrChanged, deletes: 1,
			before: func(m *memory) { m.set(encode(t, b)) }},
	} {
		t.Run(test.name, func(t *testing.T) {
			store := &deletingStore{before: test.before}
			if test.body != nil {
				store.set(test.body)
			}
			done, err := wireshare.DeletePublished(t.Context(), store, deployment, a.Info().Fingerprint)
			if done.Gone != (test.want == nil) {
				t.Errorf("gone: %t", done.Gone)
			}
			if !errors.Is(err, test.want) || store.deletes != test.deletes {
				t.Errorf("%d deletions, %v", store.deletes, err)
			}
			for _, name := range test.names {
				if !strings.Contains(err.Error(), name) {
					t.Errorf("%s is not in %v", name, err)
				}
			}
			if kept := store.body != nil; kept != (test.want != nil) {
				t.Errorf("published: %t", kept)
			}
		})
	}
}

func TestDeletePublished_StopsWhenCancelled(t *testing.T) {
	a := newAuthority(t, wirecerttest.Options{}, nil)
	store := &deletingStore{}
	store.set(encode(t, a))
	ctx, cancel := context.WithCancel(t.Context())
	store.beforeRead = func(*memory, int) { cancel() }
	for _, when := range []string{"during a read that succeeds", "before the read"} {
		_, err := wireshare.DeletePublished(ctx, store, deployment, a.Info().Fingerprint)
		if !errors.Is(err, context.Canceled) || store.deletes != 0 {
			t.Errorf("%s: %d deletions, %v", when, store.deletes, err)
		}
	}
}

// scheduledStore is a store that is scheduled for deletion.
type scheduledStore struct {
	deletingStore
	pending
}

func (u *scheduledStore) ReadAuthority(context.Context) ([]byte, wireshare.Version, error) {
	return nil, "", fmt.Errorf("read: %w", u.pending)
}

type pending struct {
	date time.Time
	ours bool
}

func (pending) Error() string             { return "scheduled" }
func (p pending) DeletionDate() time.Time { return p.date }
func (p pending) RequestedHere() bool     { return p.ours }

func TestDeletePublished_AcceptsOnlyItsOwnPendingDeletion(t *testing.T) {
	due := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, ours := range []bool{true, false} {
		store := &scheduledStore{pending: pending{due, ours}}
		done, err := wireshare.DeletePublished(t.Context(), store, deployment, "SHA256:x")
		if ours != done.Scheduled.Equal(due) || done.Gone || (err == nil) != ours {
			t.Errorf("ours %t: %v, %v", ours, done, err)
		}
		if err != nil && !errors.Is(err, wireshare.ErrPublishedUnreadable) {
			t.Error(err)
		}
		if store.deletes != 0 || done.Sent.Outcome() != failure.NotSent {
			t.Errorf("%d deletions, %v", store.deletes, done.Sent)
		}
		a, afterRead := newAuthority(t, wirecerttest.Options{}, nil), &deletingStore{err: pending{due, ours}}
		afterRead.set(encode(t, a))
		done, err = wireshare.DeletePublished(t.Context(), afterRead, deployment, a.Info().Fingerprint)
		if ours != done.Scheduled.Equal(due) || (err == nil) != ours {
			t.Errorf("ours %t, scheduled after the read: %v, %v", ours, done, err)
		}
	}
}

func TestDeletePublished_ReportsWriteOutcomes(t *testing.T) {
	a := newAuthority(t, wirecerttest.Options{}, nil)
	for _, state := range []failure.Outcome{failure.Written, failure.Unknown, failure.Refused} {
		record := failure.Writes{{What: "deletion", Outcome: state}}
		store := &deletingStore{says: wireshare.Deleted{Due: time.Now(), Sent: record}}
		store.set(encode(t, a))
		if state != failure.Written {
			store.err = failure.AppendWrites(errors.New("failed"), record)
		}
		done, err := wireshare.DeletePublished(t.Context(), store, deployment, a.Info().Fingerprint)
		if (err != nil) != (state != failure.Written) || done.Sent.Outcome() != state || done.Gone ||
			done.Scheduled.IsZero() != (err != nil) {
			t.Errorf("%s: %v, %v", state, done, err)
		}
		if !done.Found {
			t.Errorf("%s: the authority was not found", state)
		}
	}
}

func TestDeletePublished_ResultHoldsNoDocument(t *testing.T) {
	a := newAuthority(t, wirecerttest.Options{}, nil)
	store := &deletingStore{}
	store.set(encode(t, a))
	done, err := wireshare.DeletePublished(t.Context(), store, deployment, a.Info().Fingerprint)
	if err != nil {
		t.Fatal(err)
	}
	noContent(t, leaktest.Printed(t, done), a)
}
