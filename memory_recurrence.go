package firn

import (
	"slices"
	"time"
)

// calendar returns nil for an interval.
func (m *memory) calendar(r Recurrence) (Calendar, error) {
	switch {
	case r.Cron == "":
		return nil, nil
	case m.parseCron == nil:
		return nil, Errorf(ErrUnsupported, "this store in memory cannot read the cron expression %.128q; set MemoryOptions.Cron to cron.Parse", r.Cron)
	}
	return m.parseCron(r.Cron, r.TimeZone)
}

// seriesOf returns the recurring schedule that an operation moves or succeeds, or zero.
func (m *memory) seriesOf(op *ScheduleOp) *ScheduleInfo {
	s := m.scheduleOf(op)
	if s == nil || s.Recurrence.IsZero() {
		return new(ScheduleInfo)
	}
	if s.State == SchedulePending || s.State == ScheduleFailed || slices.Equal(s.Streams, scheduledStreams(op.Writes)) {
		return s
	}
	return new(ScheduleInfo)
}

func scheduledStreams(writes []Write) (streams []string) {
	for _, w := range writes {
		if hasDrafts(w) {
			streams = append(streams, w.Stream)
		}
	}
	slices.Sort(streams)
	return slices.Compact(streams)
}

// dueOf returns the due time that an operation gives its schedule, or why it is refused.
func (m *memory) dueOf(op *ScheduleOp) (time.Time, error) {
	series := m.seriesOf(op)
	switch {
	case !op.Recurrence.IsZero():
		cron, err := m.calendar(op.Recurrence)
		if err != nil {
			return time.Time{}, err
		}
		return op.RecurringDue(op.FirstOccurrence(cron, m.clock(), series.LastDue), series)
	case op.Action == ScheduleMove && series.State == SchedulePending:
		return op.RecurringDue(op.DueFrom(m.clock()), series)
	case op.Action == ScheduleSet && series.State != ScheduleNone && op.CausationID == series.ID.String():
		return time.Time{}, RecurrenceDropped(op.Key)
	}
	return op.DueFrom(m.clock()), nil
}

// appendOccurrence is appendScheduled for a recurring schedule. next is zero if it has ended.
func (m *memory) appendOccurrence(s *ScheduleInfo) (next time.Time, err error) {
	cron, err := m.calendar(s.Recurrence)
	if err != nil {
		return next, err
	}
	o, next := s.Recurrence.Advance(cron, s.Due, m.clock())
	firing, n := *s, 0
	firing.Writes = slices.Clone(s.Writes)
	for i, w := range s.Writes {
		firing.Writes[i].Drafts = nil
		for _, d := range w.Drafts {
			erased := m.erasedDrafts[draftName{w.Stream, d.ID}]
			d.ID, d.Metadata = o.EventID(s.ID, n), o.AddTo(d.Metadata)
			m.erasedDrafts[draftName{w.Stream, d.ID}] = erased
			firing.Writes[i].Drafts = append(firing.Writes[i].Drafts, d)
			n++
		}
	}
	if err := m.appendScheduled(&firing); err != nil {
		return next, err
	}
	s.Fired, s.LastDue, s.Due = s.Fired+1, o.Due, o.Due
	return next, nil
}
