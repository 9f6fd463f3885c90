package store

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
)

// State returns the store as readers see it. The caller must not change it.
func (s *Local) State() *lookup.State { return s.published.Load() }

// Publish replaces what readers see, and wakes those who wait.
func (s *Local) Publish(next *lookup.State) {
	s.offline.SetObjects(next.Archive.Objects)
	old := s.published.Swap(next)
	if old == nil || changesTagIndex(old, next) {
		select {
		case s.tagsDue <- struct{}{}:
		default:
		}
	}
	s.waiting.Lock()
	defer s.waiting.Unlock()
	s.wake()
}

func changesTagIndex(old, next *lookup.State) bool {
	return old.Progress.Layer != next.Progress.Layer || old.Definitions != next.Definitions || old.Version != next.Version
}

// TagsDue signals to one receiver that the tag index may be behind.
func (s *Local) TagsDue() <-chan struct{} { return s.tagsDue }

// wake wakes everybody who waits for the store to change. The caller holds
// waiting.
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

// Wait waits until a published state meets a condition.
func (s *Local) Wait(ctx context.Context, reached func(*lookup.State) bool) error {
	for !reached(s.State()) {
		s.waiting.Lock()
		// Publish replaces what readers see before it closes the channel, so a check
		// under the lock misses nothing.
		if reached(s.State()) {
			s.waiting.Unlock()
			return nil
		}
		if s.moved == nil {
			s.moved = make(chan struct{})
		}
		moved := s.moved
		s.waiting.Unlock()
		select {
		case <-moved:
		case <-ctx.Done():
			return ctx.Err()
		case <-s.closed:
			return errClosed()
		}
	}
	return nil
}
