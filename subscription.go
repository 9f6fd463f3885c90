package firn

import "time"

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

	// Set where Kind is LifeMark or ErasureMark.
	Stream string  // the stream that changed
	Life   Life    // only in a LifeMark
	Erased *Erased // only in an ErasureMark
	Time   time.Time
	Actor  string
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
