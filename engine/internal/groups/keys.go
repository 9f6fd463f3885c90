package groups

import (
	"bytes"
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/encoding/codec"
)

// The keys of a consumer group, after g, its name and 0x00:
//
//	p                                        where it stands: see Progress
//	a | state u8 | position u64 | stream     an aside
//	a | 3 | stream | 0x00 | position u64     an aside of state queued
//	h | stream                               which aside holds the stream: its state and position
//	t | due u64 | position u64 | stream      an aside of state due, by its time
//
// In the a and t keys of a due aside from a queue, 0x00 follows the stream. The aside that holds
// the stream may have the same position.
//
// An h or t key counts only if the a key that it refers to exists. Rewinding a
// group removes many a keys at once but leaves their h and t keys, which then
// have no meaning.
const (
	kindProgress = 'p'
	kindAside    = 'a'
	kindHolder   = 'h'
	kindDue      = 't'
)

func appendPrefix[T codec.Text](dst []byte, group T) []byte {
	return append(append(append(dst, keys.PrefixGroup), group...), keys.NameEnd)
}

func ProgressKey[T codec.Text](group T) []byte {
	return append(appendPrefix(nil, group), kindProgress)
}

func appendAsidePrefix[T codec.Text](dst []byte, group T, state command.AsideState) []byte {
	return append(appendPrefix(dst, group), kindAside, byte(state))
}

func AppendAsideKey[T, U codec.Text](dst []byte, group T, state command.AsideState, p firn.Position, stream U) []byte {
	return append(binary.BigEndian.AppendUint64(appendAsidePrefix(dst, group, state), uint64(p)), stream...)
}

func appendQueuePrefix[T codec.Text](dst []byte, group string, stream T) []byte {
	return append(append(appendAsidePrefix(dst, group, command.AsideQueued), stream...), keys.NameEnd)
}

// AppendKeyOf appends the a key of an aside in any state.
func AppendKeyOf(dst []byte, group string, a *command.Aside) []byte {
	if a.State == command.AsideQueued {
		return binary.BigEndian.AppendUint64(appendQueuePrefix(dst, group, a.Stream), uint64(a.Position))
	}
	return appendQueueMark(AppendAsideKey(dst, group, a.State, a.Position, a.Stream), a)
}

func appendDueKeyOf(dst []byte, group string, a *command.Aside) []byte {
	return appendQueueMark(AppendDueKey(dst, group, a.Due, a.Position, a.Stream), a)
}

func appendQueueMark(key []byte, a *command.Aside) []byte {
	if a.Queued && a.State == command.AsideDue {
		return append(key, keys.NameEnd)
	}
	return key
}

func cutNameEnd(name []byte) (_ []byte, found bool) {
	return bytes.CutSuffix(bytes.Clone(name), []byte{keys.NameEnd})
}

func AppendHolderKey[T, U codec.Text](dst []byte, group T, stream U) []byte {
	return append(append(appendPrefix(dst, group), kindHolder), stream...)
}

func AppendDueKey[T, U codec.Text](dst []byte, group T, due uint64, p firn.Position, stream U) []byte {
	dst = binary.BigEndian.AppendUint64(append(appendPrefix(dst, group), kindDue), due)
	return append(binary.BigEndian.AppendUint64(dst, uint64(p)), stream...)
}

// parseKey splits a g key into the group's name and what follows it.
func parseKey(key []byte) (group string, rest []byte, ok bool) {
	if len(key) < 1+1+1+1 || key[0] != keys.PrefixGroup {
		return "", nil, false
	}
	end := bytes.IndexByte(key[1:], keys.NameEnd)
	if end < 1 || 1+end+1 == len(key) {
		return "", nil, false
	}
	return string(key[1 : 1+end]), key[1+end+1:], true
}

// parseAsideKey sets the fields that an a key contains. rest is what follows
// the group's name.
func parseAsideKey(rest []byte, a *command.Aside) bool {
	if len(rest) < 1+1+8+1 || rest[0] != kindAside {
		return false
	}
	a.State = command.AsideState(rest[1])
	if end := len(rest) - 8; a.State == command.AsideQueued {
		stream, ok := cutNameEnd(rest[2:end])
		a.Stream, a.Position = stream, firn.Position(binary.BigEndian.Uint64(rest[end:]))
		return ok
	}
	a.Position = firn.Position(binary.BigEndian.Uint64(rest[2:]))
	a.Stream, a.Queued = cutNameEnd(rest[10:])
	return a.State.Known(command.VersionNow)
}

// parseDueKey sets the fields that a t key contains.
func parseDueKey(rest []byte, a *command.Aside) bool {
	if len(rest) < 1+8+8+1 || rest[0] != kindDue {
		return false
	}
	a.State, a.Due = command.AsideDue, binary.BigEndian.Uint64(rest[1:])
	a.Position = firn.Position(binary.BigEndian.Uint64(rest[9:]))
	a.Stream, a.Queued = cutNameEnd(rest[17:])
	return true
}
