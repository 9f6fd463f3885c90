package pebbledb

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// damagePause is the time between two attempts at work that fails because of damage.
const damagePause = 10 * time.Second

// backoff handles the errors that Pebble reports.
//
// Pebble retries two tasks at once when they fail: a compaction of level 0, and collecting
// the statistics of tables. With a damaged table they would keep a core and the disk busy,
// and report the damage thousands of times a second.
//
// The collector of statistics holds no lock when it reports an error, so it waits there.
// Flushes and compactions hold the lock that readers need, and must not wait. They are
// recognised by having reported the same error as their result just before, and the
// scheduler delays the next compaction.
type backoff struct {
	failure *Failure
	pauses  atomic.Int32 // while it is above 0, no compaction starts

	mu        sync.Mutex
	jobErrors []error // damage that ended flushes and compactions, until onBackgroundError gets it
}

func (b *backoff) listener(hooks Hooks) *pebble.EventListener {
	return &pebble.EventListener{
		FlushBegin: func(info pebble.FlushInfo) {
			if hooks.Begin != nil {
				hooks.Begin(info.Input)
			}
		},
		FlushEnd: func(info pebble.FlushInfo) {
			b.onJobEnd(info.Err)
			if hooks.End != nil {
				hooks.End(errors.Is(info.Err, pebble.ErrCancelledCompaction))
			}
		},
		CompactionEnd:   func(info pebble.CompactionInfo) { b.onJobEnd(info.Err) },
		BackgroundError: b.onBackgroundError,
		DataCorruption:  b.onCorruption,
	}
}

func (b *backoff) compactionsPaused() bool { return b.pauses.Load() > 0 }

// onCorruption gets the damage that Pebble finds during a read. The reader gets the error
// as well. Without this function Pebble would call Fatalf, and the reader would hang.
func (b *backoff) onCorruption(info pebble.DataCorruptionInfo) {
	b.failure.damaged.Store(true)
	b.failure.onDamage(damagedFiles(describeDamage(&info)))
}

func (b *backoff) onJobEnd(err error) {
	if !pebble.IsCorruptionError(err) {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.jobErrors = append(b.jobErrors, err)
}

// onBackgroundError stops the store after an error of the disk, because Pebble would retry
// forever. Damage does not stop it: undamaged data can still be read.
func (b *backoff) onBackgroundError(err error) {
	if errors.Is(err, pebble.ErrCancelledCompaction) {
		return // an excise has cancelled a flush, which Pebble starts again
	}
	if !pebble.IsCorruptionError(err) {
		b.failure.Set(fmt.Errorf("engine: writing in the background: %w", err))
		return
	}
	b.failure.onDamage(WrapDamage(err))
	if !b.removeJobError(err) {
		b.pause()
		return
	}
	b.pauses.Add(1)
	go func() {
		b.pause()
		b.pauses.Add(-1)
	}()
}

// removeJobError reports whether a flush or a compaction has ended with err.
func (b *backoff) removeJobError(err error) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.IndexFunc(b.jobErrors, func(job error) bool { return errors.Is(err, job) })
	if i >= 0 {
		b.jobErrors = slices.Delete(b.jobErrors, i, i+1)
	}
	return i >= 0
}

func (b *backoff) pause() {
	t := time.NewTimer(damagePause)
	defer t.Stop()
	select {
	case <-t.C:
	case <-b.failure.closing:
	case <-b.failure.done:
	}
}

// pauseIfFailed slows down the flushes and compactions of a failed store, which Pebble
// retries at once until it is closed. It is called when they create a table, because
// they do not hold Pebble's lock then. The pause is short, since Close waits for it.
func pauseIfFailed(failed <-chan struct{}) {
	select {
	case <-failed:
		time.Sleep(100 * time.Millisecond)
	default:
	}
}
