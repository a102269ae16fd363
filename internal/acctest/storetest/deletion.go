package storetest

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// DenyReadsAfter injects the fault, and denies the read operation once the fault's operation has
// been requested.
func DenyReadsAfter(readBack string, fault moto.Fault) []moto.Fault {
	var reached atomic.Bool
	denyReads := moto.Deny(readBack)
	denyReads.When = func(*moto.Exchange) bool { return reached.Load() }
	fault.When = func(*moto.Exchange) bool { reached.Store(true); return true }
	return []moto.Fault{fault, denyReads}
}

// deleteReportsOutcome checks that the store reads back after any failed deletion, and reports what
// is known about the outcome.
func (s Service) deleteReportsOutcome(t *testing.T) {
	t.Helper()
	remove, readBack, after := s.Delete, s.ReadBack, s.Due
	afterLoss := failure.Unknown
	if s.ReadsBeforeRetry {
		afterLoss = failure.Written
	}
	denyReads := func(fault moto.Fault) []moto.Fault { return DenyReadsAfter(readBack, fault) }
	for name, test := range map[string]struct {
		faults []moto.Fault
		want   failure.Outcome
		fails  bool
	}{
		"carried out":                 {nil, failure.Written, false},
		"carried out, no answer ever": {[]moto.Fault{moto.LoseResponse(remove, 0)}, failure.Written, false},
		"never carried out":           {[]moto.Fault{moto.LoseRequest(remove, 0)}, failure.Unknown, true},
		"5xx":                         {[]moto.Fault{moto.Unavailable(remove, 0)}, failure.Unknown, true},
		"denied":                      {[]moto.Fault{moto.Deny(remove)}, failure.Refused, true},
		"unreadable before":           {[]moto.Fault{moto.Deny(readBack)}, failure.NotSent, true},
		"request lost, then blind":    {denyReads(moto.LoseRequest(remove, 0)), failure.Unknown, true},
		"answer lost, then blind":     {denyReads(moto.LoseResponse(remove, 0)), failure.Unknown, true},
		"denied, then blind":          {denyReads(moto.Deny(remove)), failure.Refused, true},
		"throttled, then blind":       {denyReads(moto.Throttle(remove, 0)), failure.Refused, true},
		"lost, throttled, then blind": {append([]moto.Fault{moto.LoseResponse(remove, 1)},
			denyReads(moto.Throttle(remove, 0))...), afterLoss, !s.ReadsBeforeRetry},
		"throttled for ever":    {[]moto.Fault{moto.Throttle(remove, 0)}, failure.Refused, true},
		"the first answer lost": {[]moto.Fault{moto.LoseResponse(remove, 1)}, failure.Written, false},
	} {
		t.Run(name, func(t *testing.T) {
			store, version := s.published(t, true)
			store.Proxy.Inject(test.faults...)
			done, err := store.Delete(t.Context(), version)
			record := done.Sent
			if err != nil {
				record = failure.WritesOf(err)
			}
			record = slices.DeleteFunc(slices.Clone(record), func(one failure.Write) bool {
				return !strings.HasPrefix(one.What, remove)
			})
			if (err != nil) != test.fails || record.Outcome() != test.want {
				t.Errorf("%s, %v", record.Outcome(), err)
			}
			if after == 0 && !done.Due.IsZero() ||
				after > 0 && err == nil && time.Until(done.Due).Round(time.Hour) != after {
				t.Errorf("due %s", done.Due)
			}
		})
	}
}

// deletesOnlyWhatWasRead checks that the store sends no deletion if the version has changed since
// the read.
func (s Service) deletesOnlyWhatWasRead(t *testing.T) {
	t.Helper()
	store := s.Open(t)
	version := refusesOutdatedDeletion(t, store)
	if store.Proxy.Count(s.Delete) != 0 {
		t.Fatal("a deletion was requested")
	}
	store.Proxy.Inject(moto.Deny(s.Delete))
	var failed *awscall.Error
	if _, err := store.Delete(t.Context(), version); !errors.As(err, &failed) ||
		!awscall.IsDenied(failed) {
		t.Errorf("denied: %v", err)
	}
	store.Proxy.Heal()
	store.Proxy.Inject(moto.LoseResponse(s.Delete, 1))
	if _, err := store.Delete(t.Context(), version); err != nil {
		t.Errorf("with a lost answer: %v", err)
	}
}
