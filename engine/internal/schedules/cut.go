package schedules

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Cut takes the schedules back to when a position was the head. Whether they are paused
// stays as it is. The error is ErrInvalid if the position is inside of an append.
func Cut(db pebbledb.DB, to firn.Position, commit func(pebbledb.Batch) error) error {
	return Read(db, func(r *Reader) (err error) {
		c := cutter{writer: writer{Reader: r, batch: db.NewBatch()}, to: to, commit: commit, moves: map[firn.Position]*receipt{}}
		defer c.batch.Close()
		if c.totals, err = r.Totals(); err != nil {
			return err
		}
		if _, err := r.scan(prefix(kindReceipt), prefix(kindReceipt+1), c.cutReceipt); err != nil {
			return err
		}
		if _, err := r.scan(prefix(kindLatest), prefix(kindLatest+1), c.cutKey); err != nil {
			return err
		}
		if err := c.cutReview(); err != nil {
			return err
		}
		if err := c.finish(); err != nil {
			return err
		}
		return c.commit(c.batch)
	})
}

// cutter reads the schedules as they were before the cut.
type cutter struct {
	writer
	to     firn.Position
	commit func(pebbledb.Batch) error
	moves  map[firn.Position]*receipt // by Set: the first move after the position
}

func (c *cutter) cutReceipt(key, value []byte) error {
	made, err := parse(key, value, readReceipt)
	if err != nil || made.End <= c.to {
		return err
	}
	if made.Begin < c.to {
		return firn.Errorf(firn.ErrInvalid, "position %d is inside an atomic append (positions %d to %d) that changes a schedule; use %d or %d",
			c.to, made.Begin+1, made.End, made.Begin, made.End)
	}
	if made.Moved > 0 && made.Moved <= c.to {
		c.moves[made.Set] = made
	}
	c.put(key, nil)
	return c.commitIfLarge()
}

func (c *cutter) cutKey(key, value []byte) error {
	latest, err := parse(key, value, readSchedule)
	if err != nil {
		return err
	}
	s := new(*latest)
	for s != nil && s.Set > c.to {
		if err := c.cutFirings(s); err != nil {
			return err
		}
		c.put(writesKey(s.Set), nil)
		c.put(reasonKey(s.Set), nil)
		c.put(replacedKey(s.Previous), nil)
		if s, err = c.setAt(s.Key, s.Previous); err != nil {
			return err
		}
	}
	if s != nil && s.Failed > 0 && s.Ended > c.to {
		s.State, s.Ended, s.Failed = firn.ScheduleFailed, s.Failed, 0
	}
	if s != nil && s.position() > c.to {
		s.State, s.Reason, s.Ended = firn.SchedulePending, 0, 0
		c.put(reasonKey(s.Set), nil)
		if err := c.cutFirings(s); err != nil {
			return err
		}
		if move := c.moves[s.Set]; move != nil {
			s.Moved, s.Due = move.Moved, move.Due
		}
	}
	if s.pending() { // the tombstone that had its writes erased may be after the position
		writes, err := c.get(writesKey(s.Set))
		if err != nil {
			return err
		}
		s.Erased = writes == nil
	}
	if s != nil && s.Stop.Since > c.to {
		s.Stop = Stop{}
	}
	if latest.position() > c.to || s.Erased || s.Stop != latest.Stop {
		c.replace(latest, s)
	}
	return c.commitIfLarge()
}

// cutFirings takes a recurring schedule back to before its first firing after the position.
func (c *cutter) cutFirings(s *Schedule) error {
	if !s.recurs() {
		return nil
	}
	_, err := c.scan(firingKey(s.Set, c.to+1), firingKey(s.Set+1, 0), func(key, value []byte) error {
		before, err := parse(key, value, readFiring)
		if err != nil {
			return err
		}
		if before.Fired < s.Fired {
			s.Moved, s.Due, s.Progress = before.Moved, before.Due, before.Progress
		}
		c.put(key, nil)
		return c.commitIfLarge()
	})
	return err
}

// cutReview makes a review that was under way start again.
func (c *cutter) cutReview() error {
	r, err := c.Review()
	if r != nil {
		*r = Review{Sweepable: min(r.Sweepable, c.to), Goal: min(r.Goal, c.to), Again: r.Again}
		c.put(prefix(kindReview), r.encode())
	}
	return err
}

const cutBatchBytes = 4 << 20

func (c *cutter) commitIfLarge() error {
	if c.err != nil || c.batch.Len() < cutBatchBytes {
		return c.err
	}
	defer c.batch.Reset()
	return c.commit(c.batch)
}
