package times

import (
	"time"

	"github.com/firndb/firn"
)

// ParseUntil reads the end of a recurring schedule into an operation. name is for the error.
func ParseUntil(name, text string, op *firn.ScheduleOp) error {
	ts, err := parseArgument(name, text)
	op.Recurrence.Until, op.UntilIsDate = ts.Time, !ts.Time.IsZero() && !ts.HasClock
	return err
}

// FormatUntil is the inverse of ParseUntil.
func FormatUntil(op *firn.ScheduleOp) string {
	return formatMoment(op.Recurrence.Until, op.UntilIsDate)
}

func formatMoment(t time.Time, isDate bool) string {
	if isDate && t.Equal(t.Truncate(24*time.Hour)) {
		return t.UTC().Format(time.DateOnly)
	}
	return t.Format(time.RFC3339Nano)
}
