package awsclient

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/wait"
)

// Lazy opens its settings when an Account is first asked for, and once for all who ask. It is safe
// for concurrent use.
type Lazy struct {
	settings Settings
	process  setting.Process
	region   regionSource // nil: the region must be configured

	mu            sync.Mutex
	byStoreRegion map[string]*Lazy // see OpenFor

	last   atomic.Pointer[attempt] // nil: none yet
	cut    atomic.Pointer[attempt] // the last one that was cut off
	shared wait.Singleflight[*attempt]
}

// attempt is one Open that has ended.
type attempt struct {
	account *Account
	err     error
	// until is how long it counts; zero for ever.
	until time.Time
}

// NewLazy returns a Lazy that opens the settings for the process.
func NewLazy(a Settings, process setting.Process) *Lazy {
	return &Lazy{settings: a, process: process, byStoreRegion: map[string]*Lazy{}}
}

// Unknown names the attributes that are not known yet, and for which Open would fail.
func (l *Lazy) Unknown() []string { return l.settings.Unknown }

// DefaultTags are the configured tags of every secret that is created.
func (l *Lazy) DefaultTags() map[string]string { return l.settings.DefaultTags }

// Open returns the Account, as Settings.open does. That the account is not allowed is kept, since
// asking STS once more does not change it. Any other error is believed for as long as it took to
// come: each object asks several times, and a silent STS would hold a run for the sum of all its
// silences.
//
// Whoever comes when its time is over learns what it was spent on.
func (l *Lazy) Open(ctx context.Context) (*Account, error) {
	if _, settled := l.ready(); !settled && ctx.Err() != nil {
		if cut := l.cut.Load(); cut != nil {
			return nil, cut.err
		}
	}
	found, err := l.shared.Do(ctx, l.ready, l.open)
	if err != nil {
		return nil, err
	}
	return found.account, found.err
}

func (l *Lazy) ready() (*attempt, bool) {
	last := l.last.Load()
	return last, last != nil && (last.until.IsZero() || time.Now().Before(last.until))
}

func (l *Lazy) open(ctx context.Context) (*attempt, error) {
	began := time.Now()
	account, err := l.settings.open(ctx, l.process, l.region)
	if err != nil && ctx.Err() != nil {
		l.cut.Store(&attempt{err: err})
		return nil, err // whoever comes next has more time
	}
	made := &attempt{account: account, err: err}
	var refused *AccountError
	if err != nil && !errors.As(err, &refused) && !errors.Is(err, errNoRegion) {
		made.until = time.Now().Add(time.Since(began))
	}
	l.last.Store(made)
	return made, nil
}
