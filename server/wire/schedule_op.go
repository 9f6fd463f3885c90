package wire

import (
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// ScheduleOp is the part of an Append that sets, moves or cancels a schedule.
//
//	change = [action uint, key str, id, due time, in int or nil, writes array of write, require pending bool,
//	          correlation str, causation str; recurrence; due is date bool, until is date bool]
type ScheduleOp struct {
	firn.ScheduleOp // its Writes are nil
	Writes          []Write
}

func (c *codec) scheduleOp(op *ScheduleOp, room *appendRoom) {
	hasDates := op.DueIsDate || op.UntilIsDate // version 1 ignores one without the other
	outer := c.begin(length(9, !op.Recurrence.IsZero(), hasDates, hasDates))
	within(c, &op.Action, firn.ScheduleSet, firn.ScheduleCancel, "action on a schedule")
	c.string(&op.Key)
	c.id(&op.ID)
	c.dueTime(&op.Due)
	orNil(c, &op.In, c.delay)
	c.writesIn(&op.Writes, room, true)
	c.bool(&op.RequirePending)
	c.string(&op.CorrelationID)
	c.string(&op.CausationID)
	c.recurrence(&op.Recurrence)
	c.bool(&op.DueIsDate)
	c.bool(&op.UntilIsDate)
	c.end(outer)
}

// recurrence has this layout:
//
//	recurrence = [every int, cron str, time zone str, catch up uint, until time]
func (c *codec) recurrence(r *firn.Recurrence) {
	outer := c.begin(5)
	c.delay(&r.Every)
	c.string(&r.Cron)
	c.string(&r.TimeZone)
	c.catchUp(r)
	c.time(&r.Until)
	c.end(outer)
}

// catchUps has each policy at its number. Version 1 lacks the default, and has once in its place.
var catchUps = []firn.CatchUp{firn.CatchUpOnce, firn.CatchUpAll, firn.CatchUpDefault}

func (c *codec) catchUp(r *firn.Recurrence) {
	n := uint8(slices.Index(catchUps, r.CatchUp))
	if r.CatchUp == firn.CatchUpDefault && (c.version < 2 || r.IsZero()) {
		n = 0
	}
	anyOf(c, &n)
	switch {
	case !c.reading, n == 0 && r.IsZero():
	case int(n) < len(catchUps):
		r.CatchUp = catchUps[n]
	default:
		r.CatchUp = firn.CatchUp(n) // which the node refuses
	}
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
	micros := d.Microseconds()
	if *d%time.Microsecond > 0 {
		micros = min(most, micros+1)
	}
	c.int(&micros)
	if micros < -most || micros > most {
		c.fail("durations: one is too long")
	}
	if c.reading {
		*d = time.Duration(micros) * time.Microsecond
	}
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
