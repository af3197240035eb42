package rules

import (
	"slices"
	"sync"
)

// assumptions are slow checks that the rules do not wait for. A snapshot's checksum takes longer than all of them together.
type assumptions struct {
	mu        sync.Mutex
	pending   []func() bool
	confirmed bool
}

// add assumes that a check holds. After confirm, it waits for the check.
func (a *assumptions) add(holds func() bool) bool {
	a.mu.Lock()
	late := a.confirmed
	if !late {
		a.pending = append(a.pending, holds)
	}
	a.mu.Unlock()
	return !late || holds()
}

// confirm waits for the checks, and reports whether all hold.
func (a *assumptions) confirm() bool {
	a.mu.Lock()
	a.confirmed = true
	a.mu.Unlock()
	return !slices.ContainsFunc(a.pending, func(holds func() bool) bool { return !holds() })
}
