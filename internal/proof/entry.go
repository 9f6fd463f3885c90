package proof

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

type entryKind byte

// The kinds of entries. The numbers are stored.
const (
	kindHistory     entryKind = 1 // the entries after it are from this history of the store
	kindPredecessor entryKind = 2 // the last checkpoint of the directory that this one follows
	kindEvent       entryKind = 3
	kindUnseen      entryKind = 4 // positions that no read showed when they were sealed
	kindReplacement entryKind = 5 // what an erasure has made of an event with an earlier entry
)

// entry is a leaf of the tree. Its kind comes first, in one byte, and then:
//
//	history      through · history, 16 bytes
//	predecessor  through · signed checkpoint
//	event        place · identity, 32 bytes · commitment, 32 bytes
//	unseen       through · first
//	replacement  through · place · identity, 32 bytes · commitment, 32 bytes
type entry struct {
	kind entryKind

	// The entry seals the positions first to through. Each entry's first is the previous entry's
	// through + 1. Only events and unseen positions seal any; in the others, first is through + 1.
	first, through firn.Position

	event                place
	identity, commitment digest

	history    firn.ID
	checkpoint []byte
}

func (e *entry) hasEvent() bool { return e.kind == kindEvent || e.kind == kindReplacement }

func (e *entry) appendTo(dst []byte) []byte {
	dst = append(dst, byte(e.kind))
	if e.kind != kindEvent {
		dst = binary.AppendUvarint(dst, uint64(e.through))
	}
	switch e.kind {
	case kindHistory:
		return append(dst, e.history[:]...)
	case kindPredecessor:
		return codec.AppendBytes(dst, e.checkpoint)
	case kindUnseen:
		return binary.AppendUvarint(dst, uint64(e.first))
	}
	return append(append(e.event.appendTo(dst), e.identity[:]...), e.commitment[:]...)
}

func parseEntry(data []byte) (e entry, ok bool) {
	r := codec.Reader{Rest: data}
	e.kind = entryKind(r.Byte())
	if e.kind != kindEvent {
		e.through = firn.Position(r.Uvarint())
		e.first = e.through + 1
	}
	switch e.kind {
	case kindHistory:
		copy(e.history[:], r.Take(len(e.history)))
	case kindPredecessor:
		e.checkpoint = r.Bytes()
	case kindUnseen:
		if e.first = firn.Position(r.Uvarint()); e.first > e.through {
			return e, false
		}
	case kindEvent, kindReplacement:
		e.event = readPlace(&r)
		copy(e.identity[:], r.Take(len(e.identity)))
		copy(e.commitment[:], r.Take(len(e.commitment)))
	default:
		return e, false
	}
	if e.kind == kindEvent {
		e.first, e.through = e.event.position, e.event.position
	}
	return e, r.Done()
}
