package store

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
)

// State returns the store as readers see it. The caller must not change it.
func (s *Local) State() *lookup.State { return s.published.Load() }

// Publish replaces what readers see, and wakes those whom the change concerns. sealed are the layers
// that were sealed since the previous state.
func (s *Local) Publish(next *lookup.State, sealed []*layers.Tail) {
	s.offline.SetObjects(next.Archive.Objects)
	old := s.State()
	s.Followers.Publish(next, sealed, func() { s.published.Store(next) })
	if old == nil || changesTagIndex(old, next) {
		select {
		case s.tagsDue <- struct{}{}:
		default:
		}
	}
	s.waiting.Lock()
	defer s.waiting.Unlock()
	s.wake()
	s.waits = slices.DeleteFunc(s.waits, func(w *wait) bool {
		if !w.reached(next) {
			return false
		}
		close(w.done)
		return true
	})
}

func changesTagIndex(old, next *lookup.State) bool {
	return old.Progress.Layer != next.Progress.Layer || old.Definitions != next.Definitions || old.Version != next.Version
}

// TagsDue signals to one receiver that the tag index may be behind.
func (s *Local) TagsDue() <-chan struct{} { return s.tagsDue }

// wake wakes the callers of Moved. The caller holds waiting.
func (s *Local) wake() {
	if s.moved != nil {
		close(s.moved)
		s.moved = nil
	}
}

// Moved returns a channel that is closed when the head has moved or the engine is closed.
func (s *Local) Moved(after firn.Position) <-chan struct{} {
	s.waiting.Lock()
	defer s.waiting.Unlock()
	select {
	case <-s.closed:
		return s.closed
	default:
	}
	if s.State().Progress.Head > after {
		return closedChannel
	}
	if s.moved == nil {
		s.moved = make(chan struct{})
	}
	return s.moved
}

var closedChannel = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// wait is a call of Wait.
type wait struct {
	reached func(*lookup.State) bool
	done    chan struct{}
}

// Wait waits until a published state meets a condition. Publish evaluates the condition, so that other
// changes wake no goroutine. It must be quick, and take no lock.
func (s *Local) Wait(ctx context.Context, reached func(*lookup.State) bool) (err error) {
	if reached(s.State()) {
		return nil
	}
	s.waiting.Lock()
	// Publish replaces what readers see before it takes the lock, so this check misses nothing.
	if reached(s.State()) {
		s.waiting.Unlock()
		return nil
	}
	w := &wait{reached, make(chan struct{})}
	s.waits = append(s.waits, w)
	s.waiting.Unlock()
	select {
	case <-w.done:
		return nil
	case <-ctx.Done():
		err = ctx.Err()
	case <-s.closed:
		err = errClosed()
	}
	s.waiting.Lock()
	defer s.waiting.Unlock()
	if i := slices.Index(s.waits, w); i >= 0 {
		s.waits = slices.Delete(s.waits, i, i+1)
	}
	return err
}
