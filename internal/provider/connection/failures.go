package connection

import (
	"crypto/rand"
	"sync"
)

// Failures passes the errors of refreshes to the plans that follow in the same run. Only an ID
// goes through private state, because an error's text may quote a credential. The zero value is
// ready, and is safe for concurrent use.
type Failures struct {
	mu   sync.Mutex
	byID map[string]error
}

// Record keeps err and returns its ID, which no other run uses.
func (f *Failures) Record(err error) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.byID == nil {
		f.byID = map[string]error{}
	}
	id := rand.Text()
	f.byID[id] = err
	return id
}

// Lookup returns the error with this ID, or nil if the ID is empty or from an earlier run.
func (f *Failures) Lookup(id string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.byID[id]
}
