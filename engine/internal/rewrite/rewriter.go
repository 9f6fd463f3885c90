package rewrite

import (
	"sync"
	"sync/atomic"

	"github.com/firndb/firn/engine/internal/store"
)

// Rewriter changes the sealed layers of one store. It is safe for concurrent use. The methods of
// package engine with the same names say what callers may rely on.
type Rewriter struct {
	*store.Store

	// The package comment has the order of these locks.
	sweeping sync.RWMutex
	purging  sync.Mutex
	changing sync.Mutex

	sweepLeft    atomic.Uint64 // layers that the running sweep has not finished
	dropComplete atomic.Bool   // no dropped layer has keys that completeDrop would remove
	schedules    erasedSchedules
}

// New returns the rewriter of a store. A store must have only one.
func New(s *store.Store) *Rewriter { return &Rewriter{Store: s} }

// tryLockLayers keeps sweeps, purges and moves from beginning, unless one is running.
func (rw *Rewriter) tryLockLayers() bool {
	if !rw.sweeping.TryLock() {
		return false
	}
	if !rw.purging.TryLock() {
		rw.sweeping.Unlock()
		return false
	}
	return true
}

func (rw *Rewriter) unlockLayers() {
	rw.purging.Unlock()
	rw.sweeping.Unlock()
}

// withChangeLock calls use while the store is open and no other goroutine changes a layer. Pebble then
// has every layer that was sealed before the call, as rule 4 of package ingest demands.
func (rw *Rewriter) withChangeLock(use func() error) error {
	return rw.WhileOpen(func() error {
		if err := rw.Writer.SaveSealed(); err != nil {
			return err
		}
		rw.changing.Lock()
		defer rw.changing.Unlock()
		return use()
	})
}
