package importer

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/sleep"
)

// writesOf makes one write of each run of entries for the same stream, so that the log has them
// in the source's order. If they are dated, a write also has one time.
func writesOf(entries []entry, dated bool) (writes []firn.Write, times []time.Time) {
	for i := range entries {
		e := &entries[i]
		if i == 0 || entries[i-1].stream != e.stream || dated && !entries[i-1].time.Equal(e.time) {
			writes = append(writes, firn.To(e.stream, firn.Any))
			if dated {
				times = append(times, e.time)
			}
		}
		w := &writes[len(writes)-1]
		w.Drafts = append(w.Drafts, e.draft)
	}
	return writes, times
}

// appendWithProgress appends entries under their own times, or under the clock's once the store
// has refused a time.
func (im *importer) appendWithProgress(entries []entry, p progress) error {
	place, last := im.input, im.clock.stored
	if len(entries) > 0 {
		place, last = entries[0].place, entries[len(entries)-1].time
		if im.clock.keeping && entries[0].time.IsZero() {
			im.stopKeepingTimes(place, errors.New("no event up to here has a time"))
		}
	}
	p.Dated = im.clock.keeping && !last.IsZero()
	writes, times := writesOf(entries, p.Dated)
	if p.Dated {
		times = append(times, last)
	}
	all := append(writes, p.write(im.stream, im.expect))
	var done firn.Appended
	var err error
	if len(entries) == 1 && entries[0].skipsAhead && !im.DryRun {
		done, err = im.appendAhead(&entries[0], times, all)
	} else {
		done, err = im.append(times, all)
	}
	if p.Dated && isTimeConflict(err) {
		if differ(times) {
			return errSplitByTime
		}
		im.stopKeepingTimes(place, im.clock.explain(err, last, im.Now()))
		return im.appendWithProgress(entries, p)
	}
	if err != nil {
		return err
	}
	if p.Dated {
		im.clock.recorded(entries, last)
	}
	if !im.DryRun {
		im.expect = firn.At(done.Writes[len(writes)].LastRevision)
	}
	return nil
}

// append appends writes, each under its time if there are times.
func (im *importer) append(times []time.Time, writes []firn.Write) (done firn.Appended, err error) {
	err = im.retry(func(ctx context.Context) (err error) {
		for {
			switch {
			case im.DryRun:
				done, err = im.rehearse(ctx, times, writes)
			case len(times) == 0:
				done, err = im.db.Append(ctx, writes...)
			case differ(times):
				done, err = im.appendHistory(ctx, times, writes)
			default:
				done, err = im.db.AppendAt(ctx, times[0], writes...)
			}
			if !cloudevents.Separate(ctx, im.db.Read, writes, err) {
				return err
			}
		}
	})
	return done, err
}

// historyAppender is a store that takes several times in one append.
type historyAppender interface {
	AppendHistory(ctx context.Context, times []time.Time, writes ...firn.Write) (firn.Appended, error)
}

func (im *importer) appendHistory(ctx context.Context, times []time.Time, writes []firn.Write) (firn.Appended, error) {
	if db, ok := im.db.(historyAppender); ok {
		return db.AppendHistory(ctx, times, writes...)
	}
	return firn.Appended{}, errSplitByTime
}

// rehearse has the store judge an append without storing it: the last write is a condition that
// never holds. The store checks rights, limits, schemas, ids and tombstones before that.
func (im *importer) rehearse(ctx context.Context, times []time.Time, writes []firn.Write) (firn.Appended, error) {
	never := firn.At(math.MaxInt64 / 2)
	writes = slices.Clone(writes)
	if last := &writes[len(writes)-1]; last.Stream == im.stream {
		last.Expect = never
	} else {
		writes = append(writes, firn.Check(im.stream, never))
	}
	done, err := im.db.Append(ctx, writes...)
	if conflict, ok := errors.AsType[*firn.ConflictError](err); !ok || conflict.Stream != im.stream {
		return done, err
	}
	return done, im.clock.check(times, im.Now())
}

// retry repeats a call until its outcome is known or the timeout has passed: a leader that dies
// must not end an import. The ids make it safe to repeat an append.
func (im *importer) retry(call func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(im.ctx, im.Timeout)
	defer cancel()
	backoff := sleep.Backoff{Min: time.Millisecond, Max: time.Second}
	for attempt := 1; ; attempt++ {
		err := call(ctx)
		e, ok := errors.AsType[*firn.Error](err)
		if !ok && errors.Is(err, context.DeadlineExceeded) {
			return firn.Errorf(firn.ErrTimeout, "no response within %s; check that the cluster is up and has a leader (firn status), or increase --timeout", im.Timeout)
		}
		if !ok || e.Retry() == firn.RetryNo || sleep.For(ctx, backoff.Pause(attempt)) != nil {
			return err
		}
	}
}
