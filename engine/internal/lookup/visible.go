package lookup

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Status is the state of one stream as of a bound.
//
// Deletes, truncations and limits always hide the oldest events: a delete all
// events so far, a truncation those below a revision, limits the oldest by age
// and number. So the visible part of a stream is always its end, from one
// revision on.
type Status struct {
	State firn.LifeState
	since firn.Position // position of the delete or tombstone; 0 for a live stream
	Next  uint64        // the revision of the next event; 0: the stream was never written
	First uint64        // the first visible revision; equal to next if none is visible
	Life  *keys.Life    // the state of life as of the bound; nil: none was recorded yet

	MaxAge  uint64 // the stream's own, or else its category's, in µs; 0: none
	Expires bool   // it has a max age or a max count, likewise
}

// Status returns the state of a stream as of a bound, for a read that shows only visible events.
func (l *Reader) Status(stream string, b Bound) (Status, error) {
	next, err := l.NextAt(stream, b.Position)
	if err != nil {
		return Status{}, err
	}
	s := l.searchHorizon(stream)
	s.next, s.nextAt = next, b.Position
	if err := s.find(Bound{Position: b.Position, Time: b.Time}); err != nil {
		return Status{}, err
	}
	first, err := s.firstRevision(b.Position)
	st := Status{State: firn.Live, Next: next, First: min(first, next), Life: s.life, MaxAge: s.MaxAge, Expires: s.expires}
	if s.newest != nil && s.newest.Tombstoned > 0 {
		st.State, st.since = firn.Tombstoned, s.newest.Tombstoned
	} else if s.life.IsDeleted(next) {
		st.State, st.since = firn.Deleted, s.life.DeletedAt
	}
	return st, err
}

// FirstVisible returns the first visible revision of a stream. It does not depend on whether this
// node has swept.
func (l *Reader) FirstVisible(stream string, b Bound) (uint64, error) {
	s := l.searchHorizon(stream)
	if err := s.find(b); err != nil {
		return 0, err
	}
	if b.WithHidden || b.WithDeleted {
		return s.firstRevision(l.State.ScavengedAt())
	}
	if b.WithTruncated { // it also decides about the events after the bound
		return s.firstRevision(l.State.Progress.Head)
	}
	first, err := s.firstRevision(b.Position)
	if err != nil {
		return 0, err
	}
	return s.atMostNext(first, s.life, b.Position)
}

// VisibleWithin returns the position of a stream's first or last visible event in a range, or 0.
func (l *Reader) VisibleWithin(stream string, b Bound, within Positions, last bool) (firn.Position, error) {
	first, err := l.FirstVisible(stream, b)
	if err != nil {
		return 0, err
	}
	from, err := l.cachedNextAt(stream, within.From-1)
	if err != nil {
		return 0, err
	}
	revision := max(first, from)
	end, err := l.cachedNextAt(stream, within.To)
	if err != nil || revision >= end {
		return 0, err
	}
	if last {
		revision = end - 1
	}
	n, err := l.Node(stream, revision)
	return n.Position, err
}

// NeverHidden reports whether a stream was never changed, and its category never limited.
func (l *Reader) NeverHidden(stream string) (bool, error) {
	if limited, err := l.wasLimited(firn.Category(stream)); limited || err != nil {
		return false, err
	}
	_, newest, err := l.Life(stream, l.State.Progress.Head)
	return newest == nil, err
}

// Beginning says where the visible part of a stream begins.
type Beginning struct {
	First   uint64 // as in Status
	Deleted uint64 // the revisions below it were deleted or tombstoned
	MaxAge  uint64 // with which the event at First will expire; 0: it will not, or there is none
}

// Beginning is cheaper than Status: it reads a stream only if that has limits, and through the cache.
func (l *Reader) Beginning(stream string, b Bound) (at Beginning, err error) {
	s := l.searchHorizon(stream)
	if err := s.find(b); err != nil {
		return at, err
	}
	if at.First, err = s.firstRevision(b.Position); err != nil {
		return at, err
	}
	if at.First, err = s.atMostNext(at.First, s.life, b.Position); err != nil {
		return at, err
	}
	if s.newest != nil && s.newest.Tombstoned > 0 {
		at.Deleted = at.First
	} else if s.life != nil {
		at.Deleted = s.life.Deleted
	}
	if s.MaxAge == 0 {
		return at, nil
	}
	next, err := s.nextRevision(b.Position)
	if at.First < next {
		at.MaxAge = s.MaxAge
	}
	return at, err
}

// livesSteps is how many states of a life are read forwards. Most lives have one or two, and a
// search backwards cannot use Pebble's Bloom filters.
const livesSteps = 4

// Life returns a stream's state of life as of a position, and the newest one.
func (l *Reader) Life(stream string, p firn.Position) (asOf, newest *keys.Life, err error) {
	if !l.State.Lives.MayHave(stream) {
		return nil, nil, nil
	}
	it, err := l.Iterator()
	if err != nil {
		return nil, nil, err
	}
	l.Buf = keys.AppendLifePrefix(l.Buf[:0], stream)
	more := it.SeekPrefixGE(l.Buf)
	for step := 0; more && step < livesSteps; step++ {
		_, life, err := LifeUnder(it)
		if err != nil || life.Position > l.State.Progress.Head {
			return asOf, newest, err
		}
		if life.Position <= p {
			asOf = life
		}
		newest, more = life, it.Next()
	}
	if !more {
		return asOf, newest, it.Error()
	}
	if newest, err = LifeAt(it, l.Buf, stream, l.State.Progress.Head); err != nil || newest == nil {
		return nil, nil, err
	}
	if newest.Position <= p {
		return newest, newest, nil
	}
	asOf, err = LifeAt(it, l.Buf, stream, p)
	return asOf, newest, err
}

// Refusal returns why the stream cannot be read, or nil. A stream without
// visible events can be read: it is empty.
func (st *Status) Refusal(stream string) error {
	switch {
	case st.State == firn.Tombstoned:
		return TombstonedError(stream, st.since)
	case st.Next == 0:
		return NotFoundError(stream)
	case st.State == firn.Deleted:
		return DeletedError(stream, st.since)
	}
	return nil
}

// Begun returns the stream's first revision, or the first one after it was last
// deleted.
func (st *Status) Begun() uint64 {
	if st.Life == nil {
		return 0
	}
	return st.Life.Deleted
}

// LifeAt returns the stream's state of life as of position p, or nil if it has
// none. The iterator must have no bounds.
func LifeAt(it pebbledb.Iterator, buf []byte, stream string, p firn.Position) (*keys.Life, error) {
	buf = keys.AppendLifeKey(buf[:0], stream, p+1)
	if p == keys.MaxPosition {
		buf = append(keys.AppendLifePrefix(buf[:0], stream), 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff)
	}
	if !it.SeekLT(buf) {
		return nil, it.Error()
	}
	key := it.Key()
	prefix := keys.Split(buf)
	if keys.Split(key) != prefix || string(key[:prefix]) != string(buf[:prefix]) {
		return nil, nil
	}
	value, err := it.ValueAndErr()
	if err != nil {
		return nil, err
	}
	return keys.ParseLife(key, value)
}

// LifeUnder returns the state of life at which an iterator stands, and the name in its key.
func LifeUnder(it pebbledb.Iterator) (name string, life *keys.Life, err error) {
	raw, _, ok := keys.ParseNamed(it.Key()[1:])
	if !ok {
		return "", nil, keys.DamagedKey(it.Key())
	}
	value, err := it.ValueAndErr()
	if err != nil {
		return "", nil, err
	}
	life, err = keys.ParseLife(it.Key(), value)
	return string(raw), life, err
}
