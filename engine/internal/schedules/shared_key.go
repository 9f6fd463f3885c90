package schedules

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Teams that cannot see each other's schedules may choose the same key, so a key has
// slots, each with a latest schedule of its own. The first slot is stored under the key
// itself, the others under the key, 0x00 and their number. No key contains that byte.

func slotKey(key string, number int) string {
	if number == 0 {
		return key
	}
	return string(binary.BigEndian.AppendUint32(append([]byte(key), 0), uint32(number)))
}

// givenKey returns the key that the user has given to the schedule with a stored key.
func givenKey(stored string) string {
	key, _, _ := strings.Cut(stored, "\x00")
	return key
}

// slots returns the latest schedule in each slot of a key, in order. They have no gaps.
func (r *Reader) slots(key string) (all []*Schedule, err error) {
	for {
		s, err := r.Latest(slotKey(key, len(all)))
		if s == nil {
			return all, err
		}
		all = append(all, s)
	}
}

// Caller is the user who names a schedule. The zero value sees all schedules.
type Caller struct {
	Name string
	Sees func(streams []string) bool // a schedule that writes these streams; nil: all
}

func (c Caller) sees(s *Schedule) bool { return c.Sees == nil || c.Sees(s.Streams) }

// slot is what a caller means by a key.
type slot struct {
	Target   string    // the stored key
	Schedule *Schedule // the latest one there; nil: the slot is free
}

// find returns the slot that an operation is about. That is one whose schedule the caller
// sees, or else a free one. near reports whether the operation's append writes a stream.
// Except in a setting, the id of a schedule may stand for its key.
func (r *Reader) find(c Caller, op *firn.ScheduleOp, near func(stream string) bool) (slot, error) {
	all, err := r.slots(op.Key)
	if err != nil {
		return slot{}, err
	}
	free := slot{Target: slotKey(op.Key, len(all))}
	best := likeliest(slices.DeleteFunc(all, func(s *Schedule) bool { return !c.sees(s) }), c, op, near)
	switch {
	case len(best) == 1:
		return slot{best[0].Key, best[0]}, nil
	case op.Action == firn.ScheduleSet:
		return free, nil
	case len(best) > 1:
		return slot{}, firn.Errorf(firn.ErrInvalid, "%d schedules of different users have the key %.128q, such as %s and %s; use a schedule id instead of the key (firn schedule list --prefix shows them)",
			len(best), op.Key, best[0].ID, best[1].ID)
	}
	s, err := r.latestWithID(op.Key)
	if s == nil || !c.sees(s) {
		return free, err
	}
	return slot{s.Key, s}, nil
}

// likeliest returns those of several schedules with one key that a caller most likely
// means. Only open ones can tie.
func likeliest(seen []*Schedule, c Caller, op *firn.ScheduleOp, near func(string) bool) []*Schedule {
	preferences := []func(*Schedule) bool{
		func(s *Schedule) bool { return op.CausationID == s.ID.String() },
		func(s *Schedule) bool { return slices.ContainsFunc(s.Streams, near) },
		(*Schedule).open,
		func(s *Schedule) bool { return s.Actor == c.Name },
	}
	for _, prefers := range preferences {
		if len(seen) > 1 && slices.ContainsFunc(seen, prefers) {
			seen = slices.DeleteFunc(seen, func(s *Schedule) bool { return !prefers(s) })
		}
	}
	if len(seen) > 1 && !seen[0].open() {
		return []*Schedule{slices.MaxFunc(seen, func(a, b *Schedule) int { return cmp.Compare(a.Set, b.Set) })}
	}
	return seen
}

// latestWithID returns the schedule whose id a text is, unless it was replaced; or nil.
func (r *Reader) latestWithID(text string) (*Schedule, error) {
	id, err := firn.ParseID(text)
	if err != nil {
		return nil, nil
	}
	made, err := load(r, receiptKey(id), readReceipt)
	if made == nil {
		return nil, err
	}
	s, err := r.Latest(made.Key)
	if s == nil || s.ID != id {
		return nil, err
	}
	return s, nil
}

// CheckOwnID returns an ErrIDReused for the id of an operation on a schedule that the caller
// does not see. A repetition would be answered with that schedule.
func (r *Reader) CheckOwnID(c Caller, id firn.ID) error {
	if c.Sees == nil {
		return nil
	}
	made, err := load(r, receiptKey(id), readReceipt)
	if made == nil {
		return err
	}
	s, err := r.setAt(made.Key, made.Set)
	if s != nil && !c.sees(s) {
		return firn.ScheduleIDReused(id)
	}
	return err
}

// storedAfter returns the lowest stored key after a cursor's. Among schedules with one key,
// the cursor's position tells which one it is at.
func (r *Reader) storedAfter(c firn.ScheduleCursor) (string, error) {
	if c.Position == 0 {
		return c.Key + "\x01", nil
	}
	all, err := r.slots(c.Key)
	for _, s := range all {
		if s.position() == c.Position {
			return s.Key + "\x00", err
		}
	}
	return c.Key + "\x00", err // it has changed since; others with its key may come twice
}

// Address notes in each operation among the writes which slot the caller means, and for a
// caller who does not see all schedules, the streams for which that was checked.
func (r *Reader) Address(c Caller, writes []command.Write, version uint64) error {
	others, ops := command.SplitSchedules(writes)
	inAppend := streamsOf(others)
	for _, op := range ops {
		own := streamsOf(op.Writes)
		found, err := r.find(c, &op.ScheduleOp, func(stream string) bool { return contains(inAppend, stream) || contains(own, stream) })
		if err = cmp.Or(err, r.CheckOwnID(c, op.ID)); err != nil {
			return err
		}
		if version >= command.VersionSharedKeys {
			if found.Target != op.Key {
				op.Target = found.Target
			}
		} else if found, err = r.withoutSlots(c, op, found); err != nil {
			return err
		}
		if c.Sees != nil {
			allowed := slices.Concat(own, found.Schedule.protected(op))
			slices.Sort(allowed)
			op.Limited, op.Allowed = true, slices.Compact(allowed)
		}
	}
	return nil
}

// withoutSlots addresses an operation while the cluster has nodes that know one schedule
// for each key.
func (r *Reader) withoutSlots(c Caller, op *command.ScheduleOp, found slot) (slot, error) {
	op.Key = givenKey(found.Target)
	s, err := r.Latest(op.Key)
	if s.protected(op) != nil && !c.sees(s) {
		return found, firn.Errorf(firn.ErrForbidden, "the user %s may not change the schedule %.128q: another user has the key. Users can share a key once every node is upgraded", c.Name, op.Key)
	}
	return slot{op.Key, s}, err
}

// streamsOf returns the streams that get events, sorted and each once.
func streamsOf(writes []command.Write) (streams []string) {
	for _, w := range writes {
		if len(w.Records) > 0 {
			streams = append(streams, string(w.Stream))
		}
	}
	slices.Sort(streams)
	return slices.Compact(streams)
}

func contains(sorted []string, stream string) bool {
	_, found := slices.BinarySearch(sorted, stream)
	return found
}
