package lookup

import (
	"math"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

// Bound is the point as of which a read sees the store: events after the
// position are invisible, and ages are measured from the time.
type Bound struct {
	Position firn.Position
	Time     int64 // µs
	Open     bool  // the point is a moment to which later events may still belong

	WithHidden  bool // a scan leaves out only what is gone
	WithDeleted bool // deletes and limits hide nothing until a scavenge

	// AsThen asks what was hidden at the bound: later truncations, tombstones and scavenges do not count.
	// A source with it returns events that are removed since, unless they are swept.
	AsThen bool
}

// Bound converts a point into a bound. A point after the head means the head.
// stream is the stream that is read, if the read is of one stream.
func (l *Reader) Bound(p firn.Point, stream string, now time.Time) (b Bound, err error) {
	head := l.State.Progress.Head
	switch p.Kind() {
	case firn.PointNone, firn.PointEnd:
		return Bound{Position: head, Time: record.Micros(now)}, nil
	case firn.PointStart:
		return Bound{Time: 0}, nil
	case firn.PointRevision:
		b.Position, err = l.PositionOf(stream, uint64(p.Revision()))
	case firn.PointPosition:
		b.Position = min(p.Position(), head)
	case firn.PointMoment:
		return l.boundAtMoment(p.Moment(), now)
	}
	if err == nil {
		b.Time, err = l.TimeAt(b.Position)
	}
	return b, err
}

func (l *Reader) boundAtMoment(moment, now time.Time) (Bound, error) {
	b := Bound{Time: record.Micros(moment)}
	var err error
	if b.Position, err = l.PositionAt(b.Time); err != nil {
		return b, err
	}
	if b.Position == 0 {
		return b, l.State.beforeStore(moment)
	}
	b.Open = max(record.Micros(now), l.State.Progress.Time) <= b.Time
	return b, nil
}

// PositionOf returns the position of a stream's revision, or the head if the
// revision is after the last.
func (l *Reader) PositionOf(stream string, revision uint64) (firn.Position, error) {
	next, err := l.NextAt(stream, l.State.Progress.Head)
	if err != nil || revision >= next {
		return l.State.Progress.Head, err
	}
	if l.State.MayHide() {
		if revision, err = l.SkipGap(stream, revision); err != nil {
			return 0, err
		}
	}
	n, err := l.Node(stream, revision)
	return n.Position, err
}

// RangeFrom returns the positions that a read from a point may show. to is the
// position of the read's bound.
func (l *Reader) RangeFrom(from firn.Point, backwards bool, to firn.Position) (Positions, error) {
	nothing, all := Positions{1, 0}, Positions{1, to}
	switch from.Kind() {
	case firn.PointStart:
		if backwards {
			return nothing, nil
		}
	case firn.PointEnd:
		if !backwards {
			return nothing, nil
		}
	case firn.PointPosition:
		if backwards {
			all.To = min(to, from.Position())
		} else {
			all.From = max(1, from.Position())
		}
	case firn.PointMoment:
		moment := record.Micros(from.Moment())
		if !backwards {
			if moment == math.MinInt64 {
				return all, nil
			}
			moment--
		}
		p, err := l.PositionAt(moment)
		if err != nil {
			return nothing, err
		}
		if backwards {
			all.To = min(to, p)
		} else {
			all.From = p + 1
		}
	}
	return all, nil
}
