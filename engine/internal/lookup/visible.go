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

	MaxAge uint64 // the stream's own, or else its category's, in µs; 0: none

	newest *keys.Life // the newest state of life, even if it is later than the bound
}

// Status returns the state of a stream as of a bound. Three things count for
// every bound, even an earlier one: a tombstone, a truncation, and a scavenge.
func (l *Reader) Status(stream string, b Bound) (Status, error) {
	st, err := l.statusAsOf(stream, b)
	if err != nil {
		return st, err
	}
	newest := st.newest
	if newest != nil {
		st.First = max(st.First, newest.Truncated)
	}
	if newest != nil && newest.Tombstoned > 0 {
		st.State, st.since = firn.Tombstoned, newest.Tombstoned
	}
	gone, err := l.Gone(stream, newest)
	if err != nil {
		return st, err
	}
	if st.First = max(st.First, gone); st.State != firn.Live || st.First > st.Next {
		st.First = st.Next
	}
	return st, nil
}

// FirstVisible returns the first visible revision of a stream. Most streams
// have no state of life. Bloom filters answer that without reading anything of
// the stream.
func (l *Reader) FirstVisible(stream string, b Bound) (uint64, error) {
	if b.WithHidden {
		return l.FirstKept(stream)
	}
	if b.WithDeleted {
		return l.firstRecoverable(stream)
	}
	if whole, err := l.NeverHidden(stream); whole || err != nil {
		return 0, err
	}
	st, err := l.Status(stream, b)
	return st.First, err
}

// NeverHidden reports whether a stream was never changed, and its category never limited.
func (l *Reader) NeverHidden(stream string) (bool, error) {
	if limited, err := l.limitedByCategory(stream); limited || err != nil {
		return false, err
	}
	_, newest, err := l.Life(stream, l.State.Progress.Head)
	return newest == nil, err
}

// firstRecoverable returns the first revision that no tombstone, truncation or
// scavenge hides. It does not depend on whether this node has swept.
func (l *Reader) firstRecoverable(stream string) (uint64, error) {
	head := l.State.Progress.Head
	_, newest, err := l.Life(stream, head)
	if err != nil {
		return 0, err
	}
	if newest != nil && newest.Tombstoned > 0 {
		return l.NextAt(stream, head)
	}
	first, err := l.Gone(stream, newest)
	if newest != nil {
		first = max(first, newest.Truncated)
	}
	return first, err
}

// statusAsOf returns the state of a stream as it was at the bound, without later
// changes.
func (l *Reader) statusAsOf(stream string, b Bound) (Status, error) {
	st := Status{State: firn.Live}
	var err error
	if st.Next, err = l.NextAt(stream, b.Position); err != nil {
		return st, err
	}
	if l.State.Progress.Totals.Changes > 0 {
		if st.Life, st.newest, err = l.Life(stream, b.Position); err != nil {
			return st, err
		}
	}
	if st.Life != nil {
		st.First = st.Life.Deleted
		if st.Life.IsDeleted(st.Next) {
			st.State, st.since = firn.Deleted, st.Life.DeletedAt
		}
	}
	return st, l.limit(&st, stream, b)
}

// Life returns a stream's state of life as of a position, and the newest one.
func (l *Reader) Life(stream string, p firn.Position) (asOf, newest *keys.Life, err error) {
	it, err := l.Iterator()
	if err != nil {
		return nil, nil, err
	}
	l.Buf = keys.AppendLifePrefix(l.Buf[:0], stream)
	if !it.SeekPrefixGE(l.Buf) {
		return nil, nil, it.Error()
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

// limit applies the stream's limits. For a limit that the stream does not have,
// the one of its category applies.
func (l *Reader) limit(st *Status, stream string, b Bound) error {
	var age, count uint64
	if st.Life != nil {
		age, count = st.Life.MaxAge, st.Life.MaxCount
	}
	if category := firn.Category(stream); l.State.Progress.Totals.Shared > 0 && category != "" && (age == 0 || count == 0) {
		it, err := l.Iterator()
		if err != nil {
			return err
		}
		shared, err := LifeAt(it, l.Buf, keys.CategoryLimit+category, b.Position)
		if err != nil {
			return err
		}
		if shared != nil && age == 0 {
			age = shared.MaxAge
		}
		if shared != nil && count == 0 {
			count = shared.MaxCount
		}
	}
	st.MaxAge = age
	if count > 0 && count < st.Next {
		st.First = max(st.First, st.Next-count)
	}
	if age == 0 || st.First >= st.Next {
		return nil
	}
	// Events that are at least as old as the limit are hidden: all up to one
	// position. Times are far from the ends of int64, but ages may not be.
	moment := b.Time - int64(age)
	if moment > b.Time {
		return nil
	}
	p, err := l.PositionAt(moment)
	if err != nil {
		return err
	}
	expired, err := l.NextAt(stream, min(p, b.Position))
	st.First = max(st.First, expired)
	return err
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
