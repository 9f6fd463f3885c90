package firn

import (
	"context"
	"fmt"
	"iter"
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
	return 0, Errorf(ErrInvalid, "the state %.40q; give pending, fired, cancelled, skipped or failed", name)
}

// ScheduleInfo describes a schedule. To set a skipped or failed one again, pass its Key
// and Writes to [ScheduleIn].
type ScheduleInfo struct {
	Key      string
	ID       ID // of the setting
	State    ScheduleState
	Due      time.Time
	Position Position // of its last change; if it has fired, of its last event
	Actor    string   // who set it; its events are appended as this user
	Streams  []string // that it appends to, sorted
	Events   int      // the number that it appends
	Reason   *Error   // why it was skipped or has failed: Kind and Message
	Writes   []Write  // nil in lists, and once a scavenge has erased them

	// Withheld says that Writes lacks events or conditions that the caller may not read. Such
	// writes must not be used to set the schedule again.
	Withheld bool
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

// ScheduleStatus describes the schedules of a store as a whole. The counts, and Next,
// are zero for callers who have neither [RightMetrics] nor the right to append to every
// stream.
type ScheduleStatus struct {
	Paused bool
	Now    time.Time // the time by which the node that answered would judge what is due
	Next   time.Time // the earliest due time of a pending schedule; zero: there is none

	Pending, Skipped, Failed uint64 // keys whose latest schedule is in this state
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
