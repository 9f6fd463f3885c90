package firn

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"
)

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
// pending schedule with the same key is replaced.
//
//	db.Append(ctx,
//		firn.To("order-42", firn.None, placed),
//		firn.ScheduleIn("order-42/payment", 14*24*time.Hour,
//			firn.To("order-42", firn.Any, overdue), firn.Unless(paid)))
//
// Event n of a schedule has the id DeriveID(id, n) and the causation id id, where id is
// that of the setting, whatever its draft says.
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
	Due time.Time
	In  *time.Duration

	Writes         []Write // to set: at least one draft, and any conditions
	RequirePending bool

	// These are for the event in [SchedulesStream], which is never erased; "": as for a draft.
	// A setting whose CausationID is the id of the pending or failed schedule that it replaces
	// continues that one: what has happened since the first setting still stops it.
	CorrelationID, CausationID string
}

// Check returns an error if the operation is invalid. It does not look at Writes.
func (op *ScheduleOp) Check() error {
	if err := CheckScheduleKey(op.Key); err != nil {
		return err
	}
	at, in := !op.Due.IsZero(), op.In != nil
	switch year := op.DueFrom(time.Unix(0, 0)).Year(); {
	case op.Action < ScheduleSet || op.Action > ScheduleCancel:
		return Errorf(ErrInvalid, "the action %d on the schedule %.128q; set, move or cancel it", op.Action, op.Key)
	case op.Action == ScheduleCancel && (at || in):
		return Errorf(ErrInvalid, "the cancellation of the schedule %.128q has a due time; leave it out", op.Key)
	case op.Action != ScheduleCancel && at == in:
		return Errorf(ErrInvalid, "the schedule %.128q needs exactly one due time; give a moment or a duration", op.Key)
	case year < 1 || year > 9999:
		return Errorf(ErrInvalid, "the schedule %.128q is due in the year %d; give a year from 1 to 9999", op.Key, year)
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
		return Errorf(ErrInvalid, "the schedule's key is empty; give it 1 to %d bytes", ScheduleKeyBytesMax)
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
	Key      string
	ID       ID // of the setting
	State    ScheduleState
	Due      time.Time
	Position Position // of its last change; if it has fired, of its last event
	Overdue  bool     // it is pending and its time has come, so it fires at once unless schedules are paused
	Repeated bool     // the operation was made before; the result is about the schedule that it found then
}

// ScheduleIDReused returns the error for an operation with the id of a different one.
func ScheduleIDReused(id ID) *Error {
	return Errorf(ErrIDReused, "the id %s belongs to another change of a schedule; a new change needs a new id", id)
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
