package schedules

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Kept is a schedule whose writes are stored.
type Kept struct {
	Key    string // as stored
	Actor  string
	Set    firn.Position
	Open   bool // it is pending or has failed
	Writes []command.Write

	Stopped bool // a match of one of its conditions is noted, so it cannot fire
}

// Walk goes through all schedules, a page at a time.
type Walk struct{ ranges [][2][]byte }

// NewWalk returns a walk before its first page.
func NewWalk() *Walk {
	// Schedules move from k to h, so in this order none is missed.
	return &Walk{[][2][]byte{{prefix(kindLatest), prefix(kindLatest + 1)}, {prefix(kindReplaced), prefix(kindReplaced + 1)}}}
}

// More reports whether there is another page.
func (w *Walk) More() bool { return len(w.ranges) > 0 }

// page visits the next schedules.
func (w *Walk) page(r *Reader, visit func(*Schedule) error) error {
	next, err := r.page(w.ranges[0][0], w.ranges[0][1], func(key, value []byte) error {
		s, err := parse(key, value, readSchedule)
		if err != nil {
			return err
		}
		return visit(s)
	})
	if w.ranges[0][0] = next; next == nil {
		w.ranges = w.ranges[1:]
	}
	return err
}

// Next returns those of the next schedules whose writes are stored.
func (w *Walk) Next(r *Reader) (kept []Kept, err error) {
	err = w.page(r, func(s *Schedule) (err error) {
		kept, err = r.appendKept(kept, s)
		return err
	})
	return kept, err
}

func (r *Reader) appendKept(kept []Kept, s *Schedule) ([]Kept, error) {
	writes, err := r.writes(s)
	if writes != nil {
		kept = append(kept, Kept{Key: s.Key, Actor: s.Actor, Set: s.Set, Open: s.open(), Writes: writes, Stopped: s.Stop.Since > 0})
	}
	return kept, err
}

// Replace applies the part of an erasure that concerns schedules. It refuses it before it
// changes anything.
func (a *Applier) Replace(log Log, batch pebbledb.Batch, item *command.Erase, nextID func() firn.ID) error {
	if err := a.use(log, batch); err != nil {
		return err
	}
	for _, r := range item.Schedules {
		latest, err := a.w.Latest(r.Key)
		if err != nil {
			return err
		}
		if latest == nil || r.Set == 0 || latest.Set < r.Set {
			return firn.Errorf(firn.ErrInvalid, "an erasure has writes for the schedule %.128q of position %d, which was never set", r.Key, r.Set)
		}
	}
	for _, r := range item.Schedules {
		a.w.rewritten = true
		a.w.put(writesKey(r.Set), encodeWrites(r.Writes))
		a.w.put(reasonKey(r.Set), nil) // it may quote the events
		s, err := a.w.Latest(r.Key)
		if err == nil && r.Cancel && s.Set == r.Set {
			_, err = a.applyOp(item.Actor, &command.ScheduleOp{ScheduleOp: firn.ScheduleOp{Action: firn.ScheduleCancel, ID: nextID()}}, s)
		}
		if err != nil {
			return err
		}
	}
	return a.w.finish()
}
