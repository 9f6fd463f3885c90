package keys

import (
	"encoding/binary"
	"hash/crc32"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

// Removed is what the store keeps of a stream's events that were removed from a
// layer. These are always the stream's oldest events in the layer, without a
// gap. It keeps:
//
//   - their positions and times, so that positions, revisions and moments can
//     still be resolved;
//   - before command.VersionNoDigests their digests; since then these are zero;
//   - the hashes of their ids, if the window covered the layer at that time, so
//     that a repeated append is still recognised;
//   - since command.VersionHolds their types, so that a subscription to other types has
//     missed nothing.
//
// The value of r:
//
//	version  1
//	flags    1 byte: 1 hashes are kept · 2 digests are not · 4 types are kept
//	first    uvarint, the first one's revision
//	bytes    uvarint, of their records
//	events   uvarint count, then each: uvarint position less the one before, uvarint
//	         time less the one before (of the first: less 0)
//	digests  16 bytes each, unless flagged
//	hashes   8 bytes each, of stream and id, if flagged
//	types    if flagged: as in the value of l, then for each event the uvarint place of its
//	         type among them; after the last: not known
//	crc      4 bytes, CRC32C of the key and all of the above
type Removed struct {
	First  uint64
	Bytes  uint64
	Events []RemovedEvent
	Hashes []uint64 // of stream and id; as many as events, or nil
}

type RemovedEvent struct {
	Position firn.Position
	Time     int64
	Digest   record.Digest
	Type     string // as stored; "": not known
}

const (
	removedHashes    = 1
	removedNoDigests = 2
	removedTypes     = 4
)

// HasDigests reports whether the digest of any event is kept.
func (r *Removed) HasDigests() bool {
	return slices.ContainsFunc(r.Events, func(e RemovedEvent) bool { return e.Digest != record.Digest{} })
}

// ForgetDigests sets all digests to zero.
func (r *Removed) ForgetDigests() {
	for i := range r.Events {
		r.Events[i].Digest = record.Digest{}
	}
}

// End returns the revision after the last removed one.
func (r *Removed) End() uint64 { return r.First + uint64(len(r.Events)) }

// Has reports whether the event of a revision was removed.
func (r *Removed) Has(revision uint64) bool {
	return r != nil && revision >= r.First && revision < r.End()
}

// Node returns what is still known of the event of a revision.
func (r *Removed) Node(revision uint64) record.Node {
	e := &r.Events[revision-r.First]
	return record.Node{Position: e.Position, Revision: firn.Revision(revision), Time: e.Time, Digest: e.Digest, Count: 1}
}

func (r *Removed) Append(dst, key []byte) []byte {
	start, flags := len(dst), byte(0)
	if r.Hashes != nil {
		flags = removedHashes
	}
	if !r.HasDigests() {
		flags |= removedNoDigests
	}
	if slices.ContainsFunc(r.Events, func(e RemovedEvent) bool { return e.Type != "" }) {
		flags |= removedTypes
	}
	dst = binary.AppendUvarint(append(dst, ValueVersion, flags), r.First)
	dst = binary.AppendUvarint(dst, r.Bytes)
	dst = binary.AppendUvarint(dst, uint64(len(r.Events)))
	var before RemovedEvent
	for _, e := range r.Events {
		dst = binary.AppendUvarint(dst, uint64(e.Position-before.Position))
		dst = binary.AppendUvarint(dst, uint64(e.Time-before.Time))
		before = e
	}
	if flags&removedNoDigests == 0 {
		for i := range r.Events {
			dst = append(dst, r.Events[i].Digest[:]...)
		}
	}
	for _, hash := range r.Hashes {
		dst = binary.BigEndian.AppendUint64(dst, hash)
	}
	if flags&removedTypes != 0 {
		dst = r.appendTypes(dst)
	}
	return binary.BigEndian.AppendUint32(dst, removedSum(key, dst[start:]))
}

func (r *Removed) appendTypes(dst []byte) []byte {
	var types Names
	var places []byte
	for _, e := range r.Events {
		place := slices.Index(types.List, e.Type)
		if place < 0 {
			place = len(types.List)
			types.Add(e.Type)
		}
		places = binary.AppendUvarint(places, uint64(place))
	}
	return append(types.append(dst), places...)
}

func removedSum(key, value []byte) uint32 {
	return crc32.Update(crc32.Checksum(key, castagnoli), castagnoli, value)
}

func ParseRemoved(key, value []byte) (*Removed, error) {
	body := len(value) - 4
	if body < 2 || removedSum(key, value[:body]) != binary.BigEndian.Uint32(value[body:]) {
		return nil, DamagedValue(key, value)
	}
	r := ReadValue(value[:body])
	flags := r.Byte()
	if flags&^(removedHashes|removedNoDigests|removedTypes) != 0 {
		r.Fail("flags")
	}
	g := &Removed{First: r.Uvarint(), Bytes: r.Uvarint()}
	g.Events = make([]RemovedEvent, r.Count())
	var e RemovedEvent
	for i := range g.Events {
		step := firn.Position(r.Uvarint())
		if step == 0 || e.Position+step < step {
			r.Fail("positions")
		}
		e.Position, e.Time = e.Position+step, e.Time+int64(r.Uvarint())
		g.Events[i] = e
	}
	if flags&removedNoDigests == 0 {
		for i := range g.Events {
			copy(g.Events[i].Digest[:], r.Take(len(record.Digest{})))
		}
	}
	if flags&removedHashes != 0 {
		g.Hashes = make([]uint64, len(g.Events))
		for i := range g.Hashes {
			g.Hashes[i] = r.Uint64()
		}
	}
	if flags&removedTypes != 0 {
		types := readNames(&r).List
		for i := range g.Events {
			if place := r.Uvarint(); place < uint64(len(types)) {
				g.Events[i].Type = types[place]
			}
		}
	}
	if !r.Done() || len(g.Events) == 0 {
		return nil, DamagedValue(key, value)
	}
	return g, nil
}

// Removable reports whether a scavenge may remove events of a stream. Other keys are
// derived from the events of system streams, except for the audit stream.
func Removable(stream string) bool { return !firn.IsSystem(stream) || stream == firn.AuditStream }
