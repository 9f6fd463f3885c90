package schedules

import (
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// A recurring schedule stays pending when it fires, and moves to the time that the leader has
// proposed. A Fire names the position of the last move, so one that is repeated or comes from a former
// leader finds another position and does nothing.

// Progress says how far a recurring schedule has come, including those that it succeeds.
type Progress struct {
	Fired   uint64
	LastDue int64 // µs, if Fired > 0; below Due while the schedule is open
}

// beforeFiring is kept of each firing of a recurring schedule, to take it back in a cut.
type beforeFiring struct {
	Moved firn.Position
	Due   int64
	Progress
}

// recurs reports whether s is a recurring schedule. s may be nil.
func (s *Schedule) recurs() bool { return s != nil && !s.Recurrence.IsZero() }

func (p Progress) lastDue() time.Time {
	if p.Fired == 0 {
		return time.Time{}
	}
	return record.Time(p.LastDue)
}

// isSeriesOf reports whether s recurs, and an operation moves or succeeds it. One that has ended
// and had other streams may have been another team's. s may be nil.
func (s *Schedule) isSeriesOf(op *command.ScheduleOp) bool {
	return s.recurs() && (s.open() || slices.Equal(s.Streams, streamsOf(op.Writes)))
}

// LastDue returns the time through which the key of a setting has fired, or zero.
func (r *Reader) LastDue(op *command.ScheduleOp) (time.Time, error) {
	s, err := r.Latest(op.StoredKey())
	if err != nil || !s.isSeriesOf(op) {
		return time.Time{}, err
	}
	return s.lastDue(), nil
}

// dueOf returns the due time that an operation gives its schedule, or why it is refused.
func (a *Applier) dueOf(op *command.ScheduleOp, before *Schedule) (time.Time, error) {
	var series firn.ScheduleInfo
	if before.isSeriesOf(op) {
		series = before.info()
	}
	now := record.Time(a.log.Clock())
	switch {
	case op.Recurrence.Cron != "":
		return op.RecurringDue(op.First, &series)
	case op.Recurrence.Every > 0:
		return op.RecurringDue(op.FirstOccurrence(nil, now, series.LastDue), &series)
	case op.Action == firn.ScheduleMove && series.State == firn.SchedulePending:
		return op.RecurringDue(op.DueFrom(now), &series)
	case op.Action == firn.ScheduleSet && series.State != firn.ScheduleNone && op.CausationID == series.ID.String():
		return time.Time{}, firn.RecurrenceDropped(op.Key)
	}
	return op.DueFrom(now), nil
}

// accepts reports whether a firing at a time moves the schedule forward, and is not early.
func (s *Schedule) accepts(f *command.Firing, now int64) bool {
	if f.Advance == nil {
		return s.Due <= now && (!s.recurs() || f.Refusal != nil)
	}
	due := record.Micros(f.Advance.Due)
	movesForward := f.Advance.Next.IsZero() || f.Advance.Next.After(f.Advance.Due)
	return s.recurs() && movesForward && s.Due <= due && due <= now
}

// stamp gives the events of a firing their ids and their occurrence. It changes writes.
func (s *Schedule) stamp(writes []command.Write, to *command.Advance) error {
	if to == nil {
		return nil
	}
	var decoder record.Decoder
	o, n := firn.Occurrence{Due: to.Due, Missed: to.Missed, FirstDue: record.Time(s.Due)}, 0
	for _, w := range writes {
		for i, draft := range w.Records {
			e, err := decoder.Join(string(w.Stream), new(record.Node), draft)
			if err != nil {
				return err
			}
			e.ID, e.Metadata = o.EventID(s.ID, n), o.AddTo(e.Metadata)
			w.Records[i] = record.EncodeDraft(&e)
			n++
		}
	}
	return nil
}

// advance makes a recurring schedule that has just fired pending again, unless it ends.
func (a *Applier) advance(s *Schedule, to *command.Advance) {
	a.w.put(firingKey(s.Set, s.Ended), (&beforeFiring{s.Moved, s.Due, s.Progress}).encode())
	s.Due = record.Micros(to.Due)
	s.Progress = Progress{Fired: s.Fired + 1, LastDue: s.Due}
	if !to.Next.IsZero() {
		s.State, s.Due, s.Moved, s.Ended = firn.SchedulePending, record.Micros(to.Next), s.Ended, 0
	}
}
