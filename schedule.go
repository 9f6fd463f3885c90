package firn

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"time"
)

// Scheduler is implemented by stores that append events when their time has come. A
// schedule is set, moved and cancelled as a part of [Store].Append; see [ScheduleIn].
// Only callers who may append to all streams of a schedule can see or change it. For
// others its key is free, so several schedules may have one key. Except to set a schedule,
// its [ScheduleInfo].ID, as text, can be given instead of its key.
type Scheduler interface {
	// Schedule returns the latest schedule with a key, in whatever state it is, with
	// its writes. The error is ErrNotFound if the key was never used.
	Schedule(ctx context.Context, key string) (ScheduleInfo, error)

	// Schedules yields the latest schedule of each key that the query selects, without
	// its writes. One that changes during the call may be left out or come twice.
	Schedules(ctx context.Context, q ScheduleQuery) iter.Seq2[ScheduleInfo, error]

	// CancelSchedules cancels the pending and failed schedules whose keys begin with a
	// prefix, which must not be empty, and returns their number. It is not atomic.
	CancelSchedules(ctx context.Context, prefix string) (uint64, error)

	// PauseSchedules keeps all schedules from firing until ResumeSchedules. They can
	// still be set, moved and cancelled. Both need [RightOperate].
	PauseSchedules(ctx context.Context) error
	ResumeSchedules(ctx context.Context) error

	// ScheduleStatus describes the schedules as a whole.
	ScheduleStatus(ctx context.Context) (ScheduleStatus, error)
}

// ScheduleState says what has become of a schedule. All states after SchedulePending
// are final, except that a failed schedule can be cancelled.
type ScheduleState uint8

// The values of [ScheduleState]. The numbers are stored on disk and sent over the wire.
const (
	ScheduleNone      ScheduleState = 0 // there is no such schedule
	SchedulePending   ScheduleState = 1
	ScheduleFired     ScheduleState = 2 // its events were appended
	ScheduleCancelled ScheduleState = 3 // or replaced by another one with its key
	ScheduleSkipped   ScheduleState = 4 // not appended: a condition or an expectation did not hold, or a stream was deleted
	ScheduleFailed    ScheduleState = 5 // not appended, for another reason
)

var scheduleStateNames = []string{"none", "pending", "fired", "cancelled", "skipped", "failed"}

func (s ScheduleState) String() string {
	if int(s) < len(scheduleStateNames) {
		return scheduleStateNames[s]
	}
	return fmt.Sprintf("ScheduleState(%d)", uint8(s))
}

// ParseScheduleState parses the name of a state that a schedule can be in.
func ParseScheduleState(name string) (ScheduleState, error) {
	for s := SchedulePending; s <= ScheduleFailed; s++ {
		if name == s.String() {
			return s, nil
		}
	}
	return 0, Errorf(ErrInvalid, "%.40q is not a valid schedule state; use pending, fired, cancelled, skipped or failed", name)
}

// ScheduleInfo describes a schedule. To set a skipped or failed one again, pass its Key
// and Writes to [ScheduleIn], and copy its Recurrence.
type ScheduleInfo struct {
	Key      string
	ID       ID // of the setting
	State    ScheduleState
	Due      time.Time
	Position Position // of its last change; if it has fired, of its last event
	Actor    string   // who set it; its events are appended as this user
	Streams  []string `wire:"max=writesMax"` // that it appends to, sorted
	Events   int      // the number that it appends
	Reason   *Error   `wire:"only=Kind Message"` // why it was skipped or has failed: Kind and Message
	Writes   []Write  `wire:"-"`                 // nil in lists, and once a scavenge has erased them

	// Withheld says that Writes lacks events or conditions that the caller may not read. Such
	// writes must not be used to set the schedule again.
	Withheld bool `wire:"-"`

	// A recurring schedule is pending between its firings, and Due is its next occurrence.
	Recurrence Recurrence `wire:"optional"`
	Fired      uint64     // the number of firings, including those of the schedules that it has replaced
	LastDue    time.Time  // the latest occurrence for which it has fired
}

// CheckReplacement refuses a setting that would take the key of an open schedule for other streams, which
// would then never get their events. streams are those of the setting, sorted.
func (s *ScheduleInfo) CheckReplacement(op *ScheduleOp, streams []string) error {
	if op.RequirePending || s.State != SchedulePending && s.State != ScheduleFailed {
		return nil
	}
	for _, stream := range s.Streams {
		if _, kept := slices.BinarySearch(streams, stream); !kept {
			return Errorf(ErrConflict, "the key %.128q has a %s schedule for the stream %q, which the new one lacks; nothing was appended. Use another key, or cancel that schedule first", op.Key, s.State, stream)
		}
	}
	return nil
}

// DeletedSinceSet returns the reason of a schedule that is skipped because one of its
// streams was deleted at a position.
func DeletedSinceSet(stream string, at Position) *Error {
	return Errorf(ErrConflict, "the stream %q was deleted at position %d, after the schedule was set", stream, at)
}

// MatchedSinceSet returns the reason of a schedule that is skipped because its condition
// with an index has matched an event that no longer does.
func MatchedSinceSet(index int, event Position) *Error {
	return Errorf(ErrConflict, "condition %d failed: the event at position %d has matched it since the schedule was set", index+1, event)
}

// ScheduleWithheld returns the error for setting a schedule again that the caller sees only
// in part.
func ScheduleWithheld(key string) *Error {
	return Errorf(ErrForbidden, "the schedule %.128q has events or conditions that you may not read, so you cannot set it again; ask a user who may, or set a new one", key)
}

// ScheduleStatus describes the schedules of a store as a whole.
//
// The counts are 0, and there is no next due time, unless the caller is allowed to see metrics or to
// append to every stream.
type ScheduleStatus struct {
	Paused  bool      `json:"paused"`
	Now     time.Time `json:"time"`              // The current time on the node, by which it decides what is due
	Next    time.Time `json:"next_due,omitzero"` // The earliest due time of a pending schedule
	Pending uint64    `json:"pending"`           // The number of keys whose latest schedule is pending
	Skipped uint64    `json:"skipped"`
	Failed  uint64    `json:"failed"`
}

// SchedulesStream is the system stream that records each change of a schedule, with a
// [ScheduleEvent] as data. A schedule that fires is recorded by its own events instead.
// To read the stream takes the rights to read and to append to every stream.
const SchedulesStream = "$schedules"

// The types of the events in [SchedulesStream].
const (
	TypeScheduleSet       = "$schedule-set" // has the id of the setting, which is the causation id of the fired events
	TypeScheduleMoved     = "$schedule-moved"
	TypeScheduleCancelled = "$schedule-cancelled"
	TypeScheduleSkipped   = "$schedule-skipped"
	TypeScheduleFailed    = "$schedule-failed"
)

// ScheduleEvent is the data of an event in [SchedulesStream]. It is never erased, so it
// has nothing of the scheduled events.
type ScheduleEvent struct {
	Key    string    `json:"key"`
	ID     ID        `json:"id"`
	Due    time.Time `json:"due"`
	Reason string    `json:"reason,omitempty"` // the name of the [Kind] of [ScheduleInfo].Reason
}

// Limits of schedules. Scheduled events count towards the limits of the append that
// sets them.
const (
	ScheduleKeyBytesMax = 1024
	ScheduleOpsMax      = 4096 // in one append
)

// ScheduleIn returns the part of an append that sets a schedule: after d, by the
// leader's clock, the writes are appended as one append, once and never early. Their
// expectations and conditions are judged then. The schedule is also skipped if one of its
// streams was deleted in between, or if a condition had a match at any time in between. A
// pending schedule with the same key is replaced. If that appends to a stream to which the new one
// does not, the error is ErrConflict, unless the setting has [Write.RequirePending].
//
//	db.Append(ctx,
//		firn.To("order-42", firn.None, placed),
//		firn.ScheduleIn("order-42/payment", 14*24*time.Hour,
//			firn.To("order-42", firn.Any, overdue), firn.Unless(paid)))
//
// Event n of a schedule has the id DeriveID(id, n) and the causation id id, where id is
// that of the setting, whatever its draft says. It has occurred at the due time, unless its
// draft has a time of its own.
func ScheduleIn(key string, d time.Duration, writes ...Write) Write {
	return Write{Schedule: &ScheduleOp{Action: ScheduleSet, Key: key, In: &d, Writes: writes}}
}

// ScheduleAt is like [ScheduleIn], for a moment. One in the past is due at once.
func ScheduleAt(key string, due time.Time, writes ...Write) Write {
	return Write{Schedule: &ScheduleOp{Action: ScheduleSet, Key: key, Due: due, Writes: writes}}
}

// RescheduleIn returns the part of an append that moves a pending schedule to d from
// now. If there is none it does nothing; see [ScheduleResult].
func RescheduleIn(key string, d time.Duration) Write {
	return Write{Schedule: &ScheduleOp{Action: ScheduleMove, Key: key, In: &d}}
}

// RescheduleAt is like [RescheduleIn], for a moment.
func RescheduleAt(key string, due time.Time) Write {
	return Write{Schedule: &ScheduleOp{Action: ScheduleMove, Key: key, Due: due}}
}

// CancelSchedule returns the part of an append that cancels a pending or failed schedule.
// If there is none it does nothing; see [ScheduleResult].
func CancelSchedule(key string) Write {
	return Write{Schedule: &ScheduleOp{Action: ScheduleCancel, Key: key}}
}

// RequirePending returns the operation on a schedule, changed so that the whole append
// fails with ErrConflict unless its key has a pending schedule. On any other write it
// makes the append invalid.
func (w Write) RequirePending() Write {
	op := *cmp.Or(w.Schedule, &ScheduleOp{})
	op.RequirePending, w.Schedule = true, &op
	return w
}

// ScheduleAction says what a [ScheduleOp] does.
type ScheduleAction uint8

// The values of [ScheduleAction]. The numbers are stored on disk and sent over the wire.
const (
	ScheduleSet    ScheduleAction = 1
	ScheduleMove   ScheduleAction = 2
	ScheduleCancel ScheduleAction = 3
)

// ScheduleOp sets, moves or cancels a schedule. An append has at most one for each key.
type ScheduleOp struct {
	Action ScheduleAction
	Key    string // 1 to 1024 bytes of UTF-8

	// ID is recognised for good: an operation with a known id changes nothing, whatever
	// has happened to the schedule since. With other content it is an ErrIDReused. If ID is
	// zero, it derives from the id of the append's first draft, or is new if the caller gave none.
	ID ID

	// To set or move, exactly one of them is given. Both are rounded up to the microsecond.
	// With a Recurrence they are optional, and say when it starts.
	Due time.Time
	In  *time.Duration

	Writes         []Write // to set: at least one draft, and any conditions
	RequirePending bool

	// These are for the event in [SchedulesStream]; "": as for a draft.
	// A setting whose CausationID is the id of the pending or failed schedule that it replaces
	// continues that one: what has happened since the first setting still stops it.
	CorrelationID, CausationID string

	Recurrence Recurrence // to set; zero: it fires once

	// These say that Due or Recurrence.Until is a date, given as its midnight in UTC. It is read in the
	// time zone of the schedule, if that has one. Due is then the start of the day, and Until its end.
	DueIsDate, UntilIsDate bool
}

// Check returns an error if the operation is invalid. It does not look at Writes.
func (op *ScheduleOp) Check() error {
	if err := CheckScheduleKey(op.Key); err != nil {
		return err
	}
	if err := op.checkRecurrence(); err != nil {
		return err
	}
	at, in := !op.Due.IsZero(), op.In != nil
	needsDue := op.Action != ScheduleCancel && op.Recurrence.IsZero()
	switch year := op.DueFrom(time.Unix(0, 0)).Year(); {
	case op.Action < ScheduleSet || op.Action > ScheduleCancel:
		return Errorf(ErrInvalid, "unknown action %d for the schedule %.128q; use set, move or cancel", op.Action, op.Key)
	case op.Action == ScheduleCancel && (at || in):
		return Errorf(ErrInvalid, "the cancellation of the schedule %.128q has a due time; leave it out", op.Key)
	case at && in, needsDue && !op.hasDue():
		return Errorf(ErrInvalid, "the schedule %.128q requires exactly one due time; use either a timestamp or a duration", op.Key)
	case op.DueIsDate && !at, op.UntilIsDate && op.Recurrence.Until.IsZero():
		return Errorf(ErrInvalid, "the schedule %.128q marks its due time or its end as a date, but has none; give the date, or leave out the mark", op.Key)
	case year < 1 || year > 9999:
		return Errorf(ErrInvalid, "the schedule %.128q is due in the year %d; use a year from 1 to 9999", op.Key, year)
	}
	return cmp.Or(checkText("correlation id", op.CorrelationID, TraceBytesMax), checkText("causation id", op.CausationID, TraceBytesMax))
}

// DueFrom returns the due time that the operation gives a schedule if it is made now.
func (op *ScheduleOp) DueFrom(now time.Time) time.Time {
	due := op.Due
	if op.In != nil {
		due = now.Add(*op.In)
	}
	return due.UTC().Add(time.Microsecond - 1).Truncate(time.Microsecond)
}

// CheckScheduleKey returns an error if key is no valid key of a schedule.
func CheckScheduleKey(key string) error {
	if key == "" {
		return Errorf(ErrInvalid, "the schedule key is empty; it must be 1 to %d bytes", ScheduleKeyBytesMax)
	}
	return cmp.Or(checkText("schedule's key", key, ScheduleKeyBytesMax), CheckBlanks("schedule's key", key))
}

// Completed returns a copy of the operation with what it leaves out filled in, and with
// the ids and causes of its drafts. among is the append that it is a part of. Every
// [Store] calls it for each operation.
func (op ScheduleOp) Completed(ctx context.Context, among []Write) *ScheduleOp {
	own := Draft{ID: op.ID, CorrelationID: op.CorrelationID, CausationID: op.CausationID}
	if i := slices.IndexFunc(among, hasDrafts); own.ID.IsZero() && i >= 0 && !among[i].Drafts[0].ID.IsZero() {
		own.ID = NameID(among[i].Drafts[0].ID, fmt.Sprintf("%s\x00%d\x00%s", among[i].Stream, op.Action, op.Key))
	}
	own.Complete(ctx)
	op.ID, op.CorrelationID, op.CausationID = own.ID, own.CorrelationID, own.CausationID
	if op.In != nil {
		op.In = new(*op.In)
	}
	op.Writes = slices.Clone(op.Writes)
	n, cause := 0, op.ID.String()
	for i := range op.Writes {
		drafts := slices.Clone(op.Writes[i].Drafts)
		for j := range drafts {
			d := &drafts[j]
			d.ID, d.CausationID, d.CorrelationID = DeriveID(op.ID, n), cause, cmp.Or(d.CorrelationID, op.CorrelationID, cause)
			n++
		}
		op.Writes[i].Drafts = drafts
	}
	return &op
}

func hasDrafts(w Write) bool { return len(w.Drafts) > 0 }

// ScheduleResult is the part of [Appended] that concerns one [ScheduleOp]: the schedule
// as it is afterwards. For a cancellation, State is ScheduleCancelled, or ScheduleNone,
// or says what came first, such as ScheduleFired.
type ScheduleResult struct {
	Key   string        `json:"key" wire:"-"`
	State ScheduleState `json:"state" openapi:"$ref: ScheduleState"`
	Due   time.Time     `json:"due,omitzero"`
	// The position of the schedule's last change, or of the last event that it appended
	Position Position `json:"position,omitzero"`
	// The id of the change that set the schedule. It is the causation id of the scheduled events
	ID ID `json:"id,omitzero" wire:"0"`
	// The due time has passed, so the schedule fires immediately unless schedules are paused
	Overdue  bool   `json:"overdue"`
	Repeated bool   `json:"repeated"`                        // An earlier attempt made the change, and this describes the schedule that it found
	Doomed   string `json:"doomed,omitzero" wire:"optional"` // Why the schedule will be skipped, if this append has made that certain
	// What else may be unexpected about the schedule that was set, such as new times that apply only
	// from the next period, or months that it leaves out
	Warning string `json:"warning,omitzero" wire:"optional"`
}

// ScheduleIDReused returns the error for an operation with the id of a different one.
func ScheduleIDReused(id ID) *Error {
	return Errorf(ErrIDReused, "the id %s was already used for another schedule change; use a new id", id)
}

// NotPending returns the error for an append that required the schedule to be pending.
func (r *ScheduleResult) NotPending() *Error {
	if r.State == ScheduleNone {
		return Errorf(ErrConflict, "the schedule %.128q must be pending, but there is no such schedule; nothing was appended", r.Key)
	}
	e := Errorf(ErrConflict, "the schedule %.128q must be pending, but has ended: %s at position %d; nothing was appended", r.Key, r.State, r.Position)
	e.Positions = []Position{r.Position}
	return e
}

// ScheduleQuery selects schedules. Pending ones are sorted by due time and key, which is
// the order in which they fire. Others are sorted by position, so a caller follows
// failures by asking again with After.
type ScheduleQuery struct {
	State  ScheduleState  // zero: pending
	Prefix string         // of the keys
	DueBy  time.Time      // only those that are due at or before this moment; zero: all
	ByKey  bool           // sort by key instead
	After  ScheduleCursor `wire:"inline"`
	Limit  uint64         // 0: none

	Consistency Consistency
}

// ScheduleCursor is a place in a list of schedules. The zero value is before the first.
// Only the fields by which the list is sorted count.
type ScheduleCursor struct {
	Key      string
	Due      time.Time
	Position Position
}

// Cursor returns the place at which a list continues after the schedule.
func (s *ScheduleInfo) Cursor() ScheduleCursor {
	return ScheduleCursor{Key: s.Key, Due: s.Due, Position: s.Position}
}

// Check returns an error if the query is invalid.
func (q *ScheduleQuery) Check() error {
	if q.State > ScheduleFailed {
		_, err := ParseScheduleState(q.State.String())
		return err
	}
	return checkText("prefix of the keys", q.Prefix, ScheduleKeyBytesMax)
}

// CheckCancelPrefix returns an error if schedules cannot be cancelled by this prefix.
func CheckCancelPrefix(prefix string) error {
	if prefix == "" {
		return Errorf(ErrInvalid, "an empty prefix would cancel every schedule; specify a key prefix")
	}
	return (&ScheduleQuery{Prefix: prefix}).Check()
}

// ScheduleNotFound returns the error for a key that was never used.
func ScheduleNotFound(key string) *Error {
	return Errorf(ErrNotFound, "there is no schedule %.128q; check its key and your permissions on its streams", key)
}

// ScheduleDoomed returns the error for setting a schedule that is certain to be skipped already.
func ScheduleDoomed(key, why string) *Error {
	return Errorf(ErrInvalid, "the schedule %.128q could never fire, so nothing was appended: %s", key, why)
}

// DoomedByMatch returns [ScheduleResult].Doomed for a condition, by its index, that an event matches.
func DoomedByMatch(index int, event Position) string {
	return fmt.Sprintf(`the event at position %d already matches its condition %d; to ignore older events, give the condition an "after" position`, event, index+1)
}

// DoomedByRevision returns it for a stream that is past the revision that the schedule expects.
func DoomedByRevision(stream string, expected Expectation) string {
	return fmt.Sprintf("the stream %q already has too many events for the expected revision (%s); count those of the same append too", stream, expected)
}

// DoomedByDelete returns it for a retry or a takeover of a schedule whose stream was deleted.
func DoomedByDelete(at Position) string {
	return fmt.Sprintf("one of its streams was deleted at position %d; create a new schedule instead", at)
}
