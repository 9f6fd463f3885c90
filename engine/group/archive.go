package group

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/archivewait"
	"github.com/firndb/firn/internal/sleep"
)

// A group that needs archived events waits for the bucket. That is no consumer's failure, so it
// costs no attempt. Meanwhile the loop still stores answers and publishes the group's progress.

var errAnswersWait = errors.New("answers wait to be stored")

// withArchive calls a function of the loop that reads events, unless it has failed just before.
// A failure of the archive is not returned: retry then says when to call it again.
func (c *Coordinator) withArchive(retry *archivewait.Retry, read func(context.Context) error) error {
	if c.o.Engine.DroppedThrough() == 0 {
		retry.Reset()
		return read(c.ctx)
	}
	if retry.Paused(c.o.Now()) {
		return nil
	}
	ctx, cancel := context.WithCancelCause(c.ctx)
	defer cancel(nil)
	ctx, stop := archivewait.WhenSlow(ctx, archivewait.Patience, func(slow context.Context) { c.interruptForAnswers(slow, cancel) })
	defer stop()
	err := read(ctx)
	switch {
	case err != nil && errors.Is(context.Cause(ctx), errAnswersWait):
		retry.Interrupt(c.o.Now())
	case engine.FromArchive(err):
		retry.Fail(c.o.Now(), 0)
		c.archiveErr = fmt.Errorf("waiting for the archive: %w", err)
	default:
		retry.Reset()
		return err
	}
	return nil
}

// retriesArchive reports whether the loop has a read of the archive to repeat.
func (c *Coordinator) retriesArchive() bool {
	all := []*archivewait.Retry{&c.loadRetry, &c.flowRetry, &c.asidesRetry, &c.bypassRetry}
	return slices.ContainsFunc(all, func(r *archivewait.Retry) bool { return !r.At().IsZero() })
}

// interruptForAnswers ends a slow read of the loop as soon as a consumer waits for the loop.
func (c *Coordinator) interruptForAnswers(ctx context.Context, cancel context.CancelCauseFunc) {
	for ctx.Err() == nil {
		c.mu.Lock()
		answered := len(c.answered) > 0
		c.mu.Unlock()
		if answered || len(c.landed) > 0 {
			cancel(errAnswersWait)
		}
		_ = sleep.For(ctx, troublePause) // the loop's condition sees the error
	}
}

// isArchived reports whether reading the event at a position may need the bucket.
func (rd *reader) isArchived(p firn.Position) bool { return p <= rd.engine.DroppedThrough() }

// publishStored publishes the stored progress if loading its open events needs the bucket, so
// that the group can be looked at meanwhile.
func (c *Coordinator) publishStored() {
	g := &c.progress
	if len(g.Open) == 0 || !c.reader.isArchived(slices.Min(g.Open)) {
		return
	}
	if c.findFirstDue(0) != nil {
		return // load meets this error again
	}
	v := view{passed: slices.Min(g.Open) - 1, through: g.Through, stored: g.Through, open: len(g.Open), counts: g.Counts, hidden: g.Hidden, due: c.firstDue, known: true}
	if at, err := c.o.Engine.TimeAt(v.passed + 1); err == nil {
		v.oldest = record.Micros(at)
	}
	c.publishView(v)
}

// fetchErrLasts ends the report of a failed fetch that no consumer repeats.
const fetchErrLasts = time.Minute

// fetch reads the archived records of deliveries. Their leases begin when it is done. If the archive
// fails or the coordinator stops, it takes all of them back and returns false.
//
// ctx ends only the pause after a failure. If it ended the reads, a consumer that polls for less
// time than the bucket needs would never get its events.
func (c *Coordinator) fetch(ctx context.Context, deliveries []Delivery, items []*item) bool {
	ok := true
	var failure error
	for i := 0; i < len(deliveries) && ok; i++ {
		d := &deliveries[i]
		if d.Bytes != nil {
			continue
		}
		r, err := c.o.Engine.RecordAt(c.ctx, d.Position)
		if err == nil {
			d.Stored = r
		}
		if engine.FromArchive(err) {
			failure = err
		}
		ok = failure == nil && c.ctx.Err() == nil // loadCurrent meets other errors again
	}
	var held []*item
	c.mu.Lock()
	c.fetchErr, c.fetchedAt = failure, c.o.Now()
	for i, it := range items {
		if c.delivered[deliveries[i].Token.Number] == it {
			it.fetching, it.deadline = false, c.clock.machineNow().Add(c.group.Lease)
			held = append(held, it)
			if c.pace.newest == it { // its turn is when its consumer gets it
				c.pace.turn = c.o.Now()
				c.poke()
			}
		}
	}
	if !ok {
		c.takeBack(held)
	}
	c.mu.Unlock()
	if !ok && c.ctx.Err() == nil {
		_ = sleep.For(ctx, archivewait.Backoff.Max) // the caller returns the error
	}
	return ok
}
