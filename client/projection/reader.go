package projection

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// tornWait is how long the runner waits for the rest of an append before it
// asks whether there is more. It affects only the delay, never what is applied.
const tornWait = 10 * time.Millisecond

// firstMark returns the mark with which a new subscription starts, or zero if that starts with an
// event. At the end, the mark has the store's history and head.
func (f *feed) firstMark(ctx context.Context, from firn.Point) (firn.Mark, error) {
	q := f.p.Query
	q.From = from
	for failures := 1; ; failures++ {
		for message, err := range f.source.Subscribe(ctx, q) {
			switch {
			case err != nil && transient(err) == nil:
				return firn.Mark{}, err
			case err != nil:
				f.shown.hinder(err)
			case message.Mark != nil:
				return *message.Mark, nil
			case from.Kind() == firn.PointStart:
				return firn.Mark{}, nil
			}
		}
		if err := sleep.For(ctx, f.o.backoff(failures)); err != nil {
			return firn.Mark{}, err
		}
	}
}

// transient returns the error if the source may answer a retry, else nil.
func transient(err error) *firn.Error {
	var e *firn.Error
	if errors.As(err, &e) && e.Retry() == firn.RetrySafe {
		return e
	}
	return nil
}

// read puts what comes after the checkpoint into the inbox, until an error ends
// it. It subscribes again if the source is unavailable for a while.
func (f *feed) read(ctx context.Context, history firn.ID, head firn.Position) {
	failures := 0
	for {
		q := f.p.Query
		q.History, q.From = history, reached(q.From, head)
		at, st := f.inbox.cutBack()
		if !st.time.IsZero() {
			q.From, q.CheckpointTime = firn.PositionPoint(st.position+1), st.time
		} else if at > 0 {
			q.From = firn.PositionPoint(at + 1)
		}
		q.Began = f.start.began(at)
		var failed error
		for message, err := range f.source.Subscribe(ctx, q) {
			if failed = err; failed != nil {
				break
			}
			next := item{event: message.Event, mark: message.Mark}
			if next.mark == nil && next.event.Position <= at { // between the stamp and the checkpoint
				continue
			}
			if next.mark == nil && early(f.p.Query.From, &next.event) {
				if !next.event.AppendEnd() {
					continue
				}
				next = item{mark: &firn.Mark{Kind: firn.Checkpoint, At: next.event.Position, History: history, Time: next.event.Time}} // its position was passed nevertheless
			}
			switch {
			case next.event.Fault != nil: // a node of Firn 0.6 sends the event, and no error
				failed = next.event.Fault
			case next.mark == nil:
			case at < f.start.position && next.mark.History != history && !next.mark.History.IsZero():
				failed = firn.Errorf(firn.ErrOtherHistory, "the store was restored while the tables were being built")
			default:
				failed = f.checkRemoval(ctx, next.mark)
			}
			if failed != nil {
				break
			}
			if err := f.inbox.put(ctx, next); err != nil {
				return
			}
			if failures > 0 {
				failures = 0
				f.shown.hinder(nil)
			}
			if message.Mark != nil && !message.Mark.History.IsZero() {
				history = message.Mark.History
			}
		}
		switch {
		case ctx.Err() != nil:
			return
		case failed == nil:
			f.inbox.fail(firn.Errorf(firn.ErrInternal, "the subscription has ended without an error"))
			return
		case transient(failed) == nil:
			f.inbox.fail(failed)
			return
		}
		failures++
		f.shown.hinder(failed)
		if sleep.For(ctx, f.o.backoff(failures)) != nil {
			return
		}
	}
}

// reached returns the point to subscribe from where there is no checkpoint. A
// projection may start at a point that is still in the future, and a
// subscription from a position or revision may not.
func reached(from firn.Point, head firn.Position) firn.Point {
	switch from.Kind() {
	case firn.PointPosition:
		return firn.PositionPoint(min(from.Position(), head+1))
	case firn.PointMoment:
		return from
	}
	return firn.PositionPoint(1) // with a history, this resumes at the set's start
}

// early reports whether an event is before the start of the projection. That
// happens if the start was still in the future when the subscription began.
func early(from firn.Point, e *firn.Event) bool {
	switch from.Kind() {
	case firn.PointRevision:
		return e.Revision < from.Revision()
	case firn.PointPosition:
		return e.Position < from.Position()
	case firn.PointMoment:
		return e.Time.Before(from.Moment())
	}
	return false
}

// mend finds out whether more events of an append are to come, after one whose
// last event the query does not select. A second subscription, from the
// position after the last event that came, shows what is next. Without this,
// the beginning of the append would wait until something else is appended.
func (f *feed) mend(ctx context.Context, last item) error {
	q := f.p.Query
	q.From, q.CheckpointTime = firn.PositionPoint(last.event.Position+1), last.event.Time
	q.Began = f.start.began(last.event.Position)
	end := last.appendEnd()
	for message, err := range f.source.Subscribe(ctx, q) {
		switch {
		case err != nil:
			return err
		case message.Mark == nil && message.Event.Position <= end:
			return nil // there is more, and the subscription will send it
		case message.Mark == nil || message.Mark.At >= end:
			f.inbox.mend(last.event.Position)
			return nil
		}
	}
	return nil
}
