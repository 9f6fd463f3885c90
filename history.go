package firn

import (
	"context"
	"time"
)

// MergeFold is the name of the built-in fold: it merges each event's data into
// the state, as a JSON Merge Patch (RFC 7396).
const MergeFold = "merge"

// StateQuery asks for the state that a fold computes from a stream.
//
// The fold is MergeFold or one that is declared in the store. If Fold is empty,
// it is the one fold that is declared for the stream's category, or MergeFold
// if there is none. Of several folds it is the one with constraints; otherwise the
// error is an ErrInvalid that names them. The folds and upcasters are always
// today's, also for a state in the past.
type StateQuery struct {
	Stream string
	Fold   string // "": see above
	At     Point  // zero: now; start: before the first event

	// Occurred compares At, which must be a moment, with when events occurred instead of when they were
	// recorded. The events that had occurred are folded in the order in which they occurred, and those
	// of one time by revision. Only [History.State] supports it.
	Occurred bool `wire:"optional"`

	Consistency Consistency `wire:"3"`
}

// StreamState is the state of a stream at a point in its past.
type StreamState struct {
	Stream string
	Fold   string
	State  []byte `wire:"10"` // JSON

	// Of the last event that is in the state. If there is none, Empty is set and
	// the state is the fold's initial one.
	Revision Revision
	Position Position
	Time     time.Time
	Empty    bool `wire:"9"`

	Begun   Revision // the stream's first revision, or the first one since it was last deleted
	Past    Position // the position that the query meant; no later event is in the state
	Open    bool     // the query named a moment, and events with a time up to it may still be appended
	Partial bool     // the stream's first events are hidden, and the state was computed without them

	_ bool `wire:"optional"`

	// Warnings say why the state of a query with Occurred may differ from what was true then.
	Warnings []string `wire:"-,optional,max=stateWarningsMax"`
}

// DiffQuery asks what changed between two points in a stream's past. Either
// point may be the later one.
type DiffQuery struct {
	Stream   string
	Fold     string // as in StateQuery
	From, To Point

	Consistency Consistency
}

// StateDiff is the difference between two states. Patch turns the state at From
// into the state at To.
type StateDiff struct {
	From, To StreamState // without State
	Patch    []PatchOperation
}

// PatchOperation is one operation of a JSON Patch (RFC 6902).
type PatchOperation struct {
	Op   string // "add", "remove" or "replace"
	Path string // JSON Pointer (RFC 6901)
	Was  []byte `wire:"nil"` // the value before; nil for add
	Is   []byte `wire:"nil"` // the value after; nil for remove
}

// BlameQuery asks which events gave the fields of a state their values.
type BlameQuery struct {
	StateQuery
	Path string // a JSON Pointer: only this field and the fields in it; "": all
}

// Blame says for each field of a state which event changed it last.
type Blame struct {
	State  StreamState // without State
	Fields []BlamedField
}

// BlamedField is a field of a state and the event that gave it its value.
// Fields are the leaves of the state: scalars, and empty objects and arrays.
type BlamedField struct {
	Path  string // JSON Pointer
	Value []byte
	Event *EventInfo // nil: the value is the initial one, or is in the first snapshot that covers hidden events
}

// EventInfo identifies an event in a report.
type EventInfo struct {
	Revision Revision  `json:"revision"`
	Position Position  `json:"position"`
	Time     time.Time `json:"time"`
	ID       ID        `json:"id"`
	Type     string    `json:"type"`

	// The authenticated user
	//
	// If there was none, it is the same as ClaimedActor.
	Actor string `json:"actor,omitzero"`

	// The name in the event's metadata, which is not verified
	//
	// It is the metadata's field "actor", and "" if there is none, or if it names the authenticated user.
	ClaimedActor string `json:"claimed_actor,omitzero" wire:"optional"`
}

// BisectQuery asks for the first event after which a condition on the state
// holds.
type BisectQuery struct {
	StateQuery
	Where string // a jq expression; `.` is the state after an event, and $event is that event
}

// Bisected is the result of [History.Bisect].
type Bisected struct {
	State StreamState // the state as of the query's At, without State

	Found    bool
	Event    *EventInfo // the first event after which the condition holds
	HasState []byte     `wire:"nil"` // the state after it
	Had      []byte     `wire:"nil"` // the state before it; nil if AtStart is set

	AtStart bool // the condition already holds after the first visible event, which is then Event
	AtEnd   bool // the condition holds after the last event

	Changes int  // how often the condition began or ceased to hold
	Exact   bool // every visible event was looked at

	// Skipped counts the first visible events that were left out, because their states would lack
	// hidden events that a later snapshot covers. AtStart then speaks of the next event.
	Skipped uint64 `wire:"optional"`
}

// History is implemented by stores that answer questions about the past of
// their streams. An answer is computed from events and snapshots when it is
// asked for, and changes nothing. A moment is resolved to a position once, so
// all of an answer is about the same past.
//
// Errors are those of [Store.Read] for the stream, and ErrNotFound if there is
// no such fold, ErrProgram if a fold or a condition fails (with the position of
// the event), ErrTooLarge if the answer is too large, ErrBeforeStore, and
// ErrInvalid for a moment in the future.
type History interface {
	State(ctx context.Context, q StateQuery) (StreamState, error)
	Diff(ctx context.Context, q DiffQuery) (StateDiff, error)
	Blame(ctx context.Context, q BlameQuery) (Blame, error)
	Bisect(ctx context.Context, q BisectQuery) (Bisected, error)
}

// Check returns an error if the query itself is invalid.
func (q *StateQuery) Check() error {
	if err := CheckStreamName(q.Stream); err != nil {
		return err
	}
	if q.Occurred && q.At.Kind() != PointMoment {
		return Errorf(ErrInvalid, "occurred requires at to be a timestamp, not %q; use one such as 2026-03-01", q.At)
	}
	if q.Fold != "" {
		return CheckFoldName(q.Fold)
	}
	return nil
}
