package engine

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// Pin names the store at one moment, so that the pages of a read show one state of it. Unlike a
// [Sight] it is valid on every replica, and for any time.
type Pin struct {
	History firn.ID
	Head    firn.Position
	Time    int64 // µs; ages are calculated from it
}

// Pin returns the present. now is the caller's clock.
func (e *Engine) Pin(now time.Time) Pin {
	s := e.store.State()
	return Pin{History: s.Identity.History, Head: s.Progress.Head, Time: record.Micros(now)}
}

// RecordsPinned returns what [Engine.Records] would have returned at the time of a pin. It ends with
// ErrConflict where it cannot, because events were removed or erased, or upcasters have changed.
func (e *Engine) RecordsPinned(ctx context.Context, q firn.Query, pin Pin) iter.Seq2[record.Stored, error] {
	return checkedRecords(func(visit visitor) error { return e.readPinned(ctx, &q, pin, visit) })
}

func (e *Engine) readPinned(ctx context.Context, q *firn.Query, pin Pin, visit visitor) error {
	s := e.store.State()
	if pin.History != s.Identity.History || pin.Head > s.Progress.Head {
		return firn.Errorf(firn.ErrConflict, "this read began at position %d of history %v, but the store is at position %d of history %v; read again from the start",
			pin.Head, pin.History, s.Progress.Head, firn.ID(s.Identity.History))
	}
	if err := checkUpcasters(s, q, pin.Head); err != nil {
		return err
	}
	c, err := e.openCursor(ctx, s, q, failOnChange, func(l *lookup.Reader) (source, lookup.Bound, error) {
		b, err := pin.bound(l, q.Bound, q.Stream)
		if err != nil {
			return nil, b, err
		}
		src, err := e.sourceAsOf(l, q, b)
		return src, b, err
	})
	if err == nil && pin.Head < s.Progress.Head && s.MayHide() {
		c.began = pin.rewind(s)
		err = c.findLoss(ctx, c.began, s)
	}
	if err == nil {
		err = c.each(ctx, visit)
	}
	if refusal, ok := errors.AsType[*firn.Error](err); ok && refusal.Kind == firn.ErrTombstoned && refusal.Positions[0] > pin.Head {
		return errLost(q.Stream) // at the pin it was not tombstoned
	}
	return err
}

// checkUpcasters refuses to continue a read that began at a position with other upcasters.
func checkUpcasters(s *lookup.State, q *firn.Query, began firn.Position) error {
	if q.Raw || s.Definitions.RulesAt <= began {
		return nil
	}
	return firn.Errorf(firn.ErrConflict, "an upcaster has changed at position %d, during this read; read again from the start", s.Definitions.RulesAt)
}

// bound is [lookup.Reader.Bound] at the time of the pin.
func (p Pin) bound(l *lookup.Reader, at firn.Point, stream string) (lookup.Bound, error) {
	b, err := l.Bound(at, stream, record.Time(p.Time))
	if err != nil || b.Position <= p.Head {
		return b, err
	}
	b.Position = p.Head
	if at.Kind() == firn.PointPosition || at.Kind() == firn.PointRevision {
		b.Time, err = l.TimeAt(p.Head)
	}
	return b, err
}

// rewind returns a state that is only good for asking what was visible at the pin. A later scavenge
// may have replaced an earlier one in the list. More events then seem to have been visible, never fewer.
func (p Pin) rewind(s *lookup.State) *lookup.State {
	then := *s
	then.Progress.Head = p.Head
	then.Scavenges = s.ScavengesThrough(p.Head)
	return &then
}

// Partial reports whether a stream, read as of a point, lacked its beginning at the time of a pin.
// A stream that was deleted begins again with its next event.
func (e *Engine) Partial(ctx context.Context, stream string, at firn.Point, pin Pin) (partial bool, err error) {
	s := e.store.State()
	if !s.MayHide() || pin.Head > s.Progress.Head {
		return false, nil
	}
	err = e.store.WithReader(ctx, s, func(l *lookup.Reader) error {
		b, err := pin.bound(l, at, stream)
		if err != nil {
			return err
		}
		l.State = pin.rewind(s)
		st, err := l.Status(stream, b)
		partial = st.First > st.Begun()
		return err
	})
	return partial, err
}
