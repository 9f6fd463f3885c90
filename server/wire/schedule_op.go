package wire

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// FeatureSchedules says that a node knows writes that change schedules.
const FeatureSchedules = "schedules"

// FeatureRecurrence says that a node knows recurring schedules.
const FeatureRecurrence = "recurrence"

// ScheduleOp is the part of an Append that sets, moves or cancels a schedule.
//
//	change = [action uint, key str, id, due time, in int or nil, writes array of write, require pending bool,
//	          correlation str, causation str, recurrence, due is date bool, until is date bool]
type ScheduleOp struct {
	firn.ScheduleOp // its Writes are nil
	Writes          []Write
}

func (c *codec) scheduleOp(op *ScheduleOp, room *appendRoom) {
	later := c.beginWith(9, max(oneIf(!op.Recurrence.IsZero()), 3*oneIf(op.DueIsDate || op.UntilIsDate)))
	oneOf(c, &op.Action, firn.ScheduleSet, firn.ScheduleCancel, "action on a schedule")
	c.string(&op.Key)
	c.id(&op.ID)
	c.dueTime(&op.Due)
	orNil(c, &op.In, c.delay)
	c.writesIn(&op.Writes, room, true)
	c.bool(&op.RequirePending)
	c.string(&op.CorrelationID)
	c.string(&op.CausationID)
	if later > 0 {
		c.recurrence(&op.Recurrence)
		later--
	}
	if later >= 2 {
		c.bool(&op.DueIsDate)
		c.bool(&op.UntilIsDate)
		later -= 2
	}
	c.end(later)
}

// recurrence has this layout:
//
//	recurrence = [every int, cron str, time zone str, catch up uint, until time]
func (c *codec) recurrence(r *firn.Recurrence) {
	later := c.begin(5)
	c.delay(&r.Every)
	c.string(&r.Cron)
	c.string(&r.TimeZone)
	anyOf(c, &r.CatchUp)
	c.time(&r.Until)
	c.end(later)
}

// dueTime is a time that is rounded up, so that nothing fires early.
func (c *codec) dueTime(t *time.Time) {
	if !c.reading && !t.IsZero() {
		t = new(t.Add(time.Microsecond - 1))
	}
	c.time(t)
}

// delay is µs, also below zero, and rounded up.
func (c *codec) delay(d *time.Duration) {
	const most = int64(microsMax)
	if !c.reading {
		c.out = appendInt(c.out, min(most, d.Microseconds()+int64(oneIf(*d%time.Microsecond > 0))))
		return
	}
	micros := c.in.int()
	if micros < -most || micros > most {
		c.fail("durations: one is too long")
	}
	*d = time.Duration(micros) * time.Microsecond
}

// scheduleResult lacks the key, which is that of the request.
//
//	result = [id, state uint, due time, position uint, overdue bool, repeated bool, doomed str, warning str]
func (c *codec) scheduleResult(r *firn.ScheduleResult) {
	later := c.beginWith(6, max(oneIf(r.Doomed != ""), 2*oneIf(r.Warning != "")))
	c.id(&r.ID)
	anyOf(c, &r.State)
	c.time(&r.Due)
	c.position(&r.Position)
	c.bool(&r.Overdue)
	c.bool(&r.Repeated)
	if later > 0 {
		c.string(&r.Doomed)
		later--
	}
	if later > 0 {
		c.string(&r.Warning)
		later--
	}
	c.end(later)
}

// CommandWrites returns writes as the log holds them. The records are shared.
func CommandWrites(writes []Write) []command.Write {
	return AppendCommandWrites(make([]command.Write, 0, len(writes)), writes)
}

// AppendCommandWrites is like [CommandWrites], but appends to dst.
func AppendCommandWrites(dst []command.Write, writes []Write) []command.Write {
	for i := range writes {
		w := &writes[i]
		own := command.Write{Stream: []byte(w.Stream), Expect: w.Expect, Records: w.Records, Condition: w.Condition}
		if op := w.Schedule; op != nil {
			own.Schedule = &command.ScheduleOp{ScheduleOp: op.ScheduleOp, Writes: CommandWrites(op.Writes)}
		}
		dst = append(dst, own)
	}
	return dst
}

// WritesOf is the inverse of [CommandWrites].
func WritesOf(writes []command.Write) []Write {
	own := make([]Write, len(writes))
	for i := range writes {
		w := &writes[i]
		own[i] = Write{Stream: string(w.Stream), Expect: w.Expect, Records: w.Records, Condition: w.Condition}
		if op := w.Schedule; op != nil {
			own[i].Schedule = &ScheduleOp{ScheduleOp: op.ScheduleOp, Writes: WritesOf(op.Writes)}
		}
	}
	return own
}
