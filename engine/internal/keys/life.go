package keys

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Life is the state of a stream's life after all changes up to a position.
// Each change writes the whole state. So the last entry at or below a position
// gives the state as of that position. The last entry of all gives what counts
// for every point in time: the tombstone and the truncation.
//
//	version      1; 2 where gone follows; 3 where gone and erased follow
//	next         uvarint, the stream's next revision at that position
//	deleted      uvarint, the revision below which the last delete hides all; 0: none
//	deleted at   uvarint, position of that delete
//	tombstoned   uvarint, position; 0: it is not
//	truncated    uvarint, the highest revision below which a truncation hides all
//	max age      uvarint, µs; 0: no limit
//	max count    uvarint; 0: no limit
//	metadata     uvarint, 1 + revision of the event in the stream's system
//	             stream that holds the metadata; 0: none
//	gone         uvarint, where it is not 0, in version 2: the revision below which
//	             all was gone for good when the limits were changed last; see apply/scavenge.go
//	erased       uvarint, in version 3: the position at which events were last erased
type Life struct {
	Position   firn.Position // from the key
	Next       uint64
	Deleted    uint64
	DeletedAt  firn.Position
	Tombstoned firn.Position
	Truncated  uint64
	MaxAge     uint64
	MaxCount   uint64
	Metadata   uint64
	Gone       uint64
	Erased     firn.Position
}

const (
	lifeVersionGone   = 2
	lifeVersionErased = 3
)

func (l *Life) Append(dst []byte) []byte {
	version := byte(ValueVersion)
	if l.Erased > 0 {
		version = lifeVersionErased
	} else if l.Gone > 0 {
		version = lifeVersionGone
	}
	dst = append(dst, version)
	for _, n := range []uint64{l.Next, l.Deleted, uint64(l.DeletedAt), uint64(l.Tombstoned), l.Truncated, l.MaxAge, l.MaxCount, l.Metadata} {
		dst = binary.AppendUvarint(dst, n)
	}
	if version >= lifeVersionGone {
		dst = binary.AppendUvarint(dst, l.Gone)
	}
	if version == lifeVersionErased {
		dst = binary.AppendUvarint(dst, uint64(l.Erased))
	}
	return dst
}

func ParseLife(key, value []byte) (*Life, error) {
	if len(key) < 1+1+1+8 {
		return nil, DamagedValue(key, value)
	}
	r := ReadValue(value)
	withGone := len(value) > 0 && value[0] == lifeVersionGone
	withErased := len(value) > 0 && value[0] == lifeVersionErased
	if withGone || withErased {
		r = codec.Reader{Rest: value[1:]}
	}
	l := &Life{
		Position: firn.Position(binary.BigEndian.Uint64(key[len(key)-8:])),
		Next:     r.Uvarint(), Deleted: r.Uvarint(), DeletedAt: firn.Position(r.Uvarint()), Tombstoned: firn.Position(r.Uvarint()),
		Truncated: r.Uvarint(), MaxAge: r.Uvarint(), MaxCount: r.Uvarint(), Metadata: r.Uvarint(),
	}
	if withGone {
		if l.Gone = r.Uvarint(); l.Gone == 0 {
			r.Fail("gone")
		}
	}
	if withErased {
		if l.Gone, l.Erased = r.Uvarint(), firn.Position(r.Uvarint()); l.Erased == 0 {
			r.Fail("erased")
		}
	}
	if !r.Done() {
		return nil, DamagedValue(key, value)
	}
	return l, nil
}

// IsDeleted reports whether a stream is deleted: nothing was written since the
// last delete. next is the stream's next revision.
func (l *Life) IsDeleted(next uint64) bool {
	return l != nil && l.Deleted > 0 && l.Deleted == next
}

// Change returns the state after a change at position p. l is the state before
// it, or nil. next is the stream's next revision, and revision is that of the
// change's event in the system stream. gone is only for limits: the revision
// below which all events are gone at this time.
func (l *Life) Change(p firn.Position, next uint64, life firn.Life, revision, gone uint64) *Life {
	var s Life
	if l != nil {
		s = *l
	}
	s.Position, s.Next = p, next
	switch change := life.(type) {
	case firn.Delete:
		s.Deleted, s.DeletedAt = next, p
	case firn.Tombstone:
		s.Tombstoned = p
	case firn.Truncate:
		s.Truncated = max(s.Truncated, uint64(change.Before))
	case firn.Limits:
		s.MaxAge, s.MaxCount, s.Gone = uint64(change.MaxAge.Microseconds()), change.MaxCount, gone
	case firn.Metadata:
		s.Metadata = 0
		if len(change.Data) > 0 {
			s.Metadata = revision + 1
		}
	}
	return &s
}

// Erase is Change for the event at position p, which records that events were erased.
func (l *Life) Erase(p firn.Position, next uint64) *Life {
	s := l.Change(p, next, nil, 0, 0)
	s.Erased = p
	return s
}
