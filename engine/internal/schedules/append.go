package schedules

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// append applies an append with operations on schedules. They are recorded before its
// events, so that the position that the caller gets includes all of it.
func (a *Applier) append(item *command.Append) (done firn.Appended, err error) {
	others, ops := command.SplitSchedules(item.Writes)
	if err := a.check(item.Actor, others, ops); err != nil {
		return done, err
	}
	intact := a.keptEverywhere
	if a.log.Version() < command.VersionDeadlines {
		intact = nil
	}
	results, end, err := a.w.Repetitions(ops, a.log.Clock(), a.log.Version(), intact)
	if err != nil {
		return done, err
	}
	allKnown := !slices.ContainsFunc(results, func(r firn.ScheduleResult) bool { return !r.Repeated })
	if allKnown && !slices.ContainsFunc(others, func(w command.Write) bool { return len(w.Records) > 0 }) {
		return firn.Appended{Position: end, Repeated: true, Schedules: results}, nil
	}
	var receipts []*receipt
	var left []*Schedule
	begin := a.log.Head()
	accepted := func() (err error) {
		receipts, left, err = a.applyOps(item.Actor, ops, results)
		return err
	}
	if len(others) > 0 {
		done, err = a.log.Append(&command.Append{Actor: item.Actor, Writes: others}, accepted)
	} else if err = accepted(); err == nil {
		done.Position = a.log.Head()
	}
	if err != nil {
		return firn.Appended{}, err
	}
	if done.Repeated && !allKnown {
		return firn.Appended{}, errPartialRepeat()
	}
	for i, c := range receipts {
		isNew := c != nil && c.Action == firn.ScheduleSet && left[i].pending()
		if isNew && a.log.Version() >= command.VersionRecurrence {
			if c.Doom, err = a.findDoom(left[i], ops[i].Writes, others); err != nil {
				return firn.Appended{}, err
			}
			results[i].Doomed = c.Doom.explain(ops[i].Writes)
		}
		if c != nil && !(planted.Is(planted.CancelsTwice) && c.Action == firn.ScheduleCancel) {
			c.Begin, c.End = begin, a.log.Head()
			a.w.put(receiptKey(ops[i].ID), c.encode())
		}
	}
	done.Schedules = results
	return done, nil
}

func errPartialRepeat() error {
	return firn.Errorf(firn.ErrPartialRepeat, "only some of the append's events and schedule changes are already stored; retry the original append unchanged, with all its ids")
}

// check returns an error if the operations are invalid in themselves.
func (a *Applier) check(actor []byte, others []command.Write, ops []*command.ScheduleOp) error {
	if err := command.CheckScheduleOps(ops); err != nil {
		return err
	}
	for _, op := range ops {
		if op.Target != "" && a.log.Version() < command.VersionSharedKeys {
			return firn.Errorf(firn.ErrInvalid, "a shared schedule key needs cluster version %d; upgrade and start every node first", command.VersionSharedKeys)
		}
		if !op.Recurrence.IsZero() && a.log.Version() < command.VersionRecurrence {
			return firn.Errorf(firn.ErrInvalid, "a recurring schedule needs cluster version %d; upgrade and start every node first", command.VersionRecurrence)
		}
		if op.Seen > 0 && a.log.Version() < command.VersionSeenSchedules {
			return firn.Errorf(firn.ErrInvalid, "a plan for a schedule needs cluster version %d; upgrade and start every node first", command.VersionSeenSchedules)
		}
		if op.Action == firn.ScheduleSet {
			if err := a.log.Check(&command.Append{Actor: actor, Writes: op.Writes}); err != nil {
				return err
			}
		}
	}
	return command.CheckScheduledSize(others, ops, firn.AppendEventsMax, firn.AppendBytesMax)
}

// applyOps judges all operations that have no result yet, and then applies them. found has their
// schedules afterwards.
func (a *Applier) applyOps(actor []byte, ops []*command.ScheduleOp, results []firn.ScheduleResult) (receipts []*receipt, found []*Schedule, err error) {
	found = make([]*Schedule, len(ops))
	for i, op := range ops {
		if !results[i].Repeated {
			found[i], err = a.judge(op)
		} else if op.RequirePending { // that held for another append than this one
			err = errPartialRepeat()
		}
		if err != nil {
			return nil, nil, err
		}
	}
	receipts = make([]*receipt, len(ops))
	for i, op := range ops {
		if results[i].Repeated {
			continue
		}
		c := &receipt{Action: op.Action, Key: op.StoredKey()}
		if a.log.Version() >= command.VersionDeadlines {
			c.Given = dueGiven(op)
		}
		if op.Action == firn.ScheduleMove && found[i].pending() {
			c.Moved, c.Due = found[i].Moved, found[i].Due
		}
		s, err := a.applyOp(actor, op, found[i])
		if err != nil {
			return nil, nil, err
		}
		if s != nil {
			c.Set = s.Set
		}
		receipts[i], found[i], results[i] = c, s, s.result(op.Key, a.log.Clock())
	}
	return receipts, found, nil
}

// protected returns the streams on which an operation that finds s needs rights. Anybody
// may use a slot again once its schedule is done with. s may be nil.
func (s *Schedule) protected(op *command.ScheduleOp) []string {
	if s == nil || !s.open() && op.Action == firn.ScheduleSet && !op.RequirePending {
		return nil
	}
	return s.Streams
}

// judge returns the schedule that an operation finds, or why it is refused.
func (a *Applier) judge(op *command.ScheduleOp) (*Schedule, error) {
	s, err := a.w.Latest(op.StoredKey())
	if err != nil {
		return nil, err
	}
	unchecked := func(stream string) bool { return !contains(op.Allowed, stream) }
	if op.Limited && slices.ContainsFunc(s.protected(op), unchecked) {
		return nil, firn.Errorf(firn.ErrBusy, "the schedule %.128q was set while the permissions for this call were checked; nothing was done, try again", op.Key)
	}
	if err := a.w.checkSeen(op, s); err != nil {
		return nil, err
	}
	if op.RequirePending && !s.pending() {
		found := s.result(op.Key, a.log.Clock())
		return nil, found.NotPending()
	}
	if _, err := a.dueOf(op, s); err != nil {
		return nil, err
	}
	for _, w := range op.Writes {
		if w.Condition != nil {
			err = a.log.CheckCondition(w.Condition)
		} else if len(w.Records) > 0 {
			err = a.log.CheckOpen(string(w.Stream))
		}
		if err != nil {
			return nil, err
		}
	}
	if a.isJudgedSound(op, s) {
		return s, a.judgeSetting(op, s)
	}
	return s, nil
}

// isJudgedSound reports whether an operation must pass judgeSetting.
func (a *Applier) isJudgedSound(op *command.ScheduleOp, before *Schedule) bool {
	if op.Action != firn.ScheduleSet || a.log.Version() < command.VersionSoundSettings {
		return false
	}
	series := before.seriesFor(op)
	return !continues(op, before) && !series.FinishedFor(&op.ScheduleOp)
}

// judgeSetting refuses a setting that would lose another schedule, bring one back, or never fire.
func (a *Applier) judgeSetting(op *command.ScheduleOp, before *Schedule) error {
	if before != nil {
		info, series := before.info(), before.seriesFor(op)
		if err := info.CheckReplacement(&op.ScheduleOp, streamsOf(op.Writes)); err != nil {
			return err
		}
		_, deletedAt, err := a.deletedSinceSet(before, op.Writes)
		if err != nil {
			return err
		}
		if err := series.CheckRevival(&op.ScheduleOp, deletedAt > 0); err != nil {
			return err
		}
	}
	stop, err := a.findStop(op.Writes, a.log.FirstVisibleMatch)
	if err != nil {
		return err
	}
	d, err := a.findDoom(&Schedule{Stop: stop}, op.Writes, nil)
	if err == nil && d.Cause != doomNone {
		return firn.ScheduleDoomed(op.Key, d.explain(op.Writes))
	}
	return err
}

// applyOp returns the latest schedule of the key after the operation, or nil.
func (a *Applier) applyOp(actor []byte, op *command.ScheduleOp, before *Schedule) (*Schedule, error) {
	dueTime, err := a.dueOf(op, before)
	if err != nil {
		return nil, err
	}
	var s Schedule
	at, due := a.log.Head()+1, record.Micros(dueTime)
	own := firn.Draft{ID: op.ID, CorrelationID: op.CorrelationID, CausationID: op.CausationID}
	switch {
	case op.Action == firn.ScheduleSet:
		s = Schedule{ID: op.ID, Key: op.StoredKey(), Actor: string(actor), Time: a.log.Time(), Due: due, State: firn.SchedulePending, Set: at, Moved: at}
		own.Type = firn.TypeScheduleSet
		if !op.Recurrence.IsZero() {
			s.succeed(before, op)
		}
		a.keepWrites(&s, op.Writes)
		if err := a.beginWatch(&s, op, before); err != nil {
			return nil, err
		}
		if before != nil {
			s.Previous = before.Set
			a.keepReplaced(*before, at)
		}
	case op.Action == firn.ScheduleMove && before.pending():
		s = *before
		s.Due, s.Moved, own.Type = due, at, firn.TypeScheduleMoved
	case op.Action == firn.ScheduleCancel && before.open():
		s = *before
		s.Failed = before.Ended
		s.State, s.Ended, own.Type = firn.ScheduleCancelled, at, firn.TypeScheduleCancelled
	default:
		return before, nil
	}
	a.w.replace(before, &s)
	return &s, a.record(actor, &s, own)
}

func (a *Applier) keepWrites(s *Schedule, writes []command.Write) {
	for _, w := range writes {
		if w.Condition != nil {
			w.Condition.History = firn.ID{} // a restored store has another one, and the same events up to here
		}
		s.Events += len(w.Records)
	}
	s.Streams = streamsOf(writes)
	a.w.put(writesKey(s.Set), encodeWrites(writes))
}

func (a *Applier) keepReplaced(s Schedule, at firn.Position) {
	if s.pending() {
		s.State, s.Ended = firn.ScheduleCancelled, at
	}
	a.w.put(replacedKey(s.Set), s.encode())
}
