package firn

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Point is a point in time: a revision of a stream, a position in the store, a
// moment, the start or the end. It includes the event that it names. The zero
// Point means that none was given.
type Point struct {
	kind PointKind
	n    uint64
	t    time.Time
}

// PointKind is the kind of a [Point].
type PointKind uint8

// The kinds of points. The numbers are sent over the wire.
const (
	PointNone     PointKind = iota // not given
	PointStart                     // before the first event
	PointEnd                       // after the last event
	PointRevision                  // only in queries about one stream
	PointPosition                  // a position
	PointMoment                    // a moment; see [MomentPoint]
)

// StartPoint returns the point before the first event.
func StartPoint() Point { return Point{kind: PointStart} }

// EndPoint returns the point after the last event.
func EndPoint() Point { return Point{kind: PointEnd} }

// RevisionPoint returns the point of a revision in the stream that a query
// names.
func RevisionPoint(r Revision) Point { return Point{kind: PointRevision, n: uint64(r)} }

// PositionPoint returns the point of a position in the store.
func PositionPoint(p Position) Point { return Point{kind: PointPosition, n: uint64(p)} }

// MomentPoint returns the point of a moment, truncated to the microsecond, as
// the times of events are. Where reading starts, it means the first event that
// is not before the moment; otherwise the last event that is not after it.
func MomentPoint(t time.Time) Point {
	return Point{kind: PointMoment, t: t.UTC().Truncate(time.Microsecond)}
}

func (p Point) Kind() PointKind    { return p.kind }
func (p Point) IsZero() bool       { return p.kind == PointNone }
func (p Point) Revision() Revision { return Revision(p.n) }
func (p Point) Position() Position { return Position(p.n) }
func (p Point) Moment() time.Time  { return p.t }

// followsEvent reports whether the point is a position or a revision other than the first.
func (p Point) followsEvent() bool {
	return p.kind == PointPosition && p.n > 1 || p.kind == PointRevision && p.n > 0
}

// String returns the point as the command line takes it for a stream.
func (p Point) String() string {
	switch p.kind {
	case PointStart:
		return "start"
	case PointEnd:
		return "end"
	case PointRevision:
		return fmt.Sprint(p.n)
	case PointPosition:
		return fmt.Sprint("@", p.n)
	case PointMoment:
		return p.t.Format(time.RFC3339Nano)
	}
	return ""
}

// Consistency says what a read must have seen. The zero value is linearizable:
// the read sees every append that was acknowledged, by any node, before it
// began.
type Consistency struct {
	Local   bool     // answer from the node that is asked, which may lag
	AtLeast Position // wait until that node has applied this position; unless 0, implies Local
}

// Query selects events. Exactly one of Stream, Category, All, ID, Correlation
// and Causation must be set, except that Match alone implies All.
type Query struct {
	Stream   string
	Category string
	All      bool
	ID       ID // the events with this id, in every stream

	Correlation string // the events with this correlation id, in every stream
	Causation   string // the events with this causation id, in every stream

	// Only events whose type is in Types or begins with one of TypePrefixes; both
	// empty: all types.
	Types        []string
	TypePrefixes []string
	// With All or Category: only streams whose names begin with one of these;
	// empty: all.
	StreamPrefixes []string

	History   ID    // the history of the store that From comes from; zero: not checked
	From      Point // the first event; zero: the start, or the end if Backwards is set
	Bound     Point // read the past as of this point; zero: the head
	Backwards bool
	Limit     uint64 // 0: no limit
	Raw       bool   // events as stored, not upcast
	System    bool   // with All or Category: also system streams, whose names begin with '$'

	Consistency Consistency

	// Only events that match by their types and tags; nil: all.
	Match Match

	// If Mark is not nil, a read stores there how far it has looked, also if it finds
	// nothing; see [UnlessSince]. That is a [CaughtUp] mark at the read's bound, or a
	// [Checkpoint] at its last event if it goes forwards and reaches its Limit. Use it once
	// the read has ended without an error. Subscriptions do not set it.
	Mark *Mark

	// CheckpointTime is the Time of the event or mark just before From, which must be a position or
	// a revision; zero: not checked. If the store's event there has another time, the error is
	// [ErrOtherHistory]. This reveals a rollback of all disks, which keeps the history id. The time
	// may be cut to milliseconds. See [Query.ResumeAfter].
	CheckpointTime time.Time

	// Began is the newest [Mark].Began that a subscription which resumes has received.
	Began Beginning

	// AcceptMissed lets a subscription continue past events that were truncated or scavenged before it
	// read them. Without it, it ends there with [ErrMissed].
	AcceptMissed bool
}

// StreamQuery selects streams, sorted by name.
type StreamQuery struct {
	Prefix   string // of the name; "": all
	Category string // "": all
	After    string // only names that sort after this one, for paging
	Limit    uint64 // 0: no limit
	Bound    Point  // list the streams as of this point; zero: the head
	System   bool   // also names that begin with '$'
	Bytes    bool   `wire:"8,optional"` // also compute StreamInfo.Bytes, which reads every visible event

	Consistency Consistency `wire:"6"`

	Match *Match `wire:"9,optional"` // only streams with a visible event that matches; nil: all
}

// Clone returns a copy that shares only Mark with q. A call that returns an iterator makes one,
// because its caller may reuse the slices before it iterates.
func (q Query) Clone() Query {
	q.Types, q.TypePrefixes, q.StreamPrefixes = slices.Clone(q.Types), slices.Clone(q.TypePrefixes), slices.Clone(q.StreamPrefixes)
	q.Match = q.Match.Clone()
	return q
}

// Clone is like [Query.Clone].
func (q StreamQuery) Clone() StreamQuery {
	if q.Match != nil {
		q.Match = new(q.Match.Clone())
	}
	return q
}

// Check returns an error if the query itself is invalid. It is an *Error of
// kind [ErrInvalid], or [ErrTooLarge] for a Match over its limits.
func (q *Query) Check() error {
	targets := 0
	for _, set := range []bool{q.Stream != "", q.Category != "", q.All, !q.ID.IsZero(), q.Correlation != "", q.Causation != ""} {
		if set {
			targets++
		}
	}
	if q.Match != nil {
		if err := q.Match.Check(); err != nil {
			return err
		}
		targets = max(targets, 1)
	}
	if targets != 1 {
		return Errorf(ErrInvalid, "the query has %d targets; set exactly one of stream, category, all, id, correlation and causation", targets)
	}
	if q.Stream != "" {
		if err := CheckStreamName(q.Stream); err != nil {
			return err
		}
	} else if q.From.kind == PointRevision || q.Bound.kind == PointRevision {
		return Errorf(ErrInvalid, "a revision applies to only one stream; use a position or a time to read several streams")
	}
	if !q.CheckpointTime.IsZero() && (q.Backwards || !q.From.followsEvent()) {
		return Errorf(ErrInvalid, "a checkpoint's time belongs to the event before the starting point; read forwards from the position or revision after the checkpoint, or leave the time out")
	}
	if len(q.Correlation) > TraceBytesMax || len(q.Causation) > TraceBytesMax {
		return Errorf(ErrInvalid, "the correlation or causation id is %d bytes; the limit is %d", max(len(q.Correlation), len(q.Causation)), TraceBytesMax)
	}
	if len(q.StreamPrefixes) > 0 && (q.Stream != "" || q.ByID()) {
		return Errorf(ErrInvalid, "stream prefixes can only be used when reading all streams or a category")
	}
	if slices.Contains(q.TypePrefixes, "") || slices.Contains(q.StreamPrefixes, "") {
		return Errorf(ErrInvalid, "an empty prefix selects everything; leave it out")
	}
	if q.Category != "" {
		return CheckCategory(q.Category)
	}
	return nil
}

// ByID reports whether the query selects events by an id, a correlation id or a
// causation id, in every stream.
func (q *Query) ByID() bool { return !q.ID.IsZero() || q.Correlation != "" || q.Causation != "" }

// WantsType reports whether the query selects events of this type.
func (q *Query) WantsType(typ string) bool {
	if len(q.Types) == 0 && len(q.TypePrefixes) == 0 {
		return true
	}
	return slices.Contains(q.Types, typ) || len(q.TypePrefixes) > 0 && anyPrefix(q.TypePrefixes, typ)
}

// WantsEvent reports whether the query selects the event by its types and tags.
func (q *Query) WantsEvent(e *Event) bool {
	if q.Match != nil && !q.Match.Matches(e) {
		return false
	}
	for typ := range e.Types() {
		if q.WantsType(typ) {
			return true
		}
	}
	return false
}

// anyPrefix reports whether the name begins with one of the prefixes, or there
// are none.
func anyPrefix(prefixes []string, name string) bool {
	return len(prefixes) == 0 || slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) })
}

// Check returns an error if the query itself is invalid.
func (q *StreamQuery) Check() error {
	if q.Match != nil {
		if err := q.Match.Check(); err != nil {
			return err
		}
	}
	if q.Bound.kind == PointRevision {
		return Errorf(ErrInvalid, "a revision applies to only one stream; list streams as of a position or a time")
	}
	if q.Category != "" {
		return CheckCategory(q.Category)
	}
	return nil
}
