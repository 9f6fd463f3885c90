package firn

import (
	"context"
	"iter"
	"time"
)

// Store is an event store. An embedded node, a running node's service, the Go
// client and [Memory] all implement it, and the same conformance suite
// (engine/storetest) tests each of them. All methods are safe for concurrent
// use.
type Store interface {
	// Append appends the writes atomically: all or none. When it returns without
	// an error, the events are synced at a majority of the nodes. The log holds
	// them in the order given.
	//
	// A retry of an earlier append, with the same ids and the same content in the
	// same streams, appends nothing. It returns the first result, with Repeated
	// set. See [SameMetadata] and [SameCauses] for what may differ. A retry is
	// recognised while its events are among the latest 4 Mi positions, and later
	// where the first attempt is at an expected revision, at the start of a stream
	// that is expected to be new, or at the end of its stream. The retry of an
	// append with a [Condition] is recognised until its events are scavenged.
	//
	// A write without drafts is only a condition. A stream may be in several
	// writes. Every expectation refers to the stream before the append, so those
	// other than [Any] must be equal. While a cluster is being upgraded, it may
	// refuse such an append with ErrInvalid. It never reorders one.
	//
	// Errors: ErrConflict, ErrTombstoned, ErrIDReused, ErrPartialRepeat,
	// ErrDeletedSince, ErrOtherHistory, ErrInvalid, ErrTooLarge;
	// ErrNoSpace, ErrNotLeader, ErrUnavailable, ErrBusy,
	// ErrTimeout (nothing was done); ErrUnknown (it may have been done: retry with
	// the same ids). A context's own error also means that nothing was done.
	Append(ctx context.Context, writes ...Write) (Appended, error)

	// Read yields the events that the query selects, in order. It ends with the
	// first error. Memory use does not grow with the result.
	Read(ctx context.Context, q Query) iter.Seq2[Event, error]

	// Subscribe yields the events that the query selects, beginning at q.From, and
	// then new ones as they are appended. It ends when ctx ends, when the caller
	// leaves the loop, or with the first error. Between the events it yields
	// marks. It guarantees:
	//
	//  1. Order: events and life marks come in order of position.
	//  2. Once: no event comes twice.
	//  3. No gap: an event comes if it is visible when the subscription reaches
	//     it.
	//  4. Whole appends: the At of a mark is always the end of an append.
	//  5. Resumption: to continue without gap or repetition, subscribe from the
	//     position after a mark's At, or after an event that ends its append, with
	//     the mark's History.
	//  6. Caught up: a [CaughtUp] mark comes once everything up to its At was
	//     sent. The first one covers everything that was committed anywhere in the
	//     cluster when the subscription was opened, unless q.Consistency asks for
	//     less.
	//
	// [Checkpoint] marks show the progress of a subscription that selects few of
	// many events. More CaughtUp marks may come after a lost connection or a long
	// lag.
	//
	// When a stream that the subscription follows is deleted, tombstoned or
	// truncated, or gets new limits or metadata, a [LifeMark] comes, whatever
	// q.Types and q.Match say. If the query also selects the system stream that records
	// the change (see [Query].System), the event comes instead of the mark.
	//
	// Subscribe waits for a stream that does not exist yet or is deleted, and for
	// a moment in the future. A slow consumer slows down nobody else and loses
	// nothing.
	//
	// A subscription that starts anew leaves out what is hidden then. It gets every other event, also
	// one that is deleted or expires before it is read, unless its stream is tombstoned. At an event
	// that was truncated or scavenged, it ends with ErrMissed; see [Query].AcceptMissed.
	//
	// Errors: ErrInvalid (see [Query.CheckSubscribe]), ErrOtherHistory if
	// q.History or q.CheckpointTime is set and is not the store's, or q.From comes
	// after the next event (see [Query.CheckBeginning]), ErrTombstoned if q.Stream
	// is or becomes tombstoned, ErrUnavailable.
	Subscribe(ctx context.Context, q Query) iter.Seq2[Message, error]

	// Stream describes a stream as of a point (zero: now). It also describes
	// deleted and tombstoned streams. For a stream that was never written the
	// error is ErrNotFound.
	Stream(ctx context.Context, name string, at Point) (StreamInfo, error)

	// Streams yields descriptions of the streams that the query selects, sorted by
	// name.
	Streams(ctx context.Context, q StreamQuery) iter.Seq2[StreamInfo, error]

	// Change changes a stream as a whole and returns the position of the event
	// that records the change. It is as durable as Append, and its errors say in
	// the same way what was done.
	Change(ctx context.Context, stream string, expect Expectation, change Life) (Position, error)

	// Head returns the last position that readers may see, and its time. Both are
	// zero for an empty store.
	Head(ctx context.Context, c Consistency) (Position, time.Time, error)
}

// Write is one part of an append: what concerns one stream, a [Condition], or a
// [ScheduleOp].
type Write struct {
	Stream string
	Expect Expectation
	Drafts []Draft // none: the write is only a condition

	Condition *Condition  // if set, all other fields are zero; see [Unless]
	Schedule  *ScheduleOp // likewise; see [ScheduleIn]

	Command *Command // of the whole append, for [Store].Append; at most one of its writes has it
}

// Check returns an error if the write mixes fields that exclude each other, or is an
// invalid operation on a schedule.
func (w *Write) Check() error {
	if w.Command.Required() {
		return Errorf(ErrUnsupported, "the command of this write cannot be checked here; set it on one write of a plain Append")
	}
	if w.Condition != nil && (w.Stream != "" || w.Expect != Any || len(w.Drafts) > 0) {
		return Errorf(ErrInvalid, "the write to stream %.64q also has a condition; pass the condition as a write of its own, made by Unless or UnlessSince", w.Stream)
	}
	switch {
	case w.Schedule == nil:
		return nil
	case w.Stream != "" || w.Expect != Any || len(w.Drafts) > 0 || w.Condition != nil:
		return Errorf(ErrInvalid, "a write changes the schedule %.128q and also has a stream or a condition; pass the change as a write of its own", w.Schedule.Key)
	case len(scheduleOps(w.Schedule.Writes)) > 0:
		return Errorf(ErrInvalid, "the schedule %.128q cannot change another schedule; do that in the handler of its events", w.Schedule.Key)
	}
	return w.Schedule.Check()
}

// To returns a write that appends drafts to a stream.
func To(stream string, expect Expectation, drafts ...Draft) Write {
	return Write{Stream: stream, Expect: expect, Drafts: drafts}
}

// Check returns a write that is only a condition: it appends nothing to the
// stream. It only notices appends to that stream; for a rule across streams see [Unless].
func Check(stream string, expect Expectation) Write {
	return Write{Stream: stream, Expect: expect}
}

// Appended is the result of an append.
type Appended struct {
	Writes   []Written `json:"writes"`           // One for each stream that was written, in the order given
	Position Position  `json:"position"`         // The position of the last event, or without events, the position at which the conditions held
	Time     time.Time `json:"time,omitzero"`    // When the events were recorded. It is not set if there are none
	Repeated bool      `json:"repeated"`         // An earlier attempt stored the events, and this is its result
	Hidden   bool      `json:"hidden,omitempty"` // Some events of that attempt can no longer be read: they were truncated or deleted, or have expired

	Schedules []ScheduleResult `json:"schedules,omitempty"` // One result for each schedule change, in the order given

	// InputUnchecked says that package client/aggregate has taken a command for a retry without comparing
	// its input, because the first attempt had none, was stored by an earlier release, or was erased.
	InputUnchecked bool `json:"input_unchecked,omitempty" openapi:"-"`

	// RetryAssumed says that package client/aggregate has taken a command for a retry, although the
	// events with its id may be another command's: they have no mark, or were scavenged.
	RetryAssumed bool `json:"retry_assumed,omitempty" openapi:"-"`

	// A stream or a pattern of streams whose removed or renamed events could not be compared with the command's `last`
	//
	// If one of them matched the Last of the [Command], the decision has not seen the last match. It is a
	// pattern, such as "order-*", if the query lacks the new name of a renamed type.
	LastUnchecked string `json:"last_unchecked,omitempty"`
}

// Written is the part of [Appended] that concerns one write.
//
// The events of one stream. Events of the append's other streams can be between its first and its last
// position.
type Written struct {
	Stream        string   `json:"stream"`
	FirstRevision Revision `json:"first_revision"`
	LastRevision  Revision `json:"last_revision"`
	FirstPosition Position `json:"first_position"`
	LastPosition  Position `json:"last_position"`
	IDs           []ID     `json:"ids"`
}

// Dated is implemented by stores that can record events with a time in the
// past, for moving the history of another store into Firn.
type Dated interface {
	// AppendAt is like Append, but gives all events of the append the time at, to
	// the microsecond, instead of the clock's time. Time never goes back from one
	// position to the next. So it fails with an ErrConflict, without a
	// ConflictError, if the store's last event is later, or if the time is ahead
	// of the leader's clock. A retry with the same ids is recognised whatever its
	// time is.
	AppendAt(ctx context.Context, at time.Time, writes ...Write) (Appended, error)
}

// CheckAppendTime returns an error if no event can be recorded with this time.
func CheckAppendTime(at time.Time) error {
	if at.UnixMicro() < 1 {
		return Errorf(ErrInvalid, "events cannot be recorded at %s; use a time after 1970-01-01", at.UTC().Format(time.RFC3339Nano))
	}
	return nil
}

// AppendTimeConflict returns an error if an event with the time at cannot
// follow one with the time last, or if at is later than now, the leader's
// clock.
func AppendTimeConflict(at, last, now time.Time) error {
	const form = "2006-01-02T15:04:05.000000Z"
	if at.Before(last) {
		return Errorf(ErrConflict, "the time %s is before the store's last event at %s, and recorded times cannot go backwards; append without a time, and set occurred on the events instead",
			at.UTC().Format(form), last.UTC().Format(form))
	}
	if at.After(now) {
		return Errorf(ErrConflict, "the time %s is ahead of the leader's clock, which is at %s; append without a time, and set occurred on the events instead",
			at.UTC().Format(form), now.UTC().Format(form))
	}
	return nil
}
