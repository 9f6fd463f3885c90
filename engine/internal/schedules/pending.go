package schedules

import (
	"cmp"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// The memory of a [Pending], and what a key takes beside its text.
const (
	pendingKeyBytesMax = 128 << 20
	pendingKeyBytes    = 16
)

// Pending lists the schedules that were pending at a position, as they were then. It takes the keys
// from one reader, and undoes later changes key by key. So its pages agree with each other, and with
// the events up to the position, whatever happens between them.
type Pending struct {
	at         firn.Position
	withWrites bool
	keys       []string // the stored ones that are left; sorted, which makes their seeks short

	// A move can be undone only with its id, which is that of its event. For the next key, the
	// caller must add the id of the event at Needs to Moves.
	Needs firn.Position // 0: none
	Moves map[firn.Position]firn.ID
}

// Pending begins a list. Its cost grows with the schedules that have ended since the position.
func (r *Reader) Pending(at firn.Position, withWrites bool) (*Pending, error) {
	p := &Pending{at: at, withWrites: withWrites, Moves: map[firn.Position]firn.ID{}}
	bytes := 0
	for state := firn.SchedulePending; state <= firn.ScheduleFailed; state++ {
		from := orderKey(state, uint64(at)+1, "")
		if state == firn.SchedulePending {
			from = orderPrefix(state)
		}
		_, err := r.scan(from, orderPrefix(state+1), func(key, _ []byte) error {
			key = key[min(orderBytes, len(key)):]
			p.keys = append(p.keys, string(key))
			if bytes += pendingKeyBytes + len(key); bytes > pendingKeyBytesMax {
				return firn.Errorf(firn.ErrTooLarge, "the keys of the pending schedules exceed the %d MiB that a query can hold; use firn schedule list", pendingKeyBytesMax>>20)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	slices.Sort(p.keys)
	return p, nil
}

// More reports whether there is another page.
func (p *Pending) More() bool { return len(p.keys) > 0 }

// Next returns the next page, which may be empty.
func (p *Pending) Next(r *Reader) (page []firn.ScheduleInfo, err error) {
	var found []*Schedule
	p.Needs = 0
	for n := 0; n < pageKeys && p.More(); n++ {
		s, err := p.load(r, p.keys[0])
		if err != nil {
			return nil, err
		}
		if p.Needs > 0 {
			break
		}
		if p.keys = p.keys[1:]; s != nil {
			found = append(found, s)
		}
	}
	slices.SortFunc(found, func(a, b *Schedule) int { return cmp.Compare(a.Set, b.Set) }) // as their writes are
	for _, s := range found {
		info := s.info()
		if p.withWrites {
			if info.Writes, err = r.writesWithoutData(s); err != nil {
				return nil, err
			}
		}
		page = append(page, info)
	}
	return page, nil
}

// load returns the schedule of a key that was pending at the position, or nil.
func (p *Pending) load(r *Reader, key string) (*Schedule, error) {
	s, err := r.Latest(key)
	for s != nil && s.Set > p.at {
		s, err = r.setAt(key, s.Previous)
	}
	if s == nil || !s.pending() && cmp.Or(s.Failed, s.Ended) <= p.at {
		return nil, err
	}
	for ; s.position() > p.at && p.Needs == 0; s.State, s.Ended = firn.SchedulePending, 0 {
		if err := p.undo(r, s); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// undo takes back what the last change of a schedule has done to its times.
func (p *Pending) undo(r *Reader, s *Schedule) error {
	changed := s.position()
	firing, err := load(r, firingKey(s.Set, changed), readFiring)
	switch id, isKnown := p.Moves[changed]; {
	case firing != nil && firing.Moved < changed:
		s.Moved, s.Due, s.Progress = firing.Moved, firing.Due, firing.Progress
	case err != nil || !s.pending():
	case !isKnown:
		p.Needs = changed
	default:
		move, err := load(r, receiptKey(id), readReceipt)
		if err != nil {
			return err
		}
		if move == nil || move.Moved == 0 {
			return missing(s.Key, receiptKey(id))
		}
		s.Moved, s.Due = move.Moved, move.Due
	}
	return err
}

// writesWithoutData keeps only the types of the events, so that a page of large ones is small.
func (r *Reader) writesWithoutData(s *Schedule) ([]firn.Write, error) {
	stored, err := r.writes(s)
	if err != nil {
		return nil, err
	}
	writes, err := command.DecodeScheduled(stored)
	for _, w := range writes {
		for i, d := range w.Drafts {
			w.Drafts[i] = firn.Draft{Type: d.Type, Schema: d.Schema}
		}
	}
	return writes, err
}
