package store

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/testing/planted"
)

// Enter begins a call that uses Pebble. Between Enter and Leave no call may
// wait for a consumer, so that Close never waits long. Calls must not be nested.
func (s *Local) Enter() error {
	s.inUse.RLock()
	if s.isClosed {
		s.inUse.RUnlock()
		return errClosed()
	}
	return nil
}

// Leave ends a call that Enter has begun.
func (s *Local) Leave() { s.inUse.RUnlock() }

func errClosed() error {
	return firn.Errorf(firn.ErrUnavailable, "the store is closed; use another node, or retry after this one restarts")
}

// Interrupted returns the reason why a long read must stop, or nil.
func (s *Local) Interrupted(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-s.closed:
		return errClosed()
	default:
		return nil
	}
}

// pollEvery is how often Poll checks its condition.
const pollEvery = 20 * time.Millisecond

// Poll waits for a condition that nothing signals.
func (s *Local) Poll(ctx context.Context, done func() (bool, error)) error {
	ticker := time.NewTicker(pollEvery)
	defer ticker.Stop()
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ticker.C:
		case <-s.closed:
			return errClosed()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// WhileOpen calls use between Enter and Leave.
func (s *Local) WhileOpen(use func() error) error {
	if err := s.Enter(); err != nil {
		return err
	}
	defer s.Leave()
	return pebbledb.WrapDamage(use())
}

// Close flushes the store and closes it, and then the lock of its directory.
func (s *Local) Close(dirLock io.Closer) error {
	s.closing.Do(s.announceClosing) // first, so that long reads end
	return s.Failure.Guard(func() error { return s.close(dirLock) })
}

func (s *Local) announceClosing() {
	defer s.Followers.Close()
	s.waiting.Lock()
	defer s.waiting.Unlock()
	close(s.closed)
	s.stopRequests()
	s.wake()
}

func (s *Local) close(dirLock io.Closer) error {
	s.inUse.Lock()
	wasClosed := s.isClosed
	s.isClosed = true
	s.inUse.Unlock()
	if wasClosed {
		return nil
	}

	s.IDIndex.Close()
	err := s.Flush()
	s.Writer.Close()
	err = errors.Join(err, s.DB.Close(), dirLock.Close())
	if failure := s.Failure.Err(); failure != nil {
		return failure
	}
	return err
}

// Checkpoint flushes the store, and makes a copy of hard links. It enters the store itself.
func (s *Local) Checkpoint(dir string) error {
	if err := s.Enter(); err != nil {
		return err
	}
	defer s.Leave()
	release, err := s.freezeFiles(dir)
	if err != nil {
		return err
	}
	defer release()
	// If the copy's directory cannot be synced, which does not harm the store,
	// Pebble panics. If a manifest cannot be written, Pebble waits.
	if err := s.Failure.Guard(func() error { return s.DB.Checkpoint(dir) }); err != nil {
		return pebbledb.WrapDamage(fmt.Errorf("engine: a checkpoint in %s: %w", dir, err))
	}
	return nil
}

// freezeFiles flushes the store. A checkpoint in dir then gets exactly the events
// up to its applied index. Earlier releases refuse an image with more.
func (s *Local) freezeFiles(dir string) (release func(), err error) {
	if planted.Is(planted.CheckpointUnflushed) { // the copy lacks what is in memory, because there is no other log
		return s.Writer.Hold(dir)
	}
	resume, err := s.Writer.Pause(s.Flush)
	if err != nil {
		return nil, err
	}
	defer resume()
	return s.Writer.Hold(dir)
}
