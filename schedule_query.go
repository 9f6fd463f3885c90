package firn

import "time"

// ScheduleQuery selects schedules. Pending ones are sorted by due time and key, which is
// the order in which they fire. Others are sorted by position, so a caller follows
// failures by asking again with After.
type ScheduleQuery struct {
	State  ScheduleState // zero: pending
	Prefix string        // of the keys
	DueBy  time.Time     // only those that are due at or before this moment; zero: all
	ByKey  bool          // sort by key instead
	After  ScheduleCursor
	Limit  uint64 // 0: none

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
		return Errorf(ErrInvalid, "the prefix is empty, which would cancel every schedule; give the beginning of the keys")
	}
	return (&ScheduleQuery{Prefix: prefix}).Check()
}

// ScheduleNotFound returns the error for a key that was never used.
func ScheduleNotFound(key string) *Error {
	return Errorf(ErrNotFound, "there is no schedule %.128q; check its key and your rights on its streams", key)
}
