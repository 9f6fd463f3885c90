package schedules

import (
	"bytes"
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
)

// Checker checks the keys of schedules against each other. Its faults are ErrDamaged.
type Checker struct {
	Reader    *Reader
	Head      firn.Position
	Scavenged bool // writes may have been erased

	counted        Totals
	owned, present uint64 // p keys that belong to a schedule, and all of them
}

// Check checks one key. It must be called with each.
func (c *Checker) Check(key, value []byte) error {
	parsed, err := parseAny(key, value)
	if err != nil {
		return err
	}
	switch v := parsed.(type) {
	case *Schedule:
		return c.schedule(key, v)
	case *receipt:
		if v.Begin > v.End || v.End > c.Head {
			return keys.DamagedValue(key, value)
		}
		_, err = c.Reader.setAt(v.Key, v.Set)
	case *beforeFiring:
		set, end := firingPositions(key)
		if set > v.Moved || v.Moved >= end || end > c.Head {
			return keys.DamagedValue(key, value)
		}
	case *Review:
		if v.Sweepable > v.Goal || v.Goal > c.Head {
			return keys.DamagedValue(key, value)
		}
	case orderEntry:
		_, err = c.Reader.ordered(key)
	case []command.Write:
		c.present++
		_, err = command.DecodeScheduled(v)
	case string:
		c.present++
	}
	return err
}

func (c *Checker) schedule(key []byte, s *Schedule) error {
	needed := [][]byte{receiptKey(s.ID)}
	if bytes.Equal(key, latestKey(s.Key)) {
		c.counted.Keys[s.State]++
		needed = append(needed, s.orderKey())
	} else if s.pending() || !bytes.Equal(key, replacedKey(s.Set)) {
		return keys.DamagedKey(key)
	}
	if s.position() > c.Head {
		return firn.Errorf(firn.ErrDamaged, "the schedule %.128q has changed at position %d, after the head %d", s.Key, s.position(), c.Head)
	}
	if s.Previous > 0 {
		needed = append(needed, replacedKey(s.Previous))
	}
	if s.pending() && !s.Erased && !c.Scavenged {
		needed = append(needed, writesKey(s.Set))
	}
	for _, key := range needed {
		if value, err := c.Reader.get(key); err != nil {
			return err
		} else if value == nil {
			return missing(s.Key, key)
		}
	}
	for _, key := range [][]byte{writesKey(s.Set), reasonKey(s.Set)} {
		value, err := c.Reader.get(key)
		if err != nil {
			return err
		}
		c.owned += flag(value != nil)
	}
	return nil
}

// Finish compares what was counted.
func (c *Checker) Finish() error {
	stored, err := c.Reader.Totals()
	switch {
	case err != nil:
		return err
	case stored.Keys != c.counted.Keys:
		return firn.Errorf(firn.ErrDamaged, "the totals of the schedules are %v, and counting gives %v", stored.Keys, c.counted.Keys)
	case c.owned != c.present:
		return firn.Errorf(firn.ErrDamaged, "there are %d writes and reasons of schedules, of which %d belong to one", c.present, c.owned)
	}
	return nil
}

// orderEntry is a parsed o key.
type orderEntry struct {
	state firn.ScheduleState
	rank  uint64
	key   string
}

// parseAny parses any key of this package with its value.
func parseAny(key, value []byte) (any, error) {
	is := func(kind byte) bool { return len(key) >= kindBytes && key[1] == kind }
	switch {
	case is(kindLatest), is(kindReplaced):
		return parse(key, value, readSchedule)
	case is(kindReceipt) && len(key) == kindBytes+len(firn.ID{}):
		return parse(key, value, readReceipt)
	case is(kindFiring) && len(key) == firingBytes:
		return parse(key, value, readFiring)
	case is(kindTotals) && len(key) == kindBytes:
		return parse(key, value, readTotals)
	case is(kindReview) && len(key) == kindBytes:
		return parse(key, value, readReview)
	case is(kindOrder) && len(key) > orderBytes:
		return orderEntry{firn.ScheduleState(key[kindBytes]), binary.BigEndian.Uint64(key[kindBytes+1:]), string(key[orderBytes:])}, nil
	case is(kindPayload) && len(key) == payloadBytes && key[payloadBytes-1] == 0:
		return parse(key, value, command.ReadScheduled)
	case is(kindPayload) && len(key) == payloadBytes:
		return parse(key, value, readText)
	}
	return nil, keys.DamagedKey(key)
}
