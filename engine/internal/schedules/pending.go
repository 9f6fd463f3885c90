package schedules

import (
	"cmp"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/encoding/codec"
)

// pendingKeyBytesMax bounds the memory of a [Pending].
const pendingKeyBytesMax = 64 << 20

// Pending lists the schedules that were pending at a position, as they were then. It takes the keys
// from one reader, and undoes later changes key by key. So its pages agree with each other, and with
// the events up to the position, whatever happens between them.
type Pending struct {
	at         firn.Position
	withWrites bool
	keys       codec.Reader // the stored keys that are left

	// A move can be undone only with its id, which is that of its event. For the next key, the
	// caller must add the id of the event at Needs to Moves.
	Needs firn.Position // 0: none
	Moves map[firn.Position]firn.ID
}

// Pending begins a list. Its cost grows with the schedules that have ended since the position.
func (r *Reader) Pending(at firn.Position, withWrites bool) (*Pending, error) {
	p := &Pending{at: at, withWrites: withWrites, Moves: map[firn.Position]firn.ID{}}
	for state := firn.SchedulePending; state <= firn.ScheduleFailed; state++ {
		from := orderKey(state, uint64(at)+1, "")
		if state == firn.SchedulePending {
			from = orderPrefix(state)
		}
		_, err := r.scan(from, orderPrefix(state+1), func(key, _ []byte) error {
			if p.keys.Rest = codec.AppendBytes(p.keys.Rest, key[min(orderBytes, len(key)):]); len(p.keys.Rest) > pendingKeyBytesMax {
				return firn.Errorf(firn.ErrTooLarge, "the keys of the pending schedules exceed the %d MiB that a query can hold; use firn schedule list", pendingKeyBytesMax>>20)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return p, nil
}

// More reports whether there is another page.
func (p *Pending) More() bool { return len(p.keys.Rest) > 0 }

// Next returns the next page, which may be empty.
func (p *Pending) Next(r *Reader) (page []firn.ScheduleInfo, _ error) {
	p.Needs = 0
	for n := 0; n < pageKeys && p.More(); n++ {
		rest := p.keys
		s, err := p.load(r, string(rest.Bytes()))
		if err != nil || p.Needs > 0 {
			return page, err
		}
		if p.keys = rest; s == nil {
			continue
		}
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
		if move == nil || move.Moved == 0 {
			return cmp.Or(err, missing(s.Key, receiptKey(id)))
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
