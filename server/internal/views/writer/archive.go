package writer

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/archivewait"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/views/schema"
)

// One writer serves all views, so a build must not make it wait for the bucket:
//
//   - A follower reads archived events on another goroutine, and the build rests meanwhile.
//   - The events of single rows are read in place, but only for a limited time.
//   - If the archive fails, the build's slice of work is undone, and it tries again later.

// archiveRest is how many times as long as a failed attempt a build rests. The attempt has delayed
// all other views.
const archiveRest = 4

// rowPatience is how long the writer waits for the next event of a row. It grows while it is not
// enough, to more than a request can take.
var rowPatience = sleep.Backoff{Min: archivewait.Patience, Max: time.Hour}

var errSlowArchive = errors.New("the bucket is slow to respond")

// coldReads is how a build's reads of the archive stand.
type coldReads struct {
	wake     func() // wakes the writer; nil: the build has a goroutine to itself, and simply waits
	fetch    *fetch // nil: the follower is not in use
	retry    archivewait.Retry
	timeouts int // in a row
}

// status tells users why the build makes no progress; "" unless its last read has failed.
func (c *coldReads) status() string {
	if c.retry.At().IsZero() {
		return ""
	}
	return "it is waiting for the archive, and resumes automatically; see firn bucket status"
}

// fetch is a call of the follower's Next. The follower belongs to it until done is closed.
type fetch struct {
	done   chan struct{}
	cancel context.CancelFunc
	batch  engine.Batch
	err    error
}

func (f *fetch) isDone() bool {
	select {
	case <-f.done:
		return true
	default:
		return false
	}
}

// mayBeCold reports whether a read of the writer may need the bucket.
func (b *build) mayBeCold() bool { return b.cold.wake != nil && b.engine.DroppedThrough() > 0 }

// waitsForArchive reports whether the build can do nothing for now.
func (b *build) waitsForArchive() bool {
	fetching := b.cold.fetch != nil && !b.cold.fetch.isDone()
	return fetching || b.cold.retry.Paused(time.Now())
}

// nextBatch is the follower's Next. ok is false while archived events are still on their way.
func (b *build) nextBatch(ctx context.Context, s engine.Sight) (batch engine.Batch, ok bool, err error) {
	if b.cold.fetch == nil {
		if b.cold.wake == nil || b.through >= b.engine.DroppedThrough() {
			batch, err = b.follower.Next(ctx, s.Now())
			return batch, true, err
		}
		b.startFetch(s.Now())
	}
	f := b.cold.fetch
	select {
	case <-f.done:
		b.cold.fetch = nil
		return f.batch, true, f.err
	case <-time.After(cores.TimeSlice):
		go func(wake func()) { <-f.done; wake() }(b.cold.wake)
		return batch, false, nil
	}
}

// startFetch does not use the writer's context, which would take and release the writer's core.
func (b *build) startFetch(now time.Time) {
	ctx, cancel := context.WithCancel(context.Background())
	f, follower := &fetch{done: make(chan struct{}), cancel: cancel}, b.follower
	b.cold.fetch = f
	go func() {
		defer close(f.done)
		defer cancel()
		f.err = schema.Guarded(func() (err error) { f.batch, err = follower.Next(ctx, now); return err })
	}()
}

// dropFollower makes the build read again after its position.
func (b *build) dropFollower() {
	if f, follower := b.cold.fetch, b.follower; f != nil {
		f.cancel()
		go func() { <-f.done; follower.Rest() }()
	} else if follower != nil {
		follower.Rest()
	}
	b.cold.fetch, b.follower, b.unread = nil, nil, nil
}

// kept is [engine.Sight.Kept] up to the build's position.
func (b *build) kept(ctx context.Context, s engine.Sight, stream string, from, end firn.Revision) iter.Seq2[record.Stored, error] {
	if !b.mayBeCold() {
		return s.Kept(ctx, stream, from, end, b.Position)
	}
	return func(yield func(record.Stored, error) bool) {
		reading, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		reading, stopTimer := archivewait.WhenSlow(reading, rowPatience.Pause(b.cold.timeouts+1), func(context.Context) { cancel(errSlowArchive) })
		defer stopTimer()
		for stored, err := range s.Kept(reading, stream, from, end, b.Position) {
			stopTimer()
			if err != nil && reading.Err() != nil {
				err = context.Cause(reading)
			}
			if !yield(stored, err) {
				return
			}
		}
	}
}

// undoIfArchiveFails does some work. If the archive fails, the build is left as the file
// had it before, and cold says why.
func (b *build) undoIfArchiveFails(work func() error) (cold, err error) {
	if !b.mayBeCold() {
		return nil, work()
	}
	if err := b.db.Run(schema.Statement{SQL: "SAVEPOINT cold"}); err != nil {
		return nil, err
	}
	before := b.Progress
	err = work()
	if engine.FromArchive(err) || errors.Is(err, errSlowArchive) {
		b.dropFollower()
		b.Progress = before
		b.forgetDeferred()
		cold, err = err, b.db.Run(schema.Statement{SQL: "ROLLBACK TO cold"})
	}
	if err != nil {
		return nil, err
	}
	return cold, b.db.Run(schema.Statement{SQL: "RELEASE cold"})
}

// advanceOrWait is advance for the writer. The result notes whether the build waits for the archive.
func (b *build) advanceOrWait(ctx context.Context, s engine.Sight, hasTime func() bool) error {
	begun, c := time.Now(), &b.cold
	cold, err := b.undoIfArchiveFails(func() error { return b.advance(ctx, s, hasTime) })
	switch {
	case cold != nil:
		c.retry.Fail(time.Now(), archiveRest*time.Since(begun))
		if errors.Is(cold, errSlowArchive) {
			c.timeouts++
		}
	case c.fetch == nil:
		*c = coldReads{wake: c.wake}
	}
	return err
}
