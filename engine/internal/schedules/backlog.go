package schedules

import (
	"bytes"
	"encoding/binary"
	"iter"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/access"
)

// Backlog keeps the first due schedules in memory, in the order of their o keys. So the leader can look
// past many that must wait, for each Fire, without reading them again. It is for one goroutine.
type Backlog struct {
	queue    *Queue
	bytesMax int
	watch    *watch // nil: it has read nothing

	entries []*Entry
	removed int            // of these
	parties map[string]int // how many each has, without the removed ones
	bytes   int

	// entries has all pending schedules below next, as of the last Update. So it is the key of the first
	// schedule that is not due, or did not fit; or it is pendingEnd.
	next []byte
}

// Entry is a due schedule, as it was read.
type Entry struct {
	Due
	Party         string // who has set it; without users, the category of its first stream
	Events, Bytes int    // of its writes
	Traits        any    // for the backlog's user

	key     []byte
	removed bool
}

// entryOverhead is about the memory of an entry without its key and its events, which its traits repeat in part.
const entryOverhead = 512

func (e *Entry) size() int { return entryOverhead + 2*len(e.key) + 2*e.Bytes + 128*len(e.Writes) }

// Before reports whether a schedule comes before another in the order of firing.
func (e *Entry) Before(other *Entry) bool { return bytes.Compare(e.key, other.key) < 0 }

var pendingEnd = orderPrefix(firn.SchedulePending + 1)

// NewBacklog returns an empty backlog, which must be cleared after its use.
func (q *Queue) NewBacklog(bytesMax int) *Backlog { return &Backlog{queue: q, bytesMax: bytesMax} }

// Clear frees the backlog's memory. It can be used again.
func (b *Backlog) Clear() {
	b.queue.endWatch(b.watch)
	*b = Backlog{queue: b.queue, bytesMax: b.bytesMax}
}

// Update applies what has changed, and then reads up to count more schedules that are due at a time. It
// reports whether it should be called again at once.
func (b *Backlog) Update(now time.Time, count int) (more bool, err error) {
	changes, complete := b.queue.takeChanges(b.watch)
	if !complete {
		b.Clear()
		b.watch, b.parties = b.queue.beginWatch(), map[string]int{}
	}
	end := dueEnd(now)
	err = Read(b.queue.db, func(r *Reader) error {
		for _, c := range changes {
			if err := b.apply(r, c, end); err != nil {
				return err
			}
		}
		more, err = b.readMore(r, end, count)
		return err
	})
	if err != nil {
		b.Clear()
		return false, err
	}
	b.compact()
	b.queue.watchBelow(b.watch, b.next)
	return more, nil
}

func (b *Backlog) apply(r *Reader, c change, end []byte) error {
	if bytes.Compare(c.key, b.next) >= 0 {
		return nil
	}
	i, found := slices.BinarySearchFunc(b.entries, c.key, func(e *Entry, key []byte) int { return bytes.Compare(e.key, key) })
	if found {
		b.remove(b.entries[i])
	}
	if !c.added {
		return nil
	}
	if bytes.Compare(c.key, end) >= 0 || b.bytes >= b.bytesMax {
		b.cutAt(i, c.key)
		return nil
	}
	s, err := r.Latest(string(c.key[orderBytes:]))
	if err != nil || !s.pending() || !bytes.Equal(s.orderKey(), c.key) {
		return err // a later change follows
	}
	e, err := r.entry(s, c.key)
	if err != nil {
		return err
	}
	if b.count(e); found {
		b.entries[i] = e
		b.removed--
	} else {
		b.entries = slices.Insert(b.entries, i, e)
	}
	return nil
}

// cutAt leaves the schedules from a key on, which is that of entry i or before it, to be read again.
func (b *Backlog) cutAt(i int, key []byte) {
	for _, e := range b.entries[i:] {
		b.remove(e)
		b.removed--
	}
	b.entries, b.next = slices.Delete(b.entries, i, len(b.entries)), key
}

func (b *Backlog) readMore(r *Reader, end []byte, count int) (more bool, _ error) {
	// With an iterator for each kind of key, most seeks are a short step forward.
	it, err := pebbledb.CloneRange(r.db, r.it, prefix(kindPayload), prefix(kindPayload+1))
	if err != nil {
		return false, err
	}
	defer it.Close() // its errors were reported where they happened
	payloads := &Reader{db: r.db, it: it}
	next, err := r.scan(b.unread(), pendingEnd, func(key, _ []byte) error {
		if bytes.Compare(key, end) >= 0 || b.bytes >= b.bytesMax {
			return errEnough
		}
		if count--; count < 0 {
			return errEnough
		}
		e, err := r.entryAt(key, payloads)
		if err == nil {
			b.count(e)
			b.entries = append(b.entries, e)
		}
		return err
	})
	if b.next = next; next == nil {
		b.next = pendingEnd
	}
	return count < 0, err
}

// unread returns the key at which reading continues.
func (b *Backlog) unread() []byte {
	if b.next == nil {
		return b.queue.begin()
	}
	return b.next
}

func (b *Backlog) count(e *Entry) {
	b.parties[e.Party]++
	b.bytes += e.size()
}

// remove keeps the entry's key in its place.
func (b *Backlog) remove(e *Entry) {
	if e.removed {
		return
	}
	if b.parties[e.Party]--; b.parties[e.Party] == 0 {
		delete(b.parties, e.Party)
	}
	b.bytes -= e.size()
	b.removed++
	e.removed = true
}

func (b *Backlog) compact() {
	if b.removed > len(b.entries)/8 {
		b.entries = slices.DeleteFunc(b.entries, func(e *Entry) bool { return e.removed })
		b.removed = 0
	}
}

// Parties returns how many entries each party has. The caller must not change it.
func (b *Backlog) Parties() map[string]int { return b.parties }

// Entries yields the schedules in memory.
func (b *Backlog) Entries() iter.Seq[*Entry] {
	return func(yield func(*Entry) bool) {
		for _, e := range b.entries {
			if !e.removed && !yield(e) {
				return
			}
		}
	}
}

// Beyond reads the due schedules after those in memory, as long as visit returns true.
func (b *Backlog) Beyond(now time.Time, visit func(*Entry) bool) error {
	return Read(b.queue.db, func(r *Reader) error {
		_, err := r.scan(b.unread(), dueEnd(now), func(key, _ []byte) error {
			e, err := r.entryAt(key, r)
			if err == nil && !visit(e) {
				return errEnough
			}
			return err
		})
		return err
	})
}

// NextDue returns the due time of the first schedule that is not in memory, or zero if there is none.
func (b *Backlog) NextDue() time.Time {
	if len(b.next) <= orderBytes {
		return time.Time{}
	}
	return record.Time(int64(binary.BigEndian.Uint64(b.next[orderBytes-8:]) ^ 1<<63))
}

func (r *Reader) entryAt(key []byte, payloads *Reader) (*Entry, error) {
	s, err := r.ordered(key)
	if err != nil {
		return nil, err
	}
	return payloads.entry(s, bytes.Clone(key))
}

func (r *Reader) entry(s *Schedule, key []byte) (e *Entry, err error) {
	e = &Entry{Party: access.Tenancy(s.Actor), Events: s.Events, key: key}
	if e.Party == "" && len(s.Streams) > 0 {
		e.Party = "$" + firn.Category(s.Streams[0])
	}
	e.Due, e.Bytes, err = r.due(s)
	return e, err
}
