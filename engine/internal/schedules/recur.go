package schedules

import (
	"cmp"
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

// seriesFor returns s if it recurs, and an operation moves or succeeds it. One that has ended and had
// other streams may have been another team's. s may be nil.
func (s *Schedule) seriesFor(op *command.ScheduleOp) firn.Series {
	if !s.recurs() {
		return firn.Series{}
	}
	isShared := func(stream string) bool { return contains(s.Streams, stream) }
	if s.open() || slices.ContainsFunc(streamsOf(op.Writes), isShared) {
		return s.series()
	}
	return firn.Series{}
}

func (s *Schedule) series() firn.Series {
	return firn.Series{ScheduleInfo: s.info(), Start: s.Start, SetAt: record.Time(s.Time)}
}

// Series returns the recurring schedule that a setting succeeds.
func (r *Reader) Series(op *command.ScheduleOp) (firn.Series, error) {
	s, err := r.Latest(op.StoredKey())
	series := s.seriesFor(op)
	series.Edited = func() (*firn.Series, error) { return r.edited(s) }
	return series, err
}

// edited is [firn.Series].Edited.
func (r *Reader) edited(s *Schedule) (*firn.Series, error) {
	if s.Moved != s.Set {
		return nil, nil
	}
	older, err := r.setAt(s.Key, s.Previous)
	if !older.recurs() || older.Ended != s.Set || !older.Start.Equal(s.Start) {
		return nil, err
	}
	made, err := load(r, receiptKey(s.ID), readReceipt)
	if made == nil || made.Given.Kind == givenDuration {
		return nil, err
	}
	isEdit := made.Given.Kind == givenNoStart && !older.Recurrence.Equal(s.Recurrence)
	if s.FirstSet > 0 && !isEdit { // a takeover, or a new start that Start does not show
		return nil, nil
	}
	series := older.series()
	series.Edited = func() (*firn.Series, error) { return r.edited(older) }
	return &series, nil
}

// dueOf returns the due time that an operation gives its schedule, or why it is refused.
func (a *Applier) dueOf(op *command.ScheduleOp, before *Schedule) (time.Time, error) {
	series, first, now := before.seriesFor(op), op.First, record.Time(a.log.Clock())
	if op.Recurrence.Every > 0 && op.Follows.IsZero() {
		first = series.First(&op.ScheduleOp, nil, now)
	}
	due, err := series.DueAfter(&op.ScheduleOp, first, now)
	isOutdated := !op.Follows.IsZero() && !op.Follows.Equal(series.Due)
	if isOutdated && err == nil && !due.Equal(series.Due) { // first may be in the period that has just fired
		return due, firn.Errorf(firn.ErrBusy, "the schedule %.128q has just fired or changed; nothing was done, try again", op.Key)
	}
	return due, err
}

// KeepReadings gives an operation that was made before what its dates and its default policy meant then.
// Firn 0.5 read dates in UTC, and the schedule may have changed since.
func (r *Reader) KeepReadings(op *command.ScheduleOp) (repeated bool, _ error) {
	const offsetMax = 15 * time.Hour
	made, err := load(r, receiptKey(op.ID), readReceipt)
	if made == nil {
		return false, err
	}
	given := record.Time(made.Given.Value)
	if op.DueIsDate && op.Action == firn.ScheduleMove && made.Given.Kind == givenMoment && given.Sub(op.Due).Abs() < offsetMax {
		op.Due, op.DueIsDate = given, false
	}
	s, err := r.setAt(made.Key, made.Set)
	if s != nil && s.Recurrence.Until.Equal(op.Recurrence.Until) {
		op.UntilIsDate = false
	}
	if s != nil && !op.Recurrence.IsZero() {
		op.Recurrence.CatchUp = cmp.Or(op.Recurrence.CatchUp, s.Recurrence.CatchUp)
	}
	return true, err
}

// succeed makes a new schedule recur, from where the one before it has come.
func (s *Schedule) succeed(before *Schedule, op *command.ScheduleOp) {
	series := before.seriesFor(op)
	s.Recurrence, s.Start = op.Recurrence, series.StartAfter(&op.ScheduleOp)
	if series.Fired > 0 {
		s.Progress = before.Progress
	}
	if series.FinishedFor(&op.ScheduleOp) {
		s.State, s.Ended = firn.ScheduleFired, s.Set
	}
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

// stamp gives the events of a firing that recurs their ids and their occurrence. If dated, events also
// get their due time as the time when they occurred. It changes writes.
func (s *Schedule) stamp(writes []command.Write, to *command.Advance, dated bool) error {
	if to == nil && !dated {
		return nil
	}
	var decoder record.Decoder
	o, n := firn.Occurrence{Due: record.Time(s.Due), FirstDue: record.Time(s.Due)}, 0
	if to != nil {
		o.Due, o.Missed = to.Due, to.Missed
	}
	for _, w := range writes {
		for i, draft := range w.Records {
			e, err := decoder.Join(string(w.Stream), new(record.Node), draft)
			if err != nil {
				return err
			}
			if to != nil {
				e.ID, e.Metadata = o.EventID(s.ID, n), o.AddTo(e.Metadata)
			}
			if dated && e.Occurred.IsZero() && !e.Erased {
				e.Occurred = o.Due
			}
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
