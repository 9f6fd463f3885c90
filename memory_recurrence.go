package firn

import (
	"slices"
	"time"
)

// setting is what a [Series] needs of the operation that has set it.
type setting struct {
	start, time time.Time
	position    Position
	edited      *Series
}

func (m *memory) keepSetting(op *ScheduleOp, before *Series) {
	set := setting{start: before.StartAfter(op), time: m.clock(), position: m.head() + 1}
	if before.IsEditedBy(op) {
		set.edited = before
	}
	m.schedules.settings[op.ID] = set
}

func (m *memory) seriesOf(op *ScheduleOp) *Series {
	s := m.scheduleOf(op)
	if s == nil || s.Recurrence.IsZero() {
		return new(Series)
	}
	set, at := m.schedules.settings[s.ID], s.Position
	series := &Series{ScheduleInfo: *s, Start: set.start, SetAt: set.time, Edited: func() (*Series, error) {
		if at != set.position {
			return nil, nil
		}
		return set.edited, nil
	}}
	isShared := func(stream string) bool { return slices.Contains(s.Streams, stream) }
	if series.isOpen() || slices.ContainsFunc(scheduledStreams(op.Writes), isShared) {
		return series
	}
	return new(Series)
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

// plannedOp is an operation with its dates read, and what it gives its schedule.
type plannedOp struct {
	ScheduleOp
	due     time.Time
	warning string
}

// plan returns what an operation would do now, or why it is refused.
func (m *memory) plan(op *ScheduleOp) (p plannedOp, err error) {
	series, now := m.seriesOf(op), m.clock()
	p.ScheduleOp = *op
	plan, err := series.Plan(&p.ScheduleOp, m.parseCron, now)
	if err != nil {
		return p, err
	}
	p.warning = plan.Warning
	p.due, err = series.DueAfter(&p.ScheduleOp, plan.First, now)
	return p, err
}

// fireRound fires each of the schedules that are due once, unless another has yet to append to one of its
// streams for an earlier time.
func (m *memory) fireRound(due []*ScheduleInfo) {
	var left []ScheduleInfo
	for _, s := range due {
		rest := *s
		comesFirst := func(other ScheduleInfo) bool {
			return other.Due.Before(s.Due) && slices.ContainsFunc(s.Streams, func(stream string) bool { return slices.Contains(other.Streams, stream) })
		}
		if !slices.ContainsFunc(left, comesFirst) {
			rest.Due = m.fire(s)
		}
		if !rest.Due.IsZero() {
			left = append(left, rest)
		}
	}
}

// appendOccurrence is appendScheduled for a recurring schedule. next is zero if it has ended.
func (m *memory) appendOccurrence(s *ScheduleInfo) (next time.Time, err error) {
	cron, err := s.Recurrence.parse(m.parseCron)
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
	if err := m.appendScheduled(&firing, o.Due); err != nil {
		return next, err
	}
	s.Fired, s.LastDue, s.Due = s.Fired+1, o.Due, o.Due
	return next, nil
}
