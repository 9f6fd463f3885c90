package firn

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"slices"
	"strings"
	"time"
)

// schedules is the part of a memory that holds its schedules.
type schedules struct {
	latest   map[string]*ScheduleInfo // by key
	receipts map[ID]receipt           // of every operation that was made
	watches  map[ID]*watch            // by the id of the setting
	settings map[ID]setting           // likewise, of recurring schedules
	paused   bool
	timer    *time.Timer // set to the next due time
	byHand   bool        // the clock is the caller's, so no timer can follow it
}

// receipt is what is kept of an operation, to recognise it.
type receipt struct {
	op       *ScheduleOp
	schedule *ScheduleInfo // that it set or found; nil: none
	end      Position      // of its append
	doomed   string
}

func scheduleOps(writes []Write) (ops []*ScheduleOp) {
	for _, w := range writes {
		if w.Schedule != nil {
			ops = append(ops, w.Schedule)
		}
	}
	return ops
}

// checkScheduleOps returns an error if the operations of one append are invalid in
// themselves.
func checkScheduleOps(ops []*ScheduleOp) error {
	if len(ops) > ScheduleOpsMax {
		return Errorf(ErrTooLarge, "the append changes %d schedules, and the limit is %d; split it into several appends", len(ops), ScheduleOpsMax)
	}
	for i, op := range ops {
		switch err := op.Check(); {
		case err != nil:
			return err
		case slices.ContainsFunc(ops[:i], func(o *ScheduleOp) bool { return o.Key == op.Key || o.ID == op.ID }):
			return Errorf(ErrInvalid, "two parts of the append have the key %.128q or the id %s; change each schedule once", op.Key, op.ID)
		case op.Action != ScheduleSet && len(op.Writes) > 0:
			return Errorf(ErrInvalid, "cannot move or cancel the schedule %.128q with writes; to change its events, set it again", op.Key)
		case op.Action != ScheduleSet:
			continue
		case !slices.ContainsFunc(op.Writes, hasDrafts):
			return Errorf(ErrInvalid, "the schedule %.128q has no events; at least one is required", op.Key)
		}
		if err := checkWrites(op.Writes); err != nil {
			return err
		}
		if err := CheckRecurringWrites(op.Key, op.Writes); err != nil && !op.Recurrence.IsZero() {
			return err
		}
	}
	return nil
}

// appendWithSchedules checks in this order: does an id belong to another operation, is
// the append a retry, are the writes refused, is an operation refused. The operations
// are recorded before the events.
func (m *memory) appendWithSchedules(writes []Write, ops []*ScheduleOp) (Appended, error) {
	known, end := 0, Position(0)
	for _, op := range ops {
		r, found := m.schedules.receipts[op.ID]
		if !found {
			continue
		}
		if !m.repeatsOp(op, r) {
			return Appended{}, ScheduleIDReused(op.ID)
		}
		known, end = known+1, max(end, r.end)
	}
	done, repeated, err := m.repetition(writes)
	switch {
	case err != nil:
		return Appended{}, err
	case known == len(ops) && !slices.ContainsFunc(writes, hasDrafts):
		done = Appended{Position: end, Repeated: true}
	case repeated && known < len(ops):
		return Appended{}, errPartlyScheduled()
	case !repeated:
		if err := cmp.Or(m.judgeAll(writes), m.judgeScheduleOps(ops)); err != nil {
			return Appended{}, err
		}
	}
	made := map[ID]receipt{}
	var results []ScheduleResult
	for _, op := range ops {
		r, found := m.schedules.receipts[op.ID]
		var planned plannedOp
		if !found {
			planned, _ = m.plan(op) // judgeScheduleOps has returned the error
			r = receipt{op: op, schedule: m.applyScheduleOp(&planned.ScheduleOp, planned.due)}
			made[op.ID] = r
		}
		result := m.scheduleResult(op.Key, r.schedule, found)
		if result.State == SchedulePending {
			result.Warning = planned.warning
		}
		results = append(results, result)
	}
	if !done.Repeated {
		done, err = m.write(time.Time{}, writes)
	}
	for id, r := range made {
		r.end = m.head()
		if r.op.Action == ScheduleSet {
			r.doomed = m.whyDoomed(r.schedule.Writes, m.schedules.watches[id])
		}
		m.schedules.receipts[id] = r
	}
	for i, op := range ops {
		if results[i].State == SchedulePending {
			results[i].Doomed = m.schedules.receipts[op.ID].doomed
		}
	}
	done.Schedules = results
	m.fireDue()
	return done, err
}

func errPartlyScheduled() error {
	return Errorf(ErrPartialRepeat, "only some of the append's events and schedule changes are already stored; retry the original append unchanged, with all its ids")
}

// judgeScheduleOps refuses a new operation that requires a pending schedule and finds
// none, or that sets what no append could ever accept.
func (m *memory) judgeScheduleOps(ops []*ScheduleOp) error {
	for _, op := range ops {
		if _, found := m.schedules.receipts[op.ID]; found && op.RequirePending {
			return errPartlyScheduled() // that held for another append than this one
		} else if found {
			continue
		}
		if r := m.scheduleResult(op.Key, m.scheduleOf(op), false); op.RequirePending && r.State != SchedulePending {
			return r.NotPending()
		}
		planned, err := m.plan(op)
		if err != nil {
			return err
		}
		for _, w := range op.Writes {
			var err error
			if w.Condition != nil {
				err = w.Condition.CheckAfter(m.head(), m.history)
			} else if hasDrafts(w) {
				err = m.judge(To(w.Stream, Any, w.Drafts...))
			}
			if err != nil {
				return err
			}
		}
		if err := m.judgeSetting(&planned.ScheduleOp); err != nil {
			return err
		}
	}
	return nil
}

// judgeSetting refuses a setting that would lose another schedule, bring one back, or never fire.
func (m *memory) judgeSetting(op *ScheduleOp) error {
	before := cmp.Or(m.scheduleOf(op), new(ScheduleInfo))
	if op.Action != ScheduleSet || continues(op, before) || m.seriesOf(op).FinishedFor(op) {
		return nil
	}
	if err := before.CheckReplacement(op, scheduledStreams(op.Writes)); err != nil {
		return err
	}
	_, deletedAt := m.deletedSinceSet(op.Writes, m.schedules.watches[before.ID])
	if err := m.seriesOf(op).CheckRevival(op, deletedAt > 0); err != nil {
		return err
	}
	fresh := &watch{from: m.head()}
	m.noteVisibleMatch(fresh, op.Writes)
	if why := m.whyDoomed(op.Writes, fresh); why != "" {
		return ScheduleDoomed(op.Key, why)
	}
	return nil
}

// scheduleOf returns the latest schedule that an operation names by its key or id, or nil.
func (m *memory) scheduleOf(op *ScheduleOp) *ScheduleInfo {
	if s := m.schedules.latest[op.Key]; s != nil || op.Action == ScheduleSet {
		return s
	}
	id, _ := ParseID(op.Key)
	if s := m.schedules.receipts[id].schedule; s != nil && s.ID == id && m.schedules.latest[s.Key] == s {
		return s
	}
	return nil
}

// repeatsOp reports whether an operation has the content of the one that has left a
// receipt. Writes for a tombstoned stream are not compared, since a store may have erased them.
func (m *memory) repeatsOp(op *ScheduleOp, r receipt) bool {
	epoch, first, rule := time.Unix(0, 0), r.op, op.Recurrence
	isStoredPolicy := r.schedule != nil && rule.CatchUp == r.schedule.Recurrence.CatchUp
	if isStoredPolicy || rule.CatchUp == CatchUpDefault {
		rule.CatchUp = first.Recurrence.CatchUp // either may have left it to the store
	}
	sameKey := op.Key == first.Key || r.schedule != nil && (op.Key == r.schedule.Key || op.Key == r.schedule.ID.String())
	sameDue := (op.In == nil) == (first.In == nil) && op.DueFrom(epoch).Equal(first.DueFrom(epoch)) && rule.Equal(first.Recurrence)
	erasable := slices.ContainsFunc(first.Writes, func(w Write) bool { return hasDrafts(w) && m.judge(Check(w.Stream, Any)) != nil })
	return op.Action == first.Action && sameKey && sameDue && (erasable || slices.EqualFunc(byStream(op.Writes), byStream(first.Writes), m.sameWrite))
}

func (m *memory) sameWrite(a, b Write) bool {
	if x, y := a.Condition, b.Condition; x != nil && y != nil {
		return (hasErasedTag(y) || x.FailIfEventsMatch.Equal(y.FailIfEventsMatch)) && x.Stream == y.Stream && x.Category == y.Category && x.Prefix == y.Prefix
	}
	return a.Stream == b.Stream && a.Expect == b.Expect && slices.EqualFunc(a.Drafts, b.Drafts, func(x, y Draft) bool {
		x.ID = y.ID                                                                        // it only numbers the drafts
		sameCauses := x.CorrelationID == y.CorrelationID && x.CausationID == y.CausationID // a schedule compares them strictly
		return m.erasedDrafts[draftName{b.Stream, y.ID}] || sameCauses && sameContent(eventOf(x), y)
	})
}

// applyScheduleOp returns the schedule that the operation has set or found, or nil.
func (m *memory) applyScheduleOp(op *ScheduleOp, due time.Time) *ScheduleInfo {
	s := m.scheduleOf(op)
	pending := s != nil && s.State == SchedulePending
	own := Draft{ID: op.ID, CorrelationID: op.CorrelationID, CausationID: op.CausationID}
	switch {
	case op.Action == ScheduleSet:
		series := m.seriesOf(op)
		m.beginWatch(op, s)
		if pending {
			s.State, s.Position = ScheduleCancelled, m.head()+1
		}
		s = &ScheduleInfo{Key: op.Key, ID: op.ID, State: SchedulePending, Due: due, Streams: scheduledStreams(op.Writes), Writes: op.Writes}
		if !op.Recurrence.IsZero() {
			s.Recurrence, s.Fired, s.LastDue = op.Recurrence, series.Fired, series.LastDue
			m.keepSetting(op, series)
		}
		if series.FinishedFor(op) {
			s.State = ScheduleFired
		}
		for _, w := range s.Writes {
			if w.Condition != nil {
				w.Condition.History = ID{} // a restored store has another one
			}
			s.Events += len(w.Drafts)
		}
		m.schedules.latest[op.Key], own.Type = s, TypeScheduleSet
	case op.Action == ScheduleMove && pending:
		s.Due, own.Type = due, TypeScheduleMoved
	case op.Action == ScheduleCancel && (pending || s != nil && s.State == ScheduleFailed):
		s.State, own.Type = ScheduleCancelled, TypeScheduleCancelled
	default:
		return s
	}
	m.recordSchedule(s, own)
	return s
}

// recordSchedule appends the event that records a change of a schedule.
func (m *memory) recordSchedule(s *ScheduleInfo, own Draft) {
	data := ScheduleEvent{Key: s.Key, ID: s.ID, Due: s.Due}
	if s.Reason != nil {
		data.Reason = s.Reason.Kind.String()
	}
	e := eventOf(own)
	e.Stream, e.Time, e.Count, e.ContentType = SchedulesStream, m.nextTime(), 1, JSON
	e.Data, _ = json.Marshal(data) // cannot fail: the year was checked
	s.Position = m.accept(e).Position
}

func (m *memory) scheduleResult(key string, s *ScheduleInfo, repeated bool) ScheduleResult {
	r := ScheduleResult{Key: key, Repeated: repeated}
	if s != nil {
		r.ID, r.State, r.Due, r.Position = s.ID, s.State, s.Due, s.Position
		r.Overdue = s.State == SchedulePending && !s.Due.After(m.clock())
	}
	return r
}

// fireDue fires the schedules whose time has come by the clock. The time of the last
// event does not count, because it stays ahead after a clock was ahead.
func (m *memory) fireDue() {
	if m.schedules.timer != nil {
		m.schedules.timer.Stop()
	}
	if m.schedules.paused {
		return
	}
	now, pending := m.clock(), m.selectSchedules(ScheduleQuery{})
	for ; len(pending) > 0 && !pending[0].Due.After(now); pending = m.selectSchedules(ScheduleQuery{}) {
		m.fireRound(slices.DeleteFunc(pending, func(s *ScheduleInfo) bool { return s.Due.After(now) }))
	}
	if len(pending) > 0 && !m.schedules.byHand {
		m.schedules.timer = time.AfterFunc(pending[0].Due.Sub(now), func() {
			m.mu.Lock()
			defer m.mu.Unlock()
			m.fireDue()
		})
	}
}

// fire returns the time of the following occurrence, if there is one.
func (m *memory) fire(s *ScheduleInfo) (next time.Time) {
	var err error
	if s.Recurrence.IsZero() {
		err = m.appendScheduled(s, s.Due)
	} else {
		next, err = m.appendOccurrence(s)
	}
	var refused *Error
	if !errors.As(err, &refused) {
		s.State, s.Position = ScheduleFired, m.head()
		if !next.IsZero() {
			s.State, s.Due = SchedulePending, next
		}
		return next
	}
	own := Draft{ID: DeriveID(s.ID, s.Events), Type: TypeScheduleFailed, CausationID: s.ID.String()}
	s.State, s.Reason = ScheduleFailed, &Error{Kind: refused.Kind, Message: refused.Message}
	if refused.Kind == ErrConflict {
		s.State, own.Type = ScheduleSkipped, TypeScheduleSkipped
	}
	m.recordSchedule(s, own)
	return next
}

// occurredAt returns a copy of scheduled writes in which each draft has occurred, by default when it is due.
func (m *memory) occurredAt(due time.Time, writes []Write) []Write {
	writes = slices.Clone(writes)
	for i, w := range writes {
		writes[i].Drafts = slices.Clone(w.Drafts)
		for j, d := range w.Drafts {
			if d.Occurred.IsZero() && !m.erasedDrafts[draftName{w.Stream, d.ID}] {
				writes[i].Drafts[j].Occurred = due
			}
		}
	}
	return writes
}

func (m *memory) appendScheduled(s *ScheduleInfo, due time.Time) error {
	writes := m.occurredAt(due, s.Writes)
	for _, stream := range s.Streams {
		if err := m.judge(Check(stream, Any)); err != nil {
			return err
		}
	}
	done, repeated, err := m.repetition(writes)
	if repeated {
		return Errorf(ErrIDReused, "another append has stored the schedule's events, up to position %d", done.Position)
	}
	if err := cmp.Or(err, m.judgeAll(writes), m.whyStopped(s)); err != nil {
		return err
	}
	before := m.head()
	_, err = m.write(time.Time{}, writes)
	for _, e := range m.log[before:] {
		e.Erased = m.erasedDrafts[draftName{e.Stream, e.ID}]
		m.log[e.Position-1], m.streams[e.Stream][e.Revision] = e, e
	}
	return err
}

var _ Scheduler = (*memory)(nil)

// Schedule is [Scheduler].Schedule.
func (m *memory) Schedule(ctx context.Context, key string) (ScheduleInfo, error) {
	if err := CheckScheduleKey(key); err != nil {
		return ScheduleInfo{}, err
	}
	if err := m.lock(ctx, Consistency{}); err != nil {
		return ScheduleInfo{}, err
	}
	defer m.mu.Unlock()
	s := m.scheduleOf(&ScheduleOp{Key: key})
	if s == nil {
		return ScheduleInfo{}, ScheduleNotFound(key)
	}
	info := *s
	info.Streams, info.Writes = slices.Clone(s.Streams), complete(ctx, s.Writes)
	return info, nil
}

// Schedules is [Scheduler].Schedules.
func (m *memory) Schedules(ctx context.Context, q ScheduleQuery) iter.Seq2[ScheduleInfo, error] {
	return func(yield func(ScheduleInfo, error) bool) {
		err := q.Check()
		if err == nil {
			err = m.lock(ctx, q.Consistency)
		}
		if err != nil {
			yield(ScheduleInfo{}, err)
			return
		}
		var list []ScheduleInfo
		for _, s := range m.selectSchedules(q) {
			list = append(list, *s)
		}
		m.mu.Unlock()
		for _, info := range list {
			info.Streams, info.Writes = slices.Clone(info.Streams), nil
			if !yield(info, nil) {
				return
			}
		}
	}
}

func (m *memory) selectSchedules(q ScheduleQuery) (list []*ScheduleInfo) {
	state := cmp.Or(q.State, SchedulePending)
	compare := func(a, b ScheduleCursor) int {
		switch {
		case q.ByKey:
			return cmp.Compare(a.Key, b.Key)
		case state == SchedulePending:
			return cmp.Or(a.Due.Compare(b.Due), cmp.Compare(a.Key, b.Key))
		}
		return cmp.Compare(a.Position, b.Position)
	}
	for key, s := range m.schedules.latest {
		if s.State == state && strings.HasPrefix(key, q.Prefix) && (q.DueBy.IsZero() || !s.Due.After(q.DueBy)) && compare(s.Cursor(), q.After) > 0 {
			list = append(list, s)
		}
	}
	slices.SortFunc(list, func(a, b *ScheduleInfo) int { return compare(a.Cursor(), b.Cursor()) })
	if q.Limit > 0 {
		list = list[:min(q.Limit, uint64(len(list)))]
	}
	return list
}

// CancelSchedules is [Scheduler].CancelSchedules.
func (m *memory) CancelSchedules(ctx context.Context, prefix string) (uint64, error) {
	if err := CheckCancelPrefix(prefix); err != nil {
		return 0, err
	}
	if err := m.lock(ctx, Consistency{}); err != nil {
		return 0, err
	}
	defer m.mu.Unlock()
	open := m.selectSchedules(ScheduleQuery{Prefix: prefix, ByKey: true})
	open = append(open, m.selectSchedules(ScheduleQuery{Prefix: prefix, ByKey: true, State: ScheduleFailed})...)
	for _, s := range open {
		m.applyScheduleOp(&ScheduleOp{Action: ScheduleCancel, Key: s.Key, ID: NewID()}, time.Time{})
	}
	return uint64(len(open)), nil
}

// PauseSchedules is [Scheduler].PauseSchedules.
func (m *memory) PauseSchedules(ctx context.Context) error { return m.pauseSchedules(ctx, true) }

// ResumeSchedules is [Scheduler].ResumeSchedules.
func (m *memory) ResumeSchedules(ctx context.Context) error { return m.pauseSchedules(ctx, false) }

func (m *memory) pauseSchedules(ctx context.Context, paused bool) error {
	if err := m.lock(ctx, Consistency{}); err != nil {
		return err
	}
	defer m.mu.Unlock()
	m.schedules.paused = paused
	m.fireDue()
	return nil
}

// ScheduleStatus is [Scheduler].ScheduleStatus.
func (m *memory) ScheduleStatus(ctx context.Context) (ScheduleStatus, error) {
	if err := m.lock(ctx, Consistency{}); err != nil {
		return ScheduleStatus{}, err
	}
	defer m.mu.Unlock()
	count := func(s ScheduleState) uint64 { return uint64(len(m.selectSchedules(ScheduleQuery{State: s}))) }
	status := ScheduleStatus{
		Paused: m.schedules.paused, Now: m.clock(),
		Pending: count(SchedulePending), Skipped: count(ScheduleSkipped), Failed: count(ScheduleFailed),
	}
	if status.Pending > 0 {
		status.Next = m.selectSchedules(ScheduleQuery{})[0].Due
	}
	return status, nil
}
