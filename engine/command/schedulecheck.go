package command

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

// SplitSchedules separates the operations on schedules from the other parts of an append.
func SplitSchedules(writes []Write) (others []Write, ops []*ScheduleOp) {
	for i := range writes {
		if op := writes[i].Schedule; op != nil {
			ops = append(ops, op)
		} else {
			others = append(others, writes[i])
		}
	}
	return others, ops
}

// CheckScheduleOps returns an error if the operations of one append are invalid in
// themselves. The caller checks the writes of each like those of an append. Operations
// that fail here must not be encoded, because they might not be read again.
func CheckScheduleOps(ops []*ScheduleOp) error {
	if len(ops) > firn.ScheduleOpsMax {
		return firn.Errorf(firn.ErrTooLarge, "the append changes %d schedules, and the limit is %d; split it into several appends", len(ops), firn.ScheduleOpsMax)
	}
	keys, ids := map[string]bool{}, map[firn.ID]bool{}
	for _, op := range ops {
		err := op.Check()
		switch {
		case err != nil:
		case op.ID.IsZero():
			err = firn.Errorf(firn.ErrInvalid, "a change of the schedule %.128q has no id", op.Key)
		case keys[op.StoredKey()] || ids[op.ID]:
			err = firn.Errorf(firn.ErrInvalid, "two parts of the append have the key %.128q or the id %s; change each schedule once", op.Key, op.ID)
		case op.Action == firn.ScheduleSet:
			err = op.checkScheduled()
		case len(op.Writes) > 0:
			err = firn.Errorf(firn.ErrInvalid, "cannot move or cancel the schedule %.128q with writes; to change its events, set it again", op.Key)
		}
		if err != nil {
			return err
		}
		keys[op.StoredKey()], ids[op.ID] = true, true
	}
	return nil
}

func (op *ScheduleOp) checkScheduled() error {
	n, cause := 0, op.ID.String()
	for _, w := range op.Writes {
		if w.Schedule != nil || w.Lenient {
			return firn.Errorf(firn.ErrInvalid, "the schedule %.128q may hold only plain writes and conditions", op.Key)
		}
		for _, b := range w.Records {
			d, err := record.ParseDraft(b)
			if err != nil {
				return firn.Errorf(firn.ErrInvalid, "invalid event in the schedule %.128q: %v", op.Key, err)
			}
			if id := firn.DeriveID(op.ID, n); d.ID != id || string(d.CausationID) != cause {
				return firn.Errorf(firn.ErrInvalid, "event %d of the schedule %.128q must have the id %s and the causation id %s", n, op.Key, id, op.ID)
			}
			n++
		}
	}
	if n == 0 {
		return firn.Errorf(firn.ErrInvalid, "the schedule %.128q has no events; at least one is required", op.Key)
	}
	if op.Recurrence.IsZero() {
		return nil
	}
	writes, err := DecodeScheduled(op.Writes)
	if err != nil {
		return err
	}
	return firn.CheckRecurringWrites(op.Key, writes)
}

// CheckScheduledSize returns an error if the events of an append, together with those
// that it schedules, are over a limit.
func CheckScheduledSize(others []Write, ops []*ScheduleOp, eventsMax, bytesMax int) error {
	events, bytes := 0, 0
	count := func(writes []Write) {
		for i := range writes {
			for _, b := range writes[i].Records {
				events, bytes = events+1, bytes+len(b)
			}
		}
	}
	count(others)
	for _, op := range ops {
		count(op.Writes)
	}
	if events > eventsMax || bytes > bytesMax {
		return firn.Errorf(firn.ErrTooLarge, "the append has %d events and %d bytes, including scheduled events, and the limits are %d events and %d bytes; split it into several appends", events, bytes, eventsMax, bytesMax)
	}
	return nil
}
