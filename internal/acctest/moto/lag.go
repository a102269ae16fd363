package moto

import (
	"bytes"
	"sync"
)

// AlternateStale makes every second read of the operation stale. A stale read returns what the same
// request returned before the latest change, even though an earlier read has shown that change.
func AlternateStale(operation string) Fault {
	type history struct {
		earlier, latest Response
		// reads counts the reads since the latest change.
		reads int
	}
	var mu sync.Mutex
	histories := map[string]history{}
	return Fault{Operation: operation, Act: func(x *Exchange) Response {
		mu.Lock()
		defer mu.Unlock()
		fresh, h := x.Forward(), histories[x.key()]
		if !bytes.Equal(fresh.Body, h.latest.Body) {
			h = history{earlier: h.latest, latest: fresh}
		}
		h.reads++
		histories[x.key()] = h
		if h.reads%2 == 0 && h.earlier.Status != 0 {
			return h.earlier
		}
		return fresh
	}}
}
