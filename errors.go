package firn

import "fmt"

// Kind is the kind of an [Error]. Kinds travel over the wire and come back as
// the same value, so errors.Is(err, firn.ErrConflict) works in process and over
// the wire.
type Kind uint8

// The kinds of errors. The numbers are part of the protocol and never change;
// new kinds are added at the end.
const (
	ErrInternal        Kind = 1  // a fault in Firn
	ErrInvalid         Kind = 2  // the call itself is wrong
	ErrTooLarge        Kind = 3  // over a limit, which the message names
	ErrConflict        Kind = 4  // an expectation was not met (see ConflictError), a condition failed (see ConditionError), or the time of an AppendAt does not fit
	ErrTombstoned      Kind = 5  // the stream's name can never be used again
	ErrIDReused        Kind = 6  // the stream has an event with this id and other content
	ErrPartialRepeat   Kind = 7  // only a part of the append is stored already
	ErrNotFound        Kind = 8  // the stream was never written, or there is nothing of this name
	ErrDeleted         Kind = 9  // the stream is deleted
	ErrUnavailable     Kind = 10 // nothing was done; another node, or a later retry, may answer
	ErrNotLeader       Kind = 11 // nothing was done; Error.Leader is the address to ask, if it is known
	ErrNoSpace         Kind = 12 // nothing was done; the disk is too full
	ErrUnknown         Kind = 13 // it may have been done; retry with the same ids
	ErrDamaged         Kind = 14 // stored bytes are not what was written
	ErrUnauthenticated Kind = 15
	ErrForbidden       Kind = 16
	ErrOtherHistory    Kind = 17 // the position belongs to another history of the store
	ErrUnsupported     Kind = 18 // this node, or the cluster's version, does not support it
	ErrBusy            Kind = 19 // nothing was done; a limit on work in flight is reached
	ErrBeforeStore     Kind = 20 // the moment asked for is before the first event
	ErrAlreadyExists   Kind = 21
	ErrTimeout         Kind = 22 // time ran out; nothing was done
	ErrStale           Kind = 23 // the consumer no longer holds the delivery; see Token
	ErrProgram         Kind = 24 // a fold, an upcaster or a condition failed on its input
	ErrDeletedSince    Kind = 25 // the append of a new stream is stored already, and the stream was deleted since
	ErrIncomplete      Kind = 26 // an erasure or a purge has left data, or would; see Error.Erasure
	ErrMissed          Kind = 27 // events were removed before a subscription or a group got them
)

// kindNames are a format: apply stores them in the events of schedules, and clients recognise them.
var kindNames = [...]string{
	ErrInternal: "internal", ErrInvalid: "invalid", ErrTooLarge: "too-large", ErrConflict: "conflict",
	ErrTombstoned: "tombstoned", ErrIDReused: "id-reused", ErrPartialRepeat: "partial-repeat",
	ErrNotFound: "not-found", ErrDeleted: "deleted", ErrUnavailable: "unavailable",
	ErrNotLeader: "not-leader", ErrNoSpace: "no-space", ErrUnknown: "unknown", ErrDamaged: "damaged",
	ErrUnauthenticated: "unauthenticated", ErrForbidden: "forbidden", ErrOtherHistory: "other-history",
	ErrUnsupported: "unsupported", ErrBusy: "busy", ErrBeforeStore: "before-store",
	ErrAlreadyExists: "already-exists", ErrTimeout: "timeout", ErrStale: "stale",
	ErrProgram: "program", ErrDeletedSince: "deleted-since", ErrIncomplete: "incomplete", ErrMissed: "missed",
}

// Kinds returns every kind, in order of number.
func Kinds() []Kind {
	var all []Kind
	for k := ErrInternal; int(k) < len(kindNames); k++ {
		all = append(all, k)
	}
	return all
}

// String returns the kind's name, as in JSON.
func (k Kind) String() string {
	if int(k) < len(kindNames) && kindNames[k] != "" {
		return kindNames[k]
	}
	return fmt.Sprintf("kind-%d", uint8(k))
}

// Error makes a Kind an error, so that it can be the target of errors.Is.
func (k Kind) Error() string { return k.String() }

// Retry says whether a failed call can be retried.
type Retry uint8

// The values of [Retry].
const (
	RetryNo      Retry = 1 // a retry will fail again
	RetrySafe    Retry = 2 // nothing was done; a retry is safe
	RetrySameIDs Retry = 3 // it may have been done; a retry with the same ids is safe
)

func (r Retry) String() string {
	switch r {
	case RetrySafe:
		return "safe"
	case RetrySameIDs:
		return "same-ids"
	}
	return "no"
}

// Error is the type of every error that a [Store] returns, except for the
// errors of a context. All its fields travel over the wire.
type Error struct {
	Kind    Kind `wire:"required,max=255"`
	Message string

	Stream    string         // the stream concerned, if there is one
	Conflict  *ConflictError // set if Kind is ErrConflict and an expectation was not met
	Leader    string         // ErrNotLeader: the leader's address for clients; "": unknown
	Positions []Position     `wire:"max=writesMax"` // ErrIDReused: where the id is stored; ErrTombstoned, ErrDeleted: where that happened; ErrDeletedSince: both; ErrProgram, ErrMissed: the first such event
	IDs       []ID           `wire:"max=writesMax"` // ErrUnknown, ErrIDReused, ErrPartialRepeat: the ids concerned

	Condition *ConditionError `wire:"optional"` // set if Kind is ErrConflict and a [Condition] failed

	Constraint *ConstraintError `wire:"10,optional"` // set if Kind is ErrInvalid and a fold's constraint refused the append

	// Final says that the same call would fail again, although its kind allows a retry. A query
	// that has met the node's time limit is an ErrTimeout with Final set.
	Final bool `wire:"optional"`

	// Archive says that the archive's bucket or one of its objects has failed, and not the node.
	Archive bool `wire:"optional"`

	// Erasure is the record of an erasure that has failed, or the plan of one that was refused.
	Erasure *Erasure `wire:"since=2"`
}

// Errorf returns an *Error of a kind.
func Errorf(k Kind, format string, args ...any) *Error {
	return &Error{Kind: k, Message: fmt.Sprintf(format, args...)}
}

// DeletedSince returns the error for an append that expects a new stream, but
// repeats an event that was stored at one position and deleted with its stream
// at another.
func DeletedSince(stream string, id ID, stored, deleted Position) *Error {
	e := Errorf(ErrDeletedSince, "the event %s was already stored in stream %q at position %d, and the stream was deleted at position %d; use new ids to start the stream again, unless it was tombstoned",
		id, stream, stored, deleted)
	e.Stream, e.IDs, e.Positions = stream, []ID{id}, []Position{stored, deleted}
	return e
}

// Error returns the message. It says what was wrong, with the values, and what
// to do.
func (e *Error) Error() string { return e.Message }

// Is reports whether target is the error's kind.
func (e *Error) Is(target error) bool {
	k, ok := target.(Kind)
	return ok && k == e.Kind
}

// Unwrap returns the *ConflictError, *ConditionError or *ConstraintError, if there is one, for errors.As.
func (e *Error) Unwrap() error {
	if e.Conflict != nil {
		return e.Conflict
	}
	if e.Condition != nil {
		return e.Condition
	}
	if e.Constraint != nil {
		return e.Constraint
	}
	return nil
}

// Retry says whether the call can be retried.
func (e *Error) Retry() Retry {
	if e.Final {
		return RetryNo
	}
	switch e.Kind {
	case ErrUnavailable, ErrNotLeader, ErrNoSpace, ErrBusy, ErrTimeout:
		return RetrySafe
	case ErrUnknown:
		return RetrySameIDs
	}
	return RetryNo
}

// ConflictError describes an expectation that was not met.
type ConflictError struct {
	Stream   string
	Expected Expectation
	Actual   Expectation // None, or At the stream's last revision
	Deleted  bool        // the stream is deleted; Actual is its last revision
}

func (c *ConflictError) Error() string {
	actual := "there is no such stream"
	if r, ok := c.Actual.Exact(); ok {
		actual = fmt.Sprintf("it is at revision %d", r)
		if c.Deleted {
			actual = fmt.Sprintf("it was deleted at revision %d", r)
		}
	}
	return fmt.Sprintf("stream %q: expected %s, but %s", c.Stream, c.Expected.words(), actual)
}

// Err returns the conflict as an *Error.
func (c *ConflictError) Err() *Error {
	return &Error{Kind: ErrConflict, Message: c.Error(), Stream: c.Stream, Conflict: c}
}
