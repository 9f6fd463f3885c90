package firn

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Message is one item of a subscription: an event or a mark.
type Message struct {
	Event Event
	Mark  *Mark // nil: the message is the event
}

// Mark tells a subscriber about progress, or about a change to a stream. Its
// position is always the end of an append, so a subscriber that continues after
// it never splits an append.
type Mark struct {
	Kind    MarkKind
	At      Position
	History ID // the history of the store that At belongs to

	// Stream and Actor are set where Kind is LifeMark or ErasureMark.
	Stream string  // the stream that changed
	Life   Life    // only in a LifeMark
	Erased *Erased `wire:"7,optional"` // only in an ErasureMark

	// Time is that of the event at At, even if that event is hidden or not selected. It is zero at
	// position 0.
	Time  time.Time
	Actor string

	// Began belongs to the checkpoint. It is zero once the subscription has read what the store had
	// when it started anew, and if nothing was hidden then.
	Began Beginning `wire:"since=2"`
}

// Beginning says when a subscription started anew. It never gets what was hidden then, and does not
// miss it.
type Beginning struct {
	Position Position // the head
	Time     time.Time
}

// IsZero reports whether there is no beginning.
func (b Beginning) IsZero() bool { return b.Position == 0 }

// String returns the text that clients store and send back.
func (b Beginning) String() string {
	if b.IsZero() {
		return ""
	}
	return fmt.Sprintf("%d.%d", b.Position, b.Time.UnixMicro())
}

// MarshalText returns the text of String.
func (b Beginning) MarshalText() ([]byte, error) { return []byte(b.String()), nil }

// UnmarshalText reads the text of String.
func (b *Beginning) UnmarshalText(text []byte) error {
	if *b = (Beginning{}); len(text) == 0 {
		return nil
	}
	before, after, _ := strings.Cut(string(text), ".")
	position, positionErr := strconv.ParseUint(before, 10, 63)
	micros, timeErr := strconv.ParseUint(after, 10, 58)
	if positionErr != nil || timeErr != nil {
		return Errorf(ErrInvalid, "%.64q is not a valid value for began; pass the one that came with the checkpoint", text)
	}
	*b = Beginning{Position(position), time.UnixMicro(int64(micros)).UTC()}
	return nil
}

// Resumes reports whether a subscription continues after a checkpoint. Otherwise it starts anew.
func (q *Query) Resumes() bool {
	hasCheckpoint := !q.History.IsZero() && q.From.kind == PointPosition
	return q.From.followsEvent() || hasCheckpoint || !q.Began.IsZero()
}

// Missed returns the error of a subscription that cannot get some revisions of a stream. The first
// one is at a position.
func Missed(stream string, first, last Revision, at Position) *Error {
	revisions := fmt.Sprintf("revisions %d to %d", first, last)
	if first == last {
		revisions = fmt.Sprintf("revision %d", first)
	}
	e := Errorf(ErrMissed, "the subscription has missed %s of stream %q, from position %d on: a truncation or a scavenge came first; "+
		"start again without a checkpoint and rebuild the read model, or accept missed events (--accept-missed)", revisions, stream, at)
	e.Stream, e.Positions = stream, []Position{at}
	return e
}

// ResumeAfter returns the query for what follows a mark. It fails with [ErrOtherHistory] if the
// store no longer has the events that led to the mark.
func (q Query) ResumeAfter(m Mark) Query {
	q.From, q.History, q.CheckpointTime, q.Began = PositionPoint(m.At+1), m.History, m.Time, m.Began
	return q
}

// MarkKind is the kind of a [Mark].
type MarkKind uint8

// The kinds of marks. The numbers are sent over the wire.
const (
	CaughtUp    MarkKind = 1 // everything up to At was sent, and nothing more was there
	Checkpoint  MarkKind = 2 // everything up to At was sent; more is coming
	LifeMark    MarkKind = 3 // at At a stream that the subscription follows was changed as a whole
	ErasureMark MarkKind = 4 // at At events of a stream that the subscription follows were erased
)

// String returns the kind's name, as in JSON.
func (k MarkKind) String() string {
	switch k {
	case CaughtUp:
		return "caught-up"
	case Checkpoint:
		return "checkpoint"
	case LifeMark:
		return "life"
	case ErasureMark:
		return "erasure"
	}
	return ""
}

// CheckBeginning returns an error if a subscription would begin after events
// that the store does not have: head is its last position, and next the
// revision of the next event in the stream that is followed. Such a checkpoint
// comes from another store, or from before a restore. It would otherwise hide
// new events until the store has grown past it.
func (q *Query) CheckBeginning(head Position, next Revision) error {
	var e *Error
	switch {
	case q.From.kind == PointPosition && q.From.Position() > head+1:
		e = Errorf(ErrOtherHistory, "cannot resume at position %d, because the store ends at position %d", q.From.Position(), head)
		e.Positions = []Position{q.From.Position(), head}
	case q.Began.Position > head:
		e = Errorf(ErrOtherHistory, "cannot resume a subscription that began at position %d, because the store ends at position %d", q.Began.Position, head)
	case q.From.kind == PointRevision && q.From.Revision() > next && next == 0:
		e = Errorf(ErrOtherHistory, "cannot resume at revision %d of stream %q, because it has no events", q.From.Revision(), q.Stream)
	case q.From.kind == PointRevision && q.From.Revision() > next:
		e = Errorf(ErrOtherHistory, "cannot resume at revision %d of stream %q, because it ends at revision %d", q.From.Revision(), q.Stream, next-1)
	default:
		return nil
	}
	e.Message += "; if the checkpoint is from another store or from before a restore, discard it and rebuild the read model"
	e.Stream = q.Stream
	return e
}

// CheckCheckpointTime returns an error unless q.CheckpointTime is zero or is the stored time, which
// is that of the store's event before q.From.
//
// An event's time never changes, so another time means another event. That event is usually newer,
// but can be older if it was imported or if the clock was set back.
func (q *Query) CheckCheckpointTime(stored time.Time) error {
	precision := time.Microsecond
	if q.CheckpointTime.Nanosecond()%int(time.Millisecond) == 0 {
		precision = time.Millisecond // JavaScript and some databases keep no more
	}
	if q.CheckpointTime.IsZero() || stored.Sub(q.CheckpointTime).Abs() < precision {
		return nil
	}
	place := fmt.Sprintf("position %d", q.From.n-1)
	if q.From.kind == PointRevision {
		place = fmt.Sprintf("revision %d of stream %q", q.From.n-1, q.Stream)
	}
	e := Errorf(ErrOtherHistory, "cannot resume after %s, because the checkpoint has the time %s, but the store's event there has %s; if the store's disks were rolled back or the checkpoint is from another store, discard it and rebuild the read model",
		place, q.CheckpointTime.UTC().Format(time.RFC3339Nano), stored.Format(time.RFC3339Nano))
	e.Stream = q.Stream
	return e
}

// CheckSubscribe returns an error if the query is not valid for a subscription.
func (q *Query) CheckSubscribe() error {
	switch {
	case !q.Bound.IsZero():
		return Errorf(ErrInvalid, "a subscription cannot have an end point (%v); use a read instead", q.Bound)
	case q.Backwards:
		return Errorf(ErrInvalid, "a subscription cannot run backwards; use a read instead")
	case q.Limit > 0:
		return Errorf(ErrInvalid, "a subscription cannot have a limit (%d); cancel it when you have enough events", q.Limit)
	case q.ByID():
		return Errorf(ErrInvalid, "a subscription follows a stream, a category or all streams, not an id; use a read to find an id")
	}
	return q.Check()
}
