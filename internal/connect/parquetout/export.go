package parquetout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
)

const (
	segmentBytesDefault = 128 << 20 // exceeded by at most one row group
	segmentFilesMax     = 100       // which a run that is killed may have to write again
)

// Export adds to a bucket the selected events that it lacks.
//
// Positions are divided into segments. Before a run stores a segment's files, it agrees with all
// other runs on where the segment ends. A file's name is its day and its segment, so an event can
// only ever be in one file. A run that repeats the work of another replaces its files.
type Export struct {
	Bucket    bucket.Bucket
	Query     firn.Query
	Read      func(context.Context, firn.Query) iter.Seq2[firn.Event, error]
	Subscribe func(context.Context, firn.Query) iter.Seq2[firn.Message, error]
	HeadTime  time.Time // of the store's last event, asked before Run
	OnlyReads bool      // the store gives subscriptions no hidden events

	Progress     func(e *firn.Event, head firn.Position) // is called for each event that is read
	SegmentBytes int64                                   // 0: the default
}

// Result says what a run has stored.
type Result struct {
	Events, Files, Bytes uint64
	Through              firn.Position // the export has all selected events up to here
	History              firn.ID

	began time.Time
	query firn.Query
}

// Run exports at least the events that exist when it begins.
func (x *Export) Run(ctx context.Context) (Result, error) {
	head, err := x.markAt(ctx, x.Query, x.Query.Bound)
	if err != nil {
		return Result{}, err
	}
	st := state{Format: stateFormat, History: head.History, Selection: selectionOf(&x.Query), Began: x.HeadTime, Next: head.At + 1}
	if mark, err := x.firstMark(ctx, x.allStreams()); err != nil {
		return Result{}, err
	} else if mark != nil {
		st.Beginning = mark.Began
	}
	st, err = openState(ctx, x.Bucket, st)
	if err != nil {
		return Result{}, err
	}
	if err := x.checkThrough(ctx, &st); err != nil {
		return Result{}, err
	}
	seg, err := newSegment()
	if err != nil {
		return Result{}, err
	}
	defer seg.release()
	r := Result{History: st.History, began: st.Began, query: x.Query}
	for st.Through < head.At && (st.Through > 0 || x.hasReachedFrom(ctx, head)) {
		seg.reset(st.Through)
		if err := x.fill(ctx, &st, seg, head, 0); err != nil {
			return r, err
		}
		if seg.through <= seg.after {
			break
		}
		if err := x.settle(ctx, &st, seg, head); err != nil {
			return r, err
		}
		end, err := x.markAt(ctx, x.allStreams(), firn.PositionPoint(seg.through))
		if err != nil {
			return r, err
		}
		if err := seg.put(ctx, x.Bucket); err != nil {
			return r, err
		}
		st.Through, st.ThroughTime = seg.through, end.Time
		if err := st.save(ctx, x.Bucket); err != nil {
			return r, err
		}
		r.Events, r.Files, r.Bytes = r.Events+seg.events, r.Files+uint64(len(seg.files)), r.Bytes+uint64(seg.bytes)
		if err := x.checkThrough(ctx, &st); err != nil { // the upload may have outlasted a rollback
			return r, err
		}
	}
	r.Through = max(st.Through, head.At)
	return r, nil
}

// allStreams returns a query that the delete of a stream cannot fail.
func (x *Export) allStreams() firn.Query {
	return firn.Query{All: true, Raw: true, Consistency: x.Query.Consistency}
}

// markAt returns the store's history, and the position and time up to which the query reads with a bound.
func (x *Export) markAt(ctx context.Context, q firn.Query, bound firn.Point) (mark firn.Mark, _ error) {
	q.From, q.Bound, q.Mark = firn.EndPoint(), bound, &mark
	for _, err := range x.Read(ctx, q) {
		if errors.Is(err, firn.ErrDeleted) && !x.OnlyReads && bound.Kind() != firn.PointRevision {
			return x.markAt(ctx, x.allStreams(), bound) // the export may lack its last events
		} else if err != nil {
			return mark, err
		}
	}
	return mark, nil
}

// checkThrough returns an error if the store has lost exported events, although it has the same
// history id.
func (x *Export) checkThrough(ctx context.Context, st *state) error {
	if st.ThroughTime.IsZero() {
		return nil
	}
	q := x.allStreams().ResumeAfter(firn.Mark{At: st.Through, History: st.History, Time: st.ThroughTime})
	q.Bound = firn.PositionPoint(st.Through) // so that it reads nothing
	for _, err := range x.Read(ctx, q) {
		if errors.Is(err, firn.ErrOtherHistory) {
			return firn.Errorf(firn.ErrOtherHistory, "%s holds events up to position %d, recorded at %s, but the store does not have that event: its disks were rolled back. To continue, %s",
				x.Bucket, st.Through, st.ThroughTime.Format(time.RFC3339Nano), startAgain)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// firstMark returns the mark with which a subscription begins, or nil if it begins with an event.
func (x *Export) firstMark(ctx context.Context, q firn.Query) (*firn.Mark, error) {
	for m, err := range x.Subscribe(ctx, q) {
		return m.Mark, err
	}
	return nil, ctx.Err()
}

// hasReachedFrom reports whether the first segment can be written. Later ones begin where it ends.
func (x *Export) hasReachedFrom(ctx context.Context, head firn.Mark) bool {
	from := x.Query.From
	if from.Kind() == firn.PointRevision { // a read cannot tell this of a deleted stream
		_, err := x.firstMark(ctx, firn.Query{Stream: x.Query.Stream, From: from, Raw: true, Consistency: x.Query.Consistency})
		return !errors.Is(err, firn.ErrOtherHistory) // fill meets any other error again
	}
	return from.Position() <= head.At && !from.Moment().After(head.Time)
}

// follow is like Read up to a position. As a subscription that resumes, it also gets the events that
// were deleted or have expired since the export began, and fails at those that are gone.
func (x *Export) follow(ctx context.Context, q firn.Query, end firn.Position) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		q.Bound, q.Mark.At = firn.Point{}, end
		for m, err := range x.Subscribe(ctx, q) {
			stop, _ := errors.AsType[*firn.Error](err)
			stopsLater := stop != nil && stop.Stream != "" && len(stop.Positions) == 1 && stop.Positions[0] > end
			switch {
			case m.Mark != nil && (m.Mark.At >= end || m.Mark.Kind == firn.CaughtUp):
				q.Mark.At = min(m.Mark.At, end)
				return
			case m.Mark != nil:
			case stopsLater, m.Event.Position > end, !yield(m.Event, err):
				return
			}
		}
	}
}

// fill reads events into an empty segment up to a position, or for 0 until the segment is full.
func (x *Export) fill(ctx context.Context, st *state, seg *segment, head firn.Mark, through firn.Position) error {
	q := x.Query // its Bound stays: a read of the past would show streams that were deleted since
	q.History, q.Mark = head.History, new(firn.Mark)
	if seg.after > 0 || q.From.Kind() <= firn.PointStart {
		q.From = firn.PositionPoint(seg.after + 1)
	} else if q.From.Kind() == firn.PointEnd {
		q.From = firn.PositionPoint(cmp.Or(st.Next, head.At+1))
	}
	events := x.Read(ctx, q)
	endsBeforeFirstRun := !q.Bound.IsZero() && !head.Time.After(st.Began) // only a read shows what was visible then
	if !x.OnlyReads && !endsBeforeFirstRun {
		// Without a beginning, a subscription from a time would count as a first start. Position 1 hides nothing.
		q.Began = cmp.Or(st.Beginning, firn.Beginning{Position: 1, Time: head.Time})
		if q.Bound.IsZero() {
			head.At = max(head.At, through)
		}
		events = x.follow(ctx, q, head.At)
	}
	for e, err := range events {
		if err != nil {
			return err
		}
		if through == 0 && x.isFull(seg, &e) {
			through = e.Position - 1
		}
		if through > 0 && e.Position > through {
			seg.through = through
			return seg.endFile()
		}
		if x.Query.From.Kind() == firn.PointRevision && e.Revision < x.Query.From.Revision() {
			continue // the first segment has ended before the stream reached it
		}
		if e.Fault != nil {
			return fmt.Errorf("the event at position %d of stream %q could not be upcast: %w; correct the upcaster and export again", e.Position, e.Stream, e.Fault)
		}
		x.Progress(&e, head.At)
		if err := seg.add(&e); err != nil {
			return err
		}
	}
	if q.Mark.At < through {
		return firn.Errorf(firn.ErrInvalid, "another run has begun to export up to position %d into %s, but this one reads only up to %d; run it without --at and --local",
			through, x.Bucket, q.Mark.At)
	}
	seg.through = cmp.Or(through, q.Mark.At)
	return seg.endFile()
}

func (x *Export) isFull(seg *segment, next *firn.Event) bool {
	return seg.bytes >= cmp.Or(x.SegmentBytes, segmentBytesDefault) || len(seg.files) == segmentFilesMax && seg.beginsFile(next)
}

// settle proposes the segment's end, and fills the segment again if another run's end holds.
func (x *Export) settle(ctx context.Context, st *state, seg *segment, head firn.Mark) error {
	agreed, err := agree(ctx, x.Bucket, fmt.Sprintf("after-%d", seg.after), fmt.Sprintf("%d", seg.through))
	if err != nil {
		return err
	}
	n, err := strconv.ParseUint(agreed, 10, 63)
	switch through := firn.Position(n); {
	case err != nil || through <= seg.after:
		return firn.Errorf(firn.ErrInvalid, "%s/%s is corrupt: %.64q is not a position after %d; %s", x.Bucket, ownFolder, agreed, seg.after, startAgain)
	case through != seg.through:
		seg.reset(seg.after)
		return x.fill(ctx, st, seg, head, through)
	}
	return nil
}

// MayHold reports whether the export's files may hold values that an erasure has removed from the store.
func (r *Result) MayHold(e *firn.Erasure) bool {
	if !e.Finished.IsZero() && !e.Finished.After(r.began) {
		return false
	}
	switch q := &r.query; {
	case e.Stream == "":
		selected := cmp.Or(q.Stream, q.Category) // a prefix of all streams in the export
		overlaps := func(p string) bool { return strings.HasPrefix(selected, p) || strings.HasPrefix(p, selected) }
		return slices.ContainsFunc(e.StreamPrefixes, overlaps) || len(e.StreamPrefixes) == 0 && overlaps(e.Prefix)
	case q.Stream != "":
		return e.Stream == q.Stream
	case q.Category != "" && firn.Category(e.Stream) != q.Category:
		return false
	default:
		return len(q.StreamPrefixes) == 0 || slices.ContainsFunc(q.StreamPrefixes, func(p string) bool { return strings.HasPrefix(e.Stream, p) })
	}
}
